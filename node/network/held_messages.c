/* node/network/held_messages.c - holds messages until they are due, or until the user
 * delivers or drops them. */
#include "node/network/held_messages.h"

#include <stdlib.h>
#include <string.h>

enum { HELD_MAX = 65536, NO_SLOT = -1 };

static struct queued_message *message_at(const struct held_messages *held, size_t position)
{
    /* `delayed` is the first member of struct queued_message */
    return (struct queued_message *)held->queue.heap[position];
}

/* Return the message's frame. If the message is too short, the frame is zero-padded. */
static struct frame frame_of(const void *bytes, size_t length)
{
    struct frame frame = { 0 };
    memcpy(&frame, bytes, MIN_OF(length, sizeof(frame)));
    return frame;
}

/* ---- pages ---- */

static void write_page(const struct held_messages *held, int slot, const struct held_message *page)
{
    const struct traffic *traffic = held->traffic;
    latch_write(region_held_message(traffic->region, traffic->self, (uint32_t)slot), page,
                HELD_MESSAGE_WORDS);
}

static void publish_page(const struct held_messages *held, const struct queued_message *message)
{
    if (message->slot == NO_SLOT) return;
    struct frame frame = frame_of(message->bytes, message->length);
    struct message_label label = frame_label(&frame);
    struct held_message page = {
        .deliver_at_ns = message->delayed.deliver_at_ns,
        .sent_at_ns = frame.sent_ns,
        .sequence = frame.sequence,
        .term = frame.term,
        .bytes = message->length,
        .from = (uint8_t)message->from,
        .to = (uint8_t)held->traffic->self,
        .kind = frame.kind,
        .flags = message->flags,
        .rpc_kind = label.rpc_kind,
    };
    memcpy(page.type, label.type, strnlen(label.type, sizeof(page.type) - 1));
    write_page(held, message->slot, &page);
}

/* Reserve a page. Return NO_SLOT if all are in use. */
static int reserve_page(struct held_messages *held)
{
    for (uint32_t slot = 0; slot < HELD_SLOTS; slot++) {
        if ((held->slots[slot / 64] >> (slot % 64)) & 1) continue;
        held->slots[slot / 64] |= (uint64_t)1 << (slot % 64);
        return (int)slot;
    }
    return NO_SLOT;
}

/* Clear the page of a message that has left the queue, and count the message as released. */
static void clear_page(struct held_messages *held, const struct queued_message *message)
{
    traffic_count_released(held->traffic, message->from);
    if (message->slot == NO_SLOT) return;
    write_page(held, message->slot, &(struct held_message){ 0 });
    held->slots[message->slot / 64] &= ~((uint64_t)1 << (message->slot % 64));
}

/* ---- the queue ---- */

void held_messages_open(struct held_messages *held, const struct traffic *traffic)
{
    struct region *region = traffic->region;
    *held = (struct held_messages){ .traffic = traffic };
    if (!traffic_is_between_peers(traffic, traffic->self)) return; /* a client has no pages */
    if (traffic->share == SHARE_CLIENTS) return;

    for (int slot = 0; slot < (int)HELD_SLOTS; slot++)
        if (latch_version(region_held_message(region, traffic->self, (uint32_t)slot)) != 0)
            write_page(held, slot, &(struct held_message){ 0 });
    for (uint32_t from = 1; from <= region_config(region)->slots; from++)
        atomic_store(&region_link_counts(region, from, traffic->self)->held, 0);
}

void held_messages_close(struct held_messages *held)
{
    for (size_t i = 0; i < held->queue.count; i++) free(held->queue.heap[i]);
    free(held->queue.heap);
}

static _Atomic uint64_t *passed_sequence(const struct held_messages *held, uint32_t from)
{
    return &region_link_counts(held->traffic->region, from, held->traffic->self)->passed_sequence;
}

static void note_passage(struct held_messages *held, uint32_t from, uint64_t sequence)
{
    _Atomic uint64_t *passed = passed_sequence(held, from);
    if (held->keeps_order && sequence > *passed) *passed = sequence;
}

bool held_messages_has_any_from(const struct held_messages *held, uint32_t from)
{
    for (size_t i = 0; i < held->queue.count; i++) {
        const struct queued_message *message = (const void *)held->queue.heap[i];
        if (message->from == from && message->delayed.deliver_at_ns == TIME_NEVER) return true;
    }
    return false;
}

bool held_messages_catch(struct held_messages *held, uint32_t from, const struct frame *frame)
{
    struct hold_rules *rules = region_hold_rules(held->traffic->region);

    /* read the period first, so that a `hold off` at this moment releases the message */
    held->caught_period = rules->period;
    if (hold_rules_catch(rules, from, held->traffic->self, frame_label(frame))) return true;

    note_passage(held, from, frame->sequence);
    return false;
}

/* Return NULL if the message is dropped. */
static struct queued_message *add_message(struct held_messages *held, uint32_t from,
                                          const void *bytes, size_t length, uint64_t deliver_at_ns,
                                          uint8_t flags)
{
    bool is_copy = (flags & HELD_COPY) != 0;
    struct frame frame = frame_of(bytes, length);
    bool is_published = length >= sizeof(frame) && traffic_is_between_peers(held->traffic, from);
    if (held->queue.count == HELD_MAX) { /* the queue is full, so drop the message (M1) */
        traffic_lost(held->traffic, from, &frame, TRACE_LOST_LOSS);
        return NULL;
    }
    struct queued_message *message = xmalloc(sizeof(*message) + length);
    *message = (struct queued_message){ .delayed = { deliver_at_ns, ++held->order },
                                        .from = from,
                                        .length = (uint32_t)length,
                                        .flags = flags,
                                        .period = held->caught_period,
                                        .slot = is_published ? reserve_page(held) : NO_SLOT };
    memcpy(message->bytes, bytes, length);
    publish_page(held, message);
    if (is_published) traffic_held(held->traffic, from, &frame, deliver_at_ns, is_copy);
    traffic_count_held(held->traffic, from, deliver_at_ns);
    delay_queue_add(&held->queue, &message->delayed);
    return message;
}

void held_messages_add(struct held_messages *held, uint32_t from, const void *bytes, size_t length,
                       uint64_t deliver_at_ns, bool is_copy)
{
    add_message(held, from, bytes, length, deliver_at_ns, is_copy ? HELD_COPY : 0);
}

struct queued_message *held_messages_take_due(struct held_messages *held)
{
    if (held->queue.count == 0) return NULL;
    if (delay_queue_due_ns(&held->queue) > held->traffic->now_ns) return NULL;
    struct queued_message *message = (struct queued_message *)delay_queue_take(&held->queue);
    clear_page(held, message);
    return message;
}

/* ---- manual commands ---- */

/* Change when a message is due. The caller must then re-sort the queue. */
static void reschedule(struct held_messages *held, struct queued_message *message,
                       uint64_t deliver_at_ns)
{
    message->delayed.deliver_at_ns = deliver_at_ns;
    publish_page(held, message);
    if (message->length < sizeof(struct frame) || deliver_at_ns != TIME_NEVER) return;
    struct frame frame = frame_of(message->bytes, message->length);
    traffic_held(held->traffic, message->from, &frame, deliver_at_ns, false);
}

static void drop_message(struct held_messages *held, size_t position)
{
    struct queued_message *message = message_at(held, position);
    struct frame frame = frame_of(message->bytes, message->length);
    delay_queue_remove(&held->queue, position);
    clear_page(held, message);
    traffic_lost(held->traffic, message->from, &frame, TRACE_LOST_LOSS);
    free(message);
}

/* Corrupt a message by changing its last byte. The checksum covers this byte, but the fields that
 * identify the message stay intact. */
static void corrupt_message(struct held_messages *held, struct queued_message *message)
{
    if (message->length > 0) ((uint8_t *)message->bytes)[message->length - 1]++;
    message->flags |= HELD_CORRUPT;
    publish_page(held, message);
}

static uint64_t sequence_of(const struct queued_message *message)
{
    return frame_of(message->bytes, message->length).sequence;
}

static bool is_held(const struct queued_message *message)
{
    return message->delayed.deliver_at_ns == TIME_NEVER;
}

static void duplicate_message(struct held_messages *held, const struct queued_message *message)
{
    traffic_duplicated(held->traffic, message->from);
    struct queued_message *copy =
        add_message(held, message->from, message->bytes, message->length,
                    message->delayed.deliver_at_ns, message->flags | HELD_COPY);
    if (copy != NULL) copy->period = message->period;
}

/* Return when the last of the earlier messages on the same link arrives, unless it is held. */
static uint64_t earlier_arrival_ns(const struct held_messages *held,
                                   const struct queued_message *message)
{
    uint64_t latest_ns = 0;
    for (size_t at = 0; at < held->queue.count; at++) {
        const struct queued_message *other = message_at(held, at);
        if (other->from != message->from || is_held(other)) continue;

        if (sequence_of(other) < sequence_of(message))
            latest_ns = MAX_OF(latest_ns, other->delayed.deliver_at_ns);
    }
    return latest_ns;
}

/* The caller must then re-sort the queue. */
static void deliver_message(struct held_messages *held, struct queued_message *message)
{
    uint64_t at_ns = held->traffic->now_ns;
    if (held->keeps_order) at_ns = MAX_OF(at_ns, earlier_arrival_ns(held, message));

    note_passage(held, message->from, sequence_of(message));
    message->flags &= (uint8_t)~HELD_KEPT;
    reschedule(held, message, at_ns);
}

static bool is_overtaken(const struct held_messages *held, const struct queued_message *message)
{
    return is_held(message) && sequence_of(message) < *passed_sequence(held, message->from);
}

/* Return the position of a message, or queue.count if it is not held. Copies have the same number,
 * so prefer one that an earlier command has not dealt with. */
static size_t find_message(const struct held_messages *held, const struct manual_command *command)
{
    size_t found = held->queue.count;
    bool has_found_fresh = false;
    for (size_t at = 0; at < held->queue.count; at++) {
        const struct queued_message *message = message_at(held, at);
        if (message->from != command->from || message->length < sizeof(struct frame)) continue;
        if (sequence_of(message) != command->sequence) continue;

        bool is_fresh =
            command->action == MANUAL_HOLD ? !(message->flags & HELD_KEPT) : is_held(message);
        bool is_first = found == held->queue.count ||
                        delayed_before(&message->delayed, held->queue.heap[found]);
        if (is_fresh == has_found_fresh ? !is_first : !is_fresh) continue;

        found = at;
        has_found_fresh = is_fresh;
    }
    return found;
}

static void execute_manual_command(struct held_messages *held, const struct manual_command *command)
{
    size_t position = find_message(held, command);
    /* The message has already been delivered or dropped. */
    if (position == held->queue.count) return;
    struct queued_message *message = message_at(held, position);

    /* Shared memory can contain any bytes. An invalid action matches no case, and is ignored. */
    switch ((enum manual_action)MIN_OF(command->action, INT32_MAX)) {
    case MANUAL_DELIVER:
        message->delayed.order = ++held->order; /* messages arrive in the order of the commands */
        if (is_overtaken(held, message)) drop_message(held, position);
        else deliver_message(held, message);
        break;
    case MANUAL_DROP: drop_message(held, position); break;
    case MANUAL_DUP: duplicate_message(held, message); break;
    case MANUAL_CORRUPT: corrupt_message(held, message); break;
    case MANUAL_HOLD:
        message->flags |= HELD_KEPT;
        reschedule(held, message, TIME_NEVER);
        break;
    }
    delay_queue_sort(&held->queue);
}

static bool is_released(const struct held_messages *held, const struct queued_message *message)
{
    return is_held(message) && !(message->flags & HELD_KEPT) && message->period < held->period;
}

static void drop_overtaken(struct held_messages *held)
{
    size_t at = 0;
    while (at < held->queue.count) {
        const struct queued_message *message = message_at(held, at);
        if (is_released(held, message) && is_overtaken(held, message)) {
            drop_message(held, at);
            at = 0; /* that has rearranged the heap */
        } else {
            at++;
        }
    }
}

/* Release the messages that were caught before `period`. They keep their order. */
static void release_before(struct held_messages *held, uint64_t period)
{
    held->period = period;
    drop_overtaken(held);

    for (size_t at = 0; at < held->queue.count; at++)
        if (is_released(held, message_at(held, at))) deliver_message(held, message_at(held, at));
    delay_queue_sort(&held->queue);
}

void held_messages_execute(struct held_messages *held, const struct control_page *page,
                           bool is_first)
{
    if (is_first) held->commands_done = page->manual_count;
    for (; held->commands_done < page->manual_count; held->commands_done++)
        execute_manual_command(held, &page->manual[held->commands_done % MANUAL_COMMANDS]);
    if (page->hold != held->period) release_before(held, page->hold);
}

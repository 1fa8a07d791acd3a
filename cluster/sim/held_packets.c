/* cluster/sim/held_packets.c - finds packets in the network, and changes their times. */
#include "cluster/sim/held_packets.h"

#include "cluster/sim/machine.h"

#include <stdio.h>
#include <stdlib.h>
#include <utlist.h>

static struct encoded_packet *packet_at(const struct network *network, size_t position)
{
    /* `delayed` is the first member of a packet */
    return (struct encoded_packet *)network->queue.heap[position];
}

static const struct frame *frame_of(const struct encoded_packet *packet)
{
    return (const void *)packet->bytes;
}

static bool is_held(const struct encoded_packet *packet)
{
    return packet->delayed.deliver_at_ns == TIME_NEVER;
}

static bool is_overtaken(const struct network *network, const struct encoded_packet *packet)
{
    const struct network_link *link = network_link(network, packet->from, packet->to);
    return link->state.keeps_order && packet->number < link->passed_number;
}

/* Return false if the list needs no younger held message. */
static bool list_packet(const struct network *network, const struct encoded_packet *packet,
                        struct message_list *list)
{
    const struct frame *frame = frame_of(packet);
    struct message_label label = frame_label(frame);
    struct waiting_message message = {
        .number = packet->number,
        .sent_ns = frame->sent_ns,
        .from = packet->from,
        .to = packet->to,
        .rpc_kind = label.rpc_kind,
        .is_held = is_held(packet),
        .is_kept = packet->is_kept,
        .keeps_order = network_link(network, packet->from, packet->to)->state.keeps_order,
        .is_overtaken = is_held(packet) && is_overtaken(network, packet),
    };
    snprintf(message.type, sizeof(message.type), "%.*s", MESSAGE_TYPE_SIZE - 1, label.type);
    if (frame->kind == MESSAGE_NODE && frame->node.kind == MESSAGE_NODE)
        memcpy(message.summary, frame->node.summary, MESSAGE_SUMMARY_MAX);
    return message_list_add(list, &message);
}

void held_packets_list(const struct world *world, struct message_list *list)
{
    const struct network *network = &world->network;
    for (size_t i = 0; i < network->queue.count; i++)
        if (packet_at(network, i)->number != 0) list_packet(network, packet_at(network, i), list);

    const struct encoded_packet *held = network->held;
    while (held != NULL && list_packet(network, held, list)) held = held->next;
}

/* ---- one packet ---- */

/* Take a packet out of the network. The caller owns it. */
static void take(struct network *network, struct encoded_packet *packet)
{
    if (is_held(packet)) {
        DL_DELETE(network->held, packet);
        return;
    }

    size_t position = 0;
    while (position < network->queue.count && packet_at(network, position) != packet) position++;
    CHECK(position < network->queue.count);
    delay_queue_remove(&network->queue, position);
}

static void lose(struct world *world, struct encoded_packet *packet)
{
    take(&world->network, packet);
    world->counts[COUNT_LOST]++;
    network_link(&world->network, packet->from, packet->to)->losses++;
    machine_trace_arrival(world, packet, TRACE_LOST_LOSS);
    free(packet);
}

/* Return when the last of the earlier packets on the same link arrives, unless it is held. */
static uint64_t earlier_arrival_ns(const struct network *network,
                                   const struct encoded_packet *packet)
{
    uint64_t latest_ns = 0;
    for (size_t i = 0; i < network->queue.count; i++) {
        const struct encoded_packet *other = packet_at(network, i);
        bool is_on_link = other->from == packet->from && other->to == packet->to;
        if (is_on_link && other->number < packet->number)
            latest_ns = MAX_OF(latest_ns, other->delayed.deliver_at_ns);
    }
    return latest_ns;
}

static void deliver(struct world *world, struct encoded_packet *packet)
{
    struct network *network = &world->network;
    struct network_link *link = network_link(network, packet->from, packet->to);
    uint64_t at_ns = world->now_ns;
    if (link->state.keeps_order) at_ns = MAX_OF(at_ns, earlier_arrival_ns(network, packet));

    link->passed_number = MAX_OF(link->passed_number, packet->number);
    packet->is_kept = false;
    packet->released_ns = world->now_ns;
    take(network, packet);
    network_put(network, packet, at_ns);
}

static void keep(struct world *world, struct encoded_packet *packet)
{
    packet->is_kept = true;
    take(&world->network, packet);
    network_put(&world->network, packet, TIME_NEVER);
    machine_trace_held(world, packet, false);
}

static void duplicate(struct world *world, struct encoded_packet *packet)
{
    struct network *network = &world->network;
    struct encoded_packet *copy = packet_copy(packet);
    world->counts[COUNT_DUPLICATED]++;
    network_link(network, packet->from, packet->to)->duplicates++;

    /* network_put() would search for this place among all younger packets */
    if (is_held(packet)) {
        copy->delayed.order = ++network->order;
        DL_APPEND_ELEM(network->held, packet, copy);
    } else {
        network_put(network, copy, packet->delayed.deliver_at_ns);
    }
    machine_trace_held(world, copy, true);
}

/* The playground drops a packet in flight by the sequence number that its events show. */
static bool has_number(const struct encoded_packet *packet, const struct command *command)
{
    bool uses_sequence = command->verb == VERB_DROP && !is_held(packet);
    return (uses_sequence ? frame_of(packet)->sequence : packet->number) == command->sequence;
}

/* Return the packet that the command names, or NULL. Copies have the same number, so prefer one
 * that an earlier command has not dealt with. */
static struct encoded_packet *find(const struct network *network, const struct command *command,
                                   uint32_t from, uint32_t to)
{
    struct encoded_packet *found = NULL;
    for (struct encoded_packet *packet = network->held; packet != NULL; packet = packet->next) {
        if (packet->from != from || packet->to != to || !has_number(packet, command)) continue;

        if (command->verb != VERB_KEEP || !packet->is_kept) return packet;
        found = packet;
    }

    for (size_t i = 0; i < network->queue.count; i++) {
        struct encoded_packet *packet = packet_at(network, i);
        if (packet->from == from && packet->to == to && has_number(packet, command)) return packet;
    }
    return found;
}

err_t held_packets_decide(struct world *world, const struct command *command, uint32_t from,
                          uint32_t to)
{
    if (command->is_unsent) {
        bool arrives = command->verb == VERB_RESCUE;
        network_add_fate(&world->network, (struct fate){ command->sequence, from, to, arrives });
        return ERR_OK;
    }

    struct encoded_packet *packet = find(&world->network, command, from, to);
    if (packet == NULL)
        return err_set(ERR_EMPTY, "no message %llu is on its way from peer %u to peer %u",
                       U(command->sequence), from, to);

    if (command->verb == VERB_DELIVER) deliver(world, packet);
    else if (command->verb == VERB_KEEP) keep(world, packet);
    else if (command->verb == VERB_DROP) lose(world, packet);
    else if (command->verb == VERB_DUP) duplicate(world, packet);
    else ((uint8_t *)packet->bytes)[packet->length - 1]++; /* the checksum covers this byte */
    return ERR_OK;
}

/* ---- all packets ---- */

static int compare_numbers(const void *left, const void *right)
{
    const struct encoded_packet *const *a = left, *const *b = right;
    if ((*a)->number != (*b)->number) return (*a)->number < (*b)->number ? -1 : 1;
    return (*a)->delayed.order < (*b)->delayed.order ? -1 : 1;
}

/* Return the held packets in the order of their links' numbers. The caller frees the array. */
static struct encoded_packet **collect_held(const struct network *network, size_t *count)
{
    struct encoded_packet *packet;
    DL_COUNT(network->held, packet, *count);

    struct encoded_packet **held = xcalloc(*count + 1, sizeof(struct encoded_packet *));
    size_t at = 0;
    for (packet = network->held; packet != NULL; packet = packet->next) held[at++] = packet;

    qsort(held, *count, sizeof(struct encoded_packet *), compare_numbers);
    return held;
}

void held_packets_release(struct world *world)
{
    size_t count;
    struct encoded_packet **held = collect_held(&world->network, &count);
    for (size_t i = 0; i < count; i++) {
        if (held[i]->is_kept) continue;

        if (is_overtaken(&world->network, held[i])) lose(world, held[i]);
        else deliver(world, held[i]);
    }
    free(held);
}

/* Return true if the peer has messages to handle, or a write after which it may send some. */
static bool is_busy(const struct world *world, const struct machine *machine)
{
    if (!machine->up || machine->paused_ns > world->now_ns) return false;

    bool is_writing = machine->write_done_ns != TIME_NEVER || machine->is_blocked;
    bool has_input = machine->inbox_count > 0 || machine->wake_ns <= world->now_ns;
    return is_writing || machine->has_work || has_input;
}

bool held_packets_have_settled(const struct world *world, uint64_t since_ns)
{
    for (size_t i = 0; i < world->network.queue.count; i++) {
        const struct encoded_packet *packet = packet_at(&world->network, i);
        if (packet->released_ns >= since_ns) return false;
    }

    for (uint32_t id = 1; id <= world->slots; id++)
        if (is_busy(world, &world->machines[id])) return false;
    return world->clients.due_ns > world->now_ns;
}

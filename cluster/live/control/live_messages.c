/* cluster/live/control/live_messages.c - reads the receivers' pages, and sends manual commands. */
#include "cluster/live/control/live_messages.h"

#include <stdlib.h>
#include <string.h>
#include <unistd.h>

/* real time for which a command waits until a peer has room for it */
static const uint64_t ROOM_WITHIN_NS = 2 * NS_PER_S;

static struct cluster *cluster_of(void *state)
{
    return ((struct supervisor *)state)->cluster;
}

struct hold_rules *live_messages_rules(void *state)
{
    return region_hold_rules(cluster_of(state)->region);
}

void live_messages_release(void *state)
{
    struct cluster *cluster = cluster_of(state);
    for (uint32_t id = 1; id <= cluster->peers; id++) {
        cluster->control_page[id].hold = region_hold_rules(cluster->region)->period;
        cluster_publish_control_page(cluster, id);
    }
}

/* ---- pages ---- */

/* Return false if the page is free. Until a restarted peer has published its status, the region
 * shows the messages of its previous process. */
static bool read_page(const struct cluster *cluster, uint32_t to, uint32_t slot,
                      struct held_message *page)
{
    const struct latch *latch = region_held_message(cluster->region, to, slot);
    if (latch_version(latch) == 0 || !cluster_peer_has_started(cluster, to)) return false;

    return latch_read(latch, page, HELD_MESSAGE_WORDS, NULL) && page->deliver_at_ns != 0 &&
           page->from >= 1 && page->from <= cluster->peers;
}

/* Return how many manual commands the peer has not executed yet. */
static uint64_t count_open_commands(const struct cluster *cluster, uint32_t id)
{
    struct status_page status;
    uint64_t count = cluster->control_page[id].manual_count;
    if (!cluster_read_status(cluster, id, &status)) return 0;

    return count - MIN_OF(status.manual_done, count);
}

/* Apply the last `open` commands to the listed messages of a peer, because it soon will. */
static void anticipate(const struct control_page *control, uint64_t open,
                       struct waiting_message *first, const struct waiting_message *end)
{
    for (uint64_t back = MIN_OF(open, MANUAL_COMMANDS); back > 0; back--) {
        const struct manual_command *command =
            &control->manual[(control->manual_count - back) % MANUAL_COMMANDS];
        bool removes = command->action == MANUAL_DELIVER || command->action == MANUAL_DROP;

        for (struct waiting_message *message = first; message < end; message++) {
            if (message->from != command->from || message->number != command->sequence) continue;

            if (command->action == MANUAL_HOLD) message->is_held = message->is_kept = true;
            if (!removes || !message->is_held) continue;

            message->is_held = false;
            break;
        }
    }
}

static void list_receiver(const struct cluster *cluster, uint32_t to, struct message_list *list)
{
    struct status_page status;
    if (!cluster_peer_has_started(cluster, to) || !cluster_read_status(cluster, to, &status))
        return;

    size_t first = list->count;
    uint64_t open = count_open_commands(cluster, to);
    for (uint32_t slot = 0; slot < HELD_SLOTS; slot++) {
        struct held_message page;
        if (!read_page(cluster, to, slot, &page)) continue;

        const struct link_counts *link = region_link_counts(cluster->region, page.from, to);
        bool is_held = page.deliver_at_ns == TIME_NEVER;
        struct waiting_message message = {
            .number = page.sequence,
            .sent_ns = page.sent_at_ns,
            .from = page.from,
            .to = to,
            .rpc_kind = page.rpc_kind,
            .is_held = is_held,
            .is_kept = (page.flags & HELD_KEPT) != 0,
            .keeps_order = status.node_traits.needs_order,
            .is_overtaken = is_held && page.sequence < counter_read(&link->passed_sequence),
        };
        memcpy(message.type, page.type, sizeof(message.type) - 1);
        message_list_add(list, &message);
    }

    if (list->count > first)
        anticipate(&cluster->control_page[to], open, list->at + first, list->at + list->count);
    if (status.held > HELD_SLOTS) list->hiding |= peer_bit(to);
}

void live_messages_list(void *state, struct message_list *list)
{
    const struct cluster *cluster = cluster_of(state);
    for (uint32_t id = 1; id <= cluster->peers; id++) list_receiver(cluster, id, list);
}

/* Return true if a message is held, and no `hold off` has released it. */
static bool has_held_messages(const struct cluster *cluster)
{
    struct message_list list = { 0 };
    bool has_rules = hold_rules_exist(region_hold_rules(cluster->region)), is_any_held = false;
    for (uint32_t id = 1; id <= cluster->peers; id++) list_receiver(cluster, id, &list);

    for (size_t i = 0; i < list.count; i++)
        is_any_held |= list.at[i].is_held && (has_rules || list.at[i].is_kept);
    free(list.at);
    return is_any_held;
}

enum holding live_messages_update_holding(struct cluster *cluster)
{
    enum holding holding =
        hold_rules_holding(region_hold_rules(cluster->region), has_held_messages(cluster));
    /* the page stays as it is while peers catch messages */
    enum holding published = holding == HOLDING_LATER ? HOLDING_SOME : holding;
    if (published == cluster->page.holding) return holding;

    cluster->page.holding = published;
    cluster_publish_page(cluster);
    return holding;
}

/* ---- manual commands ---- */

static bool may_have_message(const struct cluster *cluster, uint32_t from, uint32_t to,
                             uint64_t sequence)
{
    for (uint32_t slot = 0; slot < HELD_SLOTS; slot++) {
        struct held_message page;
        if (read_page(cluster, to, slot, &page) && page.from == from && page.sequence == sequence)
            return true;
    }

    struct status_page status;
    return cluster_read_status(cluster, to, &status) && status.held > HELD_SLOTS;
}

/* One line can name more messages than the control page has room for. */
static bool await_room(const struct cluster *cluster, uint32_t id)
{
    uint64_t end_ns = real_now_ns() + ROOM_WITHIN_NS;
    while (count_open_commands(cluster, id) >= MANUAL_COMMANDS) {
        if (cluster->children[id].paused || real_now_ns() >= end_ns) return false;
        usleep(200);
    }
    return true;
}

err_t live_messages_decide(void *state, const struct command *command, uint32_t from, uint32_t to)
{
    static const enum manual_action actions[VERB_COUNT] = { [VERB_DELIVER] = MANUAL_DELIVER,
                                                            [VERB_DROP] = MANUAL_DROP,
                                                            [VERB_DUP] = MANUAL_DUP,
                                                            [VERB_CORRUPT] = MANUAL_CORRUPT,
                                                            [VERB_KEEP] = MANUAL_HOLD };
    struct cluster *cluster = cluster_of(state);
    if (!cluster_peer_is_alive(cluster, to))
        return err_set(ERR_DOWN, "peer %u is dead, and the messages that it held are lost", to);
    if (!command->choice.is_used && !may_have_message(cluster, from, to, command->sequence))
        return err_set(ERR_EMPTY, "no message %llu from peer %u is held at peer %u",
                       U(command->sequence), from, to);
    if (!await_room(cluster, to))
        return err_set(ERR_FULL, "peer %u has not executed the last %u commands yet", to,
                       MANUAL_COMMANDS);

    struct control_page *control = &cluster->control_page[to];
    control->manual[control->manual_count++ % MANUAL_COMMANDS] = (struct manual_command){
        .action = actions[command->verb], .from = from, .sequence = command->sequence
    };
    cluster_publish_control_page(cluster, to);
    return ERR_OK;
}

/* ---- messages that are not held ---- */

static bool awaits_message(const struct cluster *cluster, uint32_t to, uint64_t since_ns)
{
    if (count_open_commands(cluster, to) > 0) return true;

    for (uint32_t from = SUPERVISOR; from <= cluster->peers; from++) {
        if (!region_has_ring(cluster->region, from, to)) continue;

        struct ring ring = region_ring(cluster->region, from, to);
        if (ring_depth(&ring) > 0) return true;
    }

    uint64_t now_ns = cluster_now_ns(cluster);
    for (uint32_t slot = 0; slot < HELD_SLOTS; slot++) {
        struct held_message page;
        if (!read_page(cluster, to, slot, &page) || page.deliver_at_ns == TIME_NEVER) continue;
        if (page.sent_at_ns >= since_ns || page.deliver_at_ns <= now_ns) return true;
    }
    return false;
}

bool live_messages_are_under_way(const struct cluster *cluster, uint64_t since_ns)
{
    for (uint32_t id = 1; id <= cluster->peers; id++) {
        bool is_running = cluster_peer_has_started(cluster, id) && !cluster->children[id].paused;
        if (is_running && awaits_message(cluster, id, since_ns)) return true;
    }
    return false;
}

uint64_t live_messages_count_arrivals(const struct cluster *cluster)
{
    uint64_t count = 0;
    for (uint32_t from = 1; from <= cluster->peers; from++)
        for (uint32_t to = 1; to <= cluster->peers; to++)
            if (from != to)
                count += counter_read(&region_link_counts(cluster->region, from, to)->delivered);
    return count;
}

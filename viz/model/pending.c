/* viz/model/pending.c - collects held messages and timers and sorts them. */
#include "viz/model/pending.h"

#include <stdlib.h>

static int compare(uint64_t a, uint64_t b)
{
    return (a > b) - (a < b);
}

static int compare_pending(const void *left, const void *right)
{
    const struct pending *a = left, *b = right;
    bool a_manual = a->when_ns == TIME_NEVER, b_manual = b->when_ns == TIME_NEVER;
    if (a_manual != b_manual) return a_manual ? -1 : 1;
    if (a->when_ns != b->when_ns) return compare(a->when_ns, b->when_ns);
    if (a->message == NULL || b->message == NULL)
        return a->message == b->message ? compare(a->peer, b->peer) : (a->message == NULL) * 2 - 1;
    if (a->message->sent_at_ns != b->message->sent_at_ns)
        return compare(a->message->sent_at_ns, b->message->sent_at_ns);
    if (a->message->from != b->message->from) return compare(a->message->from, b->message->from);
    if (a->message->to != b->message->to) return compare(a->message->to, b->message->to);
    return compare(a->message->sequence, b->message->sequence);
}

uint32_t pending_list(const struct model *model, struct pending list[PENDING_MAX])
{
    uint32_t count = 0;
    for (uint32_t i = 0; i < model->held_count; i++)
        list[count++] = (struct pending){ .message = &model->held[i],
                                          .peer = model->held[i].to,
                                          .when_ns = model->held[i].deliver_at_ns };
    for (uint32_t id = 1; id <= model->cluster.slots; id++) {
        const struct model_peer *peer = &model->cluster.peer[id];
        bool is_heartbeat = peer->page.role == LEADER;
        uint64_t when =
            is_heartbeat ? peer->page.heartbeat_deadline_ns : peer->page.timer_deadline_ns;
        bool is_working = peer->published && peer->process.alive && !peer->process.paused &&
                          peer->page.disk_errno == 0;
        if (!is_working || when == TIME_NEVER) continue;
        list[count++] =
            (struct pending){ .peer = id, .is_heartbeat = is_heartbeat, .when_ns = when };
    }
    qsort(list, count, sizeof(list[0]), compare_pending);
    return count;
}

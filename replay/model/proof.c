/* replay/model/proof.c - recognizes the events of a proof in merged rows and lines. */
#include "replay/model/proof.h"

bool proof_contains(const struct proof *proof, const struct trace_event *event, peer_set peers)
{
    for (uint32_t i = 0; i < proof->count; i++) {
        const struct trace_event *own = &proof->row[i].event;
        if (own->kind != event->kind || own->term != event->term || own->other != event->other ||
            own->a != event->a || own->b != event->b || !peer_in(peers, own->self))
            continue;
        /* only an event that several peers report can have the time of another peer */
        if (own->self != event->self ||
            (own->time_ns == event->time_ns && own->extra == event->extra))
            return true;
    }
    return false;
}

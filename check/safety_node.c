/* check/safety_node.c - fills in details missing from the events of a user's node, using other
 * nodes' reports (Y6). */
#include "check/safety_internal.h"

#include "base/node_problem.h"
#include "base/trace_text.h"

static const struct vote *find_vote(const struct safety *safety, uint32_t id, uint64_t term)
{
    struct vote *vote = NULL;
    struct vote_key key = { term, id };
    HASH_FIND(hh, safety->votes, &key, sizeof(key), vote);
    return vote;
}

/* Return true if peer `id` has voted for `candidate`, or may have done so in a missed event. */
static bool has_voted_for(const struct safety *safety, uint32_t id, uint64_t term,
                          uint32_t candidate)
{
    const struct vote *vote = find_vote(safety, id, term);
    if (vote == NULL) return safety->peers[id].is_term_known && !safety->peers[id].has_all_events;
    return vote->event.kind == TRACE_BECAME_CANDIDATE ? id == candidate
                                                      : vote->event.other == candidate;
}

/* Return true if the log of peer `id` can contain an entry with this index and term. */
static bool may_have_entry(const struct safety *safety, uint32_t id, uint64_t index, uint64_t term)
{
    const struct observed_disk *disk = &safety->disks[id];
    /* some events of this peer were missed */
    if (!disk->known) return safety->peers[id].is_term_known;
    return disk->event.last_index >= index &&
           (disk->event.last_term >= term || disk->event.last_term == 0);
}

void complete_event(const struct safety *safety, struct trace_event *event)
{
    uint32_t peers =
        (uint32_t)MIN_OF(event->kind == TRACE_COMMITTED ? event->peers : event->voters, PEER_MAX);
    if (event->kind == TRACE_BECAME_LEADER && event->votes == 0) {
        for (uint32_t id = 1; id <= peers; id++)
            event->votes += has_voted_for(safety, id, event->term, event->self);
        /* if a node does not even report its own vote, assume that nodes report no votes at all */
        if (find_vote(safety, event->self, event->term) == NULL) event->votes = peers;
    }
    if (event->kind != TRACE_COMMITTED || event->holders != 0) return;
    event->extra |= COMMIT_HOLDERS_GUESSED;
    for (uint32_t id = 1; id <= peers; id++)
        if (may_have_entry(safety, id, event->index, event->index_term))
            event->holders |= peer_bit(id);
}

bool check_node_report(struct safety *safety, const struct trace_event *event)
{
    char text[128];
    if (event->kind != TRACE_NODE_PROBLEM || event->extra != PROBLEM_FALSE_REPORT) return false;
    trace_event_text(event, text, sizeof(text));
    return report_violation(safety, "NR", event, "peer %u %s", event->self, text);
}

/* viz/view/auto_stop.c - detects new candidates, split votes and new leaders. */
#include "viz/view/auto_stop.h"

#include "replay/model/summary/summary.h"

#include <stdio.h>

/* The moments of an election, in the order in which they happen. */
enum moment { NO_MOMENT, NEW_CANDIDATE, SPLIT_VOTE, NEW_LEADER, MOMENTS };

static const char *const reasons[MOMENTS] = {
    [NEW_CANDIDATE] = "Frozen as the election begins. s delivers one message.",
    [SPLIT_VOTE] = "Frozen at the split vote: no candidate can win.",
    [NEW_LEADER] = "Frozen as the new leader takes over.",
};

void auto_stop_report_split_vote(struct view *view)
{
    view->auto_stop.reason = reasons[SPLIT_VOTE];
}

void auto_stop_choose_next(struct view *view)
{
    /* until its last page, a built-in lesson controls the clock itself */
    bool is_staged = view->strip.lesson.number != 0 && view->strip.lesson.state != LESSON_OVER;
    bool can_slow = view->slow_motion != NULL && !is_staged;
    bool was_stopping = view->auto_stop.at_elections;
    bool slows = can_slow && !was_stopping && !view_wants_slow_motion(view);
    bool stops = !slows && !was_stopping;

    view->auto_stop.at_elections = stops;
    if (can_slow) atomic_store(&view->slow_motion->is_on, slows);

    const char *message = "The clock no longer freezes during elections.";
    if (can_slow) message = "Elections run at full speed. e shows them in slow motion.";
    if (slows) message = "Elections and your writes run in slow motion. e freezes at each step.";
    if (stops) message = "The clock will freeze at each new candidate and leader. e ends this.";
    view_show_message(view, true, message);
}

bool auto_stop_is_armed(const struct view *view, const struct model *live)
{
    /* a running lesson controls the clock itself */
    bool is_free = live->lesson.state == LESSON_NONE || live->lesson.state == LESSON_OVER;
    return view->auto_stop.at_elections && is_free && !view->past && !model_is_stopped(live);
}

/* Return true if a vote request or its reply is on its way to a running peer. */
static bool votes_are_in_flight(const struct cluster_state *cluster)
{
    for (uint32_t i = 0; i < MIN_OF(cluster->in_flight.count, IN_FLIGHT_MAX); i++) {
        const struct message_event *sent = &cluster->in_flight.transit[i].sent;
        if ((sent->kind != MESSAGE_VOTE_REQUEST && sent->kind != MESSAGE_VOTE_REPLY) ||
            sent->to > cluster->slots)
            continue;
        if (cluster->peer[sent->to].process.alive && !cluster->peer[sent->to].process.paused)
            return true;
    }
    return false;
}

/* Return the latest moment that a peer has reached since the last call. */
static enum moment find_news(struct auto_stop *stop, const struct cluster_state *cluster)
{
    uint64_t split_term;
    /* a split vote looks unfinished until the candidates have their replies */
    peer_set split = votes_are_in_flight(cluster) ? 0 : summary_split_vote(cluster, &split_term);
    enum moment news = NO_MOMENT;
    for (uint32_t id = 1; id <= cluster->slots; id++) {
        const struct status_page *page = &cluster->peer[id].page;
        if (page->role != CANDIDATE && page->role != LEADER) continue;
        enum moment moment = page->role == LEADER ? NEW_LEADER
                             : peer_in(split, id) ? SPLIT_VOTE
                                                  : NEW_CANDIDATE;
        if (page->term * MOMENTS + moment <= stop->seen[id]) continue;
        stop->seen[id] = page->term * MOMENTS + moment;
        news = MAX_OF(news, moment);
    }
    return news;
}

/* Show the reason for a stop until the user presses a key or the clock runs again. Wait for the
 * reply to the command first, because it would replace the message. */
static void show_reason(struct view *view, const struct model *live)
{
    if (view->message_until_ns == TIME_NEVER && !model_is_stopped(live)) view->message_until_ns = 0;
    if (view->auto_stop.reason == NULL || view->replies_pending > 0) return;
    view_show_message(view, true, view->auto_stop.reason);
    view->message_until_ns = TIME_NEVER;
    view->auto_stop.reason = NULL;
}

bool auto_stop_check(struct view *view, const struct model *live)
{
    struct auto_stop *stop = &view->auto_stop;
    if (view->outgoing[0] != '\0') return false;
    show_reason(view, live);
    enum moment news = find_news(stop, &live->cluster);
    if (news == NO_MOMENT || !auto_stop_is_armed(view, live)) return false;
    stop->reason = reasons[news];
    view->previous_rate_ppm = clock_chosen_rate(&live->cluster.clock);
    snprintf(view->outgoing, sizeof(view->outgoing), "rate 0");
    return true;
}

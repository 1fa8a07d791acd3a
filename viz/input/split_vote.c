/* viz/input/split_vote.c - leads a frozen cluster through an election, message by message. */
#include "viz/input/split_vote.h"

#include "replay/model/summary/summary.h"
#include "viz/model/tie.h"
#include "viz/view/auto_stop.h"

#include <poll.h>
#include <stdarg.h>
#include <stdio.h>

#define PATIENCE_NS (5 * NS_PER_S)
/* In slow motion, the messages of a round travel for this long, and then arrive one by one. */
#define ROUND_NS (700 * NS_PER_MS)
#define ARRIVAL_NS (100 * NS_PER_MS)
enum { SHOWN_PEERS_MAX = 5 }; /* in a larger cluster, that would take too long */

void split_vote_request(struct view *view, const struct model *model)
{
    struct tie tie;
    if (view_refuse_command(view)) return;
    const char *obstacle = !program_has(model_live_program(model), OBEYS_SETTINGS)
                               ? "no split vote: Ringside cannot force a timeout on your node"
                               : tie_plan(&model->cluster, &tie);
    /* a lesson controls the clock itself */
    bool is_lesson = view->strip.back > 0 || model->lesson.state == LESSON_WAITS ||
                     model->lesson.state == LESSON_RUNS;
    if (is_lesson) snprintf(view->outgoing, sizeof(view->outgoing), "timeout all");
    else if (obstacle != NULL) view_show_message(view, false, obstacle);
    else view->splits_vote = true;
}

__attribute__((format(printf, 2, 3))) static void run(const struct split_vote *split,
                                                      const char *format, ...)
{
    va_list arguments;
    va_start(arguments, format);
    vsnprintf(split->view->outgoing, sizeof(split->view->outgoing), format, arguments);
    va_end(arguments);
    split->exchange(split->context);
}

/* In slow motion, let the user watch the cluster for a while. */
static void show(const struct split_vote *split, uint64_t duration_ns)
{
    if (!view_wants_slow_motion(split->view)) return;

    view_show_message(split->view, true, "Several timers have run out at the same moment.");
    split->show(split->context, duration_ns);
}

/* Wait a moment and read the cluster. Return false if the wait has lasted too long. */
static bool keep_waiting(const struct split_vote *split, uint64_t since_ns)
{
    poll(NULL, 0, 1);
    split->exchange(split->context);
    return real_now_ns() - since_ns < PATIENCE_NS;
}

/* Wait until the voters have acted on all earlier commands (SV1). A peer that has seen a later time
 * has also seen those commands. */
static bool settle(const struct split_vote *split, peer_set voters)
{
    const struct cluster_state *cluster = &split->live->cluster;
    uint64_t since_ns = real_now_ns();
    while (cluster->clock.rate_ppm != 0)
        if (!keep_waiting(split, since_ns)) return false;
    uint64_t before_ns = cluster->time_ns;
    run(split, "step 1us");
    for (uint32_t id = 1; id <= cluster->slots; id++)
        while (peer_in(voters, id) && cluster->peer[id].page.cluster_ns <= before_ns)
            if (!keep_waiting(split, since_ns)) return false;
    return true;
}

/* Wait for a message of the tie's term, and deliver it. */
static bool deliver(const struct split_vote *split, const struct tie *tie, enum message_kind kind,
                    uint32_t from, uint32_t to)
{
    const struct model *live = split->live;
    uint64_t since_ns = real_now_ns();
    do {
        for (const struct held_message *held = live->held; held < live->held + live->held_count;
             held++) {
            if (held->kind != kind || held->from != from || held->to != to) continue;
            if (held->term != tie->term) continue;
            run(split, "deliver %u > %u message %llu", from, to, U(held->sequence));
            if (!settle(split, peer_bit(to))) return false;

            if (split->live->cluster.slots <= SHOWN_PEERS_MAX) show(split, ARRIVAL_NS);
            return true;
        }
    } while (keep_waiting(split, since_ns));
    return false;
}

/* The rounds of an election. The first request that a voter receives gets its vote. */
enum round { FIRST_REQUESTS, OTHER_REQUESTS, REPLIES };

static bool deliver_round(const struct split_vote *split, const struct tie *tie, enum round round)
{
    uint32_t peers = split->live->cluster.slots;
    bool is_ok = true;
    if (round != OTHER_REQUESTS) show(split, ROUND_NS);

    for (uint32_t id = 1; id <= peers; id++)
        for (uint32_t voter = 1; voter <= peers && peer_in(tie->candidates, id) && is_ok; voter++) {
            if (voter == id || !peer_in(tie->voters, voter)) continue;
            if (round == REPLIES) is_ok = deliver(split, tie, MESSAGE_VOTE_REPLY, voter, id);
            else if ((tie->choice[voter] == id) == (round == FIRST_REQUESTS))
                is_ok = deliver(split, tie, MESSAGE_VOTE_REQUEST, id, voter);
        }
    return is_ok;
}

/* Make the candidates time out, and deliver their requests. */
static bool ask_for_votes(const struct split_vote *split, const struct tie *tie)
{
    char candidates[LINE_MAX_BYTES];
    out_peers(&(struct out){ candidates, sizeof(candidates), 0 }, tie->candidates);
    run(split, "timeout %s", candidates);
    return settle(split, tie->voters) && deliver_round(split, tie, FIRST_REQUESTS) &&
           deliver_round(split, tie, OTHER_REQUESTS);
}

/* Return NULL if the vote is split, or else the reason why it is not. */
static const char *hold_election(const struct split_vote *split)
{
    static const char silent[] = "no split vote: a peer did not answer in time";
    const struct cluster_state *cluster = &split->live->cluster;
    struct tie tie;
    const char *obstacle = tie_plan(cluster, &tie);
    if (obstacle != NULL) return obstacle;
    if (!settle(split, tie.voters)) return silent;
    /* terms and logs are stable only now; the first election may only prepare the second one */
    for (int elections = 0; elections < 2; elections++) {
        if ((obstacle = tie_plan(cluster, &tie)) != NULL) return obstacle;
        if (!ask_for_votes(split, &tie)) return silent;
        if (peer_count(tie.candidates) > 1) break;
    }
    if (!deliver_round(split, &tie, REPLIES)) return silent;
    if (summary_split_vote(cluster, &tie.term) != 0) return NULL;
    return "no split vote: a candidate got more votes than planned";
}

void split_vote_force(const struct split_vote *split)
{
    struct view *view = split->view;
    uint64_t rate_ppm = clock_chosen_rate(&split->live->cluster.clock);
    bool was_holding = split->live->cluster.page.holding != 0;
    run(split, "rate 0");
    run(split, "hold on");
    const char *obstacle = hold_election(split);
    view->splits_vote = false;
    if (!was_holding) run(split, "hold off");
    if (rate_ppm != 0) view->previous_rate_ppm = rate_ppm;
    if (obstacle == NULL) {
        auto_stop_report_split_vote(view);
        return;
    }
    run(split, "rate %g", (double)rate_ppm / PPM);
    view_show_message(view, false, obstacle);
}

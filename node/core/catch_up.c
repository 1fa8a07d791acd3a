/* node/core/catch_up.c - decides when learners can become voters [T §4.2.1]. A voter that is far
 * behind could delay commits. So the leader first replicates in rounds. Each round sends what the
 * leader had when the round began, so the rounds get shorter if the learners are fast enough. */
#include "node/core/internal.h"

enum { ROUNDS_MAX = 10 };
/* how many election timeouts a learner may go without a reply, and without progress */
enum { SILENT_TIMEOUTS = 4, STUCK_TIMEOUTS = 50 };

static void begin_round(struct raft *raft, peer_set learners)
{
    struct catch_up *round = &raft->change.catch_up;
    *round = (struct catch_up){ .rounds = round->rounds + 1,
                                .started_ns = raft->now_ns,
                                .index = raft->log.last_index,
                                .progress_ns = raft->now_ns };
    raft->change.stage = STAGE_CATCHING_UP;
    schedule_heartbeats(raft, learners);
}

/* Return CHANGE_DONE if the round is complete. A learner that has all entries must still reply,
 * because it may have died since. */
static enum change_outcome check_round(struct raft *raft, peer_set learners)
{
    struct catch_up *round = &raft->change.catch_up;
    uint64_t timeout_ns = raft->config.election_max_ns, progress = 0;
    bool is_complete = (learners & ~round->replied) == 0;

    for (uint32_t id = 1; id <= raft->config.slots; id++) {
        const struct follower *learner = &raft->followers[id];
        if (!peer_in(learners, id)) continue;

        uint64_t silent_ns = raft->now_ns - MAX_OF(learner->replied_ns, round->started_ns);
        if (silent_ns >= SILENT_TIMEOUTS * timeout_ns) return CHANGE_LEARNER_SILENT;
        is_complete &= learner->match_index >= round->index;
        progress += MIN_OF(learner->match_index, round->index) + learner->chunk_offset;
    }
    if (is_complete) return CHANGE_DONE;

    if (progress > round->progress) {
        round->progress = progress;
        round->progress_ns = raft->now_ns;
    }
    bool is_stuck = raft->now_ns - round->progress_ns >= STUCK_TIMEOUTS * timeout_ns;
    return is_stuck ? CHANGE_LEARNER_SLOW : CHANGE_PENDING;
}

enum change_outcome catch_up(struct raft *raft, peer_set learners)
{
    const struct catch_up *round = &raft->change.catch_up;
    if (raft->change.stage != STAGE_CATCHING_UP) begin_round(raft, learners);

    enum change_outcome outcome = check_round(raft, learners);
    bool was_short = raft->now_ns - round->started_ns < raft->config.election_min_ns;
    if (outcome != CHANGE_DONE || was_short) return outcome;
    if (round->rounds == ROUNDS_MAX) return CHANGE_LEARNER_SLOW;

    begin_round(raft, learners);
    return CHANGE_PENDING;
}

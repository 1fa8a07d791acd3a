/* check/stall/diagnosis.c - tries the causes of a stall in order.
 *
 * A diagnosis starts from the faults, because Ringside has injected them and knows their effect.
 * It runs no experiments, because a live cluster cannot be run again. It may therefore
 * name a real obstacle although another would also have stalled the plan. Only afterwards do
 * `sim` and `grade` test the two causes that observation cannot prove: a wait, and a fault that
 * Raft may survive. */
#include "check/stall/diagnosis.h"

#include "check/stall/causes.h"

#include <stdlib.h>

enum cause_trait {
    IS_OBSTACLE = 1 << 0, /* the faults or the peers' state prove it */
    NEEDS_EVIDENCE = 1 << 1,
    IS_FALLBACK = 1 << 2,  /* it is only plausible, so any earlier cause rules it out */
    UNLESS_STUCK = 1 << 3, /* it would only be the effect of a missing step */
    NEEDS_DELAY = 1 << 4,  /* a cluster may work in spite of it, so progress must be overdue */
    IS_HANDICAP = 1 << 5   /* it names faults that a correct Raft may get past (DG5) */
};

/* The first cause that applies makes the sentence. Later ones add details. */
static const struct cause {
    cause_finder *find;
    unsigned traits;
} causes[] = {
    /* the caller did not wait for progress, but wanted to keep a leader */
    { cause_lost_leader, NEEDS_EVIDENCE },

    /* progress is impossible */
    { cause_no_majority, IS_OBSTACLE },
    { cause_no_member, IS_OBSTACLE | IS_FALLBACK },
    { cause_wanted_leader, IS_OBSTACLE | IS_FALLBACK },
    { cause_held_messages, IS_OBSTACLE },
    { cause_clients_cut_off, IS_OBSTACLE },
    { cause_needed_peer_blocked, IS_OBSTACLE },
    { cause_transfer, IS_OBSTACLE },
    { cause_old_entry, IS_OBSTACLE },
    { cause_extra_entry, IS_OBSTACLE },
    { cause_refusal, IS_FALLBACK | NEEDS_DELAY },

    /* progress is unlikely */
    { cause_overload, IS_HANDICAP | NEEDS_EVIDENCE },
    { cause_hopeless_clients, IS_HANDICAP | IS_FALLBACK },
    { cause_slow_clients, IS_HANDICAP | IS_FALLBACK | NEEDS_DELAY },
    { cause_slow_candidate, IS_HANDICAP | IS_FALLBACK | NEEDS_DELAY },
    { cause_slow_quorum, IS_HANDICAP | IS_FALLBACK | NEEDS_DELAY },
    { cause_slow_followers, IS_HANDICAP | IS_FALLBACK | NEEDS_DELAY },
    { cause_changing_leaders, IS_HANDICAP | NEEDS_EVIDENCE | IS_FALLBACK | NEEDS_DELAY },
    { cause_same_timers, IS_FALLBACK | NEEDS_DELAY },

    /* no fault explains what the peers do (DG2) */
    { cause_higher_term, NEEDS_EVIDENCE },
    { cause_missing_step, NEEDS_EVIDENCE },
    { cause_disruptions, NEEDS_EVIDENCE }, /* a leader that is stuck is deposed again and again */
    { cause_idle_candidates, NEEDS_EVIDENCE | UNLESS_STUCK },
    { cause_held_back_by_other, NEEDS_EVIDENCE | UNLESS_STUCK },

    /* another peer could take over, but has not yet */
    { cause_leader_without_majority, IS_OBSTACLE },
    { cause_held_back_by_leader, NEEDS_EVIDENCE | UNLESS_STUCK },
    { cause_lost_election, NEEDS_EVIDENCE | IS_FALLBACK },
    { cause_no_timers, 0 },
    { cause_no_heartbeats, IS_FALLBACK | NEEDS_DELAY },
    { cause_timers_running, NEEDS_EVIDENCE | IS_FALLBACK },

    /* the cluster has recovered, but too late for the caller's only attempt */
    { cause_unrepeated_write, 0 },

    /* nothing is in the way, but another peer leads than the caller wants */
    { cause_former_leader, NEEDS_EVIDENCE | IS_FALLBACK },
};

/* Return true if the caller has waited in vain, or if nothing has been committed for some time
 * although there is reason to. */
static bool is_overdue(const struct diagnosis *diagnosis)
{
    const struct cluster_facts *facts = &diagnosis->facts;
    const struct evidence *past = facts->evidence;
    if (diagnosis->question.has_failed) return true;
    if (past == NULL || facts_is_recent(facts, MAX_OF(past->commit_ns, past->fault_ns)))
        return false;

    return !diagnosis->can_commit || facts_has_old_proposal(facts) ||
           facts_count_recent_reigns(facts, 0) > 0;
}

static bool may_apply(const struct diagnosis *diagnosis, const struct cause *cause)
{
    const struct cluster_facts *facts = &diagnosis->facts;
    bool sees_raft =
        facts->evidence != NULL && program_has(facts->coverage.program, REPORTS_EACH_CHANGE);
    /* a stuck node's messages say nothing about its Raft */
    bool has_evidence = sees_raft && !diagnosis->has_stuck_node;
    if ((cause->traits & NEEDS_EVIDENCE) != 0 && !has_evidence) return false;
    if ((cause->traits & NEEDS_DELAY) != 0 && !is_overdue(diagnosis)) return false;
    if ((cause->traits & UNLESS_STUCK) != 0 && diagnosis->stuck != PEER_NONE) return false;
    return (cause->traits & IS_FALLBACK) == 0 || !diagnosis->has_cause;
}

/* Return the cluster time at which the stall began, or 0 if all of the past matters. */
static uint64_t stall_start_ns(const struct diagnosis *diagnosis)
{
    const struct cluster_facts *facts = &diagnosis->facts;
    const struct question *question = &diagnosis->question;
    if (question->keeps_leader || question->leader != PEER_NONE || !question->has_failed) return 0;

    /* the last commit would be too late, because a cluster that keeps losing leaders commits */
    uint64_t wait_ns = MIN_OF(question->wait.ns + WAIT_PRECISION_NS, facts->now_ns);
    uint64_t start_ns = MIN_OF(facts->evidence->fault_ns, facts->now_ns - wait_ns);
    if (!facts_has_timers(facts)) return start_ns;

    /* while timers run, whatever keeps a cluster down happens again and again */
    return MAX_OF(start_ns, facts->now_ns - MIN_OF(facts_quiet_ns(facts), facts->now_ns));
}

static void try_causes(struct diagnosis *diagnosis)
{
    /* all causes must see the same cluster, with the same leader (DG3) */
    support_survey(diagnosis);

    for (const struct cause *cause = causes; cause < causes + COUNT(causes); cause++) {
        uint32_t old_count = diagnosis->count;
        if (may_apply(diagnosis, cause)) cause->find(diagnosis);

        bool has_found = diagnosis->count > old_count;
        diagnosis->has_obstacle |= has_found && (cause->traits & IS_OBSTACLE) != 0;
        if (diagnosis->has_cause) continue;

        if (has_found) diagnosis->source = SOURCE_FINDINGS;
        diagnosis->blames_handicap = has_found && (cause->traits & IS_HANDICAP) != 0;
        diagnosis->has_cause = diagnosis->source != SOURCE_NONE;
        diagnosis->cause_count = MIN_OF(diagnosis->count, CAUSE_FINDINGS_MAX);
    }

    diagnosis->is_unexplained = !diagnosis->has_cause && !causes_are_needless(diagnosis);
    causes_add_background(diagnosis);
}

void diagnose(struct diagnosis *diagnosis)
{
    /* an event from before the stall is no cause (DG4) */
    const struct evidence *whole = diagnosis->facts.evidence;
    uint64_t start_ns = whole != NULL ? stall_start_ns(diagnosis) : 0;
    struct evidence *recent = start_ns != 0 ? evidence_since(whole, start_ns) : NULL;
    if (recent != NULL) diagnosis->facts.evidence = recent;

    try_causes(diagnosis);

    diagnosis->facts.evidence = whole;
    free(recent);
}

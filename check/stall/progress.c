/* check/stall/progress.c - asks about a client's command first, and then about the members. */
#include "check/stall/progress.h"

#include "base/raft/time_scale.h"

static bool has_cause(struct diagnosis *diagnosis, struct question question)
{
    *diagnosis = (struct diagnosis){ .facts = diagnosis->facts, .question = question };
    diagnose(diagnosis);
    return diagnosis->has_cause;
}

enum cluster_progress progress_diagnose(struct diagnosis *diagnosis)
{
    /* nothing has failed here, and the peers may well do without the few messages that are held */
    if (diagnosis->facts.holding == HOLDING_SOME) diagnosis->facts.holding = HOLDING_LATER;

    struct question of_client = { .wait = { LIMIT_CLIENT, COMMAND_GIVE_UP_NS } };
    if (has_cause(diagnosis, of_client)) {
        /* if the command is certain to fail, ask exactly what its client would ask */
        of_client.has_failed = diagnosis->has_obstacle;
        if (of_client.has_failed) has_cause(diagnosis, of_client);
        return PROGRESS_STALLED;
    }

    if (has_cause(diagnosis, (struct question){ .needs_all = true })) return PROGRESS_LAGGING;
    return PROGRESS_NORMAL;
}

/* check/stall/diagnosis_state.c - collects findings. */
#include "check/stall/diagnosis_state.h"

void diagnosis_add(struct diagnosis *diagnosis, struct finding finding)
{
    if (finding.kind == FINDING_NONE) return;

    for (uint32_t i = 0; i < diagnosis->count; i++) {
        struct finding *old = &diagnosis->findings[i];
        if (!finding_equals(old, &finding)) continue;

        /* the sentence is complete, and each tally is about one peer */
        bool may_grow = i >= diagnosis->cause_count && finding.kind != FINDING_NO_QUORUM;
        if (may_grow) old->peers |= finding.peers;
        finding.peers &= ~old->peers;
        if (finding.peers == 0) return;
    }
    if (diagnosis->count < FINDINGS_MAX) diagnosis->findings[diagnosis->count++] = finding;
}

void diagnosis_add_effect(struct diagnosis *diagnosis, struct finding effect)
{
    bool is_first = diagnosis->count == 0 && !diagnosis->has_cause;
    diagnosis->has_effect |= is_first;
    if (is_first || effect.kind == FINDING_NO_QUORUM) diagnosis_add(diagnosis, effect);
}

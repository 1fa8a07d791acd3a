/* viz/model/explanation.c - keeps the steps of an explanation in order. */
#include "viz/model/explanation.h"

struct out explanation_add_step(struct explanation *explanation, const struct recording *recording,
                                struct explanation_step step)
{
    CHECK(explanation->count < EXPLANATION_STEPS);
    struct explanation_step *steps = explanation->step;
    struct trace_event event = { 0 };
    uint32_t at = explanation->count++;
    for (; at > 0 && steps[at - 1].position > step.position; at--) steps[at] = steps[at - 1];
    recording_event(recording, step.position, &event);
    steps[at] = step;
    steps[at].time_ns = MAX_OF(step.time_ns, event.time_ns);
    /* the events of different peers can be recorded slightly out of order */
    for (uint32_t i = 1; i < explanation->count; i++)
        steps[i].time_ns = MAX_OF(steps[i].time_ns, steps[i - 1].time_ns);
    return (struct out){ steps[at].text, sizeof(steps[at].text), 0 };
}

peer_set explanation_peer(uint32_t id)
{
    return id >= 1 && id <= PEER_MAX ? peer_bit(id) : 0;
}

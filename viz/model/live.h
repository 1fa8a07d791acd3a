/* viz/model/live.h - updates a model from a live cluster, once per frame.
 * Owns   the decision to skip events under load, the rate of commits, and when a failure shows.
 * Leaves reading shared memory to replay/record/reader.h, and the content to replay/model/model.h.
 * Always (RD3) the cost of a read is bounded. Under load, routine events are only counted, and do
 *              not reach the model
 *        (RD4) if the dashboard was stopped for a moment, it reads the events that have piled up,
 *              unless the cluster is busy
 *        (RD5) while Ringside has halted the cluster, the model keeps the time and the roles of
 *              the failure
 *        (RD6) the model has no verdict on a wrong answer until that answer has reached the
 *              client in the diagram. The recording gets the verdict at once. */
#ifndef VIZ_MODEL_LIVE_H
#define VIZ_MODEL_LIVE_H

#include "replay/model/model.h"
#include "replay/record/reader.h"

enum { RATE_SAMPLES = 32 };

struct live_model {
    struct reader reader;
    struct model *model; /* owned */
    bool is_busy;        /* the last read found thousands of events per second */
    bool is_overloaded;  /* it found so many that it skipped the messages */
    uint64_t read_ns;    /* real time of the last read; 0: never */
    /* the event of a wrong answer that the model has not seen yet (RD6) */
    bool holds_verdict;
    struct trace_event verdict;
    struct cluster_page page; /* the cluster's page, with its verdict */
    struct rate {             /* samples of a counter from the last second of real time */
        uint32_t count, next;
        uint64_t time_ns[RATE_SAMPLES], value[RATE_SAMPLES];
    } commits, load_operations;
};

/* Create an empty model of the cluster in `region`. Aborts if out of memory. */
struct live_model *live_model_new(const struct region *region);
/* Free `live` and its model. NULL is allowed. */
void live_model_free(struct live_model *live);
/* Update the model from shared memory. `now_ns` is real time. Never blocks. */
void live_model_read(struct live_model *live, uint64_t now_ns);

#endif

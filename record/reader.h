/* record/reader.h - reads a live cluster from shared memory into a model, once per frame.
 * Owns   the position in each trace and the version of each page when it was last read.
 * Leaves the content of the model to viz/model/model.h. All values are checked while they are read,
 *        because peers can write anything.
 * Always (RD1) the reader never writes to the region
 *        (RD2) a page that changes while it is read keeps its previous value in the model
 *        (RD3) the cost of a read is bounded: under load, routine events are counted, not added
 *        (RD4) a reader that was stopped for a moment catches up, unless the cluster is busy. */
#ifndef RECORD_READER_H
#define RECORD_READER_H

#include "shm/trace_merge.h"
#include "viz/model/model.h"

enum { RATE_SAMPLES = 32 };

struct reader {
    const struct region *region;
    struct model *model; /* the model that the reader fills and owns */
    bool record_only;    /* record every message regardless of load, and show no events */
    bool is_busy;        /* the last read found thousands of events per second */
    bool is_overloaded;  /* it found so many that it skipped the messages */
    uint64_t read_ns;    /* real time of the last read; 0: never */
    struct trace_merge trace_merge;
    uint64_t page_version[PEER_MAX + 1];
    uint64_t rule_version[PEER_MAX + 1][PEER_MAX + 1];
    struct rate { /* samples of a counter from the last second of real time */
        uint32_t count, next;
        uint64_t time_ns[RATE_SAMPLES], value[RATE_SAMPLES];
    } commits;
};

/* Create a reader with an empty model. Aborts if out of memory. */
struct reader *reader_new(const struct region *region);
/* Free the reader and its model. NULL is allowed. */
void reader_free(struct reader *reader);
/* Update the model from shared memory. `now_ns` is real time. Never blocks. */
void reader_read(struct reader *reader, uint64_t now_ns);

#endif

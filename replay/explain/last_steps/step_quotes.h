/* replay/explain/last_steps/step_quotes.h - reads the quotes of a recording, and finds the request
 * that an answer belongs to.
 *
 * A node may answer a request late, twice, or although another node has read it. So an answer is
 * paired with its request only by the client's name and the whole `msg_id`.
 *
 * Leaves the encoding of quotes to base/events/step_event.h.
 * Always (SQ1) a recording may contain any bytes, or lack events. A quote's text is printable, and
 *              ends with "..." if its rest is missing. */
#ifndef REPLAY_EXPLAIN_LAST_STEPS_STEP_QUOTES_H
#define REPLAY_EXPLAIN_LAST_STEPS_STEP_QUOTES_H

#include "base/events/step_event.h"
#include "replay/record/recording.h"

/* Read the quote of `peer` that begins at `position`. Return false if none does. */
bool step_quote_read(const struct recording *recording, uint32_t peer, uint64_t position,
                     struct step_quote *quote);

struct quoted_request {
    uint32_t peer;                    /* the first one that has got it */
    uint64_t position;                /* of that peer's quote */
    struct operation_event operation; /* zeroed for a membership change */
};
struct request_index;
/* Return the clients' requests in a recording. Release them with request_index_free(). */
struct request_index *request_index_new(const struct recording *recording);
void request_index_free(struct request_index *index);
/* Return the request with a quote's `request_id`, or NULL if the recording lacks it. */
const struct quoted_request *request_index_find(const struct request_index *index, uint64_t id);

#endif

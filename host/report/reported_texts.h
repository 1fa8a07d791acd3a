/* host/report/reported_texts.h - copies of the entries that a node has reported. They are needed
 * because a long log arrives in several reports.
 * Leaves the terms of the log to host/report/node_log.h. */
#ifndef HOST_REPORT_REPORTED_TEXTS_H
#define HOST_REPORT_REPORTED_TEXTS_H

#include "host/report/state_report.h"
#include "node/storage/disk.h"

struct reported_texts { /* a zero-initialized set is empty */
    struct reported_text *table;
};

/* Copy the texts of a report's entries. */
void reported_texts_add(struct reported_texts *texts, const struct state_report *report);
/* Return an entry, whose data belongs to `texts`. The data is NULL if the text is unknown. */
struct entry reported_texts_get(const struct reported_texts *texts, struct entry_id id);
/* Free all texts, which leaves the set empty. */
void reported_texts_clear(struct reported_texts *texts);

#endif

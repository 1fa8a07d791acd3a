/* ctl/runner/summary_json.h - writes a summary as JSON, and reads it again.
 * Owns   the format (docs/results.md). The top level has the total, and `results` has an object
 *        with the same members for each test. Files of version 1.0 have only the total. */
#ifndef CTL_RUNNER_SUMMARY_JSON_H
#define CTL_RUNNER_SUMMARY_JSON_H

#include "ctl/runner/summary.h"

/* What a file contains until its command has a result. */
#define SUMMARY_JSON_PENDING "{\"verdict\":\"incomplete\",\"complete\":false}\n"

/* Return one line. The caller frees it. */
char *summary_json(const struct summary *summary);
/* Return the number of shards that the result in this file belongs to, or 0 if it is no result. */
uint32_t summary_file_shards(const char *path);
/* Fill a zeroed summary from a file. Return ERR_INPUT if that is invalid or pending. Call
 * summary_free() in either case. */
err_t summary_read(const char *path, struct summary *shard);

struct json_t;
/* Return a new object with the ID, the text, the consequence and the runs of a caveat. */
struct json_t *summary_caveat_json(const struct caveat *caveat);

#endif

/* ctl/options/output_guard.h - refuses a command line whose output would destroy a file.
 * Owns   this rule: an output may replace a file that is not empty only if the file is an earlier
 *        output of the same kind, and is not also an input.
 * Leaves collecting the inputs and outputs to ctl/options/options.h.
 * Always - files are compared by device and inode, so a link or another spelling of a path does
 *          not get around the rule
 *        - no file is created or changed. */
#ifndef CTL_OPTIONS_OUTPUT_GUARD_H
#define CTL_OPTIONS_OUTPUT_GUARD_H

#include "base/err.h"

#include <stddef.h>

/* How the files of each kind begin: an extended regular expression that matches at the start of
 * their first SIGNATURE_BYTES. tests/ctl/output_guard_test.c writes every kind twice. */
enum { SIGNATURE_BYTES = 4096 };
#define LOG_SIGNATURE " *[0-9]+\\.[0-9]{3} [a-z]+ +>?(---|[FCLP?][0-9?])"
#define MESSAGES_SIGNATURE "at [0-9]+ ms, n[0-9]+ "
#define TIMELINE_SIGNATURE " seconds  prints; "
#define RECORDING_SIGNATURE "ringside record$"
#define HISTORY_SIGNATURE "\\{\"client\":[0-9]+,\"op\":"
#define JSON_SIGNATURE                                                                             \
    "\\{(\"verdict\":\"incomplete\"|[^{]*\"shard\":[0-9]+,\"shards\":[0-9]+,\"bug\")"              \
    "|\\{\"(plan|submission|verdict)\":\".*\",\"(parts?|unsafe)\":" /* of `grade` */
#define JUNIT_SIGNATURE "<\\?xml[^>]*>\n<testsuites name=\"Ringside\""
#define HTML_SIGNATURE "<!doctype html>.*Content-Security-Policy.* Ringside</title>"
#define CAST_SIGNATURE "\\{\"version\":2,\"width\":[0-9]+,\"height\":[0-9]+,\"title\":"
#define PHASES_SIGNATURE "from {7}phase |Nothing was measured\\. "
#define LANES_SIGNATURE                                                                            \
    " {5}seconds +1 " /* text */                                                                   \
    "|<svg [^>]*>\n<title>[^<]*</title>\n<style>svg\\{background:#fff;font:12px ui-monospace"      \
    "|[0-9]+\\.[0-9]{6} [^\n]*\n[a-z0-9-]+ \\{\"" /* ShiViz */                                     \
    "|\\{\"displayTimeUnit\":\"ms\",\"traceEvents\":[^\n]*\n[^\n]*\"name\":\"ringside\""

struct named_file {
    const char *option; /* the option's name without "--", or NULL for an argument */
    /* An output's path. For an input, it can also be a shell command, whose words may be paths. */
    const char *path;
    const char *signature; /* of an output; if NULL, it replaces only an empty file */
};

/* Return ERR_INPUT if `output` is an input, standard input, another output, part of an input's
 * data directory, or a file of another kind. Outputs that are "-", devices or pipes are always
 * accepted. The files that a failure leaves beside the file of --record also count as outputs. */
[[nodiscard]] err_t output_guard_check(const struct named_file *output,
                                       const struct named_file *outputs, size_t output_count,
                                       const struct named_file *inputs, size_t input_count);

#endif

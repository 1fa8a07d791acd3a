/* tests/harness/core/transcript_format.h - formats messages and peers for a transcript, one line
 * each.
 * Owns   the notation: entries as term/index, logs as terms with the committed part in brackets.
 * Leaves the commands to tests/harness/core/transcript.h, and descriptions of trace events to
 *        base/words/trace_text.h. */
#ifndef TESTS_HARNESS_CORE_TRANSCRIPT_FORMAT_H
#define TESTS_HARNESS_CORE_TRANSCRIPT_FORMAT_H

#include <stdio.h>

#include "tests/harness/core/cores.h"

/* Format a message without a newline: "2->3 append term 2 after 1/5, entries 2/6..7, commit 4". */
void transcript_format_message(FILE *out, const struct sent_message *sent);
/* Format a peer: "2 leader term 2, vote for 2, log [1 1] 2", or the content of its disk if it is
 * down. */
void transcript_format_status(FILE *out, const struct cores *cores, uint32_t id);

#endif

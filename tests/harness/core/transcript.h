/* tests/harness/core/transcript.h - runs conversations between cores from a text with commands,
 * `----` and the expected output.
 * Owns   the command language of tests/node/core/transcripts and the output format. transcript.c
 *        lists the commands.
 * Leaves running the peers to tests/harness/core/cores.h, and the verdict to
 *        tests/harness/core/core_checker.h. */
#ifndef TESTS_HARNESS_CORE_TRANSCRIPT_H
#define TESTS_HARNESS_CORE_TRANSCRIPT_H

#include <stdio.h>

/* Run the transcript in `text`, and write it to `out` with its actual output. If a command is
 * invalid or safety is violated, stop, write the line and the reason to `error`, and return
 * false. */
bool transcript_run(const char *text, FILE *out, char *error, size_t size);

#endif

/* host/process/server_output.h - keeps the lines that explain why a server has ended. A server's
 * report can have any format and hundreds of lines, so its last line says little.
 * Owns   the first and last lines, and the alarm: the first line that speaks of an assertion, a
 *        panic or a fatal error. If that is only a heading, the next line is part of it.
 * Leaves splitting the output, and the formats of languages, to host/process/panic_scanner.h. */
#ifndef HOST_PROCESS_SERVER_OUTPUT_H
#define HOST_PROCESS_SERVER_OUTPUT_H

#include "base/results/last_words.h"
#include "base/text.h"

enum { FIRST_LINES = 3 };

/* A zeroed struct has seen nothing. */
struct server_output {
    char alarm[LAST_CAUSE_SIZE]; /* or "" */
    bool has_survived;           /* the server has gone on, so the next alarm replaces this one */
    bool has_assertion;          /* the alarm is a failed assertion or a bad memory access */
    bool has_started;            /* the server has become ready, or has run for over a minute */

    /* private */
    bool is_heading;
    uint64_t now_ns, alarm_ns, first_line_ns;
    char first_lines[FIRST_LINES][LAST_LINE_SIZE - 1];
    char lines[LAST_LINES][LAST_LINE_SIZE - 1];
    size_t line_count;
};

/* Set the time of the next lines, or of the exit. An alarm that is long past is forgotten, unless
 * it is an assertion. */
void server_output_set_time(struct server_output *output, uint64_t now_ns);
/* `is_panic` makes the line an alarm, whatever its words are. */
void server_output_add(struct server_output *output, const char *line, bool is_panic);
/* Append the last lines, each with a newline. During the start, the first lines and "..." replace
 * some of them. Return true if they do. */
bool server_output_print(struct out *out, const struct server_output *output);
/* Return true if the alarm is an assertion or a panic. A fatal error may be an orderly exit. */
bool server_output_shows_bug(const struct server_output *output);
/* Return the number in the first place such as "store.c:12", or 0. */
uint64_t server_output_source_line(const char *text);

#endif

/* base/progress_line.h - shows on standard error what Ringside is working on.
 *
 * A terminal has one line at its bottom, which is rewritten. A log cannot take a line back, but its
 * reader also needs to know that the command is alive. So a log gets the current text as a line of
 * its own, once in ten seconds.
 *
 * Always - any process can erase the terminal's line
 *        - only the process that has set a text writes it to a log, and not its children. */
#ifndef BASE_PROGRESS_LINE_H
#define BASE_PROGRESS_LINE_H

/* Return the width of the terminal `fd`, or 80 if it is unknown. */
int terminal_columns(int fd);
/* Return true if the line is rewritten in place, and false if standard error counts as a log. */
bool progress_line_moves(void);
/* Replace the text; "" erases it. */
void progress_line_show(const char *text);
/* Write the text to a log if that is due. Call this often during long work; it is cheap. */
void progress_line_poll(void);
/* Erase the text because a result follows. A log then needs no sign of life for ten seconds. */
void progress_line_end(void);
/* Erase the line, and print a message that stays. */
void progress_line_interrupt(const char *format, ...) __attribute__((format(printf, 1, 2)));

#endif

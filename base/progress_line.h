/* base/progress_line.h - the line at the bottom of a terminal that shows what Ringside is working
 * on. It is written to standard error. The module keeps no state, so any process can erase the
 * line. */
#ifndef BASE_PROGRESS_LINE_H
#define BASE_PROGRESS_LINE_H

/* Return the width of the terminal `fd`, or 80 if it is unknown. */
int terminal_columns(int fd);
/* Replace the line with `text`; "" erases it. Do nothing unless standard error is a terminal. */
void progress_line_show(const char *text);
/* Erase the line, and print a message that stays. */
void progress_line_interrupt(const char *format, ...) __attribute__((format(printf, 1, 2)));

#endif

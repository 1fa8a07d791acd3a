/* base/progress_line.c - rewrites the terminal's current line. */
#include "base/progress_line.h"

#include <stdarg.h>
#include <stdio.h>
#include <sys/ioctl.h>
#include <unistd.h>

int terminal_columns(int fd)
{
    struct winsize size;
    return ioctl(fd, TIOCGWINSZ, &size) == 0 && size.ws_col > 0 ? size.ws_col : 80;
}

void progress_line_show(const char *text)
{
    /* a line that wraps could not be erased, and the terminal may append "^C" */
    if (isatty(STDERR_FILENO))
        fprintf(stderr, "\r\033[K%.*s", terminal_columns(STDERR_FILENO) - 3, text);
}

void progress_line_interrupt(const char *format, ...)
{
    va_list arguments;
    va_start(arguments, format);
    progress_line_show("");
    vfprintf(stderr, format, arguments);
    va_end(arguments);
}

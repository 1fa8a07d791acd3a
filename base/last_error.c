/* base/last_error.c - keeps and prints the error that ends a peer's process. */
#include "base/last_error.h"

#include <stdarg.h>
#include <stdio.h>
#include <string.h>

static struct last_error *kept;

void last_error_attach(struct last_error *shared)
{
    kept = shared;
}

void last_error_keep(const char *text)
{
    if (kept == NULL) return;
    snprintf(kept->text, sizeof(kept->text), "%.*s", (int)strcspn(text, "\n"), text);
}

void last_error_report(uint32_t peer, const char *format, ...)
{
    char text[4096];
    va_list arguments;
    va_start(arguments, format);
    vsnprintf(text, sizeof(text), format, arguments);
    va_end(arguments);

    last_error_keep(text);
    fprintf(stderr, "ringside: peer %u: %s\n", peer, text);
}

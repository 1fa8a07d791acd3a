/* base/err.c - stores one message per thread, and adds context to it. */
#include "base/err.h"
#include "base/base.h"
#include "base/control_character.h"

#include <errno.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>

static _Thread_local char context[1024];
static _Thread_local size_t cause_at; /* the length of the prefixes in `context` */

__attribute__((format(printf, 1, 0))) static void prepend_context(const char *format,
                                                                  va_list arguments)
{
    char previous[sizeof(context)];
    memcpy(previous, context, sizeof(context));
    int length = vsnprintf(context, sizeof(context), format, arguments);
    /* file names and arguments in a message can contain escape sequences */
    text_replace_controls(context);
    if (length < 0) length = 0;
    size_t used = MIN_OF((size_t)length, sizeof(context) - 1);
    cause_at = previous[0] != '\0' ? cause_at + used + 2 : 0;
    if (previous[0] == '\0' || used + 2 >= sizeof(context)) return;
    memcpy(context + used, ": ", 2);
    size_t kept = MIN_OF(strlen(previous), sizeof(context) - 3 - used);
    memcpy(context + used + 2, previous, kept);
    context[used + 2 + kept] = '\0';
}

/* If the error was caused by a resource limit, append advice on how to raise it. This is done here
 * because any function that opens or writes a file can hit a limit. */
static void add_remedy(void)
{
    static const struct remedy {
        int error;
        const char *option;
    } remedies[] = { { EMFILE, "-n" }, { EFBIG, "-f" } };
    size_t length = strlen(context);
    for (size_t i = 0; i < COUNT(remedies); i++) {
        const char *reason = strerror(remedies[i].error);
        size_t reason_length = strlen(reason);
        if (length < reason_length || strcmp(context + length - reason_length, reason) != 0)
            continue;
        snprintf(context + length, sizeof(context) - length, "; raise the limit with: ulimit %s",
                 remedies[i].option);
        return;
    }
}

err_t err_prefix(err_t err, const char *format, ...)
{
    va_list arguments;
    va_start(arguments, format);
    prepend_context(format, arguments);
    va_end(arguments);
    return err;
}

err_t err_set(err_t err, const char *format, ...)
{
    va_list arguments;
    context[0] = '\0';
    va_start(arguments, format);
    prepend_context(format, arguments);
    va_end(arguments);
    add_remedy();
    return err;
}

const char *err_context(void)
{
    return context;
}

const char *err_cause(void)
{
    return context + MIN_OF(cause_at, strlen(context));
}

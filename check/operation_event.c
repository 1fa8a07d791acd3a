/* check/operation_event.c - formats an operation as a command, followed by its result. */
#include "check/operation_event.h"

#include "base/text.h"
#include "base/trace_text.h"

#include <string.h>

/* Append a value, in quotes if necessary. If the value is too long, keep its end, which shows the
 * most recent appends. */
static void add_value(struct out *out, const char *value, size_t bytes_max)
{
    size_t bytes = strlen(value), skipped = bytes > bytes_max ? bytes - bytes_max + 3 : 0;
    const char *quote = bytes == 0 || strpbrk(value, " ;,:") != NULL ? "\"" : "";
    out_add(out, " %s%s%s%s", quote, skipped > 0 ? "..." : "", value + skipped, quote);
}

static void add_result(struct out *out, const struct operation *operation)
{
    out_add(out, " with");
    if (operation->status == HISTORY_FAIL) out_add(out, " an error");
    else if (operation->op == OPERATION_GET && operation->output == NULL) out_add(out, " no value");
    else if (operation->op == OPERATION_GET) add_value(out, operation->output, 18);
    else if (operation->op == OPERATION_CAS || operation->done_known)
        out_add(out, operation->done ? " true" : " false");
    else out_add(out, " ok");
}

struct trace_event operation_event(const struct operation *operation, enum trace_kind kind,
                                   uint32_t number)
{
    struct trace_event event = { .kind = (uint16_t)kind, .extra = number };
    char text[128];
    struct out out = { text, sizeof(text), 0 };
    out_add(&out, "%s", operation_name(operation->op));
    add_value(&out, operation->key, 12);
    if (operation->expect != NULL) add_value(&out, operation->expect, 10);
    if (operation->value != NULL) add_value(&out, operation->value, 10);
    if (kind == TRACE_ANSWERED) add_result(&out, operation);
    trace_event_set_command(&event, text);
    return event;
}

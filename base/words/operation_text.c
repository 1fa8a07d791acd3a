/* base/words/operation_text.c - describes an operation and its answer. */
#include "base/words/operation_text.h"

#include <string.h>

void operation_add_word(struct out *out, const char *word)
{
    out_add(out, " ");
    if (word[0] == '\0' || strpbrk(word, " ;,:\"\\") != NULL) out_quoted_word(out, word);
    else out_add(out, "%s", word);
}

void operation_add_output(struct out *out, const char *output)
{
    if (output[0] == '\0' || strpbrk(output, "\"\\") != NULL) out_quoted_word(out, output);
    else out_add(out, "%s", output);
}

static void add_value(struct out *out, const char *stored)
{
    operation_add_word(out, long_text_restore(stored).text);
}

void operation_event_describe(struct out *out, const struct trace_event *event)
{
    operation_event_print(out, event, "with");
}

void operation_event_print(struct out *out, const struct trace_event *event, const char *link)
{
    static const char *const answers[] = {
        [ANSWER_OK] = " ok",       [ANSWER_ERROR] = " an error",  [ANSWER_TRUE] = " true",
        [ANSWER_FALSE] = " false", [ANSWER_ABSENT] = " no value", [ANSWER_VALUE] = "",
    };
    struct operation_event operation = operation_event_decode(event);

    out_add(out, "%s", operation_name(operation.op));
    add_value(out, operation.key);
    if (operation.op == OPERATION_CAS) add_value(out, operation.expected);
    if (operation.op != OPERATION_GET && operation.op != OPERATION_DEL)
        add_value(out, operation.value);

    if (operation.answer != ANSWER_NONE) out_add(out, " %s%s", link, answers[operation.answer]);
    if (operation.answer == ANSWER_VALUE) add_value(out, operation.output);
}

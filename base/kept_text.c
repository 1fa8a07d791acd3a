/* base/kept_text.c - a hash table of strings that only grows. */
#include "base/kept_text.h"

#include "base/base.h"
#include "base/hash_table.h"
#include "base/memory_check.h"

#include <stdarg.h>
#include <stdio.h>
#include <string.h>

struct kept_text {
    UT_hash_handle hh;
    char text[];
};
static struct kept_text *kept_texts;

const char *text_keep(const char *text)
{
    if (text == NULL || text[0] == '\0') return "";

    struct kept_text *kept;
    size_t length = strlen(text);
    HASH_FIND(hh, kept_texts, text, length, kept);
    if (kept != NULL) return kept->text;

    kept = xcalloc(1, sizeof(*kept) + length + 1);
    memcpy(kept->text, text, length + 1);
    HASH_ADD_KEYPTR(hh, kept_texts, kept->text, length, kept);
    return kept->text;
}

const char *text_keep_formatted(const char *format, ...)
{
    char *text;
    va_list arguments;
    va_start(arguments, format);
    CHECK_ALLOCATING(vasprintf(&text, format, arguments) >= 0);
    va_end(arguments);

    const char *kept = text_keep(text);
    free(text);
    return kept;
}

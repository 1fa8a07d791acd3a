/* check/failure_id.c - builds the IDs of failures. */
#include "check/failure_id.h"

#include <ctype.h>
#include <stdio.h>
#include <string.h>

struct failure_id failure_id_make(enum failure_kind kind, const char *variant)
{
    struct failure_id id;
    struct out out = { id.text, sizeof(id.text), 0 };
    out_add(&out, "%s", failure_name(kind));

    const char *separator = "/";
    for (const unsigned char *c = (const unsigned char *)variant; *c != '\0'; c++) {
        if (isalnum(*c)) out_add(&out, "%s%c", separator, tolower(*c));
        separator = isalnum(*c) ? "" : "-";
    }
    return id;
}

struct failure_id failure_id_of(const struct violation *violation)
{
#define REASON_NAME(reason, number, ...) [number] = #reason,
    static const char *const reasons[] = { "", VIOLATION_LIST(REASON_NAME) };
    enum failure_kind kind = violation_kind(violation);
    if (violation->signature == 0) return failure_id_make(kind, reasons[violation->reason]);

    char digits[24];
    uint64_t mask = (1ull << 4 * SIGNATURE_DIGITS) - 1;
    snprintf(digits, sizeof(digits), "%0*llx", SIGNATURE_DIGITS, U(violation->signature & mask));
    return failure_id_make(kind, digits);
}

bool failure_id_equals(struct failure_id id, const char *text)
{
    return strcmp(id.text, text) == 0;
}

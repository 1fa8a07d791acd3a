/* base/text_mark.c - writes a hash in base 32. */
#include "base/text_mark.h"

#include <string.h>
#include <xxhash.h>

enum { DIGIT_BITS = 5, DIGIT_COUNT = TEXT_MARK_BYTES - 1 };
static const char digits[] = "0123456789abcdefghjkmnpqrstvwxyz";

uint32_t text_mark_of(const char *text, size_t bytes)
{
    return (uint32_t)XXH3_64bits(text, bytes) & ((1u << DIGIT_BITS * DIGIT_COUNT) - 1);
}

void text_mark_add(struct out *out, uint32_t mark)
{
    out_add(out, "#");
    for (int i = DIGIT_COUNT; i-- > 0;)
        out_add(out, "%c", digits[(mark >> DIGIT_BITS * i) % (1u << DIGIT_BITS)]);
}

bool text_mark_read(const char *text, uint32_t *mark)
{
    const char *sign = strrchr(text, '#');
    if (sign == NULL || strlen(sign) != TEXT_MARK_BYTES) return false;
    if (strspn(sign + 1, digits) != DIGIT_COUNT) return false;

    *mark = 0;
    for (const char *at = sign + 1; *at != '\0'; at++)
        *mark = *mark << DIGIT_BITS | (uint32_t)(strchr(digits, *at) - digits);
    return true;
}

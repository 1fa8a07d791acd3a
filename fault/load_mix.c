/* fault/load_mix.c - generates the operations for a load. It chooses operations by weight, and
 * remembers the last known value of each key. */
#include "fault/load_mix.h"

#include <ctype.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum { FILLER = '~', LONG_PADDING = 16 };
/* Longest value to remember. A cas that expects a longer one might not fit in a log entry. */
enum { LAST_VALUE_MAX = 512 << 10 };

/* relative frequency of each operation */
static const uint32_t weights[OPERATION_COUNT] = { [OPERATION_PUT] = 30,
                                                   [OPERATION_GET] = 35,
                                                   [OPERATION_DEL] = 5,
                                                   [OPERATION_APPEND] = 12,
                                                   [OPERATION_CAS] = 18 };

void load_mix_open(struct load_mix *mix, uint32_t ops, uint32_t keys)
{
    *mix = (struct load_mix){ .ops = ops, .keys = keys };
    mix->last_values = xcalloc((size_t)keys + 1, sizeof(*mix->last_values));
}

void load_mix_close(struct load_mix *mix)
{
    for (uint32_t key = 0; mix->last_values != NULL && key <= mix->keys; key++)
        free(mix->last_values[key]);
    free(mix->last_values);
    *mix = (struct load_mix){ 0 };
}

uint32_t load_mix_draw_key(const struct load_mix *mix, struct rng *rng)
{
    return (uint32_t)rng_range(rng, 1, mix->keys);
}

enum operation_kind load_mix_draw(const struct load_mix *mix, struct rng *rng, uint32_t key)
{
    uint32_t sum = 0, operation = 0;
    for (uint32_t i = 0; i < OPERATION_COUNT; i++)
        if ((mix->ops >> i) & 1) sum += weights[i];
    CHECK(sum > 0);
    uint64_t draw = rng_range(rng, 0, sum - 1);
    for (;; operation++) {
        if (!((mix->ops >> operation) & 1)) continue;
        if (draw < weights[operation]) break;
        draw -= weights[operation];
    }
    if (operation == OPERATION_CAS && mix->last_values[key] == NULL)
        return OPERATION_PUT; /* a cas needs a known value to expect (LI1) */
    return (enum operation_kind)operation;
}

char *load_mix_value(const struct load_mix *mix, uint32_t client, uint64_t operation, size_t bytes)
{
    char text[48];
    size_t length = (size_t)snprintf(text, sizeof(text), "c%u-%llu;", client, U(operation));
    bool is_number = mix->has_numbers && bytes <= LOAD_BYTES;
    if (is_number) /* the number must fit in 32 bits */
        length = (size_t)snprintf(text, sizeof(text), "%llu", U(operation * 1000 + client % 1000));
    size_t padded_length = is_number ? length : MAX_OF(length, bytes);
    char *value = xmalloc(padded_length + 1);
    memset(value, FILLER, padded_length);
    memcpy(value, text, length);
    value[padded_length] = '\0';
    return value;
}

void load_mix_shorten(char *text)
{
    /* the most recently matched part of a value such as "c12-345;": nothing, "c", "12", "-", "345"
     * or ";" */
    enum { NOTHING, C, CLIENT, DASH, OPERATION, ALL } matched = NOTHING;
    char *to = text;
    for (const char *from = text; *from != '\0'; from++) {
        if (matched == ALL && *from == FILLER) {
            size_t padding = strspn(from, (char[]){ FILLER, '\0' });
            from += padding - 1;
            if (padding >= LONG_PADDING) to += snprintf(to, padding, "(+%zu)", padding);
            continue;
        }

        *to++ = *from;
        bool digit = isdigit((unsigned char)*from);
        if (*from == 'c') matched = C;
        else if (*from == '-' && matched == CLIENT) matched = DASH;
        else if (*from == ';' && matched == OPERATION) matched = ALL;
        else if (digit && (matched == C || matched == CLIENT)) matched = CLIENT;
        else if (digit && (matched == DASH || matched == OPERATION)) matched = OPERATION;
        else matched = NOTHING;
    }
    *to = '\0';
}

const char *load_mix_expected(const struct load_mix *mix, uint32_t key)
{
    CHECK(mix->last_values[key] != NULL);
    return mix->last_values[key];
}

/* Return `prefix` followed by `value`, or NULL if the result is too long to remember. */
static char *concatenate(const char *prefix, const char *value, size_t bytes)
{
    size_t prefix_bytes = strlen(prefix);
    if (prefix_bytes + bytes > LAST_VALUE_MAX) return NULL;
    char *text = xmalloc(prefix_bytes + bytes + 1);
    memcpy(text, prefix, prefix_bytes);
    memcpy(text + prefix_bytes, value, bytes);
    text[prefix_bytes + bytes] = '\0';
    return text;
}

void load_mix_record_result(struct load_mix *mix, enum operation_kind operation, uint32_t key,
                            bool found, const char *value, size_t bytes)
{
    if ((mix->ops & LOAD_CAS) == 0) return;
    const char *prefix = "";
    bool known = found;
    if (operation == OPERATION_DEL) known = false;
    if (operation == OPERATION_APPEND) {
        prefix = mix->last_values[key];
        known = prefix != NULL;
    }
    char *latest = known ? concatenate(prefix, value, bytes) : NULL;
    free(mix->last_values[key]);
    mix->last_values[key] = latest;
}

/* host/node/plain_json.c - a recursive descent parser for a subset of JSON (PJ1). */
#include "host/node/plain_json.h"

#include "base/base.h"

#include <string.h>

enum { DEPTH_MAX = 8, DIGITS_MAX = 18, NAME_SIZE = 64 };

struct cursor {
    const char *at, *end;
};

/* Skip spaces. Then skip `wanted` and return true, if it comes next. */
static bool take(struct cursor *text, char wanted)
{
    while (text->at < text->end && *text->at == ' ') text->at++;
    if (text->at == text->end || *text->at != wanted) return false;

    text->at++;
    return true;
}

static bool take_word(struct cursor *text, const char *word)
{
    size_t length = strlen(word);
    if ((size_t)(text->end - text->at) < length || memcmp(text->at, word, length) != 0)
        return false;

    text->at += length;
    return true;
}

/* Skip a string after its opening quote. Return its start, or NULL. */
static const char *take_string(struct cursor *text, size_t *length)
{
    const char *start = text->at, *quote = memchr(start, '"', (size_t)(text->end - start));
    if (quote == NULL) return NULL;

    for (const char *at = start; at < quote; at++)
        if (*at < ' ' || *at > '~' || *at == '\\') return NULL;
    *length = (size_t)(quote - start);
    text->at = quote + 1;
    return start;
}

static json_t *parse_integer(struct cursor *text)
{
    bool is_negative = take(text, '-');
    const char *start = text->at;
    uint64_t number = 0;
    while (text->at < text->end && *text->at >= '0' && *text->at <= '9')
        number = number * 10 + (uint64_t)(*text->at++ - '0');

    ptrdiff_t digits = text->at - start;
    if (digits == 0 || digits > DIGITS_MAX || (digits > 1 && *start == '0')) return NULL;
    return json_integer(is_negative ? -(json_int_t)number : (json_int_t)number);
}

static json_t *parse_value(struct cursor *text, int depth);

/* Add the next element to an array, or the next member to an object. */
static bool add_item(struct cursor *text, int depth, json_t *list)
{
    if (json_is_array(list)) return json_array_append_new(list, parse_value(text, depth)) == 0;

    size_t length;
    const char *start = take(text, '"') ? take_string(text, &length) : NULL;
    if (start == NULL || length >= NAME_SIZE || !take(text, ':')) return false;

    char name[NAME_SIZE];
    memcpy(name, start, length);
    name[length] = '\0';
    return json_object_set_new_nocheck(list, name, parse_value(text, depth)) == 0;
}

/* Parse an object or an array after its opening bracket. */
static json_t *parse_list(struct cursor *text, int depth, char closer)
{
    json_t *list = closer == '}' ? json_object() : json_array();
    if (take(text, closer)) return list;

    while (add_item(text, depth, list)) {
        if (take(text, closer)) return list;
        if (!take(text, ',')) break;
    }
    json_decref(list);
    return NULL;
}

static json_t *parse_value(struct cursor *text, int depth)
{
    if (take(text, '"')) {
        size_t length;
        const char *start = take_string(text, &length);
        return start != NULL ? json_stringn_nocheck(start, length) : NULL;
    }

    if (depth < DEPTH_MAX && take(text, '{')) return parse_list(text, depth + 1, '}');
    if (depth < DEPTH_MAX && take(text, '[')) return parse_list(text, depth + 1, ']');
    if (take_word(text, "true")) return json_true();
    if (take_word(text, "false")) return json_false();
    if (take_word(text, "null")) return json_null();
    return parse_integer(text);
}

json_t *plain_json_parse(const char *text, size_t length)
{
    struct cursor cursor = { text, text + length };
    json_t *object = take(&cursor, '{') ? parse_list(&cursor, 1, '}') : NULL;
    if (cursor.at == cursor.end) return object;

    json_decref(object);
    return NULL;
}

/* tests/harness/wording.c - turns the rows in a pattern into text, or into a regular expression. */
#include "tests/harness/wording.h"

#include "base/text.h"
#include "base/words/trace_words.h"
#include "base/words/violation_words.h"

#include <ctype.h>
#include <regex.h>
#include <stdio.h>
#include <string.h>

#define REASON_NAME(reason, number, ...) [number] = #reason,
static const char *const reason_names[] = { "", VIOLATION_LIST(REASON_NAME) };
#define CLAUSE_NAME(name) #name,
static const char *const clause_names[] = { CLAUSE_LIST(CLAUSE_NAME) };

struct expansion {
    struct out *out;
    bool is_regex;
    bool has_ended; /* plain text has reached a value that is not given */
    uint32_t count;
    struct field {
        char name[24], value[128];
    } fields[8];
};

/* ---- names ---- */

static bool is_name(const char *at, const char *name)
{
    return strcspn(at, ".?}") == strlen(name) && strncmp(at, name, strlen(name)) == 0;
}

static bool mentions(const char *at, const char *end, const char *name)
{
    for (; at < end; at++)
        if ((*at == '{' || *at == '[') && is_name(at + 1, name)) return true;
    return false;
}

/* Any row accepts these names, and they require no optional part. */
static bool is_form(const struct field *field)
{
    static const char *const forms[] = { "story", "trace", "many", "why", "long", "more" };
    for (size_t i = 0; i < COUNT(forms); i++)
        if (strcmp(field->name, forms[i]) == 0) return true;
    return false;
}

/* Return the value of the name that begins at `at`, or NULL. */
static const char *value_of(const struct expansion *row, const char *at)
{
    for (uint32_t i = 0; i < row->count; i++)
        if (is_name(at, row->fields[i].name)) return row->fields[i].value;
    return NULL;
}

/* ---- the text of a row ---- */

static void add_character(const struct expansion *row, char character)
{
    bool is_special = row->is_regex && strchr("\\^$.|?*+()[{", character) != NULL;
    out_add(row->out, "%s%c", is_special ? "\\" : "", character);
}

static void add_value(struct expansion *row, const char *name)
{
    const char *value = value_of(row, name);
    bool is_plural = value_of(row, "many") != NULL;

    if (is_name(name, "s")) out_add(row->out, "%s", is_plural ? "" : row->is_regex ? "s?" : "s");
    else if (value == NULL && row->is_regex) out_add(row->out, ".+");
    else if (value == NULL) row->has_ended = true;

    for (; value != NULL && *value != '\0'; value++)
        if (*value == '*') out_add(row->out, ".*");
        else add_character(row, *value);
}

/* Return the | or ] that ends the branch which begins at `at`. */
static const char *end_of_branch(const char *at)
{
    for (int depth = 0; depth > 0 || (*at != '|' && *at != ']'); at++)
        depth += (*at == '[') - (*at == ']');
    return at;
}

/* The parts of "[condition?yes|no]". */
struct choice {
    const char *condition, *yes, *yes_end, *no, *end;
};
enum side { YES, NO, EITHER };

static enum side choose(const struct expansion *row, const char *text, const struct choice *choice)
{
    const char *value = value_of(row, choice->condition);
    if (value != NULL) return strcmp(value, "0") != 0 ? YES : NO;

    for (const struct field *field = row->fields; field < row->fields + row->count; field++) {
        bool is_elsewhere = mentions(text, choice->condition, field->name);
        bool is_in_yes = mentions(choice->yes, choice->yes_end, field->name);
        bool is_in_no = mentions(choice->no, choice->end, field->name);
        if (is_in_yes != is_in_no && !is_elsewhere && !is_form(field)) return is_in_yes ? YES : NO;
    }

    if (row->is_regex) return EITHER;
    return is_name(choice->condition, "long") ? YES : NO;
}

/* Add the part of a row's `text` from `at` to `end`. */
static void expand(struct expansion *row, const char *text, const char *at, const char *end)
{
    for (; at < end && !row->has_ended; at++) {
        if (*at == '{') {
            add_value(row, at + 1);
            at = strchr(at, '}');
        } else if (*at == '[') {
            struct choice choice = { .condition = at + 1, .yes = strchr(at, '?') + 1 };
            choice.yes_end = end_of_branch(choice.yes);
            choice.no = choice.yes_end + (*choice.yes_end == '|');
            at = choice.end = end_of_branch(choice.no);

            enum side side = choose(row, text, &choice);
            if (side == EITHER) out_add(row->out, "(");
            if (side != NO) expand(row, text, choice.yes, choice.yes_end);
            if (side == EITHER) out_add(row->out, "|");
            if (side != YES) expand(row, text, choice.no, choice.end);
            if (side == EITHER) out_add(row->out, ")");
        } else if (at == text && row->is_regex && islower(*at)) {
            out_add(row->out, "[%c%c]", *at, toupper(*at)); /* it may begin a sentence */
        } else if (*at != '*') add_character(row, *at);
    }
}

/* ---- patterns ---- */

/* Return the text of the event, the clause or the violation with this name. */
static const char *find_text(const char *name, const struct expansion *row)
{
    enum voice voice = value_of(row, "story") != NULL   ? VOICE_STORY
                       : value_of(row, "trace") != NULL ? VOICE_TRACE
                                                        : VOICE_SCREEN;
    for (uint32_t kind = 0; kind < TRACE_KIND_COUNT; kind++)
        if (strcmp(name, trace_kind_name(kind)) == 0) return trace_words(kind, voice);

    for (enum violation_reason reason = 0; reason < VIOLATION_REASON_COUNT; reason++)
        if (strcmp(name, reason_names[reason]) == 0) return violation_words(reason);

    enum clause clause = 0;
    while (clause < CLAUSE_COUNT && strcmp(name, clause_names[clause]) != 0) clause++;
    CHECK(clause < CLAUSE_COUNT);
    return clause_words(clause);
}

/* Add the row whose name begins at `at`. Return the rest of the pattern. */
static const char *add_row(struct expansion expansion, const char *at)
{
    char name[40];
    int length = 0;
    CHECK(sscanf(at, "%39[A-Z_]%n", name, &length) == 1);

    for (at += length; *at == ' '; at += length) {
        CHECK(expansion.count < COUNT(expansion.fields));
        struct field *field = &expansion.fields[expansion.count++];
        CHECK(sscanf(at, " %23[a-z_]%n", field->name, &length) == 1);

        at += length;
        length = 0;
        bool has_value = sscanf(at, "='%127[^']'%n", field->value, &length) == 1 ||
                         sscanf(at, "=%127[^ >]%n", field->value, &length) == 1;
        if (!has_value) strcpy(field->value, "1");
    }

    CHECK(strncmp(at, ">>", 2) == 0);
    const char *text = find_text(name, &expansion), *end = text + strlen(text);
    for (uint32_t i = 0; i < expansion.count; i++)
        CHECK(is_form(&expansion.fields[i]) || mentions(text, end, expansion.fields[i].name));

    expand(&expansion, text, text, end);
    return at + 2;
}

static void translate(struct out *out, const char *pattern, bool is_regex)
{
    const struct expansion expansion = { .out = out, .is_regex = is_regex };
    while (*pattern != '\0')
        if (strncmp(pattern, "<<", 2) == 0) pattern = add_row(expansion, pattern + 2);
        else add_character(&expansion, *pattern++);
    CHECK(out->length > 0 && out->length < out->size);
}

const char *find_worded(const char *text, const char *pattern)
{
    if (strstr(pattern, "<<") == NULL) return strstr(text, pattern);

    char source[4096];
    regex_t regex;
    translate(&(struct out){ source, sizeof(source), 0 }, pattern, true);
    CHECK(regcomp(&regex, source, REG_EXTENDED | REG_NEWLINE) == 0);

    regmatch_t match;
    bool is_found = regexec(&regex, text, 1, &match, 0) == 0;
    regfree(&regex);
    return is_found ? text + match.rm_so : NULL;
}

const char *worded(const char *pattern)
{
    static char texts[4][2048];
    static size_t next;
    if (strstr(pattern, "<<") == NULL) return pattern;

    struct out out = { texts[next++ % COUNT(texts)], sizeof(texts[0]), 0 };
    translate(&out, pattern, false);
    return out.text;
}

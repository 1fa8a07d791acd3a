/* fault/plan/comparison.c - parses and prints comparisons, and says what they demand.
 *
 * Counts of messages have `from` and `to`. With `on 1 > 2`, the sign `>` would be a link and a
 * comparison in one line. */
#include "fault/plan/comparison.h"

#include "base/suggestion.h"
#include "fault/syntax/kinds_syntax.h"
#include "fault/syntax/selector_syntax.h"

#include <string.h>

#define FIELD_ROW(name, word, member, help) { word, STATE_BIT(member), help },
const struct field_row field_rows[FIELD_COUNT] = { FIELD_LIST(FIELD_ROW) };

#define SEE_HELP (HAS_HELP_COMMAND ? " (for a list: ringside help expect)" : "")

static const char relation_signs[] = "=<>";
static const char *const after_peers[] = { "within", "for", "to" };

/* ---- the measure ---- */

/* Return false if the word names no field or count. A field comes before an event of its name. */
static bool find_measure(const char *word, size_t length, struct comparison *comparison)
{
    for (enum field field = 0; field < FIELD_COUNT; field++) {
        bool is_synonym = field == FIELD_LENGTH && word_is_keyword(word, length, "log");
        if (!is_synonym && !word_is_keyword(word, length, field_rows[field].word)) continue;

        comparison->measure = MEASURE_FIELD;
        comparison->field = field;
        return true;
    }

    bool is_commits = word_is_keyword(word, length, "commits");
    if (is_commits || word_is_keyword(word, length, "requests")) {
        comparison->measure = is_commits ? MEASURE_COMMITS : MEASURE_REQUESTS;
        return true;
    }

    for (enum awaited event = 0; event < AWAITED_COUNT; event++) {
        bool is_singular = word_is_keyword(word, length, awaited_words[event]);
        if (!is_singular && !word_is_keyword(word, length, awaited_plurals[event])) continue;

        comparison->measure = MEASURE_EVENTS;
        comparison->event = event;
        return true;
    }
    return false;
}

const char *comparison_word(const struct comparison *comparison)
{
    switch (comparison->measure) {
    case MEASURE_FIELD: return field_rows[comparison->field].word;
    case MEASURE_EVENTS: return awaited_plurals[comparison->event];
    case MEASURE_COMMITS: return "commits";
    case MEASURE_REQUESTS: return "requests";
    case MEASURE_MESSAGES: break;
    }
    return "messages";
}

bool comparison_has_word(const char *word)
{
    struct comparison comparison = { .measure = MEASURE_MESSAGES };
    find_measure(word, strlen(word), &comparison);
    return strcmp(comparison_word(&comparison), word) == 0;
}

err_t comparison_refuse_types(const struct comparison *comparison)
{
    for (uint32_t i = 0; i < comparison->kinds.count; i++) {
        const struct message_kinds *kinds = &comparison->kinds.at[i];
        if (kinds->rpcs != 0) continue;

        char word[MESSAGE_TYPE_SIZE];
        message_kinds_print(&(struct out){ word, sizeof(word), 0 }, kinds);

        struct suggestion suggestion = suggestion_for(word);
        for (enum rpc rpc = 0; rpc < RPC_COUNT; rpc++)
            suggestion_consider(&suggestion, rpc_words[rpc]);
        bool may_be_key = suggestion.word == NULL && comparison->relation == RELATION_EQUAL;
        return err_set(ERR_INPUT, "'%s' is no field, event or kind of message%s%s", word,
                       may_be_key ? "; for a key, write `expect value KEY VALUE`" : suggestion.text,
                       may_be_key ? "" : SEE_HELP);
    }
    return ERR_OK;
}

bool comparison_is_next(const struct line_parser *line)
{
    if (line_at_end(line) || line_at_digit(line)) return false;
    if (line->kind == WORD_QUOTED) return true;

    bool has_equals = memchr(line->word, '=', line->length) != NULL;
    for (const char *sign = "=<>!+"; *sign != '\0'; sign++)
        if (line_is_before(line, *sign)) return true;
    return has_equals;
}

/* Any other word is a node's type, so `trem < 1` would count no messages, and pass. */
static void refuse_misspelled_measure(struct line_parser *line)
{
    if (rpc_set_find(line->word, line->length) != 0) return;
    if (line_is(line, "rpcs")) line_error(line, "unknown measure 'rpcs'; write `requests < N`");

    struct suggestion suggestion = { .typed = line->word, .length = line->length };
    for (enum field field = 0; field < FIELD_COUNT; field++)
        suggestion_consider(&suggestion, field_rows[field].word);
    for (enum awaited event = 0; event < AWAITED_COUNT; event++)
        suggestion_consider(&suggestion, awaited_plurals[event]);

    if (suggestion.word != NULL)
        line_error(line, "unknown measure%s A node's own type of this name needs quotes",
                   suggestion.text);
}

static void parse_measure(struct line_parser *line, struct comparison *comparison)
{
    line_end_word_at(line, "=!");
    if (line->kind == WORD_BARE && find_measure(line->word, line->length, comparison)) {
        line_next(line);
        return;
    }

    if (line->kind == WORD_BARE) refuse_misspelled_measure(line);
    comparison->measure = MEASURE_MESSAGES;
    comparison->kinds = kinds_parse(line);
}

/* ---- the relation and the value ---- */

static bool is_number(enum field field)
{
    return field >= FIELD_TERM;
}

static void parse_relation(struct line_parser *line, struct comparison *comparison)
{
    bool has_order = comparison_is_count(comparison) || is_number(comparison->field);
    bool has_second_sign = line->next < line->end && *line->next == '=';
    const char *sign = line->kind == WORD_BARE ? strchr(relation_signs, line->word[0]) : NULL;

    if (sign == NULL) line_expected(line, has_order ? "=, < or >" : "'='");
    else if (*sign != '=' && !has_order) line_expected(line, "'='");
    else if (*sign != '=' && has_second_sign)
        line_error(line, "expected =, < or >, found '%c='; for 3 or more, write `> 2`", *sign);
    if (line->failed || sign == NULL) return;

    comparison->relation = (enum relation)(sign - relation_signs);
    line->next = line->word + 1;
    line_next(line);
}

static void parse_terms(struct line_parser *line, struct compared_terms *terms)
{
    if (line_accept(line, "none")) return;
    if (!line_at_digit(line)) line_expected(line, "the term of each entry, or 'none'");

    while (line_at_digit(line)) {
        uint32_t term = (uint32_t)line_number(line, "a term", 1, UINT32_MAX);
        bool continues_run = terms->count > 0 && terms->runs[terms->count - 1].term == term;
        if (!continues_run && terms->count == COMPARED_RUNS_MAX) {
            line_error(line, "a comparison can have at most %d different terms", COMPARED_RUNS_MAX);
            return;
        }

        if (!continues_run) terms->runs[terms->count++].term = term;
        terms->runs[terms->count - 1].entries++;
    }
}

static void parse_role(struct line_parser *line, struct comparison *comparison)
{
    const char *words[ROLE_COUNT];
    for (enum role role = 0; role < ROLE_COUNT; role++) words[role] = role_name(role);
    comparison->number = line_one_of(line, "a role", words, ROLE_COUNT);
}

static void parse_other_field(struct line_parser *line, uint32_t peers,
                              struct comparison *comparison)
{
    const char *words[FIELD_COUNT];
    for (enum field field = 0; field < FIELD_COUNT; field++) words[field] = field_rows[field].word;

    size_t found =
        line_one_of(line, "a number or a field", words + FIELD_TERM, FIELD_COUNT - FIELD_TERM);
    comparison->other_field = (enum field)(FIELD_TERM + found);
    if (line_accept(line, "of")) selector_parse_one(line, peers, &comparison->other);
}

static void parse_value(struct line_parser *line, uint32_t peers, struct comparison *comparison)
{
    if (comparison_is_count(comparison)) {
        uint64_t low = comparison->relation == RELATION_LESS ? 1 : 0;
        comparison->number = line_number(line, "a number", low, INT64_MAX);
    } else if (comparison->field == FIELD_ROLE) {
        parse_role(line, comparison);
    } else if (comparison->field == FIELD_TERMS) {
        parse_terms(line, &comparison->terms);
    } else if (comparison->field == FIELD_VOTE) {
        if (!line_accept(line, "none")) selector_parse_one(line, peers, &comparison->other);
    } else if (line_at_digit(line)) {
        comparison->number = line_number(line, "a number", 0, INT64_MAX);
    } else {
        parse_other_field(line, peers, comparison);
    }
}

/* ---- the peers ---- */

static void parse_peers(struct line_parser *line, uint32_t peers, bool is_first,
                        struct selector *selector)
{
    selector_parse(line, peers, is_first, after_peers, COUNT(after_peers), selector);
}

/* Messages have `from` and `to`, because the > of a link would look like the relation. */
static void parse_subject(struct line_parser *line, uint32_t peers, struct comparison *comparison,
                          struct selector *on)
{
    if (comparison->measure == MEASURE_MESSAGES) {
        if (line_is(line, "on") && comparison->kinds.at[0].rpcs == 0)
            line_error(line,
                       "`on` needs a field or an event, and '%s' is neither%s; messages have `from "
                       "PEERS` and `to PEERS`",
                       comparison->kinds.at[0].type, SEE_HELP);
        else if (line_is(line, "on"))
            line_error(line, "name the links of messages with `from PEERS` and `to PEERS`");
        if (line_accept(line, "from")) parse_peers(line, peers, true, on);
        if (line_accept(line, "to")) parse_peers(line, peers, false, &comparison->other);
        return;
    }

    bool is_of_peers =
        comparison->measure == MEASURE_FIELD || comparison->measure == MEASURE_EVENTS;
    if (!is_of_peers && line_is(line, "on"))
        line_error(line, "'%s' counts for the whole cluster; omit `on`",
                   comparison_word(comparison));
    if (line_accept(line, "on")) parse_peers(line, peers, true, on);
}

struct comparison comparison_parse(struct line_parser *line, uint32_t peers, struct selector *on)
{
    struct comparison comparison = { .other_field = FIELD_COUNT };
    parse_measure(line, &comparison);
    parse_relation(line, &comparison);
    parse_value(line, peers, &comparison);
    parse_subject(line, peers, &comparison, on);
    return comparison;
}

static void print_value(struct out *out, const struct comparison *comparison)
{
    bool is_field = comparison->measure == MEASURE_FIELD;
    bool has_peer = is_field && !selector_is_empty(&comparison->other);

    if (comparison->other_field != FIELD_COUNT) {
        out_add(out, " %s%s", field_rows[comparison->other_field].word, has_peer ? " of" : "");
    } else if (!is_field || is_number(comparison->field)) {
        out_add(out, " %llu", U(comparison->number));
    } else if (comparison->field == FIELD_ROLE) {
        out_add(out, " %s", role_name((uint32_t)comparison->number));
    } else if (!has_peer && comparison->terms.count == 0) {
        out_add(out, " none");
    }

    for (uint32_t run = 0; run < comparison->terms.count; run++)
        for (uint32_t i = 0; i < comparison->terms.runs[run].entries; i++)
            out_add(out, " %u", comparison->terms.runs[run].term);

    if (has_peer) selector_print_after(out, " ", &comparison->other);
}

static void print_measure(struct out *out, const struct comparison *comparison)
{
    if (comparison->measure != MEASURE_MESSAGES) {
        out_add(out, "%s", comparison_word(comparison));
        return;
    }

    /* a type gets quotes, because it may be a word such as `vote` or `leader` */
    kinds_print(out, &comparison->kinds, true);
}

void comparison_print(struct out *out, const struct comparison *comparison,
                      const struct selector *on)
{
    print_measure(out, comparison);
    out_add(out, " %c", relation_signs[comparison->relation]);
    print_value(out, comparison);

    bool has_links = comparison->measure == MEASURE_MESSAGES;
    selector_print_after(out, has_links ? " from " : " on ", on);
    if (has_links) selector_print_after(out, " to ", &comparison->other);
}

/* ---- what it demands ---- */

bool comparison_is_limit(const struct comparison *comparison)
{
    bool is_zero = comparison->relation == RELATION_EQUAL && comparison->number == 0;
    return comparison_is_count(comparison) && (is_zero || comparison->relation == RELATION_LESS);
}

bool comparison_limits_elections(const struct comparison *comparison)
{
    bool counts_elections =
        comparison->measure == MEASURE_EVENTS && comparison->event == AWAITED_BECAME_LEADER;
    return counts_elections && comparison_is_limit(comparison);
}

bool comparison_limits_unrest(const struct comparison *comparison)
{
    const struct kinds_list *kinds = &comparison->kinds;
    bool counts_requests = comparison->measure == MEASURE_MESSAGES && kinds->count == 1 &&
                           kinds->at[0].rpcs == RPC_BIT(RPC_REQUEST_VOTE, PART_REQUEST);
    return counts_requests ? comparison_is_limit(comparison)
                           : comparison_limits_elections(comparison);
}

bool comparison_is_absence(const struct comparison *comparison)
{
    if (comparison_is_count(comparison)) return comparison_is_limit(comparison);
    if (comparison->field == FIELD_ROLE) return comparison->number != LEADER;

    return comparison->field == FIELD_TERM && comparison->relation != RELATION_GREATER;
}

bool comparison_needs_growth(const struct comparison *comparison)
{
    if (comparison->relation != RELATION_GREATER || comparison->other_field != FIELD_COUNT)
        return false;

    switch (comparison->measure) {
    case MEASURE_FIELD: return comparison->field >= FIELD_LAST;
    case MEASURE_EVENTS:
        return comparison->event == AWAITED_SNAPSHOT_TAKEN ||
               comparison->event == AWAITED_SNAPSHOT_INSTALLED;
    case MEASURE_COMMITS: return true;
    case MEASURE_MESSAGES:
    case MEASURE_REQUESTS: break;
    }
    return false;
}

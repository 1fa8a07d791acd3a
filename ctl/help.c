/* ctl/help.c - `ringside help`: print the tables of commands, verbs and plan statements. */
#include "ctl/help.h"

#include "base/results/caveat.h"
#include "base/results/failure.h"
#include "base/suggestion.h"
#include "ctl/options/options.h"
#include "ctl/subcommands.h"
#include "fault/plan/plan.h"
#include "fault/random/situation.h"
#include "fault/syntax/command_syntax.h"

#include <string.h>

enum { EXAMPLE_WIDTH = 28, COMMAND_WIDTH = 26, LINE_WIDTH = 79, INDENT = 4 };

/* What may follow an operation or a change in a plan. */
static const struct form {
    const char *syntax, *help, *summary, *example;
} endings[] = {
    { "put|get|del|append|cas ... expect no answer [for TIME]",
      "fail if the operation succeeds within TIME (default: until its client gives up after 8s, or "
      "later with long election timeouts)",
      "fail if the operation succeeds", "put x 1 expect no answer" },
    { "put|get|del|append|cas ... expect any result",
      "continue when the operation has ended, even if it has failed",
      "continue even if the operation fails", "put x 1 expect any result" },
    { "put|get|del|append|cas ... expect RESULT",
      "fail unless the operation ends in this way. RESULT is `refusal` (a peer has said no, so it "
      "has no effect), `unknown outcome`, for get and del `absent`, and for cas `replaced` or `not "
      "replaced`",
      "also: unknown outcome, absent, [not] replaced", "put x 1 on 2 expect refusal" },
    { "put|get|del|append|cas ... nowait", "continue at once, while the client keeps trying",
      "continue at once, while the client keeps trying", "put x 1 nowait" },
    { "add|promote|demote|remove|voters|transfer ... expect refusal [REASON] | failure [REASON] | "
      "no answer [for TIME]",
      "fail unless the change ends in this way", "fail unless the change ends in this way",
      "remove 5 expect refusal" },
};

/* ---- one line for each word ---- */

static void print_summary(FILE *file, const char *example, const char *summary)
{
    fprintf(file, "  %-*s %s\n", EXAMPLE_WIDTH, example, summary);
}

void help_verbs(FILE *file)
{
    static const char *const headings[] = { VERB_TOPIC_LIST(ROW_VALUE) };
    for (enum verb_topic topic = 0; topic < VERB_TOPIC_COUNT; topic++) {
        fprintf(file, "%s:\n", headings[topic]);
        for (const struct verb_row *row = verb_rows; row < verb_rows + VERB_COUNT; row++)
            if (row->topic == topic) print_summary(file, row->example, row->summary);
        fprintf(file, "\n");
    }
    fprintf(file, "Each line is an example. For a verb's full syntax: ringside help kill\n");
}

void help_plans(FILE *file)
{
    static const char *const headings[] = { STATEMENT_TOPIC_LIST(ROW_VALUE) };
    fprintf(file, "A plan has one statement or verb on each line. A comment starts with #.\n");
    for (enum statement_topic topic = 0; topic < STATEMENT_TOPIC_COUNT; topic++) {
        fprintf(file, "\n%s:\n", headings[topic]);
        for (size_t i = 0; i < STATEMENT_COUNT; i++) {
            const struct statement_row *row = &statement_rows[i];
            if (row->topic == topic) print_summary(file, row->example, row->summary);
        }
    }

    fprintf(file, "\nExpectations, after `expect`, and most of them also after `wait`:\n");
    for (const struct expect_row *row = expect_rows; row < expect_rows + EXPECT_COUNT; row++) {
        char words[64];
        snprintf(words, sizeof(words), "%s %s", row->words, row->argument);
        print_summary(file, words, row->summary);
    }

    fprintf(file, "\nAfter an operation or a change:\n");
    for (size_t i = 0; i < COUNT(endings); i++)
        print_summary(file, endings[i].example, endings[i].summary);

    fprintf(file, "\nFor the verbs, such as kill and put: ringside help verbs\n"
                  "For a statement's full syntax: ringside help expect\n");
}

/* ---- one word in full ---- */

/* Print a paragraph. Its first line starts in column `first`, and the others in column `others`.
 * Lines break at spaces, and after the | between alternatives. */
static void print_paragraph(FILE *file, const char *text, int first, int others)
{
    for (int indent = first; *text != '\0'; indent = others) {
        int room = LINE_WIDTH - indent, length = (int)strlen(text);
        if (length > room) {
            length = room;
            while (length > 1 && text[length] != ' ' && text[length - 1] != '|') length--;
        }

        fprintf(file, "%*s%.*s\n", indent, "", length, text);
        text += length;
        text += strspn(text, " ");
    }
}

static void print_entry(FILE *file, const char *word, const char *arguments, const char *help)
{
    char syntax[512];
    snprintf(syntax, sizeof(syntax), "%s%s%s", word, arguments[0] != '\0' ? " " : "", arguments);
    print_paragraph(file, syntax, 0, 2 * INDENT);
    print_paragraph(file, help, INDENT, INDENT);
}

static void print_words(FILE *file, const char *label, const char *const *words, size_t count)
{
    char text[512];
    struct out out = { text, sizeof(text), 0 };
    out_add(&out, "%s:", label);
    for (size_t i = 0; i < count; i++) out_add(&out, "%s %s", i == 0 ? "" : ",", words[i]);
    print_paragraph(file, text, INDENT, 2 * INDENT);
}

void help_verb(FILE *file, enum verb verb)
{
    const struct verb_row *row = &verb_rows[verb];
    print_entry(file, row->word, row->arguments, row->help);
    fprintf(file, "%*sexample: %s\n", INDENT, "", row->example);
    if (row->key != 0) fprintf(file, "%*skey in the dashboard: %c\n", INDENT, "", row->key);
}

/* Explain the capitalized words that many verbs share. */
static void print_placeholders(FILE *file, const char *arguments)
{
    static const char *const meanings[][2] = {
        { "PEERS", "PEERS is one or more of: a number, leader, follower, followers, candidate, "
                   "random, minority, majority, all, rest." },
        { "on PEER]", "PEER is a number, leader, follower, candidate or random." },
        { "MESSAGES", "MESSAGES is [N] [of KINDS] [skip N] [on LINKS]: the oldest N messages that "
                      "match, or else all. `skip` leaves older ones alone." },
        { "LINKS", "LINKS is `all` (the default), two sides as in `leader > rest`, or some peers, "
                   "for all links from and to them." },
        { "KINDS", "KINDS is one or more of RequestVote, AppendEntries, InstallSnapshot, PreVote, "
                   "TimeoutNow and ReadIndex, joined by +. These are requests. For their replies, "
                   "add -reply, -granted or -refused. Any other word is a node's own `type`." },
        { "TIME", "TIME has a unit, as in 300ms, 1.5s or 2m." },
    };
    const char *separator = "\n";
    for (size_t i = 0; i < COUNT(meanings); i++) {
        if (strstr(arguments, meanings[i][0]) == NULL) continue;

        fputs(separator, file);
        print_paragraph(file, meanings[i][1], 0, 0);
        separator = "";
    }
}

static void print_measures(FILE *file)
{
    for (const struct field_row *row = field_rows; row < field_rows + FIELD_COUNT; row++)
        fprintf(file, "%*s%-8s %s\n", INDENT, "", row->word, row->help);

    print_paragraph(file,
                    "VALUE can also be another field, as in `last > commit` or `match = last of "
                    "leader`",
                    INDENT, INDENT);
    print_words(file, "counts of events", awaited_plurals, AWAITED_COUNT);
    print_paragraph(file,
                    "`commits` counts entries, and `requests` the RPCs that have arrived; both "
                    "count for the whole cluster",
                    INDENT, INDENT);

    print_entry(file, "expect KINDS", "=|<|> N [from PEERS] [to PEERS]",
                "so many messages of these kinds were sent (for the kinds: ringside help drop)");
}

static void print_expectation(FILE *file, enum expectation expect)
{
    const struct expect_row *row = &expect_rows[expect];
    char words[64], arguments[64];
    snprintf(words, sizeof(words), "expect %s", row->words);
    print_entry(file, words, row->argument, row->help);
    if (expect_on_help[expect] == NULL) return;

    snprintf(arguments, sizeof(arguments), "%s on PEERS", row->argument);
    print_entry(file, words, arguments + strspn(arguments, " "), expect_on_help[expect]);
    if (expect == EXPECT_COMPARISON) print_measures(file);
}

static void print_reasons(FILE *file, const char *label, uint32_t outcomes)
{
    print_words(file, label, change_outcome_words + __builtin_ctz(outcomes),
                (size_t)__builtin_popcount(outcomes));
}

static void print_all_expectations(FILE *file)
{
    for (enum expectation i = 0; i < EXPECT_COUNT; i++) print_expectation(file, i);
    for (size_t i = 0; i < COUNT(endings); i++)
        print_entry(file, endings[i].syntax, "", endings[i].help);

    print_reasons(file, "REASON of a refusal", OUTCOMES_REFUSAL);
    print_reasons(file, "REASON of a failure", OUTCOMES_FAILURE);
}

void help_statement(FILE *file, enum step_kind kind)
{
    const struct statement_row *row = &statement_rows[kind];
    const char *directions[DIRECTION_COUNT];
    for (size_t i = 0; i < DIRECTION_COUNT; i++) directions[i] = direction_rows[i].word;

    print_entry(file, row->word, row->arguments, row->help);
    if (kind == STEP_AWAIT) print_words(file, "EVENT", awaited_words, AWAITED_COUNT);
    if (kind == STEP_SAY) print_words(file, "PANE", pane_titles, PANE_COUNT);
    if (kind == STEP_WITH) print_words(file, "DIRECTION", directions, DIRECTION_COUNT);
    fprintf(file, "%*sexample: %s\n", INDENT, "", row->example);
    if (kind == STEP_EXPECT) print_all_expectations(file);
}

/* ---- the names in results ---- */

static void help_failures(FILE *file)
{
    fprintf(file, "The names for --ignore and known-failure, and how a verdict shows them:\n\n");
    for (enum failure_kind kind = FAILURE_NONE + 1; kind < FAILURE_KIND_COUNT; kind++) {
        fprintf(file, "%s (%s)\n", failure_name(kind), failure_title(kind));
        print_paragraph(file, failure_text(kind), INDENT, INDENT);
    }
}

static void help_caveats(FILE *file)
{
    fprintf(file, "The IDs of what a test has tolerated or could not check, and what follows:\n\n");
    for (const struct caveat_row *row = caveat_rows; row < caveat_rows + CAVEAT_KIND_COUNT; row++) {
        fprintf(file, "%s (%s)\n", row->id, consequence_names[row->consequence]);
        print_paragraph(file, row->text, INDENT, INDENT);
    }
}

static void help_coverage(FILE *file)
{
    fprintf(file, "The situations that `sim -v` counts:\n\n");
    for (enum situation situation = REACHED_NOTHING + 1; situation < SITUATION_END; situation++)
        print_entry(file, situation_name(situation), "", situation_text(situation));
}

const struct help_topic help_topics[HELP_TOPIC_COUNT] = {
    { "verbs", help_verbs },     { "plans", help_plans },       { "failures", help_failures },
    { "caveats", help_caveats }, { "coverage", help_coverage },
};

static const struct help_topic *find_topic(const char *name)
{
    for (size_t i = 0; i < HELP_TOPIC_COUNT; i++)
        if (strcmp(help_topics[i].name, name) == 0) return &help_topics[i];
    return NULL;
}

/* ---- the commands ---- */

void help_commands(FILE *file)
{
    fprintf(file, "Ringside runs a Raft cluster on this machine, shows it, and injects faults.\n\n"
                  "usage: ringside [COMMAND] [ARGUMENTS]    (default: ringside up)\n");
    for (const struct subcommand *row = subcommands; row < subcommands + subcommand_count; row++) {
        if (row->heading != NULL) fprintf(file, "\n%s:\n", row->heading);
        fprintf(file, "  %s %-*s %s\n", row->name, COMMAND_WIDTH - (int)strlen(row->name),
                row->arguments, row->help);
    }

    fprintf(file,
            "\nInstead of Ringside's Raft, up, run, sim and grade can test yours:\n"
            "  --course DIR                a solution of MIT's Raft lab\n"
            "  --node COMMAND              a program in any language\n"
            "  --go DIR                    a Go library with its goroutines\n"
            "  --server COMMAND            an unmodified TCP server (only up and run)\n\n"
            "For the options of a command: ringside COMMAND -h, or --help for all\n"
            "For the version: ringside --version\n"
            "docs/ and examples/ are in the source, and in share/ringside of an installation.\n\n"
            "Exit codes:\n"
            "  0  success\n"
            "  1  bad input or environment\n"
            "  2  an expectation was not met, an operation failed, or `get` found no value\n"
            "  3  safety was violated, a history is not linearizable, or your node crashed\n");
}

/* ---- the subcommand ---- */

static int refuse_topic(const char *topic)
{
    struct suggestion suggestion = suggestion_for(topic);
    for (size_t i = 0; i < HELP_TOPIC_COUNT; i++)
        suggestion_consider(&suggestion, help_topics[i].name);
    for (size_t i = 0; i < subcommand_count; i++)
        suggestion_consider(&suggestion, subcommands[i].name);
    for (size_t i = 0; i < VERB_COUNT; i++) suggestion_consider(&suggestion, verb_rows[i].word);
    for (size_t i = 0; i < STATEMENT_COUNT; i++)
        suggestion_consider(&suggestion, statement_rows[i].word);

    err_set(ERR_INPUT,
            "unknown topic '%.64s'%s (expected verbs, plans, failures, caveats, coverage, a "
            "command or a word of a plan)",
            topic, suggestion.text);
    return subcommand_fail("help");
}

const struct syntax help_syntax = {
    "[LIST|COMMAND|WORD]",
    "List the commands, or describe a command, a verb or a statement. LIST is verbs, plans, "
    "failures, caveats or coverage.",
    0,
    1,
    .examples = { "ringside help verbs", "ringside help partition", "ringside help sim" },
    .offer = OFFER_HELP_TOPICS,
};

/* Describe a word of the plan language. Return false if there is no such word. */
static bool describe_word(const char *word)
{
    for (enum step_kind kind = 0; kind < STATEMENT_COUNT; kind++) {
        if (strcmp(word, statement_rows[kind].word) != 0) continue;
        help_statement(stdout, kind);
        return true;
    }

    enum verb verb = verb_find(word, strlen(word));
    if (verb != VERB_COUNT) {
        help_verb(stdout, verb);
        print_placeholders(stdout, verb_rows[verb].arguments);
        return true;
    }

    for (enum expectation i = 0; i < EXPECT_COUNT; i++) {
        if (!text_begins_with_word(expect_rows[i].words, word)) continue;
        print_expectation(stdout, i);
        return true;
    }

    if (comparison_has_word(word)) print_expectation(stdout, EXPECT_COMPARISON);
    return comparison_has_word(word);
}

static void describe_command(const struct subcommand *command)
{
    options_print_help(command->syntax, command->name);
    if (verb_of_line(command->name) == VERB_COUNT) return;

    printf("\nAs a verb:\n");
    describe_word(command->name);
}

int help_main(int argc, char **argv)
{
    int first = options_parse(&help_syntax, NULL, argc, argv);
    if (first < 0) return EXIT_INPUT;

    char *topic = argv[first]; /* NULL if there are no arguments */
    if (topic == NULL) help_commands(stdout);
    else if (find_topic(topic) != NULL) find_topic(topic)->print(stdout);
    else if (subcommand_find(topic) != NULL) describe_command(subcommand_find(topic));
    else if (!describe_word(topic)) return refuse_topic(topic);
    return EXIT_OK;
}

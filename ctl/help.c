/* ctl/help.c - `ringside help`: print the tables of commands, verbs and plan statements. */
#include "ctl/help.h"

#include "base/suggestion.h"
#include "ctl/options/options.h"
#include "ctl/subcommands.h"
#include "fault/plan/plan.h"

#include <string.h>

enum { LEFT_COLUMN_WIDTH = 40, COMMAND_WIDTH = 26 };

/* Print "word arguments" as the left column. If it is too long, the help text starts on a new
 * line. */
static void print_left_column(FILE *file, const char *word, const char *arguments)
{
    int length = fprintf(file, "%s%s%s", word, arguments[0] != '\0' ? " " : "", arguments);
    if (length >= LEFT_COLUMN_WIDTH) fprintf(file, "\n%*s", LEFT_COLUMN_WIDTH, "");
    else fprintf(file, "%*s", LEFT_COLUMN_WIDTH - length, "");
}

void help_verbs(FILE *file)
{
    for (size_t i = 0; i < VERB_COUNT; i++) {
        print_left_column(file, verb_rows[i].word, verb_rows[i].arguments);
        fprintf(file, "%c  %s\n", verb_rows[i].key != 0 ? verb_rows[i].key : ' ',
                verb_rows[i].help);
    }
}

void help_plans(FILE *file)
{
    for (size_t i = 0; i < STATEMENT_COUNT; i++) {
        print_left_column(file, statement_rows[i].word, statement_rows[i].arguments);
        fprintf(file, "%s\n", statement_rows[i].help);
    }
    print_left_column(file, "put|get|del|append|cas ...", "expect no answer [for TIME]");
    fprintf(file, "fail if the operation succeeds within TIME (default: until its client gives up "
                  "after 8s, or later with long election timeouts)\n");
    print_left_column(file, "put|get|del|append|cas ...", "expect any result");
    fprintf(file, "continue when the operation has ended, even if it has failed\n");
    print_left_column(file, "put|get|del|append|cas ...", "nowait");
    fprintf(file, "continue at once, while the client keeps trying\n");
    print_left_column(file, "add|promote|demote|remove|voters|transfer ...",
                      "expect refusal [REASON] | failure [REASON] | no answer [for TIME]");
    fprintf(file, "fail unless the change ends in this way\n");
    for (size_t i = 0; i < EXPECT_COUNT; i++) {
        char words[64];
        snprintf(words, sizeof(words), "expect %s", expect_rows[i].words);
        print_left_column(file, words, expect_rows[i].argument);
        fprintf(file, "%s\n", expect_rows[i].help);
    }

    for (size_t i = 0; i < EXPECT_COUNT; i++) {
        const struct expect_row *row = &expect_rows[i];
        if (expect_on_help[i] == NULL) continue;

        char words[64];
        snprintf(words, sizeof(words), "expect %s%s%s", row->words,
                 row->argument[0] != '\0' ? " " : "", row->argument);
        print_left_column(file, words, "on PEERS");
        fprintf(file, "%s\n", expect_on_help[i]);
    }
}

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
            "For the options of a command: ringside COMMAND --help\n"
            "For the version: ringside --version\n"
            "docs/ and examples/ are in the source, and in share/ringside of an installation.\n\n"
            "Exit codes:\n"
            "  0  success\n"
            "  1  bad input or environment\n"
            "  2  an expectation was not met\n"
            "  3  safety was violated, or a history is not linearizable\n");
}

/* ---- the subcommand ---- */

static int refuse_topic(const char *topic)
{
    struct suggestion suggestion = suggestion_for(topic);
    suggestion_consider(&suggestion, "verbs");
    suggestion_consider(&suggestion, "plans");
    for (size_t i = 0; i < subcommand_count; i++)
        suggestion_consider(&suggestion, subcommands[i].name);
    for (size_t i = 0; i < VERB_COUNT; i++) suggestion_consider(&suggestion, verb_rows[i].word);

    err_set(ERR_INPUT, "unknown topic '%.64s' (expected verbs, plans, a command or a verb)%s",
            topic, suggestion.text);
    return subcommand_fail("help");
}

const struct syntax help_syntax = {
    "[verbs|plans|COMMAND|VERB]",
    "List the commands, the verbs, or the statements and "
    "expectations of plans, or describe a command or a verb.",
    0,
    1,
    .examples = { "ringside help verbs", "ringside help partition", "ringside help sim" },
    .offer = OFFER_HELP_TOPICS,
};

int help_main(int argc, char **argv)
{
    int first = options_parse(&help_syntax, NULL, argc, argv);
    if (first < 0) return EXIT_INPUT;
    char *topic = argv[first]; /* NULL if there are no arguments */
    if (topic == NULL) help_commands(stdout);
    else if (strcmp(topic, "verbs") == 0) help_verbs(stdout);
    else if (strcmp(topic, "plans") == 0) help_plans(stdout);
    else if (subcommand_find(topic) != NULL)
        options_print_help(subcommand_find(topic)->syntax, topic);
    else {
        for (size_t i = 0; i < VERB_COUNT; i++) {
            if (strcmp(topic, verb_rows[i].word) != 0) continue;
            printf("%s %s\n%s\n", topic, verb_rows[i].arguments, verb_rows[i].help);
            return EXIT_OK;
        }
        return refuse_topic(topic);
    }
    return EXIT_OK;
}

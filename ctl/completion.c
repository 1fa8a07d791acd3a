/* ctl/completion.c - `ringside completion`: the completion scripts for three shells, and the words
 * that they offer. The scripts call `ringside completion words WORD...`, so the words always come
 * from this program's tables. */
#include "ctl/subcommands.h"

#include "base/embed.h"
#include "base/raft/preset.h"
#include "base/suggestion.h"
#include "cluster/live/control/control_request.h"
#include "cluster/live/control/control_socket.h"
#include "ctl/learn/lessons.h"
#include "ctl/options/options.h"
#include "node/bugs/bug.h"
#include "viz/export/chart.h"
#include "viz/viz.h"

#include <ctype.h>
#include <stdio.h>
#include <string.h>

EMBED(completion_bash, "ctl/completion/ringside.bash")
EMBED(completion_zsh, "ctl/completion/ringside.zsh")
EMBED(completion_fish, "ctl/completion/ringside.fish")

static const struct {
    const char *name, *script;
} shells[] = {
    { "bash", embedded_completion_bash },
    { "zsh", embedded_completion_zsh },
    { "fish", embedded_completion_fish },
};

/* The word to complete. If it starts with "--name=", `option` is "--name=", otherwise "". */
struct prefix {
    char option[68];
    const char *text;
};

/* ---- candidates ---- */

static void offer(const struct prefix *prefix, const char *word, const char *help)
{
    if (strncmp(word, prefix->text, strlen(prefix->text)) != 0) return;
    printf("%s%s\t%s\n", prefix->option, word, help);
}

/* Offer the literal keywords in a usage string. For "PEERS [before-write|off]", these are
 * "before-write" and "off". */
static void offer_literals(const struct prefix *prefix, const char *text)
{
    char copy[512], *save = NULL;
    snprintf(copy, sizeof(copy), "%s", text);
    for (char *word = strtok_r(copy, " ,|[]", &save); word != NULL;
         word = strtok_r(NULL, " ,|[]", &save)) {
        bool is_literal = strcmp(word, "or") != 0;
        for (const char *at = word; *at != '\0' && is_literal; at++)
            is_literal = islower((unsigned char)*at) || isdigit((unsigned char)*at) || *at == '-';
        if (is_literal) offer(prefix, word, "");
    }
}

static void offer_lessons(const struct prefix *prefix)
{
    char number[16];
    for (uint32_t i = 0; i < lesson_count; i++) {
        snprintf(number, sizeof(number), "%u", i + 1);
        offer(prefix, number, lessons[i].title);
    }
}

/* Return true if `word` is in `list`. Each word in `list` must be surrounded by spaces. */
static bool is_one_of(const char *word, const char *list)
{
    char spaced[64];
    snprintf(spaced, sizeof(spaced), " %s ", word);
    return strstr(list, spaced) != NULL;
}

/* Offer the values that the option or subcommand `word` accepts. `arguments` is the placeholder for
 * these values in the help text, such as "FILE". */
static void offer_values(const struct prefix *prefix, const char *word, const char *arguments)
{
#define OFFER_ROWS(rows, count, help)                                                              \
    for (size_t i = 0; i < (count); i++) offer(prefix, (rows)[i].name, (rows)[i].help)
#define TOPIC_WORD(name, word) word " "
    char names[4096];
    if (is_one_of(word, " --name watch down status history ")) {
        control_socket_list(names, sizeof(names));
        offer_literals(prefix, names);
    } else if (is_one_of(word, " --dump --svg ")) {
        viz_pane_names(names, sizeof(names));
        offer_literals(prefix, names);
    } else if (is_one_of(word, " help ")) {
        offer_literals(prefix, "verbs plans");
        OFFER_ROWS(subcommands, subcommand_count, help);
    } else if (is_one_of(word, " --bug bugs ")) OFFER_ROWS(bugs, bug_count, title);
    else if (is_one_of(word, " --preset ")) OFFER_ROWS(presets, PRESET_COUNT, help);
    else if (is_one_of(word, " learn ")) offer_lessons(prefix);
    else if (is_one_of(word, " completion --pre-vote --check-quorum --reads "))
        offer_literals(prefix, arguments);
    else if (is_one_of(word, " --format ")) offer_literals(prefix, CHART_FORMATS);
    else if (is_one_of(word, " --topics "))
        offer_literals(prefix, "all default " TOPIC_LIST(TOPIC_WORD));
    else if (strstr(arguments, "FILE") != NULL || strstr(arguments, "DIR") != NULL ||
             strstr(arguments, "PLAN") != NULL || strstr(arguments, "HISTORY") != NULL)
        printf("FILE\n");
#undef TOPIC_WORD
#undef OFFER_ROWS
}

static void offer_verbs(const struct prefix *prefix)
{
    for (size_t i = 0; i < VERB_COUNT; i++) offer(prefix, verb_rows[i].word, verb_rows[i].help);
    for (size_t i = 0; i < control_command_count; i++)
        offer(prefix, control_commands[i].word, control_commands[i].help);
}

static void offer_verb_arguments(const struct prefix *prefix, const char *verb)
{
    for (size_t i = 0; i < VERB_COUNT; i++) {
        if (strcmp(verb_rows[i].word, verb) != 0) continue;
        offer_literals(prefix, verb_rows[i].arguments);

        uint32_t accepted = verb_selector_words((enum verb)i);
#define SELECTOR_WORD(name, word)                                                                  \
    if (accepted & SELECT_BIT(name)) offer_literals(prefix, word);
        SELECT_LIST(SELECTOR_WORD)
#undef SELECTOR_WORD
    }
}

/* ---- the command line so far ---- */

static void offer_options(const struct prefix *prefix, const struct option_row *options)
{
    char name[64];
    for (const struct option_row *option = options; option != NULL && option->name; option++) {
        snprintf(name, sizeof(name), "--%s", option->name);
        offer(prefix, name, option->help);
    }
    offer(prefix, "--help", "list the options");
}

/* Return the option that `word` names, or NULL. */
static const struct option_row *find_option(const struct option_row *options, const char *word)
{
    for (const struct option_row *option = options; option != NULL && option->name; option++) {
        bool is_short =
            option->letter != 0 && word[0] == '-' && word[1] == option->letter && word[2] == '\0';
        if (is_short || (strncmp(word, "--", 2) == 0 && strcmp(word + 2, option->name) == 0))
            return option;
    }
    return NULL;
}

static void offer_option_value(const struct prefix *prefix, const struct option_row *option)
{
    char name[64];
    snprintf(name, sizeof(name), "--%s", option->name);
    offer_values(prefix, name, option->value);
}

/* Complete the last word. `words` are the arguments after the name of `command`. */
static void complete_command(const struct subcommand *command, int count, char **words)
{
    const struct option_row *options = options_list(command->run, command->name), *option = NULL;
    struct prefix prefix = { .text = words[count - 1] };
    const char *verb = NULL, *equals = strchr(prefix.text, '=');
    for (int i = 0; i + 1 < count; i++) {
        bool is_value = option != NULL;
        option = is_value ? NULL : find_option(options, words[i]);
        if (option != NULL && option->value == NULL) option = NULL;
        if (!is_value && words[i][0] != '-' && verb == NULL) verb = words[i];
    }
    if (option == NULL && prefix.text[0] == '-' && equals != NULL) {
        char name[64];
        snprintf(name, sizeof(name), "%.*s", (int)(equals - prefix.text), prefix.text);
        option = find_option(options, name);
        snprintf(prefix.option, sizeof(prefix.option), "%s=", name);
        prefix.text = equals + 1;
        if (option == NULL || option->value == NULL) return;
    }
    if (option != NULL) offer_option_value(&prefix, option);
    else if (prefix.text[0] == '-') offer_options(&prefix, options);
    else if (strcmp(command->name, "do") != 0)
        offer_values(&prefix, command->name, command->arguments);
    else if (verb == NULL) offer_verbs(&prefix);
    else offer_verb_arguments(&prefix, verb);
}

/* Complete the last word. `words` are the arguments after `ringside`. */
static void complete(int count, char **words)
{
    struct prefix first = { .text = words[0] };
    bool is_up = words[0][0] == '-'; /* `ringside -n 3` is short for `ringside up -n 3` */
    for (size_t i = 0; i < subcommand_count; i++) {
        if (is_up && strcmp(subcommands[i].name, "up") == 0)
            complete_command(&subcommands[i], count, words);
        else if (count > 1 && strcmp(subcommands[i].name, words[0]) == 0)
            complete_command(&subcommands[i], count - 1, words + 1);
        else if (count == 1) offer(&first, subcommands[i].name, subcommands[i].help);
    }
}

/* bash splits "--name=x" into three words. Remove the "=". */
static int remove_equals(int count, char **words)
{
    int kept = 0;
    for (int i = 0; i < count; i++) {
        bool is_equals = strcmp(words[i], "=") == 0;
        if (is_equals && i + 1 < count) continue;
        words[kept++] = is_equals ? words[i] + 1 : words[i];
    }
    return kept;
}

/* ---- the subcommand ---- */

int completion_main(int argc, char **argv)
{
    static const struct syntax syntax = {
        "bash|zsh|fish",
        "Print a script that completes ringside's commands, options and verbs, and the names of "
        "presets, bugs and running clusters.\v"
        "`make install` installs the scripts. The examples load one without installing it.",
        1, 1,
        .examples = { "source <(ringside completion bash)", "source <(ringside completion zsh)",
                      "ringside completion fish | source" }
    };
    if (argc > 2 && strcmp(argv[1], "words") == 0) {
        complete(remove_equals(argc - 2, argv + 2), argv + 2);
        return EXIT_OK;
    }
    int first = options_parse(&syntax, NULL, argc, argv);
    if (first < 0) return EXIT_INPUT;

    struct suggestion suggestion = suggestion_for(argv[first]);
    for (size_t i = 0; i < COUNT(shells); i++) {
        suggestion_consider(&suggestion, shells[i].name);
        if (strcmp(shells[i].name, argv[first]) != 0) continue;

        fputs(shells[i].script, stdout);
        return EXIT_OK;
    }
    err_set(ERR_INPUT, "unknown shell '%.32s' (expected bash, zsh or fish)%s", argv[first],
            suggestion.text);
    return subcommand_fail("completion");
}

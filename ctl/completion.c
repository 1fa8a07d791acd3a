/* ctl/completion.c - `ringside completion`: the completion scripts for three shells, and the words
 * that they offer. The scripts call `ringside completion words WORD...`, so the words always come
 * from this program's tables. */
#include "ctl/subcommands.h"

#include "base/raft/preset.h"
#include "base/suggestion.h"
#include "cluster/live/control/control_request.h"
#include "cluster/live/control/control_socket.h"
#include "ctl/help.h"
#include "ctl/learn/lessons.h"
#include "ctl/options/options.h"
#include "fault/plan/pane.h"
#include "node/bugs/bug.h"
#include "viz/export/chart.h"

#include <ctype.h>
#include <stdio.h>
#include <string.h>

static const unsigned char embedded_completion_bash[] = {
#embed "ctl/completion/ringside.bash" suffix(, 0)
};
static const unsigned char embedded_completion_zsh[] = {
#embed "ctl/completion/ringside.zsh" suffix(, 0)
};
static const unsigned char embedded_completion_fish[] = {
#embed "ctl/completion/ringside.fish" suffix(, 0)
};

static const struct {
    const char *name, *script;
} shells[] = {
    { "bash", (const char *)embedded_completion_bash },
    { "zsh", (const char *)embedded_completion_zsh },
    { "fish", (const char *)embedded_completion_fish },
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

/* Offer the keywords of a grammar. For "PEERS [before-write|off]", these are
 * "before-write" and "off". */
static void offer_literals(const struct prefix *prefix, const char *text)
{
    char copy[512], *save = NULL;
    snprintf(copy, sizeof(copy), "%s", text);
    for (char *word = strtok_r(copy, " |[]", &save); word != NULL;
         word = strtok_r(NULL, " |[]", &save)) {
        bool is_literal = true;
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

static void offer_verbs(const struct prefix *prefix)
{
    for (size_t i = 0; i < VERB_COUNT; i++) offer(prefix, verb_rows[i].word, verb_rows[i].help);
    for (size_t i = 0; i < control_command_count; i++)
        offer(prefix, control_commands[i].word, control_commands[i].help);
}

static void offer_cluster(const char *name, void *prefix)
{
    offer(prefix, name, "");
}

static void offer_values(struct prefix *prefix, enum offer kind, const char *grammar)
{
    switch (kind) {
    case OFFER_NOTHING: break;
    case OFFER_FILES: printf("FILE\n"); break; /* the script asks its shell */
    case OFFER_KEYWORDS: offer_literals(prefix, grammar); break;
    case OFFER_CLUSTERS: control_socket_each(offer_cluster, prefix); break;
    case OFFER_LESSONS: offer_lessons(prefix); break;
    case OFFER_VERBS: offer_verbs(prefix); break;
    case OFFER_PANES:
        for (size_t i = 0; i < PANE_COUNT; i++) offer(prefix, pane_titles[i], "");
        break;
    case OFFER_BUGS:
        for (size_t i = 0; i < bug_count; i++) offer(prefix, bugs[i].name, bugs[i].title);
        break;
    case OFFER_PRESETS:
        for (size_t i = 0; i < PRESET_COUNT; i++) offer(prefix, presets[i].name, presets[i].help);
        break;
    case OFFER_FORMATS:
        for (size_t i = 0; chart_format_name(i) != NULL; i++)
            offer(prefix, chart_format_name(i), "");
        break;
    case OFFER_HELP_TOPICS:
        for (size_t i = 0; i < HELP_TOPIC_COUNT; i++) offer(prefix, help_topics[i].name, "");
        for (size_t i = 0; i < subcommand_count; i++)
            offer(prefix, subcommands[i].name, subcommands[i].help);
        break;
    case OFFER_LOG_TOPICS:
        offer(prefix, "all", "");
        offer(prefix, "default", "");
        for (enum topic topic = 0; topic < TOPIC_COUNT; topic++)
            offer(prefix, topic_name(topic), "");
        break;
    }
}

static void offer_verb_arguments(const struct prefix *prefix, const char *verb)
{
    for (size_t i = 0; i < VERB_COUNT; i++) {
        if (strcmp(verb_rows[i].word, verb) != 0) continue;
        offer_literals(prefix, verb_rows[i].arguments);

        uint32_t accepted = verb_selector_words((enum verb)i);
#define SELECTOR_WORD(name, word)                                                                  \
    if (accepted & SELECT_BIT(name)) offer(prefix, word, "");
        SELECT_LIST(SELECTOR_WORD)
#undef SELECTOR_WORD
    }
}

/* ---- the command line so far ---- */

static void offer_options(const struct prefix *prefix, const struct option_row *options)
{
    char name[64];
    for (const struct option_row *option = options; option->name != NULL; option++) {
        snprintf(name, sizeof(name), "--%s", option->name);
        offer(prefix, name, option->help);
    }
    offer(prefix, "--help", "list the options");
}

/* Return the option that `word` names, or NULL. */
static const struct option_row *find_option(const struct option_row *options, const char *word)
{
    for (const struct option_row *option = options; option->name != NULL; option++) {
        bool is_short =
            option->letter != 0 && word[0] == '-' && word[1] == option->letter && word[2] == '\0';
        if (is_short || (strncmp(word, "--", 2) == 0 && strcmp(word + 2, option->name) == 0))
            return option;
    }
    return NULL;
}

/* Complete the last word. `words` are the arguments after the name of `command`. */
static void complete_command(const struct subcommand *command, int count, char **words)
{
    const struct syntax *syntax = command->syntax;
    struct option_list list;
    options_list(syntax, &list);

    const struct option_row *options = list.rows, *option = NULL;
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
    if (option != NULL) offer_values(&prefix, option->offer, option->value);
    else if (prefix.text[0] == '-') offer_options(&prefix, options);
    else if (syntax->offer == OFFER_VERBS && verb != NULL) offer_verb_arguments(&prefix, verb);
    else offer_values(&prefix, syntax->offer, syntax->arguments);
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

const struct syntax completion_syntax = {
    "bash|zsh|fish",
    "Print a script that completes ringside's commands, options and verbs, and the names of "
    "presets, bugs and running clusters.\v"
    "`make install` installs the scripts. The examples load one without installing it.",
    1,
    1,
    .examples = { "source <(ringside completion bash)", "source <(ringside completion zsh)",
                  "ringside completion fish | source" },
    .offer = OFFER_KEYWORDS,
};

int completion_main(int argc, char **argv)
{
    if (argc > 2 && strcmp(argv[1], "words") == 0) {
        complete(remove_equals(argc - 2, argv + 2), argv + 2);
        return EXIT_OK;
    }
    int first = options_parse(&completion_syntax, NULL, argc, argv);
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

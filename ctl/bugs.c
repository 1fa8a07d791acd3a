/* ctl/bugs.c - `ringside bugs`: list published bugs, or explain one. */
#include "base/memory_check.h"
#include "ctl/client/dashboard.h"
#include "ctl/modes/sim_record.h"
#include "ctl/options/options.h"
#include "ctl/subcommands.h"
#include "node/bugs/bug_story.h"

#include <ctype.h>
#include <jansson.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

/* ---- the table ---- */

static void print_table(void)
{
    for (uint32_t group = 0; group < BUG_GROUP_COUNT; group++) {
        printf("%s\n", bug_group_name((enum bug_group)group));
        for (const struct bug *bug = bugs; bug < bugs + bug_count; bug++) {
            if (bug->group != (enum bug_group)group) continue;

            int column = printf("  %-26s ", bug->name);
            if (isatty(STDOUT_FILENO)) options_print_wrapped(bug->title, column);
            else printf("%s\n", bug->title); /* one line for each bug suits grep */
        }
        printf("\n");
    }
    printf("To read about a bug:  ringside bugs NAME\n"
           "To see it fail:       ringside bugs NAME --play\n"
           "To run peers with it: ringside up --bug NAME\n"
           "Start with one of:    vote-forgotten, longer-log-wins, commit-by-counting\n");
}

/* ---- one bug ---- */

/* Return all functions in `code` as one string, which the caller frees. */
static char *join_functions(const char *code, size_t *bytes)
{
    char *text = NULL;
    struct excerpt function;
    FILE *file = open_memstream(&text, bytes);
    CHECK_ALLOCATED(file);
    for (const char *at = code; code_next(code, &at, &function);)
        fprintf(file, "%s%.*s\n", ftell(file) > 0 ? "\n" : "", (int)function.bytes, function.text);
    fclose(file);
    return text;
}

static void print_code(const char *title, const char *code)
{
    char file[64];
    size_t bytes;
    char *text = join_functions(code, &bytes);
    code_file(code, file, sizeof(file));
    printf("\n%s (%s):\n\n%s", title, file, text);
    free(text);
}

/* Print the name and the meaning of each rule that the bug breaks. */
static void print_broken_rules(const struct bug *bug)
{
    for (size_t i = 0; i < COUNT(bug->breaks) && bug->breaks[i] != FAILURE_NONE; i++)
        printf("  %s\n    %s\n", failure_name(bug->breaks[i]), failure_text(bug->breaks[i]));
}

/* Return the names of those rules, separated by spaces. */
static json_t *broken_rules_json(const struct bug *bug)
{
    char names[128] = "";
    struct out out = { names, sizeof(names), 0 };
    for (size_t i = 0; i < COUNT(bug->breaks) && bug->breaks[i] != FAILURE_NONE; i++)
        out_add(&out, "%s%s", i > 0 ? " " : "", failure_name(bug->breaks[i]));
    return json_string(names);
}

/* Say how the run that --play shows differs from the story and from a default cluster. */
static void describe_plan(const struct bug *bug)
{
    struct parse_error error;
    struct plan plan;
    struct excerpt text = bug_plan(bug);
    CHECK_ALLOCATING(plan_parse(text.text, text.bytes, &plan, &error) == ERR_OK);
    printf("\n--play shows a run with %u peers. Its peer numbers, terms and steps can differ\n"
           "from the schedule above. --plan describes that run.\n",
           plan.peers);
    if (!plan.settings.noop_on_election)
        printf("The plan turns noops off (preset %s): a new leader appends no entry of its own.\n",
               plan.settings.preset);
    plan_free(&plan);
}

static void print_bug(const struct bug *bug)
{
    struct excerpt story, source;
    bool is_found = bug_story(bug, &story, &source);
    CHECK(is_found);
    printf("%s: %s\n\nWhat breaks:\n", bug->name, bug->title);
    print_broken_rules(bug);
    printf("\nSee it fail:    ringside bugs %s --play\n", bug->name);
    printf("Run it live:    ringside up --bug %s\n"
           "Read the code:  ringside bugs %s --code\n",
           bug->name, bug->name);
    printf("\n%.*s\n", (int)story.bytes, story.text);
    describe_plan(bug);
    printf("\n%.*s\n", (int)source.bytes, source.text);
}

static int print_both_versions(const struct bug *bug)
{
    printf("%s: %s\n", bug->name, bug->title);
    print_code("right", bug->right);
    print_code("wrong", bug->wrong);
    return EXIT_OK;
}

static err_t check_option(const struct bug *bug, const char *option, bool is_json)
{
    if (bug == NULL || is_json)
        return err_set(ERR_INPUT, "%s requires a bug name and cannot be used with --json", option);
    return ERR_OK;
}

static int print_plan(const struct bug *bug)
{
    struct excerpt plan = bug_plan(bug);
    fwrite(plan.text, 1, plan.bytes, stdout);
    return EXIT_OK;
}

static int play_plan(const struct bug *bug, const struct dashboard_options *dashboard)
{
    char path[ARTIFACT_PATH_MAX];
    if (sim_record_bug(bug, path) != ERR_OK) return subcommand_fail("bugs");
    int code = play_recording(dashboard, path);
    unlink(path);
    return code;
}

/* ---- JSON output ---- */

static json_t *span_json(struct excerpt span)
{
    return json_stringn(span.text, span.bytes);
}

static json_t *code_json(const char *code)
{
    size_t bytes;
    char *text = join_functions(code, &bytes);
    json_t *json = json_stringn(text, bytes);
    free(text);
    return json;
}

static void print_json(const struct bug *bug)
{
    struct excerpt story, source;
    char number[16];
    bool is_found = bug_story(bug, &story, &source);
    CHECK(is_found);
    json_t *json = json_object();
    json_object_set_new(json, "name", json_string(bug->name));
    json_object_set_new(json, "number",
                        bug->number != 0 ? json_string(bug_number(bug, number)) : json_null());
    json_object_set_new(json, "group", json_string(bug_group_name(bug->group)));
    json_object_set_new(json, "title", json_string(bug->title));
    json_object_set_new(json, "breaks", broken_rules_json(bug));
    json_object_set_new(json, "story", span_json(story));
    json_object_set_new(json, "source", span_json(source));
    json_object_set_new(json, "plan", json_string(bug->plan));
    json_object_set_new(json, "right", code_json(bug->right));
    json_object_set_new(json, "wrong", code_json(bug->wrong));
    json_dumpf(json, stdout, JSON_COMPACT);
    printf("\n");
    json_decref(json);
}

/* ---- the command ---- */

struct command_line {
    bool is_json, plays, prints_plan, prints_code;
    struct dashboard_options dashboard;
};

static const struct option_row option_rows[] = {
    { "json", 0, NULL, "print one JSON object per line", SETS_FLAG(command_line, is_json) },
    { "play", 0, NULL, "simulate the bug's plan, and explain the failure in the dashboard",
      .brief = "show the failure in the dashboard", SETS_FLAG(command_line, plays) },
    { "plan", 0, NULL, "print the plan that reproduces the bug",
      .brief = "print the plan that reproduces the bug", SETS_FLAG(command_line, prints_plan) },
    { "code", 0, NULL, "print the correct and the wrong code",
      .brief = "print the correct and the wrong code", SETS_FLAG(command_line, prints_code) },
    { .heading = "Dashboard" },
    { INCLUDES(command_line, dashboard, dashboard_options, dashboard_option_rows) },
    { 0 },
};

const struct syntax bugs_syntax = {
    "[NAME]",
    "List published bugs in Raft implementations, or explain one. "
    "To run all peers with a bug, use the "
    "--bug option of up, run or sim.",
    0,
    1,
    .examples = { "ringside bugs", "ringside bugs stale-vote-reply --code",
                  "ringside bugs stale-vote-reply --play" },
    .options = option_rows,
    .offer = OFFER_BUGS,
};

int bugs_main(int argc, char **argv)
{
    struct command_line line = { .dashboard = dashboard_defaults("bugs") };
    int first = options_parse(&bugs_syntax, &line, argc, argv);
    if (first < 0) return EXIT_INPUT;
    const struct bug *bug = first < argc ? bug_find(argv[first]) : NULL;
    if (first < argc && bug == NULL) return subcommand_fail("bugs");
    if (line.plays || line.prints_plan || line.prints_code) {
        const char *option = line.plays ? "--play" : line.prints_plan ? "--plan" : "--code";
        if (check_option(bug, option, line.is_json) != ERR_OK) return subcommand_fail("bugs");
        CHECK(bug != NULL);
        if (line.plays) return play_plan(bug, &line.dashboard);
        return line.prints_plan ? print_plan(bug) : print_both_versions(bug);
    }
    for (size_t i = 0; line.is_json && i < bug_count; i++)
        if (bug == NULL || bug == &bugs[i]) print_json(&bugs[i]);
    if (line.is_json) return EXIT_OK;
    if (bug != NULL) print_bug(bug);
    else print_table();
    return EXIT_OK;
}

/* ctl/bugs.c - `ringside bugs`: list published bugs, or explain one. */
#include "bugs/bug_story.h"
#include "ctl/options.h"
#include "ctl/sim_run.h"
#include "ctl/subcommands.h"

#include <jansson.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#define SEARCH_COMMAND "ringside sim --bug %s --seeds 1..10000"

/* ---- the table ---- */

/* Explain the abbreviations, such as ES, of the safety rules that these bugs violate. */
static void print_legend(const struct bug *first, size_t count)
{
#define LEGEND_ROW(name, title, text) { #name, text },
    static const char *const rows[][2] = { SAFETY_RULE_LIST(LEGEND_ROW) FAILURE_LIST(LEGEND_ROW) };
#undef LEGEND_ROW
    for (size_t row = 0; row < COUNT(rows); row++) {
        size_t i = 0;
        while (i < count && strstr(first[i].breaks, rows[row][0]) == NULL) i++;
        if (i < count) printf("  %-5s %s\n", rows[row][0], rows[row][1]);
    }
}

static void print_table(void)
{
    char number[16];
    printf("To read about a bug:  ringside bugs NAME\n"
           "To see it fail:       ringside bugs NAME --play\n"
           "To run peers with it: ringside up --bug NAME\n");
    for (uint32_t group = 0; group < BUG_GROUP_COUNT; group++) {
        printf("\n%s\n", bug_group_name((enum bug_group)group));
        for (size_t i = 0; i < bug_count; i++) {
            const struct bug *bug = &bugs[i];
            if (bug->group != (enum bug_group)group) continue;
            printf("  %4s  %-24s %-60s  %s\n", bug_number(bug, number), bug->name, bug->title,
                   bug->breaks);
        }
    }
    printf("\nThe last column names the safety rules that a bug breaks, or the failures that it "
           "causes:\n");
    print_legend(bugs, bug_count);
    printf("\nTo see a bug fail: ringside bugs NAME --play\n");
}

/* ---- one bug ---- */

/* Return all functions in `code` as one string, which the caller frees. */
static char *join_functions(const char *code, size_t *bytes)
{
    char *text = NULL;
    struct span function;
    FILE *file = open_memstream(&text, bytes);
    CHECK(file != NULL);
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

static void print_bug(const struct bug *bug)
{
    char number[16];
    struct span story, source;
    bool is_found = bug_story(bug, &story, &source);
    CHECK(is_found);
    printf("%s: %s\n", bug->name, bug->title);
    if (bug->number != 0)
        printf("number %s in the catalog of published bugs, ", bug_number(bug, number));
    printf("%s; breaks %s\n", bug_group_name(bug->group), bug->breaks);
    print_legend(bug, 1);
    if (bug->plan != NULL) printf("\nTo see the bug: ringside bugs %s --play\n", bug->name);
    else printf("\nTo see the bug: " SEARCH_COMMAND "\n", bug->name);
    printf("To watch a cluster with the bug: ringside up --bug %s\n", bug->name);
    printf("\n%.*s\n\n%.*s\n", (int)story.bytes, story.text, (int)source.bytes, source.text);
    print_code("right", bug->right);
    print_code("wrong", bug->wrong);
}

static err_t check_plan(const struct bug *bug, const char *option, bool is_json)
{
    if (bug == NULL || is_json)
        return err_set(ERR_INPUT, "%s requires a bug name and cannot be used with --json", option);
    if (bug->plan == NULL)
        return err_set(ERR_INPUT, "this bug has no plan; try: " SEARCH_COMMAND, bug->name);
    return ERR_OK;
}

static int print_plan(const struct bug *bug)
{
    struct span plan = bug_plan(bug);
    fwrite(plan.text, 1, plan.bytes, stdout);
    return EXIT_OK;
}

static int play_plan(const struct bug *bug)
{
    char name[] = "play", path[ARTIFACT_PATH_MAX];
    if (sim_record_bug(bug, path) != ERR_OK) return subcommand_fail("bugs");
    int code = play_main(2, (char *[]){ name, path, NULL });
    unlink(path);
    return code;
}

/* ---- JSON output ---- */

static json_t *span_json(struct span span)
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
    struct span story, source;
    char number[16];
    bool is_found = bug_story(bug, &story, &source);
    CHECK(is_found);
    json_t *json = json_object();
    json_object_set_new(json, "name", json_string(bug->name));
    json_object_set_new(json, "number",
                        bug->number != 0 ? json_string(bug_number(bug, number)) : json_null());
    json_object_set_new(json, "group", json_string(bug_group_name(bug->group)));
    json_object_set_new(json, "title", json_string(bug->title));
    json_object_set_new(json, "breaks", json_string(bug->breaks));
    json_object_set_new(json, "story", span_json(story));
    json_object_set_new(json, "source", span_json(source));
    json_object_set_new(json, "plan", bug->plan != NULL ? json_string(bug->plan) : json_null());
    json_object_set_new(json, "right", code_json(bug->right));
    json_object_set_new(json, "wrong", code_json(bug->wrong));
    json_dumpf(json, stdout, JSON_COMPACT);
    printf("\n");
    json_decref(json);
}

/* ---- the command ---- */

int bugs_main(int argc, char **argv)
{
    static const struct syntax syntax = {
        "[NAME]",
        "List published bugs in Raft implementations, or explain one and show the correct and the "
        "wrong code. NAME can also be a number from the list. To run all peers with a bug, use the "
        "--bug option of up, run, sim or explore.",
        0, 1
    };
    bool is_json = false, prints_plan = false, plays = false;
    const struct option_row rows[] = {
        { "json", 0, NULL, "print one JSON object per line", .flag = &is_json },
        { "play", 0, NULL, "simulate the bug's plan, and open the failure in the dashboard",
          .flag = &plays },
        { "plan", 0, NULL, "print the plan that reproduces the bug", .flag = &prints_plan },
        { 0 },
    };
    int first = options_parse(&syntax, rows, argc, argv);
    if (first < 0) return EXIT_INPUT;
    const struct bug *bug = first < argc ? bug_find(argv[first]) : NULL;
    if (first < argc && bug == NULL) return subcommand_fail("bugs");
    if (plays || prints_plan) {
        if (check_plan(bug, plays ? "--play" : "--plan", is_json) != ERR_OK)
            return subcommand_fail("bugs");
        return plays ? play_plan(bug) : print_plan(bug);
    }
    for (size_t i = 0; is_json && i < bug_count; i++)
        if (bug == NULL || bug == &bugs[i]) print_json(&bugs[i]);
    if (is_json) return EXIT_OK;
    if (bug != NULL) print_bug(bug);
    else print_table();
    return EXIT_OK;
}

/* tests/ctl/docs_plans_test.c - runs every plan in the README and in docs/ with ten seeds.
 * A plan begins at a line such as "cluster 3", also in a sample of output, and has the following
 * lines with the same indentation. It must pass, unless its block begins with
 * "```plan fails with ID". `make test` uses Ringside's Raft, and `make test-long` the template. */
#include "base/exit_code.h"
#include "base/text.h"
#include "tests/harness/files.h"
#include "tests/harness/group.h"
#include "tests/harness/result.h"
#include "tests/harness/sandbox.h"
#include "tests/harness/sizes.h"

#include <ctype.h>
#include <glob.h>
#include <stdio.h>
#include <string.h>

static struct example {
    char name[96];       /* the document and the line */
    char failure_id[96]; /* empty if the plan must pass */
    char text[4096];
} examples[64];
static size_t example_count;

static bool begins_plan(const char *line)
{
    char digit[2];
    return sscanf(line, " cluster %1[1-9]", digit) == 1;
}

static bool continues_plan(const char *line, size_t indentation)
{
    size_t spaces = strspn(line, " ");
    if (line[spaces] == '\0') return indentation == 0;
    return spaces >= indentation && (islower((unsigned char)line[spaces]) || line[spaces] == '#');
}

static void collect_examples(const char *path)
{
    char *document = file_read_text(path), *rest = document;
    const char *previous = "";
    struct out plan = { 0 };
    size_t indentation = 0;
    bool is_in_plan = false;

    for (unsigned number = 1; rest != NULL; number++) {
        const char *line = strsep(&rest, "\n");
        bool ends_plan = is_in_plan && !continues_plan(line, indentation);
        is_in_plan &= !ends_plan;

        /* a shrunk plan in a sample of output can end before another seed has elected a leader */
        if (ends_plan && indentation > 0) out_add(&plan, "wait 2s\n");

        if (!is_in_plan && (begins_plan(line) || strstr(previous, "```plan") != NULL)) {
            CHECK(example_count < COUNT(examples));
            struct example *example = &examples[example_count++];
            snprintf(example->name, sizeof(example->name), "%s:%u", path, number);
            sscanf(previous, "```plan fails with %95s", example->failure_id);

            plan = (struct out){ example->text, sizeof(example->text), 0 };
            indentation = strspn(line, " ");
            is_in_plan = true;
        }

        if (is_in_plan) out_add(&plan, "%s\n", line);
        previous = line;
    }
    free(document);
}

/* Return true if the plan needs a verb or a setting that the template lacks. */
static bool is_refused_for_template(struct output output)
{
    bool blames_node = strstr(output.err, "--node") != NULL ||
                       strstr(output.err, "only with Ringside's own Raft") != NULL ||
                       strstr(output.err, "the nodes do not confirm") != NULL ||
                       strstr(output.err, "the nodes do not declare") != NULL;
    return output.code == EXIT_INPUT && blames_node;
}

static void plan_ends_as_documented(void **state)
{
    const struct example *example = *state;
    const char *plan = sandbox_file("example.plan", example->text);
    struct output output =
        RUN_WITH_RESULT("sim", plan, "--seeds", "1..10", "--all", "--no-shrink", "--jobs=1",
                        SHORT_OR_LONG(NULL, "--node=examples/raft.py"));

    if (is_long_run() && is_refused_for_template(output)) {
        print_message("# not for the template: %s", output.err);
    } else if (example->failure_id[0] != '\0') {
        assert_int_not_equal(output.code, EXIT_OK);
        assert_contains(result_text("distinct_failures.0.id"), example->failure_id);
        assert_int_equal(result_number("distinct_failures.0.count"), 10);
    } else if (output.code != EXIT_OK) {
        fail_msg("%s%s%s", example->text, output.out, output.err);
    }
}

int main(void)
{
    glob_t documents;
    CHECK(glob("{README,docs/*}.md", GLOB_BRACE, NULL, &documents) == 0);
    for (size_t i = 0; i < documents.gl_pathc; i++) collect_examples(documents.gl_pathv[i]);
    globfree(&documents);
    CHECK(example_count > 0);

    for (size_t i = 0; i < example_count; i++)
        group_add_test(&(struct CMUnitTest){ examples[i].name, plan_ends_as_documented,
                                             sandbox_setup, sandbox_teardown_failed,
                                             &examples[i] });
    return group_run("plans in the documents");
}

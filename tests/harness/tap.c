/* tests/harness/tap.c - parses TAP line by line. */
#include "tests/harness/tap.h"
#include "tests/harness/cmocka.h"

#include <stdio.h>
#include <string.h>

struct level {
    unsigned points, planned;
    bool has_plan, failed;
};
struct tap_reader {
    struct level level[2]; /* level 0 is the output itself, and level 1 is the current subtest */
    bool subtest, block;
    const char *problem;
};

static void read_point(struct tap_reader *reader, unsigned depth, const char *line, bool ok)
{
    unsigned number;
    struct level *level = &reader->level[depth];
    if (sscanf(line, "%u - ", &number) != 1 || number != ++level->points)
        reader->problem = "a test point has the wrong number";
    if (!ok) level->failed = true;
    if (depth == 1 || !reader->subtest) return;
    const struct level *inner = &reader->level[1];
    if (!inner->has_plan || inner->planned != inner->points)
        reader->problem = "a subtest's plan does not match its test points";
    else if (ok && inner->failed) reader->problem = "a test point is ok, but its subtest failed";
    reader->level[1] = (struct level){ 0 };
    reader->subtest = false;
}

static void read_line(struct tap_reader *reader, const char *line)
{
    unsigned depth = strncmp(line, "    ", 4) == 0 && !reader->block ? 1 : 0;
    const char *rest = line + 4 * depth;
    struct level *level = &reader->level[depth];
    if (reader->block || strcmp(rest, "  ---") == 0) {
        reader->block = strcmp(line, "  ...") != 0 && strcmp(line, "      ...") != 0;
        return;
    }
    if (rest[0] == '#') return;
    if (depth == 1) reader->subtest = true;
    if (strncmp(rest, "ok ", 3) == 0) {
        read_point(reader, depth, rest + 3, true);
    } else if (strncmp(rest, "not ok ", 7) == 0) {
        read_point(reader, depth, rest + 7, false);
    } else if (sscanf(rest, "1..%u", &level->planned) == 1 && !level->has_plan) {
        level->has_plan = true;
    } else {
        reader->problem = "a line that is not TAP";
    }
}

bool tap_check(const char *text, char *problem, size_t size)
{
    static const char version[] = "TAP version 13\n";
    struct tap_reader reader = { 0 };
    const struct level *level = &reader.level[0];
    char line[16384];
    if (strncmp(text, version, strlen(version)) != 0) {
        snprintf(problem, size, "no version");
        return false;
    }
    for (text += strlen(version); *text != '\0';) {
        size_t length = strcspn(text, "\n");
        snprintf(line, sizeof(line), "%.*s", (int)length, text);
        read_line(&reader, line);
        if (reader.problem != NULL) {
            snprintf(problem, size, "%s: %s", reader.problem, line);
            return false;
        }
        text += length + (text[length] != '\0');
    }
    if (reader.block) snprintf(problem, size, "a YAML block without an end");
    else if (reader.subtest) snprintf(problem, size, "a subtest without a test point");
    else if (!level->has_plan) snprintf(problem, size, "no plan");
    else if (level->planned != level->points)
        snprintf(problem, size, "%u test points were planned, but there are %u", level->planned,
                 level->points);
    else return true;
    return false;
}

void assert_tap(const char *text)
{
    char problem[256];
    if (!tap_check(text, problem, sizeof(problem))) fail_msg("%s in:\n%s", problem, text);
}

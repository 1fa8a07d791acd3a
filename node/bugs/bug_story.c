/* node/bugs/bug_story.c - embeds stories, plans and source files in the program, and finds
 * functions in them. */
#include "node/bugs/bug_story.h"

#include <stdio.h>
#include <string.h>

static const unsigned char embedded_stories[] = {
#embed "node/bugs/stories.txt" suffix(, 0)
};
/* the Makefile concatenates the files in plans/bugs */
static const unsigned char embedded_plans[] = {
#embed "bug_plans.txt" suffix(, 0)
};
static const unsigned char embedded_rules[] = {
#embed "node/core/rules.c" suffix(, 0)
};
static const unsigned char embedded_election[] = {
#embed "node/core/election.c" suffix(, 0)
};
static const unsigned char embedded_turn_rules[] = {
#embed "node/turn_rules.c" suffix(, 0)
};
static const unsigned char embedded_snapshot[] = {
#embed "node/core/snapshot.c" suffix(, 0)
};
static const unsigned char embedded_turn[] = {
#embed "node/peer.c" suffix(, 0)
};
static const unsigned char embedded_journal[] = {
#embed "node/storage/journal.c" suffix(, 0)
};
static const unsigned char embedded_pre_vote[] = {
#embed "node/core/pre_vote.c" suffix(, 0)
};
static const unsigned char embedded_check_quorum[] = {
#embed "node/core/check_quorum.c" suffix(, 0)
};
static const unsigned char embedded_configuration_log[] = {
#embed "node/core/configuration_log.c" suffix(, 0)
};
static const unsigned char embedded_membership[] = {
#embed "node/core/membership.c" suffix(, 0)
};
static const unsigned char embedded_read_index[] = {
#embed "node/core/read_index.c" suffix(, 0)
};
static const unsigned char embedded_lease[] = {
#embed "node/core/lease.c" suffix(, 0)
};
static const unsigned char embedded_wrong_thesis_rules[] = {
#embed "node/bugs/wrong_thesis_rules.c" suffix(, 0)
};
static const unsigned char embedded_wrong_rules[] = {
#embed "node/bugs/wrong_rules.c" suffix(, 0)
};
static const unsigned char embedded_wrong_event_loop[] = {
#embed "node/bugs/wrong_event_loop.c" suffix(, 0)
};

static const struct embedded {
    const char *file, *text;
} files[] = {
    { "node/core/rules.c", (const char *)embedded_rules },
    { "node/core/election.c", (const char *)embedded_election },
    { "node/turn_rules.c", (const char *)embedded_turn_rules },
    { "node/core/snapshot.c", (const char *)embedded_snapshot },
    { "node/peer.c", (const char *)embedded_turn },
    { "node/storage/journal.c", (const char *)embedded_journal },
    { "node/core/pre_vote.c", (const char *)embedded_pre_vote },
    { "node/core/check_quorum.c", (const char *)embedded_check_quorum },
    { "node/core/configuration_log.c", (const char *)embedded_configuration_log },
    { "node/core/membership.c", (const char *)embedded_membership },
    { "node/core/read_index.c", (const char *)embedded_read_index },
    { "node/core/lease.c", (const char *)embedded_lease },
    { "node/bugs/wrong_thesis_rules.c", (const char *)embedded_wrong_thesis_rules },
    { "node/bugs/wrong_rules.c", (const char *)embedded_wrong_rules },
    { "node/bugs/wrong_event_loop.c", (const char *)embedded_wrong_event_loop },
};

/* ---- stories ---- */

/* In node/bugs/stories.txt, a story begins with the line "# name", and empty lines separate its
 * paragraphs. */
bool bug_story(const struct bug *bug, struct excerpt *story, struct excerpt *source)
{
    char heading[64];
    int length = snprintf(heading, sizeof(heading), "\n# %s\n", bug->name);
    const char *begin = strstr((const char *)embedded_stories, heading);
    if (begin == NULL) return false;
    begin += length;
    const char *next = strstr(begin, "\n# ");
    const char *end = next != NULL ? next : begin + strlen(begin);
    while (end > begin && end[-1] == '\n') end--;
    const char *paragraph = NULL;
    for (const char *at = begin; at + 1 < end; at++)
        if (at[0] == '\n' && at[1] == '\n') paragraph = at;
    if (paragraph == NULL) return false;
    *story = (struct excerpt){ begin, (size_t)(paragraph - begin) };
    *source = (struct excerpt){ paragraph + 2, (size_t)(end - paragraph - 2) };
    return true;
}

/* ---- plans ---- */

/* In the embedded file, each plan begins after a line "==> path <==". */
struct excerpt bug_plan(const struct bug *bug)
{
    char heading[96];
    int length = snprintf(heading, sizeof(heading), "==> plans/bugs/%s <==\n", bug->plan);
    const char *begin = strstr((const char *)embedded_plans, heading);
    CHECK(begin != NULL);
    begin += length;
    const char *next = strstr(begin, "\n==> ");
    return (struct excerpt){ begin, next != NULL ? (size_t)(next - begin) : strlen(begin) };
}

/* ---- code ---- */

/* A function definition begins in the first column, and ends at the next "}" in that column. */
bool source_function(const char *file, const char *name, struct excerpt *code)
{
    char call[64];
    const char *text = "";
    for (size_t i = 0; i < COUNT(files); i++)
        if (strcmp(files[i].file, file) == 0) text = files[i].text;
    snprintf(call, sizeof(call), "%s(", name);
    for (const char *at = strstr(text, call); at != NULL; at = strstr(at + 1, call)) {
        const char *begin = at, *body = strstr(at, "\n{\n");
        if (body == NULL || at == text || (at[-1] != ' ' && at[-1] != '*')) continue;
        while (begin > text && begin[-1] != '\n') begin--;
        if (begin[0] < 'a' || begin[0] > 'z') continue;             /* skip calls and comments */
        if (memchr(at, ';', (size_t)(body - at)) != NULL) continue; /* skip declarations */
        while (begin > text + 1 && (begin[-1] != '\n' || begin[-2] != '\n')) begin--;
        *code = (struct excerpt){ begin, (size_t)(strstr(body, "\n}") + 2 - begin) };
        return true;
    }
    return false;
}

void code_file(const char *code, char *file, size_t size)
{
    snprintf(file, size, "%.*s", (int)strcspn(code, " "), code);
}

bool code_next(const char *code, const char **at, struct excerpt *function)
{
    char file[64], name[64];
    if (*at == NULL) return false;
    if (*at == code) *at += strcspn(code, " ") + 1;
    size_t length = strcspn(*at, ",");
    code_file(code, file, sizeof(file));
    snprintf(name, sizeof(name), "%.*s", (int)length, *at);
    if (!source_function(file, name, function)) return false;
    *at = (*at)[length] == ',' ? *at + length + 1 : NULL;
    return true;
}

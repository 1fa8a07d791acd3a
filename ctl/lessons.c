/* ctl/lessons.c - the table of lessons. */
#include "ctl/lessons.h"

#include "base/embed.h"
#include "ctl/subcommands.h"

#include <stdio.h>
#include <string.h>

EMBED(lesson_election, "plans/lessons/01-election.plan")
EMBED(lesson_split_vote, "plans/lessons/02-split-vote.plan")
EMBED(lesson_same_timeout, "plans/lessons/02-same-timeout.plan")
EMBED(lesson_sync_rpc, "plans/lessons/03-sync-rpc.plan")
EMBED(lesson_no_trap, "plans/lessons/03-no-trap.plan")
EMBED(lesson_replication, "plans/lessons/04-replication.plan")
EMBED(lesson_leader_dies, "plans/lessons/05-leader-dies.plan")
EMBED(lesson_old_leader, "plans/lessons/06-old-leader.plan")
EMBED(lesson_log_repair, "plans/lessons/07-log-repair.plan")
EMBED(lesson_counting, "plans/lessons/08-counting.plan")
EMBED(lesson_own_term, "plans/lessons/08-own-term.plan")
EMBED(lesson_safe_commit, "plans/lessons/08-safe-commit.plan")
EMBED(lesson_one_way, "plans/lessons/09-one-way.plan")
EMBED(lesson_paused_leader, "plans/lessons/10-paused-leader.plan")
EMBED(lesson_snapshot, "plans/lessons/11-snapshot.plan")

/* Each row has a title and a summary, and for each part its file, text, bug and exit code. */
const struct lesson lessons[] = {
    { "an election",
      "timers, votes, heartbeats",
      { { "01-election.plan", embedded_lesson_election, NULL, EXIT_OK } } },
    { "a split vote",
      "why election timeouts are random",
      { { "02-split-vote.plan", embedded_lesson_split_vote, NULL, EXIT_OK },
        { "02-same-timeout.plan", embedded_lesson_same_timeout, "same-timeout", EXIT_UNMET } } },
    { "the synchronous RPC trap",
      "one paused peer prevents an election",
      { { "03-sync-rpc.plan", embedded_lesson_sync_rpc, "sync-rpc", EXIT_UNMET },
        { "03-no-trap.plan", embedded_lesson_no_trap, NULL, EXIT_OK } } },
    { "replication and commit",
      "the path of one command",
      { { "04-replication.plan", embedded_lesson_replication, NULL, EXIT_OK } } },
    { "a leader dies",
      "how the other peers notice a dead leader",
      { { "05-leader-dies.plan", embedded_lesson_leader_dies, NULL, EXIT_OK } } },
    { "an old leader returns",
      "two leaders, one majority",
      { { "06-old-leader.plan", embedded_lesson_old_leader, NULL, EXIT_OK } } },
    { "log repair",
      "Figure 7 from the paper, entry by entry",
      { { "07-log-repair.plan", embedded_lesson_log_repair, NULL, EXIT_OK } } },
    { "a majority is not enough",
      "Figure 8, with the rule switched off, then on",
      { { "08-counting.plan", embedded_lesson_counting, "commit-by-counting", EXIT_UNSAFE },
        { "08-own-term.plan", embedded_lesson_own_term, NULL, EXIT_OK },
        { "08-safe-commit.plan", embedded_lesson_safe_commit, NULL, EXIT_OK } } },
    { "a one-way cut",
      "why terms keep rising",
      { { "09-one-way.plan", embedded_lesson_one_way, NULL, EXIT_OK } } },
    { "a paused leader wakes up",
      "how an old leader learns about the new one",
      { { "10-paused-leader.plan", embedded_lesson_paused_leader, NULL, EXIT_OK } } },
    { "a snapshot",
      "what a follower gets if old entries are gone",
      { { "11-snapshot.plan", embedded_lesson_snapshot, NULL, EXIT_OK } } },
};
const uint32_t lesson_count = COUNT(lessons);

uint32_t lesson_pages_before(uint32_t number, uint32_t parts)
{
    uint32_t pages = 0;
    for (uint32_t i = 0; i < parts; i++) {
        const char *at = lessons[number - 1].parts[i].plan;
        for (; at != NULL && (at = strstr(at, "\nsay ")) != NULL; at++) pages++;
    }
    return pages;
}

uint32_t lesson_count_pages(uint32_t number)
{
    return lesson_pages_before(number, LESSON_PARTS);
}

err_t lesson_parse(const struct lesson_part *part, struct plan *plan)
{
    struct parse_error error;
    err_t err = plan_parse(part->plan, strlen(part->plan), plan, &error);
    if (err == ERR_OK) return ERR_OK;
    return err_set(err, "%s:%u:%u: %s", part->file, error.line, error.column, error.text);
}

/* Copy `text` up to the next separator. Return the text after the separator, or NULL. */
static const char *copy_field(char *field, size_t size, const char *text, const char *separator)
{
    const char *end = strstr(text, separator);
    snprintf(field, size, "%.*s", (int)(end != NULL ? (size_t)(end - text) : strlen(text)), text);
    return end != NULL ? end + strlen(separator) : NULL;
}

void lesson_set_text(struct lesson_page *page, const char *text)
{
    memset(page->choices, 0, sizeof(page->choices));
    page->right_choice = 0;
    const char *body = copy_field(page->headline, sizeof(page->headline), text, " :: ");
    if (body != NULL) text = body;
    else page->headline[0] = '\0';
    char terminal_text[sizeof(page->text)];
    const char *web_text = copy_field(terminal_text, sizeof(terminal_text), text, " || ");
    snprintf(page->web_text, sizeof(page->web_text), "%s", web_text != NULL ? web_text : "");
    const char *solution = copy_field(page->text, sizeof(page->text), terminal_text, " => ");
    snprintf(page->solution, sizeof(page->solution), "%s", solution != NULL ? solution : "");
    if (web_text != NULL || solution != NULL) return;
    text = copy_field(page->text, sizeof(page->text), text, " | ");
    for (uint32_t i = 0; i < LESSON_CHOICES && text != NULL; i++) {
        if (*text == '*') page->right_choice = i + 1;
        text = copy_field(page->choices[i], sizeof(page->choices[i]), text + (*text == '*'), " | ");
    }
}

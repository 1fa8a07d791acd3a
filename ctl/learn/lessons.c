/* ctl/learn/lessons.c - the table of lessons.
 *
 * To add a lesson:
 * - plans/lessons/NAME.plan: write a plan. Each `say` shows one lesson page, and stops the clock
 *   while the user reads. The `with` statements below a `say` add directions to its page.
 * - ctl/learn/lessons.c: embed the plan, and add a row with the lesson's title. The playground
 *   simulates the same plan. If `make test
 *   TESTS=playground:lessons_match_those_of_real_processes` finds a difference that you cannot
 *   remove, set `needs_processes`.
 *
 * These directions can follow `with`:
 * - `headline TEXT` states the page's point in at most 54 characters, without giving away an
 *   answer; every page needs one
 * - `question-headline TEXT` is a headline that stays above the `answer`, because it asks for it
 * - `question TEXT` ends the text with a question, which the next page repeats
 * - `choice TEXT`, `right-choice TEXT` offers up to four predictions; the next page explains the
 *   right one
 * - `answer TEXT` makes the page an exercise, whose answer the `a` key reveals
 * - `web-text TEXT`, `web-question TEXT`, `web-answer TEXT` replaces a text that needs a
 *   terminal on web pages
 * - `selected-peer PEER` selects a peer
 * - `watched-peer PEER` shows the repair of this follower's log
 * - `letters "-ab"` labels peers 2 and 3 as (a) and (b)
 * - `label TEXT` appears in the header
 * - `hidden-logs` gives the room of the logs to the diagram, on slides and small screens
 * - `commit-indexes` adds the commit index to the cards on web pages
 *
 * The last five hold for the rest of the plan, and usually stand below `cluster`. A user's plan
 * may have longer texts (base/lesson_limits.h). */
#include "ctl/learn/lessons.h"

#include "base/exit_code.h"
#include "base/kept_text.h"

#include "base/text.h"
#include <stdio.h>
#include <string.h>

static const unsigned char embedded_lesson_election[] = {
#embed "plans/lessons/01-election.plan" suffix(, 0)
};
static const unsigned char embedded_lesson_split_vote[] = {
#embed "plans/lessons/02-split-vote.plan" suffix(, 0)
};
static const unsigned char embedded_lesson_same_timeout[] = {
#embed "plans/lessons/02-same-timeout.plan" suffix(, 0)
};
static const unsigned char embedded_lesson_sync_rpc[] = {
#embed "plans/lessons/03-sync-rpc.plan" suffix(, 0)
};
static const unsigned char embedded_lesson_no_trap[] = {
#embed "plans/lessons/03-no-trap.plan" suffix(, 0)
};
static const unsigned char embedded_lesson_replication[] = {
#embed "plans/lessons/04-replication.plan" suffix(, 0)
};
static const unsigned char embedded_lesson_leader_dies[] = {
#embed "plans/lessons/05-leader-dies.plan" suffix(, 0)
};
static const unsigned char embedded_lesson_old_leader[] = {
#embed "plans/lessons/06-old-leader.plan" suffix(, 0)
};
static const unsigned char embedded_lesson_log_repair[] = {
#embed "plans/lessons/07-log-repair.plan" suffix(, 0)
};
static const unsigned char embedded_lesson_counting[] = {
#embed "plans/lessons/08-counting.plan" suffix(, 0)
};
static const unsigned char embedded_lesson_own_term[] = {
#embed "plans/lessons/08-own-term.plan" suffix(, 0)
};
static const unsigned char embedded_lesson_safe_commit[] = {
#embed "plans/lessons/08-safe-commit.plan" suffix(, 0)
};
static const unsigned char embedded_lesson_one_way[] = {
#embed "plans/lessons/09-one-way.plan" suffix(, 0)
};
static const unsigned char embedded_lesson_paused_leader[] = {
#embed "plans/lessons/10-paused-leader.plan" suffix(, 0)
};
static const unsigned char embedded_lesson_snapshot[] = {
#embed "plans/lessons/11-snapshot.plan" suffix(, 0)
};
static const unsigned char embedded_lesson_partial_partition[] = {
#embed "plans/lessons/12-partial-partition.plan" suffix(, 0)
};
static const unsigned char embedded_lesson_pre_vote[] = {
#embed "plans/lessons/12-pre-vote.plan" suffix(, 0)
};
static const unsigned char embedded_lesson_spare_peer[] = {
#embed "plans/lessons/13-spare-peer.plan" suffix(, 0)
};
static const unsigned char embedded_lesson_replace_peer[] = {
#embed "plans/lessons/13-replace-peer.plan" suffix(, 0)
};
static const unsigned char embedded_lesson_stale_read[] = {
#embed "plans/lessons/14-stale-read.plan" suffix(, 0)
};
static const unsigned char embedded_lesson_read_index[] = {
#embed "plans/lessons/14-read-index.plan" suffix(, 0)
};

/* Each row has a title and a summary, and for each part its file, text, bug and exit code. */
const struct lesson lessons[] = {
    { "an election", "timers, votes, heartbeats",
      .parts = { { "01-election.plan", (const char *)embedded_lesson_election, NULL, EXIT_OK } } },
    { "a split vote", "why election timeouts are random",
      .parts = { { "02-split-vote.plan", (const char *)embedded_lesson_split_vote, NULL, EXIT_OK },
                 { "02-same-timeout.plan", (const char *)embedded_lesson_same_timeout,
                   "same-timeout", EXIT_UNMET } } },
    { "the synchronous RPC trap", "one paused peer prevents an election",
      .parts = { { "03-sync-rpc.plan", (const char *)embedded_lesson_sync_rpc, "sync-rpc",
                   EXIT_UNMET },
                 { "03-no-trap.plan", (const char *)embedded_lesson_no_trap, NULL, EXIT_OK } } },
    { "replication and commit", "the path of one command",
      .parts = { { "04-replication.plan", (const char *)embedded_lesson_replication, NULL,
                   EXIT_OK } } },
    { "a leader dies", "how the other peers notice a dead leader",
      .parts = { { "05-leader-dies.plan", (const char *)embedded_lesson_leader_dies, NULL,
                   EXIT_OK } } },
    { "an old leader returns", "two leaders, one majority",
      .parts = { { "06-old-leader.plan", (const char *)embedded_lesson_old_leader, NULL,
                   EXIT_OK } } },
    { "log repair", "Figure 7 from the paper, entry by entry",
      .parts = { { "07-log-repair.plan", (const char *)embedded_lesson_log_repair, NULL,
                   EXIT_OK } } },
    { "a majority is not enough", "Figure 8, with the rule switched off, then on",
      .parts = { { "08-counting.plan", (const char *)embedded_lesson_counting, "commit-by-counting",
                   EXIT_UNSAFE },
                 { "08-own-term.plan", (const char *)embedded_lesson_own_term, NULL, EXIT_OK },
                 { "08-safe-commit.plan", (const char *)embedded_lesson_safe_commit, NULL,
                   EXIT_OK } } },
    { "a one-way cut", "why terms keep rising",
      .parts = { { "09-one-way.plan", (const char *)embedded_lesson_one_way, NULL, EXIT_OK } } },
    { "a paused leader wakes up", "how an old leader learns about the new one",
      .parts = { { "10-paused-leader.plan", (const char *)embedded_lesson_paused_leader, NULL,
                   EXIT_OK } },
      .needs_processes = true }, /* a simulated peer reads all its messages in one order */
    { "a snapshot", "what a follower gets if old entries are gone",
      .parts = { { "11-snapshot.plan", (const char *)embedded_lesson_snapshot, NULL, EXIT_OK } } },
    { "a partial partition", "endless elections, and how pre-vote ends them",
      .parts = { { "12-partial-partition.plan", (const char *)embedded_lesson_partial_partition,
                   NULL, EXIT_OK },
                 { "12-pre-vote.plan", (const char *)embedded_lesson_pre_vote, NULL, EXIT_OK } } },
    { "replacing a peer", "learners and joint consensus",
      .parts = { { "13-spare-peer.plan", (const char *)embedded_lesson_spare_peer, NULL, EXIT_OK },
                 { "13-replace-peer.plan", (const char *)embedded_lesson_replace_peer, NULL,
                   EXIT_OK } } },
    { "a stale read", "why reads need a majority: ReadIndex",
      .parts = { { "14-stale-read.plan", (const char *)embedded_lesson_stale_read,
                   "read-without-quorum", EXIT_UNSAFE },
                 { "14-read-index.plan", (const char *)embedded_lesson_read_index, NULL,
                   EXIT_OK } } },
};
const uint32_t lesson_count = COUNT(lessons);

uint32_t lesson_pages_before(uint32_t number, uint32_t parts)
{
    uint32_t pages = 0;
    for (uint32_t i = 0; i < parts; i++) {
        const struct lesson_part *part = &lessons[number - 1].parts[i];
        struct plan plan;
        if (part->plan == NULL || lesson_parse(part, &plan) != ERR_OK) continue;

        for (size_t k = 0; k < plan.count; k++) pages += plan.steps[k].kind == STEP_SAY;
        plan_free(&plan);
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

void lesson_set_text(struct lesson_page *page, const char *text)
{
    page->text = text_keep(text);

    for (size_t i = 0; i < LESSON_CHOICES; i++) page->choices[i] = "";
    page->right_choice = page->question_at = page->selected_peer = page->headline_asks = 0;
    page->headline = page->solution = "";
    page->web_text = page->web_question = page->web_answer = "";
}

static void add_question(struct lesson_page *page, const char *question)
{
    const char *text = text_keep(page->text);
    page->question_at = strlen(text) + strlen(" ");
    page->text = text_keep_formatted("%s %s", text, question);
}

void lesson_apply_directions(struct lesson_page *page, const struct plan *plan,
                             const struct step *first)
{
    const struct step *end = plan->steps + plan->count;
    uint32_t choices = 0;

    for (const struct step *step = first; step < end && step->kind != STEP_SAY; step++) {
        if (step->kind != STEP_WITH) continue;

        switch (step->direction) {
        case WITH_CHOICE:
        case WITH_RIGHT_CHOICE:
            CHECK(choices < LESSON_CHOICES);
            page->choices[choices] = text_keep(step->value);
            choices++;
            if (step->direction == WITH_RIGHT_CHOICE) page->right_choice = choices;
            break;
        case WITH_QUESTION: add_question(page, step->value); break;
        case WITH_HEADLINE:
        case WITH_QUESTION_HEADLINE:
            page->headline = text_keep(step->value);
            page->headline_asks = step->direction == WITH_QUESTION_HEADLINE;
            break;
        case WITH_ANSWER: page->solution = text_keep(step->value); break;
        case WITH_WEB_TEXT: page->web_text = text_keep(step->value); break;
        case WITH_WEB_QUESTION: page->web_question = text_keep(step->value); break;
        case WITH_WEB_ANSWER: page->web_answer = text_keep(step->value); break;
        case WITH_LETTERS:
            snprintf(page->peer_letters, sizeof(page->peer_letters), "%s", step->value);
            break;
        case WITH_LABEL: page->label = text_keep(step->value); break;
        case WITH_SELECTED_PEER: page->selected_peer = step->number; break;
        case WITH_WATCHED_PEER: page->watched_peer = step->number; break;
        case WITH_HIDDEN_LOGS: page->hides_logs = true; break;
        case WITH_COMMIT_INDEXES: page->shows_commit = true; break;
        case DIRECTION_COUNT: break;
        }
    }
}

void lesson_set_page(struct lesson_page *page, const struct plan *plan, const struct step *say)
{
    page->pane = say->pane;
    lesson_set_text(page, say->value);
    lesson_apply_directions(page, plan, say + 1);
}

void lesson_set_last_page(struct lesson_page *page, const char *failure)
{
    lesson_set_text(page, failure != NULL ? text_keep_formatted("The plan has failed: %s", failure)
                                          : "The plan has ended, and the cluster is yours.");
    page->pane = PANE_CLUSTER;
}

void lesson_take_prospects(struct lesson_page *page, char *prospects)
{
    if (prospects[0] == '\0') return;

    const char *start = text_keep_formatted("`electable`: %s. ", prospects);
    page->question_at += strlen(start);
    page->text = text_keep_formatted("%s%s", start, page->text);
    prospects[0] = '\0';
}

const char *lesson_title_of(const struct plan *plan, const char *otherwise)
{
    for (const struct step *step = plan->steps; step < plan->steps + plan->count; step++) {
        bool is_headline =
            step->direction == WITH_HEADLINE || step->direction == WITH_QUESTION_HEADLINE;
        if (step->kind == STEP_WITH && is_headline) return text_keep(step->value);
    }
    return text_keep(otherwise);
}

struct settings lesson_settings(const struct plan *plan)
{
    struct settings settings = plan->settings;
    settings.latency_min_ns = 9 * NS_PER_MS;
    settings.latency_max_ns = 11 * NS_PER_MS;
    settings.timeout_seed = plan->seed;
    return settings;
}

const struct step *lesson_closing_step(const struct plan *plan)
{
    const struct step *step = &plan->steps[plan->count - 1];
    while (step > plan->steps && step->kind == STEP_WITH) step--;

    CHECK(step->kind == STEP_SAY);
    return step;
}

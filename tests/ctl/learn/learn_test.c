/* tests/ctl/learn/learn_test.c - the lessons: each one passes on real processes, and its bugs have
 * the described effect. Whatever a page mentions in `backquotes` is also visible elsewhere on the
 * screen. On a terminal, a reader can go through a lesson, go back to earlier pages, and quit. */
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#include "cluster/live/control/control_socket.h"
#include "ctl/learn/lessons.h"
#include "fault/plan/plan.h"
#include "fault/syntax/command_syntax.h"
#include "tests/harness/group.h"
#include "tests/harness/sizes.h"
#include "tests/harness/tap.h"
#include "tests/harness/viz/terminal.h"
#include "tests/harness/wording.h"
#include "viz/paint/paint.h"
#include "viz/view/key_table.h"

enum { AT_ONCE = 2, COLUMNS = 80, LESSONS_MAX = 32 };

/* ---- on a terminal ---- */

static void open_lesson(struct terminal *terminal, const char *lesson, const char *name)
{
    const char *const words[] = { "learn", lesson, "--name", name, NULL };
    terminal->name = name;
    terminal_open(terminal, COLUMNS, 24, words);
}

/* ---- page by page ---- */

struct walk {
    char number[24], name[32], text[1100];
    struct terminal terminal;
    bool started, ended, over; /* `over` is true on the last page of a part */
    uint32_t parts;            /* number of parts that have finished */
    char error_text[8192];     /* the first error, or "" */
};

static void report_error(struct walk *walk, const char *format, ...)
    __attribute__((format(printf, 2, 3)));
static void report_error(struct walk *walk, const char *format, ...)
{
    va_list arguments;
    if (walk->error_text[0] != '\0') return;
    va_start(arguments, format);
    vsnprintf(walk->error_text, sizeof(walk->error_text), format, arguments);
    va_end(arguments);
}

/* Return a frame of the dashboard as ASCII text. The caller frees it. */
static char *take_frame(const struct walk *walk, const char *keys, const char *size)
{
    struct program program;
    const char *words[] = { "watch", walk->name, "--ascii", "--dump", keys, "--size", size, NULL };
    program_start(&program, words);
    program_wait(&program);
    char *text = program_output(program.out);
    program_close(&program);
    return text;
}

static bool is_letter(char c)
{
    return (c >= '0' && c <= '9') || (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z');
}

/* Return true if `word` is a separate word in the frame, not counting the lesson's own text. */
static bool shows(const char *frame, const char *word, size_t length)
{
    const char *strip = strstr(frame, " lesson ");
    const char *at = frame;
    while ((at = memmem(at, (size_t)(strip - at), word, length)) != NULL) {
        bool begins = at == frame || !is_letter(at[-1]) || !is_letter(word[0]);
        bool ends = !is_letter(at[length]) || !is_letter(word[length - 1]);
        if (begins && ends) return true;
        at++;
    }
    return false;
}

/* Return true if this is the last page and `mark` is a key or a command that the reader can try. */
static bool can_be_tried(const struct walk *walk, const char *mark, size_t length)
{
    char text[96];
    struct command command;
    struct parse_error error;
    snprintf(text, sizeof(text), "%.*s", (int)length, mark);
    if (!walk->over) return false;
    if (text[0] == ':') return command_parse_line(text + 1, 5, &command, &error) == ERR_OK;
    bool found = length == 1 && text[0] >= '0' && text[0] <= '9';
    for (size_t i = 0; length == 1 && i < VERB_COUNT; i++) found |= verb_rows[i].key == text[0];
    for (size_t i = 0; length == 1 && i < VIEW_KEY_COUNT; i++)
        found |= strchr(key_rows[i].keys, text[0]) != NULL;
    return found;
}

/* Check that text in `backquotes` is on the screen, and also the logs if the text is about them. */
static void check_marks(struct walk *walk, const char *keys, const char *size, bool has_entries)
{
    char *frame = take_frame(walk, keys, size);
    bool needs_logs = has_entries && (strstr(walk->text, " log") || strstr(walk->text, " entr"));
    if (strstr(frame, " lesson ") == NULL)
        report_error(walk, "the lesson's page is not on the screen:\n%s", frame);
    else if (needs_logs && !shows(frame, "index", 5) && strstr(frame, "    #") == NULL)
        report_error(walk, "the logs are not on the screen:\n%s", frame);
    /* changes of the clock's rate are not listed as events, and a page about replies shows no late
     * requests */
    else if (find_worded(frame, "<<CLOCK_RATE rate_ppm=*x>>") != NULL ||
             (strstr(walk->text, "The replies ") != NULL &&
              (shows(frame, "vote?", 5) || shows(frame, "+1 entry", 8))))
        report_error(walk, "the screen distracts from the text:\n%s", frame);
    for (const char *mark = walk->text;
         walk->error_text[0] == '\0' && (mark = strchr(mark, '`'));) {
        size_t length = strcspn(++mark, "`");
        if (!can_be_tried(walk, mark, length) && !shows(frame, mark, length))
            report_error(walk, "'%.*s' is not on the screen:\n%s", (int)length, mark, frame);
        mark += length + 1;
    }
    free(frame);
}

/* Compare what the page says about peers with the cluster's status. */
static void check_peers(struct walk *walk, json_t *status)
{
    static const struct {
        const char *words, *role, *flag;
        bool value;
    } claims[] = { { " is the `leader`", "leader", "alive", true },
                   { " still thinks that it is the `leader`", "leader", "alive", true },
                   { " leads term", "leader", "alive", true },
                   { " is a `candidate`", "candidate", "alive", true },
                   { " is `paused`", NULL, "paused", true },
                   { " is `dead`", NULL, "alive", false } };
    for (const char *at = walk->text; (at = strstr(at, "eer ")) != NULL; at++) {
        char *rest;
        uint32_t id = (uint32_t)strtoul(at + 4, &rest, 10);
        for (size_t i = 0; i < COUNT(claims); i++) {
            if (strncmp(rest, claims[i].words, strlen(claims[i].words)) != 0) continue;
            json_t *peer = status_peer(status, id);
            const char *role = claims[i].role != NULL ? claims[i].role : json_text(peer, "role");
            if (strcmp(json_text(peer, "role"), role) != 0 ||
                json_flag(peer, claims[i].flag) != claims[i].value)
                report_error(walk, "the status contradicts the text: p%.30s", at);
        }
    }
}

/* Figures from the paper. When the lesson shows a page that contains `text`, the peers' logs must
 * have the terms in `logs`. */
static const struct figure {
    const char *text, *logs[7];
} figures[] = {
    { "compare it with Figure 7",
      { "1 1 1 4 4 5 5 6 6 6", "1 1 1 4 4 5 5 6 6", "1 1 1 4", "1 1 1 4 4 5 5 6 6 6 6",
        "1 1 1 4 4 5 5 6 6 6 7 7", "1 1 1 4 4 4 4", "1 1 1 2 2 2 3 3 3 3 3" } },
    { "Entry 3 matches",
      { "1 1 1 4 4 5 5 6 6 6", "1 1 1 4 4 5 5 6 6", "1 1 1 4", "1 1 1 4 4 5 5 6 6 6 6",
        "1 1 1 4 4 5 5 6 6 6 7 7", "1 1 1 4 4 4 4", "1 1 1 2 2 2 3 3 3 3 3" } },
    { "The log is repaired",
      { "1 1 1 4 4 5 5 6 6 6", "1 1 1 4 4 5 5 6 6", "1 1 1 4", "1 1 1 4 4 5 5 6 6 6 6",
        "1 1 1 4 4 5 5 6 6 6 7 7", "1 1 1 4 4 4 4", "1 1 1 4 4 5 5 6 6 6" } },
    { "Figure 8 (a)", { "1 2", "1 2", "1", "1", "1" } },
    { "Figure 8 (b)", { "1 2", "1 2", "1", "1", "1 3" } },
    { "Figure 8 (c)", { "1 2", "1 2", "1 2", "1", "1 3" } },
    { "lacks the committed term-2", { "1 2", "1 2", "1 2", "1", "1 3" } },
    { "overwritten the committed term-2", { "1 2", "1 3", "1 3", "1 3", "1 3" } },
    { "have its old term-2", { "1 2", "1 2", "1 2", "1", "1 3" } },
    { "has replaced the term-2", { "1 2", "1 3", "1 3", "1 3", "1 3" } },
};

/* Read the terms in a peer's log from a frame, such as "1 1 2" from " 1  1 [2]". */
static void read_log(const char *frame, uint32_t id, char log[COLUMNS])
{
    const char label[] = { (char)('0' + id), ' ' };
    const char *line = strstr(frame, " index ");
    size_t used = 0;
    log[0] = '\0';
    if (line == NULL) return;
    while (line[-1] != '\n') line--;
    size_t column = strcspn(line, "0123456789") - 2; /* the first cell may begin with a bracket */
    if (strstr(line, "index 1 ") != NULL) column -= strlen("index ");
    do line = strchr(line + 1, '\n');
    while (line != NULL && (line[1] == '\n' || memmem(line, 6, label, 2) == NULL));
    if (line++ == NULL) return;
    for (const char *c = line + MIN_OF(column, strcspn(line, "\n")); *c != '\n'; c++)
        if (*c >= '0' && *c <= '9' && used + 3 <= COLUMNS)
            used += (size_t)snprintf(log + used, COLUMNS - used, used > 0 ? " %c" : "%c", *c);
}

static void check_figure(struct walk *walk, const struct figure *figure)
{
    char *frame = take_frame(walk, "--keys=", "160x50"), log[COLUMNS];
    for (uint32_t id = 1; id <= COUNT(figure->logs) && figure->logs[id - 1] != NULL; id++) {
        read_log(frame, id, log);
        if (strcmp(log, figure->logs[id - 1]) != 0)
            report_error(walk, "peer %u has '%s':\n%s", id, log, frame);
    }
    free(frame);
}

/* Lesson 7 follows the leader's next_index and match_index for peer 7. */
static void check_repair(struct walk *walk, json_t *status)
{
    static const struct {
        const char *text;
        long long next, match;
    } steps[] = { { "Watch peer 7", 11, 0 },
                  { "back to `7`", 7, 0 },
                  { "back to `4`", 4, 0 },
                  { "Entry 3 matches", 11, 3 },
                  { "The log is repaired", 11, 10 } };
    json_t *leader = status_peer(status, 1);
    for (size_t i = 0; i < COUNT(steps); i++)
        if (strstr(walk->text, steps[i].text) != NULL &&
            (json_number(json_object_get(leader, "next_index"), "7") != steps[i].next ||
             json_number(json_object_get(leader, "match_index"), "7") != steps[i].match))
            report_error(walk, "the leader's indexes for peer 7 contradict the text");
}

static bool is_exercise(const struct walk *walk)
{
    const struct lesson_part *part =
        &lessons[strtoul(walk->number, NULL, 10) - 1].parts[walk->parts];
    return walk->over && strstr(part->plan, "with answer ") != NULL;
}

static void check_page(struct walk *walk, json_t *status, bool waits)
{
    double rate = json_number_value(json_object_get(json_object_get(status, "clock"), "rate"));
    if ((rate == 0) != (waits || !is_exercise(walk)))
        report_error(walk, "unexpected clock rate: %g", rate);
    if (strstr(walk->text, "did not go as planned") != NULL)
        report_error(walk, "the lesson ended unexpectedly");
    if (waits) check_peers(walk, status);
    check_repair(walk, status);
    bool has_entries = json_number(status_peer(status, 1), "last_index") > 0;
    check_marks(walk, "--keys=", "80x24", has_entries);
    check_marks(walk, "--keys=b", "80x24", has_entries);
    check_marks(walk, "--keys=", "160x50", has_entries);
    for (size_t i = 0; i < COUNT(figures); i++)
        if (strstr(walk->text, figures[i].text) != NULL) check_figure(walk, &figures[i]);
}

/* If the lesson shows a new page, check it and continue. */
static void advance_walk(struct walk *walk, uint32_t parts)
{
    json_t *status = terminal_ask(&walk->terminal, "status\n"),
           *page = json_object_get(status, "lesson");
    const char *state = page == NULL ? "" : json_text(page, "state");
    bool waits = strcmp(state, "waits") == 0, over = strcmp(state, "over") == 0;
    if ((waits || over) && strcmp(json_text(page, "text"), walk->text) != 0) {
        snprintf(walk->text, sizeof(walk->text), "%s", json_text(page, "text"));
        walk->over = over;
        check_page(walk, status, waits);
        walk->parts += over;
        walk->ended = walk->parts == parts || walk->error_text[0] != '\0';
        json_decref(terminal_ask(&walk->terminal, walk->ended ? "down\n" : "next\n"));
    }
    json_decref(status);
}

/* ---- all lessons in parallel, because they mostly wait ---- */

static struct run {
    struct program program; /* runs without a dashboard */
    bool started;
    struct walk walk;
} runs[LESSONS_MAX];

static uint32_t parts_of(size_t lesson)
{
    uint32_t parts = 0;
    for (int p = 0; p < LESSON_PARTS; p++) parts += lessons[lesson].parts[p].plan != NULL;
    return parts;
}

static void advance_all_lessons(void)
{
    size_t running = 0, walking = 0;
    for (size_t i = 0; i < lesson_count; i++) {
        if (!is_in_this_run(lessons[i].title)) continue;

        struct run *run = &runs[i];
        struct walk *walk = &run->walk;
        snprintf(walk->number, sizeof(walk->number), "%zu", i + 1);
        snprintf(walk->name, sizeof(walk->name), "tour%zu", i + 1);
        const char *words[] = { "learn", walk->number, "--headless", NULL };
        if (!run->started && running < AT_ONCE) {
            program_start(&run->program, words);
            run->started = true;
        }
        running += run->started && !program_ended(&run->program);
        if (!walk->started && walking < AT_ONCE) {
            open_lesson(&walk->terminal, walk->number, walk->name);
            walk->started = true;
        }
        if (!walk->started || walk->ended) continue;
        walking++;
        advance_walk(walk, parts_of(i));
        if (walk->ended) terminal_close(&walk->terminal);
    }
}

static void lesson_passes(void **state)
{
    struct run *run = *state;
    uint64_t end_ns = real_now_ns() + PATIENCE_NS;
    while (advance_all_lessons(), !program_ended(&run->program)) {
        struct timespec moment = { 0, 10 * (long)NS_PER_MS };
        if (real_now_ns() >= end_ns) fail_msg("the lesson timed out");
        nanosleep(&moment, NULL);
    }
    struct output output = program_finish(&run->program);
    const char *out = output.out;
    if (output.code != 0) fprintf(stderr, "%s%s", out, output.err);
    assert_int_equal(output.code, 0);
    assert_tap(out);
    const struct lesson_part *parts = lessons[run - runs].parts;
    for (int p = 0; p < LESSON_PARTS; p++) {
        if (parts[p].plan == NULL) continue;
        char point[96], bug[64];
        snprintf(point, sizeof(point), "\nok %d - %s", p + 1, parts[p].file);
        snprintf(bug, sizeof(bug), "  bug: \"%s\"", parts[p].bug != NULL ? parts[p].bug : "");
        assert_contains(out, point);
        if (parts[p].bug == NULL) continue;
        assert_contains(out, bug);
        assert_contains(out, "  expected_failure: ");
    }
    assert_null(strstr(out, "  failure: "));
}

static void lesson_text_matches_the_screen(void **state)
{
    struct run *run = *state;
    uint64_t end_ns = real_now_ns() + PATIENCE_NS;
    while (!run->walk.ended) {
        if (real_now_ns() >= end_ns)
            fail_msg("the lesson timed out on this page: %s", run->walk.text);
        advance_all_lessons();
    }
    if (run->walk.error_text[0] != '\0') fail_msg("%s\n%s", run->walk.text, run->walk.error_text);
}

/* ---- a reader at a terminal ---- */

/* Return true if the dashboard has drawn a frame. Until then, it ignores all keys. */
static bool has_drawn(struct terminal *terminal)
{
    terminal_read(terminal);
    return memmem(terminal->output, terminal->length, "lesson ", 7) != NULL;
}

static void type(struct terminal *terminal, const char *keys)
{
    assert_int_equal(write(terminal->master, keys, strlen(keys)), (ssize_t)strlen(keys));
}

static bool shows_page(struct terminal *terminal, const char *state, uint32_t page,
                       const char *text)
{
    json_t *status = terminal_ask(terminal, "status\n"),
           *lesson = json_object_get(status, "lesson");
    bool shown = lesson != NULL && strcmp(json_text(lesson, "state"), state) == 0 &&
                 json_number(lesson, "says") == page &&
                 strstr(json_text(lesson, "text"), text) != NULL;
    json_decref(status);
    return shown;
}

/* Return true if page `page` of this part contains `text`. Pages are numbered from 1. */
static bool part_has_page(const struct lesson_part *part, uint32_t page, const char *text)
{
    struct plan plan;
    struct parse_error error;
    bool found = false;
    if (part->plan == NULL) return false;
    assert_int_equal(plan_parse(part->plan, strlen(part->plan), &plan, &error), ERR_OK);
    for (size_t i = 0; i < plan.count; i++)
        if (plan.steps[i].kind == STEP_SAY && --page == 0)
            found = strstr(plan.steps[i].value, text) != NULL;
    plan_free(&plan);
    return found;
}

/* Wait until the lesson shows this page. Fail immediately if no lesson has a page with this number
 * and text. */
static void await_page(struct terminal *terminal, const char *state, uint32_t page,
                       const char *text)
{
    bool exists = false;
    for (uint32_t i = 0; i < lesson_count; i++)
        for (int p = 0; p < LESSON_PARTS; p++)
            exists |= part_has_page(&lessons[i].parts[p], page, text);
    if (!exists) fail_msg("no lesson has the text '%s' on page %u", text, page);
    WAIT_UNTIL(shows_page(terminal, state, page, text));
}

/* Press `key` until the lesson leaves its page, because the dashboard ignores the key for a moment
 * after the previous press. */
static void leave_page(struct terminal *terminal, const char *key, const char *state, uint32_t page)
{
    WAIT_UNTIL(!shows_page(terminal, state, page, "") || (type(terminal, key), false));
}

/* Let the dashboard redraw the whole screen until it contains `text`. */
static void await_text(struct terminal *terminal, const char *text)
{
    WAIT_UNTIL((terminal_read(terminal), strstr(terminal->output, text) != NULL) ||
               (terminal->length = 0, type(terminal, "\f"), false));
}

/* Count the lines of a file that contain `text`. In an asciicast, ignore the terminal output. */
static int count_in_file(const char *path, const char *text)
{
    char *line = NULL;
    size_t room = 0;
    int count = 0;
    FILE *file = fopen(path, "re");
    assert_non_null(file);
    while (getline(&line, &room, file) > 0)
        count += strstr(line, "\"o\"") == NULL && strstr(line, text) != NULL;
    free(line);
    fclose(file);
    return count;
}

static void a_reader_can_finish_a_lesson(void **state)
{
    UNUSED(state);
    static struct terminal terminal = { .name = "learn" };
    const char *words[] = { "learn",  "8",
                            "--html", sandbox_path("lesson.html"),
                            "--cast", sandbox_path("lesson.cast"),
                            NULL };
    terminal_open(&terminal, COLUMNS, 24, words);
    WAIT_UNTIL(has_drawn(&terminal));
    await_page(&terminal, "waits", 1, "it is a bug");
    leave_page(&terminal, "\r", "waits", 1);
    await_page(&terminal, "waits", 2, "Figure 8 (a)");
    type(&terminal, "\x7f"); /* return to the previous page */
    type(&terminal, "\r");
    terminal_read(&terminal);
    assert_true(shows_page(&terminal, "waits", 2, "Figure 8 (a)"));
    leave_page(&terminal, "\r", "waits", 2);
    await_page(&terminal, "waits", 3, "held an election");
    leave_page(&terminal, "n", "waits", 3); /* n has the same effect as Enter */
    await_page(&terminal, "waits", 4, "(b)");
    leave_page(&terminal, "\r", "waits", 4);
    for (uint32_t page = 5; page < 8; page++) {
        await_page(&terminal, "waits", page, "");
        leave_page(&terminal, "\r", "waits", page);
    }
    await_page(&terminal, "over", 8, "the harm");
    leave_page(&terminal, "\r", "over", 8); /* Enter starts the second part */
    await_page(&terminal, "waits", 1, "with the correct rule");
    /* Backspace shows the last page of the first part, and the cluster as it was then */
    await_text(&terminal, "9/18");
    type(&terminal, "\x7f");
    await_text(&terminal, "8/18");
    await_text(&terminal, "UNSAFE: write lost");
    assert_true(shows_page(&terminal, "waits", 1, "with the correct rule"));
    terminal.length = 0; /* it may still contain page 9 */
    type(&terminal, "\r");
    await_text(&terminal, "9/18");
    terminal.length = 0; /* it may also contain a late redraw of page 8 */
    await_text(&terminal, "9/18");
    assert_null(strstr(terminal.output, "UNSAFE"));
    json_decref(terminal_ask(&terminal, "next back\n")); /* restart the first part */
    await_page(&terminal, "waits", 1, "it is a bug");
    await_text(&terminal, "1/18");
    terminal.length = 0;
    type(&terminal, "q");
    assert_int_equal(terminal_close(&terminal), 0);
    /* the output ends with the command that continues the lesson */
    assert_non_null(strstr(terminal.output, "ringside learn 8"));
    /* the asciicast has a marker for each of the ten new pages that were shown */
    assert_int_equal(count_in_file(sandbox_path("lesson.cast"), lessons[7].title), 10);
    assert_int_equal(count_in_file(sandbox_path("lesson.html"), "</html>"), 1);
}

static bool peer_1_has(struct terminal *terminal, const char *member, long long value)
{
    json_t *status = terminal_ask(terminal, "status\n");
    bool has = status != NULL && json_number(status_peer(status, 1), member) == value;
    json_decref(status);
    return has;
}

/* Peer 1 is isolated, so writes to it cannot be committed. Each write has its own connection.
 * Otherwise, the second write would have to wait 8 s for the first one. */
static void writes_do_not_wait_for_each_other(void **state)
{
    UNUSED(state);
    static struct terminal terminal = { .name = "up" };
    static const char *const words[] = { "up", "-n3", "--preset=hand", "--name=up", NULL };
    terminal_open(&terminal, COLUMNS, 24, words);
    WAIT_UNTIL((terminal_read(&terminal), strstr(terminal.output, "follower") != NULL));
    json_decref(terminal_ask(&terminal, "timeout 1\n"));
    WAIT_UNTIL(peer_1_has(&terminal, "leader", 1));
    type(&terminal, "wc 3\r");
    WAIT_UNTIL((terminal_read(&terminal), strstr(terminal.output, "entry 1") != NULL));
    json_decref(terminal_ask(&terminal, "isolate 1\n"));
    type(&terminal, "wa 1 on 1\rwb 2 on 1\r");
    WAIT_UNTIL(peer_1_has(&terminal, "last_index", 3));
    json_decref(terminal_ask(&terminal, "down\n"));
    assert_int_equal(terminal_close(&terminal), 0);
}

static void dashboard_crash_is_reported(void **state)
{
    UNUSED(state);
    static struct terminal terminal;
    open_lesson(&terminal, "1", "learn");
    WAIT_UNTIL(has_drawn(&terminal));
    kill(find_child_process(terminal.pid, "ringside-view"), SIGKILL);
    assert_int_equal(terminal_close(&terminal), 1);
}

static void lesson_cluster_ends_with_its_program(void **state)
{
    UNUSED(state);
    static struct terminal terminal;
    open_lesson(&terminal, "1", "learn");
    WAIT_UNTIL(has_drawn(&terminal));
    await_page(&terminal, "waits", 1, "can die");
    kill(terminal.pid, SIGKILL);
    assert_int_equal(terminal_close(&terminal), -SIGKILL);
}

static void second_lesson_picks_a_free_name(void **state)
{
    UNUSED(state);
    static struct terminal terminals[] = { { .name = "learn" }, { .name = "learn-2" } };
    for (size_t i = 0; i < COUNT(terminals); i++) {
        terminal_open(&terminals[i], COLUMNS, 24, (const char *[]){ "learn", NULL });
        WAIT_UNTIL(has_drawn(&terminals[i]));
        await_page(&terminals[i], "waits", 1, "can die");
    }
    for (size_t i = 0; i < COUNT(terminals); i++) {
        kill(terminals[i].pid, SIGKILL);
        assert_int_equal(terminal_close(&terminals[i]), -SIGKILL);
    }
}

/* The test stands in for a lesson that has chosen its name, but has not started its cluster. */
static void lesson_avoids_the_name_of_a_starting_lesson(void **state)
{
    UNUSED(state);
    static struct terminal terminal = { .name = "learn-2" };
    assert_true(control_socket_reserve("learn"));
    terminal_open(&terminal, COLUMNS, 24, (const char *[]){ "learn", NULL });
    WAIT_UNTIL(has_drawn(&terminal));
    assert_false(control_socket_reserve("learn-2"));
    await_page(&terminal, "waits", 1, "can die");
    kill(terminal.pid, SIGKILL);
    assert_int_equal(terminal_close(&terminal), -SIGKILL);
}

/* If the terminal is too small for the dashboard, the command prints an error and exits with 1. */
static void small_terminal_is_refused(void **state)
{
    UNUSED(state);
    static const char *const words[][3] = { { "learn", "1" }, { "up", "-n3" } };
    static struct terminal terminal;
    for (size_t i = 0; i < COUNT(words); i++) {
        char line[128];
        snprintf(line, sizeof(line), "ringside %s: the terminal has 60x9 cells, but ", words[i][0]);
        terminal_open(&terminal, 60, 9, words[i]);
        int code = terminal_close(&terminal);
        if (strstr(terminal.output, line) == NULL)
            fail_msg("the terminal shows: %s", terminal.output);
        assert_int_equal(code, 1);
    }
}

int main(int argc, char **argv)
{
    const struct CMUnitTest others[] = {
        IN_SANDBOX(writes_do_not_wait_for_each_other),
        IN_SANDBOX(a_reader_can_finish_a_lesson),
        IN_SANDBOX(dashboard_crash_is_reported),
        IN_SANDBOX(lesson_cluster_ends_with_its_program),
        IN_SANDBOX(second_lesson_picks_a_free_name),
        IN_SANDBOX(lesson_avoids_the_name_of_a_starting_lesson),
        IN_SANDBOX(small_terminal_is_refused),
    };
    for (uint32_t i = 0; i < lesson_count; i++) {
        group_add(lessons[i].title, lesson_passes, &runs[i]);
        group_add(lessons[i].summary, lesson_text_matches_the_screen, &runs[i]);
    }
    if (argc > 1) cmocka_set_test_filter(argv[1]);
    int failed = cmocka_run_group_tests_name("reader", others, NULL, NULL);

    TESTS_IN(SHORT_RUN, lessons[0].title, lessons[0].summary);
    TESTS_IN(LONG_RUN, "*");
    return failed + group_run_with("lessons", sandbox_setup, sandbox_teardown);
}

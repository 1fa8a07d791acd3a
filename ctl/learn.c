/* ctl/learn.c - `ringside learn`: guided lessons in the dashboard, or as tests without it. */
#include "base/process/interrupt.h"
#include "cluster/live/control/control_socket.h"
#include "ctl/learn/lesson_run.h"
#include "ctl/modes/real_mode.h"
#include "ctl/subcommands.h"

#include <stdio.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <unistd.h>

struct learn {
    struct dashboard_options dashboard;
    uint64_t number; /* 0 selects all lessons */
    bool is_headless, list_only;
    struct export_options exports;
};

/* The recordings of all lesson parts shown so far, in order. */
struct shown_parts {
    struct recording **recordings;
    size_t count;
};

static int list_lessons(void)
{
    for (uint32_t i = 0; i < lesson_count; i++)
        printf("%2u  %-24s  %s\n", i + 1, lessons[i].title, lessons[i].summary);
    return EXIT_OK;
}

/* The parts of all lessons are numbered from 0. Each lesson has LESSON_PARTS slots, and
 * unused slots have no plan. */
static const struct lesson_part *part_at(uint32_t index)
{
    return &lessons[index / LESSON_PARTS].parts[index % LESSON_PARTS];
}

/* Return the index of the part that contains a page of a lesson. */
static uint32_t find_part(uint32_t number, uint64_t page)
{
    uint32_t part = 0;
    while (part + 1 < LESSON_PARTS && lesson_pages_before(number, part + 1) < page) part++;
    return (number - 1) * LESSON_PARTS + part;
}

static bool is_chosen(const struct learn *learn, uint32_t index)
{
    bool is_chosen_lesson = learn->number == 0 || learn->number == index / LESSON_PARTS + 1;
    return is_chosen_lesson && part_at(index)->plan != NULL;
}

/* ---- running lessons as tests ---- */

static bool run_part(const struct lesson_part *part, struct tap *tap, int *code)
{
    struct plan plan;
    struct run_config config = { .shared.topics = TOPICS_DEFAULT,
                                 .expected_code = part->expected_code };
    *code = EXIT_INPUT;
    if (part->bug != NULL) config.shared.bug = bug_find(part->bug);
    if (lesson_parse(part, &plan) != ERR_OK) return false;

    struct job_outcome outcome;
    err_t err = real_mode_run_point(&config, part->file, &plan, tap, &outcome, code);
    plan_free(&plan);
    return err == ERR_OK;
}

static int run_tests(const struct learn *learn)
{
    struct tap tap = { .file = stdout };
    uint32_t part_count = lesson_count * LESSON_PARTS, test_count = 0;
    int worst = EXIT_OK, code;
    for (uint32_t index = 0; index < part_count; index++) test_count += is_chosen(learn, index);
    interrupt_catch();
    tap_begin(&tap, test_count);
    for (uint32_t index = 0; index < part_count; index++) {
        if (!is_chosen(learn, index)) continue;
        bool can_continue = run_part(part_at(index), &tap, &code);
        worst = MAX_OF(worst, code);
        if (can_continue) continue;

        tap_bail_out(&tap, err_context());
        subcommand_fail("learn");
        break;
    }
    return worst;
}

/* ---- showing and recording lessons ---- */

static void add_recording(struct shown_parts *shown, struct recording *recording)
{
    if (recording == NULL) return;
    shown->recordings = xreallocarray(shown->recordings, shown->count + 1, sizeof(void *));
    shown->recordings[shown->count++] = recording;
}

static struct lesson_menu make_menu(bool is_open)
{
    struct lesson_menu menu = { .count = lesson_count, .selected = is_open ? 1 : 0 };
    CHECK(lesson_count <= COUNT(menu.items));
    for (uint32_t i = 0; i < lesson_count; i++) {
        menu.items[i].title = lessons[i].title;
        menu.items[i].summary = lessons[i].summary;
    }
    return menu;
}

static bool has_second_page(const struct recording *recording)
{
    uint64_t position;
    return recording_page(recording, 1, &position) != NULL;
}

/* Show lessons until the user leaves or the last one ends. */
static int show_lessons(const struct learn *learn, struct shown_parts *shown)
{
    uint32_t part_count = lesson_count * LESSON_PARTS, index = 0;
    int code = EXIT_OK;
    struct lesson_config config = { .dashboard = learn->dashboard };
    config.dashboard.menu = make_menu(learn->number == 0);
    while (!is_chosen(learn, index)) index++;
    while (index < part_count) {
        uint32_t next = index + 1;
        while (next < part_count && part_at(next)->plan == NULL) next++;
        config.number = index / LESSON_PARTS + 1;
        config.part = part_at(index);
        config.enter_label = next == part_count        ? "ends"
                             : next % LESSON_PARTS > 0 ? "continues"
                                                       : "next lesson";
        struct recording *recording = NULL;
        enum lesson_end end = lesson_run(&config, &code, &recording);
        /* lesson 1 waits behind the first menu; don't export it if the reader chose another one */
        if (config.dashboard.menu.selected != 0 && end == LESSON_END_JUMP &&
            !has_second_page(recording))
            recording_free(recording);
        else add_recording(shown, recording);
        config.dashboard.menu.selected = 0;
        switch (end) {
        case LESSON_END_NEXT:
            config.dashboard.previous_part = recording;
            index = next;
            break;
        case LESSON_END_REPEAT: break;
        case LESSON_END_BACK:
            config.dashboard.previous_part = NULL;
            while (index > 0 && part_at(--index)->plan == NULL) continue;
            break;
        case LESSON_END_JUMP:
            next = find_part(config.number, config.first_page);
            if (next != index) config.dashboard.previous_part = NULL;
            index = next;
            break;
        case LESSON_END_QUIT:
            if (code == EXIT_OK)
                printf("To return to this lesson: ringside learn %u\n", config.number);
            return code;
        case LESSON_END_FAILED: return subcommand_fail("learn");
        }
    }
    return EXIT_OK;
}

/* Record the chosen lessons without a dashboard. */
static int record_lessons(const struct learn *learn, struct shown_parts *shown)
{
    struct lesson_config config = { .dashboard = learn->dashboard,
                                    .is_headless = true,
                                    .enter_label = "continues" };
    if (learn->number == 0)
        fprintf(stderr, "Recording all lessons takes a minute or two. The file is written last.\n");
    for (uint32_t index = 0; index < lesson_count * LESSON_PARTS; index++) {
        struct recording *recording = NULL;
        int code;
        if (!is_chosen(learn, index)) continue;
        config.number = index / LESSON_PARTS + 1;
        config.part = part_at(index);
        if (index % LESSON_PARTS == 0)
            fprintf(stderr, "Recording lesson %u: %s\n", config.number,
                    lessons[config.number - 1].title);
        enum lesson_end end = lesson_run(&config, &code, &recording);
        add_recording(shown, recording);
        if (end == LESSON_END_QUIT) err_set(ERR_INPUT, "interrupted");
        if (end == LESSON_END_REPEAT)
            err_set(ERR_SYSTEM, "lesson %u did not go as planned; the machine may be too busy",
                    config.number);
        if (end != LESSON_END_NEXT) return subcommand_fail("learn");
    }
    return EXIT_OK;
}

static err_t save_lessons(const struct export_options *exports, const struct shown_parts *shown)
{
    err_t err = export_write(exports, shown->recordings, shown->count);
    if (err == ERR_OK && exports->html != NULL)
        fprintf(stderr, "Saved the web page: %s\n", exports->html);
    if (err == ERR_OK && exports->cast != NULL)
        fprintf(stderr, "Saved the asciicast: %s\n", exports->cast);
    return err;
}

/* Return true if no cluster has this name, and no other lesson will use it. A lesson has no cluster
 * while it starts or between its parts, so it must reserve the name. */
static bool take_name(const char *name)
{
    int fd;
    if (control_socket_connect(name, &fd) != ERR_OK) return control_socket_reserve(name);
    close(fd);
    return false;
}

/* Write "learn" to `name`, or "learn-2", "learn-3" and so on if that name is taken. */
static const char *find_free_name(char *name, size_t size)
{
    snprintf(name, size, "learn");
    for (int number = 2; !take_name(name); number++) snprintf(name, size, "learn-%d", number);
    return name;
}

static err_t check_terminal(const struct learn *learn)
{
    if (isatty(STDIN_FILENO) && isatty(STDOUT_FILENO)) return terminal_check();
    return err_set(ERR_INPUT,
                   "lessons need a terminal; without one, write a web page: "
                   "`ringside learn %llu --headless --html lesson.html`",
                   U(MAX_OF(learn->number, 1)));
}

static err_t check_exports(const struct export_options *exports)
{
    /* the shared error message would suggest --lanes, which lessons do not have */
    if (export_option_name(exports) == NULL && (exports->from_ns != 0 || exports->to_ns != 0))
        return err_set(ERR_INPUT, "--from and --to require --html or --cast");
    return export_options_check(exports);
}

static int run_guided(struct learn *learn)
{
    struct shown_parts shown = { 0 };
    if (!learn->is_headless && check_terminal(learn) != ERR_OK) return subcommand_fail("learn");
    /* Each part runs its own dashboard process. Keep this setting in shared memory, so that big
     * type stays on from one part to the next. */
    learn->dashboard.big_type =
        mmap(NULL, sizeof(bool), PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
    if (learn->dashboard.big_type == MAP_FAILED) check_out_of_memory();
    learn->dashboard.what_if = mmap(NULL, sizeof(struct what_if), PROT_READ | PROT_WRITE,
                                    MAP_SHARED | MAP_ANONYMOUS, -1, 0);
    if (learn->dashboard.what_if == MAP_FAILED) check_out_of_memory();
    int code = learn->is_headless ? record_lessons(learn, &shown) : show_lessons(learn, &shown);
    bool should_save = shown.count > 0 && (code == EXIT_OK || !learn->is_headless);
    if (should_save && save_lessons(&learn->exports, &shown) != ERR_OK)
        code = subcommand_fail("learn");
    for (size_t i = 0; i < shown.count; i++) recording_free(shown.recordings[i]);
    free(shown.recordings);
    munmap(learn->dashboard.big_type, sizeof(bool));
    munmap(learn->dashboard.what_if, sizeof(struct what_if));
    return code;
}

static const struct option_row option_rows[] = {
    { .heading = "Lessons" },
    { "list", 0, NULL, "list the lessons", .brief = "list the lessons",
      SETS_FLAG(learn, list_only) },
    { "headless", 0, NULL,
      "run lesson N or all lessons without the dashboard; with --html or --cast, save them, and "
      "otherwise test them and print TAP 13",
      .brief = "skip the dashboard, for example with --html", SETS_FLAG(learn, is_headless) },
    { NAME_OPTION(learn, dashboard.name,
                  "name of the cluster (default: learn, or learn-N if that is running)") },
    { .heading = "Output" },
    { INCLUDES(learn, exports, export_options, export_player_option_rows) },
    { INCLUDES(learn, exports, export_options, export_range_option_rows) },
    { .heading = "Dashboard" },
    { INCLUDES(learn, dashboard, dashboard_options, dashboard_option_rows) },
    { INCLUDES(learn, dashboard, dashboard_options, dashboard_live_option_rows) },
    { 0 },
};

const struct syntax learn_syntax = {
    "[N]",
    "Take guided lessons on a real cluster: an election, a split vote, the synchronous RPC "
    "trap, and more. Start with lesson N, or choose from a menu.\v"
    "The cluster's clock is stopped while you read a page. Enter or Right continues, and speeds up "
    "a running lesson. Left returns to the previous page and shows the cluster as it was then. The "
    "comma and period keys step through single events. :lesson opens the menu, :lesson N jumps to "
    "lesson N, and :page N jumps to page N.\n\n"
    "If a page asks for a prediction, Up and Down choose an answer, and Enter or PageDown reveals "
    "the right one. The a key switches between an exercise and its answer.\n\n"
    "All other dashboard keys work as usual, even on an earlier page. If you change the cluster, "
    "Enter undoes your changes and returns to your page.\n\n"
    "For a projector, enlarge the terminal's font: every lesson fits in 80x24. The b key fills the "
    "screen with the diagram or the logs. PageDown and PageUp also turn pages, so a presentation "
    "clicker works.",
    0,
    1,
    .examples = { "ringside learn", "ringside learn 3",
                  "ringside learn 3 --headless --html lesson.html" },
    .options = option_rows,
    .offer = OFFER_LESSONS,
};

int learn_main(int argc, char **argv)
{
    struct learn learn = { .dashboard = dashboard_defaults("learn") };
    char name[NAME_LENGTH_MAX + 1];
    learn.dashboard.name = NULL;
    int first = options_parse(&learn_syntax, &learn, argc, argv);
    if (first < 0) return EXIT_INPUT;
    if (first < argc &&
        number_parse("lesson", argv[first], 1, lesson_count, &learn.number) != ERR_OK)
        return subcommand_fail("learn");
    if (check_exports(&learn.exports) != ERR_OK) return subcommand_fail("learn");
    if (learn.list_only) return list_lessons();
    if (learn.dashboard.name == NULL) learn.dashboard.name = find_free_name(name, sizeof(name));
    bool runs_tests = learn.is_headless && export_option_name(&learn.exports) == NULL;
    return runs_tests ? run_tests(&learn) : run_guided(&learn);
}

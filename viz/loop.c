/* viz/loop.c - the dashboard's main loop: terminal, frames, keys and signals. It draws a frame at
 * regular intervals and after each key, and sleeps in poll in between. */
#include "base/character.h"
#include "replay/explain/last_steps/failure_story.h"
#include "replay/explain/named_message.h"
#include "replay/model/client.h"
#include "replay/model/replay.h"
#include "replay/record/wrong_answer.h"
#include "viz/export/redaction.h"
#include "viz/input/commands.h"
#include "viz/input/keys.h"
#include "viz/input/mouse.h"
#include "viz/input/prompt_keys.h"
#include "viz/input/split_vote.h"
#include "viz/model/live.h"
#include "viz/page_saver.h"
#include "viz/paint/frame/panes.h"
#include "viz/paint/offscreen.h"
#include "viz/stderr_buffer.h"
#include "viz/terminal_input.h"
#include "viz/terminal_modes.h"
#include "viz/terminal_restore.h"
#include "viz/view/auto_stop.h"
#include "viz/view/key_table.h"
#include "viz/view/lesson_strip.h"
#include "viz/view/past.h"
#include "viz/view/playback.h"

#include <errno.h>
#include <locale.h>
#include <poll.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <unistd.h>

#define DOUBLE_CLICK_NS (3 * NS_PER_S / 10)
/* The time between frames under full load. Drawing takes CPU time from the peers, and nobody can
 * read numbers that change more often. A key still draws a frame at once. */
#define BUSY_PERIOD_NS (NS_PER_S / 5)

static struct saved_terminal saved;
static struct terminal_input input;
static struct hits hits; /* mouse targets in the frame that is on the screen */
static volatile sig_atomic_t end_requested;

static const int end_signals[] = { SIGINT, SIGTERM, SIGHUP };
static const int crash_signals[] = { SIGSEGV, SIGABRT, SIGBUS, SIGFPE, SIGILL };
static struct sigaction old_end_actions[COUNT(end_signals)],
    old_crash_actions[COUNT(crash_signals)];

static void on_end_signal(int signal_number)
{
    UNUSED(signal_number);
    end_requested = 1;
}

static void on_crash_signal(int signal_number)
{
    int error = errno;
    terminal_restore(&saved);
    stderr_buffer_print();
    /* save the cursor position, because the parent process may restore the terminal a second
     * time */
    terminal_save_cursor(&saved);
    errno = error;
    raise(signal_number); /* raise ends the process, because SA_RESETHAND has removed the handler */
}

static void on_lack_of_memory(const char *text)
{
    UNUSED(text);
    terminal_restore(&saved);
    stderr_buffer_print();
}

static void catch_signals(void)
{
    memory_set_handler(on_lack_of_memory);
    struct sigaction end = { .sa_handler = on_end_signal },
                     crash = { .sa_handler = on_crash_signal };
    sigset_t unblocked;
    sigemptyset(&unblocked);
    end_requested = 0;
    crash.sa_flags = SA_RESETHAND | SA_NODEFER;
    for (size_t i = 0; i < COUNT(end_signals); i++) {
        sigaction(end_signals[i], &end, &old_end_actions[i]);
        sigaddset(&unblocked, end_signals[i]);
    }
    for (size_t i = 0; i < COUNT(crash_signals); i++)
        sigaction(crash_signals[i], &crash, &old_crash_actions[i]);
    sigaddset(&unblocked, SIGWINCH);
    sigaddset(&unblocked, SIGTSTP);
    sigaddset(&unblocked, SIGCONT);
    sigprocmask(SIG_UNBLOCK, &unblocked, NULL);
}

static void restore_signals(void)
{
    memory_set_handler(NULL);
    for (size_t i = 0; i < COUNT(end_signals); i++)
        sigaction(end_signals[i], &old_end_actions[i], NULL);
    for (size_t i = 0; i < COUNT(crash_signals); i++)
        sigaction(crash_signals[i], &old_crash_actions[i], NULL);
}

static err_t too_small(int columns, int rows)
{
    return err_set(ERR_INPUT, "the terminal has %dx%d cells, but the dashboard needs %dx%d",
                   columns, rows, VIEW_COLUMNS_MIN, VIEW_ROWS_MIN);
}

static err_t check_size(void)
{
    struct winsize size;
    bool is_known =
        ioctl(STDOUT_FILENO, TIOCGWINSZ, &size) == 0 && size.ws_col > 0 && size.ws_row > 0;
    if (!is_known) return ERR_OK;

    bool fits = size.ws_col >= VIEW_COLUMNS_MIN && size.ws_row >= VIEW_ROWS_MIN;
    return fits ? ERR_OK : too_small(size.ws_col, size.ws_row);
}

static void use_locale(void)
{
    if (strcmp(setlocale(LC_CTYPE, NULL), "C") == 0) setlocale(LC_CTYPE, "");
}

/* The data sources for a frame: the live cluster and its recording. */
struct scene {
    struct live_model *reader; /* reads the live cluster; NULL when a file is played */
    struct model *live;        /* the reader's model of the live cluster, or NULL */
    struct model *past;
    struct model *previous_part; /* shows the previous part of a lesson, or NULL */
    struct recording *recording;
    bool has_backdated; /* see wrong_answer_backdate() */
};

static struct model *open_recorded_model(struct recording *recording)
{
    struct model *model = recording_model(recording);
    model->recording = recording;
    model->texts = recording_texts(recording);
    model->plan = recording_plan(recording);
    past_replay_timeline(recording, &model->timeline);
    return model;
}

static void open_scene(struct scene *scene, const struct viz_options *options)
{
    if (options->replay != NULL) {
        *scene = (struct scene){ .recording = options->replay };
    } else {
        struct recording_header header = recording_header_of(options->region);
        scene->recording = recording_new(&header, options->recording_mib << 20,
                                         options->recording_minutes * 60 * NS_PER_S);
        scene->reader = live_model_new(options->region);
        scene->live = scene->reader->model;
        scene->live->recording = scene->recording;
        scene->live->texts = recording_texts(scene->recording);
    }
    scene->past = open_recorded_model(scene->recording);
    if (options->previous_part != NULL)
        scene->previous_part = open_recorded_model(options->previous_part);
}

static void close_scene(struct scene *scene)
{
    model_free(scene->past);
    if (scene->previous_part != NULL) model_free(scene->previous_part);
    if (scene->live == NULL) return;
    live_model_free(scene->reader);
    recording_free(scene->recording);
}

/* Return the model of the recording that view->at refers to. */
static struct model *past_model(const struct scene *scene, const struct view *view)
{
    bool is_previous =
        view->strip.back > 0 && strip_shown(&view->strip)->recording != scene->recording;
    return is_previous ? scene->previous_part : scene->past;
}

/* Return the model that the user is looking at. */
static struct model *current_model(struct scene *scene, struct view *view)
{
    bool is_past = view->past;
    struct model *model = is_past ? past_model(scene, view) : scene->live;
    view_limit_selection(view, model); /* the previous lesson may have more or fewer peers */
    failure_story_mark_model(model);
    if (!is_past) return model;
    playback_show(view, model);
    model->now_ns = real_now_ns();
    if (scene->live == NULL || model != scene->past) return model;
    model->timeline = scene->live->timeline;
    model->cluster.led_terms = scene->live->cluster.led_terms;
    return model;
}

/* Return a message that tells the user how to find the cause of a failure. */
static const char *failure_hint(const struct trace_event *event, const struct violation *violation,
                                const struct view *view)
{
    if (event->kind == TRACE_UNSAFE && event->failure == FAILURE_LINEARIZABILITY &&
        violation->answer_ns != event->time_ns)
        return "the history check failed here; to see an operation, type its time, e.g. :1.5s";
    if (event->kind == TRACE_UNSAFE && event->failure == FAILURE_LINEARIZABILITY)
        return "this is the failure; v explains it, the lanes tab shows the calls and answers";
    if (event->kind == TRACE_UNSAFE && event->failure == FAILURE_STORE_FIRST && view->entry == 0)
        return "this is the failure; v explains it, the peer tab shows the term and vote on disk";
    return "this is the failure; v explains it step by step";
}

/* Return true if the recording has a failure, and the user has not asked for another moment. */
static bool is_at_failure(const struct recording *recording, const struct viz_options *options)
{
    bool is_default_moment = options->at == past_initial_position(recording) && options->at_ns == 0;
    if (!is_default_moment) return false;

    struct trace_event event;
    if (!recording_event(recording, options->at, &event)) return false;
    return event.kind == TRACE_UNSAFE || event.kind == TRACE_PLAN_FAILED;
}

/* Show the summary of the failure next to the diagram. Without a summary, show the last step, which
 * is the failure itself, unless the steps continue another recording. */
static void open_explanation(struct view *view, const struct recording *recording)
{
    const struct explanation *steps = &view->playback.explanation;
    if (recording_failure(recording) == FAILURE_NONE || !playback_explain(view, recording, NULL))
        return;
    if (!steps->has_summary && view->continues_at == 0) playback_show_step(view, steps->count - 1);
    view_show_pane(view, PANE_CLUSTER);
    view->message[0] = L'\0';
}

static enum harm_state offered_harm(const struct viz_options *options)
{
    char name[NAME_MAX + 1];
    bool has_file = options->replay_path != NULL && recording_harm_file(options->replay, name);
    return has_file ? HARM_OFFERED : HARM_NONE;
}

/* Open a recording. If the first event shown is a failure, switch to the events pane and tell the
 * user how to find the cause. If it is the last step of a plan, report that no check has failed. */
static void open_replay(struct view *view, const struct scene *scene,
                        const struct viz_options *options)
{
    struct trace_event event = { 0 };
    view->replay = true;
    view->editor = options->editor;
    view->harm = offered_harm(options);
    past_show(view, scene->recording, options->at);
    view->playback.time_ns = options->at_ns;
    recording_event(scene->recording, view->at, &event);
    if (event.kind == TRACE_PLAN_STEP && view->at == past_initial_position(scene->recording))
        view_show_message(view, true, "no check has failed; Home goes to the start, Space plays");
    if (view->editor != NULL && view->editor->greeting != NULL)
        view_show_message(view, true, view->editor->greeting);
    if (event.kind != TRACE_UNSAFE && event.kind != TRACE_PLAN_FAILED) return;
    if (is_at_failure(scene->recording, options)) past_show_failure(view, scene->recording);
    view_show_pane(view, PANE_EVENTS);
    /* Hide routine events. A plan often polls with many reads before it fails, and replication
     * would push the operations of a non-linearizable history off the screen. */
    view->hide_routine =
        event.kind == TRACE_PLAN_FAILED || event.failure == FAILURE_LINEARIZABILITY;
    view_show_message(view, true,
                      failure_hint(&event, recording_violation(scene->recording), view));
}

/* Say why `sim` does not pass the run, unless its events show that. */
static void show_verdict(struct view *view, const struct recording *recording)
{
    struct run_verdict verdict = recording_run_verdict(recording);
    if (verdict.reason[0] == '\0' || run_verdict_passes(&verdict)) return;

    view_show_message(view, true, verdict.reason);
    view->message_until_ns = TIME_NEVER;
}

/* The past and saved recordings also need the live cluster's verdict. */
static void record_verdict(struct scene *scene)
{
    recording_set_verdict(scene->recording, &scene->reader->page);
    recording_header_set_verdict(recording_get_header(scene->recording),
                                 &scene->past->cluster.page);
    if (scene->has_backdated || !wrong_answer_backdate(scene->recording)) return;

    scene->has_backdated = true;
    scene->past->position = UINT64_MAX; /* events have moved, so it must replay them */
    scene->past->chain = scene->live->chain = (struct causal_chain){ 0 };
}

static void read_cluster(struct scene *scene, struct view *view)
{
    if (scene->live == NULL) return;
    bool first = scene->reader->read_ns == 0;
    live_model_read(scene->reader, real_now_ns());
    if (first) { /* backfill the timeline with events from before the dashboard was opened */
        struct timeline *timeline = &scene->live->timeline;
        past_timeline(scene->recording, TIMELINE_CELL_NS, timeline);
        timeline->ran_ns = timeline->count * TIMELINE_CELL_NS;
        timeline->seen_ns = scene->live->now_ns;
    }
    record_verdict(scene);
    strip_update(view, scene->live);
    commands_track_writes(view, scene->live);
    commands_track_election(view, scene->live);
    prompt_keys_release_write(view, scene->live);
}

static uint64_t frame_period_ns(const struct viz_options *options)
{
    return NS_PER_S / MIN_OF(MAX_OF(options->frames_per_second, 1), 60);
}

static void draw_frame(struct scene *scene, struct view *view)
{
    paint_frame(stdscr, current_model(scene, view), view, &hits);
    wnoutrefresh(stdscr);
    doupdate(); /* the only call to doupdate, so a half-drawn frame is never shown */
}

/* Handle a mouse event. Double clicks are detected here, because curses would delay each click to
 * detect them. */
static void handle_mouse(struct view *view, const struct model *model)
{
    static uint64_t pressed_ns;
    static int pressed_y, pressed_x;
    MEVENT mouse;
    if (getmouse(&mouse) != OK) return;
    const struct hit *hit = hits_find(&hits, mouse.y, mouse.x);
    if ((mouse.bstate & (BUTTON4_PRESSED | BUTTON5_PRESSED)) != 0) {
        int rows = (mouse.bstate & BUTTON4_PRESSED) != 0 ? -1 : 1;
        mouse_wheel(view, model, hits_find_pane(&hits, mouse.y, mouse.x), rows);
    } else if ((mouse.bstate & BUTTON1_PRESSED) != 0 && hit != NULL) {
        uint64_t now_ns = real_now_ns();
        bool is_double =
            now_ns - pressed_ns < DOUBLE_CLICK_NS && mouse.y == pressed_y && mouse.x == pressed_x;
        mouse_click(view, model, hit, is_double);
        pressed_ns = is_double ? 0 : now_ns;
        pressed_y = mouse.y;
        pressed_x = mouse.x;
    }
}

/* Wait briefly for a reply. Most replies arrive at once; others are shown later. */
static void wait_for_reply(struct view *view, const struct model *live,
                           const struct viz_options *options)
{
    enum { REPLY_WAIT_MS = 100 };
    struct pollfd replies = { options->reply_fd, POLLIN, 0 };
    if (view->replies_pending > 0 && options->reply_fd >= 0) poll(&replies, 1, REPLY_WAIT_MS);
    commands_show_replies(view, live, options);
}

struct exchange {
    struct view *view;
    struct scene *scene;
    const struct viz_options *options;
};

static void exchange(void *context)
{
    const struct exchange *with = context;
    if (with->view->outgoing[0] != '\0')
        commands_send(with->view, with->scene->live, with->options);
    wait_for_reply(with->view, with->scene->live, with->options);
    read_cluster(with->scene, with->view);
}

static void show_frames(void *context, uint64_t duration_ns)
{
    const struct exchange *with = context;
    int period_ms = (int)(frame_period_ns(with->options) / NS_PER_MS);
    struct pollfd keys = { STDIN_FILENO, POLLIN, 0 };

    uint64_t end_ns = real_now_ns() + duration_ns;
    for (int wait_ms = 0; !end_requested && real_now_ns() < end_ns; wait_ms = period_ms) {
        if (poll(&keys, 1, wait_ms) != 0) return;
        read_cluster(with->scene, with->view);
        draw_frame(with->scene, with->view);
    }
}

/* ---- edits of a recorded run ---- */

struct edit_wait {
    struct view *view;
    struct scene *scene;
    /* the keys that the user has typed ahead */
    struct {
        int kind;
        wint_t key;
    } typed[64];
    size_t count;
};

static bool show_progress(void *context, const char *progress)
{
    struct edit_wait *wait = context;
    char text[128];
    snprintf(text, sizeof(text), "%s; Esc cancels", progress);
    view_show_message(wait->view, true, text);
    getmaxyx(stdscr, wait->view->rows, wait->view->columns);
    draw_frame(wait->scene, wait->view);

    wint_t key;
    for (int kind; (kind = terminal_read_key(&input, &key)) != ERR;) {
        if (kind == OK && key == '\033') {
            wait->count = 0;
            return false;
        }
        if (kind == TERMINAL_PASTE || wait->count == COUNT(wait->typed)) continue;
        wait->typed[wait->count].kind = kind;
        wait->typed[wait->count++].key = key;
    }
    return !end_requested;
}

static void show_edited_run(struct view *view, struct scene *scene,
                            const struct viz_options *options, const struct edited_run *run)
{
    /* a change must not take the clock away */
    bool had_clock = scene->past->timeline.events == 0;
    model_free(scene->past);
    scene->recording = run->recording;
    scene->past = open_recorded_model(run->recording);
    view->is_branch = run->recording != options->replay;
    if (had_clock && view->is_branch)
        past_timeline(run->recording, NS_PER_MS, &scene->past->timeline);

    past_show(view, run->recording, run->position);
    view->playback.time_ns = run->time_ns;
    view->harm = view->is_branch ? HARM_NONE : offered_harm(options);
    view->has_unsaved_changes = view->editor->change_count > 0;
    view->entry = 0;
}

/* Make the edit that the last key has asked for, if any, and show its run. */
static void edit_run(struct view *view, struct scene *scene, const struct viz_options *options,
                     struct edit_waiter waiter)
{
    bool has_command = view->outgoing[0] != '\0' && !commands_is_saving(view);
    if (has_command && view_can_edit(view)) view->edit = EDIT_COMMAND;
    if (view->edit == EDIT_NONE) return;

    const struct playback *playback = &view->playback;
    struct named_message message =
        named_message_find(scene->recording, view->at, &playback->explanation, playback->step);
    struct run_edit edit = {
        view->edit, view->at, playback->time_ns, view->outgoing, &message, waiter,
    };
    struct edited_run run = { 0 };
    err_t err = view->editor->edit(view->editor->context, &edit, &run);
    view->edit = EDIT_NONE;
    view->outgoing[0] = view->next_command[0] = '\0';
    view_show_message(view, err == ERR_OK, err == ERR_OK ? run.message : err_context());
    view->message_until_ns = TIME_NEVER; /* the user may have looked away meanwhile */
    if (err != ERR_OK) return;

    show_edited_run(view, scene, options, &run);
    if (options->end != NULL && edit.kind == EDIT_RERUN)
        memcpy(options->end->seeds_command, run.seeds_command, sizeof(run.seeds_command));
}

static void edit_in_terminal(struct view *view, struct scene *scene,
                             const struct viz_options *options)
{
    struct edit_wait wait = { view, scene, .count = 0 };
    edit_run(view, scene, options, (struct edit_waiter){ show_progress, &wait });
    while (wait.count-- > 0) {
        if (wait.typed[wait.count].kind == OK) unget_wch((wchar_t)wait.typed[wait.count].key);
        else ungetch((int)wait.typed[wait.count].key);
    }
}

/* ---- the loop ---- */

static void send_commands(struct view *view, struct scene *scene, const struct model *model,
                          const struct viz_options *options)
{
    while (view->outgoing[0] != '\0') {
        /* A request travels to its peer before it is sent, so that the peer reacts only when it
         * arrives. A key ends the trip at once, so no later command can overtake it. */
        if (scene->live != NULL && commands_depart(view, scene->live))
            show_frames(&(struct exchange){ view, scene, options }, CLIENT_TRIP_NS);

        /* saving can take seconds, because it tries the plan */
        if (commands_is_saving(view)) {
            view_show_message(view, true, "saving, and trying the plan ...");
            draw_frame(scene, view);
        }

        /* highlight what the command changes, unless it only turns a lesson page */
        if (scene->live != NULL && !strip_owns_command(view)) model_set_baseline(scene->live);
        commands_send(view, model, options);
        wait_for_reply(view, scene->live, options);
        /* the effect of the next key may depend on what the command has changed */
        read_cluster(scene, view);
    }
}

static void split_vote(struct view *view, struct scene *scene, const struct viz_options *options)
{
    struct exchange with = { view, scene, options };
    model_set_baseline(scene->live);
    split_vote_force(&(struct split_vote){ view, scene->live, exchange, show_frames, &with });
}

/* Handle all keys that were pressed, and send their commands. */
static void handle_keys(struct view *view, struct scene *scene, const struct viz_options *options)
{
    wint_t key;
    int kind;
    bool first = true;
    while (!view->quit && !end_requested && (kind = terminal_read_key(&input, &key)) != ERR) {
        if (kind == OK && terminal_take_suspend_key(key)) return;
        if (kind == TERMINAL_PASTE) {
            prompt_keys_paste(view, input.paste.line, input.paste.has_more);
            continue;
        }

        /* read the cluster again, because it may have changed since the last frame */
        if (first) read_cluster(scene, view);
        first = false;
        if (kind != KEY_CODE_YES) keys_leave_explanation(view, scene->recording, key);
        const struct model *model = current_model(scene, view);
        if (kind == KEY_CODE_YES && key == KEY_MOUSE) handle_mouse(view, model);
        else keys_handle(view, model, kind == KEY_CODE_YES, key);
        if (kind != KEY_CODE_YES && key == '\f') clearok(curscr, TRUE);
        edit_in_terminal(view, scene, options); /* it leaves nothing to send for an old model */
        send_commands(view, scene, model, options);
        if (view->splits_vote) split_vote(view, scene, options);
    }
}

/* Sleep until `deadline_ns`, a key, a reply, a signal, or a moment at which the clock must stop.
 * Return false if the terminal is gone. */
static bool sleep_until(uint64_t deadline_ns, int reply_fd, struct scene *scene, struct view *view)
{
    enum { AUTO_STOP_POLL_MS = 2 };
    struct pollfd fds[] = { { STDIN_FILENO, POLLIN, 0 }, { reply_fd, POLLIN, 0 } };
    while (scene->live != NULL && auto_stop_is_armed(view, scene->live) &&
           real_now_ns() < deadline_ns && poll(fds, COUNT(fds), AUTO_STOP_POLL_MS) == 0) {
        read_cluster(scene, view);
        if (auto_stop_check(view, scene->live)) return true;
    }
    uint64_t now_ns = real_now_ns();
    int timeout_ms =
        now_ns < deadline_ns ? (int)((deadline_ns - now_ns + NS_PER_MS - 1) / NS_PER_MS) : 0;
    int ready = poll(fds, COUNT(fds), timeout_ms);
    return ready <= 0 || (fds[0].revents & (POLLHUP | POLLERR | POLLNVAL)) == 0;
}

/* Change the colors if the terminal has said what its background is. */
static void follow_background(struct theme *theme)
{
    if (theme->background == input.background) return;
    theme->background = input.background;
    theme_define_colors(theme);
    clearok(curscr, TRUE);
}

static void run_loop(const struct viz_options *options, struct scene *scene, struct view *view)
{
    uint64_t period_ns = frame_period_ns(options);
    while (!view->quit && !end_requested &&
           (options->has_ended == NULL || !options->has_ended(options->context))) {
        terminal_enter();
        if (end_requested) break;

        uint64_t now_ns = real_now_ns();
        getmaxyx(stdscr, view->rows, view->columns);
        read_cluster(scene, view);
        strip_resume_command(view);
        if (scene->live != NULL) auto_stop_check(view, scene->live);
        send_commands(view, scene, scene->live, options);
        if (now_ns >= view->message_until_ns && !view->asks_to_quit) view->message[0] = L'\0';
        page_saver_step(view, past_model(scene, view)->recording);
        playback_advance(view, past_model(scene, view), now_ns);
        /* the first frame waits for the background color, so that it has the right colors */
        if (!terminal_reply_is_due(&input)) draw_frame(scene, view);
        bool is_busy = scene->reader != NULL && scene->reader->is_busy;
        uint64_t pause_ns = is_busy ? MAX_OF(period_ns, BUSY_PERIOD_NS) : period_ns;
        int reply_fd = view->replies_pending > 0 ? options->reply_fd : -1;
        if (!sleep_until(now_ns + pause_ns, reply_fd, scene, view)) break;
        send_commands(view, scene, scene->live, options);
        handle_keys(view, scene, options);
        follow_background(&view->theme);
        commands_show_replies(view, scene->live, options);
        terminal_suspend_if_requested();
    }
}

/* Choose the colors. If they depend on the terminal's background, ask the terminal. */
static struct theme open_theme(const struct viz_options *options)
{
    struct theme theme = theme_choose(options->scheme, options->ascii);
    input = (struct terminal_input){ .background = theme.background };
    if (theme.scheme == VIZ_MONO || options->scheme == VIZ_DARK || options->scheme == VIZ_LIGHT)
        return theme;
    terminal_enter(); /* in curses mode, the reply is not echoed */
    terminal_ask_background(&input);
    follow_background(&theme);
    return theme;
}

/* Open the scene, and create the view that the user sees first. For the recording of a harm,
 * `first` is the recording that ends at the broken rule. Otherwise, it is NULL. */
static struct view *open_view(struct scene *scene, const struct viz_options *options,
                              struct theme theme, const struct recording *first)
{
    struct view *view = xcalloc(1, sizeof(*view));
    open_scene(scene, options);
    view_init(view, scene->live != NULL ? scene->live : scene->past, theme);
    if (scene->live == NULL) open_replay(view, scene, options);
    else view->can_change_past = options->editor != NULL;
    if (first != NULL) view->harm = HARM_SHOWN;
    if (first != NULL) view->continues_at = past_shared_end(first, scene->recording);
    if (scene->live == NULL && is_at_failure(scene->recording, options))
        open_explanation(view, scene->recording);
    if (scene->live == NULL) show_verdict(view, scene->recording);
    view->opened_at = view->at;
    view->shows_welcome = view->ends_cluster = options->ends_cluster;
    view->strip.previous_part = options->previous_part;
    view->strip.what_if = options->what_if;
    view->menu = options->menu;
    view->slow_motion = options->slow_motion;
    if (options->big_type != NULL) view->big_type = *options->big_type;
    return view;
}

/* Report where the user has left the dashboard, and free the view and the scene. */
static void close_view(struct view *view, struct scene *scene, const struct viz_options *options)
{
    struct viz_end *end = options->end;
    page_saver_finish(view, past_model(scene, view)->recording, stderr);
    if (options->big_type != NULL) *options->big_type = view->big_type;
    bool has_moved = view->at != view->opened_at && view->at != options->at && !view->is_branch;
    if (end != NULL && options->replay_path != NULL && has_moved && !view->switches) {
        snprintf(end->replay, sizeof(end->replay), "%s", options->replay_path);
        end->at = view->at;
    }
    if (end != NULL && view->saved[0] != '\0') {
        memcpy(end->saved, view->saved, sizeof(view->saved));
        memcpy(end->program, view->saved_program, sizeof(view->saved_program));
    }
    if (end != NULL && view->plan_command[0] != '\0')
        memcpy(end->plan_command, view->plan_command, sizeof(view->plan_command));
    close_scene(scene);
    free(view);
}

/* Show the recording that continues to the harm. Return true if the user goes back to the `first`
 * view, or if the file cannot be loaded, and false if the user quits. */
static bool visit_harm(const struct viz_options *options, struct view *first)
{
    char name[NAME_MAX + 1], path[PATH_MAX], text[PATH_MAX];
    struct viz_options harm = *options;
    struct scene scene = { 0 };
    int directory = (int)(basename(options->replay_path) - options->replay_path);
    CHECK(recording_harm_file(options->replay, name));
    snprintf(path, sizeof(path), "%.*s%s", directory, options->replay_path, name);
    bool is_truncated;
    if (past_load(path, &harm.replay, &is_truncated) != ERR_OK) {
        /* the path may be too long for a line */
        snprintf(text, sizeof(text), "cannot open %s: %s", name, err_cause());
        view_show_message(first, false, text);
        return true;
    }
    harm.replay_path = path;
    harm.at = past_initial_position(harm.replay);
    harm.at_ns = 0;
    harm.editor = NULL;
    struct view *view = open_view(&scene, &harm, first->theme, options->replay);
    run_loop(&harm, &scene, view);
    bool goes_back = view->switches;
    first->theme = view->theme;
    close_view(view, &scene, &harm);
    recording_free(harm.replay);
    return goes_back;
}

/* Set the rate of the live cluster's clock, and wait briefly for the effect. */
static void set_rate(struct view *view, struct scene *scene, const struct viz_options *options,
                     uint64_t rate_ppm)
{
    char reply[MESSAGE_MAX];
    char line[32];
    snprintf(line, sizeof(line), "rate %g", (double)rate_ppm / PPM);
    view->replies_pending += options->send(options->context, line, reply, sizeof(reply));
    wait_for_reply(view, scene->live, options);
    read_cluster(scene, view);
}

/* Simulate the live cluster's run so far, and let the user change it. Write the message for the
 * live view to `last_words`, and return false if it is an error. */
static bool show_past(const struct viz_options *options, const struct scene *live,
                      struct view *first, struct out *last_words)
{
    struct viz_options past = *options;
    past.replay = live->recording;
    past.at = first->past ? first->at : recording_end(live->recording) - 1;
    past.at_ns = first->past ? first->playback.time_ns : live->live->cluster.time_ns;
    past.ends_cluster = false;
    past.slow_motion = NULL;
    options->editor->open(options->editor->context, live->recording);

    struct scene scene = { 0 };
    struct view *view = open_view(&scene, &past, first->theme, NULL);
    view->is_over_live = true;
    view->selected = first->selected;
    view->edit = EDIT_RERUN;
    edit_in_terminal(view, &scene, &past);

    bool is_simulated = view->is_branch;
    if (is_simulated) run_loop(&past, &scene, view);
    else out_add(last_words, "%s", err_context());

    first->theme = view->theme;
    close_view(view, &scene, &past);
    options->editor->close(options->editor->context);
    return is_simulated;
}

/* Do that while the cluster waits. A program with its own clock cannot wait. */
static void visit_past(const struct viz_options *options, struct scene *scene, struct view *view)
{
    uint64_t rate_ppm = clock_chosen_rate(&scene->live->cluster.clock);
    struct coverage coverage = state_coverage(&scene->live->cluster);
    bool can_wait = !program_has(coverage.program, RUNS_PROGRAM) || coverage.follows_clock;
    if (rate_ppm != 0 && can_wait) set_rate(view, scene, options, 0);
    view_show_message(view, true, "simulating the run so far ...");
    draw_frame(scene, view);

    char text[MESSAGE_MAX] = "";
    struct out out = { text, sizeof(text), 0 };
    bool has_events = recording_end(scene->recording) > 0;
    bool is_ok = has_events && show_past(options, scene, view, &out);
    if (!has_events) out_add(&out, "nothing has been recorded yet");
    if (is_ok)
        out_add(&out, "This is the live cluster again. %s",
                can_wait ? "It has waited." : "Your program has its own clock, so it has gone on.");

    if (rate_ppm != 0 && can_wait) set_rate(view, scene, options, rate_ppm);
    past_show(view, scene->recording, UINT64_MAX);
    view_show_message(view, is_ok, text);
}

/* Run the dashboard after curses has opened the screen. */
static void run_scene(const struct viz_options *options)
{
    struct scene scene = { 0 };
    struct view *view = open_view(&scene, options, open_theme(options), NULL);
    run_loop(options, &scene, view);
    while (view->switches) {
        if (scene.live != NULL) visit_past(options, &scene, view);
        else if (!visit_harm(options, view)) break;

        view->quit = view->switches = view->playback.on = false;
        run_loop(options, &scene, view);
    }
    close_view(view, &scene, options);
}

/* Accept the escape sequences of all common terminals. TERM is often inaccurate: tmux sends ESC [ 4
 * ~ for End even if TERM is xterm-256color, and PuTTY calls itself xterm, but has its own F1 to
 * F4. */
static void define_keys(void)
{
    static const struct {
        const char *sequence;
        int key;
    } rows[] = {
        { "\033[1~", KEY_HOME },  { "\033[7~", KEY_HOME },   { "\033[H", KEY_HOME },
        { "\033OH", KEY_HOME },   { "\033[4~", KEY_END },    { "\033[8~", KEY_END },
        { "\033[F", KEY_END },    { "\033OF", KEY_END },     { "\033[3~", KEY_DC },
        { "\033[5~", KEY_PPAGE }, { "\033[6~", KEY_NPAGE },  { "\033[A", KEY_UP },
        { "\033OA", KEY_UP },     { "\033[B", KEY_DOWN },    { "\033OB", KEY_DOWN },
        { "\033[C", KEY_RIGHT },  { "\033OC", KEY_RIGHT },   { "\033[D", KEY_LEFT },
        { "\033OD", KEY_LEFT },   { "\033[11~", KEY_F(1) },  { "\033[12~", KEY_F(2) },
        { "\033[13~", KEY_F(3) }, { "\033[14~", KEY_F(4) },  { "\033[15~", KEY_F(5) },
        { "\033[17~", KEY_F(6) }, { "\033[18~", KEY_F(7) },  { "\033[19~", KEY_F(8) },
        { "\033[20~", KEY_F(9) }, { "\033[21~", KEY_F(10) }, { "\033OP", KEY_F(1) },
        { "\033OQ", KEY_F(2) },   { "\033OR", KEY_F(3) },    { "\033OS", KEY_F(4) },
        { "\033OT", KEY_F(5) },   { "\033OU", KEY_F(6) },    { "\033OV", KEY_F(7) },
        { "\033OW", KEY_F(8) },   { "\033OX", KEY_F(9) },    { "\033OY", KEY_F(10) },
        { "\033[[A", KEY_F(1) },  { "\033[[B", KEY_F(2) },   { "\033[[C", KEY_F(3) },
        { "\033[[D", KEY_F(4) },  { "\033[[E", KEY_F(5) },
    };
    for (size_t i = 0; i < COUNT(rows); i++) define_key(rows[i].sequence, rows[i].key);
}

err_t viz_run(const struct viz_options *options)
{
    err_t err = terminal_check();
    if (err == ERR_OK) err = check_size(); /* check the size before curses changes the screen */
    if (err != ERR_OK) return err;
    use_locale();
    terminal_save(&saved);
    stderr_buffer_open();
    terminal_catch_suspend();
    SCREEN *screen = newterm(NULL, stdout, stdin);
    if (screen == NULL) {
        terminal_release_suspend();
        stderr_buffer_close();
        return err_set(ERR_INPUT, "terminal type '%s' is not supported (try TERM=xterm)",
                       getenv("TERM"));
    }
    catch_signals(); /* newterm installs its own signal handlers, so replace them afterwards */
    if (COLS < VIEW_COLUMNS_MIN || LINES < VIEW_ROWS_MIN) err = too_small(COLS, LINES);
    cbreak();
    noecho();
    nonl();
    curs_set(0);
    keypad(stdscr, TRUE);
    define_keys();
    nodelay(stdscr, TRUE);
    set_escdelay(25);
    mousemask(BUTTON1_PRESSED | BUTTON4_PRESSED | BUTTON5_PRESSED, NULL);
    mouseinterval(0);
    typeahead(-1); /* disable the typeahead check that curses makes while drawing */
    /* Call endwin once before the first frame. Until then, ncurses 6.4 writes after each cursor
     * movement, about 30 times per frame instead of once, and each write wakes up the terminal. The
     * first frame returns to curses mode. */
    endwin();
    if (err == ERR_OK) run_scene(options);

    /* Don't also call terminal_restore: leaving the alternate screen twice would move the
     * cursor. */
    terminal_leave();
    delscreen(screen);
    terminal_release_suspend();
    restore_signals();
    stderr_buffer_close();
    return err;
}

static void redact_frame(const struct recording *recording, struct model *model, struct view *view)
{
    struct redaction *redaction = redaction_new(recording);
    redact_model(redaction, model);
    redact_explanation(redaction, &view->playback.explanation);

    /* the result of an edit may quote the command */
    char message[4 * MESSAGE_MAX];
    text_encode(view->message, message, sizeof(message));
    if (view->editor != NULL) redact_text(redaction, message);
    text_decode(message, view->message, MESSAGE_MAX);
    redaction_free(redaction);
}

/* Draw one frame as it would look after pressing dump->keys. */
static void dump_scene(const struct viz_options *options, const struct viz_dump *dump,
                       WINDOW *frame, FILE *file)
{
    struct scene scene = { 0 };
    struct view *view = xcalloc(1, sizeof(*view));
    struct theme theme = theme_choose(VIZ_MONO, options->ascii);
    open_scene(&scene, options);
    /* An SVG drawing reads the color numbers from the palette, so no color pairs are needed.
     * Text also depends on the colors: only 256 colors have half blocks and thin outlines. */
    bool has_colors = options->scheme == VIZ_DARK || options->scheme == VIZ_LIGHT;
    bool is_exported = has_colors && !dump->svg && scene.live == NULL;
    if (dump->svg || is_exported)
        theme = (struct theme){ .scheme = VIZ_256, .ascii = options->ascii };
    view_init(view, scene.live != NULL ? scene.live : scene.past, theme);
    if (scene.live == NULL) open_replay(view, &scene, options);
    if (scene.live == NULL) show_verdict(view, scene.recording);
    view->is_exported = is_exported;
    view->is_text = !dump->svg && !has_colors;
    view->rows = dump->rows;
    view->columns = dump->columns;
    read_cluster(&scene, view);
    if (dump->view != NULL) view_show_pane(view, pane_named(dump->view));
    for (const char *key = dump->keys; key != NULL && *key != '\0'; key++) {
        keys_handle(view, current_model(&scene, view), false, (wint_t)(unsigned char)*key);
        edit_run(view, &scene, options, (struct edit_waiter){ 0 });
    }

    struct model *model = current_model(&scene, view);
    if (dump->svg || scene.live == NULL) redact_frame(scene.recording, model, view);
    paint_frame(frame, model, view, NULL);
    if (dump->svg) frame_svg(frame, file);
    else frame_write(frame, file);
    free(view);
    close_scene(&scene);
}

err_t viz_dump(const struct viz_options *options, const struct viz_dump *dump, FILE *file)
{
    struct offscreen offscreen;
    use_locale();
    err_t err = offscreen_open(&offscreen, dump->rows, dump->columns);
    if (err != ERR_OK) return err;
    dump_scene(options, dump, offscreen.window, file);
    offscreen_close(&offscreen);
    return ERR_OK;
}

/* ctl/play.c - `ringside play`: open a recording in the dashboard. */
#include "ctl/client/dashboard.h"
#include "ctl/options/shared_options.h"
#include "ctl/runner/recorder.h"
#include "ctl/save/saved_plan.h"
#include "ctl/subcommands.h"
#include "viz/view/past.h"

#include <stdio.h>

struct play {
    struct dashboard_options dashboard;
    const char *path, *at, *plan_path;
    struct export_options exports;
};

static err_t load_recording(struct play *play)
{
    bool is_truncated;
    if (play->path == NULL) return err_set(ERR_INPUT, "usage: ringside play FILE");
    struct recording **recording = &play->dashboard.replay;
    err_t err = past_load(play->path, recording, &is_truncated);
    if (err != ERR_OK) return err;
    play->dashboard.replay_path = play->path;
    play->dashboard.start_position = past_initial_position(*recording);
    if (play->at != NULL)
        err = past_parse(*recording, play->at, &play->dashboard.start_position,
                         &play->dashboard.start_ns);
    if (is_truncated && err == ERR_OK)
        fprintf(stderr, "ringside play: %s: the file is truncated; showing what is left\n",
                play->path);
    if (err == ERR_OK) recorder_warn_if_incomplete(*recording);
    return err;
}

static err_t write_plan(const struct play *play)
{
    struct saved_plan saved;
    err_t err = saved_plan_write(play->dashboard.replay, NULL, play->plan_path, &saved);
    for (size_t i = 0; err == ERR_OK && i < saved.caveat_count; i++)
        fprintf(stderr, "note: %s\n", saved.caveats[i]);
    return err;
}

/* Write the recording to other files instead of opening the dashboard. */
static int write_exports(struct play *play)
{
    struct recording *recording = play->dashboard.replay;
    struct chart *chart;
    err_t err = export_open_chart(&play->exports, recording_get_header(recording), &chart);
    if (err == ERR_OK && chart != NULL) {
        chart_recording(chart, recording);
        err = chart_close(chart);
    }
    if (err == ERR_OK) err = export_write(&play->exports, &recording, 1);
    if (err == ERR_OK && play->plan_path != NULL) err = write_plan(play);
    recording_free(recording);
    return err == ERR_OK ? EXIT_OK : subcommand_fail("play");
}

static int show(struct play *play)
{
    err_t err = load_recording(play);
    bool has_exports = export_option_name(&play->exports) != NULL || play->plan_path != NULL;
    if (err == ERR_OK && has_exports) return write_exports(play);

    int code =
        err == ERR_OK ? dashboard_run(&play->dashboard) : subcommand_fail(play->dashboard.command);
    if (play->dashboard.replay != NULL) recording_free(play->dashboard.replay);
    return code;
}

int play_recording(const struct dashboard_options *options, const char *path)
{
    return show(&(struct play){ .dashboard = *options, .path = path });
}

static const struct option_row option_rows[] = {
    { .heading = "Position" },
    { "at", 'a', "WHEN",
      "start at an event number, at a time such as 1.5s or 00:01.500, or at `end` (default: at "
      "the failure, or at the end if there was none)",
      .brief = "start at an event number, or a time such as 1.5s", SETS_TEXT(play, at) },
    { .heading = "Output" },
    { "plan", 0, "FILE", "write a plan that repeats the run to FILE; - is standard output",
      .brief = "write a plan that repeats the run",
      SETS_OUTPUT(play, plan_path, SAVED_PLAN_SIGNATURE) },
    { INCLUDES(play, exports, export_options, export_option_rows) },
    { .heading = "Dashboard" },
    { INCLUDES(play, dashboard, dashboard_options, dashboard_option_rows) },
    { .heading = "Single frame" },
    { INCLUDES(play, dashboard, dashboard_options, dashboard_dump_option_rows) },
    { 0 },
};

const struct syntax play_syntax = {
    "FILE",
    "Open a recording in the dashboard. Space plays the recording, + and - change the speed, and ? "
    "shows all keys.\v"
    "To save a recording, press R in the dashboard, or use the --record option of up, run and sim. "
    "A plan that fails also leaves a recording. FILE can be from any version since 1.0, and have "
    "up to 64 GiB.",
    1,
    2,
    .examples = { "ringside play run.rec --at 1.5s", "ringside play run.rec --html run.html",
                  "ringside play run.rec --dump cluster" },
    .options = option_rows,
    .offer = OFFER_FILES,
    .reads = FILE_RECORDING,
};

int play_main(int argc, char **argv)
{
    struct play play = { .dashboard = dashboard_defaults("play") };
    int first = options_parse(&play_syntax, &play, argc, argv);
    if (first < 0) return EXIT_INPUT;
    err_t err = dashboard_parse_view(&play.dashboard, argc - first, argv + first, &play.path);
    if (err == ERR_OK) err = export_options_check(&play.exports);
    return err == ERR_OK ? show(&play) : subcommand_fail("play");
}

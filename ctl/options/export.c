/* ctl/options/export.c - chooses what the exported files show and writes them. */
#include "ctl/options/export.h"

#include "viz/export/cast.h"
#include "viz/export/phase_report.h"
#include "viz/export/web/web_page.h"

#include <stdio.h>

/* Maximum number of rows in an SVG diagram. At 18 pixels per row, a longer one is hard to read. */
enum { DRAWING_ROWS = 500 };
/* The limit if the user has chosen a range. Many viewers cannot draw more than 32,767 pixels. */
enum { RANGE_ROWS = 1750 };

const char *export_option_name(const struct export_options *options)
{
    if (options->lanes != NULL) return "--lanes";
    if (options->html != NULL) return "--html";
    if (options->phases != NULL) return "--phases";
    return options->cast != NULL ? "--cast" : NULL;
}

static struct selection selection_from(const struct export_options *options)
{
    uint64_t to_ns = options->to_ns != 0 ? options->to_ns : TIME_NEVER;
    return (struct selection){ options->from_ns, to_ns, DETAIL_ALL };
}

/* Tell the user which events were left out of a file. */
static void report_omissions(const char *path, const struct export_options *options,
                             const struct selection *selection)
{
    if (selection->to_ns != selection_from(options).to_ns)
        fprintf(stderr, "ringside: %s ends at %.3fs; to see the rest, add --from %.3fs\n", path,
                (double)selection->to_ns / 1e9, (double)selection->to_ns / 1e9);
    if (selection->detail != DETAIL_ALL)
        fprintf(
            stderr,
            "ringside: %s leaves out %s, because there are too many events; to see all of them, "
            "choose a shorter time range with --from and --to\n",
            path, selection_omitted(selection));
}

err_t export_open_chart(const struct export_options *options, const struct recording_header *header,
                        struct chart **chart)
{
    struct selection selection = selection_from(options);
    *chart = NULL;
    if (options->lanes == NULL || chart_is_drawing(options->lanes, options->format)) return ERR_OK;
    return chart_open(options->lanes, options->format, header, &selection, chart);
}

static err_t write_drawing(const struct export_options *options, const struct recording *recording)
{
    struct selection selection = selection_from(options);
    struct chart *chart;
    bool has_range = options->from_ns != 0 || options->to_ns != 0;
    selection_fit(&selection, recording, has_range ? RANGE_ROWS : DRAWING_ROWS, 1);
    err_t err = chart_open(options->lanes, options->format, recording_get_header(recording),
                           &selection, &chart);
    if (err != ERR_OK) return err;
    chart_recording(chart, recording);
    report_omissions(options->lanes, options, &selection);
    return chart_close(chart);
}

/* Write recordings with web_page_write or cast_write. */
static err_t write_frames(const struct export_options *options, const char *path,
                          struct recording *const *recordings, size_t count,
                          err_t (*write)(const char *path, struct recording *const *recordings,
                                         size_t count, struct selection *selection))
{
    struct selection selection = selection_from(options);
    err_t err = write(path, recordings, count, &selection);
    if (err == ERR_OK) report_omissions(path, options, &selection);
    return err;
}

err_t export_write(const struct export_options *options, struct recording *const *recordings,
                   size_t count)
{
    struct selection selection = selection_from(options);
    struct trace_event first = { 0 }, last = { 0 };
    err_t err = ERR_OK;
    if (export_option_name(options) == NULL) return ERR_OK;
    recording_event(recordings[0], recording_first(recordings[0]), &first);
    for (size_t i = 0; i < count; i++) {
        struct trace_event end = { 0 };
        recording_event(recordings[i], recording_end(recordings[i]) - 1, &end);
        if (end.time_ns > last.time_ns) last = end;
    }
    if (selection.from_ns > last.time_ns || selection.to_ns < first.time_ns)
        return err_set(ERR_INPUT,
                       "--from and --to are outside the run, which lasted from %.3fs to %.3fs",
                       (double)first.time_ns / 1e9, (double)last.time_ns / 1e9);
    if (options->lanes != NULL && chart_is_drawing(options->lanes, options->format))
        err = write_drawing(options, recordings[0]);
    if (err == ERR_OK && options->html != NULL)
        err = write_frames(options, options->html, recordings, count, web_page_write);
    if (err == ERR_OK && options->cast != NULL)
        err = write_frames(options, options->cast, recordings, count, cast_write);
    if (err == ERR_OK && options->phases != NULL)
        err = phase_report_write(options->phases, recordings[0], &selection);
    return err;
}

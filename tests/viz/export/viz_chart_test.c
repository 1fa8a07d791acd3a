/* tests/viz/export/viz_chart_test.c - space-time diagrams in all formats: they are complete, keep
 * the causal order, have a limited size, and can be drawn from any trace events. Also tests time
 * ranges, and asciicasts. */
#include <jansson.h>
#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "base/rng.h"
#include "ctl/runner/recorder.h"
#include "tests/harness/cmocka.h"
#include "tests/harness/files.h"
#include "tests/harness/group.h"
#include "tests/harness/run_text.h"
#include "tests/harness/sandbox.h"
#include "tests/harness/sizes.h"
#include "tests/harness/wording.h"
#include "viz/export/frames.h"
#include "viz/paint/paint.h"

enum { PEERS = 5 };
static struct recorder kept; /* a recording of a simulated cluster, which all tests use */

static void keep(void *context, const struct trace_event *event)
{
    recorder_add_event(context, event);
}

static int simulate(void **state)
{
    UNUSED(state);
    static const char text[] = "cluster 5 seed 3\n"
                               "at 0s load put 50/s\n"
                               "at 1s drop 10% delay 1ms..5ms dup 10% corrupt 2% on all\n"
                               "at 2s kill leader\n"
                               "at 3s cut 1 > 2\n"
                               "at 4s heal\n"
                               "at 4s restart all\n"
                               "at 5s pause leader\n"
                               "at 6s resume all\n"
                               "wait leader\n";
    struct recording_header head = { .slots = PEERS, .seed = 3, .name = "a<b>&c" };
    struct run_result outcome;
    sandbox_open();
    assert_int_equal(recorder_open(&kept, &head, NULL), ERR_OK);
    struct runner_config config = { .observer.each_event = keep,
                                    .observer.each_message = keep,
                                    .observer.context = &kept };
    simulate_plan(&config, text, NULL, &outcome);
    recorder_end(&kept, NULL);
    return outcome.end != PLAN_DONE;
}

static int forget(void **state)
{
    UNUSED(state);
    recorder_close(&kept, NULL);
    return sandbox_close();
}

/* Return a diagram of the whole recording in the given format. The caller frees the string. */
static char *chart_text(const char *name)
{
    struct chart *chart;
    const char *path = sandbox_path(name);
    assert_int_equal(
        chart_open(path, NULL, recording_get_header(kept.recording), &SELECTION_ALL, &chart),
        ERR_OK);
    chart_recording(chart, kept.recording);
    assert_int_equal(chart_close(chart), ERR_OK);
    return file_read_text(path);
}

/* Count the recording's events whose kinds are between `first` and `last`. */
static uint64_t events_of(uint32_t first, uint32_t last)
{
    struct trace_event event;
    uint64_t count = 0;
    for (uint64_t position = 0; recording_event(kept.recording, position, &event); position++)
        count += event.kind >= first && event.kind <= last;
    return count;
}

static void all_formats_name_the_same_probes(void **state)
{
    UNUSED(state);
    static const char *const names[] = { "a.txt", "a.svg", "a.shiviz", "a.json" };
    for (size_t i = 0; i < COUNT(names); i++) {
        char *text = chart_text(names[i]);
        assert_contains(text, i == 1 ? "<title>probe, term " : " probe, term ");
        free(text);
    }
}

static void text_chart_contains_every_event(void **state)
{
    UNUSED(state);
    char *text = chart_text("a.txt");
    assert_int_equal(count_matches(text, "▶") + count_matches(text, "◀"),
                     events_of(TRACE_RECEIVED, TRACE_RECEIVED));
    assert_int_equal(count_matches(text, ": lost\n"), events_of(TRACE_LOST_LOSS, TRACE_LOST_LOSS));
    assert_int_equal(count_matches(text, ": the link is cut\n"),
                     events_of(TRACE_LOST_CUT, TRACE_LOST_CUT));
    assert_int_equal(count_matches(text, worded("<<BECAME_LEADER>>")),
                     events_of(TRACE_BECAME_LEADER, TRACE_BECAME_LEADER));
    assert_true(count_matches(text, ", again") > 0);
    assert_true(count_matches(text, "action: kill") == 1);
    free(text);
}

/* ---- ShiViz ---- */

/* In the ShiViz format, a host's vector clock never decreases, and it never includes an event that
 * has not happened yet. */
static void vector_clocks_are_causal(void **state)
{
    UNUSED(state);
    char *text = chart_text("a.shiviz"), *save = NULL;
    int64_t seen[PEERS + 1][PEERS + 1] = { 0 };
    uint64_t events = 0, merged = 0;
    for (char *what = strtok_r(text, "\n", &save); what != NULL;
         what = strtok_r(NULL, "\n", &save), events++) {
        char *clock = strtok_r(NULL, "\n", &save), *brace = strchr(clock, '{');
        json_error_t error;
        json_t *object = json_loads(brace, 0, &error), *number;
        const char *host;
        uint32_t self = 0;
        int64_t own = 0;
        assert_non_null(object);
        sscanf(clock, "peer-%u ", &self);
        assert_in_range(self, 0, PEERS);
        json_object_foreach (object, host, number) {
            uint32_t of = 0;
            sscanf(host, "peer-%u", &of);
            int64_t value = json_integer_value(number);
            if (of == self) own = value;
            else {
                assert_true(value >= seen[self][of]);
                /* the vector clock includes only events that have already happened */
                assert_true(value <= seen[of][of]);
                merged += value > seen[self][of];
            }
            seen[self][of] = value;
        }
        if (own != seen[self][self]) fail_msg("%s", clock);
        json_decref(object);
    }
    free(text);
    assert_true(events > 1000 && merged > 500);
}

static void shiviz_hosts_count_their_events(void **state)
{
    UNUSED(state);
    char *text = chart_text("b.shiviz"), *save = NULL, host[16], wanted[64];
    uint64_t counts[PEERS + 1] = { 0 };
    while (strtok_r(counts[0] + counts[1] == 0 ? text : NULL, "\n", &save) != NULL) {
        char *clock = strtok_r(NULL, "\n", &save);
        uint32_t self = 0;
        if (sscanf(clock, "peer-%u ", &self) == 1) snprintf(host, sizeof(host), "peer-%u", self);
        else snprintf(host, sizeof(host), "ringside");
        snprintf(wanted, sizeof(wanted), "\"%s\":%llu", host, (unsigned long long)++counts[self]);
        const char *at = strstr(clock, wanted);
        if (at == NULL || (at[strlen(wanted)] != ',' && at[strlen(wanted)] != '}'))
            fail_msg("%s lacks %s", clock, wanted);
    }
    free(text);
}

/* ---- Chrome ---- */

enum { TRACK_DEPTH = 1 };

/* The open slices on a track, starting with the outermost one. */
struct track {
    int depth;
    int64_t end_us[TRACK_DEPTH]; /* the end of each slice, or INT64_MAX if an E event will end it */
    char name[TRACK_DEPTH][64];
};

/* Check an event as readers of the Trace Event Format do: the event has all members that its phase
 * needs, slices are nested, and a flow begins and ends at a slice. chrome://tracing rounds times to
 * microseconds before it compares them. */
static void check_trace_event(const json_t *event, struct track tracks[PEERS + 1][4])
{
    const char *phase, *name = NULL;
    int peer, thread;
    double at_us = 0, duration_us = 0;
    json_error_t error;
    if (json_unpack_ex((json_t *)(uintptr_t)event, &error, 0, "{ss, ss, si, s?i, s?F, s?F}", "ph",
                       &phase, "name", &name, "pid", &peer, "tid", &thread, "ts", &at_us, "dur",
                       &duration_us) != 0)
        fail_msg("%s: %s", error.text, json_dumps(event, 0));
    assert_in_range(peer, 0, PEERS);
    assert_non_null(strchr("MBEXsfiC", phase[0]));
    if (phase[0] == 'M' || phase[0] == 'C') return;
    assert_in_range(thread, 1, 3);
    struct track *track = &tracks[peer][thread];
    int64_t start_us = llround(at_us), end_us = INT64_MAX;
    while (track->depth > 0 && track->end_us[track->depth - 1] <= start_us) track->depth--;
    if (phase[0] == 'E') {
        assert_true(track->depth > 0);
        assert_string_equal(track->name[--track->depth], name);
    }
    if (phase[0] == 's' || phase[0] == 'f') {
        assert_true(track->depth > 0);
        assert_true(json_is_integer(json_object_get(event, "id")));
        assert_non_null(json_object_get(event, "cat"));
    }
    if (phase[0] != 'B' && phase[0] != 'X') return;
    assert_in_range(track->depth, 0, TRACK_DEPTH - 1);
    if (phase[0] == 'X') end_us = llround(at_us + duration_us);
    assert_true(end_us > start_us);
    snprintf(track->name[track->depth], sizeof(track->name[0]), "%s", name);
    track->end_us[track->depth++] = end_us;
}

static void chrome_trace_is_valid(void **state)
{
    UNUSED(state);
    size_t i;
    char *text = chart_text("a.json");
    json_error_t error;
    json_t *root = json_loads(text, JSON_REJECT_DUPLICATES, &error), *event;
    if (root == NULL) fail_msg("line %d: %s", error.line, error.text);
    struct track tracks[PEERS + 1][4] = { 0 };
    uint64_t sent = events_of(TRACE_SENT, TRACE_SENT), flows = 0, ends = 0;
    /* open[id] is the time at which this flow started, or 0 */
    double *open = calloc(sent + 1, sizeof(*open));
    json_array_foreach (json_object_get(root, "traceEvents"), i, event) {
        const char *phase = json_string_value(json_object_get(event, "ph"));
        check_trace_event(event, tracks);
        if (phase[0] != 's' && phase[0] != 'f') continue;
        json_int_t id = json_integer_value(json_object_get(event, "id"));
        double at_us = json_number_value(json_object_get(event, "ts"));
        assert_in_range(id, 1, sent);
        flows += phase[0] == 's';
        ends += phase[0] == 'f';
        if (phase[0] == 'f') assert_true(open[id] > 0 && open[id] <= at_us);
        open[id] = phase[0] == 's' ? at_us : 0;
    }
    free(open);
    assert_int_equal(flows, sent);
    /* a flow has only one end, even if its message is received twice */
    assert_in_range(ends, 1, events_of(TRACE_RECEIVED, TRACE_RECEIVED));
    for (int peer = 1; peer <= PEERS; peer++) assert_int_equal(tracks[peer][1].depth, 0);
    json_decref(root);
    free(text);
}

/* ---- SVG ---- */

static void svg_has_separate_colors_for_warnings_and_candidates(void **state)
{
    UNUSED(state);
    char *text = chart_text("a.svg");
    const char *schemes[] = { text, strstr(text, "prefers-color-scheme:dark") };
    for (size_t i = 0; i < COUNT(schemes); i++)
        assert_memory_not_equal(strchr(strstr(schemes[i], "text.warn"), '#'),
                                strchr(strstr(schemes[i], "text.candidate"), '#'),
                                strlen("#rrggbb"));
    free(text);
}

/* SVG diagrams are well-formed: elements are closed in reverse order, and special characters in
 * text are escaped. */
static void svg_is_well_formed(void **state)
{
    UNUSED(state);
    char *text = chart_text("a.svg"), open[8][16];
    int depth = 0;
    for (char *at = text; (at = strchr(at, '<')) != NULL; at++) {
        char name[16] = "", *end = strchr(at, '>');
        assert_non_null(end);
        const char *word = at + (at[1] == '/' ? 2 : 1); /* sscanf would measure the whole text */
        snprintf(name, sizeof(name), "%.*s", (int)strspn(word, "abcdefghijklmnopqrstuvwxyz"), word);
        assert_true(name[0] != '\0' && (size_t)(end - at) < (depth == 2 ? 2048 : 512));
        if (at[1] == '/') assert_string_equal(open[--depth], name);
        else if (end[-1] != '/') {
            assert_in_range(depth, 0, 7);
            snprintf(open[depth++], sizeof(open[0]), "%s", name);
        }
        at = end;
    }
    assert_int_equal(depth, 0);
    assert_non_null(strstr(text, "<title>a&lt;b&gt;&amp;c</title>"));
    assert_int_equal(count_matches(text, "marker-end"), events_of(TRACE_RECEIVED, TRACE_RECEIVED));
    free(text);
}

/* ---- ranges ---- */

static void chart_can_show_a_time_range(void **state)
{
    UNUSED(state);
    struct export_options exports = { .lanes = sandbox_path("part.txt"),
                                      .from_ns = 2 * NS_PER_S,
                                      .to_ns = 5 * NS_PER_S / 2 };
    struct chart *chart;
    assert_int_equal(export_open_chart(&exports, recording_get_header(kept.recording), &chart),
                     ERR_OK);
    chart_recording(chart, kept.recording);
    assert_int_equal(chart_close(chart), ERR_OK);
    FILE *file = fopen(exports.lanes, "re");
    char line[1024];
    int lines = 0;
    assert_non_null(fgets(line, sizeof(line), file)); /* the first line has the peer numbers */
    for (; fgets(line, sizeof(line), file) != NULL; lines++) {
        double seconds = strtod(line, NULL);
        assert_true(seconds >= 2 && seconds <= 2.5);
    }
    fclose(file);
    assert_true(lines > 100);
}

/* Draw the recording up to `to_ns` as SVG, and return the height of the diagram. */
static int drawing_height(uint64_t to_ns)
{
    struct export_options exports = { .lanes = sandbox_path("part.svg"), .to_ns = to_ns };
    int width = 0, height = 0;
    assert_int_equal(export_write(&exports, &kept.recording, 1), ERR_OK);
    FILE *file = fopen(exports.lanes, "re");
    assert_int_equal(
        fscanf(file, "<svg xmlns=\"%*[^\"]\" width=\"%d\" height=\"%d\"", &width, &height), 2);
    fclose(file);
    return height;
}

static void drawing_of_a_long_run_is_short(void **state)
{
    UNUSED(state);
    assert_in_range(drawing_height(0), 1000, 10000);
    assert_in_range(drawing_height(TIME_NEVER), drawing_height(0), 32767);
    char *drawing = file_read_text(sandbox_path("part.svg"));
    assert_contains(drawing, ">not shown: ");
    free(drawing);
}

/* ---- asciicast ---- */

/* A simple terminal. It understands only what the asciicasts contain: text,
 * colors and cursor positions. */
struct screen {
    int y, x;
    char text[FRAME_ROWS][FRAME_COLUMNS][4]; /* a character in UTF-8 */
};

static void screen_write(struct screen *screen, const char *text)
{
    for (int length; *text != '\0'; text += length) {
        char final;
        if (sscanf(text, "\033[%*[?0-9;]%c%n", &final, &length) == 1) {
            if (final == 'H') sscanf(text, "\033[%d;%dH", &screen->y, &screen->x);
            continue;
        }
        for (length = 1; (text[length] & 0xc0) == 0x80;) length++;
        if (*text < ' ' && length == 1) continue;
        assert_true(screen->x <= FRAME_COLUMNS && screen->y <= FRAME_ROWS && length <= 3);
        snprintf(screen->text[screen->y - 1][screen->x++ - 1], 4, "%.*s", length, text);
    }
}

static char last_frame[FRAME_ROWS * (FRAME_COLUMNS * 3 + 1) + 1];
static uint64_t marks;

static void keep_frame(void *context, const struct export_frame *frame)
{
    UNUSED(context);
    FILE *file = fmemopen(last_frame, sizeof(last_frame), "w");
    frame_write(frame->window, file);
    fclose(file);
    marks += frame->mark != FRAME_MARK_NONE;
}

static void asciicast_contains_all_frames_and_markers(void **state)
{
    UNUSED(state);
    static struct screen screen;
    struct selection selection = SELECTION_ALL;
    struct export_options exports = { .cast = sandbox_path("a.cast") };
    assert_int_equal(frames_paint(kept.recording, &selection, true, keep_frame, NULL), ERR_OK);
    assert_int_equal(export_write(&exports, &kept.recording, 1), ERR_OK);
    FILE *file = fopen(exports.cast, "re");
    json_t *head = json_loadf(file, JSON_DISABLE_EOF_CHECK, NULL), *event;
    assert_int_equal(json_integer_value(json_object_get(head, "version")), 2);
    json_decref(head);
    double last_s = 0;
    for (; (event = json_loadf(file, JSON_DISABLE_EOF_CHECK, NULL)) != NULL; json_decref(event)) {
        const char *kind, *text;
        double at_s;
        assert_int_equal(json_unpack(event, "[F, s, s!]", &at_s, &kind, &text), 0);
        assert_true(at_s >= last_s);
        last_s = at_s;
        if (kind[0] == 'o') screen_write(&screen, text);
        else marks--;
    }
    fclose(file);
    assert_int_equal(marks, 0);
    const char *wanted = last_frame;
    for (int y = 0; y < FRAME_ROWS; y++, wanted = strchr(wanted, '\n') + 1) {
        char row[FRAME_COLUMNS * 3 + 1] = "";
        for (int x = 0; x < FRAME_COLUMNS; x++) strcat(row, screen.text[y][x]);
        size_t length = strcspn(wanted, "\n");
        assert_memory_equal(row, wanted, length);
        assert_int_equal(strspn(row + length, " "), strlen(row + length));
    }
}

/* ---- random events ---- */

static void random_events_make_a_valid_chart(void **state)
{
    UNUSED(state);
    static const char *const names[] = { "r.txt", "r.svg", "r.shiviz", "r.json" };
    for (size_t i = 0; i < COUNT(names); i++)
        for (uint32_t peers = 1; peers <= PEER_MAX; peers += 31) {
            struct recording_header head = { .slots = peers, .name = "any" };
            struct chart *chart;
            struct rng rng;
            rng_seed(&rng, i, peers, 0);
            assert_int_equal(
                chart_open(sandbox_path(names[i]), NULL, &head, &SELECTION_ALL, &chart), ERR_OK);
            for (int n = 0; n < 20000; n++) {
                struct trace_event event;
                for (size_t word = 0; word < sizeof(event) / sizeof(uint64_t); word++)
                    ((uint64_t *)(void *)&event)[word] =
                        rng_chance(&rng, PPM / 2) ? rng_range(&rng, 0, 70) : rng_next(&rng);
                event.kind = (uint16_t)rng_range(&rng, 0, TRACE_KIND_COUNT + 3);
                event.self = (uint8_t)rng_range(&rng, 0, peers + 1);
                event.other = (uint8_t)rng_range(&rng, 0, peers + 1);
                chart_event(chart, &event);
            }
            assert_int_equal(chart_close(chart), ERR_OK);
        }
}

static void invalid_options_cause_one_line_of_error(void **state)
{
    UNUSED(state);
    struct recording_header head = { .slots = 3 };
    struct chart *chart;
    assert_int_equal(chart_open("x", "gif", &head, &SELECTION_ALL, &chart), ERR_INPUT);
    assert_string_equal(err_context(),
                        "unknown format 'gif' for --lanes (expected text, svg, shiviz or chrome)");
    assert_int_equal(chart_open("/nowhere/x", NULL, &head, &SELECTION_ALL, &chart), ERR_INPUT);
    assert_int_equal(chart_open("/dev/full", "text", &head, &SELECTION_ALL, &chart), ERR_OK);
    chart_recording(chart, kept.recording);
    assert_int_equal(chart_close(chart), ERR_SYSTEM);
    assert_string_equal(err_context(), "--lanes /dev/full: No space left on device");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(text_chart_contains_every_event),
        cmocka_unit_test(all_formats_name_the_same_probes),
        cmocka_unit_test(vector_clocks_are_causal),
        cmocka_unit_test(shiviz_hosts_count_their_events),
        cmocka_unit_test(chrome_trace_is_valid),
        cmocka_unit_test(svg_has_separate_colors_for_warnings_and_candidates),
        cmocka_unit_test(svg_is_well_formed),
        cmocka_unit_test(chart_can_show_a_time_range),
        cmocka_unit_test(drawing_of_a_long_run_is_short),
        cmocka_unit_test(asciicast_contains_all_frames_and_markers),
        cmocka_unit_test(random_events_make_a_valid_chart),
        cmocka_unit_test(invalid_options_cause_one_line_of_error),
    };
    GROUP_TESTS(tests);

    TESTS_IN(LONG_RUN, "random_events_make_a_valid_chart");
    TESTS_IN(MEDIUM_RUN, "*");
    return group_run_with("viz_chart", simulate, forget);
}

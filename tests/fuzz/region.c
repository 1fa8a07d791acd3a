/* tests/fuzz/region.c - fills the pages of a region with random values. The dashboard must still
 * draw a frame of any size, and the status request must get a reply. */
#include "cluster/live/control/status_json.h"
#include "replay/model/entries.h"
#include "tests/fuzz/fake_cluster.h"
#include "tests/fuzz/fuzz.h"
#include "viz/input/keys.h"
#include "viz/model/live.h"
#include "viz/paint/paint.h"
#include "viz/view/lesson_strip.h"

#include <stdlib.h>

enum { ROWS_MAX = 60, COLUMNS_MAX = 200, POKES_MAX = 32 };

static void poke(struct fuzz_input *input, const struct region *region)
{
    size_t length;
    uint8_t what = input_byte(input);
    uint32_t id = 1 + what % FAKE_PEERS, other = 1 + id % FAKE_PEERS;
    uint32_t slot = input_byte(input) % HELD_SLOTS;
    uint16_t offset = input_short(input);
    const uint8_t *bytes = input_bytes(input, &length);
    struct ring ring = region_ring(region, id, other);
    struct trace *trace = region_trace(region, id);
#define LATCH(part, words) fake_cluster_poke(part, latch_bytes(words), offset, bytes, length)
    switch (what / FAKE_PEERS % 11) {
    case 0: LATCH(region_status_page(region, id), STATUS_PAGE_WORDS); break;
    case 1: LATCH(region_preview_page(region, id), PREVIEW_PAGE_WORDS); break;
    case 2: LATCH(region_held_message(region, id, slot), HELD_MESSAGE_WORDS); break;
    case 3: LATCH(region_process_page(region, id), PROCESS_PAGE_WORDS); break;
    case 4: LATCH(region_link_rule(region, id, other), LINK_RULE_WORDS); break;
    case 5: LATCH(region_clock(region), CLOCK_WORDS); break;
    case 6: LATCH(region_cluster_page(region), CLUSTER_PAGE_WORDS); break;
    case 7:
        fake_cluster_poke(region_link_counts(region, id, other), sizeof(struct link_counts), offset,
                          bytes, length);
        break;
    case 8: fake_cluster_poke(ring.producer, sizeof(*ring.producer), offset, bytes, length); break;
    /* corrupt the start of a trace: its last event number and its first events */
    case 9:
        fake_cluster_poke(trace, sizeof(*trace) / TRACE_EVENTS * 16, offset, bytes, length);
        break;
    case 10: LATCH(region_lesson_page(region), LESSON_PAGE_WORDS); break;
    }
#undef LATCH
}

/* Return a window on a terminal whose output is discarded. Create it only once, because ncurses is
 * slow to initialize. */
static WINDOW *open_frame(void)
{
    static WINDOW *frame;
    if (frame != NULL) return frame;
    FILE *nowhere = fopen("/dev/null", "r+e");
    CHECK(nowhere != NULL);
    CHECK(newterm("dumb", nowhere, nowhere) != NULL);
    frame = newpad(ROWS_MAX, COLUMNS_MAX);
    CHECK(frame != NULL);
    return frame;
}

static void draw_frame(struct fuzz_input *input, const struct region *region, uint64_t now_ns)
{
    WINDOW *frame = open_frame();
    struct live_model *reader = live_model_new(region);
    struct model *model = reader->model;
    struct view *view = calloc(1, sizeof(*view));
    model->texts = calloc(1, sizeof(*model->texts));
    CHECK(view != NULL);
    CHECK(model->texts != NULL);
    uint8_t flags = input_byte(input);
    live_model_read(reader, now_ns);
    live_model_read(reader, now_ns + NS_PER_S);
    view_init(view, model, (struct theme){ .scheme = VIZ_MONO, .ascii = flags & 1 });
    view->rows = flags & 8 ? VIEW_ROWS_FULL : ROWS_MAX;
    view->columns = flags & 16 ? VIEW_COLUMNS_FULL : COLUMNS_MAX;
    wresize(frame, view->rows, view->columns);
    strip_update(view, model);
    view->pane = (enum pane)(flags / 2 % PANE_COUNT);
    view->selected = 1 + input_byte(input) % FAKE_PEERS;
    input_take(input, &view->entry, sizeof(view->entry));
    view->scroll_offset = input_byte(input);
    view->link_to = (uint8_t)(input_byte(input) % (FAKE_PEERS + 1));
    if (view->link_to == view->selected) view->link_to = 0;
    paint_frame(frame, model, view, NULL);
    free(view);
    free(model->texts);
    live_model_free(reader);
}

void fuzz_region(const uint8_t *bytes, size_t length)
{
    struct fuzz_input input = { bytes, length };
    struct supervisor *supervisor = fake_cluster_open();
    uint8_t pokes = input_byte(&input) % POKES_MAX;
    for (uint8_t i = 0; i < pokes; i++) poke(&input, supervisor->cluster->region);
    draw_frame(&input, supervisor->cluster->region, 5 * NS_PER_S);
    json_t *status = status_json(supervisor);
    char *text = json_dumps(status, JSON_COMPACT);
    CHECK(text != NULL);
    free(text);
    json_decref(status);
}

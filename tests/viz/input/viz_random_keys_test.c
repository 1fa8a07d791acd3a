/* tests/viz/input/viz_random_keys_test.c - up to a million random keys with random clicks, replies,
 * screen sizes and status pages. */
#include <stdlib.h>
#include <string.h>

#include "base/rng.h"
#include "replay/model/entries.h"
#include "tests/harness/cmocka.h"
#include "tests/harness/sizes.h"
#include "tests/harness/viz/frames.h"
#include "tests/harness/viz/scenes.h"

static void scramble_texts(struct model *model, struct rng *rng)
{
    struct preview_page page;
    uint8_t *bytes = (uint8_t *)&page;
    for (size_t i = 0; i < sizeof(page); i++) bytes[i] = (uint8_t)rng_next(rng);
    for (uint32_t i = 0; i < PREVIEW_ENTRIES; i++) /* map some entries to visible indexes */
        if (rng_chance(rng, PPM / 2)) page.entries[i].index %= model->cluster.log_end + 1;
    entries_add_page(model->texts, (uint32_t)rng_range(rng, 1, model->cluster.slots), &page);
}

static void scramble(struct model *model, struct rng *rng)
{
    struct model_peer *peer = &model->cluster.peer[rng_range(rng, 1, model->cluster.slots)];
    uint64_t *words = (uint64_t *)&peer->page;
    for (int i = 0; i < 40; i++) {
        uint64_t value = rng_next(rng);
        words[rng_range(rng, 0, STATUS_PAGE_WORDS - 1)] =
            rng_chance(rng, PPM / 10) ? UINT64_MAX : value >> (value % 64);
    }
    /* clamp this number as replay/record/reader.c does */
    peer->page.term_run_count = MIN_OF(peer->page.term_run_count, TERM_RUNS_MAX);
    peer->process = (struct process_page){
        .pid = rng_next(rng), .alive = rng_next(rng) & 1, .paused = rng_next(rng) & 1, .starts = 1
    };
    peer->age_ns = rng_next(rng);
    peer->published = rng_chance(rng, PPM / 10 * 9);
    struct model_link *link = &model->cluster.link[rng_range(rng, 1, 63)][rng_range(rng, 1, 63)];
    link->rule = (struct link_rule){ rng_next(rng),   rng_next(rng), (uint32_t)rng_next(rng), 7, 8,
                                     .reorder_ppm = 9 };
    link->queued_bytes = link->dropped = link->held = rng_next(rng);
    model->cluster.time_ns = rng_next(rng);
    struct trace_event one = { model->cluster.time_ns,
                               (uint16_t)rng_next(rng),
                               (uint8_t)rng_next(rng),
                               (uint8_t)rng_next(rng),
                               0,
                               rng_next(rng),
                               rng_next(rng),
                               1,
                               2,
                               3 };
    one.kind = rng_chance(rng, PPM / 2) ? one.kind : one.kind % TRACE_KIND_COUNT;
    model_event(model, &one, &model->cluster, 0);
    state_derive(&model->cluster);
}

/* Accept some commands and refuse others. */
static bool accept_some(void *context, const char *line, char *answer, size_t size)
{
    snprintf(answer, size, "refused:\n%s \xff", line);
    return rng_chance(context, PPM / 2);
}

static bool reply_some(void *context, struct command_reply *reply)
{
    *reply = (struct command_reply){ .operation = "put a b on 1", .text = "an answer" };
    reply->outcome = rng_chance(context, PPM / 2) ? COMMAND_DONE : COMMAND_FAILED;
    return rng_chance(context, PPM / 2);
}

static void random_keys_cause_no_crash(void **state)
{
    enum { FRAME_EVERY = 64 };
    static const int named[] = { KEY_UP,    KEY_DOWN,   KEY_LEFT,  KEY_RIGHT,     KEY_HOME,
                                 KEY_END,   KEY_NPAGE,  KEY_PPAGE, KEY_BACKSPACE, KEY_DC,
                                 KEY_ENTER, KEY_RESIZE, KEY_BTAB,  KEY_F(2),      KEY_F(3),
                                 KEY_F(4),  KEY_F(5),   KEY_F(6),  KEY_F(7),      KEY_F(8),
                                 KEY_F(9),  KEY_F(10),  KEY_F(11), KEY_F(12) };
    UNUSED(state);
    static struct hits hits;
    struct rng rng;
    struct viz_options options = { .send = accept_some, .receive = reply_some, .context = &rng };
    rng_seed(&rng, 7, 1, 1);
    struct model *model = scene_many();
    struct view *view = new_view(model, false);
    int rows = 24, columns = 80;
    for (int i = 0; i < SHORT_OR_LONG(30000, 1000000); i++) {
        bool function = rng_chance(&rng, PPM / 5);
        wint_t key = function
                         ? (wint_t)named[rng_range(&rng, 0, COUNT(named) - 1)]
                         : (wint_t)rng_range(&rng, 0, rng_chance(&rng, PPM / 50) ? 0x10ffff : 127);
        model->now_ns += rng_range(&rng, 0, NS_PER_S);
        keys_handle(view, model, function, key);
        if (rng_chance(&rng, PPM / 1000))
            snprintf(view->outgoing, sizeof(view->outgoing), "put a b on 1");
        if (view->outgoing[0] != '\0') commands_send(view, model, &options);
        commands_show_replies(view, model, &options);
        writes_update(&view->writes, model);
        const struct hit *hit =
            hits_find(&hits, (int)rng_range(&rng, 0, 70), (int)rng_range(&rng, 0, 220));
        if (hit != NULL && rng_chance(&rng, PPM / 20))
            mouse_click(view, model, hit, rng_chance(&rng, PPM / 2));
        view->quit = false;
        assert_in_range(view->selected, 1, model->cluster.slots);
        if (rng_chance(&rng, PPM / 200)) { /* resize the screen, including to very small sizes */
            rows = (int)rng_range(&rng, 1, 70);
            columns = (int)rng_range(&rng, 1, rng_chance(&rng, PPM / 8) ? 900 : 220);
        }
        if (rng_chance(&rng, PPM / 2000)) { /* switch to a different cluster */
            model->cluster.slots = (uint32_t)rng_range(&rng, 1, PEER_MAX);
            view->selected = MIN_OF(view->selected, model->cluster.slots);
            state_derive(&model->cluster); /* the old leader may no longer exist */
            view->link_to = 0;
            view->marked &= peers_up_to(model->cluster.slots);
        }
        if (rng_chance(&rng, PPM / 20)) scramble(model, &rng);
        if (rng_chance(&rng, PPM / 200)) scramble_texts(model, &rng);
        if (i % FRAME_EVERY != 0) continue;
        WINDOW *window = newpad(rows, columns);
        view->theme.scheme = (enum viz_scheme)rng_range(&rng, VIZ_AUTO, VIZ_MONO);
        view->theme.ascii = rng_chance(&rng, PPM / 2);
        paint_frame(window, model, view, &hits);
        delwin(window);
    }
    free(view);
    free(model);
}

int main(void)
{
    const struct CMUnitTest tests[] = { cmocka_unit_test(random_keys_cause_no_crash) };
    frames_open();
    int failed = cmocka_run_group_tests(tests, NULL, NULL);
    frames_close();
    return failed;
}

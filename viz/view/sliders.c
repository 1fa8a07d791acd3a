/* viz/view/sliders.c - defines the values of each slider, and the commands that set them. */
#include "viz/view/sliders.h"

#include "base/text.h"
#include "replay/model/summary/summary.h"

#include <curses.h>
#include <stdio.h>
#include <string.h>

struct slider_step {
    const char *word;
    /* the value in ppm or ns; for clock skew, the difference from the true rate in ppm */
    int64_t value;
};
#define PERCENT(word, percent) { word, (percent) * (int64_t)(PPM / 100) }
#define TIME(word, us) { word, (us) * (int64_t)NS_PER_US }
static const struct slider_step PERCENTS[] = { PERCENT("0%", 0),   PERCENT("1%", 1),
                                               PERCENT("2%", 2),   PERCENT("5%", 5),
                                               PERCENT("10%", 10), PERCENT("20%", 20),
                                               PERCENT("35%", 35), PERCENT("50%", 50),
                                               PERCENT("75%", 75), PERCENT("100%", 100) };
static const struct slider_step TIMES[] = {
    TIME("0", 0),          TIME("1ms", 1000),     TIME("2ms", 2000),   TIME("5ms", 5000),
    TIME("10ms", 10000),   TIME("20ms", 20000),   TIME("50ms", 50000), TIME("100ms", 100000),
    TIME("200ms", 200000), TIME("500ms", 500000), TIME("1s", 1000000)
};
static const struct slider_step SKEWS[] = { PERCENT("-50%", -50), PERCENT("-20%", -20),
                                            PERCENT("-10%", -10), PERCENT("-5%", -5),
                                            PERCENT("+0%", 0),    PERCENT("+5%", 5),
                                            PERCENT("+10%", 10),  PERCENT("+20%", 20),
                                            PERCENT("+50%", 50),  PERCENT("+100%", 100) };

static const struct {
    const char *verb, *title;
    const struct slider_step *steps;
    uint32_t count;
    bool is_on_links; /* true if the fault applies to links, false if it applies to peers */
} sliders[SLIDER_COUNT] = {
#define SLIDER_ROW(name, verb, title, links, steps) { verb, title, steps, COUNT(steps), links },
    SLIDER_LIST(SLIDER_ROW)
#undef SLIDER_ROW
};

const char *slider_title(enum slider slider)
{
    return sliders[slider].title;
}

uint32_t slider_steps(enum slider slider)
{
    return sliders[slider].count;
}

const char *slider_value_text(enum slider slider, uint32_t step)
{
    return sliders[slider].steps[MIN_OF(step, sliders[slider].count - 1)].word;
}

uint32_t slider_zero(enum slider slider)
{
    uint32_t step = 0;
    while (sliders[slider].steps[step].value != 0) step++;
    return step;
}

static bool is_target_link(const struct view *view, uint32_t from, uint32_t to)
{
    if (view->link_to != 0) return from == view->selected && to == view->link_to;
    return view->marked == 0 || peer_in(view->marked, from) || peer_in(view->marked, to);
}

static int64_t link_value(enum slider slider, const struct link_rule *rule)
{
    switch (slider) {
    case SLIDER_LOSS: return rule->loss_ppm;
    case SLIDER_DELAY: return (int64_t)MIN_OF(rule->delay_max_ns, TIME_NEVER / 4);
    case SLIDER_DUP: return rule->dup_ppm;
    case SLIDER_REORDER: return rule->reorder_ppm;
    case SLIDER_CORRUPT: return rule->corrupt_ppm;
    case SLIDER_SLOW_DISK:
    case SLIDER_SKEW:
    case SLIDER_COUNT: break;
    }
    return 0;
}

static int64_t peer_value(enum slider slider, const struct model_peer *peer)
{
    if (slider == SLIDER_SKEW) return state_skew_ppm(peer);
    return (int64_t)MIN_OF(peer->control_page.slow_disk_ns, TIME_NEVER / 4);
}

static uint64_t distance(int64_t a, int64_t b)
{
    return a > b ? (uint64_t)a - (uint64_t)b : (uint64_t)b - (uint64_t)a;
}

/* The most severe fault among a slider's targets. */
struct largest_fault {
    int64_t value;
    uint32_t targets, faulty; /* number of targets, and of those that have the fault */
    bool faults_differ;       /* the faulty targets have different values */
    uint32_t from, to;        /* the target with that fault; `to` is 0 for a peer */
};

static void add_target(struct largest_fault *largest, int64_t value, uint32_t from, uint32_t to)
{
    largest->targets++;
    if (value != 0) largest->faults_differ |= largest->faulty++ > 0 && value != largest->value;
    if (distance(value, 0) <= distance(largest->value, 0)) return;
    largest->value = value;
    largest->from = from;
    largest->to = to;
}

static struct largest_fault find_largest(enum slider slider, const struct model *model,
                                         const struct view *view)
{
    struct largest_fault largest = { 0 };
    for (uint32_t from = 1; from <= model->cluster.slots; from++) {
        if (!sliders[slider].is_on_links && peer_in(view_targets(view), from))
            add_target(&largest, peer_value(slider, &model->cluster.peer[from]), from, 0);
        for (uint32_t to = 1; sliders[slider].is_on_links && to <= model->cluster.slots; to++)
            if (from != to && is_target_link(view, from, to))
                add_target(&largest, link_value(slider, &model->cluster.link[from][to].rule), from,
                           to);
    }
    return largest;
}

static bool is_partial(const struct largest_fault *largest)
{
    return largest->faulty > 0 && largest->faulty < largest->targets;
}

bool slider_scope(enum slider slider, const struct model *model, const struct view *view,
                  char text[32])
{
    struct largest_fault largest = find_largest(slider, model, view);
    const char *word = largest.faults_differ ? "worst on" : "only";
    if (largest.faulty != 1 && !largest.faults_differ)
        snprintf(text, 32, "only %u %s", largest.faulty, largest.to != 0 ? "links" : "peers");
    else if (largest.to != 0) snprintf(text, 32, "%s %u > %u", word, largest.from, largest.to);
    else snprintf(text, 32, "%s peer %u", word, largest.from);
    return is_partial(&largest) || largest.faults_differ;
}

static void print_value(enum slider slider, int64_t value, char *text, size_t size)
{
    if (sliders[slider].steps == TIMES) time_print((uint64_t)value, text, size);
    else
        snprintf(text, size, slider == SLIDER_SKEW ? "%+.3g%%" : "%.3g%%",
                 (double)value * 100 / PPM);
}

bool slider_describe_others(enum slider slider, const struct model *model, const struct view *view,
                            struct out *out)
{
    struct largest_fault largest = { 0 };
    peer_set peers = 0;
    char value[32];
    for (uint32_t id = 1; id <= model->cluster.slots && !sliders[slider].is_on_links; id++) {
        int64_t fault = peer_value(slider, &model->cluster.peer[id]);
        if (fault == 0 || peer_in(view_targets(view), id)) continue;
        peers |= peer_bit(id);
        add_target(&largest, fault, id, 0);
    }
    if (peers == 0) return false;
    print_value(slider, largest.value, value, sizeof(value));
    out_add(out, "%s%s on ", largest.faults_differ ? "~" : "", value);
    summary_list_peers(out, peers);
    return true;
}

void slider_current_text(enum slider slider, const struct model *model, const struct view *view,
                         char text[32])
{
    struct largest_fault largest = find_largest(slider, model, view);
    text[0] = '~';
    print_value(slider, largest.value, text + largest.faults_differ, 31);
}

uint32_t slider_step(enum slider slider, const struct model *model, const struct view *view,
                     bool *exact)
{
    struct largest_fault largest = find_largest(slider, model, view);
    uint32_t nearest = 0;
    for (uint32_t i = 1; i < sliders[slider].count; i++)
        if (distance(sliders[slider].steps[i].value, largest.value) <
            distance(sliders[slider].steps[nearest].value, largest.value))
            nearest = i;
    *exact = !largest.faults_differ && !is_partial(&largest) &&
             sliders[slider].steps[nearest].value == largest.value;
    return nearest;
}

/* Write the targets of a slider, either in command syntax or as text for the user. */
static void out_targets(struct out *out, enum slider slider, const struct view *view,
                        bool for_display)
{
    bool on_links = sliders[slider].is_on_links;
    if (on_links && view->link_to != 0) out_add(out, "%u > %u", view->selected, view->link_to);
    else if (on_links && view->marked == 0) out_add(out, for_display ? "all links" : "all");
    else {
        out_add(out, "%s", !for_display ? "" : on_links ? "links of " : "peer ");
        out_peers(out, view_targets(view));
    }
}

void slider_target(enum slider slider, const struct view *view, char *text, size_t size)
{
    struct out out = { .text = text, .size = size };
    out_targets(&out, slider, view, true);
}

/* Create the command that sets a slider to `step`. */
static void slider_line(enum slider slider, uint32_t step, const struct view *view, char *line,
                        size_t size)
{
    struct out out = { .text = line, .size = size };
    out_add(&out, "%s %s on ", sliders[slider].verb, slider_value_text(slider, step));
    out_targets(&out, slider, view, false);
}

void sliders_set(struct view *view, uint32_t slider, uint32_t step)
{
    if (slider >= SLIDER_COUNT || step >= sliders[slider].count) return;
    view->slider = slider;
    slider_line((enum slider)slider, step, view, view->outgoing, sizeof(view->outgoing));
}

void sliders_move(struct view *view, const struct model *model, int rows)
{
    UNUSED(model);
    int slider = (int)view->slider + rows;
    view->slider = (uint32_t)MIN_OF(MAX_OF(slider, 0), SLIDER_COUNT - 1);
}

void sliders_change(struct view *view, const struct model *model, bool more)
{
    bool exact;
    uint32_t step = slider_step((enum slider)view->slider, model, view, &exact);
    if (more) step = MIN_OF(step + 1, sliders[view->slider].count - 1);
    else step -= step > 0;
    sliders_set(view, view->slider, step);
}

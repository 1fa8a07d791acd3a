/* fault/random/situation.c - counts the runs that reach each situation, and reports the counts. */
#include "fault/random/situation.h"

#include "base/events/state_member.h"
#include "base/tap_output.h"
#include "fault/random/plan_traits.h"

#include <jansson.h>
#include <string.h>

#define SITUATION_ROW(name, word, needs, text) [REACHED_##name] = { word, text, needs },
static const struct {
    const char *name, *text;
    uint64_t needs;
} rows[SITUATION_END] = { SITUATION_LIST(SITUATION_ROW) };

static const situation_set ALL = ((situation_set)1 << SITUATION_END) - (1 << SITUATION_FIRST);

const char *situation_name(enum situation situation)
{
    return rows[situation].name;
}

const char *situation_text(enum situation situation)
{
    return rows[situation].text;
}

static situation_set situations_with(const struct node_traits *traits, uint64_t assumed)
{
    if (traits == NULL) return ALL;
    if (traits->is_polled) return 0;

    uint64_t present = plan_traits_of(traits) | assumed;
    situation_set applicable = 0;
    for (uint32_t i = SITUATION_FIRST; i < SITUATION_END; i++)
        if ((rows[i].needs & ~present) == 0) applicable |= situation_bit(i);
    return applicable;
}

situation_set situations_of(const struct node_traits *traits)
{
    /* only a node that declares `pre_vote` has to report `timeout_now` */
    const state_set shows_cause = STATE_BIT(PRE_VOTE) | STATE_BIT(TIMEOUT_NOW);
    situation_set applicable = situations_with(traits, 0);
    if (traits == NULL || (traits->members & shows_cause) != 0) return applicable;

    return applicable &
           ~(situation_bit(REACHED_TIMEOUT_NOW) | situation_bit(REACHED_OVERTAKEN_TIMEOUT_NOW));
}

/* A written plan may do what the other traits keep random plans from doing. */
struct reach reach_of(situation_set seen, const struct node_traits *traits)
{
    const uint64_t evidence = ROLES | VOTES | LOGS | INSTALLS | TRANSFERS;
    return (struct reach){ seen & situations_with(traits, ~evidence), situations_of(traits) };
}

/* ---- sums ---- */

void reach_tally_add(struct reach_tally *tally, struct reach reach)
{
    tally->applicable |= reach.applicable | reach.reached;
    for (uint32_t i = SITUATION_FIRST; i < SITUATION_END; i++)
        tally->runs[i] += (reach.reached & situation_bit(i)) != 0;
}

void reach_tally_merge(struct reach_tally *sum, const struct reach_tally *part)
{
    sum->applicable |= part->applicable;
    for (uint32_t i = SITUATION_FIRST; i < SITUATION_END; i++) sum->runs[i] += part->runs[i];
}

static situation_set never_reached(const struct reach_tally *tally)
{
    situation_set never = tally->applicable;
    for (uint32_t i = SITUATION_FIRST; i < SITUATION_END; i++)
        if (tally->runs[i] > 0) never &= ~situation_bit(i);
    return never;
}

/* Remove the first situation from a set that is not empty, and return its name. */
static const char *take_name(situation_set *set)
{
    const char *name = rows[__builtin_ctzll(*set)].name;
    *set &= *set - 1;
    return name;
}

/* ---- text ---- */

static void print_names(struct tap *tap, const char *key, situation_set set)
{
    struct tap list = tap_yaml_list(tap, key, (size_t)__builtin_popcountll(set));
    while (set != 0) tap_yaml_item(&list, take_name(&set));
}

void reach_tally_print(const struct reach_tally *tally, struct tap *tap)
{
    situation_set never = never_reached(tally);
    if (tally->applicable == 0) return;

    if (never != tally->applicable) {
        struct tap reached = tap_yaml_nest(tap, "reached");
        for (uint32_t i = SITUATION_FIRST; i < SITUATION_END; i++)
            if (tally->runs[i] > 0) tap_yaml_number(&reached, rows[i].name, tally->runs[i]);
    }
    print_names(tap, "never_reached", never);
    print_names(tap, "not_applicable", ALL & ~tally->applicable);
}

/* ---- JSON ---- */

static json_t *pack_names(situation_set set)
{
    json_t *names = json_array();
    while (set != 0) json_array_append_new(names, json_string(take_name(&set)));
    return names;
}

void reach_tally_to_json(const struct reach_tally *tally, json_t *object)
{
    json_t *reached = json_object();
    for (uint32_t i = SITUATION_FIRST; i < SITUATION_END; i++)
        if (tally->runs[i] > 0)
            json_object_set_new(reached, rows[i].name, json_integer((json_int_t)tally->runs[i]));

    json_object_set_new(object, "reached", reached);
    json_object_set_new(object, "never_reached", pack_names(never_reached(tally)));
    json_object_set_new(object, "not_applicable", pack_names(ALL & ~tally->applicable));
}

static bool lists(const json_t *names, const char *name)
{
    for (size_t i = 0; i < json_array_size(names); i++) {
        const char *listed = json_string_value(json_array_get(names, i));
        if (listed != NULL && strcmp(listed, name) == 0) return true;
    }
    return false;
}

struct reach_tally reach_tally_from_json(const json_t *object)
{
    struct reach_tally tally = { 0 };
    const json_t *reached = json_object_get(object, "reached");
    const json_t *never = json_object_get(object, "never_reached");

    for (uint32_t i = SITUATION_FIRST; i < SITUATION_END; i++) {
        json_int_t runs = json_integer_value(json_object_get(reached, rows[i].name));
        tally.runs[i] = (uint64_t)MAX_OF(runs, 0);
        if (runs > 0 || lists(never, rows[i].name)) tally.applicable |= situation_bit(i);
    }
    return tally;
}

/* ctl/runner/steps_output.c - adds the heading, and names the members of the JSON. */
#include "ctl/runner/steps_output.h"

#include "base/json_text.h"
#include "base/raft/raft_types.h"

#define HEADING "the last steps that led here:"
enum { STEPS_WIDTH = 72 }; /* a terminal indents a listing by seven columns */

void steps_print(const struct last_steps *steps, struct tap *tap)
{
    if (steps->count == 0) return;

    char text[LAST_STEPS_TEXT_BYTES] = "";
    last_steps_print(&(struct out){ text, sizeof(text), 0 }, steps, STEPS_WIDTH);
    tap_listing(tap, steps->values);
    tap_comment(tap, HEADING);
    tap_listing(tap, text);
}

void steps_print_plain(const struct last_steps *steps, FILE *file)
{
    char text[LAST_STEPS_TEXT_BYTES] = "";
    last_steps_print(&(struct out){ text, sizeof(text), 0 }, steps, STEPS_WIDTH);
    if (steps->count > 0) fprintf(file, "%s" HEADING "\n%s", steps->values, text);
}

static void set_text(json_t *object, const char *key, const char *text)
{
    if (text[0] != '\0') json_object_set_new(object, key, json_any_text(text));
}

static json_t *value_json(const struct step_change *change, uint64_t value)
{
    if (change->kind == CHANGED_ROLE) return json_string(role_name((uint32_t)value));
    if (change->kind == CHANGED_VOTE && value == PEER_NONE) return json_null();
    return json_integer((json_int_t)value);
}

static void set_count(json_t *object, const char *key, uint64_t count)
{
    if (count != 0) json_object_set_new(object, key, json_integer((json_int_t)count));
}

static void set_place(json_t *object, const struct step_place *place)
{
    set_text(object, "function", place->function);
    set_text(object, "line", place->line);
    set_text(object, "caller", place->caller);
    if (place->times > 1) set_count(object, "times", place->times);

    const struct step_rpc *rpc = &place->rpc;
    if (rpc->peer != PEER_NONE)
        json_object_set_new(object, "rpc",
                            json_pack("{so,si,sb}", "method", json_any_text(rpc->method), "peer",
                                      rpc->peer, "is_reply", rpc->is_reply));
}

static json_t *change_json(const struct step_change *change)
{
    json_t *object = json_pack("{ss}", "of", step_change_words[change->kind]);
    bool has_values = change->from != 0 || change->to != 0;
    bool has_old_value = change->kind != CHANGED_FIRST_MATCH_INDEX && change->kind != CHANGED_CALL;
    bool hides_from = change->is_inferred && change->kind == CHANGED_ROLE && change->to == LEADER;
    bool hides_to = change->is_inferred && !hides_from;
    if (has_values && has_old_value && !hides_from)
        json_object_set_new(object, "from", value_json(change, change->from));
    if (has_values && !hides_to) json_object_set_new(object, "to", value_json(change, change->to));

    set_count(object, "term", change->term);
    set_count(object, "follower", change->follower);
    set_place(object, &change->place);
    return object;
}

/* Add a text to the array `key`, which is missing until it has one. */
static void append_text(json_t *object, const char *key, const char *text)
{
    if (json_object_get(object, key) == NULL) json_object_set_new(object, key, json_array());
    json_array_append_new(json_object_get(object, key), json_any_text(text));
}

static void set_lines(json_t *object, const struct last_step *step)
{
    for (uint32_t i = 0; i < step->line_count; i++) {
        enum step_line_kind kind = step->lines[i].kind;
        const char *text = last_step_line(step, i);
        if (kind != LINE_CHANGES) append_text(object, "lines", text);
        if (kind == LINE_CRASH) append_text(object, "crash", text);

        bool has_reply = json_object_get(object, "reply") != NULL;
        if (kind == LINE_REPLY && !has_reply) set_text(object, "reply", text);
    }
}

static void set_state(json_t *object, const struct step_state *state)
{
    json_t *standing = json_object();
    if ((state->members & STATE_BIT(ROLE)) != 0) set_text(standing, "role", role_name(state->role));
    if ((state->members & STATE_BIT(TERM)) != 0)
        json_object_set_new(standing, "term", json_integer((json_int_t)state->term));

    if (json_object_size(standing) > 0) json_object_set(object, "state", standing);
    json_decref(standing);
}

static json_t *step_json(const struct last_step *step)
{
    json_t *object = json_pack("{sI,si}", "time_us", (json_int_t)(step->time_ns / NS_PER_US),
                               "peer", (int)step->peer);
    set_count(object, "sender", step->sender);
    set_text(object, "input", step->input);

    json_t *changes = json_array();
    for (uint32_t i = 0; i < step->changes.count; i++)
        json_array_append_new(changes, change_json(&step->changes.items[i]));
    json_object_set_new(object, "changes", changes);
    set_count(object, "omitted_changes", step->changes.omitted);

    set_state(object, &step->state);
    set_lines(object, step);
    return object;
}

json_t *steps_to_json(const struct last_steps *steps)
{
    if (steps->count == 0) return NULL;

    json_t *array = json_array();
    for (uint32_t i = 0; i < steps->count; i++)
        json_array_append_new(array, step_json(&steps->step[i]));
    return array;
}

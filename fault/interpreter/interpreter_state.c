/* fault/interpreter/interpreter_state.c - describes the peers and the held messages, so that a
 * plan's author sees what the lines so far have done:
 *
 *   peer 1: leader, term 1, last entry 3 of term 1, commit 1
 *   peers 2 3: follower, term 1, last entry 1 of term 1, commit 1
 *   held on 1 > 2: 2 AppendEntries, InstallSnapshot
 *
 * The messages of a link are in the order in which `deliver` takes them. */
#include "fault/interpreter/interpreter_internal.h"

#include <stdlib.h>
#include <string.h>

enum { NAMES_PER_LINK = 6, LABEL_SIZE = 64 };

/* ---- peers ---- */

static void add_peers(struct out *out, const struct interpreter *run,
                      const struct expect_view *view, bool has_last_messages)
{
    struct cluster_facts *facts = xcalloc(1, sizeof(*facts));
    expect_view_get_facts(view, facts);
    facts->now_ns = run->backend->cluster_now(run->backend->state);
    facts->settings = run->plan->settings;
    if (run->backend->evidence != NULL)
        facts->evidence = run->backend->evidence(run->backend->state);

    for (uint32_t id = 1; id <= view->slots; id++) {
        struct peer_facts *peer = &facts->peer[id];
        peer->is_dead = peer_in(view->dead, id);
        peer->is_starting = peer_in(view->starting, id);
        peer->is_paused = !peer_in(view->dead | view->starting | view->live, id);
    }

    diagnosis_list_peers(out, facts, has_last_messages);
    free(facts);
}

/* ---- held messages ---- */

static void name_message(const struct waiting_message *message, char name[LABEL_SIZE])
{
    struct out out = { name, LABEL_SIZE, 0 };
    message_label_print(&out, (struct message_label){ message->rpc_kind, message->type },
                        message->summary);
}

static void add_repeated(struct out *out, size_t place, uint64_t count, const char *name)
{
    out_add(out, place == 0 ? ": " : ", ");
    if (count > 1) out_add(out, "%llu ", U(count));
    out_add(out, "%s", name);
}

/* Add a line for one link, unless it holds nothing. Equal neighbors are counted. */
static void add_link(struct out *out, const struct message_list *list, uint32_t from, uint32_t to)
{
    char last[LABEL_SIZE] = "";
    size_t names = 0;
    uint64_t repeats = 0, others = 0;

    for (size_t i = 0; i < list->count; i++) {
        const struct waiting_message *message = &list->at[i];
        if (!message->is_held || message->from != from || message->to != to) continue;

        char name[LABEL_SIZE];
        name_message(message, name);
        bool is_repeated = repeats > 0 && strcmp(name, last) == 0;
        if (others > 0 || (!is_repeated && names + 1 == NAMES_PER_LINK)) {
            others++;
            continue;
        }

        if (repeats == 0) out_add(out, "held on %u > %u", from, to);
        else if (!is_repeated) add_repeated(out, names++, repeats, last);
        repeats = is_repeated ? repeats + 1 : 1;
        memcpy(last, name, sizeof(last));
    }
    if (repeats == 0) return;

    add_repeated(out, names, repeats, last);
    if (others > 0) out_add(out, ", and %llu more", U(others));
    out_add(out, "\n");
}

static void add_held(struct out *out, const struct backend *backend, uint32_t slots)
{
    struct message_list list = { 0 };
    backend->list_messages(backend->state, &list);
    message_list_sort(&list);

    for (uint32_t from = 1; from <= slots && out->length < out->size; from++)
        for (uint32_t to = 1; to <= slots; to++) add_link(out, &list, from, to);
    if (list.hiding != 0) out_add(out, "more messages are waiting than Ringside can list\n");
    free(list.at);
}

/* ---- both ---- */

/* Replace the lines that have not fit, because half a number is a wrong one. */
static void mark_cut(char text[STATE_TEXT_SIZE])
{
    static const char mark[] = "\n...\n";
    char *end = memrchr(text, '\n', STATE_TEXT_SIZE - sizeof(mark));
    CHECK(end != NULL);
    memcpy(end, mark, sizeof(mark));
}

void interpreter_describe_state(const struct interpreter *run, bool has_last_messages,
                                char text[STATE_TEXT_SIZE])
{
    struct expect_view view;
    run->backend->observe(run->backend->state, &view);

    struct out out = { text, STATE_TEXT_SIZE, 0 };
    text[0] = '\0';
    add_peers(&out, run, &view, has_last_messages);
    if (view.holding != HOLDING_NONE) add_held(&out, run->backend, view.slots);
    if (out.length >= out.size) mark_cut(text);
}

void interpreter_comment_state(struct interpreter *run, const struct step *step)
{
    bool is_wanted = run->tap != NULL && run->tap->file != NULL && run->tap->is_verbose;
    if (!is_wanted || !run->plan->is_from_file || run->result.end != PLAN_RUNNING) return;

    char text[STATE_TEXT_SIZE];
    interpreter_describe_state(run, false, text);
    if (strcmp(text, run->shown_state) == 0) return;

    memcpy(run->shown_state, text, strlen(text) + 1);
    tap_comment(run->tap, "after line %u:", step->line);
    tap_listing(run->tap, text);
}

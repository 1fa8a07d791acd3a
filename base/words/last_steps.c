/* base/words/last_steps.c - words the changes of a step, and wraps its lines. */
#include "base/words/last_steps.h"

#include "base/raft/raft_types.h"
#include "base/wrap.h"

#include <ctype.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* ---- changes ---- */

static void add_vote(struct out *out, uint64_t vote)
{
    if (vote == PEER_NONE) out_add(out, "none");
    else out_add(out, "peer %llu", U(vote));
}

static void add_range(struct out *out, const char *one, const char *several,
                      const struct step_change *change)
{
    if (change->from == change->to) out_add(out, "%s %llu", one, U(change->from));
    else out_add(out, "%s %llu..%llu", several, U(change->from), U(change->to));
}

static void add_values(struct out *out, const char *name, const struct step_change *change)
{
    out_add(out, "%s %llu -> %llu", name, U(change->from), U(change->to));
}

static void add_entries(struct out *out, const char *verb, const struct step_change *change)
{
    out_add(out, "%s ", verb);
    add_range(out, "entry", "entries", change);
    if (change->term != 0) out_add(out, " of term %llu", U(change->term));
}

/* Word a lab's note whose effect is not known. Return false if the change has values. */
static bool add_bare_note(struct out *out, const struct step_change *change)
{
    if (change->from != 0 || change->to != 0) return false;

    bool is_log = change->kind == CHANGED_DELETION || change->kind == CHANGED_ENTRIES;
    if (is_log) out_add(out, "changes its log");
    else if (change->kind == CHANGED_ROLE) out_add(out, "changes its role");
    else if (change->kind == CHANGED_MATCH_INDEX)
        out_add(out, "sets peer %u's matchIndex", change->follower);
    else return false;
    return true;
}

static void add_inferred(struct out *out, const struct step_change *change)
{
    if (change->kind == CHANGED_ROLE)
        out_add(out, change->to == LEADER ? "becomes leader" : "stops being leader");
    else out_add(out, "has lost its vote for peer %llu", U(change->from));
}

static void add_effect(struct out *out, const struct step_change *change)
{
    if (add_bare_note(out, change)) return;
    if (change->is_inferred) {
        add_inferred(out, change);
        return;
    }

    switch (change->kind) {
    case CHANGED_TERM: add_values(out, "term", change); break;
    case CHANGED_LAST_INDEX: add_values(out, "last index", change); break;
    case CHANGED_SNAPSHOT: add_values(out, "snapshot", change); break;
    case CHANGED_COMMIT: add_values(out, "commit", change); break;
    case CHANGED_APPLIED: add_values(out, "applied", change); break;
    case CHANGED_DELETION:
        add_entries(out, change->is_late ? "has deleted" : "deletes", change);
        break;
    case CHANGED_ENTRIES:
        add_entries(out, change->is_late ? "has appended" : "appends", change);
        break;
    case CHANGED_TAIL:
        add_entries(out, "has", change);
        out_add(out, " after the snapshot");
        break;
    case CHANGED_ROLE:
        out_add(out, "%s -> %s", role_name((uint32_t)change->from),
                role_name((uint32_t)change->to));
        break;
    case CHANGED_VOTE:
        out_add(out, "vote ");
        add_vote(out, change->from);
        out_add(out, " -> ");
        add_vote(out, change->to);
        break;
    case CHANGED_MATCH_INDEX:
        out_add(out, "peer %u's ", change->follower);
        add_values(out, "matchIndex", change);
        break;
    case CHANGED_FIRST_MATCH_INDEX:
        out_add(out, "peer %u's matchIndex is %llu", change->follower, U(change->to));
        break;
    case CHANGED_COMPACTION: out_add(out, "discards the start of its log"); break;
    case CHANGED_SAVE: out_add(out, "calls Save"); break;
    case CHANGED_CALL: out_add(out, "makes a Call with term %llu", U(change->to)); break;
    case CHANGED_ACKNOWLEDGMENT: add_entries(out, "replies success=true for", change); break;
    case CHANGED_SENT_COMMANDS:
        add_range(out, "sends command", "sends commands", change);
        out_add(out, " on applyCh");
        break;
    case CHANGED_SENT_SNAPSHOT:
        out_add(out, "sends snapshot %llu on applyCh", U(change->to));
        break;
    case STEP_CHANGE_KIND_COUNT: break;
    }
}

bool step_changes_have(const struct step_changes *changes, enum step_change_kind kind)
{
    for (uint32_t i = 0; i < changes->count; i++)
        if (changes->items[i].kind == kind) return true;
    return false;
}

void last_step_add_standing(struct out *out, const struct step_state *state)
{
    bool has_role = (state->members & STATE_BIT(ROLE)) != 0;
    bool has_term = (state->members & STATE_BIT(TERM)) != 0;

    if (has_role) out_add(out, "%s%s", role_name(state->role), has_term ? " " : "");
    if (has_term) out_add(out, "in term %llu", U(state->term));
}

/* Add what has stayed of the role and the term, such as ", still follower". */
static void add_unchanged(struct out *out, const struct last_step *step)
{
    struct step_state kept = step->state;
    kept.members &= STATE_BIT(ROLE) | STATE_BIT(TERM);
    if (step_changes_have(&step->changes, CHANGED_ROLE)) kept.members &= ~STATE_BIT(ROLE);
    if (step_changes_have(&step->changes, CHANGED_TERM)) kept.members &= ~STATE_BIT(TERM);
    if (kept.members == 0 || step->changes.omitted > 0) return;

    out_add(out, kept.members == STATE_BIT(ROLE) ? ", still " : ", ");
    last_step_add_standing(out, &kept);
}

static bool is_same_rpc(const struct step_rpc *a, const struct step_rpc *b)
{
    return a->peer == b->peer && a->is_reply == b->is_reply && strcmp(a->method, b->method) == 0;
}

static void add_place(struct out *out, const struct step_place *place,
                      const struct step_place *above, bool names_rpc)
{
    bool is_same_call =
        strcmp(place->function, above->function) == 0 && strcmp(place->caller, above->caller) == 0;

    out_add(out, " in %s (%s)", place->function, place->line);
    if (place->caller[0] != '\0' && !is_same_call) out_add(out, ", from %s", place->caller);

    const struct step_rpc *rpc = &place->rpc;
    if (names_rpc && rpc->is_reply)
        out_add(out, ", after peer %u's reply to %s", rpc->peer, rpc->method);
    else if (names_rpc) out_add(out, ", for peer %u's %s", rpc->peer, rpc->method);

    if (place->times > 1) out_add(out, " (%u times)", place->times);
}

/* Add a line for each change that has a place. */
static void add_placed_changes(struct out *out, const struct last_step *step)
{
    const struct step_place *above = &(struct step_place){ 0 };
    for (uint32_t i = 0; i < step->changes.count; i++) {
        const struct step_change *change = &step->changes.items[i];
        if (change->place.line[0] == '\0') continue;

        /* the step's input, or the line above, may already name the RPC */
        const struct step_rpc *rpc = &change->place.rpc;
        bool is_named = rpc->peer == step->sender || is_same_rpc(rpc, &above->rpc);

        add_effect(out, change);
        add_place(out, &change->place, above, rpc->peer != PEER_NONE && !is_named);
        out_add(out, "\n");
        above = &change->place;
    }
}

/* Add one line for all other changes. */
static void add_other_changes(struct out *out, const struct last_step *step)
{
    size_t start = out->length;
    for (uint32_t i = 0; i < step->changes.count; i++) {
        const struct step_change *change = &step->changes.items[i];
        if (change->place.line[0] != '\0') continue;

        if (out->length > start) out_add(out, ", ");
        add_effect(out, change);
        if (change->is_late) out_add(out, " since its last report");
    }
    if (out->length == start) return;

    add_unchanged(out, step);
    out_add(out, "\n");
}

static void add_changes(struct out *out, const struct last_step *step)
{
    uint32_t omitted = step->changes.omitted;
    if (omitted > 0) out_add(out, "... %u earlier change%s\n", omitted, omitted == 1 ? "" : "s");

    add_placed_changes(out, step);
    add_other_changes(out, step);
}

/* ---- steps ---- */

enum { CHANGE_BYTES = 4 * STEP_PLACE_BYTES + 160 };
enum { CLAUSES_BYTES = STEP_TEXTS_BYTES + STEP_CHANGES_MAX * CHANGE_BYTES };

const char *last_step_line(const struct last_step *step, uint32_t number)
{
    CHECK(number < step->line_count);
    return step->texts + step->lines[number].offset;
}

/* Write the lines that follow a step's input. Each ends with a newline. */
static void list_clauses(char text[CLAUSES_BYTES], const struct last_step *step)
{
    struct out out = { text, CLAUSES_BYTES, 0 };
    text[0] = '\0';

    for (uint32_t i = 0; i < step->line_count; i++) {
        if (step->lines[i].kind == LINE_CHANGES) add_changes(&out, step);
        else out_add(&out, "%s\n", last_step_line(step, i));
    }
    CHECK(out.length < out.size);
}

/* Add `length` bytes of text from column `indent` on, and continue them further to the right. */
static void add_wrapped(struct out *out, const char *text, size_t length, size_t indent,
                        size_t width)
{
    char *line = xstrndup(text, length);
    const char *rest = line;
    for (size_t room = width - indent;; room = width - indent - 2) {
        int shown;
        const char *row = wrap_next_row(&rest, room, 0, &shown);
        out_add(out, "%.*s\n", shown, row);
        if (*rest == '\0') break;

        out_add(out, "%*s", (int)indent + 2, "");
    }
    free(line);
}

static void print_step(struct out *out, const struct last_step *step, size_t indent, size_t width)
{
    /* without an input, the first clause follows the peer's name */
    char clauses[CLAUSES_BYTES], text[STEP_INPUT_BYTES + CLAUSES_BYTES + 32];
    list_clauses(clauses, step);
    if (step->input[0] != '\0')
        snprintf(text, sizeof(text), "peer %u %s\n%s", step->peer, step->input, clauses);
    else snprintf(text, sizeof(text), "peer %u: %s", step->peer, clauses[0] ? clauses : "...\n");

    for (const char *line = text, *end; (end = strchr(line, '\n')) != NULL; line = end + 1) {
        if (line > text) out_add(out, "%*s", (int)indent, "");
        add_wrapped(out, line, (size_t)(end - line), indent, width);
    }
}

void last_steps_print(struct out *out, const struct last_steps *steps, size_t width)
{
    if (steps->count == 0) return;

    uint64_t last_s = steps->step[steps->count - 1].time_ns / NS_PER_S;
    int digits = snprintf(NULL, 0, "%llu", U(last_s));
    size_t indent = (size_t)digits + strlen(".000s ");

    for (const struct last_step *step = steps->step; step < steps->step + steps->count; step++) {
        out_add(out, "%*llu.%03llus ", digits, U(step->time_ns / NS_PER_S),
                U(step->time_ns % NS_PER_S / NS_PER_MS));
        print_step(out, step, indent, width);
    }
}

void last_step_narrate(struct out *out, const struct last_step *step)
{
    if (step->input[0] != '\0') out_add(out, "Peer %u %s.", step->peer, step->input);
    else out_add(out, "Peer %u:", step->peer);

    char text[CLAUSES_BYTES];
    list_clauses(text, step);
    for (const char *line = text, *end; (end = strchr(line, '\n')) != NULL; line = end + 1) {
        out_add(out, " %c%.*s", toupper((unsigned char)line[0]), (int)(end - line - 1), line + 1);
        if (end[-1] != '.') out_add(out, ".");
    }
}

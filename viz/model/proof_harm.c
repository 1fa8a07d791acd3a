/* viz/model/proof_harm.c - describes the failure at the end of a proof, and its harm. */
#include "viz/model/proof_harm.h"

#include "base/trace_text.h"
#include "viz/model/proof_cause.h"
#include "viz/model/proof_search.h"

#include <ctype.h>
#include <stdio.h>
#include <string.h>

void proof_add_violation(struct out *out, const char *violation, bool defines_noop)
{
    const char *colon = strstr(violation, ": "), *text = colon != NULL ? colon + 2 : violation;
    const char *history = strstr(text, "not linearizable: ");
    if (history != NULL) text = history + strlen("not linearizable: ");
    const char *key = history != NULL ? strstr(text, ": operation ") : NULL;
    if (key != NULL) text = key + strlen(": ");
    const char *append = strstr(text, " appended "), *once = strstr(text, " only once, and the ");
    if (append != NULL && once > append) { /* the whole value is too long to be useful */
        out_add(out, "a client%.*s once, but a read returns it twice", (int)(once - append),
                append);
        return;
    }
    const char *check = strstr(text, " (internal error at ");
    const char *end = check != NULL ? check : text + strlen(text);
    for (const char *at = text; at < end; at++) {
        /* a command follows its entry's term, as in "index 4 term 2 (put x 1)" */
        char command[64];
        int length = 0;
        if (sscanf(at, "term %*u (%n%63[^)])", &length, command) != 1) {
            out_add(out, "%c", *at);
            continue;
        }
        out_add(out, "%.*s", length, at);
        explanation_command(out, command);
        if (defines_noop && strcmp(command, "noop") == 0)
            out_add(out, ", an entry without a command");
        at = strchrnul(at, ')') - 1;
    }
}

bool proof_is_harm(const struct proof *proof, const char *violation)
{
    const char *name = failure_find(violation)->name;
    return proof->ignored != NULL || strcmp(name, "SM") == 0 || strcmp(name, "LZ") == 0 ||
           strstr(violation, " both lead ") != NULL;
}

static void add_answer(struct out *out, const struct trace_event *answer)
{
    char text[128];
    trace_event_text(answer, text, sizeof(text));
    const char *command = text + strlen("answers "), *end = strstr(command, " (operation ");
    out_add(out, "%.*s", end != NULL ? (int)(end - command) : 0, command);
}

/* Write a stale answer and the answer that it contradicts. Return false if the proof lacks them. */
static bool add_stale_answer(struct out *out, const struct proof *proof, const char *violation)
{
    const struct trace_event *missed = proof_missed_operation(proof, violation);
    if (missed == NULL) return false;
    const struct trace_event *stale = &proof->row[proof->count - 1].event;
    if (stale->kind != TRACE_CONFLICTING || stale == missed || stale->self == 0 ||
        missed->self == 0)
        return false;
    out_add(out, "peer %u answers ", stale->self);
    add_answer(out, stale);
    out_add(out, ". But before the client asked, peer %u had already answered ", missed->self);
    add_answer(out, missed);
    return true;
}

/* Write which command of the plan has failed, and return the reason. */
static const char *add_failed_command(struct out *out, const char *violation)
{
    int length = 0;
    sscanf(violation, "LV: line %*u: %n", &length);
    const char *command = violation + length, *end = strstr(command, ": ");
    out_add(out, "the plan fails");
    if (length == 0) return violation + strlen("LV");
    if (end == NULL) end = command + strlen(command);
    out_add(out, " at \"%.*s\"", (int)(end - command), command);
    return end;
}

void proof_explain_failure(struct out *out, const struct proof_walk *walk, const char *violation,
                           bool defines_noop)
{
    const struct failure_kind *kind = failure_find(violation);
    if (kind->is_rule && proof_is_harm(walk->proof, violation)) out_add(out, "Harm: ");
    if (strcmp(kind->name, FAILURE_LV) == 0) {
        const char *reason = add_failed_command(out, violation);
        out_add(out, "%s", reason);
    } else if (!add_stale_answer(out, walk->proof, violation))
        proof_add_violation(out, violation, defines_noop);
    out_add(out, ".");
    out->text[0] = (char)toupper((unsigned char)out->text[0]);
    proof_add_lost_write(out, walk, "The write");
    if (kind->is_rule) out_add(out, " %s is broken.", failure_rule_name(kind));
}

/* Return true if the last event of the proof commits an entry that another one has committed. */
static bool commits_again(const struct proof *proof)
{
    if (proof->count == 0 || proof->row[proof->count - 1].event.kind != TRACE_COMMITTED)
        return false;
    for (uint32_t i = 0; i + 1 < proof->count; i++)
        if (proof->row[i].event.kind == TRACE_COMMITTED &&
            proof->row[i].event.index_term == proof->row[i].event.term &&
            proof->row[i].event.index >= proof->row[proof->count - 1].event.index)
            return true;
    return false;
}

bool proof_add_risk(struct out *out, const struct proof *proof, const char *violation)
{
    if (proof_is_harm(proof, violation) || proof_risk(violation) == NULL) return false;
    if (strncmp(violation, "CQ", 2) == 0 && commits_again(proof))
        out_add(out, " No harm follows here, because the entry was already committed. In another "
                     "run, a later "
                     "leader could overwrite it.");
    else out_add(out, " %s", proof_risk(violation));
    return true;
}

void proof_add_harm(struct out *out, const struct proof_walk *walk, const char *violation,
                    bool is_later)
{
    const struct proof *proof = walk->proof;
    const struct failure_kind *kind = failure_find(violation);
    if (proof_add_lost_write(out, walk,
                             is_later ? "Later, the committed write" : "Harm: the committed write"))
        return;
    out_add(out, is_later ? " Later, " : " Harm: ");
    if (strstr(violation, " both lead ") != NULL) proof_add_violation(out, violation, false);
    else if (strcmp(kind->name, "SM") == 0 && proof->index != 0)
        out_add(out, "the peers disagree about committed entry %llu", U(proof->index));
    else if (strcmp(kind->name, "LZ") == 0) out_add(out, "a client gets a wrong answer");
    else if (strcmp(kind->name, FAILURE_LV) == 0) add_failed_command(out, violation);
    else if (strcmp(kind->name, "X1") == 0) out_add(out, "the client cannot trust an error");
    else if (strcmp(kind->name, FAILURE_CHECK) == 0)
        out_add(out, "the peer stops at an internal check");
    else out_add(out, "%s", kind->title);
    out_add(out, ".");
}

/* base/raft/change.c - describes changes and their outcomes. */
#include "base/raft/change.h"

#define OUTCOME_WORD(name, number, word, text) [number] = (word),
#define OUTCOME_TEXT(name, number, word, text) [number] = (text),

const char *const change_outcome_words[CHANGE_OUTCOME_COUNT] = { CHANGE_OUTCOME_LIST(
    OUTCOME_WORD) };

const char *change_outcome_text(uint64_t outcome)
{
    static const char *const texts[] = { CHANGE_OUTCOME_LIST(OUTCOME_TEXT) };
    return outcome < COUNT(texts) ? texts[outcome] : "?";
}

void change_print(struct out *out, const struct change_request *request)
{
    static const char *const words[CHANGE_KIND_COUNT] = {
        [CHANGE_ADD] = "add",           [CHANGE_ADD_LEARNERS] = "add", [CHANGE_PROMOTE] = "promote",
        [CHANGE_DEMOTE] = "demote",     [CHANGE_REMOVE] = "remove",    [CHANGE_VOTERS] = "voters",
        [CHANGE_TRANSFER] = "transfer",
    };

    out_add(out, "%s ", request->kind < COUNT(words) ? words[request->kind] : "?");
    out_peers(out, request->peers);
    if (request->kind == CHANGE_ADD_LEARNERS) out_add(out, " as learner");
    if (request->is_forced) out_add(out, " force");
}

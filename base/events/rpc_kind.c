/* base/events/rpc_kind.c - names the kinds of messages. */
#include "base/events/rpc_kind.h"

#include <ctype.h>
#include <string.h>

const char *const rpc_words[RPC_COUNT] = { RPC_LIST(NUMBERED_VALUE) };

/* What follows the name of an RPC, and the kinds that this names for RPC number 0. A wider name
 * comes before the narrower ones that it includes. */
static const struct suffix {
    const char *text;
    rpc_set kinds;
} suffixes[] = {
    { "", RPC_BIT(0, PART_REQUEST) },
    { "-reply", RPC_REPLIES(0) },
    { "-granted", RPC_BIT(0, PART_GRANTED) },
    { "-refused", RPC_BIT(0, PART_REFUSED) },
};

static rpc_set kinds_of(enum rpc rpc, const struct suffix *suffix)
{
    return suffix->kinds << RPC_KIND(rpc, 0);
}

uint8_t rpc_kind_of(uint32_t kind, bool granted)
{
    enum rpc_part result = granted ? PART_GRANTED : PART_REFUSED;

    switch (kind) {
    case MESSAGE_VOTE_REQUEST: return RPC_KIND(RPC_REQUEST_VOTE, PART_REQUEST);
    case MESSAGE_VOTE_REPLY: return RPC_KIND(RPC_REQUEST_VOTE, result);
    case MESSAGE_APPEND_REQUEST: return RPC_KIND(RPC_APPEND_ENTRIES, PART_REQUEST);
    case MESSAGE_APPEND_REPLY: return RPC_KIND(RPC_APPEND_ENTRIES, result);
    case MESSAGE_SNAPSHOT_REQUEST: return RPC_KIND(RPC_INSTALL_SNAPSHOT, PART_REQUEST);
    case MESSAGE_SNAPSHOT_REPLY:
        return RPC_KIND(RPC_INSTALL_SNAPSHOT, granted ? PART_GRANTED : PART_REPLY);
    case MESSAGE_PRE_VOTE_REQUEST: return RPC_KIND(RPC_PRE_VOTE, PART_REQUEST);
    case MESSAGE_PRE_VOTE_REPLY: return RPC_KIND(RPC_PRE_VOTE, result);
    case MESSAGE_TIMEOUT_NOW: return RPC_KIND(RPC_TIMEOUT_NOW, PART_REQUEST);
    case MESSAGE_READ_INDEX_REQUEST: return RPC_KIND(RPC_READ_INDEX, PART_REQUEST);
    case MESSAGE_READ_INDEX_REPLY: return RPC_KIND(RPC_READ_INDEX, PART_GRANTED);
    default: return RPC_UNRECOGNIZED;
    }
}

rpc_set rpc_set_find(const char *word, size_t length)
{
    for (enum rpc rpc = 0; rpc < RPC_COUNT; rpc++) {
        size_t stem = strlen(rpc_words[rpc]);
        if (length < stem || memcmp(word, rpc_words[rpc], stem) != 0) continue;

        for (const struct suffix *suffix = suffixes; suffix < suffixes + COUNT(suffixes);
             suffix++) {
            bool has_same_length = length - stem == strlen(suffix->text);
            if (has_same_length && memcmp(word + stem, suffix->text, length - stem) == 0)
                return kinds_of(rpc, suffix);
        }
    }
    return 0;
}

bool message_kinds_is_empty(const struct message_kinds *kinds)
{
    return kinds->rpcs == 0 && kinds->type[0] == '\0';
}

bool message_kinds_match(const struct message_kinds *kinds, struct message_label label)
{
    if (kinds->type[0] != '\0') return strncmp(kinds->type, label.type, MESSAGE_TYPE_SIZE - 1) == 0;
    return label.rpc_kind < RPC_UNRECOGNIZED && (kinds->rpcs >> label.rpc_kind & 1) != 0;
}

bool kinds_list_matches(const struct kinds_list *list, struct message_label label)
{
    for (uint32_t i = 0; i < list->count; i++)
        if (message_kinds_match(&list->at[i], label)) return true;
    return false;
}

void message_kinds_print(struct out *out, const struct message_kinds *kinds)
{
    char type[MESSAGE_TYPE_SIZE] = "";
    memcpy(type, kinds->type, sizeof(type) - 1);
    text_make_printable(type);
    out_add(out, "%s", type);

    rpc_set left = kinds->rpcs;
    for (enum rpc rpc = 0; rpc < RPC_COUNT; rpc++) {
        for (const struct suffix *suffix = suffixes; suffix < suffixes + COUNT(suffixes);
             suffix++) {
            rpc_set named = kinds_of(rpc, suffix);
            if ((left & named) != named) continue;

            out_add(out, "%s%s%s", left != kinds->rpcs ? "+" : "", rpc_words[rpc], suffix->text);
            left &= ~named;
        }
    }
}

void rpc_kind_print(struct out *out, uint8_t rpc_kind)
{
    static const char *const parts[PART_COUNT] = { "", "-granted", "-refused", "-reply" };
    CHECK(rpc_kind < RPC_UNRECOGNIZED);
    out_add(out, "%s%s", rpc_words[rpc_kind / PART_COUNT], parts[rpc_kind % PART_COUNT]);
}

/* Return true if the type begins with the word in another spelling, such as `request_vote`. */
static bool respells(const char *type, const char *word)
{
    for (; *type != '\0' && *word != '\0'; type++) {
        if (!isalpha((unsigned char)*type)) continue;
        if (tolower((unsigned char)*type) != tolower((unsigned char)*word++)) return false;
    }
    return *word == '\0';
}

void message_label_print(struct out *out, struct message_label label, const char *summary)
{
    if (label.rpc_kind >= RPC_UNRECOGNIZED) {
        out_characters(out, label.type, MESSAGE_TYPE_SIZE - 1);
        return;
    }

    rpc_kind_print(out, label.rpc_kind);
    bool needs_type =
        summary[0] == '\0' && !respells(label.type, rpc_words[label.rpc_kind / PART_COUNT]);
    const char *remark = needs_type ? label.type : summary;
    if (remark[0] == '\0') return;

    out_add(out, " (");
    out_characters(out, remark, strlen(remark));
    out_add(out, ")");
}

/* host/node/rpc_fields.c - looks for the fields of RequestVote and AppendEntries. */
#include "host/node/rpc_fields.h"

#include <ctype.h>
#include <string.h>

enum { NAME_SIZE = 64 };

enum field {
    PRE_VOTE,
    VOTE_GRANTED,
    GRANTED,
    SUCCESS,
    ENTRIES,
    PREV_INDEX,
    PREV_TERM,
    LEADER_COMMIT,
    LAST_INDEX,
    LAST_TERM,
    FIELD_COUNT
};
static const char *const field_letters[FIELD_COUNT] = {
    "prevote",      "votegranted", "granted",      "success",      "entries",
    "prevlogindex", "prevlogterm", "leadercommit", "lastlogindex", "lastlogterm"
};

/* Copy the letters of a name in lower case, and return `letters`. */
static const char *letters_of(const char *name, char letters[NAME_SIZE])
{
    size_t length = 0;
    for (; *name != '\0' && length + 1 < NAME_SIZE; name++)
        if (isalpha((unsigned char)*name)) letters[length++] = (char)tolower((unsigned char)*name);
    letters[length] = '\0';
    return letters;
}

/* For each field, find the first member whose name has its letters. */
static void find_fields(json_t *body, const json_t *fields[FIELD_COUNT])
{
    const char *name;
    json_t *value;
    json_object_foreach (body, name, value) {
        char letters[NAME_SIZE];
        letters_of(name, letters);
        for (enum field field = 0; field < FIELD_COUNT; field++) {
            const char *wanted = field_letters[field];
            bool is_match = letters[0] == wanted[0] && strcmp(letters, wanted) == 0;
            if (is_match && fields[field] == NULL) fields[field] = value;
        }
    }
}

static bool read_number(const json_t *member, uint64_t *number)
{
    *number = (uint64_t)json_integer_value(member);
    return json_is_integer(member) && json_integer_value(member) >= 0;
}

static bool read_result(const json_t *member, struct node_rpc *rpc)
{
    rpc->granted = json_is_true(member);
    return json_is_boolean(member);
}

static bool read_append_request(const json_t *const fields[FIELD_COUNT], struct node_rpc *rpc)
{
    const json_t *entries = fields[ENTRIES];
    rpc->count = json_array_size(entries);
    return (json_is_array(entries) || json_is_null(entries)) &&
           read_number(fields[PREV_INDEX], &rpc->prev.index) &&
           read_number(fields[PREV_TERM], &rpc->prev.term) &&
           read_number(fields[LEADER_COMMIT], &rpc->commit_index);
}

static enum message_kind read_rpc(json_t *body, const char *type, struct node_rpc *rpc)
{
    const json_t *fields[FIELD_COUNT] = { 0 };
    find_fields(body, fields);

    /* a pre-vote has the fields of a vote, but is not one [T §9.6] */
    if (strstr(type, "prevote") != NULL || json_is_true(fields[PRE_VOTE]) ||
        strstr(type, "snapshot") != NULL || json_integer_value(json_object_get(body, "term")) < 1)
        return MESSAGE_NODE;
    /* check for replies first, because some of them also describe the sender's log */
    if (read_result(fields[VOTE_GRANTED], rpc) ||
        (strstr(type, "vote") != NULL && read_result(fields[GRANTED], rpc)))
        return MESSAGE_VOTE_REPLY;
    if (read_result(fields[SUCCESS], rpc))
        return strstr(type, "append") != NULL ? MESSAGE_APPEND_REPLY : MESSAGE_NODE;
    if (read_append_request(fields, rpc)) return MESSAGE_APPEND_REQUEST;
    if (strstr(type, "append") == NULL && read_number(fields[LAST_INDEX], &rpc->prev.index) &&
        read_number(fields[LAST_TERM], &rpc->prev.term))
        return MESSAGE_VOTE_REQUEST;
    return MESSAGE_NODE;
}

struct node_rpc rpc_fields_read(json_t *body)
{
    const char *type = json_string_value(json_object_get(body, "type"));
    char letters[NAME_SIZE];
    struct node_rpc rpc = { 0 };
    rpc.kind = read_rpc(body, letters_of(type, letters), &rpc);
    if (rpc.kind != MESSAGE_NODE) return rpc;
    uint64_t words[2];
    message_type_pack(type, words);
    return (struct node_rpc){ .kind = MESSAGE_NODE,
                              .granted = json_object_get(body, "in_reply_to") != NULL,
                              .prev = { .index = words[0], .term = words[1] } };
}

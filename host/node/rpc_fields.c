/* host/node/rpc_fields.c - looks for the fields of RequestVote and AppendEntries. */
#include "host/node/rpc_fields.h"

#include <ctype.h>
#include <fnmatch.h>
#include <stdlib.h>
#include <string.h>
#include <xxhash.h>

enum { NAME_SIZE = 64 };

/* Copy the letters of a name in lower case, and return `letters`. */
static const char *letters_of(const char *name, char letters[NAME_SIZE])
{
    size_t length = 0;
    for (; *name != '\0' && length + 1 < NAME_SIZE; name++)
        if (isalpha((unsigned char)*name)) letters[length++] = (char)tolower((unsigned char)*name);
    letters[length] = '\0';
    return letters;
}

/* ---- the meanings of names ---- */

#define SENDER_NAMES "@(src|source|from|origin|sender|leader|candidate|voter|node)?(id)"

enum field : uint8_t {
    FIELD_TERM,
    FIELD_PREV_INDEX,
    FIELD_PREV_TERM,
    FIELD_LAST_INDEX,
    FIELD_LAST_TERM,
    FIELD_COMMIT,
    FIELD_ENTRIES,
    FIELD_GRANTED,
    FIELD_SUCCESS,
    FIELD_MATCH,
    FIELD_ID,
    FIELD_REPLY_TO,
    FIELD_TYPE,
    FIELD_PRE_VOTE,
    FIELD_SNAPSHOT,
    FIELD_SENDER,
    FIELD_HARMLESS,
    FIELD_UNKNOWN
};

struct meaning {
    enum field field;
    bool excludes_entry_term; /* the member is certainly not the term of an entry */
};

static struct meaning match_name(const char *name)
{
    static const char no_entry_term[] =
        "@(type|term|msgid|inreplyto|ringside@(kind|summary)|*index)";
    static const char *const patterns[FIELD_UNKNOWN] = {
        [FIELD_TERM] = "@(?(?)term|currentterm)",
        [FIELD_PREV_INDEX] = "@(prev?(ious)?(log)@(index|idx)|?(?)prefixlen?(gth))",
        [FIELD_PREV_TERM] = "@(prev?(ious)?(log)term|?(?)prefixterm)",
        [FIELD_LAST_INDEX] = "@(last?(log)@(index|idx)|?(?)loglength)",
        [FIELD_LAST_TERM] = "@(?(?)last?(log)term|?(?)logterm)",
        [FIELD_COMMIT] = "@(?(leader)commit?(index)|?(?)commitlength)",
        [FIELD_ENTRIES] = "@(?(log)entries|?(?)suffix)",
        [FIELD_GRANTED] = "?(?)?(vote)granted",
        [FIELD_SUCCESS] = "?(?)success",
        [FIELD_MATCH] = "@(match?(ed)?(index)|?(?)ack)",
        [FIELD_ID] = "msgid",
        [FIELD_REPLY_TO] = "inreplyto",
        [FIELD_TYPE] = "type",
        [FIELD_PRE_VOTE] = "?(is)prevote",
        [FIELD_SNAPSHOT] = "*@(snapshot|lastincluded)*",
        [FIELD_SENDER] = SENDER_NAMES,
        [FIELD_HARMLESS] = "@(ringside*|@(dest|to|recipient|follower|?)?(id))",
    };

    char letters[NAME_SIZE];
    letters_of(name, letters);
    enum field field = 0;
    while (field < FIELD_UNKNOWN && fnmatch(patterns[field], letters, FNM_EXTMATCH) != 0) field++;
    return (struct meaning){ field, fnmatch(no_entry_term, letters, FNM_EXTMATCH) == 0 };
}

/* The patterns would cost more than the rest of a message, so remember their results. */
static struct meaning meaning_of(const char *name)
{
    static struct known_name {
        uint64_t hash;
        struct meaning meaning;
    } known[1024];

    uint64_t hash = XXH3_64bits(name, strlen(name));
    struct known_name *entry = &known[hash % COUNT(known)];
    if (entry->hash != hash) *entry = (struct known_name){ hash, match_name(name) };
    return entry->meaning;
}

static enum field field_of(const char *name)
{
    return meaning_of(name).field;
}

/* ---- the RPC ---- */

/* Return the member whose name has these letters, or NULL. */
static const json_t *find_member(json_t *body, const char *wanted)
{
    char letters[NAME_SIZE];
    for (void *at = json_object_iter(body); at != NULL; at = json_object_iter_next(body, at))
        if (strcmp(letters_of(json_object_iter_key(at), letters), wanted) == 0)
            return json_object_iter_value(at);
    return NULL;
}

static bool read_number(json_t *body, const char *letters, uint64_t *number)
{
    const json_t *member = find_member(body, letters);
    *number = (uint64_t)json_integer_value(member);
    return json_is_integer(member) && json_integer_value(member) >= 0;
}

const char *rpc_fields_type(const json_t *body)
{
    const char *type = json_string_value(json_object_get(body, "type"));
    return type != NULL ? type : "message";
}

uint64_t rpc_fields_term(json_t *body)
{
    const json_t *term = json_object_get(body, "term"); /* the search is slower */
    if (term == NULL) term = find_member(body, "term");
    return (uint64_t)MAX_OF(json_integer_value(term), 0);
}

const json_t *rpc_fields_entries(json_t *body)
{
    return find_member(body, "entries");
}

static bool read_result(json_t *body, const char *letters, struct node_rpc *rpc)
{
    const json_t *member = find_member(body, letters);
    rpc->granted = json_is_true(member);
    return json_is_boolean(member);
}

static bool read_append_request(json_t *body, struct node_rpc *rpc)
{
    const json_t *entries = rpc_fields_entries(body);
    rpc->count = (uint32_t)json_array_size(entries);
    if (!json_is_array(entries) && !json_is_null(entries)) return false;

    return read_number(body, "prevlogindex", &rpc->prev.index) &&
           read_number(body, "prevlogterm", &rpc->prev.term) &&
           read_number(body, "leadercommit", &rpc->commit_index);
}

static bool is_pre_vote(json_t *body, const char *type)
{
    return strstr(type, "prevote") != NULL || json_is_true(find_member(body, "prevote"));
}

static bool read_vote_reply(json_t *body, const char *type, struct node_rpc *rpc)
{
    return read_result(body, "votegranted", rpc) ||
           (strstr(type, "vote") != NULL && read_result(body, "granted", rpc));
}

/* Return the number in a name such as "n3", or -1 if the value is no such name. */
static int64_t node_named(const json_t *value)
{
    const char *name = json_string_value(value);
    if (name == NULL || name[0] != 'n') return -1;

    size_t digits = strspn(name + 1, "0123456789");
    return digits > 0 && name[1 + digits] == '\0' ? strtoll(name + 1, NULL, 10) : -1;
}

/* Return true if `value` could be a term up to `newest`, or contain one, as encoded bytes can. */
static bool may_hold_term(const json_t *value, json_int_t newest)
{
    if (json_is_integer(value))
        return json_integer_value(value) >= 1 && json_integer_value(value) <= newest;

    bool is_text = json_string_length(value) > 0;
    bool is_node = node_named(value) >= 0;
    return (is_text && !is_node) || json_array_size(value) > 0 || json_object_size(value) > 0;
}

/* Return true if a member whose meaning is unknown could hold the term of an entry. */
static bool may_name_entry_term(json_t *body)
{
    if (!json_is_object(body)) return true;

    json_int_t term = (json_int_t)rpc_fields_term(body);
    for (void *at = json_object_iter(body); at != NULL; at = json_object_iter_next(body, at))
        if (may_hold_term(json_object_iter_value(at), term) &&
            !meaning_of(json_object_iter_key(at)).excludes_entry_term)
            return true;
    return false;
}

static enum message_kind read_rpc(json_t *body, const char *type, struct node_rpc *rpc)
{
    /* a pre-vote has the fields of a vote, but is not one [T §9.6] */
    rpc->is_pre_vote = is_pre_vote(body, type);
    if (rpc->is_pre_vote || strstr(type, "snapshot") != NULL || rpc_fields_term(body) == 0)
        return MESSAGE_NODE;
    /* check for replies first, because some of them also describe the sender's log */
    if (read_vote_reply(body, type, rpc)) return MESSAGE_VOTE_REPLY;
    if (read_result(body, "success", rpc))
        return strstr(type, "append") != NULL ? MESSAGE_APPEND_REPLY : MESSAGE_NODE;
    if (read_append_request(body, rpc)) return MESSAGE_APPEND_REQUEST;
    if (strstr(type, "append") == NULL && read_number(body, "lastlogindex", &rpc->prev.index) &&
        read_number(body, "lastlogterm", &rpc->prev.term))
        return MESSAGE_VOTE_REQUEST;
    return MESSAGE_NODE;
}

/* ---- names ---- */

/* Return the RPC that the letters of a type name, or RPC_COUNT. A word such as "vote" or "append"
 * alone is no name, because nodes use it both for requests and for replies. */
static enum rpc find_rpc_in_type(const char *type)
{
    static const char *const patterns[RPC_COUNT] = {
        [RPC_REQUEST_VOTE] = "*@(requestvote|voterequest|voterep|voteres)*",
        [RPC_APPEND_ENTRIES] = "*appendentr*",
        [RPC_INSTALL_SNAPSHOT] = "*installsnap*",
        [RPC_PRE_VOTE] = "*prevote*",
        [RPC_TIMEOUT_NOW] = "*timeoutnow*",
        [RPC_READ_INDEX] = "*readindex*",
    };

    enum rpc rpc = 0;
    while (rpc < RPC_COUNT && fnmatch(patterns[rpc], type, FNM_EXTMATCH) != 0) rpc++;
    return rpc;
}

static enum rpc_part find_part(json_t *body, const char *type, bool has_in_reply_to)
{
    struct node_rpc reply;
    if (read_vote_reply(body, type, &reply) || read_result(body, "success", &reply))
        return reply.granted ? PART_GRANTED : PART_REFUSED;

    bool names_reply =
        fnmatch("*@(reply|response|resp|result|res|ack|ok|done)", type, FNM_EXTMATCH) == 0;
    return has_in_reply_to || names_reply ? PART_REPLY : PART_REQUEST;
}

/* Return the kind of a message whose fields cannot all be read. */
static uint8_t find_kind_by_name(json_t *body, const char *type, const struct node_rpc *rpc)
{
    enum rpc named = rpc->is_pre_vote ? RPC_PRE_VOTE : find_rpc_in_type(type);
    bool describes_snapshot = find_member(body, "lastincludedterm") != NULL;
    if (named == RPC_COUNT && describes_snapshot) named = RPC_INSTALL_SNAPSHOT;
    if (named == RPC_COUNT) return RPC_UNRECOGNIZED;

    return RPC_KIND(named, find_part(body, type, rpc->is_reply));
}

bool rpc_fields_stated_kind(json_t *body, rpc_set *stated)
{
    const json_t *word = json_object_get(body, "ringside_kind");
    *stated = 0;
    if (word == NULL || json_is_null(word)) return true;
    if (!json_is_string(word)) return false;

    *stated = rpc_set_find(json_string_value(word), json_string_length(word));
    return *stated != 0;
}

/* A word with "-reply" names all replies, of which the last one has no result. */
static uint8_t last_kind_of(rpc_set kinds)
{
    return (uint8_t)(31 - __builtin_clz(kinds));
}

const char *rpc_fields_summary(const json_t *body)
{
    const char *summary = json_string_value(json_object_get(body, "ringside_summary"));
    return summary != NULL ? summary : "";
}

/* Keep only whole clauses, because half a number is a wrong one. */
static void copy_summary(struct node_rpc *rpc, const char *summary)
{
    size_t length = strnlen(summary, sizeof(rpc->summary));
    if (summary[length] != '\0')
        while (length > 0 && summary[length] != ',') length--;
    memcpy(rpc->summary, summary, length);
}

struct node_rpc rpc_fields_read(json_t *body, rpc_set stated)
{
    const char *type = rpc_fields_type(body);
    char letters[NAME_SIZE];
    letters_of(type, letters);

    struct node_rpc rpc = { 0 };
    enum message_kind kind = read_rpc(body, letters, &rpc);
    rpc_set apparent = RPC_ALL_PARTS(rpc_kind_of(kind, true) / PART_COUNT);
    if (stated != 0 && (stated & apparent) == 0) kind = MESSAGE_NODE;
    if (kind == MESSAGE_NODE) {
        bool states_pre_vote = (stated & RPC_ALL_PARTS(RPC_PRE_VOTE)) != 0;
        rpc = (struct node_rpc){ .is_pre_vote = rpc.is_pre_vote || states_pre_vote };
        copy_summary(&rpc, rpc_fields_summary(body));
    }

    bool may_acknowledge = kind == MESSAGE_APPEND_REPLY || kind == MESSAGE_NODE;
    rpc.may_name_entry_term = may_acknowledge && may_name_entry_term(body);
    rpc.is_reply = json_object_get(body, "in_reply_to") != NULL;
    rpc.is_resent = json_is_true(json_object_get(body, "ringside_resent"));
    memcpy(rpc.type, type, strnlen(type, sizeof(rpc.type) - 1));

    rpc.kind = (uint8_t)kind;
    if (stated != 0) rpc.rpc_kind = last_kind_of(stated);
    else if (kind == MESSAGE_NODE) rpc.rpc_kind = find_kind_by_name(body, letters, &rpc);
    else rpc.rpc_kind = rpc_kind_of(kind, rpc.granted);
    return rpc;
}

/* ---- origins ---- */

static bool names_other_node(const json_t *value, uint32_t self)
{
    int64_t id = node_named(value);
    return id >= 0 && id != self;
}

/* A member that is false or null marks nothing. */
static bool is_usual_in_vote(const char *letters, const json_t *value)
{
    static const char usual[] = "@(type|term|msgid|inreplyto|ringside@(kind|summary)|"
                                "lastlogindex|lastlogterm|"
                                "?(vote)granted|" SENDER_NAMES ")";
    return json_is_false(value) || json_is_null(value) ||
           fnmatch(usual, letters, FNM_EXTMATCH) == 0;
}

enum rpc_origin rpc_fields_origin(json_t *line, uint32_t self, const struct node_rpc *rpc)
{
    json_t *body = json_object_get(line, "body");
    if (names_other_node(json_object_get(line, "src"), self)) return ORIGIN_OTHER;

    char letters[NAME_SIZE];
    bool is_vote = rpc->kind == MESSAGE_VOTE_REQUEST || rpc->kind == MESSAGE_VOTE_REPLY;
    bool is_reply = rpc->kind == MESSAGE_VOTE_REPLY || rpc->kind == MESSAGE_APPEND_REPLY;
    bool claims_to_lead = false;
    bool is_usual =
        is_vote && fnmatch("?(raft)?(msg)?(request|req)vote*",
                           letters_of(rpc_fields_type(body), letters), FNM_EXTMATCH) == 0;

    for (void *at = json_object_iter(body); at != NULL; at = json_object_iter_next(body, at)) {
        const json_t *value = json_object_iter_value(at);
        const char *name = json_object_iter_key(at);
        is_usual = is_usual && is_usual_in_vote(letters_of(name, letters), value);
        if (field_of(name) != FIELD_SENDER) continue;

        /* a reply may repeat the name of the peer that it answers */
        letters_of(name, letters);
        if (is_reply && fnmatch("@(leader|candidate)*", letters, FNM_EXTMATCH) == 0) continue;
        if (names_other_node(value, self)) return ORIGIN_OTHER;

        claims_to_lead |= fnmatch("leader*", letters, 0) == 0 && node_named(value) == self;
    }
    return is_usual || (claims_to_lead && rpc->kind == MESSAGE_APPEND_REQUEST) ? ORIGIN_OWN
                                                                               : ORIGIN_OWN_VARIANT;
}

/* ---- the facts for rules ---- */

/* Return true if a value is more than numbers and short words, so it could hold another RPC. */
static bool is_large(json_t *value)
{
    enum { WORD_BYTES = 16 };
    for (void *at = json_object_iter(value); at != NULL; at = json_object_iter_next(value, at))
        if (field_of(json_object_iter_key(at)) == FIELD_TERM ||
            is_large(json_object_iter_value(at)))
            return true;
    return json_array_size(value) > 0 || json_string_length(value) > WORD_BYTES;
}

static bool is_set(const json_t *value)
{
    return value != NULL && !json_is_false(value) && !json_is_null(value);
}

struct fields {
    json_t *of[FIELD_UNKNOWN + 1]; /* NULL if it is missing or null */
    uint32_t unknown_count;        /* of the members that are neither false nor null */
    bool has_large_member;
};

static void add_fields(json_t *object, struct fields *fields)
{
    for (void *at = json_object_iter(object); at != NULL; at = json_object_iter_next(object, at)) {
        json_t *value = json_object_iter_value(at);
        enum field field = field_of(json_object_iter_key(at));
        if (json_is_null(value) || (field == FIELD_UNKNOWN && !is_set(value))) continue;

        fields->of[field] = value;
        fields->unknown_count += field == FIELD_UNKNOWN;
        if (field == FIELD_UNKNOWN || field == FIELD_ENTRIES)
            fields->has_large_member |= is_large(value);
    }
}

/* Some nodes keep all fields in one member, such as `payload`. One with a type is a relay. */
static struct fields find_fields(json_t *body)
{
    struct fields outer = { .has_large_member = !json_is_object(body) && is_large(body) };
    add_fields(body, &outer);

    json_t *inner = outer.of[FIELD_UNKNOWN];
    bool wraps_fields = outer.of[FIELD_TERM] == NULL && outer.unknown_count == 1 &&
                        json_is_object(inner) && json_object_get(inner, "type") == NULL;
    if (!wraps_fields) return outer;

    outer.unknown_count = 0;
    outer.has_large_member = false;
    add_fields(inner, &outer);
    return outer;
}

static enum rpc_shape find_shape(const struct fields *fields, const char *type,
                                 const struct rpc_dialect *dialect)
{
    char letters[NAME_SIZE];
    json_t *const *of = fields->of;
    letters_of(type, letters);
    if (strstr(letters, "prevote") != NULL || json_is_true(of[FIELD_PRE_VOTE])) return SHAPE_PLAIN;
    if (strstr(letters, "snapshot") != NULL) return SHAPE_SNAPSHOT;

    if (of[FIELD_TERM] != NULL) {
        if (json_is_boolean(of[FIELD_GRANTED])) return SHAPE_VOTE_REPLY;
        if (json_is_boolean(of[FIELD_SUCCESS]))
            return strstr(letters, "vote") != NULL ? SHAPE_VOTE_REPLY : SHAPE_APPEND_REPLY;
        if (of[FIELD_PREV_INDEX] != NULL && of[FIELD_PREV_TERM] != NULL)
            return SHAPE_APPEND_REQUEST;
        if (of[FIELD_LAST_INDEX] != NULL && of[FIELD_LAST_TERM] != NULL) return SHAPE_VOTE_REQUEST;
    }

    for (uint32_t i = 0; i < dialect->type_count; i++)
        if (dialect->types[i].shape != SHAPE_PLAIN && strcmp(dialect->types[i].name, type) == 0)
            return dialect->types[i].shape;
    if (!fields->has_large_member) return of[FIELD_SNAPSHOT] != NULL ? SHAPE_SNAPSHOT : SHAPE_PLAIN;

    static const char of_clients[] = "@(@(read|write|cas)?(ok)|error|*@(forward|prox|redirect)*)";
    return fnmatch(of_clients, letters, FNM_EXTMATCH) == 0 ? SHAPE_PLAIN : SHAPE_OPAQUE;
}

/* A missing number is 0. Return false if the value is no number that we can add to. */
static bool read_field(const json_t *value, int64_t *number)
{
    constexpr int64_t LIMIT = INT64_MAX / 4;
    *number = json_integer_value(value);
    return value == NULL || (json_is_integer(value) && *number > -LIMIT && *number < LIMIT);
}

/* Return the value at a place of an entry that is a list, or the term of an object at place 0. */
static const json_t *find_slot(json_t *entry, size_t slot)
{
    if (json_is_array(entry) || slot > 0) return json_array_get(entry, slot);

    for (void *at = json_object_iter(entry); at != NULL; at = json_object_iter_next(entry, at))
        if (field_of(json_object_iter_key(at)) == FIELD_TERM) return json_object_iter_value(at);
    return NULL;
}

static void guess_term_slots(json_t *entry, struct rpc_reading *reading)
{
    for (size_t slot = 0; slot < ENTRY_SLOTS_MAX; slot++) {
        const json_t *value = find_slot(entry, slot);
        if (!json_is_integer(value) || json_integer_value(value) > reading->facts.term) continue;

        reading->possible_slots |= (uint8_t)(1u << slot);
        if (json_integer_value(value) == reading->facts.term)
            reading->current_slots |= (uint8_t)(1u << slot);
    }
}

/* Return false if the term of an entry cannot be read. */
static bool read_entries(const json_t *entries, const struct rpc_dialect *dialect,
                         struct rpc_reading *reading)
{
    struct rpc_facts *facts = &reading->facts;
    size_t count = json_array_size(entries);
    facts->end = (struct log_place){ facts->prev.index + (int64_t)count, facts->prev.term };
    if (!dialect->reads_terms) {
        if (count > 0) guess_term_slots(json_array_get(entries, count - 1), reading);
        return entries == NULL || json_is_array(entries);
    }

    for (size_t i = 0; i < count; i++) {
        const json_t *value = find_slot(json_array_get(entries, i), dialect->term_slot);
        if (!json_is_integer(value)) return false;

        int64_t term = MAX_OF(json_integer_value(value), 0);
        if (term == facts->end.term) continue;
        if (reading->start_count == RPC_TERMS_MAX) return false;

        facts->end.term = term;
        reading->starts[reading->start_count++] =
            (struct log_place){ facts->prev.index + 1 + (int64_t)i, term };
    }
    return entries == NULL || json_is_array(entries);
}

/* Return false if a field has an unexpected type. */
static bool read_facts(json_t *const *of, const struct rpc_dialect *dialect,
                       struct rpc_reading *reading)
{
    struct rpc_facts *facts = &reading->facts;
    bool is_append = facts->shape == SHAPE_APPEND_REQUEST;
    bool is_request = is_append || facts->shape == SHAPE_VOTE_REQUEST;
    const json_t *id = of[is_request ? FIELD_ID : FIELD_REPLY_TO];

    facts->has_id = id != NULL && read_field(id, &facts->id);
    facts->has_match = of[FIELD_MATCH] != NULL && read_field(of[FIELD_MATCH], &facts->match);
    facts->is_granted = json_is_true(of[of[FIELD_GRANTED] != NULL ? FIELD_GRANTED : FIELD_SUCCESS]);
    if (!is_request) return true;

    if (!read_field(of[is_append ? FIELD_PREV_INDEX : FIELD_LAST_INDEX], &facts->prev.index) ||
        !read_field(of[is_append ? FIELD_PREV_TERM : FIELD_LAST_TERM], &facts->prev.term))
        return false;
    /* there is no entry before the first, whatever log[-1] has said */
    if (facts->prev.index < 0 || facts->prev.term < 0) facts->prev.term = 0;

    return !is_append || (read_field(of[FIELD_COMMIT], &facts->commit) &&
                          read_entries(of[FIELD_ENTRIES], dialect, reading));
}

void rpc_fields_decode(json_t *line, uint32_t self, const struct rpc_dialect *dialect,
                       struct rpc_reading *reading)
{
    json_t *body = json_object_get(line, "body");
    struct fields fields = find_fields(body);
    reading->type = rpc_fields_type(body);
    reading->start_count = reading->possible_slots = reading->current_slots = 0;

    struct rpc_facts *facts = &reading->facts;
    *facts = (struct rpc_facts){ .shape = find_shape(&fields, reading->type, dialect),
                                 .has_snapshot = is_set(fields.of[FIELD_SNAPSHOT]) };
    bool has_term = read_field(fields.of[FIELD_TERM], &facts->term) && facts->term >= 0;
    reading->is_variant = facts->shape == SHAPE_VOTE_REQUEST && fields.unknown_count > 0;
    if (facts->shape < SHAPE_VOTE_REQUEST) return;

    /* a reply may name a leader or a candidate, but only a relay's request names another node */
    bool is_request = facts->shape == SHAPE_VOTE_REQUEST || facts->shape == SHAPE_APPEND_REQUEST;
    bool is_relayed = names_other_node(json_object_get(line, "src"), self) ||
                      (is_request && names_other_node(fields.of[FIELD_SENDER], self));
    if (is_relayed || !has_term || !read_facts(fields.of, dialect, reading))
        facts->shape = SHAPE_OPAQUE;
}

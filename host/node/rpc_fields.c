/* host/node/rpc_fields.c - looks for the fields of RequestVote and AppendEntries. */
#include "host/node/rpc_fields.h"

#include "base/suggestion.h"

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

#define FIELD_WORD(name, word) word,
const char *const rpc_field_words[RPC_FIELD_COUNT] = { RPC_FIELD_LIST(FIELD_WORD) };

/* These follow the fields that a user can name. */
enum {
    RPC_FIELD_ID = RPC_FIELD_COUNT,
    RPC_FIELD_REPLY_TO,
    RPC_FIELD_TYPE,
    RPC_FIELD_SNAPSHOT,
    RPC_FIELD_SENDER,
    RPC_FIELD_LEADER,
    RPC_FIELD_CANDIDATE,
    RPC_FIELD_HARMLESS,
    RPC_FIELD_UNKNOWN
};

struct meaning {
    unsigned field;
    bool excludes_entry_term; /* the member is certainly not the term of an entry */
    bool may_be_index;        /* in a reply, it could say how far the logs match */
};

static struct meaning match_name(const char *name)
{
    static const char no_entry_term[] =
        "@(type|term|msgid|inreplyto|ringside@(kind|summary)|*index)";
    static const char no_index[] = "@(*@(count|num|seq|round|term|time)*|*id)";
    static const char *const patterns[RPC_FIELD_UNKNOWN] = {
        [RPC_FIELD_TERM] = "@(?(?)term|currentterm)",
        [RPC_FIELD_PREV_INDEX] = "@(prev?(ious)?(log)@(index|idx)|?(?)prefixlen?(gth))",
        [RPC_FIELD_PREV_TERM] = "@(prev?(ious)?(log)term|?(?)prefixterm)",
        [RPC_FIELD_LAST_INDEX] = "@(last?(log)@(index|idx)|?(?)loglength)",
        [RPC_FIELD_LAST_TERM] = "@(?(?)last?(log)term|?(?)logterm)",
        [RPC_FIELD_COMMIT] = "@(?(leader)commit?(index)|?(?)commitlength)",
        [RPC_FIELD_ENTRIES] = "@(?(log)entries|?(?)suffix)",
        [RPC_FIELD_GRANTED] = "?(?)?(vote)granted",
        [RPC_FIELD_SUCCESS] = "?(?)success",
        [RPC_FIELD_MATCH] = "@(match?(ed)?(index)|?(?)ack)",
        [RPC_FIELD_ENTRY_TERM] = "/", /* it occurs only in entries */
        [RPC_FIELD_ID] = "msgid",
        [RPC_FIELD_REPLY_TO] = "inreplyto",
        [RPC_FIELD_TYPE] = "type",
        [RPC_FIELD_PRE_VOTE] = "?(is)prevote",
        [RPC_FIELD_SNAPSHOT] = "*@(snapshot|lastincluded)*",
        [RPC_FIELD_SENDER] = "@(src|source|from|origin|sender|voter|node)?(id)",
        [RPC_FIELD_LEADER] = "leader?(id)",
        [RPC_FIELD_CANDIDATE] = "candidate?(id)",
        [RPC_FIELD_HARMLESS] = "@(ringside*|@(dest|to|recipient|follower|?)?(id))",
    };

    char letters[NAME_SIZE];
    letters_of(name, letters);
    unsigned field = 0;
    while (field < RPC_FIELD_UNKNOWN && fnmatch(patterns[field], letters, FNM_EXTMATCH) != 0)
        field++;

    bool may_be_index =
        field == RPC_FIELD_MATCH || field == RPC_FIELD_LAST_INDEX ||
        (field == RPC_FIELD_UNKNOWN && fnmatch(no_index, letters, FNM_EXTMATCH) != 0);
    return (struct meaning){ field, fnmatch(no_entry_term, letters, FNM_EXTMATCH) == 0,
                             may_be_index };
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

static unsigned field_of(const char *name)
{
    return meaning_of(name).field;
}

#define FIELD_TEXT(name, word) " " word

err_t rpc_fields_read_names(json_t *declaration, struct field_names *names)
{
    if (!json_is_object(declaration))
        return err_set(ERR_INPUT, "'fields' needs a field and its name, as in fields.term=epoch");

    const char *word;
    json_t *value;
    json_object_foreach (declaration, word, value) {
        unsigned field = 0;
        while (field < RPC_FIELD_COUNT && !suggestion_is_same_word(rpc_field_words[field], word))
            field++;
        if (field == RPC_FIELD_COUNT)
            return err_set(ERR_INPUT,
                           "unknown field '%.40s' (expected" RPC_FIELD_LIST(FIELD_TEXT) ")", word);

        size_t length = json_string_length(value);
        if (length == 0 || length >= sizeof(names->of[field]))
            return err_set(ERR_INPUT, "'fields.%s' needs a name of 1 to %zu bytes", word,
                           sizeof(names->of[field]) - 1);
        memcpy(names->of[field], json_string_value(value), length + 1);
    }
    return ERR_OK;
}

/* ---- the members of a message ---- */

const char *rpc_fields_type(const json_t *body)
{
    const char *type = json_string_value(json_object_get(body, "type"));
    return type != NULL ? type : "message";
}

const char *rpc_fields_summary(const json_t *body)
{
    const char *summary = json_string_value(json_object_get(body, "ringside_summary"));
    return summary != NULL ? summary : "";
}

/* A word with "-reply" names all replies, of which the last one has no result. */
bool rpc_fields_stated_kind(const json_t *body, uint8_t *kind)
{
    const json_t *word = json_object_get(body, "ringside_kind");
    *kind = RPC_UNRECOGNIZED;
    if (word == NULL || json_is_null(word)) return true;
    if (!json_is_string(word)) return false;

    rpc_set kinds = rpc_set_find(json_string_value(word), json_string_length(word));
    if (kinds != 0) *kind = (uint8_t)(31 - __builtin_clz(kinds));
    return kinds != 0;
}

/* Return the number in a name such as "n3", or -1 if the value is no such name. */
static int64_t node_named(const json_t *value)
{
    const char *name = json_string_value(value);
    if (name == NULL || name[0] != 'n') return -1;

    size_t digits = strspn(name + 1, "0123456789");
    return digits > 0 && name[1 + digits] == '\0' ? strtoll(name + 1, NULL, 10) : -1;
}

static bool names_other_node(const json_t *value, uint32_t self)
{
    int64_t id = node_named(value);
    return id >= 0 && id != self;
}

/* Return true if a value is more than numbers and short words, so it could hold another RPC. */
static bool is_large(json_t *value)
{
    enum { WORD_BYTES = 16 };
    for (void *at = json_object_iter(value); at != NULL; at = json_object_iter_next(value, at))
        if (field_of(json_object_iter_key(at)) == RPC_FIELD_TERM ||
            is_large(json_object_iter_value(at)))
            return true;
    return json_array_size(value) > 0 || json_string_length(value) > WORD_BYTES;
}

static bool is_set(const json_t *value)
{
    return value != NULL && !json_is_false(value) && !json_is_null(value);
}

struct fields {
    json_t *of[RPC_FIELD_UNKNOWN + 1]; /* NULL if it is missing or null */
    uint32_t unknown_count;            /* of the members that are neither false nor null */
    uint64_t form, extras;             /* see struct rpc_reading */
    int64_t lowest_index;              /* see struct rpc_facts */
    bool has_large_member, has_container, names_other_sender;
    char type[NAME_SIZE]; /* its letters */
};

/* Return the value at a path such as "last.0", or NULL. */
static json_t *follow_path(json_t *value, const char *path)
{
    while (value != NULL && *path != '\0') {
        size_t length = strcspn(path, ".");
        bool is_place = json_is_array(value) && isdigit((unsigned char)*path);
        value = is_place ? json_array_get(value, strtoul(path, NULL, 10))
                         : json_object_getn(value, path, length);
        path += length + (path[length] == '.');
    }
    return value;
}

/* Set the fields that the user has declared for this member. Return false if there are none. */
static bool add_declared(const struct field_names *names, const char *name, json_t *object,
                         struct fields *fields)
{
    bool is_declared = false;
    for (unsigned field = 0; field < RPC_FIELD_ENTRY_TERM; field++) {
        const char *path = names->of[field];
        size_t length = path[0] == name[0] ? strcspn(path, ".") : 0;
        if (length == 0 || strncmp(path, name, length) != 0 || name[length] != '\0') continue;

        json_t *value = follow_path(object, path);
        if (value != NULL && !json_is_null(value)) fields->of[field] = value;
        is_declared |= value != NULL;
    }
    return is_declared;
}

/* A word such as "pre" may select a kind of request. Numbers and IDs vary between requests. */
static void add_unknown(const char *name, json_t *value, struct fields *fields)
{
    const char *text = json_is_string(value) ? json_string_value(value) : "";
    uint64_t name_hash = XXH3_64bits(name, strlen(name));
    uint64_t hash = XXH3_64bits_withSeed(text, strlen(text), name_hash + json_integer_value(value));
    bool varies = json_is_integer(value) || strpbrk(text, "0123456789") != NULL;

    fields->unknown_count++;
    fields->form += varies ? name_hash : hash;
    fields->extras += varies ? hash : 0;
    fields->has_container |= json_is_array(value) || json_is_object(value) || is_large(value);
}

static void add_fields(json_t *object, uint32_t self, const struct field_names *names,
                       struct fields *fields)
{
    const char *name;
    json_t *value;
    json_object_foreach (object, name, value) {
        if (add_declared(names, name, object, fields)) continue;

        struct meaning meaning = meaning_of(name);
        int64_t index = meaning.may_be_index ? json_integer_value(value) : 0;
        if (index > 0 && (fields->lowest_index == 0 || index < fields->lowest_index))
            fields->lowest_index = index;

        unsigned field = meaning.field;
        bool is_taken =
            field < RPC_FIELD_COUNT && field != RPC_FIELD_TERM && names->of[field][0] != '\0';
        if (is_taken || (field == RPC_FIELD_TERM && fields->of[field] != NULL))
            field = RPC_FIELD_UNKNOWN;
        if (json_is_null(value) || (field == RPC_FIELD_UNKNOWN && !is_set(value))) continue;

        fields->of[field] = value;
        fields->names_other_sender |= field == RPC_FIELD_SENDER && names_other_node(value, self);
        if (field == RPC_FIELD_UNKNOWN) add_unknown(name, value, fields);
        if (field == RPC_FIELD_UNKNOWN) fields->has_large_member |= is_large(value);
    }
    fields->has_large_member |= is_large(fields->of[RPC_FIELD_ENTRIES]);
}

/* Some nodes keep all fields in one member, such as `payload`. One with a type is a relay. */
static struct fields find_fields(json_t *body, uint32_t self, const struct field_names *names)
{
    struct fields outer = { .has_large_member = !json_is_object(body) && is_large(body) };
    letters_of(rpc_fields_type(body), outer.type);
    add_fields(body, self, names, &outer);

    json_t *inner = outer.of[RPC_FIELD_UNKNOWN];
    bool wraps_fields = outer.of[RPC_FIELD_TERM] == NULL && outer.unknown_count == 1 &&
                        json_is_object(inner) && json_object_get(inner, "type") == NULL;
    if (!wraps_fields) return outer;

    outer.form = outer.extras = outer.unknown_count = 0;
    outer.has_large_member = outer.has_container = false;
    add_fields(inner, self, names, &outer);
    return outer;
}

/* ---- names of types ---- */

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
    if (strstr(type, "prevote") != NULL) return RPC_PRE_VOTE;
    while (rpc < RPC_COUNT && fnmatch(patterns[rpc], type, FNM_EXTMATCH) != 0) rpc++;
    return rpc;
}

static enum rpc_part find_part(const struct fields *fields)
{
    const json_t *result =
        fields->of[fields->of[RPC_FIELD_GRANTED] != NULL ? RPC_FIELD_GRANTED : RPC_FIELD_SUCCESS];
    if (json_is_boolean(result)) return json_is_true(result) ? PART_GRANTED : PART_REFUSED;

    bool names_reply =
        fnmatch("*@(reply|response|resp|result|res|ack|ok|done)", fields->type, FNM_EXTMATCH) == 0;
    return fields->of[RPC_FIELD_REPLY_TO] != NULL || names_reply ? PART_REPLY : PART_REQUEST;
}

static bool is_pre_vote(const struct fields *fields)
{
    return strstr(fields->type, "prevote") != NULL || json_is_true(fields->of[RPC_FIELD_PRE_VOTE]);
}

/* Return the kind of a message whose fields do not show it. */
static uint8_t find_kind_by_name(const struct fields *fields, json_t *body)
{
    enum rpc named = is_pre_vote(fields) ? RPC_PRE_VOTE : find_rpc_in_type(fields->type);
    char letters[NAME_SIZE];
    for (void *at = json_object_iter(body); at != NULL && named == RPC_COUNT;
         at = json_object_iter_next(body, at))
        if (strcmp(letters_of(json_object_iter_key(at), letters), "lastincludedterm") == 0)
            named = RPC_INSTALL_SNAPSHOT;
    return named == RPC_COUNT ? RPC_UNRECOGNIZED : RPC_KIND(named, find_part(fields));
}

/* ---- shapes ---- */

static unsigned known_shapes(const struct rpc_dialect *dialect, const char *type)
{
    for (uint32_t i = 0; i < dialect->type_count; i++)
        if (strcmp(dialect->types[i].name, type) == 0) return dialect->types[i].shapes;
    return 0;
}

/* Other RPCs also have `success`, so the type must say which one this reply belongs to. */
static enum rpc_shape shape_of_reply(const struct fields *fields, unsigned likely)
{
    const json_t *granted = fields->of[RPC_FIELD_GRANTED];
    bool is_only_vote = json_is_boolean(granted) && granted != fields->of[RPC_FIELD_SUCCESS];
    if (is_only_vote || strstr(fields->type, "vote") != NULL) return SHAPE_VOTE_REPLY;

    if (strstr(fields->type, "append") != NULL || (likely >> SHAPE_APPEND_REPLY & 1))
        return SHAPE_APPEND_REPLY;
    return likely >> SHAPE_VOTE_REPLY & 1 ? SHAPE_VOTE_REPLY : SHAPE_PLAIN;
}

static enum rpc_shape shape_of_request(const struct fields *fields, unsigned guessed)
{
    json_t *const *of = fields->of;
    int prev = (of[RPC_FIELD_PREV_INDEX] != NULL) + (of[RPC_FIELD_PREV_TERM] != NULL);
    int last = (of[RPC_FIELD_LAST_INDEX] != NULL) + (of[RPC_FIELD_LAST_TERM] != NULL);
    int rest = (of[RPC_FIELD_ENTRIES] != NULL) + (of[RPC_FIELD_COMMIT] != NULL);

    /* a declared name can stand for both `prevLogIndex` and `lastLogIndex` */
    if (prev == 2 && (last < 2 || rest > 0)) return SHAPE_APPEND_REQUEST;
    if (prev + rest >= 2 && last < 2 && (guessed >> SHAPE_APPEND_REQUEST & 1))
        return SHAPE_APPEND_REQUEST;

    /* a snapshot also has a last index and a last term */
    bool may_be_other = fields->has_container || strstr(fields->type, "append") != NULL;
    if (may_be_other && strstr(fields->type, "vote") == NULL) return SHAPE_PLAIN;
    if (last == 2) return SHAPE_VOTE_REQUEST;

    bool resembles_vote = (guessed >> SHAPE_VOTE_REQUEST & 1) &&
                          find_part(fields) == PART_REQUEST &&
                          (last > 0 || strstr(fields->type, "vote") != NULL);
    return resembles_vote ? SHAPE_VOTE_REQUEST : SHAPE_PLAIN;
}

static enum rpc_shape shape_of_other(const struct fields *fields)
{
    bool may_be_snapshot = fields->has_container && fields->of[RPC_FIELD_LAST_INDEX] != NULL;
    if (!fields->has_large_member && !may_be_snapshot)
        return fields->of[RPC_FIELD_SNAPSHOT] != NULL ? SHAPE_SNAPSHOT : SHAPE_PLAIN;

    static const char of_clients[] = "@(@(read|write|cas)?(ok)|error|*@(forward|prox|redirect)*)";
    return fnmatch(of_clients, fields->type, FNM_EXTMATCH) == 0 ? SHAPE_PLAIN : SHAPE_OPAQUE;
}

/* After a calm run, a request asks for votes only if one of its form has elected a leader. */
static bool may_elect(const struct rpc_dialect *dialect, uint64_t form)
{
    for (uint32_t i = 0; i < dialect->vote_count; i++)
        if (dialect->votes[i] == form) return true;
    return dialect->vote_count == 0;
}

static enum rpc_shape find_shape(const struct fields *fields, const struct rpc_reading *reading)
{
    if (is_pre_vote(fields)) return find_part(fields) == PART_REQUEST ? SHAPE_TRIAL : SHAPE_PLAIN;
    if (strstr(fields->type, "snapshot") != NULL) return SHAPE_SNAPSHOT;

    const struct rpc_dialect *dialect = reading->dialect;
    unsigned known = known_shapes(dialect, reading->type);
    bool is_reply = json_is_boolean(fields->of[RPC_FIELD_GRANTED]) ||
                    json_is_boolean(fields->of[RPC_FIELD_SUCCESS]);
    enum rpc_shape shape = is_reply ? shape_of_reply(fields, known | dialect->guessed_shapes)
                                    : shape_of_request(fields, dialect->guessed_shapes);
    if (fields->of[RPC_FIELD_TERM] == NULL) shape = SHAPE_PLAIN;
    if (shape == SHAPE_PLAIN && __builtin_popcount(known) == 1)
        shape = (enum rpc_shape)__builtin_ctz(known);

    if (shape == SHAPE_VOTE_REQUEST && !may_elect(dialect, reading->form))
        return fields->has_container ? SHAPE_OPAQUE : SHAPE_TRIAL;
    return shape != SHAPE_PLAIN ? shape : shape_of_other(fields);
}

/* Return the RPC to which a shape from SHAPE_VOTE_REQUEST on belongs. */
static enum rpc rpc_of(enum rpc_shape shape)
{
    return shape >= SHAPE_APPEND_REQUEST ? RPC_APPEND_ENTRIES : RPC_REQUEST_VOTE;
}

static enum rpc_shape obey_stated_kind(enum rpc_shape shape, uint8_t stated,
                                       const struct fields *fields)
{
    if (stated == RPC_KIND(RPC_PRE_VOTE, PART_REQUEST)) return SHAPE_TRIAL;
    if (stated == RPC_KIND(RPC_INSTALL_SNAPSHOT, PART_REQUEST)) return SHAPE_SNAPSHOT;

    bool is_other = stated != RPC_UNRECOGNIZED && stated / PART_COUNT != rpc_of(shape);
    return shape >= SHAPE_VOTE_REQUEST && is_other ? shape_of_other(fields) : shape;
}

/* ---- the facts ---- */

/* A missing number is 0. Return false if the value is no number that we can add to. */
static bool read_field(const json_t *value, int64_t *number)
{
    constexpr int64_t LIMIT = INT64_MAX / 4;
    *number = json_integer_value(value);
    return value == NULL || (json_is_integer(value) && *number > -LIMIT && *number < LIMIT);
}

int64_t rpc_fields_entry_term(const struct rpc_reading *reading, size_t number)
{
    const struct rpc_dialect *dialect = reading->dialect;
    json_t *entry = json_array_get(reading->entries, number);
    const json_t *term = dialect->reads_terms ? json_array_get(entry, dialect->term_slot) : NULL;

    for (void *at = json_object_iter(entry); at != NULL && term == NULL;
         at = json_object_iter_next(entry, at)) {
        const char *name = json_object_iter_key(at);
        if (field_of(name) == RPC_FIELD_TERM ||
            strcmp(name, dialect->names.of[RPC_FIELD_TERM]) == 0)
            term = json_object_iter_value(at);
    }

    const char *path = dialect->names.of[RPC_FIELD_ENTRY_TERM];
    if (path[0] != '\0') term = follow_path(entry, path);
    return json_is_integer(term) ? MAX_OF(json_integer_value(term), 0) : -1;
}

/* Return false if the term of an entry cannot be read. */
static bool read_entries(struct rpc_reading *reading)
{
    struct rpc_facts *facts = &reading->facts;
    size_t count = json_array_size(reading->entries);
    facts->end = (struct log_place){ facts->prev.index + (int64_t)count, facts->prev.term };

    for (size_t i = 0; i < count && reading->dialect->reads_terms; i++) {
        int64_t term = rpc_fields_entry_term(reading, i);
        if (term == facts->end.term) continue;
        if (term < 0 || reading->start_count == RPC_TERMS_MAX) return false;

        facts->end.term = term;
        reading->starts[reading->start_count++] =
            (struct log_place){ facts->prev.index + 1 + (int64_t)i, term };
    }
    return reading->entries == NULL || json_is_array(reading->entries) ||
           !reading->dialect->reads_terms;
}

/* Return false if a field has an unexpected type. */
static bool read_facts(json_t *const *of, struct rpc_reading *reading)
{
    struct rpc_facts *facts = &reading->facts;
    bool is_append = facts->shape == SHAPE_APPEND_REQUEST;
    bool is_request = is_append || facts->shape <= SHAPE_VOTE_REQUEST;
    const json_t *id = of[is_request ? RPC_FIELD_ID : RPC_FIELD_REPLY_TO];

    facts->has_id = id != NULL && read_field(id, &facts->id);
    facts->has_match =
        of[RPC_FIELD_MATCH] != NULL && read_field(of[RPC_FIELD_MATCH], &facts->match);
    facts->is_granted =
        json_is_true(of[of[RPC_FIELD_GRANTED] != NULL ? RPC_FIELD_GRANTED : RPC_FIELD_SUCCESS]);
    if (!is_request) return true;

    if (!read_field(of[is_append ? RPC_FIELD_PREV_INDEX : RPC_FIELD_LAST_INDEX],
                    &facts->prev.index) ||
        !read_field(of[is_append ? RPC_FIELD_PREV_TERM : RPC_FIELD_LAST_TERM], &facts->prev.term))
        return false;
    /* there is no entry before the first, whatever log[-1] has said */
    if (facts->prev.index < 0 || facts->prev.term < 0) facts->prev.term = 0;

    return !is_append ||
           (read_field(of[RPC_FIELD_COMMIT], &facts->commit) && read_entries(reading));
}

/* ---- the frame ---- */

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
static bool may_name_entry_term(json_t *body, int64_t term)
{
    if (!json_is_object(body)) return true;

    for (void *at = json_object_iter(body); at != NULL; at = json_object_iter_next(body, at))
        if (may_hold_term(json_object_iter_value(at), term) &&
            !meaning_of(json_object_iter_key(at)).excludes_entry_term)
            return true;
    return false;
}

/* Keep only whole clauses, because half a number is a wrong one. */
static void copy_summary(struct node_rpc *rpc, const char *summary)
{
    size_t length = strnlen(summary, sizeof(rpc->summary));
    if (summary[length] != '\0')
        while (length > 0 && summary[length] != ',') length--;
    memcpy(rpc->summary, summary, length);
}

/* Return the kind of an RPC if checkers and traces can use all its fields, or else MESSAGE_NODE. */
static enum message_kind find_kind(const struct rpc_reading *reading)
{
    const struct rpc_facts *facts = &reading->facts;
    bool is_learned = known_shapes(reading->dialect, reading->type) != 0;
    unsigned lacking = is_learned ? reading->dialect->missing : ~(unsigned)reading->fields;
    if (facts->term == 0 || facts->prev.index < 0 || facts->commit < 0) return MESSAGE_NODE;

    switch (facts->shape) {
    case SHAPE_VOTE_REQUEST:
        return lacking & (RPC_FIELD_BIT(LAST_INDEX) | RPC_FIELD_BIT(LAST_TERM))
                   ? MESSAGE_NODE
                   : MESSAGE_VOTE_REQUEST;
    case SHAPE_APPEND_REQUEST:
        lacking &= RPC_FIELD_BIT(PREV_INDEX) | RPC_FIELD_BIT(PREV_TERM) | RPC_FIELD_BIT(COMMIT) |
                   RPC_FIELD_BIT(ENTRIES);
        return lacking != 0 ? MESSAGE_NODE : MESSAGE_APPEND_REQUEST;
    case SHAPE_VOTE_REPLY: return MESSAGE_VOTE_REPLY;
    case SHAPE_APPEND_REPLY: return MESSAGE_APPEND_REPLY;
    case SHAPE_PLAIN:
    case SHAPE_OPAQUE:
    case SHAPE_SNAPSHOT:
    case SHAPE_TRIAL:
    case SHAPE_COUNT: break;
    }
    return MESSAGE_NODE;
}

static struct node_rpc describe(const struct fields *fields, const struct rpc_reading *reading,
                                uint8_t stated)
{
    const struct rpc_facts *facts = &reading->facts;
    struct node_rpc rpc = { .kind = (uint8_t)find_kind(reading),
                            .rpc_kind = stated,
                            .is_reply = json_object_get(reading->body, "in_reply_to") != NULL,
                            .is_pre_vote =
                                is_pre_vote(fields) || stated / PART_COUNT == RPC_PRE_VOTE,
                            .is_resent =
                                json_is_true(json_object_get(reading->body, "ringside_resent")) };
    memcpy(rpc.type, reading->type, strnlen(reading->type, sizeof(rpc.type) - 1));

    if (rpc.kind == MESSAGE_NODE) {
        copy_summary(&rpc, rpc_fields_summary(reading->body));
    } else {
        rpc.prev = (struct entry_id){ .index = (uint64_t)facts->prev.index,
                                      .term = (uint64_t)facts->prev.term };
        rpc.commit_index = (uint64_t)facts->commit;
        rpc.count = (uint32_t)json_array_size(reading->entries);
        rpc.granted = facts->is_granted;
    }

    bool may_acknowledge = rpc.kind == MESSAGE_APPEND_REPLY || rpc.kind == MESSAGE_NODE;
    rpc.may_name_entry_term = may_acknowledge && may_name_entry_term(reading->body, facts->term);
    if (stated != RPC_UNRECOGNIZED) return rpc;

    bool is_request = facts->shape == SHAPE_VOTE_REQUEST || facts->shape == SHAPE_APPEND_REQUEST;
    enum rpc_part part = facts->is_granted ? PART_GRANTED : PART_REFUSED;
    rpc.rpc_kind = facts->shape < SHAPE_VOTE_REQUEST
                       ? find_kind_by_name(fields, reading->body)
                       : RPC_KIND(rpc_of(facts->shape), is_request ? PART_REQUEST : part);
    return rpc;
}

/* A reply may name a leader or a candidate, but only a relay's request names another node. */
static enum rpc_origin find_origin(json_t *line, uint32_t self, const struct fields *fields,
                                   const struct rpc_reading *reading)
{
    json_t *const *of = fields->of;
    bool names_other = names_other_node(of[RPC_FIELD_LEADER], self) ||
                       names_other_node(of[RPC_FIELD_CANDIDATE], self);
    enum rpc_shape shape = reading->facts.shape;
    bool is_reply = shape == SHAPE_VOTE_REPLY || shape == SHAPE_APPEND_REPLY;
    bool names_receiver =
        is_reply && json_equal(of[RPC_FIELD_SENDER], json_object_get(line, "dest"));
    if (names_other_node(json_object_get(line, "src"), self)) return ORIGIN_OTHER;
    if ((fields->names_other_sender && !names_receiver) || (names_other && !is_reply))
        return ORIGIN_OTHER;

    if (shape == SHAPE_APPEND_REQUEST)
        return node_named(of[RPC_FIELD_LEADER]) == self ? ORIGIN_OWN : ORIGIN_OWN_VARIANT;
    if (shape != SHAPE_VOTE_REQUEST && shape != SHAPE_VOTE_REPLY) return ORIGIN_OWN_VARIANT;

    const struct rpc_dialect *dialect = reading->dialect;
    if (dialect->vote_count > 0)
        return is_reply && dialect->shares_replies ? ORIGIN_OWN_VARIANT : ORIGIN_OWN;

    static const char usual[] = "?(raft)?(msg)@(req?(uest)vote*|vote?(req?(uest)|re[ps]*))";
    bool is_usual = fields->unknown_count == 0 && fnmatch(usual, fields->type, FNM_EXTMATCH) == 0;
    return is_usual ? ORIGIN_OWN : ORIGIN_OWN_VARIANT;
}

struct node_rpc rpc_fields_decode(json_t *line, uint32_t self, const struct rpc_dialect *dialect,
                                  struct rpc_reading *reading)
{
    static const struct rpc_dialect unknown;
    reading->dialect = dialect != NULL ? dialect : &unknown;
    reading->body = json_object_get(line, "body");
    reading->type = rpc_fields_type(reading->body);

    struct fields fields = find_fields(reading->body, self, &reading->dialect->names);
    reading->entries = fields.of[RPC_FIELD_ENTRIES];
    reading->form = XXH3_64bits_withSeed(reading->type, strlen(reading->type), fields.form);
    reading->extras = fields.extras;
    reading->start_count = reading->fields = 0;
    for (unsigned field = 0; field < RPC_FIELD_COUNT; field++)
        if (fields.of[field] != NULL) reading->fields |= (field_set)(1u << field);

    /* Go writes an empty list as null */
    if (reading->entries == NULL && fields.unknown_count == 0)
        reading->fields |= RPC_FIELD_BIT(ENTRIES);
    if (reading->entries != NULL && !json_is_array(reading->entries))
        reading->fields &= (field_set)~RPC_FIELD_BIT(ENTRIES);

    uint8_t stated;
    rpc_fields_stated_kind(reading->body, &stated);
    struct rpc_facts *facts = &reading->facts;
    *facts = (struct rpc_facts){ .shape = obey_stated_kind(find_shape(&fields, reading), stated,
                                                           &fields),
                                 .has_snapshot = is_set(fields.of[RPC_FIELD_SNAPSHOT]),
                                 .lowest_index = fields.lowest_index };
    bool has_term = read_field(fields.of[RPC_FIELD_TERM], &facts->term) && facts->term >= 0;
    if (!has_term) facts->term = 0;

    bool is_unreadable =
        facts->shape >= SHAPE_TRIAL && !(has_term && read_facts(fields.of, reading));
    if (is_unreadable && facts->shape != SHAPE_TRIAL) facts->shape = SHAPE_OPAQUE;

    struct node_rpc rpc = describe(&fields, reading, stated);
    rpc.origin = find_origin(line, self, &fields, reading);
    if (rpc.origin == ORIGIN_OTHER && facts->shape >= SHAPE_VOTE_REQUEST)
        facts->shape = SHAPE_OPAQUE;
    return rpc;
}

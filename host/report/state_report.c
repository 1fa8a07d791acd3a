/* host/report/state_report.c - decodes a report, with one function for each type of member. */
#include "host/report/state_report.h"

#include <jansson.h>
#include <stdlib.h>
#include <string.h>

/* The largest term or index that a report may contain. No real cluster reaches it. */
static const json_int_t NUMBER_MAX = INT64_MAX / 2;

static bool decode_number(const json_t *json, uint64_t *number)
{
    json_int_t value = json_integer_value(json);
    if (!json_is_integer(json) || value < 0 || value > NUMBER_MAX) return false;
    *number = (uint64_t)value;
    return true;
}

/* Parse "n3". */
static bool decode_name(const char *name, uint32_t peers, uint32_t *node)
{
    if (name == NULL || name[0] != 'n' || name[1] < '1' || name[1] > '9') return false;

    char *end;
    unsigned long number = strtoul(name + 1, &end, 10);
    *node = (uint32_t)number;
    return *end == '\0' && number <= peers;
}

/* null and "" stand for no node. */
static bool decode_node(const json_t *json, uint32_t peers, uint32_t *node)
{
    const char *name = json_string_value(json);
    *node = PEER_NONE;
    if (json_is_null(json) || (name != NULL && name[0] == '\0')) return true;
    return decode_name(name, peers, node);
}

/* Decode {"n2": 7, "n3": -1, "n4": null}. Many programs use -1 for "no entry". */
static bool decode_indexes(json_t *json, uint32_t peers, struct reported_indexes *indexes)
{
    const char *name;
    json_t *index;
    json_object_foreach (json, name, index) {
        uint32_t node;
        if (!decode_name(name, peers, &node)) return false;
        if (json_is_null(index)) continue;

        indexes->named |= peer_bit(node);
        if (json_integer_value(index) != -1 && !decode_number(index, &indexes->of[node]))
            return false;
    }
    return json_is_object(json) || json_is_null(json);
}

static bool decode_nodes(const json_t *json, uint32_t peers, peer_set *nodes)
{
    for (size_t i = 0; i < json_array_size(json); i++) {
        uint32_t node;
        if (!decode_node(json_array_get(json, i), peers, &node) || node == PEER_NONE) return false;
        *nodes |= peer_bit(node);
    }
    return json_is_array(json) || json_is_null(json);
}

static bool decode_role(const json_t *json, uint32_t *role)
{
    const char *name = json_string_value(json);
    if (name == NULL) return false;
    for (*role = 0; *role < ROLE_COUNT; ++*role)
        if (strcmp(name, role_name(*role)) == 0) return true;
    return false;
}

/* Decode a pair [index, term]. */
static bool decode_pair(const json_t *json, uint64_t *index, uint64_t *term)
{
    return json_array_size(json) >= 2 && decode_number(json_array_get(json, 0), index) &&
           decode_number(json_array_get(json, 1), term);
}

static bool decode_log(const json_t *json, struct state_report *report)
{
    size_t count = json_array_size(json);
    if (!json_is_array(json)) return false;
    report->runs = xcalloc(count + 1, sizeof(*report->runs));
    for (size_t i = 0; i < count; i++) {
        struct term_run *run = &report->runs[i];
        if (!decode_pair(json_array_get(json, i), &run->first_index, &run->term)) return false;
        if (i > 0 && run->first_index <= run[-1].first_index) return false;
    }
    report->run_count = count;
    return true;
}

static bool decode_entries(const json_t *json, struct state_report *report)
{
    size_t count = json_array_size(json);
    if (!json_is_array(json)) return false;
    report->entries = xcalloc(count + 1, sizeof(*report->entries));
    for (size_t i = 0; i < count; i++) {
        struct state_entry *entry = &report->entries[i];
        const json_t *row = json_array_get(json, i), *text = json_array_get(row, 2);
        if (!decode_pair(row, &entry->index, &entry->term) || entry->index == 0) return false;
        if (text != NULL && !json_is_string(text)) return false;
        entry->text = text != NULL ? json_string_value(text) : "";
        entry->bytes = json_string_length(text);
        if (i > 0 && entry->index != entry[-1].index + 1) return false;
    }
    report->entry_count = count;
    return true;
}

static bool decode_member(enum state_member member, json_t *json, uint32_t peers,
                          struct state_report *report)
{
    switch (member) {
    case STATE_TERM: return decode_number(json, &report->term);
    case STATE_ROLE: return decode_role(json, &report->role);
    case STATE_VOTED_FOR: return decode_node(json, peers, &report->voted_for);
    case STATE_LEADER: return decode_node(json, peers, &report->leader);
    case STATE_COMMIT: return decode_number(json, &report->commit);
    case STATE_APPLIED: return decode_number(json, &report->applied);
    case STATE_FIRST: return decode_number(json, &report->first);
    case STATE_LAST: return decode_number(json, &report->last);
    case STATE_DURABLE: return decode_number(json, &report->durable);
    case STATE_STORING_SNAPSHOT:
        report->is_storing_snapshot = json_is_true(json);
        return json_is_boolean(json);
    case STATE_LOG: return decode_log(json, report);
    case STATE_ENTRIES: return decode_entries(json, report);
    case STATE_SNAPSHOT: return decode_pair(json, &report->snapshot.index, &report->snapshot.term);
    case STATE_VOTERS: return decode_nodes(json, peers, &report->voters);
    case STATE_OLD_VOTERS: return decode_nodes(json, peers, &report->old_voters);
    case STATE_LEARNERS: return decode_nodes(json, peers, &report->learners);
    case STATE_CONFIGURATION:
        return decode_pair(json, &report->configuration.index, &report->configuration.term);
    case STATE_PRE_VOTES: return decode_nodes(json, peers, &report->pre_votes);
    case STATE_TIMEOUT_NOW: return decode_node(json, peers, &report->timeout_now);
    case STATE_MATCH_INDEX: return decode_indexes(json, peers, &report->match);
    case STATE_NEXT_INDEX: return decode_indexes(json, peers, &report->next);
    case STATE_STATE_HASH: return decode_pair(json, &report->hashed_index, &report->state_hash);
    case STATE_SINGLE_CHANGES:
    case STATE_LEARNER_CHANGES:
    case STATE_JOINT_CHANGES:
    case STATE_TRANSFERS:
    case STATE_THESIS_MEMBERSHIP:
    case STATE_PRE_VOTE:
    case STATE_RETRIES:
    case STATE_HALF_COMMITS:
    case STATE_SNAPSHOTS:
    case STATE_DEFERS_WRITES:
    case STATE_DEFERS_APPLIES:
    case STATE_DEFERS_SNAPSHOTS:
    case STATE_CHECKS_APPLIES:
    case STATE_SYNCS:
    case STATE_MEMBER_COUNT: break;
    }
    return false;
}

err_t state_report_decode(uint32_t peers, const json_t *body, struct state_report *report)
{
    for (enum state_member member = 0; member < STATE_MEMBER_COUNT; member++) {
        json_t *json = json_object_get(body, state_member_names[member]);
        if (json == NULL || (STATE_DECLARATIONS >> member & 1)) continue;

        if (!decode_member(member, json, peers, report))
            return err_set(ERR_INPUT, "invalid member '%s'", state_member_names[member]);
        report->members |= 1ull << member;
    }
    return ERR_OK;
}

void state_report_free(struct state_report *report)
{
    free(report->runs);
    free(report->entries);
    report->runs = NULL;
    report->entries = NULL;
}

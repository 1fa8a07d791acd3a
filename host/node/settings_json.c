/* host/node/settings_json.c - encodes a plan's settings, and validates those of a node. */
#include "host/node/settings_json.h"

#include <jansson.h>
#include <string.h>

json_t *settings_to_json(const struct settings *settings, uint64_t log_limit)
{
    struct steering wanted = steering_ideal(settings);
    json_t *object = json_pack(
        "{s:b, s:b, s:s, s:b, s:i, s:i, s:i}", "pre_vote", wanted.features.pre_vote, "check_quorum",
        wanted.features.check_quorum, "reads", read_mode_names[wanted.features.reads], "noop",
        wanted.has_noop, "election_min_ms", (int)wanted.election_min_ms, "election_max_ms",
        (int)wanted.election_max_ms, "heartbeat_ms", (int)wanted.heartbeat_ms);

    if (log_limit != 0)
        json_object_set_new(object, "log_limit", json_integer((json_int_t)log_limit));
    return object;
}

static err_t read_switch(const char *name, const json_t *value, bool *is_on)
{
    *is_on = json_is_true(value);
    if (json_is_boolean(value)) return ERR_OK;
    return err_set(ERR_INPUT, "the setting '%s' must be true or false", name);
}

static err_t read_timer(const char *name, const json_t *value, uint32_t *ms)
{
    double number = json_number_value(value);
    if (number < 1) return err_set(ERR_INPUT, "the setting '%s' must be at least 1", name);

    *ms = (uint32_t)MIN_OF(number, INT32_MAX);
    return ERR_OK;
}

static err_t read_mode(const json_t *value, enum read_mode *mode)
{
    const char *word = json_string_value(value);
    for (*mode = 0; word != NULL && *mode < READ_MODE_COUNT; ++*mode)
        if (strcmp(word, read_mode_names[*mode]) == 0) return ERR_OK;
    return err_set(ERR_INPUT, "the setting 'reads' must be log, index or lease");
}

static err_t read_setting(const char *name, const json_t *value, struct steering *node)
{
    struct features *features = &node->features;
    if (strcmp(name, "pre_vote") == 0) return read_switch(name, value, &features->pre_vote);
    if (strcmp(name, "check_quorum") == 0) return read_switch(name, value, &features->check_quorum);
    if (strcmp(name, "reads") == 0) return read_mode(value, &features->reads);
    if (strcmp(name, "noop") == 0) return read_switch(name, value, &node->has_noop);

    if (strcmp(name, "election_min_ms") == 0)
        return read_timer(name, value, &node->election_min_ms);
    if (strcmp(name, "election_max_ms") == 0)
        return read_timer(name, value, &node->election_max_ms);
    if (strcmp(name, "heartbeat_ms") == 0) return read_timer(name, value, &node->heartbeat_ms);

    /* a node may return the object that it got, and no plan can require this member */
    if (strcmp(name, "log_limit") == 0) return ERR_OK;
    return err_set(ERR_INPUT, "unknown setting '%.40s'", name);
}

err_t settings_from_json(json_t *object, struct steering *steering)
{
    if (!json_is_object(object)) return err_set(ERR_INPUT, "'settings' must be an object");

    const char *name;
    json_t *value;
    json_object_foreach (object, name, value)
        if (read_setting(name, value, steering) != ERR_OK) return ERR_INPUT;

    if (json_object_get(object, "pre_vote") != NULL) steering->confirmed |= SETTING_BIT(PRE_VOTE);
    if (json_object_get(object, "reads") != NULL) steering->confirmed |= SETTING_BIT(READS);

    bool has_one_bound = (steering->election_min_ms == 0) != (steering->election_max_ms == 0);
    if (has_one_bound || steering->election_min_ms > steering->election_max_ms)
        return err_set(ERR_INPUT, "'election_min_ms' and 'election_max_ms' must form a range");
    return ERR_OK;
}

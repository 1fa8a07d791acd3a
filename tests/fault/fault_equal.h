/* tests/fault/fault_equal.h - compares two commands or two plans. Line numbers are ignored. */
#ifndef TESTS_FAULT_FAULT_EQUAL_H
#define TESTS_FAULT_FAULT_EQUAL_H

#include <string.h>

#include "fault/plan/plan.h"

static inline bool text_equal(const char *a, const char *b)
{
    return a == NULL || b == NULL ? a == b : strcmp(a, b) == 0;
}

static inline bool selector_equal(const struct selector *a, const struct selector *b)
{
    return a->words == b->words && a->peers == b->peers;
}

static inline bool comparison_equal(const struct comparison *a, const struct comparison *b)
{
    return a->measure == b->measure && a->field == b->field && a->event == b->event &&
           memcmp(&a->kinds, &b->kinds, sizeof(a->kinds)) == 0 && a->relation == b->relation &&
           a->number == b->number && memcmp(&a->terms, &b->terms, sizeof(a->terms)) == 0 &&
           a->other_field == b->other_field && selector_equal(&a->other, &b->other);
}

static inline bool command_equal(const struct command *a, const struct command *b)
{
    bool same = a->verb == b->verb && a->groups == b->groups && a->rule_fields == b->rule_fields &&
                memcmp(&a->rule, &b->rule, sizeof(a->rule)) == 0 && a->time_ns == b->time_ns &&
                a->rate_ppm == b->rate_ppm && a->crash_point == b->crash_point &&
                a->disk_errno == b->disk_errno && a->spared_writes == b->spared_writes &&
                a->leaves_zeros == b->leaves_zeros && a->skips == b->skips &&
                a->is_on == b->is_on && a->is_forced == b->is_forced &&
                a->as_learner == b->as_learner && a->is_nowait == b->is_nowait &&
                a->in_snapshot == b->in_snapshot && a->only_cuts == b->only_cuts &&
                a->sequence == b->sequence && memcmp(&a->load, &b->load, sizeof(a->load)) == 0 &&
                text_equal(a->key, b->key) && text_equal(a->value, b->value) &&
                text_equal(a->expected, b->expected);
    for (size_t i = 0; i < GROUPS_MAX; i++)
        same = same && selector_equal(&a->group[i], &b->group[i]);
    return same;
}

static inline bool step_equal(const struct step *a, const struct step *b)
{
    if ((a->command == NULL) != (b->command == NULL)) return false;
    if (a->command != NULL && !command_equal(a->command, b->command)) return false;
    return a->kind == b->kind && a->time_ns == b->time_ns && a->until_ns == b->until_ns &&
           a->within_ns == b->within_ns && a->for_ns == b->for_ns && a->no_answer == b->no_answer &&
           a->any_result == b->any_result && a->expect == b->expect && a->match == b->match &&
           selector_equal(&a->on, &b->on) && a->ending == b->ending &&
           comparison_equal(step_comparison(a), step_comparison(b)) && a->peers == b->peers &&
           a->outcomes == b->outcomes && a->number == b->number && text_equal(a->key, b->key) &&
           text_equal(a->value, b->value) && a->pane == b->pane;
}

static inline bool settings_equal(const struct settings *a, const struct settings *b)
{
    return text_equal(a->preset, b->preset) && a->voters == b->voters &&
           a->features.pre_vote == b->features.pre_vote &&
           a->features.check_quorum == b->features.check_quorum &&
           a->features.reads == b->features.reads && a->election_min_ns == b->election_min_ns &&
           a->election_max_ns == b->election_max_ns && a->heartbeat_ns == b->heartbeat_ns;
}

static inline bool plan_equal(const struct plan *a, const struct plan *b)
{
    bool same = a->peers == b->peers && a->seed == b->seed &&
                settings_equal(&a->settings, &b->settings) && a->count == b->count;
    for (size_t i = 0; same && i < a->count; i++) same = step_equal(&a->steps[i], &b->steps[i]);
    return same;
}

#endif

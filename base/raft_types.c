/* base/raft_types.c - the names and descriptions that base/raft_types.h declares. */
#include "base/raft_types.h"

#include <stdio.h>
#include <string.h>

const char *role_name(uint32_t role)
{
    static const char *const names[] = { ROLE_LIST(ROW_VALUE) };
    return role < COUNT(names) ? names[role] : "?";
}

const char *message_kind_name(uint32_t kind)
{
    static const char *const names[] = { MESSAGE_LIST(ROW_VALUE) };
    return kind < COUNT(names) ? names[kind] : "?";
}

const char *entry_kind_name(uint32_t kind)
{
    static const char *const names[] = { ENTRY_LIST(ROW_VALUE) };
    return kind < COUNT(names) ? names[kind] : "?";
}

#define FAILURE_DEFINITION(name, title, text) const char FAILURE_##name[] = #name;
FAILURE_LIST(FAILURE_DEFINITION)
#undef FAILURE_DEFINITION

uint64_t invariant_encode(const char *name)
{
    uint64_t packed = 0;
    memcpy(&packed, name, strnlen(name, sizeof(packed)));
    return packed;
}

const struct failure_kind *failure_find(const char *name)
{
#define RULE_ROW(name, title, text) { #name, title, text, true },
#define FAILURE_ROW(name, title, text) { #name, title, text, false },
    static const struct failure_kind kinds[] = { SAFETY_RULE_LIST(RULE_ROW)
                                                     FAILURE_LIST(FAILURE_ROW) };
#undef FAILURE_ROW
#undef RULE_ROW
    static const struct failure_kind unknown = { "?", "rule broken", "unknown", false };
    size_t length = strcspn(name, ":");
    for (size_t i = 0; i < COUNT(kinds); i++)
        if (strlen(kinds[i].name) == length && strncmp(name, kinds[i].name, length) == 0)
            return &kinds[i];
    return &unknown;
}

const char *failure_rule_name(const struct failure_kind *kind)
{
    static const char *const names[][2] = {
        { "ES", "Election Safety" },      { "LA", "Leader Append-Only" },
        { "LM", "Log Matching" },         { "LC", "Leader Completeness" },
        { "SM", "State Machine Safety" }, { "LZ", "Linearizability" },
        { "V1", "The one-vote rule" },    { "PR", "The store-first rule" },
        { "CQ", "The commit rule" },      { "MI", "The matchIndex rule" },
    };
    for (size_t i = 0; i < COUNT(names); i++)
        if (strcmp(kind->name, names[i][0]) == 0) return names[i][1];
    return "A safety rule";
}

const char *failure_print(const char *name, const char *how, char *text, size_t size)
{
    const struct failure_kind *kind = failure_find(name);
    /* in these cases, `how` already names the failed check */
    if (strcmp(kind->name, FAILURE_LV) == 0 || strcmp(kind->name, "LZ") == 0 ||
        (strcmp(kind->name, FAILURE_CHECK) == 0 && strstr(how, kind->title) != NULL))
        snprintf(text, size, "%s", how);
    else snprintf(text, size, "%s: %s: %s", kind->name, kind->title, how);
    return text;
}

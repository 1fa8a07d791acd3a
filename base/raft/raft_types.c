/* base/raft/raft_types.c - the names and descriptions that base/raft/raft_types.h declares. */
#include "base/raft/raft_types.h"

const char *role_name(enum role role)
{
    static const char *const names[] = { ROLE_LIST(NUMBERED_VALUE) };
    return role < COUNT(names) ? names[role] : "?";
}

const char *message_kind_name(uint32_t kind)
{
    static const char *const names[] = { MESSAGE_LIST(NUMBERED_VALUE) };
    return kind < COUNT(names) ? names[kind] : "?";
}

const char *entry_kind_name(uint32_t kind)
{
    static const char *const names[] = { ENTRY_LIST(ROW_VALUE) };
    return kind < COUNT(names) ? names[kind] : "?";
}

/* base/events/state_member.c - the names of the members. */
#include "base/events/state_member.h"

#include "base/base.h"

const char *const state_member_names[STATE_MEMBER_COUNT] = { STATE_MEMBER_LIST(NUMBERED_VALUE) };

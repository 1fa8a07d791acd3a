/* base/raft/operation.c - the names of operations and outcomes. */
#include "base/raft/operation.h"

const char *const operation_names[OPERATION_COUNT] = { OPERATION_LIST(NUMBERED_VALUE) };

const char *const outcome_names[] = {
#define OUTCOME_NAME(name, text) text,
    OUTCOME_LIST(OUTCOME_NAME)
#undef OUTCOME_NAME
};

const char *operation_name(uint32_t operation)
{
    return operation < OPERATION_COUNT ? operation_names[operation] : "?";
}

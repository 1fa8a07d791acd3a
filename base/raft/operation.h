/* base/raft/operation.h - the operations of the key-value store, and their possible outcomes.
 * Owns   their names and numbers. Commands (node/kv.h), verbs and loads (fault/command.h) and
 *        histories (check/history/history.h) use the same numbers.
 * Leaves their effects to node/kv.h. */
#ifndef BASE_RAFT_OPERATION_H
#define BASE_RAFT_OPERATION_H

#include "base/base.h"

#define OPERATION_LIST(X)                                                                          \
    X(PUT, 0, "put") X(GET, 1, "get") X(DEL, 2, "del") X(APPEND, 3, "append") X(CAS, 4, "cas")
#define OPERATION_ENUM(name, number, ...) OPERATION_##name = (number),
enum operation_kind : uint8_t { OPERATION_LIST(OPERATION_ENUM) };
#undef OPERATION_ENUM
enum { OPERATION_COUNT = ROW_COUNT(OPERATION_LIST) };
extern const char *const operation_names[OPERATION_COUNT];
/* Return the operation's name, or "?" for an unknown number. */
const char *operation_name(uint32_t operation);

/* The outcomes of operations. Client results (node/client/client.h) and histories
 * (check/history/history.h) use these numbers. */
#define OUTCOME_LIST(X) X(OK, "ok") X(FAIL, "fail") X(UNKNOWN, "unknown")
extern const char *const outcome_names[];

#endif

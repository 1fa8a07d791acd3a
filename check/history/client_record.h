/* check/history/client_record.h - the one record of each client operation: who was asked, what the
 * client was told, which log entry has the operation, and what became of that entry.
 *
 * "ok" is what a client heard, and "committed" is what the logs show. A correct Raft answers ok
 * only after the commit [R §5.3], but a beginner's often answers when it appends the entry. So this
 * module never derives one from the other. It learns of calls and answers from the client, and of
 * entries and commits from the peers. Whoever runs the cluster feeds it, and publishes what it
 * finds as OPERATION_ENTRY events. The dashboard, the pages and the explanations read only those
 * events (replay/model/client_operations.h), so they cannot disagree with each other or with the
 * verdict.
 *
 * An entry of Ringside's own Raft has its client's session and sequence number. A user's node
 * reports only a text such as "put x 1", which several operations may share.
 *
 * One rule connects the two: an answer must agree with its entry. "ok" promises that the write is
 * committed, and a definite error promises that it never takes effect. The record judges both as
 * soon as the entry's fate is certain, so no client has to read the key.
 *
 * Owns   which entry belongs to an operation, that entry's fate, and whether the answer agrees.
 * Leaves judging the values of answers to check/history/linearizable.h.
 * Always (CLR1) an operation gets an entry only if that can be no other waiting operation's. It
 *               keeps the entry by index and term, and moves on only to a copy that a retry has
 *               caused
 *        (CLR2) a refused write is blamed only if no other call has had its text, and if the
 *               refusal cannot be the result of applying its entry. A state machine may reject a
 *               committed command, for example because its session has expired
 *        (CLR3) an entry counts as replaced as soon as it can never be committed, even if a leader
 *               that is cut off still has it
 *        (CLR4) a write is lost only if its client heard ok, its entry was replaced, and no entry
 *               that can still be committed may contain it. A retry, or a batch whose text Ringside
 *               cannot read, is such an entry, but the entry of a later operation is not
 *        -      memory is bounded. If something had to be forgotten, nobody is blamed for it. */
#ifndef CHECK_HISTORY_CLIENT_RECORD_H
#define CHECK_HISTORY_CLIENT_RECORD_H

#include "base/results/violation.h"
#include "check/history/history.h"

struct client_record;

/* The identity of a request in the entries of Ringside's own Raft. It is { 0 } for a user's
 * node. */
struct request_id {
    uint64_t session, sequence;
};

/* Return an empty record. It calls `publish` with an OPERATION_ENTRY event, whose time is 0,
 * whenever an operation gets an entry or that entry's fate changes. `publish` must not call this
 * module. */
struct client_record *client_record_new(void (*publish)(void *context, struct trace_event *event),
                                        void *context);
void client_record_free(struct client_record *record);

/* Note a call at cluster time `now_ns`. operation->number must be unique and not 0. The strings are
 * not kept. */
void client_record_call(struct client_record *record, const struct operation *operation,
                        struct request_id request, uint64_t now_ns);
/* Note that `peer` (1..PEER_MAX) has answered one copy of a request with a definite error. The
 * client may still retry, and succeed. Unknown numbers are ignored. */
void client_record_refusal(struct client_record *record, uint32_t number, uint32_t peer);
/* Note that every copy of a write was refused, before its answer is noted. Its entry is then judged
 * as that of a failed write, even if the history has an unknown outcome. */
void client_record_each_copy_refused(struct client_record *record, uint32_t number);
/* Note the `status`, and the answering `peer`, of an operation. Unknown numbers are ignored. */
void client_record_answer(struct client_record *record, const struct operation *operation,
                          uint64_t now_ns);

/* Note a trace event of any kind. The events of each peer must be in order. */
void client_record_add_event(struct client_record *record, const struct trace_event *event);
/* Note that events were lost, so that a retry may have gone unseen. */
void client_record_events_missed(struct client_record *record);
/* Return false if no command could tell the record anything. */
bool client_record_needs_commands(const struct client_record *record);
/* Note the command of an entry, before or after the event of its leader, and any number of times.
 * The entry must have been sanitized. */
void client_record_add_command(struct client_record *record, const struct preview_entry *command);

/* Return true and fill in `violation` if an answer contradicts its entry (CLR2, CLR4). Each is
 * reported once. Call this after answers and events, but only when the record has all events up to
 * the latest answer or refusal. */
bool client_record_find_violation(struct client_record *record, struct violation *violation);
/* Return true if only one call to a user's node has had this write's text, but two committed
 * entries have it. Write their indexes in ascending order. This alone is no failure, because the
 * node may skip the second entry [R §8]. */
bool client_record_find_duplicate(const struct client_record *record, const struct operation *write,
                                  uint64_t indexes[2]);

#endif

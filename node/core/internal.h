/* node/core/internal.h - shared by the files in node/core. No other folder includes it. */
#ifndef NODE_CORE_INTERNAL_H
#define NODE_CORE_INTERNAL_H

#include "base/rng.h"
#include "node/core/rules.h"

/* These three functions, defined in raft.c, are the only ones that change the role or the term. */
void become_follower(struct raft *raft, struct update *update, uint64_t term, uint32_t caused_by);
void become_candidate(struct raft *raft, struct update *update, uint64_t waited_ns);
void become_leader(struct raft *raft, struct update *update);

/* Become a follower of the current term's leader. */
void follow_leader(struct raft *raft, struct update *update, uint32_t leader);
void reset_election_timer(struct raft *raft);
/* Add a message to the update. The caller sets the kind-specific members. */
struct message *send_before_write(const struct raft *raft, struct update *update,
                                  enum message_kind kind, uint32_t to);
struct message *send_after_write(const struct raft *raft, struct update *update,
                                 enum message_kind kind, uint32_t to);
void append_entry(struct raft *raft, struct update *update, uint64_t term);
void truncate_log(struct raft *raft, struct update *update, uint64_t from, uint32_t caused_by);

/* ---- defined in election.c ---- */
void on_vote_request(struct raft *raft, const struct message *request, struct update *update);
void on_vote_reply(struct raft *raft, const struct message *reply, struct update *update);
void count_vote(struct raft *raft, uint32_t from, uint64_t term, struct update *update);

/* ---- defined in commit.c ---- */
/* Set the commit index, and add a trace event of the given kind. */
void set_commit_index(struct raft *raft, struct update *update, uint64_t index,
                      enum trace_kind event_kind);
void advance_leader_commit(struct raft *raft, struct update *update);
void advance_follower_commit(struct raft *raft, const struct message *append,
                             struct update *update);

/* ---- defined in replication.c ---- */
void on_append_request(struct raft *raft, const struct message *append, struct update *update);
void on_append_reply(struct raft *raft, const struct message *reply, struct update *update);
void flush_appends(struct raft *raft, struct update *update);
/* Add an event for the client entries appended since the last PROPOSED event. */
void trace_proposed(struct raft *raft, struct update *update);
void on_sent_partly(struct raft *raft, const struct message *append, uint64_t sent_to);

/* ---- defined in snapshot.c ---- */
bool needs_snapshot(const struct raft *raft, uint32_t id);
void send_snapshot(struct raft *raft, uint32_t id, struct update *update);
void on_snapshot_request(struct raft *raft, const struct message *request, struct update *update);
void on_snapshot_reply(struct raft *raft, const struct message *reply, struct update *update);
void on_chunk_stored(struct raft *raft, uint64_t next_offset, struct update *update);
void on_installed(struct raft *raft, struct update *update);
void on_compact(struct raft *raft, uint64_t index, struct update *update);

#endif

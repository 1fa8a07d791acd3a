/* node/core/internal.h - shared by the files in node/core. No other folder includes it. */
#ifndef NODE_CORE_INTERNAL_H
#define NODE_CORE_INTERNAL_H

#include "base/rng.h"
#include "node/core/rules.h"

/* Why an election or a pre-vote starts. */
struct campaign {
    uint64_t waited_ns; /* how long the election timer has run, or 0 if it is not the cause */
    bool is_transfer;   /* true if the leader has asked for it */
};

/* These four functions, defined in raft.c, are the only ones that change the role or the term. */
void become_follower(struct raft *raft, struct update *update, uint64_t term, uint32_t caused_by);
void become_pre_candidate(struct raft *raft, struct update *update, struct campaign campaign);
void become_candidate(struct raft *raft, struct update *update, struct campaign campaign);
void become_leader(struct raft *raft, struct update *update);

/* Become a follower of the current term's leader, which has sent `request`. */
void follow_leader(struct raft *raft, struct update *update, const struct message *request);
void reset_election_timer(struct raft *raft);
/* Add a message to the update. The caller sets the kind-specific members. */
struct message *send_before_write(const struct raft *raft, struct update *update,
                                  enum message_kind kind, uint32_t to);
struct message *send_after_write(const struct raft *raft, struct update *update,
                                 enum message_kind kind, uint32_t to);
void append_entry(struct raft *raft, struct update *update, uint64_t term);
void truncate_log(struct raft *raft, struct update *update, uint64_t from, uint32_t caused_by);

/* ---- defined in election.c ---- */
/* Send a vote or pre-vote request for `term` to all other voters. */
void request_votes(struct raft *raft, enum message_kind kind, uint64_t term, bool is_transfer,
                   struct update *update);
/* Add a vote or pre-vote to raft->votes, with an event. Return true if it completes a quorum. */
bool tally_vote(struct raft *raft, enum trace_kind kind, uint32_t from, uint64_t term,
                struct update *update);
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
/* Start sending entries to `peers`, about whose logs the leader knows nothing. */
void add_recipients(struct raft *raft, peer_set peers);
/* Send a request to each of these recipients in this turn's flush. */
void schedule_heartbeats(struct raft *raft, peer_set peers);
/* Send the next heartbeats soon, even if they are rare, because something waits for a reply. */
void hasten_heartbeats(struct raft *raft);
/* Record a reply to an append or snapshot request. Return its sender, or NULL if the reply must be
 * ignored. */
struct follower *accept_reply(struct raft *raft, const struct message *reply);
/* Append an entry that no client has proposed. */
void append_own_entry(struct raft *raft, enum proposal_kind proposal, struct update *update);
/* Append an empty entry, unless the log has an entry of this leader's term [R §8]. */
void ensure_own_entry(struct raft *raft, struct update *update);
void flush_appends(struct raft *raft, struct update *update);
/* Send the commit index to these recipients now, except to those that need a snapshot. */
void announce_commit(struct raft *raft, peer_set peers, struct update *update);
/* Add an event for the client entries appended since the last PROPOSED event. */
void trace_proposed(struct raft *raft, struct update *update);
void on_sent_partly(struct raft *raft, const struct message *append, uint64_t sent_to);

/* ---- defined in snapshot.c ---- */
bool needs_snapshot(const struct raft *raft, uint32_t id);
void send_snapshot(struct raft *raft, uint32_t id, struct update *update);
void on_snapshot_request(struct raft *raft, const struct message *request, struct update *update);
void on_snapshot_reply(struct raft *raft, const struct message *reply, struct update *update);
void on_early_chunk(struct raft *raft, const struct message *request, struct update *update);
void on_chunk_stored(struct raft *raft, uint64_t next_offset, struct update *update);
void on_installed(struct raft *raft, const struct configuration *configuration,
                  struct update *update);
void on_compact(struct raft *raft, uint64_t index, struct update *update);

/* ---- defined in pre_vote.c ---- */
void on_pre_vote_request(struct raft *raft, const struct message *request, struct update *update);
void on_pre_vote_reply(struct raft *raft, const struct message *reply, struct update *update);
void count_pre_vote(struct raft *raft, uint32_t from, struct update *update);

/* ---- defined in check_quorum.c ---- */
/* Renew this peer's promise if `request` shows that a leader is alive. */
void note_contact(struct raft *raft, const struct message *request, bool granted);
bool has_live_leader(const struct raft *raft);
/* Step down if no quorum has replied for too long. */
void check_quorum(struct raft *raft, struct update *update);

/* ---- defined in configuration_log.c ---- */
struct configuration initial_configuration(const struct raft *raft);
bool is_voter(const struct raft *raft, uint32_t id);
bool is_member(const struct raft *raft, uint32_t id);
bool is_configuration_committed(const struct raft *raft);
bool may_campaign(const struct raft *raft);
/* Keep raft->configuration in step with each kind of change to the log. */
void append_configuration(struct raft *raft, struct configuration next, struct update *update);
void receive_configurations(struct raft *raft, const struct message *append, uint64_t from,
                            struct update *update);
void truncate_configuration(struct raft *raft, uint64_t from, struct update *update);
void install_configuration(struct raft *raft, const struct configuration *snapshot,
                           struct update *update);

/* ---- defined in membership.c ---- */
void on_change(struct raft *raft, const struct change_request *request, struct update *update);
/* Return true if no change is in progress, so that advance_membership has nothing to do. */
bool is_membership_settled(const struct raft *raft);
/* Take the next step of a change, if it is possible. The leader may step down. */
void advance_membership(struct raft *raft, struct update *update);
/* End the change if its last entry is committed. */
void finish_change(struct raft *raft, struct update *update);
/* End the change because the leader of `led_term` steps down. */
void abandon_change(struct raft *raft, uint64_t led_term, struct update *update);
/* Tell the host how an accepted change or transfer has ended. */
void report_outcome(struct raft *raft, const struct change_request *request,
                    enum change_outcome outcome, struct update *update);

/* ---- defined in catch_up.c ---- */
/* Return CHANGE_DONE if enough of the target's voters reply (I8), CHANGE_PENDING if they need more
 * time, and otherwise CHANGE_NO_QUORUM. */
enum change_outcome poll_voters(struct raft *raft);
/* Return CHANGE_DONE if `learners` can be promoted, CHANGE_PENDING if they need more time, and
 * otherwise the reason to give up. */
enum change_outcome catch_up(struct raft *raft, peer_set learners);

/* ---- defined in transfer.c ---- */
/* Return CHANGE_PENDING, or the reason for a refusal. */
enum change_outcome begin_transfer(struct raft *raft, peer_set target);
void advance_transfer(struct raft *raft, struct update *update);
/* Give the election time to finish, after the leader has stepped down during a transfer. */
void await_successor(struct raft *raft);
/* End the transfer that is in progress, if there is one. */
void end_transfer(struct raft *raft, struct update *update);
/* Step down in favor of the voter with the longest log. */
void hand_over(struct raft *raft, struct update *update);
void on_timeout_now(struct raft *raft, const struct message *message, struct update *update);

/* ---- defined in read_index.c ---- */
/* Return the round for a request that the leader sends now. */
struct round current_round(const struct raft *raft);
void on_read_index_request(struct raft *raft, const struct message *request);
void on_read_index_reply(struct raft *raft, const struct message *reply, struct update *update);
/* Start the round or request that reads are waiting for, and confirm reads. */
void advance_reads(struct raft *raft, struct update *update);

#endif

/* node/bugs/wrong_event_loop.h - reproduces published bugs by replacing functions of a peer's event
 * loop: its turn rules, its disk and its network.
 * Owns   the replacements, each named after its mistake, and their state (struct
 *        bug_hooks).
 * Leaves the table of bugs to node/bugs/bug.c, and the correct functions for disk and network to
 *        node/bugs/bug_hooks.c. */
#ifndef NODE_BUGS_WRONG_EVENT_LOOP_H
#define NODE_BUGS_WRONG_EVENT_LOOP_H

#include "node/bugs/bug_hooks.h"

/* ---- turn rules ---- */
enum packing skip_large_entry(uint32_t count, size_t bytes, const struct entry *next);
err_t apply_again(struct peer *peer, const struct entry *entry, struct kv_answer *answer);
err_t apply_only_on_leader(struct peer *peer, const struct entry *entry, struct kv_answer *answer);
enum reply_status report_deposed_as_failed(const struct peer *peer);

/* ---- the disk ---- */
err_t term_with_entries_only(struct bug_hooks *hooks, const struct disk_save *save, int *error);
err_t write_without_vote(struct bug_hooks *hooks, const struct disk_save *save, int *error);
err_t vote_then_term(struct bug_hooks *hooks, const struct disk_save *save, int *error);
err_t write_later(struct bug_hooks *hooks, const struct disk_save *save, int *error);
bool receive_after_write(struct bug_hooks *hooks, struct packet *packet);
err_t write_unsynced(struct bug_hooks *hooks, const struct disk_save *save, int *error);
err_t truncate_unsynced(struct bug_hooks *hooks, const struct disk_save *save, int *error);
err_t send_heartbeats_anyway(struct bug_hooks *hooks, const struct disk_save *save, int *error);
err_t ignore_failed_write(struct bug_hooks *hooks, const struct disk_save *save, int *error);

/* ---- the network ---- */
struct snapshot_id name_newest_snapshot(const struct peer *peer, uint32_t follower);
void send_until_one_fails(struct bug_hooks *hooks, struct packet *packet);
bool acknowledge_on_arrival(struct bug_hooks *hooks, struct packet *packet);
bool take_term_from_snapshot(struct bug_hooks *hooks, struct packet *packet);
bool learner_ignores_elections(struct bug_hooks *hooks, struct packet *packet);
bool record_replies(struct bug_hooks *hooks, struct packet *packet);
void begin_new_round(struct bug_hooks *hooks);
void call_sequentially(struct bug_hooks *hooks, struct packet *packet);
bool return_from_call(struct bug_hooks *hooks, struct packet *packet);
void make_pending_calls(struct bug_hooks *hooks);
/* Discard the calls that are still pending. */
void discard_calls(struct bug_hooks *hooks);

#endif

/* check/stall/causes.h - the causes of a stall, one function for each.
 * Owns   how each cause is recognized. Its function adds findings, or none if it does not apply.
 * Leaves their order to the table in check/stall/diagnosis.c. */
#ifndef CHECK_STALL_CAUSES_H
#define CHECK_STALL_CAUSES_H

#include "check/stall/support.h"

typedef void cause_finder(struct diagnosis *diagnosis);

/* In causes_of_state.c. They need only the faults and the peers' state. */
cause_finder cause_no_majority, cause_leader_without_majority, cause_clients_cut_off;
cause_finder cause_needed_peer_blocked, cause_transfer, cause_old_entry, cause_refusal;
cause_finder cause_slow_candidate, cause_slow_quorum, cause_slow_followers, cause_slow_clients;
cause_finder cause_wanted_leader, cause_hopeless_clients;
cause_finder cause_no_timers, cause_no_heartbeats, cause_same_timers, cause_held_messages;

/* In causes_of_behavior.c. They also need facts.evidence. */
cause_finder cause_lost_leader, cause_changing_leaders, cause_disruptions, cause_overload;
cause_finder cause_former_leader;
cause_finder cause_stuck_exchange, cause_futile_exchange, cause_refused_votes, cause_few_pre_votes;
cause_finder cause_silent_leader, cause_idle_candidates, cause_held_back, cause_timers_running;

/* Add the details that no cause has named: who else is missing, and what slows the others down. */
void causes_add_background(struct diagnosis *diagnosis);

#endif

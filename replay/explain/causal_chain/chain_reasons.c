/* replay/explain/causal_chain/chain_reasons.c - compares each event of a causal chain with the
 * earlier events and with the peers' logs, and says what Raft requires at that point. */
#include "replay/explain/causal_chain/chain_reasons.h"

#include "base/events/operation_event.h"
#include "fault/command_event.h"
#include "replay/explain/explanation.h"
#include "replay/model/entries.h"
#include "replay/model/replay.h"
#include "replay/model/summary/quorum_text.h"
#include "replay/model/summary/summary.h"

#include "base/words/message_text.h"
#include "base/words/message_words.h"
#include <stdio.h>
#include <string.h>

/* An event of the causal chain, and the cluster just after it. */
struct moment {
    struct out *out;
    struct chain_walk *walk;
    uint32_t row;
    const struct trace_event *event;
    const struct cluster_state *state;
    uint64_t index;    /* the index that the violation names, or 0 */
    uint64_t old_term; /* the term of the peer's entry at that index before the event, or 0 */
};

/* ---- facts ---- */

static bool breaks(const struct moment *now, enum failure_kind rule)
{
    return recording_failure(now->walk->recording) == rule;
}

static bool ends_before(const struct cluster_state *state, uint32_t peer, uint64_t index)
{
    const struct model_peer *own = &state->peer[peer];
    return own->published && own->page.last_index < index;
}

/* Return the last earlier event of a kind in the causal chain, or NULL. If `self` is not 0, that
 * peer must have reported it. */
static const struct trace_event *find_earlier(const struct moment *now, uint32_t kind,
                                              uint32_t self)
{
    for (uint32_t row = now->row; row > 0; row--) {
        const struct trace_event *event = &now->walk->chain->row[row - 1].event;
        if (event->kind == kind && (self == 0 || event->self == self)) return event;
    }
    return NULL;
}

/* Write `before`, "entry 3 (x=1) of term 2" for the index of the failure, and `after`. */
static void put_entry(const struct moment *now, const char *before, uint64_t term,
                      const char *after)
{
    out_add(now->out, "%s entry %llu", before, U(now->index));
    explanation_value(now->out, now->walk->recording, now->event->self, now->index, term);
    out_add(now->out, " of term %llu%s", U(term), after);
}

/* ---- elections ---- */

static void explain_candidacy(const struct moment *now)
{
    const struct cluster_state *state = now->state;
    if (breaks(now, FAILURE_LEADER_STABILITY))
        out_add(now->out, " The leader's heartbeats should have prevented this timeout.");
    else if (breaks(now, FAILURE_STORE_FIRST) || breaks(now, FAILURE_MONOTONIC_TERM) ||
             breaks(now, FAILURE_ONE_VOTE))
        out_add(now->out, " It must store the new term and its vote together, before it asks "
                          "for votes.");
    else if (state->leader != 0 && state->peer[state->leader].page.term < now->event->term)
        out_add(now->out, " Leader %u must step down if it sees this term.", state->leader);
    else
        out_add(now->out, " It sends RequestVote and needs %s votes.",
                quorum_needed(state, now->event->self).text);
}

static void explain_vote(const struct moment *now)
{
    if (now->index != 0)
        out_add(now->out, " From now on, it must reject the leaders of earlier terms.");
    else out_add(now->out, " It must not vote for another peer in term %llu.", U(now->event->term));
}

static void explain_following(const struct moment *now)
{
    uint64_t vote = now->state->peer[now->event->self].page.voted_for;
    bool voted_twice = now->walk->chain->ignored == FAILURE_ONE_VOTE ||
                       recording_failure(now->walk->recording) == FAILURE_ONE_VOTE;
    if (vote != 0 && voted_twice)
        out_add(now->out,
                " It must keep its vote for peer %llu, because only a higher term clears a vote.",
                U(vote));
}

static void explain_count(const struct moment *now)
{
    const struct trace_event *count = now->event,
                             *vote = find_earlier(now, TRACE_VOTE_GRANTED, count->other);
    if (now->state->peer[count->self].page.role == FOLLOWER)
        out_add(now->out, " It is no longer a candidate, so it must not count votes.");
    else if (vote != NULL && vote->term == count->term)
        out_add(now->out, " The vote is from term %llu, so it counts.", U(vote->term));
}

/* Compare the round trip of a vote with the election timeout [R §5.6]. */
static void explain_late_vote(const struct moment *now)
{
    const struct recording *recording = now->walk->recording;
    const struct trace_event *vote = now->event;
    struct trace_event event;

    out_add(now->out, " Like most replies, it arrives too late, after its election has ended");
    for (uint64_t at = now->walk->chain->row[now->row].position;
         at > 0 && recording_event(recording, --at, &event);) {
        bool is_request = event.kind == TRACE_BECAME_CANDIDATE && event.self == vote->self &&
                          event.term == vote->term;
        if (!is_request) continue;

        uint64_t took_ns = vote->time_ns - event.time_ns,
                 timeout_ns = recording_get_header(recording)->settings.election_max_ns;
        if (took_ns > timeout_ns && program_has(state_coverage(now->state).program,
                                                OBEYS_SETTINGS)) /* they have their own */
            out_add(now->out,
                    ". The round trip took %llu ms, and the election timeout is at most %llu ms",
                    U(took_ns / NS_PER_MS), U(timeout_ns / NS_PER_MS));
        break;
    }
    out_add(now->out, ".");
}

static bool logs_differ(const struct cluster_state *state, uint64_t index)
{
    uint64_t known = 0;
    for (uint32_t id = 1; id <= state->slots; id++) {
        uint64_t term = state_term_at(state, id, index);
        if (term != 0 && known != 0 && term != known) return true;
        if (term != 0) known = term;
    }
    return false;
}

/* Name the index of the failure, and the index at which the logs diverge if that is lower. */
static void explain_watched_index(const struct moment *now)
{
    const struct chain_walk *walk = now->walk;
    uint64_t first = now->index;
    recording_show(walk->recording, walk->chain->end, walk->model);
    while (first > 1 && now->index - first < UINT16_MAX && logs_differ(now->state, first - 1))
        first--;
    recording_show(walk->recording, walk->chain->row[now->row].position, walk->model);
    if (first < now->index)
        out_add(
            now->out,
            " Watch the logs: they will diverge at index %llu, and the failure will be at %llu.",
            U(first), U(now->index));
    else
        out_add(now->out, " Watch index %llu of the logs: the failure will happen there.",
                U(first));
}

/* Return the peers that have granted their votes to the winner, before its win. */
static peer_set find_voters(const struct moment *now)
{
    struct trace_event vote;
    peer_set voters = 0;
    for (uint64_t at = now->walk->chain->row[now->row].position;
         at > 0 && recording_event(now->walk->recording, --at, &vote);) {
        bool is_for_winner = vote.kind == TRACE_VOTE_GRANTED && vote.other == now->event->self &&
                             vote.term == now->event->term;
        if (is_for_winner && vote.self != vote.other) voters |= explanation_peer(vote.self);
    }
    return voters;
}

/* Say why the voters have accepted a winner that lacks a committed entry [R §5.4.1]. */
static void explain_newer_log(const struct moment *now)
{
    peer_set voters = find_voters(now);
    put_entry(now, " It lacks the committed", now->walk->committed_term, ".");
    if (voters == 0) return;
    out_add(now->out, " ");
    summary_name_peers(now->out, voters);
    out_add(now->out,
            " voted for it, because peer %u's entry of term %llu makes its log look newer.",
            now->event->self, U(now->old_term));
}

static void explain_win(const struct moment *now)
{
    const struct trace_event *win = now->event, *rival = find_earlier(now, TRACE_BECAME_LEADER, 0);
    uint64_t committed = now->walk->committed_term, term = now->old_term;
    bool is_missing = ends_before(now->state, win->self, now->index + (win->extra != 0));
    if (rival != NULL && rival->term == win->term && rival->self != win->self)
        out_add(now->out, " But peer %u has already won this term.", rival->self);
    else if (committed != 0 && term > committed && term < win->term) explain_newer_log(now);
    else if (committed != 0 && (is_missing || (term != 0 && term != committed)))
        put_entry(now, " But its log lacks the committed", committed, ".");
    else if (term != 0)
        put_entry(now, " It has", term, ", and sends it to followers that lack it.");
    else if (win->extra == 1 && state_term_at(now->state, win->self, now->index) == win->term)
        out_add(now->out, " It appends a noop, an entry without a command, as entry %llu.",
                U(now->index));
    else if (now->index != 0 && now->row == 0) explain_watched_index(now);
    else if (now->index != 0 && is_missing && find_earlier(now, TRACE_PROPOSED, 0) != NULL &&
             find_earlier(now, TRACE_COMMITTED, 0) == NULL && now->state->commit_index < now->index)
        out_add(now->out, " It lacks entry %llu. That is allowed, because it is not committed.",
                U(now->index));
    else if (now->index != 0) return;
    else if (breaks(now, FAILURE_ELECTION_SAFETY))
        out_add(now->out, " No other peer may win this term.");
    else if (find_earlier(now, TRACE_CONFLICTING, 0) != NULL)
        out_add(now->out, " Its answers must reflect all writes that earlier leaders confirmed.");
}

/* ---- entries ---- */

static void explain_append(const struct moment *now)
{
    const struct cluster_state *state = now->state;
    uint64_t index = now->index != 0 ? now->index : now->event->last_index;
    uint64_t term = state_term_at(state, now->event->self, index);
    uint32_t rival = 0;
    if (term == 0) return;

    peer_set holders = state_holders(state, index, term);
    for (uint32_t id = 1; id <= state->slots; id++) {
        uint64_t other = state_term_at(state, id, index);
        if (other != term && other != 0) rival = id;
    }
    if (now->event->kind == TRACE_APPENDED && breaks(now, FAILURE_STORE_FIRST) &&
        now->row + 1 == now->walk->chain->count)
        out_add(now->out, " It must store entry %llu on disk before it acknowledges it.", U(index));
    else if (now->event->kind == TRACE_APPENDED && breaks(now, FAILURE_LOG_MATCHING))
        out_add(now->out, " Its log must now equal the leader's up to entry %llu.", U(index));
    else if (now->event->kind == TRACE_APPENDED &&
             (holders & ~state_voters(state, now->event->self)) != 0)
        out_add(now->out, " Entry %llu of term %llu is now in %u logs.", U(index), U(term),
                peer_count(holders));
    else if (now->event->kind == TRACE_APPENDED)
        out_add(now->out, " Entry %llu of term %llu is now in %s logs.", U(index), U(term),
                quorum_share(state, now->event->self, holders).text);
    else if (rival != 0)
        out_add(now->out,
                " Peer %u has a different entry %llu, of term %llu. Only one of them may ever be "
                "committed.",
                rival, U(index), U(state_term_at(state, rival, index)));
    else if (summary_cut_off(state, now->event->self) != NULL &&
             !now->walk->chain->by_stale_leader[now->row])
        out_add(now->out,
                " To commit entry %llu, a majority must store it, but leader %u is cut off.",
                U(index), now->event->self);
    else out_add(now->out, " To commit entry %llu, a majority must store it.", U(index));
}

/* Return true if the leader's next commit in the causal chain is for an entry of an earlier
 * term. */
static bool commits_old_entry(const struct moment *now)
{
    const struct causal_chain *chain = now->walk->chain;
    for (uint32_t row = now->row + 1; row < chain->count; row++) {
        const struct trace_event *event = &chain->row[row].event;
        if (event->kind == TRACE_COMMITTED && event->self == now->event->self)
            return event->index_term != 0 && event->index_term < event->term;
    }
    return false;
}

/* Return true if the leader must not count the acknowledgment. */
static bool explain_ack(const struct moment *now, const struct message_event *ack)
{
    uint64_t index = now->index != 0 ? now->index : message_event_last_index(ack);
    uint64_t theirs = state_term_at(now->state, ack->from, index),
             own = state_term_at(now->state, ack->to, index);
    const struct status_page *leader = &now->state->peer[ack->to].page;
    uint64_t match = leader->followers[ack->from].match_index;
    bool is_late = ack->granted ? message_event_last_index(ack) < match : ack->prev_index <= match;
    bool still_leads = leader->role == LEADER && leader->term == ack->term;
    bool is_last_row = now->row + 1 == now->walk->chain->count;
    if (is_late && match > 0 && still_leads && is_last_row) {
        out_add(now->out,
                " But peer %u has already acknowledged entry %llu, so the leader must ignore this "
                "late reply.",
                ack->from, U(match));
        return true;
    }
    if (!ack->granted || message_event_last_index(ack) < index) return false;
    if (own != 0 && own == theirs && own < ack->term && commits_old_entry(now)) {
        out_add(now->out,
                " The leader must not count this copy, because entry %llu is from an earlier term "
                "(%llu). Even if a majority stores it, a later leader could overwrite it.",
                U(index), U(own));
        return true;
    }

    out_add(now->out, " The leader concludes that peer %u also has entry %llu", ack->from,
            U(index));
    if (ends_before(now->state, ack->from, index))
        out_add(now->out, ", but that peer's log now ends at entry %llu.",
                U(now->state->peer[ack->from].page.last_index));
    else if (theirs != 0 && own != 0 && theirs != own)
        out_add(now->out, " of term %llu, but that peer's entry is of term %llu.", U(own),
                U(theirs));
    else {
        out_add(now->out, ".");
        return false;
    }
    return true;
}

/* Return true if a reply to RequestVote is from an earlier term. */
static bool explain_vote_reply(const struct moment *now, const struct message_event *reply)
{
    uint64_t term = now->state->peer[reply->to].page.term;
    if (reply->term >= term) return false;

    if (breaks(now, FAILURE_UNMET_EXPECTATION) || breaks(now, FAILURE_TEST_FAILED))
        explain_late_vote(now);
    else if (now->state->peer[reply->to].page.role == FOLLOWER)
        out_add(now->out, " Peer %u is a follower now, so it must ignore this reply.", reply->to);
    else
        out_add(now->out, " Peer %u is already in term %llu, so it must ignore this reply.",
                reply->to, U(term));
    return true;
}

static void explain_request(const struct moment *now, const struct message_event *request)
{
    const struct status_page *page = &now->state->peer[request->to].page;
    uint64_t own = state_term_at(now->state, request->to, request->prev_index);
    if (request->term < page->term)
        out_add(now->out, " It is already in term %llu, so it must reject this.", U(page->term));
    else if (breaks(now, FAILURE_LEADER_STABILITY))
        out_add(now->out, " This is the last request before its timeout.");
    else if (own != 0 && own != request->prev_term)
        out_add(
            now->out,
            " The leader's entry %llu is of term %llu (prevLogTerm), but the follower's is of term "
            "%llu, so it must reject this.",
            U(request->prev_index), U(request->prev_term), U(own));
    else if (now->index != 0 && now->index <= page->commit_index)
        out_add(now->out, " It knows that entry %llu is committed, and no message may undo that.",
                U(now->index));
    else if (now->index > message_event_last_index(request))
        out_add(now->out,
                " This verifies the follower's log only up to index %llu, so it is no reason to %s "
                "entry %llu.",
                U(message_event_last_index(request)),
                breaks(now, FAILURE_MATCH_INDEX) ? "acknowledge" : "commit or delete",
                U(now->index));
    else if (now->index > request->prev_index)
        out_add(now->out, " The message carries the leader's entry %llu.", U(now->index));
}

static void explain_commit(const struct moment *now)
{
    const struct trace_event *commit = now->event;
    const struct cluster_state *state = now->state;
    uint64_t index = now->index, earlier = now->walk->committed_term, term = now->old_term;
    uint64_t newer = state_term_at(state, state->leader, index); /* the newest leader's entry */
    peer_set lacking = 0;
    if (index == 0) {
        out_add(now->out, " Up to this point, the cluster makes progress.");
        return;
    }

    for (uint32_t id = 1; id <= state->slots; id++) {
        uint64_t other = state_term_at(state, id, index);
        bool conflicts = other != 0 && term != 0 && other != term;
        if (conflicts || ends_before(state, id, index)) lacking |= peer_bit(id);
    }

    if (earlier != 0 && term != 0 && term != earlier)
        out_add(now->out, " Its entry %llu is of term %llu, but the committed one is of term %llu.",
                U(index), U(term), U(earlier));
    else if (commit->kind == TRACE_COMMIT_LEARNED)
        out_add(now->out, " It now knows that entry %llu must never change.", U(index));
    else if (!state_has_quorum(state, commit->self, ~lacking))
        out_add(now->out, " But entry %llu is in only %s logs.", U(index),
                quorum_share(state, commit->self, ~lacking).text);
    else if (term != 0 && newer != 0 && newer != term)
        out_add(now->out, " But leader %u already has a different entry %llu, of term %llu.",
                state->leader, U(index), U(newer));
    else if (!breaks(now, FAILURE_COMMIT_QUORUM) || now->row + 1 < now->walk->chain->count)
        out_add(now->out, " Entry %llu is now committed, so every later leader must have it.",
                U(index));
    if (earlier == 0) now->walk->committed_term = term;
}

static void explain_deletion(const struct moment *now)
{
    if (now->old_term == 0 || now->walk->committed_term == 0) return;
    if (now->old_term != now->walk->committed_term) {
        out_add(now->out, " This is allowed, because a different entry is committed there.");
        return;
    }
    out_add(now->out, " Entry %llu", U(now->index));
    explanation_value(now->out, now->walk->recording, now->event->self, now->index, now->old_term);
    out_add(now->out, " was committed, and this copy is now lost.");
    if (now->walk->loss == NULL) now->walk->loss = now->event;
}

bool chain_add_lost_write(struct out *out, const struct chain_walk *walk, const char *subject)
{
    const struct violation *violation = recording_violation(walk->recording);
    if (walk->loss == NULL || violation->reason != VIOLATION_COMMITS_SECOND_ENTRY) return false;
    const struct preview_entry *command =
        entries_find(recording_texts(walk->recording), walk->loss->self, walk->chain->index,
                     walk->committed_term);
    if (command == NULL || preview_is_noop(command) || preview_is(command, OPERATION_GET))
        return false;
    out_add(out, " %s ", subject);
    explanation_command(out, command);
    out_add(out, " is lost.");
    return true;
}

/* ---- clients and faults ---- */

static void explain_operation(const struct moment *now)
{
    struct operation_event operation = operation_event_decode(now->event);
    bool is_read = operation.op == OPERATION_GET;
    bool has_failed = operation.answer == ANSWER_ERROR || operation.answer == ANSWER_FALSE;

    if (now->event->kind == TRACE_CALLED)
        out_add(now->out, is_read ? " It must see every write that was answered before now."
                                  : " It must take effect at most once, before its answer.");
    else if (now->walk->chain->by_stale_leader[now->row])
        out_add(now->out, " It cannot know what a newer leader has written.");
    else if (is_read) out_add(now->out, " Compare this value with the earlier writes.");
    else if (has_failed) out_add(now->out, " This write has failed, so no read may see it.");
    else out_add(now->out, " Every later read must reflect this operation.");
}

/* A command such as `kill 1 2` has one event for each peer. Return true if another one follows. */
static bool stops_more_peers(const struct moment *now)
{
    uint64_t at = now->walk->chain->row[now->row].position;
    uint64_t end_ns = now->event->time_ns + NS_PER_MS;
    struct trace_event next;

    while (recording_event(now->walk->recording, ++at, &next) && next.time_ns < end_ns)
        if (next.kind == now->event->kind && next.other != now->event->other) return true;
    return false;
}

static void explain_stop(const struct moment *now)
{
    peer_set running = state_running(now->state);
    peer_set stopped = peers_up_to(now->state->slots) & ~running;
    if (now->event->kind == TRACE_KILLED && now->event->is_power_cut &&
        now->walk->chain->ignored == FAILURE_STORE_FIRST)
        out_add(now->out, " Peer %u loses the writes that it has not synced.", now->event->other);
    if (stops_more_peers(now)) {
        out_add(now->out, " Other peers stop at the same time.");
        return;
    }

    if (peer_count(stopped) > 1) {
        out_add(now->out, " ");
        summary_name_peers(now->out, stopped);
        out_add(now->out, " are now stopped.");
    }
    if (!quorum_is_known(now->state)) return;

    out_add(now->out, " That leaves %s peers, which is %s a majority.",
            quorum_share(now->state, PEER_NONE, running).text,
            state_has_quorum(now->state, PEER_NONE, running) ? "still" : "not");
}

static void explain_links(const struct moment *now)
{
    peer_set cut_off = 0;
    for (uint32_t id = 1; id <= now->state->slots; id++)
        if (summary_cut_off(now->state, id) != NULL) cut_off |= peer_bit(id);
    if (cut_off == 0 || !quorum_is_known(now->state)) return;
    out_add(now->out, " ");
    summary_name_peers(now->out, cut_off);
    out_add(now->out, " cannot hear from a majority now.");
}

static void explain_injection(const struct moment *now)
{
    if (command_event_starts(now->event, VERB_FAIL_DISK))
        out_add(now->out, " A peer must not confirm what it cannot write to its disk.");
}

/* The reasons that do not depend on the state. */
static const char *const fixed_reasons[TRACE_KIND_COUNT] = {
    [TRACE_STARTED] = "After a crash, a peer knows only what it had stored on disk.",
    [TRACE_TERM_SEEN] = "It has one vote in the new term, and must never return to an older term.",
    [TRACE_STEPPED_DOWN] = "It can no longer commit entries, but must keep its log.",
    [TRACE_VOTE_REJECTED_VOTED] = "If the votes are split, no candidate gets a majority.",
    [TRACE_VOTE_REJECTED_LOG] = "Only a candidate with an up-to-date log can get this vote.",
    [TRACE_APPEND_REJECTED_TERM] = "Such a request must have no effect, not even on the timer.",
    [TRACE_APPEND_REJECTED_SHORT] = "The leader must retry with earlier entries.",
    [TRACE_APPEND_REJECTED_PREV] = "The leader must retry with earlier entries.",
    [TRACE_DISK_FAILED] = "Until a write works, it can neither vote nor count itself for an entry.",
    [TRACE_SKEWED] = "This changes how fast that peer's timers run.",
};

static bool explain(const struct moment *now)
{
    uint32_t kind = now->event->kind;
    struct message_event message;
    switch (kind) {
    case TRACE_BECAME_CANDIDATE: explain_candidacy(now); break;
    case TRACE_VOTE_GRANTED: explain_vote(now); break;
    case TRACE_LEADER_KNOWN: explain_following(now); break;
    case TRACE_VOTE_COUNTED: explain_count(now); break;
    case TRACE_BECAME_LEADER: explain_win(now); break;
    case TRACE_PROPOSED:
    case TRACE_APPENDED: explain_append(now); break;
    case TRACE_COMMITTED:
    case TRACE_COMMIT_LEARNED: explain_commit(now); break;
    case TRACE_TRUNCATED: explain_deletion(now); break;
    case TRACE_CALLED:
    case TRACE_ANSWERED:
    case TRACE_CONFLICTING: explain_operation(now); break;
    case TRACE_KILLED:
    case TRACE_DIED:
    case TRACE_PAUSED: explain_stop(now); break;
    case TRACE_LINKS_CHANGED: explain_links(now); break;
    case TRACE_INJECTED: explain_injection(now); break;
    case TRACE_RECEIVED:
        if (!message_event_decode(now->event, &message)) break;
        if (message.kind == MESSAGE_APPEND_REPLY) return explain_ack(now, &message);
        if (message.kind == MESSAGE_VOTE_REPLY) return explain_vote_reply(now, &message);
        if (message.kind == MESSAGE_APPEND_REQUEST) explain_request(now, &message);
        break;
    default:
        if (kind < TRACE_KIND_COUNT && fixed_reasons[kind] != NULL)
            out_add(now->out, " %s", fixed_reasons[kind]);
    }
    return false;
}

bool chain_add_reason(struct out *out, struct chain_walk *walk, uint32_t row)
{
    const struct trace_event *event = &walk->chain->row[row].event;
    const struct cluster_state *state = &walk->model->cluster;
    uint64_t position = walk->chain->row[row].position;
    struct moment now = { out, walk, row, event, state, walk->chain->index, 0 };
    recording_show(walk->recording, position - (position > 0), walk->model);
    if (event->self > state->slots || event->other > state->slots) return false;
    now.old_term = state_term_at(state, event->self, now.index);
    recording_show(walk->recording, position, walk->model);
    return explain(&now);
}

struct message_name chain_message_name(const struct message_event *message)
{
    struct message_name name;
    const struct message_words *words = message_words_of(message);
    snprintf(name.text, sizeof(name.text), "%s%s", words->is_reply ? "a reply to " : "",
             message_is_raft(message->kind) ? words->rpc : words->phrase);
    return name;
}

void chain_explain_message(struct out *out, const struct chain_walk *walk,
                           const struct message_event *message)
{
    if (message->kind != MESSAGE_APPEND_REPLY || message->prev_term == PREV_TERM_UNCHECKED) {
        char text[128];
        space_time_message_text(message, space_time_is_probe(&walk->model->space_time, message),
                                text, sizeof(text));
        if (message->event == TRACE_SENT)
            out_add(out, "Peer %u sends %s to peer %u: %s.", message->from,
                    chain_message_name(message).text, message->to, text);
        else
            out_add(out, "Peer %u receives %s from peer %u: %s.", message->to,
                    chain_message_name(message).text, message->from, text);
        return;
    }

    bool is_current = message->term == walk->model->cluster.peer[message->to].page.term;
    if (is_current) out_add(out, "Peer ");
    else out_add(out, "In a reply from term %llu, peer ", U(message->term));
    out_add(out, "%u tells peer %u that their logs ", message->from, message->to);
    if (message->granted)
        out_add(out, "match up to entry %llu.", U(message_event_last_index(message)));
    else out_add(out, "do not match at entry %llu.", U(message->prev_index));
}

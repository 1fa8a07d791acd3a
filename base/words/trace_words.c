/* base/words/trace_words.c - the texts of all events. base/words/trace_text.c lists the names
 * that they can use.
 *
 * To add a kind of event:
 * - base/events/trace_event.h: add a row to `TRACE_LIST`, below a comment that says what the
 *   event means and which fields it has. The row says how traces, panes and explanations weigh
 *   and merge the event. If no field has a fitting name, add a name to `struct trace_event`, and
 *   to `find_field` in base/words/trace_text.c.
 * - base/words/trace_words.c: add its text. The text names its values, as in `{last_index}`, and
 *   marks the details that a narrow pane may omit (base/template.h). Choices nest at most two
 *   deep. If you need more, add a clause, and choose it in `trace_clauses`.
 *
 * To reword an event or a violation, edit its text and run `make rewrite`. Tests name texts
 * instead of quoting them, as in `<<VOTE_GRANTED other=2>>` (tests/harness/wording.h).
 * scripts/reword.py finds tests that still quote one. */
#include "base/words/trace_words.h"

#include "base/events/state_member.h"

#include <string.h>

/* ---- one text for each kind ---- */

#define REJECTS_VOTE "reject{s} [long?vote request[to_many?s] from|peer[to_many?s]] {others}"
#define REJECTS_APPEND "reject{s} [long?append request from|peer] {other}"
#define STALE_TERM "[why?: stale term {stale_term}][more?, current term is {term}]"
#define APPENDS "append{s} [range?{range}|{entries}]"
#define VOTES_SUFFICE "[votes?[why?: {votes} of {voters} votes suffice]]"
#define OPERATION "{operation}[more? (operation {operation_number})]"

/* clang-format off */
static const struct words {
    const char *text;
    const char *trace, *story; /* if not NULL, they replace `text` in these voices */
} words[TRACE_KIND_COUNT] = {
    /* starts, roles and terms */
    [TRACE_STARTED] = {
        .text = "start{s} in [knows_term?term {term}|an unknown state]",
        .trace = "starts: incarnation {incarnation}, [knows_term?term {term}|state unknown]"
                 "[knows_log?, log ends at index {last_index}"
                 "[knows_last_term? (term {last_term})]]",
    },
    [TRACE_REPORTS_MORE] = { .text = "reports more of its state" },
    [TRACE_TIMEOUT_FORCED] = {
        .text = "{is} forced to time out by a command[why?: timeout {peers}]",
        .trace = "is forced to time out",
    },
    [TRACE_BECAME_FOLLOWER] = { .text = "become{s} follower[term? in term {term}]" },
    [TRACE_BECAME_CANDIDATE] = {
        .text =
        "[waited_ns?[long?become{s}|time{s} out, now]|become{s}] *candidate[many?s]* in term {term}"
        "[waited_for_leader?[long? after waiting {waited_ns.whole_ms} ms for a leader]]"
        "[waited_for_majority?[long? after waiting {waited_ns.whole_ms} ms for a majority]]"
        "[more?, and [many?each ]votes for itself]",
    },
    [TRACE_BECAME_LEADER] = {
        .text = "become{s} *leader*[term? of term {term}]" VOTES_SUFFICE,
        .story = "[term?win{s} term {term}|become{s} *leader*]" VOTES_SUFFICE,
    },
    [TRACE_TERM_SEEN] = {
        .text =
            "update{s} term from {old_term} to {term}[other?[why? (message from peer {other})]]",
    },
    [TRACE_STEPPED_DOWN] = {
        .text = "*step{s} down*[old_term?[long? as leader of term {old_term}]]"
                "[other?[why?: peer {other} has term {term}]]",
    },
    [TRACE_LEADER_KNOWN] = { .text = "follow{s} {other}[term? in term {term}]" },
    [TRACE_TIMER_RESET] = {
        .text = "resets its election timer[why?: next timeout at {deadline_ns.ms} ms]",
    },

    /* votes */
    [TRACE_VOTE_GRANTED] = {
        .text = "vote{s} for {other} in term {term}",
        .story = "vote{s} for peer {other} in term {term}",
    },
    [TRACE_VOTE_REJECTED_TERM] = { .text = REJECTS_VOTE STALE_TERM },
    [TRACE_VOTE_REJECTED_VOTED] = {
        .text = REJECTS_VOTE "[why?: [long?already ]voted for {voted_for}][more? (term {term})]",
    },
    [TRACE_VOTE_REJECTED_LOG] = {
        .text =
            REJECTS_VOTE "[why?[newer?, although {other}'s log is newer|: {other}'s log is behind]]"
            "[more? (it ends at index {candidate_last_index}, term {candidate_last_term}; "
            "this log at index {voter_last_index}, term {voter_last_term})]",
    },
    [TRACE_VOTE_REJECTED_LEADER] = { .text = REJECTS_VOTE "[why?: the leader is alive]" },
    [TRACE_VOTE_COUNTED] = {
        .text = "receive{s} [own?its own vote|vote from {other}]"
                "[old_vote? for term {vote_term} in term {term}]"
                "[why? (has [long?{votes.votes}|{votes}], needs {votes_needed})]",
    },
    [TRACE_VOTE_LATE] = {
        .text = "receive{s} vote from {other} [long?after winning the election|too late]",
    },
    [TRACE_VOTE_REJECTION_RECEIVED] = { .text = "*get{s} no vote* from {other} in term {term}" },
    [TRACE_VOTE_STALE] = { .text = "ignore{s} vote from {other}" STALE_TERM },

    /* the features of the thesis */
    [TRACE_BECAME_PRE_CANDIDATE] = {
        .text =
        "become{s} *pre-candidate[many?s]*[waited_ns?[long? after waiting {waited_ns.whole_ms} ms]]"
        "[more?; the term stays {term}]",
    },
    [TRACE_PRE_VOTE_GRANTED] = {
        .text = "would vote for {other} in term {proposed_term}",
        .story = "would vote for peer {other} in term {proposed_term}",
    },
    [TRACE_PRE_VOTE_REJECTED] = {
        .text =
        "*would not vote* for {other}[why?: [term_is_stale?term {proposed_term} has already begun]"
        "[leader_is_alive?the leader is alive][log_is_behind?{other}'s log is behind]]",
    },
    [TRACE_PRE_VOTE_COUNTED] = {
        .text = "receive{s} [own?its own pre-vote|pre-vote from {other}]"
                "[why? (has {votes}, needs {votes_needed})]",
    },
    [TRACE_QUORUM_LOST] = {
        .text = "*has not heard* from a majority[why? for {duration_ns.whole_ms} ms]",
    },
    [TRACE_LEADER_LOST] = {
        .text = "lose{s} contact with leader {other}[why?, but cannot start an election]",
    },
    [TRACE_TIMEOUT_NOW_SENT] = {
        .text = "tell{s} {other} to take over[more? (TimeoutNow)]",
        .story = "tell{s} peer {other} to take over[more? (TimeoutNow)]",
    },
    [TRACE_TIMEOUT_NOW_OBEYED] = {
        .text = "start{s} an election[why? because leader {other} asks]",
    },
    [TRACE_CHANGE] = {
        .text =
        "[accepted?accepts][completed?completes][failed?[refused?refuses|gives up]] \"{change}\""
        "[failed?[why?: {outcome.outcome}]]",
    },
    [TRACE_CONFIGURED] = {
        .text = "[restored?return{s} to|now use{s}] {configuration}"
                "[configuration_index?[more? (entry {configuration_index})]]",
    },
    [TRACE_CONFIGURING] = { .text = "begins to use {configuration}" },
    [TRACE_CONFIGURATION_LOADED] = { .text = "loads {configuration}" },
    [TRACE_READS_CONFIRMED] = {
        .text = "confirm{s} reads at index {index}[why? [by_quorum?with a majority]"
                "[by_lease?with its lease][by_leader?with leader {other}]]",
    },
    [TRACE_LEASE] = { .text = "has [deadline_ns?a lease until {deadline_ns.ms} ms|no lease]" },

    /* replication */
    [TRACE_APPENDED] = { .text = APPENDS "[other? from leader {other}]" },
    [TRACE_PROPOSED] = {
        .text = APPENDS,
        .story = APPENDS "[commands? ({commands})] in term {term}",
    },
    [TRACE_TRUNCATED] = {
        .text = "delete{s} {entries}[commands?[why? ({commands})]]",
        .story = "delete{s} {entries}[commands? ({commands})]",
    },
    [TRACE_APPEND_REJECTED_TERM] = { .text = REJECTS_APPEND STALE_TERM },
    [TRACE_APPEND_REJECTED_SHORT] = {
        .text = REJECTS_APPEND "[why?: lacks entry {prev_index}]"
                "[more?, because its own log ends at {last_index}]",
    },
    [TRACE_APPEND_REJECTED_PREV] = {
        .text = REJECTS_APPEND "[why?: entry {prev_index} has term {own_term}, not {prev_term}]",
    },
    [TRACE_BACKED_OFF] = {
        .text = "move{s} next index for {other} back from {old_index} to {new_index}",
    },
    [TRACE_MATCH_BACK] = {
        .text = "move{s} match index for {other} back from {old_index} to {new_index}",
    },
    [TRACE_FOLLOWER_INDEXES] = {
        .text = "has match index {match_index} and next index {next_index} for {other}",
    },
    [TRACE_STATE_HASHED] = {
        .text = "report{s} a hash of the state at index {applied_index}",
    },
    [TRACE_COMMITTED] = {
        .text = "commit{s} [range?{range}|up to {index}]",
        .story = "commit{s} [range?{range}|up to entry {index}]",
    },
    [TRACE_COMMIT_LEARNED] = {
        .text = "[range?learn{s} of commits {range}|advance{s} commit index to {index}]",
    },
    [TRACE_APPLIED] = {
        .text = "[many?apply|applies] [range?{range}|entries up to {applied_index}]",
        .trace = "[many?apply|applies] [range?{range}|entries up to {applied_index}]"
                 "[state_hash? (state {state_hash.hex})]",
    },

    /* snapshots */
    [TRACE_SNAPSHOT_TAKEN] = {
        .text =
        "[maybe_received?[many?have|has] a new|take{s} a] snapshot up to entry {snapshot_index}",
    },
    [TRACE_COMPACTED] = {
        .text = "delete{s} log entries up to {index}[why?, which are in its snapshot]",
    },
    [TRACE_SNAPSHOT_SENDING] = {
        .text = "send{s} a snapshot to {other}[why?: it needs entry {next_index}]"
                "[more?, but the log starts at {log_first_index}]",
    },
    [TRACE_SNAPSHOT_RECEIVED] = {
        .text = "[many?have|has] received {percent}% of a snapshot from {other}",
    },
    [TRACE_SNAPSHOT_FAILED] = {
        .text = "cannot write a snapshot[why? ({error.errno})][more?; will retry]",
    },
    [TRACE_SNAPSHOT_INSTALLED] = { .text = "install{s} a snapshot up to entry {snapshot_index}" },
    [TRACE_SNAPSHOT_IGNORED] = {
        .text =
            "ignore{s} [long?a snapshot up to entry|snapshot] {snapshot_index}[more? from {other}]",
    },

    /* the disk */
    [TRACE_DISK_FAILED] = { .text = "*cannot write* to disk[why? ({error.errno})]" },
    [TRACE_DISK_RESUMED] = { .text = "write{s} to disk again after {duration_ns.ms} ms" },
    [TRACE_LOADED] = { .text = "loads {entries} of term {entry_term} from disk" },
    [TRACE_WRITING] = {
        .text =
        "starts writing to disk[why?: if killed mid-write, the changes that follow may be lost]",
    },
    [TRACE_STORED] = { .text = "has stored term {term}[other?, a vote for {other}]" },
    [TRACE_ON_DISK] = {
        .text = "has term {term} and [other?a vote for {other}|no vote] on its disk",
    },
    [TRACE_PROMISED] = {
        .text = "sends promises for term {term}"
                "[why?: [other?a vote for {other}|no vote], log up to {index}]",
    },

    /* the network */
    [TRACE_DROPPED_LOSS] = {
        .text = "lose{s} {messages} from {other}[why? (dropped on the way)]",
    },
    [TRACE_DROPPED_CUT] = { .text = "lose{s} {messages} from {other}[why? (link is cut)]" },
    [TRACE_DROPPED_CORRUPT] = { .text = "lose{s} {messages} from {other}[why?: wrong checksum]" },
    [TRACE_DROPPED_FULL] = {
        .text = "cannot send [repeated?{messages} ]to {other}[why?: the ring is full]",
    },
    [TRACE_DUPLICATED] = {
        .text = "receive{s} [old?{old_messages} from {other}|{messages} from {other} twice]"
                "[why? (duplicated)]",
    },
    [TRACE_KIND_FAULT] = { .text = "sets a fault for some messages from {other}" },
    [TRACE_RULE] = { .text = "sets the rule of link {other} > {to}" },
    [TRACE_SENT] = { .text = "sends to {other}: {message}" },
    [TRACE_HELD] = {
        .text = "link {other} > {self} [is_held?holds|delays] a message[why?: {message}]",
    },
    [TRACE_RECEIVED] = { .text = "receives from {other}: {message}" },
    [TRACE_LOST_LOSS] = {
        .text = "loses a message from {other}[why? (dropped on the way)][more?: {message}]",
    },
    [TRACE_LOST_CUT] = {
        .text = "loses a message from {other}[why? (link is cut)][more?: {message}]",
    },
    [TRACE_LOST_CORRUPT] = {
        .text = "loses a message from {other} with a wrong checksum[more?: {message}]",
    },
    [TRACE_LOST_FULL] = {
        .text = "cannot send to {other}[why?, the ring is full][more?: {message}]",
    },
    [TRACE_LOST_DEAD] = { .text = "is down and loses a message from {other}[more?: {message}]" },

    /* commands, and their effects on processes */
    [TRACE_KILLED] = {
        .text = "[is_power_cut?power-cut|kill] {other}",
        .trace = "kills {other} (SIGKILL)",
    },
    [TRACE_PAUSED] = { .text = "pause {other}", .trace = "pauses {other} (SIGSTOP)" },
    [TRACE_RESUMED] = { .text = "resume {other}", .trace = "resumes {other} (SIGCONT)" },
    [TRACE_RESTARTED] = { .text = "restart {other}", .trace = "restarts {other}" },
    [TRACE_DIED] = {
        .text = "peer {other} has died[why?: {death}]",
        .trace = "detects that {other} has died[why?: {death}]",
    },
    [TRACE_LINKS_CHANGED] = {
        .text = "{command}[other?[why? (peer {other})]]",
        .trace = "{command}",
    },
    [TRACE_INJECTED] = { .text = "{command}" },
    [TRACE_CLOCK_RATE] = {
        .text = "[rate_ppm?run the clock at {rate_ppm.x}|stop the clock]",
        .trace = "sets the cluster clock to {rate_ppm.x}",
    },
    [TRACE_SLOW_DISK] = {
        .text = "slow-disk {duration_ns.time}[slow_work? for {slow_work.work}] on {others}",
    },
    [TRACE_SKEWED] = { .text = "skew {rate_ppm.skew} on {other}" },

    /* plans, clients and verdicts */
    [TRACE_PLAN_STEP] = { .text = "line {line}: *{command}*" },
    [TRACE_PLAN_FAILED] = {
        .text = "[failed_line?PLAN FAILED at line {failed_line}|FAILED][why?: {command}]",
    },
    [TRACE_UNSAFE] = { .text = "{failure.banner}: {failure.failure}[more? ({failure.rule})]" },
    [TRACE_CALLED] = { .text = "client calls " OPERATION },
    [TRACE_ANSWERED] = { .text = "answers " OPERATION },
    [TRACE_CONFLICTING] = { .text = "answers " OPERATION },
    [TRACE_OPERATION_ENTRY] = {
        .text = "operation {operation_number} is entry {index} of term {entry_term}",
    },
    [TRACE_STOPPED_WAITING] = {
        .text = "client [gave_up?gives up on|stops waiting for] operation {operation_number} "
                "after {duration_ns.ms} ms",
    },

    /* users' nodes */
    [TRACE_STARTING] = { .text = "begin{s} to run" },
    [TRACE_REQUESTED] = { .text = "read{s} a client's request" },
    [TRACE_SUBJECT_NAMED] = { .text = "name{s} the subject of a failure" },
    [TRACE_REPORTED] = { .text = "report{s} term {term}" },
    [TRACE_NOTED] = { .text = "note{s} a change" },
    [TRACE_QUOTED] = { .text = "note{s} {characters}" },
    [TRACE_STEP_MARKED] = { .text = "mark{s} a step" },
    [TRACE_NODE_PROBLEM] = { .text = "{problem}[why?: {characters}]" },
    [TRACE_ILLEGAL_STATE] = { .text = "report{s} a state that breaks {broken_rule}" },
    [TRACE_SEEN_LEADER] = { .text = "send{s} AppendEntries in term {term}" },
    [TRACE_SEEN_ENTRIES] = { .text = "show{s} entries up to {last_index}" },
    [TRACE_LONG_TEXT] = { .text = "keep{s} a piece of a long key or value" },
    [TRACE_LAST_SEEN] = { .text = "[other?grant{s} its vote to {other}|act{s}] in term {term}" },
    [TRACE_TRAFFIC] = {
        .text =
        "has [other?sent {message_count} messages to {other}|received {message_count} requests]",
    },
};
/* clang-format on */

const char *trace_words(uint32_t kind, enum voice voice)
{
    if (kind >= TRACE_KIND_COUNT) return "?";

    const struct words *row = &words[kind];
    CHECK(row->text != NULL);
    if (voice == VOICE_TRACE && row->trace != NULL) return row->trace;
    if (voice == VOICE_STORY && row->story != NULL) return row->story;
    return row->text;
}

/* ---- clauses, which the functions below add to some texts ---- */

static const char *const clause_texts[CLAUSE_COUNT] = {
    [CLAUSE_WITH_LOG] = "[why?[long? with entries up to|, last entry] {last_index}]",
    [CLAUSE_WITH_VOTE] = "[why?, [long?with a vote for|voted] {other}]",
    [CLAUSE_WITHOUT_VOTE] = "[why?, [long?with ]no vote]",
    [CLAUSE_FROM_CLIENTS] = "[long? from [single?a client|clients]]",
    [CLAUSE_WITH_COMMANDS] = "[commands?[why?: {commands}]]",
    [CLAUSE_WITH_ONE_COMMAND] = "[commands?: {commands}]",
    [CLAUSE_UNASKED] = "[why?[long?: no other peer asked for this]]",
    [CLAUSE_IN_CONFLICT] = "[why?[long?: conflict]][other?[more? with leader {other}]]",
    [CLAUSE_TERM_AND_HASH] =
        "[more? (term {snapshot_term}[snapshot_hash?, hash {snapshot_hash.hex}])]",
    [CLAUSE_STALE_REQUEST] = "[why?: stale term {stale_request_term}]",
    [CLAUSE_ALREADY_COMMITTED] = "[why?: [long?already ]committed up to {commit_index}]",
    [CLAUSE_LOG_END] = "[why?, log up to {last_index}[last_term? of term {last_term}]]",
    [CLAUSE_LOG_HASH] = "[more? ({log_hash.hex})]",
};

const char *clause_words(enum clause clause)
{
    return clause_texts[clause];
}

static void add(struct clauses *clauses, enum clause clause)
{
    CHECK(clauses->count < COUNT(clauses->list));
    clauses->list[clauses->count++] = clause;
}

static void add_restored_state(struct clauses *clauses, const struct trace_event *start)
{
    if (start->last_index != 0) add(clauses, CLAUSE_WITH_LOG);

    /* No peer has voted in term 0, so that is not worth mentioning. */
    bool knows_vote = (start->unreported & STATE_BIT(VOTED_FOR)) == 0;
    if (start->other != PEER_NONE) add(clauses, CLAUSE_WITH_VOTE);
    else if (knows_vote && start->term != 0) add(clauses, CLAUSE_WITHOUT_VOTE);
}

static void add_proposal(struct clauses *clauses, const struct trace_event *proposal)
{
    if (proposal->extra == PROPOSAL_CLIENTS) add(clauses, CLAUSE_FROM_CLIENTS);

    /* Even a narrow pane shows a single command. */
    bool is_single = proposal->first_index == proposal->last_index;
    add(clauses, is_single ? CLAUSE_WITH_ONE_COMMAND : CLAUSE_WITH_COMMANDS);
}

static void add_truncation_reason(struct clauses *clauses, const struct trace_event *truncation)
{
    bool is_reason_known = truncation->extra == 0;
    if (truncation->other == truncation->self) add(clauses, CLAUSE_UNASKED);
    else if (is_reason_known) add(clauses, CLAUSE_IN_CONFLICT);
}

struct clauses trace_clauses(const struct trace_event *event, enum voice voice)
{
    struct clauses clauses = { 0 };
    switch (event->kind) {
    case TRACE_STARTED:
        if (voice != VOICE_TRACE) add_restored_state(&clauses, event);
        break;
    case TRACE_PROPOSED:
        if (voice != VOICE_STORY) add_proposal(&clauses, event);
        break;
    case TRACE_TRUNCATED: add_truncation_reason(&clauses, event); break;
    case TRACE_SNAPSHOT_TAKEN:
    case TRACE_SNAPSHOT_INSTALLED:
        if (event->snapshot_term != 0) add(&clauses, CLAUSE_TERM_AND_HASH);
        break;
    case TRACE_SNAPSHOT_IGNORED:
        if (event->stale_request_term != 0) add(&clauses, CLAUSE_STALE_REQUEST);
        else add(&clauses, CLAUSE_ALREADY_COMMITTED);
        break;
    case TRACE_STORED:
        if (event->last_index != 0) add(&clauses, CLAUSE_LOG_END);
        if (event->log_hash != 0) add(&clauses, CLAUSE_LOG_HASH);
        break;
    default: break;
    }
    return clauses;
}

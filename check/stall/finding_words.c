/* check/stall/finding_words.c - the texts of all findings. `one` is true if the finding is about a
 * single peer. The other names stand for members of struct finding. */
#include "check/stall/finding_words.h"

#include "base/base.h"

#define REFUSES "[one?has|have] refused to vote for peer {other}"

/* clang-format off */
static const struct finding_words words[FINDING_NONE] = {
    [FINDING_DEAD] = { "[one?is|are] dead" },
    [FINDING_PAUSED] = { "[one?is|are] paused" },
    [FINDING_STARTING] = { "[one?is|are] starting" },
    [FINDING_FAILED_DISK] = { "cannot write to [one?its disk|their disks]" },
    [FINDING_HANGING_DISK] = {
        "[one?is waiting for its slow disk|are waiting for their slow disks]",
    },
    [FINDING_CUT_OFF] = { "[one?is|are] cut off from peer {other}" },
    [FINDING_UNREACHED] = { "[one?gets|get] no messages from peer {other}" },
    [FINDING_GARBLED] = { "[one?gets|get] only corrupt messages from peer {other}" },
    [FINDING_UNHEARD] = { "cannot reply to peer {other}" },
    [FINDING_LATE_DISK] = {
        "[one?waits|wait] {duration} for [one?its disk|their disks]",
        ", longer than {limit}",
    },
    [FINDING_LATE_REPLY] = {
        "[one?needs|need] {duration} to answer peer {other}",
        ", longer than {limit}",
    },
    [FINDING_LATE_VOTE] = {
        "[one?needs|need] {duration} to vote for peer {other}",
        " (including the candidate's own slow write), longer than {limit}",
    },
    [FINDING_NEWER_LOG] = {
        "[one?has a newer log|have newer logs] than peer {other}",
        " and must refuse to vote for it",
    },
    [FINDING_FAILED_SNAPSHOT] = { "cannot store the snapshot that [one?it needs|they need]" },
    [FINDING_NO_SNAPSHOT] = { "still [one?needs|need] a snapshot from peer {other}" },
    [FINDING_SNAPSHOT] = {
        "[one?is|are] still receiving a snapshot from peer {other}",
        " ({count}% so far)",
    },
    [FINDING_SNAPSHOT_RESTARTS] = {
        "still [one?needs|need] a snapshot from peer {other}",
        ", and the transfer has started over {count} times",
    },
    [FINDING_SNAPSHOT_CHASE] = {
        "[one?has|have] installed a snapshot, but already [one?needs|need] a newer one from "
        "peer {other}",
    },
    [FINDING_LOSSY] = {
        "[one?has a lossy link|have lossy links] to peer {other}",
        " ({count}% loss)",
    },
    [FINDING_NARROW] = {
        "[one?has a narrow link|have narrow links] to peer {other}",
        " ({count} bytes per second)",
    },
    [FINDING_DELAYED] = {
        "[one?has a slow link|have slow links] to peer {other}",
        " (up to {duration} per round trip)",
    },
    [FINDING_REORDERED] = { "[one?gets|get] reordered messages from peer {other}" },
    [FINDING_CLIENTS_LOSSY] = { "[one?has a lossy link|have lossy links] to the clients" },
    [FINDING_CLIENTS_NARROW] = {
        "[one?has a narrow link|have narrow links] to the clients",
        " ({count} bytes per second)",
    },
    [FINDING_CLIENTS_DELAYED] = {
        "[one?has a slow link|have slow links] to the clients",
        " (up to {duration} per round trip)",
    },
    [FINDING_SLOW_WORK] = {
        "[one?is|are] slow to apply entries or to store snapshots",
        " ({duration} each)",
    },
    [FINDING_SLOW_DISK] = { "[one?has a slow disk|have slow disks]", " ({duration} per write)" },
    [FINDING_NO_QUORUM] = { "[one?has|have] no majority", ": {quorum}" },
    [FINDING_LEARNER] = {
        "[one?is a learner|are learners]",
        ", and cannot lead or fill a majority",
    },
    [FINDING_STALE_LEARNER] = {
        "[one?does|do] not know that [one?it is a voter|they are voters]",
        ", and cannot start an election",
    },
    [FINDING_SLOW_ROUNDS] = {
        "[one?needs|need] {duration} for each round of catching up",
        ", but a round must take less than {limit}",
    },
    [FINDING_TRANSFER] = { "is handing over to peer {other}", " and accepts no writes" },
    [FINDING_SILENT_LEADER] = {
        "[one?gets|get] nothing from leader {other}",
        ", which has sent [one?it|them] no request for over {duration}",
    },
    [FINDING_CLIENTS_CUT_OFF] = { "cannot exchange messages with the clients" },
    [FINDING_CLIENTS_LATE] = {
        "[one?needs|need] up to {duration} to answer a client",
        ", longer than {limit}",
    },
    [FINDING_DISRUPTS] = { "[one?has|have each] timed out and deposed {count} running leaders" },
    [FINDING_HIGHER_TERM] = {
        "had a higher term than each of the last {count} leaders",
        " (a peer must adopt any higher term that it sees)",
    },
    [FINDING_REMOVED_DISRUPTS] = {
        "[one?was|were] removed, but [one?starts|start] elections",
        " that have deposed {count} leaders (kill [one?it|them], or turn on check-quorum)",
    },
    [FINDING_NO_TIMERS] = { "could win an election, but no timers run", " (use `timeout`)" },
    [FINDING_NO_CANDIDATE] = {
        "could win an election, but [one?starts|start] none",
        " for over {duration}",
    },
    [FINDING_HELD_BACK] = {
        "could win an election, but [one?starts|start] none",
        " while peer {other} keeps sending [one?it|them] requests",
    },
    [FINDING_SLOW_CLOCK] = {
        "[one?has a slow clock|have slow clocks]",
        " ({count}% of the normal speed)",
    },
    [FINDING_FAST_CLOCK] = {
        "[one?has a fast clock|have fast clocks]",
        " ({count}% of the normal speed)",
    },
    [FINDING_TIMERS_RUNNING] = {
        "could win an election, but [one?its timer has|their timers have] not run out yet",
        " (a timeout takes up to {duration})",
    },
    [FINDING_SAME_TIMERS] = {
        "[one?has|have] an election timeout of {duration} that is hardly random",
    },
    [FINDING_NO_HEARTBEATS] = {
        "sends no heartbeats, because no timers run",
        " (use `heartbeat`)",
    },
    [FINDING_FEW_PRE_VOTES] = {
        "could win an election, but [one?does|do] not get past the pre-vote",
        " for over {duration}",
    },
    [FINDING_OLD_ENTRY] = {
        "can commit entry {count}, which is from an earlier term, only with an entry of its "
        "own term",
        " (section 5.4.2 of the Raft paper)",
    },
    [FINDING_OVERLOADED] = {
        "cannot catch up, because the load exceeds [one?its link|their links] to peer {other}",
        " ({count} bytes per second)",
    },
    [FINDING_WAS_KILLED] = { "died while [one?it|they] led" },
    [FINDING_WAS_PAUSED] = { "[one?was|were] paused for about {duration} while [one?it|they] led" },
    [FINDING_LOST_LINKS] = { "lost the leadership right after links were changed" },
    [FINDING_REJOINED] = {
        "[one?was|were] out of contact, and came back with a higher term that deposed peer "
        "{other}",
    },
    [FINDING_HANDED_OVER] = { "[one?has|have] handed over to peer {other}" },
    [FINDING_FORCED_TIMEOUT] = { "[one?was|were] forced to time out by a command" },
    [FINDING_REFUSES_LOG] = { REFUSES, " {count} times: {other}'s log is behind" },
    [FINDING_REFUSES_GOOD_LOG] = {
        REFUSES,
        " {count} times because of {other}'s log, although that log is up to date",
    },
    [FINDING_REFUSES_TERM] = { REFUSES, " {count} times: {other}'s term is too low" },
    [FINDING_REFUSES_VOTED] = {
        REFUSES,
        " {count} times: [one?it|they] had already voted in each term",
    },
    [FINDING_REFUSES_LEADER] = {
        REFUSES,
        " {count} times: [one?it believes|they believe] that a leader is alive",
    },
    [FINDING_REFUSES] = { REFUSES, " {count} times in a row" },
    [FINDING_SPLIT_VOTES] = {
        "keep starting elections in the same term, and refuse each other",
        " (timeouts must be random)",
    },
    [FINDING_WRONG_LAST_TERM] = {
        "asks for votes with lastLogTerm {prev_term}, but its last entry has term {count}",
    },
    [FINDING_SAME_TERM] = { "remains a candidate in term {count}, and begins no new term" },
    [FINDING_SEQUENTIAL_VOTES] = {
        "asks silent peer {other} for its vote, but not at once peer {count}",
        " (avoid sequential vote requests)",
    },
    [FINDING_SEQUENTIAL_APPENDS] = {
        "sends an append to silent peer {other}, but not at once to peer {count}",
        " (avoid sequential appends)",
    },
    [FINDING_NOT_ASKED] = {
        "[one?gets|get] no vote request from peer {other}, which keeps starting elections",
    },
    [FINDING_NO_REPLY] = { "[one?does|do] not answer peer {other}", " ({request})" },
    [FINDING_NO_VOTE] = {
        "[one?does|do] not vote for peer {other}, which keeps starting elections",
    },
    [FINDING_UNUSED_VOTES] = {
        "got the votes of a majority in term {count}, but did not become the leader",
    },
    [FINDING_RARE_HEARTBEATS] = {
        "led, but sent no heartbeat to peer {other} for {duration}",
        ", and that peer started an election",
    },
    [FINDING_IMPATIENT] = {
        "started an election when leader {other} had been silent for at most {duration}",
    },
    [FINDING_RESIGNS] = {
        "stopped leading, although it reached a majority and no other peer had a newer term",
    },
    [FINDING_NOT_FOLLOWING] = {
        "[one?does|do] not follow leader {other}, which keeps sending [one?it|them] requests",
    },
    [FINDING_NOT_APPENDED] = {
        "leads, but appends no entry for the client's command, and gives it no result",
    },
    [FINDING_NOT_SENT] = {
        "leads, but sends no entry for the client's command, and gives it no result",
    },
    [FINDING_REJECTS] = {
        "[one?has|have] rejected {count} requests in a row from peer {other}",
        " (the latest request: {request})",
    },
    [FINDING_REJECTS_SAME] = {
        "[one?has|have] rejected the same append from peer {other} {count} times",
        " ({prev})",
    },
    [FINDING_REJECTS_MATCH] = {
        "[one?rejects|reject] an append from peer {other} that matches [one?its log|their logs]",
        " ({prev})",
    },
    [FINDING_WRONG_PREV_TERM] = { "sends {prev}, but its own entry there has term {count}" },
    [FINDING_NO_BACKOFF] = {
        "has not gone back to an entry that peer {other} has, after {count} rejections",
        " ({prev})",
    },
    [FINDING_IGNORES_INSTALL] = {
        "leads, but sends no append to peer {other}, which has installed a snapshot",
        " (it sends {request})",
    },
    [FINDING_WITHHELD] = {
        "leads, but does not send entry {count} to peer {other}",
        ", although it has had it for over {duration}",
    },
    [FINDING_LACKS_ENTRY] = {
        "still [one?lacks|lack] entry {count}",
        ", which leader {other} has had for over {duration}",
    },
    [FINDING_NOT_STORED] = {
        "[one?has|have] not stored entry {count}",
        ", which leader {other} has had for over {duration}",
    },
    [FINDING_IGNORES_REPLY] = {
        "keeps sending peer {other} entries that it has acknowledged",
        " ({prev})",
    },
    [FINDING_NOT_COMMITTED] = {
        "leads, but does not commit entry {count}, which a majority has stored",
    },
    [FINDING_COMMIT_WITHHELD] = {
        "leads and has committed entry {count}, but sends peer {other} a lower leaderCommit",
    },
    [FINDING_NOT_LEARNED] = {
        "[one?has|have] not learned that entry {count} is committed",
        ", which leader {other} has known for over {duration}",
    },
    [FINDING_NOT_APPLIED] = {
        "[one?has|have] not applied entry {count}",
        ", which was committed over {duration} ago",
    },
    [FINDING_NOT_ANSWERED] = {
        "leads and has applied entry {count}, but the client gets no result",
    },
    [FINDING_ONLY_COMMITTED] = {
        "leads and has committed entry {count}, but the client gets no result",
    },
    [FINDING_HAD_VOTED] = { "had already voted in term {count} when peer {other} asked" },
    [FINDING_HAD_LATER_TERM] = {
        "[one?was|were] already in term {count} when peer {other} asked for votes in an "
        "earlier one",
    },
    [FINDING_HAD_SLOW_DISK] = {
        "had [one?a slow disk while it|slow disks while they] led",
        " ({duration} per write)",
    },
    [FINDING_NO_MEMBER] = {
        "[one?is not a member|are not members] of the cluster",
        " (removed, or never added)",
    },
    [FINDING_SLOW_COMMITS] = { "is slow to commit" },
    [FINDING_NO_LASTING_LEADER] = { "no leader lasts" },
    [FINDING_FALLS_BEHIND] = { "replication lags" },
    [FINDING_NO_WINNER] = { "no election succeeds" },
    [FINDING_ALL_LOSSY] = { "{count}% of all messages between peers are lost" },
    [FINDING_HELD] = { "all messages are held until you deliver them", " (use `hold off`)" },
    [FINDING_UNKNOWN_VOTERS] = {
        "Ringside does not know which peers vote",
        ", and assumes that all do",
    },
};
/* clang-format on */

const struct finding_words *finding_words(enum finding_kind kind)
{
    CHECK(kind < COUNT(words));
    CHECK(words[kind].predicate != NULL);
    return &words[kind];
}

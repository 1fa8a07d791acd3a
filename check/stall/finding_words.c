/* check/stall/finding_words.c - the texts of all findings. `one` is true if the finding is about a
 * single peer. The other names stand for members of struct finding. */
#include "check/stall/finding_words.h"

#include "base/base.h"

#define REFUSES "[one?has|have] refused to vote for peer {other}"

/* clang-format off */
static const struct finding_words words[FINDING_NONE] = {
    [FINDING_DEAD] = { .predicate = "[one?is|are] dead" },
    [FINDING_PAUSED] = { .predicate = "[one?is|are] paused" },
    [FINDING_STARTING] = { .predicate = "[one?is|are] starting" },
    [FINDING_FAILED_DISK] = { .predicate = "cannot write to [one?its disk|their disks]" },
    [FINDING_HANGING_DISK] = {
        .predicate = "[one?is waiting for its slow disk|are waiting for their slow disks]",
    },
    [FINDING_CUT_OFF] = { .predicate = "[one?is|are] cut off from peer {other}" },
    [FINDING_UNREACHED] = { .predicate = "[one?gets|get] no messages from peer {other}" },
    [FINDING_GARBLED] = { .predicate = "[one?gets|get] only corrupt messages from peer {other}" },
    [FINDING_UNHEARD] = { .predicate = "cannot reply to peer {other}" },
    [FINDING_KIND_UNRECEIVED] = { .predicate = "[one?gets|get] no {kinds} from peer {other}" },
    [FINDING_KIND_UNSENT] = { .predicate = "cannot send {kinds} to peer {other}" },
    [FINDING_KIND_FAULT] = {
        .predicate = "[one?has a link|have links] with peer {other} that [one?has|have] the fault "
                     "`{kind_fault}`",
    },
    [FINDING_LATE_DISK] = {
        .predicate = "[one?waits|wait] {duration} for [one?its disk|their disks]",
        .details = ", longer than {limit}",
    },
    [FINDING_LATE_REPLY] = {
        .predicate = "[one?needs|need] {duration} to answer peer {other}",
        .details = ", longer than {limit}",
    },
    [FINDING_LATE_VOTE] = {
        .predicate = "[one?needs|need] {duration} to vote for peer {other}",
        .details = " (including the candidate's own slow write), longer than {limit}",
    },
    [FINDING_NEWER_LOG] = {
        .predicate = "[one?has a newer log|have newer logs] than peer {other}",
        .details = " and must refuse to vote for it",
    },
    [FINDING_FAILED_SNAPSHOT] = {
        .predicate = "cannot store the snapshot that [one?it needs|they need]",
    },
    [FINDING_NO_SNAPSHOT] = { .predicate = "still [one?needs|need] a snapshot from peer {other}" },
    [FINDING_SNAPSHOT] = {
        .predicate = "[one?is|are] still receiving a snapshot from peer {other}",
        .details = " ({count}% so far)",
    },
    [FINDING_SNAPSHOT_RESTARTS] = {
        .predicate = "still [one?needs|need] a snapshot from peer {other}",
        .details = ", and the transfer has started over {count} times",
    },
    [FINDING_SNAPSHOT_CHASE] = {
        .predicate =
            "[one?has|have] installed a snapshot, but already [one?needs|need] a newer one from "
            "peer {other}",
    },
    [FINDING_LOSSY] = {
        .predicate = "[one?has a lossy link|have lossy links] to peer {other}",
        .details = " ({count}% loss)",
    },
    [FINDING_NARROW] = {
        .predicate = "[one?has a narrow link|have narrow links] to peer {other}",
        .details = " ({count} bytes per second)",
    },
    [FINDING_DELAYED] = {
        .predicate = "[one?has a slow link|have slow links] to peer {other}",
        .details = " (up to {duration} per round trip)",
    },
    [FINDING_REORDERED] = { .predicate = "[one?gets|get] reordered messages from peer {other}" },
    [FINDING_CLIENTS_LOSSY] = {
        .predicate = "[one?has a lossy link|have lossy links] to the clients",
    },
    [FINDING_CLIENTS_NARROW] = {
        .predicate = "[one?has a narrow link|have narrow links] to the clients",
        .details = " ({count} bytes per second)",
    },
    [FINDING_CLIENTS_DELAYED] = {
        .predicate = "[one?has a slow link|have slow links] to the clients",
        .details = " (up to {duration} per round trip)",
    },
    [FINDING_SLOW_WORK] = {
        .predicate = "[one?is|are] slow to apply entries or to store snapshots",
        .details = " ({duration} each)",
    },
    [FINDING_SLOW_DISK] = {
        .predicate = "[one?has a slow disk|have slow disks]",
        .details = " ({duration} per write)",
    },
    [FINDING_NO_QUORUM] = {
        .predicate = "[one?has|have] no majority",
        .details = ": {quorum}",
    },
    [FINDING_LEARNER] = {
        .predicate = "[one?is a learner|are learners]",
        .details = ", and cannot lead or fill a majority",
    },
    [FINDING_STALE_LEARNER] = {
        .predicate = "[one?does|do] not know that [one?it is a voter|they are voters]",
        .details = ", and cannot start an election",
    },
    [FINDING_SLOW_ROUNDS] = {
        .predicate = "[one?needs|need] {duration} for each round of catching up",
        .details = ", but a round must take less than {limit}",
    },
    [FINDING_TRANSFER] = {
        .predicate = "is handing over to peer {other}",
        .details = " and accepts no writes",
    },
    [FINDING_SILENT_LEADER] = {
        .predicate = "[one?gets|get] nothing from leader {other}",
        .details = ", which has sent [one?it|them] no request for over {duration}",
    },
    [FINDING_CLIENTS_CUT_OFF] = { .predicate = "cannot exchange messages with the clients" },
    [FINDING_CLIENTS_LATE] = {
        .predicate = "[one?needs|need] up to {duration} to answer a client",
        .details = ", longer than {limit}",
    },
    [FINDING_DISRUPTS] = {
        .predicate = "[one?has|have each] timed out and deposed {count} running leaders",
    },
    [FINDING_HIGHER_TERM] = {
        .predicate = "had a higher term than each of the last {count} leaders",
        .details = " (a peer must adopt any higher term that it sees)",
    },
    [FINDING_REMOVED_DISRUPTS] = {
        .predicate = "[one?was|were] removed, but [one?starts|start] elections",
        .details =
            " that have deposed {count} leaders (kill [one?it|them], or turn on check-quorum)",
    },
    [FINDING_NO_TIMERS] = {
        .predicate = "could win an election, but no timers run",
        .details = " (use `timeout`)",
    },
    [FINDING_NO_CANDIDATE] = {
        .predicate = "could win an election, but [one?starts|start] none",
        .details = " for over {duration}",
    },
    [FINDING_IDLE_WHILE_REFUSING] = {
        .predicate = "could win an election, but [one?starts|start] none while "
                     "[one?it keeps|they keep] refusing peer {other} a vote",
    },
    [FINDING_HELD_BACK] = {
        .predicate = "could win an election, but [one?starts|start] none",
        .details = " while peer {other} keeps sending [one?it|them] requests",
    },
    [FINDING_SLOW_CLOCK] = {
        .predicate = "[one?has a slow clock|have slow clocks]",
        .details = " ({count}% of the normal speed)",
    },
    [FINDING_FAST_CLOCK] = {
        .predicate = "[one?has a fast clock|have fast clocks]",
        .details = " ({count}% of the normal speed)",
    },
    [FINDING_TIMERS_RUNNING] = {
        .predicate =
            "could win an election, but [one?its timer has|their timers have] not run out yet",
        .details = " (a timeout takes up to {duration})",
    },
    [FINDING_SAME_TIMERS] = {
        .predicate = "[one?has|have] an election timeout of {duration} that is hardly random",
    },
    [FINDING_NO_HEARTBEATS] = {
        .predicate = "sends no heartbeats, because no timers run",
        .details = " (use `heartbeat`)",
    },
    [FINDING_FEW_PRE_VOTES] = {
        .predicate = "could win an election, but [one?does|do] not get past the pre-vote",
        .details = " for over {duration}",
    },
    [FINDING_OLD_ENTRY] = {
        .predicate =
            "can commit entry {count}, which is from an earlier term, only with an entry of its "
            "own term",
        .details = " (section 5.4.2 of the Raft paper)",
    },
    [FINDING_EXTRA_ENTRY] = {
        .predicate = "[one?has|have] the extra entry {count} from an earlier term, which stays "
                     "until the next write",
        .details = " (leader {other} has no entry there)",
    },
    [FINDING_OVERLOADED] = {
        .predicate =
            "cannot catch up, because the load exceeds [one?its link|their links] to peer {other}",
        .details = " ({count} bytes per second)",
    },
    [FINDING_WAS_KILLED] = { .predicate = "died while [one?it|they] led" },
    [FINDING_WAS_PAUSED] = {
        .predicate = "[one?was|were] paused for about {duration} while [one?it|they] led",
    },
    [FINDING_LOST_LINKS] = { .predicate = "lost the leadership right after links were changed" },
    [FINDING_REJOINED] = {
        .predicate =
            "[one?was|were] out of contact, and came back with a higher term that deposed peer "
            "{other}",
    },
    [FINDING_HANDED_OVER] = { .predicate = "[one?has|have] handed over to peer {other}" },
    [FINDING_FORCED_TIMEOUT] = { .predicate = "[one?was|were] forced to time out by a command" },
    [FINDING_REFUSES_LOG] = { .predicate = REFUSES, " ({count} times): {other}'s log is behind" },
    [FINDING_REFUSES_GOOD_LOG] = {
        .predicate = REFUSES,
        .details = " ({count} times) because of {other}'s log, although that log is up to date",
    },
    [FINDING_REFUSES_TERM] = {
        .predicate = REFUSES,
        .details = " ({count} times): {other}'s term is too low",
    },
    [FINDING_REFUSES_VOTED] = {
        .predicate = REFUSES,
        .details = " ({count} times): [one?it|they] had already voted in each term",
    },
    [FINDING_REFUSES_LEADER] = {
        .predicate = REFUSES,
        .details = " ({count} times): [one?it believes|they believe] that a leader is alive",
    },
    [FINDING_REFUSES] = { .predicate = REFUSES, " ({count} times in a row)" },
    [FINDING_SPLIT_VOTES] = {
        .predicate = "keep starting elections in the same term, and refuse each other",
    },
    [FINDING_WRONG_LAST_TERM] = {
        .predicate =
            "asks for votes with lastLogTerm {prev_term}, but its last entry has term {count}",
    },
    [FINDING_SAME_TERM] = {
        .predicate = "remains a candidate in term {count}, and begins no new term",
    },
    [FINDING_SEQUENTIAL_VOTES] = {
        .predicate = "sends a vote request to silent peer {other}, but not at once to peer {count}",
    },
    [FINDING_SEQUENTIAL_APPENDS] = {
        .predicate = "sends an append to silent peer {other}, but not at once to peer {count}",
    },
    [FINDING_NOT_ASKED] = {
        .predicate =
            "[one?gets|get] no vote request from peer {other}, which keeps starting elections",
    },
    [FINDING_NO_REPLY] = {
        .predicate = "[one?does|do] not answer peer {other}",
        .details = " ({request})",
    },
    [FINDING_NO_VOTE] = {
        .predicate = "[one?does|do] not vote for peer {other}, which keeps starting elections",
    },
    [FINDING_UNUSED_VOTES] = {
        .predicate = "got the votes of a majority in term {count}, but did not become the leader",
    },
    [FINDING_UNSEEN_VOTES] = {
        .predicate =
            "a majority reports votes for peer {other} in term {count}, but it does not lead",
        .details = " (Ringside has not seen the votes arrive)",
    },
    [FINDING_RARE_HEARTBEATS] = {
        .predicate = "led, but sent no heartbeat to peer {other} for {duration}",
        .details = ", and that peer started an election",
    },
    [FINDING_IMPATIENT] = {
        .predicate =
            "started an election when leader {other} had been silent for at most {duration}",
    },
    [FINDING_RESIGNS] = {
        .predicate =
            "stopped leading, although it reached a majority and no other peer had a newer term",
    },
    [FINDING_NOT_FOLLOWING] = {
        .predicate =
            "[one?does|do] not follow leader {other}, which keeps sending [one?it|them] requests",
    },
    [FINDING_NOT_APPENDED] = {
        .predicate = "leads, but appends no entry for the client's command, and gives it no result",
    },
    [FINDING_NOT_SENT] = {
        .predicate = "leads, but sends no entry for the client's command, and gives it no result",
    },
    [FINDING_REJECTS] = {
        .predicate = "[one?has|have] rejected {count} requests in a row from peer {other}",
        .details = " (the latest request: {request})",
    },
    [FINDING_REJECTS_SAME] = {
        .predicate = "[one?has|have] rejected the same append from peer {other} ({count} times)",
        .details = " ({prev})",
    },
    [FINDING_REJECTS_MATCH] = {
        .predicate =
        "[one?rejects|reject] an append from peer {other} that matches [one?its log|their logs]",
        .details = " ({prev})",
    },
    [FINDING_WRONG_PREV_TERM] = {
        .predicate = "sends {prev}, but its own entry there has term {count}",
    },
    [FINDING_BACKS_UP] = {
        .predicate =
            "is still going back through the log of peer {other}, after {count} rejections",
        .details = " ({prev})",
    },
    [FINDING_CATCHES_UP] = {
        .predicate = "[one?is|are] still catching up with leader {other}, at entry {count}",
    },
    [FINDING_NO_BACKOFF] = {
        .predicate =
            "has not gone back to an entry that peer {other} has, after {count} rejections",
        .details = " ({prev})",
    },
    [FINDING_IGNORES_INSTALL] = {
        .predicate = "leads, but sends no append to peer {other}, which has installed a snapshot",
        .details = " (it sends {request})",
    },
    [FINDING_WITHHELD] = {
        .predicate = "leads, but does not send entry {count} to peer {other}",
        .details = ", although it has had it for over {duration}",
    },
    [FINDING_LACKS_ENTRY] = {
        .predicate = "still [one?lacks|lack] entry {count}",
        .details = ", which leader {other} has had for over {duration}",
    },
    [FINDING_NOT_STORED] = {
        .predicate = "[one?has|have] not stored entry {count}",
        .details = ", which leader {other} has had for over {duration}",
    },
    [FINDING_IGNORES_REPLY] = {
        .predicate = "keeps sending peer {other} entries that it has acknowledged",
        .details = " ({prev})",
    },
    [FINDING_NOT_COMMITTED] = {
        .predicate = "leads, but does not commit entry {count}, which a majority has stored",
    },
    [FINDING_UNSEEN_ACKS] = {
        .predicate = "a majority has stored entry {count}, but it is not committed",
        .details = " (Ringside has not seen their replies reach leader {other})",
    },
    [FINDING_COMMIT_WITHHELD] = {
        .predicate =
            "leads and has committed entry {count}, but sends peer {other} a lower leaderCommit",
    },
    [FINDING_NOT_LEARNED] = {
        .predicate = "[one?has|have] not learned that entry {count} is committed",
        .details = ", which leader {other} has known for over {duration}",
    },
    [FINDING_NOT_APPLIED] = {
        .predicate = "[one?has|have] not applied entry {count}",
        .details = ", which was committed over {duration} ago",
    },
    [FINDING_NOT_ANSWERED] = {
        .predicate = "leads and has applied entry {count}, but the client gets no result",
    },
    [FINDING_ONLY_COMMITTED] = {
        .predicate = "leads and has committed entry {count}, but the client gets no result",
    },
    [FINDING_HAD_VOTED] = {
        .predicate = "had already voted in term {count} when peer {other} asked",
    },
    [FINDING_HAD_LATER_TERM] = {
        .predicate =
            "[one?was|were] already in term {count} when peer {other} asked for votes in an "
            "earlier one",
    },
    [FINDING_HAD_LEADER] = {
        .predicate = "refused peer {other}, because [one?it|they] had just heard from a leader",
    },
    [FINDING_HAD_REFUSED_VOTE] = { .predicate = "refused peer {other} a vote" },
    [FINDING_HAD_REFUSED_PRE_VOTE] = { .predicate = "refused peer {other} a pre-vote" },
    [FINDING_HAD_NOT_ANSWERED] = {
        .predicate = "[one?has|have] sent nothing since peer {other} stood for election",
    },
    [FINDING_HAD_SLOW_DISK] = {
        .predicate = "had [one?a slow disk while it|slow disks while they] led",
        .details = " ({duration} per write)",
    },
    [FINDING_NO_MEMBER] = {
        .predicate = "[one?is not a member|are not members] of the cluster",
        .details = " (removed, or never added)",
    },
    [FINDING_SLOW_COMMITS] = { .predicate = "is slow to commit" },
    [FINDING_NO_LASTING_LEADER] = { .predicate = "no leader lasts" },
    [FINDING_FALLS_BEHIND] = { .predicate = "replication lags" },
    [FINDING_NO_WINNER] = { .predicate = "no election succeeds" },
    [FINDING_ALL_LOSSY] = { .predicate = "{count}% of all messages between peers are lost" },
    [FINDING_SOME_HELD] = {
        .predicate = "some messages are held, and the peers may need them",
        .details = " (use `deliver` or `hold off`)",
    },
    [FINDING_HELD] = {
        .predicate = "all messages are held until you deliver them",
        .details = " (use `hold off`)",
    },
    [FINDING_UNREPEATED_WRITE] = {
        .predicate = "the write went to peer {other} and was not repeated",
    },
    [FINDING_UNKNOWN_VOTERS] = {
        .predicate = "Ringside does not know which peers vote",
        .details = ", and assumes that all do",
    },
};
/* clang-format on */

const struct finding_words *finding_words(enum finding_kind kind)
{
    CHECK(kind < COUNT(words));
    CHECK(words[kind].predicate != NULL);
    return &words[kind];
}

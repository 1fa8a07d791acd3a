/* fault/command.h - the table of verbs, and commands as values.
 * Owns   the commands that users and plans can give to a cluster, their help, and their effect on
 *        link rules. A verb is the first word of a command, such as `kill`. The dashboard's keys,
 *        the command line and the control socket all use the same table of verbs. All functions are
 *        pure and allocate no memory.
 * Leaves execution to fault/execute.h, parsing and printing to fault/syntax/command_syntax.h, times
 *        and order to fault/plan/plan.h, and peer names to fault/selector.h. */
#ifndef FAULT_COMMAND_H
#define FAULT_COMMAND_H

#include "base/err.h"
#include "base/events/hold_rules.h"
#include "base/events/link_rule.h"
#include "base/events/trace_event.h"
#include "base/raft/change.h"
#include "base/raft/crash_point.h"
#include "base/raft/disk_work.h"
#include "base/raft/operation.h"
#include "fault/electable.h"
#include "fault/selector.h"

/* X(name, number, word, syntax in fault/syntax/command_syntax.c, enum verb_flag, enum repaired,
 *   arguments for the help, dashboard key or 0, line that the key sends, help,
 *   topic in VERB_TOPIC_LIST, summary of at most 48 characters, example of at most 28)
 * A row has all facts about its verb, so other files ask verb_has() instead of listing verbs.
 * Recordings store the numbers, so a new row takes the next unused one. The link faults, the
 * changes and the operations are recognized by their ranges of numbers.
 * Keys that cause faults are capital letters. In the line, %m is the marked peers, %p the marked
 * peers or else the selected one, %u > %o the selected link, and %h the selected message in the
 * pending pane. %n is the selected peer if it is a live outsider, or else the next new ID.
 * If there is no line, or the selection is missing, the dashboard asks for the arguments.
 *   PEERS    one or more of: a number, leader, follower, followers, candidate, random, minority,
 *            majority, all, rest (fault/selector.h)
 *   PEER     one peer: a number, leader, follower, candidate or random
 *   LINKS    `all` (the default), PEERS > PEERS, or PEERS: all links from and to them. The
 *            word `clients` adds the links of clients, which `all` omits, except in `heal`
 *   KINDS    kinds of messages, joined by + (fault/syntax/kinds_syntax.h)
 *   MESSAGES [N] [of KINDS] [skip N] [on LINKS]: the oldest N that match, or else all. Or one
 *            message by its number on a link: PEER > PEER message N
 *   PERCENT  0% to 100%, with up to four decimals (skew: with a sign, -99% to +900%)
 *   TIME     300ms, 1.5s, 20us, 2m
 * One line can combine the link faults, from drop to unreliable, such as "drop 5% delay 1ms..20ms
 * on leader > rest". Each of them sets its own field of the rule and leaves the others unchanged. 0
 * (or off) removes the fault. `unreliable` is described by enum unreliable_mode. */
#define VERB_LIST(X)                                                                               \
    X(KILL, 0, "kill", kill,                                                                       \
      FAULT | ON_PEERS | DISTURBS_PROCESS | NEEDS_LIVE_PEER | HAS_OWN_EVENT, BY_RESTART,           \
      "PEERS [before-write|after-write|before-send|after-send|after-raft-commit|during-snapshot|"  \
      "after-snapshot|during-transfer|during-install|off]",                                        \
      'K', "kill %p",                                                                              \
      "kill peers with SIGKILL: now, or when they reach the given point; off cancels a pending "   \
      "kill",                                                                                      \
      PEERS, "kill peers, now or at a crash point", "kill leader")                                 \
    X(POWER_CUT, 1, "power-cut", power_cut,                                                        \
      FAULT | ON_PEERS | DISTURBS_PROCESS | DISTURBS_DISK | HAS_OWN_EVENT, BY_RESTART,             \
      "PEERS [zeros]", 0, NULL,                                                                    \
      "kill peers; simulated disks also lose the data that was not synced, and with `zeros` "      \
      "keep zeros in its place",                                                                   \
      PEERS, "kill peers, and lose data that was not synced", "power-cut all")                     \
    X(RESTART, 2, "restart", peers, REPAIRS | ON_PEERS, NO_FAULT, "PEERS", 'r', "restart %p",      \
      "restart dead peers from their disks", PEERS, "restart dead peers from their disks",         \
      "restart all")                                                                               \
    X(PAUSE, 3, "pause", peers,                                                                    \
      FAULT | ON_PEERS | DISTURBS_PROCESS | NEEDS_LIVE_PEER | HAS_OWN_EVENT, BY_RESUME, "PEERS",   \
      'Z', "pause %p", "stop peers with SIGSTOP", PEERS, "stop peers without killing them",        \
      "pause leader")                                                                              \
    X(RESUME, 4, "resume", peers, REPAIRS | ON_PEERS | NEEDS_LIVE_PEER, NO_FAULT, "PEERS", 'c',    \
      "resume %p", "continue paused peers", PEERS, "continue paused peers", "resume all")          \
    X(TIMEOUT_NOW, 5, "timeout", peers,                                                            \
      FAULT | ON_PEERS | DISTURBS_CLOCK | NEEDS_LIVE_PEER | HAS_OWN_EVENT, BY_ITSELF, "PEERS",     \
      'T', "timeout %p", "make election timers expire now; several at once can split the vote",    \
      RAFT, "make election timers expire now", "timeout 2")                                        \
    X(SNAPSHOT, 6, "snapshot", snapshot, ON_PEERS | NEEDS_LIVE_PEER, NO_FAULT, "PEERS [nowait]",   \
      0, "snapshot %p",                                                                            \
      "take a snapshot, and delete the log entries that it contains; a plan waits for that, "      \
      "unless it says nowait",                                                                     \
      RAFT, "take a snapshot, and shorten the log", "snapshot leader")                             \
    X(CUT, 7, "cut", cut, FAULT | PEER_GROUPS | DISTURBS_NETWORK, BY_HEAL, "PEERS > PEERS", 'X',   \
      "cut %u > %o", "cut links in one direction; a message that has already left still arrives",  \
      NETWORK, "cut links in one direction", "cut 1 > 2")                                          \
    X(ISOLATE, 8, "isolate", peers, FAULT | DISTURBS_NETWORK, BY_HEAL, "PEERS", 'I', "isolate %p", \
      "cut all links from and to peers", NETWORK, "cut all links from and to peers",               \
      "isolate leader")                                                                            \
    X(PARTITION, 9, "partition", partition, FAULT | PEER_GROUPS | DISTURBS_NETWORK, BY_HEAL,       \
      "PEERS | PEERS [| PEERS...]", 'P', "partition %m | rest",                                    \
      "cut links between groups; cuts add up until heal", NETWORK, "cut links between groups",     \
      "partition 1 2 | 3 4 5")                                                                     \
    X(HEAL, 10, "heal", heal, REPAIRS, NO_FAULT, "[cuts] [PEERS [> PEERS]]", 'H', "heal",          \
      "remove all faults of links, or with `cuts` only the cuts; PEERS limits this to some "       \
      "peers' links, and PEERS > PEERS to one direction",                                          \
      NETWORK, "remove cuts and other faults of links", "heal")                                    \
    X(DROP, 11, "drop", fault_or_message, FAULT | DISTURBS_NETWORK, BY_HEAL,                       \
      "PERCENT [of KINDS] [on LINKS] | held [MESSAGES] | PEER > PEER message N [when sent]", 'D',  \
      "drop %h", "drop some messages, or held ones; in `sim`, also one that has yet to be sent",   \
      NETWORK, "drop some messages, or only some kinds", "drop 10% on leader")                     \
    X(DELAY, 12, "delay", link_faults, FAULT | DISTURBS_NETWORK, BY_HEAL,                          \
      "TIME[..TIME] [of KINDS] [on LINKS]", 'L', NULL, "delay messages", NETWORK,                  \
      "delay messages, or only some kinds", "delay 5ms..50ms")                                     \
    X(DUP, 13, "dup", fault_or_message, FAULT | DISTURBS_NETWORK, BY_HEAL,                         \
      "PERCENT [old] [rpcs] [on LINKS] | held [MESSAGES] | PEER > PEER message N", 'U', "dup %h",  \
      "deliver some messages twice, or add a held copy of held messages", NETWORK,                 \
      "deliver some messages twice", "dup 10%")                                                    \
    X(REORDER, 14, "reorder", link_faults, FAULT | DISTURBS_NETWORK, BY_HEAL,                      \
      "[PERCENT] [on LINKS]", 0, NULL, "let later messages overtake earlier ones (default: 100%)", \
      NETWORK, "let later messages overtake earlier ones", "reorder 50%")                          \
    X(CORRUPT, 15, "corrupt", fault_or_message, FAULT | DISTURBS_NETWORK, BY_HEAL,                 \
      "PERCENT [on LINKS] | held [MESSAGES] | PEER > PEER message N", 'C', "corrupt %h",           \
      "flip a bit in some messages, or in held ones", NETWORK, "flip a bit in some messages",      \
      "corrupt 1%")                                                                                \
    X(BANDWIDTH, 16, "bandwidth", link_faults, FAULT | DISTURBS_NETWORK, BY_HEAL,                  \
      "RATE|off [on LINKS]", 0, NULL,                                                              \
      "limit each link to a RATE such as 500kB/s or 10Mbit/s; messages queue for up to 2s",        \
      NETWORK, "limit the rate of each link", "bandwidth 500kB/s")                                 \
    X(UNRELIABLE, 17, "unreliable", link_faults, FAULT | DISTURBS_NETWORK, BY_HEAL,                \
      "[long|off] [on LINKS]", 0, NULL,                                                            \
      "drop 10% and delay requests by up to 26ms; long: also delay replies by up to 2.2s",         \
      NETWORK, "drop and delay, as the tests of MIT's lab do", "unreliable")                       \
    X(SLOW_DISK, 18, "slow-disk", slow_disk, FAULT | ON_PEERS | DISTURBS_DISK | HAS_OWN_EVENT,     \
      BY_OFF, "TIME [for writes|applies|snapshots] [on PEERS]", 0, NULL,                           \
      "add TIME to every disk write, or to one kind of work that a node defers; 0 removes the "    \
      "delay",                                                                                     \
      DISKS, "make disk writes slow", "slow-disk 50ms on leader")                                  \
    X(FAIL_DISK, 19, "fail-disk", fail_disk, FAULT | ON_PEERS | DISTURBS_DISK,                     \
      BY_OFF_AND_POWER_CUT, "eio|enospc|off [after N] [on PEERS]", 0, NULL,                        \
      "make every disk write fail with EIO or ENOSPC: now, or after N more writes or syncs",       \
      DISKS, "make disk writes fail", "fail-disk eio on 2")                                        \
    X(CORRUPT_DISK, 20, "corrupt-disk", corrupt_disk, FAULT | ON_PEERS | DISTURBS_DISK,            \
      BY_NOTHING, "PEERS [log|snapshot]", 0, NULL,                                                 \
      "change a byte of the log (default) or snapshot; a peer stops when it reads the damage",     \
      DISKS, "change a byte of the log or the snapshot", "corrupt-disk 2")                         \
    X(WIPE_DISK, 21, "wipe-disk", peers,                                                           \
      FAULT | ON_PEERS | DISTURBS_PROCESS | DISTURBS_DISK | HAS_OWN_EVENT, BY_RESTART, "PEERS", 0, \
      NULL, "kill peers and erase their data; Ringside's own peers then refuse to restart", DISKS, \
      "kill peers and erase their data", "wipe-disk 2")                                            \
    X(SKEW, 22, "skew", skew, ON_PEERS | DISTURBS_CLOCK | HAS_OWN_EVENT, BY_OFF,                   \
      "PERCENT [on PEERS]", 0, NULL, "make a peer's clock run fast (+5%) or slow (-5%)", TIME,     \
      "make a peer's clock run fast or slow", "skew +5% on leader")                                \
    X(RATE, 23, "rate", rate, NO_PEERS | PACES_CLUSTER, NO_FAULT, "FACTOR", 0, NULL,               \
      "set the speed of the cluster clock: 1 is real time, 0 stops it, 100 is the maximum", TIME,  \
      "slow down, speed up or stop the cluster's clock", "rate 0.1")                               \
    X(STEP, 24, "step", step, NO_PEERS, NO_FAULT, "[TIME]", 0, NULL,                               \
      "advance a stopped clock by TIME, or to the next timeout or delivery", TIME,                 \
      "advance a stopped clock", "step 10ms")                                                      \
    X(HOLD, 25, "hold", hold, PACES_CLUSTER, NO_FAULT, "[N] [of KINDS] [on LINKS] | on | off", 0,  \
      NULL,                                                                                        \
      "hold the next N such messages between peers, or all, until you deliver or drop them; off "  \
      "ends all holds, and delivers their messages",                                               \
      TIME, "hold messages between peers", "hold 1 of RequestVote")                                \
    X(DELIVER, 26, "deliver", messages, 0, NO_FAULT, "[MESSAGES] | PEER > PEER message N", 0,      \
      NULL, "wait until these messages are held, and deliver them, even over a cut link", TIME,    \
      "deliver held messages", "deliver 1 on 1 > 2")                                               \
    X(KEEP, 27, "keep", messages, 0, NO_FAULT, "[MESSAGES] | PEER > PEER message N", 'h',          \
      "keep %h",                                                                                   \
      "hold messages that are on their way, even after `hold off`, until you deliver or drop "     \
      "them",                                                                                      \
      TIME, "hold messages that are on their way", "keep 1 > 2 message 1")                         \
    X(RESCUE, 44, "rescue", rescue, ONE_PEER, NO_FAULT, "PEER > PEER message N", 0, NULL,          \
      "in `sim`, let a message that has yet to be sent pass the faults of its link", TIME,         \
      "let one message pass the faults of its link", "rescue 1 > 2 message 57")                    \
    X(HEARTBEAT, 28, "heartbeat", peers, ON_PEERS | NEEDS_LIVE_PEER, NO_FAULT, "PEERS", 0, NULL,   \
      "make leaders send heartbeats now", RAFT, "make leaders send heartbeats now",                \
      "heartbeat leader")                                                                          \
    X(ADD, 29, "add", change, 0, NO_FAULT, "PEERS [as learner] [on PEER] [nowait]", 'A', "add %n", \
      "add peers as learners, and then promote them, except with `as learner`", MEMBERS,           \
      "add peers, as voters or as learners", "add 6")                                              \
    X(PROMOTE, 30, "promote", change, 0, NO_FAULT, "PEERS [on PEER] [nowait]", 0, NULL,            \
      "turn learners into voters when they have caught up", MEMBERS, "turn learners into voters",  \
      "promote 5")                                                                                 \
    X(DEMOTE, 31, "demote", change, 0, NO_FAULT, "PEERS [force] [on PEER] [nowait]", 0, NULL,      \
      "turn voters into learners", MEMBERS, "turn voters into learners", "demote 5")               \
    X(REMOVE, 32, "remove", change, 0, NO_FAULT, "PEERS [force] [on PEER] [nowait]", 'E',          \
      "remove %p", "remove peers from the configuration; they keep running", MEMBERS,              \
      "remove peers from the configuration", "remove 5")                                           \
    X(VOTERS, 33, "voters", change, 0, NO_FAULT, "PEERS [force] [on PEER] [nowait]", 0, NULL,      \
      "replace the voters with PEERS, through joint consensus", MEMBERS,                           \
      "replace the voters, through joint consensus", "voters 1 2 3")                               \
    X(TRANSFER, 34, "transfer", change, ONE_PEER, NO_FAULT, "[PEER] [on PEER] [nowait]", 'G',      \
      "transfer %u", "hand the leadership to PEER, or to any other voter", MEMBERS,                \
      "hand the leadership to another voter", "transfer 2")                                        \
    X(PROPOSE, 35, "propose", propose, ON_PEERS | NEEDS_LIVE_PEER, NO_FAULT, "VALUE [on PEERS]",   \
      0, NULL, "ask leaders to append an entry, without waiting for the result", CLIENTS,          \
      "append an entry, without waiting for the result", "propose hello")                          \
    X(PUT, 36, "put", operation, ONE_PEER, NO_FAULT, "KEY VALUE [on PEER]", 'w', NULL,             \
      "write a value", CLIENTS, "write a value", "put color red")                                  \
    X(GET, 37, "get", operation, ONE_PEER, NO_FAULT, "KEY [on PEER]", 'a', NULL, "read a value",   \
      CLIENTS, "read a value", "get color")                                                        \
    X(DEL, 38, "del", operation, ONE_PEER, NO_FAULT, "KEY [on PEER]", 0, NULL, "delete a key",     \
      CLIENTS, "delete a key", "del color")                                                        \
    X(APPEND, 39, "append", operation, ONE_PEER, NO_FAULT, "KEY VALUE [on PEER]", 0, NULL,         \
      "append to a value", CLIENTS, "append to a value", "append list a")                          \
    X(CAS, 40, "cas", operation, ONE_PEER, NO_FAULT, "KEY EXPECTED VALUE [on PEER]", 0, NULL,      \
      "replace a value if it equals EXPECTED", CLIENTS,                                            \
      "replace a value if it is the expected one", "cas color red blue")                           \
    X(LOAD, 41, "load", load, NO_PEERS, NO_FAULT,                                                  \
      "[OPS] [RATE/s] [keys N|burst N] [clients N] [bytes N] | off", 0, NULL,                      \
      "start or stop clients, as in load 50/s or load off. The clients send random operations "    \
      "and record a history. OPS is one or more of put+get+del+append+cas (default: put+get, "     \
      "16 clients, 16 keys, 16-byte values). The value `c3-4;` comes from operation 4 of "         \
      "client 3. A burst ends when one operation has succeeded on each of N keys",                 \
      CLIENTS, "start or stop clients with random operations", "load 50/s")                        \
    X(ELECTABLE, 42, "electable", nothing, NO_PEERS, NO_FAULT, "", 0, NULL,                        \
      "say which peers could win an election with their logs, and why the others cannot", RAFT,    \
      "say which peers could win an election", "electable")                                        \
    X(CRASH_POINTS, 43, "crash-points", crash_points,                                              \
      FAULT | ON_PEERS | DISTURBS_PROCESS | DISTURBS_DISK | HAS_OWN_EVENT, BY_OFF,                 \
      "on|off|after CALL before CALL [skip N] [on PEERS]", 0, NULL,                                \
      "in `sim`, crash and restart nodes at each new point between two file operations, or only "  \
      "once between these two",                                                                    \
      DISKS, "crash nodes between their file operations", "crash-points on")
#define VERB_ENUM(name, number, ...) VERB_##name = (number),
enum verb { VERB_LIST(VERB_ENUM) VERB_COUNT = ROW_COUNT(VERB_LIST) };
#undef VERB_ENUM

enum verb_flag {
    /* What the verb is for. Most verbs are none of these. */
    FAULT = 1 << 0,         /* it injects a fault; see command_is_fault() */
    REPAIRS = 1 << 1,       /* it only ends the faults of other verbs */
    PACES_CLUSTER = 1 << 2, /* it can slow down or stop all peers alike */

    /* What it disturbs. A fault has at least one of these. */
    DISTURBS_PROCESS = 1 << 3,
    DISTURBS_CLOCK = 1 << 4, /* a peer's clock or timer no longer agrees with the others */
    DISTURBS_DISK = 1 << 5,
    DISTURBS_NETWORK = 1 << 6,
    DISTURBS_ANY = DISTURBS_PROCESS | DISTURBS_CLOCK | DISTURBS_DISK | DISTURBS_NETWORK,

    /* How it is executed. */
    ON_PEERS = 1 << 7,        /* on each peer of group[0] */
    NEEDS_LIVE_PEER = 1 << 8, /* a word such as `all` skips dead peers, and a number is an error */
    HAS_OWN_EVENT = 1 << 9,   /* such as KILLED; otherwise, fault/execute.c traces the command */

    /* Which peers its arguments name. By default, they may name any number. */
    NO_PEERS = 1 << 10,
    ONE_PEER = 1 << 11,   /* no argument names more than one peer */
    PEER_GROUPS = 1 << 12 /* it requires several groups, each of any number of words */
};
/* What ends a verb's disturbance. The shrinker keeps these lines in a plan, because even a correct
 * Raft may stall without them. */
enum repaired {
    REPAIRED_NO_FAULT,  /* the verb disturbs nothing */
    REPAIRED_BY_ITSELF, /* the fault is over at once */
    REPAIRED_BY_RESTART,
    REPAIRED_BY_RESUME,
    REPAIRED_BY_HEAL,
    REPAIRED_BY_OFF,               /* the same verb, with an argument such as `off` or 0 */
    REPAIRED_BY_OFF_AND_POWER_CUT, /* because a node may refuse to go on after the fault */
    REPAIRED_BY_NOTHING            /* the damage is permanent */
};
/* X(name, heading): the groups of `ringside help verbs`, in their order */
#define VERB_TOPIC_LIST(X)                                                                         \
    X(PEERS, "Crashes and pauses")                                                                 \
    X(NETWORK, "The network")                                                                      \
    X(DISKS, "Disks")                                                                              \
    X(CLIENTS, "Clients")                                                                          \
    X(RAFT, "Elections and logs")                                                                  \
    X(MEMBERS, "Membership")                                                                       \
    X(TIME, "Clocks and single messages")
#define VERB_TOPIC_ENUM(name, heading) VERB_TOPIC_##name,
enum verb_topic { VERB_TOPIC_LIST(VERB_TOPIC_ENUM) VERB_TOPIC_COUNT };
#undef VERB_TOPIC_ENUM

struct verb_row {
    const char *word, *arguments;
    uint32_t flags;
    enum repaired repaired;
    char key;
    const char *line, *help;
    enum verb_topic topic;
    const char *summary, *example;
};
extern const struct verb_row verb_rows[VERB_COUNT];

/* Return true if the verb's row has any of these flags. `verb` must be less than VERB_COUNT. */
static inline bool verb_has(enum verb verb, uint32_t flags)
{
    return (verb_rows[verb].flags & flags) != 0;
}

#define GROUPS_MAX 8
#define SPARED_WRITES_MAX 1000000u
/* The size limit of a key, a value or the text of `say`, including the terminating null byte. It is
 * twice the size limit of a log entry, so that an oversized entry passes the parser and is reported
 * by the code that enforces that limit. */
#define TEXT_MAX (2u << 20)

#define LOAD_ENUM(name, ...) LOAD_##name = 1 << OPERATION_##name,
enum load_op { OPERATION_LIST(LOAD_ENUM) };
#undef LOAD_ENUM
#define LOAD_KEYS 16u /* default settings of the `load` verb */
#define LOAD_CLIENTS 16u
#define LOAD_BYTES 16u
#define LOAD_KEYS_MAX 1000000u /* the keys of a burst come after these */
/* maximum number of client processes; each has one session and serves several clients */
#define LOAD_PROCESSES 4u
#define LOAD_CLIENTS_MAX 64u
#define LOAD_BYTES_MAX (512u << 10)
/* Return the number of processes for `clients` clients. Up to four clients share a process. */
static inline uint32_t load_processes(uint32_t clients)
{
    return MIN_OF((clients + 3) / 4, LOAD_PROCESSES);
}
#define RULE_FIELD(verb) (1u << (verb)) /* `verb` must be one of VERB_DROP .. VERB_UNRELIABLE */

/* Which messages a command holds, or which of the held ones it acts on. Its groups are links. */
struct message_choice {
    bool is_used;
    uint32_t count;          /* the next or the oldest so many; 0 for all */
    uint32_t skips;          /* so many older ones are left alone */
    struct kinds_list kinds; /* empty for all kinds */
};

struct command {
    /* the verb; if a line sets several link faults, the one that comes first in VERB_LIST */
    enum verb verb;
    /* Number of peer groups, or 0 if the verb takes no peers. `cut` and commands on one message use
     * two groups: group[0] sends and group[1] receives. `partition` can use all groups. Link faults
     * and `heal` use two groups for PEERS > PEERS, or one group for all links from and to its
     * peers. Other verbs use group[0]. If PEERS or LINKS is omitted, there is one group with the
     * word `all`. A change has the peer after `on`, if any, in group[1]. */
    uint32_t groups;
    struct selector group[GROUPS_MAX];
    uint32_t rule_fields; /* RULE_FIELD bits for the `rule` fields that the command sets */
    /* A `drop` or `delay` with kinds has them in rule.of_kinds, and leaves the general field 0. */
    struct link_rule rule;
    uint64_t sequence; /* for commands on one message: its number on the link; otherwise 0 */
    struct message_choice choice; /* `hold on` and `hold off` do not use it */
    /* for slow-disk, the delay; for step, the time by which to advance the clock, or 0 to advance
     * to the next event */
    uint64_t time_ns;
    uint64_t rate_ppm;      /* for rate and skew: the speed of a clock in ppm; PPM is real time */
    uint32_t crash_point;   /* for kill: an enum crash_point; CRASH_NOWHERE kills immediately */
    enum disk_work work;    /* for slow-disk: the work that it delays */
    uint32_t disk_errno;    /* for fail-disk: the errno value, or 0 to turn the fault off */
    uint32_t spared_writes; /* for fail-disk: how many writes and syncs still succeed */
    uint32_t skips;         /* for crash-points: how often the nodes pass the point unharmed */
    bool in_snapshot;       /* for corrupt-disk: true for the snapshot, false for the log */
    bool leaves_zeros;      /* for power-cut: files keep their size, but not their unsynced data */
    bool is_on;             /* for hold and crash-points: false for `off` */
    bool only_cuts;         /* for heal: true to remove only cuts and keep other link faults */
    bool as_learner;        /* for add: true if the peers are not promoted */
    bool is_forced;         /* for changes: true to skip the check that the new voters reply */
    bool accepts_refusal;   /* for an operation: true if its line in a plan expects one */
    bool is_nowait;         /* for changes, operations and snapshots: true to go on at once */
    bool is_unsent;         /* message `sequence` is not sent yet, and has the number in events */
    bool may_miss;          /* true to skip a numbered peer that the verb cannot affect */
    struct {
        uint32_t ops; /* bit mask of enum load_op, or 0 to turn the load off */
        uint32_t per_second, keys, clients, bytes; /* per_second is 0 if there is no limit */
        uint32_t
            burst; /* the number of keys of a burst, or 0 if the load runs until it is stopped */
    } load;
    /* These point into the parsed line, or are NULL if the verb does not take them. crash-points
     * has its two calls in `key` and `value`. */
    const char *key, *value, *expected;
};

struct command_effect {
    peer_set peers;     /* the peers that the command affected */
    peer_set leaders;   /* affected peers that were leaders; `timeout` has no effect on them */
    peer_set unchanged; /* affected peers whose state did not change */
    uint32_t from, to;  /* sender and receiver of the message, for commands on one message */
    /* For commands on links, the number of links whose rule changed, and the number of links that
     * are now cut. For rate, hold and load, `changed` is 1 if the command changed the setting.
     * For a choice of held messages, it is their number. */
    uint32_t changed, cut;
    /* For commands on links, the senders and the receivers. If the command names only one side, it
     * is in both, and `is_any_end` says that it suffices for a link to have one end there. */
    peer_set senders, receivers;
    bool is_any_end;
    bool isolates; /* a peer is isolated now, and was not before; its links may have been cut */
    peer_set changed_links[PEER_MAX + 1]; /* their receivers, by the sender or LINK_CLIENTS */
    struct rng choice_rng;                /* the generator just before it chose those peers */
    uint32_t hub; /* if exactly the links to and from one peer have changed, that peer; else 0 */
    /* For commands on links, the peers that words such as `leader` chose: "3 > 1". May be "". */
    char chosen[64];
    peer_set bridges;           /* live peers that a partition has left linked to all its groups */
    uint64_t moved_ns;          /* how far `step` has advanced the clock */
    bool holding;               /* true if messages are held */
    uint32_t hold_rule;         /* for hold: its index in struct hold_rules */
    struct prospects prospects; /* the answer to `electable` */
};
/* Describe the effect in a few words, truncated to `size`. */
void command_describe(const struct command *command, const struct command_effect *effect,
                      char *text, size_t size);

/* Return true if the command kills peers when they reach a crash point, not immediately. */
bool command_kills_later(const struct command *command);
/* Return false if nothing changed, for example because no peer matched. */
bool command_had_effect(const struct command *command, const struct command_effect *effect);

/* Return true if the command injects a fault. A command that removes one, such as "fail-disk off",
 * does not count. */
bool command_is_fault(const struct command *command);
/* Return true if the verb's disturbance lasts until the same verb turns it off. */
bool verb_can_be_turned_off(enum verb verb);
/* Return true if the verb acts on a peer's later writes, and not on the data that it has stored. */
bool verb_disturbs_writes(enum verb verb);
/* Return true for drop, delay, dup, reorder, corrupt, bandwidth and unreliable. */
static inline bool verb_is_link_fault(enum verb verb)
{
    return verb >= VERB_DROP && verb <= VERB_UNRELIABLE;
}
/* Return true for the other verbs that disturb the network, such as partition. */
bool verb_cuts_links(enum verb verb);
/* Return true if the command decides what happens to held or delayed messages. */
static inline bool command_targets_message(const struct command *command)
{
    return command->sequence != 0 || (command->choice.is_used && command->verb != VERB_HOLD);
}
/* Return true for the client operations: put, get, del, append and cas. */
bool verb_is_operation(enum verb verb);
/* Return true for add, promote, demote, remove, voters and transfer. */
bool verb_is_change(enum verb verb);
/* Return true for all changes except transfer. */
bool verb_changes_members(enum verb verb);
/* Return the selector words that the verb's arguments may contain, as a mask of SELECT_BIT. */
uint32_t verb_selector_words(enum verb verb);
/* Return true for a change without `nowait`. */
bool command_awaits_change(const struct command *command);
/* Count the peers that `add` or `voters` brings into a cluster that has had `peers` peers so far.
 * Return ERR_INPUT if the command skips an ID. */
err_t command_count_new_peers(const struct command *command, uint32_t peers, uint32_t *count);
/* Return the kind of operation that the verb starts. */
enum operation_kind verb_operation(enum verb verb);
/* Find the peer that `on PEER` names. `*peer` is 0 if the command has no `on`. Return ERR_DOWN if
 * no peer matches now, or the peer is dead. */
err_t command_target_peer(const struct command *command, const struct cluster_view *view,
                          struct rng *rng, uint32_t *peer);

/* Return the RULE_FIELD bits of the faults that a rule has for all kinds of messages. */
uint32_t link_rule_general_faults(const struct link_rule *rule);

/* The rules for all links, as rule[from][to]. Row and column LINK_CLIENTS are for all clients. */
struct link_table {
    struct link_rule rule[PEER_MAX + 1][PEER_MAX + 1];
    /* Peers that `isolate` cut off. Their links stay cut until `heal` names these peers or heals
     * everything. For example, `heal 3` does not restore the link from 3 to another isolated
     * peer. */
    peer_set isolated;
};
/* Return a rule of a struct link_table, for struct cluster_facts. */
const struct link_rule *link_table_rule(const void *table, uint32_t from, uint32_t to);
/* Apply cut, isolate, partition, heal or link faults to `table`. Other verbs change nothing. If
 * groups of a partition overlap, a peer belongs to the first group that names it. Peers in no group
 * keep their links. Return the number of links whose rule changed. */
uint32_t command_apply_links(const struct command *command, const struct cluster_view *view,
                             struct rng *rng, struct link_table *table);
/* Return ERR_INPUT if a link has no room for the command's faults of kinds. The command must name
 * its peers by their numbers. */
err_t command_check_room(const struct command *command, uint32_t slots,
                         const struct link_table *table);
/* Call `each` with the trace events for every rule between peers that differs in the two tables.
 * The callback must set the event's time. */
void link_table_events(const struct link_table *before, const struct link_table *after,
                       uint32_t peers, void (*each)(void *context, struct trace_event *event),
                       void *context);

#endif

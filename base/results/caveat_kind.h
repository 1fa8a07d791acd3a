/* base/results/caveat_kind.h - the table of caveats: each reason for which Ringside tolerates a
 * failure, or cannot check something.
 *
 * To add a reason, add a row here, and call caveat_add() in the code that knows the fact. That code
 * decides nothing. The row says what follows, and judge() in ctl/runner/summary.c applies it.
 * `ringside help caveats` prints this table, and tests/ctl/runner/caveat_test.c demands
 * a correct and a broken program for each row. */
#ifndef BASE_RESULTS_CAVEAT_KIND_H
#define BASE_RESULTS_CAVEAT_KIND_H

#include <stdint.h>

/* The first two let a test pass, and the others do not. A verdict names the last that occurs. */
enum consequence {
    CONSEQUENCE_NOTE,
    CONSEQUENCE_WARNING,      /* the test fails only with --strict */
    CONSEQUENCE_FAILURE,      /* exit code 2 */
    CONSEQUENCE_INCONCLUSIVE, /* no verdict, and exit code 1 */
    CONSEQUENCE_COUNT,
};

enum caveat_trait {
    /* It may be the cause of the run's failure, so that failure does not count. */
    EXCUSES_FAILURE = 1 << 0,
    /* If the test passes, it is routine, or other output says the same. Only JSON lists it. */
    ONLY_IN_JSON = 1 << 1,
    /* As a note, a terminal shows it only with -v. */
    ONLY_IF_VERBOSE = 1 << 2,
    /* Only the logs can explain it, and a run with servers cannot be repeated, so it keeps them. */
    NEEDS_LOGS = 1 << 3,
    /* It can hide a broken safety rule, although the nodes report all that the rules need. */
    HIDES_VIOLATIONS = 1 << 4,
    /* One run without it clears the whole range of seeds, so it is a note unless all have it. */
    NEEDS_EVERY_RUN = 1 << 5,
    /* It holds a line against the plan's author, so it is a note if Ringside has made the plan. */
    BLAMES_AUTHOR = 1 << 6,
};

/* X(NAME, ID, consequence, traits, text, advice). A cause comes before its symptoms, because a
 * verdict names the first of its worst caveats. The advice ends that verdict; it is NULL if the
 * test passes, or if the caveat's own text says what to do. */
#define CAVEAT_LIST(X)                                                                             \
    /* what Ringside cannot see */                                                                 \
    X(UNKNOWN_STEP, "unknown-step", INCONCLUSIVE, BLAMES_AUTHOR,                                   \
      "Ringside cannot tell whether an expectation is met, or which peer has a role",              \
      "report what the line needs, or delete the line")                                            \
    X(UNKNOWN_LAB_STEP, "unknown-lab-step", INCONCLUSIVE, BLAMES_AUTHOR,                           \
      "Ringside could not read the lab's state for this step",                                     \
      "use `expect value`, which needs no state")                                                  \
    X(UNKNOWN_ROLE, "unknown-role", INCONCLUSIVE, EXCUSES_FAILURE,                                 \
      "a step failed after the plan had relied on roles that the nodes do not report",             \
      "report `role`, or name the peers by their numbers")                                         \
    X(UNKNOWN_MEASURE, "unknown-measure", INCONCLUSIVE, EXCUSES_FAILURE,                           \
      "a comparison needs a field or a count that Ringside cannot see",                            \
      "change the comparison, or report what it needs")                                            \
    X(MISSPELLED_KIND, "misspelled-kind", INCONCLUSIVE, NEEDS_EVERY_RUN | ONLY_IN_JSON,            \
      "a line names a type that no message has, and that resembles a known kind or type", NULL)    \
    X(UNKNOWN_TYPE, "unknown-type", INCONCLUSIVE, NEEDS_EVERY_RUN | ONLY_IN_JSON,                  \
      "an expectation counts a word that is no field, and that no message has as its type",        \
      "write one of these, or a field from `ringside help expect`")                                \
    X(HIDDEN_KIND, "hidden-kind", INCONCLUSIVE, EXCUSES_FAILURE,                                   \
      "a fault names a kind of message that the nodes' messages do not show",                      \
      "state each message's kind (docs/node-protocol.md), or name one of the nodes' types")        \
    X(FALSE_SETTING, "false-setting", INCONCLUSIVE, EXCUSES_FAILURE,                               \
      "a node's messages contradict a setting that it has confirmed",                              \
      "let `init_ok` return the settings that the node really uses")                               \
    X(INHERITED_FILE, "inherited-file", INCONCLUSIVE, EXCUSES_FAILURE,                             \
      "a run failed or differed after a node had read a file that another run wrote",              \
      "remove that file, and keep such data in `dir` (docs/node-disks.md)")                        \
    X(UNCOPIED_FILE, "uncopied-file", INCONCLUSIVE, EXCUSES_FAILURE,                               \
      "a node's call was refused, because it could have changed a user's file", NULL)              \
    X(DOUBTFUL_RPC, "doubtful-rpc", INCONCLUSIVE, 0,                                               \
      "a node's RPC lacks a field of Figure 2, or seems to break a rule even in a calm run", NULL) \
    X(UNKNOWN_MESSAGE, "unknown-message", NOTE, ONLY_IF_VERBOSE,                                   \
      "an unknown or relayed message has turned some rules off", NULL)                             \
    X(UNREPORTED_STATE, "unreported-state", NOTE, ONLY_IN_JSON,                                    \
      "the nodes do not report, or have withdrawn, state that a safety rule needs", NULL)          \
    X(UNCHECKED_RULES, "unchecked-rules", NOTE, ONLY_IN_JSON,                                      \
      "some safety rules are not checked for this program", NULL)                                  \
    X(SILENT_NODE, "silent-node", INCONCLUSIVE, HIDES_VIOLATIONS,                                  \
      "a node has not reported its state since its restart, or a server has not come back",        \
      "a node must report after each `init`, and a slow server needs a longer `wait`")             \
    X(AMBIGUOUS_REPORT, "ambiguous-report", INCONCLUSIVE, HIDES_VIOLATIONS,                        \
      "a snapshot conflicts with a node's log, and its reports lack `last`",                       \
      "report `last` with each new snapshot, even if it has not changed")                          \
    X(UNCOMPARED_STATE, "uncompared-state", NOTE, 0,                                               \
      "a node's state machine was not compared, because its latest `state_hash` is missing", NULL) \
    X(LATE_REPORTS, "late-reports", NOTE, ONLY_IN_JSON,                                            \
      "a node sends before it reports, so a leader's premature commit may go unnoticed", NULL)     \
    X(MISSED_STATE, "missed-state", NOTE, ONLY_IN_JSON,                                            \
      "the course's tester killed a peer while its state could not be read", NULL)                 \
    /* checks that Ringside has not finished */                                                    \
    X(MISSED_EVENTS, "incomplete", INCONCLUSIVE, 0, "the safety checker missed events",            \
      "use a slower load, such as `load 1000/s`, or an idle machine")                              \
    X(UNDECIDED_HISTORY, "undecided-history", INCONCLUSIVE, 0,                                     \
      "the check of the history has reached a limit",                                              \
      "use a slower load, fewer `clients`, or another number of `keys`")                           \
    X(UNCHECKED_HISTORY, "unchecked-history", INCONCLUSIVE, NEEDS_EVERY_RUN | ONLY_IN_JSON,        \
      "the history lacks a successful read or write that could show a lost write",                 \
      "let a write succeed before the faults, and read its key after the repairs")                 \
    X(UNFINISHED_CLOSING, "closing-check", INCONCLUSIVE, BLAMES_AUTHOR,                            \
      "the closing check could not look for lost writes",                                          \
      "end the plan with a working cluster, and a read of each key that it writes")                \
    /* what a plan asks for, but does not get */                                                   \
    X(HOST_LIMIT, "host-limit", INCONCLUSIVE, HIDES_VIOLATIONS | BLAMES_AUTHOR,                    \
      "this machine does not allow the plan's disk faults",                                        \
      "use another machine, or delete the plan's disk faults")                                     \
    X(UNSEEN_WRITES, "unseen-writes", INCONCLUSIVE, NEEDS_LOGS | HIDES_VIOLATIONS | BLAMES_AUTHOR, \
      "the plan's disk faults do not reach a node's writes",                                       \
      "write all data with ordinary calls to files in `dir` (docs/node-disks.md)")                 \
    X(MISSED_FAULT, "missed-fault", INCONCLUSIVE, EXCUSES_FAILURE,                                 \
      "a failed step relied on a disk fault, which may not have reached the node",                 \
      "see the limits in docs/node-disks.md")                                                      \
    X(DOUBTFUL_LINE, "doubtful-line", FAILURE, BLAMES_AUTHOR,                                      \
      "a line names a peer twice, has a number that looks like a count, or skips a peer whose "    \
      "restart has failed",                                                                        \
      NULL)                                                                                        \
    X(PAUSED_PEER, "paused-peer", WARNING, BLAMES_AUTHOR,                                          \
      "an expectation on all peers has left out one that is paused", NULL)                         \
    X(NO_EFFECT, "no-effect", FAILURE, NEEDS_EVERY_RUN | BLAMES_AUTHOR | ONLY_IN_JSON,             \
      "a fault, an `await` or a request of the plan had no effect in any seed",                    \
      "to allow a miss, begin the line with `optional`")                                           \
    X(MANY_IDLE_LINES, "many-idle-lines", FAILURE, BLAMES_AUTHOR | ONLY_IN_JSON,                   \
      "so many lines had no effect in one run that Ringside cannot follow them all",               \
      "to allow a miss, add `faults optional` to the `cluster` line")                              \
    X(SILENT_POINT, "silent-point", FAILURE, NEEDS_EVERY_RUN | ONLY_IN_JSON,                       \
      "a point that `--buggify` names did not fire in any seed",                                   \
      "check its spelling, or try more --seeds")                                                   \
    X(MISSING_FAILURE, "missing-failure", FAILURE, NEEDS_EVERY_RUN | ONLY_IN_JSON,                 \
      "a plan's known failure did not occur in any seed",                                          \
      "if the bug is gone, delete that line, or else try more --seeds")                            \
    X(NEVER_WORKED, "never-worked", FAILURE, ONLY_IN_JSON,                                         \
      "a kind of operation or request never worked",                                               \
      "if the plan intends that, add `expect any result` to its line")                             \
    X(IGNORED_TRANSFER, "ignored-transfer", FAILURE, 0,                                            \
      "a transfer did not work, although the cluster was healthy and idle",                        \
      "if the node cannot transfer its leadership, do not declare `transfers`")                    \
    X(NEEDLESS_LINE, "needless-line", NOTE, ONLY_IN_JSON,                                          \
      "a line had no effect and needed none, such as `heal` without a fault", NULL)                \
    X(FEW_ATTEMPTS, "few-attempts", NOTE, ONLY_IN_JSON,                                            \
      "all attempts of one kind failed, but they were few, and faults disturbed them", NULL)       \
    X(FAILED_REPETITION, "failed-repetition", NOTE, ONLY_IN_JSON,                                  \
      "a command of `every` could not always be executed", NULL)                                   \
    X(INVISIBLE_REQUEST, "invisible-request", NOTE, ONLY_IN_JSON,                                  \
      "the peers do not report the effect of a transfer, a snapshot or a change", NULL)            \
    X(DISTURBED_REQUEST, "disturbed-request", NOTE, ONLY_IN_JSON,                                  \
      "a fault or the end of the run interrupted a transfer, a snapshot or a change", NULL)        \
    X(SPARED_DISK, "spared-disk", NOTE, ONLY_IN_JSON,                                              \
      "a disk fault does not apply, such as a slow disk without a sync", NULL)                     \
    X(OUTSIDE_FILE, "outside-file", NOTE, 0,                                                       \
      "a node keeps a file outside its directory, or Ringside cannot watch for that", NULL)        \
    /* failures that a correct program can have */                                                 \
    X(EXCUSED_ATTEMPTS, "excused-attempts", NOTE, ONLY_IN_JSON,                                    \
      "all attempts of one kind failed, but the plan allows that, or ended too soon", NULL)        \
    X(SLOW_CATCH_UP, "slow-catch-up", WARNING, 0,                                                  \
      "a step needed more time, because a follower was still catching up", NULL)                   \
    X(GROWING_LOGS, "growing-logs", NOTE, ONLY_IN_JSON,                                            \
      "the logs kept growing, so `logs equal` only required that all members keep up", NULL)       \
    X(REPEATED_OPERATION, "repeated-operation", NOTE, ONLY_IN_JSON,                                \
      "an operation succeeded only when it was sent again", NULL)                                  \
    X(EXIT_AFTER_DISK_ERROR, "exit-after-disk-error", NOTE, ONLY_IN_JSON,                          \
      "a node stopped after an injected disk error", NULL)                                         \
    X(DAMAGED_FILES, "damaged-files", NOTE, ONLY_IF_VERBOSE,                                       \
      "the plan damaged a node's files, so the node may refuse to run", NULL)                      \
    /* the machine */                                                                              \
    X(BUSY_MACHINE, "inconclusive", INCONCLUSIVE, EXCUSES_FAILURE,                                 \
      "a step failed while the machine was too busy", "run it again on an idle machine")           \
    X(FAILED_STORAGE, "failed-storage", INCONCLUSIVE, EXCUSES_FAILURE,                             \
      "the machine's own storage failed in `grade`", NULL)                                         \
    X(REPEATED_START, "repeated-start", INCONCLUSIVE, 0,                                           \
      "the nodes of a seed started only when Ringside tried again",                                \
      "run that seed again on an idle machine")                                                    \
    X(KEPT_LOGS, "logs", NOTE, 0,                                                                  \
      "Ringside has kept the peers' logs, because they may explain a warning", NULL)               \
    /* --merge */                                                                                  \
    X(CHANGED_FILES, "changed-files", INCONCLUSIVE, 0,                                             \
      "the program or a plan has changed since the merged shards ran", NULL)                       \
    X(OTHER_VERSION, "other-version", INCONCLUSIVE, 0,                                             \
      "a shard of another version of Ringside has a warning that this version does not know",      \
      "run that shard again")                                                                      \
    X(OTHER_COMMAND, "other-command", NOTE, 0,                                                     \
      "the shards differ in --node, --server, --go or --course", NULL)                             \
    X(NO_FINGERPRINT, "no-fingerprint", NOTE, 0,                                                   \
      "a merged shard is from an older Ringside, and does not say which code it has tested", NULL) \
    /* what the user, the tester or the program has chosen */                                      \
    X(IGNORED, "ignored", NOTE, ONLY_IN_JSON, "`--ignore` names a failure that occurred", NULL)    \
    X(KNOWN_FAILURE, "known-failure", NOTE, ONLY_IN_JSON, "a run failed as its plan says", NULL)   \
    X(SKIPPED, "skipped", WARNING, ONLY_IN_JSON,                                                   \
      "a test needs something that the program lacks, or has skipped itself", NULL)                \
    X(PROGRAM_WARNING, "program", WARNING, NEEDS_LOGS,                                             \
      "a node, adapter or script sent a warning, or did something doubtful", NULL)                 \
    X(PANIC_IN_CHANGE, "panic-in-change", WARNING, NEEDS_LOGS,                                     \
      "a server panicked while it joined or left, as some do to refuse a change", NULL)            \
    X(PROGRAM_NOTE, "program-note", NOTE, ONLY_IF_VERBOSE,                                         \
      "a node, adapter or script sent a note, such as the exit of a removed server", NULL)
#define CAVEAT_ENUM(name, ...) CAVEAT_##name,
enum caveat_kind : uint32_t { CAVEAT_LIST(CAVEAT_ENUM) CAVEAT_KIND_COUNT };
#undef CAVEAT_ENUM

struct caveat_row {
    const char *id;
    enum consequence consequence;
    unsigned traits; /* bits of enum caveat_trait */
    const char *text, *advice;
};
extern const struct caveat_row caveat_rows[CAVEAT_KIND_COUNT];
extern const char *const consequence_names[CONSEQUENCE_COUNT];

#endif

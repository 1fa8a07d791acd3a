/* base/results/caveat_kind.h - the table of caveats: each reason for which Ringside tolerates a
 * failure, or cannot check something.
 *
 * To add a reason, add a row here, and call caveat_add() in the code that knows the fact. That code
 * decides nothing. The row says what follows, and judge() in ctl/runner/summary.c applies it.
 * `make rewrite` copies this table to docs/results.md, and tests/ctl/runner/caveat_test.c demands
 * a correct and a broken program for each row. */
#ifndef BASE_RESULTS_CAVEAT_KIND_H
#define BASE_RESULTS_CAVEAT_KIND_H

enum verdict_mode { MODE_SIM, MODE_RUN, MODE_GRADE, VERDICT_MODE_COUNT };

/* Later consequences are worse. */
enum consequence {
    CONSEQUENCE_NOTE,         /* the test passes */
    CONSEQUENCE_WARNING,      /* it passes, but not with --strict */
    CONSEQUENCE_INCONCLUSIVE, /* the run neither passes nor fails */
    CONSEQUENCE_FAILURE,      /* the mode does not tolerate it */
    CONSEQUENCE_NEVER,        /* it cannot occur in the mode; if it does, it is a failure */
};

enum caveat_trait {
    /* It may be the cause of the run's failure, so that failure does not count. */
    EXCUSES_FAILURE = 1 << 0,
    /* As a note, it is routine, or other output says the same. Only JSON lists it. */
    ONLY_IN_JSON = 1 << 1,
    /* As a note, a terminal shows it only with -v. */
    ONLY_IF_VERBOSE = 1 << 2,
    /* Only the logs can explain it, and a run with servers cannot be repeated, so it keeps them. */
    NEEDS_LOGS = 1 << 3,
    /* It can hide a broken safety rule, although the nodes report all that the rules need. */
    HIDES_VIOLATIONS = 1 << 4,
};

/* X(NAME, ID, the consequences in `sim`, `run` and `grade`, traits, text). A cause comes before
 * its symptoms, because a verdict names the first of its worst caveats. */
#define CAVEAT_LIST(X)                                                                             \
    /* what Ringside cannot see */                                                                 \
    X(UNKNOWN_STEP, "unknown-step", WARNING, WARNING, INCONCLUSIVE, 0,                             \
      "Ringside cannot tell whether an expectation is met, or which peer has a role")              \
    X(UNKNOWN_LAB_STEP, "unknown-lab-step", WARNING, WARNING, WARNING, 0,                          \
      "Ringside could not read the lab's state for this step")                                     \
    X(UNKNOWN_ROLE, "unknown-role", INCONCLUSIVE, INCONCLUSIVE, INCONCLUSIVE, EXCUSES_FAILURE,     \
      "a step failed after the plan had relied on roles that the nodes do not report")             \
    X(UNKNOWN_MEASURE, "unknown-measure", INCONCLUSIVE, INCONCLUSIVE, INCONCLUSIVE,                \
      EXCUSES_FAILURE, "a comparison needs a field or a count that Ringside cannot see")           \
    X(UNREPORTED_STATE, "unreported-state", NOTE, NOTE, INCONCLUSIVE, ONLY_IN_JSON,                \
      "the nodes do not report, or have withdrawn, state that a safety rule needs")                \
    X(UNCHECKED_RULES, "unchecked-rules", NOTE, NOTE, NOTE, ONLY_IN_JSON,                          \
      "some safety rules are not checked for this program")                                        \
    X(SILENT_NODE, "silent-node", WARNING, WARNING, INCONCLUSIVE, HIDES_VIOLATIONS,                \
      "a node has not reported its state since its restart")                                       \
    X(AMBIGUOUS_REPORT, "ambiguous-report", WARNING, WARNING, WARNING, HIDES_VIOLATIONS,           \
      "a snapshot conflicts with a node's log, and its reports lack `last`")                       \
    X(UNCOMPARED_STATE, "uncompared-state", NOTE, NOTE, NOTE, 0,                                   \
      "a node's state machine was not compared, because its latest `state_hash` is missing")       \
    X(LATE_REPORTS, "late-reports", NOTE, NEVER, NOTE, ONLY_IN_JSON,                               \
      "a node sends before it reports, so a leader's premature commit may go unnoticed")           \
    X(MISSED_EVENTS, "incomplete", NEVER, NOTE, NOTE, 0, "the safety checker missed events")       \
    X(MISSED_STATE, "missed-state", NOTE, NEVER, NEVER, ONLY_IN_JSON,                              \
      "the course's tester killed a peer while its state could not be read")                       \
    X(DROPPED_LINE, "dropped-line", FAILURE, WARNING, WARNING, NEEDS_LOGS,                         \
      "a node wrote an invalid line; a run in real time drops the line and continues")             \
    X(UNCHECKED_HISTORY, "unchecked-history", WARNING, WARNING, WARNING, 0,                        \
      "the history lacks a successful read or write, or was too large")                            \
    /* what a plan asks for, but does not get */                                                   \
    X(HOST_LIMIT, "host-limit", WARNING, WARNING, WARNING, HIDES_VIOLATIONS,                       \
      "this machine does not allow a part of the test, such as disk faults")                       \
    X(UNSEEN_WRITES, "unseen-writes", WARNING, WARNING, WARNING, NEEDS_LOGS | HIDES_VIOLATIONS,    \
      "disk faults do not reach a node's writes")                                                  \
    X(MISSED_FAULT, "missed-fault", INCONCLUSIVE, INCONCLUSIVE, INCONCLUSIVE, EXCUSES_FAILURE,     \
      "a failed step relied on a disk fault, which may not have reached the node")                 \
    X(NO_EFFECT, "no-effect", WARNING, WARNING, WARNING, 0,                                        \
      "a line of the plan, or a kind of fault, request or operation, never worked")                \
    X(DOUBTFUL_LINE, "doubtful-line", WARNING, WARNING, WARNING, 0,                                \
      "a line names a peer twice, or counts a type of message that never occurs")                  \
    X(NEEDLESS_LINE, "needless-line", NOTE, NOTE, NOTE, ONLY_IN_JSON,                              \
      "a line had no effect and needed none, such as `heal` without a fault")                      \
    X(FEW_ATTEMPTS, "few-attempts", NOTE, NOTE, NOTE, ONLY_IN_JSON,                                \
      "all attempts of one kind failed, but they were few, and faults disturbed them")             \
    X(FAILED_REPETITION, "failed-repetition", NOTE, NOTE, NOTE, ONLY_IN_JSON,                      \
      "a command of `every` could not always be executed")                                         \
    X(INVISIBLE_REQUEST, "invisible-request", NOTE, NOTE, NOTE, ONLY_IN_JSON,                      \
      "the peers do not report the effect of a transfer, a snapshot or a change")                  \
    X(DISTURBED_REQUEST, "disturbed-request", NOTE, NOTE, NOTE, ONLY_IN_JSON,                      \
      "a fault or the end of the run interrupted a transfer, a snapshot or a change")              \
    X(SPARED_DISK, "spared-disk", NOTE, NOTE, NOTE, ONLY_IN_JSON,                                  \
      "a disk fault does not apply, such as a power cut without `syncs`")                          \
    /* failures that a correct program can have */                                                 \
    X(EXCUSED_ATTEMPTS, "excused-attempts", NOTE, NOTE, NOTE, ONLY_IN_JSON,                        \
      "all attempts of one kind failed, but the plan expects that, or ended too soon")             \
    X(UNRECOVERED, "unrecovered", WARNING, WARNING, WARNING, NEEDS_LOGS,                           \
      "at the end of the run, every operation failed, although a majority could work")             \
    X(SLOW_CATCH_UP, "slow-catch-up", WARNING, WARNING, WARNING, 0,                                \
      "a step needed more time, because a follower was still catching up")                         \
    X(GROWING_LOGS, "growing-logs", NOTE, NOTE, NOTE, ONLY_IN_JSON,                                \
      "the logs kept growing, so `logs equal` only required that all members keep up")             \
    X(REPEATED_OPERATION, "repeated-operation", NOTE, NOTE, NOTE, ONLY_IN_JSON,                    \
      "an operation succeeded only when it was sent again")                                        \
    X(EXIT_AFTER_DISK_ERROR, "exit-after-disk-error", NOTE, NOTE, NOTE, ONLY_IN_JSON,              \
      "a node stopped after an injected disk error")                                               \
    X(DAMAGED_FILES, "damaged-files", NOTE, NOTE, NOTE, ONLY_IF_VERBOSE,                           \
      "the plan damaged a node's files, so the node may refuse to run")                            \
    X(PANIC_IN_CHANGE, "panic-in-change", NEVER, WARNING, NEVER, NEEDS_LOGS,                       \
      "a server panicked while it joined or left")                                                 \
    /* the machine */                                                                              \
    X(BUSY_MACHINE, "inconclusive", NEVER, INCONCLUSIVE, INCONCLUSIVE, EXCUSES_FAILURE,            \
      "a step failed while the machine was too busy")                                              \
    X(FAILED_STORAGE, "failed-storage", NEVER, NEVER, INCONCLUSIVE, EXCUSES_FAILURE,               \
      "the machine's own storage failed; `sim` and `run` end with an error instead")               \
    X(REPEATED_START, "repeated-start", NEVER, WARNING, NEVER, 0,                                  \
      "the nodes of a seed started only when Ringside tried again")                                \
    X(KEPT_LOGS, "logs", NEVER, NOTE, NEVER, 0,                                                    \
      "Ringside has kept the peers' logs, because they may explain a warning")                     \
    /* --merge */                                                                                  \
    X(CHANGED_FILES, "changed-files", WARNING, WARNING, NEVER, 0,                                  \
      "the program or a plan has changed since the merged shards ran")                             \
    X(NO_FINGERPRINT, "no-fingerprint", WARNING, WARNING, NEVER, 0,                                \
      "a merged shard is from an older Ringside, and does not say which code it has tested")       \
    /* what the user, the tester or the program has chosen */                                      \
    X(IGNORED, "ignored", NOTE, NOTE, NEVER, ONLY_IN_JSON,                                         \
      "`--ignore` names a failure that occurred")                                                  \
    X(BROKEN_RULE, "broken-rule", WARNING, NEVER, NEVER, 0,                                        \
      "one of the course's tests passed, but a safety rule was broken")                            \
    X(SKIPPED, "skipped", NOTE, NOTE, INCONCLUSIVE, ONLY_IN_JSON,                                  \
      "a test needs something that the program lacks, or has skipped itself")                      \
    X(PROGRAM_WARNING, "program", WARNING, WARNING, WARNING, NEEDS_LOGS,                           \
      "a node, adapter or script sent a warning, or did something doubtful")                       \
    X(PROGRAM_NOTE, "program-note", NOTE, NOTE, NOTE, ONLY_IF_VERBOSE,                             \
      "a node, adapter or script sent a note, such as the exit of a removed server")
#define CAVEAT_ENUM(name, ...) CAVEAT_##name,
enum caveat_kind { CAVEAT_LIST(CAVEAT_ENUM) CAVEAT_KIND_COUNT };
#undef CAVEAT_ENUM

struct caveat_row {
    const char *id;
    enum consequence in[VERDICT_MODE_COUNT];
    unsigned traits; /* bits of enum caveat_trait */
    const char *text;
};
extern const struct caveat_row caveat_rows[CAVEAT_KIND_COUNT];
extern const char *const consequence_names[CONSEQUENCE_NEVER + 1];

#endif

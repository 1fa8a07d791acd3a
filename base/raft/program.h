/* base/raft/program.h - the program under test, and what each kind of program can do.
 * Owns   the one table of kinds. Other code asks for a capability, and does not compare kinds.
 * Leaves what a single program declares while it runs to base/raft/node_traits.h. */
#ifndef BASE_RAFT_PROGRAM_H
#define BASE_RAFT_PROGRAM_H

#include <stdint.h>

/* In the order of what Ringside can see: the most comes first. Where only a node's reports or a
 * file are at hand, PROGRAM_NODE also stands for the two kinds that are built into a node. */
enum program_kind : uint32_t {
    PROGRAM_OWN = 0, /* Ringside's own Raft */
    PROGRAM_NODE = 1,
    PROGRAM_COURSE = 2,
    PROGRAM_GO = 3,
    PROGRAM_SERVER = 4,
    PROGRAM_KIND_COUNT
};

/* A zeroed struct is Ringside's own Raft. The texts belong to whoever filled it. */
struct program_under_test {
    enum program_kind kind;
    const char *source;       /* the value of its option: a command, or with IS_BUILT a folder */
    const char *command;      /* with RUNS_PROGRAM, what starts a peer; NULL until it is built */
    const char *arguments;    /* words for the shell that follow a built program, or NULL */
    const char *declarations; /* with DECLARES_TRAITS, those of --declare, or NULL */
    char part; /* with HAS_PARTS, the last one to test, 'A' to 'D'; 0 if not chosen */
};

enum program_capability {
    /* Ringside sees the whole state and every step, and not only what a report contains. */
    SHOWS_ALL_STATE = 1 << 0,
    /* The state arrives with each change, so it can be judged. Otherwise, it is polled. */
    REPORTS_EACH_CHANGE = 1 << 1,
    /* Ringside sets the timers, the features and the bug, so it knows them. */
    OBEYS_SETTINGS = 1 << 2,
    /* The data is in Ringside's store (node/storage/), which Ringside can read and rewrite. */
    USES_STORE = 1 << 3,
    /* Clients have sessions, text keys and all operations. Otherwise, they have the requests of
     * docs/node-protocol.md. */
    SERVES_SESSIONS = 1 << 4,
    /* A peer with a new ID can be started while the cluster runs. */
    STARTS_SPARES = 1 << 5,
    /* Each peer is a program with its own processes, files and output, and may fail to start. */
    RUNS_PROGRAM = 1 << 6,
    /* The peers exchange IP packets, in networks of their own (host/server/server.h). */
    SENDS_PACKETS = 1 << 7,
    /* The program must first be built from a folder of Go code (host/go_build.h). */
    IS_BUILT = 1 << 8,
    /* It is written in the parts A to D, each with the course's own tests. */
    HAS_PARTS = 1 << 9,
    /* A simulated turn is a function call, so runs can be long, large and many. */
    HAS_CHEAP_TURNS = 1 << 10,
    /* The user's code answers `init`, so a hint may ask for another declaration there. */
    DECLARES_TRAITS = 1 << 11,
    /* A script passes the clients' requests on (docs/servers.md). It answers even if the
     * program is down, and has one refusal for all reasons. */
    USES_SCRIPT = 1 << 12,
    /* Its timers cannot follow Ringside's clock, so a busy machine disturbs it. */
    NEEDS_REAL_TIME = 1 << 13,
    /* Ringside finds the state in the program's memory, so a gap in it is not the user's fault. */
    IS_INSPECTED = 1 << 14,
    /* It is only a Raft. The executable, the state machine and the snapshots are Ringside's. */
    RUNS_IN_OUR_PROGRAM = 1 << 15,
    /* An assignment prescribes its features, so it can neither add nor waive one. */
    HAS_FIXED_FEATURES = 1 << 16,
    /* It must elect, repair logs and compact them as well as the course's tester demands. */
    MEETS_COURSE_LIMITS = 1 << 17,
    /* Its own code and output number the peers from 0, but Ringside numbers them from 1. */
    COUNTS_FROM_ZERO = 1 << 18,
    /* A call returns only once, as in the course's labrpc, so no old reply can come again. */
    REPLIES_ONCE = 1 << 19,
    /* A peer may have to reach the others before it can finish starting, as etcd does. */
    STARTS_TOGETHER = 1 << 20,
};

struct program_row {
    const char *option;    /* the option that selects it, without dashes, or NULL */
    const char *go_kind;   /* with IS_BUILT, see struct go_source */
    unsigned capabilities; /* bits of enum program_capability */
};
extern const struct program_row program_rows[PROGRAM_KIND_COUNT];

static inline bool program_has(enum program_kind kind, enum program_capability capability)
{
    return (program_rows[kind].capabilities & capability) != 0;
}

#endif

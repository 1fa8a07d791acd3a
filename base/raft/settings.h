/* base/raft/settings.h - the settings that all peers of a cluster share.
 * Owns   their type and their list, and which combinations are allowed.
 * Leaves their defaults to base/raft/preset.h, and their syntax to
 *        fault/syntax/settings_syntax.h. */
#ifndef BASE_RAFT_SETTINGS_H
#define BASE_RAFT_SETTINGS_H

#include "base/raft/configuration.h"
#include "base/raft/features.h"

#define PRESET_HOUR_MS 3600000 /* a timer of this length stands for no timer */
/* A plan stops a timer by making it at least this long, because plans are usually shorter. */
#define STOPPED_TIMER_NS (60 * NS_PER_S)

/* SETTING(name, word, value, help) */
#define SETTING_LIST(X)                                                                            \
    X(VOTERS, "voters", "N", "only peers 1 to N vote at first; the others wait to be added")       \
    X(PRE_VOTE, "pre-vote", "on|off",                                                              \
      "a peer starts an election only if a majority would vote for it")                            \
    X(CHECK_QUORUM, "check-quorum", "on|off",                                                      \
      "a leader steps down if no majority replies, and its followers vote for no other peer")      \
    X(READS, "reads", "log|index|lease",                                                           \
      "answer reads through the log, with ReadIndex or with a lease")                              \
    X(ELECTION, "election", "TIME..TIME", "range of the random election timeouts")                 \
    X(HEARTBEAT, "heartbeat", "TIME", "interval between a leader's heartbeats")
#define SETTING_ENUM(name, word, value, help) SETTING_##name,
enum setting { SETTING_LIST(SETTING_ENUM) SETTING_COUNT };
#undef SETTING_ENUM
#define SETTING_BIT(name) (1u << SETTING_##name)

/* Settings contain no pointers, so shared memory and recordings can hold them. */
struct settings {
    char preset[16]; /* name of the preset from which they were derived */
    uint32_t voters; /* peers 1..voters form the initial configuration; 0 selects all peers */
    struct features features;
    bool noop_on_election;
    uint8_t restated; /* the SETTING_BITs that the user has named, although the preset has them */
    uint64_t election_min_ns, election_max_ns, heartbeat_ns;
    uint64_t notify_ns;                      /* see struct raft_config */
    uint64_t latency_min_ns, latency_max_ns; /* of messages between peers */
    uint64_t timeout_seed;                   /* see raft_config, and preset_apply_seed() */
};

extern const char *const read_mode_names[READ_MODE_COUNT];

/* Return the number of initial voters in a cluster that starts with `peers` peers. */
static inline uint32_t settings_voters(const struct settings *settings, uint32_t peers)
{
    return settings->voters != 0 ? settings->voters : peers;
}

/* Return ERR_INPUT if the settings are unsafe, or cannot work with `peers` peers. */
err_t settings_check(const struct settings *settings, uint32_t peers);
/* Bring untrusted settings into the ranges of their types. */
void settings_sanitize(struct settings *settings);

#endif

/* fault/syntax/settings_syntax.h - the syntax with which plans and options change single settings
 * of a preset, such as a timeout.
 * Owns   the table of settings, and parsing and printing their values.
 * Leaves checking their combination to base/raft/settings.h. */
#ifndef FAULT_SYNTAX_SETTINGS_SYNTAX_H
#define FAULT_SYNTAX_SETTINGS_SYNTAX_H

#include "base/raft/preset.h"
#include "fault/syntax/line_parser.h"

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
struct setting_row {
    const char *word, *value, *help;
};
extern const struct setting_row setting_rows[SETTING_COUNT];

/* Parse the value at the current word into `settings`. Errors are reported through `line`. */
void setting_parse(struct line_parser *line, enum setting setting, struct settings *settings);
/* Append the settings that differ from their preset, such as " voters 3 reads lease". */
void settings_print_overrides(struct out *out, const struct settings *settings);

#endif

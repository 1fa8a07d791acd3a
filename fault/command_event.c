/* fault/command_event.c - packs the facts of a command into `extra`. */
#include "fault/command_event.h"

#include "fault/syntax/command_syntax.h"

#include <string.h>

/* The low bits have a step's line, or else two lengths. The verb is stored plus 1, so that 0 means
 * no command. */
enum {
    LENGTH_BITS = 8,
    NUMBERED_BIT = STEP_LINE_MAX + 1,
    OFF_BIT = NUMBERED_BIT << 1,
    VERB_SHIFT = 24
};

static bool is_off(const struct command *command)
{
    if (command->verb == VERB_LOAD) return command->load.ops == 0;
    if (command->verb != VERB_HEAL)
        return verb_has(command->verb, FAULT) && !command_is_fault(command);

    bool is_everywhere = command->groups == 0 ||
                         (command->groups == 1 && (command->group[0].words & SELECT_BIT(ALL)) != 0);
    return is_everywhere && !command->only_cuts;
}

static bool has_numbered_peers(const struct command *command)
{
    for (uint32_t i = 0; i < command->groups; i++)
        if (command->group[i].words != 0) return false;
    return true;
}

static size_t setting_length_of(const struct command *command)
{
    if (!verb_is_link_fault(command->verb) || command_targets_message(command)) return 0;

    struct command setting = *command;
    setting.groups = 0;
    return MIN_OF(command_print(&setting, NULL, 0), TRACE_COMMAND_MAX);
}

struct trace_event command_event_encode(enum trace_kind kind, const struct command *command,
                                        const char *remark)
{
    struct trace_event event = { .kind = (uint16_t)kind };
    char text[2 * TRACE_COMMAND_MAX];
    struct out out = { text, sizeof(text), 0 };
    if (command->verb != VERB_LOAD || is_off(command))
        out.length = command_print(command, text, sizeof(text));
    else if (command->load.per_second != 0) out_add(&out, "load %u/s", command->load.per_second);
    else out_add(&out, "load on");

    if (kind != TRACE_PLAN_STEP)
        event.extra = (uint32_t)(setting_length_of(command) << LENGTH_BITS | strlen(text));
    if (kind == TRACE_INJECTED && verb_has(command->verb, DISTURBS_CLOCK) && !is_off(command))
        event.extra |= INJECTED_CLOCK_BIT;
    event.extra |= (command->verb + 1u) << VERB_SHIFT | (is_off(command) ? OFF_BIT : 0);
    if (has_numbered_peers(command)) event.extra |= NUMBERED_BIT;

    out_add(&out, "%s", remark);
    trace_event_set_command(&event, text);
    return event;
}

static bool has_text(const struct trace_event *event)
{
    return event->kind == TRACE_PLAN_STEP || event->kind == TRACE_LINKS_CHANGED ||
           event->kind == TRACE_INJECTED;
}

enum verb command_event_verb(const struct trace_event *event)
{
    if (has_text(event)) return MIN_OF((event->extra >> VERB_SHIFT) - 1, (uint32_t)VERB_COUNT);

    switch (event->kind) {
    case TRACE_KILLED: return event->is_power_cut ? VERB_POWER_CUT : VERB_KILL;
    case TRACE_PAUSED: return VERB_PAUSE;
    case TRACE_RESUMED: return VERB_RESUME;
    case TRACE_RESTARTED: return VERB_RESTART;
    case TRACE_TIMEOUT_FORCED: return VERB_TIMEOUT_NOW;
    case TRACE_SLOW_DISK: return VERB_SLOW_DISK;
    case TRACE_SKEWED: return VERB_SKEW;
    case TRACE_CLOCK_RATE: return VERB_RATE;
    default: return VERB_COUNT;
    }
}

struct command_event command_event_decode(const struct trace_event *event)
{
    struct command_event command = { .verb = command_event_verb(event) };
    bool is_own = event->kind == TRACE_TIMEOUT_FORCED && event->self <= PEER_MAX;
    command.peers = (is_own ? peer_bit(event->self) : trace_others(event)) & ~peer_bit(0);
    if (event->kind == TRACE_SLOW_DISK) command.is_off = event->duration_ns == 0;
    if (event->kind == TRACE_SKEWED) command.is_off = event->rate_ppm == PPM;
    if (!has_text(event)) return command;

    command.is_off = (event->extra & OFF_BIT) != 0;
    command.has_numbered_peers = (event->extra & NUMBERED_BIT) != 0;
    size_t length = strlen(trace_event_command(event, command.text));
    if (event->kind == TRACE_PLAN_STEP) return command;

    uint8_t setting_length = (uint8_t)(event->extra >> LENGTH_BITS);
    command.typed_length = (uint8_t)MIN_OF((uint8_t)event->extra, length);
    command.setting_length = setting_length < length ? setting_length : 0;
    return command;
}

bool command_event_starts(const struct trace_event *event, enum verb verb)
{
    return event->kind != TRACE_PLAN_STEP && command_event_verb(event) == verb &&
           !command_event_decode(event).is_off;
}

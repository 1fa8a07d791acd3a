/* base/trace_text.c - expands the placeholders in TRACE_LIST's descriptions. */
#include "base/trace_text.h"

#include "base/exit_code.h"
#include "base/message_event.h"
#include "base/node_problem.h"
#include "base/text.h"

#include <stdio.h>
#include <string.h>

void trace_event_set_characters(struct trace_event *event, const char *text)
{
    uint64_t words[4] = { 0 };
    memcpy(words, text, strnlen(text, sizeof(words)));
    event->a = words[0];
    event->b = words[1];
    event->c = words[2];
    event->d = words[3];
}

void trace_event_set_command(struct trace_event *event, const char *command)
{
    char text[TRACE_COMMAND_MAX + 1] = "";
    size_t size = sizeof(text) - 1, length = strlen(command);
    memcpy(text, command, MIN_OF(length, size));
    if (length > size) memcpy(text + size - 3, "...", sizeof("..."));
    memcpy(&event->term, text, sizeof(event->term));
    trace_event_set_characters(event, text + sizeof(event->term));
}

const char *plan_failure_reason(const char *failure)
{
    const char *statement = strncmp(failure, "line ", 5) == 0 ? strstr(failure, ": ") : NULL;
    const char *reason = statement != NULL ? strstr(statement + 2, ": ") : NULL;
    return reason != NULL ? reason + 2 : failure;
}

struct trace_event plan_failed_event(uint32_t line, const char *failure)
{
    struct trace_event event = { .kind = TRACE_PLAN_FAILED, .extra = line };
    trace_event_set_command(&event, plan_failure_reason(failure));
    return event;
}

/* Print the value of a non-numeric placeholder. Return false if there is no such
 * placeholder. */
static bool out_text_placeholder(struct out *out, const struct trace_event *event, const char *name)
{
    char text[128] = "?";
    uint64_t words[] = { event->term, event->a, event->b, event->c, event->d };
    struct message_event message;
    bool is_single = event->a == event->b;
    if (strcmp(name, "clients") == 0) {
        out_add(out, is_single ? "a client" : "clients");
    } else if (strcmp(name, "entries") == 0) {
        out_add(out, "%s %llu", is_single ? "entry" : "entries", U(event->a));
        if (!is_single) out_add(out, "..%llu", U(event->b));
    } else if (strcmp(name, "others") == 0) {
        out_peers(out, trace_others(event));
    } else if (strcmp(name, "timeout") == 0) {
        if (event->c > 0)
            out_add(out, " after waiting %.0f ms for a %s", (double)event->c / 1e6,
                    event->extra != 0 ? "majority" : "leader");
    } else if (strcmp(name, "sender") == 0) {
        if (event->other != PEER_NONE) out_add(out, " (message from peer %u)", event->other);
    } else if (strcmp(name, "vote") == 0) {
        if (event->other == event->self) out_add(out, "its own vote");
        else out_add(out, "vote from %u", event->other);
        if (event->vote_term != 0 && event->vote_term != event->term)
            out_add(out, " for term %llu in term %llu", U(event->vote_term), U(event->term));
        /* users' nodes do not report how many votes they have */
    } else if (strcmp(name, "votes") == 0) {
        if (event->a > 0) out_add(out, ": %llu of %llu votes suffice", U(event->a), U(event->b));
    } else if (strcmp(name, "conflict") == 0) {
        if (event->other == event->self) out_add(out, "no other peer asked for this");
        else out_add(out, "conflict with leader %u", event->other);
    } else if (strcmp(name, "behind") == 0) { /* a peer with a bug can reject a newer log */
        bool is_newer = event->a != event->c ? event->a > event->c : event->b > event->d;
        out_add(out, is_newer ? ", although %u's log is newer" : ": %u's log is behind",
                event->other);
    } else if (strcmp(name, "stored_vote") == 0) {
        out_add(out, event->other != PEER_NONE ? "a vote for %u" : "no vote", event->other);
    } else if (strcmp(name, "problem") == 0) {
        out_add(out, "%s", node_problem_text(event->extra));
    } else if (strcmp(name, "characters") == 0) {
        out_characters(out, words + 1, COUNT(words) - 1);
    } else if (strcmp(name, "command") == 0) {
        out_characters(out, words, COUNT(words));
    } else if (strcmp(name, "line") == 0) {
        if (event->extra > 0) out_add(out, " at line %u", event->extra);
    } else if (strcmp(name, "death") == 0) {
        if (event->a == 0 && event->b == BRIDGE_EXIT) out_add(out, "its program failed");
        else if (event->a == 0 && event->b == PEER_EXIT_DAMAGED)
            out_add(out, "its disk is damaged");
        else
            out_add(out, event->a != 0 ? "signal %llu" : "exit code %llu",
                    U(event->a != 0 ? event->a : event->b));
    } else if (strcmp(name, "message") == 0) {
        if (message_event_decode(event, &message)) message_event_text(&message, text, sizeof(text));
        out_add(out, "%s", text);
    } else {
        return false;
    }
    return true;
}

/* Print the value of a numeric placeholder, such as "a.ms". Return false if there is no such
 * placeholder. */
static bool out_number_placeholder(struct out *out, const struct trace_event *event,
                                   const char *name)
{
    const struct {
        const char *name;
        uint64_t value;
    } fields[] = {
        { "self", event->self }, { "other", event->other }, { "extra", event->extra },
        { "term", event->term }, { "a", event->a },         { "b", event->b },
        { "c", event->c },       { "d", event->d },
    };
    size_t length = strcspn(name, "."), i = 0;
    while (i < COUNT(fields) &&
           (strlen(fields[i].name) != length || strncmp(fields[i].name, name, length) != 0))
        i++;
    if (i == COUNT(fields)) return false;
    uint64_t value = fields[i].value;
    const char *unit = name + length;
    if (strcmp(unit, ".invariant") == 0) {
        char rule[sizeof(value) + 1] = "";
        memcpy(rule, &value, sizeof(value));
        const struct failure_kind *kind = failure_find(rule);
        out_add(out, "%s (rule %s: %s)", kind->title, kind->name, kind->text);
    } else if (strcmp(unit, ".ms") == 0) out_add(out, "%.1f", (double)value / 1e6);
    else if (strcmp(unit, ".time") == 0) out_time(out, value);
    else if (strcmp(unit, ".errno") == 0) out_add(out, "%s", errno_name(value));
    else if (strcmp(unit, ".x") == 0) out_add(out, "%gx", (double)value / PPM);
    else if (strcmp(unit, ".skew") == 0) out_add(out, "%+g%%", ((double)value / PPM - 1) * 100);
    else if (strcmp(unit, ".hex") == 0) out_add(out, "%08llx", U(value & UINT32_MAX));
    else if (strcmp(unit, ".votes") == 0)
        out_add(out, "%llu vote%s", U(value), value == 1 ? "" : "s");
    else out_add(out, "%llu", U(value));
    return true;
}

const char *errno_name(uint64_t error)
{
    const char *name = strerrorname_np((int)MIN_OF(error, 4096));
    return name != NULL ? name : "an error";
}

const char *node_problem_text(unsigned problem)
{
    static const char *const texts[] = { NODE_PROBLEM_LIST(ROW_VALUE) };
    return problem < COUNT(texts) ? texts[problem] : "?";
}

/* Replace the first occurrence of `old`, if there is one. */
static void replace_first(char *text, size_t size, const char *old, const char *new)
{
    char rest[512];
    char *at = strstr(text, old);
    if (at == NULL) return;
    snprintf(rest, sizeof(rest), "%s", at + strlen(old));
    snprintf(at, size - (size_t)(at - text), "%s%s", new, rest);
}

void trace_text_make_plural(char *text, size_t size)
{
    static const char *const endings[][2] = {
        { "is", "are" }, { "has", "have" }, { "ies", "y" }, { "s", "" }
    };
    replace_first(text, size, "becomes candidate", "become candidates");
    replace_first(text, size, "votes for itself", "each votes for itself");
    size_t length = strcspn(text, " :");
    for (size_t i = 0; i < COUNT(endings); i++) {
        size_t ending = strlen(endings[i][0]);
        if (length < ending || strncmp(text + length - ending, endings[i][0], ending) != 0)
            continue;
        replace_first(text + length - ending, size - length + ending, endings[i][0], endings[i][1]);
        return;
    }
}

size_t trace_event_text(const struct trace_event *event, char *text, size_t size)
{
/* The strings are parenthesized because some are concatenated literals. */
#define TRACE_TEXT(name, topic, text) (text),
    static const char *const texts[] = { TRACE_LIST(TRACE_TEXT) };
#undef TRACE_TEXT
    CHECK(size > 0);
    struct out out = { text, size, 0 };
    const char *rest = event->kind < COUNT(texts) ? texts[event->kind] : "?";
    for (const char *open; (open = strchr(rest, '{')) != NULL; rest = strchr(open, '}') + 1) {
        char name[16];
        out_add(&out, "%.*s", (int)(open - rest), rest);
        snprintf(name, sizeof(name), "%.*s", (int)strcspn(open + 1, "}"), open + 1);
        CHECK(out_text_placeholder(&out, event, name) || out_number_placeholder(&out, event, name));
    }
    out_add(&out, "%s", rest);
    return MIN_OF(out.length, size - 1);
}

const char *trace_event_command(const struct trace_event *event, char text[TRACE_COMMAND_MAX + 1])
{
    text[0] = '\0';
    out_text_placeholder(&(struct out){ text, TRACE_COMMAND_MAX + 1, 0 }, event, "command");
    return text;
}

#define IGNORED_RULE "ignore broken rule "

struct trace_event ignored_rule_event(const char *rule, uint64_t time_ns)
{
    struct trace_event event = { .time_ns = time_ns, .kind = TRACE_INJECTED };
    char command[TRACE_COMMAND_MAX];
    snprintf(command, sizeof(command), IGNORED_RULE "%.16s", rule);
    trace_event_set_command(&event, command);
    return event;
}

const struct failure_kind *trace_ignored_rule(const struct trace_event *event)
{
    char command[TRACE_COMMAND_MAX + 1];
    if (event->kind != TRACE_INJECTED) return NULL;
    trace_event_text(event, command, sizeof(command));
    if (strncmp(command, IGNORED_RULE, strlen(IGNORED_RULE)) != 0) return NULL;
    return failure_find(command + strlen(IGNORED_RULE));
}

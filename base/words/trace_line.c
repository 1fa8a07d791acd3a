/* base/words/trace_line.c - writes trace events as lines, and parses the names of topics. */
#include "base/words/trace_line.h"

#include "base/events/message_event.h"
#include "base/events/state_member.h"
#include "base/suggestion.h"
#include "base/text.h"
#include "base/words/trace_text.h"

#include <string.h>

enum { COLUMNS_MAX = 16 };

static uint32_t topic_mask(const char *word)
{
    enum topic topic = topic_find(word);
    if (strcmp(word, "all") == 0) return ~0u;
    if (strcmp(word, "default") == 0) return TOPICS_DEFAULT;
    return topic != TOPIC_COUNT ? 1u << topic : 0;
}

static err_t refuse_topic(const char *typed)
{
#define TOPIC_WORD(name, word) word,
    static const char *const words[] = { "all", "default", TOPIC_LIST(TOPIC_WORD) };
#undef TOPIC_WORD
    struct suggestion suggestion = suggestion_for(typed);
    for (size_t i = 0; i < COUNT(words); i++) suggestion_consider(&suggestion, words[i]);
    return err_set(ERR_INPUT, "unknown topic '%s'%s (for a list: ringside sim --help)", typed,
                   suggestion.text);
}

err_t topics_parse(const char *text, uint32_t *topics)
{
    char copy[128], *save = NULL;
    *topics = 0;
    snprintf(copy, sizeof(copy), "%s", text);
    char *word = strtok_r(copy, ",", &save);
    do {
        uint32_t mask = word != NULL ? topic_mask(word) : 0;
        if (mask == 0) return refuse_topic(word != NULL ? word : text);
        *topics |= mask;
    } while ((word = strtok_r(NULL, ",", &save)) != NULL);
    return ERR_OK;
}

void trace_columns_update(struct trace_columns *columns, const struct trace_event *event)
{
    struct trace_column *self = &columns->peer[MIN_OF(event->self, PEER_MAX)];
    struct trace_column *other = &columns->peer[MIN_OF(event->other, PEER_MAX)];
    if (trace_adds_slot(event, columns->peers)) columns->peers++;

    bool has_term = event->kind != TRACE_REQUESTED && event->kind != TRACE_QUOTED;
    if (event->self != 0 && has_term && event->term > self->term) self->term = event->term;
    switch (event->kind) {
    case TRACE_STARTED:
        *self = (struct trace_column){ true, FOLLOWER, event->term, event->unreported };
        break;
    case TRACE_REPORTS_MORE: self->unreported = event->unreported; break;
    case TRACE_BECAME_FOLLOWER: self->role = FOLLOWER; break;
    case TRACE_BECAME_CANDIDATE: self->role = CANDIDATE; break;
    case TRACE_BECAME_LEADER: self->role = LEADER; break;
    case TRACE_KILLED:
    case TRACE_DIED: other->alive = false; break;
    default: break;
    }
}

static void put_column(struct out *out, const struct trace_column *column)
{
    static const char letters[] = "FCLP";
    if (!column->alive) {
        out_add(out, "---");
        return;
    }

    out_add(out, "%c",
            column->unreported & STATE_BIT(ROLE) ? '?' : letters[column->role % ROLE_COUNT]);
    if (column->unreported & STATE_BIT(TERM)) out_add(out, "?");
    else out_add(out, "%llu", U(column->term));
}

size_t trace_line_format(const struct trace_columns *columns, const struct trace_event *event,
                         char line[TRACE_LINE_MAX])
{
    char text[256];
    uint64_t ms = event->time_ns / NS_PER_MS;
    struct out out = { .text = line, .size = TRACE_LINE_MAX - 1 };
    out_add(&out, "%10.3f %-7s", (double)ms / 1e3, topic_name(trace_topic(event->kind)));

    for (uint32_t id = 1; id <= MIN_OF(columns->peers, COLUMNS_MAX); id++) {
        char cell[24];
        put_column(&(struct out){ cell, sizeof(cell), 0 }, &columns->peer[id]);
        out_add(&out, " %c%-4s", event->self == id ? '>' : ' ', cell);
    }

    struct message_event message_event;
    trace_event_text(event, text, sizeof(text));
    if (event->self == 0) out_add(&out, "  ringside %s", text);
    else out_add(&out, "  %u %s", event->self, text);
    /* print the message's number, which distinguishes it from similar messages */
    if (message_event_decode(event, &message_event))
        out_add(&out, ", message %llu", U(message_event.sequence));

    size_t length = MIN_OF(out.length, TRACE_LINE_MAX - 2);
    line[length] = '\n';
    line[length + 1] = '\0';
    return length + 1;
}

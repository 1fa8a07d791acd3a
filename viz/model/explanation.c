/* viz/model/explanation.c - keeps the steps of an explanation in order. */
#include "viz/model/explanation.h"

#include "viz/model/entries.h"

#include <ctype.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

struct out explanation_add_step(struct explanation *explanation, const struct recording *recording,
                                struct explanation_step step)
{
    CHECK(explanation->count < EXPLANATION_STEPS);
    struct explanation_step *steps = explanation->step;
    struct trace_event event = { 0 };
    uint32_t at = explanation->count++;
    for (; at > 0 && steps[at - 1].position > step.position; at--) steps[at] = steps[at - 1];
    recording_event(recording, step.position, &event);
    steps[at] = step;
    steps[at].time_ns = MAX_OF(step.time_ns, event.time_ns);
    /* the events of different peers can be recorded slightly out of order; a summary comes
     * first, but shows a later moment */
    for (uint32_t i = 1; i < explanation->count; i++)
        if (steps[i - 1].position <= steps[i].position)
            steps[i].time_ns = MAX_OF(steps[i].time_ns, steps[i - 1].time_ns);
    return (struct out){ steps[at].text, sizeof(steps[at].text), 0 };
}

uint32_t explanation_find_cause(const struct explanation *explanation)
{
    uint32_t cause = 0;
    while (cause < explanation->count && !explanation->step[cause].is_cause) cause++;
    CHECK(cause < explanation->count);
    return cause;
}

size_t explanation_keep_name(const char *text, size_t end)
{
    static const char *const words[] = { "peer", "peers", "leader", "candidate", "entry", "entries",
                                         "term", "terms", "index",  "section",   "figure" };
    if (text[end] != ' ' || !isdigit((unsigned char)text[end + 1])) return end;
    const char *space = memrchr(text, ' ', end);
    if (space == NULL || space == text) return end;
    const char *word = space + 1 + (space[1] == '(');
    size_t length = (size_t)(text + end - word);
    for (size_t i = 0; i < COUNT(words); i++)
        if (strlen(words[i]) == length && strncasecmp(word, words[i], length) == 0)
            return (size_t)(space - text);
    return end;
}

/* Return how many bytes of a step fit in three rows of the smallest screen. */
static size_t fitting_bytes(const char *text)
{
    enum { ROWS = 3, COLUMNS = 78 };
    size_t at = 0, length = strlen(text);
    for (size_t row = 0; row < ROWS; row++) {
        size_t end = at + COLUMNS;
        if (end >= length) return length;
        while (end > at && text[end] != ' ') end--;
        at += explanation_keep_name(text + at, end - at) + 1;
    }
    return at - 1;
}

static bool join(struct explanation_step *step, const char *first, const char *second)
{
    char joined[EXPLANATION_TEXT] = "";
    out_add(&(struct out){ joined, sizeof(joined), 0 }, "%s %s", first, second);
    if (joined[fitting_bytes(joined)] != '\0') return false;
    memcpy(step->text, joined, sizeof(joined));
    return true;
}

bool explanation_append(struct explanation_step *step, const char *text)
{
    return join(step, step->text, text);
}

bool explanation_prepend(struct explanation_step *step, const char *text)
{
    return join(step, text, step->text);
}

void explanation_shorten(struct explanation *explanation)
{
    for (uint32_t i = 0; i < explanation->count; i++) {
        char *text = explanation->step[i].text;
        size_t room = fitting_bytes(text), end = room;
        if (text[room] == '\0' || room < strlen("...")) continue;
        while (end > 0 && !(text[end] == ' ' && strchr(".;", text[end - 1]) != NULL)) end--;
        if (end > 0) memcpy(text + end - 1, ".", sizeof("."));
        else {
            for (end = room - strlen("..."); end > 0 && text[end] != ' ';) end--;
            memcpy(text + end, "...", sizeof("..."));
        }
    }
}

void explanation_define_value(struct explanation *explanation)
{
    for (uint32_t i = explanation->has_summary; i < explanation->count; i++) {
        char *text = explanation->step[i].text, client[12], request[24], end = '\0';
        const char *at = text;
        while ((at = strchr(at, 'c')) != NULL &&
               (sscanf(at, "c%11[0-9]-%23[0-9]%c", client, request, &end) != 3 || end != ';'))
            at++;
        if (at == NULL) continue;
        char sentence[128];
        snprintf(sentence, sizeof(sentence),
                 "The load gives each write a unique value, such as \"c%s-%s;\".", client, request);
        if (explanation_append(&explanation->step[i], sentence)) return;
    }
}

void explanation_command(struct out *out, const char *command)
{
    enum { BYTES_MAX = 24 };
    int length = (int)strnlen(command, BYTES_MAX), key = 0, value = 0;
    const char *padding = strstr(command, ";~"); /* the load fills its values with ~ */
    if (padding != NULL) length = MIN_OF(length, (int)(padding + 1 - command));
    while (length > 0 && (command[length] & 0xc0) == 0x80) length--; /* keep characters whole */
    bool is_cut = command[length] != '\0', is_quoted = command[0] == '"';
    if (text_begins_with_word(command, "put")) sscanf(command, "put %n%*s %n", &key, &value);
    if (strcmp(command, "noop") == 0) out_add(out, "a noop");
    else if (value > 0 && value < length)
        out_add(out, "%.*s=%.*s%s", value - key - 1, command + key, length - value, command + value,
                is_cut ? "..." : "");
    else
        out_add(out, "%s%.*s%s%s", is_quoted ? "" : "\"", length, command, is_cut ? "..." : "",
                is_quoted && !is_cut ? "" : "\"");
}

void explanation_value(struct out *out, const struct recording *recording, uint32_t peer,
                       uint64_t index, uint64_t term)
{
    const char *command = entries_text(recording_texts(recording), peer, index, term);
    if (command == NULL) return;
    out_add(out, " (");
    explanation_command(out, command);
    out_add(out, ")");
}

peer_set explanation_peer(uint32_t id)
{
    return id >= 1 && id <= PEER_MAX ? peer_bit(id) : 0;
}

peer_set explanation_named_peers(const char *text)
{
    static const char *const words[] = { "peer ", "peers ", "leader " };
    peer_set peers = 0;
    for (size_t i = 0; i < COUNT(words); i++)
        for (const char *at = text; (at = strcasestr(at, words[i])) != NULL; at++)
            peers |= explanation_peer((uint32_t)strtoul(at + strlen(words[i]), NULL, 10));
    return peers;
}

/* cluster/live/control/control_json.c - converts applied entries, events and arbitrary bytes to
 * JSON. */
#include "cluster/live/control/control_json.h"

#include "base/words/trace_text.h"
#include "node/entry_text.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

json_t *bytes_json(const uint8_t *bytes, size_t length)
{
    json_t *text = json_stringn((const char *)bytes, length);
    if (text != NULL) return text;
    char *escaped = xmalloc(length * 4 + 1), *at = escaped;
    for (size_t i = 0; i < length; i++) {
        if (bytes[i] >= 0x20 && bytes[i] < 0x7f) *at++ = (char)bytes[i];
        else at += sprintf(at, "\\x%02x", bytes[i]);
    }
    text = json_stringn(escaped, (size_t)(at - escaped));
    free(escaped);
    return text;
}

void json_set_output(json_t *answer, const uint8_t *bytes, size_t length)
{
    static const char digits[] = "0123456789abcdef";
    json_t *text = bytes != NULL ? json_stringn((const char *)bytes, length) : json_null();
    json_object_set_new(answer, "output", text != NULL ? text : bytes_json(bytes, length));
    if (text != NULL) return;
    CHECK(bytes != NULL);
    char *hex = xmalloc(2 * length);
    for (size_t i = 0; i < length; i++) {
        hex[2 * i] = digits[bytes[i] >> 4];
        hex[2 * i + 1] = digits[bytes[i] & 15];
    }
    json_object_set_new(answer, "output_hex", json_stringn(hex, 2 * length));
    free(hex);
}

static unsigned digit_value(char digit)
{
    return digit <= '9' ? (unsigned)digit - '0' : (unsigned)digit - 'a' + 10;
}

char *json_output_bytes(json_t *answer, size_t *length)
{
    json_t *output = json_object_get(answer, "output");
    json_t *hex = json_object_get(answer, "output_hex");
    const char *digits = json_string_value(hex);
    *length = digits != NULL ? json_string_length(hex) / 2 : json_string_length(output);
    char *bytes = xmalloc(*length + 1);
    if (digits == NULL) memcpy(bytes, json_string_value(output), *length);
    for (size_t i = 0; i < *length && digits != NULL; i++)
        bytes[i] = (char)(digit_value(digits[2 * i]) << 4 | digit_value(digits[2 * i + 1]));
    return bytes;
}

/* Return the applied command as text. */
static json_t *command_json(const struct entry *entry)
{
    size_t size = 4 * (size_t)entry->bytes + 64; /* a byte can become four characters: \xHH */
    char *text = xmalloc(size);
    json_t *command = json_stringn(text, entry_text(entry, text, size));
    free(text);
    return command;
}

json_t *applied_json(const struct packet *packet)
{
    json_t *list = json_array();
    for (uint32_t i = 0; i < packet->frame.count; i++) {
        const struct entry *entry = &packet->entries[i];
        json_t *command;
        if (entry->kind == ENTRY_OPAQUE || entry->kind == ENTRY_SNAPSHOT)
            command = bytes_json(entry->data, entry->bytes);
        else if (entry->kind == ENTRY_NOOP) command = json_string("");
        else command = command_json(entry);
        json_array_append_new(list,
                              json_pack("{s:I,s:I,s:s,s:o}", "index",
                                        (json_int_t)packet->frame.client.index + (json_int_t)i,
                                        "term", (json_int_t)entry->term, "kind",
                                        entry_kind_name(entry->kind), "command", command));
    }
    return list;
}

char *event_json_line(const struct trace_event *event)
{
    char text[256];
    trace_event_text(event, text, sizeof(text));
    json_t *object = json_pack(
        "{s:f,s:s,s:s,s:i,s:i,s:I,s:I,s:I,s:I,s:I,s:s}", "time_ms", (double)event->time_ns / 1e6,
        "event", trace_kind_name(event->kind), "topic", topic_name(trace_topic(event->kind)),
        "peer", (int)event->self, "other", (int)event->other, "term", (json_int_t)event->term, "a",
        (json_int_t)event->a, "b", (json_int_t)event->b, "c", (json_int_t)event->c, "d",
        (json_int_t)event->d, "text", text);
    char *line = json_dumps(object, JSON_COMPACT);
    json_decref(object);
    return line;
}

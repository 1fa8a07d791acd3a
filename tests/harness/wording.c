/* tests/harness/wording.c - asks the narrator for the events in a pattern. */
#include "tests/harness/wording.h"

#include "trace/trace_text.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* No description contains this number, so it can mark the place of a field. */
#define ANY "61"

static uint64_t field_of(const char *fields, const char *name)
{
    const char *at = strstr(fields, name), *value = at != NULL ? at + strlen(name) : "#";
    return strtoull(value[0] == '#' ? ANY : value, NULL, 10);
}

static void add_event(struct out *out, const char *source)
{
#define KIND_NAME(name, ...) #name,
    static const char *const names[] = { TRACE_LIST(KIND_NAME) };
#undef KIND_NAME
    struct trace_event event = { .term = field_of(source, "term="),
                                 .other = (uint8_t)field_of(source, "other=") };
    while (event.kind < COUNT(names) && !text_begins_with_word(source, names[event.kind]))
        event.kind++;
    CHECK(event.kind < COUNT(names));

    char text[256] = "";
    enum voice voice = strstr(source, " story") != NULL ? VOICE_STORY : VOICE_SCREEN;
    narrate_in_full(&(struct out){ text, sizeof(text), 0 },
                    &(struct narration){ &event, voice, .is_bare = true });

    const char *rest = text;
    for (const char *any; (any = strstr(rest, ANY)) != NULL; rest = any + strlen(ANY)) {
        out_add(out, "%.*s", (int)(any - rest), rest);
        if (strchr(source, '#') == NULL) return;
        out_add(out, "#");
    }
    out_add(out, "%s", rest);
}

const char *worded(const char *pattern)
{
    static char texts[4][2048];
    static size_t next;
    if (strstr(pattern, "<<") == NULL) return pattern;

    struct out out = { texts[next++ % COUNT(texts)], sizeof(texts[0]), 0 };
    while (*pattern != '\0') {
        char source[128];
        int length = 0;
        if (sscanf(pattern, "<<%127[^>]>>%n", source, &length) == 1 && length > 0) {
            add_event(&out, source);
            pattern += length;
        } else out_add(&out, "%c", *pattern++);
    }
    return out.text;
}

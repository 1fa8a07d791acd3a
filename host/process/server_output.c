/* host/process/server_output.c - recognizes alarms by their words. */
#include "host/process/server_output.h"

#include "base/memory_check.h"

#include <regex.h>
#include <stdlib.h>
#include <string.h>

/* A report begins within a moment, but may go on with a slow dump or a test of the memory. */
static const uint64_t SURVIVED_NS = 2 * NS_PER_S, FORGOTTEN_NS = 15 * NS_PER_S;
/* After a restart, the script does not say when the server is ready. */
static const uint64_t STARTED_NS = 60 * NS_PER_S;

#define BUG_WORD "assert(ion)?(error)?|panic(ked)?|check failed|guru meditation|segv_(map|acc)err"
#define ALARM_WORD "(fatal|" BUG_WORD ")"
#define SOURCE_SUFFIX "(c|cc|cpp|cxx|h|hh|hpp|go|rs|py|java|kt|scala|js|ts|zig|erl|ex|rb|cs)"
enum pattern { ALARM, BUG, ASSERTION, HEADING, SOURCE_LINE, LETTER, PATTERN_COUNT };

/* Return the offset in `line` at which the first match ends, or 0. */
static size_t find(enum pattern pattern, const char *line)
{
    static const char *const texts[PATTERN_COUNT] = {
        /* a color may precede the word, but "non-fatal" and "panic_on_error" are no alarms */
        [ALARM] = "(^|[^a-z_/-]|[0-9]m)" ALARM_WORD "($|[^a-z_=-])",
        [BUG] = BUG_WORD,
        [ASSERTION] = "assert.*fail|failed assert|assertionerror|check failed|nil pointer "
                      "dereference|sigsegv",
        [HEADING] = ALARM_WORD "( failed| failure| error)?[^a-z]*$",
        [SOURCE_LINE] = "\\." SOURCE_SUFFIX "(:|\", line )[0-9]",
        [LETTER] = "[a-z]",
    };
    static regex_t compiled[PATTERN_COUNT];
    static bool is_compiled[PATTERN_COUNT];
    if (!is_compiled[pattern])
        CHECK_ALLOCATING(regcomp(&compiled[pattern], texts[pattern], REG_EXTENDED | REG_ICASE) ==
                         0);
    is_compiled[pattern] = true;

    regmatch_t match;
    return regexec(&compiled[pattern], line, 1, &match, 0) == 0 ? (size_t)match.rm_eo : 0;
}

void server_output_set_time(struct server_output *output, uint64_t now_ns)
{
    output->now_ns = now_ns;
    if (now_ns > output->alarm_ns + SURVIVED_NS) output->has_survived = true;
    if (now_ns > output->alarm_ns + FORGOTTEN_NS && !output->has_assertion) output->alarm[0] = '\0';
    if (output->line_count > 0 && now_ns > output->first_line_ns + STARTED_NS)
        output->has_started = true;
}

static void set_alarm(struct server_output *output, const char *line, bool is_panic)
{
    out_add(&(struct out){ output->alarm, sizeof(output->alarm), 0 }, "%s", line);
    output->alarm_ns = output->now_ns;
    output->has_survived = false;
    output->has_assertion = find(ASSERTION, line) > 0;

    bool says_no_more = !is_panic && find(HEADING, line) > 0 && find(SOURCE_LINE, line) == 0;
    output->is_heading = says_no_more || line[strlen(line) - 1] == ':';
}

/* A mere fatal error hides no assertion, whether it comes before or after it. */
static bool replaces_alarm(const struct server_output *output, const char *line, bool is_panic)
{
    if (!is_panic && find(ALARM, line) == 0) return false;
    if (output->alarm[0] == '\0') return true;

    bool is_assertion = output->has_assertion || strcasestr(output->alarm, "assert") != NULL;
    if (output->has_survived) return !is_assertion || is_panic || find(BUG, line) > 0;
    return find(ASSERTION, line) > 0 && find(BUG, output->alarm) == 0;
}

void server_output_add(struct server_output *output, const char *line, bool is_panic)
{
    if (output->line_count == 0) output->first_line_ns = output->now_ns;

    char *kept = output->lines[output->line_count++ % LAST_LINES];
    out_add(&(struct out){ kept, sizeof(output->lines[0]), 0 }, "%s", line);
    text_make_printable(kept);
    if (output->line_count <= FIRST_LINES)
        memcpy(output->first_lines[output->line_count - 1], kept, sizeof(output->lines[0]));

    struct out alarm = { output->alarm, sizeof(output->alarm), strlen(output->alarm) };
    if (output->is_heading && !output->has_survived && find(LETTER, line) > 0) {
        out_add(&alarm, " %s", line);
        output->is_heading = false;
        output->has_assertion = find(ASSERTION, output->alarm) > 0;
    } else if (replaces_alarm(output, line, is_panic)) {
        set_alarm(output, line, is_panic);
    }
}

bool server_output_print(struct out *out, const struct server_output *output)
{
    size_t count = output->line_count, last_count = MIN_OF(count, (size_t)LAST_LINES);
    bool shows_first = !output->has_started && count > LAST_LINES;
    if (shows_first) {
        for (size_t i = 0; i < FIRST_LINES; i++) out_add(out, "%s\n", output->first_lines[i]);
        out_add(out, "...\n");
        last_count -= FIRST_LINES + 1;
    }

    for (size_t i = count - last_count; i < count; i++)
        out_add(out, "%s\n", output->lines[i % LAST_LINES]);
    return shows_first;
}

bool server_output_shows_bug(const struct server_output *output)
{
    return !output->has_survived && find(BUG, output->alarm) > 0;
}

uint64_t server_output_source_line(const char *text)
{
    size_t end = find(SOURCE_LINE, text);
    return end > 0 ? strtoull(text + end - 1, NULL, 10) : 0;
}

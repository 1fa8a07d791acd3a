/* check/history/verdict.c - explains the verdict on a history. It lists the contradicting
 * operations, with times starting from 0. */
#include "check/history/verdict.h"

#include "base/character.h"
#include "base/text.h"
#include "base/words/operation_bar.h"
#include "base/words/operation_text.h"
#include "base/words/short_word.h"
#include "check/history/client_record.h"
#include "check/history/history_attempts.h"
#include "check/history/history_event.h"
#include "check/history/missing_write.h"

#include <stdlib.h>
#include <string.h>

enum { SHOWN_MAX = 40, VALUE_SHOWN = 32 };

/* The output file, and the format of times. */
struct report {
    FILE *file;
    const struct history *history;
    uint64_t origin_ns;
    int decimals; /* number of decimal places for seconds, or 0 to show nanoseconds */
};

/* Write a value as a single word. Long values are shortened. Unprintable characters are escaped,
 * because the output may go to a terminal. Values such as "c3-1;" are quoted, because their
 * punctuation would look like part of the sentence. */
static void write_text(const struct report *report, const char *text)
{
    FILE *file = report->file;
    char shown[LONG_TEXT_MAX + 1], word[4 * LONG_TEXT_MAX + 3];
    size_t length = strlen(text);
    bool fits = length <= LONG_TEXT_MAX;
    long_text_shorten(shown, fits ? sizeof(shown) : VALUE_SHOWN + 1, text);

    if (report->history->has_literals && text[0] == '"') {
        snprintf(word, sizeof(word), "%s", shown);
        text_sanitize(word, sizeof(word));
    } else {
        word_print(shown, word, sizeof(word));
    }

    bool needs_quotes = strpbrk(word, ";,.:") != NULL || strcmp(word, "nil") == 0;
    if (fits && word[0] != '"' && needs_quotes) fprintf(file, " \"%s\"", word);
    else if (fits) fprintf(file, " %s", word);
    else fprintf(file, " %s (%zu bytes)", word, length);
}

/* Write a value of a write, which a file may give as nil. */
static void write_argument(const struct report *report, const char *text)
{
    if (text != NULL) write_text(report, text);
    else fprintf(report->file, " nil");
}

/* Write " line 3", or " operation 3" if the history does not come from a file. */
static void write_number(const struct report *report, const struct operation *operation)
{
    uint32_t number = history_number_of(report->history, operation);
    if (operation->line > 0) fprintf(report->file, " line %u", operation->line);
    else if (number >= LOAD_NUMBER_MIN) fprintf(report->file, " client %llu", U(operation->client));
    else if (number == 0) fprintf(report->file, " an earlier operation");
    else fprintf(report->file, " operation %u", number);
}

static void write_time(const struct report *report, uint64_t time_ns)
{
    uint64_t since_ns = time_ns - report->origin_ns;
    if (time_ns == TIME_NEVER) fprintf(report->file, " %*s", MAX_OF(report->decimals, 3) + 5, "?");
    else if (report->decimals == 0) fprintf(report->file, " %6lluns", U(since_ns));
    else
        fprintf(report->file, " %*.*fs", report->decimals + 4, report->decimals,
                (double)since_ns / 1e9);
}

static bool has_value(const struct operation *operation)
{
    return operation->op != OPERATION_GET && operation->op != OPERATION_DEL;
}

static void write_request(const struct report *report, const struct operation *operation)
{
    fprintf(report->file, "%s", operation_name(operation->op));
    write_text(report, operation->key);
    if (operation->op == OPERATION_CAS) write_argument(report, operation->expect);
    if (has_value(operation)) write_argument(report, operation->value);
}

/* Write when the operation returned, if the user can find this time in the recording. */
static void write_return(FILE *file, const struct history *history,
                         const struct operation *operation)
{
    uint64_t time_ms = (operation->return_ns - history->origin_ns) / NS_PER_MS;
    if (history->has_origin) fprintf(file, " at %.3fs", (double)time_ms / 1e3);
}

/* Write a line such as "  line 7  client 3    1.2040s ..   1.2100s  cas k1 c3-1 c3-7: false". */
static void write_operation(const struct report *report, const struct operation *operation)
{
    FILE *file = report->file;
    fprintf(file, " ");
    write_number(report, operation);
    fprintf(file, "  client %-3llu", U(operation->client));
    write_time(report, operation->call_ns);
    fprintf(file, " ..");
    write_time(report, operation->return_ns);
    fprintf(file, "  ");
    write_request(report, operation);
    if (operation->status != HISTORY_OK) {
        fprintf(file, ": %s\n", outcome_names[operation->status]);
        return;
    }
    if (operation->op == OPERATION_GET) {
        fprintf(file, ":");
        write_text(report, operation->output != NULL ? operation->output : "(absent)");
    }
    if (operation->op == OPERATION_CAS || (operation->op == OPERATION_DEL && operation->done_known))
        fprintf(file, ": %s", operation->done ? "true" : "false");
    fprintf(file, "\n");
}

static uint64_t origin_of(const struct history *history)
{
    uint64_t first_ns = TIME_NEVER;
    if (history->has_origin) return history->origin_ns;
    for (size_t i = 0; i < history->count; i++)
        first_ns = MIN_OF(first_ns, history->operations[i].call_ns);
    return first_ns;
}

/* Return how many operations to omit from the start of the counterexample. The end is always shown,
 * because the contradiction depends on the operation that returned last. */
static size_t omitted_count(const struct linearizable_result *result)
{
    return result->counterexample_count > SHOWN_MAX ? result->counterexample_count - SHOWN_MAX : 0;
}

static int by_time(const void *a, const void *b)
{
    uint64_t left = *(const uint64_t *)a, right = *(const uint64_t *)b;
    return left < right ? -1 : left > right;
}

/* Return the number of decimal places that are needed to distinguish all times, or 0 to show
 * nanoseconds. */
static int decimals_of(const struct report *report, const struct linearizable_result *result)
{
    uint64_t times[2 * SHOWN_MAX], step_ns = 100 * NS_PER_US;
    size_t count = 0;
    int decimals = 4;
    for (size_t i = omitted_count(result); i < result->counterexample_count; i++) {
        const struct operation *operation = &report->history->operations[result->counterexample[i]];
        times[count++] = operation->call_ns;
        if (operation->return_ns != TIME_NEVER) times[count++] = operation->return_ns;
    }
    qsort(times, count, sizeof(times[0]), by_time);
    if (times[count - 1] - report->origin_ns < NS_PER_MS) return 0;
    for (size_t i = 1; i < count; i++)
        for (; times[i] != times[i - 1] && times[i] - times[i - 1] < step_ns; step_ns /= 10)
            decimals++;
    return decimals;
}

/* ---- the drawing ---- */

static struct operation_bar bar_of(const struct operation *operation)
{
    struct operation_bar bar = { history_event(operation, TRACE_CALLED, 0), { 0 } };
    bool is_answered = operation->status != HISTORY_UNKNOWN;
    if (is_answered) bar.answer = history_event(operation, TRACE_ANSWERED, 0);

    bar.call.time_ns = operation->call_ns;
    bar.answer.time_ns = is_answered ? operation->return_ns : TIME_NEVER;
    return bar;
}

/* A terminal has ROW_COLUMNS for a request, its bar and its answer. */
enum { ROW_COLUMNS = 66, BAR_COLUMNS = 24, ROW_BYTES = 4 * LONG_TEXT_MAX };
enum { WORD_BYTES_MIN = 14 };
struct bar_row {
    struct operation_bar bar;
    char request[ROW_BYTES], answer[ROW_BYTES];
};

struct row_style {
    struct drawn_words words;
    bool has_literals; /* a string already has its quotes and escapes */
};

static void add_word(struct out *out, const char *text, const struct row_style *style)
{
    if (text == NULL) out_add(out, " nil");
    else if (strcmp(text, "nil") == 0) out_add(out, " \"nil\"");
    else if (style->has_literals && text[0] == '"')
        out_add(out, " %s", short_word(&style->words, text).text);
    else operation_add_word(out, short_word(&style->words, text).text);
}

/* All rows have one key, so "KEY" stands for a long one. */
static struct bar_row row_of(const struct operation *operation, const struct row_style *style,
                             bool is_wrong)
{
    struct bar_row row = { .bar = bar_of(operation) };
    struct out request = { row.request, ROW_BYTES, 0 }, answer = { row.answer, ROW_BYTES, 0 };
    out_add(&request, "%s", operation_name(operation->op));
    bool is_key_short = strlen(operation->key) <= WORD_BYTES_MIN;
    bool shows_key = is_key_short || style->words.limit_bytes == LONG_TEXT_MAX;
    add_word(&request, shows_key ? operation->key : "KEY", style);
    if (operation->op == OPERATION_CAS) add_word(&request, operation->expect, style);
    if (has_value(operation)) add_word(&request, operation->value, style);
    if (operation->peer != 0) out_add(&request, " on %u", operation->peer);

    struct long_text output = {};
    if (operation_event_decode(&row.bar.answer).answer == ANSWER_VALUE)
        output = short_word(&style->words, operation->output);

    if (output.text[0] == '\0') operation_bar_add_answer(&answer, &row.bar);
    else if (style->has_literals) out_add(&answer, "%s", output.text);
    else operation_add_output(&answer, output.text);
    if (is_wrong) out_add(&answer, " (wrong)");
    return row;
}

struct row_widths {
    int request, bar;
};

/* Fill the rows with the longest words that leave room for the bars. */
static struct row_widths fit_rows(struct bar_row *rows, size_t count, const struct history *history,
                                  const struct linearizable_result *result)
{
    const size_t *indexes = result->counterexample + result->counterexample_count - count;
    int narrowest = MIN_OF(4 * (int)count, BAR_COLUMNS);

    const char *texts[3 * BARS_MAX];
    struct row_style style = { { texts, 3 * count, LONG_TEXT_MAX }, history->has_literals };
    for (size_t i = 0; i < count; i++) {
        const struct operation *operation = &history->operations[indexes[i]];
        texts[3 * i] = operation->expect;
        texts[3 * i + 1] = operation->value;
        texts[3 * i + 2] = operation->output;
    }

    for (;; style.words.limit_bytes--) {
        int request_width = 0, answer_width = 0;
        for (size_t i = 0; i < count; i++) {
            const struct operation *operation = &history->operations[indexes[i]];
            rows[i] = row_of(operation, &style, operation == result->reason.suspect);
            request_width = MAX_OF(request_width, text_width(rows[i].request));
            answer_width = MAX_OF(answer_width, text_width(rows[i].answer));
        }

        int room = MIN_OF(ROW_COLUMNS - request_width - answer_width, BAR_COLUMNS);
        if (room >= narrowest || style.words.limit_bytes == WORD_BYTES_MIN)
            return (struct row_widths){ request_width, MAX_OF(room, narrowest) };
    }
}

/* Draw the counterexample if it has several operations. */
static void draw_bars(struct out *out, const struct history *history,
                      const struct linearizable_result *result)
{
    size_t count = MIN_OF(result->counterexample_count, (size_t)BARS_MAX);
    size_t omitted = result->counterexample_count - count;
    if (count < 2) return;

    struct bar_row rows[BARS_MAX];
    struct bar_axis axis = { 0 };
    struct row_widths widths = fit_rows(rows, count, history, result);
    for (size_t i = 0; i < count; i++) bar_axis_add(&axis, &rows[i].bar);

    out_add(out, "from call to answer, not to scale:\n");
    if (omitted > 0) out_add(out, "  (%zu earlier operation%s)\n", omitted, omitted > 1 ? "s" : "");
    for (const struct bar_row *row = rows; row < rows + count; row++) {
        char cells[BAR_COLUMNS + 1];
        operation_bar_draw(&row->bar, &axis, widths.bar, cells);
        out_add(out, "  %s%*s  %s  %s\n", row->request, widths.request - text_width(row->request),
                "", cells, row->answer);
    }
}

/* ---- the simple reason ---- */

/* Name an operation by what it did: "put k b". A file can have it many times, so add its line. */
static void write_name(const struct report *report, const struct operation *operation)
{
    write_request(report, operation);
    if (operation->line > 0) fprintf(report->file, " (line %u)", operation->line);
}

/* Write the answer of an operation that is not a put or an append, as in " returned a". */
static void write_answer(const struct report *report, const struct operation *operation)
{
    fprintf(report->file, " returned");
    if (operation->op != OPERATION_GET) fprintf(report->file, operation->done ? " true" : " false");
    else if (operation->output == NULL) fprintf(report->file, " no value");
    else write_text(report, operation->output);
}

/* Write the operation that an answer ignores: " after put k b had succeeded". If only a read shows
 * the change, write " after get k had returned b". */
static void write_change(const struct report *report, const struct operation *change)
{
    fprintf(report->file, " after ");
    write_name(report, change);
    fprintf(report->file, " had");
    if (change->op == OPERATION_GET) write_answer(report, change);
    else fprintf(report->file, " succeeded");
}

static void write_reason(const struct report *report, const struct reason *reason)
{
    FILE *file = report->file;
    const struct operation *suspect = reason->suspect, *other = reason->other;
    const char *recent = report->history->has_forgotten ? " recent" : "";
    const char *value = suspect->op == OPERATION_GET ? "that value" : "the expected value";

    write_name(report, suspect);
    if (suspect->peer != 0) fprintf(file, " on peer %u", suspect->peer);
    write_answer(report, suspect);

    switch (reason->kind) {
    case REASON_NONE: break;
    case REASON_NEVER_WRITTEN:
        fprintf(file, ", but no%s operation writes %s", recent, value);
        break;
    case REASON_WRITE_FAILED:
        fprintf(file, ", but no%s write of %s had succeeded: ", recent, value);
        write_name(report, other);
        fprintf(file, " failed");
        break;
    case REASON_WRITTEN_LATER:
        fprintf(file, ", but no%s write of %s had begun", recent, value);
        break;
    case REASON_OVERWRITTEN:
    case REASON_APPEND_LOST: write_change(report, other); break;
    case REASON_APPEND_REPEATED:
        fprintf(file, ", as if ");
        write_name(report, other);
        fprintf(file, " had been executed twice");
        break;
    case REASON_STILL_THERE:
        if (other == NULL) {
            fprintf(file, ", but the key was absent");
            break;
        }
        write_change(report, other);
        fprintf(file, ", and no other operation had changed the key since");
        break;
    }
}

/* ---- the verdict ---- */

/* Return true if the wrong answer shows the value of this write. */
static bool is_seen_by(const struct operation *write, const struct operation *suspect)
{
    if (suspect == NULL || write->value == NULL) return false;

    /* equal strings have the same address (H2) */
    return write->value == suspect->output || write->value == suspect->expect;
}

/* Return when the wrong answer has arrived. Without a simple reason, that is the last answer. */
static uint64_t wrong_answer_ns(const struct history *history,
                                const struct linearizable_result *result)
{
    if (result->reason.kind != REASON_NONE) return result->reason.suspect->return_ns;

    uint64_t last_ns = history->origin_ns;
    for (size_t i = 0; i < result->counterexample_count; i++) {
        const struct operation *operation = &history->operations[result->counterexample[i]];
        if (operation->status == HISTORY_OK) last_ns = MAX_OF(last_ns, operation->return_ns);
    }
    return last_ns;
}

/* Return false if a second run of this write cannot have led to the wrong answer. */
static bool may_explain(const struct operation *write, const struct linearizable_result *result,
                        uint64_t answer_ns)
{
    if (write->op == OPERATION_GET || strcmp(write->key, result->key) != 0) return false;
    if (write->call_ns > answer_ns) return false;

    const struct operation *suspect = result->reason.suspect;
    bool is_read = result->reason.kind != REASON_NONE && suspect->op == OPERATION_GET;
    if (!is_read || write->value == NULL) return true;
    return suspect->output != NULL && strstr(suspect->output, write->value) != NULL;
}

/* If a write of the key is in the committed log twice, say so. The wrong answer may come much
 * later, and looks like a stale read. Prefer the write that it shows, or else the latest one. */
static void write_duplicate(const struct report *report, const struct linearizable_result *result)
{
    const struct history *history = report->history;
    if (history->record == NULL) return;

    const struct operation *duplicate = NULL;
    uint64_t indexes[2], answer_ns = wrong_answer_ns(history, result);
    for (size_t i = 0; i < history->count; i++) {
        const struct operation *write = &history->operations[i];
        if (!may_explain(write, result, answer_ns)) continue;
        if (!client_record_find_duplicate(history->record, write, indexes)) continue;

        duplicate = write;
        if (is_seen_by(write, result->reason.suspect)) break;
    }
    if (duplicate == NULL) return;

    fprintf(report->file, "; ");
    write_request(report, duplicate);
    fprintf(report->file, " is in entries %llu and %llu, so it may have run twice", U(indexes[0]),
            U(indexes[1]));
}

static void write_summary(const struct report *report, const struct linearizable_result *result)
{
    if (result->reason.kind != REASON_NONE) {
        write_reason(report, &result->reason);
    } else {
        fprintf(report->file, "no order explains these %zu operations on key",
                result->counterexample_count);
        write_text(report, result->key);
    }

    write_duplicate(report, result);
}

/* Return true if an initial value of the key could explain an answer in a file. */
static bool may_be_initial_value(const struct history *history, const struct reason *reason)
{
    const struct operation *suspect = reason->suspect;
    bool is_unwritten =
        reason->kind == REASON_NEVER_WRITTEN || reason->kind == REASON_WRITTEN_LATER;
    if (!is_unwritten || suspect->line == 0) return false;

    for (size_t i = 0; i < history->count; i++) {
        const struct operation *other = &history->operations[i];
        bool is_earlier = other->status == HISTORY_OK && other->return_ns < suspect->call_ns;
        if (other->key == suspect->key && is_earlier) return false;
    }
    return true;
}

static void write_contradiction(FILE *file, const struct history *history,
                                const struct linearizable_result *result, bool has_bars)
{
    struct report report = { file, history, origin_of(history), 0 };
    report.decimals = decimals_of(&report, result);
    fprintf(file, "not linearizable: ");
    write_summary(&report, result);
    if (result->reason.kind != REASON_NONE && history->has_origin) {
        fprintf(file, "; the answer came");
        write_return(file, history, result->reason.suspect);
    }
    fprintf(file, "\n");

    if (omitted_count(result) > 0)
        fprintf(file, "  %zu earlier operations\n", omitted_count(result));
    for (size_t i = omitted_count(result); i < result->counterexample_count; i++)
        write_operation(&report, &history->operations[result->counterexample[i]]);

    char drawing[DRAWING_BYTES] = "";
    if (has_bars) draw_bars(&(struct out){ drawing, sizeof(drawing), 0 }, history, result);
    fputs(drawing, file);

    if (may_be_initial_value(history, &result->reason))
        fprintf(file, "keys start without a value (nil); if this one has an initial value, add a "
                      "write before all other operations\n");
}

static void write_undecided(const struct report *report, const struct linearizable_result *result)
{
    FILE *file = report->file;
    fprintf(file, "undecided: not enough time or memory to check key");
    write_text(report, result->key != NULL ? result->key : "?");
    fprintf(file, "\n");
}

/* Write why there is nothing to check: "0 of 5 operations succeeded (3 unknown, 2 failed)". */
static void write_empty(FILE *file, const struct history *history)
{
    size_t counts[HISTORY_STATUS_COUNT] = { 0 };
    for (size_t i = 0; i < history->count; i++) counts[history->operations[i].status]++;

    struct history_attempts attempts = history_count_attempts(history, history->expected);
    bool lacks_reads = attempts_are_in_vain(&attempts.reads);
    const struct attempts *lacking = lacks_reads ? &attempts.reads : &attempts.writes;

    fprintf(file, "nothing to check: ");
    if (history->count == 0) fprintf(file, "the history contains no operations");
    else if (counts[HISTORY_OK] > 0)
        fprintf(file, "0 of %llu %s succeeded", U(lacking->tried), lacking->name);
    else
        fprintf(file, "0 of %zu operations succeeded (%zu unknown, %zu failed)", history->count,
                counts[HISTORY_UNKNOWN], counts[HISTORY_FAIL]);

    if (lacking->error[0] != '\0')
        fprintf(file, "; the last error of a %s was %s", lacks_reads ? "read" : "write",
                lacking->error);
    fprintf(file, "\n");
}

static void add_missing_write(const struct history *history,
                              const struct linearizable_result *result, struct violation *violation)
{
    const struct operation *write = missing_write_find(history, result, &violation->missing);
    if (write == NULL) return;

    FILE *headline = fmemopen(violation->headline, sizeof(violation->headline) - 1, "w");
    CHECK_ALLOCATED(headline);
    write_request(&(struct report){ headline, history, 0, 0 }, write);
    write_return(headline, history, write);
    fclose(headline);
}

/* Return the violation in a history that is not linearizable. If there is no simple reason, blame
 * the last answer in the counterexample. */
static struct violation violation_of(const struct history *history,
                                     const struct linearizable_result *result)
{
    const struct reason *reason = &result->reason;
    struct violation violation = { .reason = VIOLATION_WRONG_ANSWER };
    FILE *detail = fmemopen(violation.detail, sizeof(violation.detail) - 1, "w");
    CHECK_ALLOCATED(detail);
    write_summary(&(struct report){ detail, history, origin_of(history), 0 }, result);
    fclose(detail);
    add_missing_write(history, result, &violation);

    draw_bars(&(struct out){ violation.drawing, sizeof(violation.drawing), 0 }, history, result);

    if (reason->kind == REASON_OVERWRITTEN || reason->kind == REASON_APPEND_LOST)
        violation.missed_operation = history_number_of(history, reason->other);
    if (reason->kind == REASON_APPEND_REPEATED) {
        violation.reason = VIOLATION_APPEND_REPEATED;
        out_add(&(struct out){ violation.headline, sizeof(violation.headline), 0 },
                "a client appended \"%s\" once, but a read returns it twice",
                text_excerpt(reason->other->value, VALUE_SHOWN).text);
        text_make_printable(violation.headline);
    }
    if (!history->has_origin && !history->is_live) return violation;

    for (size_t i = 0; i < result->counterexample_count; i++) {
        const struct operation *operation = &history->operations[result->counterexample[i]];
        violation.operations[i % COUNT(violation.operations)] =
            history_number_of(history, operation);
    }
    if (history->has_origin)
        violation.answer_ns = wrong_answer_ns(history, result) - history->origin_ns;
    return violation;
}

/* Return what a history lacks to prove anything by itself, or NULL. */
static const char *missing_proof(const struct history *history)
{
    struct history_attempts attempts = history_count_attempts(history, history->expected);
    if (attempts.reads.worked == 0) return "read";
    return attempts.writes.worked == 0 && attempts.read_back.worked == 0 ? "write" : NULL;
}

static enum linearizable_verdict write_verdict(FILE *file, const struct history *history,
                                               const struct linearizable_limits *limits,
                                               struct violation *violation, bool stands_alone)
{
    struct linearizable_result result;
    linearizable_check(history, limits, &result);
    const char *missing =
        stands_alone && result.verdict == LINEARIZABLE_YES ? missing_proof(history) : NULL;
    if (missing != NULL) {
        fprintf(file, "nothing to check: the history has no successful %s\n", missing);
        return LINEARIZABLE_EMPTY;
    }

    if (result.verdict == LINEARIZABLE_YES)
        fprintf(file, "%zu operation%s on %zu key%s %s linearizable\n", result.operations,
                result.operations == 1 ? "" : "s", result.keys, result.keys == 1 ? "" : "s",
                result.operations == 1 ? "is" : "are");
    if (result.verdict == LINEARIZABLE_EMPTY) write_empty(file, history);
    if (result.verdict == LINEARIZABLE_UNDECIDED)
        write_undecided(&(struct report){ file, history, 0, 0 }, &result);
    if (result.verdict == LINEARIZABLE_NO)
        write_contradiction(file, history, &result, stands_alone || violation == NULL);
    if (violation != NULL && result.verdict == LINEARIZABLE_NO)
        *violation = violation_of(history, &result);
    free(result.counterexample);
    return result.verdict;
}

enum linearizable_verdict verdict_write(FILE *file, const struct history *history,
                                        const struct linearizable_limits *limits,
                                        struct violation *violation)
{
    return write_verdict(file, history, limits, violation, false);
}

enum linearizable_verdict verdict_write_alone(FILE *file, const struct history *history,
                                              const struct linearizable_limits *limits,
                                              struct violation *violation)
{
    return write_verdict(file, history, limits, violation, true);
}

/* tests/check/linearizable_test.c - verdicts for a table of histories, and thousands of small
 * histories compared with a brute-force search. For large histories, see
 * tests/check/linearizable_large_test.c. */
#include "base/rng.h"
#include "base/text.h"
#include "check/history/search/depth_first.h"
#include "check/history/stale_reads.h"
#include "check/history/verdict.h"
#include "tests/harness/group.h"
#include "tests/harness/sizes.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

static const struct linearizable_limits plenty = { LINEARIZABLE_MEMORY_BYTES, TIME_NEVER };

/* A stall of a virtual machine can count as CPU time, and must not change a report (Z4). So in this
 * program, a CPU second passes between any two readings of the clock. */
int clock_gettime(clockid_t clock, struct timespec *now)
{
    static time_t stalled_s;
    int result = (int)syscall(SYS_clock_gettime, clock, now);
    if (clock == CLOCK_PROCESS_CPUTIME_ID) now->tv_sec += ++stalled_s;
    return result;
}

/* --- histories in one line -------------------------------------------------------------------- */

/* The tests write histories as text, such as "put 1 @1-2; get 1 @3-4". Operations are put V, get V,
 * append V, del [yes|no] and cas OLD NEW yes|no. `-` stands for an absent key, and `''` for an
 * empty value. Each operation ends with its times: @CALL-RETURN (ok), @CALL-? (unknown) or
 * @CALL-RETURN! (failed). If the first word of an operation ends in /, it is the key. */

static const char *text_of(const char *word)
{
    if (strcmp(word, "-") == 0) return NULL;
    return strcmp(word, "''") == 0 ? "" : word;
}

static void parse_when(struct operation *operation, const char *word)
{
    char *end;
    assert_int_equal(word[0], '@');
    operation->call_ns = strtoull(word + 1, &end, 10);
    assert_int_equal(*end, '-');
    operation->return_ns = TIME_NEVER;
    operation->status = HISTORY_UNKNOWN;
    if (end[1] == '?') return;
    operation->return_ns = strtoull(end + 1, &end, 10);
    operation->status = *end == '!' ? HISTORY_FAIL : HISTORY_OK;
}

static void parse_operation(struct history *history, char *from)
{
    char *words[8] = { NULL }, *state = NULL;
    size_t count = 0;
    for (char *word = strtok_r(from, " ", &state); word != NULL && count < COUNT(words);
         word = strtok_r(NULL, " ", &state))
        words[count++] = word;
    struct operation operation = { .client = history->count + 1, .key = "k", .op = OPERATION_CAS };
    char **word = words;
    if ((*word)[strlen(*word) - 1] == '/') operation.key = *word++;
    for (uint32_t op = OPERATION_PUT; op <= OPERATION_CAS; op++)
        if (strcmp(*word, operation_name(op)) == 0) operation.op = (enum operation_kind)op;
    assert_string_equal(operation_name(operation.op), *word);
    const char *last = words[count - 2];
    switch (operation.op) {
    case OPERATION_PUT:
    case OPERATION_APPEND: operation.value = text_of(word[1]); break;
    case OPERATION_GET: operation.output = text_of(word[1]); break;
    case OPERATION_DEL: operation.done_known = last != *word; break;
    case OPERATION_CAS:
        operation.expect = text_of(word[1]);
        operation.value = text_of(word[2]);
        break;
    }
    operation.done = strcmp(last, "yes") == 0;
    parse_when(&operation, words[count - 1]);
    assert_int_equal(history_add(history, &operation), ERR_OK);
}

static void parse_history(struct history *history, const char *line)
{
    char copy[1024], *state = NULL;
    assert_true(strlen(line) < sizeof(copy));
    strcpy(copy, line);
    history_init(history);
    for (char *part = strtok_r(copy, ";", &state); part != NULL; part = strtok_r(NULL, ";", &state))
        parse_operation(history, part);
}

/* --- the table -------------------------------------------------------------------------------- */

static const struct verdict_row {
    const char *name, *history;
    enum linearizable_verdict verdict;
    /* operation numbers in the counterexample, or NULL for all operations */
    const char *counterexample;
} verdict_rows[] = {
    { "no operations", "", LINEARIZABLE_EMPTY, NULL },
    { "only unknown operations", "put 1 @1-?; get 1 @2-?", LINEARIZABLE_EMPTY, NULL },
    { "no write has succeeded", "put 1 @1-?; put 2 @1-2!; get - @3-4", LINEARIZABLE_EMPTY, NULL },
    { "only failed operations", "put 1 @1-2!; get 1 @3-4!", LINEARIZABLE_EMPTY, NULL },
    { "a read of an absent key", "get - @1-2", LINEARIZABLE_YES, NULL },
    { "a read of a value that was never written", "get 1 @1-2", LINEARIZABLE_NO, NULL },
    { "a read after a write", "put 1 @1-2; get 1 @3-4", LINEARIZABLE_YES, NULL },
    { "a lost write", "put 1 @1-2; get - @3-4", LINEARIZABLE_NO, NULL },
    { "a stale read", "put 1 @1-2; put 2 @3-4; get 1 @5-6", LINEARIZABLE_NO, NULL },
    { "a stale read among other operations",
      "put 1 @1-2; get 1 @2-3; put 2 @4-5; get 2 @6-7; get 1 @8-9; get 2 @9-10", LINEARIZABLE_NO,
      "1 3 5" },
    { "a read during a write returns the old value", "put 1 @1-2; put 2 @3-9; get 1 @4-5",
      LINEARIZABLE_YES, NULL },
    { "a read during a write returns the new value", "put 1 @1-2; put 2 @3-9; get 2 @4-5",
      LINEARIZABLE_YES, NULL },
    { "during a write, reads return the new value and then the old one",
      "put 1 @1-2; put 2 @3-9; get 2 @4-5; get 1 @6-7", LINEARIZABLE_NO, "1 2 3 4" },
    { "during a write, reads return the old value and then the new one",
      "put 1 @1-2; put 2 @3-9; get 1 @4-5; get 2 @6-7", LINEARIZABLE_YES, NULL },
    { "concurrent reads can return different values",
      "put 1 @1-2; put 2 @3-9; get 2 @4-7; get 1 @5-8", LINEARIZABLE_YES, NULL },
    { "an operation that starts exactly when another ends is concurrent with it",
      "put 1 @1-3; get - @3-4", LINEARIZABLE_YES, NULL },
    { "operations are not concurrent if one starts after the other has ended",
      "put 1 @1-3; get - @4-5", LINEARIZABLE_NO, NULL },
    { "all reads see the same order of concurrent writes",
      "put 1 @1-5; put 2 @1-5; get 1 @6-7; get 2 @8-9", LINEARIZABLE_NO, NULL },
    { "a write is overwritten by a concurrent one",
      "put 1 @1-5; put 2 @1-5; get 2 @6-7; get 2 @8-9", LINEARIZABLE_YES, NULL },
    { "an overwritten value can be read while the writes are in progress",
      "put 1 @1-9; put 2 @1-3; get 2 @4-5; get 1 @6-7", LINEARIZABLE_YES, NULL },
    { "an overwritten value cannot be read after the writes",
      "put 1 @1-5; put 2 @1-3; get 2 @6-7; get 1 @8-9", LINEARIZABLE_NO, NULL },
    { "an old value cannot reappear after a newer one was read",
      "put 1 @1-20; put 2 @2-3; get 1 @4-5; get 2 @6-7; get 1 @8-9", LINEARIZABLE_NO, "1 2 3 4" },
    { "a write with unknown outcome took effect", "put 1 @1-?; get 1 @5-6", LINEARIZABLE_YES,
      NULL },
    { "a write with unknown outcome had no effect", "put 1 @1-?; get - @5-6; put 2 @7-8",
      LINEARIZABLE_YES, NULL },
    { "a write with unknown outcome takes effect late",
      "put 1 @1-?; put 2 @3-4; get 2 @5-6; get 1 @7-8", LINEARIZABLE_YES, NULL },
    { "a write with unknown outcome takes effect only once",
      "put 1 @1-?; put 2 @3-4; get 1 @5-6; put 2 @7-8; get 1 @9-10", LINEARIZABLE_NO, "1 3 4 5" },
    { "two identical writes with unknown outcome can both take effect",
      "put 1 @1-?; put 1 @2-?; put 2 @3-4; get 1 @5-6; put 2 @7-8; "
      "get 1 @9-10",
      LINEARIZABLE_YES, NULL },
    { "a write has no effect before its call", "get 1 @1-2; put 1 @3-?", LINEARIZABLE_NO, "1" },
    { "a read with unknown outcome is ignored", "put 1 @1-2; get 7 @3-?; get 1 @5-6",
      LINEARIZABLE_YES, NULL },
    { "a failed write had no effect", "put 1 @1-2; put 2 @3-4!; get 1 @5-6", LINEARIZABLE_YES,
      NULL },
    { "a failed write is read", "put 1 @1-2; put 2 @3-4!; get 2 @5-6", LINEARIZABLE_NO, "2 3" },
    { "del without a result", "put 1 @1-2; del @3-4; get - @5-6", LINEARIZABLE_YES, NULL },
    { "a deleted value is read", "put 1 @1-2; del @3-4; get 1 @5-6", LINEARIZABLE_NO, NULL },
    { "del finds nothing", "del no @1-2; put 1 @3-4; del yes @5-6; del no @7-8", LINEARIZABLE_YES,
      NULL },
    { "del succeeds although the key was deleted", "put 1 @1-2; del yes @3-4; del yes @5-6",
      LINEARIZABLE_NO, "2 3" },
    { "del fails although the key exists", "put 1 @1-2; del no @3-4", LINEARIZABLE_NO, NULL },
    { "a del with unknown outcome explains an absent key",
      "put 1 @1-2; del @3-?; get 1 @4-5; get - @6-7", LINEARIZABLE_YES, NULL },
    { "a del with unknown outcome deletes only once",
      "put 1 @1-2; del @3-?; get - @4-5; put 1 @6-7; get - @8-9", LINEARIZABLE_NO, NULL },
    { "appends are concatenated", "append a @1-2; append b @3-4; get ab @5-6", LINEARIZABLE_YES,
      NULL },
    { "a read returns appends in the wrong order", "append a @1-2; append b @3-4; get ba @5-6",
      LINEARIZABLE_NO, NULL },
    { "concurrent appends can take effect in any order",
      "append a @1-4; append b @1-4; get ba @5-6", LINEARIZABLE_YES, NULL },
    { "a lost append", "append a @1-2; append b @3-4; append c @5-6; get ac @7-8", LINEARIZABLE_NO,
      "2 4" },
    { "an append takes effect twice", "append a @1-2; get aa @3-4", LINEARIZABLE_NO, NULL },
    { "an append with unknown outcome takes effect only once", "append a @1-?; get aa @3-4",
      LINEARIZABLE_NO, NULL },
    { "an append with unknown outcome takes effect between two others",
      "append a @1-?; append b @2-3; get b @4-5; append c @6-7; "
      "get bac @8-9",
      LINEARIZABLE_YES, NULL },
    { "the same value, built from different appends",
      "append ab @1-2; append c @3-4; get abc @5-6; put a @7-8; "
      "append bc @9-10; get abc @11-12",
      LINEARIZABLE_YES, NULL },
    { "an empty append creates a key", "append '' @1-2; get '' @3-4", LINEARIZABLE_YES, NULL },
    { "an empty value is not an absent key", "put '' @1-2; get - @3-4", LINEARIZABLE_NO, NULL },
    { "cas replaces a value", "put 1 @1-2; cas 1 2 yes @3-4; get 2 @5-6", LINEARIZABLE_YES, NULL },
    { "cas succeeds although the value differs", "put 1 @1-2; cas 3 2 yes @3-4", LINEARIZABLE_NO,
      "2" },
    { "cas fails although the value matches", "put 1 @1-2; cas 1 2 no @3-4", LINEARIZABLE_NO,
      NULL },
    { "cas fails because the value differs", "put 1 @1-2; cas 3 2 no @3-4; get 1 @5-6",
      LINEARIZABLE_YES, NULL },
    { "one of two concurrent cas operations succeeds",
      "put 1 @1-2; cas 1 2 yes @3-9; cas 1 3 no @3-9; get 2 @10-11", LINEARIZABLE_YES, NULL },
    { "two concurrent cas operations succeed", "put 1 @1-2; cas 1 2 yes @3-9; cas 1 3 yes @3-9",
      LINEARIZABLE_NO, NULL },
    { "cas creates a key", "cas - 1 yes @1-2; cas - 2 no @3-4; get 1 @5-6", LINEARIZABLE_YES,
      NULL },
    { "an absent key does not match an expected string", "cas 1 2 yes @1-2", LINEARIZABLE_NO,
      NULL },
    { "a cas with unknown outcome explains a value", "put 1 @1-2; cas 1 2 x @3-?; get 2 @4-5",
      LINEARIZABLE_YES, NULL },
    { "a cas with unknown outcome cannot replace a mismatched value",
      "put 1 @1-2; cas 3 2 x @3-?; get 2 @4-5", LINEARIZABLE_NO, "2 3" },
    { "a write with unknown outcome explains a failed cas",
      "put 1 @1-2; put 9 @3-?; cas 1 2 no @4-5", LINEARIZABLE_YES, NULL },
    { "a later write does not explain a failed cas", "put 1 @1-2; cas 1 2 no @3-4; put 9 @5-?",
      LINEARIZABLE_NO, "1 2" },
    { "concurrent cas operations in a chain",
      "put 0 @1-2; cas 2 3 yes @3-9; cas 1 2 yes @3-9; cas 0 1 yes @3-9; get 3 @10-11",
      LINEARIZABLE_YES, NULL },
    { "a chain of cas operations, one of which comes too late",
      "put 0 @1-2; cas 1 2 yes @3-5; cas 0 1 yes @6-9", LINEARIZABLE_NO, "2" },
    { "keys are independent", "a/ put 1 @1-2; b/ get - @3-4; a/ get 1 @5-6", LINEARIZABLE_YES,
      NULL },
    { "a read returns the value of a different key",
      "a/ put 1 @1-2; b/ put 2 @1-2; a/ get 1 @5-6; b/ get 1 @5-6", LINEARIZABLE_NO, "4" },
};

static bool is_in_counterexample(const char *numbers, size_t number)
{
    for (char *end; numbers != NULL && *numbers != '\0'; numbers = end)
        if (strtoull(numbers, &end, 10) == number) return true;
    return numbers == NULL;
}

static void history_gets_the_expected_verdict(void **state)
{
    const struct verdict_row *row = *state;
    struct history history;
    struct linearizable_result result;
    parse_history(&history, row->history);
    linearizable_check(&history, &plenty, &result);
    assert_int_equal(result.verdict, row->verdict);
    if (result.verdict == LINEARIZABLE_NO) {
        size_t next = 0;
        for (size_t i = 0; i < history.count; i++) {
            bool shown = next < result.counterexample_count && result.counterexample[next] == i;
            next += shown;
            assert_int_equal(shown, is_in_counterexample(row->counterexample, i + 1));
        }
    }
    free(result.counterexample);
    history_free(&history);
}

/* --- the report ------------------------------------------------------------------------------- */

/* A history, and the expected report or its first line. Times are in nanoseconds. */
static const struct report_row {
    const char *name, *history, *report;
} report_rows[] = {
    { "report: a value that was never written", "put 1 @1-2; get 7 @3-4",
      "not linearizable: get k returned 7, but no operation writes that value\n"
      "  operation 2  client 2        2ns ..      3ns  get k: 7\n" },
    { "report: a cas that replaces a value that was never written", "put 1 @1-2; cas 7 8 yes @3-4",
      "not linearizable: cas k 7 8 returned true, but no operation writes the expected value\n" },
    { "report: the only write failed", "put 1 @1-2; put 2 @3-4!; get 2 @5-6",
      "not linearizable: get k returned 2, but no write of that value had succeeded: put k 2 "
      "failed\n" },
    { "report: the only write was a cas that saw another value", "cas 1 2 no @1-2; get 2 @3-4",
      "not linearizable: get k returned 2, but no write of that value had succeeded: cas k 1 2 "
      "failed\n" },
    { "report: a value that was written later", "get 1 @1-2; put 1 @3-?",
      "not linearizable: get k returned 1, but no write of that value had begun\n"
      "  operation 1  client 1        0ns ..      1ns  get k: 1\n" },
    { "report: a later write that failed", "get 1 @1-2; put 1 @3-4!",
      "not linearizable: get k returned 1, but no write of that value had begun\n" },
    { "report: stale read", "put 1 @1-2; put 2 @3-4; put 1 @1-4!; get 1 @5-6",
      "not linearizable: get k returned 1 after put k 2 had succeeded\n" },
    { "report: values with punctuation are quoted", "put 1 @1-2; get 7, @3-4",
      "not linearizable: get k returned \"7,\", but no operation writes that value\n" },
    { "report: deleted value", "put 1 @1-2; del @3-4; get 1 @5-6",
      "not linearizable: get k returned 1 after del k had succeeded\n" },
    { "report: lost write", "put 1 @1-2; get - @3-4",
      "not linearizable: get k returned no value after put k 1 had succeeded\n" },
    { "report: a del that fails although the key exists", "put 1 @1-2; del no @3-4",
      "not linearizable: del k returned false after put k 1 had succeeded\n" },
    { "report: a del that succeeds although the key is absent", "del yes @3-4",
      "not linearizable: del k returned true, but the key was absent\n" },
    { "report: a del that succeeds although the key was deleted",
      "put 1 @1-2; del @3-4; del yes @5-6",
      "not linearizable: del k returned true after del k had succeeded, and no other "
      "operation had changed the key since\n" },
    { "report: a cas that fails although the value matches",
      "put 1 @1-2; get 1 @3-4; cas 1 2 no @5-6",
      "not linearizable: cas k 1 2 returned false after put k 1 had succeeded, and no other "
      "operation had changed the key since\n" },
    { "report: a cas that expects an absent key fails although the key is absent",
      "cas - 2 no @5-6", "not linearizable: cas k nil 2 returned false, but the key was absent\n" },
    { "report: lost append", "append a @1-2; append b @3-4; append c @5-6; get ac @7-8",
      "not linearizable: get k returned ac after append k b had succeeded\n" },
    { "report: an append that was applied twice", "append a @1-2; append b @3-4; get aba @5-6",
      "not linearizable: get k returned aba, as if append k a had been executed twice\n" },
    { "report: an append is not blamed if other writes could produce the duplicate",
      "append ab @1-2; append a @3-4; append b @5-6; put 1 @7-8; get abab @9-10",
      "not linearizable: get k returned abab after put k 1 had succeeded\n" },
    { "report: a read that an earlier read proves stale",
      "put 1 @1-2; put 2 @3-9; get 2 @4-5; get 1 @6-7",
      "not linearizable: get k returned 1 after get k had returned 2\n" },
    { "report: an error that no single operation explains",
      "put 1 @1-9; put 2 @1-9; get 1 @2-4; get 2 @2-4; get 2 @5-6; get 1 @5-6",
      "not linearizable: no order explains these 6 operations on key k\n" },
    { "report: the times of a long run are in seconds",
      "put 1 @1-2; put 2 @3000000001-3000000002; "
      "get 1 @4000000001-4000000301",
      "not linearizable: get k returned 1 after put k 2 had succeeded\n"
      "  operation 1  client 1     0.000000000s ..   0.000000001s  put k 1\n"
      "  operation 2  client 2     3.000000000s ..   3.000000001s  put k 2\n"
      "  operation 3  client 3     4.000000000s ..   4.000000300s  get k: 1\n"
      "from call to answer, not to scale:\n"
      "  put k 1  |---|                     ok\n"
      "  put k 2           |---|            ok\n"
      "  get k                      |----|  1 (wrong)\n" },
    { "report: an operation that takes no time still has a bar", "put 1 @1-1; get - @2-2",
      "not linearizable: get k returned no value after put k 1 had succeeded\n"
      "  operation 1  client 1        0ns ..      0ns  put k 1\n"
      "  operation 2  client 2        1ns ..      1ns  get k: (absent)\n"
      "from call to answer, not to scale:\n"
      "  put k 1  |------|                  ok\n"
      "  get k                   |-------|  no value (wrong)\n" },
    { "report: the bar of an operation without an answer stays open",
      "put 1 @1-2; put 2 @3-?; get 2 @4-5; get 1 @6-7",
      "not linearizable: get k returned 1 after get k had returned 2\n"
      "  operation 1  client 1        0ns ..      1ns  put k 1\n"
      "  operation 2  client 2        2ns ..        ?  put k 2: unknown\n"
      "  operation 3  client 3        3ns ..      4ns  get k: 2\n"
      "  operation 4  client 4        5ns ..      6ns  get k: 1\n"
      "from call to answer, not to scale:\n"
      "  put k 1  |--|                      ok\n"
      "  put k 2        |---------------->  no answer\n"
      "  get k             |---|            2\n"
      "  get k                    |--|      1 (wrong)\n" },
};

/* Check a history that is not linearizable, and return the report. If `has_origin` is true, the
 * report shows times relative to the cluster clock's origin. */
static char *report_of(const char *text, bool has_origin)
{
    struct history history;
    char *report = NULL;
    size_t size = 0;
    parse_history(&history, text);
    history.has_origin = has_origin;
    FILE *file = open_memstream(&report, &size);
    assert_non_null(file);
    assert_int_equal(verdict_write(file, &history, &plenty, NULL), LINEARIZABLE_NO);
    fclose(file);
    history_free(&history);
    return report;
}

static void report_explains_the_violation(void **state)
{
    const struct report_row *row = *state;
    char *report = report_of(row->history, false);
    size_t shown = strlen(row->report);
    if (strchr(row->report, '\n')[1] == '\0' && shown < strlen(report)) report[shown] = '\0';
    assert_string_equal(report, row->report);
    free(report);
}

static void report_says_when_the_impossible_answer_arrived(void **unused)
{
    UNUSED(unused);
    char *report = report_of("put 1 @1-2; get - @3000000000-4001999999", true);
    assert_non_null(strstr(report, "put k 1 had succeeded; the answer came at 4.001s\n"));
    free(report);
}

/* After 45 writes, two concurrent deletes both report that they deleted the value, which is
 * impossible. */
static void long_report_shows_the_last_operations(void **unused)
{
    UNUSED(unused);
    char history[1024];
    struct out out = { history, sizeof(history), 0 };
    for (unsigned i = 1; i <= 45; i++) out_add(&out, "put %u @%u-%u; ", i, 2 * i, 2 * i + 1);
    out_add(&out, "del yes @100-103; del yes @101-102");
    char *report = report_of(history, false);
    assert_non_null(strstr(report, "no order explains these 47 operations on key k\n"
                                   "  7 earlier operations\n"
                                   "  operation 8 "));
    assert_non_null(strstr(report, "  operation 47 "));
    free(report);
}

/* --- brute force ------------------------------------------------------------------------------ */

#define TINY_MAX 7
#define TINY_BYTES 64

/* Apply an operation to the value `before`, which is NULL for an absent key. Return false if the
 * operation's result is impossible. */
static bool apply_operation(const struct operation *o, const char *before, char after[TINY_BYTES],
                            bool *absent)
{
    bool known = o->status == HISTORY_OK;
    *absent = before == NULL;
    after[0] = '\0';
    if (before != NULL) strcpy(after, before);
    bool equal =
        before == NULL ? o->expect == NULL : o->expect != NULL && strcmp(before, o->expect) == 0;
    switch (o->op) {
    case OPERATION_PUT: strcpy(after, o->value); break;
    case OPERATION_APPEND: strcat(after, o->value); break;
    case OPERATION_GET:
        if (!known) return true;
        return before == NULL ? o->output == NULL
                              : o->output != NULL && strcmp(before, o->output) == 0;
    case OPERATION_DEL:
        if (known && o->done_known && o->done != (before != NULL)) return false;
        *absent = true;
        return true;
    case OPERATION_CAS:
        if (known && o->done != equal) return false;
        if (!equal) return true;
        strcpy(after, o->value);
        break;
    }
    *absent = false;
    return true;
}

/* Return true if the remaining operations can be put into a valid order. `left` has a bit for each
 * of them. */
static bool has_order(const struct history *history, uint32_t left, const char *before)
{
    uint64_t first_return = TIME_NEVER;
    bool must = false;
    for (size_t i = 0; i < history->count; i++) {
        const struct operation *o = &history->operations[i];
        if ((left >> i & 1) == 0 || o->status != HISTORY_OK) continue;
        must = true;
        first_return = MIN_OF(first_return, o->return_ns);
    }
    if (!must) return true;
    for (size_t i = 0; i < history->count; i++) {
        const struct operation *o = &history->operations[i];
        char after[TINY_BYTES];
        bool absent;
        if ((left >> i & 1) == 0 || o->status == HISTORY_FAIL || o->call_ns > first_return)
            continue;
        if (!apply_operation(o, before, after, &absent)) continue;
        if (has_order(history, left & ~(1u << i), absent ? NULL : after)) return true;
    }
    return false;
}

/* Create random operations on one key. Operations often overlap, and many of the results are
 * plausible. */
static void random_history(struct history *history, struct rng *rng)
{
    static const char *const values[] = { "a", "b", "ab", "", "ba", "c" };
    uint64_t choice = rng_range(rng, 2, COUNT(values)), span = rng_range(rng, 3, 30);
    /* operations besides put and get: 0 = none, 1 = append, 2 = cas and del, 3 = all three */
    uint64_t ops = rng_range(rng, 0, 3);
    history_init(history);
    for (uint64_t n = rng_range(rng, 2, TINY_MAX); n > 0; n--) {
        struct operation o = { .client = n, .key = "k" };
        enum operation_kind all[] = { OPERATION_PUT,    OPERATION_GET, OPERATION_GET,
                                      OPERATION_APPEND, OPERATION_CAS, OPERATION_DEL };
        o.op = all[rng_range(rng, 0, 5)];
        if (o.op == OPERATION_APPEND && ops != 1 && ops != 3) o.op = OPERATION_PUT;
        if ((o.op == OPERATION_CAS || o.op == OPERATION_DEL) && ops < 2) o.op = OPERATION_GET;
        o.call_ns = rng_range(rng, 0, span);
        o.return_ns = o.call_ns + rng_range(rng, 0, 8);
        o.status = rng_chance(rng, 250000) ? HISTORY_UNKNOWN : HISTORY_OK;
        if (rng_chance(rng, 50000)) o.status = HISTORY_FAIL;
        const char *value = values[rng_range(rng, 0, choice - 1)];
        if (o.op != OPERATION_GET && o.op != OPERATION_DEL) o.value = value;
        if (o.op == OPERATION_GET && o.status == HISTORY_OK)
            o.output = rng_chance(rng, 150000) ? NULL : value;
        if (o.op == OPERATION_CAS && !rng_chance(rng, 200000))
            o.expect = values[rng_range(rng, 0, choice - 1)];
        o.done_known = o.op == OPERATION_DEL && rng_chance(rng, 500000);
        o.done = (o.op == OPERATION_CAS || o.done_known) && rng_chance(rng, 500000);
        assert_int_equal(history_add(history, &o), ERR_OK);
    }
}

static void print_history(const struct history *history)
{
    for (size_t i = 0; i < history->count; i++) history_write(stderr, &history->operations[i]);
}

/* A cas stands for the writes only if there are no others. */
static bool lacks_writes(const struct history *history)
{
    size_t tried[2] = { 0 }, worked[2] = { 0 };
    for (size_t i = 0; i < history->count; i++) {
        const struct operation *operation = &history->operations[i];
        bool is_ok = operation->status == HISTORY_OK, is_cas = operation->op == OPERATION_CAS;
        if (is_ok && operation->op == OPERATION_GET && operation->output != NULL) return false;
        if (is_ok && is_cas && operation->done) return false;
        if (operation->op == OPERATION_GET) continue;

        tried[is_cas]++;
        worked[is_cas] += is_ok;
    }
    return tried[false] > 0 ? worked[false] == 0 : tried[true] > 0 && worked[true] == 0;
}

static enum linearizable_verdict brute_force_verdict(const struct history *history)
{
    bool answered = false;
    for (size_t i = 0; i < history->count; i++)
        answered |= history->operations[i].status == HISTORY_OK;
    if (!answered) return LINEARIZABLE_EMPTY;
    if (!has_order(history, (1u << history->count) - 1, NULL)) return LINEARIZABLE_NO;

    size_t reads = 0, results = 0;
    for (size_t i = 0; i < history->count; i++) {
        reads += history->operations[i].op == OPERATION_GET;
        results += history->operations[i].op == OPERATION_GET &&
                   history->operations[i].status == HISTORY_OK;
    }
    bool lacks_reads = reads > 0 && results == 0;
    return lacks_reads || lacks_writes(history) ? LINEARIZABLE_EMPTY : LINEARIZABLE_YES;
}

static void tiny_histories_agree_with_brute_force(void **state)
{
    UNUSED(state);
    size_t verdicts[LINEARIZABLE_UNDECIDED + 1] = { 0 };
    const char *rounds = getenv("ROUNDS");
    uint64_t count = rounds != NULL ? strtoull(rounds, NULL, 10) : 30000;
    for (uint64_t seed = 1; seed <= count; seed++) {
        struct rng rng;
        struct history history, counterexample;
        struct linearizable_result result;
        rng_seed(&rng, seed, 0, 0);
        random_history(&history, &rng);
        enum linearizable_verdict expected = brute_force_verdict(&history);
        linearizable_check(&history, &plenty, &result);
        verdicts[result.verdict]++;
        if (result.verdict != expected) {
            fprintf(stderr, "seed %" PRIu64 ": brute force says %s\n", seed,
                    linearizable_verdict_name(expected));
            print_history(&history);
        }
        assert_int_equal(result.verdict, expected);
        history_init(&counterexample); /* the counterexample must also fail on its own (Z3) */
        for (size_t i = 0; i < result.counterexample_count; i++)
            history_add(&counterexample, &history.operations[result.counterexample[i]]);
        if (expected == LINEARIZABLE_NO)
            assert_int_equal(brute_force_verdict(&counterexample), LINEARIZABLE_NO);
        free(result.counterexample);
        history_free(&counterexample);
        history_free(&history);
    }
    assert_true(verdicts[LINEARIZABLE_YES] > count / 5);
    assert_true(verdicts[LINEARIZABLE_NO] > count / 5);
}

static int by_call_time(const void *a, const void *b)
{
    uint64_t left = (*(const struct operation *const *)a)->call_ns;
    uint64_t right = (*(const struct operation *const *)b)->call_ns;
    return (left > right) - (left < right);
}

static bool guided_search_finds_order(const struct operation **operations, size_t count)
{
    struct schedule schedule;
    struct depth_first search;
    assert_true(schedule_build(&schedule, operations, count, NULL));
    assert_true(depth_first_init(&search, &schedule, true));
    bool is_found = depth_first_run(&search, 2000, plenty.memory_bytes) == DEPTH_FIRST_FOUND;

    depth_first_free(&search);
    schedule_free(&schedule);
    return is_found;
}

/* The plain search decides a tiny history before a shortcut gets its turn, so ask each directly. */
static void shortcuts_agree_with_brute_force(void **state)
{
    UNUSED(state);
    size_t valid = 0, guided = 0, invalid = 0, swept = 0;
    for (uint64_t seed = 1; seed <= SHORT_OR_LONG(20000, 1000000); seed++) {
        struct rng rng;
        struct history history;
        rng_seed(&rng, seed, 1, 0);
        random_history(&history, &rng);

        const struct operation *operations[TINY_MAX];
        for (size_t i = 0; i < history.count; i++) operations[i] = &history.operations[i];
        qsort(operations, history.count, sizeof(struct operation *), by_call_time);

        bool is_valid = has_order(&history, (1u << history.count) - 1, NULL);
        bool is_found = guided_search_finds_order(operations, history.count);
        bool is_stale =
            stale_reads_find(operations, history.count, plenty.memory_bytes).kind != REASON_NONE;
        if (is_valid ? is_stale : is_found) {
            print_history(&history);
            fail_msg("seed %" PRIu64 ": a shortcut contradicts brute force", seed);
        }

        valid += is_valid;
        invalid += !is_valid;
        guided += is_found;
        swept += is_stale;
        history_free(&history);
    }

    print_message("found %zu of %zu orders, and %zu of %zu contradictions\n", guided, valid, swept,
                  invalid);
    assert_true(guided > valid / 100 * 99);
    assert_true(swept > invalid / 2);
}

int main(void)
{
    GROUP_TEST(shortcuts_agree_with_brute_force);
    GROUP_TEST(tiny_histories_agree_with_brute_force);
    GROUP_TEST(report_says_when_the_impossible_answer_arrived);
    GROUP_TEST(long_report_shows_the_last_operations);
    GROUP_ROWS(verdict_rows, name, history_gets_the_expected_verdict);
    GROUP_ROWS(report_rows, name, report_explains_the_violation);

    TESTS_IN(SHORT_RUN | LONG_RUN, "shortcuts_*");
    TESTS_IN(SHORT_RUN, "*");
    return group_run("linear");
}

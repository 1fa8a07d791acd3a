/* tests/vocabulary_test.c - the code uses the terms from docs/glossary.md. The script
 * tests/vocabulary.sh must find no obsolete terms in the code, and must flag each one that this
 * test plants. */
#include "base/base.h"
#include "tests/harness/cmocka.h"
#include "tests/harness/sandbox.h"

#include <stdio.h>
#include <string.h>
#include <sys/stat.h>

/* A line of code with an obsolete term, and its replacement. */
static const struct row {
    const char *line, *term;
} rows[] = {
    { "struct notes *found;", "trace_event" },
    { "enum transition transition;", "trace_event" },
    { "trail_open(&trail);", "trace" },
    { "struct board *board;", "status_page" },
    { "uint64_t life;", "incarnation" },
    { "struct orders orders;", "control_page" },
    { "bool hands_seen;", "manual" },
    { "puts(\"the newest excerpt\");", "preview" },
    { "log_tail_read(&tail);", "log_cache" },
    { "uint64_t said;", "counters" },
    { "struct tally tally;", "counters" },
    { "struct caller *caller;", "client" },
    { "void *guest;", "client" },
    { "travel_open();", "in_flight" },
    { "puts(\"no dial is selected\");", "slider" },
    { "struct stage *stage;", "backend" },
    { "player_poll(&run);", "interpreter" },
    { "carry(command);", "execute" },
    { "struct asked *list;", "pending_operation" },
    { "uint32_t questions;", "pending_operation" },
    { "tell(event);", "describe" },
    { "judge_history(&history);", "checker" },
    { "ledger_add(&entry);", "oracle" },
    { "static const char *const facts[];", "invariant" },
    { "keeper_open(&kept);", "recorder" },
    { "char evidence[64];", "artifacts" },
    { "struct tape *tape;", "timeline" },
    { "case VERB_LOSE: break;", "verb_drop" },
    { "case VERB_DOUBLE: break;", "verb_dup" },
    { "spoil(bytes);", "corrupt" },
    { "bool is_by_hand;", "manual" },
    { "struct recipe recipe;", "history_options" },
    { "case TRACE_TAKEN: break;", "trace_received" },
    { "struct note *next;", "trace_event" },
    { "hand_deliver();", "manual" },
    { "bool in_hand;", "manual" },
    { "struct tail *cache;", "log_cache" },
    { "/* Add the entry to the ledger. */", "oracle" },
    { "bool judged;", "checker" },
};

static char output[1 << 16];

/* Run the script in `directory`, or in the source tree if it is "". Return its exit status. */
static int find_old_words(const char *directory)
{
    char command[512];
    snprintf(command, sizeof(command), "sh tests/vocabulary.sh %s", directory);
    FILE *pipe = popen(command, "r");
    assert_non_null(pipe);
    output[fread(output, 1, sizeof(output) - 1, pipe)] = '\0';
    return pclose(pipe);
}

static void code_has_no_old_words(void **state)
{
    UNUSED(state);
    if (find_old_words("") != 0) fail_msg("%s", output);
}

static void each_old_word_is_found(void **state)
{
    UNUSED(state);
    char place[64], expected[256];
    const char *path = sandbox_path("base/old.c");
    assert_int_equal(mkdir(sandbox_path("base"), 0700), 0);
    FILE *file = fopen(path, "we");
    assert_non_null(file);
    for (size_t i = 0; i < COUNT(rows); i++) fprintf(file, "%s\n", rows[i].line);
    fclose(file);
    assert_int_not_equal(find_old_words(sandbox_path("")), 0);
    for (size_t i = 0; i < COUNT(rows); i++) {
        snprintf(place, sizeof(place), "base/old.c:%zu:", i + 1);
        snprintf(expected, sizeof(expected), "(use %s): %s", rows[i].term, place);
        if (strstr(output, expected) == NULL) fail_msg("not found: %s", rows[i].line);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(code_has_no_old_words),
        IN_SANDBOX(each_old_word_is_found),
    };
    return cmocka_run_group_tests_name("vocabulary", tests, NULL, NULL);
}

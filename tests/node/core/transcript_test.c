/* tests/node/core/transcript_test.c - runs the transcripts in tests/node/core/transcripts and
 * compares their output. REWRITE=1 updates the files; review the diff. */
#include <glob.h>
#include <stdlib.h>
#include <string.h>

#include "base/base.h"
#include "tests/harness/core/transcript.h"
#include "tests/harness/files.h"
#include "tests/harness/group.h"
#include "tests/harness/wording.h"

#define FILES_MIN 25

/* Run the transcript and return its actual output. The caller frees it. */
static char *play(const char *text, char *error, size_t size, bool *well)
{
    char *real = NULL;
    size_t length = 0;
    FILE *out = open_memstream(&real, &length);
    *error = '\0';
    *well = transcript_run(text, out, error, size);
    fclose(out);
    return real;
}

/* Copy the first line that differs between two transcripts to `ours` and `theirs`. Return its
 * number, or 0 if they are equal. */
static long first_difference(const char *a, const char *b, char *ours, char *theirs, size_t size)
{
    for (long line = 1;; line++) {
        size_t length_a = strcspn(a, "\n"), length_b = strcspn(b, "\n");
        if (length_a != length_b || strncmp(a, b, length_a) != 0 || a[length_a] != b[length_b]) {
            snprintf(ours, size, "%.*s", (int)length_a, a);
            snprintf(theirs, size, "%.*s", (int)length_b, b);
            return line;
        }
        if (a[length_a] == '\0') return 0;
        a += length_a + 1;
        b += length_b + 1;
    }
}

static void transcript_matches(void **state)
{
    const char *path = *state;
    char error[512], real_line[256], written_line[256];
    bool well;
    char *written = file_read_text(path);
    char *real = play(written, error, sizeof(error), &well);
    if (!well) fprintf(stderr, "%s\n", real);
    long line = first_difference(real, written, real_line, written_line, sizeof(real_line));
    if (well && line != 0 && getenv("REWRITE") != NULL) {
        file_write_text(path, real);
        line = 0;
    }
    free(written);
    free(real);
    if (!well) fail_msg("%s: %s", path, error);
    if (line != 0)
        fail_msg("%s:%ld\n  expected: %s\n  actual:   %s", path, line, written_line, real_line);
}

/* If a transcript's output differs, the error gives the number of the first differing line. */
static void error_names_the_line(void **state)
{
    UNUSED(state);
    char error[512], real_line[256], written_line[256];
    bool well;
    const char *written =
        worded("cluster 3\n----\nok\n\n# a comment\ntimeout 2\nflight to=3\n----\n"
               "2 <<TIMEOUT_FORCED trace>>\n"
               "2 <<BECAME_CANDIDATE term=7 more>>\n");
    char *real = play(written, error, sizeof(error), &well);
    assert_true(well);
    assert_int_equal(first_difference(real, written, real_line, written_line, sizeof(real_line)),
                     10);
    assert_string_equal(real_line, worded("2 <<BECAME_CANDIDATE term=1 more>>"));
    /* the transcript passes after it has been rewritten */
    char *again = play(real, error, sizeof(error), &well);
    assert_string_equal(real, again);
    free(real);
    free(again);
}

static const struct mistake_row {
    const char *name, *text, *error;
} mistake_rows[] = {
    { "an unknown command", "cluster 3\nfly 2\n", "unknown command 'fly' (line 2)" },
    { "a command before `cluster`", "# a\n\ntimeout 2\n",
      "'cluster N' must come before 'timeout' (line 3)" },
    { "a peer that does not exist", "cluster 3\ntimeout 4\n",
      "'4' is not a peer of this cluster (line 2)" },
    { "a missing peer", "cluster 3\ncrash\n", "'' is not a peer of this cluster (line 2)" },
    { "too many words", "cluster 3\ntimeout 2 now\n", "unexpected word 'now' (line 2)" },
    { "an unknown filter", "cluster 3\ndrop all\n",
      "'all' is neither a filter nor a kind of message (line 2)" },
    { "an invalid time", "cluster 3\ntick soon\n",
      "invalid time 'soon' (expected a time such as 100ms) (line 2)" },
    { "a disk with invalid terms", "cluster 3\ndisk 1 log one\n", "invalid term 'one' (line 2)" },
    { "a cluster without peers", "cluster 0\n",
      "expected a number of peers from 1 to 63 (line 1)" },
    { "logs on disk that Raft cannot produce", "cluster 2\ndisk 1 log 1 2\ndisk 2 log 2 2\n",
      "UNSAFE (log-matching): peer 2 has entry 2 of term 2, but another log with this entry is "
      "different before it (line 3)" },
    { "a disk that has lost an earlier vote", "cluster 3\ntimeout 2\ndeliver\ndisk 1\ntimeout 1\n",
      "UNSAFE (one-vote): peer 1 votes for 1 in term 1, but has already voted for 2 (line 5)" },
};

static void mistake_is_reported(void **state)
{
    const struct mistake_row *row = *state;
    char error[512];
    bool well;
    char *real = play(row->text, error, sizeof(error), &well);
    free(real);
    assert_false(well);
    assert_string_equal(error, row->error);
}

int main(void)
{
    glob_t files;
    if (glob("tests/node/core/transcripts/*.txt", 0, NULL, &files) != 0 ||
        files.gl_pathc < FILES_MIN) {
        fprintf(stderr, "no tests/node/core/transcripts/*.txt found, or too few; run this in the "
                        "source directory\n");
        return 1;
    }
    for (size_t i = 0; i < files.gl_pathc; i++)
        group_add(files.gl_pathv[i], transcript_matches, files.gl_pathv[i]);
    GROUP_ROWS(mistake_rows, name, mistake_is_reported);
    GROUP_TEST(error_names_the_line);
    int failed = group_run("transcript");
    globfree(&files);
    return failed;
}

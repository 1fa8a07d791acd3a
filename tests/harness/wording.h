/* tests/harness/wording.h - lets tests name events and violations instead of quoting them.
 * Owns   the notation <<ROW name=value name='several words' name>>. ROW is an event, one of
 *        the clauses that can follow an event (base/words/trace_words.c), or a violation. The
 *        names are those in its text. A name alone stands for name=1. Values are written as they
 *        are shown, and * in a value stands for any text. The optional part that contains a given
 *        name must be present. `story` or `trace` selects the text for that voice.
 * Leaves the wording itself to the files that `make rewrite` updates. scripts/reword.py finds the
 *        tests that quote it. */
#ifndef TESTS_HARNESS_WORDING_H
#define TESTS_HARNESS_WORDING_H

/* Like strstr, but `pattern` may name rows. A value that is not given matches any value.
 * assert_contains, assert_phrases and count_matches use this function. */
const char *find_worded(const char *text, const char *pattern);
/* Return `pattern` with its rows as plain text, in their long forms and without other details. A
 * row ends before the first value that is not given. The result stays valid for the next three
 * calls. */
const char *worded(const char *pattern);

#endif

/* tests/harness/wording.h - lets tests name events instead of quoting the narrator.
 * Owns   the notation <<KIND field=value ...>>, which stands for an event's description without its
 *        subject and reason. KIND is from TRACE_LIST, and the fields are `term` and `other`. The
 *        word `story` selects the voice of explanations. The value # stays in the text. Without a
 *        term, the description ends before it.
 * Leaves the wording itself to the files that `make rewrite` updates. */
#ifndef TESTS_HARNESS_WORDING_H
#define TESTS_HARNESS_WORDING_H

/* Return `pattern` with its events described. The result stays valid for the next three calls.
 * assert_contains and assert_phrases call this function. */
const char *worded(const char *pattern);

#endif

/* base/words/violation_words.h - the English for each reason why a run can fail.
 * Owns   one text for each row of VIOLATION_LIST.
 * Leaves filling in the facts to base/words/violation_text.h. */
#ifndef BASE_WORDS_VIOLATION_WORDS_H
#define BASE_WORDS_VIOLATION_WORDS_H

#include "base/results/violation_reason.h"

/* Return the text of a reason, in the notation of base/template.h. */
const char *violation_words(enum violation_reason reason);

#endif

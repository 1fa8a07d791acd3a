/* base/events/violation_words.h - the English for each reason why a run can fail.
 * Owns   one text for each row of VIOLATION_LIST.
 * Leaves filling in the facts to violation_describe() in base/events/violation.h. */
#ifndef BASE_EVENTS_VIOLATION_WORDS_H
#define BASE_EVENTS_VIOLATION_WORDS_H

#include "base/events/violation_reason.h"

/* Return the text of a reason, in the notation of base/template.h. */
const char *violation_words(enum violation_reason reason);

#endif

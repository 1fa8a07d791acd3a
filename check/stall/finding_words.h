/* check/stall/finding_words.h - the English for each kind of finding.
 * Owns   the texts for each row of FINDING_LIST.
 * Leaves filling in the facts to check/stall/finding.h. */
#ifndef CHECK_STALL_FINDING_WORDS_H
#define CHECK_STALL_FINDING_WORDS_H

#include "check/stall/finding_kind.h"

/* Two texts in the notation of base/template.h. */
struct finding_words {
    const char *predicate; /* it follows "peers 2 3", unless the kind has the trait NO_SUBJECT */
    const char *details;   /* they follow the predicate in the long form; NULL if there are none */
};
const struct finding_words *finding_words(enum finding_kind kind);

#endif

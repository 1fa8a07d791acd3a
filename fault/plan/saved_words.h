/* fault/plan/saved_words.h - keeps the meaning of plans that Ringside 2.1 has printed. It left
 * some texts without quotes that need them: the key in `put k=a b`, and words with typographic
 * quotes or no-break spaces. Such plans are in saved files and in recordings. */
#ifndef FAULT_PLAN_SAVED_WORDS_H
#define FAULT_PLAN_SAVED_WORDS_H

#include <stddef.h>

/* Return true if `length` bytes begin like a plan that 2.1 has saved. */
bool saved_words_are_old(const char *plan, size_t length);
/* Return a copy of the plan with those quotes, and update `length`. The caller frees it. */
char *saved_words_quote(const char *plan, size_t *length);

#endif

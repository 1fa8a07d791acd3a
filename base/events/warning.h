/* base/events/warning.h - the remarks that accompany a verdict, for one run or for many.
 * Owns   two kinds of remarks. A warning names something that the user can repair, and --strict
 *        turns it into a failure. A note only says what the verdict does not cover.
 * Leaves their wording to the code that adds them. */
#ifndef BASE_EVENTS_WARNING_H
#define BASE_EVENTS_WARNING_H

#include "base/base.h"

enum { WARNINGS_MAX = 48, WARNING_ID_SIZE = 32, WARNING_TEXT_SIZE = 400 };

struct warning {
    char id[WARNING_ID_SIZE]; /* the same in every run, such as "no-effect/4" for line 4 */
    bool is_note;
    char text[WARNING_TEXT_SIZE]; /* one line, from the run with the first seed */
    uint64_t runs, first_seed;    /* both are 0 if it concerns the program instead of a run */
};
/* A zeroed struct is an empty list. Each ID occurs once. */
struct warning_list {
    size_t count;
    struct warning items[WARNINGS_MAX];
};

/* Add a copy, or count it if its ID is known. A full list prefers warnings to notes. */
void warning_list_add(struct warning_list *list, const struct warning *warning);
void warning_list_merge(struct warning_list *sum, const struct warning_list *other);
void warning_list_remove(struct warning_list *list, const char *id);
/* Add a text about the program under test. Its ID is a hash of the text. */
void warning_list_quote(struct warning_list *list, bool is_note, const char *text);
/* Return the item with this ID, or NULL. */
const struct warning *warning_list_find(const struct warning_list *list, const char *id);
/* Return the first item that is not a note, or NULL. */
const struct warning *warning_list_first(const struct warning_list *list);
/* Return "warning" or "note". */
const char *warning_label(const struct warning *warning);

#endif

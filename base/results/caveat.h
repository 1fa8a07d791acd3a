/* base/results/caveat.h - records what one run, or many, have tolerated or could not check.
 * Owns   the records, and how they add up over seeds and shards.
 * Leaves their kinds to base/results/caveat_kind.h, and the verdict to ctl/runner/summary.h.
 * Always (CV1) a full list drops its mildest caveat, so a flood of notes cannot hide a warning. */
#ifndef BASE_RESULTS_CAVEAT_H
#define BASE_RESULTS_CAVEAT_H

#include "base/base.h"
#include "base/results/caveat_kind.h"

enum { CAVEATS_MAX = 64, CAVEAT_ID_SIZE = 48, CAVEAT_TEXT_SIZE = 400 };

struct caveat {
    enum caveat_kind kind;
    enum consequence consequence; /* that of its row, unless the row's traits make it a note */
    bool is_quoted;               /* by caveat_quote(), so it comes from some of the runs */
    char id[CAVEAT_ID_SIZE];      /* the same in every run, such as "no-effect/4" for line 4 */
    char text[CAVEAT_TEXT_SIZE];  /* one line, from the run with the first seed */
    uint64_t runs, first_seed;    /* both are 0 if it concerns a whole test instead of a run */
};
/* A zeroed struct is an empty list. Each ID occurs once. */
struct caveat_list {
    size_t count;
    struct caveat items[CAVEATS_MAX];
};

/* Return a caveat about a whole test. `key` tells it from others of its kind, and ends its ID.
 * Both texts may be NULL, for the ID and the text of the kind's row. */
struct caveat caveat_make(enum caveat_kind kind, const char *key, const char *text);
/* Return the kind of an ID such as "no-effect/4", or CAVEAT_KIND_COUNT. */
enum caveat_kind caveat_kind_of(const char *id);
/* Return the label for people, such as "warning", or NULL if only JSON lists the caveat. */
const char *caveat_label(const struct caveat *caveat);

/* Record a fact in the list of one run, unless its ID is known. See caveat_make(). */
void caveat_add(struct caveat_list *list, enum caveat_kind kind, const char *key, const char *text);
/* The same, with a formatted text. */
void caveat_add_formatted(struct caveat_list *list, enum caveat_kind kind, const char *key,
                          const char *format, ...) __attribute__((format(printf, 4, 5)));
/* Record a text about the program under test. Its key is a hash of the text. */
void caveat_quote(struct caveat_list *list, enum caveat_kind kind, const char *text);

/* Add a copy, or count it if its ID is known. */
void caveat_list_add(struct caveat_list *list, const struct caveat *caveat);
void caveat_list_merge(struct caveat_list *sum, const struct caveat_list *other);
/* Remove the caveats of this kind that concern a whole test. */
void caveat_list_retract(struct caveat_list *list, enum caveat_kind kind);
bool caveat_list_has_id(const struct caveat_list *list, const char *id);
/* Return the first caveat of this kind, or NULL. */
const struct caveat *caveat_list_find(const struct caveat_list *list, enum caveat_kind kind);
/* Return the first caveat with this trait, or NULL. */
const struct caveat *caveat_list_with(const struct caveat_list *list, enum caveat_trait trait);
/* Return the caveat with the worst consequence and then the earliest row, or NULL if all are
 * notes. */
const struct caveat *caveat_list_worst(const struct caveat_list *list);

#endif

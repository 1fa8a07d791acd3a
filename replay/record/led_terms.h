/* replay/record/led_terms.h - the terms that have had a leader, and the color of each term.
 * Owns   a set of terms. It only grows. Until it is frozen, it does not depend on the order of its
 *        additions, so pages, events and recordings of one cluster lead to the same colors.
 * Leaves the colors themselves to viz/paint/palette.h. */
#ifndef REPLAY_RECORD_LED_TERMS_H
#define REPLAY_RECORD_LED_TERMS_H

#include "base/events/trace_event.h"
#include "shm/status_page.h"

enum { TERM_COLORS = 6 };
enum { LED_TERMS_MAX = 4096 }; /* all later terms are assumed to have had a leader */

struct led_terms {
    uint64_t bits[LED_TERMS_MAX / 64];
    uint64_t late[LED_TERMS_MAX / 64]; /* terms that were added after a later one was frozen */
    uint64_t newest, frozen;           /* the highest term in `bits`, now and at the last freeze */
};

void led_terms_add(struct led_terms *terms, uint64_t term);
/* Add the term of a leader, and the terms of log entries, because only leaders create entries. */
void led_terms_add_page(struct led_terms *terms, const struct status_page *page);
void led_terms_add_event(struct led_terms *terms, const struct trace_event *event);
/* Keep the colors of the terms in the set, even if an older term is added later. */
void led_terms_freeze(struct led_terms *terms);
bool led_terms_has(const struct led_terms *terms, uint64_t term);
/* Return the color of a term, from 0 to TERM_COLORS - 1. Each leader takes the next color. A term
 * without a leader has the color of the next leader. */
unsigned led_terms_color(const struct led_terms *terms, uint64_t term);

#endif

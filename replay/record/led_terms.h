/* replay/record/led_terms.h - the terms that have had a leader, and the color of each term. Each
 * leader takes the next color, so terms without a leader use up none.
 * Owns   the set of these terms, which only grows. The order in which terms are added does not
 *        matter, so a cluster and its recording get the same colors. The exception is a live
 *        dashboard, which freezes the colors that it has already shown.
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

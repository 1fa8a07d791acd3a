/* replay/record/led_terms.c - a bit for each term; a term's color is the number of bits below
 * it. */
#include "replay/record/led_terms.h"

static bool has_term(const uint64_t *bits, uint64_t term)
{
    return term < LED_TERMS_MAX && (bits[term / 64] >> term % 64 & 1) != 0;
}

void led_terms_add(struct led_terms *terms, uint64_t term)
{
    if (term == 0 || term >= LED_TERMS_MAX || has_term(terms->bits, term)) return;
    uint64_t *bits = term < terms->frozen ? terms->late : terms->bits;
    bits[term / 64] |= UINT64_C(1) << term % 64;
    terms->newest = MAX_OF(terms->newest, term);
}

void led_terms_freeze(struct led_terms *terms)
{
    terms->frozen = terms->newest;
}

void led_terms_add_page(struct led_terms *terms, const struct status_page *page)
{
    if (page->role == LEADER) led_terms_add(terms, page->term);
    led_terms_add(terms, page->base_term);
    for (uint64_t i = 0; i < MIN_OF(page->term_run_count, TERM_RUNS_MAX); i++)
        led_terms_add(terms, page->term_runs[i].term);
}

void led_terms_add_event(struct led_terms *terms, const struct trace_event *event)
{
    switch (event->kind) {
    case TRACE_BECAME_LEADER: led_terms_add(terms, event->term); break;
    case TRACE_STARTED: led_terms_add(terms, event->last_term); break;
    case TRACE_LOADED:
    case TRACE_APPENDED: led_terms_add(terms, event->entry_term); break;
    case TRACE_SNAPSHOT_INSTALLED: led_terms_add(terms, event->snapshot_term); break;
    default: break;
    }
}

bool led_terms_has(const struct led_terms *terms, uint64_t term)
{
    return term >= LED_TERMS_MAX || has_term(terms->bits, term) || has_term(terms->late, term);
}

unsigned led_terms_color(const struct led_terms *terms, uint64_t term)
{
    uint64_t known = MIN_OF(term, LED_TERMS_MAX), rank = term - known;
    for (uint64_t first = 0; first < known; first += 64) {
        uint64_t mask = known - first >= 64 ? UINT64_MAX : (UINT64_C(1) << (known - first)) - 1;
        rank += (uint64_t)__builtin_popcountll(terms->bits[first / 64] & mask);
    }
    /* the leaders before and after a late term have the colors rank - 1 and rank */
    if (has_term(terms->late, term)) rank += 2 + term % 2;
    return (unsigned)(rank % TERM_COLORS);
}

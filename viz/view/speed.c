/* viz/view/speed.c - chooses speeds from the sequence 1, 2, 5, 10 ... */
#include "viz/view/speed.h"

/* Election timeouts of this length are easy to follow. The `watch` preset also uses them. */
#define TIMEOUT_NS (3 * NS_PER_S / 2)

uint64_t speed_next(uint64_t rate_ppm, bool faster)
{
    static const uint64_t steps[] = { 1, 2, 5 };
    uint64_t below = 1000, above = CLOCK_RATE_MAX;
    for (uint64_t decade = 1000; decade <= CLOCK_RATE_MAX; decade *= 10)
        for (size_t i = 0; i < COUNT(steps); i++) {
            uint64_t rate = MIN_OF(decade * steps[i], CLOCK_RATE_MAX);
            if (rate < rate_ppm) below = MAX_OF(below, rate);
            if (rate > rate_ppm) above = MIN_OF(above, rate);
        }
    return faster ? above : below;
}

uint64_t speed_of_playback(const struct recording *recording)
{
    uint64_t timeout_ns = recording_get_header(recording)->settings.election_min_ns;
    uint64_t rate_ppm = timeout_ns == 0 ? PPM : MIN_OF(timeout_ns, TIMEOUT_NS) * PPM / TIMEOUT_NS;
    return speed_next(rate_ppm + 1, false);
}

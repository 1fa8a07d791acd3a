/* shm/control_page.h - how the supervisor controls one peer: slow and failing disk, clock skew,
 * crash points, and manual delivery of messages. The peer reads the page in each turn. */
#ifndef SHM_CONTROL_PAGE_H
#define SHM_CONTROL_PAGE_H

#include "base/base.h"
#include "base/raft/crash_point.h"
#include "shm/clock.h"

/* The actions that a user can apply to a held message. */
enum manual_action : uint64_t {
    MANUAL_DELIVER = 1,
    MANUAL_DROP = 2,
    MANUAL_DUP = 3,
    MANUAL_CORRUPT = 4,
    MANUAL_HOLD = 5 /* hold the message until the next command */
};
struct manual_command {
    enum manual_action action;
    /* sender and sequence number of the message; if duplicated, selects the first copy */
    uint64_t from, sequence;
};
#define MANUAL_COMMANDS 16u

struct control_page {
    uint64_t slow_disk_ns; /* delay added to each disk write, in real time */
    uint64_t fail_disk;    /* errno to inject into every disk write, or 0 for none */
    uint64_t skew_ppm;     /* rate of the peer's clock relative to the cluster clock */
    /* the cluster time at which that rate was set, and the time on the peer's clock then */
    uint64_t skew_since_ns, skew_base_ns;
    /* the point at which the peer kills itself with SIGKILL (enum crash_point) */
    uint64_t crash_point;
    uint64_t unpowered_incarnation; /* the last one that a power cut has hit, or 0 */
    uint64_t hold; /* release the messages of earlier periods (struct hold_rules) */
    /* number of commands so far; the newest is manual[(manual_count - 1) % MANUAL_COMMANDS] */
    uint64_t manual_count;
    struct manual_command manual[MANUAL_COMMANDS];
};
#define CONTROL_PAGE_WORDS (sizeof(struct control_page) / sizeof(uint64_t))

/* Return the clock that converts cluster time to the peer's own time. The supervisor keeps it,
 * because a paused or blocked peer does not see when the rate changes. */
static inline struct clock_state control_page_clock(const struct control_page *page)
{
    return (struct clock_state){ .base_ns = page->skew_base_ns,
                                 .real_ns = page->skew_since_ns,
                                 .rate_ppm = page->skew_ppm == 0 ? PPM : page->skew_ppm };
}

#endif

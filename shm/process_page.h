/* shm/process_page.h - what the supervisor knows about the process of one peer. */
#ifndef SHM_PROCESS_PAGE_H
#define SHM_PROCESS_PAGE_H

#include "base/base.h"

#define DEATH_TEXT 256
struct process_page {
    uint64_t pid;         /* process ID, or 0 if the peer is not running */
    uint64_t alive;       /* 1 if the process exists, otherwise 0 */
    uint64_t paused;      /* 1 if the process is paused, otherwise 0 */
    uint64_t is_damaged;  /* 1 if the process has exited with PEER_EXIT_DAMAGED */
    uint64_t has_crashed; /* 1 if it has ended in any other way than that or SIGKILL */
    uint64_t starts;      /* how many times the peer has been started */
    /* why the peer died, null-terminated; "" if it is running or was killed on purpose */
    char death_reason[DEATH_TEXT];
};
#define PROCESS_PAGE_WORDS (sizeof(struct process_page) / sizeof(uint64_t))
static_assert(sizeof(struct process_page) % sizeof(uint64_t) == 0,
              "a latch copies whole 64-bit words");

#endif

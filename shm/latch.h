/* shm/latch.h - a page of words that one process publishes and any process can read at any time.
 *
 * A peer publishes its status for the dashboard, and can be killed or paused at any instruction.
 * With a lock, it could then block its readers forever. A seqlock has the same problem, because its
 * readers retry for as long as a write is in progress. So a latch has two copies of the page. While
 * readers use version 6 in copy 0, the writer fills copy 1, and then stores the number 7. A reader
 * copies the page, and tries again if the number has changed meanwhile. If the writer dies halfway,
 * version 6 stays valid.
 *
 * Owns   two copies of the page and a version number: version n is in copy n & 1. There are no
 *        system calls, locks or fences.
 * Leaves the contents to the modules that use it: status pages, the cluster clock, link rules and
 *        control pages.
 * Always (L1) each latch has one writer
 *        (L2) the copy of the current version is always complete. If the writer is killed at any
 *             instruction, the page remains readable, unlike with a plain seqlock
 *        -    readers do not write. */
#ifndef SHM_LATCH_H
#define SHM_LATCH_H

#include "base/base.h"
#include <stdatomic.h>

struct latch {
    _Atomic uint64_t version; /* number of completed writes; the current copy is version & 1 */
    uint64_t unused;
    _Atomic uint64_t copy[]; /* two copies of the page, each `words` words long */
};

/* Return the size of a latch for a page of `words` words. A new latch must be all zero. */
size_t latch_bytes(size_t words);
/* Publish a page. Only the writer may call this. Wait-free. */
void latch_write(struct latch *latch, const void *from, size_t words);
/* Return the number of completed writes. If it has not changed, neither has the page. */
uint64_t latch_version(const struct latch *latch);
/* Copy the current page to `to`. Return false if all 8 attempts raced with the writer; `to` is then
 * undefined. */
bool latch_read(const struct latch *latch, void *to, size_t words, uint64_t *version);

#endif

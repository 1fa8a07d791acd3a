/* node/storage/page_sums.h - a checksum in memory for each page of a file that never changes. With
 * them, any part of the file can be verified at the moment of its use. They take 0.4% of its size.
 * Always (PG1) the checksums of the pages and the checksum of the whole file are computed in one
 *              pass over the same bytes. So if the file's checksum is right, those of the pages can
 *              be trusted. */
#ifndef NODE_STORAGE_PAGE_SUMS_H
#define NODE_STORAGE_PAGE_SUMS_H

#include "node/storage/data_file.h"

#define SUM_PAGE_BYTES 4096u /* the size of LMDB's pages is a multiple of this */

struct page_sums {
    uint64_t bytes; /* size of the covered part, which is at the start of the file */
    uint64_t whole; /* XXH3 of that part */
    struct page_sum {
        uint64_t page, head;
    } *pages;
};

/* Read a file, and replace `sums`, which can be zeroed. `bytes` is a multiple of SUM_PAGE_BYTES.
 * `progress` can be NULL. Return 0 or an errno value, as data_file_read() does. */
int page_sums_compute(struct page_sums *sums, const struct data_file *file, uint64_t bytes,
                      const struct read_progress *progress);
void page_sums_free(struct page_sums *sums);
/* Return true if `bytes` are what the file had at `position`. The range consists of whole pages. */
bool page_sums_match(const struct page_sums *sums, const uint8_t *bytes, uint64_t length,
                     uint64_t position);
/* Like page_sums_match(), but check only the first 16 bytes of each page, which is much faster. */
bool page_sums_match_heads(const struct page_sums *sums, const uint8_t *bytes, uint64_t length,
                           uint64_t position);

#endif

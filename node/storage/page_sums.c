/* node/storage/page_sums.c - computes and compares the checksums of pages. */
#include "node/storage/page_sums.h"

#include <stdlib.h>
#define XXH_INLINE_ALL
#include <xxhash.h>

enum { HEAD_BYTES = 16 };

int page_sums_compute(struct page_sums *sums, const struct data_file *file, uint64_t bytes,
                      const struct read_progress *progress)
{
    uint8_t part[16 * SUM_PAGE_BYTES]; /* a copy cannot change between the two hashes (PG1) */
    XXH3_state_t whole;
    CHECK(bytes % SUM_PAGE_BYTES == 0);
    XXH3_64bits_reset(&whole);
    sums->bytes = bytes;
    sums->pages = xreallocarray(sums->pages, bytes / SUM_PAGE_BYTES + 1, sizeof(*sums->pages));

    for (uint64_t position = 0; position < bytes; position += sizeof(part)) {
        size_t length = MIN_OF(bytes - position, sizeof(part));
        int error = data_file_read(file, part, length, position);
        if (error != 0) return error;

        XXH3_64bits_update(&whole, part, length);
        for (size_t at = 0; at < length; at += SUM_PAGE_BYTES)
            sums->pages[(position + at) / SUM_PAGE_BYTES] =
                (struct page_sum){ XXH3_64bits(part + at, SUM_PAGE_BYTES),
                                   XXH3_64bits(part + at, HEAD_BYTES) };
        read_progress_add(progress, length);
    }
    sums->whole = XXH3_64bits_digest(&whole);
    return 0;
}

void page_sums_free(struct page_sums *sums)
{
    free(sums->pages);
    *sums = (struct page_sums){ 0 };
}

bool page_sums_match(const struct page_sums *sums, const uint8_t *bytes, uint64_t length,
                     uint64_t position)
{
    CHECK((position | length) % SUM_PAGE_BYTES == 0);
    CHECK(position + length <= sums->bytes);
    for (uint64_t at = 0; at < length; at += SUM_PAGE_BYTES) {
        uint64_t sum = XXH3_64bits(bytes + at, SUM_PAGE_BYTES);
        if (sum != sums->pages[(position + at) / SUM_PAGE_BYTES].page) return false;
    }
    return true;
}

bool page_sums_match_heads(const struct page_sums *sums, const uint8_t *bytes, uint64_t length,
                           uint64_t position)
{
    const struct page_sum *expected = &sums->pages[position / SUM_PAGE_BYTES];
    CHECK(position + length <= sums->bytes);
    for (uint64_t at = 0; at < length; at += SUM_PAGE_BYTES, expected++)
        if (XXH3_64bits(bytes + at, HEAD_BYTES) != expected->head) return false;
    return true;
}

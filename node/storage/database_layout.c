/* node/storage/database_layout.c - walks both trees of an LMDB file: free pages and records. */
#include "node/storage/database_layout.h"

#include "node/storage/fault_guard.h"
#include "node/storage/page_sums.h"
#include "node/storage/snapshots.h"

#include <lmdb.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>

/* ---- the format: MDB_page, MDB_node, MDB_db and MDB_meta in LMDB's source ---- */

/* Previews of LMDB 1.0 are numbered from 0.9.90, and already have its larger page header. */
#define IS_KNOWN_VERSION(major, minor, patch) ((major) == 0 && (minor) == 9 && (patch) < 90)
#define VERSION_ADVICE "Ringside checks snapshots in the file format of LMDB 0.9; install that"
static_assert(IS_KNOWN_VERSION(MDB_VERSION_MAJOR, MDB_VERSION_MINOR, MDB_VERSION_PATCH),
              "unknown version of LMDB: " VERSION_ADVICE);

enum { PAGE_BRANCH = 1, PAGE_LEAF = 2, PAGE_OVERFLOW = 4, NODE_OVERFLOW = 1 };

struct page { /* followed by the 16-bit offsets of its nodes, by a large value, or by struct meta */
    size_t number;
    uint16_t unused, flags;
    union {
        struct {
            uint16_t lower, upper; /* the free space between the offsets and the nodes */
        };
        uint32_t overflow_pages;
    };
};
struct node {       /* followed by the key, and in a leaf by the value or the number of its page */
    uint32_t value; /* in a leaf, the value's size; in a branch, the child's number */
    uint16_t flags, key_bytes;
};
struct tree {
    uint32_t page_bytes; /* set only in the tree of free pages */
    uint16_t flags, depth;
    struct tree_counts {
        size_t branch_pages, leaf_pages, overflow_pages, entries;
    } counts;
    size_t root;
};
struct meta {
    uint32_t magic, version;
    size_t address, map_bytes;
    struct tree free, records;
    size_t last_page, transaction;
};

err_t database_layout_check_library(void)
{
    int major = 0, minor = 0, patch = 0;
    mdb_version(&major, &minor, &patch);
    if (IS_KNOWN_VERSION(major, minor, patch)) return ERR_OK;

    return err_set(ERR_SYSTEM, "unknown LMDB %d.%d.%d: " VERSION_ADVICE, major, minor, patch);
}

/* ---- the walk ---- */

struct walk {
    const uint8_t *map;
    size_t bytes, page_bytes, pages;
    bool *is_claimed; /* by page number */
    const struct meta *meta;
    const struct tree *tree;
    struct tree_counts counts; /* of the part of `tree` that has been visited */
    size_t freed_by;           /* the key of the previous list of free pages */
};

/* End the walk with EDAMAGED unless the condition is true. */
static void require(bool condition)
{
    if (!condition) fault_guard_fail();
}

static size_t word_at(const uint8_t *bytes, size_t index)
{
    size_t word;
    memcpy(&word, bytes + index * sizeof(word), sizeof(word));
    return word;
}

static const struct page *claim(struct walk *walk, size_t number)
{
    require(number < walk->pages && !walk->is_claimed[number]);
    walk->is_claimed[number] = true;
    return (const void *)(walk->map + number * walk->page_bytes);
}

/* Return the value that begins in page `number`. */
static const uint8_t *visit_overflow(struct walk *walk, size_t number, size_t value_bytes)
{
    const struct page *page = claim(walk, number);
    require(page->number == number && page->flags == PAGE_OVERFLOW);
    require(sizeof(*page) + value_bytes <= page->overflow_pages * walk->page_bytes);

    for (size_t i = 1; i < page->overflow_pages; i++) claim(walk, number + i);
    walk->counts.overflow_pages += page->overflow_pages;
    return (const uint8_t *)(page + 1);
}

static void visit_entry(struct walk *walk, const struct node *node, const uint8_t *key)
{
    const uint8_t *value = key + node->key_bytes;
    if (node->flags == NODE_OVERFLOW) value = visit_overflow(walk, word_at(value, 0), node->value);
    walk->counts.entries++;
    if (walk->tree != &walk->meta->free) return;

    /* the key is a transaction, and the value is a count followed by page numbers */
    require(node->key_bytes == sizeof(size_t) && node->value >= sizeof(size_t));
    size_t freed_by = word_at(key, 0), count = word_at(value, 0);
    require(freed_by > walk->freed_by && freed_by <= walk->meta->transaction);
    require(count < node->value / sizeof(size_t));

    walk->freed_by = freed_by;
    for (size_t i = 1; i <= count; i++) claim(walk, word_at(value, i));
}

static void visit_page(struct walk *walk, size_t number, uint32_t depth)
{
    const struct page *page = claim(walk, number);
    bool is_leaf = depth == walk->tree->depth;
    require(page->number == number && page->flags == (is_leaf ? PAGE_LEAF : PAGE_BRANCH));
    require(page->lower > sizeof(*page) && page->lower % 2 == 0);
    require(page->lower <= page->upper && page->upper <= walk->page_bytes);
    walk->counts.leaf_pages += is_leaf;
    walk->counts.branch_pages += !is_leaf;

    const uint16_t *offsets = (const uint16_t *)(page + 1);
    size_t used_bytes = 0;
    for (size_t i = 0; i < (page->lower - sizeof(*page)) / sizeof(*offsets); i++) {
        struct node node;
        size_t at = offsets[i];
        require(at >= page->upper && at + sizeof(node) <= walk->page_bytes);
        memcpy(&node, (const uint8_t *)page + at, sizeof(node));
        require(node.flags == 0 || (is_leaf && node.flags == NODE_OVERFLOW));

        size_t bytes = sizeof(node) + node.key_bytes;
        if (is_leaf) bytes += node.flags == NODE_OVERFLOW ? sizeof(size_t) : node.value;
        require(at + bytes <= walk->page_bytes);
        used_bytes += bytes + bytes % 2;

        if (is_leaf) visit_entry(walk, &node, (const uint8_t *)page + at + sizeof(node));
        else visit_page(walk, node.value, depth + 1);
    }
    require(page->upper + used_bytes == walk->page_bytes);
}

static void visit_tree(struct walk *walk, const struct tree *tree, uint16_t flags)
{
    require(tree->flags == flags && tree->depth <= DATABASE_DEPTH_MAX);
    walk->tree = tree;
    walk->counts = (struct tree_counts){ 0 };

    if (tree->depth > 0) visit_page(walk, tree->root, 1);
    else require(tree->root == SIZE_MAX);
    require(memcmp(&walk->counts, &tree->counts, sizeof(tree->counts)) == 0);
}

static int visit_file(void *context)
{
    struct walk *walk = context;
    const struct meta *metas[DATABASE_META_PAGES];
    const struct meta *first = (const void *)(walk->map + sizeof(struct page));
    walk->page_bytes = first->free.page_bytes;
    require(walk->page_bytes > 0 && walk->page_bytes % SUM_PAGE_BYTES == 0);
    walk->pages = walk->bytes / MAX_OF(walk->page_bytes, 1);
    walk->is_claimed = xcalloc(walk->pages + 1, sizeof(bool));

    /* transactions write the two meta pages in turns */
    for (size_t i = 0; i < COUNT(metas); i++) metas[i] = (const void *)(claim(walk, i) + 1);
    size_t newer = metas[1]->transaction > metas[0]->transaction;
    const struct meta *meta = walk->meta = metas[newer];
    require(meta->transaction % 2 == newer && meta->transaction - metas[!newer]->transaction <= 1);
    require(meta->free.page_bytes == walk->page_bytes && meta->last_page + 1 == walk->pages);

    visit_tree(walk, &meta->free, MDB_INTEGERKEY | (meta->free.flags & MDB_NOSUBDIR));
    visit_tree(walk, &meta->records, 0);
    require(memchr(walk->is_claimed, false, walk->pages) == NULL);
    return 0;
}

int database_layout_check(int fd, uint64_t bytes)
{
    void *map = mmap(NULL, bytes, PROT_READ, MAP_SHARED, fd, 0);
    if (map == MAP_FAILED) return errno;

    struct walk walk = { .map = map, .bytes = bytes };
    int error = fault_guard_run(visit_file, &walk, EDAMAGED);
    free(walk.is_claimed);
    munmap(map, bytes);
    return error;
}

/* cluster/sim/checks/log_tree.c - keeps one branch for each term. */
#include "cluster/sim/checks/log_tree.h"

#include "base/base.h"
#include "base/hash_table.h"

struct branch {
    int64_t term;
    int64_t lowest;      /* the lowest index that was seen with this term */
    int64_t term_before; /* if this is known, the term begins at `lowest` */
    UT_hash_handle hh;
};

static struct branch *find_branch(const struct log_tree *tree, int64_t term)
{
    struct branch *branch;
    HASH_FIND(hh, tree->branches, &term, sizeof(term), branch);
    return branch;
}

void log_tree_free(struct log_tree *tree)
{
    HASH_FREE(tree->branches);
}

bool log_tree_add(struct log_tree *tree, struct log_place entry, int64_t term_before)
{
    CHECK(entry.term > 0);
    if (tree->branches == NULL || entry.index < tree->first_index) tree->first_index = entry.index;

    struct branch *branch = find_branch(tree, entry.term);
    if (branch == NULL) {
        branch = xmalloc(sizeof(*branch));
        *branch = (struct branch){ .term = entry.term,
                                   .lowest = entry.index,
                                   .term_before = TERM_UNKNOWN };
        HASH_ADD(hh, tree->branches, term, sizeof(branch->term), branch);
    }

    bool begins_term = term_before != TERM_UNKNOWN && term_before != entry.term;
    int64_t lowest = entry.index - (term_before == entry.term);
    if (branch->term_before != TERM_UNKNOWN)
        return begins_term ? lowest == branch->lowest && term_before == branch->term_before
                           : lowest >= branch->lowest;
    if (begins_term && (term_before > entry.term || lowest > branch->lowest)) return false;

    branch->lowest = MIN_OF(branch->lowest, lowest);
    if (begins_term) branch->term_before = term_before;
    return true;
}

struct log_place log_tree_previous_term(const struct log_tree *tree, int64_t term)
{
    const struct branch *branch = find_branch(tree, term);
    if (branch == NULL) return (struct log_place){ INT64_MAX, TERM_UNKNOWN };

    CHECK(branch->term_before < branch->term);
    return (struct log_place){ branch->lowest - 1, branch->term_before };
}

int64_t log_tree_term_at(const struct log_tree *tree, struct log_place end, int64_t index)
{
    if (index > end.index) return 0;

    while (end.term > 0 && index < end.index) {
        struct log_place previous = log_tree_previous_term(tree, end.term);
        if (index > previous.index) break;
        end = previous;
    }
    return end.term;
}

struct log_place log_tree_shared(const struct log_tree *tree, struct log_place a,
                                 struct log_place b)
{
    while (a.term > 0 && b.term > 0) {
        if (a.term == b.term) return (struct log_place){ MIN_OF(a.index, b.index), a.term };

        struct log_place *newer = a.term > b.term ? &a : &b;
        *newer = log_tree_previous_term(tree, newer->term);
    }
    return (struct log_place){ 0 };
}

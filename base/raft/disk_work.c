/* base/raft/disk_work.c - the words for each kind of work. */
#include "base/raft/disk_work.h"

#define DISK_WORK_ROW(name, plural, word) { plural, word },
static const struct {
    const char *plural, *word;
} rows[WORK_COUNT] = { { "", "" }, DISK_WORK_LIST(DISK_WORK_ROW) };

const char *disk_work_plural(unsigned work)
{
    return rows[work < WORK_COUNT ? work : WORK_ANY].plural;
}

const char *disk_work_word(unsigned work)
{
    return rows[work < WORK_COUNT ? work : WORK_ANY].word;
}

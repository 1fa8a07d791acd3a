/* base/results/disk_gap.c - the table of reasons why a disk fault cannot be injected. */
#include "base/results/disk_gap.h"

#define DISK_GAP_ROW(name, number, ...) [number] = { __VA_ARGS__ },
const struct disk_gap_row disk_gap_rows[GAP_NONE] = { DISK_GAP_LIST(DISK_GAP_ROW) };

void disk_gap_add_caveats(unsigned gaps, struct caveat_list *list)
{
    for (unsigned gap = 0; gap < GAP_NONE; gap++) {
        const struct disk_gap_row *row = &disk_gap_rows[gap];
        if (gaps >> gap & 1)
            caveat_add_formatted(list, row->caveat, row->key, "not checked: %s", row->text);
    }
}

void disk_gap_add_idle_faults(unsigned gaps, bool has_power_cut, struct caveat_list *list)
{
    /* the wider gaps have caveats of their own, and explain these two */
    if (gaps & (1u << GAP_FORBIDDEN | 1u << GAP_UNKNOWN_CALL)) return;

    if (gaps >> GAP_NO_SYNC & 1)
        caveat_add(list, CAVEAT_NO_EFFECT, "slow-disk",
                   "slow-disk had no effect: no node synced a file while its disk was slow");
    if (has_power_cut && (gaps >> GAP_EXEMPT & 1))
        caveat_add(list, CAVEAT_NO_EFFECT, "power-cut",
                   "power-cut spared unsynced data, because a node also writes that file with "
                   "O_SYNC or O_DSYNC; write it in one way only, or use `kill`");
}

/* base/results/disk_gap.c - the table of reasons why a disk fault cannot be injected. */
#include "base/results/disk_gap.h"

#define DISK_GAP_ROW(name, number, ...) [number] = { __VA_ARGS__ },
const struct disk_gap_row disk_gap_rows[GAP_NONE] = { DISK_GAP_LIST(DISK_GAP_ROW) };

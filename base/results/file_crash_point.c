/* base/results/file_crash_point.c - compares and describes crash points. */
#include "base/results/file_crash_point.h"

#include <string.h>

static int compare(const struct file_crash_point *a, const struct file_crash_point *b)
{
    int order = strcmp(a->after, b->after);
    return order != 0 ? order : strcmp(a->before, b->before);
}

bool file_crash_point_equals(const struct file_crash_point *a, const struct file_crash_point *b)
{
    return compare(a, b) == 0;
}

void file_crash_point_describe(struct out *out, const struct file_crash_point *point)
{
    out_add(out, "after `%s` and before `%s`", point->after, point->before);
}

void crash_describe(struct out *out, const struct crash *crash)
{
    static const char *const verbs[] = { [CRASH_KILL] = "was killed",
                                         [CRASH_POWER_CUT] = "lost power",
                                         [CRASH_DISK_ERROR] = "got a disk error" };
    out_add(out, "peer %u %s %s", crash->peer, verbs[crash->kind],
            crash->is_in_start ? "during its start, " : "");
    file_crash_point_describe(out, &crash->point);
}

static void insert(struct crash_list *list, const struct crash *crash)
{
    size_t at = 0;
    while (at < list->count && compare(&list->items[at].point, &crash->point) < 0) at++;
    bool is_known =
        at < list->count && file_crash_point_equals(&list->items[at].point, &crash->point);
    if (is_known || at == CRASHES_MAX) return;

    list->count += list->count < CRASHES_MAX;
    memmove(&list->items[at + 1], &list->items[at], (list->count - 1 - at) * sizeof(*crash));
    list->items[at] = *crash;
}

void crash_list_merge(struct crash_list *sum, const struct crash_list *part)
{
    for (size_t i = 0; i < part->count; i++) insert(sum, &part->items[i]);
}

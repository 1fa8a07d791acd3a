/* base/process/cpu_count.c - reads the affinity mask, and the quota of the control group. */
#include "base/process/cpu_count.h"

#include "base/base.h"

#include <sched.h>
#include <stdio.h>
#include <unistd.h>

uint32_t cpu_count(const char *quota_path)
{
    cpu_set_t allowed;
    bool has_mask = sched_getaffinity(0, sizeof(allowed), &allowed) == 0;
    long cpus = has_mask ? CPU_COUNT(&allowed) : sysconf(_SC_NPROCESSORS_ONLN);

    FILE *file = fopen(quota_path, "re");
    if (file != NULL) {
        long quota_us, period_us; /* without a limit, the quota is "max" */
        if (fscanf(file, "%15ld %15ld", &quota_us, &period_us) == 2 && period_us > 0)
            cpus = MIN_OF(cpus, (quota_us + period_us - 1) / period_us);
        fclose(file);
    }
    return (uint32_t)MAX_OF(cpus, 1);
}

/* base/process/cpu_count.h - how many processes can run at once. */
#ifndef BASE_PROCESS_CPU_COUNT_H
#define BASE_PROCESS_CPU_COUNT_H

#include <stdint.h>

/* In a container, this file has the quota that an option such as `--cpus 2` sets. */
#define CPU_QUOTA_PATH "/sys/fs/cgroup/cpu.max"

/* Return the number of CPUs that this process may use, which is at least 1. The file `quota_path`
 * limits it, if it exists. */
uint32_t cpu_count(const char *quota_path);

#endif

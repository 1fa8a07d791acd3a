/* ctl/options/range_options.h - the options with which `sim` and `run` select a range of seeds. */
#ifndef CTL_OPTIONS_RANGE_OPTIONS_H
#define CTL_OPTIONS_RANGE_OPTIONS_H

#include "ctl/runner/sim_run.h"

/* Return --seeds, --show, --shard and --json. Call range_options_check after parsing. */
struct option_rows range_option_rows(struct sim_options *options);
/* Set the shard. Return ERR_INPUT if the options do not suit so many plans, or --seed. */
err_t range_options_check(struct sim_options *options, size_t plans, bool has_seed);
/* Print the plans of the range for --show, and return an exit code. */
int range_options_show(const struct sim_range *range);

#endif

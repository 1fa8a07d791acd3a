/* ctl/subcommands.h - the table of subcommands.
 * Owns   the name, the arguments and the one-line help of each subcommand.
 * Leaves options and behavior to one file for each subcommand, and their errors to
 *        ctl/options/usage.h. */
#ifndef CTL_SUBCOMMANDS_H
#define CTL_SUBCOMMANDS_H

#include "ctl/options/usage.h"

#include <stddef.h>

/* Help text footer shared by all subcommands that run plans. */
#define EXIT_CODES_HELP                                                                            \
    "\n\nExit codes: 0 success, 1 bad input or no verdict, 2 an expectation was not met or a "     \
    "line had no effect, 3 "                                                                       \
    "safety was violated or a history is not linearizable."

struct subcommand {
    const char *name, *arguments, *help;
    int (*run)(int argc, char **argv); /* argv[0] is the subcommand's name; returns an exit code */
    const struct syntax *syntax;       /* its options and its help (ctl/options/options.h) */
    const char *heading;               /* of the group that this row begins in the help, or NULL */
};
extern const struct subcommand subcommands[];
extern const size_t subcommand_count;
/* Return NULL if there is no such subcommand. */
const struct subcommand *subcommand_find(const char *name);

int up_main(int argc, char **argv);         /* ctl/up.c */
int watch_main(int argc, char **argv);      /* ctl/watch.c */
int play_main(int argc, char **argv);       /* ctl/play.c */
int learn_main(int argc, char **argv);      /* ctl/learn.c */
int down_main(int argc, char **argv);       /* ctl/cluster_commands.c */
int status_main(int argc, char **argv);     /* ctl/cluster_commands.c */
int do_main(int argc, char **argv);         /* ctl/cluster_commands.c */
int history_main(int argc, char **argv);    /* ctl/cluster_commands.c */
int key_main(int argc, char **argv);        /* ctl/cluster_commands.c: put, get, del, append, cas */
int run_main(int argc, char **argv);        /* ctl/run.c */
int grade_main(int argc, char **argv);      /* ctl/grade.c */
int sim_main(int argc, char **argv);        /* ctl/sim.c */
int check_main(int argc, char **argv);      /* ctl/check.c */
int bugs_main(int argc, char **argv);       /* ctl/bugs.c */
int completion_main(int argc, char **argv); /* ctl/completion.c */
int help_main(int argc, char **argv);       /* ctl/help.c */

/* Each is defined next to its function. */
extern const struct syntax up_syntax, watch_syntax, play_syntax, learn_syntax, bugs_syntax,
    status_syntax, do_syntax, put_syntax, get_syntax, del_syntax, append_syntax, cas_syntax,
    history_syntax, down_syntax, run_syntax, sim_syntax, grade_syntax, check_syntax,
    completion_syntax, help_syntax;

#endif

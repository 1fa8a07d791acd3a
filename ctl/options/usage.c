/* ctl/options/usage.c - prints a subcommand's error. */
#include "ctl/options/usage.h"

#include "base/err.h"

#include <stdio.h>

const char *subcommand_title(const char *name)
{
    static char title[64];
    if (name == NULL) return program_invocation_short_name;

    snprintf(title, sizeof(title), "ringside %s", name);
    return title;
}

int subcommand_fail(const char *name)
{
    fprintf(stderr, "%s: %s\n", subcommand_title(name), err_context());
    return EXIT_INPUT;
}

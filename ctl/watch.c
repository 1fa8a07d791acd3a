/* ctl/watch.c - `ringside watch`: open the dashboard on a running cluster. */
#include "ctl/client/control_client.h"
#include "ctl/client/dashboard.h"
#include "ctl/options/shared_options.h"
#include "ctl/subcommands.h"

static err_t check_cluster(const char *name)
{
    struct control_client client;
    err_t err = control_client_open(&client, name);
    if (err == ERR_OK) control_client_close(&client);
    return err;
}

int watch_main(int argc, char **argv)
{
    static const struct syntax syntax = {
        "[NAME]", "Open the dashboard on a running cluster.", 0, 2,
        .examples = { "ringside watch", "ringside watch main --dump cluster" }
    };
    struct dashboard_options options = dashboard_defaults("watch");
    const char *name = NULL;
    const struct option_rows display = dashboard_option_rows(&options),
                             live = dashboard_live_option_rows(&options),
                             dump = dashboard_dump_option_rows(&options);
    const struct option_row rows[] = {
        { .heading = "Cluster" },   name_option_row(NAME_HELP, &name),
        { .heading = "Dashboard" }, { .table = display.row },
        { .table = live.row },      { .heading = "Single frame" },
        { .table = dump.row },      { 0 },
    };
    int first = options_parse(&syntax, rows, argc, argv);
    if (first < 0) return EXIT_INPUT;
    err_t err = dashboard_parse_view(&options, argc - first, argv + first, &name);
    options.name = name != NULL ? name : NAME_DEFAULT;
    /* report a missing cluster before the dashboard takes over the terminal */
    if (err == ERR_OK) err = check_cluster(options.name);
    if (err != ERR_OK) return subcommand_fail("watch");
    int code = dashboard_run(&options);
    if (code == EXIT_OK && !options.dump && check_cluster(options.name) == ERR_INPUT)
        fprintf(stderr, "ringside watch: the cluster has ended\n");
    return code;
}

/* tests/harness/run_text.c - parses plans and commands, and passes them to the simulator
 * or the supervisor. */
#include "tests/harness/run_text.h"

#include "base/err.h"
#include "cluster/live/control/live_execute.h"
#include "fault/syntax/command_syntax.h"
#include "tests/harness/cmocka.h"

#include <stdio.h>
#include <string.h>

void simulate_plan(const struct runner_config *config, const char *text, struct tap *tap,
                   struct run_result *outcome)
{
    struct parse_error error;
    struct plan plan;
    if (plan_parse(text, strlen(text), &plan, &error) != ERR_OK)
        fail_msg("%s\n%s", error.text, text);
    runner_run(config, &plan, tap, outcome);
    plan_free(&plan);
}

void execute_line(struct supervisor *supervisor, const char *text)
{
    char line[4096], outcome_text[256];
    struct command command;
    struct parse_error error;
    snprintf(line, sizeof(line), "%s", text);
    if (command_parse_line(line, supervisor->cluster->peers, &command, &error) != ERR_OK)
        fail_msg("%s: %s", text, error.text);

    struct command_effect effect;
    if (live_execute(supervisor, &command, &effect) != ERR_OK)
        fail_msg("%s: %s", text, err_context());
    command_describe(&command, &effect, outcome_text, sizeof(outcome_text));
}

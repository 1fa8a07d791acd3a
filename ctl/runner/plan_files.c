/* ctl/runner/plan_files.c - loads all plans before the first one runs. */
#include "ctl/runner/plan_files.h"

#include "fault/node_restrictions.h"
#include "node/bugs/bug.h"

#include <dirent.h>
#include <fnmatch.h>
#include <stdlib.h>
#include <string.h>

/* A plan may wait for the polled status of servers, but not judge it. Elections are an exception,
 * because polls can only count too few. */
static bool suits_servers(const struct step *step)
{
    if (step->kind != STEP_EXPECT) return true;
    return step->expect == EXPECT_VALUE || step->expect == EXPECT_LINEARIZABLE ||
           step->expect == EXPECT_DEAD || step->expect == EXPECT_ELECTIONS;
}

err_t plan_check_support(const char *path, const struct plan *plan, struct coverage coverage,
                         bool is_virtual)
{
    if (!subject_has(coverage.subject, OBEYS_SETTINGS) &&
        node_restrictions_check_settings(&plan->settings, coverage.subject) != ERR_OK)
        return err_prefix(ERR_INPUT, "%s", path);

    coverage.reported |= ~STATE_DECLARATIONS; /* these members can still be reported later */
    for (size_t i = 0; i < plan->count; i++) {
        const struct step *step = &plan->steps[i];
        if (step->kind == STEP_LOG && !subject_has(coverage.subject, USES_STORE))
            return err_set(ERR_INPUT,
                           "%s:%u: `log` works only with Ringside's own Raft, because Ringside "
                           "cannot write another program's files",
                           path, step->line);
        if (!subject_has(coverage.subject, REPORTS_EACH_CHANGE) && !suits_servers(step))
            return err_set(
                ERR_INPUT,
                "%s:%u: with --server, `expect` accepts only value, linearizable, dead and "
                "elections, because the status is polled; `wait leader` works",
                path, step->line);
        if (step->command != NULL &&
            node_restrictions_check(step->command, coverage, is_virtual) != ERR_OK)
            return err_prefix(ERR_INPUT, "%s:%u: %s", path, step->line,
                              verb_rows[step->command->verb].word);
    }
    return ERR_OK;
}

static void add_path(struct plan_files *files, const char *folder, const char *name)
{
    bool needs_slash = folder[0] != '\0' && folder[strlen(folder) - 1] != '/';
    files->paths = xreallocarray(files->paths, files->count + 1, sizeof(*files->paths));
    CHECK(asprintf(&files->paths[files->count++], "%s%s%s", folder, needs_slash ? "/" : "", name) >=
          0);
}

static int is_plan_name(const struct dirent *entry)
{
    return fnmatch("*.plan", entry->d_name, FNM_PERIOD) == 0;
}

err_t plan_files_add(struct plan_files *files, char *const *arguments, size_t count)
{
    for (size_t i = 0; i < count; i++) {
        struct dirent **entries = NULL;
        bool is_stdin = strcmp(arguments[i], "-") == 0;
        int found = is_stdin ? -1 : scandir(arguments[i], &entries, is_plan_name, alphasort);
        if (found < 0) add_path(files, "", arguments[i]);

        for (int j = 0; j < found; j++) {
            add_path(files, arguments[i], entries[j]->d_name);
            free(entries[j]);
        }
        free(entries);
        if (found == 0)
            return err_set(ERR_INPUT, "%s: the folder has no plans (expected files named *.plan)",
                           arguments[i]);
    }
    return ERR_OK;
}

/* What only a server cannot do is refused when its plan starts. */
static err_t check_early(const struct plan_files *files, size_t i)
{
    struct coverage best = { MIN_OF(files->subject, SUBJECT_NODE), .reported = STATE_DECLARATIONS };
    if (plan_check_support(files->paths[i], &files->plans[i], best, files->is_virtual) == ERR_OK)
        return ERR_OK;

    best.subject = files->subject; /* the advice depends on it */
    return plan_check_support(files->paths[i], &files->plans[i], best, files->is_virtual);
}

err_t plan_files_load(struct plan_files *files, const uint64_t *seed)
{
    files->plans = xcalloc(files->count + 1, sizeof(*files->plans));
    for (size_t i = 0; i < files->count; i++) {
        struct parse_error error;
        err_t err = plan_load(files->paths[i], &files->plans[i], &error);
        if (err == ERR_OK) err = check_early(files, i);
        if (err != ERR_OK) return err;
        if (seed != NULL) files->plans[i].seed = *seed;
    }
    return ERR_OK;
}

void plan_files_free(struct plan_files *files)
{
    for (size_t i = 0; files->plans != NULL && i < files->count; i++) plan_free(&files->plans[i]);
    for (size_t i = 0; i < files->count; i++) free(files->paths[i]);
    free(files->plans);
    free(files->paths);
    *files = (struct plan_files){ 0 };
}

static bool changes_members(const struct plan *plan)
{
    for (size_t i = 0; i < plan->count; i++) {
        const struct command *command = plan->steps[i].command;
        if (command != NULL && verb_is_change(command->verb) && command->verb != VERB_TRANSFER)
            return true;
    }
    return false;
}

static void explain_harmless_bug(const char *path, const struct plan *plan, const struct bug *bug,
                                 bool is_real, struct tap *tap)
{
    const char *setting = bug_missing_setting(bug, &plan->settings.features);
    if (setting != NULL) {
        tap_comment(tap, "the bug %s cannot act without the setting `%s`", bug->name, setting);
        return;
    }
    if (bug->group == BUG_MEMBERSHIP && !changes_members(plan)) {
        tap_comment(tap, "the bug %s cannot act without a membership change", bug->name);
        return;
    }

    tap_comment(tap, "the bug %s was on, but broke no rule in this run", bug->name);
    if (is_real)
        tap_comment(tap, "%s: ringside sim --bug %s %s",
                    bug->is_sim_only ? "only sim can show this bug"
                                     : "real runs vary; sim is deterministic",
                    bug->name, path);
}

void plan_files_explain_pass(const char *path, const struct plan *plan,
                             const struct shared_options *options, bool is_real, struct tap *tap)
{
    if (options->ignored.count > 0) return; /* the run may have broken a rule */

    if (options->bug != NULL) explain_harmless_bug(path, plan, options->bug, is_real, tap);
    if (options->bug != NULL || !subject_has(options->subject.kind, OBEYS_SETTINGS)) return;

    for (size_t i = 0; i < bug_count; i++)
        if (strcmp(bugs[i].plan, basename(path)) == 0)
            tap_comment(tap, "no bug is turned on; to see this plan fail, add --bug %s",
                        bugs[i].name);
}

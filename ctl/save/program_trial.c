/* ctl/save/program_trial.c - starts `ringside sim` in a child, and compares its verdict. */
#include "ctl/save/program_trial.h"

#include "base/memory_check.h"
#include "base/process/spawn.h"
#include "base/words/violation_text.h"
#include "host/shared/node_files.h"
#include "replay/plan/plan_writer.h"

#include <fcntl.h>
#include <jansson.h>
#include <poll.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

struct trial {
    const char *options; /* shell words, such as " --node './raft.py -v'" */
    const char *directory;
    struct node_files temporary; /* also gets the logs that a failed run keeps */
    char plan_path[PATH_MAX], json_path[PATH_MAX];
};

static int run_sim(void *context)
{
    const struct trial *trial = context;
    int null = open("/dev/null", O_RDWR);
    for (int fd = STDIN_FILENO; fd <= STDERR_FILENO; fd++) dup2(null, fd);
    process_close_other_fds(NULL, 0);

    char program[PATH_MAX], *script;
    if (realpath("/proc/self/exe", program) == NULL || chdir(trial->directory) != 0)
        return EXIT_FAILURE;

    setenv("TMPDIR", trial->temporary.root, 1);
    CHECK_ALLOCATING(asprintf(&script, "exec \"$0\" sim%s --no-shrink --json \"$1\" \"$2\"",
                              trial->options) > 0);
    execl("/bin/sh", "sh", "-c", script, program, trial->json_path, trial->plan_path, NULL);
    return EXIT_FAILURE;
}

static bool write_plan(const struct trial *trial, const char *text)
{
    FILE *file = fopen(trial->plan_path, "we");
    if (file == NULL) return false;

    bool is_written = fputs(text, file) >= 0;
    return fclose(file) == 0 && is_written;
}

static void run_until(struct trial *trial, uint64_t deadline_ns)
{
    pid_t pid;
    if (process_start("ringside-trial", run_sim, trial, &pid) != ERR_OK) return;

    struct pollfd end = { .fd = process_open(pid), .events = POLLIN };
    for (uint64_t now_ns; end.revents == 0 && (now_ns = real_now_ns()) < deadline_ns;)
        poll(&end, 1, (int)((deadline_ns - now_ns) / NS_PER_MS) + 1);

    close(end.fd);
    process_kill(&pid);
}

static enum trial_outcome compare(const struct recording *recording, json_t *report)
{
    int is_complete, is_unsafe;
    const char *name, *sentence;
    json_t *failures;
    if (json_unpack(report, "{sb,so}", "complete", &is_complete, "failures", &failures) != 0)
        return TRIAL_UNFINISHED;

    bool has_failed = plan_writer_has_failed(recording);
    if (json_unpack(failures, "[{sb,ss,ss}]", "safety", &is_unsafe, "invariant", &name, "failure",
                    &sentence) != 0) {
        if (!is_complete) return TRIAL_UNFINISHED;
        return has_failed ? TRIAL_DIFFERS : TRIAL_SAME;
    }

    if (!has_failed || failure_find(name) != plan_writer_failure(recording))
        return is_unsafe ? TRIAL_UNSAFE : TRIAL_UNMET;

    /* the same story has the same sentence */
    struct violation_text recorded = violation_describe(recording_violation(recording));
    return strstr(sentence, recorded.text) != NULL ? TRIAL_SAME : TRIAL_RELATED;
}

enum trial_outcome program_trial_run(const struct recording *recording, const char *directory,
                                     const char *text, uint64_t deadline_ns)
{
    struct trial trial = { .options = recording_reproducer(recording, REPRODUCER_OPTIONS),
                           .directory = directory };
    json_t *report = NULL;
    if (node_files_open_in_memory(&trial.temporary) == ERR_OK) {
        snprintf(trial.plan_path, PATH_MAX, "%s/saved.plan", trial.temporary.root);
        snprintf(trial.json_path, PATH_MAX, "%s/report.json", trial.temporary.root);
        if (write_plan(&trial, text)) run_until(&trial, deadline_ns);
        report = json_load_file(trial.json_path, 0, NULL);
    }
    node_files_close(&trial.temporary);

    enum trial_outcome outcome = compare(recording, report);
    json_decref(report);
    return outcome;
}

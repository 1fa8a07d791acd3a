/* cluster/live/load/checker_process.c - runs the linearizability check in a child process and
 * collects its verdict. */
#include "cluster/live/load/checker_process.h"

#include "base/process/spawn.h"
#include "check/history/history_event.h"
#include "check/history/history_tail.h"
#include "check/history/verdict.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/wait.h>
#include <unistd.h>

struct job {
    int report_fd;
    struct history *history;
    const struct linearizable_limits *limits;
    bool has_old_values;
};

static void add_load_events(const struct history *history, struct wrong_answer *wrong)
{
    for (size_t i = 0; i < COUNT(wrong->violation.operations); i++) {
        uint32_t number = wrong->violation.operations[i];
        if (number < LOAD_NUMBER_MIN) continue;

        const struct operation *operation = &history->operations[number - LOAD_NUMBER_MIN];
        struct trace_event call = history_event(operation, TRACE_CALLED, number);
        call.time_ns = operation->call_ns;
        wrong->events[wrong->event_count++] = call;
        if (operation->status == HISTORY_UNKNOWN) continue;

        struct trace_event answer = history_event(operation, TRACE_ANSWERED, number);
        answer.time_ns = operation->return_ns;
        answer.other = operation->peer;
        wrong->events[wrong->event_count++] = answer;
    }
}

/* Write the checker's report, followed by a struct wrong_answer. Return the verdict, which becomes
 * the exit code. */
static int run_check(void *context)
{
    const struct job *job = context;
    process_close_other_fds(&job->report_fd, 1); /* a client may wait for its socket to close */
    FILE *file = fdopen(job->report_fd, "w");
    if (file == NULL) return LINEARIZABLE_UNDECIDED;

    struct wrong_answer wrong = { 0 };
    if (job->has_old_values) history_keep_tail(job->history, 0);
    enum linearizable_verdict verdict =
        verdict_write(file, job->history, job->limits, &wrong.violation);
    add_load_events(job->history, &wrong);

    fwrite(&wrong, sizeof(wrong), 1, file);
    return fclose(file) == 0 ? (int)verdict : LINEARIZABLE_UNDECIDED;
}

err_t checker_process_start(struct checker_process *checker, struct history *history,
                            const struct linearizable_limits *limits)
{
    int fd = memfd_create("ringside-verdict", MFD_CLOEXEC);
    struct job job = { fd, history, limits, checker->has_old_values };
    if (fd < 0) return err_set(ERR_SYSTEM, "cannot create a file in memory: %s", strerror(errno));
    err_t err = process_start("ringside-check", run_check, &job, &checker->pid);
    if (err == ERR_OK) checker->report_fd = fd;
    else close(fd);
    return err;
}

static char *read_report(int fd, struct wrong_answer *wrong)
{
    off_t length = lseek(fd, -(off_t)sizeof(*wrong), SEEK_END);
    if (read(fd, wrong, sizeof(*wrong)) != sizeof(*wrong)) *wrong = (struct wrong_answer){ 0 };
    char *report = xcalloc(1, (size_t)MAX_OF(length, 0) + 1);
    if (length > 0 && pread(fd, report, (size_t)length, 0) != length) report[0] = '\0';
    return report;
}

err_t checker_process_poll(struct checker_process *checker, enum linearizable_verdict *verdict,
                           char **report)
{
    int status = 0;
    CHECK(checker->pid > 0);
    if (waitpid(checker->pid, &status, WNOHANG) != checker->pid) return ERR_EMPTY;
    checker->pid = 0;
    char *text = read_report(checker->report_fd, &checker->wrong);
    close(checker->report_fd);
    if (!WIFEXITED(status) || WEXITSTATUS(status) > LINEARIZABLE_UNDECIDED || text[0] == '\0') {
        free(text);
        return err_set(ERR_SYSTEM, "the process that checks the history has crashed");
    }
    *verdict = (enum linearizable_verdict)WEXITSTATUS(status);
    *report = text;
    return ERR_OK;
}

void checker_process_stop(struct checker_process *checker)
{
    if (checker->pid == 0) return;
    process_kill(&checker->pid);
    close(checker->report_fd);
}

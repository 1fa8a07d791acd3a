/* cluster/live/load/checker_process.c - runs the linearizability check in a child process and
 * collects its verdict. */
#include "cluster/live/load/checker_process.h"

#include "base/process/spawn.h"
#include "check/history/verdict.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/wait.h>
#include <unistd.h>

struct job {
    int report_fd;
    const struct history *history;
    const struct linearizable_limits *limits;
};

/* Write the checker's report, followed by the violation. Return the verdict, which
 * becomes the exit code. */
static int run_check(void *context)
{
    const struct job *job = context;
    struct violation violation = { 0 };
    FILE *file = fdopen(job->report_fd, "w");
    if (file == NULL) return LINEARIZABLE_UNDECIDED;
    enum linearizable_verdict verdict = verdict_write(file, job->history, job->limits, &violation);
    fwrite(&violation, sizeof(violation), 1, file);
    return fclose(file) == 0 ? (int)verdict : LINEARIZABLE_UNDECIDED;
}

err_t checker_process_start(struct checker_process *checker, const struct history *history,
                            const struct linearizable_limits *limits)
{
    int fd = memfd_create("ringside-verdict", MFD_CLOEXEC);
    struct job job = { fd, history, limits };
    if (fd < 0) return err_set(ERR_SYSTEM, "cannot create a file in memory: %s", strerror(errno));
    err_t err = process_start("ringside-check", run_check, &job, &checker->pid);
    if (err == ERR_OK) checker->report_fd = fd;
    else close(fd);
    return err;
}

static char *read_report(int fd, struct violation *violation)
{
    off_t length = lseek(fd, -(off_t)sizeof(*violation), SEEK_END);
    if (read(fd, violation, sizeof(*violation)) != sizeof(*violation))
        *violation = (struct violation){ 0 };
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
    char *text = read_report(checker->report_fd, &checker->violation);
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

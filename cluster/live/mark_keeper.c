/* cluster/live/mark_keeper.c - writes the marks whenever they have changed. */
#include "cluster/live/mark_keeper.h"

#include "base/process/spawn.h"

#include <signal.h>
#include <stdatomic.h>
#include <sys/prctl.h>
#include <time.h>
#include <unistd.h>

static const struct timespec interval = { .tv_nsec = (long)(200 * NS_PER_MS) };

struct job {
    const struct data_directory *directory;
    struct data_marks marks;
    const _Atomic uint64_t *live;
    pid_t supervisor;
};

bool mark_keeper_collect(const _Atomic uint64_t *live, struct data_marks *marks)
{
    bool has_changed = false;
    for (uint32_t id = 1; id <= marks->peers; id++) {
        uint64_t mark = atomic_load(&live[id]); /* the peer stores it after its sync (MK1) */
        has_changed |= mark != marks->transactions[id];
        marks->transactions[id] = mark;
    }
    return has_changed;
}

static int keep_marks(void *context)
{
    struct job *job = context;
    const struct data_file *file = &job->directory->marks;

    /* the next cluster must not read the file before the last write (DD2) */
    const int keep[] = { job->directory->lock.fd, file->fd };
    process_close_other_fds(keep, COUNT(keep));

    sigset_t signals;
    sigfillset(&signals);
    sigprocmask(SIG_SETMASK, &signals, NULL);
    prctl(PR_SET_PDEATHSIG, SIGTERM);

    bool is_unsaved = false;
    for (bool is_orphan = false; !is_orphan;) {
        sigtimedwait(&signals, NULL, &interval);
        is_orphan = getppid() != job->supervisor;

        is_unsaved |= mark_keeper_collect(job->live, &job->marks);
        if (is_unsaved) is_unsaved = data_marks_write(file, &job->marks) != ERR_OK;
    }
    return 0;
}

err_t mark_keeper_start(const struct data_directory *directory, const struct data_marks *saved,
                        const _Atomic uint64_t *live, pid_t *pid)
{
    struct job job = { directory, *saved, live, getpid() };
    return process_start("marks-keeper", keep_marks, &job, pid);
}

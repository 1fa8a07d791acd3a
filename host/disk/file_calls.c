/* host/disk/file_calls.c - builds the seccomp filter, and decodes the calls that it stops with
 * the help of /proc (FO1, FO2). */
#include "host/disk/file_calls.h"

#include "base/process/descriptor_message.h"
#include "host/node/node_files.h"

#include <errno.h>
#include <fcntl.h>
#include <linux/filter.h>
#include <poll.h>
#include <pthread.h>
#include <seccomp.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/ioctl.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/uio.h>
#include <unistd.h>

#ifndef SECCOMP_FILTER_FLAG_WAIT_KILLABLE_RECV /* Linux 5.19 */
#define SECCOMP_FILTER_FLAG_WAIT_KILLABLE_RECV (1ul << 5)
#endif

enum { NONE = -1, OPEN_FLAGS = O_CREAT | O_TRUNC | (O_TMPFILE & ~O_DIRECTORY) };

#define CALL(name, kind) #name, SCMP_SYS(name), FILE_CALL_##kind
static const struct call_row {
    const char *name;
    int number;
    enum file_call_kind kind;
    int fd, path, flags;   /* positions of these arguments, or NONE */
    unsigned needed_flags; /* if not 0, the call is stopped only with one of these flags */
} rows[] = {
    { CALL(write, WRITE), 0, NONE, NONE, 0 },
    { CALL(writev, WRITE), 0, NONE, NONE, 0 },
    { CALL(pwrite64, WRITE), 0, NONE, NONE, 0 },
    { CALL(pwritev, WRITE), 0, NONE, NONE, 0 },
    { CALL(pwritev2, WRITE), 0, NONE, 5, 0 },
    { CALL(sendfile, WRITE), 0, NONE, NONE, 0 },
    { CALL(splice, WRITE), 2, NONE, NONE, 0 },
    { CALL(copy_file_range, WRITE), 2, NONE, NONE, 0 },
    { CALL(fallocate, WRITE), 0, NONE, NONE, 0 },
    { CALL(ftruncate, TRUNCATE), 0, NONE, NONE, 0 },
    { CALL(truncate, TRUNCATE), NONE, 0, NONE, 0 },
    { CALL(creat, TRUNCATE), NONE, 0, NONE, 0 },
    { CALL(open, CREATE), NONE, 0, 1, OPEN_FLAGS },
    { CALL(openat, CREATE), 0, 1, 2, OPEN_FLAGS },
    { CALL(mkdir, CREATE), NONE, 0, NONE, 0 },
    { CALL(mkdirat, CREATE), 0, 1, NONE, 0 },
    { CALL(link, CREATE), NONE, 1, NONE, 0 },
    { CALL(linkat, CREATE), 2, 3, NONE, 0 },
    { CALL(symlink, CREATE), NONE, 1, NONE, 0 },
    { CALL(symlinkat, CREATE), 1, 2, NONE, 0 },
    { CALL(rename, RENAME), NONE, 1, NONE, 0 },
    { CALL(renameat, RENAME), 2, 3, NONE, 0 },
    { CALL(renameat2, RENAME), 2, 3, NONE, 0 },
    { CALL(unlink, RENAME), NONE, 0, NONE, 0 },
    { CALL(unlinkat, RENAME), 0, 1, NONE, 0 },
    { CALL(rmdir, RENAME), NONE, 0, NONE, 0 },
    { CALL(mmap, MAP), 4, NONE, 3, MAP_SHARED },
    { CALL(fsync, SYNC), 0, NONE, NONE, 0 },
    { CALL(fdatasync, SYNC), 0, NONE, NONE, 0 },
    { CALL(msync, SYNC), NONE, NONE, 2, MS_SYNC },
    { CALL(sync, SYNC_ALL), NONE, NONE, NONE, 0 },
    { CALL(syncfs, SYNC_ALL), NONE, NONE, NONE, 0 },
    { "openat2", SYS_openat2, FILE_CALL_UNKNOWN, 0, 1, NONE, 0 },
    { CALL(io_setup, UNKNOWN), NONE, NONE, NONE, 0 },
    { CALL(io_uring_setup, UNKNOWN), NONE, NONE, NONE, 0 },
};

/* ---- the filter ---- */

static bool add_rules(scmp_filter_ctx filter, const struct call_row *row)
{
    if (row->number < 0) return true; /* this architecture lacks the call */
    if (row->kind == FILE_CALL_WRITE)
        return seccomp_rule_add(filter, SCMP_ACT_NOTIFY, row->number, 1,
                                SCMP_CMP(row->fd, SCMP_CMP_GT, STDERR_FILENO, 0)) == 0;
    if (row->needed_flags == 0)
        return seccomp_rule_add(filter, SCMP_ACT_NOTIFY, row->number, 0) == 0;

    for (unsigned flag = 1; flag <= row->needed_flags; flag <<= 1) {
        if ((row->needed_flags & flag) == 0) continue;
        struct scmp_arg_cmp has_flag = SCMP_CMP(row->flags, SCMP_CMP_MASKED_EQ, flag, flag);
        if (seccomp_rule_add(filter, SCMP_ACT_NOTIFY, row->number, 1, has_flag) != 0) return false;
    }
    return true;
}

/* Return the number of instructions, or 0 after an error. */
static unsigned short compile_filter(struct sock_filter *code, size_t size)
{
    scmp_filter_ctx filter = seccomp_init(SCMP_ACT_ALLOW);
    bool is_valid = seccomp_attr_set(filter, SCMP_FLTATR_ACT_BADARCH, SCMP_ACT_ALLOW) == 0;
    for (size_t i = 0; i < COUNT(rows) && is_valid; i++) is_valid = add_rules(filter, &rows[i]);

    int fd = memfd_create("filter", MFD_CLOEXEC);
    ssize_t bytes = is_valid && seccomp_export_bpf(filter, fd) == 0 ? pread(fd, code, size, 0) : 0;
    close(fd);
    seccomp_release(filter);
    return (unsigned short)(MAX_OF(bytes, 0) / sizeof(*code));
}

/* Return the listener, or -1. seccomp_load() in libseccomp 2.5 cannot set WAIT_KILLABLE_RECV.
 * Without that flag, a signal such as Go's SIGURG can make a call arrive twice. */
static int load_filter(void)
{
    struct sock_filter code[BPF_MAXINSNS];
    struct sock_fprog program = { compile_filter(code, sizeof(code)), code };
    if (program.len == 0 || prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) != 0) return -1;

    /* kernels that know TSYNC_ESRCH (5.7) can also execute a stopped call (5.5) */
    unsigned long flags = SECCOMP_FILTER_FLAG_NEW_LISTENER | SECCOMP_FILTER_FLAG_TSYNC_ESRCH;
    long listener = syscall(SYS_seccomp, SECCOMP_SET_MODE_FILTER,
                            flags | SECCOMP_FILTER_FLAG_WAIT_KILLABLE_RECV, &program);
    if (listener < 0) listener = syscall(SYS_seccomp, SECCOMP_SET_MODE_FILTER, flags, &program);
    return (int)listener;
}

/* ---- the listener ---- */

void file_calls_install(int socket)
{
    const char *setting = getenv("RINGSIDE_DISK_FAULTS");
    bool is_off = setting != NULL && strcmp(setting, "off") == 0;
    if (is_off || access("/proc/self/fdinfo", F_OK) != 0) return;

    int listener = load_filter();
    if (listener < 0) return;

    descriptor_send(socket, listener, &(char){ 0 }, 1);
    close(listener);
}

int file_calls_accept(int socket)
{
    return descriptor_receive(socket, &(char){ 0 }, 1);
}

/* A listener does not support O_ASYNC, so this thread imitates it. */
static void *raise_signals(void *context)
{
    const int *epoll = context;
    struct epoll_event event;
    while (TEMP_FAILURE_RETRY(epoll_wait(*epoll, &event, 1, -1)) > 0) raise(SIGIO);
    return NULL;
}

void file_calls_enable_sigio(int listener)
{
    static int epoll;
    struct epoll_event event = { .events = EPOLLIN | EPOLLET };
    epoll = epoll_create1(EPOLL_CLOEXEC);
    CHECK(epoll_ctl(epoll, EPOLL_CTL_ADD, listener, &event) == 0);

    pthread_t thread;
    CHECK(pthread_create(&thread, NULL, raise_signals, &epoll) == 0);
    pthread_detach(thread);
}

/* ---- the file of a call ----
 * These functions return false and set errno if they cannot find the file. */

static bool find_descriptor(uint32_t pid, int fd, char path[PATH_MAX])
{
    char link[64];
    if (fd == AT_FDCWD) snprintf(link, sizeof(link), "/proc/%u/cwd", pid);
    else snprintf(link, sizeof(link), "/proc/%u/fd/%d", pid, fd);

    ssize_t length = readlink(link, path, PATH_MAX - 1);
    path[MAX_OF(length, 0)] = '\0';
    return length > 0;
}

static bool read_memory(uint32_t pid, uint64_t address, void *bytes, size_t size)
{
    struct iovec local = { bytes, size }, remote = local;
    memcpy(&remote.iov_base, &(uintptr_t){ address }, sizeof(uintptr_t));
    return process_vm_readv((pid_t)pid, &local, 1, &remote, 1, 0) >= 0;
}

static bool find_name(uint32_t pid, int fd, uint64_t address, char path[PATH_MAX])
{
    char name[PATH_MAX] = "", base[PATH_MAX] = "", whole[2 * PATH_MAX + 1];
    if (!read_memory(pid, address, name, sizeof(name) - 1)) return false;
    if (name[0] != '/' && !find_descriptor(pid, fd, base)) return false;

    snprintf(whole, sizeof(whole), "%s/%s", base, name);
    if (realpath(whole, path) != NULL) return true;

    /* the file does not exist yet, so resolve only its directory */
    char *slash = strrchr(whole, '/');
    *slash = '\0';
    if (realpath(whole, base) != NULL)
        return snprintf(path, PATH_MAX, "%s/%s", base, slash + 1) < PATH_MAX;
    errno = ENOENT;
    return false;
}

static bool find_mapping(uint32_t pid, uint64_t address, char path[PATH_MAX])
{
    char line[PATH_MAX + 128];
    snprintf(line, sizeof(line), "/proc/%u/maps", pid);
    FILE *maps = fopen(line, "re");
    if (maps == NULL) return false;

    path[0] = '\0';
    while (path[0] == '\0' && fgets(line, sizeof(line), maps) != NULL) {
        char *dash, *name = strchr(line, '/');
        uint64_t start = strtoull(line, &dash, 16), end = strtoull(dash + 1, NULL, 16);
        bool has_address = start <= address && address < end;
        if (has_address && name != NULL)
            snprintf(path, PATH_MAX, "%.*s", (int)strcspn(name, "\n"), name);
    }
    fclose(maps);
    return true;
}

static bool find_file(const struct call_row *row, const struct seccomp_notif *request, char *path)
{
    const __u64 *arguments = request->data.args;
    int fd = row->fd != NONE ? (int)arguments[row->fd] : AT_FDCWD;
    if (row->path != NONE) return find_name(request->pid, fd, arguments[row->path], path);
    if (row->fd != NONE) return find_descriptor(request->pid, fd, path);
    return find_mapping(request->pid, arguments[0], path);
}

/* ---- the kind of a call ---- */

static enum file_call_kind kind_of_write(const struct call_row *row,
                                         const struct seccomp_notif *request, uint64_t flags)
{
    char path[64], info[128] = "";
    if (row->number == SCMP_SYS(fallocate)) return FILE_CALL_WRITE;

    snprintf(path, sizeof(path), "/proc/%u/fdinfo/%d", request->pid,
             (int)request->data.args[row->fd]);
    int fd = open(path, O_RDONLY | O_CLOEXEC);
    if (fd < 0) return errno == ENOENT ? FILE_CALL_WRITE : FILE_CALL_UNKNOWN;
    const char *field = read(fd, info, sizeof(info) - 1) > 0 ? strstr(info, "flags:") : NULL;
    close(fd);

    uint64_t mode = field != NULL ? strtoull(field + strlen("flags:"), NULL, 8) : 0;
    bool is_synced = (mode & O_DSYNC) != 0 || (flags & (RWF_SYNC | RWF_DSYNC)) != 0;
    if (is_synced) return FILE_CALL_SYNC_WRITE;
    return (mode & O_APPEND) != 0 && flags == 0 ? FILE_CALL_APPEND : FILE_CALL_WRITE;
}

static enum file_call_kind kind_of_create(const char *path, uint64_t flags)
{
    if ((flags & O_TMPFILE) == O_TMPFILE) return FILE_CALL_UNKNOWN;
    if (access(path, F_OK) != 0) return FILE_CALL_CREATE;
    return (flags & O_TRUNC) != 0 ? FILE_CALL_TRUNCATE : FILE_CALL_UNRELATED;
}

/* Return true if a call moves or links a file into the directory. Its syncs were not seen. */
static bool is_import(const struct call_row *row, const struct seccomp_notif *request,
                      const char *directory)
{
    char path[PATH_MAX];
    struct call_row source = { .fd = NONE, .path = 0 };
    if (row->path == 3) source = (struct call_row){ .fd = 0, .path = 1 }; /* renameat or linkat */
    else if (row->number != SCMP_SYS(rename) && row->number != SCMP_SYS(link)) return false;

    return find_file(&source, request, path) && !path_is_inside(path, directory);
}

/* The filter cannot test the flags of openat2, which are in a struct. Bubblewrap uses this call. */
static bool is_plain_openat2(const struct seccomp_notif *request)
{
    uint64_t flags = 0;
    if (request->data.nr != SYS_openat2) return false;
    return read_memory(request->pid, request->data.args[2], &flags, sizeof(flags)) &&
           (flags & OPEN_FLAGS) == 0;
}

static enum file_call_kind decode(const struct call_row *row, const struct seccomp_notif *request,
                                  const char *directory, char path[PATH_MAX])
{
    if (is_plain_openat2(request)) return FILE_CALL_UNRELATED;

    bool has_file = row->fd != NONE || row->path != NONE || row->kind == FILE_CALL_SYNC;
    if (!has_file) {
        snprintf(path, PATH_MAX, "%s", directory);
        return row->kind;
    }

    if (!find_file(row, request, path)) {
        bool is_invalid_call = errno == ENOENT || errno == ESRCH || errno == EFAULT;
        return is_invalid_call ? FILE_CALL_UNRELATED : FILE_CALL_UNKNOWN;
    }
    if (!path_is_inside(path, directory))
        return row->kind == FILE_CALL_SYNC ? FILE_CALL_OUTSIDE_SYNC : FILE_CALL_UNRELATED;
    if (is_import(row, request, directory)) return FILE_CALL_UNKNOWN;

    uint64_t flags = row->flags != NONE ? request->data.args[row->flags] : 0;
    if (row->kind == FILE_CALL_WRITE) return kind_of_write(row, request, flags);
    if (row->kind == FILE_CALL_CREATE) return kind_of_create(path, flags);
    return row->kind;
}

/* ---- calls and answers ---- */

bool file_calls_is_waiting(int listener)
{
    struct pollfd state = { listener, POLLIN, 0 };
    return TEMP_FAILURE_RETRY(poll(&state, 1, 0)) > 0 && (state.revents & POLLIN) != 0;
}

bool file_calls_receive(int listener, const char *directory, struct file_call *call)
{
    struct seccomp_notif request = { 0 };
    if (ioctl(listener, SECCOMP_IOCTL_NOTIF_RECV, &request) != 0) return false;

    size_t i = 0;
    while (i < COUNT(rows) && rows[i].number != request.data.nr) i++;
    CHECK(i < COUNT(rows));

    call->id = request.id;
    call->name = rows[i].name;
    call->kind = decode(&rows[i], &request, directory, call->path);
    /* /proc also denies access if the caller has just been killed */
    return call->kind != FILE_CALL_UNKNOWN ||
           TEMP_FAILURE_RETRY(ioctl(listener, SECCOMP_IOCTL_NOTIF_ID_VALID, &call->id)) == 0 ||
           errno != ENOENT;
}

/* Send an answer. This fails only if the caller has stopped waiting. */
static void answer(int listener, struct seccomp_notif_resp response)
{
    TEMP_FAILURE_RETRY(ioctl(listener, SECCOMP_IOCTL_NOTIF_SEND, &response));
}

void file_calls_execute(int listener, const struct file_call *call)
{
    answer(listener, (struct seccomp_notif_resp){ .id = call->id,
                                                  .flags = SECCOMP_USER_NOTIF_FLAG_CONTINUE });
}

void file_calls_skip(int listener, const struct file_call *call, int error)
{
    answer(listener, (struct seccomp_notif_resp){ .id = call->id, .error = -error });
}

/* host/process/sandbox.c - builds bubblewrap's command line and seccomp filter (SX1..SX4). */
#include "host/process/sandbox.h"

#include "base/text.h"
#include "host/process/user_namespace.h"
#include "host/process/watchdog.h"
#include "host/shared/node_files.h"

#include <errno.h>
#include <fcntl.h>
#include <glob.h>
#include <linux/openat2.h>
#include <sched.h>
#include <seccomp.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/mount.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

enum { TMP_BYTES = 64 << 20, FILE_BYTES = 256 << 20, OPEN_FILES = 1024 };
enum { SYS_FCHMODAT2 = 452, SYS_SETXATTRAT = 463 }; /* newer than Debian 12's headers */

static const char *const system_directories[] = { "/usr", "/bin", "/sbin", "/lib", "/lib64" };
/* The rest of /etc is hidden, because it contains secrets that root could read. */
#define SYSTEM_SETTINGS "/etc/{alternatives,group,hosts,java*,ld.so.*,localtime,passwd,python3*}"

/* ---- readable files ---- */

static bool is_readable(const struct sandbox *sandbox, const char *path)
{
    for (size_t i = 0; i < COUNT(system_directories); i++)
        if (path_is_inside(path, system_directories[i])) return true;
    for (size_t i = 0; i < sandbox->readable_count; i++)
        if (path_is_inside(path, sandbox->readable[i])) return true;
    return false;
}

/* A read-only mount does not prevent connections to the sockets in it. */
static bool contains_clusters(const char *directory)
{
    const char *places[] = { "/tmp", getenv("TMPDIR"), getenv("XDG_RUNTIME_DIR") };
    for (size_t i = 0; i < COUNT(places); i++) {
        char real[PATH_MAX];
        bool exists = places[i] != NULL && realpath(places[i], real) != NULL;
        if (exists && path_is_inside(real, directory)) return true;
    }
    return false;
}

err_t sandbox_allow(struct sandbox *sandbox, const char *path)
{
    char real[PATH_MAX];
    if (realpath(path, real) == NULL) return err_set(ERR_INPUT, "%s: %s", path, strerror(errno));
    if (is_readable(sandbox, real)) return ERR_OK;

    if (contains_clusters(real))
        return err_set(ERR_INPUT,
                       "nodes must not read %s, which contains the files of other clusters "
                       "(expected the directory of one submission)",
                       real);
    if (sandbox->readable_count == SANDBOX_PATHS_MAX)
        return err_set(ERR_INPUT, "too many readable paths (expected at most %d)",
                       SANDBOX_PATHS_MAX);

    sandbox->readable[sandbox->readable_count++] = xstrdup(real);
    return ERR_OK;
}

static bool follows_link(const char *path)
{
    struct open_how how = { .flags = O_PATH | O_CLOEXEC, .resolve = RESOLVE_NO_SYMLINKS };
    int fd = (int)syscall(SYS_openat2, AT_FDCWD, path, &how, sizeof(how));
    if (fd >= 0) close(fd);
    return fd < 0;
}

static err_t allow_word(struct sandbox *sandbox, const char *word)
{
    char real[PATH_MAX];
    struct stat status;
    bool exists = realpath(word, real) != NULL && stat(real, &status) == 0;
    bool is_file = exists && (S_ISREG(status.st_mode) || S_ISDIR(status.st_mode));
    if (!is_file || is_readable(sandbox, real)) return ERR_OK;

    if (follows_link(word))
        return err_set(ERR_INPUT, "%s leads through a symbolic link (expected a real path)", word);
    return sandbox_allow(sandbox, word);
}

/* Copy the next word of a shell command, without its quotes. Return the rest of the command. */
static const char *next_word(const char *at, struct out *word)
{
    for (char quote = '\0'; *at != '\0'; at++) {
        bool is_bare = quote == '\0';
        if (is_bare && strchr(" \t\n;&|<>()", *at) != NULL) return at + 1;

        if (*at == quote) quote = '\0';
        else if (is_bare && (*at == '\'' || *at == '"')) quote = *at;
        else if (is_bare && *at == '\\' && at[1] != '\0') out_add(word, "%c", *++at);
        else out_add(word, "%c", *at);
    }
    return at;
}

err_t sandbox_allow_command(struct sandbox *sandbox, const char *command)
{
    err_t err = ERR_OK;
    while (err == ERR_OK && *command != '\0') {
        char word[PATH_MAX] = "";
        command = next_word(command, &(struct out){ word, sizeof(word), 0 });
        err = allow_word(sandbox, word);
    }
    return err;
}

void sandbox_free(struct sandbox *sandbox)
{
    while (sandbox->readable_count > 0) free(sandbox->readable[--sandbox->readable_count]);
}

/* ---- system calls ---- */

static const struct blocked_call {
    int number;
    int error;                     /* 0 lets the call succeed without effect */
    struct scmp_arg_cmp condition; /* zeroed if the call is always blocked */
} blocked_calls[] = {
    /* The process group also contains a process of Ringside (SX2), (SX3). */
    { SCMP_SYS(kill), EPERM, { 0, SCMP_CMP_MASKED_EQ, UINT32_MAX, 0 } },
    { SCMP_SYS(setpriority), .error = EPERM },
    { SCMP_SYS(ioprio_set), .error = EPERM },
    { SCMP_SYS(setpgid), .error = EPERM },
    { SCMP_SYS(setsid), .error = EPERM },
    /* Namespaces do not cover keyrings and VM sockets, and this filter does not cover io_uring. */
    { SCMP_SYS(add_key), .error = ENOSYS },
    { SCMP_SYS(keyctl), .error = ENOSYS },
    { SCMP_SYS(request_key), .error = ENOSYS },
    { SCMP_SYS(socket), EAFNOSUPPORT, { 0, SCMP_CMP_MASKED_EQ, UINT32_MAX, AF_VSOCK } },
    { SCMP_SYS(io_uring_setup), .error = ENOSYS },
    /* A new user namespace would give the node capabilities. Bubblewrap's --disable-userns needs
     * version 0.8, and fails in containers, whose /proc/sys is read-only. A filter cannot read the
     * flags of clone3. */
    { SCMP_SYS(unshare), EPERM, { 0, SCMP_CMP_MASKED_EQ, CLONE_NEWUSER, CLONE_NEWUSER } },
    { SCMP_SYS(clone), EPERM, { 0, SCMP_CMP_MASKED_EQ, CLONE_NEWUSER, CLONE_NEWUSER } },
    { SCMP_SYS(clone3), .error = ENOSYS },
    /* These calls would break (SX4). */
    { SCMP_SYS(symlink), .error = EPERM },
    { SCMP_SYS(symlinkat), .error = EPERM },
    { SCMP_SYS(mknod), .error = EPERM },
    { SCMP_SYS(mknodat), .error = EPERM },
    /* If root runs Ringside, the node owns the machine's /dev/null. */
    { SCMP_SYS(chmod), .error = 0 },
    { SCMP_SYS(fchmod), .error = 0 },
    { SCMP_SYS(fchmodat), .error = 0 },
    { SYS_FCHMODAT2, .error = 0 },
    { SCMP_SYS(setxattr), .error = ENOTSUP },
    { SCMP_SYS(lsetxattr), .error = ENOTSUP },
    { SCMP_SYS(fsetxattr), .error = ENOTSUP },
    { SYS_SETXATTRAT, .error = ENOTSUP },
    /* This memory belongs to no process, so the limit would miss it. */
    { SCMP_SYS(memfd_create), .error = ENOSYS },
    { SCMP_SYS(shmget), .error = ENOSYS },
    { SCMP_SYS(msgget), .error = ENOSYS },
    { SCMP_SYS(semget), .error = ENOSYS },
    { SCMP_SYS(mmap),
      ENOMEM,
      { 3, SCMP_CMP_MASKED_EQ, MAP_SHARED | MAP_ANONYMOUS, MAP_SHARED | MAP_ANONYMOUS } },
};

/* Return a descriptor from which bubblewrap reads the filter, or -1. */
static int export_filter(void)
{
    scmp_filter_ctx filter = seccomp_init(SCMP_ACT_ALLOW);
    bool is_valid = filter != NULL;
    for (size_t i = 0; i < COUNT(blocked_calls) && is_valid; i++) {
        const struct blocked_call *call = &blocked_calls[i];
        unsigned conditions = call->condition.op != 0;
        is_valid = seccomp_rule_add_array(filter, SCMP_ACT_ERRNO(call->error), call->number,
                                          conditions, &call->condition) == 0;
    }

    int fd = memfd_create("filter", 0);
    is_valid = is_valid && seccomp_export_bpf(filter, fd) == 0 && lseek(fd, 0, SEEK_SET) == 0;
    seccomp_release(filter);
    return is_valid ? fd : -1;
}

/* ---- the private /tmp ---- */

/* Bubblewrap can limit the size of a tmpfs only since version 0.7. For an older one, this process
 * mounts the tmpfs, in a namespace of its own. It covers /sys, which no sandbox contains. That is
 * not the rule, because some systems let only bubblewrap create namespaces. */
#define OWN_TMPFS "/sys"
static bool needs_own_tmpfs;

bool sandbox_find_bubblewrap(void)
{
    FILE *output = popen("bwrap --version 2>/dev/null", "re"); /* NOLINT(cert-env33-c) */
    if (output == NULL) return false;

    char version[64];
    bool is_found = fgets(version, sizeof(version), output) != NULL;
    pclose(output);
    needs_own_tmpfs = is_found && strverscmp(version, "bubblewrap 0.7") < 0;
    return is_found;
}

static bool mount_own_tmpfs(void)
{
    char options[64];
    snprintf(options, sizeof(options), "size=%d,mode=755", TMP_BYTES);
    return user_namespace_enter(CLONE_NEWNS) &&
           mount("tmpfs", OWN_TMPFS, "tmpfs", MS_NOSUID | MS_NODEV, options) == 0;
}

/* ---- the command line ---- */

struct words {
    char *word[512];
    size_t count;
};

static void add_words(struct words *words, const char *const *added)
{
    for (; *added != NULL; added++) {
        CHECK(words->count + 1 < COUNT(words->word));
        words->word[words->count++] = xstrdup(*added);
    }
}
#define ADD(words, ...) add_words(words, (const char *const[]){ __VA_ARGS__, NULL })

static void add_number(struct words *words, const char *prefix, uint64_t number)
{
    char text[64];
    snprintf(text, sizeof(text), "%s%llu", prefix, U(number));
    ADD(words, text);
}

/* A container covers parts of /proc. Linux then refuses to mount another one, which would reveal
 * them. Only an attempt can tell, because harmless mounts below /proc look the same. */
static bool is_proc_covered(void)
{
    pid_t pid = (pid_t)syscall(SYS_clone, CLONE_NEWUSER | CLONE_NEWNS | CLONE_NEWPID, 0, 0, 0, 0);
    if (pid == 0) {
        bool may_mount = mount(NULL, "/", NULL, MS_REC | MS_SLAVE, NULL) == 0;
        unsigned long flags = MS_NOSUID | MS_NODEV | MS_NOEXEC;
        syscall(SYS_exit, may_mount && mount("proc", "/proc", "proc", flags, NULL) != 0);
    }

    int status = 0;
    if (pid > 0) TEMP_FAILURE_RETRY(waitpid(pid, &status, __WALL));
    return status != 0;
}

static void add_system(struct words *words)
{
    static const char *const devices[] = { "/dev/null", "/dev/random", "/dev/urandom" };
    for (size_t i = 0; i < COUNT(system_directories); i++)
        ADD(words, "--ro-bind-try", system_directories[i], system_directories[i]);

    glob_t settings = { 0 };
    glob(SYSTEM_SETTINGS, GLOB_BRACE, NULL, &settings);
    for (size_t i = 0; i < settings.gl_pathc; i++)
        ADD(words, "--ro-bind-try", settings.gl_pathv[i], settings.gl_pathv[i]);
    globfree(&settings);

    for (size_t i = 0; i < COUNT(devices); i++) ADD(words, "--dev-bind", devices[i], devices[i]);
    if (is_proc_covered()) ADD(words, "--dir", "/proc");
    else ADD(words, "--proc", "/proc", "--remount-ro", "/proc");

    ADD(words, "--symlink", "/proc/self/fd", "/dev/fd");
    ADD(words, "--symlink", "fd/0", "/dev/stdin", "--symlink", "fd/1", "/dev/stdout");
    ADD(words, "--symlink", "fd/2", "/dev/stderr");
}

static void add_tmp(struct words *words)
{
    if (needs_own_tmpfs) {
        ADD(words, "--bind", OWN_TMPFS, "/tmp");
        return;
    }

    ADD(words, "--size");
    add_number(words, "", TMP_BYTES);
    ADD(words, "--tmpfs", "/tmp");
}

static void add_own_files(struct words *words, const struct sandbox *sandbox, const char *directory)
{
    char current[PATH_MAX];
    if (getcwd(current, sizeof(current)) != NULL) ADD(words, "--dir", current, "--chdir", current);

    for (size_t i = 0; i < sandbox->readable_count; i++)
        ADD(words, "--ro-bind", sandbox->readable[i], sandbox->readable[i]);
    if (directory != NULL) ADD(words, "--bind", directory, directory);
    ADD(words, "--remount-ro", "/");
}

/* The limits are set inside the user namespace, where only the node's own threads count. */
static void add_limits(struct words *words, const struct sandbox *sandbox)
{
    ADD(words, "/usr/bin/prlimit", "--core=0");
    add_number(words, "--data=", sandbox->memory_bytes);
    add_number(words, "--nproc=", WATCHDOG_THREADS);
    add_number(words, "--fsize=", FILE_BYTES);
    add_number(words, "--nofile=", OPEN_FILES);
}

/* Bubblewrap itself must not get other variables, because a node can read /proc/1/environ. */
static void add_environment(struct words *environment)
{
    static const char *const kept[] = { "PATH=", "LANG=", "LC_", "PYTHONHASHSEED=" };
    ADD(environment, "HOME=/tmp");
    for (char **variable = environ; *variable != NULL; variable++)
        for (size_t i = 0; i < COUNT(kept); i++)
            if (strncmp(*variable, kept[i], strlen(kept[i])) == 0) ADD(environment, *variable);
}

[[noreturn]] static void exit_with_error(const char *action)
{
    fprintf(stderr, "cannot %s: %s\n", action, strerror(errno));
    _exit(127);
}

void sandbox_exec(const struct sandbox *sandbox, const char *directory, const char *script)
{
    static struct words words, environment;
    if (!watchdog_start(sandbox->memory_bytes)) exit_with_error("start the watchdog");
    int filter = export_filter();
    if (filter < 0) exit_with_error("build the seccomp filter");
    if (needs_own_tmpfs && !mount_own_tmpfs()) exit_with_error("mount a private /tmp");

    /* --new-session would break (SX3). It is not needed, because there is no /dev/tty. */
    ADD(&words, "bwrap", "--unshare-all", "--unshare-user");
    ADD(&words, "--die-with-parent", "--cap-drop", "ALL", "--seccomp");
    add_number(&words, "", (uint64_t)filter);
    add_system(&words);
    add_tmp(&words);
    add_own_files(&words, sandbox, directory);
    add_limits(&words, sandbox);
    ADD(&words, "/bin/sh", "-c", script);

    add_environment(&environment);
    execvpe(words.word[0], words.word, environment.word);
    exit_with_error("run bwrap from the package bubblewrap");
}

/* tests/node/storage/journal_refusal_test.c - the store rejects unusable directories and files, and
 * says why. */
#include "cluster/live/cluster.h"
#include "tests/harness/group.h"
#include "tests/harness/skip.h"
#include "tests/harness/storage/test_store.h"

#include <fcntl.h>
#include <fnmatch.h>
#include <grp.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

/* ---- invalid files ---- */

/* Open and load the store. Return the error message, or "" if there was no error. */
static const char *refusal(const struct store_config *config)
{
    static char text[512];
    struct disk disk;
    struct restart_state found;
    text[0] = '\0';
    if (journal_open(config, &disk) != ERR_OK) {
        snprintf(text, sizeof(text), "%s", err_context());
        return text;
    }
    err_t err = disk.load(disk.state, &(struct snapshot_id){ 0 }, &found);
    if (err != ERR_OK)
        snprintf(text, sizeof(text), "%s%s",
                 err == ERR_STORAGE ? "" : "not ERR_STORAGE: ", err_context());
    disk.close(disk.state);
    return text;
}

static void write_at(const char *path, off_t offset, const void *bytes, size_t length)
{
    int fd = open(path, O_WRONLY | O_CREAT, 0600);
    assert_true(fd >= 0);
    assert_int_equal(pwrite(fd, bytes, length, offset), length);
    close(fd);
}

static bool store_index(void *context, uint64_t index, const struct entry *entry)
{
    uint64_t *last = context;
    UNUSED(entry);
    *last = index;
    return true;
}

/* Each of these functions damages a valid log with ten entries in a different way. */
static void is_text(const char *path)
{
    char text[10000];
    memset(text, 'a', sizeof(text));
    write_at(path, 0, text, sizeof(text));
}
static void is_empty(const char *path)
{
    assert_int_equal(truncate(path, 0), 0);
}
static void is_short(const char *path)
{
    assert_int_equal(truncate(path, 4095), 0);
}
static void is_missing(const char *path)
{
    assert_int_equal(unlink(path), 0);
}
static void is_directory(const char *path)
{
    is_missing(path);
    assert_int_equal(mkdir(path, 0700), 0);
}
static void is_fifo(const char *path)
{
    is_missing(path);
    assert_int_equal(mkfifo(path, 0600), 0);
}
static void has_format_3(const char *path)
{
    write_at(path, 16, (uint32_t[]){ 3 }, 4);
}
static void has_a_bad_header(const char *path)
{
    write_at(path, 20, (uint32_t[]){ 3 }, 4);
}
static void has_a_bad_first_record(const char *path)
{
    write_at(path, 4096 + 80, "x", 1);
}
static void has_no_records(const char *path)
{
    assert_int_equal(truncate(path, 4096), 0);
}
static void has_half_of_the_records(const char *path)
{
    assert_int_equal(truncate(path, 4096 + 500), 0);
}

static struct refusal_row {
    const char *name;
    void (*damage)(const char *path);
    const char *text;
} refusal_rows[] = {
    { "a text file", is_text, "not a Ringside log" },
    { "an empty file", is_empty, "the file is empty, so the peer's log is lost" },
    { "a file truncated within its header", is_short,
      "the file is empty, so the peer's log is lost" },
    { "a missing file", is_missing, "No such file or directory" },
    { "a directory", is_directory, "Is a directory" },
    { "a fifo", is_fifo, "not a regular file" },
    { "a newer format", has_format_3, "the file has format 3, but this build reads format 2" },
    { "a damaged header", has_a_bad_header, "damaged: the header does not match its checksum" },
    { "a damaged first record", has_a_bad_first_record,
      "damaged: transaction 1 is unreadable, but it was complete" },
    { "missing records", has_no_records,
      "damaged: transaction 1 is unreadable, but it was complete" },
    { "a file truncated in the middle", has_half_of_the_records,
      "damaged: transaction * is unreadable, but it was complete" },
};

static void invalid_log_is_refused(void **state)
{
    const struct refusal_row *row = *state;
    struct test_store place;
    struct restart_state found;
    char path[128], expected[256];
    test_store_open(&place, &test_store_modes[0]);
    snprintf(path, sizeof(path), "%s/log", place.directory);
    struct disk disk = test_store_disk(&place, &found);
    for (uint64_t i = 1; i <= 10; i++) test_store_fill(&disk, i, i, 7, 5);
    disk.close(disk.state);
    assert_string_equal(refusal(&place.config), "");
    row->damage(path);
    snprintf(expected, sizeof(expected), "%s: %s", path, row->text);
    const char *text = refusal(&place.config);
    if (fnmatch(expected, text, 0) != 0) assert_string_equal(text, expected);
    test_store_close(&place);
}

static void foreign_log_is_refused(void **state)
{
    UNUSED(state);
    struct test_store place;
    char expected[256];
    test_store_open(&place, &test_store_modes[0]);
    place.config.peer = 2;
    snprintf(expected, sizeof(expected), "%s/log: the log belongs to peer 1, but this is peer 2",
             place.directory);
    assert_string_equal(refusal(&place.config), expected);
    place.config.peer = 1;
    place.config.peers = 5;
    snprintf(expected, sizeof(expected),
             "%s/log: the log belongs to a cluster of 3 peers, but this one has 5",
             place.directory);
    assert_string_equal(refusal(&place.config), expected);
    place.config.peers = 3;
    place.config.cluster = 1234;
    snprintf(expected, sizeof(expected), "%s/log: the log belongs to a different cluster",
             place.directory);
    assert_string_equal(refusal(&place.config), expected);
    test_store_close(&place);
}

/* If a log is damaged while in use, the peer detects the damage when it reads the affected
 * entry. */
static void damaged_entry_is_detected_when_read(void **state)
{
    UNUSED(state);
    struct test_store place;
    struct restart_state found;
    uint64_t last = 0;
    char path[128], expected[256];
    test_store_open(&place, &test_store_modes[0]);
    snprintf(path, sizeof(path), "%s/log", place.directory);
    struct disk disk = test_store_disk(&place, &found);
    for (uint64_t i = 1; i <= 3; i++) test_store_fill(&disk, i, i, 7, 1000);
    write_at(path, 4096 + 1500, "y", 1);
    assert_int_equal(disk.read(disk.state, 1, 3, store_index, &last), ERR_CORRUPT);
    assert_int_equal(last, 1); /* only entry 1 was returned, because entry 2 is damaged */
    snprintf(expected, sizeof(expected), "%s: damaged: entry 2 does not match its checksum", path);
    assert_string_equal(err_context(), expected);
    disk.close(disk.state);
    test_store_close(&place);
}

static void error_names_the_unusable_path(void **state)
{
    UNUSED(state);
    struct test_store place;
    char path[128], expected[300], deep[5000];
    test_store_open(&place, &test_store_modes[0]);
    snprintf(path, sizeof(path), "%s/file", place.directory);
    write_at(path, 0, "x", 1);
    place.config.directory = path;
    snprintf(expected, sizeof(expected), "%s/log: Not a directory", path);
    assert_string_equal(refusal(&place.config), expected);

    snprintf(deep, sizeof(deep), "%s/deep", path);
    place.config.directory = deep;
    assert_int_equal(journal_create(&place.config), ERR_STORAGE);
    snprintf(expected, sizeof(expected), "%s/deep: cannot create the directory: Not a directory",
             path);
    assert_string_equal(err_context(), expected);

    memset(deep, 'd', sizeof(deep) - 1);
    deep[sizeof(deep) - 1] = '\0';
    snprintf(expected, sizeof(expected), "%.64s...: File name too long", deep);
    assert_string_equal(refusal(&place.config), expected);
    assert_int_equal(journal_create(&place.config), ERR_STORAGE);
    assert_string_equal(err_context(), expected);

    place.config.directory = NULL;
    place.config.file_fd = 1000000;
    assert_string_equal(refusal(&place.config), "/proc/self/fd/1000000: No such file or directory");
    place.config.file_fd = -1;
    test_store_close(&place);
}

/* A user's node has no log in Ringside's format. Opening it must fail, and must not read some other
 * file. */
static void log_of_a_users_node_cannot_be_opened(void **state)
{
    UNUSED(state);
    static struct cluster cluster = { .config.program = { PROGRAM_NODE, .command = "./node" } };
    struct test_store place;
    struct disk disk;
    test_store_open(&place, &test_store_modes[1]);
    int input = dup(STDIN_FILENO);
    assert_int_equal(dup2(place.config.file_fd, STDIN_FILENO), STDIN_FILENO);
    assert_int_equal(cluster_open_disk(&cluster, 1, &disk), ERR_INPUT);
    dup2(input, STDIN_FILENO);
    close(input);
    test_store_close(&place);
}

/* ---- permissions, tested as an ordinary user ---- */

static bool become_nobody(void)
{
    if (getuid() != 0) return true;
    return setgroups(0, NULL) == 0 && setgid(65534) == 0 && setuid(65534) == 0;
}

struct permission {
    const struct store_config *config;
    const char *expected;
    bool create;
};

static const char *refused_as_nobody(void *context)
{
    const struct permission *p = context;
    if (!become_nobody()) return child_skip;
    if (p->create && journal_create(p->config) != ERR_OK)
        return strcmp(err_context(), p->expected) == 0 ? NULL : err_context();
    const char *text = refusal(p->config);
    return strcmp(text, p->expected) == 0 ? NULL : text;
}

/* The permissions of the directory and the file in it. If `create` is true, the store must create a
 * subdirectory. */
static struct permission_row {
    const char *name;
    mode_t directory, file;
    bool create;
    const char *text;
} permission_rows[] = {
    { "a directory without read permission", 0000, 0600, false, "/log: Permission denied" },
    { "a file without read permission", 0755, 0000, false, "/log: Permission denied" },
    { "a file without write permission", 0755, 0444, false, "/log: Permission denied" },
    { "a directory that cannot be created", 0555, 0600, true,
      "/inner: cannot create the directory: Permission denied" },
};

static void missing_permission_is_reported(void **state)
{
    const struct permission_row *row = *state;
    struct test_store place;
    char path[128], inner[128], expected[256];
    test_store_open(&place, &test_store_modes[0]);
    snprintf(path, sizeof(path), "%s/log", place.directory);
    snprintf(inner, sizeof(inner), "%s/inner", place.directory);
    snprintf(expected, sizeof(expected), "%s%s", place.directory, row->text);
    assert_int_equal(chmod(path, row->file), 0);
    assert_int_equal(chmod(place.directory, row->directory), 0);
    if (row->create) place.config.directory = inner;
    struct permission permission = { &place.config, expected, row->create };
    const char *failure = child_run(refused_as_nobody, &permission);
    assert_int_equal(chmod(place.directory, 0700), 0);
    test_store_close(&place);
    if (failure == child_skip) skip_for_feature("a second user");
    if (failure != NULL) assert_string_equal(failure, expected);
}

/* ---- one process at a time ---- */

struct holder {
    const struct store_config *config;
    int ready;
};

static const char *hold(void *context)
{
    struct holder *holder = context;
    struct disk disk;
    TRY(journal_open(holder->config, &disk) == ERR_OK);
    TRY(write(holder->ready, "x", 1) == 1);
    for (;;) pause();
}

static void second_process_is_refused(void **state)
{
    struct test_store place;
    struct restart_state found;
    char expected[256], byte;
    int ends[2], status;
    test_store_open(&place, *state);
    if (place.config.directory != NULL)
        snprintf(expected, sizeof(expected), "%s/log: in use by another process (perhaps paused)",
                 place.directory);
    else
        snprintf(expected, sizeof(expected),
                 "/proc/self/fd/%d: in use by another process (perhaps paused)",
                 place.config.file_fd);
    assert_int_equal(pipe(ends), 0);
    struct holder holder = { &place.config, ends[1] };
    pid_t pid = child_begin(hold, &holder);
    assert_int_equal(read(ends[0], &byte, 1), 1);
    assert_string_equal(refusal(&place.config), expected);
    assert_int_equal(kill(pid, SIGSTOP), 0);
    assert_int_equal(waitpid(pid, &status, WUNTRACED), pid);
    assert_true(WIFSTOPPED(status));
    assert_string_equal(refusal(&place.config), expected);
    assert_true(child_kill(pid));
    struct disk disk = test_store_disk(&place, &found);
    /* even the process holding the log cannot open it a second time */
    assert_string_equal(refusal(&place.config), expected);
    disk.close(disk.state);
    close(ends[0]);
    close(ends[1]);
    test_store_close(&place);
}

int main(void)
{
    GROUP_ROWS(refusal_rows, name, invalid_log_is_refused);
    group_add("a log from another peer or cluster is rejected", foreign_log_is_refused, NULL);
    group_add("a damaged entry is detected when it is read", damaged_entry_is_detected_when_read,
              NULL);
    group_add("the error names the unusable path", error_names_the_unusable_path, NULL);
    group_add("the log of a user's node cannot be opened", log_of_a_users_node_cannot_be_opened,
              NULL);
    GROUP_ROWS(permission_rows, name, missing_permission_is_reported);
    group_add_in_modes("a second process cannot open the log", second_process_is_refused);
    return group_run("journal refusals");
}

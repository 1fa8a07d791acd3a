/* host/disk/damage_marks.c - keeps one record for each damage, and compares it with the file. */
#include "host/disk/damage_marks.h"

#include "base/base.h"
#include "host/shared/node_files.h"

#include <fcntl.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <unistd.h>
#include <xxhash.h>

#define LIST "damaged"

struct mark {
    struct file_damage damage; /* its path is "" for a wipe */
    uint64_t hash;             /* of the changed byte and those before it */
    bool is_overcome;          /* the node has recovered from it at least once */
};

/* Return 0 if the byte no longer exists. */
static uint64_t hash_damage(const struct file_damage *damage)
{
    int fd = open(damage->path, O_RDONLY | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC);
    if (fd < 0) return 0;

    uint8_t bytes[64];
    off_t length = MIN_OF(damage->offset + 1, (off_t)sizeof(bytes));
    fcntl(fd, F_SETFL, O_NOATIME);
    bool exists = pread(fd, bytes, (size_t)length, damage->offset + 1 - length) == length;
    close(fd);
    return exists ? XXH3_64bits(bytes, (size_t)length) : 0;
}

static bool persists(const struct mark *mark)
{
    return mark->hash != 0 && hash_damage(&mark->damage) == mark->hash;
}

static void forget_reads(const struct mark *mark)
{
    const struct timespec times[] = { { 0 }, { .tv_nsec = UTIME_OMIT } };
    utimensat(AT_FDCWD, mark->damage.path, times, AT_SYMLINK_NOFOLLOW);
}

/* A node may also have moved the file aside after reading it. */
static bool may_be_read(const struct mark *mark)
{
    struct stat file;
    struct statvfs mount;
    if (stat(mark->damage.path, &file) != 0 || statvfs(mark->damage.path, &mount) != 0) return true;
    return file.st_atime != 0 || (mount.f_flag & ST_NOATIME) != 0;
}

static bool is_met(const struct mark *mark, bool is_blind)
{
    return (is_blind || may_be_read(mark)) && (!mark->is_overcome || persists(mark));
}

/* ---- the list ---- */

/* Return true if `visit` has returned true for any mark. Such a mark is overcome if `overcomes`. */
static bool visit_marks(int backup, bool (*visit)(const struct mark *mark, bool is_blind),
                        bool is_blind, bool overcomes)
{
    int fd = openat(backup, LIST, O_RDWR | O_CLOEXEC);
    if (fd < 0) return false;

    bool has_found = false;
    struct mark mark;
    for (off_t at = 0; pread(fd, &mark, sizeof(mark), at) == sizeof(mark); at += sizeof(mark)) {
        if (!visit(&mark, is_blind)) continue;

        has_found = true;
        if (!overcomes) continue;

        mark.is_overcome = true;
        forget_reads(&mark);
        TEMP_FAILURE_RETRY(pwrite(fd, &mark, sizeof(mark), at));
    }
    close(fd);
    return has_found;
}

void damage_marks_add(int backup, const struct file_damage *damage)
{
    struct mark mark = { 0 };
    if (damage != NULL) mark.damage = *damage;
    mark.hash = hash_damage(&mark.damage);
    forget_reads(&mark);

    int fd = openat(backup, LIST, O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0600);
    if (fd < 0) return;

    TEMP_FAILURE_RETRY(write(fd, &mark, sizeof(mark)));
    close(fd);
}

bool damage_marks_exist(int backup)
{
    return faccessat(backup, LIST, F_OK, 0) == 0;
}

static bool is_overwritten_unread(const struct mark *mark, bool is_blind)
{
    return !is_blind && !may_be_read(mark) && !persists(mark);
}

void damage_marks_begin(int backup)
{
    visit_marks(backup, is_overwritten_unread, false, true);
}

bool damage_marks_are_met(int backup, bool is_blind)
{
    return visit_marks(backup, is_met, is_blind, false);
}

bool damage_marks_recover(int backup, bool is_blind)
{
    return visit_marks(backup, is_met, is_blind, true);
}

void damage_marks_describe(int backup, const char *directory, struct out *out)
{
    int fd = openat(backup, LIST, O_RDONLY | O_CLOEXEC);
    if (fd < 0) return;

    struct mark mark;
    off_t last = lseek(fd, 0, SEEK_END) - (off_t)sizeof(mark);
    bool has_mark = pread(fd, &mark, sizeof(mark), last) == sizeof(mark);
    close(fd);
    if (!has_mark) return;

    const char *path = mark.damage.path;
    if (path_is_inside(path, directory)) path += strlen(directory);
    if (path[0] == '\0') out_add(out, "; wipe-disk had erased its files");
    else out_add(out, "; corrupt-disk had changed DIR%.100s", path);
    out_add(out, ", but it has %s since", mark.is_overcome ? "recovered" : "not read that file");
}

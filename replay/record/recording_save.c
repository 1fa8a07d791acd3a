/* replay/record/recording_save.c - writes a recording as replay/format/recording_format.h says. */
#include "replay/record/recording_internal.h"

#include "base/version.h"
#include "replay/format/record.h"
#include "replay/record/entry_texts.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>
#include <xxhash.h>

enum { SECTION_ITEMS = 128 }; /* events or commands per section */

/* ---- sections ---- */

static bool write_bytes(FILE *file, const void *bytes, size_t size)
{
    return fwrite(bytes, 1, size, file) == size;
}

static bool put_section(FILE *file, enum section_kind kind, const void *bytes, size_t size)
{
    struct section section = { .kind = kind, .bytes = size, .hash = XXH3_64bits(bytes, size) };
    return write_bytes(file, &section, sizeof(section)) && write_bytes(file, bytes, size);
}

/* Encode structs at `at`, and return the end of their records. */
static uint8_t *add_records(uint8_t *at, enum record_kind kind, const void *structs, size_t count)
{
    record_encode(kind, structs, count, at);
    return at + count * record_bytes(kind);
}

static bool put_records(FILE *file, enum section_kind section, enum record_kind kind,
                        const void *structs, size_t count)
{
    uint8_t *records = xmalloc(count * record_bytes(kind));
    uint8_t *end = add_records(records, kind, structs, count);

    bool ok = put_section(file, section, records, (size_t)(end - records));
    free(records);
    return ok;
}

static bool put_keyframe(FILE *file, struct keyframe *keyframe)
{
    struct keyframe start = *keyframe;
    start.bytes = record_bytes(RECORD_KEYFRAME) + start.slots * record_bytes(RECORD_PEER) +
                  start.transits * record_bytes(RECORD_TRANSIT) +
                  start.links * record_bytes(RECORD_LINK);

    uint8_t *records = xmalloc(start.bytes);
    uint8_t *at = add_records(records, RECORD_KEYFRAME, &start, 1);
    at = add_records(at, RECORD_PEER, keyframe_peers(keyframe), start.slots);
    at = add_records(at, RECORD_TRANSIT, keyframe_transits(keyframe), start.transits);
    add_records(at, RECORD_LINK, keyframe_links(keyframe), start.links);

    bool ok = put_section(file, SECTION_KEYFRAME, records, start.bytes);
    free(records);
    return ok;
}

static bool put_block(FILE *file, const struct block *block)
{
    bool ok = block->count == 0 || put_keyframe(file, block->keyframe);
    for (uint32_t at = 0; ok && at < block->count; at += SECTION_ITEMS)
        ok = put_records(file, SECTION_EVENTS, RECORD_EVENT, &block->events[at],
                         MIN_OF(block->count - at, (uint32_t)SECTION_ITEMS));
    return ok;
}

static bool put_texts(FILE *file, const struct entry_texts *texts)
{
    struct entry_text batch[SECTION_ITEMS];
    size_t count = 0;
    bool ok = true;
    for (size_t i = 0; ok && i < TEXT_INDEXES * TEXTS_PER_INDEX; i++) {
        const struct entry_text *text = &texts->texts[i / TEXTS_PER_INDEX][i % TEXTS_PER_INDEX];
        if (text->entry.index != 0) batch[count++] = *text;
        if (count < SECTION_ITEMS) continue;
        ok = put_records(file, SECTION_TEXTS, RECORD_TEXT, batch, count);
        count = 0;
    }
    return ok && (count == 0 || put_records(file, SECTION_TEXTS, RECORD_TEXT, batch, count));
}

static bool put_reproducer(FILE *file, const struct recording *recording)
{
    for (uint32_t part = 0; part < REPRODUCER_PART_COUNT; part++) {
        const char *text = recording_reproducer(recording, part);
        if (!put_section(file, reproducer_sections[part], text, strlen(text))) return false;
    }
    return true;
}

/* Version 2.1 refuses this section and the next, so they are written only if they are needed. */
static bool put_sizes(FILE *file)
{
    uint32_t sizes[RECORD_KIND_COUNT];
    bool has_grown = false;
    for (enum record_kind kind = 0; kind < RECORD_KIND_COUNT; kind++) {
        sizes[kind] = record_bytes(kind);
        has_grown |= kind != RECORD_HEADER && sizes[kind] != record_tables[kind].first_bytes;
    }
    return !has_grown || put_section(file, SECTION_SIZES, sizes, sizeof(sizes));
}

static bool put_more_header(FILE *file, const uint8_t *bytes, size_t size)
{
    bool is_zero = true;
    for (size_t i = 0; i < size; i++) is_zero &= bytes[i] == 0;
    return is_zero || put_section(file, SECTION_MORE_HEADER, bytes, size);
}

static bool put_start(FILE *file, const struct recording_header *header)
{
    static const struct file_label label = { RECORDING_MAGIC, RECORDING_FORMAT, 1,
                                             RINGSIDE_VERSION };
    uint8_t *start = xmalloc(sizeof(label) + record_bytes(RECORD_HEADER));
    memcpy(start, &label, sizeof(label));
    uint8_t *end = add_records(start + sizeof(label), RECORD_HEADER, header, 1);

    size_t hashed = sizeof(label) + FILE_HEADER_BYTES;
    uint64_t hash = XXH3_64bits(start, hashed);
    bool ok = write_bytes(file, start, hashed) && write_bytes(file, &hash, sizeof(hash)) &&
              put_sizes(file) &&
              put_more_header(file, start + hashed, (size_t)(end - start) - hashed);
    free(start);
    return ok;
}

bool recording_write(const struct recording *recording, FILE *file)
{
    if (!put_start(file, &recording->header) || !put_reproducer(file, recording)) return false;
    for (uint32_t i = 0; i < recording->count; i++)
        if (!put_block(file, recording->blocks[i])) return false;
    return put_texts(file, recording->texts) && fflush(file) == 0;
}

/* ---- output file ---- */

/* The file is created unnamed and only linked into place once it is complete (RC4). For pipes,
 * devices and file systems without O_TMPFILE, write directly to the path. */
struct output {
    int fd;
    /* `is_created` is true if this process created the file under its final name, and must
     * therefore remove it if writing fails. */
    bool is_unnamed, is_created;
};

static err_t output_open(struct output *output, const char *path)
{
    char directory[4096];
    struct stat info;
    const char *slash = strrchr(path, '/');
    int length = slash == NULL ? 1 : slash == path ? 1 : (int)(slash - path);
    bool exists = lstat(path, &info) == 0;

    snprintf(directory, sizeof(directory), "%.*s", length, slash == NULL ? "." : path);
    output->fd = -1;
    if (!exists || S_ISREG(info.st_mode))
        output->fd = open(directory, O_TMPFILE | O_WRONLY | O_CLOEXEC, 0644);
    output->is_unnamed = output->fd >= 0;
    output->is_created = !output->is_unnamed && !exists;
    if (output->fd < 0) output->fd = open(path, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0644);
    if (output->fd >= 0) return ERR_OK;
    return err_set(ERR_SYSTEM, "%s: %s", path, strerror(errno));
}

/* Link the unnamed file to `path`. To replace an existing file atomically, link it to a temporary
 * name first. */
static bool link_file(int fd, const char *path)
{
    char proc_path[64], temporary[4096];
    snprintf(proc_path, sizeof(proc_path), "/proc/self/fd/%d", fd);
    if (linkat(AT_FDCWD, proc_path, AT_FDCWD, path, AT_SYMLINK_FOLLOW) == 0) return true;
    if (errno != EEXIST) return false;
    snprintf(temporary, sizeof(temporary), "%.4000s.%d", path, (int)getpid());
    if (linkat(AT_FDCWD, proc_path, AT_FDCWD, temporary, AT_SYMLINK_FOLLOW) != 0) return false;
    if (rename(temporary, path) == 0) return true;
    int error = errno;
    unlink(temporary);
    errno = error;
    return false;
}

err_t recording_save(const struct recording *recording, const char *path)
{
    struct output output;
    err_t err = output_open(&output, path);
    if (err != ERR_OK) return err;

    FILE *file = fdopen(output.fd, "w");
    CHECK_ALLOCATED(file);
    bool ok =
        recording_write(recording, file) && (!output.is_unnamed || link_file(output.fd, path));
    int error = errno;

    if (fclose(file) != 0 && ok) {
        error = errno;
        ok = false;
    }
    if (ok) return ERR_OK;

    if (output.is_created) unlink(path);
    return err_set(ERR_SYSTEM, "%s: %s", path, strerror(error));
}

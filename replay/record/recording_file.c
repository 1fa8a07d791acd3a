/* replay/record/recording_file.c - saves and loads recordings. */
#include "replay/record/recording_internal.h"

#include "base/version.h"
#include "replay/record/entry_texts.h"
#include "replay/record/recording_format.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>
#include <xxhash.h>

enum { SECTION_ITEMS = 128 }; /* events or commands per section */
enum { FIRST_FORMAT_WITH_VERSION = 11 };
static const struct file_label own_label = { "ringside record", RECORDING_FORMAT, 1,
                                             RINGSIDE_VERSION };

/* ---- writing ---- */

static bool write_bytes(FILE *file, const void *bytes, size_t size)
{
    return fwrite(bytes, 1, size, file) == size;
}

static bool put_section(FILE *file, enum section_kind kind, const void *bytes, size_t size)
{
    struct section section = { .kind = kind, .bytes = size, .hash = XXH3_64bits(bytes, size) };
    return write_bytes(file, &section, sizeof(section)) && write_bytes(file, bytes, size);
}

static bool put_block(FILE *file, const struct block *block)
{
    bool ok = block->count == 0 ||
              put_section(file, SECTION_KEYFRAME, block->keyframe, block->keyframe->bytes);
    for (uint32_t at = 0; ok && at < block->count; at += SECTION_ITEMS)
        ok = put_section(file, SECTION_EVENTS, &block->events[at],
                         MIN_OF(block->count - at, (uint32_t)SECTION_ITEMS) *
                             sizeof(struct trace_event));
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
        ok = put_section(file, SECTION_TEXTS, batch, sizeof(batch));
        count = 0;
    }
    return ok && (count == 0 || put_section(file, SECTION_TEXTS, batch, count * sizeof(batch[0])));
}

static bool put_reproducer(FILE *file, const struct recording *recording)
{
    for (uint32_t part = 0; part < REPRODUCER_PART_COUNT; part++) {
        const char *text = recording_reproducer(recording, part);
        if (!put_section(file, SECTION_REPRODUCER + part, text, strlen(text))) return false;
    }
    return true;
}

bool recording_write(const struct recording *recording, FILE *file)
{
    struct file_header header = { .label = own_label };
    header.header = recording->header;
    header.hash = XXH3_64bits(&header, offsetof(struct file_header, hash));
    if (!write_bytes(file, &header, sizeof(header)) || !put_reproducer(file, recording))
        return false;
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

/* ---- reading ---- */

struct input {
    const uint8_t *at;
    size_t left;
};

static const void *read_bytes(struct input *input, size_t size)
{
    if (input->left < size) return NULL;
    const void *found = input->at;
    input->at += size;
    input->left -= size;
    return found;
}

/* Return ERR_OK if a file that begins with these bytes has the format of this version. */
static err_t check_label(const struct input *input)
{
    struct file_label label = { 0 };
    if (input->left >= sizeof(label)) memcpy(&label, input->at, sizeof(label));

    if (memcmp(label.magic, own_label.magic, sizeof(label.magic)) != 0)
        return err_set(ERR_INPUT, "this is not a Ringside recording");
    if (label.byte_order != own_label.byte_order)
        return err_set(ERR_VERSION, "the recording was written on a different kind of machine; "
                                    "open it there");
    if (label.format == RECORDING_FORMAT) return ERR_OK;

    text_sanitize(label.version, sizeof(label.version));
    return err_set(ERR_VERSION,
                   "Ringside %s wrote this recording in another format; open it with that version",
                   label.format >= FIRST_FORMAT_WITH_VERSION ? label.version : "1.6 or earlier");
}

static err_t read_header(struct input *input, struct recording_header *found)
{
    err_t err = check_label(input);
    if (err != ERR_OK) return err;

    struct file_header header;
    const void *bytes = read_bytes(input, sizeof(header));
    if (bytes == NULL) return err_set(ERR_CORRUPT, "the recording is damaged: incomplete header");

    memcpy(&header, bytes, sizeof(header));
    *found = header.header;
    violation_sanitize(&found->violation);
    settings_sanitize(&found->settings);

    bool is_intact = header.hash == XXH3_64bits(&header, offsetof(struct file_header, hash));
    bool has_slots = found->slots >= 1 && found->slots <= PEER_MAX;
    bool has_names = memchr(found->name, '\0', sizeof(found->name)) != NULL &&
                     memchr(found->bug, '\0', sizeof(found->bug)) != NULL;
    bool is_valid = has_slots && has_names && found->program < PROGRAM_KIND_COUNT;
    if (!is_intact || !is_valid)
        return err_set(ERR_CORRUPT, "the recording is damaged: invalid header");
    return ERR_OK;
}

/* Get the next section. Return false at the end or on an error. Set *is_truncated if the file is
 * truncated, and *damaged if the checksum is wrong. */
static bool read_section(struct input *input, struct section *section, const void **bytes,
                         bool *is_truncated, bool *damaged)
{
    const void *header = read_bytes(input, sizeof(*section));
    *bytes = NULL;
    if (header == NULL) {
        *is_truncated = *is_truncated || input->left > 0;
        return false;
    }

    memcpy(section, header, sizeof(*section));
    *bytes = read_bytes(input, section->bytes);
    if (*bytes == NULL) {
        *is_truncated = true;
        return false;
    }

    *damaged = section->reserved != 0 || section->hash != XXH3_64bits(*bytes, section->bytes);
    return !*damaged;
}

/* Make sure that an untrusted bool is 0 or 1. */
static void normalize_bool(bool *value)
{
    unsigned char byte;
    memcpy(&byte, value, 1);
    *value = byte != 0;
}

static struct keyframe *read_keyframe(const void *bytes, size_t size, uint32_t peers)
{
    struct keyframe header;
    if (size < sizeof(header)) return NULL;

    memcpy(&header, bytes, sizeof(header));
    bool has_valid_counts = header.slots >= 1 && header.slots <= peers &&
                            header.transits <= IN_FLIGHT_MAX &&
                            header.links <= (PEER_MAX + 1) * PEER_MAX;
    if (!has_valid_counts || header.bytes != size ||
        size != keyframe_bytes(header.slots, header.links, header.transits))
        return NULL;

    struct keyframe *keyframe = xmalloc(size);
    memcpy(keyframe, bytes, size);

    for (uint32_t i = 0; i < keyframe->slots; i++) {
        struct model_peer *peer = &keyframe_peers(keyframe)[i];
        normalize_bool(&peer->published);
        peer->process.death_reason[sizeof(peer->process.death_reason) - 1] = '\0';
    }

    for (uint32_t i = 0; i < keyframe->transits; i++) {
        struct transit *transit = &keyframe_transits(keyframe)[i];
        normalize_bool(&transit->is_copy);
        normalize_bool(&transit->sent.is_copy);
        normalize_bool(&transit->sent.is_from_node);
        normalize_bool(&transit->sent.granted);
        normalize_bool(&transit->sent.is_reply);
        transit->sent.type[TRACE_TYPE_MAX] = '\0';
    }
    return keyframe;
}

/* Append events to a new block if `keyframe` is set, else to the last block. Take ownership of
 * `keyframe`. Return false if the section is invalid. */
static bool read_events(struct recording *recording, struct keyframe **keyframe, const void *events,
                        uint64_t bytes)
{
    uint64_t count = bytes / sizeof(struct trace_event);
    if (bytes % sizeof(struct trace_event) != 0 || count == 0 || count > BLOCK_EVENTS) return false;
    if (*keyframe != NULL) recording_restore_keyframe(recording, *keyframe);
    *keyframe = NULL;
    return recording_restore_events(recording, events, (uint32_t)count);
}

static bool read_texts(struct recording *recording, const uint8_t *bytes, uint64_t size)
{
    struct entry_text text;
    if (size % sizeof(text) != 0) return false;
    for (; size > 0; bytes += sizeof(text), size -= sizeof(text)) {
        memcpy(&text, bytes, sizeof(text));
        if (text.entry.index == 0) return false;
        for (uint32_t peer = 1; peer <= PEER_MAX; peer++)
            if (peer_in(text.peers, peer)) entries_add(recording->texts, peer, &text.entry);
    }
    return true;
}

err_t recording_read(const void *bytes, size_t size, struct recording **recording_found,
                     bool *is_truncated)
{
    struct input input = { bytes, size };
    struct recording_header header = { 0 };
    struct section section;
    struct keyframe *keyframe = NULL;
    const void *body;
    bool damaged = false;

    *is_truncated = false;
    err_t err = read_header(&input, &header);
    if (err != ERR_OK) return err;

    struct recording *recording = recording_new(&header, 0, 0);
    while (!damaged && read_section(&input, &section, &body, is_truncated, &damaged)) {
        if (section.kind == SECTION_EVENTS) {
            damaged = !read_events(recording, &keyframe, body, section.bytes);
            continue;
        }
        uint32_t part = section.kind - SECTION_REPRODUCER;
        if (section.kind >= SECTION_REPRODUCER && part < REPRODUCER_PART_COUNT) {
            recording_set_reproducer(recording, part, body, section.bytes);
            continue;
        }
        if (section.kind == SECTION_TEXTS) {
            damaged = !read_texts(recording, body, section.bytes);
            continue;
        }

        free(keyframe);
        keyframe = section.kind == SECTION_KEYFRAME
                       ? read_keyframe(body, section.bytes, header.slots)
                       : NULL;
        damaged = keyframe == NULL;
    }

    free(keyframe);
    if (!damaged) {
        recording_restore_end_state(recording);
        *recording_found = recording;
        return ERR_OK;
    }

    uint64_t events = recording->end;
    recording_free(recording);
    return err_set(ERR_CORRUPT, "the recording is damaged after event %llu",
                   (unsigned long long)events);
}

/* Read the whole file, which may be a pipe. The caller frees the result. Return NULL and set errno
 * on failure. */
static uint8_t *read_all(FILE *file, size_t *size)
{
    size_t capacity = 1 << 20;
    uint8_t *bytes = xmalloc(capacity);
    for (size_t got = *size = 0; (got = fread(bytes + *size, 1, capacity - *size, file)) > 0;) {
        *size += got;
        if (*size < capacity) continue;
        bytes = xrealloc(bytes, capacity *= 2);
    }
    if (!ferror(file)) return bytes;
    free(bytes);
    return NULL;
}

err_t recording_load(const char *path, struct recording **recording, bool *is_truncated)
{
    size_t size;
    FILE *file = fopen(path, "re");
    uint8_t *bytes = file == NULL ? NULL : read_all(file, &size);
    int error = errno;
    if (file != NULL) fclose(file);
    if (bytes == NULL) return err_prefix(err_set(ERR_SYSTEM, "%s", strerror(error)), "%s", path);

    err_t err = recording_read(bytes, size, recording, is_truncated);
    free(bytes);
    return err == ERR_OK ? ERR_OK : err_prefix(err, "%s", path);
}

bool recording_harm_file(const struct recording *recording, char name[NAME_MAX + 1])
{
    snprintf(name, NAME_MAX + 1, "%.*s", NAME_MAX, recording->header.harm_file);
    /* an untrusted recording must not name other directories */
    return name[0] != '\0' && basename(name) == name;
}

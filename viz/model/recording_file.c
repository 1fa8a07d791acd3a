/* viz/model/recording_file.c - recordings as files: a head, then sections with lengths and
 * checksums. A section contains a keyframe, some events, or commands of log entries. Sections are
 * small, so that a truncated file loses little. Files use the machine's own representation of
 * numbers, and loading fails on a machine with a different one. */
#include "viz/model/recording_internal.h"

#include "viz/model/entries.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>
#include <xxhash.h>

enum { FILE_VERSION = 5, PIECE = 128 /* number of events or commands in a section */ };
enum section_kind { SECTION_KEYFRAME = 1, SECTION_EVENTS, SECTION_TEXTS };
static const char magic[16] = "ringside record";

struct file_head {
    char magic[16];
    uint32_t version, order; /* `order` is the number 1 in the writer's byte order */
    uint64_t words;          /* hash of the data layout (layout_hash) */
    struct record_head head;
    uint64_t hash; /* hash of all members before this one */
};
struct section {
    uint32_t kind, spare;
    uint64_t bytes, hash;
};

/* Return a hash of the names and sizes of everything that the file stores in binary form. If it
 * differs, a different version of the program wrote the file. */
static uint64_t layout_hash(void)
{
    const size_t sizes[] = {
        sizeof(struct trace_event), sizeof(struct model_peer),    sizeof(struct transit),
        sizeof(struct entry_text),  sizeof(struct keyframe_link), TRACE_KIND_COUNT,
        MESSAGE_KIND_COUNT
    };
    uint64_t hash = XXH3_64bits(sizes, sizeof(sizes));
    for (uint32_t kind = 0; kind < TRACE_KIND_COUNT; kind++)
        hash = XXH3_64bits_withSeed(trace_kind_name(kind), strlen(trace_kind_name(kind)), hash);
    for (uint32_t kind = 0; kind < MESSAGE_KIND_COUNT; kind++)
        hash = XXH3_64bits_withSeed(message_kind_name(kind), strlen(message_kind_name(kind)), hash);
    return hash;
}

/* ---- writing ---- */

static bool put(FILE *file, const void *bytes, size_t size)
{
    return fwrite(bytes, 1, size, file) == size;
}

static bool put_section(FILE *file, enum section_kind kind, const void *bytes, size_t size)
{
    struct section section = { .kind = kind, .bytes = size, .hash = XXH3_64bits(bytes, size) };
    return put(file, &section, sizeof(section)) && put(file, bytes, size);
}

static bool put_block(FILE *file, const struct block *block)
{
    bool ok = block->count == 0 ||
              put_section(file, SECTION_KEYFRAME, block->keyframe, block->keyframe->bytes);
    for (uint32_t at = 0; ok && at < block->count; at += PIECE)
        ok = put_section(file, SECTION_EVENTS, &block->events[at],
                         MIN_OF(block->count - at, (uint32_t)PIECE) * sizeof(struct trace_event));
    return ok;
}

static bool put_texts(FILE *file, const struct entry_texts *texts)
{
    struct entry_text piece[PIECE];
    size_t count = 0;
    bool ok = true;
    for (size_t i = 0; ok && i < TEXT_INDEXES * TEXTS_PER_INDEX; i++) {
        const struct entry_text *text = &texts->texts[i / TEXTS_PER_INDEX][i % TEXTS_PER_INDEX];
        if (text->entry.index != 0) piece[count++] = *text;
        if (count < PIECE) continue;
        ok = put_section(file, SECTION_TEXTS, piece, sizeof(piece));
        count = 0;
    }
    return ok && (count == 0 || put_section(file, SECTION_TEXTS, piece, count * sizeof(piece[0])));
}

bool recording_write(const struct recording *recording, FILE *file)
{
    struct file_head head = {
        .version = FILE_VERSION, .order = 1, .words = layout_hash(), .head = recording->head
    };
    memcpy(head.magic, magic, sizeof(head.magic));
    head.hash = XXH3_64bits(&head, offsetof(struct file_head, hash));
    if (!put(file, &head, sizeof(head))) return false;
    for (uint32_t i = 0; i < recording->count; i++)
        if (!put_block(file, recording->blocks[i])) return false;
    return put_texts(file, recording->texts) && fflush(file) == 0;
}

/* ---- output file ---- */

/* The file is written without a name and gets its name at the end (RC4). Pipes, devices and file
 * systems without O_TMPFILE are written directly. */
struct output {
    int fd;
    /* `ours` is true if this process has created the file, and therefore must remove it if writing
     * fails. */
    bool nameless, ours;
};

static err_t output_open(struct output *output, const char *path)
{
    char folder[4096];
    struct stat info;
    const char *slash = strrchr(path, '/');
    int length = slash == NULL ? 1 : slash == path ? 1 : (int)(slash - path);
    bool there = lstat(path, &info) == 0;
    snprintf(folder, sizeof(folder), "%.*s", length, slash == NULL ? "." : path);
    output->fd = -1;
    if (!there || S_ISREG(info.st_mode))
        output->fd = open(folder, O_TMPFILE | O_WRONLY | O_CLOEXEC, 0644);
    output->nameless = output->fd >= 0;
    output->ours = !output->nameless && !there;
    if (output->fd < 0) output->fd = open(path, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0644);
    if (output->fd >= 0) return ERR_OK;
    return err_set(ERR_SYSTEM, "%s: %s", path, strerror(errno));
}

/* Give the file its name. To replace an existing file atomically, use a temporary name first. */
static bool link_file(int fd, const char *path)
{
    char self[64], beside[4096];
    snprintf(self, sizeof(self), "/proc/self/fd/%d", fd);
    if (linkat(AT_FDCWD, self, AT_FDCWD, path, AT_SYMLINK_FOLLOW) == 0) return true;
    if (errno != EEXIST) return false;
    snprintf(beside, sizeof(beside), "%.4000s.%d", path, (int)getpid());
    if (linkat(AT_FDCWD, self, AT_FDCWD, beside, AT_SYMLINK_FOLLOW) != 0) return false;
    if (rename(beside, path) == 0) return true;
    int error = errno;
    unlink(beside);
    errno = error;
    return false;
}

err_t recording_save(const struct recording *recording, const char *path)
{
    struct output output;
    err_t err = output_open(&output, path);
    if (err != ERR_OK) return err;
    FILE *file = fdopen(output.fd, "w");
    CHECK(file != NULL);
    bool ok = recording_write(recording, file) && (!output.nameless || link_file(output.fd, path));
    int error = errno;
    if (fclose(file) != 0 && ok) {
        error = errno;
        ok = false;
    }
    if (ok) return ERR_OK;
    if (output.ours) unlink(path);
    return err_set(ERR_SYSTEM, "%s: %s", path, strerror(error));
}

/* ---- reading ---- */

struct input {
    const uint8_t *at;
    size_t left;
};

static const void *get(struct input *input, size_t size)
{
    if (input->left < size) return NULL;
    const void *found = input->at;
    input->at += size;
    input->left -= size;
    return found;
}

static err_t read_head(struct input *input, struct record_head *found)
{
    struct file_head head;
    const void *bytes = get(input, sizeof(head));
    if (bytes == NULL) return err_set(ERR_INPUT, "this is not a Ringside recording");
    memcpy(&head, bytes, sizeof(head));
    if (memcmp(head.magic, magic, sizeof(magic)) != 0)
        return err_set(ERR_INPUT, "this is not a Ringside recording");
    if (head.order != 1 || head.version != FILE_VERSION || head.words != layout_hash())
        return err_set(ERR_VERSION,
                       "the recording was written by a different version of Ringside, or "
                       "on a different kind of machine");
    if (head.hash != XXH3_64bits(&head, offsetof(struct file_head, hash)) || head.head.peers < 1 ||
        head.head.peers > PEER_MAX ||
        memchr(head.head.name, '\0', sizeof(head.head.name)) == NULL ||
        memchr(head.head.bug, '\0', sizeof(head.head.bug)) == NULL ||
        memchr(head.head.broken, '\0', sizeof(head.head.broken)) == NULL)
        return err_set(ERR_CORRUPT, "the recording is damaged: invalid header");
    *found = head.head;
    return ERR_OK;
}

/* Get the next section. Return false at the end or on an error. *cut is true if the file is
 * truncated, and *damaged if the checksum is wrong. */
static bool read_section(struct input *input, struct section *section, const void **bytes,
                         bool *cut, bool *damaged)
{
    const void *head = get(input, sizeof(*section));
    *bytes = NULL;
    if (head == NULL) {
        *cut = *cut || input->left > 0;
        return false;
    }
    memcpy(section, head, sizeof(*section));
    *bytes = get(input, section->bytes);
    if (*bytes == NULL) {
        *cut = true;
        return false;
    }
    *damaged = section->spare != 0 || section->hash != XXH3_64bits(*bytes, section->bytes);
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
    struct keyframe head;
    if (size < sizeof(head)) return NULL;
    memcpy(&head, bytes, sizeof(head));
    if (head.peers != peers || head.transits > IN_FLIGHT_MAX || head.links > PEER_MAX * PEER_MAX ||
        head.bytes != size || size != keyframe_bytes(peers, head.links, head.transits))
        return NULL;
    struct keyframe *keyframe = malloc(size);
    CHECK(keyframe != NULL);
    memcpy(keyframe, bytes, size);
    for (uint32_t i = 0; i < keyframe->peers; i++) {
        struct model_peer *peer = &keyframe_peers(keyframe)[i];
        normalize_bool(&peer->published);
        peer->process.death_reason[sizeof(peer->process.death_reason) - 1] = '\0';
    }
    for (uint32_t i = 0; i < keyframe->transits; i++) {
        struct transit *transit = &keyframe_transits(keyframe)[i];
        normalize_bool(&transit->is_copy);
        normalize_bool(&transit->sent.is_copy);
        normalize_bool(&transit->sent.granted);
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

static bool read_texts(struct entry_texts *texts, const uint8_t *bytes, uint64_t size)
{
    struct entry_text text;
    if (size % sizeof(text) != 0) return false;
    for (; size > 0; bytes += sizeof(text), size -= sizeof(text)) {
        memcpy(&text, bytes, sizeof(text));
        if (text.entry.index == 0) return false;
        for (uint32_t peer = 1; peer <= PEER_MAX; peer++)
            if (peer_in(text.peers, peer)) entries_add(texts, peer, &text.entry);
    }
    return true;
}

err_t recording_read(const void *bytes, size_t size, struct recording **recording_found, bool *cut)
{
    struct input input = { bytes, size };
    struct record_head head = { 0 };
    struct section section;
    struct keyframe *keyframe = NULL;
    const void *body;
    bool damaged = false;
    *cut = false;
    err_t err = read_head(&input, &head);
    if (err != ERR_OK) return err;
    struct recording *recording = recording_new(&head, 0, 0);
    while (!damaged && read_section(&input, &section, &body, cut, &damaged)) {
        if (section.kind == SECTION_EVENTS) {
            damaged = !read_events(recording, &keyframe, body, section.bytes);
            continue;
        }
        if (section.kind == SECTION_TEXTS) {
            damaged = !read_texts(recording->texts, body, section.bytes);
            continue;
        }
        free(keyframe);
        keyframe = section.kind == SECTION_KEYFRAME ? read_keyframe(body, section.bytes, head.peers)
                                                    : NULL;
        damaged = keyframe == NULL;
    }
    free(keyframe);
    if (!damaged) {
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
    size_t room = 1 << 20;
    uint8_t *bytes = malloc(room);
    CHECK(bytes != NULL);
    for (size_t got = *size = 0; (got = fread(bytes + *size, 1, room - *size, file)) > 0;) {
        *size += got;
        if (*size < room) continue;
        bytes = realloc(bytes, room *= 2);
        CHECK(bytes != NULL);
    }
    if (!ferror(file)) return bytes;
    free(bytes);
    return NULL;
}

err_t recording_load(const char *path, struct recording **recording, bool *cut)
{
    size_t size;
    FILE *file = fopen(path, "re");
    uint8_t *bytes = file == NULL ? NULL : read_all(file, &size);
    int error = errno;
    if (file != NULL) fclose(file);
    if (bytes == NULL) return err_set(ERR_SYSTEM, "%s: %s", path, strerror(error));
    err_t err = recording_read(bytes, size, recording, cut);
    free(bytes);
    return err == ERR_OK ? ERR_OK : err_prefix(err, "%s", path);
}

/* shm/region.c - a cluster's shared memory. This file computes the layout from the configuration,
 * and maps the memory. The creator and all readers use the same function for the layout. Only the
 * header is written when a region is created. Fresh memory is zeroed, which represents an empty
 * ring, an unwritten latch or an idle doorbell. As a result, the large rings of 63 peers take up
 * memory only once they are used. */
#include "shm/region.h"

#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>
#include <xxhash.h>

#define REGION_MAGIC 0x45444953474e4952ull /* "RINGSIDE" */
#define REGION_VERSION 1u
/* Areas start and end at page boundaries, so that a process can make the other areas read-only. 64
 * KiB is the largest page size that Linux uses on aarch64. This size is used on all machines, so
 * that the layout is always the same. */
#define AREA_ALIGNMENT 65536u
#define RING_BYTES_MIN 4096u
#define RING_BYTES_MAX (1u << 30)
#define SEALS (F_SEAL_SHRINK | F_SEAL_GROW | F_SEAL_FUTURE_WRITE | F_SEAL_SEAL)

/* The start of the region. It belongs to the supervisor's area. */
struct header {
    /* the magic number is written last, because it marks the region as complete */
    _Atomic uint64_t magic;
    uint64_t version, layout_hash, size;
    struct region_config config;
};

/* Offsets in the region. Arrays are indexed by the endpoint at the other end. */
struct area {
    uint64_t start, end;
    uint64_t producers,
        consumers; /* offsets of the producer and consumer ring state that this endpoint owns */
    uint64_t link_counts; /* the counters of the incoming links */
    uint64_t status_page, preview_page, message_tally,
        held_messages; /* only peers have these pages */
    /* only the supervisor and the peers have a trace */
    uint64_t trace;
    uint64_t message_trace; /* only peers have a message trace */
    uint64_t ring_data;     /* buffers of outgoing rings, aligned to pages */
};
struct layout {
    /* pages that the supervisor writes; link rules are indexed as [to][from] */
    uint64_t clock, cluster_page, lesson_page, link_rules, process_pages, control_pages;
    uint64_t command_log;
    uint64_t hold_rules;      /* they follow the doorbells, because receivers also write them */
    uint64_t doorbells, size; /* offset of the doorbells, which are on the last pages */
    struct area area[ENDPOINT_MAX];
};

struct region {
    int fd;
    uint8_t *base;
    /* private copies of values in the region, because other processes could change the originals */
    struct region_config config;
    struct layout layout;
};

static bool is_peer(const struct region_config *config, uint32_t endpoint)
{
    return endpoint >= 1 && endpoint <= config->slots;
}

static uint32_t endpoint_count(const struct region_config *config)
{
    return 1 + config->slots + config->clients;
}

/* Return the size of a latch in an array. Each latch has its own cache lines. */
static uint64_t latch_stride(size_t words)
{
    return (latch_bytes(words) + CACHE_LINE - 1) & ~(uint64_t)(CACHE_LINE - 1);
}

static uint64_t reserve(uint64_t *cursor, uint64_t bytes, uint64_t alignment)
{
    uint64_t offset = (*cursor + alignment - 1) & ~(alignment - 1);
    *cursor = offset + bytes;
    return offset;
}

static uint64_t outgoing_rings(const struct region_config *config, uint32_t endpoint)
{
    return is_peer(config, endpoint) ? endpoint_count(config) - 1 : config->slots;
}

static void reserve_supervisor(const struct region_config *config, struct layout *layout,
                               uint64_t *cursor)
{
    uint64_t ids = config->slots + 1;
    reserve(cursor, sizeof(struct header), CACHE_LINE);
    layout->clock = reserve(cursor, latch_stride(CLOCK_WORDS), CACHE_LINE);
    layout->cluster_page = reserve(cursor, latch_stride(CLUSTER_PAGE_WORDS), CACHE_LINE);
    layout->lesson_page = reserve(cursor, latch_stride(LESSON_PAGE_WORDS), CACHE_LINE);
    layout->process_pages = reserve(cursor, ids * latch_stride(PROCESS_PAGE_WORDS), CACHE_LINE);
    layout->control_pages = reserve(cursor, ids * latch_stride(CONTROL_PAGE_WORDS), CACHE_LINE);
    layout->link_rules = reserve(cursor, ids * ids * latch_stride(LINK_RULE_WORDS), CACHE_LINE);
    layout->command_log = reserve(cursor, sizeof(struct command_log), CACHE_LINE);
}

static void reserve_area(const struct region_config *config, struct layout *layout,
                         uint32_t endpoint, uint64_t *cursor)
{
    struct area *area = &layout->area[endpoint];
    uint64_t count = endpoint_count(config);
    area->start = reserve(cursor, 0, AREA_ALIGNMENT);
    if (endpoint == SUPERVISOR) reserve_supervisor(config, layout, cursor);
    area->producers = reserve(cursor, count * sizeof(struct ring_producer), 2 * CACHE_LINE);
    area->consumers = reserve(cursor, count * sizeof(struct ring_consumer), 2 * CACHE_LINE);
    area->link_counts = reserve(cursor, count * sizeof(struct link_counts), CACHE_LINE);
    if (is_peer(config, endpoint)) {
        area->status_page = reserve(cursor, latch_stride(STATUS_PAGE_WORDS), CACHE_LINE);
        area->preview_page = reserve(cursor, latch_stride(PREVIEW_PAGE_WORDS), CACHE_LINE);
        area->message_tally = reserve(cursor, sizeof(struct message_tally), CACHE_LINE);
        area->held_messages =
            reserve(cursor, HELD_SLOTS * latch_stride(HELD_MESSAGE_WORDS), CACHE_LINE);
    }
    if (endpoint <= config->slots) area->trace = reserve(cursor, sizeof(struct trace), CACHE_LINE);
    if (is_peer(config, endpoint))
        area->message_trace = reserve(cursor, sizeof(struct trace), CACHE_LINE);
    area->ring_data =
        reserve(cursor, outgoing_rings(config, endpoint) * RING_DATA_BYTES(config->ring_bytes),
                AREA_ALIGNMENT);
    area->end = reserve(cursor, 0, AREA_ALIGNMENT);
}

static void layout_compute(const struct region_config *config, struct layout *layout)
{
    uint64_t cursor = 0;
    memset(layout, 0, sizeof(*layout));
    for (uint32_t i = 0; i < endpoint_count(config); i++) reserve_area(config, layout, i, &cursor);
    layout->doorbells =
        reserve(&cursor, endpoint_count(config) * sizeof(struct doorbell), AREA_ALIGNMENT);
    layout->hold_rules = reserve(&cursor, sizeof(struct hold_rules), CACHE_LINE);
    layout->size = reserve(&cursor, 0, AREA_ALIGNMENT);
}

/* Hash everything that two builds must agree on to share a region. */
static uint64_t layout_hash(const struct layout *layout)
{
    const uint64_t values[] = {
        XXH3_64bits(layout, sizeof(*layout)),
        sizeof(struct header),
        sizeof(struct layout),
        sizeof(struct ring_producer),
        sizeof(struct ring_consumer),
        sizeof(struct doorbell),
        sizeof(struct trace),
        sizeof(struct link_counts),
        sizeof(struct message_tally),
        sizeof(struct status_page),
        offsetof(struct status_page, term_runs),
        offsetof(struct status_page, followers),
        sizeof(struct preview_entry),
        offsetof(struct preview_page, items),
        sizeof(struct trace_event),
        offsetof(struct trace_event, term),
        CLOCK_WORDS,
        CLUSTER_PAGE_WORDS,
        PROCESS_PAGE_WORDS,
        CONTROL_PAGE_WORDS,
        HELD_MESSAGE_WORDS,
        LINK_RULE_WORDS,
        LESSON_PAGE_WORDS,
        sizeof(struct command_log),
        sizeof(struct hold_rules),
        HELD_SLOTS,
        TERM_RUNS_MAX,
        PREVIEW_ENTRIES,
        PREVIEW_ITEMS,
        TRACE_EVENTS,
        ROLE_COUNT,
        MESSAGE_KIND_COUNT,
        TOPIC_COUNT,
        TRACE_KIND_COUNT,
    };
    return XXH3_64bits(values, sizeof(values));
}

/* Return what is wrong with `config`, or NULL. */
static const char *config_error(const struct region_config *config)
{
    if (config->slots < 1 || config->slots > PEER_MAX)
        return "invalid number of peers (expected 1 to 63)";
    if (config->spares >= config->slots) return "all slots are spares";
    if (config->clients > CLIENT_MAX) return "too many clients (expected at most 16)";
    if (config->ring_bytes < RING_BYTES_MIN) return "ring size is less than 4096 bytes";
    if (config->ring_bytes > RING_BYTES_MAX) return "ring size is more than 1 GiB";
    if ((config->ring_bytes & (config->ring_bytes - 1)) != 0)
        return "ring size is not a power of two";
    if (memchr(config->name, '\0', sizeof(config->name)) == NULL)
        return "name is longer than 63 bytes";
    if (memchr(config->bug, '\0', sizeof(config->bug)) == NULL ||
        memchr(config->node_files, '\0', sizeof(config->node_files)) == NULL)
        return "the bug's name or the path of the node directory is not null-terminated";
    return NULL;
}

static err_t region_map(struct region *region, int protection)
{
    void *base = mmap(NULL, region->layout.size, protection, MAP_SHARED, region->fd, 0);
    if (base == MAP_FAILED)
        return err_set(ERR_SYSTEM, "cannot map %llu bytes of shared memory: %s",
                       (unsigned long long)region->layout.size, strerror(errno));
    region->base = base;
    return ERR_OK;
}

static void write_header(struct region *region)
{
    struct header *header = (struct header *)(void *)region->base;
    CHECK(header != NULL);
    header->version = REGION_VERSION;
    header->layout_hash = layout_hash(&region->layout);
    header->size = region->layout.size;
    header->config = region->config;
    atomic_store_explicit(&header->magic, REGION_MAGIC, memory_order_release);
}

static err_t create_memory(struct region *region)
{
    region->fd = memfd_create("ringside", MFD_CLOEXEC | MFD_ALLOW_SEALING);
    if (region->fd < 0)
        return err_set(ERR_SYSTEM, "cannot create shared memory: %s", strerror(errno));
    if (ftruncate(region->fd, (off_t)region->layout.size) != 0)
        return err_set(ERR_SYSTEM, "cannot reserve %llu bytes of shared memory: %s",
                       (unsigned long long)region->layout.size, strerror(errno));
    err_t err = region_map(region, PROT_READ | PROT_WRITE);
    if (err != ERR_OK) return err;
    if (fcntl(region->fd, F_ADD_SEALS, SEALS) != 0)
        return err_set(ERR_SYSTEM, "cannot seal shared memory: %s", strerror(errno));
    write_header(region);
    return ERR_OK;
}

static err_t region_alloc(struct region **region)
{
    *region = calloc(1, sizeof(**region));
    if (*region == NULL) return err_set(ERR_SYSTEM, "out of memory");
    (*region)->fd = -1;
    return ERR_OK;
}

err_t region_create(const struct region_config *config, struct region **region)
{
    const char *error = config_error(config);
    if (error != NULL) return err_set(ERR_INPUT, "%s", error);
    struct region *new_region;
    err_t err = region_alloc(&new_region);
    if (err != ERR_OK) return err;
    new_region->config = *config;
    layout_compute(&new_region->config, &new_region->layout);
    err = create_memory(new_region);
    if (err != ERR_OK) {
        region_close(new_region);
        return err;
    }
    *region = new_region;
    return ERR_OK;
}

/* Check a region before mapping it (G2). pread reports a short file as an error; a mapping would
 * raise SIGBUS. */
static err_t open_and_check(struct region *region, const char *path)
{
    struct header header;
    struct stat status;
    region->fd = open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK);
    if (region->fd < 0) return err_set(ERR_SYSTEM, "%s", strerror(errno));
    if (fstat(region->fd, &status) != 0) return err_set(ERR_SYSTEM, "%s", strerror(errno));
    if (!S_ISREG(status.st_mode)) return err_set(ERR_VERSION, "not shared memory");
    if (pread(region->fd, &header, sizeof(header), 0) != (ssize_t)sizeof(header))
        return err_set(ERR_VERSION, "the file is too short for a header");
    if (header.magic != REGION_MAGIC) return err_set(ERR_VERSION, "wrong magic number");
    if (header.version != REGION_VERSION)
        return err_set(ERR_VERSION, "version %llu (expected %u)",
                       (unsigned long long)header.version, REGION_VERSION);
    const char *error = config_error(&header.config);
    if (error != NULL) return err_set(ERR_VERSION, "impossible configuration: %s", error);
    region->config = header.config;
    settings_sanitize(&region->config.settings);
    layout_compute(&region->config, &region->layout);
    if (header.layout_hash != layout_hash(&region->layout))
        return err_set(ERR_VERSION,
                       "the layout is different, because a different build created the region");
    if (header.size != region->layout.size || (uint64_t)status.st_size != region->layout.size)
        return err_set(ERR_VERSION, "the region has %lld bytes (expected %llu)",
                       (long long)status.st_size, (unsigned long long)region->layout.size);
    int seals = fcntl(region->fd, F_GET_SEALS);
    if (seals == -1 || (seals & SEALS) != SEALS)
        return err_set(ERR_VERSION, "the region is not sealed, so its size could change");
    return region_map(region, PROT_READ);
}

err_t region_attach(const char *path, struct region **region)
{
    struct region *new_region;
    err_t err = region_alloc(&new_region);
    if (err != ERR_OK) return err;
    err = open_and_check(new_region, path);
    if (err != ERR_OK) {
        region_close(new_region);
        return err_prefix(err, "%s", path);
    }
    *region = new_region;
    return ERR_OK;
}

static err_t set_protection(struct region *region, uint64_t start, uint64_t end, int protection)
{
    if (mprotect(region->base + start, end - start, protection) == 0) return ERR_OK;
    return err_set(ERR_SYSTEM, "cannot protect shared memory: %s", strerror(errno));
}

err_t region_protect(struct region *region, uint32_t endpoint)
{
    const struct layout *layout = &region->layout;
    CHECK(endpoint < endpoint_count(&region->config));
    const struct area *area = &layout->area[endpoint];
    err_t err = set_protection(region, 0, layout->doorbells, PROT_READ);
    if (err != ERR_OK) return err;
    return set_protection(region, area->start, area->end, PROT_READ | PROT_WRITE);
}

void region_close(struct region *region)
{
    if (region == NULL) return;
    if (region->base != NULL) munmap(region->base, region->layout.size);
    if (region->fd >= 0) close(region->fd);
    free(region);
}

int region_fd(const struct region *region)
{
    return region->fd;
}

const struct region_config *region_config(const struct region *region)
{
    return &region->config;
}

enum program_kind region_program(const struct region *region)
{
    if (region->config.program == PROGRAM_SERVER) return PROGRAM_SERVER;
    if (region->config.program == PROGRAM_COURSE) return PROGRAM_COURSE;
    return region->config.node_files[0] != '\0' ? PROGRAM_NODE : PROGRAM_OWN;
}

uint32_t region_used_slots(const struct region *region)
{
    uint32_t used = region->config.slots - region->config.spares;
    while (used < region->config.slots && latch_version(region_process_page(region, used + 1)) != 0)
        used++;
    return used;
}

uint32_t region_endpoint_count(const struct region *region)
{
    return endpoint_count(&region->config);
}

bool region_has_ring(const struct region *region, uint32_t from, uint32_t to)
{
    uint32_t count = endpoint_count(&region->config);
    if (from >= count || to >= count || from == to) return false;
    return is_peer(&region->config, from) || is_peer(&region->config, to);
}

static const struct area *endpoint_area(const struct region *region, uint32_t endpoint)
{
    CHECK(endpoint < endpoint_count(&region->config));
    return &region->layout.area[endpoint];
}

static const struct area *peer_area(const struct region *region, uint32_t peer)
{
    CHECK(is_peer(&region->config, peer));
    return &region->layout.area[peer];
}

static void *address(const struct region *region, uint64_t offset)
{
    return region->base + offset;
}

struct ring region_ring(const struct region *region, uint32_t from, uint32_t to)
{
    CHECK(region_has_ring(region, from, to));
    const struct area *sender = endpoint_area(region, from), *receiver = endpoint_area(region, to);
    /* Find the ring among the sender's outgoing rings. A peer has one to every other endpoint;
     * other endpoints have rings only to peers. */
    uint32_t rank = is_peer(&region->config, from) && to < from ? to : to - 1;
    return (struct ring){
        .producer = address(region, sender->producers + to * sizeof(struct ring_producer)),
        .consumer = address(region, receiver->consumers + from * sizeof(struct ring_consumer)),
        .data =
            address(region, sender->ring_data + rank * RING_DATA_BYTES(region->config.ring_bytes)),
        .capacity = region->config.ring_bytes,
    };
}

struct doorbell *region_doorbell(const struct region *region, uint32_t endpoint)
{
    CHECK(endpoint < endpoint_count(&region->config));
    return address(region, region->layout.doorbells + endpoint * sizeof(struct doorbell));
}

struct trace *region_trace(const struct region *region, uint32_t endpoint)
{
    CHECK(endpoint <= region->config.slots);
    return address(region, endpoint_area(region, endpoint)->trace);
}

struct trace *region_message_trace(const struct region *region, uint32_t peer)
{
    return address(region, peer_area(region, peer)->message_trace);
}

struct latch *region_status_page(const struct region *region, uint32_t peer)
{
    return address(region, peer_area(region, peer)->status_page);
}

struct latch *region_preview_page(const struct region *region, uint32_t peer)
{
    return address(region, peer_area(region, peer)->preview_page);
}

struct latch *region_held_message(const struct region *region, uint32_t peer, uint32_t slot)
{
    CHECK(slot < HELD_SLOTS);
    return address(region, peer_area(region, peer)->held_messages +
                               slot * latch_stride(HELD_MESSAGE_WORDS));
}

struct message_tally *region_message_tally(const struct region *region, uint32_t peer)
{
    return address(region, peer_area(region, peer)->message_tally);
}

struct link_counts *region_link_counts(const struct region *region, uint32_t from, uint32_t to)
{
    CHECK(from < endpoint_count(&region->config));
    return address(region,
                   endpoint_area(region, to)->link_counts + from * sizeof(struct link_counts));
}

struct latch *region_clock(const struct region *region)
{
    return address(region, region->layout.clock);
}

struct latch *region_cluster_page(const struct region *region)
{
    return address(region, region->layout.cluster_page);
}

struct latch *region_lesson_page(const struct region *region)
{
    return address(region, region->layout.lesson_page);
}

struct command_log *region_command_log(const struct region *region)
{
    return address(region, region->layout.command_log);
}

struct hold_rules *region_hold_rules(const struct region *region)
{
    return address(region, region->layout.hold_rules);
}

struct latch *region_link_rule(const struct region *region, uint32_t from, uint32_t to)
{
    CHECK(from <= region->config.slots);
    CHECK(to <= region->config.slots);
    /* the rules for all links to one receiver are contiguous */
    uint64_t row = to * (region->config.slots + 1);
    return address(region,
                   region->layout.link_rules + (row + from) * latch_stride(LINK_RULE_WORDS));
}

struct latch *region_process_page(const struct region *region, uint32_t peer)
{
    CHECK(is_peer(&region->config, peer));
    return address(region, region->layout.process_pages + peer * latch_stride(PROCESS_PAGE_WORDS));
}

struct latch *region_control_page(const struct region *region, uint32_t peer)
{
    CHECK(is_peer(&region->config, peer));
    return address(region, region->layout.control_pages + peer * latch_stride(CONTROL_PAGE_WORDS));
}

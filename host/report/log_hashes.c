/* host/report/log_hashes.c - a direct-mapped table. A slot holds a hash, and that hash XOR its
 * key, so a torn slot matches no key (Hyatt and Mann 2002, "A lockless transposition table"). */
#include "host/report/log_hashes.h"

#include <stdatomic.h>
#include <sys/mman.h>
#include <xxhash.h>

enum { SLOTS = 1 << 18, TERMS_PER_INDEX = 4 };

struct log_hashes {
    _Atomic uint64_t origin; /* the key of the origin, or 0 if there is none yet */
    struct {
        _Atomic uint64_t hash, check;
    } slots[SLOTS];
};

struct log_hashes *log_hashes_new(void)
{
    void *memory = mmap(NULL, sizeof(struct log_hashes), PROT_READ | PROT_WRITE,
                        MAP_SHARED | MAP_ANONYMOUS, -1, 0);
    if (memory == MAP_FAILED) check_out_of_memory();
    return memory;
}

void log_hashes_free(struct log_hashes *hashes)
{
    if (hashes != NULL) munmap(hashes, sizeof(*hashes));
}

static uint64_t key_of(struct entry_id id)
{
    return XXH3_64bits(&id, sizeof(id)) | 1;
}

static size_t slot_of(struct entry_id id)
{
    return (id.index * TERMS_PER_INDEX + id.term % TERMS_PER_INDEX) % SLOTS;
}

void log_hashes_offer_origin(struct log_hashes *hashes, struct entry_id id)
{
    uint64_t none = 0;
    atomic_compare_exchange_strong(&hashes->origin, &none, key_of(id));
}

void log_hashes_put(struct log_hashes *hashes, struct entry_id last, uint64_t hash)
{
    atomic_store(&hashes->slots[slot_of(last)].hash, hash);
    atomic_store(&hashes->slots[slot_of(last)].check, hash ^ key_of(last));
}

bool log_hashes_get(const struct log_hashes *hashes, struct entry_id last, uint64_t *hash)
{
    if (atomic_load(&hashes->origin) == key_of(last)) {
        *hash = 0;
        return true;
    }

    uint64_t found = atomic_load(&hashes->slots[slot_of(last)].hash);
    if ((found ^ atomic_load(&hashes->slots[slot_of(last)].check)) != key_of(last)) return false;
    *hash = found;
    return true;
}

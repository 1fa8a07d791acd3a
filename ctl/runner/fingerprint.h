/* ctl/runner/fingerprint.h - says which code a result is about.
 *
 * The words of a command don't: `--node ./raft.py` stays the same after the node has lost its
 * fsync, and yesterday's results would then vouch for today's code. So a result has a hash of each
 * file that its command names. Files that these import or open are not seen, except for the
 * packages of a Go adapter.
 *
 * Owns   these hashes, and their form in JSON.
 * Leaves comparing shards to ctl/runner/merge.h. */
#ifndef CTL_RUNNER_FINGERPRINT_H
#define CTL_RUNNER_FINGERPRINT_H

#include "base/base.h"
#include "base/err.h"
#include "base/raft/program.h"

/* A zeroed struct is unknown, as in the results of versions before 1.5. */
struct fingerprint {
    char version[16]; /* of Ringside */
    char *directory;  /* to which the paths are relative */
    struct hashed_file {
        char *path; /* a file, or a folder of Go code */
        uint64_t hash;
    } *files;
    size_t count;
};

/* Return the fingerprint of this Ringside and the program. Release it with fingerprint_free(). */
struct fingerprint fingerprint_of(const struct program_under_test *program);
/* Add a file, such as a plan. Do nothing unless it is a readable, regular file. */
void fingerprint_add_file(struct fingerprint *fingerprint, const char *path);
void fingerprint_free(struct fingerprint *fingerprint);

static inline bool fingerprint_is_known(const struct fingerprint *fingerprint)
{
    return fingerprint->directory != NULL;
}
/* Return ERR_INPUT and name a difference, unless both have the same version and contents. The paths
 * may differ, as they do between machines. */
err_t fingerprint_check(const struct fingerprint *first, const struct fingerprint *other);
/* Return the path of a file that this machine has with other contents, or NULL. */
const char *fingerprint_find_change(const struct fingerprint *fingerprint);

struct json_t;
/* Add the member `fingerprint`, if it is known. */
void fingerprint_to_json(const struct fingerprint *fingerprint, struct json_t *object);
/* Fill a zeroed fingerprint from that member, if there is one. Return false if it is invalid. */
bool fingerprint_from_json(struct fingerprint *fingerprint, const struct json_t *object);

#endif

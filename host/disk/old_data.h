/* host/disk/old_data.h - notices when a node reads data that is older than its incarnation.
 * Owns   two findings: the node keeps its own state in a file, or has read that of another run.
 * Leaves what other runs have done to host/shared/file_history.h.
 * Always (OD1) a file that is opened for both reading and writing counts only once it is read,
 *              because many debug logs are opened that way. */
#ifndef HOST_DISK_OLD_DATA_H
#define HOST_DISK_OLD_DATA_H

#include "host/disk/file_calls.h"
#include "host/disk/outside_files.h"

/* The texts and `outside` must stay valid. */
struct old_data_config {
    uint64_t run;
    const char *root, *directory; /* of all nodes, and of this one */
    const char *work;             /* host/shared/work_directory.h, or NULL */
    const struct outside_files *outside;
    /* Each is called when a file shows it. `path` is the name that the user knows. */
    void (*on_own_state)(void *context);
    void (*on_other_run)(void *context, const char *path);
    void *context;
    bool knows_own_state; /* on_own_state() is not needed */
};
struct old_data;

/* Call this before the node starts. Aborts if out of memory. */
struct old_data *old_data_open(const struct old_data_config *config);
void old_data_close(struct old_data *data); /* accepts NULL, as the next two do */
/* Take note of any call, before it is executed. */
void old_data_note(struct old_data *data, const struct file_call *call, bool is_starting);
/* Look for reads from open files (OD1). Does not block. */
void old_data_poll(struct old_data *data);

#endif

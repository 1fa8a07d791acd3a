/* node/storage/damage.c - changes and empties the files of a peer. */
#include "node/storage/damage.h"

#include "node/storage/journal.h"
#include "node/storage/snapshot_file.h"
#include "node/storage/snapshot_store.h"

enum { LOG_FILE = SNAPSHOT_FILES }; /* the log's number follows those of the snapshots */

static err_t open_file(const struct store_config *config, uint32_t number, struct data_file *file)
{
    struct store_config intruder = *config;
    intruder.ignores_lock = true;
    if (number == LOG_FILE)
        return data_file_open(&intruder, JOURNAL_FILE_NAME, config->file_fd, file);
    return data_file_open(&intruder, snapshot_store_file_name(number), config->snapshot_fds[number],
                          file);
}

static err_t change_byte(const struct data_file *file, uint64_t position)
{
    uint8_t byte = 0;
    int error = data_file_read(file, &byte, 1, position);
    if (error == EDAMAGED) return ERR_OK; /* the file is already too short */

    byte++; /* a second flip of a bit would repair the first */
    if (error == 0) error = data_file_write(file, &byte, 1, position);
    return data_file_result(file, error);
}

err_t damage_log(const struct store_config *config)
{
    struct data_file file;
    if (open_file(config, LOG_FILE, &file) != ERR_OK) return ERR_STORAGE;

    err_t err = change_byte(&file, journal_newest_position(config));
    data_file_close(&file);
    return err;
}

err_t damage_snapshots(const struct store_config *config)
{
    err_t result = ERR_EMPTY;
    for (uint32_t number = 0; number < SNAPSHOT_FILES && result != ERR_STORAGE; number++) {
        struct snapshot_file snapshot;
        err_t err = open_file(config, number, &snapshot.file);
        if (err == ERR_OK) err = snapshot_file_identify(&snapshot, config->cluster);
        /* lookups do not read this byte, so the peer stops when a simulated one would */
        if (err == ERR_OK) err = change_byte(&snapshot.file, 0);
        if (err != ERR_EMPTY) result = err;
        data_file_close(&snapshot.file);
    }
    return result;
}

err_t damage_wipe(const struct store_config *config)
{
    for (uint32_t number = 0; number <= LOG_FILE; number++) {
        struct data_file file;
        err_t err = open_file(config, number, &file);
        if (err == ERR_OK) err = data_file_result(&file, data_file_truncate(&file, 0));
        data_file_close(&file);
        if (err == ERR_STORAGE) return err;
    }
    return ERR_OK;
}

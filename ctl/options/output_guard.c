/* ctl/options/output_guard.c - compares each output with the other files of the command line. */
#include "ctl/options/output_guard.h"

#include "base/base.h"
#include "base/memory_check.h"
#include "cluster/live/data_marks.h"
#include "cluster/temporary_files.h"
#include "ctl/options/shell_command.h"
#include "host/shared/node_files.h"

#include <fnmatch.h>
#include <libgen.h>
#include <limits.h>
#include <regex.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

struct place {
    char path[2 * PATH_MAX]; /* without symbolic links */
    bool exists;
    struct stat status;
};

/* Find the file that opening `path` for writing would create or replace. */
static void locate(const char *path, struct place *place)
{
    enum { LINKS_MAX = 40 };
    place->exists = stat(path, &place->status) == 0;
    snprintf(place->path, sizeof(place->path), "%s", path);

    for (int links = 0; links < LINKS_MAX; links++) {
        char name[NAME_MAX + 1], folder[PATH_MAX], target[PATH_MAX] = "";
        const char *slash = strrchr(place->path, '/');
        snprintf(name, sizeof(name), "%.*s", NAME_MAX, slash != NULL ? slash + 1 : place->path);
        bool is_link = readlink(place->path, target, sizeof(target) - 1) > 0;
        if (realpath(dirname(place->path), folder) == NULL) break;

        if (target[0] == '/') snprintf(place->path, sizeof(place->path), "%s", target);
        else snprintf(place->path, sizeof(place->path), "%s/%s", folder, is_link ? target : name);
        if (!is_link) return;
    }
    snprintf(place->path, sizeof(place->path), "%s", path);
}

static bool is_file(const struct place *place, const struct stat *status)
{
    return place->exists && place->status.st_dev == status->st_dev &&
           place->status.st_ino == status->st_ino;
}

static bool is_at(const struct place *place, const char *path)
{
    struct place other;
    locate(path, &other);
    return other.exists ? is_file(place, &other.status) : strcmp(place->path, other.path) == 0;
}

struct word_search {
    const struct place *place;
    bool is_found;
};

static void compare_word(void *context, const char *word, bool is_redirection)
{
    UNUSED(is_redirection);
    struct word_search *search = context;
    search->is_found |= is_at(search->place, word);
}

/* Return true if one of the words of a shell command names the file. */
static bool is_in_command(const struct place *place, const char *command)
{
    struct word_search search = { place, false };
    shell_command_each_word(command, compare_word, &search);
    return search.is_found;
}

static bool is_peer_data(const struct place *place, const char *directory)
{
    char root[PATH_MAX];
    if (realpath(directory, root) == NULL || !path_is_inside(place->path, root)) return false;

    const char *rest = place->path + strlen(root);
    return strcmp(rest, "/" DATA_MARKS_FILE_NAME) == 0 || fnmatch("/peer-[0-9]*/*", rest, 0) == 0;
}

static bool is_input(const struct place *place, const struct named_file *input)
{
    struct stat status;
    if (strcmp(input->path, "-") == 0)
        return fstat(STDIN_FILENO, &status) == 0 && is_file(place, &status);
    if (is_at(place, input->path) || is_peer_data(place, input->path)) return true;

    return place->exists && input->option != NULL && is_in_command(place, input->path);
}

static bool begins_with(const char *path, const char *signature)
{
    char start[SIGNATURE_BYTES + 1] = "";
    FILE *file = signature != NULL ? fopen(path, "re") : NULL;
    if (file == NULL) return false;
    start[fread(start, 1, SIGNATURE_BYTES, file)] = '\0';
    fclose(file);

    regex_t pattern;
    regmatch_t match;
    CHECK_ALLOCATING(regcomp(&pattern, signature, REG_EXTENDED) == 0);
    bool is_match = regexec(&pattern, start, 1, &match, 0) == 0 && match.rm_so == 0;
    regfree(&pattern);
    return is_match;
}

static err_t refuse(const struct named_file *output, const char *victim, const char *option)
{
    return err_set(ERR_INPUT, "--%s would replace %.512s, which is %s%s; choose another name",
                   output->option, output->path, victim, option);
}

/* Check `output` against the inputs, and against the outputs of other options. */
static err_t check_file(const struct named_file *output, const struct named_file *outputs,
                        size_t output_count, const struct named_file *inputs, size_t input_count)
{
    struct place place;
    locate(output->path, &place);
    if (strcmp(output->path, "-") == 0 || (place.exists && !S_ISREG(place.status.st_mode)))
        return ERR_OK;

    for (const struct named_file *input = inputs; input < inputs + input_count; input++) {
        if (!is_input(&place, input)) continue;
        return input->option != NULL ? refuse(output, "used by --", input->option)
                                     : refuse(output, "an input", "");
    }

    for (const struct named_file *other = outputs; other < outputs + output_count; other++) {
        bool is_other_file = other->option != output->option && strcmp(other->path, "-") != 0;
        if (is_other_file && is_at(&place, other->path))
            return refuse(output, "also the file of --", other->option);
    }

    bool has_contents = place.exists && place.status.st_size > 0;
    if (has_contents && !begins_with(output->path, output->signature))
        return refuse(output, "not an earlier output of --", output->option);
    return ERR_OK;
}

err_t output_guard_check(const struct named_file *output, const struct named_file *outputs,
                         size_t output_count, const struct named_file *inputs, size_t input_count)
{
    /* plans are not listed, because artifact_open_beside never replaces one */
    static const struct {
        const char *kind, *suffix, *signature;
    } companions[] = { { "trace", ".log", LOG_SIGNATURE },
                       { "messages", ".log", MESSAGES_SIGNATURE },
                       { "test", ".log", TIMELINE_SIGNATURE },
                       { "harm", ".rec", RECORDING_SIGNATURE } };

    err_t err = check_file(output, outputs, output_count, inputs, input_count);
    if (strcmp(output->option, "record") != 0) return err;

    for (size_t i = 0; err == ERR_OK && i < COUNT(companions); i++) {
        char path[ARTIFACT_PATH_MAX];
        const struct named_file companion = { "record", path, companions[i].signature };
        if (artifact_name_beside(output->path, companions[i].kind, companions[i].suffix, path))
            err = check_file(&companion, outputs, output_count, inputs, input_count);
    }
    return err;
}

/* viz/export/redaction.c - rebuilds the command from its harmless words, and removes the others
 * from texts. */
#include "viz/export/redaction.h"

#include "base/text.h"
#include "viz/export/program_file.h"

#include <ctype.h>
#include <fnmatch.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define OMITTED "..."
#define PATH_ENDS " \t\n'\"`()[]<>,;:="

enum {
    SECRET_BYTES_MIN = 6,
    CUT_SECRET_BYTES_MIN = 10, /* a quoted line may end in the middle of a secret */
    SECRETS_MAX = 256,
    COMMAND_BYTES = 1024
};

struct redaction {
    const struct recording *recording;
    char command[COMMAND_BYTES];
    char *secrets[SECRETS_MAX];
    size_t secret_count;
};

/* ---- the command ---- */

static void add_secret(struct redaction *redaction, const char *text, size_t length)
{
    if (length < SECRET_BYTES_MIN || text[0] == '-') return;
    if (redaction->secret_count == SECRETS_MAX) return; /* only a crafted recording has so many */
    redaction->secrets[redaction->secret_count++] = xstrndup(text, length);
}

/* Such a path names nothing outside of the author's project. */
static bool is_in_project(const char *path)
{
    return fnmatch("@([/~]*|*..*|*[$`]*)", path, FNM_EXTMATCH) != 0;
}

/* Of `program`, which is one of the words or NULL, only a folder outside the project is secret. */
static void add_secrets(struct redaction *redaction, const struct shell_words *words,
                        const char *program)
{
    for (size_t i = 0; i < words->count; i++) {
        const char *text = words->items[i].text, *sign = strchr(text, '=');
        if (text == program) {
            const char *slash = strrchr(text, '/');
            if (slash != NULL && !is_in_project(text))
                add_secret(redaction, text, (size_t)(slash - text));
            continue;
        }

        add_secret(redaction, text, strlen(text));
        if (sign != NULL) add_secret(redaction, sign + 1, strlen(sign + 1));
    }
}

/* Keep the words that start the program, and mark all others with OMITTED. */
static void add_program(struct redaction *redaction, struct out *out, const char *command)
{
    struct shell_words words = shell_words_split(command);
    const char *program = program_file_find(&words);
    add_secrets(redaction, &words, program);

    char text[COMMAND_BYTES] = "";
    struct out kept = { text, sizeof(text), 0 };
    bool is_omitting = false, is_before = true;
    for (size_t i = 0; i < words.count && program != NULL; i++) {
        const char *word = words.items[i].text;
        bool is_shown = word == program || (is_before && program_file_is_launcher(word));
        if (word == program) is_before = false;
        if (!is_shown && is_omitting) continue;

        is_omitting = !is_shown;
        if (kept.length > 0) out_add(&kept, " ");
        if (!is_shown) out_add(&kept, OMITTED);
        else if (is_in_project(word)) out_shell_word(&kept, word);
        else if (word != program) out_shell_word(&kept, basename(word));
        else {
            out_add(&kept, "DIR/");
            out_shell_word(&kept, basename(word));
        }
    }

    out_shell_command(out, program != NULL ? text : "PROGRAM");
    shell_words_free(&words);
}

/* Return the kind of program that an option such as --node selects, or PROGRAM_OWN. */
static enum program_kind kind_of_option(const char *word)
{
    for (enum program_kind kind = 0; kind < PROGRAM_KIND_COUNT; kind++) {
        char option[32];
        if (program_rows[kind].option == NULL) continue;

        snprintf(option, sizeof(option), "--%s", program_rows[kind].option);
        if (strcmp(word, option) == 0) return kind;
    }
    return PROGRAM_OWN;
}

static void add_word(struct redaction *redaction, struct out *out, const char *previous,
                     const char *word)
{
    enum program_kind kind = kind_of_option(previous);
    bool is_built = program_has(kind, IS_BUILT);
    if (is_built && !is_in_project(word)) {
        add_secret(redaction, word, strlen(word));
        out_add(out, "DIR");
    } else if (!is_built && program_has(kind, RUNS_PROGRAM)) {
        add_program(redaction, out, word);
    } else if (strcmp(previous, "--go-args") == 0) {
        struct shell_words arguments = shell_words_split(word);
        add_secrets(redaction, &arguments, NULL);
        shell_words_free(&arguments);
        out_add(out, "WORDS");
    } else {
        out_shell_word(out, word);
    }
}

static void read_command(struct redaction *redaction, const char *command)
{
    struct shell_words words = shell_words_split(command);
    struct out out = { redaction->command, sizeof(redaction->command), 0 };
    for (size_t i = 0; i < words.count; i++) {
        if (i > 0) out_add(&out, " ");
        add_word(redaction, &out, i > 0 ? words.items[i - 1].text : "", words.items[i].text);
    }
    shell_words_free(&words);
}

struct redaction *redaction_new(const struct recording *recording)
{
    struct redaction *redaction = xcalloc(1, sizeof(*redaction));
    redaction->recording = recording;

    /* a recording of `up` has only the options */
    const char *command = recording_reproducer(recording, REPRODUCER_COMMAND);
    bool has_command = command[0] != '\0';
    read_command(redaction,
                 has_command ? command : recording_reproducer(recording, REPRODUCER_OPTIONS));
    if (!has_command) redaction->command[0] = '\0';
    return redaction;
}

void redaction_free(struct redaction *redaction)
{
    for (size_t i = 0; i < redaction->secret_count; i++) free(redaction->secrets[i]);
    free(redaction);
}

const char *redaction_command(const struct redaction *redaction)
{
    return redaction->command;
}

/* ---- texts ---- */

/* Return the length of the longest secret at `text`, or 0. */
static size_t secret_length(const struct redaction *redaction, const char *text)
{
    size_t longest = 0;
    for (size_t i = 0; i < redaction->secret_count; i++) {
        const char *secret = redaction->secrets[i];
        size_t length = 0;
        while (secret[length] != '\0' && secret[length] == text[length]) length++;

        bool is_match = secret[length] == '\0' || length >= CUT_SECRET_BYTES_MIN;
        if (is_match) longest = MAX_OF(longest, length);
    }
    return longest;
}

/* Replace the first `length` bytes of `text` with OMITTED, which must not be longer. */
static void omit(char *text, size_t length)
{
    char *end = mempcpy(text, OMITTED, strlen(OMITTED));
    memmove(end, text + length, strlen(text + length) + 1);
}

/* Return how many bytes at `text` are the folders of an absolute path, or 0. */
static size_t folders_length(const struct redaction *redaction, const char *text)
{
    if (text[0] != '/') return 0;

    /* the command shows where a path with spaces ends */
    size_t known = secret_length(redaction, text);
    size_t length = known + strcspn(text + known, PATH_ENDS);
    const char *slash = memrchr(text, '/', length);
    if (slash == text) return 0;

    /* a name without a dot may be a folder too */
    size_t folders = (size_t)(slash - text);
    bool is_file = memchr(slash, '.', length - folders) != NULL;
    return is_file ? folders : length;
}

void redact_text(const struct redaction *redaction, char *text)
{
    if (!program_has(recording_get_header(redaction->recording)->program, RUNS_PROGRAM)) return;

    for (char *at = text; *at != '\0'; at++) {
        bool is_in_word = at > text && (isalnum((unsigned char)at[-1]) || at[-1] == '.');
        size_t length = is_in_word ? 0 : folders_length(redaction, at);
        if (length < strlen(OMITTED)) length = secret_length(redaction, at);
        if (length > 0) omit(at, length);
    }
}

static void redact_violation(const struct redaction *redaction, struct violation *violation)
{
    redact_text(redaction, violation->detail);
    redact_text(redaction, violation->stall_details);
}

struct violation redacted_violation(const struct redaction *redaction)
{
    struct violation violation = *recording_violation(redaction->recording);
    redact_violation(redaction, &violation);
    return violation;
}

void redact_explanation(const struct redaction *redaction, struct explanation *explanation)
{
    for (uint32_t i = 0; i < explanation->count; i++)
        redact_text(redaction, explanation->step[i].text);
}

void redact_model(const struct redaction *redaction, struct model *model)
{
    redact_violation(redaction, &model->cluster.page.first_violation);

    for (uint32_t id = 1; id <= model->cluster.slots; id++) {
        struct node_output *output = &model->output[id];
        redact_text(redaction, model->cluster.peer[id].process.death_reason);
        redact_text(redaction, output->path);
        for (uint32_t i = 0; i < output->count; i++) redact_text(redaction, output->lines[i]);
    }
}

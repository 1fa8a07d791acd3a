/* ctl/options/options.c - parses a subcommand's options. It converts the table of options for
 * getopt_long, and reports each error in one line. */
#include "ctl/options/options.h"

#include "base/base.h"
#include "base/size.h"
#include "ctl/subcommands.h"
#include "fault/command.h"

#include <ctype.h>
#include <errno.h>
#include <fcntl.h>
#include <getopt.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

enum { OPTIONS_MAX = 64, HEADINGS_MAX = 12, KEY_FIRST = 1000 };

/* The options of the current subcommand, followed by an empty row. */
static struct option_row options[OPTIONS_MAX + 1];
static size_t option_count;
/* The headings of the help. Group N, starting at 1, has headings[N - 1]. */
static const char *headings[HEADINGS_MAX];
static int groups[OPTIONS_MAX]; /* the group of each option */
static int heading_count, current_group;
static const struct syntax *current_syntax;
/* the last value of each option, or NULL */
static const char *values[OPTIONS_MAX];
/* if true, options_parse fills these tables and returns without parsing */
static bool is_listing_only;

static void start_group(const char *heading)
{
    int index = 0;
    while (index < heading_count && strcmp(headings[index], heading) != 0) index++;

    CHECK(index < HEADINGS_MAX);
    if (index == heading_count) headings[heading_count++] = heading;
    current_group = index + 1;
}

static bool ends_table(const struct option_row *row)
{
    return row == NULL || (row->name == NULL && row->table == NULL && row->heading == NULL);
}

static void list_options(const struct option_row *row)
{
    for (; !ends_table(row); row++) {
        if (row->heading != NULL) start_group(row->heading);
        if (row->table != NULL) list_options(row->table);
        if (row->name == NULL) continue;

        if (heading_count == 0) start_group("Options");
        CHECK(option_count < OPTIONS_MAX);
        values[option_count] = NULL;
        groups[option_count] = current_group;
        options[option_count++] = *row;
    }
    options[option_count] = (struct option_row){ 0 };
}

const struct option_row *options_list(int (*run)(int argc, char **argv), const char *name)
{
    char copy[32], *argv[] = { copy, NULL };
    snprintf(copy, sizeof(copy), "%s", name);
    is_listing_only = true;
    run(1, argv);
    is_listing_only = false;
    return options;
}

/* ---- values that look like options: "skew -5%", "put balance -5" ---- */

/* replaces a value's leading minus sign, so that getopt does not take it for an option */
enum { MASK = '\001' };
/* The arguments whose minus sign was replaced with MASK. They are tracked here because an argument
 * may already contain MASK. */
static char **masked;
static int masked_count;

static void mask(char *argument)
{
    if (argument[0] != '-' || !isdigit((unsigned char)argument[1])) return;
    argument[0] = MASK;
    masked[masked_count++] = argument;
}

static void unmask(char *argument)
{
    for (int i = 0; i < masked_count; i++)
        if (masked[i] == argument) argument[0] = '-';
}

/* ---- values ---- */

/* Check that a file can be written, without changing it. A mistyped path is then reported before
 * the run, not after it. */
static err_t check_output(const char *name, const char *path)
{
    struct stat status;
    int error = 0;
    if (strcmp(path, "-") == 0) return ERR_OK;
    if (stat(path, &status) == 0) {
        if (S_ISDIR(status.st_mode)) error = EISDIR;
        else if (access(path, W_OK) != 0) error = errno;
    } else {
        int fd = open(path, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600);
        /* EEXIST means that `path` is a symbolic link to a file that does not exist yet */
        if (fd < 0 && errno != EEXIST) error = errno;
        if (fd >= 0) close(fd);
        if (fd >= 0) unlink(path);
    }
    return error == 0 ? ERR_OK : err_set(ERR_INPUT, "%s %.512s: %s", name, path, strerror(error));
}

int output_finish(int code)
{
    errno = 0; /* if only an earlier write failed, errno stays 0 and the reason is unknown */
    if (fflush(stdout) == 0 && !ferror(stdout)) return code;
    fprintf(stderr, "ringside: cannot write to standard output: %s\n",
            errno != 0 ? strerror(errno) : "some of the output is missing");
    return code == EXIT_OK ? EXIT_INPUT : code;
}

/* The original standard output, after output_reserve_stdout(). */
static FILE *reserved_stdout;

err_t output_reserve_stdout(void)
{
    if (reserved_stdout != NULL) return ERR_OK;

    reserved_stdout = fdopen(fcntl(STDOUT_FILENO, F_DUPFD_CLOEXEC, 0), "w");
    if (reserved_stdout != NULL && dup2(STDERR_FILENO, STDOUT_FILENO) >= 0) return ERR_OK;
    return err_set(ERR_SYSTEM, "standard output: %s", strerror(errno));
}

bool output_can_be_rewritten(const char *path)
{
    struct stat file;
    return strcmp(path, "-") != 0 && (stat(path, &file) != 0 || S_ISREG(file.st_mode));
}

err_t output_write(const char *option, const char *path, const char *text)
{
    bool is_stdout = strcmp(path, "-") == 0;
    FILE *standard = reserved_stdout != NULL ? reserved_stdout : stdout;
    FILE *file = is_stdout ? standard : fopen(path, "we");
    bool ok = file != NULL && fputs(text, file) != EOF;
    if (file != NULL && (is_stdout ? fflush(file) : fclose(file)) != 0) ok = false;
    return ok ? ERR_OK : err_set(ERR_SYSTEM, "%s %s: %s", option, path, strerror(errno));
}

static err_t set_option(const struct option_row *row, const char *value)
{
    char name[32];
    uint64_t number = 0;
    err_t err = ERR_OK;
    snprintf(name, sizeof(name), "--%s", row->name);
    if (row->flag != NULL) *row->flag = true;
    if (value == NULL) return row->parse != NULL ? row->parse(NULL, row->context) : ERR_OK;
    if (row->output != NULL && value[0] == '-' && value[1] != '\0')
        return err_set(ERR_INPUT, "invalid %s '%.64s' (expected a file name, such as ./%.64s)",
                       name, value, value);

    if (row->text != NULL) *row->text = value;
    if (row->output != NULL) {
        *row->output = value;
        err = check_output(name, value);
    }
    if (row->number != NULL || row->number32 != NULL)
        err = number_parse(name, value, row->low, row->high, &number);
    if (row->number != NULL) *row->number = number;
    if (row->number32 != NULL) *row->number32 = (uint32_t)number;
    if (row->bytes != NULL && (err = size_parse(value, row->bytes)) != ERR_OK)
        err_prefix(err, "%s", name);
    if (row->time_ns != NULL && time_parse(value, row->time_ns) != ERR_OK)
        err = err_set(ERR_INPUT, "invalid %s '%.64s' (expected a time such as 300ms, 1.5s or 2m)",
                      name, value);
    return err == ERR_OK && row->parse != NULL ? row->parse(value, row->context) : err;
}

/* ---- help ---- */

enum { HELP_WIDTH = 79, HELP_COLUMN = 29 };

/* Print `text` up to its end or a \v, and end the line. The cursor is in column `indent`, where
 * further lines also start. A line that starts with a space is not wrapped. */
static void print_wrapped(const char *text, int indent)
{
    int column = indent;
    while (*text != '\0' && *text != '\v') {
        bool is_verbatim = column == indent && *text == ' ';
        int length = (int)strcspn(text, is_verbatim ? "\n\v" : " \n\v");
        if (column > indent && column + 1 + length > HELP_WIDTH)
            column = printf("\n%*s", indent, "") - 1;
        column += printf("%s%.*s", column > indent ? " " : "", length, text);

        text += length;
        if (*text == '\n') column = printf("\n%*s", indent, "") - 1;
        if (*text == '\n' || *text == ' ') text++;
    }
    if (column > indent) printf("\n");
}

static void print_option(const struct option_row *row)
{
    int column = row->letter != 0 ? printf("  -%c, ", row->letter) : printf("      ");
    column += printf("--%s", row->name);
    if (row->value != NULL) column += printf(row->is_value_optional ? "[=%s]" : "=%s", row->value);

    if (column >= HELP_COLUMN) column = printf("\n") - 1;
    printf("%*s", HELP_COLUMN - column, "");
    print_wrapped(row->help, HELP_COLUMN);
}

static void print_usage(const char *title, const char *arguments)
{
    const char *label = "Usage";
    do {
        int length = (int)strcspn(arguments, "\n");
        printf("%s: %s [OPTION...]%s%.*s\n", label, title, length > 0 ? " " : "", length,
               arguments);
        arguments += length;
        label = "   or";
    } while (*arguments++ != '\0');
}

static _Noreturn void print_help(const char *title)
{
    const struct syntax *syntax = current_syntax;
    print_usage(title, syntax->arguments != NULL ? syntax->arguments : "");
    print_wrapped(syntax->description, 0);

    start_group(heading_count <= 1 ? "Options" : "Other options");
    for (int group = 1; group <= heading_count; group++) {
        printf("\n%s:\n", headings[group - 1]);
        for (size_t i = 0; i < option_count; i++)
            if (groups[i] == group) print_option(&options[i]);
        if (group == current_group)
            print_option(&(struct option_row){ "help", 'h', .help = "print this help" });
    }

    const char *details = strchr(syntax->description, '\v');
    if (details != NULL) {
        printf("\n");
        print_wrapped(details + 1, 0);
    }

    printf("\nExamples:\n");
    for (size_t i = 0; i < COUNT(syntax->examples) && syntax->examples[i] != NULL; i++)
        printf("  %s\n", syntax->examples[i]);
    exit(output_finish(EXIT_OK));
}

/* ---- parsing ---- */

/* An option without a letter has the key KEY_FIRST plus its index. */
static int key_of(size_t index)
{
    return options[index].letter != 0 ? options[index].letter : KEY_FIRST + (int)index;
}

static int next_key(int argc, char **argv)
{
    struct option names[OPTIONS_MAX + 1] = { 0 };
    char letters[3 * OPTIONS_MAX + 2];
    struct out out = { letters, sizeof(letters), 0 };
    out_add(&out, "h");

    for (size_t i = 0; i < option_count; i++) {
        const struct option_row *row = &options[i];
        int has_value = row->value != NULL ? required_argument : no_argument;
        if (row->is_value_optional) has_value = optional_argument;

        names[i] = (struct option){ row->name, has_value, NULL, key_of(i) };
        if (row->letter != 0) out_add(&out, "%c%.*s", row->letter, has_value, "::");
    }
    return getopt_long(argc, argv, letters, names, NULL);
}

/* Return true if `word` is one of the long options, with or without a value. */
static bool is_option(const char *word)
{
    if (strncmp(word, "--", 2) != 0) return false;

    const char *name = word + 2;
    size_t length = strcspn(name, "=");
    for (const struct option_row *row = options; row->name != NULL; row++)
        if (strlen(row->name) == length && strncmp(row->name, name, length) == 0) return true;
    return false;
}

/* Set the option that getopt has just read. It takes any next word for the value. */
static err_t take_option(size_t index, char **argv)
{
    const struct option_row *row = &options[index];
    bool is_next_word = optarg != NULL && optarg == argv[optind - 1];
    if (is_next_word && is_option(optarg)) {
        optind--;
        return err_set(ERR_INPUT, "--%s lacks its value (expected %s before %.64s)", row->name,
                       row->value, optarg);
    }

    err_t err = set_option(row, optarg);
    values[index] = row->output != NULL ? *row->output : optarg;
    return err;
}

/* Report only the first mistake, but read on, so that all outputs and inputs are known. */
static bool parse_options(const char *name, int argc, char **argv)
{
    bool is_valid = true, wants_help = false;
    optind = 0; /* start over */
    opterr = true;

    for (int key; (key = next_key(argc, argv)) != -1; opterr = is_valid) {
        wants_help |= key == 'h';         /* it may be the start of a mistake, such as -html */
        if (key == '?') is_valid = false; /* getopt has reported it */
        if (optarg != NULL) unmask(optarg);

        for (size_t i = 0; i < option_count; i++) {
            if (key_of(i) != key || take_option(i, argv) == ERR_OK) continue;

            if (is_valid) subcommand_fail(name);
            is_valid = false;
        }
    }

    if (wants_help && is_valid) print_help(argv[0]);

    for (int i = optind; i < argc; i++) unmask(argv[i]);
    return is_valid;
}

static bool check_count(const struct syntax *syntax, const char *name, int count, char **arguments)
{
    const char *expected = syntax->arguments != NULL ? syntax->arguments : "[OPTION...]";
    if (count > syntax->max_arguments)
        err_set(ERR_INPUT, "unexpected argument '%.64s' (usage: %s %s)",
                arguments[syntax->max_arguments], subcommand_title(name), expected);
    else if (count < syntax->min_arguments)
        err_set(ERR_INPUT, "usage: %s %s", subcommand_title(name), expected);
    else return true;
    return false;
}

/* Return true if no output replaces a file that is needed. Unset only those that would, so that the
 * caller can still replace an old result. Any argument may name an input. */
static bool check_outputs(int count, char **arguments)
{
    struct named_file outputs[OPTIONS_MAX];
    const char **variables[OPTIONS_MAX];
    struct named_file *inputs = xcalloc(OPTIONS_MAX + (size_t)count, sizeof(*inputs));
    size_t output_count = 0, input_count = 0;
    for (int i = 0; i < count; i++) inputs[input_count++].path = arguments[i];

    for (size_t i = 0; i < option_count; i++) {
        const struct named_file file = { options[i].name, values[i], options[i].signature };
        if (file.path != NULL && options[i].is_input) inputs[input_count++] = file;
        if (file.path == NULL || options[i].output == NULL) continue;

        variables[output_count] = options[i].output;
        outputs[output_count++] = file;
    }

    /* go backward, so that the error of the first output remains */
    bool are_safe = true;
    for (size_t i = output_count; i-- > 0;) {
        if (output_guard_check(&outputs[i], outputs, output_count, inputs, input_count) == ERR_OK)
            continue;
        *variables[i] = NULL;
        are_safe = false;
    }

    free(inputs);
    return are_safe;
}

int options_parse(const struct syntax *syntax, const struct option_row *rows, int argc, char **argv)
{
    current_syntax = syntax;
    option_count = 0;
    heading_count = 0;
    list_options(rows);
    if (is_listing_only) return -1;

    char *name = argv[0], full[64];
    snprintf(full, sizeof(full), "%s", subcommand_title(name));
    masked = xcalloc((size_t)argc, sizeof(*masked));
    masked_count = 0;
    for (int i = 1; i < argc && strcmp(argv[i], "--") != 0; i++) {
        if (strcmp(argv[i], "--help") == 0 || strcmp(argv[i], "-?") == 0) print_help(full);
        if (strcmp(argv[i], "--version") == 0) {
            printf("ringside " RINGSIDE_VERSION "\n");
            exit(output_finish(EXIT_OK));
        }
        mask(argv[i]);
    }
    argv[0] = full;
    bool has_valid_options = parse_options(name, argc, argv);
    argv[0] = name;
    free(masked);

    int first = optind;
    bool has_safe_outputs = check_outputs(argc - first, argv + first);
    if (!has_valid_options) return -1;
    if (has_safe_outputs && check_count(syntax, name, argc - first, argv + first)) return first;

    subcommand_fail(name);
    return -1;
}

/* ---- numbers ---- */

err_t number_parse(const char *name, const char *text, uint64_t low, uint64_t high,
                   uint64_t *number)
{
    char *end;
    errno = 0;
    *number = strtoull(text, &end, 10);
    if (isdigit((unsigned char)text[0]) && *end == '\0' && errno == 0 && *number >= low &&
        *number <= high)
        return ERR_OK;
    return err_set(ERR_INPUT, "invalid %s '%.64s' (expected a whole number from %llu to %llu)",
                   name, text, U(low), U(high));
}

err_t size_parse(const char *text, uint64_t *bytes)
{
    if (size_parse_bytes(text, strlen(text), bytes)) return ERR_OK;
    return err_set(ERR_INPUT,
                   "invalid size '%.64s' (expected a size such as 512M, 4GiB or 1000000)", text);
}

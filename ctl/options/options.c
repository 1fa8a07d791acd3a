/* ctl/options/options.c - parses a subcommand's options. It converts the table of options for
 * getopt_long, and reports each error in one line. */
#include "ctl/options/options_internal.h"

#include "base/base.h"
#include "base/size.h"
#include "base/wrap.h"
#include "ctl/options/usage.h"

#include <ctype.h>
#include <errno.h>
#include <fcntl.h>
#include <getopt.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

enum { KEY_ARGUMENT = 1 /* getopt's key for a positional argument */, KEY_FIRST = 1000 };

/* ---- tables ---- */

/* Return the list's own pointer to this heading, so that groups can be compared with ==. */
static const char *add_heading(struct option_list *list, const char *heading)
{
    for (size_t i = 0; i < list->heading_count; i++)
        if (strcmp(list->headings[i], heading) == 0) return list->headings[i];

    CHECK(list->heading_count < OPTION_HEADINGS_MAX);
    list->headings[list->heading_count++] = heading;
    return heading;
}

static bool ends_table(const struct option_row *row)
{
    return row == NULL || (row->name == NULL && row->table == NULL && row->heading == NULL);
}

static void add_option(struct option_list *list, struct option_row option)
{
    for (struct option_row *known = list->rows; known->name != NULL; known++) {
        if (strcmp(known->name, option.name) != 0) continue;

        CHECK(known->parse != NULL);
        CHECK(option.help == NULL);
        known->parse = option.parse;
        known->offset = option.offset;
        return;
    }

    CHECK(list->count < OPTIONS_MAX);
    list->rows[list->count++] = option;
}

/* The table's struct begins at the offset `base`. *heading is that of the current group. */
static void add_table(struct option_list *list, const struct option_row *row, size_t base,
                      const char **heading)
{
    for (; !ends_table(row); row++) {
        if (row->heading != NULL) *heading = add_heading(list, row->heading);
        if (row->table != NULL) add_table(list, row->table, base + row->offset, heading);
        if (row->name == NULL) continue;

        struct option_row option = *row;
        option.heading = add_heading(list, *heading);
        option.offset += base;
        option.flag_offset += base;
        add_option(list, option);
    }
}

void options_list(const struct syntax *syntax, struct option_list *list)
{
    const char *heading = "Options";
    *list = (struct option_list){ 0 };
    add_table(list, syntax->options, 0, &heading);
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

FILE *output_open(const char *path)
{
    if (strcmp(path, "-") != 0) return fopen(path, "we");
    return reserved_stdout != NULL ? reserved_stdout : stdout;
}

err_t output_close(const char *option, const char *path, FILE *file)
{
    bool ok = file != NULL && !ferror(file);
    if (file != NULL && (strcmp(path, "-") == 0 ? fflush(file) : fclose(file)) != 0) ok = false;
    return ok ? ERR_OK : err_set(ERR_SYSTEM, "%s %s: %s", option, path, strerror(errno));
}

err_t output_write(const char *option, const char *path, const char *text)
{
    FILE *file = output_open(path);
    if (file != NULL) fputs(text, file);
    return output_close(option, path, file);
}

static err_t set_output(const char *name, const char *value, const char **path)
{
    if (value[0] == '-' && value[1] != '\0')
        return err_set(ERR_INPUT, "invalid %s '%.64s' (expected a file name, such as ./%.64s)",
                       name, value, value);

    *path = value;
    return check_output(name, value);
}

static err_t set_variable(const struct option_row *row, const char *value, void *variable)
{
    if (row->parse != NULL) return row->parse(value, variable);
    if (value == NULL) return ERR_OK;

    char name[32];
    uint64_t number;
    snprintf(name, sizeof(name), "--%s", row->name);

    switch (row->type) {
    case OPTION_UNTYPED: break;
    case OPTION_TEXT: *(const char **)variable = value; break;
    case OPTION_OUTPUT: return set_output(name, value, variable);
    case OPTION_TIME:
        if (time_parse(value, variable) == ERR_OK) break;
        return err_set(ERR_INPUT, "invalid %s '%.64s' (expected a time such as 300ms, 1.5s or 2m)",
                       name, value);
    case OPTION_BYTES:
        if (size_parse(value, variable) == ERR_OK) break;
        return err_prefix(ERR_INPUT, "%s", name);
    case OPTION_UINT32:
        if (number_parse(name, value, row->low, row->high, &number) != ERR_OK) return ERR_INPUT;
        *(uint32_t *)variable = (uint32_t)number;
        break;
    case OPTION_UINT64: return number_parse(name, value, row->low, row->high, variable);
    }
    return ERR_OK;
}

/* ---- help ---- */

enum { HELP_WIDTH = 79, HELP_COLUMN = 29 };

void options_print_wrapped(const char *text, int indent)
{
    char *shown = xstrndup(text, strcspn(text, "\v"));
    for (const char *rest = shown; *rest != '\0';) {
        int length;
        size_t columns = *rest == ' ' ? SIZE_MAX : (size_t)(HELP_WIDTH - indent);
        const char *row = wrap_next_row(&rest, columns, WRAP_KEEPS_WORDS, &length);
        printf("%.*s\n%*s", length, row, *rest != '\0' ? indent : 0, "");
    }
    free(shown);
}

static void print_option(const struct option_row *row, const char *help)
{
    int column = row->letter != 0 ? printf("  -%c, ", row->letter) : printf("      ");
    column += printf("--%s", row->name);
    if (row->value != NULL) column += printf(row->is_value_optional ? "[=%s]" : "=%s", row->value);

    if (column >= HELP_COLUMN) column = printf("\n") - 1;
    printf("%*s", HELP_COLUMN - column, "");
    options_print_wrapped(help, HELP_COLUMN);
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

static void print_examples(const struct syntax *syntax)
{
    printf("\nExamples:\n");
    for (size_t i = 0; i < COUNT(syntax->examples) && syntax->examples[i] != NULL; i++)
        printf("  %s\n", syntax->examples[i]);
}

void options_print_help(const struct syntax *syntax, const char *name)
{
    print_usage(subcommand_title(name), syntax->arguments != NULL ? syntax->arguments : "");
    options_print_wrapped(syntax->description, 0);

    struct option_list list;
    options_list(syntax, &list);
    const char *help_heading =
        add_heading(&list, list.heading_count <= 1 ? "Options" : "Other options");
    for (size_t group = 0; group < list.heading_count; group++) {
        const char *heading = list.headings[group];
        printf("\n%s:\n", heading);
        for (size_t i = 0; i < list.count; i++)
            if (list.rows[i].heading == heading) print_option(&list.rows[i], list.rows[i].help);
        if (heading == help_heading)
            print_option(&(struct option_row){ .name = "help" },
                         "print this help; -h prints one screen");
    }

    const char *details = strchr(syntax->description, '\v');
    if (details != NULL) {
        printf("\n");
        options_print_wrapped(details + 1, 0);
    }

    print_examples(syntax);
}

/* Print the options that have a brief text. If there are none, the table is short, so print all. */
static void print_common_options(const struct option_list *list)
{
    bool has_brief = false;
    for (size_t i = 0; i < list->count; i++) has_brief |= list->rows[i].brief != NULL;
    if (list->count > 0) printf("\n%s:\n", has_brief ? "Common options" : "Options");

    for (size_t group = 0; group < list->heading_count; group++) {
        for (const struct option_row *row = list->rows; row->name != NULL; row++) {
            const char *help = has_brief ? row->brief : row->help;
            if (row->heading == list->headings[group] && help != NULL) print_option(row, help);
        }
    }
}

static void print_brief_help(const struct syntax *syntax, const char *name)
{
    char purpose[256];
    snprintf(purpose, sizeof(purpose), "%s", syntax->description);
    char *period = strchr(purpose, '.');
    if (period != NULL) period[1] = '\0';

    print_usage(subcommand_title(name), syntax->arguments != NULL ? syntax->arguments : "");
    options_print_wrapped(purpose, 0);
    print_examples(syntax);

    struct option_list list;
    options_list(syntax, &list);
    print_common_options(&list);
    printf("\nFor the complete help: %s --help\n", subcommand_title(name));
}

/* ---- mistakes ---- */

const struct option_row *options_find(const struct option_list *list, const char *word)
{
    if (word[0] != '-' || word[1] == '\0') return NULL;

    size_t length = strcspn(word + 2, "=");
    for (const struct option_row *row = list->rows; row->name != NULL; row++) {
        bool has_name = strlen(row->name) == length && strncmp(row->name, word + 2, length) == 0;
        if (word[1] == '-' ? has_name : word[1] == row->letter && word[2] == '\0') return row;
    }
    return NULL;
}

/* `next` is the option that stands in the place of the value, or NULL. */
static err_t refuse_missing_value(const struct option_row *row, const char *next)
{
    return err_set(ERR_INPUT, "--%s lacks its value (expected %s%s%.64s)", row->name, row->value,
                   next != NULL ? " before " : "", next != NULL ? next : "");
}

/* ---- parsing ---- */

/* An option without a letter has the key KEY_FIRST plus its index. */
static int key_of(const struct option_list *list, size_t index)
{
    return list->rows[index].letter != 0 ? list->rows[index].letter : KEY_FIRST + (int)index;
}

static bool is_negative_number(const char *word)
{
    return word[0] == '-' && isdigit((unsigned char)word[1]);
}

/* getopt would read -node as -n with the value "ode". */
static bool lacks_dash(const struct option_list *list, const char *word)
{
    char repaired[64];
    snprintf(repaired, sizeof(repaired), "-%s", word);
    return word[0] == '-' && options_find(list, repaired) != NULL;
}

/* Return the key of the next word, '?' for an unknown option, ':' if a value is missing, or -1. */
static int next_key(const struct option_list *list, int argc, char **argv)
{
    if (optind < argc && is_negative_number(argv[optind])) { /* as in "skew -5%" */
        optarg = argv[optind++];
        return KEY_ARGUMENT;
    }

    if (optind < argc && lacks_dash(list, argv[optind])) {
        optind++;
        return '?';
    }

    struct option names[OPTIONS_MAX + 1] = { 0 };
    char letters[3 * OPTIONS_MAX + 4];
    struct out out = { letters, sizeof(letters), 0 };
    out_add(&out, "-:h"); /* getopt then reads all words in their order, and prints nothing */

    for (size_t i = 0; i < list->count; i++) {
        const struct option_row *row = &list->rows[i];
        int has_value = row->value != NULL ? required_argument : no_argument;
        if (row->is_value_optional) has_value = optional_argument;

        names[i] = (struct option){ row->name, has_value, NULL, key_of(list, i) };
        if (row->letter != 0) out_add(&out, "%c%.*s", row->letter, has_value, "::");
    }
    return getopt_long(argc, argv, letters, names, NULL);
}

/* Set the option that getopt has just read. It takes any next word for the value. */
static err_t take_option(struct parser *parser, size_t index, char **argv)
{
    const struct option_row *row = &parser->list.rows[index];
    bool is_next_word = optarg != NULL && optarg == argv[optind - 1];
    if (is_next_word && options_find(&parser->list, optarg) != NULL) {
        optind--;
        return refuse_missing_value(row, optarg);
    }

    if (row->is_command && optarg != NULL && strchr(optarg, ' ') == NULL) {
        parser->command_row = row;
        parser->command = optarg;
        parser->after_command = argv[optind];
    }

    parser->is_given[index] = true;
    if (row->has_flag) *(bool *)(parser->target + row->flag_offset) = true;
    void *variable = parser->target + row->offset;
    err_t err = set_variable(row, optarg, variable);
    parser->values[index] = row->type == OPTION_OUTPUT ? *(const char **)variable : optarg;
    return err;
}

/* Handle what getopt has read, which began in `word`. */
static err_t take_key(struct parser *parser, int key, char *word, char **argv)
{
    parser->wants_brief_help |= key == 'h'; /* it may be the start of a mistake, such as -html */
    if (key == KEY_ARGUMENT) parser->arguments[parser->argument_count++] = optarg;
    if (key == '?') return options_refuse_unknown(parser, word, argv[optind]);

    for (size_t i = 0; i < parser->list.count; i++) {
        if (key_of(&parser->list, i) == key) return take_option(parser, i, argv);
        if (key == ':' && key_of(&parser->list, i) == optopt)
            return refuse_missing_value(&parser->list.rows[i], NULL);
    }
    return ERR_OK;
}

/* Report only the first mistake, but read on, so that all outputs and inputs are known. */
static bool parse_options(struct parser *parser, int argc, char **argv)
{
    const struct option_list *list = &parser->list;
    bool is_valid = true;
    optind = 0;
    (void)getopt(1, argv, "-"); /* start over, without reading a word */

    for (;;) {
        char *word = argv[optind];
        int key = next_key(list, argc, argv);
        if (key == -1) break;
        if (take_key(parser, key, word, argv) == ERR_OK) continue;

        if (is_valid) subcommand_fail(parser->name);
        is_valid = false;
    }

    /* the words after "--" */
    while (optind < argc) parser->arguments[parser->argument_count++] = argv[optind++];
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
static bool check_outputs(const struct parser *parser)
{
    int count = parser->argument_count;
    struct named_file outputs[OPTIONS_MAX];
    const struct option_row *rows[OPTIONS_MAX];
    struct named_file *inputs = xcalloc(OPTIONS_MAX + (size_t)count, sizeof(*inputs));
    size_t output_count = 0, input_count = 0;
    for (int i = 0; i < count; i++) inputs[input_count++].path = parser->arguments[i];

    for (size_t i = 0; i < parser->list.count; i++) {
        const struct option_row *row = &parser->list.rows[i];
        const struct named_file file = { row->name, parser->values[i], row->signature };
        if (file.path != NULL && row->is_input) inputs[input_count++] = file;
        if (file.path == NULL || row->type != OPTION_OUTPUT) continue;

        rows[output_count] = row;
        outputs[output_count++] = file;
    }

    /* go backward, so that the error of the first output remains */
    bool are_safe = true;
    for (size_t i = output_count; i-- > 0;) {
        if (output_guard_check(&outputs[i], outputs, output_count, inputs, input_count) == ERR_OK)
            continue;
        *(const char **)(parser->target + rows[i]->offset) = NULL;
        are_safe = false;
    }

    free(inputs);
    return are_safe;
}

[[noreturn]] static void exit_with_help(const struct syntax *syntax, const char *name)
{
    options_print_help(syntax, name);
    exit(output_finish(EXIT_OK));
}

/* The long names of the options that the command line has. */
static const char *given_names[OPTIONS_MAX + 1];

static void keep_given_names(const struct parser *parser)
{
    size_t count = 0;
    for (size_t i = 0; i < parser->list.count; i++)
        if (parser->is_given[i]) given_names[count++] = parser->list.rows[i].name;
    given_names[count] = NULL;
}

static bool is_among(const char *name, const char *const *names)
{
    while (*names != NULL && strcmp(*names, name) != 0) names++;
    return *names != NULL;
}

const char *options_given_other_than(const char *const *names)
{
    const char *const *given = given_names;
    while (*given != NULL && is_among(*given, names)) given++;
    return *given;
}

bool options_has_given(const char *name)
{
    return is_among(name, given_names);
}

int options_parse(const struct syntax *syntax, void *target, int argc, char **argv)
{
    char *name = argv[0];
    for (int i = 1; i < argc && strcmp(argv[i], "--") != 0; i++) {
        if (strcmp(argv[i], "--help") == 0 || strcmp(argv[i], "-?") == 0)
            exit_with_help(syntax, name);
        if (strcmp(argv[i], "--version") == 0) {
            printf("ringside " RINGSIDE_VERSION "\n");
            exit(output_finish(EXIT_OK));
        }
    }

    struct parser parser = { syntax, name, .target = target,
                             .arguments = xcalloc((size_t)argc, sizeof(*argv)) };
    options_list(syntax, &parser.list);

    bool has_valid_options = parse_options(&parser, argc, argv);
    bool has_valid_files = check_outputs(&parser) && options_check_meaning(&parser) == ERR_OK;
    keep_given_names(&parser);

    int first = argc - parser.argument_count;
    for (int i = first; i < argc; i++) argv[i] = parser.arguments[i - first];
    free(parser.arguments);

    if (!has_valid_options) return -1;
    if (parser.wants_brief_help) {
        print_brief_help(syntax, name);
        exit(output_finish(EXIT_OK));
    }
    if (has_valid_files && check_count(syntax, name, argc - first, argv + first)) return first;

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

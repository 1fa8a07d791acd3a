/* ctl/options/shared_options.c - tables of shared options. */
#include "ctl/options/shared_options.h"

#include "base/base.h"

#include "base/text.h"
#include "ctl/options/shell_command.h"
#include "fault/result/run_result.h"
#include "host/node/declarations.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>

static err_t parse_topics(const char *text, void *topics)
{
    return topics_parse(text, topics);
}

static err_t parse_bug(const char *name, void *context)
{
    const struct bug **bug = context;
    *bug = bug_find(name);
    return *bug != NULL ? ERR_OK : ERR_INPUT;
}

void shared_options_choose(struct shared_options *options, enum program_kind kind,
                           const char *source)
{
    options->chosen_kinds |= 1u << kind;
    options->program.kind = kind;
    options->program.source = source;
    options->program.command = program_has(kind, IS_BUILT) ? NULL : source;
}

static bool is_chosen(const struct shared_options *options, enum program_kind kind)
{
    return options->chosen_kinds >> kind & 1;
}

/* The command stays valid until the next call. */
static err_t choose_command(struct shared_options *options, enum program_kind kind,
                            const char *command, const char *example)
{
    static char *quoted;
    free(quoted);
    quoted = shell_command_quote_paths(command);
    shared_options_choose(options, kind, quoted);

    if (command[strspn(command, " \t")] != '\0') return ERR_OK;
    return err_set(ERR_INPUT, "invalid --%s '' (expected a command such as %s)",
                   program_rows[kind].option, example);
}

static err_t parse_node(const char *command, void *options)
{
    return choose_command(options, PROGRAM_NODE, command, "./my-raft.py");
}

static err_t parse_server(const char *command, void *options)
{
    return choose_command(options, PROGRAM_SERVER, command, "./server.py");
}

static err_t parse_course(const char *folder, void *options)
{
    shared_options_choose(options, PROGRAM_COURSE, folder);
    return ERR_OK;
}

static err_t parse_go(const char *folder, void *options)
{
    shared_options_choose(options, PROGRAM_GO, folder);
    return ERR_OK;
}

/* A second --declare adds to the first. */
static err_t parse_declarations(const char *text, void *context)
{
    static char all[512];
    const char **declarations = context;
    if (declarations_check(text) != ERR_OK) return err_prefix(ERR_INPUT, "--declare");

    struct out out = { all, sizeof(all), *declarations != NULL ? strlen(all) : 0 };
    if (out.length + strlen(",") + strlen(text) >= sizeof(all))
        return err_set(ERR_INPUT, "--declare is too long (expected under %zu bytes)", sizeof(all));

    out_add(&out, "%s%s", out.length > 0 ? "," : "", text);
    *declarations = all;
    return ERR_OK;
}

static err_t parse_part(const char *text, void *context)
{
    char *part = context;
    *part = (char)toupper((unsigned char)text[0]);
    if (*part >= 'A' && *part <= 'D' && text[1] == '\0') return ERR_OK;
    return err_set(ERR_INPUT, "invalid --part '%.64s' (expected A, B, C or D)", text);
}

err_t cluster_name_parse(const char *text, void *context)
{
    const char **name = context;
    *name = text;
    return cluster_name_check(text);
}

const struct option_row server_option_rows[] = {
    { "server", 0, "COMMAND",
      "run COMMAND in each peer's own network, to test an unmodified server (docs/servers.md)",
      .brief = "test an unmodified TCP server", .expects = "a server's script", .is_input = true,
      .is_command = true, .parse = parse_server },
    { 0 },
};

const struct option_row node_option_rows[] = {
    { "node", 0, "COMMAND",
      "run COMMAND as each peer: your own Raft, in any language (docs/node-protocol.md)",
      .brief = "test your own Raft, in any language", .expects = "a node", .is_input = true,
      .is_command = true, .parse = parse_node },
    { "course", 0, "DIR",
      "build the solution of MIT's Raft lab in DIR, and run it as each peer (docs/course.md)",
      .brief = "test a solution of MIT's Raft lab", .expects = "a folder", .is_input = true,
      .parse = parse_course, .offer = OFFER_FILES },
    { "part", 0, "PART",
      "test the lab up to PART: A (elections), B (log), C (persistence) or D (snapshots, the "
      "default)",
      .brief = "test the lab only up to PART: A, B, C or D",
      PARSES(shared_options, program.part, parse_part) },
    { "go", 0, "DIR",
      "build the Go node or adapter in DIR, and run it as each peer (docs/testing-a-library.md)",
      .brief = "test a node in Go, or a Go library", .expects = "a folder", .is_input = true,
      .parse = parse_go, .offer = OFFER_FILES },
    { "go-args", 0, "WORDS", "pass WORDS to that program as its arguments", .is_input = true,
      SETS_TEXT(shared_options, program.arguments) },
    { "declare", 0, "LIST",
      "make declarations for a node that cannot, such as election_timeout_ms=3000,syncs "
      "(docs/your-own-raft.md)",
      PARSES(shared_options, program.declarations, parse_declarations) },
    { 0 },
};

const struct option_row race_option_rows[] = {
    { "race", 0, NULL, "with --course or --go, also find data races, as go test -race does",
      SETS_FLAG(shared_options, detects_races) },
    { 0 },
};

err_t shared_options_check_node(const struct shared_options *options)
{
    bool has_other_raft = is_chosen(options, PROGRAM_NODE) || options->bug != NULL;
    bool has_course = is_chosen(options, PROGRAM_COURSE), has_go = is_chosen(options, PROGRAM_GO);

    if (has_course && has_other_raft)
        return err_set(ERR_INPUT, "--course cannot be combined with --node or --bug");
    if (has_go && (has_other_raft || has_course))
        return err_set(ERR_INPUT, "--go cannot be combined with --course, --node or --bug");
    if (is_chosen(options, PROGRAM_SERVER) && (has_other_raft || has_course || has_go))
        return err_set(ERR_INPUT,
                       "--server cannot be combined with --node, --course, --go or --bug");
    if (options->program.arguments != NULL && !has_go)
        return err_set(ERR_INPUT, "--go-args requires --go");
    if (options->program.declarations != NULL && !has_go && !is_chosen(options, PROGRAM_NODE))
        return err_set(ERR_INPUT, "--declare requires --node or --go");
    if (options->detects_races && !program_has(options->program.kind, IS_BUILT))
        return err_set(ERR_INPUT, "--race requires --course or --go");
    return ERR_OK;
}

struct go_source shared_options_go_source(const struct shared_options *options)
{
    const struct program_under_test *program = &options->program;
    if (!program_has(program->kind, IS_BUILT)) return (struct go_source){ 0 };
    return (struct go_source){ program_rows[program->kind].go_kind, .directory = program->source,
                               .is_for_debugger = options->is_for_debugger,
                               .detects_races = options->detects_races };
}

char *shared_options_go_command(const struct shared_options *options, const char *executable)
{
    char command[8 * PATH_MAX];
    struct out out = { command, sizeof(command), 0 };
    out_shell_word(&out, executable);

    if (program_has(options->program.kind, HAS_PARTS))
        out_add(&out, " %c", options->program.part != 0 ? options->program.part : 'D');
    if (options->program.arguments != NULL) out_add(&out, " %s", options->program.arguments);
    return xstrdup(command);
}

err_t shared_options_build_node(struct shared_options *options)
{
    static char *command;
    if (options->program.part != 0 && !is_chosen(options, PROGRAM_COURSE))
        return err_set(ERR_INPUT, "--part requires --course");
    const struct go_source source = shared_options_go_source(options);
    err_t err = shared_options_check_node(options);
    if (err != ERR_OK || source.directory == NULL) return err;

    char executable[PATH_MAX];
    err = go_build(&source, executable);
    if (err != ERR_OK)
        return err_prefix(err, "--%s %s", program_rows[options->program.kind].option,
                          source.directory);

    free(command);
    options->program.command = command = shared_options_go_command(options, executable);
    return ERR_OK;
}

static void add_option(struct out *out, const char *name, const char *value)
{
    if (value == NULL) return;
    out_add(out, " --%s ", name);

    bool is_command = strcmp(name, "node") == 0 || strcmp(name, "server") == 0;
    if (is_command) out_shell_command(out, value);
    else out_shell_word(out, value);
}

const char *rerun_options_text(const struct shared_options *options)
{
    static char text[3 * PATH_MAX];
    const struct program_under_test *program = &options->program;
    struct out out = { text, sizeof(text), 0 };
    text[0] = '\0';

    if (options->bug != NULL) out_add(&out, " --bug %s", options->bug->name);
    add_option(&out, program_rows[program->kind].option, program->source);
    add_option(&out, "go-args", program->arguments);
    add_option(&out, "declare", program->declarations);
    if (program_has(program->kind, HAS_PARTS) && program->part != 0)
        out_add(&out, " --part %c", program->part);
    if (options->detects_races) out_add(&out, " --race");
    buggify_choice_print(&out, &options->buggify);

    for (size_t i = 0; i < options->ignored.count; i++)
        out_add(&out, " --ignore %s", options->ignored.items[i].name.text);
    return text;
}

const char *play_options_text(const struct shared_options *options)
{
    struct shared_options without_bug = shared_options_without_files(options);
    without_bug.bug = NULL;
    return program_has(options->program.kind, NEEDS_REAL_TIME) ? ""
                                                               : rerun_options_text(&without_bug);
}

static err_t parse_buggify(const char *text, void *choice)
{
    return buggify_choice_parse(text, choice);
}

static err_t parse_ignore(const char *list, void *ignored)
{
    char *names = xstrdup(list), *rest = names;
    err_t err = ERR_OK;
    for (const char *name; err == ERR_OK && (name = strsep(&rest, ",")) != NULL;) {
        if (failure_id_check(name) != ERR_OK) err = err_prefix(ERR_INPUT, "--ignore");
        else if (ignore_list_add(ignored, name) == NULL)
            err = err_set(ERR_INPUT, "--ignore accepts at most %d names", IGNORED_MAX);
    }
    free(names);
    return err;
}

const struct option_row bug_option_rows[] = {
    { "bug", 0, "NAME", "run all peers with a published bug; for a list: ringside bugs",
      .brief = "switch on a published bug; see ringside bugs",
      PARSES(shared_options, bug, parse_bug), .offer = OFFER_BUGS },
    { 0 },
};

const struct option_row buggify_option_rows[] = {
    { "buggify", 0, "POINT",
      "enable only this rare path of an adapter; `none` enables no path, and -POINT disables one "
      "and lets the seed choose among the others; can be repeated",
      PARSES(shared_options, buggify, parse_buggify) },
    { 0 },
};

const struct option_row ignore_option_rows[] = {
    { "ignore", 0, "NAME",
      "do not fail on the safety rule or the failure ID called NAME, but count how often it "
      "occurs; can be repeated, or have a list with commas",
      PARSES(shared_options, ignored, parse_ignore) },
    { 0 },
};

const struct option_row shared_option_rows[] = {
    { .heading = "Output" },
    { "log", 0, "FILE", "write a line for each event to FILE; - is standard output",
      SETS_OUTPUT(shared_options, log_path, LOG_SIGNATURE) },
    { "topics", 0, "LIST", TOPICS_HELP, PARSES(shared_options, topics, parse_topics),
      .offer = OFFER_LOG_TOPICS },
    { "record", 0, "FILE", "save a recording to FILE at the end, for ringside play",
      .brief = "save a recording, for ringside play",
      SETS_OUTPUT(shared_options, record_path, RECORDING_SIGNATURE) },
    { .heading = "What to test" },
    { .table = node_option_rows },
    { .table = bug_option_rows },
    { 0 },
};

const char *single_plan_option(const struct shared_options *options)
{
    if (options->history_path != NULL) return "--history";
    return options->record_path != NULL ? "--record" : export_option_name(&options->exports);
}

const char *output_option(const struct shared_options *options)
{
    return options->log_path != NULL ? "--log" : single_plan_option(options);
}

struct shared_options shared_options_without_files(const struct shared_options *options)
{
    return (struct shared_options){ .bug = options->bug,
                                    .program = options->program,
                                    .detects_races = options->detects_races,
                                    .ignored = options->ignored,
                                    .buggify = options->buggify };
}

const struct option_row export_player_option_rows[] = {
    { "html", 0, "FILE", "write a web page to FILE that plays the run in any browser",
      .brief = "write a web page that plays the run",
      SETS_OUTPUT(export_options, html, HTML_SIGNATURE) },
    { "cast", 0, "FILE", "write an asciicast to FILE, for asciinema play",
      SETS_OUTPUT(export_options, cast, CAST_SIGNATURE) },
    { 0 },
};

const struct option_row export_range_option_rows[] = {
    { "from", 0, "TIME", "start the exported files at TIME", SETS_TIME(export_options, from_ns) },
    { "to", 0, "TIME", "end the exported files at TIME", SETS_TIME(export_options, to_ns) },
    { 0 },
};

const struct option_row export_option_rows[] = {
    { .table = export_player_option_rows },
    { "lanes", 0, "FILE",
      "write a space-time diagram of all messages to FILE; - is standard output",
      SETS_OUTPUT(export_options, lanes, LANES_SIGNATURE) },
    { "format", 0, "NAME",
      "format of --lanes: " CHART_FORMATS
      " (default: depends on FILE's suffix: .svg, .shiviz or .json; otherwise text)",
      SETS_TEXT(export_options, format), .offer = OFFER_FORMATS },
    { "phases", 0, "FILE",
      "write the commit rate and latency after each fault to FILE; - is standard output",
      SETS_OUTPUT(export_options, phases, PHASES_SIGNATURE) },
    { .table = export_range_option_rows },
    { 0 },
};

err_t export_options_check(const struct export_options *exports)
{
    if (export_option_name(exports) == NULL && (exports->from_ns != 0 || exports->to_ns != 0))
        return err_set(ERR_INPUT, "--from and --to require --lanes, --html, --cast or --phases");
    if (exports->to_ns != 0 && exports->from_ns >= exports->to_ns)
        return err_set(ERR_INPUT, "--to must be later than --from");
    if (exports->lanes != NULL) return chart_check(exports->lanes, exports->format);
    return exports->format == NULL ? ERR_OK : err_set(ERR_INPUT, "--format requires --lanes");
}

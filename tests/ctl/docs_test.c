/* tests/ctl/docs_test.c - checks that the documents match the program: verbs, the plan language,
 * presets, topics and pictures. These tests fail if a table in the code changes and the documents
 * are not updated. REWRITE=1 regenerates the tables of verbs and plan statements. */
#include "base/events/trace_event.h"
#include "base/raft/preset.h"
#include "base/raft/raft_types.h"
#include "cluster/live/control/control_request.h"
#include "cluster/live/control/control_server.h"
#include "ctl/help.h"
#include "ctl/options/options.h"
#include "ctl/subcommands.h"
#include "tests/harness/files.h"
#include "tests/harness/group.h"
#include "tests/harness/sandbox.h"
#include "tests/harness/sizes.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

static char *help_text(void (*help)(FILE *))
{
    char *text = NULL;
    size_t size = 0;
    FILE *file = open_memstream(&text, &size);
    help(file);
    fclose(file);
    return text;
}

/* The lines around a generated table. The first one is a comment that names its source. */
struct markup {
    const char *comment_start, *table_start, *table_end;
};
static const struct markup man_page = { ".\\\" ", "\n.Bd -literal\n", ".Ed\n" };

/* Check that a document has the current table below the marker that names its source. */
static void assert_generated(const char *path, const struct markup *markup, const char *source,
                             const char *table)
{
    char marker[128];
    snprintf(marker, sizeof(marker), "%s`make rewrite` generates this table from `%s`.%s",
             markup->comment_start, source, markup->table_start);

    char *document = file_read_text(path);
    const char *start = strstr(document, marker);
    if (start == NULL) fail_msg("%s lacks these lines:\n%s", path, marker);
    start += strlen(marker);
    const char *end = strstr(start, markup->table_end);
    assert_non_null(end);

    char *current;
    CHECK(asprintf(&current, "%.*s%s%s", (int)(start - document), document, table, end) >= 0);
    if (getenv("REWRITE") != NULL) file_write_text(path, current);
    else if (strcmp(current, document) != 0) fail_msg("%s is out of date; run: make rewrite", path);

    free(current);
    free(document);
}

static void print_verbs(FILE *file)
{
    for (enum verb verb = 0; verb < VERB_COUNT; verb++) help_verb(file, verb);
}

static void print_statements(FILE *file)
{
    for (enum step_kind kind = 0; kind < STATEMENT_COUNT; kind++) help_statement(file, kind);
}

static void documents_list_every_verb(void **state)
{
    UNUSED(state);
    char *text = help_text(print_verbs);
    assert_generated("docs/ringside.1", &man_page, "ringside help VERB", text);
    free(text);
}

static void documents_describe_the_plan_language(void **state)
{
    UNUSED(state);
    char *text = help_text(print_statements);
    assert_generated("docs/ringside.1", &man_page, "ringside help STATEMENT", text);
    free(text);
}

static void print_synopsis(FILE *file)
{
    enum { WIDTH = 72 };
    for (size_t i = 0; i < subcommand_count; i++) {
        struct option_list list;
        options_list(subcommands[i].syntax, &list);
        if (list.count == 0) continue;

        int column = fprintf(file, "%-8s", subcommands[i].name);
        for (const struct option_row *row = list.rows; row->name != NULL; row++) {
            char word[64];
            struct out out = { word, sizeof(word), 0 };
            if (row->letter != 0) out_add(&out, "-%c|", row->letter);
            out_add(&out, "--%s", row->name);
            if (row->value != NULL)
                out_add(&out, row->is_value_optional ? "[=%s]" : "=%s", row->value);

            if (column + (int)out.length >= WIDTH) column = fprintf(file, "\n%8s", "") - 1;
            column += fprintf(file, " %s", word);
        }
        fprintf(file, "\n");
    }
}

static void man_page_lists_the_options_of_each_command(void **state)
{
    UNUSED(state);
    char *text = help_text(print_synopsis);
    assert_generated("docs/ringside.1", &man_page, "ringside help COMMAND", text);
    free(text);
}

static void man_page_describes_every_option(void **state)
{
    UNUSED(state);
    char *man = file_read_text("docs/ringside.1");
    for (char *at = man; (at = strchr(at, '\n')) != NULL;) *at = ' ';

    for (size_t i = 0; i < subcommand_count; i++) {
        struct option_list list;
        options_list(subcommands[i].syntax, &list);
        for (const struct option_row *row = list.rows; row->name != NULL; row++) {
            char markup[64];
            snprintf(markup, sizeof(markup), "Fl -%s ", row->name);
            if (strstr(man, markup) == NULL) fail_msg("docs/ringside.1 lacks --%s", row->name);
        }
    }
    free(man);
}

/* docs/control-socket.md must contain everything needed to write a client. */
static void control_socket_is_documented(void **state)
{
    UNUSED(state);
    static const struct {
        bool true_here; /* true if the documented limit matches the code */
        const char *row;
    } limits[] = {
        { CONTROL_CONNECTIONS_MAX == 512, "| connections to a cluster | 512 |" },
        { CONTROL_REQUESTS_MAX == 1024, "| unanswered commands per connection | 1,024 |" },
        { CONTROL_REPLIES_BYTES == 1 << 20, "| unread replies per connection | 1 MiB |" },
        { CONTROL_EVENTS_BYTES == 64 << 20, "| unread events of all subscribers | 64 MiB |" },
        { CONTROL_LINE_BYTES == 8 << 20, "| length of a line | 8 MiB |" },
        { ENTRY_BYTES_MAX == (1 << 20) + 4096, "| length of a value, or of COMMAND | 1 MiB |" },
        { WIRE_ENTRIES_MAX == 4096, "A batch has at most 4,096 entries and\n256 KiB" },
        { WIRE_BYTES_SOFT == 256 << 10, "256 KiB of commands" },
    };
    char *page = file_read_text("docs/control-socket.md");
    for (size_t i = 0; i < control_command_count; i++) {
        const struct control_command *row = &control_commands[i];
        char text[256];
        snprintf(text, sizeof(text), "| `%s%s%s` | %s |", row->word,
                 row->arguments[0] != '\0' ? " " : "", row->arguments, row->help);
        if (strstr(page, text) == NULL) fail_msg("docs/control-socket.md lacks: %s", text);
    }
    for (size_t i = 0; i < COUNT(limits); i++) {
        if (!limits[i].true_here)
            fail_msg("the limit has changed; update this row: %s", limits[i].row);
        if (strstr(page, limits[i].row) == NULL)
            fail_msg("docs/control-socket.md lacks: %s", limits[i].row);
    }
    free(page);
}

/* docs/control-socket.md has a table row for each member of the reply to `status`. */
static void members_of_status_are_documented(void **state)
{
    UNUSED(state);
    assert_int_equal(
        system("for name in $(grep -oE '(status|peer|link), \"[a-z_]+\"' "
               "cluster/live/control/status_json.c |"
               " cut -d '\"' -f 2); do grep -q \"^| [^|]*\\`$name\\`[^|]* |\""
               " docs/control-socket.md || { echo docs/control-socket.md: $name; exit 1; }; done"),
        0);
}

/* The pictures match the program's current output. `make pictures` updates them. */
static void pictures_match_the_program(void **state)
{
    UNUSED(state);
    static const char *const names[] = { "dashboard.svg", "lanes.svg" };
    char line[1024], path[512];
    sandbox_open();
    snprintf(line, sizeof(line), "scripts/pictures.sh '%s' '%s'", program_path(), getenv("TMPDIR"));
    assert_int_equal(system(line), 0);
    for (size_t i = 0; i < COUNT(names); i++) {
        snprintf(path, sizeof(path), "%s/%s", getenv("TMPDIR"), names[i]);
        char *made = file_read_text(path);
        unlink(path);
        snprintf(path, sizeof(path), "docs/pictures/%s", names[i]);
        char *kept = file_read_text(path);
        if (strcmp(made, kept) != 0) fail_msg("%s is out of date; run: make pictures", path);
        assert_non_null(strstr(made, "</svg>"));
        free(made);
        free(kept);
    }
    assert_int_equal(sandbox_close(), 0);
}

/* tests/host/transcripts.sh has the files that take longer. */
static void terminal_shows_what_the_transcripts_do(void **state)
{
    UNUSED(state);
    static const char *const kinds[] = { "own", "node", "words" };
    for (size_t i = 0; i < COUNT(kinds); i++) {
        char line[1024];
        snprintf(line, sizeof(line), "tests/harness/transcript.py '%s' tests/ctl/terminal/%s.md",
                 program_path(), kinds[i]);
        assert_int_equal(system(line), 0);
    }
}

static void documents_name_every_preset_and_topic(void **state)
{
    UNUSED(state);
    char *man = file_read_text("docs/ringside.1"), *commands = file_read_text("docs/commands.md");
    for (size_t i = 0; i < PRESET_COUNT; i++) {
        assert_non_null(strstr(man, presets[i].name));
        assert_non_null(strstr(commands, presets[i].name));
    }
    for (unsigned i = 0; i < TOPIC_COUNT; i++)
        assert_non_null(strstr(man, topic_name((enum topic)i)));
    free(man);
    free(commands);
}

/* Every link between documents points to an existing file that `make install` copies. The two pages
 * that explain the code may also link to its files. */
static void links_between_documents_work(void **state)
{
    UNUSED(state);
    assert_int_equal(system("cd docs && for file in ../*.md *.md ../examples/*/*.md; do"
                            " allowed='^([^/]*[.]md|LICENSE|docs|examples|host/go|plans)(/|$)';"
                            " case $file in code.md | shared-memory.md) allowed='^[a-zA-Z]';; esac;"
                            " for link in $(grep -o '](\\([^)#:]*\\)[#)]' $file | tr -d '](#)'); do"
                            "  realpath -e --relative-to=.. $(dirname $file)/$link |"
                            "  grep -Eq \"$allowed\" || { echo $file: $link; exit 1; };"
                            " done || exit 1; done"),
                     0);
}

/* Every link to a section names one of its page's headings, in the form that GitHub gives them. */
static void links_to_sections_work(void **state)
{
    UNUSED(state);
    assert_int_equal(
        system("for file in *.md docs/*.md examples/*/*.md; do"
               " for link in $(grep -o '](\\([^):]*#[^)]*\\))' $file | tr -d ']()'); do"
               "  page=$(dirname $file)/${link%#*}; [ -f $page ] || page=$file;"
               "  sed -n 's/^##* //p' $page | tr 'A-Z ' 'a-z-' | tr -cd 'a-z0-9_\\n-' |"
               "  grep -qxe ${link#*#} || { echo $file: $link; exit 1; };"
               " done; done"),
        0);
}

/* Every word that names a file or a folder of the code exists. The changelog and the files of older
 * versions are history, and a word with capitals, such as NAME, is a placeholder. */
static void named_paths_exist(void **state)
{
    UNUSED(state);
    assert_int_equal(
        system("folders='base shm node host check fault cluster replay viz ctl tests' &&"
               " paths=$(grep -rIhoP --exclude=CHANGELOG.md --exclude-dir=compatibility"
               " --exclude=go_build.sh" /* makes a Go module named node */
               " --exclude=lint.sh"     /* plants files in a tree of its own */
               "  \"(?<![\\w./}-])($(echo $folders | tr ' ' '|'))/[a-z0-9_/*-]*\""
               "'(/|[.](c|h|js|plan|py|sed|sh|txt))(?![\\w*$%{<-])'"
               "  $folders docs examples plans scripts .ci Makefile *.md | sort -u) &&"
               " [ -n \"$paths\" ] && ls -d $paths >/dev/null"),
        0);
}

/* The Debian package and the container image are built with the packages in the Makefile. */
static void debian_package_has_every_library(void **state)
{
    UNUSED(state);
    assert_int_equal(
        system("names=$(sed -n '/^PACKAGES/,/[a-z]$/p' Makefile | grep -o '[a-z0-9-]*-dev') &&"
               " for name in $names; do [ $name = libc6-dev ] || grep -q $name debian/control ||"
               " { echo debian/control: $name; exit 1; }; done"),
        0);
}

static void index_lists_every_document(void **state)
{
    UNUSED(state);
    assert_int_equal(system("cd docs && for file in [a-z]*.md; do grep -qF \"(docs/$file)\""
                            " ../README.md || { echo README.md: $file; exit 1; }; done"),
                     0);
}

static void pages_that_messages_name_exist(void **state)
{
    UNUSED(state);
    assert_int_equal(system("pages=$(grep -rIhoE 'docs/[a-z-]+[.]md' base shm node host check fault"
                            " cluster replay viz ctl docs examples plans scripts .ci Makefile |"
                            " sort -u) && [ -n \"$pages\" ] && ls $pages >/dev/null"),
                     0);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(documents_list_every_verb),
        cmocka_unit_test(documents_describe_the_plan_language),
        cmocka_unit_test(man_page_lists_the_options_of_each_command),
        cmocka_unit_test(man_page_describes_every_option),
        cmocka_unit_test(documents_name_every_preset_and_topic),
        cmocka_unit_test(links_between_documents_work),
        cmocka_unit_test(links_to_sections_work),
        cmocka_unit_test(named_paths_exist),
        cmocka_unit_test(debian_package_has_every_library),
        cmocka_unit_test(index_lists_every_document),
        cmocka_unit_test(pages_that_messages_name_exist),
        cmocka_unit_test(control_socket_is_documented),
        cmocka_unit_test(members_of_status_are_documented),
        cmocka_unit_test(pictures_match_the_program),
        cmocka_unit_test(terminal_shows_what_the_transcripts_do),
    };
    GROUP_TESTS(tests);

    TESTS_IN(MEDIUM_RUN, "*");
    return group_run("docs");
}

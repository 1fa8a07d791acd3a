/* ctl/cluster_commands.c - the subcommands that send commands to a running cluster: status, down,
 * history, do, put, get, del, append and cas. */
#include "ctl/client/control_client.h"

#include "base/base.h"
#include "base/text.h"
#include "cluster/live/control/control_json.h"
#include "cluster/live/control/status_json.h"
#include "cluster/temporary_files.h"
#include "ctl/client/printable.h"
#include "ctl/help.h"
#include "ctl/options/shared_options.h"
#include "ctl/subcommands.h"
#include "fault/syntax/command_syntax.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <poll.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <unistd.h>

/* The parsed command line of a subcommand that uses a running cluster. */
struct cli {
    const char *command, *name;
    bool is_json, is_raw;
    int count; /* number of arguments */
    char **arguments;
};

static const struct option_row name_option_rows[] = {
    { NAME_OPTION(cli, name, NAME_HELP) },
    { 0 },
};
static const struct option_row get_option_rows[] = {
    { .table = name_option_rows },
    { "raw", 'r', NULL, "write the exact bytes of the value, without a newline",
      SETS_FLAG(cli, is_raw) },
    { 0 },
};
static const struct option_row status_option_rows[] = {
    { .table = name_option_rows },
    { "json", 0, NULL, "print a JSON object; docs/control-socket.md describes it",
      SETS_FLAG(cli, is_json) },
    { 0 },
};

/* Parse the command line. Return false after printing an error. */
static bool parse_options(struct cli *cli, const struct syntax *syntax, int argc, char **argv)
{
    cli->command = argv[0];
    cli->name = NAME_DEFAULT;
    int first = options_parse(syntax, cli, argc, argv);
    cli->count = argc - first;
    cli->arguments = argv + first;
    return first >= 0;
}

/* Parse the command line of a subcommand whose only argument is the name of a cluster. */
static bool parse_cluster_name(struct cli *cli, const struct syntax *syntax, int argc, char **argv)
{
    if (!parse_options(cli, syntax, argc, argv)) return false;
    if (cli->count == 1) cli->name = cli->arguments[0];
    return true;
}

/* Connect, send `line` and receive its reply, which the caller must decref. Return ERR_INPUT if the
 * reply is an error. The caller must also close the client. */
static err_t send_command(struct control_client *client, const struct cli *cli, const char *line,
                          json_t **reply)
{
    const char *error;
    *reply = NULL;
    err_t err = control_client_open(client, cli->name);
    /* wait without a time limit, because writing a long history or a change takes a while */
    client->waits_forever = strcmp(line, "history") == 0 || verb_is_change(verb_of_line(line));
    if (err == ERR_OK) err = control_client_request(client, line, reply);
    if (err != ERR_OK || reply_is_ok(*reply, &error)) return err;
    make_printable(*reply);
    reply_is_ok(*reply, &error);

    const char *reason, *cause;
    if (json_unpack(*reply, "{s:s,s:s}", "reason", &reason, "cause", &cause) == 0)
        return err_set(ERR_INPUT, "%s; %s", reason, cause);
    return err_set(ERR_INPUT, "%s", error);
}

/* ---- the subcommands that take the name of a cluster ---- */

const struct syntax down_syntax = {
    "[NAME]",
    "Stop a running cluster.",
    0,
    1,
    .examples = { "ringside down", "ringside down second" },
    .options = name_option_rows,
    .offer = OFFER_CLUSTERS,
};

int down_main(int argc, char **argv)
{
    struct cli cli = { 0 };
    struct control_client client;
    json_t *reply;
    char rest;
    if (!parse_cluster_name(&cli, &down_syntax, argc, argv)) return EXIT_INPUT;
    err_t err = send_command(&client, &cli, "down", &reply);
    json_decref(reply);
    /* wait for the supervisor to close the socket, which it does after all processes have exited */
    while (err == ERR_OK && (err = control_client_wait(&client, POLLIN)) == ERR_OK)
        if (recv(client.fd, &rest, 1, 0) <= 0) break;
    control_client_close(&client);
    return err == ERR_OK ? EXIT_OK : subcommand_fail(argv[0]);
}

static err_t print_file(const char *path)
{
    struct stat status;
    int fd = open(path, O_RDONLY | O_CLOEXEC);
    if (fd < 0) return err_set(ERR_SYSTEM, "%s: %s", path, strerror(errno));
    err_t err = ERR_OK;
    if (fstat(fd, &status) != 0 || file_copy(fd, 0, stdout) != status.st_size)
        err = err_set(ERR_SYSTEM, "%s: %s", path, strerror(errno));
    close(fd);
    return err;
}

const struct syntax history_syntax = {
    "[NAME]",
    "Print the operations of the load clients as JSON lines, for ringside check. "
    "Stop the load first: ringside do load off.",
    0,
    1,
    .examples = { "ringside history >history.jsonl", "ringside history | ringside check -" },
    .options = name_option_rows,
    .offer = OFFER_CLUSTERS,
};

int history_main(int argc, char **argv)
{
    struct cli cli = { 0 };
    struct control_client client;
    json_t *reply;
    if (!parse_cluster_name(&cli, &history_syntax, argc, argv)) return EXIT_INPUT;
    err_t err = send_command(&client, &cli, "history", &reply);
    if (err == ERR_OK) err = print_file(json_string_value(json_object_get(reply, "path")));

    double lost_ms = json_number_value(json_object_get(reply, "lost_ms"));
    if (err == ERR_OK && lost_ms > 0)
        fprintf(
            stderr,
            "ringside history: the history has lost its beginning: the first %.3f s are missing, "
            "and each key is omitted until a put, get, del or cas shows its value\n",
            lost_ms / 1000);
    json_decref(reply);
    control_client_close(&client);
    return err == ERR_OK ? EXIT_OK : subcommand_fail(argv[0]);
}

/* ---- the subcommands that print the cluster's reply ---- */

static void print_output(const struct cli *cli, json_t *reply)
{
    size_t length;
    char *bytes = json_output_bytes(reply, &length);
    if (cli->is_raw) fwrite(bytes, 1, length, stdout);
    else print_value(stdout, bytes, length);
    if (!cli->is_raw) printf("\n");
    free(bytes);
}

/* Print the outcome of a key-value operation. Return the exit code. */
static int print_result(const struct cli *cli, json_t *reply)
{
    json_t *output = json_object_get(reply, "output");
    if (json_is_string(output)) {
        print_output(cli, reply);
    } else if (json_is_boolean(output)) {
        printf("%s\n", json_is_true(output) ? "true" : "false");
    } else if (json_is_null(output)) {
        fprintf(stderr, "ringside %s: the key does not exist\n", cli->command);
        return EXIT_UNMET;
    } else {
        printf("ok\n");
    }
    return EXIT_OK;
}

/* Print the members of a reply except `ok`, such as "term 3, isLeader true". Print each element of
 * a list on its own line. */
static void print_members(json_t *object)
{
    const char *key, *separator = "";
    json_t *member, *element;
    size_t index;
    json_object_foreach (object, key, member)
        if (json_is_array(member))
            json_array_foreach (member, index, element) print_members(element);
    json_object_foreach (object, key, member) {
        if (json_is_array(member) || strcmp(key, "ok") == 0) continue;
        char *value = json_dumps(member, JSON_ENCODE_ANY | JSON_COMPACT);
        printf("%s%s %s", separator, key,
               json_is_string(member) ? json_string_value(member) : value);
        free(value);
        separator = ", ";
    }
    printf("\n");
}

/* Print a reply that is not an error. Return the exit code. */
static int print_reply(const struct cli *cli, json_t *reply)
{
    if (cli->is_json) {
        json_dumpf(reply, stdout, JSON_INDENT(1));
        printf("\n");
        return EXIT_OK;
    }
    if (json_is_string(json_object_get(reply, "status")) || json_object_size(reply) == 1)
        return print_result(cli, reply);
    make_printable(reply);
    const char *done = json_string_value(json_object_get(reply, "done"));
    if (done != NULL) printf("%s\n", done);
    else if (json_object_get(reply, "peers") != NULL) status_print(reply, stdout);
    else print_members(reply);
    return EXIT_OK;
}

/* Print events as they arrive, until the cluster stops. */
static int print_events(const struct cli *cli)
{
    struct control_client client;
    json_t *reply;
    err_t err = send_command(&client, cli, "subscribe", &reply);
    json_decref(reply);
    fwrite(client.buffer, 1, client.used, stdout);
    for (ssize_t received = 1; err == ERR_OK && received > 0;) {
        fflush(stdout);
        received = recv(client.fd, client.buffer, client.size, 0);
        if (received > 0) fwrite(client.buffer, 1, (size_t)received, stdout);
    }
    control_client_close(&client);
    return err == ERR_OK ? EXIT_OK : subcommand_fail(cli->command);
}

/* Send `line` and print the reply. Return the exit code. */
static int run_command(const struct cli *cli, const char *line)
{
    struct control_client client;
    json_t *reply;
    err_t err = send_command(&client, cli, line, &reply);
    int code = err == ERR_OK ? print_reply(cli, reply) : subcommand_fail(cli->command);
    status_print_details(reply, stderr);

    bool is_mismatch =
        verb_of_line(line) == VERB_CAS && json_is_false(json_object_get(reply, "output"));
    if (is_mismatch) code = EXIT_UNMET;

    /* the command was valid, but the operation failed or its outcome is unknown */
    if (err != ERR_OK && json_object_get(reply, "status") != NULL) code = EXIT_UNMET;
    json_decref(reply);
    control_client_close(&client);
    return code;
}

/* Join the words into one command line, and execute it. The first `quoted` words are always quoted.
 * The others are quoted only if they contain special characters, such as spaces or quotes. */
static int run_words(const struct cli *cli, const char *verb, int count, char **words, int quoted)
{
    size_t size = strlen(verb) + 1;
    for (int i = 0; i < count; i++) size += 4 * strlen(words[i]) + 4;
    struct out line = { malloc(size), size, 0 };
    CHECK_ALLOCATED(line.text);
    out_add(&line, "%s", verb);
    for (int i = 0; i < count; i++) {
        bool quote = i < quoted || words[i][0] == '\0' || strpbrk(words[i], " \t\"#\\\n") != NULL;
        out_add(&line, " ");
        if (quote) out_word(&line, words[i]);
        else out_add(&line, "%s", words[i]);
    }
    int code = run_command(cli, line.text);
    free(line.text);
    return code;
}

const struct syntax status_syntax = {
    "[NAME]",
    "Show each peer's role, term, vote and log.",
    0,
    1,
    .examples = { "ringside status", "ringside status second --json" },
    .options = status_option_rows,
    .offer = OFFER_CLUSTERS,
};

int status_main(int argc, char **argv)
{
    struct cli cli = { 0 };
    if (!parse_cluster_name(&cli, &status_syntax, argc, argv)) return EXIT_INPUT;
    return run_command(&cli, "status");
}

const struct syntax do_syntax = {
    "VERB...",
    "Execute one verb on a running cluster and print the result. `ringside do help` lists the "
    "verbs. The other commands of the control socket also work, such as status, state, start, "
    "applied and subscribe.",
    0,
    INT_MAX,
    .examples = { "ringside do kill leader", "ringside do partition leader \\| rest",
                  "ringside do heal" },
    .options = name_option_rows,
    .offer = OFFER_VERBS,
};

int do_main(int argc, char **argv)
{
    struct cli cli = { 0 };
    if (!parse_options(&cli, &do_syntax, argc, argv)) return EXIT_INPUT;
    if (cli.count == 0) {
        err_set(ERR_INPUT, "expected a verb; to list the verbs: ringside do help");
        return subcommand_fail("do");
    }
    if (cli.count == 1 && strcmp(cli.arguments[0], "help") == 0) {
        help_verbs(stdout); /* the list of verbs does not need a running cluster */
        return EXIT_OK;
    }
    if (cli.count == 1 && strcmp(cli.arguments[0], "subscribe") == 0) return print_events(&cli);
    return run_words(&cli, cli.arguments[0], cli.count - 1, cli.arguments + 1, 0);
}

static const char key_description[] =
    "Execute one operation on the cluster's key-value store. With a correct Raft, every operation "
    "is linearizable, even `get`. With `on PEER`, only that peer gets the request. The exit code "
    "is 2 if no leader replies in time, if `get` does not find the key, or if `cas` finds "
    "another value.";
const struct syntax put_syntax = { "KEY VALUE [on PEER]",
                                   key_description,
                                   1,
                                   4,
                                   .examples = { "ringside put color red",
                                                 "ringside put color red on 2" },
                                   .options = name_option_rows };
const struct syntax get_syntax = { "KEY [on PEER]",
                                   key_description,
                                   1,
                                   3,
                                   .examples = { "ringside get color",
                                                 "ringside get color on leader" },
                                   .options = get_option_rows };
const struct syntax del_syntax = { "KEY [on PEER]",
                                   key_description,
                                   1,
                                   3,
                                   .examples = { "ringside del color",
                                                 "ringside del color --name second" },
                                   .options = name_option_rows };
const struct syntax append_syntax = { "KEY VALUE [on PEER]",
                                      key_description,
                                      1,
                                      4,
                                      .examples = { "ringside append list a",
                                                    "ringside append list b on leader" },
                                      .options = name_option_rows };
const struct syntax cas_syntax = { "KEY EXPECTED VALUE [on PEER]",
                                   key_description,
                                   3,
                                   5,
                                   .examples = { "ringside cas color red blue",
                                                 "ringside cas lock free mine on leader" },
                                   .options = name_option_rows };

/* `put x=hello world` could mean the key x. A plan's advice to quote the key would mislead here,
 * because quotes that survive the shell become part of the key. */
static bool is_unclear_key(const char *key)
{
    const char *equals = strchr(key, '=');
    return equals != NULL && equals != key && !text_has_space(key, strlen(key));
}

int key_main(int argc, char **argv)
{
    const struct syntax *syntax = subcommand_find(argv[0])->syntax;
    int count = syntax->max_arguments - 2; /* without "on PEER" */
    struct cli cli = { 0 };
    if (!parse_options(&cli, syntax, argc, argv)) return EXIT_INPUT;

    bool lacks_value = count == 2 && cli.count % 2 == 1;
    char *words[4], *equals = lacks_value ? strchr(cli.arguments[0], '=') : NULL;
    if (equals != NULL) { /* KEY=VALUE */
        *equals = '\0';
        words[0] = cli.arguments[0];
        words[1] = equals + 1;
        for (int i = 1; i < cli.count; i++) words[i + 1] = cli.arguments[i];
        cli.arguments = words;
        cli.count++;
    }

    bool has_peer = cli.count == count + 2 && strcmp(cli.arguments[count], "on") == 0;
    if (cli.count != count && !has_peer) {
        err_set(ERR_INPUT, "usage: ringside %s %s", argv[0], syntax->arguments);
        return subcommand_fail(argv[0]);
    }

    if (count == 2 && is_unclear_key(cli.arguments[0])) {
        err_set(ERR_INPUT,
                "unclear where the key ends; write x=1 or x \"a b\", or for a key with =: "
                "ringside do '%s \"a=b\" c'",
                argv[0]);
        return subcommand_fail(argv[0]);
    }
    return run_words(&cli, argv[0], cli.count, cli.arguments, count);
}

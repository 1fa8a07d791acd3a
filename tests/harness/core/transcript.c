/* tests/harness/core/transcript.c - reads blocks, runs their commands on cores, and prints the
 * events. */
#include "tests/harness/core/transcript.h"
#include "base/text.h"
#include "base/words/trace_text.h"
#include "tests/harness/core/cores.h"
#include "tests/harness/core/transcript_format.h"

#include <stdarg.h>
#include <stdlib.h>
#include <string.h>

#define SEED 1
#define TERMS_MAX 256
#define STABILIZE_DELIVERIES_MAX                                                                   \
    10000 /* `stabilize` fails after it has delivered this many messages */

struct script {
    struct cores *cores; /* NULL until the `cluster` command has run */
    FILE *out;
    bool is_nested; /* true if the next events are printed below the message that caused them */
    char *error;
    size_t error_size;
};
struct filter { /* the messages that a command selects */
    peer_set from, to;
    int kind; /* the kind of message, or -1 to match any kind */
    size_t count;
    bool newest;
};

static void print_event(void *context, const struct trace_event *event)
{
    struct script *script = context;
    char text[200];
    trace_event_text(event, text, sizeof(text));
    fprintf(script->out, "%s%u %s\n", script->is_nested ? "  " : "", event->self, text);
}

/* ---- arguments ---- */

__attribute__((format(printf, 2, 3))) static bool fail(struct script *script, const char *format,
                                                       ...)
{
    va_list arguments;
    va_start(arguments, format);
    vsnprintf(script->error, script->error_size, format, arguments);
    va_end(arguments);
    return false;
}

static char *next_word(char **rest)
{
    return strtok_r(NULL, " ", rest);
}

static bool parse_number(const char *text, uint64_t *value)
{
    char *end;
    if (text == NULL || *text < '0' || *text > '9') return false;
    *value = strtoull(text, &end, 10);
    return *end == '\0';
}

static bool parse_peer(struct script *script, const char *text, uint32_t *id)
{
    uint64_t value;
    if (!parse_number(text, &value) || value < 1 || value > script->cores->config.slots)
        return fail(script, "'%s' is not a peer of this cluster", text == NULL ? "" : text);
    *id = (uint32_t)value;
    return true;
}

static bool parse_peers(struct script *script, char *text, peer_set *set)
{
    char *rest = NULL;
    *set = 0;
    for (char *word = strtok_r(text, ",", &rest); word != NULL; word = strtok_r(NULL, ",", &rest)) {
        uint32_t id;
        if (!parse_peer(script, word, &id)) return false;
        *set |= peer_bit(id);
    }
    return true;
}

static bool read_filter(struct script *script, char **rest, struct filter *filter)
{
    *filter = (struct filter){ ~(peer_set)0, ~(peer_set)0, -1, SIZE_MAX, false };
    for (char *word; (word = next_word(rest)) != NULL;) {
        uint64_t value;
        if (strncmp(word, "from=", 5) == 0) {
            if (!parse_peers(script, word + 5, &filter->from)) return false;
        } else if (strncmp(word, "to=", 3) == 0) {
            if (!parse_peers(script, word + 3, &filter->to)) return false;
        } else if (strncmp(word, "count=", 6) == 0 && parse_number(word + 6, &value)) {
            filter->count = value;
        } else if (strcmp(word, "newest") == 0) {
            filter->newest = true;
        } else {
            for (uint32_t kind = 0; kind <= MESSAGE_TIMEOUT_NOW; kind++)
                if (strcmp(word, message_kind_name(kind)) == 0) filter->kind = (int)kind;
            if (filter->kind < 0)
                return fail(script, "'%s' is neither a filter nor a kind of message", word);
        }
    }
    return true;
}

static bool matches(const struct filter *filter, const struct message *message)
{
    return peer_in(filter->from, message->from) && peer_in(filter->to, message->to) &&
           (filter->kind < 0 || filter->kind == message->kind);
}

/* ---- commands ---- */

static bool run_cluster(struct script *script, char **rest)
{
    uint64_t value, high;
    if (!parse_number(next_word(rest), &value) || value < 1 || value > PEER_MAX)
        return fail(script, "expected a number of peers from 1 to 63");
    struct raft_config config = {
        .slots = (uint32_t)value,
        .election_min_ns = 150 * NS_PER_MS,
        .election_max_ns = 300 * NS_PER_MS,
        .heartbeat_ns = 50 * NS_PER_MS,
        .notify_ns = 10 * NS_PER_MS,
        .window = 16,
    };
    for (char *word; (word = next_word(rest)) != NULL;) {
        if (strcmp(word, "noop") == 0) config.noop_on_election = true;
        else if (sscanf(word, "election=%lu..%lums", &value, &high) == 2 && value <= high) {
            config.election_min_ns = value * NS_PER_MS;
            config.election_max_ns = high * NS_PER_MS;
        } else if (sscanf(word, "heartbeat=%lums", &value) == 1)
            config.heartbeat_ns = value * NS_PER_MS;
        else if (sscanf(word, "notify=%lums", &value) == 1) config.notify_ns = value * NS_PER_MS;
        else if (sscanf(word, "window=%lu", &value) == 1 && value >= 1 && value <= CORES_WINDOW_MAX)
            config.window = (uint32_t)value;
        else return fail(script, "unknown cluster option '%s'", word);
    }
    if (script->cores != NULL) return fail(script, "there is already a cluster");
    script->cores = malloc(sizeof(*script->cores));
    CHECK(script->cores != NULL);
    cores_open(script->cores, &config, SEED);
    script->cores->on_trace_event = print_event;
    script->cores->context = script;
    return true;
}

static bool run_disk(struct script *script, char **rest)
{
    uint32_t id, voted = 0;
    uint64_t term = 0, terms[TERMS_MAX], count = 0, value, times;
    if (!parse_peer(script, next_word(rest), &id)) return false;
    bool log = false;
    for (char *word; (word = next_word(rest)) != NULL;) {
        if (strcmp(word, "log") == 0) {
            log = true;
        } else if (!log && strcmp(word, "term") == 0 && parse_number(next_word(rest), &value)) {
            term = value;
        } else if (!log && strcmp(word, "vote") == 0) {
            if (!parse_peer(script, next_word(rest), &voted)) return false;
        } else {
            int read = sscanf(word, "%lux%lu", &value, &times);
            if (!log || read < 1) return fail(script, "invalid term '%s'", word);
            for (times = read == 2 ? times : 1; times > 0 && count < TERMS_MAX; times--)
                terms[count++] = value;
        }
    }
    if (term == 0 && count > 0) term = terms[count - 1];
    cores_set_disk(script->cores, id, term, voted, terms, count);
    return true;
}

static bool run_timeout(struct script *script, char **rest)
{
    uint32_t id;
    if (!parse_peer(script, next_word(rest), &id)) return false;
    cores_input(script->cores, id, INPUT_TIMEOUT_NOW);
    cores_turn(script->cores, id);
    return true;
}

static bool run_propose(struct script *script, char **rest)
{
    uint32_t id;
    uint64_t times = 1;
    if (!parse_peer(script, next_word(rest), &id)) return false;
    char *text = next_word(rest);
    if (text != NULL && !parse_number(text, &times))
        return fail(script, "'%s' is not a number of entries", text);
    bool accepted = true;
    for (; times > 0; times--) accepted = cores_propose(script->cores, id).index != 0 && accepted;
    uint32_t leader = script->cores->core[id].raft.leader;
    if (!accepted && leader != 0)
        fprintf(script->out, "%u rejects the entry: the leader is %u\n", id, leader);
    else if (!accepted) fprintf(script->out, "%u rejects the entry: it knows no leader\n", id);
    cores_turn(script->cores, id);
    return true;
}

/* Deliver message `n` and end the receiver's turn, or print why the message is lost. */
static void deliver_one(struct script *script, size_t n)
{
    struct cores *cores = script->cores;
    struct message message = cores->messages[n]->message;
    transcript_format_message(script->out, cores->messages[n]);
    if (!cores->core[message.to].is_running) fprintf(script->out, ": lost, %u is down", message.to);
    else if (peer_in(cores->cut[message.from], message.to))
        fprintf(script->out, ": lost, link is cut");
    fprintf(script->out, "\n");
    script->is_nested = true;
    if (cores_deliver(cores, n)) cores_turn(cores, message.to);
    script->is_nested = false;
}

static void drop_one(struct script *script, size_t n)
{
    transcript_format_message(script->out, script->cores->messages[n]);
    fprintf(script->out, ": lost\n");
    cores_drop(script->cores, n);
}

static void duplicate_one(struct script *script, size_t n)
{
    transcript_format_message(script->out, script->cores->messages[n]);
    fprintf(script->out, ": duplicated\n");
    cores_duplicate(script->cores, n);
}

/* Call `action` for each matching message in flight. Messages that are sent in the meantime are not
 * included. */
static bool for_each_message(struct script *script, char **rest,
                             void (*action)(struct script *, size_t))
{
    struct filter filter;
    if (!read_filter(script, rest, &filter)) return false;
    struct cores *cores = script->cores;
    size_t limit = cores->message_count, done = 0;
    for (size_t seen = 0; seen < limit && done < filter.count;) {
        size_t n = filter.newest ? limit - 1 - seen : seen;
        if (!matches(&filter, &cores->messages[n]->message)) {
            seen++;
            continue;
        }
        action(script, n);
        done++;
        if (action == duplicate_one) seen++;
        else limit--;
    }
    return true;
}

static bool run_deliver(struct script *script, char **rest)
{
    return for_each_message(script, rest, deliver_one);
}

static bool run_drop(struct script *script, char **rest)
{
    return for_each_message(script, rest, drop_one);
}

static bool run_copy(struct script *script, char **rest)
{
    return for_each_message(script, rest, duplicate_one);
}

static bool run_stabilize(struct script *script, char **rest)
{
    char *option = next_word(rest);
    if (option != NULL && strcmp(option, "quietly") != 0)
        return fail(script, "expected 'quietly' or the end of the line, found '%s'", option);
    FILE *out = script->out;
    if (option != NULL) {
        script->out = fopen("/dev/null", "w");
        CHECK(script->out != NULL);
    }
    size_t delivered = 0;
    for (; script->cores->message_count > 0 && delivered < STABILIZE_DELIVERIES_MAX; delivered++)
        deliver_one(script, 0);
    if (script->out != out) fclose(script->out);
    script->out = out;
    if (option != NULL) fprintf(out, "%zu messages\n", delivered);
    if (delivered == STABILIZE_DELIVERIES_MAX)
        return fail(script, "messages are still in flight after %d deliveries",
                    STABILIZE_DELIVERIES_MAX);
    return true;
}

static bool for_each_peer(struct script *script, char **rest,
                          void (*action)(struct cores *, uint32_t))
{
    char *text = next_word(rest);
    uint32_t id;
    if (text != NULL && strcmp(text, "all") == 0) {
        for (id = 1; id <= script->cores->config.slots; id++) action(script->cores, id);
        return true;
    }
    if (!parse_peer(script, text, &id)) return false;
    action(script->cores, id);
    return true;
}

static bool run_crash(struct script *script, char **rest)
{
    return for_each_peer(script, rest, cores_crash);
}

static void crash_after_save(struct cores *cores, uint32_t id)
{
    cores->core[id].dies_after_save = cores->core[id].is_running;
}

static bool run_crash_after_save(struct script *script, char **rest)
{
    return for_each_peer(script, rest, crash_after_save);
}

static bool run_restart(struct script *script, char **rest)
{
    return for_each_peer(script, rest, cores_restart);
}

static bool run_hold_disk(struct script *script, char **rest)
{
    return for_each_peer(script, rest, cores_hold_disk);
}

static bool run_release_disk(struct script *script, char **rest)
{
    return for_each_peer(script, rest, cores_release_disk);
}

static bool run_cut(struct script *script, char **rest)
{
    uint32_t from, to;
    if (!parse_peer(script, next_word(rest), &from)) return false;
    char *arrow = next_word(rest);
    if (arrow == NULL || strcmp(arrow, ">") != 0)
        return fail(script, "expected '>' after the sender, found '%s'", arrow ? arrow : "");
    if (!parse_peer(script, next_word(rest), &to)) return false;
    script->cores->cut[from] |= peer_bit(to);
    return true;
}

static bool run_isolate(struct script *script, char **rest)
{
    uint32_t id;
    if (!parse_peer(script, next_word(rest), &id)) return false;
    script->cores->cut[id] = ~(peer_set)0;
    for (uint32_t from = 1; from <= script->cores->config.slots; from++)
        script->cores->cut[from] |= peer_bit(id);
    return true;
}

static bool run_heal(struct script *script, char **rest)
{
    UNUSED(rest);
    memset(script->cores->cut, 0, sizeof(script->cores->cut));
    return true;
}

static bool run_tick(struct script *script, char **rest)
{
    uint64_t ms;
    char *text = next_word(rest);
    char unit[3];
    if (text == NULL || sscanf(text, "%lu%2s", &ms, unit) != 2 || strcmp(unit, "ms") != 0)
        return fail(script, "invalid time '%s' (expected a time such as 100ms)",
                    text == NULL ? "" : text);
    cores_advance(script->cores, ms * NS_PER_MS);
    return true;
}

static bool run_flight(struct script *script, char **rest)
{
    struct filter filter;
    if (!read_filter(script, rest, &filter)) return false;
    size_t shown = 0;
    for (size_t n = 0; n < script->cores->message_count; n++) {
        if (!matches(&filter, &script->cores->messages[n]->message)) continue;
        transcript_format_message(script->out, script->cores->messages[n]);
        fprintf(script->out, "\n");
        shown++;
    }
    if (shown == 0) fprintf(script->out, "nothing in flight\n");
    return true;
}

static bool run_status(struct script *script, char **rest)
{
    char *word = next_word(rest);
    uint32_t id;
    for (id = 1; word == NULL && id <= script->cores->config.slots; id++)
        transcript_format_status(script->out, script->cores, id);
    for (; word != NULL; word = next_word(rest)) {
        if (!parse_peer(script, word, &id)) return false;
        transcript_format_status(script->out, script->cores, id);
    }
    return true;
}

static bool run_progress(struct script *script, char **rest)
{
    uint32_t self;
    if (!parse_peer(script, next_word(rest), &self)) return false;
    const struct raft *raft = &script->cores->core[self].raft;
    for (uint32_t id = 1; id <= raft->config.slots; id++) {
        const struct follower *follower = &raft->followers[id];
        if (id == self) continue;
        fprintf(script->out, "%u: match %llu next %llu%s%s\n", id, U(follower->match_index),
                U(follower->next_index), follower->probing ? ", probing" : "",
                follower->waiting ? ", waiting for an answer" : "");
    }
    return true;
}

static bool run_timers(struct script *script, char **rest)
{
    UNUSED(rest);
    for (uint32_t id = 1; id <= script->cores->config.slots; id++) {
        const struct core *core = &script->cores->core[id];
        uint64_t at = core->raft.election_deadline_ns;
        if (!core->is_running) fprintf(script->out, "%u down\n", id);
        else if (at == TIME_NEVER) fprintf(script->out, "%u never\n", id);
        else
            fprintf(script->out, "%u in %.1f ms, timeout %.1f ms\n", id,
                    (double)(at - script->cores->now_ns) / 1e6,
                    (double)(at - core->raft.timer_started_ns) / 1e6);
    }
    return true;
}

/* cluster N [noop] [window=16] [election=150..300ms] [heartbeat=50ms] [notify=10ms]
 * disk ID [term T] [vote ID] log T T TxCOUNT   restart a peer with this disk
 * timeout ID                  let a peer's election timer expire
 * propose ID [N]              let a client propose N entries in one turn
 * deliver FILTERS             deliver messages, one per turn
 * drop FILTERS                drop messages
 * copy FILTERS                duplicate messages
 * flight FILTERS              print the messages in flight
 * stabilize [quietly]         deliver messages until none is in flight; the time does not advance
 * crash ID|all                crash peers; only their disks remain
 * crash-after-save ID|all     crash peers after their next save, before they send messages
 * restart ID|all              restart crashed peers
 * hold-disk ID|all            block the disks of peers
 * release-disk ID|all         unblock the disks
 * cut FROM > TO               cut a link in one direction
 * isolate ID                  cut all links of a peer
 * heal                        restore all links
 * tick 100ms                  advance the time and expire timers, but deliver no messages
 * status [ID...]              print each peer's role, term, vote and log; brackets: committed
 * progress ID                 print what a leader knows about its followers
 * timers                      print when the election timers expire
 * FILTERS are [from=IDS] [to=IDS] [KIND] [count=N] [newest]. */
static const struct command {
    const char *name;
    bool (*run)(struct script *script, char **rest);
} commands[] = {
    { "cluster", run_cluster },
    { "disk", run_disk },
    { "timeout", run_timeout },
    { "propose", run_propose },
    { "deliver", run_deliver },
    { "drop", run_drop },
    { "copy", run_copy },
    { "flight", run_flight },
    { "stabilize", run_stabilize },
    { "crash", run_crash },
    { "crash-after-save", run_crash_after_save },
    { "restart", run_restart },
    { "hold-disk", run_hold_disk },
    { "release-disk", run_release_disk },
    { "cut", run_cut },
    { "isolate", run_isolate },
    { "heal", run_heal },
    { "tick", run_tick },
    { "status", run_status },
    { "progress", run_progress },
    { "timers", run_timers },
};

static bool run_line(struct script *script, const char *line, size_t length)
{
    char copy[1024];
    if (length >= sizeof(copy)) return fail(script, "line is too long");
    memcpy(copy, line, length);
    copy[length] = '\0';
    char *rest = NULL;
    const char *name = strtok_r(copy, " ", &rest);
    for (size_t i = 0; name != NULL && i < COUNT(commands); i++) {
        if (strcmp(commands[i].name, name) != 0) continue;
        if (script->cores == NULL && commands[i].run != run_cluster)
            return fail(script, "'cluster N' must come before '%s'", name);
        if (!commands[i].run(script, &rest)) return false;
        const char *extra = next_word(&rest);
        if (extra != NULL) return fail(script, "unexpected word '%s'", extra);
        if (!script->cores->checker.violated) return true;
        snprintf(script->error, script->error_size, "UNSAFE (%s): %s",
                 script->cores->checker.violated, script->cores->checker.text);
        return false;
    }
    return fail(script, "unknown command '%s'", name == NULL ? "" : name);
}

/* ---- blocks: command lines, `----`, output, an empty line; comments can be between blocks ---- */

struct line_reader {
    const char *line; /* current position in the transcript, a null-terminated string */
    long number;
};

static size_t line_length(const char *line)
{
    return strcspn(line, "\n");
}

static bool line_is(const char *line, const char *text)
{
    return line_length(line) == strlen(text) && strncmp(line, text, strlen(text)) == 0;
}

static void next_line(struct line_reader *reader)
{
    reader->line += line_length(reader->line);
    if (*reader->line == '\n') reader->line++;
    reader->number++;
}

static bool in_block(const struct line_reader *reader)
{
    return *reader->line != '\0' && *reader->line != '\n';
}

/* Copy the block's commands, run them, and skip the expected output. */
static bool run_block(struct script *script, struct line_reader *reader)
{
    struct line_reader command = *reader;
    for (; in_block(reader) && !line_is(reader->line, "----"); next_line(reader))
        fprintf(script->out, "%.*s\n", (int)line_length(reader->line), reader->line);
    fprintf(script->out, "----\n");
    long before = ftell(script->out);
    for (; command.number < reader->number; next_line(&command)) {
        if (run_line(script, command.line, line_length(command.line))) continue;
        size_t used = strlen(script->error);
        snprintf(script->error + used, script->error_size - used, " (line %ld)", command.number);
        return false;
    }
    if (ftell(script->out) == before) fprintf(script->out, "ok\n");
    while (in_block(reader)) next_line(reader);
    return true;
}

bool transcript_run(const char *text, FILE *out, char *error, size_t size)
{
    struct script script = { .out = out, .error = error, .error_size = size };
    struct line_reader reader = { .line = text, .number = 1 };
    bool ok = true;
    while (ok && *reader.line != '\0') {
        if (in_block(&reader) && *reader.line != '#') {
            ok = run_block(&script, &reader);
        } else {
            fprintf(out, "%.*s\n", (int)line_length(reader.line), reader.line);
            next_line(&reader);
        }
    }
    if (script.cores != NULL) cores_close(script.cores);
    free(script.cores);
    return ok;
}

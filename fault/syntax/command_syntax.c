/* fault/syntax/command_syntax.c - parses and prints commands. Each row of VERB_LIST names a syntax,
 * which is a pair of functions. parse_NAME reads the arguments after the verb. print_NAME prints
 * them, each with a leading space, so that parse_NAME accepts them (CO1). */
#include "fault/syntax/command_syntax.h"

#include "base/results/file_crash_point.h"
#include "base/size.h"
#include "fault/syntax/kinds_syntax.h"
#include "fault/syntax/selector_syntax.h"

#include <ctype.h>
#include <errno.h>
#include <string.h>

#define VERB_WORD(name, number, word, ...) [number] = (word),
static const char *const verb_words[VERB_COUNT] = { VERB_LIST(VERB_WORD) };
#undef VERB_WORD

/* the names of the crash points from CRASH_NOWHERE + 1 on */
static const char *const crash_point_names[] = {
#define CRASH_POINT_WORD(name, number, word) [(number) - 1] = (word),
    CRASH_POINT_LIST(CRASH_POINT_WORD) CRASH_POINT_WORD(OFF, CRASH_OFF, "off")
#undef CRASH_POINT_WORD
};

/* Return the name of an enum crash_point, such as "after-write", or NULL for CRASH_NOWHERE. */
static const char *crash_point_name(uint32_t point)
{
    return point - 1 < COUNT(crash_point_names) ? crash_point_names[point - 1] : NULL;
}

static void parse_peers(struct line_parser *line, uint32_t peers, struct command *command)
{
    struct selector *group = &command->group[command->groups];
    selector_parse(line, peers, command->groups == 0, NULL, 0, group);
    command->groups++;
}

static void out_groups(struct out *out, const struct command *command, const char *before,
                       const char *between)
{
    for (uint32_t i = 0; i < command->groups && i < GROUPS_MAX; i++) {
        out_add(out, "%s", i > 0 ? between : before);
        selector_print(out, &command->group[i]);
    }
}

static void print_peers(struct out *out, const struct command *command)
{
    out_groups(out, command, " ", " > ");
}

static void select_all_peers(struct command *command)
{
    command->group[0] = (struct selector){ .words = SELECT_BIT(ALL) };
    command->groups = 1;
}

static void parse_on_peers(struct line_parser *line, uint32_t peers, struct command *command)
{
    if (line_accept(line, "on")) parse_peers(line, peers, command);
    else select_all_peers(command);
}

static void print_on_peers(struct out *out, const struct command *command)
{
    out_groups(out, command, " on ", " > ");
}

static void parse_link_end(struct line_parser *line, uint32_t peers, struct command *command)
{
    selector_parse_link_end(line, peers, command->groups == 0, &command->group[command->groups]);
    command->groups++;
}

static void parse_links(struct line_parser *line, uint32_t peers, struct command *command)
{
    parse_link_end(line, peers, command);
    if (line_accept(line, ">")) parse_link_end(line, peers, command);
}

static void parse_heal(struct line_parser *line, uint32_t peers, struct command *command)
{
    command->only_cuts = line_accept(line, "cuts");
    if (line_at_end(line)) select_all_peers(command);
    else parse_links(line, peers, command);
}

static void print_heal(struct out *out, const struct command *command)
{
    const struct selector *first = &command->group[0];
    bool is_everywhere = command->groups == 1 && first->words == SELECT_BIT(ALL) &&
                         first->peers == 0 && !first->has_clients;
    if (command->only_cuts) out_add(out, " cuts");
    if (!is_everywhere) print_peers(out, command);
}

static void parse_kill(struct line_parser *line, uint32_t peers, struct command *command)
{
    selector_parse(line, peers, true, crash_point_names, COUNT(crash_point_names),
                   &command->group[0]);
    command->groups = 1;
    for (uint32_t i = 0; i < COUNT(crash_point_names); i++) {
        if (!line_is(line, crash_point_names[i])) continue;
        line_next(line);
        command->crash_point = i + 1;
        break;
    }
}

static void print_kill(struct out *out, const struct command *command)
{
    const char *point = crash_point_name(command->crash_point);
    print_peers(out, command);
    if (point != NULL) out_add(out, " %s", point);
}

static void parse_power_cut(struct line_parser *line, uint32_t peers, struct command *command)
{
    static const char *const after[] = { "zeros" };
    selector_parse(line, peers, true, after, COUNT(after), &command->group[0]);
    command->groups = 1;
    command->leaves_zeros = line_accept(line, "zeros");
}

static void print_power_cut(struct out *out, const struct command *command)
{
    print_peers(out, command);
    if (command->leaves_zeros) out_add(out, " zeros");
}

static void parse_snapshot(struct line_parser *line, uint32_t peers, struct command *command)
{
    static const char *const after[] = { "nowait" };
    selector_parse(line, peers, true, after, COUNT(after), &command->group[0]);
    command->groups = 1;
    command->is_nowait = line_accept(line, "nowait");
}

static void print_snapshot(struct out *out, const struct command *command)
{
    print_peers(out, command);
    if (command->is_nowait) out_add(out, " nowait");
}

static void parse_cut(struct line_parser *line, uint32_t peers, struct command *command)
{
    parse_link_end(line, peers, command);
    if (!line_accept(line, ">")) line_expected(line, "'>' and the peers that receive the messages");
    parse_link_end(line, peers, command);
}

static void print_cut(struct out *out, const struct command *command)
{
    print_peers(out, command);
}

void partition_example(struct out *out, uint32_t peers)
{
    bool is_short = peers > 1 && peers < 10;
    peer_set minority =
        peers_up_to(is_short ? MAX_OF(peers - configuration_majority(peers_up_to(peers)), 1) : 2);
    out_add(out, "%s ", verb_words[VERB_PARTITION]);
    out_peers(out, minority);
    out_add(out, is_short ? " | " : " | rest");
    if (is_short) out_peers(out, peers_up_to(peers) & ~minority);
}

static void parse_partition(struct line_parser *line, uint32_t peers, struct command *command)
{
    peer_set named = 0;
    char example[64];
    struct out out = { example, sizeof(example), 0 };
    partition_example(&out, peers);
    if (line_at_end(line)) line_error(line, "expected groups of peers, as in: %s", example);
    parse_peers(line, peers, command);
    if (!line_is(line, "|")) line_expected(line, "'|' and another group of peers");
    for (;;) {
        peer_set *group = &command->group[command->groups - 1].peers;
        if (*group & named)
            line_error(line, "peer %d is in two groups", __builtin_ctzll(*group & named));
        named |= *group;
        if (!line_is(line, "|")) break;
        if (command->groups == GROUPS_MAX) {
            line_expected(line, "at most %d groups", GROUPS_MAX);
            break;
        }
        line_next(line);
        parse_peers(line, peers, command);
    }
}

static void print_partition(struct out *out, const struct command *command)
{
    out_groups(out, command, " ", " | ");
}

/* Parse a percentage as parts per million. Does not consume the word if it is not a percentage. */
static bool accept_percent(struct line_parser *line, uint64_t max_ppm, uint64_t *ppm)
{
    line_join_unit(line);
    if (line->kind != WORD_BARE || line->word[line->length - 1] != '%' ||
        !decimal_parse(line->word, line->length - 1, PPM / 100, max_ppm, ppm))
        return false;
    line_next(line);
    return true;
}

static void out_percent(struct out *out, uint64_t ppm)
{
    out_decimal(out, ppm, PPM / 100);
    out_add(out, "%%");
}

static uint32_t parse_probability(struct line_parser *line)
{
    uint64_t ppm = 0;
    if (!accept_percent(line, PPM, &ppm))
        line_expected(line, "a percentage like 5%% or 0.1%% (0%% to 100%%)");
    return (uint32_t)ppm;
}

static void parse_delay(struct line_parser *line, struct link_rule *rule)
{
    line_join_unit(line);
    bool range = line_split(line, "..");
    rule->delay_min_ns = line_time(line, "a delay", 0);
    rule->delay_max_ns =
        range ? line_time(line, "a maximum delay", rule->delay_min_ns) : rule->delay_min_ns;
}

/* A unit may have more capitals than usual, but not fewer, because "mb/s" could mean bits. */
static bool is_rate_unit(const char *text, const char *unit)
{
    for (; *unit != '\0'; unit++, text++)
        if (*text != *unit && *text != toupper((unsigned char)*unit)) return false;
    return true;
}

/* Return bytes per second, or 0 for no limit. */
static uint32_t parse_bandwidth(struct line_parser *line)
{
    static const struct {
        const char *name;
        uint64_t bytes;
    } units[] = {
        { "B/s", 1 },           { "kB/s", 1000 },     { "KB/s", 1000 },        { "MB/s", 1000000 },
        { "GB/s", 1000000000 }, { "KiB/s", 1 << 10 }, { "MiB/s", 1 << 20 },    { "GiB/s", 1 << 30 },
        { "kbit/s", 125 },      { "Mbit/s", 125000 }, { "Gbit/s", 125000000 },
    };
    const uint64_t scale = 1000000000; /* enough decimals for single bytes in the largest unit */
    line_join_unit(line);
    if (line_accept(line, "off") || line_accept(line, "0")) return 0;

    for (size_t i = 0; i < COUNT(units) && line->kind == WORD_BARE; i++) {
        size_t length = strlen(units[i].name), digits = line->length - length;
        if (line->length <= length || !is_rate_unit(line->word + digits, units[i].name)) continue;

        uint64_t scaled, max = LINK_BYTES_PER_S_MAX * scale / units[i].bytes;
        if (!decimal_parse(line->word, digits, scale, max, &scaled)) continue;
        if (scaled * units[i].bytes < scale) break;

        line_next(line);
        return (uint32_t)(scaled * units[i].bytes / scale);
    }

    uint64_t bytes;
    bool is_size_per_second = line->kind == WORD_BARE && line->length > 2 &&
                              word_is_keyword(line->word + line->length - 2, 2, "/s") &&
                              !isdigit((unsigned char)line->word[line->length - 3]) &&
                              size_parse_bytes(line->word, line->length - 2, &bytes);
    if (is_size_per_second && bytes <= LINK_BYTES_PER_S_MAX) {
        line_next(line);
        return (uint32_t)bytes;
    }
    line_expected(line, "a rate like 500kB/s, 1MiB/s or 10Mbit/s (1B/s to 4GB/s), or 'off'");
    return 0;
}

static void out_bandwidth(struct out *out, uint32_t bytes_per_s)
{
    static const char *const units[] = { "B/s", "kB/s", "MB/s", "GB/s" };
    if (bytes_per_s == 0) {
        out_add(out, "off");
        return;
    }

    uint64_t scale = 1, unit = 0;
    for (; bytes_per_s / scale >= 1000; scale *= 1000) unit++;
    out_decimal(out, bytes_per_s, scale);
    out_add(out, "%s", units[unit]);
}

static enum unreliable_mode parse_unreliable(struct line_parser *line)
{
    if (line_accept(line, "off")) return UNRELIABLE_OFF;
    return line_accept(line, "long") ? UNRELIABLE_LONG : UNRELIABLE_ON;
}

/* Parse the kinds after `of`, and let `fault` apply only to them. */
static void parse_kind_faults(struct line_parser *line, struct kind_fault fault,
                              struct kind_faults *faults)
{
    struct kinds_list list = kinds_parse(line);
    uint32_t count = kind_faults_count(faults);
    if (count + list.count > KINDS_MAX)
        line_error(line, "a line can name at most %d types", KINDS_MAX);

    for (uint32_t i = 0; i < list.count && !line->failed; i++) {
        fault.kinds = list.at[i];
        faults->at[count++] = fault;
    }
}

static void parse_loss_of_kinds(struct line_parser *line, struct link_rule *rule)
{
    parse_kind_faults(line, (struct kind_fault){ .loss_ppm = rule->loss_ppm }, &rule->of_kinds);
    rule->loss_ppm = 0;
}

static void parse_delay_of_kinds(struct line_parser *line, struct link_rule *rule)
{
    if (rule->delay_max_ns > KIND_DELAY_MAX_NS)
        line_error(line, "a delay for some kinds can be at most 60m");

    struct kind_fault fault = { .is_delay = true,
                                .delay_min_us = (uint32_t)(rule->delay_min_ns / NS_PER_US),
                                .delay_max_us = (uint32_t)(rule->delay_max_ns / NS_PER_US) };
    parse_kind_faults(line, fault, &rule->of_kinds);
    rule->delay_min_ns = rule->delay_max_ns = 0;
}

static void parse_duplicates(struct line_parser *line, struct link_rule *rule)
{
    rule->dup_ppm = parse_probability(line);
    rule->dups_old = line_accept(line, "old") && rule->dup_ppm > 0;
    rule->dups_only_rpcs = line_accept(line, "rpcs") && rule->dup_ppm > 0;
}

static void parse_link_fault(struct line_parser *line, enum verb verb, struct link_rule *rule)
{
    switch (verb) {
    case VERB_DROP:
        rule->loss_ppm = parse_probability(line);
        if (line_accept(line, "of")) parse_loss_of_kinds(line, rule);
        break;
    case VERB_DELAY:
        parse_delay(line, rule);
        if (line_accept(line, "of")) parse_delay_of_kinds(line, rule);
        break;
    case VERB_DUP: parse_duplicates(line, rule); break;
    case VERB_REORDER:
        rule->reorder_ppm = line_at_digit(line) ? parse_probability(line) : PPM;
        break;
    case VERB_CORRUPT: rule->corrupt_ppm = parse_probability(line); break;
    case VERB_BANDWIDTH: rule->bytes_per_s = parse_bandwidth(line); break;
    default:
        CHECK(verb == VERB_UNRELIABLE);
        rule->unreliable = parse_unreliable(line);
        break;
    }
}

/* Parse "5% delay 1ms..20ms dup 1% on LINKS". */
static void parse_link_faults(struct line_parser *line, uint32_t peers, struct command *command)
{
    enum verb verb = command->verb;
    do {
        command->rule_fields |= RULE_FIELD(verb);
        command->verb = MIN_OF(command->verb, verb);
        parse_link_fault(line, verb, &command->rule);
        for (verb = VERB_DROP; verb <= VERB_UNRELIABLE; verb++)
            if (line_is(line, verb_words[verb])) break;
        if (verb_is_link_fault(verb) && (command->rule_fields & RULE_FIELD(verb)))
            line_error(line, "'%s' is repeated", verb_words[verb]);
    } while (verb_is_link_fault(verb) && line_accept(line, verb_words[verb]));

    bool has_kinds = kind_faults_count(&command->rule.of_kinds) > 0;
    if (line_is(line, "of")) line_error(line, "'of' must follow the amount of `drop` or `delay`");
    if (has_kinds && !line_is(line, "on") && !line_at_end(line))
        line_expected(line, "'+' and another kind, or 'on' and links");
    if (!line_is(line, "on") && !line_at_end(line))
        line_expected(line, "'on' and links, another link fault, or the end of the line");
    if (line_accept(line, "on")) parse_links(line, peers, command);
    else select_all_peers(command);
}

void link_faults_print(struct out *out, const struct link_rule *rule, uint32_t fields)
{
    static const char *const modes[UNRELIABLE_COUNT] = { " off", "", " long" };
    const char *separator = "";
    for (enum verb verb = VERB_DROP; verb <= VERB_UNRELIABLE; verb++) {
        if (!(fields & RULE_FIELD(verb))) continue;
        out_add(out, "%s%s", separator, verb_words[verb]);
        separator = " ";
        if (verb == VERB_UNRELIABLE) {
            out_add(out, "%s", modes[rule->unreliable % UNRELIABLE_COUNT]);
            continue;
        }
        out_add(out, " ");
        if (verb == VERB_DROP) out_percent(out, rule->loss_ppm);
        if (verb == VERB_DUP) out_percent(out, rule->dup_ppm);
        if (verb == VERB_DUP && rule->dups_old) out_add(out, " old");
        if (verb == VERB_DUP && rule->dups_only_rpcs) out_add(out, " rpcs");
        if (verb == VERB_REORDER) out_percent(out, rule->reorder_ppm);
        if (verb == VERB_CORRUPT) out_percent(out, rule->corrupt_ppm);
        if (verb == VERB_BANDWIDTH) out_bandwidth(out, rule->bytes_per_s);
        if (verb == VERB_DELAY) out_time(out, rule->delay_min_ns);
        if (verb == VERB_DELAY && rule->delay_max_ns != rule->delay_min_ns) {
            out_add(out, "..");
            out_time(out, rule->delay_max_ns);
        }
    }
}

/* Print the `drop` or the `delay` of a command that has kinds for it. */
static void print_kind_faults(struct out *out, const struct link_rule *rule, bool is_delay)
{
    const struct kind_fault *first = rule->of_kinds.at;
    while (first->is_delay != is_delay) first++;

    struct kinds_list list = rule_kinds(rule, is_delay);
    kind_fault_print_amount(out, first);
    out_add(out, " of ");
    kinds_print(out, &list, false);
}

/* Print the link faults, including their verbs. Unlike other commands, this line can contain
 * several verbs. */
static void print_link_faults(struct out *out, const struct command *command)
{
    for (enum verb verb = VERB_DROP; verb <= VERB_UNRELIABLE; verb++) {
        if (!(command->rule_fields & RULE_FIELD(verb))) continue;
        if (command->rule_fields & (RULE_FIELD(verb) - 1)) out_add(out, " ");

        bool is_delay = verb == VERB_DELAY, takes_kinds = is_delay || verb == VERB_DROP;
        if (takes_kinds && rule_kinds(&command->rule, is_delay).count > 0)
            print_kind_faults(out, &command->rule, is_delay);
        else link_faults_print(out, &command->rule, RULE_FIELD(verb));
    }
    print_on_peers(out, command);
}

static void parse_message(struct line_parser *line, uint32_t peers, struct command *command)
{
    static const char *const after[] = { "message" };
    parse_peers(line, peers, command);
    if (!line_accept(line, ">")) line_expected(line, "'>' and the peer that receives the message");
    selector_parse(line, peers, false, after, COUNT(after), &command->group[1]);
    command->groups = 2;
    if (!line_accept(line, "message")) line_expected(line, "'message' and its number on the link");
    command->sequence = line_number(line, "the number of a message", 1, UINT64_MAX);

    command->is_unsent = command->verb == VERB_DROP && line_accept(line, "when");
    if (command->is_unsent && !line_accept(line, "sent")) line_expected(line, "'sent'");
}

static void print_message(struct out *out, const struct command *command)
{
    print_peers(out, command);
    out_add(out, " message %llu", U(command->sequence));
    if (command->is_unsent && command->verb == VERB_DROP) out_add(out, " when sent");
}

static void parse_rescue(struct line_parser *line, uint32_t peers, struct command *command)
{
    parse_message(line, peers, command);
    command->is_unsent = true;
}
#define print_rescue print_message

/* Parse "[N] [of KINDS] [skip N] [on LINKS]". */
static void parse_choice(struct line_parser *line, uint32_t peers, struct command *command)
{
    enum { MESSAGES_MAX = 1000000 };
    struct message_choice *choice = &command->choice;
    choice->is_used = true;

    if (line_at_digit(line))
        choice->count = (uint32_t)line_number(line, "a number of messages", 1, MESSAGES_MAX);
    if (line_accept(line, "of")) choice->kinds = kinds_parse(line);
    if (command->verb != VERB_HOLD && line_accept(line, "skip"))
        choice->skips = (uint32_t)line_number(line, "a number of messages", 1, MESSAGES_MAX);

    if (line_accept(line, "on")) parse_links(line, peers, command);
    else if (line_at_end(line)) select_all_peers(command);
    else line_expected(line, "[N] [of KINDS] [on LINKS], as in: 1 of RequestVote on 1 > 2");

    if (command->group[0].has_clients || command->group[1].has_clients)
        line_error(line, "only messages between peers can be held; omit `clients`");
}

static void print_choice(struct out *out, const struct command *command)
{
    const struct message_choice *choice = &command->choice;
    if (choice->count > 0) out_add(out, " %u", choice->count);
    if (choice->kinds.count > 0) out_add(out, " of ");
    kinds_print(out, &choice->kinds, false);
    if (choice->skips > 0) out_add(out, " skip %u", choice->skips);

    const struct selector *first = &command->group[0];
    bool is_everywhere =
        command->groups == 1 && first->words == SELECT_BIT(ALL) && first->peers == 0;
    if (!is_everywhere || choice->count + choice->kinds.count == 0) print_on_peers(out, command);
}

/* Parse what follows deliver and keep: "1 > 2 message 5" or "1 of RequestVote on 1 > 2". */
static void parse_messages(struct line_parser *line, uint32_t peers, struct command *command)
{
    if (line_is_before(line, '>')) parse_message(line, peers, command);
    else parse_choice(line, peers, command);
}

static void print_messages(struct out *out, const struct command *command)
{
    if (command->choice.is_used) print_choice(out, command);
    else print_message(out, command);
}

/* Parse what follows drop, dup and corrupt: "1 > 2 message 5", "held 1" or "5% on 1 > 2". */
static void parse_fault_or_message(struct line_parser *line, uint32_t peers,
                                   struct command *command)
{
    if (line_is_before(line, '>')) parse_message(line, peers, command);
    else if (line_accept(line, "held")) parse_choice(line, peers, command);
    else parse_link_faults(line, peers, command);
}

static void print_fault_or_message(struct out *out, const struct command *command)
{
    if (command->choice.is_used) out_add(out, " held");
    if (command_targets_message(command)) print_messages(out, command);
    else print_link_faults(out, command);
}

static void parse_slow_disk(struct line_parser *line, uint32_t peers, struct command *command)
{
    const char *const kinds[] = { disk_work_plural(WORK_WRITE), disk_work_plural(WORK_APPLY),
                                  disk_work_plural(WORK_SNAPSHOT) };
    command->time_ns = line_time(line, "a time", 0);
    if (line_accept(line, "for"))
        command->work =
            (enum disk_work)(WORK_WRITE + line_one_of(line, "a kind of work", kinds, COUNT(kinds)));
    parse_on_peers(line, peers, command);
}

static void print_slow_disk(struct out *out, const struct command *command)
{
    out_add(out, " ");
    out_time(out, command->time_ns);
    if (command->work != WORK_ANY) out_add(out, " for %s", disk_work_plural(command->work));
    print_on_peers(out, command);
}

static void parse_corrupt_disk(struct line_parser *line, uint32_t peers, struct command *command)
{
    static const char *const files[] = { "log", "snapshot" };
    selector_parse(line, peers, true, files, COUNT(files), &command->group[0]);
    command->groups = 1;
    command->in_snapshot = !line_accept(line, "log") && line_accept(line, "snapshot");
}

static void print_corrupt_disk(struct out *out, const struct command *command)
{
    print_peers(out, command);
    out_add(out, command->in_snapshot ? " snapshot" : " log");
}

static void parse_fail_disk(struct line_parser *line, uint32_t peers, struct command *command)
{
    static const char *const words[] = { "eio", "enospc", "off" };
    static const uint32_t numbers[] = { EIO, ENOSPC, 0, 0 };
    command->disk_errno = numbers[line_one_of(line, "an error", words, COUNT(words))];
    if (command->disk_errno != 0 && line_accept(line, "after"))
        command->spared_writes =
            (uint32_t)line_number(line, "a number of writes", 0, SPARED_WRITES_MAX);
    parse_on_peers(line, peers, command);
}

static void print_fail_disk(struct out *out, const struct command *command)
{
    uint32_t error = command->disk_errno;
    out_add(out, error == 0 ? " off" : error == EIO ? " eio" : " enospc");
    if (command->spared_writes > 0) out_add(out, " after %u", command->spared_writes);
    print_on_peers(out, command);
}

static void parse_crash_points(struct line_parser *line, uint32_t peers, struct command *command)
{
    enum { ON, OFF, AFTER };
    static const char *const words[] = { "on", "off", "after" };
    size_t word = line_one_of(line, "a word", words, COUNT(words));
    command->is_on = word != OFF;
    if (word == AFTER) {
        command->key = line_text(line, "a file operation", 1, CRASH_CALL_SIZE);
        if (!line_accept(line, "before")) line_expected(line, "'before' and the next operation");
        command->value = line_text(line, "a file operation", 1, CRASH_CALL_SIZE);
        if (line_accept(line, "skip"))
            command->skips = (uint32_t)line_number(line, "a number of visits", 0, UINT32_MAX);
    }

    /* `crash-points on 2` is short for `crash-points on on 2` */
    if (word == ON && !line_at_end(line) && !line_is(line, "on")) parse_peers(line, peers, command);
    else parse_on_peers(line, peers, command);
}

static void print_crash_points(struct out *out, const struct command *command)
{
    if (!command->is_on) {
        out_add(out, " off");
    } else if (command->key != NULL) {
        out_add(out, " after ");
        out_word(out, command->key);
        out_add(out, " before ");
        out_word(out, command->value);
        if (command->skips > 0) out_add(out, " skip %u", command->skips);
    }
    print_on_peers(out, command);
}

static void parse_skew(struct line_parser *line, uint32_t peers, struct command *command)
{
    bool has_sign = line->kind == WORD_BARE && (*line->word == '+' || *line->word == '-');
    bool slow = has_sign && *line->word == '-';
    struct line_parser number = *line;
    uint64_t ppm = 0;
    if (has_sign) {
        number.word++;
        number.length--;
    }
    if (number.length > 0 && accept_percent(&number, slow ? PPM - PPM / 100 : 9 * PPM, &ppm))
        *line = number;
    else line_expected(line, "a percentage like +5%% or -0.1%% (-99%% to +900%%)");
    command->rate_ppm = slow ? PPM - ppm : PPM + ppm;
    parse_on_peers(line, peers, command);
}

static void print_skew(struct out *out, const struct command *command)
{
    uint64_t ppm = command->rate_ppm;
    out_add(out, ppm < PPM ? " -" : " +");
    out_percent(out, ppm < PPM ? PPM - ppm : ppm - PPM);
    print_on_peers(out, command);
}

static void parse_rate(struct line_parser *line, uint32_t peers, struct command *command)
{
    UNUSED(peers);
    if (line->kind == WORD_BARE &&
        decimal_parse(line->word, line->length, PPM, 100ull * PPM, &command->rate_ppm))
        line_next(line);
    else line_expected(line, "a factor like 1, 0.02 or 0 (at most 100)");
}

static void print_rate(struct out *out, const struct command *command)
{
    out_add(out, " ");
    out_decimal(out, command->rate_ppm, PPM);
}

static void parse_step(struct line_parser *line, uint32_t peers, struct command *command)
{
    UNUSED(peers);
    if (!line_at_end(line)) command->time_ns = line_time(line, "a time", 0);
}

static void print_step(struct out *out, const struct command *command)
{
    if (command->time_ns == 0) return;
    out_add(out, " ");
    out_time(out, command->time_ns);
}

static void parse_nothing(struct line_parser *line, uint32_t peers, struct command *command)
{
    UNUSED(line), UNUSED(peers), UNUSED(command);
}

static void print_nothing(struct out *out, const struct command *command)
{
    UNUSED(out), UNUSED(command);
}

static void parse_hold(struct line_parser *line, uint32_t peers, struct command *command)
{
    command->is_on = !line_accept(line, "off");
    if (!command->is_on) return;

    /* `on` is the whole argument, or else it precedes links */
    struct line_parser after = *line;
    if (line_at_end(line)) line_expected(line, "on, off, or messages such as: 1 of RequestVote");
    else if (line_accept(&after, "on") && line_at_end(&after)) *line = after;
    else parse_choice(line, peers, command);
}

static void print_hold(struct out *out, const struct command *command)
{
    if (command->choice.is_used) print_choice(out, command);
    else out_add(out, command->is_on ? " on" : " off");
}

static void parse_propose(struct line_parser *line, uint32_t peers, struct command *command)
{
    command->value = line_text(line, "an entry", 1, TEXT_MAX);
    parse_on_peers(line, peers, command);
}

static void print_propose(struct out *out, const struct command *command)
{
    out_add(out, " ");
    out_word(out, command->value);
    print_on_peers(out, command);
}

static void accept_force(struct line_parser *line, struct command *command)
{
    if (command->verb != VERB_TRANSFER && !command->is_forced)
        command->is_forced = line_accept(line, "force");
}

/* A transfer needs no target. */
static void parse_target(struct line_parser *line, uint32_t peers, struct selector *target)
{
    bool is_at_option = line_is(line, "on") || line_is(line, "nowait") || line_is(line, "expect");
    if (!line_at_end(line) && !is_at_option) selector_parse_one(line, peers, target);
}

static void parse_change(struct line_parser *line, uint32_t peers, struct command *command)
{
    static const char *const after[] = { "on", "nowait", "force", "expect", "as" };
    bool is_add = command->verb == VERB_ADD;
    uint32_t highest = is_add || command->verb == VERB_VOTERS ? PEER_MAX : peers;
    struct selector *group = &command->group[command->groups++];
    uint64_t id;
    bool is_above_limit = highest == PEER_MAX && line_at_digit(line) &&
                          decimal_parse(line->word, line->length, 1, UINT32_MAX, &id) &&
                          id > PEER_MAX;
    if (is_above_limit)
        line_error(line,
                   "the highest ID is %u; add a removed peer that still has its data, or move the "
                   "keys to a new cluster",
                   PEER_MAX);

    if (command->verb == VERB_TRANSFER) parse_target(line, peers, group);
    else
        selector_parse(line, highest, true, after, is_add ? COUNT(after) : COUNT(after) - 1, group);

    command->as_learner = is_add && line_accept(line, "as");
    if (command->as_learner && !line_accept(line, "learner")) line_expected(line, "'learner'");

    accept_force(line, command);
    if (line_accept(line, "on"))
        selector_parse_one(line, peers, &command->group[command->groups++]);
    accept_force(line, command);
    command->is_nowait = line_accept(line, "nowait");
    accept_force(line, command);
}

static void print_change(struct out *out, const struct command *command)
{
    selector_print_after(out, " ", &command->group[0]);
    if (command->as_learner) out_add(out, " as learner");
    if (command->is_forced) out_add(out, " force");

    if (command->groups > 1) {
        out_add(out, " on ");
        selector_print(out, &command->group[1]);
    }
    if (command->is_nowait) out_add(out, " nowait");
}

/* Parse what follows put, get, del, append and cas. */
static void parse_operation(struct line_parser *line, uint32_t peers, struct command *command)
{
    bool may_assign = command->verb == VERB_PUT || command->verb == VERB_APPEND;
    if (may_assign) line_split_assignment(line);

    command->key = line_text(line, "a key", 1, TEXT_MAX);
    if (command->verb == VERB_CAS)
        command->expected = line_text(line, "the old value", 0, TEXT_MAX);
    if (command->verb != VERB_GET && command->verb != VERB_DEL)
        command->value = line_text(line, "a value", 0, TEXT_MAX);

    if (line_accept(line, "on")) {
        /* if another word follows `on PEER`, the error must not suggest missing quotes */
        line->has_parsed_text = false;
        selector_parse_one(line, peers, &command->group[0]);
        command->groups = 1;
    }

    command->is_nowait = line_accept(line, "nowait");
    if (command->is_nowait) line->has_parsed_text = false;
}

static void print_operation(struct out *out, const struct command *command)
{
    const char *const texts[] = { command->key, command->expected, command->value };
    for (size_t i = 0; i < COUNT(texts); i++) {
        if (texts[i] == NULL) continue;
        out_add(out, " ");
        if (i == 0) out_key(out, texts[i]);
        else out_word(out, texts[i]);
    }
    print_on_peers(out, command);
    if (command->is_nowait) out_add(out, " nowait");
}

static void parse_load_options(struct line_parser *line, struct command *command)
{
    enum { KEYS, CLIENTS, BYTES, BURST, OPTIONS };
    static const char *const words[OPTIONS] = { "keys", "clients", "bytes", "burst" };
    static const uint64_t limits[OPTIONS] = { LOAD_KEYS_MAX, LOAD_CLIENTS_MAX, LOAD_BYTES_MAX,
                                              LOAD_KEYS_MAX };
    uint32_t *const numbers[OPTIONS] = { &command->load.keys, &command->load.clients,
                                         &command->load.bytes, &command->load.burst };
    uint32_t seen = 0;
    while (!line_at_end(line)) {
        struct line_parser before = *line;
        size_t i = line_one_of(line, "the end of the line, or an option", words, OPTIONS);
        if (i == OPTIONS) return;
        if ((seen >> i) & 1) {
            *line = before;
            line_error(line, "'%s' is repeated", words[i]);
            return;
        }
        seen |= 1u << i;
        if (((seen >> KEYS) & 1) && ((seen >> BURST) & 1)) {
            *line = before;
            line_error(line, "a burst has its own keys; omit 'keys'");
            return;
        }
        *numbers[i] = (uint32_t)(i == BYTES ? line_size(line, limits[i])
                                            : line_number(line, "a number", 1, limits[i]));
    }
}

static void parse_load(struct line_parser *line, uint32_t peers, struct command *command)
{
    UNUSED(peers);
    if (line_accept(line, "off")) return;
    if (line_at_digit(line)) command->load.ops = LOAD_PUT | LOAD_GET;
    for (bool more = command->load.ops == 0; more;) {
        more = line_split(line, "+");
        size_t i = line_one_of(line,
                               command->load.ops != 0
                                   ? "an operation"
                                   : "a rate like 50/s, 'off' or operations joined by +",
                               operation_names, OPERATION_COUNT);
        if (i == OPERATION_COUNT) return;
        command->load.ops |= 1u << i;
    }
    command->load.keys = LOAD_KEYS;
    command->load.clients = LOAD_CLIENTS;
    command->load.bytes = LOAD_BYTES;
    if (line_at_digit(line)) {
        line_join_unit(line);
        bool slash = line_split(line, "/");
        command->load.per_second = (uint32_t)line_number(line, "operations per second", 1, 1000000);
        if (!slash || !line_accept(line, "s")) line_expected(line, "a rate like 200/s");
    }
    parse_load_options(line, command);
}

static void print_load(struct out *out, const struct command *command)
{
    const char *separator = " ";
    if (command->load.ops == 0) out_add(out, " off");
    for (size_t i = 0; i < OPERATION_COUNT; i++) {
        if (!((command->load.ops >> i) & 1)) continue;
        out_add(out, "%s%s", separator, operation_names[i]);
        separator = "+";
    }
    if (command->load.ops == 0) return;
    if (command->load.per_second > 0) out_add(out, " %u/s", command->load.per_second);
    if (command->load.keys != LOAD_KEYS) out_add(out, " keys %u", command->load.keys);
    if (command->load.burst > 0) out_add(out, " burst %u", command->load.burst);
    if (command->load.clients != LOAD_CLIENTS) out_add(out, " clients %u", command->load.clients);
    if (command->load.bytes != LOAD_BYTES) out_add(out, " bytes %u", command->load.bytes);
}

static const struct {
    void (*parse)(struct line_parser *line, uint32_t peers, struct command *command);
    void (*print)(struct out *out, const struct command *command);
} syntaxes[VERB_COUNT] = {
#define VERB_SYNTAX(name, number, word, syntax, ...) [number] = { parse_##syntax, print_##syntax },
    VERB_LIST(VERB_SYNTAX)
#undef VERB_SYNTAX
};

enum verb verb_find(const char *word, size_t length)
{
    if (word_is_keyword(word, length, "write") || word_is_keyword(word, length, "set"))
        return VERB_PUT;
    if (word_is_keyword(word, length, "read")) return VERB_GET;

    enum verb verb = 0;
    while (verb < VERB_COUNT && !word_is_keyword(word, length, verb_words[verb])) verb++;
    return verb;
}

enum verb verb_of_line(const char *line)
{
    line += strspn(line, " ");
    return verb_find(line, strcspn(line, " "));
}

bool command_parse(struct line_parser *line, uint32_t peers, struct command *command)
{
    *command = (struct command){ 0 };
    enum verb verb = line->kind == WORD_BARE ? verb_find(line->word, line->length) : VERB_COUNT;
    if (verb == VERB_COUNT) return false;

    command->verb = verb;
    line_next(line);
    syntaxes[verb].parse(line, peers, command);
    return true;
}

err_t command_parse_line(char *line, uint32_t peers, struct command *command,
                         struct parse_error *error)
{
    struct line_parser cursor;
    struct command parsed;
    CHECK(peers <= PEER_MAX);
    line_open(&cursor, line, line + strlen(line), 1, error);
    if (!command_parse(&cursor, peers, &parsed))
        line_one_of_many(&cursor, "a verb", verb_words, VERB_COUNT, "verbs");
    /* a plan only warns of this, because it may be older than the check */
    if (cursor.doubt != NULL && line_at_end(&cursor)) line_error(&cursor, "%s", cursor.doubt);

    err_t err = line_close(&cursor);
    if (err == ERR_OK) *command = parsed;
    return err;
}

size_t command_print(const struct command *command, char *text, size_t size)
{
    struct out out = { text, size, 0 };
    CHECK((unsigned)command->verb < VERB_COUNT);
    if (!verb_is_link_fault(command->verb) || command_targets_message(command))
        out_add(&out, "%s", verb_words[command->verb]);
    syntaxes[command->verb].print(&out, command);
    return out.length;
}

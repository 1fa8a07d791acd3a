/* tests/fuzz/reports.c - passes sequences of state reports and restarts through the simulator's
 * checkers. Any verdict is fine. The numbers are small, so that the reports affect each other. */
#include "tests/fuzz/fuzz.h"

#include "cluster/sim/machine_internal.h"
#include "cluster/sim/world.h"
#include "node/peer_config.h"

#include <stdlib.h>

enum { PEERS_MAX = 3, ROWS_MAX = 4 };

/* Return a number that is usually `usual` or slightly higher. */
static uint64_t number_near(struct fuzz_input *input, uint64_t usual)
{
    uint8_t byte = input_byte(input);
    if (byte == UINT8_MAX) return INT64_MAX / 2;
    if (byte >= 224) return byte % 8;
    return MIN_OF(usual + (byte >= 160 ? byte % 3 : 0), (uint64_t)INT64_MAX / 2);
}

static void read_log(struct fuzz_input *input, const struct node_log *log,
                     struct state_report *report)
{
    uint64_t index = number_near(input, log->last + 1), term = number_near(input, report->term);
    index = MAX_OF(index, 1);
    if (state_has(report, STATE_ENTRIES)) report->entry_count = input_byte(input) % ROWS_MAX;
    for (size_t i = 0; i < report->entry_count; i++)
        report->entries[i] = (struct state_entry){ index + i, term, "ab", input_byte(input) / 240 };

    report->last = number_near(input, index + report->entry_count - 1);
    if (state_has(report, STATE_LOG)) report->run_count = input_byte(input) % ROWS_MAX;
    index = number_near(input, index);
    for (size_t i = 0; i < report->run_count; i++)
        report->runs[i] = (struct term_run){ index + i, term + i / 2 };

    if (state_has(report, STATE_FIRST)) report->first = number_near(input, log->first);
    if (state_has(report, STATE_DURABLE)) report->durable = number_near(input, log->last);
    if (!state_has(report, STATE_LAST)) report->last = 0;
    if (!state_has(report, STATE_SNAPSHOT)) return;
    report->snapshot.index = number_near(input, report->commit);
    report->snapshot.term = number_near(input, node_log_term(log, report->snapshot.index));
}

static void read_configuration(struct fuzz_input *input, uint32_t peers,
                               struct state_report *report)
{
    report->members |= (state_set)input_byte(input) << STATE_SINGLE_CHANGES & STATE_DECLARATIONS;
    report->voters = input_byte(input) & peers_up_to(peers);
    report->old_voters = number_near(input, 0) & peers_up_to(peers);
    report->learners = number_near(input, 0) & peers_up_to(peers);
    report->pre_votes = input_byte(input) & peers_up_to(peers);
    report->timeout_now = (uint32_t)(number_near(input, PEER_NONE) % (peers + 1));
    report->configuration.index = number_near(input, report->last);
    report->configuration.term = number_near(input, report->term);
}

static void send_report(struct fuzz_input *input, struct reported_state *reported, uint32_t peers)
{
    const struct node_state *now = &reported->reporter.now;
    const struct node_log *log = &reported->reporter.log;
    struct term_run runs[ROWS_MAX];
    struct state_entry entries[ROWS_MAX];
    struct state_report report = { .members = input_short(input),
                                   .runs = runs,
                                   .entries = entries };
    report.term = number_near(input, now->term);
    report.role = (uint32_t)(number_near(input, now->role) % ROLE_COUNT);
    report.voted_for = (uint32_t)(number_near(input, now->voted_for) % (peers + 1));
    report.leader = (uint32_t)(number_near(input, now->leader) % (peers + 1));
    report.commit = number_near(input, now->commit);
    report.applied = number_near(input, now->applied);
    read_log(input, log, &report);
    if (state_has(&report, STATE_VOTERS)) read_configuration(input, peers, &report);

    reported_state_apply_report(reported, &report, PEER_NONE);
    /* this holds whatever the node reports (NL3) */
    CHECK(log->base < log->first && log->first <= log->last + 1);
    struct peer_status status = reported_state_status(reported);
    if (reported->reporter.has_state) CHECK(log_last(&status.log).index == log->last);
}

static void start(struct machine *machine, struct reported_state *reported,
                  struct log_hashes *hashes)
{
    machine->commit_seen = 0;
    struct reported_state_config config = { .self = machine->id,
                                            .slots = machine->world->slots,
                                            .voters = machine->world->slots,
                                            .observer = machine_node_observer(machine) };
    reported_state_open(reported, &config, hashes);
}

void fuzz_reports(const uint8_t *bytes, size_t length)
{
    static struct world world;
    static struct reported_state reported[PEERS_MAX + 1];
    struct fuzz_input input = { bytes, length };
    uint32_t peers = input_byte(&input) % PEERS_MAX + 1;
    struct log_hashes *hashes = log_hashes_new();
    struct peer_config config;
    peer_config_from_settings(&preset_find("fast")->settings, peers, &config);
    world_open(&world, &config, 0, 0, 1);
    oracle_set_program(&world.oracle, PROGRAM_NODE);
    for (uint32_t id = 1; id <= peers; id++) start(&world.machines[id], &reported[id], hashes);

    while (input.left > 0) {
        uint8_t choice = input_byte(&input);
        uint32_t id = choice % peers + 1;
        if (choice >= 232) {
            reported_state_close(&reported[id]);
            start(&world.machines[id], &reported[id], hashes);
        }
        send_report(&input, &reported[id], peers);
    }

    for (uint32_t id = 1; id <= peers; id++) reported_state_close(&reported[id]);
    world_close(&world);
    log_hashes_free(hashes);
}

/* replay/record/numbers.c - updates the statistics with one event at a time. */
#include "replay/record/numbers.h"

#include "base/events/operation_event.h"
#include "base/text.h"
#include "fault/command_event.h"
#include "fault/expect/expect.h"
#include "replay/record/entry_texts.h"
#include "replay/record/state.h"
#include "replay/record/state_facts.h"

#include <stdlib.h>
#include <string.h>

/* ---- samples ---- */

static void add_sample(struct latencies *times, uint64_t ns)
{
    times->us[times->count++ % NUMBER_SAMPLES] = (uint32_t)MIN_OF(ns / 1000, UINT32_MAX);
}

static int compare_us(const void *a, const void *b)
{
    uint32_t x = *(const uint32_t *)a, y = *(const uint32_t *)b;
    return (x > y) - (x < y);
}

uint32_t latencies_percentile(const struct latencies *times, uint32_t percent)
{
    uint32_t sorted[NUMBER_SAMPLES];
    size_t count = (size_t)MIN_OF(times->count, NUMBER_SAMPLES);
    if (count == 0) return 0;
    memcpy(sorted, times->us, count * sizeof(sorted[0]));
    qsort(sorted, count, sizeof(sorted[0]), compare_us);
    return sorted[(count - 1) * MIN_OF(percent, 100) / 100];
}

/* ---- time series ---- */

static struct number_cell *cell_now(struct numbers *numbers)
{
    return &numbers->cells[numbers->cell % NUMBER_CELLS];
}

/* Advance to `time_ns`. Skipped cells have no events, but still accumulate leaderless time. */
static void advance_time(struct numbers *numbers, uint64_t time_ns)
{
    if (!numbers->begun) {
        numbers->begun = true;
        numbers->first_ns = numbers->last_ns = time_ns;
        leader_gaps_begin(&numbers->leader_gaps, time_ns);
        numbers->cell = time_ns / NUMBER_CELL_NS;
    }
    if (numbers->has_load_calls && numbers->open_calls == 0 && !numbers->is_failing)
        phases_advance_idle(&numbers->phases, time_ns);
    else phases_advance(&numbers->phases, time_ns);
    if (time_ns <= numbers->last_ns) return;
    leader_gaps_advance(&numbers->leader_gaps, time_ns);
    uint64_t target = time_ns / NUMBER_CELL_NS, from_ns = numbers->last_ns;
    uint64_t oldest = target > NUMBER_CELLS ? target - NUMBER_CELLS : 0;
    if (numbers->cell < oldest) {
        /* all cells have expired since the last event */
        memset(numbers->cells, 0, sizeof(numbers->cells));
        numbers->cell = oldest;
        from_ns = MAX_OF(from_ns, oldest * NUMBER_CELL_NS);
    }
    while (true) {
        uint64_t end_ns = MIN_OF((numbers->cell + 1) * NUMBER_CELL_NS, time_ns);
        if (!numbers->leader_gaps.has_leader && end_ns > from_ns)
            cell_now(numbers)->leaderless_ms += (uint32_t)((end_ns - from_ns) / NS_PER_MS);
        from_ns = MAX_OF(from_ns, end_ns);
        if (numbers->cell >= target) break;
        /* lag remains in a cell without events; measure_lag measures it in the others */
        uint32_t lag = numbers->cell + 1 < target ? cell_now(numbers)->lag : 0;
        numbers->cell++;
        *cell_now(numbers) = (struct number_cell){ .lag = lag };
    }
    numbers->last_ns = time_ns;
}

/* Record a wait that has lasted `ns` until now, in each cell that it covers. */
static void add_wait(struct numbers *numbers, uint64_t ns)
{
    uint64_t begin_ns = numbers->last_ns - MIN_OF(ns, numbers->last_ns);
    for (uint64_t i = 0; i < NUMBER_CELLS && ns > 0; i++) {
        struct number_cell *cell = &numbers->cells[(numbers->cell - i) % NUMBER_CELLS];
        uint64_t cell_ns = (numbers->cell - i) * NUMBER_CELL_NS;
        cell->wait_us = (uint32_t)MAX_OF(cell->wait_us, MIN_OF(ns / 1000, UINT32_MAX));
        ns = cell_ns - MIN_OF(begin_ns, cell_ns);
    }
}

static void add_latency(struct numbers *numbers, struct latencies *times, uint64_t ns)
{
    add_sample(times, ns);
    add_wait(numbers, ns);
}

/* ---- leaders ---- */

/* Return true if an event can change which peer leads, or which peers can reach it. */
static bool concerns_leader(const struct trace_event *event)
{
    enum topic topic = trace_topic(event->kind);
    return topic == TOPIC_LEAD || topic == TOPIC_TERM || topic == TOPIC_VOTE ||
           topic == TOPIC_FAULT || event->kind == TRACE_RULE || event->kind == TRACE_DISK_FAILED ||
           event->kind == TRACE_DISK_RESUMED;
}

static void update_leader(struct numbers *numbers, const struct cluster_state *state)
{
    struct expect_view view = { .slots = state->slots };
    if (state_is_polled(state)) view.coverage = state_coverage(state);
    for (uint32_t id = 1; id <= state->slots; id++) {
        if (!state->peer[id].published) continue;

        struct peer_facts peer = state_peer_facts(state, id);
        expect_view_add(&view, id, &peer);
        if (view.peer[id].role == LEADER) view.counts.term = MAX_OF(view.counts.term, peer.term);
    }
    for (uint32_t a = 1; a <= state->slots; a++)
        for (uint32_t b = 1; b <= state->slots && view.peer[a].role == LEADER; b++)
            if (peer_in(view.live, b) && state_is_linked(state, a, b))
                view.reaches[a] |= peer_bit(b);
    expect_view_infer(&view);
    leader_gaps_update(&numbers->leader_gaps, numbers->last_ns, &view);
}

static void count_election(struct numbers *numbers, const struct trace_event *event)
{
    numbers->elections++;
    cell_now(numbers)->has_new_leader = true;
    numbers->rounds += MAX_OF(numbers->election_rounds, 1);
    numbers->max_rounds = MAX_OF(numbers->max_rounds, MAX_OF(numbers->election_rounds, 1));
    uint64_t start_ns = numbers->candidate_ns[event->self];
    if (numbers->election_rounds > 0 && start_ns != 0)
        add_sample(&numbers->election, event->time_ns - MIN_OF(start_ns, event->time_ns));
    numbers->election_rounds = 0;
}

static void start_election(struct numbers *numbers, const struct trace_event *event)
{
    /* the failed elections of an isolated peer are not part of the next election */
    if (numbers->leader_gaps.has_leader) numbers->election_rounds = 0;
    if (numbers->election_rounds == 0) numbers->election_term = 0;
    numbers->candidate_ns[event->self] = event->time_ns;
    numbers->election_rounds += event->term > numbers->election_term;
    numbers->election_term = MAX_OF(numbers->election_term, event->term);
}

/* ---- entries ---- */

static void add_proposal(struct numbers *numbers, const struct trace_event *event)
{
    uint32_t count = numbers->proposals;
    if (count == NUMBER_PROPOSALS) {
        memmove(&numbers->proposal[0], &numbers->proposal[1],
                (NUMBER_PROPOSALS - 1) * sizeof(numbers->proposal[0]));
        count--;
    }
    numbers->proposal[count] =
        (struct proposal){ event->last_index, event->time_ns, event->term, event->self };
    numbers->proposals = count + 1;
}

uint64_t numbers_lag(const struct cluster_state *state)
{
    uint64_t lag = 0;
    for (uint32_t id = 1; id <= state->slots; id++) {
        const struct model_peer *peer = &state->peer[id];
        if (peer->published && peer->process.alive && !peer->process.paused)
            lag = MAX_OF(lag, state_behind(state, id));
    }
    return lag;
}

static void measure_lag(struct numbers *numbers, const struct cluster_state *state)
{
    struct number_cell *cell = cell_now(numbers);
    uint64_t lag = numbers_lag(state);
    cell->lag = (uint32_t)MIN_OF(MAX_OF(lag, cell->lag), UINT32_MAX);
    phases_add_lag(&numbers->phases, lag);
}

/* Measure the latency of entries that their leader has committed. Forget entries from earlier
 * terms, because their leaders can no longer report them. */
static void commit(struct numbers *numbers, const struct trace_event *event)
{
    uint32_t kept = 0;
    for (uint32_t i = 0; i < numbers->proposals; i++) {
        struct proposal proposal = numbers->proposal[i];
        bool own = proposal.self == event->self && proposal.term == event->term;
        if (own && proposal.last <= event->index) {
            add_latency(numbers, &numbers->commit,
                        event->time_ns - MIN_OF(proposal.time_ns, event->time_ns));
            phases_add_latency(&numbers->phases, proposal.time_ns, event->time_ns);
        } else if (proposal.term >= event->term) numbers->proposal[kept++] = proposal;
    }
    numbers->proposals = kept;
    if (event->index <= numbers->committed) return;
    uint64_t entries = event->index - numbers->committed;
    /* the first event does not say how many of its entries are new */
    if (numbers->committed == 0 || entries >= UINT32_MAX / 2) entries = 0;
    cell_now(numbers)->commits += (uint32_t)entries;
    phases_add_commits(&numbers->phases, entries);
    numbers->committed = event->index;
    numbers->committed_ns = event->time_ns;
}

/* Restart the samples that a slow-disk command affects. */
static void restart_disks(struct numbers *numbers, const struct trace_event *event)
{
    numbers->disk.count = numbers->delayed.count = 0;
    for (uint32_t id = 1; id <= PEER_MAX; id++) {
        if (!peer_in(trace_others(event), id)) continue;
        numbers->changed_ns[id] = event->time_ns;
        numbers->peer_disk[id].count = 0;
    }
}

/* ---- clients ---- */

static void remove_call(struct numbers *numbers, uint32_t at)
{
    struct open_call *call = &numbers->open_call[at];
    memmove(call, call + 1, (--numbers->open_calls - at) * sizeof(*call));
}

static void add_call(struct numbers *numbers, const struct trace_event *event)
{
    if (numbers->open_calls == NUMBER_CALLS) remove_call(numbers, 0);
    numbers->open_call[numbers->open_calls++] = (struct open_call){ event->time_ns, event->extra };
    numbers->calls++;
    if (numbers->has_load_calls || !operation_event_decode(event).is_load) return;
    numbers->has_load_calls = true;
    phases_add_first_call(&numbers->phases);
}

/* Let successful answers stand for commits if the peers do not show their logs. */
static void choose_source(struct numbers *numbers, const struct cluster_state *state)
{
    numbers->phases.counts_answers = !state_shows_commits(state);
    numbers->phases.lacks_roles = !state_knows(state, STATE_ROLE);
}

static void count_successes(struct numbers *numbers, uint64_t count)
{
    numbers->successes += count;
    cell_now(numbers)->commits += (uint32_t)count;
    phases_add_commits(&numbers->phases, count);
}

static void end_call(struct numbers *numbers, const struct trace_event *event)
{
    /* only a successful answer names its peer */
    bool is_success = event->kind != TRACE_STOPPED_WAITING && event->self != 0;
    bool is_commit = numbers->phases.counts_answers && is_success;
    numbers->is_failing = numbers->phases.counts_answers && !is_success;
    if (is_commit) count_successes(numbers, 1);

    for (uint32_t i = numbers->open_calls; i-- > 0;) {
        const struct open_call *call = &numbers->open_call[i];
        if (call->operation != event->extra) continue;
        uint64_t wait_ns = event->time_ns - MIN_OF(call->time_ns, event->time_ns);
        add_latency(numbers, &numbers->call, wait_ns);
        if (numbers->has_load_calls) phases_add_call(&numbers->phases, wait_ns);
        if (is_commit) phases_add_latency(&numbers->phases, call->time_ns, event->time_ns);
        remove_call(numbers, i);
        return;
    }
}

static void add_answer(struct numbers *numbers, const struct trace_event *event)
{
    numbers->answers++;
    numbers->errors += event->self == 0; /* only a successful answer names its peer */
    end_call(numbers, event);
}

static void add_unanswered(struct numbers *numbers, const struct trace_event *event)
{
    end_call(numbers, event);
    if (event->gave_up != 0) phases_add_give_up(&numbers->phases, event->duration_ns);
}

void numbers_add_load(struct numbers *numbers, const struct cluster_state *state)
{
    const struct load_report *load = &state->page.load;
    uint64_t count = MIN_OF(load->samples - numbers->load_samples, LOAD_SAMPLES);
    bool is_first = numbers->load_samples == 0; /* earlier successes may be old */
    numbers->load_samples = load->samples;
    if (count == 0 && load->oldest_call_ns == 0) return;
    /* a cluster without a leader has no events, but its clients keep waiting */
    advance_time(numbers, state->time_ns);
    measure_lag(numbers, state);
    choose_source(numbers, state);

    uint64_t successes =
        state->page.operations - MIN_OF(numbers->load_successes, state->page.operations);
    bool has_commits = numbers->phases.counts_answers && successes > 0 && !is_first;
    numbers->load_successes = state->page.operations;
    if (has_commits) count_successes(numbers, successes);

    for (uint64_t i = load->samples - count; i != load->samples; i++) {
        uint64_t wait_ns = load->latency_us[i % LOAD_SAMPLES] * NS_PER_US;
        add_latency(numbers, &numbers->call, wait_ns);
        phases_add_call(&numbers->phases, wait_ns);
        if (has_commits)
            phases_add_latency(&numbers->phases, state->time_ns - MIN_OF(wait_ns, state->time_ns),
                               state->time_ns);
    }
    if (load->oldest_call_ns == 0) return;
    uint64_t wait_ns = state->time_ns - MIN_OF(load->oldest_call_ns, state->time_ns);
    add_wait(numbers, wait_ns);
    phases_add_call(&numbers->phases, wait_ns);
}

/* ---- messages ---- */

static uint32_t bucket_of(uint64_t ns)
{
    uint32_t bucket = 0;
    for (uint64_t us = ns / 1000 / 64; us > 0 && bucket + 1 < NUMBER_BUCKETS; us /= 2) bucket++;
    return bucket;
}

static struct link_traffic *traffic_now(struct numbers *numbers,
                                        const struct message_event *message)
{
    struct recent_cell *recent = &numbers->recent[numbers->cell % RECENT_CELLS];
    if (recent->cell != numbers->cell) memset(recent, 0, sizeof(*recent));
    recent->cell = numbers->cell;
    return &recent->link[message->from][message->to];
}

static void count_message(struct numbers *numbers, const struct message_event *message,
                          const struct cluster_state *state)
{
    struct number_cell *cell = cell_now(numbers);
    const struct link_rule *rule = &state->link[message->from][message->to].rule;
    bool is_delayed = link_rule_max_delay_ns(rule) > 0 || rule->bytes_per_s > 0 ||
                      state->peer[message->from].control_page.slow_disk_ns > 0 ||
                      state->peer[message->to].control_page.slow_disk_ns > 0;
    uint64_t latency_ns = message->time_ns - MIN_OF(message->detail, message->time_ns);
    if (message->is_from_node || message->kind == MESSAGE_NODE) numbers->program = PROGRAM_NODE;
    switch (message->event) {
    case TRACE_SENT:
        numbers->sent[message->kind]++;
        cell->sent++;
        traffic_now(numbers, message)->sent++;
        return;
    case TRACE_RECEIVED:
        if (message->detail >= numbers->changed_ns[message->to] &&
            !state->peer[message->to].process.paused)
            add_sample(is_delayed ? &numbers->delayed : &numbers->delivery, latency_ns);
        numbers->delivery_buckets[message->from][message->to][bucket_of(latency_ns)]++;
        return;
    case TRACE_HELD: return;
    default: cell->lost++; traffic_now(numbers, message)->lost++;
    }
}

void numbers_clear(struct numbers *numbers)
{
    memset(numbers, 0, sizeof(*numbers));
}

void numbers_event(struct numbers *numbers, const struct trace_event *event,
                   const struct cluster_state *after)
{
    struct message_event message;
    if (event->self > PEER_MAX || event->other > PEER_MAX) return;
    bool first = !numbers->begun;
    uint64_t cell = numbers->cell;
    advance_time(numbers, event->time_ns);
    if (numbers->cell != cell) {
        measure_lag(numbers, after);
        add_wait(numbers, numbers_stall_s(numbers, after) * NS_PER_S);
    }
    if (first || concerns_leader(event)) update_leader(numbers, after);
    if (message_event_decode(event, &message)) {
        count_message(numbers, &message, after);
        if (!state_is_lost_silently(after, &message)) return;
        message.event = TRACE_LOST_DEAD;
        count_message(numbers, &message, after);
        return;
    }
    if (phases_add_event(&numbers->phases, event)) /* old samples would hide the command's effect */
        numbers->commit.count = numbers->call.count = 0;
    switch (event->kind) {
    case TRACE_BECAME_LEADER: count_election(numbers, event); break;
    case TRACE_BECAME_CANDIDATE: start_election(numbers, event); break;
    case TRACE_RULE: /* old samples would hide the effect of the new rule */
        numbers->delayed.count = 0;
        if (event->to > PEER_MAX) break;
        if (link_rule_max_delay_ns(&after->link[event->other][event->to].rule) > 0)
            numbers->delivery.count = 0;
        numbers->changed_ns[event->to] = event->time_ns;
        memset(numbers->delivery_buckets[event->other][event->to], 0,
               sizeof(numbers->delivery_buckets[0][0]));
        break;
    case TRACE_RESUMED: numbers->changed_ns[event->other] = event->time_ns; break;
    case TRACE_SLOW_DISK: restart_disks(numbers, event); break;
    case TRACE_INJECTED: numbers->has_load |= command_event_starts(event, VERB_LOAD); break;
    case TRACE_APPEND_REJECTED_SHORT: /* the peer may catch up before the next commit */
        measure_lag(numbers, after);
        break;
    case TRACE_CALLED:
        choose_source(numbers, after);
        add_call(numbers, event);
        break;
    case TRACE_ANSWERED:
    case TRACE_CONFLICTING: add_answer(numbers, event); break;
    case TRACE_STOPPED_WAITING: add_unanswered(numbers, event); break;
    case TRACE_PROPOSED: add_proposal(numbers, event); break;
    case TRACE_COMMITTED:
        commit(numbers, event);
        measure_lag(numbers, after);
        break;
    case TRACE_STORED:
        if (event->extra == 0) break;
        add_sample(&numbers->disk, event->extra * NS_PER_US);
        add_sample(&numbers->peer_disk[event->self], event->extra * NS_PER_US);
        break;
    default: break;
    }
}

/* ---- results ---- */

uint64_t numbers_commits_per_s(const struct numbers *numbers)
{
    return (uint64_t)numbers_last_cell(numbers)->commits * NUMBER_CELLS_PER_S;
}

uint64_t numbers_stall_s(const struct numbers *numbers, const struct cluster_state *state)
{
    enum { STALL_MIN_S = 2 };
    const struct status_page *leader = &state->peer[state->leader].page;
    if (!state_knows(state, STATE_COMMIT)) return 0;
    for (uint32_t i = 0; i < numbers->proposals && state->leader != 0; i++) {
        const struct proposal *oldest = &numbers->proposal[i];
        if (oldest->term != leader->term || oldest->last <= leader->commit_index) continue;
        uint64_t since_ns = MIN_OF(MAX_OF(oldest->time_ns, numbers->committed_ns), state->time_ns);
        uint64_t seconds = (state->time_ns - since_ns) / NS_PER_S;
        return seconds >= STALL_MIN_S ? seconds : 0;
    }
    return 0;
}

bool numbers_describe_stall(struct out *out, const struct numbers *numbers,
                            const struct cluster_state *state)
{
    uint64_t seconds = numbers_stall_s(numbers, state);
    if (seconds > 0) out_add(out, "No commit for %llu s.", U(seconds));
    return seconds > 0;
}

struct link_traffic numbers_recent_traffic(const struct numbers *numbers, uint32_t from,
                                           uint32_t to, uint64_t now_ns)
{
    struct link_traffic sum = { 0 };
    for (size_t i = 0; i < RECENT_CELLS; i++) {
        const struct recent_cell *recent = &numbers->recent[i];
        if (recent->cell + RECENT_CELLS <= now_ns / NUMBER_CELL_NS) continue;
        sum.sent += recent->link[from][to].sent;
        sum.lost += recent->link[from][to].lost;
    }
    return sum;
}

uint32_t numbers_slowest_disk(const struct numbers *numbers)
{
    enum { FACTOR = 4, NOISE_US = 1000, WRITES_MIN = 3 };
    uint64_t limit_us = FACTOR * (uint64_t)latencies_percentile(&numbers->disk, 50) + NOISE_US;
    uint32_t slowest = 0;
    for (uint32_t id = 1; id <= PEER_MAX; id++) {
        uint32_t median_us = latencies_percentile(&numbers->peer_disk[id], 50);
        if (numbers->peer_disk[id].count < WRITES_MIN || median_us <= limit_us) continue;
        limit_us = median_us;
        slowest = id;
    }
    return slowest;
}

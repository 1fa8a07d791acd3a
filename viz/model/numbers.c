/* viz/model/numbers.c - updates the statistics with one event at a time. */
#include "viz/model/numbers.h"

#include "base/text.h"
#include "base/trace_text.h"
#include "fault/plan/expect.h"
#include "viz/model/state.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* The broadcast time should be an order of magnitude below the election timeout [R §5.6]. */
enum { SAFE_FACTOR = 10 };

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

/* ---- leaders ---- */

/* Return true if an event can change which peer leads, or which peers can reach it. */
static bool concerns_leader(const struct trace_event *event)
{
    enum topic topic = trace_topic(event->kind);
    return topic == TOPIC_LEAD || topic == TOPIC_TERM || topic == TOPIC_VOTE ||
           topic == TOPIC_FAULT || event->kind == TRACE_RULE;
}

static void update_leader(struct numbers *numbers, const struct cluster_state *state)
{
    struct expect_view view = { .peers = state->peers };
    for (uint32_t id = 1; id <= state->peers; id++) {
        const struct model_peer *peer = &state->peer[id];
        if (!peer->published || !peer->process.alive || peer->process.paused) continue;
        view.live |= peer_bit(id);
        view.peer[id].role = (enum role)peer->page.role;
        view.peer[id].leader = (uint32_t)peer->page.leader;
        view.peer[id].term = peer->page.term;
        if (peer->page.role == LEADER) view.counts.term = MAX_OF(view.counts.term, peer->page.term);
    }
    for (uint32_t a = 1; a <= state->peers; a++)
        for (uint32_t b = 1; b <= state->peers && view.peer[a].role == LEADER; b++)
            if (peer_in(view.live, b) && !state->link[a][b].rule.cut && !state->link[b][a].rule.cut)
                view.reaches[a] |= peer_bit(b);
    leader_gaps_update(&numbers->leader_gaps, numbers->last_ns, &view);
}

static void count_election(struct numbers *numbers, const struct trace_event *event)
{
    numbers->elections++;
    numbers->rounds += MAX_OF(numbers->election_rounds, 1);
    numbers->max_rounds = MAX_OF(numbers->max_rounds, MAX_OF(numbers->election_rounds, 1));
    if (numbers->election_rounds > 0)
        add_sample(&numbers->election,
                   event->time_ns - MIN_OF(numbers->election_start_ns, event->time_ns));
    numbers->election_rounds = 0;
}

static void start_election(struct numbers *numbers, const struct trace_event *event)
{
    if (numbers->election_rounds == 0) {
        numbers->election_start_ns = event->time_ns;
        numbers->election_term = 0;
    }
    numbers->election_rounds += event->term > numbers->election_term;
    numbers->election_term = MAX_OF(numbers->election_term, event->term);
}

/* Mark faults and elections. Omit the elections that an isolated peer keeps starting. */
static void mark_cell(struct numbers *numbers, uint32_t kind)
{
    enum timeline_mark mark =
        kind == TRACE_BECAME_LEADER ? TIMELINE_ELECTION : timeline_mark_of(kind);
    if (mark == TIMELINE_WRITE ||
        (kind == TRACE_BECAME_CANDIDATE && numbers->leader_gaps.has_leader))
        return;
    cell_now(numbers)->mark = MAX_OF(cell_now(numbers)->mark, mark);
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

static void add_commit_latency(struct numbers *numbers, uint64_t ns)
{
    struct number_cell *cell = cell_now(numbers);
    add_sample(&numbers->commit, ns);
    cell->commit_us = (uint32_t)MAX_OF(cell->commit_us, MIN_OF(ns / 1000, UINT32_MAX));
}

uint64_t numbers_lag(const struct cluster_state *state, uint64_t committed)
{
    uint64_t shortest = committed;
    for (uint32_t id = 1; id <= state->peers; id++)
        if (state->peer[id].published) shortest = MIN_OF(shortest, state->peer[id].page.last_index);
    return committed - shortest;
}

static void measure_lag(struct numbers *numbers, const struct cluster_state *state)
{
    struct number_cell *cell = cell_now(numbers);
    uint64_t lag = numbers_lag(state, numbers->committed);
    cell->lag = (uint32_t)MIN_OF(MAX_OF(lag, cell->lag), UINT32_MAX);
}

/* Measure the latency of entries that their leader has committed. Forget entries from earlier
 * terms, because their leaders can no longer report them. */
static void commit(struct numbers *numbers, const struct trace_event *event)
{
    uint32_t kept = 0;
    for (uint32_t i = 0; i < numbers->proposals; i++) {
        struct proposal proposal = numbers->proposal[i];
        bool own = proposal.self == event->self && proposal.term == event->term;
        if (own && proposal.last <= event->index)
            add_commit_latency(numbers, event->time_ns - MIN_OF(proposal.time_ns, event->time_ns));
        else if (proposal.term >= event->term) numbers->proposal[kept++] = proposal;
    }
    numbers->proposals = kept;
    if (event->index <= numbers->committed) return;
    if (numbers->committed > 0 && event->index - numbers->committed < UINT32_MAX / 2)
        cell_now(numbers)->commits += (uint32_t)(event->index - numbers->committed);
    numbers->committed = event->index;
}

/* Return the commits per second in the last `cells` complete cells. */
static uint64_t commit_rate(const struct numbers *numbers, uint64_t cells)
{
    uint64_t commits = 0;
    for (uint64_t i = 1; i <= cells; i++)
        commits += numbers->cells[(numbers->cell - i) % NUMBER_CELLS].commits;
    return (commits * NUMBER_CELLS_PER_S + cells / 2) / MAX_OF(cells, 1);
}

/* Return the number of complete cells since the links changed, but at most those of 5 s. */
static uint64_t cells_since_change(const struct numbers *numbers)
{
    uint64_t cells = numbers->cell - MIN_OF(numbers->change.cell + 1, numbers->cell);
    return MIN_OF(cells, 5 * NUMBER_CELLS_PER_S);
}

/* Restart the samples, because old ones would hide the effect of the command. */
static void change_links(struct numbers *numbers, const struct trace_event *event)
{
    struct link_change *change = &numbers->change;
    /* commands in quick succession share the numbers from before the first one */
    if (change->event.kind != TRACE_LINKS_CHANGED || cells_since_change(numbers) > 0) {
        change->commits_per_s =
            commit_rate(numbers, MIN_OF(cells_since_change(numbers), RECENT_CELLS));
        change->p99_us = latencies_percentile(&numbers->commit, 99);
        change->elections = numbers->elections;
    }
    change->event = *event;
    change->cell = numbers->cell;
    numbers->commit.count = 0;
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
    uint64_t latency_ns = message->time_ns - MIN_OF(message->detail, message->time_ns);
    switch (message->event) {
    case TRACE_SENT:
        numbers->sent[message->kind]++;
        cell->sent++;
        traffic_now(numbers, message)->sent++;
        return;
    case TRACE_RECEIVED:
        add_sample(link_rule_max_delay_ns(rule) > 0 ? &numbers->delayed : &numbers->delivery,
                   latency_ns);
        numbers->delivery_buckets[message->from][message->to][bucket_of(latency_ns)]++;
        return;
    case TRACE_HELD: return;
    default: numbers->lost[message->event - TRACE_LOST_LOSS]++;
    }
    cell->lost++;
    traffic_now(numbers, message)->lost++;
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
    if (numbers->cell != cell) measure_lag(numbers, after);
    if (first || concerns_leader(event)) update_leader(numbers, after);
    if (message_event_decode(event, &message)) {
        count_message(numbers, &message, after);
        if (!state_is_lost_silently(after, &message)) return;
        message.event = TRACE_LOST_DEAD;
        count_message(numbers, &message, after);
        return;
    }
    mark_cell(numbers, event->kind);
    switch (event->kind) {
    case TRACE_BECAME_LEADER: count_election(numbers, event); break;
    case TRACE_BECAME_CANDIDATE: start_election(numbers, event); break;
    case TRACE_RULE: /* old samples would hide the effect of the new rule */
        numbers->delayed.count = 0;
        if (event->to <= PEER_MAX)
            memset(numbers->delivery_buckets[event->other][event->to], 0,
                   sizeof(numbers->delivery_buckets[0][0]));
        break;
    case TRACE_LINKS_CHANGED: change_links(numbers, event); break;
    case TRACE_PROPOSED: add_proposal(numbers, event); break;
    case TRACE_COMMITTED:
        commit(numbers, event);
        measure_lag(numbers, after);
        break;
    case TRACE_STORED:
        if (event->extra > 0) add_sample(&numbers->disk, (uint64_t)event->extra * 1000);
        break;
    default: break;
    }
}

/* ---- results ---- */

const struct number_cell *numbers_last_cell(const struct numbers *numbers)
{
    return &numbers->cells[(numbers->cell + NUMBER_CELLS - 1) % NUMBER_CELLS];
}

uint64_t numbers_commits_per_s(const struct numbers *numbers)
{
    return (uint64_t)numbers_last_cell(numbers)->commits * NUMBER_CELLS_PER_S;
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

static void out_us(struct out *out, uint32_t us)
{
    if (us < 1000000) out_add(out, us < 10000 ? "%.1f ms" : "%.0f ms", (double)us / 1e3);
    else out_add(out, "%.1f s", (double)us / 1e6);
}

bool numbers_effect(const struct numbers *numbers, char *text, size_t size)
{
    const struct link_change *before = &numbers->change;
    struct out out = { .text = text, .size = size };
    uint64_t cells = cells_since_change(numbers), rate = commit_rate(numbers, cells);
    uint64_t elections = numbers->elections - before->elections;
    uint32_t p99_us = latencies_percentile(&numbers->commit, 99);
    bool is_idle = numbers->leader_gaps.has_leader && numbers->proposals == 0 &&
                   commit_rate(numbers, RECENT_CELLS) == 0;
    char command[TRACE_COMMAND_MAX + 1];
    text[0] = '\0';
    if (before->event.kind != TRACE_LINKS_CHANGED || cells < NUMBER_CELLS_PER_S || is_idle ||
        MAX_OF(rate, before->commits_per_s) < 2)
        return true;
    trace_event_text(&before->event, command, sizeof(command));
    out_add(&out, "since %s: commits %llu/s -> %llu/s", command, U(before->commits_per_s), U(rate));
    if (p99_us > 0) out_add(&out, ", p99 ");
    if (p99_us > 0 && before->p99_us > 0) {
        out_us(&out, before->p99_us);
        out_add(&out, " -> ");
    }
    if (p99_us > 0) out_us(&out, p99_us);
    if (elections > 0) out_add(&out, ", %llu new leader%s", U(elections), elections > 1 ? "s" : "");
    return rate * 4 >= before->commits_per_s * 3 &&
           (before->p99_us == 0 || p99_us / 2 <= before->p99_us);
}

/* The largest value of a fault, and the links that have it. */
struct worst_link {
    uint64_t value;
    uint32_t links, from, to; /* number of links with this value, and the first of them */
};

static void add_link(struct worst_link *worst, uint64_t value, uint32_t from, uint32_t to)
{
    if (value > worst->value) *worst = (struct worst_link){ value, 0, from, to };
    worst->links += value == worst->value;
}

static void out_links(struct out *out, const struct worst_link *worst)
{
    if (worst->links > 1) out_add(out, " on %u links", worst->links);
    else out_add(out, " on link %u > %u", worst->from, worst->to);
}

static uint64_t delay_of(const struct cluster_state *cluster, uint32_t from, uint32_t to)
{
    const struct link_rule *rule = &cluster->link[from][to].rule;
    return rule->cut ? 0 : MIN_OF(link_rule_max_delay_ns(rule), TIME_NEVER / 4);
}

/* Judge a delayed link by its rule instead of by samples, so that the verdict changes only if the
 * faults do. */
static bool describe_timing(struct out *out, const struct numbers *numbers,
                            const struct cluster_state *cluster, const struct worst_link *slowest)
{
    double timeout_ms = (double)cluster->election_min_ns / 1e6;
    double one_way_ms = (double)latencies_percentile(&numbers->delivery, 99) / 1e3;
    double disk_ms = (double)latencies_percentile(&numbers->disk, 99) / 1e3;
    double delay_ms = (double)slowest->value / 1e6, round_trip_ms = 2 * one_way_ms;
    size_t loss_length = out->length;
    if (loss_length > 0) out_add(out, "; ");
    if (timeout_ms == 0 || (numbers->delivery.count == 0 && slowest->value == 0)) {
        out_add(out, "no message has arrived yet, so the timing is unknown");
        return true;
    }
    if (disk_ms * SAFE_FACTOR > timeout_ms) {
        out_add(out,
                "disk writes take %.1f ms (p99), which is too long for election timeouts of %.0f "
                "ms because votes wait for the disk: use timeouts of at least %.0f ms",
                disk_ms, timeout_ms, disk_ms * SAFE_FACTOR);
        return false;
    }
    double both_delays_ms = delay_ms + (double)delay_of(cluster, slowest->to, slowest->from) / 1e6;
    bool is_safe = MAX_OF(round_trip_ms, both_delays_ms) * SAFE_FACTOR <= timeout_ms;
    if (is_safe && loss_length > 0) { /* "safe" would contradict the warning about loss */
        out->text[out->length = loss_length] = '\0';
        return true;
    }
    out_add(out, "%s", is_safe ? "timing is safe: " : "");
    if (both_delays_ms > (is_safe ? 0 : round_trip_ms)) {
        out_add(out, "delays reach %g ms", delay_ms);
        out_links(out, slowest);
    } else out_add(out, "messages take %.1f ms (p99)%s", one_way_ms, is_safe ? "" : " one way");
    if (is_safe) out_add(out, ", timeouts are at least %.0f ms", timeout_ms);
    else
        out_add(out,
                ": raise election timeouts from %.0f to %.0f ms, or healthy leaders may be deposed",
                timeout_ms, MAX_OF(round_trip_ms, both_delays_ms) * SAFE_FACTOR);
    return is_safe;
}

bool numbers_advice(const struct numbers *numbers, const struct cluster_state *cluster, char *text,
                    size_t size)
{
    struct out out = { .text = text, .size = size };
    struct worst_link slowest = { 0 }, lossiest = { 0 };
    for (uint32_t from = 1; from <= cluster->peers; from++)
        for (uint32_t to = 1; to <= cluster->peers; to++) {
            const struct link_rule *rule = &cluster->link[from][to].rule;
            if (from == to || rule->cut) continue;
            add_link(&slowest, delay_of(cluster, from, to), from, to);
            add_link(&lossiest, rule->loss_ppm, from, to);
        }
    if (lossiest.value > 0) {
        out_add(&out, "%g%% loss", (double)lossiest.value * 100 / PPM);
        out_links(&out, &lossiest);
        out_add(&out, " can slow commits and cause elections");
    }
    return describe_timing(&out, numbers, cluster, &slowest) && lossiest.value == 0;
}

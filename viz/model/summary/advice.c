/* viz/model/summary/advice.c - finds the slowest link and disk, and compares them with the
 * timeouts. */
#include "viz/model/summary/advice.h"

#include "base/raft/preset.h"
#include "base/text.h"

/* The broadcast time should be an order of magnitude below the election timeout [R §5.6]. */
enum { SAFE_FACTOR = 10 };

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

/* The live peers whose disks have been made too slow for the election timeout. */
struct slow_disks {
    peer_set peers;
    double longest_ms; /* the longest time that is added to a write */
    bool are_needed;   /* they include the leader, or the others are not a majority */
};

static struct slow_disks find_slow_disks(const struct cluster_state *cluster)
{
    struct slow_disks disks = { 0 };
    peer_set fast = 0; /* peers that can acknowledge an entry quickly */
    for (uint32_t id = 1; id <= cluster->slots; id++) {
        const struct model_peer *peer = &cluster->peer[id];
        uint64_t added_ns = peer->control_page.slow_disk_ns;
        if (!peer->process.alive || peer->process.paused) continue;
        if (added_ns <= cluster->election_min_ns / SAFE_FACTOR) {
            if (peer->page.disk_errno == 0 && state_is_linked(cluster, cluster->leader, id))
                fast |= peer_bit(id);
            continue;
        }
        disks.peers |= peer_bit(id);
        disks.longest_ms = MAX_OF(disks.longest_ms, (double)added_ns / 1e6);
    }
    disks.are_needed =
        !state_has_quorum(cluster, cluster->leader, fast) || peer_in(disks.peers, cluster->leader);
    return disks;
}

static void describe_slow_disks(struct out *out, const struct slow_disks *disks)
{
    uint32_t count = peer_count(disks->peers);
    if (count > 1) out_add(out, "%u slow disks add up to", count);
    else out_add(out, "peer %d's disk adds", __builtin_ctzll(disks->peers));
    out_add(out, " %g ms to each write; ", disks->longest_ms);
    if (disks->are_needed) out_add(out, "this slows commits and can cause elections");
    else out_add(out, "the other peers are a majority");
}

/* Describe the first clock that is far too fast or slow. Return false if there is none. */
static bool describe_skew(struct out *out, const struct cluster_state *cluster)
{
    double timeout_ms = (double)cluster->election_min_ns / 1e6;
    for (uint32_t id = 1; id <= cluster->slots; id++) {
        double rate = 1 + (double)state_skew_ppm(&cluster->peer[id]) / PPM;
        if (!cluster->peer[id].process.alive || MAX_OF(rate, 1 / rate) < 1.5) continue;
        if (rate > 1)
            out_add(out, "peer %u's clock is fast, so its timeouts start at %.0f ms, not %.0f", id,
                    timeout_ms / rate, timeout_ms);
        else out_add(out, "peer %u's clock is slow, so its heartbeats are late if it leads", id);
        return true;
    }
    return false;
}

/* Describe the first clock that makes leases unsafe [T §6.4.1]. Return false if there is none. */
static bool describe_drift(struct out *out, const struct cluster_state *cluster)
{
    const int64_t bound_ppm = PPM / 100 * LEASE_DRIFT_PERCENT;
    for (uint32_t id = 1; id <= cluster->slots; id++) {
        int64_t skew_ppm = state_skew_ppm(&cluster->peer[id]);
        if (MAX_OF(skew_ppm, -skew_ppm) <= bound_ppm) continue;

        out_add(out, "peer %u's clock is off by more than %u%%, so lease reads can be stale", id,
                LEASE_DRIFT_PERCENT);
        return true;
    }
    return false;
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
    if (timeout_ms == 0 || (numbers->delivery.count == 0 && slowest->value == 0)) {
        out_add(out, "no message has arrived yet, so the timing is unknown");
        return true;
    }
    double both_delays_ms = delay_ms + (double)delay_of(cluster, slowest->to, slowest->from) / 1e6;
    double needed_ms = MAX_OF(MAX_OF(round_trip_ms, both_delays_ms), disk_ms) * SAFE_FACTOR;
    bool is_safe = needed_ms <= timeout_ms;
    out_add(out, "%s", is_safe ? "timing is safe: " : "");
    bool is_disk = disk_ms > MAX_OF(round_trip_ms, both_delays_ms); /* votes wait for the disk */
    if (!is_safe && is_disk) out_add(out, "disk writes take %.1f ms (p99)", disk_ms);
    else if (both_delays_ms > (is_safe ? 0 : round_trip_ms)) {
        out_add(out, is_safe ? "delays reach %g ms" : "%g ms delay", delay_ms);
        out_links(out, slowest);
    } else out_add(out, "messages take %.1f ms (p99)", one_way_ms);
    if (is_safe) out_add(out, ", timeouts start at %.0f ms", timeout_ms);
    else if (needed_ms > (double)preset_settings("watch").election_min_ns / 1e6) /* the longest */
        out_add(out, "; a %s should take at most %g ms, a tenth of the election timeout",
                is_disk ? "write" : "round trip", timeout_ms / SAFE_FACTOR);
    else
        out_add(out, "; the election timeout (--preset) should be %d %s: %.0f ms, not %.0f",
                SAFE_FACTOR, is_disk ? "writes" : "round trips", needed_ms, timeout_ms);
    return is_safe;
}

/* A user's node chooses its own timeouts, so say how long they should be. */
static void describe_needed_timeout(struct out *out, const struct numbers *numbers,
                                    const struct cluster_state *cluster,
                                    const struct worst_link *slowest)
{
    uint64_t measured_ns = 2 * NS_PER_US * latencies_percentile(&numbers->delivery, 99);
    uint64_t delays_ns = slowest->value + delay_of(cluster, slowest->to, slowest->from);
    double round_trip_ms = (double)MAX_OF(measured_ns, delays_ns) / 1e6;
    out_add(out, "round trips take up to %.1f ms; your election timeout should be %d times that",
            round_trip_ms, SAFE_FACTOR);
}

bool advice_write(const struct numbers *numbers, const struct cluster_state *cluster, char *text,
                  size_t size)
{
    struct out out = { .text = text, .size = size };
    struct worst_link slowest = { 0 }, lossiest = { 0 };
    for (uint32_t from = 1; from <= cluster->slots; from++)
        for (uint32_t to = 1; to <= cluster->slots; to++) {
            const struct link_rule *rule = &cluster->link[from][to].rule;
            if (from == to || rule->cut) continue;
            add_link(&slowest, delay_of(cluster, from, to), from, to);
            add_link(&lossiest, rule->loss_ppm, from, to);
        }
    if (!subject_has(numbers->subject, OBEYS_SETTINGS)) {
        describe_needed_timeout(&out, numbers, cluster, &slowest);
        return false;
    }
    if (cluster->features.reads == READS_LEASE && describe_drift(&out, cluster)) return false;

    struct slow_disks disks = find_slow_disks(cluster);
    if (disks.longest_ms > (double)slowest.value / 1e6) {
        describe_slow_disks(&out, &disks);
        return false;
    }
    if (!describe_timing(&out, numbers, cluster, &slowest)) return false;
    out.length = 0; /* a warning replaces "safe" */
    if (numbers_stall_s(numbers, cluster) > 0) {
        out_add(&out, "messages are fast enough, but nothing commits; v explains why");
        return false;
    }
    if (describe_skew(&out, cluster)) return false;
    if (lossiest.value == 0) return true;
    out_add(&out, "%g%% loss", (double)lossiest.value * 100 / PPM);
    out_links(&out, &lossiest);
    out_add(&out, " can slow commits and cause elections");
    return false;
}

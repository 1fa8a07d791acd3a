/* tests/fuzz/trace.c - peers write random values to their traces. The monitor and the safety
 * checker read them: reading always terminates, and accepted events are in range. */
#include "base/words/trace_text.h"
#include "base/words/violation_text.h"
#include "cluster/live/trace_monitor.h"
#include "tests/fuzz/fake_cluster.h"
#include "tests/fuzz/fuzz.h"

static void on_event(void *context, const struct trace_event *event)
{
    char text[64], whole[512];
    uint64_t *seen = context;
    (*seen)++;
    CHECK(event->kind < TRACE_KIND_COUNT);
    CHECK(event->self <= FAKE_PEERS);
    CHECK(event->other <= PEER_MAX);
    CHECK(strcmp(trace_kind_name(event->kind), "?") != 0);
    size_t length = trace_event_text(event, whole, sizeof(whole));
    CHECK(length == strlen(whole));
    CHECK(trace_event_text(event, text, sizeof(text)) < sizeof(text));
}

static void on_violation(void *context, const struct violation *violation)
{
    UNUSED(context);
    CHECK(failure_is_rule(violation_kind(violation)));
    CHECK(violation_describe(violation).text[0] != '\0');
}

/* Write a valid event with small numbers, so that many events refer to the same entries. */
static void write_event(struct fuzz_input *input, struct trace *trace, uint32_t id)
{
    struct trace_event event = { .self = (uint8_t)id };
    event.kind = input_byte(input) % TRACE_KIND_COUNT;
    event.other = input_byte(input) % (FAKE_PEERS + 1);
    event.term = input_byte(input) % 8;
    event.time_ns = input_byte(input) % 8;
    event.a = input_byte(input) % 8;
    event.b = input_byte(input) % 8;
    trace_write(trace, &event);
}

static void poke(struct fuzz_input *input, struct trace *trace)
{
    size_t slot = input_short(input) % TRACE_EVENTS, length;
    uint8_t offset = input_byte(input);
    const uint8_t *bytes = input_bytes(input, &length);
    struct trace_slot *event = &trace->events[slot];
    fake_cluster_poke(event, sizeof(*event), offset, bytes, length);
}

/* Check that the monitor still reads valid events after invalid ones. */
static void check_monitor_continues(const struct region *region, struct trace_monitor *monitor,
                                    const uint64_t *seen)
{
    for (uint32_t id = 0; id <= FAKE_PEERS; id++) {
        struct trace_event event = { .kind = TRACE_TIMEOUT_FORCED, .self = (uint8_t)id };
        struct trace *trace = region_trace(region, id);
        atomic_store(&trace->last, 40);
        trace_monitor_poll(monitor);
        uint64_t before = *seen;
        trace_write(trace, &event);
        trace_monitor_poll(monitor);
        CHECK(*seen == before + 1);
    }
}

void fuzz_trace(const uint8_t *bytes, size_t length)
{
    static struct event_log *nowhere;
    struct fuzz_input input = { bytes, length };
    struct supervisor *supervisor = fake_cluster_open();
    if (nowhere == NULL) CHECK(event_log_open("/dev/null", false, &nowhere) == ERR_OK);
    uint64_t seen = 0;
    struct trace_monitor_config config = { .log = nowhere,
                                           .topics = ~0u,
                                           .on_event = on_event,
                                           .on_violation = on_violation,
                                           .context = &seen };
    struct trace_monitor *monitor = trace_monitor_open(supervisor->cluster, &config);
    uint64_t written[FAKE_PEERS + 1] = { 0 };
    while (input.left > 0) {
        uint8_t what = input_byte(&input);
        uint32_t id = what % (FAKE_PEERS + 1);
        struct trace *trace = region_trace(supervisor->cluster->region, id);
        uint64_t last;
        switch (what / 4 % 8) {
        case 0:
            input_take(&input, &last, sizeof(last));
            fake_cluster_poke(trace, offsetof(struct trace, unused), 0, &last, sizeof(last));
            break;
        case 1: poke(&input, trace); break;
        case 2: trace_monitor_poll(monitor); break;
        default:
            if (++written[id] <= 32) write_event(&input, trace, id);
            break;
        }
    }
    trace_monitor_poll(monitor);
    check_monitor_continues(supervisor->cluster->region, monitor, &seen);
    trace_monitor_close(monitor);
    /* reset the traces here, because fake_cluster_open does not do it (FC1) */
    for (uint32_t id = 0; id <= FAKE_PEERS; id++) {
        struct trace *trace = region_trace(supervisor->cluster->region, id);
        atomic_store(&trace->last, 0);
        memset(trace->events, 0, 64 * sizeof(trace->events[0]));
    }
}

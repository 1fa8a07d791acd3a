/* tests/harness/viz/sample_recording.c - simulates ten seconds with every kind of fault. */
#include "tests/harness/viz/sample_recording.h"
#include "node/entry_text.h"
#include "replay/model/entries.h"
#include "tests/harness/cmocka.h"
#include "tests/harness/run_text.h"

static const char text[] = "cluster 5 seed 3\n"
                           "at 0s load put 100/s\n"
                           "at 1s drop 10% delay 1ms..5ms dup 10% on all\n"
                           "at 3s kill leader\n"
                           "at 4s cut 1 > 2\n"
                           "at 5s heal\n"
                           "at 5s restart all\n"
                           "at 7s partition leader | rest\n"
                           "at 9s heal\n"
                           "wait leader\n";

static void record_event(void *context, const struct trace_event *event)
{
    recording_add(context, event, event->time_ns);
}

static void record_entry(void *context, uint32_t peer, uint64_t index, const struct entry *entry)
{
    struct preview_entry preview = entry_preview(index, entry);
    entries_add(recording_texts(context), peer, &preview);
}

struct recording *sample_recording(uint64_t max_bytes, uint64_t max_ns)
{
    struct recording_header head = { .slots = 5,
                                     .seed = 3,
                                     .settings.election_min_ns = 150 * NS_PER_MS,
                                     .settings.election_max_ns = 300 * NS_PER_MS,
                                     .name = "tested" };
    struct run_result outcome;
    struct recording *recording = recording_new(&head, max_bytes, max_ns);
    struct runner_config config = { .observer.each_event = record_event,
                                    .observer.each_message = record_event,
                                    .observer.each_entry = record_entry,
                                    .observer.context = recording };
    simulate_plan(&config, text, NULL, &outcome);
    assert_int_equal(outcome.end, PLAN_DONE);
    return recording;
}

/* viz/paint/diagram/message_position.c - computes a message's position in a live cluster, at a
 * recorded event, or during playback. */
#include "viz/paint/diagram/message_position.h"
#include "base/words/message_text.h"

/* Messages awaiting manual delivery are shown near their receiver. */
static const double HELD_PROGRESS = 0.8;
#define HELD_FLIGHT_NS (600 * NS_PER_MS) /* in a live cluster, they take this long to get there */
/* With the default timing, a heartbeat arrives just as the next one leaves. A wire of an idle
 * cluster then shows one arrowhead at a time. */
#define HEARTBEAT_FLIGHT_NS (300 * NS_PER_MS)

/* Return the fraction (0 to 1) of a trip that is complete after `passed_ns`. */
static double progress_of(uint64_t passed_ns, uint64_t duration_ns)
{
    return passed_ns >= duration_ns ? 1 : (double)passed_ns / (double)duration_ns;
}

/* Get the position of a message at one event of a recording: at the sender when it is sent, at the
 * receiver when it arrives, halfway when it is lost, and otherwise according to its delay. Return
 * false if it is not visible. */
static bool progress_at_event(const struct model *model, const struct transit *transit,
                              double *progress)
{
    uint64_t now_ns = model->cluster.time_ns, sent_ns = transit->sent.time_ns;
    uint64_t due_ns = transit->deliver_at_ns;
    if (transit->end != 0) *progress = transit->end == TRACE_RECEIVED ? 1 : 0.5;
    else if (transit->begun_ns == model->view_ns) *progress = 0;
    else if (due_ns == TIME_NEVER) *progress = HELD_PROGRESS;
    else if (due_ns <= sent_ns) *progress = 0.5;
    else *progress = progress_of(now_ns - MIN_OF(sent_ns, now_ns), due_ns - sent_ns);
    return transit->end == 0 || transit->ended_ns == model->view_ns;
}

/* Get the position of a message during playback, according to the recorded times. Fast messages are
 * slowed down, so that they can be seen. */
static bool progress_in_playback(const struct model *model, const struct transit *transit,
                                 double *progress)
{
    uint64_t now_ns = model->cluster.time_ns, sent_ns = transit->sent.time_ns;
    uint64_t due_ns = transit->deliver_at_ns, duration_ns = FLIGHT_NS / PPM * model->play_ppm;
    if (due_ns != TIME_NEVER && due_ns > sent_ns) duration_ns = due_ns - sent_ns;
    *progress = progress_of(now_ns - MIN_OF(sent_ns, now_ns), duration_ns);
    if (transit->end == TRACE_RECEIVED) return *progress < 1;
    if (transit->end != 0) *progress = MIN_OF(*progress, 0.5);
    if (due_ns == TIME_NEVER) *progress = MIN_OF(*progress, HELD_PROGRESS);
    return transit->end == 0 ||
           now_ns - MIN_OF(transit->ended_ns, now_ns) < LOST_VISIBLE_NS / PPM * model->play_ppm;
}

/* Return true if a message takes long enough, at this clock rate, to show its true position. */
static bool is_slow(const struct model *model, const struct transit *transit)
{
    uint64_t sent_ns = transit->sent.time_ns, arrives_ns = transit->deliver_at_ns;
    if (arrives_ns <= sent_ns) return false;
    if (clock_is_slow_motion(&model->cluster.clock)) return true;
    double real_ns = (double)(arrives_ns - sent_ns) * PPM / (double)model->cluster.clock.rate_ppm;
    return real_ns >= (double)FLIGHT_NS / 2;
}

bool transit_ignores_cuts(const struct transit *transit)
{
    return transit->end == TRACE_RECEIVED || (transit->end == 0 && transit->deliver_at_ns != 0);
}

bool transit_is_reply(const struct transit *transit)
{
    return message_words_of(&transit->sent)->is_reply;
}

/* Return true for a vote message whose animation would contradict the table of peers: the table
 * already shows its effect, or it cannot arrive and its sender has already won. */
static bool is_outdated_vote(const struct model *model, const struct transit *transit)
{
    const struct message_event *sent = &transit->sent;
    if (!message_words_of(sent)->is_ballot) return false;
    if (transit->end == TRACE_RECEIVED) return !model->past;
    bool is_lost = transit->end != 0 || !model->cluster.peer[sent->to].process.alive;
    return is_lost && !transit_is_reply(transit) && transit->deliver_at_ns != TIME_NEVER &&
           model->cluster.peer[sent->from].page.role == LEADER;
}

bool message_position(const struct model *model, const struct transit *transit, double *progress)
{
    if (model->past && model->play_ppm == 0) return progress_at_event(model, transit, progress);
    if (is_outdated_vote(model, transit)) return false;
    if (model->past) return progress_in_playback(model, transit, progress);
    uint64_t now_ns = model->view_ns, sent_ns = transit->sent.time_ns;
    bool lost = transit->end != 0 && transit->end != TRACE_RECEIVED;
    bool slow = is_slow(model, transit);
    bool waits =
        !lost && !slow && transit->deliver_at_ns != TIME_NEVER && transit_is_reply(transit);
    /* delay the reply until the request has visibly arrived */
    uint64_t begin_ns = transit->begun_ns + (waits ? FLIGHT_NS : 0);
    bool is_heartbeat = transit->sent.kind == MESSAGE_APPEND_REQUEST && transit->sent.count == 0;
    double seen = progress_of(now_ns - MIN_OF(begin_ns, now_ns),
                              is_heartbeat ? HEARTBEAT_FLIGHT_NS : FLIGHT_NS);
    if (waits && now_ns < begin_ns) return false;
    *progress = seen;
    if (transit->deliver_at_ns == TIME_NEVER) {
        *progress = HELD_PROGRESS * progress_of(now_ns - MIN_OF(begin_ns, now_ns), HELD_FLIGHT_NS);
    } else if (slow) {
        uint64_t at_ns = MIN_OF(model->cluster.time_ns, transit->deliver_at_ns);
        *progress =
            (double)(at_ns - MIN_OF(sent_ns, at_ns)) / (double)(transit->deliver_at_ns - sent_ns);
    }
    if (lost) *progress = MIN_OF(*progress, 0.5);
    if (transit->end == 0) return true;
    if (lost) return now_ns - MIN_OF(transit->ended_ns, now_ns) < LOST_VISIBLE_NS;
    return !slow && transit->deliver_at_ns != TIME_NEVER && seen < 1;
}

void transit_text(const struct transit *transit, bool several, char text[LABEL_MAX])
{
    const struct message_event *sent = &transit->sent;
    bool has_entries = sent->kind == MESSAGE_APPEND_REQUEST && sent->count > 0;
    uint8_t rpc_kind = message_event_rpc_kind(sent);
    struct out out = { text, LABEL_MAX, 0 };
    text[0] = '\0';

    if (message_is_old(sent)) out_add(&out, "old ");
    if (sent->kind == MESSAGE_NODE && rpc_kind != RPC_UNRECOGNIZED) rpc_kind_print(&out, rpc_kind);
    else if (sent->kind == MESSAGE_NODE) out_characters(&out, sent->type, TRACE_TYPE_MAX);
    else if (!has_entries) out_add(&out, "%s", message_words_of(sent)->label);
    else if (several) out_add(&out, "entries");
    else out_add(&out, "+%u %s", sent->count, sent->count == 1 ? "entry" : "entries");
}

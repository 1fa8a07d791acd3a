/* tests/harness/viz/scenes.c - sample clusters for rendering dashboard frames. */
#include "tests/harness/viz/scenes.h"

#include "base/words/trace_text.h"
#include "replay/model/entries.h"
#include "tests/harness/event_lines.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

static struct model *new_model(uint32_t peers)
{
    /* the commands in the log entries of the most recently built sample cluster */
    static struct entry_texts texts;
    struct model *model = calloc(1, sizeof(*model));
    CHECK(model != NULL);
    memset(&texts, 0, sizeof(texts));
    model->texts = &texts;
    snprintf(model->cluster.name, sizeof(model->cluster.name), "demo");
    model->cluster.slots = peers;
    model->now_ns = 1000 * NS_PER_S;
    model->cluster.time_ns = 12345 * NS_PER_MS;
    model->cluster.clock.rate_ppm = PPM;
    for (uint32_t i = 1; i <= peers; i++) {
        struct model_peer *peer = &model->cluster.peer[i];
        peer->published = true;
        peer->process = (struct process_page){ .pid = 4000 + i, .alive = 1, .starts = 1 };
        peer->page.incarnation = 1;
        peer->page.first_index = 1;
        peer->page.timer_started_ns = model->cluster.time_ns - i * 20 * NS_PER_MS;
        peer->page.timer_deadline_ns = model->cluster.time_ns + (220 - i * 20 % 200) * NS_PER_MS;
    }
    return model;
}

/* Set the log of peer `id`, and mark it all as stored on disk. `terms` has one digit for each
 * entry. */
static void set_log(struct model *model, uint32_t id, const char *terms, uint64_t commit)
{
    struct status_page *page = &model->cluster.peer[id].page;
    page->term_run_count = 0;
    for (uint64_t i = 0; terms[i] != '\0'; i++) {
        uint64_t term = (uint64_t)(terms[i] - '0');
        if (page->term_run_count == 0 || page->term_runs[page->term_run_count - 1].term != term)
            page->term_runs[page->term_run_count++] = (struct term_run){ i + 1, term };
        page->last_term = term;
    }
    page->last_index = page->durable_index = strlen(terms);
    page->commit_index = page->last_applied = commit;
}

/* Set the commands in a peer's newest entries. The first entry of each term is empty. */
static void set_texts(struct model *model, uint32_t id)
{
    static const char *const commands[] = { "put color red", "get color", "append color dish",
                                            "put size \"not so big\"", "cas size big small" };
    const struct status_page *page = &model->cluster.peer[id].page;
    struct preview_page preview = {
        .keys = 2, .items = { { .text = "size=small" }, { .text = "color=reddish" } }
    };
    uint64_t last = page->last_index;
    for (uint64_t index = last; index > 0 && index + PREVIEW_ENTRIES > last; index--) {
        struct preview_entry *entry = &preview.entries[index % PREVIEW_ENTRIES];
        uint64_t before = 0;
        state_entry(&model->cluster, id, index, &entry->term);
        state_entry(&model->cluster, id, index - 1, &before);
        entry->index = index;
        snprintf(entry->text, sizeof(entry->text), "%s",
                 before != entry->term ? "noop" : commands[index % COUNT(commands)]);
        *entry = preview_from_line(entry);
    }
    entries_add_page(model->texts, id, &preview);
}

static void set_role(struct model *model, uint32_t id, enum role role, uint64_t term,
                     uint64_t voted_for, peer_set votes)
{
    struct status_page *page = &model->cluster.peer[id].page;
    page->role = role;
    page->term = term;
    page->voted_for = voted_for;
    page->votes = votes;
    page->leader = role == LEADER ? id : 0;
    if (role == LEADER) page->timer_deadline_ns = TIME_NEVER;
    page->heartbeat_deadline_ns =
        role == LEADER ? model->cluster.time_ns + 30 * NS_PER_MS : TIME_NEVER;
}

static void add_trace_event(struct model *model, const struct trace_event *event)
{
    struct message_event message;
    model_event(model, event, &model->cluster, 0);
    numbers_event(&model->numbers, event, &model->cluster);
    if (!message_event_decode(event, &message)) return;
    model->cluster.link[message.from][message.to].sent += message.event == TRACE_SENT;
    if (message.event >= TRACE_LOST_LOSS && message.event <= TRACE_LOST_DEAD)
        state_count_loss(&model->cluster, &message, message.event - TRACE_LOST_LOSS);
}

/* Add an event of peer `id` at the time `ms`. The other arguments initialize its members. */
#define ADD_EVENT(model, ms, id, name, ...)                                                        \
    add_trace_event(model, &(struct trace_event){ .time_ns = (ms) * NS_PER_MS,                     \
                                                  .kind = TRACE_##name,                            \
                                                  .self = (uint8_t)(id),                           \
                                                  __VA_ARGS__ })

/* Make `leader` the leader of all peers. `terms` has one digit for each entry in its log. */
static void set_leader(struct model *model, uint32_t leader, uint64_t term, const char *terms,
                       uint64_t commit)
{
    for (uint32_t i = 1; i <= model->cluster.slots; i++) {
        set_role(model, i, i == leader ? LEADER : FOLLOWER, term, leader,
                 i == leader ? peers_up_to(model->cluster.slots) : 0);
        model->cluster.peer[i].page.leader = leader;
        set_log(model, i, terms, commit);
        model->cluster.peer[leader].page.followers[i] =
            (struct follower_progress){ strlen(terms) + 1, strlen(terms) };
    }
}

struct model *scene_led_by(uint32_t leader, uint32_t peers)
{
    struct model *model = new_model(peers);
    set_leader(model, leader, 1, "11", 2);
    return model;
}

struct model *scene_fresh(void)
{
    struct model *model = new_model(5);
    for (uint32_t i = 1; i <= 5; i++) ADD_EVENT(model, 3, i, STARTED, .term = 0, .incarnation = 1);
    return model;
}

struct model *scene_candidate(void)
{
    struct model *model = scene_fresh();
    for (uint32_t i = 1; i <= 5; i++) set_role(model, i, FOLLOWER, 1, i == 4 ? 4 : 2, 0);
    set_role(model, 2, CANDIDATE, 1, 2, peer_bit(2) | peer_bit(3));
    set_role(model, 5, FOLLOWER, 0, 0, 0);
    ADD_EVENT(model, 230, 2, BECAME_CANDIDATE, .term = 1, .waited_ns = 231 * NS_PER_MS);
    ADD_EVENT(model, 241, 3, VOTE_GRANTED, .other = 2, .term = 1);
    ADD_EVENT(model, 242, 4, VOTE_REJECTED_VOTED, .other = 2, .term = 1, .voted_for = 4);
    ADD_EVENT(model, 250, 2, VOTE_COUNTED, .other = 3, .term = 1, .votes = 2, .votes_needed = 3);
    ADD_EVENT(model, 251, 2, VOTE_REJECTION_RECEIVED, .other = 4, .term = 1);
    return model;
}

/* A split vote: peers 1, 2 and 5 became candidates at the same time. Peer 3 votes for peer 1, and
 * peer 4 for peer 2. */
struct model *scene_split_vote(void)
{
    static const uint8_t votes[] = { 0, 1, 2, 1, 2, 5 };
    struct model *model = scene_fresh();
    for (uint32_t i = 1; i <= 5; i++) {
        bool is_candidate = votes[i] == i;
        set_role(model, i, is_candidate ? CANDIDATE : FOLLOWER, 1, votes[i],
                 is_candidate ? peer_bit(i) : 0);
        if (is_candidate) ADD_EVENT(model, 230, i, BECAME_CANDIDATE, .term = 1);
        else ADD_EVENT(model, 240, i, VOTE_GRANTED, .other = (uint8_t)votes[i], .term = 1);
    }
    for (uint32_t i = 1; i <= 5; i++)
        for (uint32_t j = 1; j <= 5; j++) {
            if (votes[i] != i || i == j) continue;
            if (votes[j] != i)
                ADD_EVENT(model, 260, i, VOTE_REJECTION_RECEIVED, .other = (uint8_t)j, .term = 1);
            else
                ADD_EVENT(model, 250, i, VOTE_COUNTED, .other = (uint8_t)j, .term = 1, .votes = 2,
                          .votes_needed = 3);
            if (votes[j] == i) model->cluster.peer[i].page.votes |= peer_bit(j);
        }
    return model;
}

struct model *scene_steady(void)
{
    struct model *model = new_model(5);
    set_leader(model, 2, 4, "111222224444444", 14);
    model->cluster.peer[2].page.commit_index = model->cluster.peer[2].page.last_applied = 15;
    model->cluster.peer[4].page.durable_index = 13;
    model->commits_per_s = 1203.4;
    for (uint32_t i = 1; i <= 5; i++) set_texts(model, i);
    ADD_EVENT(model, 890, 2, BECAME_CANDIDATE, .term = 4, .waited_ns = 170 * NS_PER_MS);
    ADD_EVENT(model, 900, 2, BECAME_LEADER, .term = 4, .votes = 3, .voters = 5,
              .leader_last_index = 8);
    for (uint32_t i = 1; i <= 5; i++)
        if (i != 2) ADD_EVENT(model, 905 + i, i, LEADER_KNOWN, .other = 2, .term = 4);
    ADD_EVENT(model, 2000, 2, PROPOSED, .term = 4, .first_index = 9, .last_index = 12);
    ADD_EVENT(model, 2100, 2, PROPOSED, .term = 4, .first_index = 13, .last_index = 15);
    for (uint32_t i = 1; i <= 5; i++)
        if (i != 2)
            ADD_EVENT(model, 2100 + i, i, APPENDED, .other = 2, .term = 4, .first_index = 9,
                      .last_index = 15);
    ADD_EVENT(model, 2110, 2, COMMITTED, .term = 4, .index = 15);
    return model;
}

/* Figure 7 of the Raft paper: peer 1 is the new leader of term 8, and peers 2 to 7 are the
 * followers (a) to (f). */
struct model *scene_figure_7(void)
{
    static const char *const logs[] = { "1114455666",   "111445566", "1114",       "11144556666",
                                        "111445566677", "1114444",   "11122233333" };
    struct model *model = new_model(7);
    for (uint32_t i = 1; i <= 7; i++) {
        set_role(model, i, i == 1 ? LEADER : FOLLOWER, 8, 1, i == 1 ? 0x9e : 0);
        set_log(model, i, logs[i - 1], 3);
        set_texts(model, i);
        model->cluster.peer[1].page.followers[i] = (struct follower_progress){ 11, 0 };
    }
    ADD_EVENT(model, 5000, 1, BECAME_LEADER, .term = 8, .votes = 4, .voters = 7,
              .leader_last_index = 10);
    ADD_EVENT(model, 5010, 3, APPEND_REJECTED_SHORT, .other = 1, .term = 8, .prev_index = 10,
              .last_index = 4);
    ADD_EVENT(model, 5011, 7, APPEND_REJECTED_PREV, .other = 1, .term = 8, .prev_index = 10,
              .prev_term = 6, .own_term = 3);
    ADD_EVENT(model, 5012, 1, BACKED_OFF, .other = 3, .term = 8, .old_index = 11, .new_index = 5);
    ADD_EVENT(model, 5013, 4, TRUNCATED, .other = 1, .term = 8, .first_index = 11,
              .last_index = 11);
    return model;
}

struct model *scene_faults(void)
{
    struct model *model = new_model(5);
    set_leader(model, 4, 4, "1112223334", 10);
    set_role(model, 2, LEADER, 3, 2, 0x2e); /* the paused peer still thinks that it is the leader */
    set_log(model, 2, "111222333", 9);
    model->cluster.peer[2].process.paused = 1;
    model->cluster.peer[2].age_ns = 2700 * NS_PER_MS;
    set_log(model, 3, "11122", 5);
    model->cluster.peer[3].page.term = 2;
    model->cluster.peer[3].process = (struct process_page){ .starts = 1 };
    model->cluster.peer[3].age_ns = 130 * NS_PER_S;
    model->cluster.peer[1].page.commit_index = 9;
    model->cluster.peer[1].page.durable_index = 9;
    model->cluster.page.missed = 12;
    model->cluster.clock.rate_ppm = PPM / 50;
    ADD_EVENT(model, 8000, 0, KILLED, .other = 3);
    ADD_EVENT(model, 9000, 0, PAUSED, .other = 2);
    for (uint64_t i = 1; i <= 3; i++)
        ADD_EVENT(model, 9200 + i * 200, 5, BECAME_CANDIDATE, .term = 3 + i,
                  .candidate_last_term = 3, .candidate_last_index = 9,
                  .waited_ns = 211 * NS_PER_MS);
    ADD_EVENT(model, 9900, 1, VOTE_REJECTED_LOG, .other = 5, .term = 4, .candidate_last_term = 2,
              .candidate_last_index = 5, .voter_last_term = 3, .voter_last_index = 9);
    ADD_EVENT(model, 9950, 4, BECAME_LEADER, .term = 4, .votes = 3, .voters = 5,
              .leader_last_index = 9);
    return model;
}

struct model *scene_isolated(void)
{
    struct model *model = scene_steady();
    for (uint32_t i = 1; i <= 4; i++) {
        model->cluster.link[i][5].rule.cut = model->cluster.link[5][i].rule.cut = 1;
        model->cluster.link[i][5].dropped = 1234 * i;
    }
    model->cluster.link[1][2].rule =
        (struct link_rule){ .loss_ppm = 50000, .delay_max_ns = 20 * NS_PER_MS };
    model->cluster.link[1][2].held = 3;
    model->cluster.link[2][1].queued_bytes = 5120;
    model->cluster.link[3][1].rule.dup_ppm = 10000;
    /* these messages were lost before the link was healed */
    model->cluster.link[3][2].dropped = 31;
    for (uint64_t i = 0; i < 12; i++)
        ADD_EVENT(model, 3000 + i, 5, DROPPED_CUT, .other = 2, .term = 4);
    return model;
}

struct model *scene_partition(void)
{
    struct model *model = scene_steady();
    for (uint32_t a = 1; a <= 2; a++)
        for (uint32_t b = 3; b <= 5; b++)
            model->cluster.link[a][b].rule.cut = model->cluster.link[b][a].rule.cut = 1;
    return model;
}

/* Peers 1 to 4 have a snapshot up to entry 6, and peer 5 up to entry 4. */
struct model *scene_snapshots(void)
{
    struct model *model = scene_steady();
    for (uint32_t id = 1; id <= 5; id++) {
        struct status_page *page = &model->cluster.peer[id].page;
        page->first_index = id < 5 ? 7 : 5;
        page->base_term = 2;
        page->term_run_count = 2;
        page->term_runs[0] = (struct term_run){ page->first_index, 2 };
        page->term_runs[1] = (struct term_run){ 9, 4 };
    }
    return model;
}

static void mark_timeline(struct model *model, uint16_t kind)
{
    struct trace_event event = { .kind = kind, .other = 4 };
    timeline_event(&model->timeline, &event);
    if (kind != TRACE_RULE) return;
    event = (struct trace_event){ .kind = TRACE_LINKS_CHANGED };
    event_set_line(&event, "isolate 4");
    timeline_event(&model->timeline, &event);
}

/* Fill the timeline with 40 seconds: elections, commands, a killed leader, a pause, a cut link
 * and a stopped clock. */
struct model *scene_timeline(void)
{
    struct model *model = scene_steady();
    for (uint64_t ms = 0; ms <= 40000; ms += 50) {
        bool has_leader = ms >= 3000 && (ms < 15000 || ms >= 18000);
        bool stopped = ms >= 30000 && ms < 33000;
        uint64_t term = ms < 2500 ? 0 : ms < 16000 ? 1 : 3;
        struct timeline_cell now = { .term = term, .position = ms, .has_leader = has_leader };
        timeline_step(&model->timeline, ms * NS_PER_MS, stopped, &now);
        if (has_leader) led_terms_add(&model->cluster.led_terms, term);
        if (ms == 15000) mark_timeline(model, TRACE_KILLED);
        if (ms == 20000) mark_timeline(model, TRACE_RESTARTED);
        if (ms == 25000) mark_timeline(model, TRACE_PAUSED);
        /* this event is in the same cell as the pause */
        if (ms == 25050) mark_timeline(model, TRACE_RULE);
        if (ms == 35000) mark_timeline(model, TRACE_RULE);
        if (ms == 37000) /* the timeline does not mark this event, because no link has changed */
            mark_timeline(model, TRACE_LINKS_CHANGED);
        if (ms == 39000) mark_timeline(model, TRACE_UNSAFE);
    }
    for (uint32_t i = 2; i <= 5; i++) model->cluster.link[1][i].rule.delay_max_ns = 200 * NS_PER_MS;
    model->cluster.election_min_ns = 150 * NS_PER_MS;
    return model;
}

/* Show messages in flight with the clock slowed down: one is about to arrive, one was just sent,
 * and one is late. */
struct model *scene_flight(void)
{
    struct model *model = scene_steady();
    uint64_t now = model->cluster.time_ns;
    model->cluster.clock.rate_ppm = PPM / 100;
    model->held[0] = (struct held_message){ now - NS_PER_MS,    now - 9 * NS_PER_MS, 7, 3, 48, 5, 2,
                                            MESSAGE_VOTE_REPLY, .flags = 0 };
    model->held[1] =
        (struct held_message){ now + NS_PER_MS,        now - 9 * NS_PER_MS, 8, 4, 1234, 2, 1,
                               MESSAGE_APPEND_REQUEST, .flags = 0 };
    model->held[2] = (struct held_message){ now + 20 * NS_PER_MS, now,       9, 4, 64, 4, 2,
                                            MESSAGE_APPEND_REPLY, .flags = 0 };
    model->held_count = 3;
    return model;
}

/* Show step mode: peer 2 is a candidate, and the last event is peer 1's vote for it. */
struct model *scene_manual(void)
{
    struct model *model = scene_candidate();
    uint64_t now = model->cluster.time_ns, sent = now - 3 * NS_PER_MS;
    model->cluster.clock.rate_ppm = 0;
    model->cluster.page.holding = 1;
    model->cluster.peer[1].page.voted_for = 0;
    model_set_baseline(model);
    model->cluster.peer[1].page.voted_for = 2;
    model->cluster.peer[1].page.timer_deadline_ns += 5 * NS_PER_MS;
    model->held[0] = (struct held_message){ TIME_NEVER,           sent,      40, 1, 48, 2, 5,
                                            MESSAGE_VOTE_REQUEST, .flags = 0 };
    model->held[1] = (struct held_message){ TIME_NEVER,           sent,      41, 1, 48, 2, 3,
                                            MESSAGE_VOTE_REQUEST, .flags = 0 };
    model->held[2] =
        (struct held_message){ TIME_NEVER, now, 7, 1, 40, 1, 2, MESSAGE_VOTE_REPLY, .flags = 0 };
    for (uint32_t i = 0; i < 3; i++)
        model->held[i].rpc_kind = rpc_kind_of(model->held[i].kind, true);
    model->held_count = 3;
    return model;
}

static void add_message(struct model *model, uint32_t event_kind, uint8_t from, uint8_t to,
                        uint8_t kind, uint16_t count, bool granted, uint64_t detail)
{
    static uint64_t sequence;
    struct message_event message_event = { .time_ns = model->cluster.time_ns - 10 * NS_PER_MS,
                                           .from = from,
                                           .to = to,
                                           .kind = kind,
                                           .granted = granted,
                                           .count = count,
                                           .term = 4,
                                           .prev_index = 15,
                                           .prev_term = 4,
                                           .sequence = ++sequence };
    struct trace_event trace;
    message_event.event = TRACE_SENT;
    message_event_encode(&message_event, &trace);
    add_trace_event(model, &trace);
    if (event_kind == TRACE_SENT) return;
    message_event.event = event_kind;
    message_event.detail = detail;
    message_event_encode(&message_event, &trace);
    add_trace_event(model, &trace);
}

/* Show each kind of message at different positions, a link that is cut in one direction, and a link
 * that loses messages. */
struct model *scene_messages_in_flight(void)
{
    struct model *model = scene_steady();
    uint64_t now = model->cluster.time_ns;
    model->cluster.clock.rate_ppm = PPM / 50;
    model->view_ns = NS_PER_S;
    model->cluster.link[3][1].rule.cut = 1;
    model->cluster.link[4][5].rule.cut = model->cluster.link[5][4].rule.cut = 1;
    model->cluster.link[2][3].rule.loss_ppm = PPM / 5;
    add_message(model, TRACE_HELD, 2, 1, MESSAGE_APPEND_REQUEST, 3, false, now + 5 * NS_PER_MS);
    add_message(model, TRACE_HELD, 2, 4, MESSAGE_APPEND_REQUEST, 0, false, now + 20 * NS_PER_MS);
    add_message(model, TRACE_HELD, 5, 2, MESSAGE_APPEND_REPLY, 0, true, now + 2 * NS_PER_MS);
    add_message(model, TRACE_HELD, 4, 3, MESSAGE_VOTE_REQUEST, 0, false, TIME_NEVER);
    add_message(model, TRACE_HELD, 1, 4, MESSAGE_VOTE_REPLY, 0, false, now + 10 * NS_PER_MS);
    add_message(model, TRACE_LOST_LOSS, 2, 3, MESSAGE_APPEND_REQUEST, 2, false, 0);
    add_message(model, TRACE_LOST_CUT, 3, 1, MESSAGE_APPEND_REPLY, 0, false, 0);
    add_message(model, TRACE_SENT, 1, 5, MESSAGE_TIMEOUT_NOW, 0, false, 0);
    model->view_ns += NS_PER_S / 5;
    return model;
}

struct model *scene_crowded(void)
{
    struct model *model = scene_steady();
    model->cluster.clock.rate_ppm = PPM / 50;
    for (uint8_t from = 1; from <= 5; from++)
        for (uint8_t to = 1; to <= 5; to++)
            if (from != to)
                add_message(model, TRACE_HELD, from, to, MESSAGE_APPEND_REQUEST,
                            (uint16_t)(10 * from + to), false,
                            model->cluster.time_ns + 10 * NS_PER_MS);
    return model;
}

struct model *scene_three(void)
{
    struct model *model = new_model(3);
    set_leader(model, 1, 2, "1122", 4);
    set_role(model, 3, CANDIDATE, 3, 3, 0x08);
    return model;
}

struct model *scene_seven(void)
{
    struct model *model = new_model(7);
    set_leader(model, 6, 5, "11122555", 8);
    model->cluster.link[6][1].rule.cut = 1;
    return model;
}

struct model *scene_busy(void)
{
    struct model *model = scene_steady();
    for (uint64_t i = 0; i < 500; i++)
        ADD_EVENT(model, 3000 + i, 2, COMMITTED, .term = 4, .index = 16 + i);
    ADD_EVENT(model, 4000, 0, PAUSED, .other = 5);
    ADD_EVENT(model, 4100, 2, COMMITTED, .term = 4, .index = 600);
    return model;
}

/* The leader of term 2 is cut off but still accepts commands. The other peers have elected a new
 * leader. */
struct model *scene_stale_leader(void)
{
    struct model *model = new_model(5);
    char terms[TERM_RUNS_MAX];
    memset(terms, '1', sizeof(terms));
    terms[40] = '\0';
    set_leader(model, 4, 3, terms, 39);
    memset(terms, '2', sizeof(terms));
    terms[1] = '\0';
    set_role(model, 2, LEADER, 2, 2, 0x0e);
    set_log(model, 2, terms, 1);
    model->cluster.peer[2].page.last_index = model->cluster.peer[2].page.durable_index = 12345;
    model->cluster.peer[2].page.commit_index = 30;
    for (uint32_t i = 1; i <= 4; i++)
        model->cluster.link[2][i].rule.cut = model->cluster.link[i][2].rule.cut = i != 2;
    return model;
}

struct model *scene_unsafe(void)
{
    struct model *model = scene_steady();
    model->cluster.page.violations = 1;
    model->cluster.clock.rate_ppm = 0;
    set_role(model, 3, LEADER, 4, 3, 0x2a);
    struct preview_page preview = { .entries = {
                                        { .index = 14, .term = 4, .text = "put color blue" } } };
    preview.entries[0] = preview_from_line(&preview.entries[0]);
    entries_add_page(model->texts, 3, &preview);
    model->cluster.page.first_violation = VIOLATION(TWO_LEADERS, .peer = 2, .other = 3, .term = 4);
    ADD_EVENT(model, 3000, 0, UNSAFE, .other = 3, .term = 4, .failure = FAILURE_ELECTION_SAFETY);
    return model;
}

/* A plan partitions the cluster, and fails after many elections. */
struct model *scene_failed(void)
{
    struct model *model = scene_steady();
    struct trace_event fault = { .time_ns = 3 * NS_PER_S, .kind = TRACE_LINKS_CHANGED };
    event_set_line(&fault, "partition 1 2 | 3 4 | 5");
    model_event(model, &fault, &model->cluster, 0);
    for (uint64_t term = 5; term < 25; term++) {
        uint32_t self = 2 + (uint32_t)term % 2 * 2, other = self - 1;
        uint64_t ms = 3000 + term * 10;
        ADD_EVENT(model, ms, self, BECAME_CANDIDATE, .term = term, .candidate_last_term = 4,
                  .candidate_last_index = 15, .waited_ns = 170 * NS_PER_MS);
        ADD_EVENT(model, ms, other, TERM_SEEN, .other = (uint8_t)self, .term = term,
                  .old_term = term - 1);
        ADD_EVENT(model, ms, other, VOTE_GRANTED, .other = (uint8_t)self, .term = term);
        ADD_EVENT(model, ms, self, VOTE_COUNTED, .other = (uint8_t)other, .term = term, .votes = 2,
                  .votes_needed = 3);
        ADD_EVENT(model, ms, 5, DROPPED_CUT, .other = (uint8_t)self, .term = 4);
    }
    model->cluster.page.first_violation =
        VIOLATION(STEP_FAILED, .line = 7, .headline = "expect leader within 3s",
                  .detail = "no leader: 1 candidate in term 23, 1 candidate in term 24, "
                            "3 followers in term 24");
    ADD_EVENT(model, 6000, 0, PLAN_FAILED, .term = 0);
    return model;
}

struct model *scene_single(void)
{
    struct model *model = new_model(1);
    set_leader(model, 1, 1, "111", 3);
    return model;
}

struct model *scene_nine(void)
{
    struct model *model = new_model(9);
    set_leader(model, 3, 2, "11111222222222222222222222222222222222222222222222", 50);
    model->cluster.link[1][3].rule.cut = 1;
    for (uint32_t i = 1; i <= 9; i++) ADD_EVENT(model, 3, i, STARTED, .term = 0, .incarnation = 1);
    return model;
}

struct model *scene_many(void)
{
    struct model *model = new_model(63);
    set_leader(model, 40, 12, "111111", 6);
    for (uint32_t i = 1; i <= 63; i++) {
        model->cluster.peer[i].page.term_runs[0] = (struct term_run){ 1234567, 12 };
        model->cluster.peer[i].page.last_index = 1234600 - i % 7;
        model->cluster.peer[i].page.commit_index = model->cluster.peer[i].page.durable_index =
            1234590;
        model->cluster.peer[40].page.followers[i] =
            (struct follower_progress){ 1234601, 1234600 - i % 7 };
        if (i != 40) ADD_EVENT(model, 3, i, LEADER_KNOWN, .other = 40, .term = 12);
    }
    model->cluster.link[1][3].rule.cut = 1;
    model->cluster.link[2][5].rule.loss_ppm = 1;
    model->cluster.link[4][7].held = 1;
    return model;
}

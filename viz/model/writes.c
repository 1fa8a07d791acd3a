/* viz/model/writes.c - puts into words what the client was told, and what the logs show. */
#include "viz/model/writes.h"

#include "base/text.h"
#include "check/history/history_event.h"
#include "fault/syntax/command_syntax.h"
#include "replay/model/client.h"
#include "replay/model/summary/quorum_text.h"
#include "replay/model/summary/summary.h"

#include <stdio.h>
#include <string.h>

/* show only operations that take longer than this; most replies arrive sooner */
static const uint64_t SHOW_AFTER_NS = 3 * NS_PER_S / 10;
static const uint64_t KEEP_NS = 15 * NS_PER_S; /* how long the outcome of a write is shown */

/* ---- sending ---- */

/* Return true if a visible write is neither committed nor lost yet. Later writes must then be
 * visible too, or that write would hide their results. */
static bool has_open_write(const struct writes *writes)
{
    for (uint32_t i = 0; i < WRITES; i++)
        if (writes->write[i].visible && writes->write[i].state == WRITE_WAITING) return true;
    return false;
}

/* If the partition has changed, forget its writes. Return true if there is a partition now. */
static bool follow_partition(struct writes *writes, const struct cluster_state *cluster)
{
    peer_set sides[PEER_MAX] = { 0 };
    uint32_t count = summary_partition(cluster, sides);
    if (memcmp(sides, writes->sides, sizeof(sides)) != 0) writes->written = 0;
    memcpy(writes->sides, sides, sizeof(sides));
    return count > 1;
}

/* A line that the user has sent. `command` points into `line`. */
struct typed {
    char line[sizeof(((struct tracked_write *)NULL)->line)];
    struct command command;
};

static bool parse(const char *line, struct typed *typed)
{
    struct parse_error error;
    snprintf(typed->line, sizeof(typed->line), "%s", line);
    return command_parse_line(typed->line, 0, &typed->command, &error) == ERR_OK;
}

static struct operation_event request_of(const struct command *command)
{
    struct operation operation = { .op = verb_operation(command->verb),
                                   .key = command->key,
                                   .value = command->value,
                                   .expect = command->expected };
    return history_event(&operation, TRACE_CALLED, 0).operation;
}

static uint32_t last_operation_number(const struct client_operations *client)
{
    uint32_t last = 0;
    for (uint32_t i = 0; i < client->count; i++) {
        uint32_t number = client->operation[i].bar.call.extra;
        if (number < LOAD_NUMBER_MIN) last = MAX_OF(last, number);
    }
    return last;
}

void writes_add(struct writes *writes, const struct model *model, const char *line, uint32_t peer)
{
    struct tracked_write *write = &writes->write[writes->next];
    if (strlen(line) >= sizeof(write->line) || peer > model->cluster.slots) return;

    struct typed typed;
    if (!parse(line, &typed)) return;

    bool is_to_side = peer != 0 && follow_partition(writes, &model->cluster);
    if (is_to_side && typed.command.verb != VERB_GET) writes->written |= peer_bit(peer);

    writes->next = (writes->next + 1) % WRITES;
    *write = (struct tracked_write){ .peer = peer,
                                     .request = request_of(&typed.command),
                                     .previous_operation = last_operation_number(&model->client),
                                     .visible = is_to_side || has_open_write(writes),
                                     .changed_ns = model->now_ns };
    snprintf(write->line, sizeof(write->line), "%s", line);
}

bool writes_are_visible(const struct writes *writes)
{
    for (uint32_t i = 0; i < WRITES; i++)
        if (writes->write[i].visible) return true;
    return false;
}

void writes_dismiss(struct writes *writes)
{
    if (has_open_write(writes)) return;
    for (uint32_t i = 0; i < WRITES; i++)
        if (writes->write[i].state >= WRITE_DONE) writes->write[i] = (struct tracked_write){ 0 };
}

/* ---- what the logs show ---- */

/* Return the peers that have a copy. Add those that wait for a faulty disk to *blocked instead. */
static peer_set find_copies(const struct cluster_state *cluster, struct entry_id id,
                            peer_set *blocked)
{
    peer_set copies = 0;
    for (uint32_t holder = 1; holder <= cluster->slots; holder++) {
        const struct model_peer *peer = &cluster->peer[holder];
        /* a dead peer has lost the entries that were only in its memory */
        if (!peer->process.alive && peer->page.durable_index < id.index) continue;
        if (state_term_at(cluster, holder, id.index) != id.term) continue;

        if (state_is_entry_blocked(peer, id.index)) *blocked |= peer_bit(holder);
        else copies |= peer_bit(holder);
    }
    return copies;
}

/* How far an entry that is not committed has been replicated. */
struct spread {
    peer_set copies, blocked; /* as from find_copies, but `copies` has only voters */
    uint32_t missing;         /* the number of further copies that a quorum needs */
};

static struct spread spread_of(const struct cluster_state *cluster,
                               const struct operation_entry *entry)
{
    struct spread spread = { 0 };
    spread.copies = find_copies(cluster, entry->id, &spread.blocked);
    spread.copies &= state_voters(cluster, entry->leader);
    spread.missing = state_shortfall(cluster, entry->leader, spread.copies);
    return spread;
}

/* Add ": entry 4 is on 2 of 5 peers, but needs 3". */
static void add_spread(struct spans *status, const struct cluster_state *cluster,
                       const struct operation_entry *entry)
{
    struct spread spread = spread_of(cluster, entry);
    spans_add(status, SPAN_WHY, ":");
    spans_add(status, SPAN_LAST, " entry %llu is", U(entry->id.index));
    spans_add(status, SPAN_WHY, " on %s %s",
              quorum_share(cluster, entry->leader, spread.copies).text,
              quorum_noun(cluster, entry->leader));
    if (spread.missing == 0) return;

    spans_add(status, SPAN_WHY | SPAN_LONG, ",");
    spans_add(status, SPAN_LAST, " but");
    spans_add(status, SPAN_WHY | SPAN_LONG, " needs %u",
              peer_count(spread.copies) + spread.missing);
    if (!state_has_timers(cluster)) spans_add(status, SPAN_MORE, "; no retries");
}

/* Return what a quorum that has the entry still waits for, such as " for a disk", or "". */
static const char *find_obstacle(const struct cluster_state *cluster,
                                 const struct operation_entry *entry)
{
    struct spread spread = spread_of(cluster, entry);
    if (!state_has_quorum(cluster, entry->leader, spread.copies | spread.blocked)) return "";
    if (cluster->leader == 0) return " for a leader";

    bool is_sole_voter = peer_count(state_voters(cluster, entry->leader)) == 1;
    bool has_failed_disk = cluster->peer[cluster->leader].page.disk_errno != 0;
    if (spread.missing > 0 || is_sole_voter || has_failed_disk) return " for a disk";

    /* copies alone do not commit an entry of an earlier term [R §5.4.2] */
    const struct status_page *leader = &cluster->peer[cluster->leader].page;
    if (leader->last_term < leader->term) return " for an entry of the new term";

    /* beside "on 5 of 5 peers", missing replies would sound like a contradiction */
    bool is_everywhere = spread.copies == state_voters(cluster, entry->leader);
    return is_everywhere ? " for the commit" : " for replies";
}

/* Return true if an entry that may not be committed yet has taken the index in its leader's log. */
static bool is_overwritten(const struct cluster_state *cluster, const struct operation_entry *entry)
{
    if (entry->leader == PEER_NONE || entry->leader > cluster->slots) return false;

    uint64_t term = state_term_at(cluster, entry->leader, entry->id.index);
    return term > entry->id.term;
}

/* Return true if an entry can never be committed, but its leader is cut off and still shows it. */
static bool is_doomed(const struct cluster_state *cluster, const struct operation_entry *entry)
{
    if (entry->fate != FATE_REPLACED) return false;
    if (state_term_at(cluster, entry->leader, entry->id.index) != entry->id.term) return false;

    return cluster->peer[entry->leader].process.alive;
}

/* ---- the status ---- */

/* Set the state, clear the status, and return the buffer for its first span. */
static struct out *begin_status(struct tracked_write *write, enum write_state state)
{
    write->state = state;
    write->is_lost = false;
    write->doomed_index = 0;
    write->status = (struct spans){ 0 };
    return spans_next(&write->status, (struct span){ 0 });
}

/* Say why the operation has no entry yet. That of a user's node may have one that is unknown. */
static void describe_unstored(struct tracked_write *write, const struct cluster_state *cluster)
{
    struct out *out = begin_status(write, WRITE_WAITING);
    bool is_own_raft = program_has(state_coverage(cluster).program, SERVES_SESSIONS);
    bool bypasses_log = write->request.op == OPERATION_GET && cluster->features.reads != READS_LOG;

    if (!is_own_raft) out_add(out, "waiting for an answer");
    else if (bypasses_log) out_add(out, "waiting until a majority confirms the leader");
    else if (write->peer != 0 && cluster->peer[write->peer].page.role != LEADER)
        out_add(out, "waiting: peer %u is not the leader", write->peer);
    else if (cluster->leader == 0) out_add(out, "waiting for a leader");
    else if (cluster->peer[cluster->leader].process.paused)
        out_add(out, "waiting: leader %u is paused", cluster->leader);
    else out_add(out, "waiting until a peer stores it");
}

static void describe_open(struct tracked_write *write, const struct operation_entry *entry,
                          const struct cluster_state *cluster)
{
    if (is_overwritten(cluster, entry)) {
        out_add(begin_status(write, WRITE_WAITING), "overwritten");
        spans_add(&write->status, SPAN_WHY, ": peer %u has another entry %llu", entry->leader,
                  U(entry->id.index));
        return;
    }

    out_add(begin_status(write, WRITE_WAITING), "waiting%s", find_obstacle(cluster, entry));
    add_spread(&write->status, cluster, entry);
}

static void describe_commit(struct tracked_write *write, const struct client_operation *operation)
{
    struct out *out = begin_status(write, WRITE_DONE);
    enum answer_kind answer = operation_event_decode(&operation->bar.answer).answer;
    if (answer == ANSWER_TRUE || answer == ANSWER_FALSE)
        out_add(out, "%s; ", answer == ANSWER_TRUE ? "true" : "false");
    if (write->has_reply && !reply_is_done(&write->reply))
        spans_add(&write->status, SPAN_MORE,
                  answer == ANSWER_ERROR ? "refused, but " : "no answer in time, but ");

    spans_add(&write->status, SPAN_ALWAYS, "committed");
    spans_add(&write->status, SPAN_WHY, " as entry %llu", U(operation->entry.id.index));
    if (write->has_reply && reply_is_done(&write->reply) && answer == ANSWER_OK)
        spans_add(&write->status, SPAN_MORE, "; answered ok");
}

static void describe_replaced(struct tracked_write *write, const struct operation_entry *entry,
                              const struct cluster_state *cluster)
{
    if (is_doomed(cluster, entry)) {
        out_add(begin_status(write, WRITE_WAITING), "entry %llu will be replaced",
                U(entry->id.index));
        spans_add(&write->status, SPAN_WHY, ": a new leader has committed without it");
        write->doomed_index = entry->id.index;
    } else if (write->peer != 0) { /* no other leader can have it (WR1) */
        out_add(begin_status(write, WRITE_FAILED), "lost");
        spans_add(&write->status, SPAN_WHY, ": a new leader replaced its uncommitted entry %llu",
                  U(entry->id.index));
        write->is_lost = true;
    } else if (write->has_reply) {
        out_add(begin_status(write, WRITE_UNANSWERED), "no answer in time");
        spans_add(&write->status, SPAN_WHY, "; the command may or may not take effect");
    } else {
        out_add(begin_status(write, WRITE_WAITING), "waiting for a retry");
        spans_add(&write->status, SPAN_WHY, ": entry %llu was replaced", U(entry->id.index));
    }
}

/* Say why the client has got no result. If a follower has rejected the operation, name the peer
 * that leads, just as the follower would redirect a client [R §8]. */
static void describe_error(struct tracked_write *write, const struct cluster_state *cluster)
{
    const struct command_reply *reply = &write->reply;
    uint64_t leader = write->peer != 0 ? cluster->peer[write->peer].page.leader : 0;
    if (reply->outcome == COMMAND_NOT_LEADER && leader != 0) {
        out_add(begin_status(write, WRITE_FAILED), "rejected");
        spans_add(&write->status, SPAN_MORE, ": only leaders accept it");
        spans_add(&write->status, SPAN_WHY, "; try \"on %llu\"", U(leader));
        return;
    }

    begin_status(write, WRITE_UNANSWERED);
    spans_either(&write->status, SPAN_WHY, reply->text,
                 reply->reason[0] != '\0' ? reply->reason : reply->text);
}

/* Say what the client has heard, unless the logs show more (WR2). */
static void describe_success(struct tracked_write *write, const struct client_operation *operation,
                             const struct model *model)
{
    struct operation_entry entry = { .fate = FATE_UNKNOWN };
    if (operation != NULL && write->request.op != OPERATION_GET) entry = operation->entry;
    if (entry.fate == FATE_COMMITTED) {
        describe_commit(write, operation);
        return;
    }

    /* the reply can arrive a moment before the events that show the commit */
    bool is_overdue = model->now_ns >= write->replied_ns + SHOW_AFTER_NS;
    bool lacks_quorum = entry.fate == FATE_OPEN && spread_of(&model->cluster, &entry).missing > 0;
    struct out *out = begin_status(write, WRITE_DONE);
    out_add(out, "%s", write->reply.text);

    if (entry.fate == FATE_REPLACED && is_overdue) {
        spans_add(&write->status, SPAN_ALWAYS, ", but its entry");
        spans_add(&write->status, SPAN_WHY, " %llu", U(entry.id.index));
        spans_add(&write->status, SPAN_ALWAYS, " %s replaced",
                  is_doomed(&model->cluster, &entry) ? "will be" : "was");
        write->state = WRITE_FAILED;
        write->is_lost = true;
    } else if (lacks_quorum && is_overdue) {
        spans_add(&write->status, SPAN_ALWAYS, ", but not committed");
        add_spread(&write->status, &model->cluster, &entry);
        write->state = WRITE_WAITING;
    }
}

void writes_describe(struct tracked_write *write, const struct client_operation *operation,
                     const struct model *model)
{
    if (write->has_reply && reply_is_done(&write->reply)) {
        describe_success(write, operation, model);
        return;
    }

    switch (operation != NULL ? operation->entry.fate : FATE_UNKNOWN) {
    case FATE_UNKNOWN:
        if (write->has_reply) describe_error(write, &model->cluster);
        else describe_unstored(write, &model->cluster);
        break;
    case FATE_OPEN: describe_open(write, &operation->entry, &model->cluster); break;
    case FATE_COMMITTED: describe_commit(write, operation); break;
    case FATE_REPLACED: describe_replaced(write, &operation->entry, &model->cluster); break;
    }
}

/* ---- updating the rows ---- */

static bool has_row(const struct writes *writes, uint32_t operation)
{
    for (uint32_t i = 0; i < WRITES; i++)
        if (writes->write[i].operation == operation) return true;
    return false;
}

static bool is_same_request(const struct operation_event *a, const struct operation_event *b)
{
    if (a->op != b->op || a->is_load != b->is_load) return false;
    return memcmp(a->key, b->key, sizeof(a->key)) == 0 &&
           memcmp(a->value, b->value, sizeof(a->value)) == 0 &&
           memcmp(a->expected, b->expected, sizeof(a->expected)) == 0;
}

/* Only the reply has an operation's number. Until it arrives, take the first call of this request
 * since it was sent. */
static uint32_t find_call(const struct writes *writes, const struct tracked_write *write,
                          const struct client_operations *client)
{
    for (uint32_t i = 0; i < client->count; i++) {
        const struct trace_event *call = &client->operation[i].bar.call;
        if (call->extra <= write->previous_operation || has_row(writes, call->extra)) continue;
        if (write->peer != 0 && call->other != write->peer) continue;

        if (is_same_request(&call->operation, &write->request)) return call->extra;
    }
    return 0;
}

/* Update a row's status. Return true if its state has changed. */
static bool update(struct tracked_write *write, const struct model *model)
{
    enum write_state old_state = write->state;
    const struct client_operation *operation =
        client_operations_find(&model->client, write->operation);
    writes_describe(write, operation, model);

    if (operation != NULL && operation == client_model_wrong_answer(model) && !write->is_lost)
        client_model_add_answer(begin_status(write, WRITE_FAILED), model, operation);

    if (write->state != old_state) write->changed_ns = model->now_ns;
    return write->state != old_state;
}

bool writes_update(struct writes *writes, const struct model *model)
{
    bool has_news = false;
    follow_partition(writes, &model->cluster);

    for (uint32_t i = 0; i < WRITES; i++) {
        struct tracked_write *write = &writes->write[(writes->next + i) % WRITES];
        if (write->line[0] == '\0') continue;
        if (write->operation == 0 && !write->has_reply)
            write->operation = find_call(writes, write, &model->client);

        /* a rejection names the leader of its own moment */
        bool is_final = write->has_reply && write->reply.outcome == COMMAND_NOT_LEADER;
        bool has_changed = !is_final && update(write, model);
        uint64_t age_ns = model->now_ns - MIN_OF(write->changed_ns, model->now_ns);
        bool is_slow = write->state == WRITE_WAITING && age_ns >= SHOW_AFTER_NS;
        bool is_surprise = has_changed && write->has_reply && write->state != WRITE_DONE;
        write->visible |= is_slow || is_surprise;
        has_news |= write->visible && has_changed && (is_surprise || write->state >= WRITE_DONE);

        if (write->state != WRITE_WAITING && age_ns >= KEEP_NS)
            *write = (struct tracked_write){ 0 };
    }
    return has_news;
}

/* Return the row that a reply belongs to, or NULL. Replies can arrive in any order. */
static struct tracked_write *find_row(struct writes *writes, const struct command_reply *reply)
{
    struct tracked_write *found = NULL;
    for (uint32_t i = 0; i < WRITES; i++) {
        struct tracked_write *write = &writes->write[(writes->next + i) % WRITES];
        if (write->has_reply || strcmp(write->line, reply->operation) != 0) continue;
        if (write->operation == reply->operation_number) return write;

        /* a row that has another number probably has another reply coming */
        bool is_better = found == NULL || (found->operation != 0 && write->operation == 0);
        if (is_better) found = write;
    }
    return found;
}

bool writes_reply(struct writes *writes, const struct model *model,
                  const struct command_reply *reply)
{
    struct tracked_write *write = find_row(writes, reply);
    if (write == NULL) return false;

    write->has_reply = true;
    write->reply = *reply;
    write->replied_ns = model->now_ns;
    write->operation = reply->operation_number;
    update(write, model);

    write->visible |= reply->outcome == COMMAND_NOT_LEADER && write->state == WRITE_FAILED;
    return write->visible;
}

void writes_spell(const char *line, struct out *out)
{
    struct typed typed;
    const struct command *command = &typed.command;
    bool is_plain_put = parse(line, &typed) && command->verb == VERB_PUT &&
                        (command->groups == 0 || command->group[0].words == 0);
    if (!is_plain_put) {
        out_add(out, "%s", line);
        return;
    }

    out_word(out, command->key);
    out_add(out, "=");
    out_word(out, command->value);
    if (command->groups == 0) return;

    out_add(out, " to peer ");
    out_peers(out, command->group[0].peers);
}

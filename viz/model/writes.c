/* viz/model/writes.c - finds an operation's log entry by comparing commands. */
#include "viz/model/writes.h"

#include "base/raft/preview_text.h"
#include "base/text.h"
#include "replay/model/client.h"
#include "replay/model/entries.h"
#include "replay/model/summary/quorum_text.h"
#include "replay/model/summary/summary.h"

#include <stdio.h>
#include <string.h>

/* show only operations that take longer than this; most replies arrive sooner */
static const uint64_t SHOW_AFTER_NS = 3 * NS_PER_S / 10;
static const uint64_t KEEP_NS = 15 * NS_PER_S; /* how long the outcome of a write is shown */

/* Return true if a visible write is neither committed nor lost yet. Later writes are then shown
 * next to it, so that the user can compare the two sides of a partition. */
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

/* Write an operation as logs show it. They quote special characters differently from plans.
 * With `is_bare`, quote nothing, as a user's node may do. */
static void spell_as_entry(struct out *out, const struct command *command, bool is_bare)
{
    const char *const words[] = { command->key, command->expected, command->value };
    out_add(out, "%s", verb_rows[command->verb].word);
    for (size_t i = 0; i < COUNT(words); i++) {
        if (words[i] == NULL) continue;

        out_add(out, " ");
        if (is_bare) preview_add_bytes(out, (const uint8_t *)words[i], strlen(words[i]), true);
        else preview_add_value(out, (const uint8_t *)words[i], strlen(words[i]), false);
    }
    preview_truncate(out);
}

void writes_add(struct writes *writes, const struct model *model, const char *line, uint32_t peer)
{
    struct tracked_write *write = &writes->write[writes->next];
    if (strlen(line) >= sizeof(write->line) || peer > model->cluster.slots) return;

    struct typed typed;
    if (!parse(line, &typed)) return;

    writes->next = (writes->next + 1) % WRITES;
    /* if the user repeats a write, remove the old row, because the next entry belongs to the new
     * row */
    for (uint32_t i = 0; i < WRITES; i++)
        if (writes->write[i].state == WRITE_UNANSWERED && strcmp(writes->write[i].line, line) == 0)
            writes->write[i] = (struct tracked_write){ 0 };
    bool is_to_side = peer != 0 && follow_partition(writes, &model->cluster);
    if (is_to_side && typed.command.verb != VERB_GET) writes->written |= peer_bit(peer);
    *write = (struct tracked_write){ .peers = peer != 0 ? peer_bit(peer) : peers_up_to(PEER_MAX),
                                     .visible = is_to_side || has_open_write(writes),
                                     .changed_ns = model->now_ns };
    snprintf(write->line, sizeof(write->line), "%s", line);
    spell_as_entry(&(struct out){ write->command, sizeof(write->command), 0 }, &typed.command,
                   false);

    for (uint32_t id = 1; id <= model->cluster.slots; id++)
        write->after[id] = model->cluster.peer[id].page.last_index;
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

/* Search one peer's log for the operation, skipping entries that predate it. */
static bool find_in_log(struct tracked_write *write, const struct model *model, uint32_t peer)
{
    struct typed typed;
    char bare[sizeof(write->command)];
    if (!parse(write->line, &typed)) return false;
    spell_as_entry(&(struct out){ bare, sizeof(bare), 0 }, &typed.command, true);

    uint64_t term, last = model->cluster.peer[peer].page.last_index;
    for (uint64_t i = last; i > write->after[peer] && i + PREVIEW_ENTRIES > last && i > 0; i--) {
        if (state_entry(&model->cluster, peer, i, &term) != ENTRY_PRESENT) return false;
        const char *text = entries_text(model->texts, peer, i, term);
        if (text == NULL || (strcmp(write->command, text) != 0 && strcmp(bare, text) != 0))
            continue;
        write->peer = peer;
        write->index = i;
        write->term = term;
        return true;
    }
    return false;
}

static bool has_entry(const struct cluster_state *cluster, uint32_t peer,
                      const struct tracked_write *write)
{
    uint64_t term;
    return state_entry(cluster, peer, write->index, &term) == ENTRY_PRESENT && term == write->term;
}

/* Return the peers that have a copy. Add those that wait for a faulty disk to *blocked instead. */
static peer_set find_copies(const struct cluster_state *cluster, const struct tracked_write *write,
                            peer_set *blocked)
{
    peer_set copies = 0;
    for (uint32_t id = 1; id <= cluster->slots; id++) {
        const struct model_peer *peer = &cluster->peer[id];
        /* a dead peer has lost the entries that were only in its memory */
        if (!peer->process.alive && peer->page.durable_index < write->index) continue;
        if (!has_entry(cluster, id, write)) continue;
        if (state_is_entry_blocked(peer, write->index)) *blocked |= peer_bit(id);
        else copies |= peer_bit(id);
    }
    return copies;
}

static bool is_committed(const struct cluster_state *cluster, const struct tracked_write *write)
{
    for (uint32_t id = 1; id <= cluster->slots; id++)
        if (cluster->peer[id].page.commit_index >= write->index && has_entry(cluster, id, write))
            return true;
    return false;
}

/* Return true if a committed entry conflicts with the write. It has the same index, or a lower
 * index and a later term, because the terms in a log never decrease. */
static bool has_conflict(const struct model *model, const struct tracked_write *write)
{
    const struct cluster_state *cluster = &model->cluster;
    uint64_t term;
    for (uint32_t id = 1; id <= cluster->slots; id++) {
        uint64_t index = MIN_OF(cluster->peer[id].page.commit_index, write->index);
        if (state_entry(cluster, id, index, &term) != ENTRY_PRESENT) continue;
        if (term == write->term || (term < write->term && index != write->index)) continue;
        return true;
    }
    return false;
}

/* Return true if the peer has deleted the entry (WR2). */
static bool is_deleted(const struct cluster_state *cluster, const struct tracked_write *write)
{
    uint64_t term;
    enum entry_state own = state_entry(cluster, write->peer, write->index, &term);
    return own != ENTRY_UNKNOWN && own != ENTRY_COMPACTED &&
           !has_entry(cluster, write->peer, write);
}

/* Clear the status, and return the buffer for its first span. */
static struct out *begin_status(struct tracked_write *write)
{
    write->status = (struct spans){ 0 };
    return spans_next(&write->status, (struct span){ 0 });
}

static bool is_read(const struct tracked_write *write)
{
    struct typed typed;
    return parse(write->line, &typed) && typed.command.verb == VERB_GET;
}

/* Say why no peer has an entry for the operation yet. */
static void describe_unstored(struct out *out, const struct tracked_write *write,
                              const struct cluster_state *cluster)
{
    uint32_t peer = (uint32_t)__builtin_ctzll(write->peers);
    bool bypasses_log = is_read(write) && cluster->features.reads != READS_LOG;
    if (bypasses_log) out_add(out, "waiting until a majority confirms the leader");
    else if (peer_count(write->peers) == 1 && cluster->peer[peer].page.role != LEADER)
        out_add(out, "waiting: peer %u is not the leader", peer);
    else if (cluster->leader == 0) out_add(out, "waiting for a leader");
    else if (cluster->peer[cluster->leader].process.paused)
        out_add(out, "waiting: leader %u is paused", cluster->leader);
    else out_add(out, "waiting until a peer stores it");
}

/* Say why the operation is not committed yet. */
static void describe_waiting(struct tracked_write *write, const struct model *model)
{
    const struct cluster_state *cluster = &model->cluster;
    struct out *out = begin_status(write);
    struct spans *status = &write->status;
    peer_set voters = state_voters(cluster, write->peer), blocked = 0;
    peer_set copies = find_copies(cluster, write, &blocked) & voters;
    uint32_t missing = state_shortfall(cluster, write->peer, copies);

    bool is_disk_needed = missing > 0 || peer_count(voters) == 1 ||
                          cluster->peer[cluster->leader].page.disk_errno != 0;
    const char *reason = "";
    if (state_has_quorum(cluster, write->peer, copies | blocked))
        reason = cluster->leader == 0 ? " for a leader"
                 : is_disk_needed     ? " for a disk"
                                      : " for replies";
    if (write->index == 0) describe_unstored(out, write, cluster);
    else {
        out_add(out, "waiting%s", reason);
        spans_add(status, SPAN_WHY, ":");
        spans_add(status, SPAN_LAST, " entry %llu is", U(write->index));
        spans_add(status, SPAN_WHY, " on %s %s", quorum_share(cluster, write->peer, copies).text,
                  quorum_noun(cluster, write->peer));
        if (missing > 0) {
            spans_add(status, SPAN_WHY | SPAN_LONG, ",");
            spans_add(status, SPAN_LAST, " but");
            spans_add(status, SPAN_WHY | SPAN_LONG, " needs %u", peer_count(copies) + missing);
        }
        if (missing > 0 && !state_has_timers(cluster)) spans_add(status, SPAN_MORE, "; no retries");
    }
}

static void set_outcome(struct tracked_write *write, enum write_state state, uint64_t now_ns)
{
    write->state = state;
    write->changed_ns = now_ns;
}

/* Find the operation's entry. The client may have sent the operation to several leaders, so prefer
 * an entry that can still be committed. */
static void find_entry(struct tracked_write *write, const struct model *model)
{
    write->index = 0;
    for (uint32_t id = 1; id <= model->cluster.slots; id++)
        if (peer_in(write->peers, id) && find_in_log(write, model, id) &&
            !has_conflict(model, write))
            return;
}

static void describe_commit(struct tracked_write *write)
{
    begin_status(write);
    if (write->answered) spans_add(&write->status, SPAN_MORE, "no answer in time, but ");
    spans_add(&write->status, SPAN_ALWAYS, "committed");
    spans_add(&write->status, SPAN_WHY, " as entry %llu", U(write->index));
}

/* Say that the outcome is unknown. The client has given up and a new leader has replaced the entry,
 * but another leader may also have received the write (WR1). */
static void describe_unknown(struct tracked_write *write, uint64_t now_ns)
{
    if (write->state == WRITE_UNANSWERED) return;
    set_outcome(write, WRITE_UNANSWERED, now_ns);
    out_add(begin_status(write), "no answer in time");
    spans_add(&write->status, SPAN_WHY, "; the command may or may not take effect");
}

static void update(struct tracked_write *write, const struct model *model)
{
    const struct cluster_state *cluster = &model->cluster;
    bool has_one_peer = peer_count(write->peers) == 1;
    uint64_t index = write->index;

    bool conflict = index != 0 && has_conflict(model, write);
    if (index == 0 || (conflict && (!has_one_peer || is_deleted(cluster, write))))
        find_entry(write, model);
    if (write->index != 0) conflict = has_conflict(model, write);

    if (write->index != 0 && is_committed(cluster, write)) {
        set_outcome(write, WRITE_DONE, model->now_ns);
        describe_commit(write);
    } else if (conflict && !has_one_peer && write->answered) {
        describe_unknown(write, model->now_ns);
    } else if (conflict && write->index == 0 && has_one_peer) {
        set_outcome(write, WRITE_FAILED, model->now_ns);
        out_add(begin_status(write), "lost");
        write->is_lost = true;
        spans_add(&write->status, SPAN_WHY, ": a new leader replaced its uncommitted entry %llu",
                  U(index));
    } else {
        if (write->state != WRITE_WAITING) set_outcome(write, WRITE_WAITING, model->now_ns);
        describe_waiting(write, model);
    }
}

/* If the client has given up on a write, and its entry is committed or lost, remember that. */
static void add_fate(struct writes *writes, const struct tracked_write *write,
                     const struct model *model)
{
    bool is_settled = write->is_lost || write->state == WRITE_DONE;
    if (write->operation == 0 || !is_settled) return;

    writes->fate[writes->fates++ % WRITES] =
        (struct known_fate){ write->operation, write->is_lost ? FATE_LOST : FATE_COMMITTED,
                             model->cluster.time_ns };
}

enum write_fate writes_fate(const struct writes *writes, uint32_t operation, uint64_t time_ns)
{
    for (uint32_t i = 0; i < MIN_OF(writes->fates, (uint32_t)WRITES); i++)
        if (writes->fate[i].operation == operation && writes->fate[i].known_ns <= time_ns)
            return writes->fate[i].fate;
    return FATE_UNKNOWN;
}

/* If the operation's answer has turned out to be wrong, stop showing it as a success. */
static void check_answer(struct tracked_write *write, const struct model *model)
{
    const struct client_operation *wrong = client_model_wrong_answer(model);
    if (write->state != WRITE_DONE || wrong == NULL || wrong->bar.call.extra != write->operation)
        return;

    set_outcome(write, WRITE_FAILED, model->now_ns);
    client_model_add_answer(begin_status(write), model, wrong);
}

bool writes_update(struct writes *writes, const struct model *model)
{
    bool has_news = false;
    follow_partition(writes, &model->cluster);
    for (uint32_t i = 0; i < WRITES; i++) {
        struct tracked_write *write = &writes->write[i];
        if (write->line[0] == '\0') continue;

        uint64_t age_ns = model->now_ns - MIN_OF(write->changed_ns, model->now_ns);
        if (write->state == WRITE_WAITING) {
            write->visible = write->visible || age_ns >= SHOW_AFTER_NS;
            update(write, model);
            add_fate(writes, write, model);
            has_news |= write->visible && write->state >= WRITE_DONE;
        } else if (!write->visible || age_ns >= KEEP_NS) *write = (struct tracked_write){ 0 };
        else if (write->state == WRITE_UNANSWERED) {
            find_entry(write, model);
            if (write->index != 0) update(write, model);
            add_fate(writes, write, model);
        }
        check_answer(write, model);
    }
    return has_news;
}

/* If a follower has rejected the write, tell the user which peer leads, just as the follower would
 * redirect a client [R §8]. */
static void suggest_leader(struct tracked_write *write, const struct cluster_state *cluster)
{
    uint32_t peer = (uint32_t)__builtin_ctzll(write->peers);
    uint64_t leader = cluster->peer[peer].page.leader;
    if (peer_count(write->peers) != 1 || leader == 0) return;

    out_add(begin_status(write), "rejected");
    spans_add(&write->status, SPAN_MORE, ": only leaders accept it");
    spans_add(&write->status, SPAN_WHY, "; try \"on %llu\"", U(leader));
    write->state = WRITE_FAILED;
    write->visible = true;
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

bool writes_reply(struct writes *writes, const struct model *model,
                  const struct command_reply *reply)
{
    bool is_done = reply_is_done(reply);
    const char *reason = reply->reason[0] != '\0' ? reply->reason : reply->text;

    for (uint32_t i = 0; i < WRITES; i++) {
        struct tracked_write *write = &writes->write[(writes->next + i) % WRITES];
        if (write->answered || strcmp(write->line, reply->operation) != 0) continue;

        write->answered = true;
        write->operation = reply->operation_number;
        if (!is_done) add_fate(writes, write, model);

        /* The client has given up. The entry may still be committed, or is known to be lost. */
        if (!is_done && (write->index != 0 || write->state == WRITE_FAILED)) return write->visible;

        set_outcome(write, is_done ? WRITE_DONE : WRITE_UNANSWERED, model->now_ns);
        begin_status(write);
        const char *done = is_read(write) ? reply->text : "committed";
        spans_either(&write->status, SPAN_WHY, reply->text, is_done ? done : reason);
        if (reply->outcome == COMMAND_NOT_LEADER) suggest_leader(write, &model->cluster);
        return write->visible;
    }
    return false;
}

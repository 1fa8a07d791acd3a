/* cluster/live/command_logger.c - names a command's peers by number or by name, and appends it. */
#include "cluster/live/command_logger.h"

#include "base/raft/preset.h"
#include "fault/plan/plan.h"
#include "fault/syntax/selector_syntax.h"

#include <stdio.h>
#include <stdlib.h>

/* ---- appending ---- */

static struct out open_end(struct command_log *log)
{
    return (struct out){ log->text, sizeof(log->text), atomic_load(&log->length) };
}

static void publish(struct command_log *log, const struct out *out)
{
    if (out->length < out->size) atomic_store(&log->length, out->length);
    else atomic_store(&log->is_full, 1);
}

static void append_step(struct command_log *log, uint64_t time_ns, struct step step)
{
    if (atomic_load(&log->is_full)) return;

    struct out out = open_end(log);
    out_add(&out, "at %lluns ", U(time_ns));
    if (out.length < out.size)
        out.length += step_print(&step, out.text + out.length, out.size - out.length);
    out_add(&out, "\n");
    publish(log, &out);
}

static void append(struct command_log *log, uint64_t time_ns, const struct command *command)
{
    append_step(log, time_ns, (struct step){ .kind = STEP_COMMAND, .command = command });
}

void command_logger_begin(const struct cluster *cluster, const char *options)
{
    const struct cluster_config *config = &cluster->config;
    struct step logs[PEER_MAX];
    struct plan start = { .peers = cluster->peers,
                          .seed = config->seed,
                          .settings = config->settings,
                          .log_limit = (uint32_t)MIN_OF(config->log_limit, UINT32_MAX),
                          .steps = logs };
    if (start.settings.voters == start.peers) start.settings.voters = 0;

    for (uint32_t id = 1; config->given != NULL && id <= config->settings.voters; id++)
        if (config->given->peer[id].line != 0)
            logs[start.count++] =
                (struct step){ .kind = STEP_LOG, .number = id, .given = &config->given->peer[id] };

    char *text = plan_print(&start);
    CHECK_ALLOCATED(text);

    struct command_log *log = region_command_log(cluster->region);
    struct out out = open_end(log);
    snprintf(log->options, sizeof(log->options), "%s", options != NULL ? options : "");
    out_add(&out, "%s", text);
    publish(log, &out);
    free(text);
}

/* ---- naming peers ---- */

/* Replace the words that depend on roles or on chance. */
static void name_numbers(struct command *command, struct command_moment *moment, peer_set first)
{
    peer_set sets[GROUPS_MAX] = { 0 };
    selector_resolve_groups(command->group, command->groups, &moment->view, &moment->rng, sets);
    sets[0] = first != 0 ? first : sets[0] | command->group[0].peers; /* it may name new peers */

    for (uint32_t i = 0; i < command->groups; i++) {
        struct selector *group = &command->group[i];
        bool is_constant = group->words == SELECT_BIT(ALL) || group->words == SELECT_BIT(REST);
        if (is_constant || sets[i] == 0) continue;

        group->words = 0;
        group->peers = sets[i];
    }
}

static peer_set peers_called(uint32_t word, struct command_moment *moment)
{
    return selector_resolve(&(struct selector){ .words = word & SELECT_ANY_WORD }, &moment->view, 0,
                            &moment->rng);
}

/* If the group has all of `peers`, call them `word`. */
static void replace_peers(struct selector *group, peer_set peers, uint32_t word)
{
    if (peers == 0 || (peers & ~group->peers) != 0) return;

    group->peers &= ~peers;
    group->words |= word & SELECT_ANY_WORD;
}

/* One command, while its numbers are replaced. */
struct naming {
    struct command_logger *logger;
    struct command_log *log;
    struct command_moment *moment;
    bool is_exact; /* false if the words may mean other peers in the next run */
};

/* Return a new name, such as `leader-a`. If there is none, return one that no peer has any more. */
static uint32_t next_name(struct command_logger *logger, const char *stem)
{
    uint32_t index;
    if (peer_names_add_unused(&logger->names, stem, &index)) return index;

    name_set taken = 0;
    for (uint32_t id = 1; id <= PEER_MAX; id++) taken |= logger->name_of[id];
    index = (uint32_t)__builtin_ctzll(~taken);
    if (index == logger->names.count) /* a cluster can have more peers than there are letters */
        snprintf(logger->names.text[logger->names.count++], NAME_SIZE, "%s-%u", stem, index);
    return index;
}

/* Append `name ROLE as NAME`, where `role` is a selector's word. */
static void give_name(struct naming *naming, uint32_t peer, uint32_t role)
{
    struct command_logger *logger = naming->logger;
    uint32_t index = next_name(logger, role == SELECT_BIT(LEADER) ? "leader" : "peer");
    logger->name_of[peer] = name_bit(index);
    logger->unsure &= ~peer_bit(peer);

    append_step(naming->log, naming->moment->time_ns,
                (struct step){ .kind = STEP_NAME,
                               .number = index,
                               .chosen.words = role & SELECT_ANY_WORD,
                               .name_table = &logger->names });
}

static peer_set named_peers(const struct command_logger *logger)
{
    peer_set named = 0;
    for (uint32_t id = 1; id <= PEER_MAX; id++)
        if (logger->name_of[id] != 0) named |= peer_bit(id);
    return named;
}

static void notice_election(struct command_logger *logger, const struct command_moment *moment)
{
    if (moment->view.leader == PEER_NONE || moment->term == logger->term) return;

    logger->term = moment->term;
    logger->is_leader_named = false;
    logger->unsure |= named_peers(logger) & moment->in_term;
}

/* A fault may depose the leader, and then only a name can find that peer again. */
static void name_leader_before_fault(struct naming *naming, const struct command *command)
{
    uint32_t leader = naming->moment->view.leader;
    if (!command_is_fault(command) || naming->logger->is_leader_named) return;

    for (uint32_t i = 0; i < command->groups; i++) {
        peer_set peers = command->group[i].peers;
        if (!peer_in(peers, leader) || peers == peers_up_to(naming->moment->view.slots)) continue;

        give_name(naming, leader, SELECT_BIT(LEADER));
        naming->logger->is_leader_named = true;
        return;
    }
}

/* Name a peer that does not lead. Each role chooses among the peers that have no name yet. */
static void name_other_peer(struct naming *naming, uint32_t peer)
{
    const struct cluster_view *view = &naming->moment->view;
    peer_set unnamed = peers_up_to(view->slots) & ~named_peers(naming->logger);
    if (peer_in(peers_called(SELECT_BIT(FOLLOWERS), naming->moment), peer)) {
        give_name(naming, peer, SELECT_BIT(FOLLOWER));
        return;
    }

    /* after `kill all`, one peer is as good as another */
    naming->is_exact &= (unnamed & view->alive) == 0;
    give_name(naming, peer, SELECT_BIT(RANDOM));
}

static void replace_with_name(struct naming *naming, struct selector *group, uint32_t peer)
{
    struct command_logger *logger = naming->logger;
    if (peer == naming->moment->view.leader && !logger->is_leader_named) {
        replace_peers(group, peer_bit(peer), SELECT_BIT(LEADER));
        return;
    }

    if (logger->name_of[peer] == 0) name_other_peer(naming, peer);
    naming->is_exact &= !peer_in(logger->unsure, peer);
    group->peers &= ~peer_bit(peer);
    selector_add_names(group, &logger->names, logger->name_of[peer]);
}

/* Replace all numbers with words and names. */
static void replace_numbers(struct naming *naming, struct command *command)
{
    peer_set all = peers_up_to(naming->moment->view.slots), earlier = 0;
    bool takes_several = (verb_selector_words(command->verb) & SELECT_BIT(ALL)) != 0;
    name_leader_before_fault(naming, command);

    for (uint32_t i = 0; i < command->groups; i++) {
        struct selector *group = &command->group[i];
        peer_set rest = all & ~earlier;
        earlier |= group->peers;

        if (takes_several)
            replace_peers(group, rest, rest == all ? SELECT_BIT(ALL) : SELECT_BIT(REST));
        for (uint32_t id = 1; id <= PEER_MAX; id++)
            if (peer_in(group->peers, id)) replace_with_name(naming, group, id);
    }
}

struct command_moment command_logger_moment(const struct cluster *cluster)
{
    struct command_moment moment = { .time_ns = cluster_now_ns(cluster), .rng = cluster->rng };
    cluster_get_view(cluster, &moment.view);

    struct status_page page;
    uint32_t leader = moment.view.leader;
    if (leader == PEER_NONE || !cluster_read_status(cluster, leader, &page)) return moment;

    moment.term = page.term;
    for (uint32_t id = 1; id <= moment.view.slots; id++) {
        bool has_page = peer_in(moment.view.alive, id) && cluster_read_status(cluster, id, &page);
        if (has_page && page.term == moment.term) moment.in_term |= peer_bit(id);
    }
    return moment;
}

void command_logger_add(struct command_logger *logger, const struct cluster *cluster,
                        struct command_moment moment, const struct command *command, peer_set peers)
{
    enum verb verb = command->verb;
    if (verb == VERB_RATE || verb == VERB_STEP || verb == VERB_ELECTABLE) return;

    struct command_log *log = region_command_log(cluster->region);
    struct command noted = *command;
    name_numbers(&noted, &moment, peers);

    /* a new member is known only by its number */
    bool keeps_numbers = verb == VERB_ADD || verb == VERB_PROMOTE || verb == VERB_VOTERS;
    bool repeats = program_has(cluster->config.program.kind, OBEYS_SETTINGS) &&
                   preset_repeats_elections(&cluster->config.settings);
    if (!repeats && !keeps_numbers) {
        struct naming naming = { logger, log, &moment, .is_exact = true };
        notice_election(logger, &moment);
        replace_numbers(&naming, &noted);
        if (!naming.is_exact) atomic_store(&log->lacks_roles, 1);
    }
    append(log, moment.time_ns, &noted);
}

void command_logger_add_refusal(const struct cluster *cluster, const struct command *change)
{
    struct step step = { .kind = STEP_COMMAND, .command = change, .outcomes = OUTCOMES_REFUSAL };
    append_step(region_command_log(cluster->region), cluster_now_ns(cluster), step);
}

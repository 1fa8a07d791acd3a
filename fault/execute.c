/* fault/execute.c - finds the peers and links that a command affects, and calls the cluster's
 * driver for each of them. For `pause`, this is change_process() in
 * cluster/live/control/live_execute.c or cluster/sim/sim_backend.c.
 *
 * A switch over verbs or reasons keeps its `default` if the row decides the rest. Listing all
 * cases would hide the few exceptions. A decision that each verb needs is a column of its row,
 * or a case of `execute_command` or `scope_of`. `crash-points on` leaves no event of its own,
 * because it changes nothing until a node reaches a point.
 *
 * To add a verb, such as `clock-jump 3s on 2`, which moves a peer's clock forward:
 * 1. fault/command.h: add a row to `VERB_LIST`. Its flags say that the verb is a `FAULT`, is
 *    executed `ON_PEERS` and `DISTURBS_CLOCK`. The next column says what repairs it, and the row
 *    ends with its help.
 * 2. fault/syntax/command_syntax.c: the row names the syntax of the arguments, such as `peers`.
 *    If none fits, write a pair of functions like `parse_skew` and `print_skew`.
 * 3. fault/execute.c: add a case to `execute_command`. For a new kind of fault on a peer, add a
 *    value to `enum peer_fault`. The compiler then asks for it in the simulated and in the live
 *    cluster.
 * 4. Add a line with the verb to tests/fault/verb_rows_test.c and
 *    tests/fault/fault_command_test.c, and run `make test TESTS="verb_rows fault_command
 *    recorded_numbers help docs"`.
 *
 * If an argument ends the fault, as in `fail-disk off`, it is repaired `BY_OFF`, and needs a
 * line in `turns_fault_off` (fault/command_describe.c). If it cannot work on users' nodes for a
 * reason of its own, add that to fault/node_restrictions.c.
 *
 *
 * If the fault can explain a stall, see check/stall/finding_kind.h. */
#include "fault/execute.h"

#include "fault/command_event.h"
#include "fault/syntax/command_syntax.h"
#include "fault/syntax/selector_syntax.h"

#include <stdio.h>
#include <string.h>

/* ---- events ---- */

static void trace_rate(const struct execute_target *target, enum trace_kind kind, uint32_t peer,
                       uint64_t rate_ppm)
{
    struct trace_event event = { .kind = (uint16_t)kind,
                                 .other = (uint8_t)peer,
                                 .rate_ppm = rate_ppm };
    target->driver->trace(target->state, &event);
}

/* Add the command to the trace, as a user would type it. */
static void trace_injected(const struct execute_target *target, const struct command *command)
{
    struct trace_event event = command_event_encode(TRACE_INJECTED, command, "");
    target->driver->trace(target->state, &event);
}

/* The same for one of the command's peers, which the event then has in `other`. */
static void trace_injected_on(const struct execute_target *target, const struct command *command,
                              uint32_t peer)
{
    struct command injected = *command;
    injected.group[0] = (struct selector){ .peers = peer_bit(peer) };

    struct trace_event event = command_event_encode(TRACE_INJECTED, &injected, "");
    event.other = (uint8_t)peer;
    target->driver->trace(target->state, &event);
}

/* Return true if only an INJECTED event can show that the command has disturbed the cluster. */
static bool needs_injected_event(const struct command *command)
{
    if (command->crash_point != CRASH_NOWHERE) return true; /* KILLED comes later, or never */
    return verb_has(command->verb, DISTURBS_ANY) && !verb_has(command->verb, HAS_OWN_EVENT);
}

/* Trace a command on `peers`, unless the cluster does that. `is_partial` says that the command will
 * stop at a dead peer, so the event must name only the peers before that one. */
static void trace_peer_fault(const struct execute_target *target, const struct command *command,
                             peer_set peers, bool is_partial)
{
    if (peers == 0) return;

    if (command->verb == VERB_SLOW_DISK) {
        struct trace_event slowed = { .kind = TRACE_SLOW_DISK,
                                      .extra = command->work,
                                      .duration_ns = command->time_ns,
                                      .disks = peers };
        target->driver->trace(target->state, &slowed);
    }
    if (!needs_injected_event(command)) return;

    /* the verdict on a broken lease names the peer whose clock was disturbed */
    if (verb_has(command->verb, DISTURBS_CLOCK)) {
        for (uint32_t peer = 1; peer <= PEER_MAX; peer++)
            if (peer_in(peers, peer)) trace_injected_on(target, command, peer);
        return;
    }

    /* permanent damage may show much later, when a word such as `leader` means another peer */
    bool is_permanent = verb_rows[command->verb].repaired == REPAIRED_BY_NOTHING;
    struct command injected = *command;
    if (is_partial || is_permanent) injected.group[0] = (struct selector){ .peers = peers };
    trace_injected(target, &injected);
}

/* ---- one peer ---- */

/* A command at one of its peers. */
struct on_peer {
    const struct execute_target *target;
    const struct command *command;
    uint32_t peer;
    bool is_unchanged; /* a result: the peer was already as the command wants it */
};
typedef err_t peer_action(struct on_peer *on);

static err_t change_process(const struct on_peer *on, enum process_change change)
{
    return on->target->driver->change_process(on->target->state, change, on->peer);
}

/* Return false if the peer already had this value. */
static bool set_fault(const struct on_peer *on, enum peer_fault fault, uint64_t value)
{
    return on->target->driver->set_fault(on->target->state, fault, on->peer, value);
}

static err_t damage_disk(const struct on_peer *on, enum disk_damage damage)
{
    return on->target->driver->damage_disk(on->target->state, damage, on->peer);
}

static err_t send_request(const struct on_peer *on, enum message_kind kind, const char *value)
{
    return on->target->driver->send(on->target->state, kind, on->peer, value);
}

static err_t kill_peer(struct on_peer *on)
{
    if (on->command->crash_point == CRASH_NOWHERE) return change_process(on, PROCESS_KILL);

    on->is_unchanged = !set_fault(on, FAULT_CRASH_POINT, on->command->crash_point);
    return ERR_OK;
}

static err_t cut_power(struct on_peer *on)
{
    bool leaves_zeros = on->command->leaves_zeros;
    return change_process(on, leaves_zeros ? PROCESS_POWER_CUT_WITH_ZEROS : PROCESS_POWER_CUT);
}

static err_t restart_peer(struct on_peer *on)
{
    return change_process(on, PROCESS_RESTART);
}

static err_t pause_peer(struct on_peer *on)
{
    return change_process(on, PROCESS_PAUSE);
}

static err_t resume_peer(struct on_peer *on)
{
    return change_process(on, PROCESS_RESUME);
}

static err_t force_timeout(struct on_peer *on)
{
    return send_request(on, MESSAGE_TIMEOUT_NOW, "");
}

static err_t force_heartbeat(struct on_peer *on)
{
    return send_request(on, MESSAGE_HEARTBEAT_NOW, "");
}

static err_t take_snapshot(struct on_peer *on)
{
    return send_request(on, MESSAGE_TAKE_SNAPSHOT_REQUEST, "");
}

static err_t propose(struct on_peer *on)
{
    if (strlen(on->command->value) > ENTRY_BYTES_MAX)
        return err_set(ERR_INPUT, "the entry is larger than 1 MiB");
    return send_request(on, MESSAGE_START_REQUEST, on->command->value);
}

static err_t slow_disk(struct on_peer *on)
{
    bool has_changed = set_fault(on, FAULT_SLOW_DISK, on->command->time_ns);
    has_changed |= set_fault(on, FAULT_SLOW_WORK, on->command->work);
    on->is_unchanged = !has_changed;
    return ERR_OK;
}

static err_t fail_disk(struct on_peer *on)
{
    bool has_changed = set_fault(on, FAULT_FAIL_DISK, on->command->disk_errno);
    has_changed |= set_fault(on, FAULT_SPARED_WRITES, on->command->spared_writes);
    on->is_unchanged = !has_changed;
    return ERR_OK;
}

static err_t corrupt_disk(struct on_peer *on)
{
    err_t err = damage_disk(on, on->command->in_snapshot ? DAMAGE_SNAPSHOT : DAMAGE_LOG);
    if (err != ERR_EMPTY) return err;
    return err_set(ERR_DOWN, "peer %u has no snapshot; take one with: snapshot %u", on->peer,
                   on->peer);
}

static err_t wipe_disk(struct on_peer *on)
{
    struct cluster_view view;
    on->target->driver->view(on->target->state, &view);

    err_t err = ERR_OK;
    if (peer_in(view.alive, on->peer)) err = change_process(on, PROCESS_KILL);
    if (err == ERR_OK) err = damage_disk(on, DAMAGE_WIPE);
    if (err != ERR_OK) return err;

    /* the event names its peer, so that a recording can forget what the disk has held */
    trace_injected_on(on->target, on->command, on->peer);
    return ERR_OK;
}

static err_t set_file_crash_points(struct on_peer *on)
{
    const struct cluster_driver *driver = on->target->driver;
    on->is_unchanged = driver->set_file_crash_points == NULL ||
                       !driver->set_file_crash_points(on->target->state, on->command, on->peer);
    return ERR_OK;
}

static err_t skew_clock(struct on_peer *on)
{
    trace_rate(on->target, TRACE_SKEWED, on->peer, on->command->rate_ppm);
    on->is_unchanged = !set_fault(on, FAULT_CLOCK_RATE, on->command->rate_ppm);
    return ERR_OK;
}

/* ---- peers ---- */

/* Return the peers that a selector such as `all` does not skip, because the verb can act on them.
 * For example, "restart all" only restarts dead peers. */
static peer_set affected_peers(enum verb verb, const struct cluster_view *view)
{
    peer_set all = peers_up_to(view->slots);
    if (verb == VERB_RESTART) return all & ~view->alive;
    if (verb == VERB_PAUSE) return cluster_view_active(view);
    if (verb == VERB_RESUME) return view->paused;

    /* for example, a dead peer can still lose unsynced writes in a power cut */
    return verb_has(verb, NEEDS_LIVE_PEER) ? view->alive & ~view->exiting : all;
}

/* Return those among which a word such as `random` chooses. */
static peer_set preferred_peers(const struct command *command, const struct cluster_view *view)
{
    enum verb verb = command->verb;
    peer_set active = cluster_view_active(view);
    if (verb == VERB_TIMEOUT_NOW) return active & ~view->leaders;

    bool needs_leader = verb == VERB_HEARTBEAT || verb == VERB_PROPOSE;
    if (needs_leader && (active & view->leaders) != 0) return active & view->leaders;

    bool needs_turn = needs_leader || verb == VERB_SNAPSHOT || command_kills_later(command);
    bool awaits_writes = verb_disturbs_writes(verb) && command_is_fault(command);
    return needs_turn || awaits_writes ? active : affected_peers(verb, view);
}

/* Return the peers that a command acts on. If it needs live peers but names a dead one, return only
 * the peers before that one, and set `*dead` to it. */
static peer_set choose_peers(const struct execute_target *target, const struct command *command,
                             const struct cluster_view *view, peer_set preferred, uint32_t *dead)
{
    const struct selector *group = &command->group[0];
    peer_set demanded = command->may_miss ? 0 : group->peers, chosen = 0;
    peer_set selected = selector_resolve_among(group, view, 0, preferred, target->rng);
    selected &= demanded | affected_peers(command->verb, view);

    for (uint32_t peer = 1; peer <= view->slots && *dead == PEER_NONE; peer++) {
        if (!peer_in(selected, peer)) continue;
        if (!peer_in(view->alive, peer) && verb_has(command->verb, NEEDS_LIVE_PEER)) *dead = peer;
        else chosen |= peer_bit(peer);
    }
    return chosen;
}

static err_t act_on_peers(const struct execute_target *target, const struct command *command,
                          const struct cluster_view *view, peer_set preferred,
                          struct command_effect *effect, peer_action *action)
{
    uint32_t dead = PEER_NONE;
    peer_set peers = choose_peers(target, command, view, preferred, &dead);

    /* trace first, because a peer may report the effect at once */
    trace_peer_fault(target, command, peers, dead != PEER_NONE);
    for (uint32_t peer = 1; peer <= view->slots; peer++) {
        if (!peer_in(peers, peer)) continue;

        struct on_peer on = { target, command, peer, .is_unchanged = false };
        err_t err = action(&on);
        if (err != ERR_OK) return err;
        effect->peers |= peer_bit(peer);
        effect->leaders |= peer_bit(peer) & view->leaders;
        if (on.is_unchanged) effect->unchanged |= peer_bit(peer);
    }

    if (dead == PEER_NONE) return ERR_OK;
    return err_set(ERR_DOWN, "peer %u is %sdead", dead,
                   command->verb == VERB_KILL ? "already " : "");
}

static bool depends_on_chance(const struct command *command)
{
    for (uint32_t i = 0; i < MIN_OF(command->groups, GROUPS_MAX); i++)
        if (command->group[i].words & SELECT_BY_CHANCE) return true;
    return false;
}

static err_t execute_on_peers(const struct execute_target *target, const struct command *command,
                              struct command_effect *effect, peer_action *action)
{
    CHECK(verb_has(command->verb, ON_PEERS));

    struct cluster_view view;
    target->driver->view(target->state, &view);
    peer_set preferred = preferred_peers(command, &view);

    /* only the driver knows whether a peer already has a fault; then choose another peer */
    for (;;) {
        err_t err = act_on_peers(target, command, &view, preferred, effect, action);
        bool was_in_vain = effect->unchanged == effect->peers && (effect->peers & preferred) != 0;
        preferred &= ~effect->peers;
        if (err != ERR_OK || !was_in_vain || preferred == 0 || !depends_on_chance(command))
            return err;

        *effect = (struct command_effect){ 0 };
    }
}

/* ---- links and messages ---- */

/* Resolve the command's selectors, such as `leader`, to peer numbers. If that involves a choice,
 * write the result to `chosen`: "3 > 1", "1 3 | 2 4 5". */
static void resolve_words(struct command *command, const struct cluster_view *view, struct rng *rng,
                          struct out *chosen)
{
    peer_set sets[GROUPS_MAX];
    bool has_choice = false, is_any_empty = false;
    uint32_t groups = MIN_OF(command->groups, GROUPS_MAX);
    selector_resolve_groups(command->group, groups, view, rng, sets);
    /* a peer has no link to itself, so "all > 5" is shown as "1 2 3 4 > 5" */
    for (uint32_t i = 0; i < 2 && groups == 2 && command->verb != VERB_PARTITION; i++)
        if (peer_count(sets[i]) > 1 && peer_count(sets[1 - i]) == 1 &&
            !command->group[1 - i].has_clients)
            sets[i] &= ~sets[1 - i];
    for (uint32_t i = 0; i < groups; i++) {
        struct selector *group = &command->group[i];
        has_choice |= (group->words & ~(SELECT_BIT(ALL) | SELECT_BIT(REST))) != 0;
        bool heals_all =
            command->verb == VERB_HEAL && groups == 1 && (group->words & SELECT_BIT(ALL));
        *group =
            (struct selector){ .peers = sets[i], .has_clients = group->has_clients || heals_all };
        is_any_empty |= group->peers == 0 && !group->has_clients;
    }
    for (uint32_t i = 0; has_choice && !is_any_empty && i < groups; i++) {
        if (i > 0) out_add(chosen, command->verb == VERB_PARTITION ? " | " : " > ");
        else if (groups == 1) out_add(chosen, peer_count(sets[0]) == 1 ? "peer " : "peers ");
        selector_print(chosen, &command->group[i]);
    }
}

/* Trace a command on links as it was typed, followed by the chosen peers. If an event has no room
 * for both, trace the command with peer numbers. */
static void trace_links(const struct execute_target *target, const struct command *command,
                        const struct command *resolved, const char *chosen)
{
    peer_set peers = resolved->group[0].peers;
    bool is_one_chosen = chosen[0] != '\0' && command->groups == 1 && peer_count(peers) == 1;
    char remark[80] = "", text[TRACE_COMMAND_MAX];
    if (chosen[0] != '\0' && !is_one_chosen) snprintf(remark, sizeof(remark), " (%s)", chosen);

    bool fits = remark[0] == '\0' ||
                command_print(command, text, sizeof(text)) + strlen(remark) <= TRACE_COMMAND_MAX;
    struct trace_event event = fits ? command_event_encode(TRACE_LINKS_CHANGED, command, remark)
                                    : command_event_encode(TRACE_LINKS_CHANGED, resolved, "");
    if (is_one_chosen) event.other = (uint8_t)__builtin_ctzll(peers);
    target->driver->trace(target->state, &event);
}

/* Return the first peer whose links have all changed in both directions, or 0. */
static uint32_t find_hub(const struct link_table *before, const struct link_table *after,
                         uint32_t peers)
{
    const size_t size = sizeof(struct link_rule);
    for (uint32_t id = 1; id <= peers; id++) {
        uint32_t changed = 0;
        for (uint32_t other = 1; other <= peers; other++)
            changed += memcmp(&before->rule[id][other], &after->rule[id][other], size) != 0 &&
                       memcmp(&before->rule[other][id], &after->rule[other][id], size) != 0;
        if (changed == peers - 1) return id;
    }
    return 0;
}

/* A partition cuts no link of a peer that it does not name, which surprises many users. */
static peer_set find_bridges(const struct command *partition, const struct link_table *links,
                             const struct cluster_view *view)
{
    peer_set named = 0;
    for (uint32_t i = 0; i < MIN_OF(partition->groups, GROUPS_MAX); i++)
        named |= partition->group[i].peers;

    peer_set bridges = view->alive & ~named;
    for (uint32_t id = 1; id <= view->slots; id++)
        for (uint32_t other = 1; other <= view->slots; other++)
            if (peer_in(named, other) && (links->rule[id][other].cut || links->rule[other][id].cut))
                bridges &= ~peer_bit(id);
    return bridges;
}

/* Resolve the command into `resolved`, and change the table. If the chosen links already are as the
 * command wants them, as in a second `isolate random`, choose again. */
static err_t change_links(const struct execute_target *target, const struct command *command,
                          const struct cluster_view *view, struct command *resolved,
                          struct command_effect *effect)
{
    enum { CHOICES_MAX = 100 };
    peer_set isolated = target->links->isolated;

    for (uint32_t left = depends_on_chance(command) ? CHOICES_MAX : 1;
         left > 0 && effect->changed == 0; left--) {
        *resolved = *command;
        target->links->isolated = isolated;
        effect->choice_rng = *target->rng;
        effect->chosen[0] = '\0';

        resolve_words(resolved, view, target->rng,
                      &(struct out){ effect->chosen, sizeof(effect->chosen), 0 });
        if (command_check_room(resolved, view->slots, target->links) != ERR_OK) return ERR_INPUT;
        effect->changed = command_apply_links(resolved, view, target->rng, target->links);
    }
    return ERR_OK;
}

static err_t execute_on_links(const struct execute_target *target, const struct command *command,
                              struct command_effect *effect)
{
    static struct link_table before; /* static, because it is too large for the stack */
    struct command resolved = *command;
    struct cluster_view view;
    target->driver->view(target->state, &view);
    for (uint32_t from = LINK_CLIENTS; from <= view.slots; from++)
        memcpy(before.rule[from], target->links->rule[from],
               (view.slots + 1) * sizeof(struct link_rule));

    before.isolated = target->links->isolated;
    if (change_links(target, command, &view, &resolved, effect) != ERR_OK) return ERR_INPUT;

    effect->is_any_end = resolved.groups == 1;
    effect->senders = resolved.group[0].peers;
    effect->receivers = resolved.group[effect->is_any_end ? 0 : 1].peers;
    if (command->verb == VERB_PARTITION)
        effect->bridges = find_bridges(&resolved, target->links, &view);
    if (view.slots > 2 && effect->changed == 2 * (view.slots - 1))
        effect->hub = find_hub(&before, target->links, view.slots);
    for (uint32_t from = LINK_CLIENTS; from <= view.slots; from++)
        for (uint32_t to = LINK_CLIENTS; to <= view.slots; to++) {
            const struct link_rule *rule = &target->links->rule[from][to];
            effect->cut += rule->cut != 0;
            if (memcmp(rule, &before.rule[from][to], sizeof(*rule)) != 0)
                effect->changed_links[from] |= peer_bit(to);
        }
    effect->isolates = (target->links->isolated & ~before.isolated) != 0;
    link_table_events(&before, target->links, view.slots, target->driver->trace, target->state);
    trace_links(target, command, &resolved, effect->chosen);
    target->driver->publish_links(target->state); /* last, so that effects follow their cause */
    return ERR_OK;
}

static err_t execute_on_message(const struct execute_target *target, const struct command *command,
                                struct command_effect *effect)
{
    err_t err = execute_on_messages(target, command, effect);
    if (err == ERR_OK && command_is_fault(command)) trace_injected(target, command);
    return err;
}

/* ---- changes ---- */

err_t execute_prepare_change(const struct execute_target *target, const struct command *command,
                             struct change_order *order)
{
    struct cluster_view view;
    target->driver->view(target->state, &view);

    uint32_t count;
    err_t err = command_count_new_peers(command, view.slots, &count);
    if (err == ERR_OK && count > 0) err = target->driver->add_peers(target->state, count);
    if (err != ERR_OK) return err;

    target->driver->view(target->state, &view);
    err = change_order_prepare(command, &view, target->links, target->rng, order);
    /* a user's node does not report when it accepts a request */
    if (err == ERR_OK && !program_has(view.program, SHOWS_ALL_STATE))
        trace_injected(target, command);
    return err;
}

/* Send a change without waiting. If there is no peer to ask, the command has no effect. */
static err_t execute_change(const struct execute_target *target, const struct command *command,
                            struct command_effect *effect)
{
    struct change_order order;
    err_t err = execute_prepare_change(target, command, &order);
    if (err != ERR_OK) return err == ERR_FULL || err == ERR_DOWN ? ERR_OK : err;

    *effect =
        (struct command_effect){ .peers = order.request.peers, .to = order.peer, .changed = 1 };
    return target->driver->send_change(target->state, order.peer, &order.request);
}

/* ---- the whole cluster ---- */

static struct prospects judge_candidacies(const struct execute_target *target)
{
    struct cluster_view view;
    struct candidacy candidacies[PEER_MAX + 1];
    peer_set running = 0;

    target->driver->view(target->state, &view);
    for (uint32_t id = 1; id <= view.slots; id++)
        if (target->driver->get_candidacy(target->state, id, &candidacies[id]))
            running |= peer_bit(id);

    struct prospects prospects = electable_judge(candidacies, view.slots, running);
    prospects.paused = view.paused & running;
    return prospects;
}

static err_t set_rate(const struct execute_target *target, uint64_t rate_ppm,
                      struct command_effect *effect)
{
    effect->changed = target->driver->set_rate(target->state, rate_ppm);
    trace_rate(target, TRACE_CLOCK_RATE, PEER_NONE, rate_ppm);
    return ERR_OK;
}

static err_t step_clock(const struct execute_target *target, uint64_t time_ns,
                        struct command_effect *effect)
{
    if (target->driver->step(target->state, time_ns, &effect->moved_ns)) return ERR_OK;
    return err_set(ERR_INPUT, "nothing to step to: no timer is running and no message is held");
}

static err_t set_load(const struct execute_target *target, const struct command *command,
                      struct command_effect *effect)
{
    bool has_changed = false;
    err_t err = target->driver->load(target->state, command, &has_changed);
    effect->changed = has_changed;
    return err;
}

/* ---- all verbs ---- */

/* A fault goes through execute_on_peers, execute_on_links or execute_on_message, which trace it. */
err_t execute_command(const struct execute_target *target, const struct command *command,
                      struct command_effect *effect)
{
    *effect = (struct command_effect){ 0 };
    switch (command->verb) {
    case VERB_KILL: return execute_on_peers(target, command, effect, kill_peer);
    case VERB_POWER_CUT: return execute_on_peers(target, command, effect, cut_power);
    case VERB_RESTART: return execute_on_peers(target, command, effect, restart_peer);
    case VERB_PAUSE: return execute_on_peers(target, command, effect, pause_peer);
    case VERB_RESUME: return execute_on_peers(target, command, effect, resume_peer);
    case VERB_TIMEOUT_NOW: return execute_on_peers(target, command, effect, force_timeout);
    case VERB_HEARTBEAT: return execute_on_peers(target, command, effect, force_heartbeat);
    case VERB_SNAPSHOT: return execute_on_peers(target, command, effect, take_snapshot);
    case VERB_PROPOSE: return execute_on_peers(target, command, effect, propose);
    case VERB_SLOW_DISK: return execute_on_peers(target, command, effect, slow_disk);
    case VERB_FAIL_DISK: return execute_on_peers(target, command, effect, fail_disk);
    case VERB_CORRUPT_DISK: return execute_on_peers(target, command, effect, corrupt_disk);
    case VERB_WIPE_DISK: return execute_on_peers(target, command, effect, wipe_disk);
    case VERB_CRASH_POINTS: return execute_on_peers(target, command, effect, set_file_crash_points);
    case VERB_SKEW: return execute_on_peers(target, command, effect, skew_clock);

    case VERB_CUT:
    case VERB_ISOLATE:
    case VERB_PARTITION:
    case VERB_HEAL:
    case VERB_DELAY:
    case VERB_REORDER:
    case VERB_BANDWIDTH:
    case VERB_UNRELIABLE: return execute_on_links(target, command, effect);
    case VERB_DROP:
    case VERB_DUP:
    case VERB_CORRUPT:
        if (command_targets_message(command)) return execute_on_message(target, command, effect);
        return execute_on_links(target, command, effect);
    case VERB_DELIVER:
    case VERB_RESCUE:
    case VERB_KEEP: return execute_on_message(target, command, effect);

    case VERB_ADD:
    case VERB_PROMOTE:
    case VERB_DEMOTE:
    case VERB_REMOVE:
    case VERB_VOTERS:
    case VERB_TRANSFER: return execute_change(target, command, effect);

    case VERB_RATE: return set_rate(target, command->rate_ppm, effect);
    case VERB_STEP: return step_clock(target, command->time_ns, effect);
    case VERB_LOAD: return set_load(target, command, effect);
    case VERB_HOLD: return execute_hold(target, command, effect);
    case VERB_ELECTABLE: effect->prospects = judge_candidacies(target); return ERR_OK;

    case VERB_PUT: /* a client runs the operations */
    case VERB_GET:
    case VERB_DEL:
    case VERB_APPEND:
    case VERB_CAS:
    case VERB_COUNT: break;
    }
    check_failed(__FILE__, __LINE__, "the verb is one that a driver executes");
}

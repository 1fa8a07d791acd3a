/* ctl/playground/moment.c - writes the peers' variables and the client's operations as JSON. */
#include "ctl/playground/moment.h"

#include "base/json_text.h"
#include "base/words/operation_text.h"
#include "replay/model/client.h"
#include "viz/export/caption.h"
#include "viz/export/web/web_state.h"
#include "viz/model/peer_card.h"
#include "viz/model/tie.h"
#include "viz/view/lesson_strip.h"
#include "viz/view/sides.h"

enum { OPERATIONS_SHOWN = 8, TEXT_BYTES = 512 };

/* Return the variables that a peer has, with the names of [R Fig.2]. */
static json_t *variables_json(const struct model_peer *peer)
{
    json_t *list = json_array();
    for (enum peer_variable i = 0; i < VARIABLE_COUNT; i++) {
        struct variable_text variable = peer_card_variable(peer, i);
        if (variable.is_volatile && !peer->process.alive) continue;

        json_array_append_new(
            list, json_pack("{s:s,s:s}", "name", variable.name, "value", variable.value));
    }
    return list;
}

/* Return a leader's indexes for each of its followers. Other peers have none. */
static json_t *followers_json(const struct cluster_state *cluster, uint32_t id)
{
    peer_set followers = peer_card_followers(cluster, id);
    json_t *list = json_array();

    for (uint32_t other = 1; other <= cluster->slots; other++) {
        if (!peer_in(followers, other)) continue;

        struct variable_text next = peer_card_next_index(&cluster->peer[id], other);
        struct variable_text match = peer_card_match_index(&cluster->peer[id], other);
        json_array_append_new(list, json_pack("{s:i,s:s,s:s}", "peer", (int)other, "nextIndex",
                                              next.value, "matchIndex", match.value));
    }
    return list;
}

/* Return the color of a peer's term, or null. As in the dashboard, only a term that gets a leader
 * has a color, and a dead peer has none. */
static json_t *term_color_json(const struct cluster_state *cluster, uint32_t id)
{
    const struct model_peer *peer = &cluster->peer[id];
    if (!peer->process.alive || !led_terms_has(&cluster->led_terms, peer->page.term))
        return json_null();
    return json_integer(led_terms_color(&cluster->led_terms, peer->page.term));
}

static void add_to_peer(json_t *peer, const struct cluster_state *cluster, uint32_t id)
{
    json_object_set_new(peer, "variables", variables_json(&cluster->peer[id]));
    json_object_set_new(peer, "followers", followers_json(cluster, id));
    json_object_set_new(peer, "receiver", json_integer(side_receiver(cluster, id)));
    json_object_set_new(peer, "canTimeOut", json_boolean(peer_card_can_time_out(cluster, id)));

    uint32_t left_ppm; /* an export has a timer in coarse steps */
    if (peer_card_timer(cluster, id, &left_ppm))
        json_object_set_new(peer, "timer",
                            json_real((double)left_ppm / PPM * (double)WEB_TIMER_STEPS));
    if (cluster->leader == 0 || cluster->leader == id) return;

    const struct follower_progress *progress = &cluster->peer[cluster->leader].page.followers[id];
    json_object_set_new(peer, "nextIndex", json_integer((json_int_t)progress->next_index));
    json_object_set_new(peer, "matchIndex", json_integer((json_int_t)progress->match_index));
}

/* Return the peers that would compete in the next term if all timers expired now. */
static peer_set find_rivals(const struct cluster_state *cluster)
{
    peer_set voters = state_voters(cluster, PEER_NONE), rivals = 0;
    uint64_t newest_term = 0;

    for (uint32_t id = 1; id <= cluster->slots; id++) {
        if (!peer_in(voters, id) || !peer_card_can_time_out(cluster, id)) continue;

        uint64_t term = cluster->peer[id].page.term;
        if (term > newest_term) rivals = 0;
        if (term >= newest_term) rivals |= peer_bit(id);
        newest_term = MAX_OF(newest_term, term);
    }
    return rivals;
}

/* Return why the vote might not be split if `rivals` time out together, or NULL. Each rival votes
 * for itself, so only the other peers, such as the leader, could still decide the election. */
static const char *find_split_obstacle(const struct cluster_state *cluster, peer_set rivals)
{
    if (!tie_is_supported(cluster)) return "it needs a cluster without pre-vote and check-quorum";
    if (peer_count(rivals) < 2) return "it needs two running followers in the same term";

    peer_set undecided = state_alive(cluster) & ~rivals;
    for (uint32_t id = 1; id <= cluster->slots; id++) {
        peer_set votes = peer_bit(id) | (undecided & state_linked(cluster, id));
        if (peer_in(rivals, id) && state_has_quorum(cluster, id, votes))
            return "the peers that cannot compete would decide it; kill the leader, or use more "
                   "peers";
    }
    return NULL;
}

/* Return the `command` that splits the vote now, or the `obstacle` to that. */
static json_t *split_vote_json(const struct cluster_state *cluster)
{
    peer_set rivals = find_rivals(cluster);
    const char *obstacle = find_split_obstacle(cluster, rivals);
    if (obstacle != NULL) return json_pack("{s:s}", "obstacle", obstacle);

    char command[TEXT_BYTES];
    struct out out = { command, sizeof(command), 0 };
    out_add(&out, "timeout ");
    out_peers(&out, rivals);
    return json_pack("{s:s}", "command", command);
}

/* The model assumes that a client waits for its usual time. But it gives up earlier if it learns
 * that no answer can come, as when the peer has restarted. Only the simulation knows that. */
static void add_answer(struct out *out, const struct model *model,
                       const struct simulation *simulation,
                       const struct client_operation *operation)
{
    bool has_given_up = false;
    for (size_t i = 0; i < simulation->write_count; i++)
        if (simulation->writes[i].number == operation->bar.call.extra)
            has_given_up = simulation->writes[i].gave_up_ns <= model->cluster.time_ns;

    if (has_given_up) operation_bar_add_answer(out, &operation->bar);
    else client_model_add_answer(out, model, operation);
}

/* Return the latest operations with their answers. Those of a load appear only if they conflict. */
static json_t *operations_json(const struct model *model, const struct simulation *simulation)
{
    const struct client_operation *latest[OPERATIONS_SHOWN];
    uint32_t count = client_model_latest(model, latest, OPERATIONS_SHOWN);
    json_t *list = json_array();

    for (uint32_t i = 0; i < count; i++) {
        const struct trace_event *call = &latest[i]->bar.call;
        bool conflicts = client_model_verdict(model, latest[i]) != CLIENT_UNSUSPECTED;
        if (operation_event_decode(call).is_load && !conflicts) continue;

        char name[TEXT_BYTES], answer[TEXT_BYTES];
        struct out out = { name, sizeof(name), 0 };
        operation_event_describe(&out, call);
        if (call->other != 0) out_add(&out, " at peer %u", call->other);
        add_answer(&(struct out){ answer, sizeof(answer), 0 }, model, simulation, latest[i]);
        json_array_append_new(list,
                              json_pack("{s:i,s:I,s:o,s:o,s:b}", "number", (int)call->extra,
                                        "calledAt", (json_int_t)call->time_ns, "name",
                                        json_any_text(name), "answer", json_any_text(answer),
                                        "isWrong", latest[i] == client_model_wrong_answer(model)));
    }
    return list;
}

json_t *moment_json(const struct model *model, const struct view *view,
                    const struct simulation *simulation, uint64_t named_index)
{
    const struct cluster_state *cluster = &model->cluster;
    json_t *state = web_state_json(model, view, named_index);

    /* the sliders stand for the faults that all links have */
    uint64_t loss_ppm = cluster->link[1][2].rule.loss_ppm,
             delay_ns = cluster->link[1][2].rule.delay_min_ns;
    for (uint32_t id = 1; id <= cluster->slots; id++) {
        json_t *peer = json_array_get(json_object_get(state, "peers"), id - 1);
        add_to_peer(peer, cluster, id);
        if (!strip_is_active(view))
            json_object_set_new(peer, "termColor", term_color_json(cluster, id));

        for (uint32_t to = 1; to <= cluster->slots; to++) {
            if (to == id) continue;
            loss_ppm = MIN_OF(loss_ppm, cluster->link[id][to].rule.loss_ppm);
            delay_ns = MIN_OF(delay_ns, cluster->link[id][to].rule.delay_min_ns);
        }
    }
    json_object_update_new(
        state, json_pack("{s:i,s:I,s:i}", "lossPercent", (int)(loss_ppm / (PPM / 100)), "delayMs",
                         (json_int_t)(delay_ns / NS_PER_MS), "leader", (int)cluster->leader));

    char partition[TEXT_BYTES];
    side_choose_minority(&(struct out){ partition, sizeof(partition), 0 }, cluster,
                         MAX_OF(cluster->leader, 1));
    json_object_set_new(state, "partition", json_string(partition));
    json_object_set_new(state, "splitVote", split_vote_json(cluster));

    char caption[TEXT_BYTES] = "";
    const struct space_time_row *row = space_time_row_at(&model->space_time, 0);
    if (row != NULL) caption_of_row(row, cluster, caption, sizeof(caption));
    return json_pack("{s:o,s:o,s:o}", "state", state, "caption", json_any_text(caption),
                     "operations", operations_json(model, simulation));
}

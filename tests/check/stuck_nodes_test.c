/* tests/check/stuck_nodes_test.c - peer 1 needs peer 3, because peer 2 is dead. One step of an
 * election or a write is broken. However little the nodes show, no other step may be blamed. */
#include "check/stall/diagnosis.h"
#include "tests/harness/group.h"

enum step {
    TIMER,
    PARALLEL_VOTES,
    REQUEST,
    VOTE_REPLY,
    GRANT,
    COUNTING,
    HEARTBEAT,
    APPEND,
    ACCEPTANCE,
    INSTALLATION,
    STORE,
    REPLY,
    NEXT_INDEX,
    COMMIT,
    LEARNING,
    APPLY,
    ANSWER
};
enum sight { SEES_ALL, SEES_REPORTS, SEES_ROLES_AND_RPCS, SEES_RPCS, SEES_NOTHING, SIGHT_COUNT };
enum { ROUNDS = 20, ROUND_MS = 500 };

#define SAYS(a, b, c, d) { FINDING_##a, FINDING_##b, FINDING_##c, FINDING_##d, FINDING_NONE }
static const struct row {
    const char *name;
    enum step broken;
    uint32_t stuck;
    enum finding_kind said[SIGHT_COUNT];
} rows[] = {
    { "no timer expires", TIMER, 3, SAYS(NO_CANDIDATE, NO_CANDIDATE, NO_CANDIDATE, NONE) },
    { "a candidate waits for a dead peer", PARALLEL_VOTES, 1,
      SAYS(SEQUENTIAL_VOTES, NOT_ASKED, SEQUENTIAL_VOTES, SEQUENTIAL_VOTES) },
    { "no vote is requested", REQUEST, 1, SAYS(NOT_ASKED, NOT_ASKED, NOT_ASKED, NONE) },
    { "a voter is silent", VOTE_REPLY, 3, SAYS(NO_REPLY, NO_REPLY, NO_REPLY, NO_REPLY) },
    { "votes are refused", GRANT, 3, SAYS(REFUSES, NO_VOTE, REFUSES, REFUSES) },
    { "votes are not counted", COUNTING, 1, SAYS(UNUSED_VOTES, UNSEEN_VOTES, UNUSED_VOTES, NONE) },
    { "a leader is silent", HEARTBEAT, 1, SAYS(SILENT_LEADER, SILENT_LEADER, SILENT_LEADER, NONE) },
    { "nothing is appended", APPEND, 1, SAYS(NOT_APPENDED, NOT_APPENDED, NOT_SENT, NOT_SENT) },
    { "an append is rejected", ACCEPTANCE, 3,
      SAYS(REJECTS_MATCH, LACKS_ENTRY, REJECTS_SAME, REJECTS_SAME) },
    { "a snapshot is sent again and again", INSTALLATION, 1,
      SAYS(IGNORES_INSTALL, LACKS_ENTRY, NONE, NONE) },
    { "an entry is not stored", STORE, 3, SAYS(NOT_STORED, LACKS_ENTRY, NO_REPLY, NO_REPLY) },
    { "a follower is silent", REPLY, 3, SAYS(NO_REPLY, UNSEEN_ACKS, NO_REPLY, NO_REPLY) },
    { "replies are ignored", NEXT_INDEX, 1,
      SAYS(IGNORES_REPLY, UNSEEN_ACKS, IGNORES_REPLY, IGNORES_REPLY) },
    { "nothing is committed", COMMIT, 1,
      SAYS(NOT_COMMITTED, UNSEEN_ACKS, NOT_COMMITTED, NOT_COMMITTED) },
    { "a commit is not learned", LEARNING, 3, SAYS(NOT_LEARNED, NOT_LEARNED, NONE, NONE) },
    { "an entry is not applied", APPLY, 1, SAYS(NOT_APPLIED, NOT_APPLIED, NONE, NONE) },
    { "the client is not answered", ANSWER, 1, SAYS(NOT_ANSWERED, NOT_ANSWERED, NONE, NONE) },
};

struct scene {
    enum step broken;
    bool shows_all, shows_roles, shows_rpcs;
    bool loses_all; /* no message arrives, although no fault says so */
    uint64_t term;
    struct evidence *evidence;
    struct cluster_facts facts;
};

static void report(struct scene *scene, bool is_shown, uint8_t id, struct trace_event event)
{
    event.time_ns = scene->facts.now_ns;
    event.self = id;
    event.term = scene->term;
    if (is_shown) evidence_add(scene->evidence, &event);
}

static void send_rpc(struct scene *scene, uint8_t from, uint8_t to, struct message_event message)
{
    if (!scene->shows_rpcs) message = (struct message_event){ .kind = MESSAGE_NODE };
    message.time_ns = scene->facts.now_ns;
    message.event = TRACE_SENT;
    message.from = from;
    message.to = to;
    message.term = scene->term;
    message.is_from_node = true;
    evidence_add_message(scene->evidence, &message);

    message.event = TRACE_RECEIVED;
    bool arrives = !scene->facts.peer[to].is_dead && !scene->loses_all;
    if (arrives) evidence_add_message(scene->evidence, &message);
}

static void campaign(struct scene *scene)
{
    struct peer_facts *peer = scene->facts.peer;
    if (scene->broken == TIMER) return;

    scene->term++;
    report(scene, scene->shows_roles, 1,
           (struct trace_event){ .kind =
                                     scene->shows_all ? TRACE_BECAME_CANDIDATE : TRACE_TERM_SEEN });
    if (scene->shows_roles) {
        peer[1].role = scene->broken > COUNTING ? LEADER : CANDIDATE;
        peer[1].term = peer[3].term = scene->term;
    }

    struct message_event request = { .kind = MESSAGE_VOTE_REQUEST };
    struct message_event reply = { .kind = MESSAGE_VOTE_REPLY, .granted = scene->broken > GRANT };
    if (scene->broken != REQUEST) send_rpc(scene, 1, 2, request);
    if (scene->broken > REQUEST) send_rpc(scene, 1, 3, request);
    if (scene->broken > VOTE_REPLY) send_rpc(scene, 3, 1, reply);

    report(scene, scene->shows_all && reply.granted, 3,
           (struct trace_event){ .kind = TRACE_VOTE_GRANTED, .other = 1 });
    report(scene, peer[1].role == LEADER, 1, (struct trace_event){ .kind = TRACE_BECAME_LEADER });
}

static void install(struct scene *scene)
{
    bool is_new = scene->evidence->peer[3].installed_ns == 0;
    send_rpc(scene, 1, 3, (struct message_event){ .kind = MESSAGE_NODE });
    send_rpc(scene, 3, 1, (struct message_event){ .kind = MESSAGE_NODE, .is_reply = true });
    report(scene, scene->shows_all && is_new, 3,
           (struct trace_event){ .kind = TRACE_SNAPSHOT_INSTALLED });
}

/* Send entry 1, or a heartbeat after it. */
static void replicate(struct scene *scene, bool is_first)
{
    enum step broken = scene->broken;
    bool has_entry = broken > APPEND, is_done = broken > NEXT_INDEX && !is_first;
    if (broken == HEARTBEAT) return;

    send_rpc(scene, 1, 3,
             (struct message_event){ .kind = MESSAGE_APPEND_REQUEST,
                                     .count = has_entry && !is_done,
                                     .prev_index = is_done,
                                     .prev_term = is_done,
                                     .detail = is_done && broken > COMMIT });
    if (broken != STORE && broken != REPLY)
        send_rpc(scene, 3, 1,
                 (struct message_event){ .kind = MESSAGE_APPEND_REPLY,
                                         .granted = broken != ACCEPTANCE });
    if (!scene->shows_all || !is_first) return;

    struct peer_facts *leader = &scene->facts.peer[1], *follower = &scene->facts.peer[3];
    leader->last_index = leader->last_term = leader->durable_index = has_entry;
    follower->last_index = follower->last_term = follower->durable_index = broken > STORE;
    leader->commit_index = broken > COMMIT;
    follower->commit_index = follower->last_applied = broken > LEARNING;
    leader->last_applied = broken > APPLY;
    report(scene, has_entry, 1, (struct trace_event){ .kind = TRACE_PROPOSED, .last_index = 1 });
    report(scene, broken > COMMIT, 1, (struct trace_event){ .kind = TRACE_COMMITTED, .index = 1 });
}

static const struct link_rule *rule_of(const void *rule, uint32_t from, uint32_t to)
{
    UNUSED(from);
    UNUSED(to);
    return rule;
}

static struct diagnosis play(enum step broken, enum sight sight, int rounds, struct link_rule rule,
                             bool loses_all)
{
    struct scene scene = { broken,
                           sight <= SEES_REPORTS,
                           sight <= SEES_ROLES_AND_RPCS,
                           sight != SEES_REPORTS && sight != SEES_NOTHING,
                           loses_all,
                           .evidence = evidence_new(3) };
    state_set members = STATE_BIT(RETRIES);
    if (scene.shows_roles) members |= STATE_BIT(TERM) | STATE_BIT(ROLE);
    if (scene.shows_all)
        members |=
            STATE_BIT(VOTED_FOR) | STATE_BIT(ENTRIES) | STATE_BIT(COMMIT) | STATE_BIT(APPLIED);

    scene.facts =
        (struct cluster_facts){ .slots = 3,
                                .coverage = { .program = PROGRAM_NODE, .reported = members },
                                .rule = rule_of,
                                .links = &rule,
                                .evidence = scene.evidence };
    for (uint8_t id = 1; id <= 3; id++) {
        scene.facts.peer[id] =
            (struct peer_facts){ .is_dead = id == 2, .configuration = configuration_initial(3) };
        report(&scene, true, id,
               (struct trace_event){ .kind = TRACE_STARTED, .unreported = (uint32_t)~members });
    }

    scene.facts.now_ns = NS_PER_MS;
    for (int round = 0; round < rounds; round++, scene.facts.now_ns += ROUND_MS * NS_PER_MS) {
        if (round == 0 || broken <= COUNTING) campaign(&scene);
        else if (broken == INSTALLATION && round > 1) install(&scene);
        else replicate(&scene, round == 1);
    }

    struct diagnosis diagnosis = { scene.facts,
                                   .question = { .needs_all = true,

                                                 .has_failed = true,
                                                 .wait = { LIMIT_CLIENT, scene.facts.now_ns } } };
    diagnose(&diagnosis);
    evidence_free(scene.evidence);
    return diagnosis;
}

static void broken_step_is_named(void **state)
{
    const struct row *row = *state;
    const struct link_rule healthy = { 0 }, mild = { .loss_ppm = PPM / 100 },
                           bad = { .loss_ppm = PPM / 2 };

    for (enum sight sight = 0; sight < SIGHT_COUNT; sight++) {
        struct diagnosis diagnosis = play(row->broken, sight, ROUNDS, mild, false);
        enum finding_kind said = diagnosis.has_cause ? diagnosis.findings[0].kind : FINDING_NONE;
        if (said != row->said[sight]) fail_msg("sight %d has finding %d", sight, said);
        if (sight == SEES_ALL) assert_int_equal(diagnosis.stuck, row->stuck);

        /* no peer is blamed if it has had too little time, or if a fault is in the way */
        assert_int_equal(play(row->broken, sight, 3, healthy, false).stuck, PEER_NONE);
        assert_int_not_equal(play(row->broken, sight, ROUNDS, bad, false).findings[0].kind, said);
    }
}

static void peer_is_not_blamed_for_a_message_that_has_not_arrived(void **state)
{
    UNUSED(state);
    static const enum step steps[] = { VOTE_REPLY, COUNTING, STORE, REPLY, NEXT_INDEX, COMMIT };
    const struct link_rule healthy = { 0 };

    for (size_t i = 0; i < COUNT(steps); i++) {
        struct diagnosis seen = play(steps[i], SEES_ALL, ROUNDS, healthy, false);
        struct diagnosis unseen = play(steps[i], SEES_ALL, ROUNDS, healthy, true);
        assert_true(seen.has_cause);
        if (unseen.has_cause) assert_int_not_equal(unseen.findings[0].kind, seen.findings[0].kind);
    }
}

/* Peer 1 leads term 1, and then starts an election itself. */
static void leader_with_an_old_term_does_not_resign(void **state)
{
    UNUSED(state);
    for (uint64_t other_term = 1; other_term <= 2; other_term++) {
        struct scene scene = { .term = other_term, .evidence = evidence_new(3), .facts.now_ns = 1 };
        report(&scene, true, 3, (struct trace_event){ .kind = TRACE_STARTED });
        scene.term = 1;
        report(&scene, true, 1, (struct trace_event){ .kind = TRACE_BECAME_LEADER });
        scene.term = 3;
        report(&scene, true, 1, (struct trace_event){ .kind = TRACE_BECAME_CANDIDATE });

        assert_int_equal(scene.evidence->reigns[0].rival, 1);
        assert_int_equal(scene.evidence->reigns[0].was_outdated, other_term > 1);
        evidence_free(scene.evidence);
    }
}

int main(void)
{
    group_add_test(&(struct CMUnitTest)cmocka_unit_test(leader_with_an_old_term_does_not_resign));
    group_add_test(&(struct CMUnitTest)cmocka_unit_test(
        peer_is_not_blamed_for_a_message_that_has_not_arrived));
    GROUP_ROWS(rows, name, broken_step_is_named);
    return group_run("stuck nodes");
}

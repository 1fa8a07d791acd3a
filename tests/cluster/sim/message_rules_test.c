/* tests/cluster/sim/message_rules_test.c - each rule from messages catches a bug, and accepts
 * unusual but correct nodes. A calm run finds out how a node spells and counts. */
#include "cluster/sim/checks/calm_run.h"
#include "cluster/sim/checks/message_gaps.h"
#include "cluster/sim/checks/message_rules.h"
#include "host/node/rpc_fields.h"
#include "tests/harness/group.h"

#include <stdio.h>
#include <string.h>

enum { LINES_MAX = 24, LINE_BYTES = 512 };

/* A line has the sender, the receiver, and the members of the body. The message arrives at once,
 * unless the line begins with LATE; then it arrives at the next ARRIVE, if there is one. */
#define LATE "~"
#define ARRIVE "!"
#define RESTART(id) "R" #id
#define FAIL_DISK(id) "F" #id
#define ASK(term, last, last_term)                                                                 \
    "'type':'ask','term':" #term ",'lastLogIndex':" #last ",'lastLogTerm':" #last_term
#define GRANT(term) "'type':'vote','term':" #term ",'voteGranted':true"
#define APPEND(term, prev, prev_term, commit, entries)                                             \
    "'type':'append','term':" #term ",'prevLogIndex':" #prev ",'prevLogTerm':" #prev_term          \
    ",'leaderCommit':" #commit ",'entries':[" entries "]"
#define E(term) "{'term':" #term "}"
#define ACK(term) "'type':'ack','term':" #term ",'success':true"
#define NACK(term) "'type':'ack','term':" #term ",'success':false"
/* Node `a` wins a term with the vote of `b`. */
#define WIN(a, b, term, last, last_term) #a #b ASK(term, last, last_term), #b #a GRANT(term)
/* Node 1 leads term 1, and node 2 acknowledges its first entry. */
#define STORED WIN(1, 2, 1, 0, 0), "12" APPEND(1, 0, 0, 0, E(1)), "21" ACK(1)

/* The names are in the order of RPC_FIELD_LIST. */
static const struct spelling {
    struct field_names names;
    bool is_declared;
} spellings[] = {
    { { { "term", "prevLogIndex", "prevLogTerm", "lastLogIndex", "lastLogTerm", "leaderCommit",
          "entries", "voteGranted", "success", "matchIndex", "preVote" } },
      false },
    { { { "current_term", "prev_index", "prev_term", "last_index", "last_term", "commit",
          "log_entries", "granted", "success", "match", "is_pre_vote" } },
      false },
    { { { "Term", "PreviousLogIdx", "PreviousLogTerm", "LastLogIdx", "LastTerm", "CommitIndex",
          "Entries", "Granted", "Success", "Matched", "PreVote" } },
      false },
    { { { "cTerm", "prefixLen", "prefixTerm", "cLogLength", "cLogTerm", "commitLength", "suffix",
          "granted", "success", "ack", "prevote" } },
      false },
    { { { "epoch", "after", "after_epoch", "tip", "tip_epoch", "safe", "records", "yes", "ok",
          "upto", "dry" } },
      true },
};

static void write_line(const char *text, const struct spelling *spelling, char line[LINE_BYTES])
{
    struct out out = { line, LINE_BYTES, 0 };
    out_add(&out, "{'src':'n%c','dest':'n%c','body':{", text[0], text[1]);
    for (const char *word = text + 2; *word != '\0';) {
        size_t length = MAX_OF(strcspn(word, "'"), (size_t)1), field = 0;
        while (field < RPC_FIELD_COUNT && (strncmp(word, rpc_field_words[field], length) != 0 ||
                                           rpc_field_words[field][length] != '\0'))
            field++;

        if (field < RPC_FIELD_COUNT) out_add(&out, "%s", spelling->names.of[field]);
        else out_add(&out, "%.*s", (int)length, word);
        word += length;
    }
    out_add(&out, "}}");
    for (char *quote = line; (quote = strchr(quote, '\'')) != NULL;) *quote = '"';
}

/* ---- rules ---- */

static const struct conversation {
    const char *name, *lines[LINES_MAX];
    enum violation_reason violation;
    uint32_t nodes; /* 3 if this is 0 */
    bool has_half_commits, shares_replies;
    message_rule_set unchecked;
} conversations[] = {
    { "a vote is counted twice",
      { WIN(1, 2, 1, 0, 0), WIN(1, 2, 1, 0, 0), "12" APPEND(1, 0, 0, 0, "") },
      VIOLATION_LEADS_WITHOUT_GRANTS,
      .nodes = 5 },
    { "an old vote is counted",
      { WIN(1, 2, 1, 0, 0), "13" ASK(2, 0, 0), "12" APPEND(2, 0, 0, 0, "") },
      .violation = VIOLATION_LEADS_WITHOUT_GRANTS },
    { "a lost vote is counted",
      { "12" ASK(1, 0, 0), LATE "21" GRANT(1), "12" APPEND(1, 0, 0, 0, "") },
      .violation = VIOLATION_LEADS_WITHOUT_GRANTS },
    { "an unknown message may carry votes",
      { "12" ASK(1, 0, 0), "21'type':'batch','all':[1]", "12" APPEND(1, 0, 0, 0, "") },
      .unchecked = RULES_OF_ARRIVALS },
    { "a forwarded write hides nothing",
      { "21'type':'pass','request':{'type':'write','key':1}", STORED },
      .violation = VIOLATION_NONE },
    { "a request for votes may be relayed",
      { "12" ASK(1, 0, 0), "23" ASK(1, 0, 0) ",'candidateId':'n1'", "21" GRANT(1) },
      .unchecked = RULES_OF_ARRIVALS },
    { "a held-up candidate is no relay",
      { "12" ASK(1, 0, 0), "23" ASK(1, 0, 0), "23" APPEND(1, 0, 0, 0, "") },
      .violation = VIOLATION_LEADS_WITHOUT_GRANTS },
    { "a grant may have the voter's earlier term",
      { "12" ASK(4, 0, 0), "21" GRANT(3), "12" APPEND(4, 0, 0, 0, "") },
      .violation = VIOLATION_NONE },
    { "a loser also leads",
      { "23" ASK(1, 0, 0), WIN(1, 3, 1, 0, 0), "13" APPEND(1, 0, 0, 0, ""),
        "23" APPEND(1, 0, 0, 0, "") },
      VIOLATION_TWO_SENDERS,
      .unchecked = RULES_OF_ARRIVALS },
    { "a follower may pass entries on",
      { STORED, "23" APPEND(1, 0, 0, 0, E(1)) },
      .unchecked = RULES_OF_ARRIVALS },
    { "a node votes twice",
      { WIN(1, 2, 1, 0, 0), WIN(3, 2, 1, 0, 0) },
      .violation = VIOLATION_GRANTED_TWICE },
    { "a node may grant a pre-vote and a vote alike",
      { "12" ASK(1, 0, 0) ",'preVote':true", "21" GRANT(1), WIN(3, 2, 1, 0, 0) },
      .shares_replies = true },
    { "a node with such pre-votes votes twice",
      { "12" ASK(1, 0, 0) ",'preVote':true", "21" GRANT(1), WIN(3, 2, 1, 0, 0),
        WIN(1, 2, 1, 0, 0) },
      VIOLATION_GRANTED_TWICE,
      .shares_replies = true },

    { "a candidate votes for its rival",
      { LATE "23" ASK(1, 0, 0), WIN(1, 2, 1, 0, 0) },
      .violation = VIOLATION_GRANTS_OWN_VOTE },
    { "a restarted leader votes in its term",
      { WIN(1, 2, 1, 0, 0), RESTART(2), WIN(2, 3, 2, 0, 0), "23" APPEND(2, 0, 0, 0, ""), RESTART(2),
        WIN(1, 2, 2, 0, 0) },
      .violation = VIOLATION_GRANTS_OWN_VOTE },
    { "a node leads after it has voted",
      { LATE "23" ASK(1, 0, 0), ARRIVE, LATE "32" GRANT(1), RESTART(2), WIN(1, 2, 1, 0, 0), ARRIVE,
        "23" APPEND(1, 0, 0, 0, "") },
      .violation = VIOLATION_LEADS_AFTER_GRANT },
    { "a restart may forget a candidacy",
      { LATE "23" ASK(1, 0, 0), RESTART(2), WIN(1, 2, 1, 0, 0) },
      .violation = VIOLATION_NONE },
    { "a pre-vote may get a usual reply",
      { LATE "23" ASK(1, 0, 0), "12" ASK(1, 0, 0) ",'preVote':true", "21" GRANT(1) },
      .unchecked = RULES_OF_VOTES },

    { "a vote goes to an old term",
      { WIN(1, 2, 5, 0, 0), WIN(3, 2, 4, 0, 0) },
      .violation = VIOLATION_ACTS_IN_OLD_TERM },
    { "an old leader's entries are accepted",
      { WIN(1, 2, 1, 0, 0), WIN(3, 2, 2, 0, 0), "12" APPEND(1, 0, 0, 0, E(1)), "21" ACK(2) },
      .violation = VIOLATION_ACTS_IN_OLD_TERM },
    { "a restart forgets the term",
      { WIN(1, 2, 5, 0, 0), RESTART(2), "23" ASK(1, 0, 0) },
      .violation = VIOLATION_STANDS_IN_OLD_TERM },
    { "a thread may send its vote late",
      { "32" ASK(4, 0, 0), WIN(1, 2, 5, 0, 0), "23" GRANT(4) },
      .violation = VIOLATION_NONE },

    { "half of the nodes commit",
      { WIN(1, 2, 1, 0, 0), WIN(1, 3, 1, 0, 0), "12" APPEND(1, 0, 0, 0, E(1)), "21" ACK(1),
        "12" APPEND(1, 1, 1, 1, "") },
      VIOLATION_SENDS_EARLY_COMMIT,
      .nodes = 4 },
    { "half of the nodes may commit if that is declared",
      { WIN(1, 2, 1, 0, 0), WIN(1, 3, 1, 0, 0), "12" APPEND(1, 0, 0, 0, E(1)), "21" ACK(1),
        "12" APPEND(1, 1, 1, 1, "") },
      .nodes = 4,
      .has_half_commits = true },
    { "a refused entry is committed",
      { WIN(1, 2, 1, 0, 0), LATE "12" APPEND(1, 0, 0, 0, E(1)), "12" APPEND(1, 1, 1, 0, E(1)),
        "21" NACK(1), "13" APPEND(1, 2, 1, 2, "") },
      .violation = VIOLATION_SENDS_EARLY_COMMIT },
    { "an earlier leader may have committed it",
      { STORED, WIN(1, 2, 3, 1, 1), "12" APPEND(3, 1, 1, 0, ""), "21" ACK(3),
        "12" APPEND(3, 1, 1, 1, "") },
      .violation = VIOLATION_NONE },
    { "Figure 8",
      { WIN(1, 2, 1, 0, 0), LATE "12" APPEND(1, 0, 0, 0, E(1)), WIN(1, 2, 3, 1, 1),
        "12" APPEND(3, 0, 0, 0, E(1)), "21" ACK(3), "12" APPEND(3, 1, 1, 1, "") },
      .violation = VIOLATION_SENDS_OLD_COMMIT },
    { "an old entry on all nodes may be committed",
      { WIN(1, 2, 1, 0, 0), LATE "12" APPEND(1, 0, 0, 0, E(1)), WIN(1, 2, 3, 1, 1),
        "12" APPEND(3, 0, 0, 0, E(1)), "13" APPEND(3, 0, 0, 0, E(1)), "12" APPEND(3, 1, 1, 1, "") },
      .violation = VIOLATION_NONE },

    { "a vote goes to a shorter log",
      { STORED, WIN(3, 2, 2, 0, 0) },
      .violation = VIOLATION_GRANTS_TO_OLDER_LOG },
    { "a vote may go to a newer term",
      { STORED, WIN(3, 2, 9, 1, 2) },
      .violation = VIOLATION_NONE },
    { "a heartbeat's reply claims nothing",
      { WIN(1, 2, 1, 0, 0), "13" APPEND(1, 0, 0, 0, E(1)), "12" APPEND(1, 1, 1, 0, ""), "21" ACK(1),
        "21" ASK(2, 0, 0) },
      .violation = VIOLATION_NONE },

    { "an acknowledged entry is deleted",
      { STORED, "23" ASK(2, 0, 0) },
      .violation = VIOLATION_STANDS_WITHOUT_ENTRY },
    { "an acknowledged entry is not stored",
      { STORED, RESTART(2), "23" ASK(2, 0, 0) },
      .violation = VIOLATION_RESTARTS_WITHOUT_ENTRY },
    { "a newer leader may delete it",
      { WIN(1, 2, 1, 0, 0), WIN(1, 3, 1, 0, 0), "12" APPEND(1, 0, 0, 0, E(1)), "21" ACK(1),
        WIN(3, 4, 2, 0, 0), WIN(3, 5, 2, 0, 0), "32" APPEND(2, 0, 0, 0, E(2)), RESTART(2),
        "21" ASK(3, 0, 0) },
      .nodes = 5 },
    { "a snapshot may replace it",
      { STORED, "12'type':'snapshot','term':1", "23" ASK(2, 0, 0) },
      .violation = VIOLATION_NONE },
    { "a reply may be for the shorter of two requests",
      { WIN(1, 2, 1, 0, 0), "12" APPEND(1, 0, 0, 0, E(1) "," E(1)), "12" APPEND(1, 0, 0, 0, E(1)),
        "21" ACK(1), RESTART(2), "23" ASK(2, 1, 1) },
      .violation = VIOLATION_NONE },

    { "a gap is acknowledged",
      { STORED, LATE "12" APPEND(1, 1, 1, 0, E(1)), "12" APPEND(1, 2, 1, 0, E(1)), "21" ACK(1) },
      .violation = VIOLATION_ACKNOWLEDGES_UNSEEN },
    { "a match index is too high",
      { STORED, "12" APPEND(1, 1, 1, 0, ""), "21" ACK(1) ",'matchIndex':2" },
      .violation = VIOLATION_ACKNOWLEDGES_UNSEEN },
    { "a request may wait for the one before it",
      { STORED, LATE "12" APPEND(1, 1, 1, 0, E(1)), "12" APPEND(1, 2, 1, 0, E(1)), ARRIVE,
        "21" ACK(1) ",'matchIndex':3" },
      .violation = VIOLATION_NONE },

    { "an acknowledged entry is refused",
      { STORED, "12" APPEND(1, 1, 1, 0, E(1)), "21" NACK(1) },
      .violation = VIOLATION_REFUSES_OWN_ENTRY },
    { "a reply may acknowledge less than its request has, under any name",
      { STORED, "12" APPEND(1, 0, 0, 0, E(1) "," E(1) "," E(1)), "21" ACK(1) ",'reached':1",
        "12" APPEND(1, 3, 1, 0, ""), "21" NACK(1) },
      .violation = VIOLATION_NONE },
    { "a count or an equal index takes nothing back",
      { STORED, "12" APPEND(1, 1, 1, 0, E(1) "," E(1)),
        "21" ACK(1) ",'num_stored':2,'reached':3,'conflict':0", "12" APPEND(1, 3, 1, 0, ""),
        "21" NACK(1) },
      .violation = VIOLATION_REFUSES_OWN_ENTRY },
    { "it is refused after a restart",
      { STORED, RESTART(2), WIN(1, 3, 2, 1, 1), "12" APPEND(2, 1, 1, 1, ""), "21" NACK(2) },
      .violation = VIOLATION_REFUSES_AFTER_RESTART },
    { "a follower with a failed disk may refuse",
      { STORED, FAIL_DISK(2), "12" APPEND(1, 1, 1, 0, E(1)), "21" NACK(1) },
      .violation = VIOLATION_NONE },
    { "a follower may refuse an old leader",
      { STORED, "12" APPEND(1, 1, 1, 0, ""), "21" NACK(2) },
      .violation = VIOLATION_NONE },
    { "a follower may refuse what its snapshot covers",
      { STORED, "12" APPEND(1, 1, 1, 0, E(1)), "21" ACK(1), "12" APPEND(1, 2, 1, 2, ""),
        "21" ACK(1), "12" APPEND(1, 1, 1, 2, E(1) "," E(1)), "21" NACK(1) },
      .violation = VIOLATION_NONE },
};

static void keep_first(void *context, enum message_rule rule, const struct violation *violation)
{
    UNUSED(rule);
    enum violation_reason *reason = context;
    if (*reason == VIOLATION_NONE) *reason = violation->reason;
}

static void pass_on(struct message_rules *rules, const struct rpc_dialect *dialect,
                    const struct spelling *spelling, const char *text, bool is_sent, bool is_read)
{
    char line[LINE_BYTES];
    write_line(text, spelling, line);
    json_t *json = json_loads(line, 0, NULL);
    assert_non_null(json);

    struct rpc_reading reading;
    uint32_t from = (uint32_t)(text[0] - '0'), to = (uint32_t)(text[1] - '0');
    rpc_fields_decode(json, from, dialect, &reading);
    if (is_sent) message_rules_send(rules, from, to, &reading, 0);
    if (is_read) message_rules_receive(rules, from, to, &reading.facts);
    json_decref(json);
}

static void judge_conversation(const struct conversation *row, const struct spelling *spelling)
{
    const struct rpc_dialect dialect = { .names = spelling->is_declared ? spelling->names
                                                                        : (struct field_names){},
                                         .types = { { "ack", 1 << SHAPE_APPEND_REPLY } },
                                         .type_count = 1,
                                         .shares_replies = row->shares_replies,
                                         .reads_terms = true,
                                         .reads_match = true,
                                         .has_half_commits = row->has_half_commits,
                                         .coverage.checked = ALL_MESSAGE_RULES };
    enum violation_reason reason = VIOLATION_NONE;
    struct message_rules *rules = message_rules_new(&(struct message_rules_config){
        &dialect, row->nodes != 0 ? row->nodes : 3, keep_first, &reason, message_gaps_quote });

    const char *late = NULL;
    for (const char *const *line = row->lines; *line != NULL; line++) {
        assert_int_equal(reason, VIOLATION_NONE); /* only the last line may break a rule */
        if (**line == 'R') message_rules_restart(rules, (uint32_t)((*line)[1] - '0'));
        else if (**line == 'F') message_rules_fail_disk(rules, (uint32_t)((*line)[1] - '0'));
        else if (**line == *LATE) pass_on(rules, &dialect, spelling, late = *line + 1, true, false);
        else if (**line != *ARRIVE) pass_on(rules, &dialect, spelling, *line, true, true);
        else if (late != NULL) pass_on(rules, &dialect, spelling, late, false, true);
    }

    assert_int_equal(reason, row->violation);
    assert_int_equal(message_rules_coverage(rules).checked, ALL_MESSAGE_RULES & ~row->unchecked);
    message_rules_free(rules);
}

static void conversation_is_judged_in_each_spelling(void **state)
{
    for (size_t i = 0; i < COUNT(spellings); i++) judge_conversation(*state, &spellings[i]);
}

/* ---- dialects ---- */

#define NESTED(type, members) "'type':'" type "','payload':{" members "}"

static const struct dialect_row {
    const char *name, *lines[LINES_MAX];
    message_rule_set unchecked;
    enum message_gap gap;
    int64_t last_offset, commit_offset;
    struct field_names names;
    const char *quote;
} dialects[] = {
    { "Figure 2",
      { STORED, "12" APPEND(1, 1, 1, 1, ""), "21" ACK(1), WIN(2, 1, 2, 1, 1) },
      .unchecked = 0 },
    { "lengths of a log that begins at 0",
      { WIN(1, 2, 1, 0, -1), "12" APPEND(1, -1, 7, 0, E(1)), "21" ACK(1),
        "12" APPEND(1, 0, 1, 1, ""), "21" ACK(1), WIN(2, 1, 2, 1, 1) },
      .last_offset = 1,
      .commit_offset = 1 },
    { "entries that are lists",
      { WIN(1, 2, 4, 0, 0), "12" APPEND(4, 0, 0, 0, "[1,4,'x']"), "21" ACK(4),
        "12" APPEND(4, 1, 4, 1, ""), "21" ACK(4), WIN(2, 1, 5, 1, 4) },
      .unchecked = 0 },
    { "lists whose index looks like a term",
      { WIN(1, 2, 1, 0, 0), "12" APPEND(1, 0, 0, 0, "[1,1]"), "21" ACK(1), WIN(2, 1, 2, 1, 1),
        "21" APPEND(2, 1, 1, 1, "[2,2],[3,2]"), "12" ACK(2), "21" APPEND(2, 3, 2, 3, ""),
        WIN(1, 2, 3, 3, 2) },
      .unchecked = 0 },
    { "declared names",
      { "12'type':'a','e':1,'at':[0,0]", "21'type':'b','e':1,'ok':true",
        "12'type':'c','e':1,'at':[0,0],'safe':0,'log':[{'t':1}]", "21'type':'d','e':1,'ok':true",
        "12'type':'c','e':1,'at':[1,1],'safe':1,'log':[]", "21'type':'a','e':2,'at':[1,1]" },
      .names = { { "e", "at.0", "at.1", "at.0", "at.1", "safe", "log", "ok", "ok",
                   [RPC_FIELD_ENTRY_TERM] = "t" } } },
    { "Kleppmann's names",
      { "12'type':'a','cTerm':1,'cLogLength':0,'cLogTerm':0",
        "21'type':'b','term':1,'granted':true",
        "12'type':'c','term':1,'prefixLen':0,'prefixTerm':0,'leaderCommit':0,'suffix':[" E(1) "]",
        "21'type':'d','term':1,'ack':1,'success':true",
        "12'type':'c','term':1,'prefixLen':1,'prefixTerm':1,'leaderCommit':1,'suffix':[]",
        "21'type':'a','cTerm':2,'cLogLength':1,'cLogTerm':1" },
      .unchecked = 0 },
    { "omitted zeros",
      { "12'type':'ask','term':1", "21" GRANT(1), "12'type':'append','term':1,'entries':[" E(1) "]",
        "21" ACK(1), "12" APPEND(1, 1, 1, 1, ""), "21" ACK(1), WIN(2, 1, 2, 1, 1) },
      .unchecked = 0 },
    { "nested fields",
      { "12" NESTED("ask", "'term':1,'lastLogIndex':0,'lastLogTerm':0"),
        "21" NESTED("vote", "'term':1,'granted':true"), "12" APPEND(1, 0, 0, 0, E(1)),
        "21" NESTED("ack", "'term':1,'success':true"), "12" APPEND(1, 1, 1, 1, ""),
        WIN(2, 1, 2, 1, 1) },
      .unchecked = 0 },

    { "other names",
      { "12'type':'elect','round':1", "21'type':'yes','round':1" },
      .unchecked = ALL_MESSAGE_RULES,
      .gap = MESSAGE_GAP_NO_RPCS },
    { "a missing term",
      { "12'type':'append','prevLogIndex':0,'prevLogTerm':0" },
      .unchecked = ALL_MESSAGE_RULES,
      .gap = MESSAGE_GAP_MISSING_FIELD,
      .quote = "append prevLogIndex=0 prevLogTerm=0" },
    { "a misspelled declaration",
      { "12'type':'elect','round':1" },
      .unchecked = ALL_MESSAGE_RULES,
      .gap = MESSAGE_GAP_MISSING_FIELD,
      .names = { { "ruond" } },
      .quote = "elect round=1" },
    { "requests for votes with another member",
      { STORED, "12" APPEND(1, 1, 1, 1, ""), "21" ASK(2, 1, 1) ",'trial':1", "12" GRANT(2),
        WIN(3, 2, 2, 1, 1) },
      .unchecked = 0 },
    { "a snapshot that resembles a request for votes",
      { STORED, "12" APPEND(1, 1, 1, 1, ""),
        "13'type':'catch_up','term':1,'last_index':0,'last_term':0,'state':[]",
        WIN(2, 1, 2, 1, 1) },
      .unchecked = RULES_OF_ARRIVALS,
      .gap = MESSAGE_GAP_OPAQUE,
      .quote = "catch_up term=1 last_index=0 last_term=0 state=[]" },
    { "a missing prevLogTerm",
      { WIN(1, 2, 1, 0, 0),
        "12'type':'append','term':1,'prevLogIndex':0,'leaderCommit':0,'entries':[" E(1) "]",
        "21" ACK(1) },
      .unchecked = RULES_OF_LOGS,
      .gap = MESSAGE_GAP_MISSING_FIELD,
      .quote = "append term=1 prevLogIndex=0 leaderCommit=0 entries=[1 item]" },
    { "a reply without a known result",
      { "12" ASK(1, 0, 0), "21'type':'yes','term':1", "12" APPEND(1, 0, 0, 0, E(1)), "21" ACK(1),
        "12" APPEND(1, 1, 1, 1, ""), "21" ASK(2, 1, 1) },
      .unchecked = RULE_BIT(MAJORITY_VOTES) | RULE_BIT(OWN_VOTE) | RULE_BIT(VOTE_FOR_NEWER),
      .gap = MESSAGE_GAP_MISSING_FIELD,
      .quote = "yes term=1" },
    { "a request with another member that wins an election",
      { STORED, "12" APPEND(1, 1, 1, 1, ""), "21" ASK(2, 1, 1) ",'needed':2", "12" GRANT(2),
        "21" APPEND(2, 1, 1, 1, "") },
      .unchecked = 0 },
    { "such a request after a round of pre-votes",
      { STORED, "12" APPEND(1, 1, 1, 1, ""), "21" ASK(2, 1, 1) ",'round':1", "12'type':'go'",
        "21" ASK(2, 1, 1) ",'round':2", "12" GRANT(2), "21" APPEND(2, 1, 1, 1, "") },
      .unchecked = RULES_OF_VOTES,
      .gap = MESSAGE_GAP_TRIAL_VOTES },
    { "entries without a term",
      { WIN(1, 2, 1, 0, 0), "12" APPEND(1, 0, 0, 0, "'bytes'"), "21" ACK(1) },
      .unchecked = RULES_OF_LOGS,
      .gap = MESSAGE_GAP_NO_ENTRY_TERM },
    { "a commit that is never sent",
      { STORED, WIN(2, 1, 2, 1, 1) },
      .unchecked = RULE_BIT(MAJORITY_COMMIT),
      .gap = MESSAGE_GAP_COMMIT_INDEX,
      .commit_offset = 1 },
    { "a bug in the calm run",
      { STORED, "12" APPEND(1, 1, 1, 1, ""), "21" ASK(2, 1, 1), "21" APPEND(2, 1, 1, 1, "") },
      .unchecked = RULE_BIT(MAJORITY_VOTES),
      .gap = MESSAGE_GAP_BROKEN_IN_CALM },
};

static void dialect_is_learned(void **state)
{
    const struct dialect_row *row = *state;
    struct calm_run run = { 0 };
    for (const char *const *text = row->lines; *text != NULL; text++) {
        char line[LINE_BYTES];
        write_line(*text, &spellings[0], line);
        struct packet packet = { .frame = { .from = (uint8_t)((*text)[0] - '0'),
                                            .to = (uint8_t)((*text)[1] - '0'),
                                            .body_bytes = (uint32_t)strlen(line) },
                                 .body = (const uint8_t *)line };
        calm_run_add(&run, &packet, false);
        calm_run_add(&run, &packet, true);
    }

    struct rpc_dialect dialect = { .names = row->names };
    calm_run_learn(&run, 3, false, &dialect);
    calm_run_clear(&run);

    assert_int_equal(dialect.coverage.checked, ALL_MESSAGE_RULES & ~row->unchecked);
    for (enum message_rule rule = 0; rule < MESSAGE_RULE_COUNT; rule++)
        if (row->unchecked >> rule & 1) assert_int_equal(dialect.coverage.gaps[rule], row->gap);
    if (row->quote != NULL) assert_string_equal(dialect.notes.of[row->gap].quote, row->quote);
    assert_int_equal(dialect.last_offset, row->last_offset);
    assert_int_equal(dialect.commit_offset, row->commit_offset);
}

static void reports_cover_rules(void **state)
{
    UNUSED(state);
    struct coverage coverage = { .program = PROGRAM_NODE,
                                 .reported =
                                     STATE_BIT(TERM) | STATE_BIT(ROLE) | STATE_BIT(VOTED_FOR) };
    assert_int_equal(coverage_wants_message_rules(coverage), RULES_OF_LOGS);

    coverage.reported |= STATE_BIT(COMMIT) | STATE_BIT(ENTRIES);
    assert_int_equal(coverage_wants_message_rules(coverage), 0);
}

int main(void)
{
    GROUP_ROWS(conversations, name, conversation_is_judged_in_each_spelling);
    GROUP_ROWS(dialects, name, dialect_is_learned);
    GROUP_TEST(reports_cover_rules);
    return group_run("message_rules");
}

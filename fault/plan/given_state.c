/* fault/plan/given_state.c - parses and prints the state of one peer. */
#include "fault/plan/given_state.h"

static void parse_terms(struct line_parser *line, struct given_peer *peer)
{
    do {
        if (peer->count == GIVEN_ENTRIES_MAX) {
            line_error(line, "a given log has at most %d entries", GIVEN_ENTRIES_MAX);
            return;
        }
        peer->terms[peer->count++] = (uint32_t)line_number(line, "a term", 1, GIVEN_TERM_MAX);
    } while (line_at_digit(line));
}

void given_peer_parse(struct line_parser *line, uint32_t voters, struct given_peer *peer)
{
    while (!line_at_end(line)) {
        if (!peer->has_term && line_accept(line, "term")) {
            peer->has_term = true;
            peer->term = (uint32_t)line_number(line, "the current term", 0, GIVEN_TERM_MAX);
        } else if (!peer->has_vote && line_accept(line, "vote")) {
            peer->has_vote = true;
            if (!line_accept(line, "none"))
                peer->vote = (uint32_t)line_number(line, "'none' or a voter", 1, voters);
        } else if (peer->count == 0 && line_accept(line, "terms")) {
            parse_terms(line, peer);
        } else {
            line_expected(line, "'term N', 'vote PEER' or 'terms N...', each at most once");
        }
    }
}

void given_peer_print(struct out *out, const struct given_peer *peer)
{
    if (peer->has_term) out_add(out, " term %u", peer->term);
    if (peer->has_vote && peer->vote == PEER_NONE) out_add(out, " vote none");
    if (peer->has_vote && peer->vote != PEER_NONE) out_add(out, " vote %u", peer->vote);

    if (peer->count > 0) out_add(out, " terms");
    for (uint32_t i = 0; i < peer->count; i++) out_add(out, " %u", peer->terms[i]);
}

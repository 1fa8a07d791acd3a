/* fault/selector.c - parses and prints peer names, and finds the peers that they match. */
#include "fault/selector.h"

#include <string.h>

static const char *const select_words[SELECT_NAMES] = { SELECT_LIST(ROW_VALUE) "actor" };
static const char *const clients_word = "clients";

/* Continue a list of words with the names that the line can use. */
static void out_known_names(struct out *out, const struct line_parser *line)
{
    for (uint32_t i = 0; line->names != NULL && i < line->names->count; i++)
        out_add(out, ", %s", line->names->text[i]);
}

static void suggest_names(struct line_parser *line)
{
    const char *names[NAMES_MAX];
    size_t count = line->names != NULL ? line->names->count : 0;
    for (size_t i = 0; i < count; i++) names[i] = line->names->text[i];
    line_suggest(line, "a peer", names, count);
}

static void report_expected_peer(struct line_parser *line, uint32_t peers, const char *const *after,
                                 size_t after_count)
{
    line_suggest(line, "a peer", select_words + SELECT_SET + 1, SELECT_NAMES - SELECT_SET - 1);
    suggest_names(line);
    line_suggest(line, "a peer or an option", after, after_count);

    char words[256];
    struct out out = { words, sizeof(words), 0 };
    for (size_t i = SELECT_SET + 1; i < SELECT_ACTOR; i++) out_add(&out, ", %s", select_words[i]);
    out_known_names(&out, line);
    for (size_t i = 0; i < after_count; i++) out_add(&out, "%s%s", i ? ", " : ") or (", after[i]);
    line_expected(line, "a peer (1..%u%s)", peers > 0 ? peers : PEER_MAX, words);
}

bool selector_is_at_word(const struct line_parser *line)
{
    for (uint32_t i = SELECT_SET + 1; i < SELECT_NAMES; i++)
        if (line_is(line, select_words[i])) return true;
    return line_is(line, clients_word);
}

void selector_add_names(struct selector *selector, const struct peer_names *table, name_set names)
{
    if (names == 0) return;

    selector->words |= SELECT_BIT(NAMES);
    selector->names |= names;
    selector->name_table = table;
}

/* Parse one peer name. Return false if the current word is not a peer name. */
static bool accept_name(struct line_parser *line, uint32_t peers, bool first,
                        struct selector *selector)
{
    uint64_t id;
    if (line_at_digit(line)) {
        if (!decimal_parse(line->word, line->length, 1, peers > 0 ? peers : PEER_MAX, &id) ||
            id == PEER_NONE)
            return false;
        selector->peers |= peer_bit((uint32_t)id);
        line_next(line);
        return true;
    }
    for (uint32_t i = SELECT_SET + 1; i < SELECT_NAMES; i++) {
        if (!line_is(line, select_words[i])) continue;
        if (i == SELECT_REST && first && !memchr(line->next, '>', (size_t)(line->end - line->next)))
            line_error(line, "'rest' needs an earlier group, as in: partition leader | rest");
        selector->words |= 1u << i;
        line_next(line);
        return true;
    }

    name_set name = peer_names_accept(line);
    selector_add_names(selector, line->names, name);
    return name != 0;
}

static const char not_a_count[] =
    "a number before a word such as `followers` is a peer, and not a count; for several "
    "followers, write their numbers, or name them in a plan: `name follower as a`";
static const char repeated[] =
    "a repeated word adds no peer; for several followers, write their numbers, or name them in a "
    "plan: `name follower as a`";
static const char overlapping[] =
    "these peers overlap; write only the wider word, or else only numbers and names";

/* Return what is doubtful about adding one name to the earlier ones of its group, or NULL. */
static const char *find_doubt(const struct selector *earlier, const struct selector *name)
{
    const uint32_t countable = SELECT_BIT(FOLLOWER) | SELECT_BIT(FOLLOWERS) | SELECT_BIT(RANDOM);
    if (earlier->peers != 0 && (name->words & countable) != 0) return not_a_count;

    bool repeats_word = (earlier->words & name->words & ~SELECT_BIT(NAMES)) != 0;
    bool repeats_peer = (earlier->peers & name->peers) != 0 || (earlier->names & name->names) != 0;
    if (repeats_word || repeats_peer) return repeated;

    uint32_t words = earlier->words | name->words;
    bool has_two = earlier->words != 0 || earlier->peers != 0;
    bool has_one_follower = (words & SELECT_BIT(FOLLOWER)) || (earlier->peers | name->peers) != 0;
    if (has_two && (words & SELECT_BIT(ALL))) return overlapping;
    return has_one_follower && (words & SELECT_BIT(FOLLOWERS)) ? overlapping : NULL;
}

/* Like accept_name, for a group that may have earlier names. */
static bool add_name(struct line_parser *line, uint32_t peers, bool first,
                     struct selector *selector)
{
    struct selector name = { 0 };
    if (!accept_name(line, peers, first, &name)) return false;
    if (line->doubt == NULL) line->doubt = find_doubt(selector, &name);

    selector->words |= name.words;
    selector->peers |= name.peers;
    selector_add_names(selector, name.name_table, name.names);
    return true;
}

static bool is_end_of_group(const struct line_parser *line)
{
    return line_at_end(line) || line_is(line, "|") || line_is(line, ">");
}

void selector_parse(struct line_parser *line, uint32_t peers, bool first, const char *const *after,
                    size_t after_count, struct selector *selector)
{
    *selector = (struct selector){ 0 };
    if (!accept_name(line, peers, first, selector)) {
        report_expected_peer(line, peers, NULL, 0);
        return;
    }
    while (!is_end_of_group(line)) {
        for (size_t i = 0; i < after_count; i++)
            if (line_is(line, after[i])) return;
        if (!add_name(line, peers, first, selector)) {
            report_expected_peer(line, peers, after, after_count);
            return;
        }
    }
}

void selector_parse_link_end(struct line_parser *line, uint32_t peers, bool first,
                             struct selector *selector)
{
    *selector = (struct selector){ 0 };
    do {
        if (line_accept(line, clients_word)) {
            selector->has_clients = true;
        } else if (!add_name(line, peers, first, selector)) {
            report_expected_peer(line, peers, NULL, 0);
            return;
        }
    } while (!is_end_of_group(line));
}

void selector_parse_one(struct line_parser *line, uint32_t peers, struct selector *selector)
{
    struct line_parser before = *line;
    *selector = (struct selector){ 0 };
    if (accept_name(line, peers, false, selector) && (selector->words & ~SELECT_ONE_PEER) == 0)
        return;
    *line = before;

    char names[256] = "";
    out_known_names(&(struct out){ names, sizeof(names), 0 }, line);
    line_expected(line, "one peer (1..%u%s, leader, follower, candidate or random)",
                  peers > 0 ? peers : PEER_MAX, names);
}

void selector_print(struct out *out, const struct selector *selector)
{
    const char *separator = selector->has_clients ? " " : "";
    if (selector->has_clients) out_add(out, "%s", clients_word);
    for (uint32_t i = SELECT_SET + 1; i < SELECT_NAMES; i++) {
        if (!((selector->words >> i) & 1)) continue;
        out_add(out, "%s%s", separator, select_words[i]);
        separator = " ";
    }
    if (selector->names != 0) {
        out_add(out, "%s", separator);
        peer_names_print(out, selector->name_table, selector->names, " ");
        separator = " ";
    }
    if (selector->peers != 0) out_add(out, "%s", separator);
    out_peers(out, selector->peers);
}

void selector_print_after(struct out *out, const char *before, const struct selector *selector)
{
    if (selector_is_empty(selector)) return;

    out_add(out, "%s", before);
    selector_print(out, selector);
}

/* Return a random member of `set`, or the empty set if `set` is empty. */
static peer_set random_peer(peer_set set, struct rng *rng)
{
    if (set == 0) return 0;
    uint64_t skip = rng_range(rng, 0, peer_count(set) - 1);
    for (; skip > 0; skip--) set &= set - 1;
    return set & -set;
}

/* Return `wanted` random peers of `left`. Every combination is equally likely. */
static peer_set random_peers(peer_set left, uint32_t wanted, struct rng *rng)
{
    peer_set set = 0;
    for (; left != 0; left &= left - 1) {
        if (rng_range(rng, 1, peer_count(left)) > wanted) continue;
        set |= left & -left;
        wanted--;
    }
    return set;
}

peer_set selector_resolve(const struct selector *selector, const struct cluster_view *view,
                          peer_set named, struct rng *rng)
{
    uint32_t n = view->slots;
    CHECK(n <= PEER_MAX);
    peer_set all = peers_up_to(n), set = selector->peers;
    set |= named_peers_resolve(&view->named, selector->names);
    peer_set leader = view->leader == PEER_NONE ? 0 : peer_bit(view->leader);
    if (selector->words & SELECT_BIT(LEADER)) set |= leader;
    if (selector->words & SELECT_BIT(ACTOR)) set |= peer_bit(view->actor);
    peer_set voting =
        view->configuration.voters != 0 ? configuration_voters(&view->configuration) : all;
    peer_set followers = voting & view->alive & ~view->candidates & ~view->leaders & ~leader;
    if (selector->words & SELECT_BIT(FOLLOWER)) set |= random_peer(followers, rng);
    if (selector->words & SELECT_BIT(FOLLOWERS)) set |= followers;
    if (selector->words & SELECT_BIT(CANDIDATE))
        set |= random_peer(all & view->alive & view->candidates & ~leader, rng);
    if (selector->words & SELECT_BIT(RANDOM)) set |= random_peer(all, rng);

    peer_set voters = view->configuration.voters != 0 ? view->configuration.voters : all;
    uint32_t majority = configuration_majority(voters);
    if (selector->words & SELECT_BIT(MINORITY))
        set |= random_peers(voters, peer_count(voters) - majority, rng);
    if (selector->words & SELECT_BIT(MAJORITY)) set |= random_peers(voters, majority, rng);

    if (selector->words & SELECT_BIT(ALL)) set |= all;
    if (selector->words & SELECT_BIT(REST)) set |= all & ~named;
    return set & all;
}

uint32_t selector_choose_for_name(const struct selector *selector, uint32_t index,
                                  const struct cluster_view *view, struct rng *rng)
{
    peer_set possible;
    if (selector->words == SELECT_BIT(FOLLOWER))
        possible =
            selector_resolve(&(struct selector){ .words = SELECT_BIT(FOLLOWERS) }, view, 0, rng);
    else if (selector->words == SELECT_BIT(CANDIDATE)) possible = view->candidates & view->alive;
    else if (selector->words == SELECT_BIT(RANDOM)) possible = peers_up_to(view->slots);
    else possible = selector_resolve(selector, view, 0, rng);
    if (possible == 0) return PEER_NONE;

    peer_set unnamed = possible & ~named_peers_resolve(&view->named, ~name_bit(index));
    peer_set chosen = unnamed != 0 ? unnamed : possible;
    if (peer_count(chosen) > 1) chosen = random_peer(chosen, rng);
    return (uint32_t)__builtin_ctzll(chosen);
}

void selector_resolve_groups(const struct selector *groups, uint32_t count,
                             const struct cluster_view *view, struct rng *rng, peer_set *sets)
{
    bool starts_with_rest = count > 0 && (groups[0].words & SELECT_BIT(REST)) != 0;
    peer_set named = 0;
    for (uint32_t i = 0; i < count; i++) {
        uint32_t at = starts_with_rest ? count - 1 - i : i;
        sets[at] = selector_resolve(&groups[at], view, named, rng);
        named |= sets[at];
    }
}

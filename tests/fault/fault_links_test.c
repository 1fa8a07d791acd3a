/* tests/fault/fault_links_test.c - tests which peers each selector matches, and how commands change
 * link rules. */
#include <stdio.h>
#include <string.h>

#include "fault/command.h"
#include "fault/syntax/command_syntax.h"
#include "tests/harness/group.h"

#define PEERS 5
#define SEED 7u

static struct command parse(const char *text)
{
    static char line[256];
    struct command command;
    struct parse_error error;
    snprintf(line, sizeof(line), "%s", text);
    if (command_parse_line(line, 0, &command, &error) != ERR_OK)
        fail_msg("%s: %s", text, error.text);
    return command;
}

/* Format the links as text, with a row for each sender and a letter for each receiver. */
static void picture(const struct link_table *table, uint32_t peers, char *text)
{
    for (uint32_t from = 1; from <= peers; from++) {
        for (uint32_t to = 1; to <= peers; to++) {
            const struct link_rule *rule = &table->rule[from][to];
            *text++ = rule->cut ? 'x' : link_rule_is_faultless(rule) ? '.' : 'f';
        }
        *text++ = from == peers ? '\0' : ' ';
    }
}

static const struct apply_row {
    const char *lines; /* separated by semicolons */
    const char *links;
    uint32_t changed; /* number of links changed by the last command */
} apply_rows[] = {
    { "cut 1 > 2", ".x... ..... ..... ..... .....", 1 },
    { "cut 1 > all", ".xxxx ..... ..... ..... .....", 4 },
    { "cut rest > leader", "..x.. ..x.. ..... ..x.. ..x..", 4 },
    { "cut leader > rest", "..... ..... xx.xx ..... .....", 4 },
    { "cut 1 > 2; cut 1 > 2", ".x... ..... ..... ..... .....", 0 },
    { "isolate 2", ".x... x.xxx .x... .x... .x...", 8 },
    { "isolate 1 2", ".xxxx x.xxx xx... xx... xx...", 14 },
    { "isolate 63", "..... ..... ..... ..... .....", 0 },
    { "partition leader 1 | rest", ".x.xx x.x.. .x.xx x.x.. x.x..", 12 },
    { "partition 1 | 2", ".x... x.... ..... ..... .....", 2 },
    { "partition 1 | 2 | rest", ".xxxx x.xxx xx... xx... xx...", 14 },
    /* peer 3 is the leader, so it is in the first group */
    { "partition leader | 3 4", "..... ..... ...x. ..x.. .....", 2 },
    { "partition all | rest", "..... ..... ..... ..... .....", 0 },
    { "drop 5% on 1 > 2 3", ".ff.. ..... ..... ..... .....", 2 },
    { "drop 5% on 2", ".f... f.fff .f... .f... .f...", 8 },
    { "delay 1ms on all", ".ffff f.fff ff.ff fff.f ffff.", 20 },
    { "drop 5%; drop 0%", "..... ..... ..... ..... .....", 20 },
    { "drop 5% dup 1%; drop 0% on 1", ".ffff f.fff ff.ff fff.f ffff.", 8 },
    { "drop 5%; isolate 1; heal", "..... ..... ..... ..... .....", 20 },
    { "isolate 1; heal 2", ".xxxx x.... x.... x.... x....", 0 }, /* peer 1 is still isolated */
    { "isolate 1 2; heal 1", ".x... x.xxx .x... .x... .x...", 6 },
    { "isolate 1; isolate 2; heal", "..... ..... ..... ..... .....", 14 },
    /* a command that names both ends of a link heals it, even if one of the peers is isolated */
    { "isolate 1; heal 1 > 2", "..xxx x.... x.... x.... x....", 1 },
    { "isolate 1; heal 1 > 2; heal 2", ".xxxx x.... x.... x.... x....", 1 },
    { "cut all > all; drop 5%; heal 1 2 > 2 3", "...xx x..xx xx.xx xxx.x xxxx.", 3 },
    { "isolate 1; heal 1; heal 2", "..... ..... ..... ..... .....", 0 },
    { "cut 1 > 2; corrupt 1% on 1 > 2; heal 1", "..... ..... ..... ..... .....", 1 },
    { "drop 5%; isolate 1; heal cuts", ".ffff f.fff ff.ff fff.f ffff.", 8 },
    { "drop 5%; isolate 1; heal cuts 1 > 2", ".fxxx x.fff xf.ff xff.f xfff.", 1 },
    { "drop 5%; isolate 1 2; heal cuts 1", ".xfff x.xxx fx.ff fxf.f fxff.", 6 },
    { "drop 5%; heal cuts", ".ffff f.fff ff.ff fff.f ffff.", 0 },
    { "reorder on leader > 1", "..... ..... f.... ..... .....", 1 },
    { "kill all", "..... ..... ..... ..... .....", 0 },
    { "slow-disk 5ms", "..... ..... ..... ..... .....", 0 },
};

static void commands_change_the_expected_links(void **state)
{
    const struct apply_row *row = *state;
    static struct link_table table;
    const struct cluster_view view = { .slots = PEERS, .leader = 3, .alive = peers_up_to(PEERS) };
    struct rng rng;
    char lines[128], links[64];
    uint32_t changed = 0;
    memset(&table, 0, sizeof(table));
    rng_seed(&rng, SEED, 0, 0);
    snprintf(lines, sizeof(lines), "%s", row->lines);
    char *rest = lines;
    for (char *line; (line = strsep(&rest, ";")) != NULL;) {
        struct command command = parse(line);
        changed = command_apply_links(&command, &view, &rng, &table);
    }
    picture(&table, PEERS, links);
    assert_string_equal(links, row->links);
    assert_int_equal(changed, row->changed);
    /* a peer has no link to itself, and there is no peer 0 */
    for (uint32_t id = 0; id <= PEER_MAX; id++) {
        assert_true(link_rule_is_faultless(&table.rule[id][id]));
        assert_true(link_rule_is_faultless(&table.rule[0][id]));
        assert_true(link_rule_is_faultless(&table.rule[id][PEER_MAX]));
    }
}

static void link_fields_are_set_independently(void **unused)
{
    static struct link_table table;
    const struct cluster_view view = { .slots = 2 };
    struct rng rng = { 1 };
    const char *const lines[] = { "drop 1%",    "delay 1ms..2ms", "dup 3%",  "reorder 4%",
                                  "corrupt 5%", "cut 1 > 2",      "drop 6%", "unreliable long" };
    for (size_t i = 0; i < COUNT(lines); i++) {
        struct command command = parse(lines[i]);
        command_apply_links(&command, &view, &rng, &table);
    }
    const struct link_rule wanted = { .delay_min_ns = NS_PER_MS,
                                      .delay_max_ns = 2 * NS_PER_MS,
                                      .loss_ppm = 60000,
                                      .dup_ppm = 30000,
                                      .reorder_ppm = 40000,
                                      .corrupt_ppm = 50000,
                                      .cut = 1,
                                      .unreliable = UNRELIABLE_LONG };
    assert_memory_equal(&table.rule[1][2], &wanted, sizeof(wanted));
    assert_true(link_rule_is_valid(&table.rule[1][2]));
    UNUSED(unused);
}

static peer_set resolve(const char *words, const struct cluster_view *view, peer_set named,
                        struct rng *rng)
{
    char line[128];
    snprintf(line, sizeof(line), "partition 63 | %s", words);
    struct command command = parse(line);
    return selector_resolve(&command.group[1], view, named, rng);
}

static void other_selectors_use_no_random_numbers(void **unused)
{
    struct cluster_view view = { .slots = 5, .leader = 2, .alive = peers_up_to(5) };
    struct rng rng = { 9 };
    assert_int_equal(resolve("leader", &view, 0, &rng), peer_bit(2));
    assert_int_equal(resolve("leader 1 4", &view, 0, &rng),
                     peer_bit(1) | peer_bit(2) | peer_bit(4));
    assert_int_equal(resolve("all", &view, 0, &rng), peers_up_to(5));
    assert_int_equal(resolve("rest", &view, peer_bit(2) | peer_bit(5), &rng),
                     peer_bit(1) | peer_bit(3) | peer_bit(4));
    assert_int_equal(resolve("rest 2", &view, peers_up_to(5), &rng), peer_bit(2));
    assert_int_equal(resolve("6", &view, 0, &rng), 0); /* peer 6 does not exist */
    view.leader = PEER_NONE;
    assert_int_equal(resolve("leader", &view, 0, &rng), 0);
    assert_int_equal(resolve("candidate", &view, 0, &rng), 0);
    /* no peer matches, so the RNG was not advanced */
    assert_true(rng.state == 9);
    UNUSED(unused);
}

/* Random selectors choose each matching peer about equally often, and never choose any other
 * peer. */
static void random_selectors_choose_all_matching_peers(void **unused)
{
    enum { DRAWS = 10000 };
    enum { PEER_COUNT = 8 };
    const peer_set all = peers_up_to(PEER_COUNT);
    const struct cluster_view view = { .slots = PEER_COUNT,
                                       .leader = 2,
                                       .leaders = peer_bit(2) | peer_bit(5),
                                       .candidates = peer_bit(3) | peer_bit(4) | peer_bit(6),
                                       .alive = all & ~peer_bit(6) & ~peer_bit(7) };
    const struct {
        const char *word;
        peer_set from;
        uint32_t size;
    } rows[] = {
        /* peer 5 is an old leader, and peers 6 and 7 are dead */
        { "follower", 1 << 1 | 1 << 8, 1 }, { "candidate", 1 << 3 | 1 << 4, 1 },
        { "random", view.alive, 1 },        { "minority", view.alive, 3 },
        { "majority", view.alive, 5 },
    };
    for (size_t i = 0; i < COUNT(rows); i++) {
        uint32_t seen[PEER_MAX + 1] = { 0 };
        struct rng rng;
        rng_seed(&rng, SEED, i, 0);
        for (uint32_t draw = 0; draw < DRAWS; draw++) {
            peer_set set = resolve(rows[i].word, &view, 0, &rng);
            assert_int_equal(peer_count(set), rows[i].size);
            for (uint32_t id = 1; id <= PEER_COUNT; id++) seen[id] += peer_in(set, id);
        }
        for (uint32_t id = 1; id <= PEER_COUNT; id++) {
            uint32_t wanted = DRAWS * rows[i].size / peer_count(rows[i].from);
            if (!peer_in(rows[i].from, id)) assert_int_equal(seen[id], 0);
            else assert_in_range(seen[id], wanted - 250, wanted + 250); /* 5 standard deviations */
        }
    }
    UNUSED(unused);
}

static void minority_and_majority_have_the_right_size(void **unused)
{
    for (uint32_t n = 1; n <= PEER_MAX; n++) {
        const struct cluster_view view = { .slots = n };
        struct rng rng = { n };
        peer_set minority = resolve("minority", &view, 0, &rng);
        peer_set majority = resolve("majority", &view, 0, &rng);
        assert_int_equal(peer_count(minority), (n - 1) / 2);
        assert_int_equal(peer_count(majority), n / 2 + 1);
        assert_true(((minority | majority) & ~peers_up_to(n)) == 0);
    }
    UNUSED(unused);
}

static void same_random_bits_select_the_same_peers(void **unused)
{
    const struct cluster_view view = { .slots = 63, .alive = peers_up_to(63) };
    struct rng a, b;
    rng_seed(&a, SEED, 0, 0);
    rng_seed(&b, SEED, 0, 0);
    for (int i = 0; i < 100; i++)
        assert_true(resolve("minority random follower", &view, 0, &a) ==
                    resolve("follower random minority", &view, 0, &b));
    UNUSED(unused);
}

int main(void)
{
    GROUP_ROWS(apply_rows, lines, commands_change_the_expected_links);
    GROUP_TEST(link_fields_are_set_independently);
    GROUP_TEST(other_selectors_use_no_random_numbers);
    GROUP_TEST(random_selectors_choose_all_matching_peers);
    GROUP_TEST(minority_and_majority_have_the_right_size);
    GROUP_TEST(same_random_bits_select_the_same_peers);
    return group_run("fault_apply");
}

/* tests/cluster/lab/lab_check_test.c - the lab's checks detect deliberate errors. */
#include "tests/harness/group.h"
#include "tests/harness/lab/lab.h"

#define SERVERS 3

/* ---- leaders ---- */

static struct claim_row {
    const char *name;
    struct lab_claim claims[SERVERS];
    size_t leader; /* index of the leader in `claims`, or SERVERS if there is none */
    const char *leaders_wrong, *terms_wrong;
} claim_rows[] = {
    { "no server leads",
      { { 0, 1, false }, { 1, 1, false }, { 2, 1, false } },
      SERVERS,
      NULL,
      NULL },
    { "one server leads", { { 0, 2, false }, { 1, 2, true }, { 2, 2, false } }, 1, NULL, NULL },
    { "a leader of an earlier term is ignored",
      { { 0, 1, true }, { 1, 3, true }, { 2, 2, true } },
      1,
      NULL,
      "servers disagree on the term: server 0 has 1, server 1 has 3" },
    { "two leaders in one term",
      { { 0, 4, true }, { 1, 4, false }, { 2, 4, true } },
      0,
      "term 4 has two leaders: 0 and 2",
      NULL },
    { "two leaders in an earlier term",
      { { 0, 2, true }, { 1, 2, true }, { 2, 4, true } },
      1,
      "term 2 has two leaders: 0 and 1",
      "servers disagree on the term: server 0 has 2, server 2 has 4" },
    { "the last server has a different term",
      { { 0, 2, true }, { 1, 2, false }, { 2, 1, false } },
      0,
      NULL,
      "servers disagree on the term: server 0 has 2, server 2 has 1" },
};

static void assert_error(const char *output, const char *expected)
{
    if (expected == NULL) assert_null(output);
    else assert_string_equal(output != NULL ? output : "nothing", expected);
}

static void claims_are_checked(void **state)
{
    const struct claim_row *row = *state;
    size_t leader;
    const char *output = lab_leaders_error(row->claims, SERVERS, &leader);
    assert_error(output, row->leaders_wrong);
    if (output == NULL) assert_int_equal(leader, row->leader);
    assert_error(lab_terms_error(row->claims, SERVERS), row->terms_wrong);
}

/* ---- applied entries ---- */

struct report {
    uint32_t server;
    uint64_t index, term;
    const char *command; /* NULL after the last entry */
};
static struct report_row {
    const char *name;
    struct report report[5];
    /* the expected error for the last entry; all earlier entries are correct */
    const char *last_wrong;
} report_rows[] = {
    { "equal logs",
      { { 0, 1, 1, "a" }, { 1, 1, 1, "a" }, { 0, 2, 1, "b" }, { 1, 2, 1, "b" } },
      NULL },
    { "one server has applied fewer entries",
      { { 0, 1, 1, "a" }, { 0, 2, 1, "b" }, { 2, 1, 1, "a" } },
      NULL },
    { "a different command",
      { { 0, 1, 1, "a" }, { 0, 2, 1, "b" }, { 1, 1, 1, "a" }, { 1, 2, 1, "c" } },
      "index 2: server 1 applied 'c' (term 1), but another server applied 'b' (term 1)" },
    { "a different term",
      { { 0, 1, 1, "a" }, { 1, 1, 2, "a" } },
      "index 1: server 1 applied 'a' (term 2), but another server applied 'a' (term 1)" },
    { "the first applied entry is not entry 1",
      { { 0, 2, 1, "a" } },
      "server 0 applied index 2 after index 0" },
    { "a gap", { { 0, 1, 1, "a" }, { 0, 3, 1, "b" } }, "server 0 applied index 3 after index 1" },
    { "applied twice",
      { { 0, 1, 1, "a" }, { 0, 1, 1, "a" } },
      "server 0 applied index 1 after index 1" },
};

static void entries_are_checked(void **state)
{
    const struct report_row *row = *state;
    uint64_t applied[SERVERS] = { 0 };
    struct lab_log agreed = { 0 };
    for (size_t i = 0; row->report[i].command != NULL; i++) {
        const struct report *report = &row->report[i];
        struct lab_entry entry = { report->index, report->term, "start", report->command };
        const char *output =
            lab_entry_error(&agreed, &applied[report->server], report->server, &entry);
        assert_error(output, row->report[i + 1].command == NULL ? row->last_wrong : NULL);
    }
    lab_log_clear(&agreed);
}

int main(void)
{
    GROUP_ROWS(claim_rows, name, claims_are_checked);
    GROUP_ROWS(report_rows, name, entries_are_checked);
    return group_run("lab checks");
}

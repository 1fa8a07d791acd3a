/* tests/explore/main.c - ringside-explore: try every order of events in a small cluster. */
#include "base/process/interrupt.h"
#include "base/text.h"
#include "ctl/options/options.h"
#include "ctl/options/usage.h"
#include "node/bugs/bug.h"
#include "tests/explore/explore_describe.h"
#include "tests/explore/explore_plan.h"

#include <locale.h>
#include <math.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum { MIB = 1 << 20 };
static const uint64_t MEMORY_MAX = 4ull << 30, PROGRESS_NS = 5 * NS_PER_S,
                      PROGRESS_TERMINAL_NS = 200000000;

struct command_line {
    struct explore_options options;
    const struct bug *bug;
    const char *plan; /* path of the plan to write, "-" for standard output, or NULL for no plan */
    bool is_asymmetric;
};

static const char description[] =
    "Try every order of events in a small cluster, breadth first. Messages are delivered in any "
    "order, dropped and duplicated, timers expire, clients propose entries, and peers crash and "
    "restart. After each event, Raft's invariants are checked over the whole history.\n"
    "\v"
    "A peer handles each event completely: it saves, sends and applies everything that the event "
    "causes. The options limit the number of proposals, timeouts and faults of each kind (0 to 15, "
    "default: 1, timeouts: 3, snapshots and changes: 0). "
    "Deliveries and restarts are not limited. If more than "
    "--messages messages are in flight, some are lost; every choice of lost messages is tried.\n\n"
    "There is no time: a peer can time out at any moment, a follower grants a pre-vote even if it "
    "has just heard from a leader, and a change never times out. Joint configurations, requested "
    "transfers, check-quorum and reads are not explored; use ringside sim for them.\n\n"
    "States that differ only in the peers' numbers count as one. The search stores a 64-bit "
    "fingerprint of each state. The probability that two of n states have the same fingerprint is "
    "below n*n/2^65, which is 0.03% for 10^8 states.\n\n"
    "If an invariant is violated, the shortest sequence of events that causes this is printed. If "
    "memory runs out, the search stops and prints the last depth that it completed.\n\n"
    "Exit codes: 0 no violation within the bounds, 1 bad input or an incomplete search, 3 an "
    "invariant was violated.";

/* Find the bug. Reject bugs outside the Raft core, because explore runs only the core. */
static err_t parse_bug(const char *name, void *context)
{
    struct command_line *line = context;
    line->bug = bug_find(name);
    if (line->bug == NULL) return ERR_INPUT;
    bug_rules(line->bug, &line->options.rules);
    if (memcmp(&line->options.rules, &rules_raft, sizeof(rules_raft)) != 0) return ERR_OK;
    return err_set(ERR_INPUT,
                   "--bug %s: this bug is outside the Raft core, so explore cannot find it; "
                   "use ringside sim",
                   name);
}

/* Reject a bug whose code would never run. */
static err_t check_bug(const struct bug *bug, const struct bounds *bounds)
{
    if (bug == NULL) return ERR_OK;

    const char *missing = bug_missing_setting(bug, &(struct features){ .pre_vote = true });
    if (missing != NULL)
        return err_set(ERR_INPUT, "--bug %s needs '%s', which explore lacks; use ringside sim",
                       bug->name, missing);
    if (bug->needs.pre_vote && !bounds->pre_vote)
        return err_set(ERR_INPUT, "--bug %s needs --pre-vote", bug->name);
    if (bug->group == BUG_MEMBERSHIP && bounds->budgets[BUDGET_CHANGES] == 0)
        return err_set(ERR_INPUT, "--bug %s needs --changes 1 or more", bug->name);
    return ERR_OK;
}

/* ---- printing ---- */

static double millions_per_minute(uint64_t states, uint64_t elapsed_ns)
{
    return elapsed_ns == 0 ? 0 : (double)states * 60e3 / (double)elapsed_ns;
}

static void print_progress(const struct explore_progress *progress, void *context)
{
    bool terminal = *(bool *)context;
    fprintf(stderr,
            "%sdepth %u: %.1f M states, frontier %.1f M, %.1f M states per minute, %llu MiB%s",
            terminal ? "\r\033[K" : "", progress->depth, (double)progress->states / 1e6,
            (double)progress->frontier / 1e6,
            millions_per_minute(progress->states, progress->elapsed_ns), U(progress->bytes) / MIB,
            terminal ? "" : "\n");
    fflush(stderr);
}

static void print_bounds(const struct command_line *line)
{
    const struct bounds *bounds = &line->options.bounds;
#define BUDGET_WORD(name, word, help) word,
    static const char *const words[] = { BUDGET_LIST(BUDGET_WORD) };
#undef BUDGET_WORD
    printf("%u peers", bounds->peers);
    if (bounds->voters != 0) printf(" (%u voting at first)", bounds->voters);
    if (line->bug != NULL) printf(" with bug %s", line->bug->name);
    if (bounds->pre_vote) printf("; pre-vote");
    printf("; limits:");
    for (uint32_t i = 0; i < BUDGET_COUNT; i++) printf(" %s %u,", words[i], bounds->budgets[i]);
    printf(" messages in flight %u%s%s%s\n", bounds->messages,
           bounds->noop ? "; a new leader appends an entry" : "",
           bounds->torn ? "; peers also crash before they save their state" : "",
           line->options.symmetry ? "" : "; symmetric states are counted separately");
    if (bounds->budgets[BUDGET_CHANGES] > 0)
        printf("not explored: joint configurations, and changes that time out\n");
}

static void print_end(const struct explore_result *result, const struct explore_options *options)
{
    switch (result->end) {
    case EXPLORED_ALL:
        printf(
            "no violation found: all states within the bounds were checked, up to %u events deep\n",
            result->depth - 1);
        break;
    case EXPLORED_DEPTH:
        printf("no violation found in any sequence of up to %u events\n", result->depth);
        break;
    case EXPLORED_OUT_OF_MEMORY:
        printf("incomplete: memory is full (%llu MiB, --memory); no violation found in any "
               "sequence of up to %u events\n",
               U(options->memory_bytes) / MIB, result->depth);
        break;
    case EXPLORED_TOO_LARGE:
        printf("incomplete: a state holds at most %d entries, %d terms and %d configurations; no "
               "violation found in any sequence of up to %u events\n",
               STATE_LOG_SIZE, STATE_TERMS, STATE_CONFIGURATIONS, result->depth);
        break;
    case EXPLORED_INTERRUPTED:
        printf("incomplete: a signal has arrived; no violation found in any sequence of up to %u "
               "events\n",
               result->depth);
        break;
    case EXPLORED_VIOLATION: break;
    }
}

static void print_statistics(const struct explore_result *result)
{
#define ACTION_WORD(name, text) text,
    static const char *const words[] = { ACTION_LIST(ACTION_WORD) };
#undef ACTION_WORD
    double states = (double)result->states;
    printf("%llu distinct states, %llu events:", U(result->states), U(result->events));
    for (uint32_t i = 0; i < ACTION_KINDS; i++)
        if (i == 0 || result->executed[i] > 0)
            printf("%s %llu %s", i > 0 ? "," : "", U(result->executed[i]), words[i]);
    printf(
        "\n%llu elections won, %llu commits, %llu messages lost because too many were in flight\n",
        U(result->elections), U(result->commits), U(result->lost));
    printf("%.2f s, %.1f M states per minute on one core; %.1f MiB, %.0f bytes per state; "
           "probability of a fingerprint collision: %.1g\n",
           (double)result->elapsed_ns / 1e9,
           millions_per_minute(result->states, result->elapsed_ns),
           (double)result->bytes / (double)MIB, (double)result->bytes / states,
           states * states / ldexp(1, 65));
}

/* Write the violation as a plan. */
static err_t write_plan(const struct command_line *line, const struct explore_result *result)
{
    char *text = explore_plan(&line->options, result, line->bug != NULL ? line->bug->name : NULL);
    if (text == NULL) return err_set(ERR_SYSTEM, "out of memory");
    err_t err = output_write("--plan", line->plan, text);
    free(text);
    return err;
}

static uint64_t default_memory_limit(void)
{
    long pages = sysconf(_SC_PHYS_PAGES), size = sysconf(_SC_PAGESIZE);
    if (pages <= 0 || size <= 0) return MEMORY_MAX;
    return MIN_OF(MEMORY_MAX, (uint64_t)pages * (uint64_t)size / 2);
}

static int run(struct command_line *line, bool is_terminal)
{
    static struct explore_result result;
    const struct explore_options *options = &line->options;
    bug_rules(line->bug, &line->options.rules);
    interrupt_catch();
    if (check_bug(line->bug, &options->bounds) != ERR_OK || explore(options, &result) != ERR_OK)
        return subcommand_fail(NULL);

    if (is_terminal) fprintf(stderr, "\r\033[K");
    print_bounds(line);
    if (result.end == EXPLORED_VIOLATION) explore_describe(stdout, options, &result);
    print_end(&result, options);
    print_statistics(&result);

    if (result.end == EXPLORED_VIOLATION) {
        bool is_written = line->plan == NULL || write_plan(line, &result) == ERR_OK;
        return is_written ? EXIT_UNSAFE : subcommand_fail(NULL);
    }

    bool is_complete = result.end == EXPLORED_ALL || result.end == EXPLORED_DEPTH;
    if (!is_complete) return EXIT_INPUT;
    if (result.elections > 0) return EXIT_OK;

    err_set(ERR_INPUT, "nothing was tested: no leader can be elected within these limits");
    return subcommand_fail(NULL);
}

static const struct option_row option_rows[] = {
    { .heading = "Bounds" },
    { "peers", 'n', "N", "number of peers, 1 to 5 (default: 3)",
      SETS_NUMBER(command_line, options.bounds.peers, 1, STATE_PEERS) },
#define BUDGET_ROW(kind, word, help)                                                               \
    { word, 0, "N", help, SETS_NUMBER(command_line, options.bounds.budgets[BUDGET_##kind], 0, 15) },
    BUDGET_LIST(BUDGET_ROW)
#undef BUDGET_ROW
        { "messages", 0, "N", "maximum number of messages in flight, 1 to 10 (default: 2)",
          SETS_NUMBER(command_line, options.bounds.messages, 1, STATE_MESSAGES) },
    { "depth", 0, "N", "maximum number of events (default: as many as the bounds allow)",
      SETS_NUMBER(command_line, options.depth, 1, EXPLORE_DEPTH_MAX) },
    { "voters", 0, "N", "only peers 1 to N are members at first (default: all)",
      SETS_NUMBER(command_line, options.bounds.voters, 1, STATE_PEERS) },
    { .heading = "Behavior of the peers" },
    { "pre-vote", 0, NULL, "ask for pre-votes before an election [T §9.6]",
      SETS_FLAG(command_line, options.bounds.pre_vote) },
    { "noop", 0, NULL, "a new leader appends an empty entry [R §8]",
      SETS_FLAG(command_line, options.bounds.noop) },
    { "crash-before-save", 0, NULL,
      "also crash peers that have sent messages but have not saved their state yet",
      SETS_FLAG(command_line, options.bounds.torn) },
    { .heading = "Search" },
    { "no-symmetry", 0, NULL, "count states separately if they differ only in the peers' numbers",
      SETS_FLAG(command_line, is_asymmetric) },
    { "memory", 0, "SIZE",
      "memory limit for the search (default: 4G, but at most half of the machine's memory)",
      SETS_BYTES(command_line, options.memory_bytes) },
    { .heading = "Behavior of the peers" },
    { "bug", 0, "NAME", "run all peers with a published bug; for a list: ringside bugs",
      .parse = parse_bug },
    { .heading = "Output" },
    { "plan", 0, "FILE",
      "write a violation as a plan to FILE, for ringside sim; - is standard output",
      SETS_OUTPUT(command_line, plan, "# Shortest violation of ") },
    { 0 },
};

static const struct syntax syntax = {
    NULL,
    description,
    0,
    0,
    .examples = { "ringside-explore --peers 2",
                  "ringside-explore --bug stale-vote-reply --plan found.plan" },
    .options = option_rows,
};

static int parse_and_run(int argc, char **argv)
{
    bool is_terminal = isatty(STDERR_FILENO);
    struct command_line line = { .options = { .bounds = { .peers = 3,
                                                          .messages = 2,
                                                          .budgets = { [BUDGET_TIMEOUTS] = 3,
                                                                       [BUDGET_HEARTBEATS] = 1,
                                                                       [BUDGET_PROPOSALS] = 1,
                                                                       [BUDGET_DROPS] = 1,
                                                                       [BUDGET_DUPLICATES] = 1,
                                                                       [BUDGET_CRASHES] = 1 } },
                                              .depth = EXPLORE_DEPTH_MAX,
                                              .memory_bytes = default_memory_limit(),
                                              .progress_ns =
                                                  is_terminal ? PROGRESS_TERMINAL_NS : PROGRESS_NS,
                                              .progress = print_progress,
                                              .context = &is_terminal } };
    argv[0] = NULL; /* this program has no subcommands */
    if (options_parse(&syntax, &line, argc, argv) < 0) return EXIT_INPUT;
    line.options.symmetry = !line.is_asymmetric;
    return run(&line, is_terminal);
}

int main(int argc, char **argv)
{
    setlocale(LC_CTYPE, "");
    return output_finish(parse_and_run(argc, argv));
}

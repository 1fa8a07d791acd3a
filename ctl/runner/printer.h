/* ctl/runner/printer.h - decides which results are printed, and in which order. The runner only
 * says what has happened, so it need not know whether a person or a program reads the output.
 * Owns   two printers. In the brief one, which is the default, a pass is one line, and a failure
 *        begins with its cause. The full one is for TAP and for -v, and has all fields and notes.
 * Leaves the sentences that both use to ctl/runner/report.h, and margins, colors and escaping to
 *        base/tap_output.h. */
#ifndef CTL_RUNNER_PRINTER_H
#define CTL_RUNNER_PRINTER_H

#include "base/tap_output.h"

struct failed_seed;
struct run_result;
struct test_point;

/* The parts of the verdict of a failure in virtual time. The smallest plan follows them. */
enum failure_section {
    SECTION_END,
    SECTION_CAUSE,
    SECTION_REMARKS,
    SECTION_PLAN, /* a random one that will not be shrunk */
    SECTION_FILES,
    SECTION_HARM,
    SECTION_RERUN_COMMAND,
    SECTION_DEBUG_COMMAND,
    SECTION_HARM_COMMAND,
    SECTION_PLAY_COMMAND,
};

struct printer {
    bool shows_steps;             /* of a single run, and what its peers write to stderr */
    bool heads_plan_with_command; /* the smallest plan; otherwise, its command follows it */
    bool ends_with_commands;      /* that run each failure again, so a verdict needs none */
    const char *play_label, *evidence_indent;
    const enum failure_section *sections; /* in their order, up to SECTION_END */

    /* A test has ended. If it has failed, an explanation follows, unless it was merged. */
    void (*test)(const struct test_point *point, struct tap *tap);
    /* The explanation of a distinct failure begins. It must include one of the next two calls. */
    void (*begin_failure)(const struct test_point *point, size_t index, struct tap *tap);
    void (*failed_seed)(const struct failed_seed *failed, struct tap *tap);
    void (*failed_run)(const char *label, const struct run_result *result, struct tap *tap);
    /* The cause and its evidence have been printed. May be NULL. */
    void (*after_cause)(const struct test_point *point, struct tap *tap);
    /* All tests have ended. Unless `error` is NULL, it also goes to stderr. */
    void (*end)(const char *subcommand, const struct test_point *total, const char *error,
                struct tap *tap);
};
extern const struct printer brief_printer, protocol_printer, verbose_printer;

static inline const struct printer *printer_of(const struct tap *tap)
{
    static const struct printer *const printers[] = {
        [TAP_PROTOCOL] = &protocol_printer,
        [TAP_VERBOSE_TEXT] = &verbose_printer,
        [TAP_BRIEF_TEXT] = &brief_printer,
    };
    return printers[tap->style];
}

#endif

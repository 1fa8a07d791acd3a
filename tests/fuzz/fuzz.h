/* tests/fuzz/fuzz.h - the functions that read untrusted bytes, as fuzz targets.
 * Owns   one function for each target. It accepts any bytes, and aborts if an invariant
 *        is violated.
 * Leaves the input to its callers: libFuzzer (tests/fuzz/libfuzzer.c, `make fuzz`), and the
 *        corpora with their seeded mutations (tests/fuzz/fuzz_test.c).
 * Always (FZ1) the same bytes cause the same steps, regardless of earlier inputs
 *        -     every bug causes an abort, through either a failed CHECK or a sanitizer report. */
#ifndef TESTS_FUZZ_FUZZ_H
#define TESTS_FUZZ_FUZZ_H

#include "base/base.h"

#include <string.h>

/* Each target has a name, the number of mutations that `make test` runs, and a description. The
 * code is in tests/fuzz/NAME.c, and the corpus in tests/fuzz/corpus/NAME. */
#define FUZZ_LIST(X)                                                                               \
    X(plan, 50000, "a plan or a single command")                                                   \
    X(history, 2000, "a history and its verdict")                                                  \
    X(control, 2000, "requests to the control socket")                                             \
    X(wire, 20000, "frames that arrive at a running peer")                                         \
    X(ring, 50000, "a ring whose producer writes random bytes")                                    \
    X(trace, 2000, "random traces, read by the trace monitor")                                     \
    X(reports, 2000, "state reports of nodes, read by the checkers")                               \
    X(region, 2000, "random status pages, drawn by the dashboard")
#define FUZZ_DECLARE(name, mutations, help) void fuzz_##name(const uint8_t *bytes, size_t length);
FUZZ_LIST(FUZZ_DECLARE)
#undef FUZZ_DECLARE

/* The part of the fuzzer's input that has not been read yet. Reading past its end returns zeros. */
struct fuzz_input {
    const uint8_t *at;
    size_t left;
};
static inline void input_take(struct fuzz_input *input, void *to, size_t length)
{
    size_t there = MIN_OF(length, input->left);
    memset(to, 0, length);
    if (there > 0) memcpy(to, input->at, there);
    if (there > 0) input->at += there;
    input->left -= there;
}
static inline uint8_t input_byte(struct fuzz_input *input)
{
    uint8_t byte;
    input_take(input, &byte, sizeof(byte));
    return byte;
}
static inline uint16_t input_short(struct fuzz_input *input)
{
    uint16_t number;
    input_take(input, &number, sizeof(number));
    return number;
}
/* Read a length, and return that many bytes, or fewer at the end of the input. */
static inline const uint8_t *input_bytes(struct fuzz_input *input, size_t *length)
{
    size_t wanted = input_short(input);
    *length = MIN_OF(wanted, input->left);
    const uint8_t *bytes = input->at;
    input->left -= *length;
    if (*length > 0) input->at += *length;
    return bytes;
}

#endif

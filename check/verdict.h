/* check/verdict.h - describes the verdict on a history in plain text.
 * Owns   the sentences, and the format in which contradicting operations are shown.
 * Leaves the verdict itself to check/linearizable.h. */
#ifndef CHECK_VERDICT_H
#define CHECK_VERDICT_H

#include "check/linearizable.h"

/* Check the history and write the verdict, for example "120 operations on 4 keys are linearizable".
 * Return the verdict. Unless `answer_ns` is NULL, set it to the cluster time at which the wrong
 * answer arrived, or to 0 if there is none or the history has no origin. */
enum linearizable_verdict verdict_write(FILE *file, const struct history *history,
                                        const struct linearizable_limits *limits,
                                        uint64_t *answer_ns);

#endif

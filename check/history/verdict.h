/* check/history/verdict.h - describes the verdict on a history in plain text.
 * Owns   the sentences, and the format in which contradicting operations are shown.
 * Leaves the verdict itself to check/history/linearizable.h. */
#ifndef CHECK_HISTORY_VERDICT_H
#define CHECK_HISTORY_VERDICT_H

#include "base/results/violation.h"
#include "check/history/linearizable.h"

/* Check the history and write the verdict, for example "120 operations on 4 keys are linearizable".
 * Return the verdict. If an answer is wrong, fill in `violation`, including a drawing of the
 * operations that conflict. If `violation` is NULL, write that drawing to the file instead. */
enum linearizable_verdict verdict_write(FILE *file, const struct history *history,
                                        const struct linearizable_limits *limits,
                                        struct violation *violation);
/* Do the same for a history that is the only evidence, without a plan or reports. It is
 * LINEARIZABLE_EMPTY unless both a read and a write have worked. The file gets the drawing. */
enum linearizable_verdict verdict_write_alone(FILE *file, const struct history *history,
                                              const struct linearizable_limits *limits,
                                              struct violation *violation);

#endif

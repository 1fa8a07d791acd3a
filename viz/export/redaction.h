/* viz/export/redaction.h - keeps a user's command and folders out of the exports.
 *
 * Exports are made to be published. A recording has the whole command of --node, with its variables
 * and arguments, because that repeats the failure. A crash or a line of stderr can show them again,
 * and usually has the path of a source file.
 *
 * Owns   what an export shows instead.
 * Leaves finding the program in a command to viz/export/program_file.h. */
#ifndef VIZ_EXPORT_REDACTION_H
#define VIZ_EXPORT_REDACTION_H

#include "replay/explain/explanation.h"
#include "replay/model/model.h"
#include "replay/record/recording.h"

struct redaction;

/* Aborts if out of memory. The recording must outlive the result. */
struct redaction *redaction_new(const struct recording *recording);
void redaction_free(struct redaction *redaction);

/* Return the command that repeats the run, or "". Of a user's program, it has only the
 * interpreter and the file. */
const char *redaction_command(const struct redaction *redaction);
/* In a text that may quote a user's program, shorten paths to file names, and replace the command's
 * other words with "...". The text does not grow. Very short words stay, because they would also
 * match ordinary words and numbers. */
void redact_text(const struct redaction *redaction, char *text);
/* Return a copy of the recording's violation with such texts. */
struct violation redacted_violation(const struct redaction *redaction);
void redact_explanation(const struct redaction *redaction, struct explanation *explanation);
/* Do the same for all texts in a model. Call this before each frame is painted. */
void redact_model(const struct redaction *redaction, struct model *model);

#endif

/* fault/syntax/settings_syntax.h - the syntax with which plans and options change single settings
 * of a preset, such as a timeout.
 * Owns   parsing and printing their values.
 * Leaves checking their combination to base/raft/settings.h. */
#ifndef FAULT_SYNTAX_SETTINGS_SYNTAX_H
#define FAULT_SYNTAX_SETTINGS_SYNTAX_H

#include "base/raft/preset.h"
#include "fault/syntax/line_parser.h"

struct setting_row {
    const char *word, *value, *help;
};
extern const struct setting_row setting_rows[SETTING_COUNT];

/* Parse the value at the current word into `settings`. Errors are reported through `line`. */
void setting_parse(struct line_parser *line, enum setting setting, struct settings *settings);
/* Append one setting, such as "reads lease". */
void setting_print(struct out *out, enum setting setting, const struct settings *settings);
/* Append the settings that the user has named, such as " voters 3 reads lease". */
void settings_print_overrides(struct out *out, const struct settings *settings);

#endif

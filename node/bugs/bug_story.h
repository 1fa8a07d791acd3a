/* node/bugs/bug_story.h - the story, the sources and the code of each bug, for display.
 * Owns   the files that are built into the program: node/bugs/stories.txt, plans/bugs, and the
 *        source files with the correct and wrong functions, so that the code on the screen is the
 *        code that runs.
 * Leaves the table to node/bugs/bug.h, and the layout to ctl/bugs.c. */
#ifndef NODE_BUGS_BUG_STORY_H
#define NODE_BUGS_BUG_STORY_H

#include "node/bugs/bug.h"

struct excerpt { /* a part of an embedded file, not null-terminated */
    const char *text;
    size_t bytes;
};
/* Get the story and its last paragraph, which names the sources. Return false if there is no
 * story. */
bool bug_story(const struct bug *bug, struct excerpt *story, struct excerpt *source);
/* Return the text of the plan that reproduces the bug. */
struct excerpt bug_plan(const struct bug *bug);
/* Get the function `name` from `file`, including its leading comment. Return false if there is
 * none. */
bool source_function(const char *file, const char *name, struct excerpt *code);

/* Get the next function listed in `code` ("file name,name", as in struct bug). Set *at to `code`
 * before the first call. After the last function, *at is NULL. Return false if there are no more
 * functions, or if a function is missing; in the second case, *at is not NULL. */
bool code_next(const char *code, const char **at, struct excerpt *function);
/* Copy the file name from `code` to `file`, truncated to `size` bytes. */
void code_file(const char *code, char *file, size_t size);

#endif

/* viz/paint/wrap.c - finds the places at which a text can be broken. It takes no facts from it. */
#include "viz/paint/paint.h"

#include <ctype.h>
#include <string.h>

/* Return `end`, or the previous space if a break there would split a name such as "peer 5". */
static size_t keep_name(const char *text, size_t end)
{
    static const char *const words[] = { "peer", "peers", "leader", "candidate", "entry", "entries",
                                         "term", "terms", "index",  "section",   "figure" };
    if (text[end] != ' ' || !isdigit((unsigned char)text[end + 1])) return end;
    const char *space = memrchr(text, ' ', end);
    if (space == NULL || space == text) return end;
    const char *word = space + 1 + (space[1] == '(');
    size_t length = (size_t)(text + end - word);
    for (size_t i = 0; i < COUNT(words); i++)
        if (strlen(words[i]) == length && strncasecmp(word, words[i], length) == 0)
            return (size_t)(space - text);
    return end;
}

/* If a row that ends at `end` would split a phrase in these brackets, return the position of the
 * space before it. Otherwise, or if the next row could not hold it either, return `end`. */
static size_t keep_together(const char *row, size_t end, size_t columns, char opening, char closing)
{
    for (size_t start = end; start > 0 && row[start] != closing; start--) {
        if (row[start] != ' ' || row[start + 1] != opening) continue;

        const char *last = strchr(row + start, closing);
        return last != NULL && (size_t)(last - row) - start <= columns ? start : end;
    }
    return end;
}

const char *text_wrap_next(const char **text, size_t columns, int *length)
{
    const char *row = *text;
    size_t fit = (size_t)text_fit(row, (int)MIN_OF(columns, (size_t)INT_MAX));
    if (fit == 0) fit = 1; /* a row must make progress */

    size_t end = strcspn(row, "\n");
    if (end > fit) {
        for (end = fit; end > fit / 2 && row[end] != ' ';) end--;
        if (row[end] != ' ') end = fit; /* split a word that is longer than a row */
        end = keep_name(row, end);
        end = keep_together(row, end, columns, '[', ']');
        end = keep_together(row, end, columns, '(', ')');
    }
    *length = (int)end;
    for (*text = row + end; **text == ' ';) ++*text;
    if (**text == '\n') ++*text;
    return row;
}

/* host/shared/node_text.c - lets jansson decide which bytes are valid UTF-8. */
#include "host/shared/node_text.h"

#include "base/control_character.h"
#include "base/text.h"

#include <jansson.h>
#include <string.h>

static bool is_utf8(const char *text, size_t length)
{
    json_t *string = json_stringn(text, length); /* returns NULL for invalid UTF-8 */
    bool is_valid = string != NULL;
    json_decref(string);
    return is_valid;
}

void node_text_clean(char *text)
{
    size_t length = strlen(text);
    for (size_t cut = 0; cut <= MIN_OF(length, 3u); cut++) {
        if (!is_utf8(text, length - cut)) continue;
        text[length - cut] = '\0';
        text_replace_controls(text);
        return;
    }
    text_make_printable(text);
}

/* viz/view/prompt.c - handles the usual line-editing keys: arrows, Home, End, ^A ^E ^K ^U ^W. */
#include "viz/view/prompt.h"

#include "base/character.h"
#include "base/text.h"

#include <curses.h>
#include <stdio.h>
#include <string.h>
#include <wctype.h>

#define CTRL(letter) ((letter) - '@')
enum { ESCAPE = '\033', DEL = 0x7f };

static void set_text(struct prompt *prompt, const wchar_t *text)
{
    wcsncpy(prompt->text, text, PROMPT_MAX - 1);
    prompt->text[PROMPT_MAX - 1] = L'\0';

    prompt->length = wcslen(prompt->text);
    prompt->cursor = prompt->length;
}

void prompt_open(struct prompt *prompt, wchar_t sign, const char *text)
{
    wchar_t wide[PROMPT_MAX];
    text_decode(text, wide, COUNT(wide));
    set_text(prompt, wide);

    prompt->open = true;
    prompt->sign = sign;
    prompt->side = 0;
    prompt->history_index = prompt->history_count;
}

static void insert(struct prompt *prompt, wchar_t c)
{
    if (prompt->length + 1 >= PROMPT_MAX) return;

    wchar_t *at = prompt->text + prompt->cursor;
    wmemmove(at + 1, at, prompt->length - prompt->cursor + 1);
    *at = c;

    prompt->length++;
    prompt->cursor++;
}

bool prompt_insert(struct prompt *prompt, const wchar_t *text)
{
    bool fits = prompt->length + wcslen(text) < PROMPT_MAX;
    for (; *text != L'\0'; text++) insert(prompt, *text);
    return fits;
}

static void delete_range(struct prompt *prompt, size_t from, size_t to)
{
    CHECK(from <= to);
    CHECK(to <= prompt->length);

    wmemmove(prompt->text + from, prompt->text + to, prompt->length - to + 1);
    prompt->length -= to - from;
    prompt->cursor = from;
}

static void erase_word(struct prompt *prompt)
{
    size_t from = prompt->cursor;
    while (from > 0 && prompt->text[from - 1] == L' ') from--;
    while (from > 0 && prompt->text[from - 1] != L' ') from--;

    delete_range(prompt, from, prompt->cursor);
}

static void show_history_line(struct prompt *prompt, uint32_t at)
{
    /* the line that is being typed comes after the history, so that the user can return to it */
    bool leaves_draft = prompt->history_index == prompt->history_count;
    if (leaves_draft) wcscpy(prompt->draft, prompt->text);

    prompt->history_index = at;
    set_text(prompt, at == prompt->history_count ? prompt->draft : prompt->history[at]);
}

static void add_to_history(struct prompt *prompt)
{
    bool repeats_last = prompt->history_count > 0 &&
                        wcscmp(prompt->history[prompt->history_count - 1], prompt->text) == 0;
    if (repeats_last) return;

    if (prompt->history_count == PROMPT_HISTORY) {
        memmove(prompt->history[0], prompt->history[1],
                sizeof(prompt->history) - sizeof(prompt->history[0]));
        prompt->history_count--;
    }

    wcscpy(prompt->history[prompt->history_count++], prompt->text);
}

const struct verb_row *prompt_verb(const struct prompt *prompt)
{
    for (size_t v = 0; v < VERB_COUNT; v++) {
        const char *word = verb_rows[v].word;
        size_t i = 0;
        while (word[i] != '\0' && prompt->text[i] == (wchar_t)word[i]) i++;

        bool ends_typed_word = prompt->text[i] == L' ' || prompt->text[i] == L'\0';
        if (word[i] == '\0' && ends_typed_word) return &verb_rows[v];
    }
    return NULL;
}

void prompt_missing(const struct prompt *prompt, char *text, size_t size)
{
    struct out out = { text, size, 0 };
    out_add(&out, "%s", "");

    const struct verb_row *verb = prompt->sign == L':' ? prompt_verb(prompt) : NULL;
    if (verb == NULL) return;

    const wchar_t *cursor = prompt->text + prompt->cursor;
    bool is_after_arguments = *cursor == L'\0' || wcsncmp(cursor, L" on ", 4) == 0;
    if (!is_after_arguments) return;

    /* the optional arguments begin at the first bracket */
    const char *missing = verb->arguments;
    const char *end = missing + strcspn(missing, "[");

    /* skip one argument in the help text for each word before the cursor */
    const wchar_t *at = prompt->text + strlen(verb->word);
    while (at < cursor) {
        at += wcsspn(at, L" ");
        if (at >= cursor) break;

        size_t length = wcscspn(at, L" ");
        bool is_assignment = verb == &verb_rows[VERB_PUT] && wmemchr(at, L'=', length) != NULL;
        if (is_assignment) return; /* x=1 is both the key and the value */
        /* PEERS can be any number of words, so the next argument is unknown: show no hint */
        if (verb->flags & PEER_GROUPS) return;

        at += length;
        missing += strcspn(missing, " ");
        missing += strspn(missing, " ");
    }

    while (end > missing && end[-1] == ' ') end--;
    if (missing < end)
        out_add(&out, "%s%.*s", cursor[-1] == L' ' ? "" : " ", (int)(end - missing), missing);
}

/* ---- completion ---- */

enum { WORDS_MAX = 64, WORD_MAX = 32 };
struct words {
    uint32_t count;
    char word[WORDS_MAX][WORD_MAX];
};

static bool begins_with_typed(const char *word, size_t length, const wchar_t *typed)
{
    if (wcslen(typed) > length) return false;

    for (size_t i = 0; typed[i] != L'\0'; i++)
        if (typed[i] != (wchar_t)word[i]) return false;
    return true;
}

static bool has_word(const struct words *words, const char *word, size_t length)
{
    for (uint32_t i = 0; i < words->count; i++)
        if (strlen(words->word[i]) == length && strncmp(words->word[i], word, length) == 0)
            return true;
    return false;
}

/* Add a word to the completions if it starts with the typed text. */
static void add_completion(struct words *words, const wchar_t *typed, const char *word,
                           size_t length)
{
    bool fits = length < WORD_MAX && words->count != WORDS_MAX;
    if (!fits) return;
    if (!begins_with_typed(word, length, typed) || has_word(words, word, length)) return;

    snprintf(words->word[words->count++], WORD_MAX, "%.*s", (int)length, word);
}

/* Add the keywords (the lowercase words) from a command's argument list. */
static void add_argument_completions(struct words *words, const wchar_t *typed,
                                     const char *arguments)
{
    static const char letters[] = "abcdefghijklmnopqrstuvwxyz-";

    for (const char *at = arguments; *at != '\0';) {
        size_t length = strspn(at, letters);
        if (length > 1) add_completion(words, typed, at, length);
        at += length > 0 ? length : 1;
    }
}

static void add_peer_completions(struct words *words, const wchar_t *typed, enum verb verb)
{
    static const char *const names[] = {
#define SELECT_WORD(name, word) word,
        SELECT_LIST(SELECT_WORD)
#undef SELECT_WORD
    };

    for (size_t i = 0; i < COUNT(names); i++)
        if (verb_selector_words(verb) & 1u << i)
            add_completion(words, typed, names[i], strlen(names[i]));
}

/* Find completions for the last word of the line and set *typed to that word. */
static void find_words(const struct prompt *prompt, struct words *words, const wchar_t **typed)
{
    const wchar_t *space = wcsrchr(prompt->text, L' ');
    *typed = space == NULL ? prompt->text : space + 1;
    words->count = 0;
    if (prompt->sign != L':') return;

    if (space == NULL) {
        for (size_t v = 0; v < VERB_COUNT; v++)
            add_completion(words, *typed, verb_rows[v].word, strlen(verb_rows[v].word));
        return;
    }

    const struct verb_row *verb = prompt_verb(prompt);
    if (verb == NULL) return;

    /* a load can mix operations, as in put+get, and only the last one is completed */
    bool is_load = verb == &verb_rows[VERB_LOAD];
    const wchar_t *plus = is_load ? wcsrchr(*typed, L'+') : NULL;
    if (plus != NULL) *typed = plus + 1;
    else add_argument_completions(words, *typed, verb->arguments);

    bool is_first_argument = space == prompt->text + strlen(verb->word);
    if (is_load && is_first_argument)
        for (size_t i = 0; i < OPERATION_COUNT; i++)
            add_completion(words, *typed, operation_names[i], strlen(operation_names[i]));

    enum verb id = (enum verb)(verb - verb_rows);
    bool is_key_or_value = verb_is_operation(id) && wcsncmp(space - 3, L" on", 3) != 0;
    if (!is_key_or_value) add_peer_completions(words, *typed, id);
}

uint32_t prompt_candidates(const struct prompt *prompt, char *text, size_t size)
{
    struct words words;
    const wchar_t *typed;
    find_words(prompt, &words, &typed);

    struct out out = { .text = text, .size = size };
    if (size > 0) text[0] = '\0';
    for (uint32_t i = 0; i < words.count; i++)
        out_add(&out, "%s%s", i > 0 ? " " : "", words.word[i]);
    return words.count;
}

/* Add the characters that all completions share. If there is only one completion, also add a
 * space. */
static void complete(struct prompt *prompt)
{
    struct words words;
    const wchar_t *typed;
    find_words(prompt, &words, &typed);
    if (words.count == 0 || prompt->length == 0) return;

    size_t typed_length = wcslen(typed), common_length = strlen(words.word[0]);
    for (uint32_t i = 1; i < words.count; i++)
        for (size_t c = 0; c < common_length; c++)
            if (words.word[i][c] != words.word[0][c]) common_length = c;

    prompt->cursor = prompt->length;
    for (size_t i = typed_length; i < common_length; i++) insert(prompt, (wchar_t)words.word[0][i]);
    if (words.count == 1) insert(prompt, L' ');
}

static enum prompt_result close_prompt(struct prompt *prompt, enum prompt_result result)
{
    prompt->open = false;
    return result;
}

static enum prompt_result enter(struct prompt *prompt)
{
    bool is_blank = wcsspn(prompt->text, L" ") == prompt->length;
    if (is_blank) return close_prompt(prompt, PROMPT_CANCELED);

    /* missing arguments must be typed first: "put on 2" would set the key "on" to 2 */
    char missing[MISSING_MAX];
    prompt_missing(prompt, missing, sizeof(missing));
    bool has_gap_at_cursor = missing[0] != '\0' && prompt->cursor < prompt->length;
    if (has_gap_at_cursor) return PROMPT_EDITING;

    if (prompt->sign == L':') add_to_history(prompt);
    return close_prompt(prompt, PROMPT_ENTERED);
}

/* Handle a key that moves the cursor or edits the text. Control characters such as ^A act like one
 * of these keys. */
static void edit_key(struct prompt *prompt, wint_t key)
{
    bool has_history = prompt->sign == L':'; /* only commands are remembered */

    switch (key) {
    case KEY_LEFT:
        if (prompt->cursor > 0) prompt->cursor--;
        break;
    case KEY_RIGHT:
        if (prompt->cursor < prompt->length) prompt->cursor++;
        break;
    case KEY_HOME: prompt->cursor = 0; break;
    case KEY_END: prompt->cursor = prompt->length; break;
    case KEY_BACKSPACE:
        if (prompt->cursor > 0) delete_range(prompt, prompt->cursor - 1, prompt->cursor);
        break;
    case KEY_DC:
        if (prompt->cursor < prompt->length)
            delete_range(prompt, prompt->cursor, prompt->cursor + 1);
        break;
    case KEY_UP:
        if (has_history && prompt->history_index > 0)
            show_history_line(prompt, prompt->history_index - 1);
        break;
    case KEY_DOWN:
        if (has_history && prompt->history_index < prompt->history_count)
            show_history_line(prompt, prompt->history_index + 1);
        break;
    default: break;
    }
}

static wint_t function_key_for(wint_t control)
{
    switch (control) {
    case CTRL('A'): return KEY_HOME;
    case CTRL('B'): return KEY_LEFT;
    case CTRL('D'): return KEY_DC;
    case CTRL('E'): return KEY_END;
    case CTRL('F'): return KEY_RIGHT;
    case CTRL('H'):
    case DEL: return KEY_BACKSPACE;
    case CTRL('N'): return KEY_DOWN;
    case CTRL('P'): return KEY_UP;
    default: return 0;
    }
}

enum prompt_result prompt_key(struct prompt *prompt, bool is_function_key, wint_t key)
{
    if (is_function_key && key == KEY_ENTER) return enter(prompt);
    if (is_function_key) {
        edit_key(prompt, key);
        return PROMPT_EDITING;
    }

    bool erases_sign = (key == CTRL('H') || key == DEL) && prompt->length == 0;
    if (erases_sign) return close_prompt(prompt, PROMPT_CANCELED);

    bool is_text = iswprint(key) || key > DEL;
    switch (key) {
    case L'\n':
    case L'\r': return enter(prompt);
    case ESCAPE:
    case CTRL('G'): return close_prompt(prompt, PROMPT_CANCELED);
    case L'\t': complete(prompt); break;
    case CTRL('K'): delete_range(prompt, prompt->cursor, prompt->length); break;
    case CTRL('U'): delete_range(prompt, 0, prompt->cursor); break;
    case CTRL('W'): erase_word(prompt); break;
    default:
        if (function_key_for(key) != 0) edit_key(prompt, function_key_for(key));
        else if (is_text) insert(prompt, (wchar_t)key);
    }
    return PROMPT_EDITING;
}

void prompt_line(const struct prompt *prompt, char *line, size_t size)
{
    text_encode(prompt->text, line, size);
}

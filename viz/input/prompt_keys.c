/* viz/input/prompt_keys.c - prepares the command that the user types. */
#include "viz/input/prompt_keys.h"

#include "base/text.h"
#include "fault/syntax/command_syntax.h"
#include "replay/model/summary/summary.h"
#include "viz/input/split_vote.h"
#include "viz/view/log_selection.h"
#include "viz/view/past.h"
#include "viz/view/sides.h"
#include "viz/view/verb_line.h"

#include <curses.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* Write the key of the latest operation that is not from a load, if there is one. */
static void add_latest_key(struct out *out, const struct client_operations *client)
{
    for (uint32_t i = client->count; i-- > 0;) {
        struct operation_event operation = operation_event_decode(&client->operation[i].bar.call);
        if (operation.is_load) continue;

        struct long_text key = long_text_restore(operation.key);
        bool is_whole = strncmp(key.text, "...", 3) != 0;
        if (is_whole) out_word(out, key.text);
        return;
    }
}

void prompt_keys_open(struct view *view, const struct model *model, enum verb verb)
{
    char start[32 + 2 * LONG_TEXT_MAX];
    uint32_t side = verb_is_operation(verb) ? side_suggest(view, &model->cluster) : 0;
    uint32_t leader = side != 0 ? side : summary_reachable_leader(&model->cluster, view->selected);

    /* a read goes to the selected peer even if that does not lead, because it might answer */
    bool is_selected_alive = model->cluster.peer[view->selected].process.alive;
    if (verb == VERB_GET && view->has_selected && is_selected_alive) {
        side = 0;
        leader = view->selected;
    }

    struct out out = { start, sizeof(start), 0 };
    out_add(&out, "%s ", verb_rows[verb].word);
    if (verb == VERB_GET) add_latest_key(&out, &model->client);
    size_t cursor = strlen(start);
    if (verb_is_operation(verb) && leader != 0)
        snprintf(start + cursor, sizeof(start) - cursor, " on %u", leader);
    if (verb_is_link_fault(verb) && view->link_to != 0)
        snprintf(start + cursor, sizeof(start) - cursor, " on %u > %u", view->selected,
                 view->link_to);
    prompt_open(&view->prompt, L':', start);
    view->prompt.cursor = cursor;
    view->prompt.side = side;
}

/* Return the index at which the suggested " on N" begins. Return 0 if the line no longer ends with
 * it, or if the cursor has moved into it. */
static size_t find_side(const struct prompt *prompt)
{
    wchar_t suffix[16];
    size_t length = (size_t)swprintf(suffix, COUNT(suffix), L" on %u", prompt->side);
    if (prompt->side == 0 || prompt->cursor + length > prompt->length) return 0;
    size_t at = prompt->length - length;
    return wcscmp(prompt->text + at, suffix) == 0 ? at : 0;
}

/* Keep the suggested peer up to date, because its side may have elected a leader. Tab switches
 * sides. Return true if the key was handled. */
static bool steer_to_side(struct view *view, const struct cluster_state *cluster, bool is_tab)
{
    struct prompt *prompt = &view->prompt;
    size_t at = find_side(prompt);
    if (at == 0 || at + 16 > PROMPT_MAX) {
        prompt->side = 0;
        return false;
    }
    prompt->side = is_tab ? side_next(cluster, prompt->side) : side_receiver(cluster, prompt->side);
    prompt->length = at + (size_t)swprintf(prompt->text + at, 16, L" on %u", prompt->side);
    return is_tab;
}

/* If the outgoing write goes to a side that is electing a leader, keep it until there is one. */
static void hold_write(struct view *view, const struct model *model)
{
    uint32_t side = view->prompt.side;
    if (side == 0 || view->replay || !side_is_electing(&model->cluster, side)) return;

    size_t suffix_bytes = view->prompt.length - find_side(&view->prompt); /* it is ASCII */
    if (view->held_side != 0)
        view_show_message(view, false, "not sent: an earlier write still waits for a leader");
    else {
        snprintf(view->held_write, sizeof(view->held_write), "%.*s",
                 (int)(strlen(view->outgoing) - suffix_bytes), view->outgoing);
        view->held_side = side;
        view->writes.written |= peer_bit(side); /* the next write goes to another side */
    }
    view->outgoing[0] = '\0';
}

void prompt_keys_release_write(struct view *view, const struct model *model)
{
    char text[PROMPT_MAX + 64];
    if (view->held_side == 0 || view->past || view->outgoing[0] != '\0') return;
    if (side_is_electing(&model->cluster, view->held_side)) {
        snprintf(text, sizeof(text), "%s: waiting until its side has elected a leader",
                 view->held_write);
        if (view->message[0] == L'\0') view_show_message(view, true, text);
        return;
    }
    snprintf(view->outgoing, sizeof(view->outgoing), "%s on %u", view->held_write,
             side_receiver(&model->cluster, view->held_side));
    view->held_side = 0;
}

/* If the user names a peer although the prompt already suggests one, remove the suggestion: change
 * "put color red on 2 on 3" to "put color red on 2" if the cursor is before the second "on". */
static void remove_suggested_peer(struct prompt *prompt, const struct model *model)
{
    const wchar_t *suggested = prompt->text + prompt->cursor;
    struct command command;
    struct parse_error error;
    char line[LINE_MAX_BYTES];
    if (prompt->cursor == 0 || wcsncmp(suggested, L" on ", 4) != 0 ||
        suggested[4 + wcsspn(suggested + 4, L"0123456789")] != L'\0')
        return;
    prompt_line(prompt, line, sizeof(line));
    size_t typed = strlen(line) - wcslen(suggested);
    /* if the text ends with a space, append a dummy peer number, so that "on " parses */
    snprintf(line + typed, sizeof(line) - typed, "%s", line[typed - 1] == ' ' ? "1" : "");
    if (command_parse_line(line, model->cluster.slots, &command, &error) != ERR_OK ||
        !verb_is_operation(command.verb) || command.groups == 0)
        return;
    prompt->length = prompt->cursor;
    prompt->text[prompt->length] = L'\0';
}

/* If the line starts with an alias, such as "write", replace the alias with its verb. */
static void expand_alias(char *line, size_t size)
{
    static const struct {
        const char *typed, *verb;
    } rows[] = { { "write", "put" }, { "set", "put" },  { "q", "quit" },
                 { "exit", "quit" }, { "read", "get" }, { "export", "save" } };
    for (size_t i = 0; i < COUNT(rows); i++) {
        char rest[LINE_MAX_BYTES];
        if (!text_begins_with_word(line, rows[i].typed)) continue;
        snprintf(rest, sizeof(rest), "%s", line + strlen(rows[i].typed));
        snprintf(line, size, "%s%s", rows[i].verb, rest);
        return;
    }
}

/* If the line starts with a ringside subcommand, tell the user to run it in a shell, and return
 * true. */
static bool explain_shell_command(struct view *view, const char *line)
{
    static const char *const words[] = { "learn", "play", "run", "sim", "bugs" };
    char text[128];
    for (size_t i = 0; i < COUNT(words); i++) {
        if (!text_begins_with_word(line, words[i])) continue;
        snprintf(text, sizeof(text), "%s is a shell command: press q, then type ringside %s",
                 words[i], words[i]);
        view_show_message(view, false, text);
        return true;
    }
    return false;
}

static bool parses(const char *line, uint32_t peers, struct parse_error *error)
{
    struct command command;
    char copy[LINE_MAX_BYTES];
    snprintf(copy, sizeof(copy), "%s", line);
    return command_parse_line(copy, peers, &command, error) == ERR_OK;
}

/* Add the missing % to whole numbers: "drop 40" becomes "drop 40%". A number such as 0.4 stays an
 * error, because it could be a probability. */
static void add_percent_signs(char *line, size_t size, uint32_t peers)
{
    struct parse_error error;
    while (!parses(line, peers, &error)) {
        char *word = line + error.column - 1, *end = word + strspn(word, "+-0123456789");
        if (end == word || (*end != ' ' && *end != '\0') || strlen(line) + 2 > size) return;
        memmove(end + 1, end, strlen(end) + 1);
        *end = '%';

        struct parse_error later;
        if (parses(line, peers, &later) || later.column > error.column) continue;
        memmove(end, end + 1, strlen(end)); /* no percentage belongs here */
        return;
    }
}

/* A fault names its links or peers last, after "on". If `line` is like "drop 4 40%" or
 * "drop 40% 4", write the correct line to `fixed` and return true. */
static bool reorder_fault(const char *line, uint32_t peers, char fixed[LINE_MAX_BYTES])
{
    const char *first = strchr(line, ' '), *last = strrchr(line, ' ');
    struct parse_error error;
    if (first == last) return false;
    const char *second = strchr(first + 1, ' ');
    snprintf(fixed, LINE_MAX_BYTES, "%.*s%s on%.*s", (int)(first - line), line, last,
             (int)(last - first), first);
    add_percent_signs(fixed, LINE_MAX_BYTES, peers);
    if (parses(fixed, peers, &error)) return true;
    snprintf(fixed, LINE_MAX_BYTES, "%.*s on%s", (int)(second - line), line, second);
    add_percent_signs(fixed, LINE_MAX_BYTES, peers);
    return parses(fixed, peers, &error);
}

/* Enter has no effect while arguments are missing before the cursor's " on ...". Say so. */
static void ask_for_arguments(struct view *view)
{
    const struct verb_row *verb = prompt_verb(&view->prompt);
    const char *amount = verb_line_example((enum verb)(verb - verb_rows));
    char missing[MISSING_MAX], text[MISSING_MAX + 64];
    prompt_missing(&view->prompt, missing, sizeof(missing));
    snprintf(text, sizeof(text), "type %s first%s%s; Esc cancels", missing + (missing[0] == ' '),
             amount != NULL ? ", such as " : "", amount != NULL ? amount : "");
    view_show_message(view, false, text);
}

void prompt_keys_reopen(struct view *view, const char *line, uint32_t column, const char *error)
{
    char before[LINE_MAX_BYTES];
    size_t end = MIN_OF(column - 1, strlen(line));
    snprintf(before, sizeof(before), "%.*s", (int)(end + strcspn(line + end, " ")), line);
    struct prompt *prompt = &view->prompt;
    prompt_open(prompt, L':', before);
    size_t cursor = prompt->length;
    prompt_open(prompt, L':', line);
    prompt->cursor = cursor;
    view_show_message(view, false, error);
}

/* Return true for a fault such as `drop 5% on 1`, whose peers users often type first. */
static bool takes_value_first(enum verb verb)
{
    return verb_is_link_fault(verb) || verb_can_be_turned_off(verb);
}

void prompt_keys_check(struct view *view, const struct model *model)
{
    struct parse_error error;
    char *line = view->outgoing, fixed[LINE_MAX_BYTES];
    const struct verb_row *row = prompt_verb(&view->prompt);
    if (line[0] == '\0' || (view->replay && !view_can_edit(view))) return;

    enum verb verb = row != NULL ? (enum verb)(row - verb_rows) : VERB_COUNT;
    bool is_fixable =
        row != NULL && takes_value_first(verb) && reorder_fault(line, model->cluster.slots, fixed);
    add_percent_signs(line, sizeof(view->outgoing), model->cluster.slots);
    if (parses(line, model->cluster.slots, &error)) {
        hold_write(view, model);
        return;
    }
    /* only the supervisor knows all first words, so it reports an unknown one */
    if (error.column <= strspn(line, " ") + 1) return;
    if (is_fixable)
        prompt_keys_reopen(view, fixed, (uint32_t)strlen(fixed),
                           verb_is_link_fault(verb)
                               ? "links come last, after 'on'; Enter runs the corrected line"
                               : "peers come last, after 'on'; Enter runs the corrected line");
    else prompt_keys_reopen(view, line, error.column, error.text);
    line[0] = '\0';
}

void prompt_keys_paste(struct view *view, const wchar_t *line, bool has_more)
{
    struct prompt *prompt = &view->prompt;
    if (line[0] == L'\0' || view->menu.selected != 0) return;

    view->help = view->asks_to_quit = view->shows_welcome = false;
    view->message[0] = L'\0';
    if (!prompt->open) prompt_open(prompt, L':', "");
    if (!prompt_insert(prompt, line) || has_more)
        view_show_message(view, false,
                          "the prompt takes one line; the rest of the paste is left out");
}

void prompt_keys_handle(struct view *view, const struct model *model, bool is_function_key,
                        wint_t key)
{
    struct prompt *prompt = &view->prompt;
    char arguments[MISSING_MAX];
    bool accepts = is_function_key ? key == KEY_ENTER : key == '\r' || key == '\n' || key == '\t';
    bool is_tab = !is_function_key && key == '\t';
    if (steer_to_side(view, &model->cluster, is_tab)) return;
    if (accepts && verb_line_suggest(view, model, arguments, sizeof(arguments))) {
        char line[MISSING_MAX + 16];
        snprintf(line, sizeof(line), "%.15ls%s", prompt->text, arguments);
        prompt_open(prompt, L':', line);
        if (key == '\t') return;
    }
    enum prompt_result result = prompt_key(prompt, is_function_key, key);
    if (prompt->sign == L'/') { /* a filter is applied while it is typed */
        wcsncpy(view->filter, result == PROMPT_CANCELED ? L"" : prompt->text,
                COUNT(view->filter) - 1);
        view->scroll_offset = 0;
    } else if (result == PROMPT_ENTERED) {
        prompt_line(prompt, view->outgoing, sizeof(view->outgoing));
        expand_alias(view->outgoing, sizeof(view->outgoing));
        if (strcmp(view->outgoing, "split vote") == 0 ||
            strcmp(view->outgoing, "split the vote") == 0) {
            view->outgoing[0] = '\0';
            split_vote_request(view, model);
        } else if (log_selection_parse(view, model, view->outgoing) ||
                   past_show_time(view, model->recording, view->outgoing) ||
                   explain_shell_command(view, view->outgoing))
            view->outgoing[0] = '\0';
    } else if (result == PROMPT_EDITING && accepts && key != '\t') ask_for_arguments(view);
    else if (result == PROMPT_EDITING) remove_suggested_peer(prompt, model);
    if (find_side(prompt) == 0) prompt->side = 0;
}

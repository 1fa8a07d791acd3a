/* tests/node/preview_test.c - the text of entries and keys, and the page on which a peer shows its
 * newest entries: unusual bytes from clients do no harm, and the page never shows the text of a
 * deleted entry. */
#include "node/entry_text.h"
#include "node/preview.h"
#include "tests/harness/group.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>

/* ---- text ---- */

static struct text_row {
    const char *name;
    enum operation_kind op;
    const char *key, *value, *expected;
    size_t size;
    const char *text;
} text_rows[] = {
    { "text of a put", OPERATION_PUT, "k", "v", "", 99, "put k v" },
    { "text of a get", OPERATION_GET, "k", "", "", 99, "get k" },
    { "text of a del", OPERATION_DEL, "k", "", "", 99, "del k" },
    { "text of an append", OPERATION_APPEND, "k", "more", "", 99, "append k more" },
    { "the load's padding is omitted", OPERATION_PUT, "k0", "c1-2;~~~", "", 99, "put k0 c1-2;" },
    { "long padding is omitted", OPERATION_PUT, "k0", "c1-2;~~~~~~~~~~~~~", "", 14,
      "put k0 c1-2;" },
    { "a user's value is shown in full", OPERATION_PUT, "k1", "c1-2;~", "", 99, "put k1 c1-2;~" },
    { "tildes that are not padding are kept", OPERATION_PUT, "~", "a~~", "", 99, "put ~ a~~" },
    { "text of a cas", OPERATION_CAS, "k", "new", "old", 99, "cas k old new" },
    { "special bytes are escaped", OPERATION_PUT, "\x01\n", "\xff\"\\", "", 99,
      "put \\x01\\x0a \"\\xff\\\"\\\\\"" },
    { "a backslash that looks like an escape is escaped", OPERATION_PUT, "k", "\\x01", "", 99,
      "put k \"\\\\x01\"" },
    { "text with spaces is quoted", OPERATION_PUT, "", "a b", "", 99, "put \"\" \"a b\"" },
    { "text that fits the buffer exactly", OPERATION_PUT, "key", "value", "", 14, "put key value" },
    { "truncated text is marked", OPERATION_PUT, "key", "value", "", 13, "put key v..." },
    { "text is truncated before an escape sequence", OPERATION_PUT, "k\x1b", "v", "", 11,
      "put k..." },
    { "text in a small buffer", OPERATION_PUT, "key", "value", "", 3, ".." },
    { "text in a one-byte buffer", OPERATION_PUT, "key", "value", "", 1, "" },
};

/* Create an entry with a command. The key k0 is the load's. The caller frees its bytes. */
static struct entry entry_of(uint64_t term, enum operation_kind op, const char *key,
                             const char *value, const char *expected)
{
    struct kv_command command = {
        .op = op,
        .is_load = strcmp(key, "k0") == 0,
        .key_bytes = (uint32_t)strlen(key),
        .value_bytes = (uint32_t)strlen(value),
        .expected_bytes = (uint32_t)strlen(expected),
        .key = (const uint8_t *)key,
        .value = (const uint8_t *)value,
        .expected = (const uint8_t *)expected,
    };
    size_t bytes = kv_encoded_bytes(&command);
    uint8_t *data = malloc(bytes);
    assert_non_null(data);
    kv_encode(&command, data, bytes);
    return (struct entry){ term, ENTRY_COMMAND, (uint32_t)bytes, data };
}

static void entry_free(struct entry *entry)
{
    free((void *)(uintptr_t)entry->data);
}

static void command_is_formatted(void **state)
{
    const struct text_row *row = *state;
    struct entry entry = entry_of(1, row->op, row->key, row->value, row->expected);
    /* an exact-size buffer, so that AddressSanitizer detects writes past its end */
    char *text = malloc(row->size);
    assert_int_equal(entry_text(&entry, text, row->size), strlen(row->text));
    assert_string_equal(text, row->text);
    free(text);
    entry_free(&entry);
}

static void entries_without_a_command_are_formatted(void **state)
{
    static const struct {
        struct entry entry;
        const char *text;
    } rows[] = {
        { { 1, ENTRY_NOOP, 0, NULL }, "noop" },
        { { 1, ENTRY_COMMAND, 5, (const uint8_t *)"hello" }, "5 bytes that are not a command" },
        { { 1, ENTRY_OPAQUE, 5, (const uint8_t *)"hello" }, "\"hello\"" },
        { { 1, ENTRY_OPAQUE, 7, (const uint8_t *)"put a b" }, "\"put a b\"" },
        { { 1, ENTRY_OPAQUE, 0, NULL }, "\"\"" },
        { { 1, ENTRY_TEXT, 18, (const uint8_t *)"cas ~k a;~~ b;~~~~" }, "cas ~k a; b;" },
        { { 1, 77, 0, NULL }, "?" },
    };
    UNUSED(state);
    char text[100];
    for (size_t i = 0; i < COUNT(rows); i++) {
        assert_int_equal(entry_text(&rows[i].entry, text, sizeof(text)), strlen(rows[i].text));
        assert_string_equal(text, rows[i].text);
    }
}

static void key_is_formatted(void **state)
{
    static const struct kv_item item = { 5, 0, (const uint8_t *)"color", NULL },
                                odd = { 1, 3, (const uint8_t *)"\n", (const uint8_t *)"a b" };
    UNUSED(state);
    char text[64];
    kv_item_text(&item, text, sizeof(text));
    assert_string_equal(text, "color=\"\"");
    kv_item_text(&odd, text, sizeof(text));
    assert_string_equal(text, "\\x0a=\"a b\"");
}

static void only_the_load_loses_its_separator(void **state)
{
    UNUSED(state);
    struct entry own = entry_of(1, OPERATION_PUT, "k0", "c1-2;~", "");
    struct entry users = entry_of(1, OPERATION_PUT, "k1", "c1-2;", "");
    const struct entry reported = { 1, ENTRY_TEXT, 13, (const uint8_t *)"put k1 c1-2;~" };
    const struct preview_entry previews[] = { entry_preview(1, &own), entry_preview(1, &users),
                                              entry_preview(1, &reported) };
    assert_int_equal(preview_length(&previews[0]), strlen("put k0 c1-2"));
    assert_int_equal(preview_length(&previews[1]), strlen("put k1 c1-2;"));
    assert_int_equal(preview_length(&previews[2]), strlen("put k1 c1-2"));
    entry_free(&own);
    entry_free(&users);

    char text[64];
    struct kv_item item = { 2, 6, (const uint8_t *)"k1", (const uint8_t *)"c1-2;~" };
    kv_item_text(&item, text, sizeof(text));
    assert_string_equal(text, "k1=c1-2");
    item.key = (const uint8_t *)"k;";
    assert_false(kv_item_is_load(&item));
}

/* A preview reads only the beginning of a large value (ET3). In this test, reading the rest would
 * cause a crash. */
static void only_the_start_of_a_large_value_is_read(void **state)
{
    enum { PAGE = 4096 };
    UNUSED(state);
    uint8_t *data = mmap(NULL, ENTRY_BYTES_MAX + PAGE, PROT_READ | PROT_WRITE,
                         MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
    assert_true(data != MAP_FAILED);
    uint8_t *value = malloc(KV_VALUE_MAX);
    assert_non_null(value);
    memset(value, 'x', KV_VALUE_MAX);
    struct kv_command command = { .op = OPERATION_PUT,
                                  .key_bytes = 1,
                                  .value_bytes = KV_VALUE_MAX,
                                  .key = (const uint8_t *)"k",
                                  .value = value };
    struct entry entry = { 1, ENTRY_COMMAND, (uint32_t)kv_encoded_bytes(&command), data };
    kv_encode(&command, data, ENTRY_BYTES_MAX);
    assert_int_equal(mprotect(data + PAGE, ENTRY_BYTES_MAX, PROT_NONE), 0);
    char text[24];
    entry_text(&entry, text, sizeof(text));
    assert_string_equal(text, "put k xxxxxxxxxxxxxx...");
    munmap(data, ENTRY_BYTES_MAX + PAGE);
    free(value);
}

/* ---- the page ---- */

/* The parts of a peer needed to preview its log. The whole log is on disk. */
struct shown {
    struct peer peer;
    struct term_run runs[16];
    struct entry disk[256]; /* indexed by log index */
    uint32_t reads;
    struct previewer previewer;
    struct latch *latch;
    uint64_t now_ns;
    struct preview_page page; /* the preview page, as the dashboard reads it */
};

static err_t disk_read(void *state, uint64_t first, uint64_t last,
                       bool (*each)(void *, uint64_t, const struct entry *), void *context)
{
    struct shown *shown = state;
    shown->reads++;
    for (uint64_t i = first; i <= last && each(context, i, &shown->disk[i]); i++) continue;
    return ERR_OK;
}

static struct shown *setup(void)
{
    struct shown *shown = calloc(1, sizeof(*shown));
    assert_non_null(shown);
    shown->latch = calloc(1, latch_bytes(PREVIEW_PAGE_WORDS));
    assert_non_null(shown->latch);
    shown->peer.disk = (struct disk){ .state = shown, .read = disk_read };
    shown->peer.kv = kv_new(NULL, NULL);
    shown->now_ns = NS_PER_S;
    log_init(&shown->peer.raft.log, shown->runs, COUNT(shown->runs));
    log_cache_init(&shown->peer.log_cache, 0);
    return shown;
}

static void teardown(struct shown *shown)
{
    for (size_t i = 0; i < COUNT(shown->disk); i++) entry_free(&shown->disk[i]);
    log_cache_free(&shown->peer.log_cache);
    kv_free(shown->peer.kv);
    free(shown->latch);
    free(shown);
}

/* Append the command "put kN VALUE" at index N, and apply it immediately. */
static void append(struct shown *shown, uint64_t term, const char *value)
{
    struct peer *peer = &shown->peer;
    struct kv_answer answer;
    char key[24];
    log_append(&peer->raft.log, term);
    uint64_t index = peer->raft.log.last_index;
    snprintf(key, sizeof(key), "k%u", (unsigned)index);
    entry_free(&shown->disk[index]);
    shown->disk[index] = entry_of(term, OPERATION_PUT, key, value, "");
    log_cache_append(&peer->log_cache, &shown->disk[index]);
    kv_apply(peer->kv, shown->disk[index].data, shown->disk[index].bytes, &answer);
    peer->raft.last_applied = index;
}

static void truncate_from(struct shown *shown, uint64_t from)
{
    log_truncate(&shown->peer.raft.log, from);
    log_cache_truncate(&shown->peer.log_cache, from);
}

static uint64_t publish(struct shown *shown)
{
    uint64_t due_ns = preview_publish(&shown->previewer, &shown->peer, shown->latch, shown->now_ns);
    assert_true(latch_read(shown->latch, &shown->page, PREVIEW_PAGE_WORDS, NULL));
    return due_ns;
}

static void publish_later(struct shown *shown)
{
    shown->now_ns += PREVIEW_NS;
    assert_int_equal(publish(shown), TIME_NEVER);
}

/* Return the entry's text on the preview page, or "" if it has none. */
static const char *text_at(const struct shown *shown, uint64_t index)
{
    const struct preview_entry *entry = &shown->page.entries[index % PREVIEW_ENTRIES];
    uint64_t term = log_term(&shown->peer.raft.log, index);
    return entry->index == index && entry->term == term ? entry->text : "";
}

static void newest_entries_are_shown(void **state)
{
    UNUSED(state);
    struct shown *shown = setup();
    assert_int_equal(publish(shown), TIME_NEVER);
    assert_int_equal(latch_version(shown->latch), 0); /* nothing has been published */
    for (int i = 1; i <= 100; i++) append(shown, 1, "v");
    publish_later(shown);
    assert_string_equal(text_at(shown, 100), "put k100 v");
    assert_string_equal(text_at(shown, 100 - PREVIEW_ENTRIES + 1), "put k69 v");
    assert_string_equal(text_at(shown, 100 - PREVIEW_ENTRIES), "");
    assert_int_equal(shown->page.keys, 100);
    assert_string_equal(shown->page.items[0].text, "k100=v");
    assert_string_equal(shown->page.items[PREVIEW_ITEMS - 1].text, "k69=v");
    teardown(shown);
}

static void deleted_key_is_not_shown(void **state)
{
    UNUSED(state);
    struct shown *shown = setup();
    struct kv_answer answer;
    append(shown, 1, "v");
    append(shown, 1, "v");
    publish_later(shown);
    assert_string_equal(shown->page.items[1].text, "k1=v");
    struct entry entry = entry_of(1, OPERATION_DEL, "k2", "", "");
    kv_apply(shown->peer.kv, entry.data, entry.bytes, &answer);
    shown->peer.raft.last_applied++;
    publish_later(shown);
    assert_int_equal(shown->page.keys, 1);
    assert_string_equal(shown->page.items[0].text, "k1=v");
    assert_string_equal(shown->page.items[1].text, "");
    entry_free(&entry);
    teardown(shown);
}

/* If an entry has been replaced, its old text is never shown, even before the preview page is
 * updated (PV1). */
static void a_replaced_entry_loses_its_text(void **state)
{
    UNUSED(state);
    struct shown *shown = setup();
    for (int i = 1; i <= 40; i++) append(shown, 1, "old");
    publish_later(shown);
    truncate_from(shown, 20);
    publish_later(shown); /* publish the shorter log */
    for (uint64_t i = 20; i <= 40; i++) assert_string_equal(text_at(shown, i), "");
    assert_string_equal(text_at(shown, 19), "put k19 old");
    assert_string_equal(text_at(shown, 5), "put k5 old");
    for (int i = 20; i <= 30; i++) append(shown, 2, "new");
    /* the preview page does not contain the new entries yet */
    assert_string_equal(text_at(shown, 25), "");
    publish_later(shown);
    for (uint64_t i = 1; i <= 40; i++) {
        char text[32];
        snprintf(text, sizeof(text), "put k%u %s", (unsigned)i, i < 20 ? "old" : "new");
        assert_string_equal(text_at(shown, i), i <= 30 ? text : "");
    }
    teardown(shown);
}

/* The preview page is written only after a change. After an initial burst of updates, it is written
 * at most once per PREVIEW_NS (PV2). */
static void page_is_written_after_changes_but_not_too_often(void **state)
{
    UNUSED(state);
    struct shown *shown = setup();
    for (uint64_t i = 1; i <= PREVIEW_BURST + 1; i++) {
        append(shown, 1, "first");
        assert_int_equal(publish(shown),
                         TIME_NEVER); /* the first changes are published immediately */
        assert_int_equal(latch_version(shown->latch), i);
    }
    for (uint64_t i = 0; i < 10; i++) {
        append(shown, 1, "more");
        shown->now_ns += PREVIEW_NS / 20;
        /* the page was updated recently, so `publish` returns the time of the next update */
        assert_int_equal(publish(shown), NS_PER_S + PREVIEW_NS);
    }
    assert_int_equal(latch_version(shown->latch), PREVIEW_BURST + 1);
    publish_later(shown);
    assert_string_equal(text_at(shown, 26), "put k26 more");
    publish_later(shown);
    assert_int_equal(latch_version(shown->latch), PREVIEW_BURST + 2);
    /* a change to the state is published even if the log does not change */
    shown->peer.raft.last_applied--;
    publish_later(shown);
    assert_int_equal(latch_version(shown->latch), PREVIEW_BURST + 3);
    teardown(shown);
}

/* After a restart, the preview also shows the entries that a previous incarnation of the peer wrote
 * (PV3). */
static void restarted_peer_shows_entries_on_disk(void **state)
{
    UNUSED(state);
    struct shown *shown = setup();
    for (int i = 1; i <= 50; i++) append(shown, 3, "v");
    log_cache_truncate(&shown->peer.log_cache, 1);
    log_cache_free(&shown->peer.log_cache);
    log_cache_init(&shown->peer.log_cache, 50);
    preview_open(&shown->previewer, &shown->peer);
    assert_int_equal(shown->reads, PREVIEW_ENTRIES);
    publish_later(shown);
    assert_string_equal(text_at(shown, 50), "put k50 v");
    assert_string_equal(text_at(shown, 19), "put k19 v");
    append(shown, 4, "more");
    publish_later(shown);
    assert_string_equal(text_at(shown, 50), "put k50 v");
    assert_string_equal(text_at(shown, 51), "put k51 more");
    assert_int_equal(shown->reads, PREVIEW_ENTRIES);
    teardown(shown);
}

int main(void)
{
    for (size_t i = 0; i < COUNT(text_rows); i++)
        group_add(text_rows[i].name, command_is_formatted, &text_rows[i]);
    group_add("text for non-command entries", entries_without_a_command_are_formatted, NULL);
    group_add("text of a key", key_is_formatted, NULL);
    GROUP_TEST(only_the_load_loses_its_separator);
    group_add("only the beginning of a large value is read",
              only_the_start_of_a_large_value_is_read, NULL);
    group_add("the newest entries are shown", newest_entries_are_shown, NULL);
    group_add("a deleted key is not shown", deleted_key_is_not_shown, NULL);
    group_add("a replaced entry's text is discarded", a_replaced_entry_loses_its_text, NULL);
    group_add("the preview page is updated after changes, but not too often",
              page_is_written_after_changes_but_not_too_often, NULL);
    group_add("a restarted peer shows the entries on its disk",
              restarted_peer_shows_entries_on_disk, NULL);
    return group_run("preview");
}

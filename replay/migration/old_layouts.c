/* replay/migration/old_layouts.c - copies runs of bytes to their offsets in format 12, which
 * replay/format/record_tables.c lists. */
#include "replay/migration/old_layouts.h"

#include "replay/format/recording_format.h"

#include <string.h>

/* A move has either a number of bytes, or the mask of a bit that becomes a whole byte. */
struct move {
    uint32_t from, to, bytes;
    uint8_t mask;
};

/* clang-format off */
#define RUN(from, to, bytes) { from, to, bytes, 0 }
#define FLAG(from, bit, to) { from, to, 0, 1 << (bit) }

#define PREVIEW_ENTRY_10(from, to) \
    RUN(from, to, 16),               /* index, term */ \
    RUN((from) + 16, (to) + 32, 50), /* text .. op */ \
    FLAG((from) + 66, 0, (to) + 82), /* is_load */ \
    FLAG((from) + 66, 1, (to) + 83), /* has_separator */ \
    FLAG((from) + 66, 2, (to) + 84), /* is_duplicate */ \
    RUN((from) + 67, (to) + 85, 5)   /* key_at .. learners */

static const struct move header_10[] = {
    RUN(0, 0, 4),        /* slots */
    RUN(4, 8, 1),        /* is_simulated */
    FLAG(6, 2, 9),       /* is_log_full */
    FLAG(6, 3, 10),      /* lacks_roles */
    FLAG(6, 4, 11),      /* has_unchecked_reads */
    FLAG(6, 5, 12),      /* has_unchecked_events */
    RUN(8, 16, 192),     /* seed .. bug */
    RUN(216, 208, 384),  /* harm_file .. the violation's signature */
    RUN(600, 600, 32),   /* peers .. entry.holder */
    PREVIEW_ENTRY_10(632, 632),
    RUN(704, 728, 24),   /* other_entry.index .. other_entry.holder */
    PREVIEW_ENTRY_10(728, 752),
    RUN(800, 848, 1176), /* configuration .. detail */
};

static const struct move peer_10[] = {
    RUN(0, 0, 208),       /* published_ns .. timer_started_ns, which also served as claimed_ns */
    RUN(200, 208, 121),   /* claimed_ns .. is_graded */
    FLAG(321, 0, 329),    /* is_polled */
    FLAG(321, 1, 330),    /* is_undeclared */
    FLAG(321, 2, 331),    /* lacks_cas */
    FLAG(321, 3, 332),    /* answers_anywhere */
    FLAG(321, 4, 333),    /* replies_once */
    FLAG(321, 5, 334),    /* must_be_fast */
    FLAG(321, 6, 335),    /* has_own_files */
    RUN(322, 336, 6),     /* compaction_writes .. value_bytes_max */
    RUN(328, 344, 4),     /* election_ms */
    RUN(332, 352, 4),     /* members */
    RUN(336, 360, 1820),  /* term_run_count .. paused */
    RUN(2156, 2184, 2),   /* is_damaged */
    RUN(2158, 2192, 2),   /* has_crashed */
    RUN(2160, 2200, 808), /* starts .. inbox_bytes */
};

static const struct move text_10[] = {
    PREVIEW_ENTRY_10(0, 0),
    RUN(72, 96, 8), /* peers */
};

static const struct move header_11[] = {
    RUN(0, 0, 208),        /* slots .. bug */
    RUN(224, 208, 384),    /* harm_file .. the violation's signature */
    RUN(608, 600, 2192),   /* peers .. stall_details */
    RUN(2800, 3048, 1024), /* drawing */
};

/* Format 10 has the same transits and links. */
static const struct move transit_11[] = {
    RUN(0, 0, 16),   /* time_ns .. granted */
    RUN(16, 35, 2),  /* is_copy, is_from_node */
    RUN(18, 38, 2),  /* count */
    RUN(24, 40, 80), /* sequence .. the transit's is_copy */
};

static const struct move link_11[] = {
    RUN(0, 0, 48),    /* from .. unreliable */
    RUN(48, 240, 88), /* queued_bytes .. lost */
};
/* clang-format on */

/* Records without a layout are the same as in format 12. */
static const struct layout {
    uint32_t bytes;
    const struct move *moves;
    size_t move_count;
} layouts[][RECORD_KIND_COUNT] = {
    [FORMAT_10] = { [RECORD_HEADER] = { 1976, header_10, COUNT(header_10) },
                    [RECORD_PEER] = { 2968, peer_10, COUNT(peer_10) },
                    [RECORD_TRANSIT] = { 104, transit_11, COUNT(transit_11) },
                    [RECORD_LINK] = { 136, link_11, COUNT(link_11) },
                    [RECORD_TEXT] = { 80, text_10, COUNT(text_10) } },
    [FORMAT_11] = { [RECORD_HEADER] = { 3824, header_11, COUNT(header_11) },
                    [RECORD_TRANSIT] = { 104, transit_11, COUNT(transit_11) },
                    [RECORD_LINK] = { 136, link_11, COUNT(link_11) } },
};

uint32_t old_layout_bytes(enum old_format format, enum record_kind kind)
{
    const struct layout *layout = &layouts[format][kind];
    return layout->moves != NULL ? layout->bytes : record_tables[kind].first_bytes;
}

size_t old_layout_header_at(enum old_format format)
{
    /* in place of the version, format 10 has a hash and the lengths of five tables */
    return format == FORMAT_10 ? 72 : sizeof(struct file_label);
}

void old_layout_decode(enum old_format format, enum record_kind kind, const uint8_t *record,
                       void *decoded)
{
    const struct layout *layout = &layouts[format][kind];
    uint32_t bytes = record_tables[kind].first_bytes;
    if (layout->moves == NULL) {
        record_decode(kind, record, bytes, 1, decoded);
        return;
    }

    uint8_t moved[FILE_HEADER_BYTES]; /* no record is larger */
    memset(moved, 0, bytes);
    for (size_t i = 0; i < layout->move_count; i++) {
        const struct move *move = &layout->moves[i];
        if (move->mask != 0) moved[move->to] = (record[move->from] & move->mask) != 0;
        else memcpy(moved + move->to, record + move->from, move->bytes);
    }
    record_decode(kind, moved, bytes, 1, decoded);
}

/* viz/paint/palette.h - the tables of colors and glyphs. Drawing code names a role, such as
 * "leader", and never a color or a character.
 * Owns   the color schemes (256 colors for dark and for light terminals, 8 colors, none) and two
 *        character sets (Unicode, ASCII).
 * Leaves their use to viz/paint/paint.h.
 * Always -     the screen is complete without colors and Unicode: every state has its own
 *              glyph or word
 *        -     the legend on the help page is generated from the table of glyphs
 *        (PT3) every ink has a contrast ratio of at least 3 in every scheme. With 256 colors, all
 *              except FAINT have 4.5. If the terminal's background is unknown, the dashboard paints
 *              its own
 *        (PT4) with red-green color blindness, the leader, a stale leader and a candidate still
 *              differ, and so do consecutive terms. */
#ifndef VIZ_PAINT_PALETTE_H
#define VIZ_PAINT_PALETTE_H

#include "base/events/message_event.h"
#include "viz/view/view.h"
#include <curses.h>

/* The colors of each role. Each row has a name; with 256 colors, the foreground and background on a
 * dark terminal, the same on a light terminal, and the attributes; with 8 colors, the foreground,
 * background and attributes; and the attributes without colors. -1 is the terminal's default color.
 * Green means success, yellow an election, peach or maroon a warning, red a failure and violet a
 * fault. Orange is only for stale leaders.
 * Terms cycle through muted shades of blue, rose, indigo, plum, teal and sand. Neighbors differ in
 * hue and also in lightness (PT4). All six fills are light, so that no term looks more important
 * than another. */
#define INK_LIST(X)                                                                                \
    X(PLAIN, -1, -1, -1, -1, 0, -1, -1, 0, 0)                                                      \
    X(STRONG, -1, -1, -1, -1, A_BOLD, -1, -1, A_BOLD, A_BOLD)                                      \
    X(QUIET, 248, -1, 242, -1, 0, -1, -1, A_DIM, A_DIM)                                            \
    X(FAINT, 244, -1, 244, -1, 0, -1, -1, A_DIM, A_DIM)                                            \
    X(BAR, 253, 236, 236, 254, 0, COLOR_WHITE, COLOR_BLUE, 0, A_REVERSE)                           \
    X(BAR_STRONG, 231, 236, 16, 254, A_BOLD, COLOR_WHITE, COLOR_BLUE, A_BOLD, A_REVERSE | A_BOLD)  \
    X(BAR_QUIET, 248, 236, 240, 254, 0, COLOR_WHITE, COLOR_BLUE, 0, A_REVERSE)                     \
    X(BAR_GOOD, 114, 236, 22, 254, A_BOLD, COLOR_BLACK, COLOR_GREEN, 0, A_REVERSE)                 \
    X(BAR_ELECTION, 221, 236, 94, 254, A_BOLD, COLOR_BLACK, COLOR_YELLOW, 0, A_REVERSE | A_BOLD)   \
    X(BAR_WARN, 216, 236, 88, 254, A_BOLD, COLOR_BLACK, COLOR_YELLOW, 0, A_REVERSE | A_BOLD)       \
    X(BAR_BAD, 231, 160, 231, 160, A_BOLD, COLOR_WHITE, COLOR_RED, A_BOLD,                         \
      A_REVERSE | A_BOLD | A_BLINK)                                                                \
    X(TAB, 16, 252, 16, 250, A_BOLD, COLOR_BLACK, COLOR_WHITE, 0, A_BOLD | A_UNDERLINE)            \
    X(TITLE, 248, -1, 242, -1, 0, -1, -1, A_DIM, A_DIM)                                            \
    X(SELECTED, -1, -1, -1, -1, A_BOLD, -1, -1, A_BOLD, A_BOLD)                                    \
    X(LEADER, 85, -1, 28, -1, A_BOLD, COLOR_CYAN, -1, A_BOLD, A_BOLD)                              \
    X(STALE_LEADER, 173, -1, 52, 223, A_BOLD, COLOR_RED, -1, A_UNDERLINE, A_DIM | A_UNDERLINE)     \
    X(CANDIDATE, 220, -1, 94, 229, A_BOLD, COLOR_YELLOW, -1, A_BOLD, A_UNDERLINE)                  \
    X(BADGE, 255, 239, 235, 251, 0, COLOR_WHITE, COLOR_BLUE, 0, A_REVERSE)                         \
    X(BADGE_NAMED, 231, 242, 16, 247, A_BOLD, COLOR_WHITE, COLOR_BLUE, A_BOLD, A_REVERSE | A_BOLD) \
    X(BADGE_LEADER, 16, 114, 231, 28, A_BOLD, COLOR_BLACK, COLOR_CYAN, 0, A_REVERSE | A_BOLD)      \
    X(BADGE_STALE_LEADER, 16, 208, 16, 215, A_BOLD, COLOR_WHITE, COLOR_RED, A_UNDERLINE,           \
      A_REVERSE | A_DIM | A_UNDERLINE)                                                             \
    X(BADGE_CANDIDATE, 16, 227, 16, 227, A_BOLD, COLOR_BLACK, COLOR_YELLOW, 0,                     \
      A_REVERSE | A_UNDERLINE)                                                                     \
    X(BADGE_PAUSED, 231, 97, 16, 183, 0, COLOR_WHITE, COLOR_MAGENTA, 0, A_REVERSE | A_DIM)         \
    X(BADGE_DEAD, 231, 124, 231, 160, 0, COLOR_WHITE, COLOR_RED, 0, A_DIM)                         \
    X(BADGE_DELETED, 16, 223, 16, 223, 0, COLOR_BLACK, COLOR_YELLOW, 0, A_DIM)                     \
    X(DEAD, 203, -1, 160, -1, 0, COLOR_RED, -1, 0, A_DIM)                                          \
    X(PAUSED, 141, -1, 91, -1, 0, COLOR_MAGENTA, -1, 0, A_UNDERLINE)                               \
    X(TIMER, 250, -1, 241, -1, 0, -1, -1, 0, 0)                                                    \
    X(TIMER_LOW, 220, -1, 94, -1, A_BOLD, COLOR_YELLOW, -1, A_BOLD, A_BOLD)                        \
    X(GOOD, 114, -1, 28, -1, 0, COLOR_GREEN, -1, 0, 0)                                             \
    X(ELECTION, 221, -1, 94, -1, 0, COLOR_YELLOW, -1, 0, 0)                                        \
    X(WARN, 216, -1, 88, -1, 0, COLOR_YELLOW, -1, 0, 0)                                            \
    X(BAD, 203, -1, 160, -1, A_BOLD, COLOR_RED, -1, A_BOLD, A_BOLD)                                \
    X(FAULT, 141, -1, 91, -1, 0, COLOR_MAGENTA, -1, 0, 0)                                          \
    X(CURSOR, -1, -1, -1, -1, A_REVERSE, -1, -1, A_REVERSE, A_REVERSE)                             \
    X(CAPTION, -1, -1, -1, -1, A_REVERSE | A_BOLD, -1, -1, A_REVERSE, A_REVERSE)                   \
    X(KEY, -1, -1, -1, -1, A_BOLD, -1, -1, A_BOLD, A_BOLD)                                         \
    X(LABEL, 231, 16, 16, 231, A_BOLD, -1, -1, A_BOLD, A_BOLD)                                     \
    X(TERM_0, 153, -1, 26, -1, 0, COLOR_BLUE, -1, A_BOLD, 0)                                       \
    X(TERM_1, 175, -1, 125, -1, 0, -1, -1, 0, 0)                                                   \
    X(TERM_2, 147, -1, 21, -1, 0, COLOR_BLUE, -1, A_BOLD, 0)                                       \
    X(TERM_3, 225, -1, 127, -1, 0, -1, -1, 0, 0)                                                   \
    X(TERM_4, 109, -1, 23, -1, 0, COLOR_BLUE, -1, A_BOLD, 0)                                       \
    X(TERM_5, 187, -1, 58, -1, 0, -1, -1, 0, 0)                                                    \
    X(COMMITTED_0, 16, 153, 16, 153, A_BOLD, COLOR_WHITE, COLOR_BLUE, 0, A_REVERSE)                \
    X(COMMITTED_1, 16, 175, 16, 175, A_BOLD, COLOR_BLACK, COLOR_WHITE, 0, A_REVERSE)               \
    X(COMMITTED_2, 16, 147, 16, 147, A_BOLD, COLOR_WHITE, COLOR_BLUE, 0, A_REVERSE)                \
    X(COMMITTED_3, 16, 225, 16, 225, A_BOLD, COLOR_BLACK, COLOR_WHITE, 0, A_REVERSE)               \
    X(COMMITTED_4, 16, 109, 16, 109, A_BOLD, COLOR_WHITE, COLOR_BLUE, 0, A_REVERSE)                \
    X(COMMITTED_5, 16, 187, 16, 187, A_BOLD, COLOR_BLACK, COLOR_WHITE, 0, A_REVERSE)               \
    X(PENDING_0, 153, 236, 26, 254, A_BOLD, COLOR_BLUE, -1, A_BOLD, 0)                             \
    X(PENDING_1, 175, 236, 125, 254, A_BOLD, -1, -1, 0, 0)                                         \
    X(PENDING_2, 147, 236, 21, 254, A_BOLD, COLOR_BLUE, -1, A_BOLD, 0)                             \
    X(PENDING_3, 225, 236, 127, 254, A_BOLD, -1, -1, 0, 0)                                         \
    X(PENDING_4, 109, 236, 23, 254, A_BOLD, COLOR_BLUE, -1, A_BOLD, 0)                             \
    X(PENDING_5, 187, 236, 58, 254, A_BOLD, -1, -1, 0, 0)
#define INK_ENUM(name, ...) INK_##name,
enum ink {
    INK_LIST(INK_ENUM) INK_EDGE, /* the first of the inks that ink_of_edge returns */
    INK_CARD = 2 * INK_EDGE,     /* the first of the inks that ink_on_card returns */
    INK_COUNT = 2 * INK_CARD
};
#undef INK_ENUM
/* The inks from INK_EDGE on are used only with 256 colors, and such terminals have 256 pairs. */
static_assert(INK_EDGE < 64, "terminals with 8 colors have only 64 color pairs");

/* The symbols. Each row has a name, the character in Unicode and in ASCII, and the explanation on
 * the help page or NULL. */
#define GLYPH_LIST(X)                                                                              \
    X(SELECTED, L'▸', L'>', "the selected peer")                                                   \
    X(OTHER, L'▹', L')', "the other end of the selected link")                                     \
    X(MARKED, L'◆', L'*', "a marked peer")                                                         \
    X(CHANGED, L'*', L'*', "peers: changed by the last event or command")                          \
    X(VOTE_YES, L'●', L'#', "votes: granted")                                                      \
    X(VOTE_INVALID, L'!', L'!', "a vote that the candidate must not count")                        \
    X(VOTE_NO, L'✕', L'x', "votes: refused")                                                       \
    X(VOTE_OPEN, L'○', L'.', "votes: no reply")                                                    \
    X(TIMER, L'━', L'=', "time left until the election timeout")                                   \
    X(TIMER_HALF, L'╾', L'-', NULL)                                                                \
    X(TIMER_GONE, L'─', L'.', NULL)                                                                \
    X(SLIDER, L'◆', L'O', "faults: the current value; ~ means that it differs between targets")    \
    X(MESSAGE, L'▶', L'>', "cluster: a message, in the color of its sender's role")                \
    X(MESSAGE_DOWN, L'▼', L'v', NULL)                                                              \
    X(MESSAGE_LEFT, L'◀', L'<', NULL)                                                              \
    X(MESSAGE_UP, L'▲', L'^', NULL)                                                                \
    X(WALL, L'═', L'=', "a partition; no message crosses this line")                               \
    X(COPY, L'²', L'"', "cluster: the second copy of a duplicated message")                        \
    X(HELD, L'▷', L')', "cluster: a message that waits for manual delivery")                       \
    X(HELD_DOWN, L'▽', L'u', NULL)                                                                 \
    X(HELD_LEFT, L'◁', L'(', NULL)                                                                 \
    X(HELD_UP, L'△', L'n', NULL)                                                                   \
    X(COMMITTED, L'■', L'#', "log: a filled cell is a committed entry")                            \
    X(DELETED, L'✕', L'x', NULL)                                                                   \
    X(OLDER, L'…', L':', "log: older entries")                                                     \
    X(UNKNOWN, L'·', L'.', "log: an entry that is too old to be known")                            \
    X(COMPACTED, L'≡', L'=', "log: a snapshot contains these entries")                             \
    X(MATCH, L'o', L'o', "matchIndex: the leader knows that the peer has stored this entry")       \
    X(NEXT, L'^', L'^', "nextIndex: the leader sends this entry next")                             \
    X(LINK_FINE, L'·', L'.', "links: no faults")                                                   \
    X(LINK_CUT, L'✕', L'X', "links: cut")                                                          \
    X(LINK_FAULTY, L'≈', L'%', "links: drops, delays, duplicates, reorders or corrupts messages")  \
    X(LINK_BUSY, L'≥', L'q', "links: messages are waiting")                                        \
    X(TIMELINE_LED, L'━', L'-', NULL)                                                              \
    X(TIMELINE_LEADERLESS, L'·', L'.', "timeline: time without a leader")                          \
    X(TIMELINE_HERE, L'◆', L'^', "timeline: the current position")                                 \
    X(TIMELINE_TICK, L'╰', L'|', "timeline: a fault; { and } go to it")                            \
    X(TIMELINE_TICK_LEFT, L'╯', L'/', NULL)                                                        \
    X(TIMELINE_BARE_TICK, L'╵', L'\'', "timeline: a fault whose label does not fit")               \
    X(TIMELINE_ELECTION, L'◇', L'e', "lanes, graphs: an election")                                 \
    X(TIMELINE_KILL, L'†', L'x', "lanes: a peer was killed or died")                               \
    X(TIMELINE_PAUSE, L'‖', L'p', "lanes: a peer was paused")                                      \
    X(TIMELINE_RESTART, L'+', L'+', "lanes: a peer started or was resumed")                        \
    X(TIMELINE_PLAN_FAILED, L'F', L'F', "timeline: the plan failed")                               \
    X(TIMELINE_UNSAFE, L'!', L'!', "timeline: safety was violated")                                \
    X(LANE, L'│', L'|', "lanes: a follower's lane; time runs downwards")                           \
    X(LANE_PRE_CANDIDATE, L'┊', L';', "lanes: a pre-candidate's lane")                             \
    X(LANE_CANDIDATE, L'┆', L':', "lanes: a candidate's lane")                                     \
    X(LANE_LEADER, L'┃', L'H', "lanes: a leader's lane")                                           \
    X(LANE_PAUSED, L'╎', L';', "lanes: a paused peer's lane; a dead peer has none")                \
    X(LANE_ARROW, L'─', L'-', "lanes: a message arrives; the circle marks its sender")             \
    X(LANE_CROSS, L'┼', L'+', NULL)                                                                \
    X(LANE_RIGHT, L'▶', L'>', NULL)                                                                \
    X(LANE_LEFT, L'◀', L'<', NULL)                                                                 \
    X(LANE_FROM, L'○', L'o', "lanes: a peer sends a message")                                      \
    X(LANE_MARK, L'●', L'*', "lanes: an event on a peer")                                          \
    X(CHAIN, L'▌', L'!', NULL)                                                                     \
    X(DOT, L'·', L'-', NULL)                                                                       \
    X(RULE, L'─', L'-', NULL)                                                                      \
    X(DIVIDER, L'│', L'|', NULL)                                                                   \
    X(TOP_LEFT, L'╭', L'+', NULL)                                                                  \
    X(TOP_RIGHT, L'╮', L'+', NULL)                                                                 \
    X(BOTTOM_LEFT, L'╰', L'+', NULL)                                                               \
    X(BOTTOM_RIGHT, L'╯', L'+', NULL)                                                              \
    X(BRANCH_DOWN, L'┬', L'+', NULL)                                                               \
    X(BRANCH_UP, L'┴', L'+', NULL)                                                                 \
    X(BRANCH_RIGHT, L'├', L'+', NULL)                                                              \
    X(BRANCH_LEFT, L'┤', L'+', NULL)                                                               \
    X(DASHED_RULE, L'╌', L'.', NULL)                                                               \
    X(DASHED_DIVIDER, L'╎', L':', NULL)                                                            \
    X(HEAVY_RULE, L'━', L'=', NULL)                                                                \
    X(HEAVY_DIVIDER, L'┃', L'H', NULL)                                                             \
    X(FULL, L'█', L'#', NULL)                                                                      \
    X(UPPER_HALF, L'▀', L'"', NULL)                                                                \
    X(LOWER_HALF, L'▄', L'o', NULL)                                                                \
    X(MORE_LEFT, L'…', L'<', NULL)                                                                 \
    X(MORE_RIGHT, L'…', L'>', NULL)
#define GLYPH_ENUM(name, ...) GLYPH_##name,
enum glyph { GLYPH_LIST(GLYPH_ENUM) GLYPH_COUNT };
#undef GLYPH_ENUM

/* Choose the best scheme for the current terminal and locale, and define its color pairs. If
 * NO_COLOR is set, use no colors. If the locale does not use UTF-8, use ASCII. */
struct theme theme_choose(enum viz_scheme wanted, bool ascii);
/* Redefine the color pairs, after theme->background has changed. */
void theme_define_colors(const struct theme *theme);
/* How an ink looks. A color is a number of the terminal's palette, or -1 for its default. */
struct ink_style {
    int foreground, background;
    attr_t attributes;
};
struct ink_style ink_style(const struct theme *theme, enum ink ink);
/* Return the attributes and the color pair of an ink. An ink is a color named after its purpose. */
attr_t ink_attributes(const struct theme *theme, enum ink ink);
short ink_pair(const struct theme *theme, enum ink ink);
/* Get the colors of an ink in the 256-color scheme. A color is -1 if it is the terminal's default,
 * or if the ink is invalid. */
void ink_colors(enum ink ink, bool is_light, int *foreground, int *background);
/* Return the color of a term: one of six, which have no other meaning, or one of two if the
 * terminal has 8 colors. A term without a leader is gray. */
enum ink ink_of_term(const struct model *model, uint64_t term);
/* Return the colors of a committed entry: plain text on a shade of its term's color. */
enum ink ink_of_committed(const struct model *model, uint64_t term);
/* Return the colors of an uncommitted entry: its term's color on a neutral fill. */
enum ink ink_of_pending(const struct model *model, uint64_t term);
/* Return the colors of an entry that an explanation deletes: red only if safety is violated. */
enum ink ink_of_doomed(const struct model *model);
/* Return the ink whose foreground is the background of `filled`. Half blocks in this ink extend a
 * filled area. Requires 256 colors. */
enum ink ink_of_edge(enum ink filled);
/* Return an ink that has the fill of a card instead of the terminal's background. Requires 256
 * colors. */
enum ink ink_on_card(enum ink ink);
/* Return the color of an event. */
enum ink ink_of_event(uint32_t trace_kind);
/* Return the color of a message. A request has the color of its sender's role. */
enum ink ink_of_message(const struct message_event *message);
wchar_t glyph_char(const struct theme *theme, enum glyph glyph);
/* Return the glyph's explanation, or NULL if it has none. */
const char *glyph_legend(enum glyph glyph);
/* Return the RGB value of one of xterm's 256 colors, or `fallback` for -1. */
unsigned color_rgb(int color, unsigned fallback);

#endif

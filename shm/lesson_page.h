/* shm/lesson_page.h - the current step of a lesson (`ringside learn`), for the dashboard. The
 * supervisor writes it. A page only points to its texts, which are in base/kept_text.h, and its
 * latch has a copy of them. */
#ifndef SHM_LESSON_PAGE_H
#define SHM_LESSON_PAGE_H

#include "base/base.h"
#include "base/lesson_limits.h"

/* In the state LESSON_WAITS, the lesson is paused until the user continues. */
enum lesson_state : uint64_t { LESSON_NONE, LESSON_WAITS, LESSON_RUNS, LESSON_OVER };
struct lesson_page {
    enum lesson_state state;
    uint64_t number;    /* lesson number, starting at 1 */
    uint64_t say_count; /* number of `say` statements so far; `text` comes from the latest */
    /* current page number and total page count, across all parts of the lesson */
    uint64_t page, pages;
    uint64_t pane;     /* the pane that the text explains (enum pane) */
    uint64_t rate_ppm; /* rate of the cluster clock when the lesson continues */
    /* cluster time at which the text appeared */
    uint64_t time_ns;
    /* 1 if the lesson stopped early, for example because the user changed the cluster. The state is
     * then LESSON_OVER, and continuing returns to page number `page`. */
    uint64_t is_on_hold;
    uint64_t wanted_page;   /* the lesson turns all pages before this one by itself; 0: none */
    uint64_t selected_peer; /* the peer that this page selects, or 0 */
    uint64_t watched_peer;  /* the follower that the text is about, or 0 */
    uint64_t hides_logs;    /* 1 if no page is about the logs, so the diagram may take their room */
    uint64_t shows_commit;  /* 1 if the lesson is about the commit index, so its slides show it */
    /* for each peer from 1, its letter in a figure of the paper, or "-"; see strip_peer_label */
    char peer_letters[8];
    /* If the text ends with a question, the reader can predict the answer. The next page reveals
     * it. `right_choice` counts from 1, and is 0 without a question. Unused choices are empty. */
    uint64_t right_choice;
    uint64_t question_at;   /* the offset of the question in `text` */
    uint64_t headline_asks; /* 1 if `solution` answers the headline */
    char enter[72];         /* what the Enter key does, such as "continues" */

    /* A text may be NULL only until the page is recorded or shown. */
    union {
        struct {
            const char *title; /* of the lesson */
            const char *label; /* shown in place of the name of a bug, such as "correct rule" */
            const char
                *headline;    /* the point of the page, which web pages show above the picture */
            const char *text; /* words in `backquotes` refer to something on the screen */
            const char *choices[LESSON_CHOICES];
            const char *solution; /* the answer to the exercise in `text`, or "" */
            /* If the text needs a terminal, web pages show this text instead. It may be followed by
             * a question and its answer, which is hidden at first. */
            const char *web_text, *web_question, *web_answer;
        };
        const char *texts[LESSON_CHOICES + 8]; /* all of the above */
    };
};
static_assert(offsetof(struct lesson_page, web_answer) + sizeof(char *) ==
                  offsetof(struct lesson_page, texts) + sizeof(((struct lesson_page *)NULL)->texts),
              "`texts` covers all texts");

/* The latch has room for the longest texts that a plan may have, and for what Ringside adds to
 * them. A character has at most four bytes. */
enum {
    LESSON_PAGE_CHARACTERS = 4 * LESSON_TEXT_MAX + 2 * LESSON_QUESTION_MAX +
                             (LESSON_CHOICES + 2) * LESSON_LINE_MAX + LESSON_LABEL_MAX,
    LESSON_PAGE_WORDS = (4 * LESSON_PAGE_CHARACTERS + 2048) / sizeof(uint64_t)
};

struct latch;
/* Only the supervisor may call this. */
void lesson_page_write(struct latch *latch, const struct lesson_page *page);
/* Return false, and leave `page` as it is, if the latch cannot be read now. */
bool lesson_page_read(const struct latch *latch, struct lesson_page *page);

#endif

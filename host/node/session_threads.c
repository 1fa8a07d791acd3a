/* host/node/session_threads.c - counts a node's stopped threads, and shows them in its steps. */
#include "host/node/session_internal.h"

static void quote_stop(struct session *session, enum quote_kind kind, uint32_t number,
                       const char *text)
{
    if (session->sink.emit == NULL || session->is_past_crash_point) return;

    /* what a thread has printed before belongs before this line */
    child_read_stderr(session->child);
    stderr_excerpt_emit(&session->printed, &session->sink);

    struct step_quote quote = { kind, .request_id = number };
    step_copy_text(quote.text, sizeof(quote.text), text);
    step_sink_quote(&session->sink, &quote);
}

bool session_is_interrupted(const struct session *session)
{
    return session->held_threads > 0 || session->syncing_threads > 0;
}

/* The node's process could send any notice, so a thread can go on without having stopped. */
static void count_down(uint32_t *threads)
{
    if (*threads > 0) --*threads;
}

void session_begin_holdup(struct session *session, uint32_t number, const char *text)
{
    quote_stop(session, QUOTE_STOP, number, text);
    session->held_threads++;
}

void session_end_holdup(struct session *session, uint32_t number, const char *text)
{
    count_down(&session->held_threads);
    session->has_awaited_sync = false;
    quote_stop(session, QUOTE_RESUMPTION, number, text);
}

void session_begin_slow_sync(struct session *session, uint32_t number)
{
    quote_stop(session, QUOTE_STOP, number, "waits for a slow sync");
    session->syncing_threads++;
    session->slow_syncs++;
    node_disk_note_delay(session->disk);
}

void session_end_slow_sync(struct session *session, uint32_t number)
{
    count_down(&session->syncing_threads);
    session->has_awaited_sync = true;
    quote_stop(session, QUOTE_RESUMPTION, number, "ends its sync");
}

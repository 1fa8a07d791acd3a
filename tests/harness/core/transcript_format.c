/* tests/harness/core/transcript_format.c - prints messages, logs and the state of peers. */
#include "tests/harness/core/transcript_format.h"
#include "base/text.h"

/* Print the entries in a message. For example, "4/5 6/6..8" stands for entry 5 of term 4 and the
 * entries 6 to 8 of term 6. */
static void print_entries(FILE *out, const struct sent_message *sent)
{
    uint32_t count = sent->message.count;
    for (uint32_t i = 0, end; i < count; i = end + 1) {
        uint64_t index = sent->message.prev.index + 1 + i;
        for (end = i; end + 1 < count && sent->entries[end + 1].term == sent->entries[i].term;)
            end++;
        fprintf(out, " %llu/%llu", U(sent->entries[i].term), U(index));
        if (end > i) fprintf(out, "..%llu", U(index + end - i));
    }
}

static void print_append(FILE *out, const struct sent_message *sent)
{
    const struct message *message = &sent->message;
    fprintf(out, " after %llu/%llu, %s", U(message->prev.term), U(message->prev.index),
            message->count == 0 ? "empty" : "entries");
    print_entries(out, sent);
    fprintf(out, ", commit %llu", U(message->commit_index));
}

/* Entries and log ends in the message are written as TERM/INDEX. */
void transcript_format_message(FILE *out, const struct sent_message *sent)
{
    const struct message *message = &sent->message;
    fprintf(out, "%u->%u %s term %llu", message->from, message->to,
            message_kind_name(message->kind), U(message->term));
    switch (message->kind) {
    case MESSAGE_VOTE_REQUEST:
        fprintf(out, " last %llu/%llu", U(message->last.term), U(message->last.index));
        break;
    case MESSAGE_VOTE_REPLY: fprintf(out, message->granted ? " granted" : " rejected"); break;
    case MESSAGE_APPEND_REQUEST: print_append(out, sent); break;
    case MESSAGE_APPEND_REPLY:
        if (message->success) {
            fprintf(out, " up to %llu", U(message->match_index));
            break;
        }
        fprintf(out, " rejected after %llu/%llu", U(message->prev.term), U(message->prev.index));
        if (message->conflict.term != 0)
            fprintf(out, ", conflicting term %llu starts at %llu", U(message->conflict.term),
                    U(message->conflict.index));
        else if (message->conflict.index != 0)
            fprintf(out, ", log ends at %llu", U(message->conflict.index - 1));
        break;
    default: break;
    }
}

/* Print the terms of a log. A run of eight or more equal terms becomes TERMxCOUNT, and brackets
 * enclose the committed part. */
static void print_log(FILE *out, const struct test_log *log, uint64_t commit)
{
    if (log->count == 0) fprintf(out, " empty");
    for (uint64_t i = 1; i <= log->count;) {
        uint64_t term = log->entries[i - 1].term, end = i;
        uint64_t limit = i <= commit ? MIN_OF(commit, log->count) : log->count;
        while (end < limit && log->entries[end].term == term) end++;
        if (end - i + 1 < 8) end = i;
        fprintf(out, i == 1 && commit > 0 ? " [" : " ");
        fprintf(out, end > i ? "%llux%llu" : "%llu", U(term), U(end - i + 1));
        if (end == commit) fprintf(out, "]");
        i = end + 1;
    }
}

void transcript_format_status(FILE *out, const struct cores *cores, uint32_t id)
{
    const struct core *core = &cores->core[id];
    const struct core_disk *disk = &cores->disks[id];
    if (!core->is_running) {
        fprintf(out, "%u down, on disk: term %llu", id, U(disk->term));
        if (disk->voted_for != 0) fprintf(out, ", vote for %u", disk->voted_for);
        fprintf(out, ", log");
        print_log(out, &disk->log, 0);
        fprintf(out, "\n");
        return;
    }
    const struct raft *raft = &core->raft;
    fprintf(out, "%u %s term %llu", id, role_name(raft->role), U(raft->current_term));
    if (raft->voted_for != 0) fprintf(out, ", vote for %u", raft->voted_for);
    fprintf(out, ", log");
    print_log(out, &core->log, raft->commit_index);
    if (raft->durable_index < raft->log.last_index)
        fprintf(out, ", durable %llu", U(raft->durable_index));
    fprintf(out, "\n");
}

/* replay/model/node_output.c - reads the last bytes of the log and splits them into lines. */
#include "replay/model/node_output.h"

#include "base/text.h"

#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

static ssize_t read_end(const char *path, char *text, size_t size)
{
    int fd = open(path, O_RDONLY | O_CLOEXEC);
    if (fd < 0) return 0;
    off_t end = lseek(fd, 0, SEEK_END);
    ssize_t length = pread(fd, text, size, MAX_OF(end - (off_t)size, 0));
    close(fd);
    return MAX_OF(length, 0);
}

void node_output_read(const struct region *region, uint32_t peer, struct node_output *output)
{
    char text[NODE_LINES * 160];
    output->path[0] = '\0';
    output->count = 0;
    if (!program_has(region_program(region), RUNS_PROGRAM)) return;
    snprintf(output->path, sizeof(output->path), "%.255s/peer-%u/log",
             region_config(region)->node_files, peer);
    ssize_t end = read_end(output->path, text, sizeof(text));
    while (end > 0 && output->count < NODE_LINES) { /* read the lines in reverse order */
        if (text[end - 1] == '\n') end--;
        ssize_t start = end;
        while (start > 0 && text[start - 1] != '\n') start--;
        char *line = output->lines[NODE_LINES - 1 - output->count++];
        snprintf(line, sizeof(output->lines[0]), "%.*s", (int)(end - start), text + start);
        text_sanitize(line, sizeof(output->lines[0]));
        end = start;
    }
    memmove(output->lines[0], output->lines[NODE_LINES - output->count],
            output->count * sizeof(output->lines[0]));
}

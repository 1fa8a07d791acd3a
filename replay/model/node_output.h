/* replay/model/node_output.h - the last lines that users' nodes have written to stderr.
 * Owns   reading the files in which host/process/child.h stores that output. Recordings do not
 *        contain it. */
#ifndef REPLAY_MODEL_NODE_OUTPUT_H
#define REPLAY_MODEL_NODE_OUTPUT_H

#include "shm/region.h"

enum { NODE_LINES = 5 };

struct node_output {
    char path[320]; /* path of the node's log; "": the peer does not run a user's node */
    uint32_t count;
    char lines[NODE_LINES][160]; /* oldest first; printable */
};
void node_output_read(const struct region *region, uint32_t peer, struct node_output *output);

#endif

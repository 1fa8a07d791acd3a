/* fault/result/known_mistake.h - the first mistake that a peer of Ringside's own Raft has made, for
 * the verdict. A checker often sees only a later consequence of that mistake, on another peer.
 * Leaves finding it in a recording to replay/explain/causal_chain/chain_steps.h. */
#ifndef FAULT_RESULT_KNOWN_MISTAKE_H
#define FAULT_RESULT_KNOWN_MISTAKE_H

enum { MISTAKE_TEXT = 192 };

/* It is zeroed if the mistake is unknown, or if the violation already says it. */
struct known_mistake {
    char text[MISTAKE_TEXT]; /* starts in lower case and has no final period */
};

#endif

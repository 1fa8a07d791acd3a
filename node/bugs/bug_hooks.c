/* node/bugs/bug_hooks.c - routes a peer's disk and network calls to a bug's hooks or to the correct
 * functions. */
#include "node/bugs/bug_hooks.h"

err_t correct_write(struct bug_hooks *hooks, const struct disk_save *save, int *error)
{
    return hooks->disk.write(hooks->disk.write_state, save, error);
}

static err_t hook_write(void *state, const struct disk_save *save, int *error)
{
    struct bug_hooks *hooks = state;
    return hooks->wrong->write != NULL ? hooks->wrong->write(hooks, save, error)
                                       : correct_write(hooks, save, error);
}

static void hook_send(void *state, struct packet *packet)
{
    struct bug_hooks *hooks = state;
    if (hooks->wrong->send != NULL) hooks->wrong->send(hooks, packet);
    else hooks->net.send(hooks->net.state, packet);
}

bool correct_receive(struct bug_hooks *hooks, struct packet *packet)
{
    return hooks->net.receive(hooks->net.state, packet);
}

static bool hook_receive(void *state, struct packet *packet)
{
    struct bug_hooks *hooks = state;
    return hooks->wrong->receive != NULL ? hooks->wrong->receive(hooks, packet)
                                         : correct_receive(hooks, packet);
}

static void hook_flush(void *state)
{
    struct bug_hooks *hooks = state;
    if (hooks->wrong->flush != NULL) hooks->wrong->flush(hooks);
    else hooks->net.flush(hooks->net.state);
}

void bug_hooks_insert(struct bug_hooks *hooks, struct disk *disk, struct net *net)
{
    hooks->disk = *disk;
    hooks->net = *net;
    disk->write = hook_write;
    disk->write_state = hooks;
    *net = (struct net){ hooks, hook_send, hook_receive, hook_flush };
}

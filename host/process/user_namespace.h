/* host/process/user_namespace.h - enters a user namespace, and says how to allow that.
 * Leaves what happens inside to host/server/namespaces.h and host/process/sandbox.h. */
#ifndef HOST_PROCESS_USER_NAMESPACE_H
#define HOST_PROCESS_USER_NAMESPACE_H

/* Move this process to a new user namespace, in which it keeps its user and group IDs. `others` has
 * the CLONE_NEW flags of further namespaces. Return false and set errno after an error. */
bool user_namespace_enter(int others);
/* Return a clause that tells the user how to allow user namespaces, for the end of an error. If
 * AppArmor restricts them, as on Ubuntu 24.04, it has the exact command. This may change errno. */
const char *user_namespace_repair(void);
/* Write `text` to a file in /proc. Return false and set errno after an error. */
bool kernel_setting_write(const char *path, const char *text);

#endif

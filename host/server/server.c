/* host/server/server.c - prepares a peer's process for the bridge. */
#include "host/server/server.h"

#include "base/text.h"
#include "host/server/packet_switch.h"
#include "host/shared/node_warnings.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <sys/mount.h>
#include <sys/stat.h>
#include <unistd.h>

static const unsigned char embedded_python_module[] = {
#embed "host/server/ringside.py" suffix(, 0)
};
static const unsigned char embedded_python_members[] = {
#embed "host/server/ringside_members.py" suffix(, 0)
};

static const char *shared_path(const struct node_files *files, const char *name,
                               char path[PATH_MAX])
{
    snprintf(path, PATH_MAX, "%s/" NODE_DISK_FOLDER "/%s", files->root, name);
    return path;
}

static err_t write_file(const struct node_files *files, const char *name, const char *text)
{
    char path[PATH_MAX];
    mkdir(shared_path(files, "", path), 0700);
    FILE *file = fopen(shared_path(files, name, path), "we");
    if (file != NULL) {
        bool is_written = fputs(text, file) >= 0;
        if (fclose(file) == 0 && is_written) return ERR_OK;
    }
    return err_set(ERR_STORAGE, "%s: %s", path, strerror(errno));
}

err_t server_write_hosts(const struct node_files *files, uint32_t peers)
{
    char hosts[32 * PEER_MAX];
    struct out out = { hosts, sizeof(hosts), 0 };
    out_add(&out, "127.0.0.1 localhost\n");
    for (uint32_t peer = 1; peer <= peers; peer++) out_add(&out, "10.0.0.%u n%u\n", peer, peer);
    return write_file(files, "hosts", hosts);
}

err_t server_write_modules(const struct node_files *files)
{
    err_t err = write_file(files, "ringside_members.py", (const char *)embedded_python_members);
    return err != ERR_OK ? err
                         : write_file(files, "ringside.py", (const char *)embedded_python_module);
}

bool server_is_silent(const struct node_files *files, uint32_t peer)
{
    char path[PATH_MAX], name[32];
    snprintf(name, sizeof(name), "not-listening-n%u", peer); /* see host/server/ringside.py */
    return access(shared_path(files, name, path), F_OK) == 0;
}

/* The old network must stay connected until the old server has closed its connections. */
static void wait_for_previous_incarnation(const struct node_paths *paths)
{
    int lock_fd = open(paths->directory, O_RDONLY | O_CLOEXEC);
    flock(lock_fd, LOCK_EX);
    close(lock_fd);
}

static void name_hosts(const struct node_files *files)
{
    char path[PATH_MAX];
    if (mount(shared_path(files, "hosts", path), "/etc/hosts", NULL, MS_BIND, NULL) == 0) return;
    node_warnings_add(files->warnings, CAVEAT_PROGRAM_WARNING,
                      "host names such as n1 do not work: cannot mount /etc/hosts: %s",
                      strerror(errno));
}

err_t server_enter_network(const struct bridge_config *config, int switch_socket)
{
    wait_for_previous_incarnation(&config->paths);
    err_t err = packet_switch_join(switch_socket, config->self, config->incarnation);
    if (err == ERR_OK) name_hosts(config->files);
    return err;
}

static void extend_list(const char *variable, const char *fallback, const char *directory)
{
    const char *old = getenv(variable);
    char *list;
    int length = asprintf(&list, "%s:%s", old != NULL ? old : fallback, directory);
    CHECK(length > 0);

    setenv(variable, list, true);
    free(list);
}

void server_set_environment(const struct node_files *files, uint32_t peer)
{
    static const char *const proxies[] = { "http_proxy", "https_proxy", "all_proxy",
                                           "HTTP_PROXY", "HTTPS_PROXY", "ALL_PROXY" };
    for (size_t i = 0; i < COUNT(proxies); i++) unsetenv(proxies[i]); /* they are unreachable */

    char path[PATH_MAX], name[16];
    const char *modules = shared_path(files, "", path);
    extend_list("PYTHONPATH", modules, modules);
    extend_list("PATH", "/usr/bin:/bin", "/usr/sbin"); /* Debian installs many servers in sbin */

    /* the first script whose server has served a request creates this directory */
    setenv("RINGSIDE_SERVED", shared_path(files, "served", path), true);

    snprintf(name, sizeof(name), "tmp-%u", peer);
    mkdir(shared_path(files, name, path), 0700);
    setenv("TMPDIR", path, true);
}

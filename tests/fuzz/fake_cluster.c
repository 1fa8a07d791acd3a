/* tests/fuzz/fake_cluster.c - replacements for functions that would fork, wait or write files. */
#include "tests/fuzz/fake_cluster.h"

#include "cluster/live/control/control_socket.h"
#include "cluster/live/load/load_generator.h"
#include "node/storage/damage.h"
#include "tests/fuzz/fuzz.h"

#include <errno.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

enum { REQUESTS_MAX = 32, TOUCHED_MAX = 64, ANSWER_BYTES = 64 };

static struct cluster cluster;
static struct supervisor supervisor;
static struct {
    struct peer_request *peer_request;
    enum message_kind kind;
} requests[REQUESTS_MAX];
static uint32_t request_count;
static struct {
    void *part;
    size_t bytes;
} touched[TOUCHED_MAX];
static size_t touched_count;
static struct sockaddr_un address;
static socklen_t address_bytes;

struct supervisor *fake_cluster_open(void)
{
    if (cluster.region == NULL) {
        struct region_config config = { .slots = FAKE_PEERS,
                                        .clients = FAKE_CLIENTS,
                                        .ring_bytes = 4096,
                                        .seed = 7,
                                        .name = "fake",
                                        .settings.election_min_ns = 150 * NS_PER_MS };
        CHECK(region_create(&config, &cluster.region) == ERR_OK);
    }
    for (size_t i = 0; i < touched_count; i++) memset(touched[i].part, 0, touched[i].bytes);
    touched_count = 0;
    cluster = (struct cluster){ .config = { .name = "fake",
                                            .slots = FAKE_PEERS,
                                            .clients = FAKE_CLIENTS,
                                            .seed = 7,
                                            .settings = preset_settings("lab") },
                                .peers = FAKE_PEERS,
                                .region = cluster.region };
    rng_seed(&cluster.rng, 7, 0, 0);
    clock_start(region_clock(cluster.region), real_now_ns(), PPM);
    for (uint32_t id = 1; id <= FAKE_PEERS; id++) {
        struct status_page page = { .incarnation = 1,
                                    .role = id == 1 ? LEADER : FOLLOWER,
                                    .term = 1 };
        cluster.children[id] = (struct child){ .pid = (pid_t)id, .pidfd = -1, .incarnation = 1 };
        latch_write(region_status_page(cluster.region, id), &page, STATUS_PAGE_WORDS);
    }
    live_record_close(&supervisor.clients);
    supervisor = (struct supervisor){ .cluster = &cluster };
    live_record_open(&supervisor.clients, &cluster);
    supervisor.config.cluster = cluster.config;
    request_count = 0;
    return &supervisor;
}

void fake_cluster_poke(void *part, size_t bytes, size_t offset, const void *from, size_t length)
{
    size_t i = 0;
    while (i < touched_count && touched[i].part != part) i++;
    if (i == TOUCHED_MAX) return;
    touched[i].part = part;
    touched[i].bytes = bytes;
    touched_count = MAX_OF(touched_count, i + 1);
    offset %= bytes;
    if (length > 0) memcpy((uint8_t *)part + offset, from, MIN_OF(length, bytes - offset));
}

/* ---- cluster/live/live_client.h ---- */

static bool ask(struct peer_request *peer_request, enum message_kind kind)
{
    if (request_count == REQUESTS_MAX) return false;
    requests[request_count].peer_request = peer_request;
    requests[request_count++].kind = kind;
    return true;
}

bool live_client_submit(struct live_client *client, struct client_request request)
{
    CHECK(request.peer <= FAKE_PEERS);
    static uint8_t encoded[4 << 20];
    UNUSED(client);
    size_t bytes = kv_encoded_bytes(request.command);
    CHECK(bytes <= sizeof(encoded));
    CHECK(kv_encode(request.command, encoded, sizeof(encoded)) == bytes);
    return ask(request.tag, MESSAGE_CLIENT_REQUEST);
}

struct request_id live_client_last_request(const struct live_client *client)
{
    UNUSED(client);
    return (struct request_id){ 0 };
}

void live_client_set_leader(struct live_client *client, uint32_t leader)
{
    UNUSED(client);
    CHECK(leader <= FAKE_PEERS);
}

bool live_client_send_query(struct live_client *client, const struct client_query *peer_request)
{
    UNUSED(client);
    CHECK(peer_request->peer >= 1);
    CHECK(peer_request->peer <= FAKE_PEERS);
    CHECK(peer_request->bytes <= ENTRY_BYTES_MAX);
    CHECK(peer_request->body != NULL || peer_request->bytes == 0);
    return peer_request->give_up_ns == 0 || ask(peer_request->tag, peer_request->kind);
}

struct last_refusal live_client_last_refusal(struct live_client *client, uint32_t id)
{
    UNUSED(client);
    UNUSED(id);
    return (struct last_refusal){ 0 };
}

struct peer_error live_client_last_error(struct live_client *client)
{
    UNUSED(client);
    return (struct peer_error){ 0 };
}

uint32_t live_client_outstanding(const struct live_client *client)
{
    UNUSED(client);
    return request_count;
}

uint32_t fake_cluster_pending(void)
{
    return request_count;
}

/* Reply to the oldest request. Like a real log entry, the reply may contain binary data. */
void fake_cluster_reply(uint8_t how)
{
    static const uint8_t odd[ANSWER_BYTES] = { 1, 0, 0, 0, 0xff, 0xc3, 0x28, '"', '\\', 0x7f };
    struct entry entries[] = {
        { 1, ENTRY_NOOP, 0, NULL },
        { 1, ENTRY_OPAQUE, 1 + how % ANSWER_BYTES, odd },
        { 2, ENTRY_COMMAND, how % ANSWER_BYTES, odd },
    };
    struct packet packet = { .entries = entries, .body = odd };
    struct client_result result = { .status = how % 3, .reply = how / 3, .packet = &packet };
    CHECK(request_count > 0);
    packet.frame.flag = how & 8;
    packet.frame.from = 1 + how % FAKE_PEERS;
    packet.frame.client.index = how;
    if (requests[0].kind == MESSAGE_APPLIED_QUERY) packet.frame.count = how % 4;
    else packet.frame.body_bytes = how % ANSWER_BYTES;
    result.unanswered = result.status != RESULT_OK && how & 16;
    if (result.status == RESULT_UNKNOWN) result.packet = NULL;
    struct peer_request *peer_request = requests[0].peer_request;
    memmove(requests, requests + 1, --request_count * sizeof(requests[0]));
    peer_request->done(peer_request, &result);
}

/* ---- cluster/live/cluster.h ---- */

bool cluster_peer_is_alive(const struct cluster *c, uint32_t peer)
{
    CHECK(peer >= 1);
    CHECK(peer <= c->peers);
    return c->children[peer].pid != 0;
}

bool cluster_read_status(const struct cluster *c, uint32_t peer, struct status_page *page)
{
    struct latch *latch = region_status_page(c->region, peer);
    return latch_version(latch) != 0 && latch_read(latch, page, STATUS_PAGE_WORDS, NULL);
}

err_t cluster_add_peers(struct cluster *c, uint32_t count)
{
    CHECK(count >= 1 && c->peers + count <= PEER_MAX);
    return err_set(ERR_INPUT, "there is no slot for a new peer");
}

err_t cluster_protect_data(const struct cluster *c, const struct command *command)
{
    UNUSED(c);
    UNUSED(command);
    return ERR_OK;
}

bool cluster_peer_has_started(const struct cluster *c, uint32_t peer)
{
    return cluster_peer_is_alive(c, peer) && c->children[peer].incarnation < 2;
}

bool cluster_peer_is_blocked_on_disk(const struct cluster *c, uint32_t peer)
{
    return cluster_peer_is_alive(c, peer) && c->children[peer].paused;
}

uint64_t cluster_now_ns(const struct cluster *c)
{
    struct clock_state state;
    CHECK(clock_read(region_clock(c->region), &state));
    return clock_time_at(&state, real_now_ns());
}

uint64_t cluster_clock_rate(const struct cluster *c)
{
    struct clock_state state;
    CHECK(clock_read(region_clock(c->region), &state));
    return state.rate_ppm;
}

void cluster_set_clock_rate(struct cluster *c, uint64_t rate_ppm)
{
    clock_set_rate(region_clock(c->region), real_now_ns(), rate_ppm);
}

void cluster_get_view(const struct cluster *c, struct cluster_view *view)
{
    *view = (struct cluster_view){ .slots = c->peers };
    for (uint32_t id = 1; id <= c->peers; id++) {
        if (cluster_peer_is_alive(c, id)) view->alive |= peer_bit(id);
        if (c->children[id].paused) view->paused |= peer_bit(id);
    }
    if (peer_in(view->alive, 1)) view->leader = 1;
}

err_t cluster_kill_peer(struct cluster *c, uint32_t peer, bool is_power_cut)
{
    UNUSED(is_power_cut);
    if (!cluster_peer_is_alive(c, peer)) return err_set(ERR_DOWN, "peer %u is already dead", peer);
    c->children[peer].pid = 0;
    c->children[peer].paused = false;
    return ERR_OK;
}

err_t cluster_pause_peer(struct cluster *c, uint32_t peer)
{
    if (!cluster_peer_is_alive(c, peer)) return err_set(ERR_DOWN, "peer %u is dead", peer);
    c->children[peer].paused = true;
    return ERR_OK;
}

err_t cluster_resume_peer(struct cluster *c, uint32_t peer)
{
    if (!c->children[peer].paused) return err_set(ERR_DOWN, "peer %u is not paused", peer);
    c->children[peer].paused = false;
    return ERR_OK;
}

err_t cluster_restart_peer(struct cluster *c, uint32_t peer)
{
    if (cluster_peer_is_alive(c, peer)) return err_set(ERR_DOWN, "peer %u is running", peer);
    c->children[peer].pid = (pid_t)peer;
    c->children[peer].incarnation++;
    return ERR_OK;
}

void cluster_publish_links(struct cluster *c)
{
    UNUSED(c);
}

void cluster_publish_control_page(struct cluster *c, uint32_t peer)
{
    UNUSED(c);
    CHECK(peer <= FAKE_PEERS);
}

void cluster_publish_page(struct cluster *c)
{
    UNUSED(c);
}

uint64_t cluster_add_event(struct cluster *c, struct trace_event event)
{
    UNUSED(c);
    UNUSED(event);
    return 0;
}

void cluster_wake_all(struct cluster *c)
{
    UNUSED(c);
}

/* ---- node/storage/damage.h ---- */

err_t damage_log(const struct store_config *config)
{
    UNUSED(config);
    return ERR_OK;
}

err_t damage_snapshots(const struct store_config *config)
{
    UNUSED(config);
    return ERR_EMPTY;
}

err_t damage_wipe(const struct store_config *config)
{
    UNUSED(config);
    return ERR_OK;
}

/* ---- cluster/live/load/load_generator.h ---- */

err_t load_start(struct cluster *c, const struct command *command, struct load **load)
{
    UNUSED(load);
    if (command->load.clients > c->config.clients)
        return err_set(ERR_INPUT, "too many clients: %u", command->load.clients);
    return ERR_OK;
}

void load_finish(struct load *load)
{
    UNUSED(load);
}

/* ---- cluster/live/load/live_check.h: the fake supervisor has no check ---- */

void live_check_begin(struct live_check *check, struct live_call *call)
{
    UNUSED(check);
    UNUSED(call);
}

void live_check_end(struct live_check *check, struct live_call *call,
                    const struct operation *operation)
{
    UNUSED(check);
    UNUSED(call);
    UNUSED(operation);
}

/* ---- cluster/live/load/history_file.h ---- */

uint64_t history_file_version(const struct history_file *file, const struct load *load)
{
    UNUSED(file);
    UNUSED(load);
    return 0;
}

err_t history_file_get(struct history_file *file, struct load *load, uint64_t version, int *fd)
{
    UNUSED(file);
    UNUSED(load);
    UNUSED(version);
    UNUSED(fd);
    return err_set(ERR_DOWN, "no load has run yet");
}

size_t history_file_add_call(struct history_file *file, const struct operation *operation)
{
    UNUSED(file);
    return operation->key[0] == 'k';
}

void history_file_add_return(struct history_file *file, size_t number,
                             const struct operation *result)
{
    UNUSED(file);
    UNUSED(result);
    CHECK(number == 1);
}

/* ---- cluster/live/control/control_socket.h: a socket without a name in the file system ---- */

err_t control_socket_listen(const char *name, struct control_socket *control)
{
    UNUSED(name);
    *control = (struct control_socket){ .lock_fd = -1 };
    control->listen_fd = socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
    CHECK(control->listen_fd >= 0);
    address = (struct sockaddr_un){ .sun_family = AF_UNIX };
    address_bytes = sizeof(address);
    CHECK(bind(control->listen_fd, (struct sockaddr *)&address, sizeof(sa_family_t)) == 0);
    CHECK(listen(control->listen_fd, 1) == 0);
    CHECK(getsockname(control->listen_fd, (struct sockaddr *)&address, &address_bytes) == 0);
    return ERR_OK;
}

void control_socket_close(const char *name, struct control_socket *control)
{
    UNUSED(name);
    close(control->listen_fd);
}

int fake_cluster_connect(void)
{
    int fd = socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
    CHECK(fd >= 0);
    CHECK(connect(fd, (struct sockaddr *)&address, address_bytes) == 0);
    return fd;
}

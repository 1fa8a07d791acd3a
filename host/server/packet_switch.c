/* host/server/packet_switch.c - each turn moves one packet from each server into a ring, and
 * delivers the packets that are due. */
#include "host/server/packet_switch.h"

#include "base/process/descriptor_message.h"
#include "host/server/lost_segments.h"
#include "host/server/namespaces.h"
#include "node/network/ring_net.h"

#include <errno.h>
#include <netinet/ip.h>
#include <poll.h>
#include <unistd.h>

/* The doorbells belong to the bridges, so an idle switch looks for new rules this often. */
static const uint64_t IDLE_NS = 20 * NS_PER_MS;

struct join_note {
    uint64_t peer, incarnation;
};
struct port {
    int packet_socket; /* -1 if the peer has no power */
    uint64_t incarnation;
    struct ring_net *ring_net;
    struct net net;
};
struct path {
    uint64_t rule_version;
    struct lost_segment *lost;
};
struct packet_switch {
    struct region *region;
    uint32_t peers;
    int socket;
    struct clock_view clock;
    struct port ports[PEER_MAX + 1];
    struct path paths[PEER_MAX + 1][PEER_MAX + 1]; /* by sender and receiver */
};

/* ---- packets ---- */

static void send_packet(struct packet_switch *self, uint32_t from, uint32_t to, const uint8_t *body,
                        size_t bytes)
{
    if (self->ports[to].packet_socket < 0) return;

    struct packet packet = {
        .frame = { .kind = MESSAGE_NODE,
                   .from = (uint8_t)from,
                   .to = (uint8_t)to,
                   .body_bytes = (uint32_t)bytes,
                   .node = { .kind = MESSAGE_NODE,
                             .rpc_kind = RPC_UNRECOGNIZED,
                             .is_reply = true, /* so it does not count as an RPC */
                             .type = "packet" } },
        .body = body,
    };
    const struct net *net = &self->ports[from].net;
    net->send(net->state, &packet);
}

static void resend_lost(struct packet_switch *self, uint32_t from, uint32_t to)
{
    for (struct lost_segment *lost = self->paths[from][to].lost; lost != NULL; lost = lost->hh.next)
        send_packet(self, from, to, lost->packet, lost->bytes);
}

/* Send a server's next packet. Return false if there is none. */
static bool forward_packet(struct packet_switch *self, uint32_t from)
{
    union {
        struct iphdr ip;
        uint8_t bytes[SERVER_MTU];
    } packet;
    ssize_t bytes = recv(self->ports[from].packet_socket, &packet, sizeof(packet), 0);
    if (bytes < (ssize_t)sizeof(packet.ip)) return false;

    uint32_t address = ntohl(packet.ip.daddr);
    bool is_for_all = address == SERVER_BROADCAST || address >= INADDR_UNSPEC_GROUP;
    for (uint32_t to = 1; to <= self->peers; to++) {
        bool is_addressed = is_for_all || address == SERVER_NETWORK + to;
        if (to == from || !is_addressed) continue;

        lost_segments_add(&self->paths[from][to].lost, packet.bytes, bytes);
        send_packet(self, from, to, packet.bytes, bytes);
    }
    return true;
}

static void deliver_packets(struct packet_switch *self, uint32_t to)
{
    const struct port *port = &self->ports[to];
    struct packet packet;
    while (port->net.receive(port->net.state, &packet)) {
        if (port->packet_socket < 0) continue;

        size_t bytes = packet.frame.body_bytes;
        lost_segments_remove(&self->paths[packet.frame.from][to].lost, packet.body, bytes);
        namespaces_deliver(port->packet_socket, packet.body, bytes);
    }
}

/* ---- ports ---- */

err_t packet_switch_join(int socket, uint32_t peer, uint64_t incarnation)
{
    int packet_socket;
    err_t err = namespaces_enter(peer, &packet_socket);
    if (err != ERR_OK) return err;

    struct join_note note = { peer, incarnation };
    if (!descriptor_send(socket, packet_socket, &note, sizeof(note)))
        err = err_set(ERR_SYSTEM, "cannot connect the server's network: %s", strerror(errno));
    close(packet_socket);
    return err;
}

static void accept_peer(struct packet_switch *self)
{
    struct join_note note;
    int packet_socket = descriptor_receive(self->socket, &note, sizeof(note));
    CHECK(packet_socket >= 0);
    CHECK(note.peer <= self->peers);

    uint32_t peer = (uint32_t)note.peer;
    struct port *port = &self->ports[peer];
    if (port->packet_socket >= 0) {
        while (forward_packet(self, peer)) continue; /* the ends of the old connections */
        close(port->packet_socket);
    }

    port->packet_socket = packet_socket;
    port->incarnation = note.incarnation;
    for (uint32_t from = 1; from <= self->peers; from++) {
        lost_segments_remove_bare_acks(&self->paths[from][peer].lost);
        resend_lost(self, from, peer);
    }
}

static void cut_power(struct packet_switch *self, uint32_t peer)
{
    close(self->ports[peer].packet_socket);
    self->ports[peer].packet_socket = -1;
    for (uint32_t to = 1; to <= self->peers; to++) HASH_FREE(self->paths[peer][to].lost);
}

/* ---- turns ---- */

static void read_control_page(struct packet_switch *self, uint32_t peer)
{
    const struct port *port = &self->ports[peer];
    struct control_page page;
    if (!latch_read(region_control_page(self->region, peer), &page, CONTROL_PAGE_WORDS, NULL))
        return;

    ring_net_execute_commands(port->ring_net, &page, false);
    bool has_power = port->incarnation > page.unpowered_incarnation;
    if (!has_power && port->packet_socket >= 0) cut_power(self, peer);
}

static void resend_if_rule_changed(struct packet_switch *self, uint32_t from, uint32_t to)
{
    uint64_t version = ring_net_rule_version(self->ports[to].ring_net, from);
    if (version == self->paths[from][to].rule_version) return;

    self->paths[from][to].rule_version = version;
    resend_lost(self, from, to);
}

static void begin_turn(struct packet_switch *self)
{
    uint64_t now_ns = clock_now(&self->clock, real_now_ns());
    for (uint32_t peer = 1; peer <= self->peers; peer++) {
        ring_net_begin_turn(self->ports[peer].ring_net, now_ns);
        read_control_page(self, peer);
    }

    for (uint32_t from = 1; from <= self->peers; from++)
        for (uint32_t to = 1; to <= self->peers; to++) resend_if_rule_changed(self, from, to);
}

/* `fds` gets the switch's own socket, followed by those of the peers. */
static void wait_for_work(const struct packet_switch *self, struct pollfd *fds)
{
    uint64_t due_ns = TIME_NEVER;
    fds[0] = (struct pollfd){ .fd = self->socket, .events = POLLIN };
    for (uint32_t peer = 1; peer <= self->peers; peer++) {
        fds[peer] = (struct pollfd){ .fd = self->ports[peer].packet_socket, .events = POLLIN };
        due_ns = MIN_OF(due_ns, ring_net_deadline(self->ports[peer].ring_net));
    }

    uint64_t real_ns = real_now_ns(), until_ns = clock_when(&self->clock.state, due_ns);
    uint64_t wait_ns = until_ns > real_ns ? MIN_OF(until_ns - real_ns, IDLE_NS) : 0;
    ppoll(fds, self->peers + 1, &(struct timespec){ .tv_nsec = (long)wait_ns }, NULL);
}

[[noreturn]] void packet_switch_run(struct region *region, int socket)
{
    struct packet_switch *self = xcalloc(1, sizeof(*self));
    self->region = region;
    self->peers = region_config(region)->slots;
    self->socket = socket;
    self->clock.latch = region_clock(region);
    for (uint32_t peer = 1; peer <= self->peers; peer++) {
        struct port *port = &self->ports[peer];
        port->packet_socket = -1;
        port->ring_net = ring_net_open_share(region, peer, -1, SHARE_PEERS);
        port->net = ring_net_interface(port->ring_net);
    }

    /* A turn takes only packets that were waiting before it read the control pages (PW2). */
    for (struct pollfd fds[PEER_MAX + 1] = { 0 };;) {
        wait_for_work(self, fds);
        begin_turn(self);

        for (uint32_t peer = 1; peer <= self->peers; peer++)
            if (fds[peer].revents != 0) forward_packet(self, peer);
        if (fds[0].revents != 0) accept_peer(self);
        for (uint32_t peer = 1; peer <= self->peers; peer++) deliver_packets(self, peer);
    }
}

/* cluster/sim/packet_list.c - a singly linked list of packets. */
#include "cluster/sim/packet_list.h"

#include <stdlib.h>

void packet_list_add(struct packet_list *list, struct encoded_packet *encoded)
{
    encoded->next = NULL;
    if (list->first == NULL) list->first = encoded;
    else list->last->next = encoded;
    list->last = encoded;
    list->count++;
}

struct encoded_packet *packet_list_take(struct packet_list *list)
{
    struct encoded_packet *first = list->first;
    CHECK(first != NULL);
    list->first = first->next;
    list->count--;
    return first;
}

void packet_list_free(struct packet_list *list)
{
    while (list->count > 0) free(packet_list_take(list));
}

/*
 * A second UDP socket, on the port of multicast DNS. It does not wake the script: datagrams wait in a small ring of their own,
 * so that they never take the room of the node's. The threads are those of datagram.c.
 */
#include <string.h>

#include "xsmc.h"
#include "xsHost.h"
#include "mc.xs.h"

#include "lwip/igmp.h"

#include "udp-socket.h"

#define PORT 5353
/* 224.0.0.251 */
#define GROUP 0xe00000fbU
/* RFC 6762 §11 */
#define HOPS 255
#define MESSAGE_BYTES 512U
/* Room for the responses of six other members. */
#define RING_BYTES 2048U
/* Each of our names has this word. Printers and televisions cost the script nothing. */
#define WORD "balsa"
#define WORD_BYTES 32
#define NOT_FOUND 0xffff

static struct {
	struct udp_pcb *socket;
	struct Ring ring;
	struct RingDatagram last;
	uint8_t bytes[RING_BYTES];
	/* A second word, which the program has chosen. Its last byte stays zero, so lwIP's thread may read it at any time. */
	char word[WORD_BYTES + 1];
} gMulticast;

static int hasWord(const struct pbuf *packet, const char *word)
{
	return 0 != word[0] && NOT_FOUND != pbuf_memfind(packet, word, (u16_t)strlen(word), 0);
}

static void received(void *argument, struct udp_pcb *socket, struct pbuf *packet, const ip_addr_t *address, u16_t port)
{
	struct RingDatagram datagram = socketDescribe(packet, address, port);

	(void)argument;
	(void)socket;
	if (0 != port && datagram.length <= MESSAGE_BYTES && ringHasRoom(&gMulticast.ring, datagram.length)
			&& (hasWord(packet, WORD) || hasWord(packet, gMulticast.word)))
		socketQueue(&gMulticast.ring, &datagram, packet);
	pbuf_free(packet);
}

static err_t joinOnStack(struct tcpip_api_call_data *data)
{
	ip4_addr_t group = { .addr = lwip_htonl(GROUP) };

	(void)data;
	if (NULL == gMulticast.socket) {
		ringOpen(&gMulticast.ring, gMulticast.bytes, RING_BYTES);
		gMulticast.socket = socketOpen(PORT, received);
		if (NULL == gMulticast.socket)
			return ERR_USE;
		udp_set_multicast_ttl(gMulticast.socket, HOPS);
	}
	/* lwIP counts joins in one byte, and tells the network only of the first. */
	(void)igmp_leavegroup(IP4_ADDR_ANY4, &group);
	return igmp_joingroup(IP4_ADDR_ANY4, &group);
}

/* multicastJoin(): true if the socket is open and in the group */
void xs_balsa_multicastJoin(xsMachine *the)
{
	struct tcpip_api_call_data call = {0};
	err_t error = tcpip_api_call(joinOnStack, &call);

	xsmcSetBoolean(xsResult, ERR_OK == error);
}

/* multicastHear(word) */
void xs_balsa_multicastHear(xsMachine *the)
{
	(void)xsmcToStringBuffer(xsArg(0), gMulticast.word, sizeof gMulticast.word);
}

/* multicastReceive(): the next datagram in a new ArrayBuffer, or undefined */
void xs_balsa_multicastReceive(xsMachine *the)
{
	uint8_t message[MESSAGE_BYTES];

	if (ringTake(&gMulticast.ring, &gMulticast.last, message, sizeof message) > 0)
		(void)xsmcSetArrayBuffer(xsResult, message, gMulticast.last.length);
}

void xs_balsa_multicastAddress(xsMachine *the)
{
	xsmcSetNumber(xsResult, (double)gMulticast.last.address);
}

void xs_balsa_multicastPort(xsMachine *the)
{
	xsmcSetInteger(xsResult, gMulticast.last.port);
}

/* multicastSend(address, port, buffer, length) */
void xs_balsa_multicastSend(xsMachine *the)
{
	(void)socketSend(the, gMulticast.socket);
}

/* A UDP socket to a time server, which opens with its first request. The threads are those of datagram.c. */
#include <string.h>

#include "xsmc.h"
#include "xsHost.h"
#include "mc.xs.h"

#include "lwip/dns.h"

#include "udp-socket.h"

#define PORT 123
#define PACKET_BYTES 48U
/* Room for a late answer to the last request, and the answer to this one. */
#define RING_BYTES 128U

static struct {
	struct udp_pcb *socket;
	struct Ring ring;
	uint8_t bytes[RING_BYTES];
	/* It waits here for the name server. */
	uint8_t request[PACKET_BYTES];
} gTime;

struct AskCall {
	struct tcpip_api_call_data call;
	const char *server;
	const void *request;
};

static void received(void *argument, struct udp_pcb *socket, struct pbuf *packet, const ip_addr_t *address, u16_t port)
{
	struct RingDatagram datagram = socketDescribe(packet, address, port);

	(void)argument;
	(void)socket;
	if (PORT == port && PACKET_BYTES == datagram.length && ringHasRoom(&gTime.ring, datagram.length))
		socketQueue(&gTime.ring, &datagram, packet);
	pbuf_free(packet);
}

static void resolved(const char *name, const ip_addr_t *address, void *argument)
{
	struct SendCall call = { .socket = gTime.socket, .data = gTime.request, .port = PORT, .length = PACKET_BYTES };

	(void)name;
	(void)argument;
	if (NULL == address)
		return;
	call.address = lwip_ntohl(ip_2_ip4(address)->addr);
	(void)sendOnStack(&call.call);
}

static err_t askOnStack(struct tcpip_api_call_data *data)
{
	const struct AskCall *call = (struct AskCall *)data;
	ip_addr_t address;

	if (NULL == gTime.socket) {
		ringOpen(&gTime.ring, gTime.bytes, RING_BYTES);
		gTime.socket = socketOpen(0, received);
		if (NULL == gTime.socket)
			return ERR_MEM;
	}
	memcpy(gTime.request, call->request, PACKET_BYTES);
	if (ERR_OK == dns_gethostbyname_addrtype(call->server, &address, resolved, NULL, LWIP_DNS_ADDRTYPE_IPV4))
		resolved(call->server, &address, NULL);
	return ERR_OK;
}

static void *packetOf(xsMachine *the, xsSlot *slot)
{
	void *bytes = NULL;
	xsUnsignedValue size = 0;

	(void)xsmcGetBufferWritable(*slot, &bytes, &size);
	if (PACKET_BYTES != size)
		xsRangeError("outside the bytes");
	return bytes;
}

/* timeSend(server, packet) */
void xs_balsa_timeSend(xsMachine *the)
{
	struct AskCall call = { .server = xsmcToString(xsArg(0)) };

	call.request = packetOf(the, &xsArg(1));
	(void)tcpip_api_call(askOnStack, &call.call);
}

/* timeReceive(packet) */
void xs_balsa_timeReceive(xsMachine *the)
{
	struct RingDatagram datagram;
	int hasCome = ringTake(&gTime.ring, &datagram, packetOf(the, &xsArg(0)), PACKET_BYTES) > 0;

	xsmcSetBoolean(xsResult, hasCome);
}

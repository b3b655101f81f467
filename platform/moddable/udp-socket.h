/* What the sockets of this folder share. Only `socketSend` runs on the script's thread, the rest on lwIP's. */
#ifndef BALSA_UDP_SOCKET_H
#define BALSA_UDP_SOCKET_H

#include "lwip/pbuf.h"
#include "lwip/priv/tcpip_priv.h"
#include "lwip/udp.h"

#include "ring.h"

/* 1,500 - 20 (IPv4) - 8 (UDP): the longest frame. */
#define DATAGRAM_BYTES 1472U

/* Returns NULL without memory, or if the port is taken. */
static struct udp_pcb *socketOpen(uint16_t port, udp_recv_fn onDatagram)
{
	struct udp_pcb *socket = udp_new_ip_type(IPADDR_TYPE_V4);

	if (NULL == socket)
		return NULL;
	if (ERR_OK != udp_bind(socket, IP4_ADDR_ANY, port)) {
		udp_remove(socket);
		return NULL;
	}
	udp_recv(socket, onDatagram, NULL);
	return socket;
}

static struct RingDatagram socketDescribe(const struct pbuf *packet, const ip_addr_t *address, uint16_t port)
{
	return (struct RingDatagram){ .address = lwip_ntohl(ip_2_ip4(address)->addr), .port = port, .length = packet->tot_len };
}

/* Copies a packet into a ring that has room for it. */
static void socketQueue(struct Ring *ring, const struct RingDatagram *datagram, const struct pbuf *packet)
{
	ringPutHeader(ring, datagram);
	uint32_t offset = 0;
	for (const struct pbuf *piece = packet; NULL != piece && offset < datagram->length; piece = piece->next) {
		ringPutPiece(ring, offset, piece->payload, piece->len);
		offset += piece->len;
	}
	ringPublish(ring, datagram->length);
}

struct SendCall {
	struct tcpip_api_call_data call;
	struct udp_pcb *socket;
	const void *data;
	uint32_t address;
	uint16_t port;
	uint16_t length;
};

/* The SDK's udp_sendto_safe writes through a null pointer when the stack is out of memory. */
static err_t sendOnStack(struct tcpip_api_call_data *data)
{
	struct SendCall *call = (struct SendCall *)data;
	struct pbuf *packet = pbuf_alloc(PBUF_TRANSPORT, call->length, PBUF_RAM);
	ip_addr_t address;

	if (NULL == packet)
		return ERR_MEM;
	ip_addr_set_ip4_u32_val(address, lwip_htonl(call->address));
	err_t error = pbuf_take(packet, call->data, call->length);
	if (ERR_OK == error)
		error = udp_sendto(call->socket, packet, &address, call->port);
	pbuf_free(packet);
	return error;
}

/*
 * Takes (address, port, buffer, length). The script's thread waits until lwIP has copied the bytes, so they cannot
 * move meanwhile. Returns an error of lwIP if the datagram is lost.
 */
static inline err_t socketSend(xsMachine *the, struct udp_pcb *socket)
{
	struct SendCall call = {0};
	void *source = NULL;
	xsUnsignedValue size = 0;
	uint32_t address = xsmcToUnsigned(xsArg(0));
	xsIntegerValue port = xsmcToInteger(xsArg(1));
	xsIntegerValue length = xsmcToInteger(xsArg(3));

	(void)xsmcGetBufferReadable(xsArg(2), &source, &size);
	if (length < 1 || (uint32_t)length > DATAGRAM_BYTES || (uint32_t)length > size)
		xsRangeError("outside the bytes");
	if (port < 1 || port > 65535)
		xsRangeError("invalid port");
	call.socket = socket;
	call.data = source;
	call.address = address;
	call.port = (uint16_t)port;
	call.length = (uint16_t)length;
	return NULL == socket ? (err_t)ERR_CONN : tcpip_api_call(sendOnStack, &call.call);
}

#endif

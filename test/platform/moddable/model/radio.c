/* What is around the sockets of an ESP32: a radio with a thread of its own, and lwIP's memory. */
#include "xsmc.h"

#include <stdatomic.h>

#include "lwip/priv/tcpip_priv.h"
#include "lwip/prot/ip4.h"
#include "lwip/udp.h"

#define OWN 0xc0a8010bU
#define PEER 0xc0a80102U

static struct netif gInterface;
static struct pbuf *gSent;
static atomic_int gBlocks, gHasNoMemory;
static struct {
	pthread_t thread;
	struct { struct ip_hdr ip; struct udp_hdr udp; uint8_t payload[2000]; } packet;
	unsigned count;
	atomic_int isBusy;
} gRadio;

/* Relaxed, because an order here would hide races from the sanitizer. */
void *lwipAllocate(size_t bytes)
{
	if (atomic_load_explicit(&gHasNoMemory, memory_order_relaxed))
		return NULL;
	atomic_fetch_add_explicit(&gBlocks, 1, memory_order_relaxed);
	return malloc(bytes);
}

void lwipFree(void *block)
{
	atomic_fetch_sub_explicit(&gBlocks, 1, memory_order_relaxed);
	free(block);
}

void xs_model_blocks(xsMachine *the) { xsmcSetInteger(xsResult, gBlocks); }
void xs_model_denyMemory(xsMachine *the) { gHasNoMemory = xsmcTest(xsArg(0)); }

static err_t output(struct netif *interface, struct pbuf *packet, const ip4_addr_t *address)
{
	if (NULL != gSent)
		pbuf_free(gSent);
	gSent = pbuf_clone(PBUF_RAW, PBUF_RAM, packet);
	return ERR_OK;
}

void xs_model_lastSent(xsMachine *the) { (void)xsmcSetArrayBuffer(xsResult, gSent->payload, gSent->len); }

static err_t initialize(struct netif *interface)
{
	interface->output = output;
	interface->flags = NETIF_FLAG_IGMP | NETIF_FLAG_LINK_UP | NETIF_FLAG_UP;
	return ERR_OK;
}

static void addInterface(void *argument)
{
	ip4_addr_t address = { lwip_htonl(OWN) }, mask = { lwip_htonl(0xffffff00) };

	netif_set_default(netif_add(&gInterface, &address, &mask, &address, NULL, initialize, tcpip_input));
}

void xs_model_startStack(xsMachine *the) { tcpip_init(addInterface, NULL); }

static void setLink(void *isUp)
{
	if (NULL != isUp)
		netif_set_link_up(&gInterface);
	else
		netif_set_link_down(&gInterface);
}

void xs_model_setLink(xsMachine *the) { tcpip_callback(setLink, xsmcTest(xsArg(0)) ? &gInterface : NULL); }

static err_t nothing(struct tcpip_api_call_data *call) { return ERR_OK; }

/* Each packet is a chain of two buffers, divided at another place. */
static void *transmit(void *argument)
{
	const uint16_t headers = IP_HLEN + UDP_HLEN, length = lwip_ntohs(IPH_LEN(&gRadio.packet.ip));
	struct tcpip_api_call_data call = {0};

	for (uint16_t port = 1; port <= gRadio.count; port++) {
		uint16_t first = headers + port % (length - headers + 1);
		struct pbuf *packet = pbuf_alloc(PBUF_RAW, first, PBUF_RAM);
		pbuf_cat(packet, pbuf_alloc(PBUF_RAW, length - first, PBUF_RAM));
		gRadio.packet.udp.src = lwip_htons(port);
		pbuf_take(packet, &gRadio.packet, length);
		tcpip_input(packet, &gInterface);
	}
	tcpip_api_call(nothing, &call);
	gRadio.isBusy = 0;
	return NULL;
}

void xs_model_startRadio(xsMachine *the)
{
	void *payload;
	xsUnsignedValue size;

	(void)xsmcGetBufferReadable(xsArg(2), &payload, &size);
	memcpy(gRadio.packet.payload, payload, size);
	gRadio.packet.ip = (struct ip_hdr){ ._v_hl = 0x45, ._len = lwip_htons(IP_HLEN + UDP_HLEN + size), ._ttl = 64,
		._proto = IP_PROTO_UDP, .src = { lwip_htonl(PEER) }, .dest = { lwip_htonl(xsmcToUnsigned(xsArg(0))) } };
	gRadio.packet.udp = (struct udp_hdr){ .dest = lwip_htons(xsmcToUnsigned(xsArg(1))), .len = lwip_htons(UDP_HLEN + size) };
	gRadio.count = xsmcToUnsigned(xsArg(3));
	gRadio.isBusy = 1;
	if (0 != pthread_create(&gRadio.thread, NULL, transmit, NULL))
		abort();
}

void xs_model_isRadioBusy(xsMachine *the) { xsmcSetBoolean(xsResult, gRadio.isBusy); }
void xs_model_awaitRadio(xsMachine *the) { pthread_join(gRadio.thread, NULL); }

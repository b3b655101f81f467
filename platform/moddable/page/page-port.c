/*
 * The TCP port of the boards' page, on lwIP's raw interface. The SDK's listener allocates for each connection and each
 * packet without a bound. This one has four slots. A slot keeps the first bytes of its request, drops the others, and
 * never holds a packet. It parses nothing.
 *
 * Only lwIP's thread changes a slot. The script's thread reads `length`, and the bytes below it.
 */
#include <string.h>

#include "xsmc.h"
#include "xsHost.h"
#include "mc.xs.h"

#include "lwip/priv/tcpip_priv.h"
#include "lwip/tcp.h"

/* As in application/page. */
enum { PORT = 80, CONNECTIONS = 4, LINE_BYTES = 1024, FREE = -1, ENDED = -2, TAKEN = -1 };
/* Browsers limit their cookies to less. */
#define REQUEST_BYTES_MAX 65536U
/* Bounds the heap that a reply takes. With two segments, the client acknowledges without a delay. */
#define UNACKNOWLEDGED_BYTES_MAX (2 * TCP_MSS)

/* host/build/site.mjs writes them. */
extern const uint8_t balsaPage[];
extern const uint32_t balsaPageBytes;

struct Slot {
	struct tcp_pcb *socket;
	uint32_t isUsed;
	int32_t length;
	uint32_t receivedBytes;
	uint8_t line[LINE_BYTES];
};

static struct {
	struct tcp_pcb *listener;
	struct Slot slots[CONNECTIONS];
} gPage;

struct PageCall {
	struct tcpip_api_call_data call;
	struct Slot *slot;
	const uint8_t *bytes;
	uint32_t length;
};

/* A lost socket leaves lwIP's backlog at once, but its slot stays in use until the script frees it. */
static void fitBacklog(void)
{
	u8_t backlog = CONNECTIONS;

	for (const struct Slot *slot = gPage.slots; slot < gPage.slots + CONNECTIONS; slot++)
		if (slot->isUsed && NULL == slot->socket)
			backlog--;
	/* tcp_backlog_set cannot set 0. */
	if (NULL != gPage.listener)
		((struct tcp_pcb_listen *)gPage.listener)->backlog = backlog;
}

/* lwIP has freed the socket. */
static void lost(void *argument, err_t error)
{
	struct Slot *slot = argument;

	(void)error;
	slot->socket = NULL;
	fitBacklog();
	__atomic_store_n(&slot->length, ENDED, __ATOMIC_RELEASE);
}

/* Every connection ends here, so none lingers in TIME_WAIT with its memory. */
static err_t drop(struct Slot *slot)
{
	if (NULL != slot->socket)
		tcp_abort(slot->socket);
	lost(slot, ERR_ABRT);
	return ERR_ABRT;
}

static err_t received(void *argument, struct tcp_pcb *socket, struct pbuf *packet, err_t error)
{
	struct Slot *slot = argument;

	(void)error;
	if (NULL == packet)
		return drop(slot);
	u16_t kept = pbuf_copy_partial(packet, slot->line + slot->length, (u16_t)(LINE_BYTES - slot->length), 0);
	__atomic_store_n(&slot->length, slot->length + kept, __ATOMIC_RELEASE);
	slot->receivedBytes += packet->tot_len;
	tcp_recved(socket, packet->tot_len);
	pbuf_free(packet);
	return slot->receivedBytes > REQUEST_BYTES_MAX ? drop(slot) : ERR_OK;
}

/* lwIP resets the connection if this fails. */
static err_t accepted(void *argument, struct tcp_pcb *socket, err_t error)
{
	struct Slot *slot = gPage.slots;

	(void)argument;
	while (slot < gPage.slots + CONNECTIONS && slot->isUsed)
		slot++;
	if (ERR_OK != error || slot == gPage.slots + CONNECTIONS)
		return ERR_MEM;
	slot->socket = socket;
	slot->length = 0;
	slot->receivedBytes = 0;
	__atomic_store_n(&slot->isUsed, 1, __ATOMIC_RELEASE);
	tcp_arg(socket, slot);
	tcp_recv(socket, received);
	tcp_err(socket, lost);
	/* While the backlog is full, lwIP ignores a SYN. So a client tries again, instead of showing an error. */
	tcp_backlog_delayed(socket);
	return ERR_OK;
}

static err_t freeOnStack(struct tcpip_api_call_data *data)
{
	struct Slot *slot = ((struct PageCall *)data)->slot;

	(void)drop(slot);
	slot->isUsed = 0;
	fitBacklog();
	return ERR_OK;
}

static err_t closeOnStack(struct tcpip_api_call_data *data)
{
	struct PageCall *call = (struct PageCall *)data;

	for (call->slot = gPage.slots; call->slot < gPage.slots + CONNECTIONS; call->slot++)
		(void)freeOnStack(data);
	if (NULL != gPage.listener)
		(void)tcp_close(gPage.listener);
	gPage.listener = NULL;
	return ERR_OK;
}

static err_t listenOnStack(struct tcpip_api_call_data *data)
{
	struct tcp_pcb *socket = tcp_new_ip_type(IPADDR_TYPE_V4);

	(void)data;
	if (NULL == socket)
		return ERR_MEM;
	/* Without memory for another socket, lwIP ends those of the page first. */
	tcp_setprio(socket, TCP_PRIO_MIN);
	if (ERR_OK == tcp_bind(socket, IP4_ADDR_ANY, PORT))
		gPage.listener = tcp_listen_with_backlog(socket, CONNECTIONS);
	if (NULL == gPage.listener)
		return tcp_close(socket);
	tcp_accept(gPage.listener, accepted);
	return ERR_OK;
}

/* Leaves in `length` how many bytes it has taken. */
static err_t writeOnStack(struct tcpip_api_call_data *data)
{
	struct PageCall *call = (struct PageCall *)data;
	struct tcp_pcb *socket = call->slot->socket;
	uint32_t room = NULL == socket ? 0 : UNACKNOWLEDGED_BYTES_MAX - (socket->snd_lbb - socket->lastack);

	call->length = LWIP_MIN(call->length, room);
	if (0 != call->length && ERR_OK == tcp_write(socket, call->bytes, (u16_t)call->length, TCP_WRITE_FLAG_COPY))
		return tcp_output(socket);
	call->length = 0;
	return ERR_OK;
}

/* Closing both directions would reset a client that still sends its headers. */
static err_t endOnStack(struct tcpip_api_call_data *data)
{
	struct tcp_pcb *socket = ((struct PageCall *)data)->slot->socket;

	return NULL != socket && ESTABLISHED == socket->state ? tcp_shutdown(socket, 0, 1) : ERR_OK;
}

static struct Slot *slotOf(xsMachine *the)
{
	xsUnsignedValue slot = xsmcToUnsigned(xsArg(0));

	if (slot >= CONNECTIONS)
		xsRangeError("no such slot");
	return gPage.slots + slot;
}

/* pageListen(isOn) */
void xs_balsa_pageListen(xsMachine *the)
{
	struct PageCall call = {0};

	(void)tcpip_api_call(closeOnStack, &call.call);
	if (xsmcTest(xsArg(0)))
		(void)tcpip_api_call(listenOnStack, &call.call);
	xsmcSetBoolean(xsResult, NULL != gPage.listener);
}

/* pageRead(slot, target) */
void xs_balsa_pageRead(xsMachine *the)
{
	const struct Slot *slot = slotOf(the);
	int32_t length = __atomic_load_n(&slot->isUsed, __ATOMIC_ACQUIRE) ? __atomic_load_n(&slot->length, __ATOMIC_ACQUIRE) : FREE;
	void *target = NULL;
	xsUnsignedValue size = 0;

	(void)xsmcGetBufferWritable(xsArg(1), &target, &size);
	if (size < LINE_BYTES)
		xsRangeError("outside the bytes");
	if (length > 0)
		memcpy(target, slot->line, (size_t)length);
	xsmcSetInteger(xsResult, length);
}

/* pageWrite(slot, text, offset). The script's thread waits, so the text cannot move meanwhile. */
void xs_balsa_pageWrite(xsMachine *the)
{
	struct PageCall call = { .slot = slotOf(the) };
	uint32_t offset = xsmcToUnsigned(xsArg(2));
	const char *text = xsNullType == xsmcTypeOf(xsArg(1)) ? NULL : xsmcToString(xsArg(1));
	uint32_t size = NULL == text ? balsaPageBytes : (uint32_t)strlen(text);

	if (offset > size)
		xsRangeError("outside the bytes");
	call.bytes = (NULL == text ? balsaPage : (const uint8_t *)text) + offset;
	call.length = size - offset;
	(void)tcpip_api_call(writeOnStack, &call.call);
	xsmcSetInteger(xsResult, offset + call.length == size ? TAKEN : (xsIntegerValue)(offset + call.length));
}

/* pageEnd(slot) */
void xs_balsa_pageEnd(xsMachine *the)
{
	struct PageCall call = { .slot = slotOf(the) };

	(void)tcpip_api_call(endOnStack, &call.call);
}

/* pageFree(slot) */
void xs_balsa_pageFree(xsMachine *the)
{
	struct PageCall call = { .slot = slotOf(the) };

	(void)tcpip_api_call(freeOnStack, &call.call);
}

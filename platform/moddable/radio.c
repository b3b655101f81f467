/*
 * What the SDK's Wi-Fi module lacks: ESP-NOW, and scanning and joining on one channel. natives.d.ts documents the calls.
 *
 * The Wi-Fi task calls `onFrame` and `onSent`, and the task of events calls `onWifiEvent`. They only note what happened.
 * Anybody in range can send frames, so these have a ring of their own, and cannot push out a datagram of UDP.
 */
#include "xsmc.h"
#include "xsHost.h"
#include "mc.xs.h"

#include "esp_now.h"
#include "esp_wifi.h"

#include "ring.h"
#include "wake.h"

/* In each direction, room for the longest frame and some ten heartbeats. */
#define RING_BYTES 2048U
#define OUTBOX_BYTES 2048U
#define MAC_BYTES 6U
#define PENDING (-1)
#define LOAD(WORD) __atomic_load_n(&(WORD), __ATOMIC_SEQ_CST)
#define STORE(WORD, VALUE) __atomic_store_n(&(WORD), VALUE, __ATOMIC_SEQ_CST)

/* It stands before each frame of the outbox. That is no ring, because ESP-NOW needs a frame in one piece. */
struct Outgoing {
	uint8_t mac[MAC_BYTES];
	uint16_t length, label;
};

static struct {
	struct Wake wake;
	struct Ring ring;
	uint8_t *outbox;
	size_t outboxUsed;
	int32_t sent, hearsEvents, isScanning, isJoining;
} gRadio;

/* The bytes move when XS allocates, so convert the other arguments first. */
static uint8_t *macArgument(xsMachine *the, int index)
{
	void *bytes = NULL;
	xsUnsignedValue size = 0;

	(void)xsmcGetBufferWritable(xsArg(index), &bytes, &size);
	if (size < MAC_BYTES)
		xsRangeError("a MAC address has 6 bytes");
	return bytes;
}

/* A text that fills `target` has no zero at its end, as in ESP-IDF's configuration. */
static void copyText(xsMachine *the, int index, uint8_t *target, size_t size)
{
	const char *text = xsmcToString(xsArg(index));

	if (strlen(text) > size)
		xsRangeError("the text is too long");
	memcpy(target, text, strlen(text));
}

static void onWifiEvent(void *context, esp_event_base_t base, int32_t event, void *data)
{
	(void)context;
	(void)base;
	(void)data;
	if (WIFI_EVENT_SCAN_DONE == event)
		STORE(gRadio.isScanning, 0);
	else if (WIFI_EVENT_STA_CONNECTED == event || WIFI_EVENT_STA_DISCONNECTED == event)
		STORE(gRadio.isJoining, 0);
}

static int hearEvents(void)
{
	if (!gRadio.hearsEvents)
		gRadio.hearsEvents = ESP_OK == esp_event_handler_register(WIFI_EVENT, ESP_EVENT_ANY_ID, onWifiEvent, NULL);
	return gRadio.hearsEvents;
}

static uint8_t currentChannel(void)
{
	uint8_t channel;
	wifi_second_chan_t second;

	return ESP_OK == esp_wifi_get_channel(&channel, &second) ? channel : 0;
}

void xs_balsa_radioChannel(xsMachine *the)
{
	xsmcSetInteger(xsResult, currentChannel());
}

void xs_balsa_radioSetChannel(xsMachine *the)
{
	uint8_t channel = (uint8_t)xsmcToInteger(xsArg(0));

	xsmcSetBoolean(xsResult, ESP_OK == esp_wifi_set_channel(channel, WIFI_SECOND_CHAN_NONE) && channel == currentChannel());
}

static void returnAccessPoint(xsMachine *the, int isFound, const wifi_ap_record_t *record)
{
	if (isFound)
		memcpy(macArgument(the, 0), record->bssid, MAC_BYTES);
	xsmcSetInteger(xsResult, isFound ? record->primary : 0);
}

void xs_balsa_radioAccessPoint(xsMachine *the)
{
	wifi_ap_record_t record;

	returnAccessPoint(the, ESP_OK == esp_wifi_sta_get_ap_info(&record), &record);
}

/* radioScan(ssid, channel, durationMs) */
void xs_balsa_radioScan(xsMachine *the)
{
	/* ESP-IDF does not say that it copies the name, and the scan outlasts this call. */
	static uint8_t ssid[33];
	wifi_scan_config_t config = { .ssid = ssid, .scan_type = WIFI_SCAN_TYPE_ACTIVE };

	memset(ssid, 0, sizeof ssid);
	copyText(the, 0, ssid, sizeof ssid - 1);
	config.channel = (uint8_t)xsmcToInteger(xsArg(1));
	/* Where the country allows no probes on a channel, the radio only listens there. */
	config.scan_time.active.max = config.scan_time.passive = xsmcToUnsigned(xsArg(2));
	STORE(gRadio.isScanning, 1);
	int hasBegun = hearEvents() && ESP_OK == esp_wifi_scan_start(&config, false);
	if (!hasBegun)
		STORE(gRadio.isScanning, 0);
	xsmcSetBoolean(xsResult, hasBegun);
}

void xs_balsa_radioScanResult(xsMachine *the)
{
	wifi_ap_record_t record;
	uint16_t count = 1;

	if (LOAD(gRadio.isScanning)) {
		xsmcSetInteger(xsResult, PENDING);
		return;
	}
	/* The strongest comes first. A call that succeeds frees the whole list. */
	if (ESP_OK != esp_wifi_scan_get_ap_records(&count, &record)) {
		(void)esp_wifi_clear_ap_list();
		count = 0;
	}
	returnAccessPoint(the, count > 0, &record);
}

/* radioJoin(ssid, password, channel, bssid) */
void xs_balsa_radioJoin(xsMachine *the)
{
	wifi_config_t config = { .sta = { .scan_method = WIFI_FAST_SCAN, .bssid_set = true } };

	copyText(the, 0, config.sta.ssid, sizeof config.sta.ssid);
	copyText(the, 1, config.sta.password, sizeof config.sta.password);
	config.sta.channel = (uint8_t)xsmcToInteger(xsArg(2));
	memcpy(config.sta.bssid, macArgument(the, 3), MAC_BYTES);
	STORE(gRadio.isJoining, 1);
	int hasBegun = hearEvents() && ESP_OK == esp_wifi_set_config(WIFI_IF_STA, &config) && ESP_OK == esp_wifi_connect();
	if (!hasBegun)
		STORE(gRadio.isJoining, 0);
	xsmcSetBoolean(xsResult, hasBegun);
}

void xs_balsa_radioIsJoining(xsMachine *the)
{
	xsmcSetBoolean(xsResult, LOAD(gRadio.isJoining));
}

static void onFrame(const esp_now_recv_info_t *info, const uint8_t *bytes, int length)
{
	struct RingDatagram frame = { .length = (uint16_t)length };

	if (length < 1 || length > ESP_NOW_MAX_DATA_LEN_V2 || !ringHasRoom(&gRadio.ring, frame.length))
		return;
	/* The MAC address takes the place of IP address and port. */
	memcpy(&frame, info->src_addr, MAC_BYTES);
	ringPutHeader(&gRadio.ring, &frame);
	ringPutPiece(&gRadio.ring, 0, bytes, frame.length);
	ringPublish(&gRadio.ring, frame.length);
	wakeScript(&gRadio.wake);
}

static void onSent(const esp_now_send_info_t *info, esp_now_send_status_t status)
{
	(void)info;
	STORE(gRadio.sent, ESP_NOW_SEND_SUCCESS == status);
	wakeScript(&gRadio.wake);
}

void xs_balsa_espNowOpen(xsMachine *the)
{
	if (!xsmcIsCallable(xsArg(0)))
		xsTypeError("no callback");
	if (NULL != gRadio.ring.bytes)
		xsUnknownError("ESP-NOW is open");
	xsmcSetFalse(xsResult);
	if (ESP_OK != esp_now_init())
		return;
	ringOpen(&gRadio.ring, c_malloc(RING_BYTES + OUTBOX_BYTES), RING_BYTES);
	if (NULL == gRadio.ring.bytes)
		return;
	gRadio.outbox = gRadio.ring.bytes + RING_BYTES;
	gRadio.wake.machine = the;
	gRadio.wake.callback = xsArg(0);
	xsRemember(gRadio.wake.callback);
	xsmcSetBoolean(xsResult, ESP_OK == esp_now_register_send_cb(onSent) && ESP_OK == esp_now_register_recv_cb(onFrame));
}

/* ESP-NOW sends only to the 20 peers of its table. Boards that were replaced may have filled that. */
static int addPeer(const uint8_t *mac)
{
	/* Channel 0 is whichever the radio is on. */
	esp_now_peer_info_t peer = { .channel = 0, .ifidx = WIFI_IF_STA }, other;

	if (esp_now_is_peer_exist(mac))
		return 1;
	memcpy(peer.peer_addr, mac, MAC_BYTES);
	esp_err_t error = esp_now_add_peer(&peer);
	if (ESP_ERR_ESPNOW_FULL == error && ESP_OK == esp_now_fetch_peer(true, &other) && ESP_OK == esp_now_del_peer(other.peer_addr))
		error = esp_now_add_peer(&peer);
	return ESP_OK == error;
}

/* espNowQueue(mac, buffer, length, label) */
void xs_balsa_espNowQueue(xsMachine *the)
{
	void *source = NULL;
	xsUnsignedValue size = 0, length = xsmcToUnsigned(xsArg(2));
	struct Outgoing head = { .length = (uint16_t)length, .label = (uint8_t)xsmcToInteger(xsArg(3)) };

	memcpy(head.mac, macArgument(the, 0), MAC_BYTES);
	(void)xsmcGetBufferReadable(xsArg(1), &source, &size);
	if (length < 1 || length > size)
		xsRangeError("outside the bytes");
	int fits = NULL != gRadio.outbox && length <= ESP_NOW_MAX_DATA_LEN_V2 && gRadio.outboxUsed + sizeof head + length <= OUTBOX_BYTES;
	if (fits) {
		memcpy(gRadio.outbox + gRadio.outboxUsed, &head, sizeof head);
		memcpy(gRadio.outbox + gRadio.outboxUsed + sizeof head, source, length);
		gRadio.outboxUsed += sizeof head + length;
	}
	xsmcSetBoolean(xsResult, fits);
}

void xs_balsa_espNowSend(xsMachine *the)
{
	struct Outgoing head;

	xsmcSetInteger(xsResult, -1);
	if (0 == gRadio.outboxUsed)
		return;
	memcpy(&head, gRadio.outbox, sizeof head);
	/* ESP-NOW copies the bytes before it returns, and may even call back before. */
	STORE(gRadio.sent, PENDING);
	if (addPeer(head.mac) && ESP_OK == esp_now_send(head.mac, gRadio.outbox + sizeof head, head.length))
		xsmcSetInteger(xsResult, head.label);
	gRadio.outboxUsed -= sizeof head + head.length;
	memmove(gRadio.outbox, gRadio.outbox + sizeof head + head.length, gRadio.outboxUsed);
}

void xs_balsa_espNowSent(xsMachine *the)
{
	xsmcSetInteger(xsResult, LOAD(gRadio.sent));
}

/* espNowReceive(buffer, mac) */
void xs_balsa_espNowReceive(xsMachine *the)
{
	struct RingDatagram frame = {0};
	void *target = NULL;
	xsUnsignedValue size = 0;
	uint8_t *mac = macArgument(the, 1);
	int taken;

	(void)xsmcGetBufferWritable(xsArg(0), &target, &size);
	do
		taken = ringTake(&gRadio.ring, &frame, target, size);
	while (taken < 0);
	memcpy(mac, &frame, MAC_BYTES);
	xsmcSetInteger(xsResult, 0 == taken ? 0 : frame.length);
}

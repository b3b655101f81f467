/*
 * The Wi-Fi driver of the emulated board, below the chip's own platform/moddable/radio.c. It talks to the switch, which
 * plays the router and carries ESP-NOW. host/emulator/switch/radio.ts describes the frames.
 *
 *   SCANNING <── esp_wifi_scan_start ── IDLE ── connect ──> JOINING ── the router is on ──> JOINED
 *       └────── the scan's time ──────> ^ ^── a search in vain ──┘                             │
 *                                       └────────────── the router has been off for a time ────┘
 *
 * A router lets a station join at once, and one that refuses the password seems to be off. The other times are those of the
 * simulated radio (docs/network.md).
 */
#include "xsmc.h"
#include "xsHost.h"

#include "esp_now.h"
#include "lwip/pbuf.h"
#include "lwip/sys.h"

#include "../../moddable/wake.h"
#include "../board/registers.h"

enum { SEARCH_MS = 2400, RETUNE_MS = 30, NOTICE_MS = 6000 };
/* A board whose cable leads to no switch gets no report. It joins after this time. */
enum { REPORT_MS_MAX = 200 };
enum { DEAF = 0, FIRST_CHANNEL = 1, USUAL_CHANNEL = 6, LAST_CHANNEL = 13 };
enum { MAC_BYTES = 6, TYPE_AT = 12, OUTCOME_AT = 14, CHANNEL_AT = 15, LENGTH_AT = 16, HEAD_BYTES = 18, TYPE = 0x88b5 };
enum { NO_OUTCOME, ACKNOWLEDGED };
/* The values of `connection` in the SDK's module. */
enum { SDK_IDLE = 200, SDK_CONNECTING = 300, SDK_CONNECTED = 500 };
/* One for the SDK's module, and one for ESP-NOW. Each has at most one message in the queue. */
enum { WAKES_MAX = 2 };

static const uint8_t EVERYBODY[MAC_BYTES] = { 0xff, 0xff, 0xff, 0xff, 0xff, 0xff };
static const uint8_t BSSID[MAC_BYTES] = { 0x52, 0x54, 0, 0, 0, 0 };

static struct {
	enum { IDLE, SCANNING, JOINING, JOINED } activity;
	/* When the activity began. For JOINED, when the router was last known to be on. */
	uint32_t sinceMs;
	uint32_t scanMs;
	uint8_t channel, routerChannel;
	bool hasReport, hasFound;
	int connection;
	/* What the station looks for, as the switch reads it. */
	struct { uint8_t ssid[32], password[64], isScan; } wanted;
	struct Wake onChanged;
	esp_event_handler_t onEvent;
	esp_now_recv_cb_t onFrame;
	esp_now_send_cb_t onSent;
} station = { .channel = FIRST_CHANNEL, .routerChannel = USUAL_CHANNEL, .connection = SDK_IDLE };

static struct Wake* wakes[WAKES_MAX];
static unsigned wakeCount;

static esp_err_t transmit(const uint8_t* mac, const uint8_t* payload, size_t length)
{
	bool listens = station.activity == IDLE || station.activity == JOINED;
	size_t bodyBytes = length > 0 ? length : sizeof station.wanted;
	struct pbuf* buffer = pbuf_alloc(PBUF_RAW, (u16_t)(ETH_PAD_SIZE + HEAD_BYTES + bodyBytes), PBUF_RAM);
	if (!buffer) return ESP_ERR_ESPNOW_NO_MEM;
	uint8_t* frame = (uint8_t*)buffer->payload + ETH_PAD_SIZE;
	const uint8_t head[] = { TYPE >> 8, TYPE & 0xff, NO_OUTCOME, listens ? station.channel : DEAF, length >> 8, length & 0xff };
	memcpy(frame, mac, MAC_BYTES);
	memcpy(frame + MAC_BYTES, netif_default->hwaddr, MAC_BYTES);
	memcpy(frame + TYPE_AT, head, sizeof head);
	memcpy(frame + HEAD_BYTES, length > 0 ? payload : (const uint8_t*)&station.wanted, bodyBytes);
	err_t error = netif_default->linkoutput(netif_default, buffer);
	pbuf_free(buffer);
	return error == ERR_OK ? ESP_OK : ESP_ERR_ESPNOW_NO_MEM;
}

static void begin(int activity, uint8_t channel)
{
	station.activity = activity;
	station.channel = channel;
	station.sinceMs = sys_now();
	station.wanted.isScan = activity == SCANNING;
	/* The last report may be about another network. */
	if (station.hasReport && (activity == SCANNING || activity == JOINING)) station.routerChannel = DEAF;
	(void)transmit(EVERYBODY, NULL, 0);
	if (activity == JOINED) netif_set_up(netif_default);
	else netif_set_down(netif_default);
}

static void setText(uint8_t* field, size_t size, const char* text)
{
	for (size_t at = 0; at < size; at++) field[at] = *text ? (uint8_t)*text++ : 0;
}

static void post(int32_t event)
{
	if (station.onEvent) station.onEvent(NULL, WIFI_EVENT, event, NULL);
}

static void report(int connection)
{
	post(connection == SDK_CONNECTED ? WIFI_EVENT_STA_CONNECTED : WIFI_EVENT_STA_DISCONNECTED);
	if (connection != station.connection) wakeScript(&station.onChanged);
	station.connection = connection;
}

static bool isDue(void)
{
	uint32_t elapsedMs = sys_now() - station.sinceMs;
	bool hasRouter = station.routerChannel != DEAF;
	switch (station.activity) {
	case SCANNING: return elapsedMs >= station.scanMs;
	case JOINING: return hasRouter ? station.hasReport || elapsedMs >= REPORT_MS_MAX : elapsedMs >= SEARCH_MS;
	case JOINED: return !hasRouter && elapsedMs >= NOTICE_MS;
	default: return false;
	}
}

static void endActivity(void)
{
	if (station.activity == SCANNING) {
		station.hasFound = station.channel == station.routerChannel;
		begin(IDLE, station.channel);
		post(WIFI_EVENT_SCAN_DONE);
	}
	else if (station.routerChannel != DEAF) {
		begin(JOINED, station.routerChannel);
		report(SDK_CONNECTED);
	}
	else {
		begin(IDLE, station.activity == JOINING ? LAST_CHANNEL : station.channel);
		report(SDK_IDLE);
	}
}

int radioTakes(const uint8_t* frame, uint32_t bytes)
{
	if (bytes < HEAD_BYTES || (frame[TYPE_AT] << 8 | frame[TYPE_AT + 1]) != TYPE) return 0;
	uint32_t length = (uint32_t)frame[LENGTH_AT] << 8 | frame[LENGTH_AT + 1];
	if (length > 0) {
		esp_now_recv_info_t info = { .src_addr = (uint8_t*)frame + MAC_BYTES };
		if (station.onFrame && length <= bytes - HEAD_BYTES) station.onFrame(&info, frame + HEAD_BYTES, (int)length);
		return 1;
	}
	if (station.activity == JOINED && station.routerChannel != DEAF) station.sinceMs = sys_now();
	station.routerChannel = frame[CHANNEL_AT];
	station.hasReport = true;
	if (station.onSent && frame[OUTCOME_AT] != NO_OUTCOME)
		station.onSent(NULL, frame[OUTCOME_AT] == ACKNOWLEDGED ? ESP_NOW_SEND_SUCCESS : ESP_NOW_SEND_FAIL);
	return 1;
}

int radioWaits(void) { return wakeCount > 0 || isDue(); }

/* The SDK's queue of messages. Its only messages here are those of wake.h. */

unsigned gaugeFreeMessages(void* machine)
{
	(void)machine;
	return MESSAGES_SPARE + WAKES_MAX - wakeCount;
}

int modMessagePostToMachine(void* machine, uint8_t* message, uint16_t length,
	void (*deliver)(void* machine, void* context, uint8_t* message, uint16_t length), void* context)
{
	(void)machine, (void)message, (void)length, (void)deliver;
	wakes[wakeCount++] = context;
	return 0;
}

/* The natives of radio.js. */

/* It calls the script itself, so that an exception reaches the event loop as that of a timer does. */
void station_poll(xsMachine* the)
{
	if (isDue()) endActivity();
	while (wakeCount > 0) {
		struct Wake* wake = wakes[--wakeCount];
		wake->isPending = 0;
		xsCallFunction0(wake->callback, xsGlobal);
	}
}

void station_open(xsMachine* the)
{
	station.onChanged.machine = the;
	station.onChanged.callback = xsArg(0);
	xsRemember(station.onChanged.callback);
	begin(IDLE, FIRST_CHANNEL);
}

void station_connection(xsMachine* the) { xsmcSetInteger(xsResult, station.connection); }

void station_connect(xsMachine* the)
{
	if (station.connection == SDK_CONNECTING) xsUnknownError("already connecting");
	setText(station.wanted.ssid, sizeof station.wanted.ssid, xsmcToString(xsArg(0)));
	setText(station.wanted.password, sizeof station.wanted.password, xsmcToString(xsArg(1)));
	if (esp_wifi_connect() != ESP_OK) xsUnknownError("connect failed");
	station.connection = SDK_CONNECTING;
}

void station_disconnect(xsMachine* the)
{
	(void)the;
	station.connection = SDK_IDLE;
	if (station.activity != JOINING && station.activity != JOINED) return;
	begin(IDLE, station.channel);
	report(SDK_IDLE);
}

void station_setAddress(xsMachine* the)
{
	ip4_addr_t given[3];
	for (int at = 0; at < 3; at++)
		if (!ip4addr_aton(xsmcToString(xsArg(at)), &given[at])) xsRangeError("invalid address");
	netif_set_addr(netif_default, &given[0], &given[1], &given[2]);
}

/* The calls of esp_wifi.h. */

esp_err_t esp_event_handler_register(esp_event_base_t base, int32_t event, esp_event_handler_t handler, void* context)
{
	(void)base, (void)event, (void)context;
	station.onEvent = handler;
	return ESP_OK;
}

esp_err_t esp_wifi_get_channel(uint8_t* primary, wifi_second_chan_t* second)
{
	*primary = station.channel;
	*second = WIFI_SECOND_CHAN_NONE;
	return ESP_OK;
}

esp_err_t esp_wifi_set_channel(uint8_t primary, wifi_second_chan_t second)
{
	(void)second;
	if (station.activity == SCANNING || station.activity == JOINING) return ESP_FAIL;
	if (station.activity == IDLE) begin(IDLE, primary);
	return ESP_OK;
}

esp_err_t esp_wifi_sta_get_ap_info(wifi_ap_record_t* record)
{
	memcpy(record->bssid, BSSID, MAC_BYTES);
	record->primary = station.channel;
	return station.activity == JOINED ? ESP_OK : ESP_FAIL;
}

esp_err_t esp_wifi_scan_start(const wifi_scan_config_t* config, bool blocks)
{
	if (blocks || station.activity != IDLE) return ESP_FAIL;
	station.scanMs = config->scan_time.active.max + RETUNE_MS;
	station.hasFound = false;
	setText(station.wanted.ssid, sizeof station.wanted.ssid, (const char*)config->ssid);
	begin(SCANNING, config->channel);
	return ESP_OK;
}

esp_err_t esp_wifi_scan_get_ap_records(uint16_t* count, wifi_ap_record_t* records)
{
	*count = station.hasFound;
	memcpy(records->bssid, BSSID, MAC_BYTES);
	records->primary = station.channel;
	return esp_wifi_clear_ap_list();
}

esp_err_t esp_wifi_clear_ap_list(void)
{
	station.hasFound = false;
	return ESP_OK;
}

esp_err_t esp_wifi_set_config(int interface, wifi_config_t* config)
{
	(void)interface;
	memcpy(station.wanted.ssid, config->sta.ssid, sizeof station.wanted.ssid);
	memcpy(station.wanted.password, config->sta.password, sizeof station.wanted.password);
	return ESP_OK;
}

/* An attempt to join ends a scan. */
esp_err_t esp_wifi_connect(void)
{
	if (station.activity == JOINING || station.activity == JOINED) return ESP_FAIL;
	if (station.activity == SCANNING) post(WIFI_EVENT_SCAN_DONE);
	begin(JOINING, station.channel);
	return ESP_OK;
}

/* The calls of esp_now.h. The switch needs no table of peers, so each peer counts as known. */

esp_err_t esp_now_init(void) { return ESP_OK; }

esp_err_t esp_now_register_recv_cb(esp_now_recv_cb_t callback)
{
	station.onFrame = callback;
	return ESP_OK;
}

esp_err_t esp_now_register_send_cb(esp_now_send_cb_t callback)
{
	station.onSent = callback;
	return ESP_OK;
}

esp_err_t esp_now_send(const uint8_t* mac, const uint8_t* bytes, size_t length) { return transmit(mac, bytes, length); }

bool esp_now_is_peer_exist(const uint8_t* mac) { return mac != NULL; }
esp_err_t esp_now_add_peer(const esp_now_peer_info_t* peer) { return (void)peer, ESP_FAIL; }
esp_err_t esp_now_del_peer(const uint8_t* mac) { return (void)mac, ESP_FAIL; }
esp_err_t esp_now_fetch_peer(bool fromHead, esp_now_peer_info_t* peer) { return (void)fromHead, (void)peer, ESP_FAIL; }

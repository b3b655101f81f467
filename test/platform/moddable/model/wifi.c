/* ESP-IDF's Wi-Fi driver, as esp_now.h and esp_wifi.h describe it. The one access point is "barn" on channel 6. */
#include "xsmc.h"
#include "esp_now.h"

#include <assert.h>
#include <stdatomic.h>

#define PEERS_MAX 20
#define FAILED (-1)

static const wifi_ap_record_t gAccessPoint = { .bssid = { 1, 2, 3, 4, 5, 6 }, .primary = 6 };
static esp_now_recv_cb_t gOnFrame;
static esp_now_send_cb_t gOnSent;
static esp_event_handler_t gOnEvent;
static esp_now_peer_info_t gPeers[PEERS_MAX];
static int gPeerCount, gIsOpen, gIsDenied, gIsBusy, gIsJoined, gFound, gChannel = 1;
static char gCall[200];
static struct { pthread_t thread; int length, count; atomic_int isBusy; } gTask;

void xs_model_denyDriver(xsMachine *the) { gIsDenied = xsmcTest(xsArg(0)); }
void xs_model_lastCall(xsMachine *the) { xsmcSetString(xsResult, gCall); }

esp_err_t esp_now_init(void) { gIsOpen = !gIsDenied; return gIsOpen ? ESP_OK : FAILED; }
esp_err_t esp_now_register_recv_cb(esp_now_recv_cb_t callback) { assert(gIsOpen); gOnFrame = callback; return ESP_OK; }
esp_err_t esp_now_register_send_cb(esp_now_send_cb_t callback) { assert(gIsOpen); gOnSent = callback; return ESP_OK; }

static esp_now_peer_info_t *findPeer(const uint8_t *mac)
{
	for (int at = 0; at < gPeerCount; at++)
		if (0 == memcmp(gPeers[at].peer_addr, mac, 6))
			return &gPeers[at];
	return NULL;
}

bool esp_now_is_peer_exist(const uint8_t *mac) { return NULL != findPeer(mac); }
esp_err_t esp_now_fetch_peer(bool fromHead, esp_now_peer_info_t *peer) { *peer = gPeers[0]; return ESP_OK; }

esp_err_t esp_now_del_peer(const uint8_t *mac)
{
	esp_now_peer_info_t *peer = findPeer(mac);

	*peer = gPeers[--gPeerCount];
	return ESP_OK;
}

esp_err_t esp_now_add_peer(const esp_now_peer_info_t *peer)
{
	assert(0 == peer->channel && "any other channel fails when the router moves");
	if (!gIsOpen || NULL != findPeer(peer->peer_addr))
		return FAILED;
	if (PEERS_MAX == gPeerCount)
		return ESP_ERR_ESPNOW_FULL;
	gPeers[gPeerCount++] = *peer;
	return ESP_OK;
}

esp_err_t esp_now_send(const uint8_t *mac, const uint8_t *bytes, size_t length)
{
	if (NULL == findPeer(mac))
		return ESP_ERR_ESPNOW_NOT_FOUND;
	if (gIsDenied)
		return ESP_ERR_ESPNOW_NO_MEM;
	snprintf(gCall, sizeof gCall, "%zu bytes %d..%d to %d", length, bytes[0], bytes[length - 1], mac[5]);
	return ESP_OK;
}

void xs_model_endSend(xsMachine *the) { gOnSent(NULL, xsmcTest(xsArg(0)) ? ESP_NOW_SEND_SUCCESS : ESP_NOW_SEND_FAIL); }

/* The bytes and the address are valid only during the call. */
static void *hear(void *argument)
{
	for (int number = 1; number <= gTask.count; number++) {
		uint8_t *bytes = memset(malloc(6 + gTask.length), number, 6 + gTask.length);
		gOnFrame(&(esp_now_recv_info_t){ .src_addr = bytes }, bytes + 6, gTask.length);
		free(bytes);
	}
	gTask.isBusy = 0;
	return NULL;
}

void xs_model_startFrames(xsMachine *the)
{
	gTask.length = xsmcToInteger(xsArg(0));
	gTask.count = xsmcToInteger(xsArg(1));
	gTask.isBusy = 1;
	if (0 != pthread_create(&gTask.thread, NULL, hear, NULL))
		abort();
}

void xs_model_isHearing(xsMachine *the) { xsmcSetBoolean(xsResult, gTask.isBusy); }
void xs_model_awaitFrames(xsMachine *the) { pthread_join(gTask.thread, NULL); }

esp_err_t esp_event_handler_register(esp_event_base_t base, int32_t event, esp_event_handler_t handler, void *context)
{
	assert(NULL == gOnEvent);
	gOnEvent = handler;
	return ESP_OK;
}

void xs_model_postEvent(xsMachine *the)
{
	gIsBusy = 0;
	gIsJoined = WIFI_EVENT_STA_CONNECTED == xsmcToInteger(xsArg(0));
	gOnEvent(NULL, WIFI_EVENT, xsmcToInteger(xsArg(0)), NULL);
}

esp_err_t esp_wifi_get_channel(uint8_t *primary, wifi_second_chan_t *second) { *primary = gChannel; return ESP_OK; }
esp_err_t esp_wifi_sta_get_ap_info(wifi_ap_record_t *record) { *record = gAccessPoint; return gIsJoined ? ESP_OK : FAILED; }
esp_err_t esp_wifi_clear_ap_list(void) { gFound = 0; return ESP_OK; }
esp_err_t esp_wifi_connect(void) { gIsBusy = !gIsDenied; return gIsDenied ? FAILED : ESP_OK; }

/* The header names no error for a call at the wrong time. */
esp_err_t esp_wifi_set_channel(uint8_t primary, wifi_second_chan_t second)
{
	if (!gIsBusy && !gIsJoined)
		gChannel = primary;
	return ESP_OK;
}

esp_err_t esp_wifi_scan_start(const wifi_scan_config_t *config, bool blocks)
{
	assert(!blocks && !gFound && "the last scan's list must be freed");
	if (gIsBusy)
		return FAILED;
	snprintf(gCall, sizeof gCall, "%s on %d for %u ms", config->ssid, config->channel, config->scan_time.active.max);
	gIsBusy = 1;
	gChannel = config->channel;
	gFound = gChannel == gAccessPoint.primary && 0 == strcmp((char *)config->ssid, "barn");
	return ESP_OK;
}

esp_err_t esp_wifi_scan_get_ap_records(uint16_t *count, wifi_ap_record_t *records)
{
	if (gIsDenied)
		return FAILED;
	*count = gFound;
	*records = gAccessPoint;
	return esp_wifi_clear_ap_list();
}

esp_err_t esp_wifi_set_config(int interface, wifi_config_t *config)
{
	assert(config->sta.bssid_set);
	snprintf(gCall, sizeof gCall, "%.32s %.64s on %d at %d", config->sta.ssid, config->sta.password, config->sta.channel, config->sta.bssid[5]);
	return ESP_OK;
}

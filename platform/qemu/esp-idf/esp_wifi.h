/* What platform/moddable/radio.c uses of the Wi-Fi driver of ESP-IDF 6.0. ../device/station.c is that driver here. */
#ifndef BALSA_ESP_WIFI_H
#define BALSA_ESP_WIFI_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

typedef int esp_err_t;
enum { ESP_FAIL = -1, ESP_OK };

typedef const char *esp_event_base_t;
typedef void (*esp_event_handler_t)(void *context, esp_event_base_t base, int32_t event, void *data);
#define WIFI_EVENT "WIFI_EVENT"
enum { ESP_EVENT_ANY_ID = -1, WIFI_EVENT_SCAN_DONE = 1, WIFI_EVENT_STA_CONNECTED = 4, WIFI_EVENT_STA_DISCONNECTED };
esp_err_t esp_event_handler_register(esp_event_base_t base, int32_t event, esp_event_handler_t handler, void *context);

enum { WIFI_IF_STA = 0, WIFI_SCAN_TYPE_ACTIVE = 0, WIFI_FAST_SCAN = 0 };
typedef enum { WIFI_SECOND_CHAN_NONE } wifi_second_chan_t;
typedef struct { uint8_t bssid[6], primary; } wifi_ap_record_t;
typedef struct {
	uint8_t *ssid, channel;
	int scan_type;
	struct { struct { uint32_t min, max; } active; uint32_t passive; } scan_time;
} wifi_scan_config_t;
typedef union {
	struct { uint8_t ssid[32], password[64]; int scan_method; bool bssid_set; uint8_t bssid[6], channel; } sta;
} wifi_config_t;
esp_err_t esp_wifi_get_channel(uint8_t *primary, wifi_second_chan_t *second);
esp_err_t esp_wifi_set_channel(uint8_t primary, wifi_second_chan_t second);
esp_err_t esp_wifi_sta_get_ap_info(wifi_ap_record_t *record);
esp_err_t esp_wifi_scan_start(const wifi_scan_config_t *config, bool blocks);
esp_err_t esp_wifi_scan_get_ap_records(uint16_t *count, wifi_ap_record_t *records);
esp_err_t esp_wifi_clear_ap_list(void);
esp_err_t esp_wifi_set_config(int interface, wifi_config_t *config);
esp_err_t esp_wifi_connect(void);

#endif

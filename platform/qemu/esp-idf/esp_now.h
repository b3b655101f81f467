/* What platform/moddable/radio.c uses of ESP-NOW in ESP-IDF 6.0. ../device/station.c is its driver here. */
#ifndef BALSA_ESP_NOW_H
#define BALSA_ESP_NOW_H

#include "esp_wifi.h"

#define ESP_NOW_MAX_DATA_LEN_V2 1470
enum { ESP_ERR_ESPNOW_NO_MEM = 0x3067, ESP_ERR_ESPNOW_FULL, ESP_ERR_ESPNOW_NOT_FOUND };
typedef enum { ESP_NOW_SEND_SUCCESS, ESP_NOW_SEND_FAIL } esp_now_send_status_t;
typedef struct { uint8_t peer_addr[6], channel; int ifidx; } esp_now_peer_info_t;
typedef struct { uint8_t *src_addr; } esp_now_recv_info_t;
typedef struct esp_now_send_info esp_now_send_info_t;
typedef void (*esp_now_recv_cb_t)(const esp_now_recv_info_t *info, const uint8_t *bytes, int length);
typedef void (*esp_now_send_cb_t)(const esp_now_send_info_t *info, esp_now_send_status_t status);
esp_err_t esp_now_init(void);
esp_err_t esp_now_register_recv_cb(esp_now_recv_cb_t callback);
esp_err_t esp_now_register_send_cb(esp_now_send_cb_t callback);
esp_err_t esp_now_send(const uint8_t *mac, const uint8_t *bytes, size_t length);
esp_err_t esp_now_add_peer(const esp_now_peer_info_t *peer);
esp_err_t esp_now_del_peer(const uint8_t *mac);
esp_err_t esp_now_fetch_peer(bool fromHead, esp_now_peer_info_t *peer);
bool esp_now_is_peer_exist(const uint8_t *mac);

#endif

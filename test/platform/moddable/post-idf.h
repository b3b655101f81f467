/* What platform/moddable/alerts/post.c uses of XS and of ESP-IDF 6.0. It stands for each of their headers (post.test.ts). */
#ifndef BALSA_POST_IDF_H
#define BALSA_POST_IDF_H

#include <stddef.h>
#include <stdint.h>
#include <string.h>

typedef struct { const char *arguments[2]; int result; } xsMachine;
typedef uint32_t xsUnsignedValue;
#define xsArg(INDEX) the->arguments[INDEX]
#define xsResult the->result
#define xsmcToString(SLOT) (SLOT)
#define xsmcGetBufferReadable(SLOT, BYTES, LENGTH) (*(BYTES) = (void *)(SLOT), *(LENGTH) = (xsUnsignedValue)strlen(SLOT))
#define xsmcSetBoolean(SLOT, VALUE) ((SLOT) = (VALUE))
#define xsmcSetInteger(SLOT, VALUE) ((SLOT) = (VALUE))

typedef int esp_err_t;
enum { ESP_OK, pdPASS, HTTP_METHOD_POST = 1, MALLOC_CAP_8BIT = 4, MALLOC_CAP_INTERNAL = 2048 };
enum { ESP_ERR_ESP_TLS_FAILED_CONNECT_TO_HOST = 0x8004, ESP_ERR_MBEDTLS_SSL_HANDSHAKE_FAILED = 0x801a };
size_t heap_caps_get_free_size(uint32_t capabilities);
int64_t esp_timer_get_time(void);
int xTaskCreate(void (*run)(void *), const char *name, uint32_t stackBytes, void *argument, unsigned priority, void *task);
void vTaskDelete(void *task);

typedef struct { esp_err_t last_error; } *esp_tls_error_handle_t;
typedef struct Transport *esp_transport_handle_t;
esp_transport_handle_t esp_transport_tcp_init(void);
esp_tls_error_handle_t esp_transport_get_error_handle(esp_transport_handle_t transport);
int esp_transport_read(esp_transport_handle_t transport, char *buffer, int length, int timeoutMs);
esp_err_t esp_transport_destroy(esp_transport_handle_t transport);

typedef struct Client *esp_http_client_handle_t;
typedef struct { const char *url, *user_agent; int method, timeout_ms; esp_transport_handle_t transport; } esp_http_client_config_t;
esp_http_client_handle_t esp_http_client_init(const esp_http_client_config_t *config);
esp_err_t esp_http_client_set_header(esp_http_client_handle_t client, const char *key, const char *value);
esp_err_t esp_http_client_open(esp_http_client_handle_t client, int length);
int esp_http_client_write(esp_http_client_handle_t client, const char *buffer, int length);
esp_err_t esp_http_client_cleanup(esp_http_client_handle_t client);

#endif

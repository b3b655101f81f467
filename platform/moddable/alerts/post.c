/*
 * Sends one post at a time with ESP-IDF's HTTP client. Each post has a task of its own, below the priority of XS, so a
 * handshake never holds up the member. Between two posts, only two words of RAM are in use.
 */
#include <stdatomic.h>
#include <stdlib.h>
#include <string.h>

#include "xsmc.h"
#include "xsHost.h"
#include "mc.xs.h"

#include "esp_heap_caps.h"
#include "esp_timer.h"
#include "esp-tls/esp_tls_errors.h"
#include "esp_http_client/include/esp_http_client.h"
#include "tcp_transport/include/esp_transport.h"
#include "tcp_transport/include/esp_transport_tcp.h"

#if !CONFIG_IDF_TARGET_ESP32C6 && !CONFIG_IDF_TARGET_ESP32S3
#error "balsa/alerts needs the RAM of an ESP32-C6 or ESP32-S3"
#endif
#if !CONFIG_ESP_HTTP_CLIENT_ENABLE_HTTPS || !CONFIG_ESP_HTTP_CLIENT_ENABLE_CUSTOM_TRANSPORT || !CONFIG_MBEDTLS_DYNAMIC_BUFFER \
	|| !CONFIG_MBEDTLS_CERTIFICATE_BUNDLE_CROSS_SIGNED_VERIFY
#error "build with `balsa esp32 build`, or add platform/moddable/alerts/sdkconfig.defaults to your sdkconfig.defaults"
#endif

/* Their headers need ESP-IDF's configuration of mbed TLS, without which Moddable compiles this file. */
esp_transport_handle_t esp_transport_ssl_init(void);
void esp_transport_ssl_crt_bundle_attach(esp_transport_handle_t transport, esp_err_t (*attach)(void *configuration));
esp_err_t esp_crt_bundle_attach(void *configuration);

/* As in application/alerts/post.ts. */
enum { UNDER_WAY, NO_URL, NO_MEMORY, NO_CONNECTION, NO_TLS, NO_STATUS };

#define STACK_BYTES 8192
#define PRIORITY 2
/* For the connection, for the handshake, for each write, and for the answer. */
#define TIMEOUT_MS 10000
/* The stack, the client and a connection with TLS (docs/esp32.md). */
#define POST_BYTES 38000
/* A post begins only if it leaves this much to the member and the radio. */
#define RESERVE_BYTES 16000

struct Post {
	int length;
	char *body;
	char url[];
};

static atomic_int gOutcome = NO_STATUS;

/*
 * Reads only the status. `esp_http_client_fetch_headers` would keep a header of any length in the heap, and would go on
 * for as long as the server sends anything.
 */
static int readStatus(esp_transport_handle_t transport)
{
	char line[sizeof "HTTP/1.1 200"] = "";
	int64_t endMs = esp_timer_get_time() / 1000 + TIMEOUT_MS;
	int status;

	for (int length = 0, count; length < (int)sizeof line - 1; length += count) {
		int leftMs = (int)(endMs - esp_timer_get_time() / 1000);

		count = leftMs > 0 ? esp_transport_read(transport, line + length, (int)sizeof line - 1 - length, leftMs) : -1;
		if (count < 0)
			return NO_STATUS;
	}
	status = atoi(line + sizeof "HTTP/1.1");
	return 0 == strncmp(line, "HTTP/1.", 7) && status >= 100 ? status : NO_STATUS;
}

static int exchange(esp_http_client_handle_t client, esp_transport_handle_t transport, const struct Post *post)
{
	/* With the last two, ntfy shows the field `message`. No header has a text of the program. */
	if (ESP_OK != esp_http_client_set_header(client, "Content-Type", "application/json")
		|| ESP_OK != esp_http_client_set_header(client, "X-Template", "yes")
		|| ESP_OK != esp_http_client_set_header(client, "X-Message", "{{.message}}"))
		return NO_MEMORY;
	if (ESP_OK != esp_http_client_open(client, post->length)) {
		esp_tls_error_handle_t errors = esp_transport_get_error_handle(transport);

		return errors && ESP_ERR_MBEDTLS_SSL_HANDSHAKE_FAILED == errors->last_error ? NO_TLS : NO_CONNECTION;
	}
	return post->length == esp_http_client_write(client, post->body, post->length) ? readStatus(transport) : NO_STATUS;
}

static void run(void *argument)
{
	struct Post *post = argument;
	int isPlain = 0 == strncmp(post->url, "http:", 5);
	esp_transport_handle_t transport = isPlain ? esp_transport_tcp_init() : esp_transport_ssl_init();
	esp_http_client_config_t config = {
		.url = post->url, .method = HTTP_METHOD_POST, .timeout_ms = TIMEOUT_MS, .user_agent = "balsa", .transport = transport
	};
	esp_http_client_handle_t client = transport ? esp_http_client_init(&config) : NULL;
	int outcome = NO_MEMORY;

	if (client) {
		if (!isPlain)
			esp_transport_ssl_crt_bundle_attach(transport, esp_crt_bundle_attach);
		outcome = exchange(client, transport, post);
		(void)esp_http_client_cleanup(client);
	}
	(void)esp_transport_destroy(transport);
	free(post);
	atomic_store(&gOutcome, outcome);
	vTaskDelete(NULL);
}

/* The task gets copies, because XS moves its strings and buffers. */
static int begin(const char *url, const void *body, size_t length)
{
	size_t urlBytes = strlen(url) + 1;
	struct Post *post;

	if (1 == urlBytes)
		return NO_URL;
	if (heap_caps_get_free_size(MALLOC_CAP_INTERNAL | MALLOC_CAP_8BIT) < POST_BYTES + RESERVE_BYTES)
		return NO_MEMORY;
	post = malloc(sizeof *post + urlBytes + length);
	if (NULL == post)
		return NO_MEMORY;
	memcpy(post->url, url, urlBytes);
	post->body = memcpy(post->url + urlBytes, body, length);
	post->length = (int)length;
	if (pdPASS == xTaskCreate(run, "post", STACK_BYTES, post, PRIORITY, NULL))
		return UNDER_WAY;
	free(post);
	return NO_MEMORY;
}

/* postBegin(url, body) */
void xs_balsa_postBegin(xsMachine *the)
{
	const char *url = xsmcToString(xsArg(0));
	void *body = NULL;
	xsUnsignedValue length = 0;
	int isFree, failure;

	(void)xsmcGetBufferReadable(xsArg(1), &body, &length);
	isFree = UNDER_WAY != atomic_load(&gOutcome);
	xsmcSetBoolean(xsResult, isFree);
	if (!isFree)
		return;
	/* Before the task exists, which may end at once on another core. */
	atomic_store(&gOutcome, UNDER_WAY);
	failure = begin(url, body, length);
	if (UNDER_WAY != failure)
		atomic_store(&gOutcome, failure);
}

void xs_balsa_postOutcome(xsMachine *the)
{
	xsmcSetInteger(xsResult, atomic_load(&gOutcome));
}

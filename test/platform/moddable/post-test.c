/*
 * Runs post.c against a stand-in for ESP-IDF's client. Each line of the input is one post:
 *
 *   URL  FREE_BYTES  FAILING_ALLOCATION  MS_PER_BYTE  ANSWER
 *
 * The server repeats its answer forever, and closes the connection at a "$". "!tcp" and "!tls" fail before that.
 * Each line of the output has the outcome, the milliseconds that the post has taken, and what the server has got.
 */
#include <assert.h>
#include <stdio.h>
#include <stdlib.h>

static int gFailing;
static int fails(void) { return 0 == --gFailing; }
#define malloc(BYTES) (fails() ? NULL : calloc(1, BYTES))

#include "../../../platform/moddable/alerts/post.c"

struct Transport { int isSecure, hasRoots; size_t read; __typeof__(*(esp_tls_error_handle_t)0) errors; };
struct Client { esp_http_client_config_t config; };

static char gAnswer[100], gRequest[500];
static int gFreeBytes, gMsPerByte, gNowMs;
static void (*gRun)(void *), *gArgument;

#define NOTE(...) snprintf(gRequest + strlen(gRequest), sizeof gRequest - strlen(gRequest), __VA_ARGS__)

size_t heap_caps_get_free_size(uint32_t capabilities) { return capabilities & MALLOC_CAP_INTERNAL ? (size_t)gFreeBytes : SIZE_MAX; }
int64_t esp_timer_get_time(void) { return 1000 * ((1LL << 40) + gNowMs); }
void vTaskDelete(void *task) { gRun = task; }

int xTaskCreate(void (*task)(void *), const char *name, uint32_t stackBytes, void *argument, unsigned priority, void *handle)
{
	/* The SDK runs XS at priority 4. */
	assert(name && stackBytes && priority < 4 && !handle);
	if (fails()) return -1;
	gRun = task;
	gArgument = argument;
	return pdPASS;
}

esp_transport_handle_t esp_transport_tcp_init(void) { return malloc(sizeof(struct Transport)); }
esp_tls_error_handle_t esp_transport_get_error_handle(esp_transport_handle_t transport) { return &transport->errors; }
esp_err_t esp_transport_destroy(esp_transport_handle_t transport) { return free(transport), ESP_OK; }

esp_transport_handle_t esp_transport_ssl_init(void)
{
	esp_transport_handle_t transport = esp_transport_tcp_init();
	if (transport) transport->isSecure = 1;
	return transport;
}

void esp_transport_ssl_crt_bundle_attach(esp_transport_handle_t transport, esp_err_t (*attach)(void *))
{
	attach(transport);
}

esp_err_t esp_crt_bundle_attach(void *configuration)
{
	((struct Transport *)configuration)->hasRoots = 1;
	return ESP_OK;
}

/* As in transport_ssl.c, a timeout gives 0, a closed connection -1, and a timeout of -1 waits forever. */
int esp_transport_read(esp_transport_handle_t transport, char *buffer, int length, int timeoutMs)
{
	assert(length > 0 && timeoutMs >= 0 && gNowMs < 100000);
	gNowMs += gMsPerByte < timeoutMs ? gMsPerByte : timeoutMs;
	if (gMsPerByte > timeoutMs) return 0;
	*buffer = gAnswer[transport->read++ % strlen(gAnswer)];
	return '$' == *buffer ? -1 : 1;
}

esp_http_client_handle_t esp_http_client_init(const esp_http_client_config_t *config)
{
	esp_http_client_handle_t client = malloc(sizeof *client);
	assert(HTTP_METHOD_POST == config->method && config->timeout_ms > 0 && config->transport);
	if (client) client->config = *config;
	return client;
}

esp_err_t esp_http_client_set_header(esp_http_client_handle_t client, const char *key, const char *value)
{
	NOTE("%s: %s|", key, value);
	return !client || fails();
}

esp_err_t esp_http_client_open(esp_http_client_handle_t client, int length)
{
	esp_transport_handle_t transport = client->config.transport;
	if (!strcmp(gAnswer, "!tcp")) transport->errors.last_error = ESP_ERR_ESP_TLS_FAILED_CONNECT_TO_HOST;
	if (!strcmp(gAnswer, "!tls")) transport->errors.last_error = ESP_ERR_MBEDTLS_SSL_HANDSHAKE_FAILED;
	NOTE("%s %s %d|", client->config.url, !transport->isSecure ? "plain" : transport->hasRoots ? "verified" : "unverified", length);
	return transport->errors.last_error;
}

int esp_http_client_write(esp_http_client_handle_t client, const char *buffer, int length)
{
	NOTE("%.*s", length, buffer);
	return client ? length : -1;
}

/* The client closes a transport that it was given, but does not free it. */
esp_err_t esp_http_client_cleanup(esp_http_client_handle_t client)
{
	client->config.transport->read = 0;
	return free(client), ESP_OK;
}

int main(void)
{
	char url[100];
	while (5 == scanf("%99s %d %d %d %99[^\n]", url, &gFreeBytes, &gFailing, &gMsPerByte, gAnswer)) {
		char body[] = "{\"message\":\"a\"}";
		xsMachine machine = { { strcmp(url, "-") ? url : "", body }, 0 };
		gNowMs = gRequest[0] = 0;
		xs_balsa_postBegin(&machine);
		assert(machine.result && !gRequest[0]);
		/* XS may move both. */
		url[0] = body[0] = '?';
		if (gRun) {
			xs_balsa_postBegin(&machine);
			assert(!machine.result);
			xs_balsa_postOutcome(&machine);
			assert(UNDER_WAY == machine.result);
			gRun(gArgument);
			assert(!gRun);
		}
		xs_balsa_postOutcome(&machine);
		printf("%d %d %s\n", machine.result, gNowMs, gRequest);
	}
	return 0;
}

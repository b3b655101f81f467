/*
 * The ESP32's functions besides sockets and flash: time, random numbers, the factory address, the radio's power mode,
 * the IP stack, its health and a restart.
 */
#include "xsmc.h"
#include "xsHost.h"
#include "mc.xs.h"

#include "esp_heap_caps.h"
#include "esp_mac.h"
#include "esp_netif.h"
#include "esp_random.h"
#include "esp_system.h"
#include "esp_timer.h"
#include "esp_wifi.h"
#include "sdkconfig.h"

/* mcconfig takes one folder of settings and says nothing of the others, so look here whether Balsa's have come through. */
#if !defined(CONFIG_ESP_TASK_WDT_EN) || !defined(CONFIG_ESP_TASK_WDT_PANIC) || CONFIG_ESP_TASK_WDT_TIMEOUT_S < 2
#error "balsa: this sdkconfig has no task watchdog that restarts the board. `npm run sdkconfig -- TARGET` makes one."
#endif
/* On the first ESP32 the levels go up with the voltage, and on later chips down. */
#if defined(CONFIG_IDF_TARGET_ESP32)
#define RESETS_IN_TIME(LEVEL) ((LEVEL) >= 5)
#elif defined(CONFIG_IDF_TARGET_ESP32S3)
#define RESETS_IN_TIME(LEVEL) ((LEVEL) <= 4)
#else
#define RESETS_IN_TIME(LEVEL) ((LEVEL) <= 5)
#endif
#if !defined(CONFIG_ESP_BROWNOUT_DET_LVL) || !RESETS_IN_TIME(CONFIG_ESP_BROWNOUT_DET_LVL)
#error "balsa: this sdkconfig lets the chip program flash below 2.7 V. `npm run sdkconfig -- TARGET` makes a safe one."
#endif

/* milliseconds(): time since boot. The 64-bit counter of microseconds is corrected after light sleep and never wraps. */
void xs_balsa_milliseconds(xsMachine *the)
{
	int64_t now = esp_timer_get_time() / 1000;

	/* No ESP32 computes with doubles in hardware. */
	if (now <= INT32_MAX)
		xsmcSetInteger(xsResult, (int32_t)now);
	else
		xsmcSetNumber(xsResult, (double)now);
}

/* random32(): truly random while the radio is on, and sdkconfig.defaults keeps it on from the start of Wi-Fi. */
void xs_balsa_random32(xsMachine *the)
{
	xsmcSetNumber(xsResult, (double)esp_random());
}

/* macAddress(target): fills 6 bytes with the factory address of the station */
void xs_balsa_macAddress(xsMachine *the)
{
	void *target = NULL;
	xsUnsignedValue size = 0;

	(void)xsmcGetBufferWritable(xsArg(0), &target, &size);
	if (size < 6)
		xsRangeError("outside the bytes");
	if (ESP_OK != esp_read_mac(target, ESP_MAC_WIFI_STA))
		xsUnknownError("no address");
}

/*
 * keepRadioAwake(): by default the modem sleeps between beacons. A datagram would wait a hundred milliseconds and more,
 * and a heartbeat is due every 150.
 */
void xs_balsa_keepRadioAwake(xsMachine *the)
{
	xsmcSetBoolean(xsResult, ESP_OK == esp_wifi_set_ps(WIFI_PS_NONE));
}

void xs_balsa_startIpStack(xsMachine *the)
{
	if (ESP_OK != esp_netif_init())
		xsUnknownError("no IP stack");
}

/* setNameServer(address): the SDK's Wi-Fi class has no option for it. A member needs no names, so a failure is no error. */
void xs_balsa_setNameServer(xsMachine *the)
{
	esp_netif_dns_info_t server = { .ip.type = ESP_IPADDR_TYPE_V4 };

	if (ESP_OK == esp_netif_str_to_ip4(xsmcToString(xsArg(0)), &server.ip.u_addr.ip4))
		(void)esp_netif_set_dns_info(esp_netif_get_handle_from_ifkey("WIFI_STA_DEF"), ESP_NETIF_DNS_MAIN, &server);
}

void xs_balsa_chipName(xsMachine *the)
{
	xsmcSetString(xsResult, CONFIG_IDF_TARGET);
}

void xs_balsa_restart(xsMachine *the)
{
	(void)the;
	esp_restart();
}

void xs_balsa_resetReason(xsMachine *the)
{
	xsmcSetNumber(xsResult, (double)esp_reset_reason());
}

/* freeBytes(which): the chip's own RAM that is free, as natives.d.ts numbers it. Wi-Fi cannot use RTC memory, which has no DMA. */
void xs_balsa_freeBytes(xsMachine *the)
{
	const uint32_t kind = MALLOC_CAP_8BIT | MALLOC_CAP_INTERNAL | MALLOC_CAP_DMA;
	const size_t bytes[] = { heap_caps_get_free_size(kind), heap_caps_get_minimum_free_size(kind),
		heap_caps_get_largest_free_block(kind), uxTaskGetStackHighWaterMark(NULL) };
	xsUnsignedValue which = xsmcToUnsigned(xsArg(0));

	if (which >= sizeof bytes / sizeof *bytes)
		xsRangeError("no such measure");
	xsmcSetNumber(xsResult, (double)bytes[which]);
}

/* Deep sleep with a timer. The SDK's own `System.deepSleep` is not implemented for an ESP32. */
#include "xsmc.h"
#include "xsHost.h"
#include "mc.xs.h"

#include "esp_sleep.h"
#include "esp_wifi.h"

void xs_balsa_deepSleep(xsMachine *the)
{
	uint64_t microseconds = 1000U * (uint64_t)xsmcToInteger(xsArg(0));

	esp_wifi_stop();
	esp_deep_sleep(microseconds);
}

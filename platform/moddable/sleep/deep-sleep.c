/* Deep sleep with a timer. The SDK has none for an ESP32. */
#include <string.h>

#include "xsmc.h"
#include "xsHost.h"
#include "mc.xs.h"

#include "esp_attr.h"
#include "esp_sleep.h"
#include "esp_wifi.h"

static RTC_DATA_ATTR uint8_t gNote[8];

static void *noteOf(xsMachine *the)
{
	void *bytes = NULL;
	xsUnsignedValue size = 0;

	(void)xsmcGetBufferWritable(xsArg(0), &bytes, &size);
	if (sizeof gNote != size)
		xsRangeError("outside the bytes");
	return bytes;
}

void xs_balsa_sleepNoteRead(xsMachine *the)
{
	memcpy(noteOf(the), gNote, sizeof gNote);
}

void xs_balsa_sleepNoteWrite(xsMachine *the)
{
	memcpy(gNote, noteOf(the), sizeof gNote);
}

void xs_balsa_deepSleep(xsMachine *the)
{
	uint64_t microseconds = 1000U * (uint64_t)xsmcToInteger(xsArg(0));

	esp_wifi_stop();
	esp_deep_sleep(microseconds);
}

/* The console of an ESP32: on a UART, or on the USB port that later chips have (USB Serial/JTAG), as sdkconfig says. */
#include "xsmc.h"
#include "xsHost.h"
#include "mc.xs.h"

#include "sdkconfig.h"

#define INPUT_BYTES 1024
#define OUTPUT_BYTES 2048
#define FLUSH_MS 200

#if defined(CONFIG_ESP_CONSOLE_USB_SERIAL_JTAG)

/* The SDK's makefile does not name the folder of this driver. */
#include "esp_driver_usb_serial_jtag/include/driver/usb_serial_jtag.h"

static inline int portOpen(void)
{
	usb_serial_jtag_driver_config_t config = { .tx_buffer_size = OUTPUT_BYTES, .rx_buffer_size = INPUT_BYTES };

	return ESP_OK == usb_serial_jtag_driver_install(&config);
}

static int portRead(void *target, uint32_t size)
{
	return usb_serial_jtag_read_bytes(target, size, 0);
}

static int portWrite(const char *text, size_t length)
{
	return usb_serial_jtag_write_bytes(text, length, 0) > 0;
}

static void portFlush(void)
{
	(void)usb_serial_jtag_wait_tx_done(pdMS_TO_TICKS(FLUSH_MS));
}

#elif defined(CONFIG_ESP_CONSOLE_UART_NUM) && CONFIG_ESP_CONSOLE_UART_NUM >= 0

#include "driver/uart.h"

#define UART ((uart_port_t)CONFIG_ESP_CONSOLE_UART_NUM)

static inline int portOpen(void)
{
	return ESP_OK == uart_driver_install(UART, INPUT_BYTES, OUTPUT_BYTES, 0, NULL, 0);
}

static int portRead(void *target, uint32_t size)
{
	return uart_read_bytes(UART, target, size, 0);
}

static int portWrite(const char *text, size_t length)
{
	size_t room = 0;

	return ESP_OK == uart_get_tx_buffer_free_size(UART, &room) && room >= length && uart_write_bytes(UART, text, length) > 0;
}

static void portFlush(void)
{
	(void)uart_wait_tx_done(UART, pdMS_TO_TICKS(FLUSH_MS));
}

#else
#error "balsa: this sdkconfig has no console. `npm run sdkconfig -- TARGET` makes one that has."
#endif

static int gIsOpen;

/* consoleOpen(): true when this build has a console of its own. In other builds than releases, the SDK has the port. */
void xs_balsa_consoleOpen(xsMachine *the)
{
#if !defined(mxDebug) && !defined(mxInstrument)
	if (!gIsOpen)
		gIsOpen = portOpen();
#endif
	xsmcSetBoolean(xsResult, gIsOpen != 0);
}

/* consoleRead(target): number of typed bytes that were copied; it does not wait */
void xs_balsa_consoleRead(xsMachine *the)
{
	void *target = NULL;
	xsUnsignedValue size = 0;
	int count;

	(void)xsmcGetBufferWritable(xsArg(0), &target, &size);
	count = gIsOpen ? portRead(target, size) : 0;
	xsmcSetInteger(xsResult, count < 0 ? 0 : count);
}

/* consoleWrite(text): writes the whole text, or returns false without room: the node never waits for a terminal */
void xs_balsa_consoleWrite(xsMachine *the)
{
	const char *text = xsmcToString(xsArg(0));
	int isWritten = gIsOpen && portWrite(text, c_strlen(text));

	xsmcSetBoolean(xsResult, isWritten != 0);
}

/* consoleWriteBytes(bytes): as consoleWrite, for bytes that are no text */
void xs_balsa_consoleWriteBytes(xsMachine *the)
{
	void *source = NULL;
	xsUnsignedValue size = 0;

	(void)xsmcGetBufferReadable(xsArg(0), &source, &size);
	if (gIsOpen)
		(void)portWrite(source, size);
}

/* consoleFlush(): before a restart, waits a moment until the output has left */
void xs_balsa_consoleFlush(xsMachine *the)
{
	(void)the;
	if (gIsOpen)
		portFlush();
}

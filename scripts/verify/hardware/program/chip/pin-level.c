/* Asks the chip's GPIO about a pin, and not Balsa's own notes. */
#include "xsmc.h"
#include "xsHost.h"
#include "mc.xs.h"

#include "driver/gpio.h"
#include "esp_rom_sys.h"

void xs_check_pinLevel(xsMachine *the)
{
	gpio_num_t pin = xsmcToInteger(xsArg(0));
	gpio_io_config_t io;

	xsmcSetInteger(xsResult, -1);
	if (ESP_OK != gpio_get_io_config(pin, &io) || !io.oe)
		return;
	/* An output reads as 0 while its input is off. The level then takes a few cycles to reach the register. */
	gpio_input_enable(pin);
	esp_rom_delay_us(10);
	xsmcSetInteger(xsResult, gpio_get_level(pin));
}

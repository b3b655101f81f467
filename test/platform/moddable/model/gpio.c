/* The pins and the timers of an ESP32-C3, as gpio.c of ESP-IDF 6.0 treats them. A restart changes no pin. */
#include "xsmc.h"

#include "../esp-idf.h"

enum { LEDC = 45, FLASH = 0x3f000 };

#define PLAIN { PIN_FUNC_GPIO, SIG_GPIO_OUT_IDX, .pu = true, .oe = true }

/* As a program that has crashed leaves them. The SDK opens an output with the pull-up on. */
static struct Pin {
	gpio_io_config_t io;
	bool level;
	int falls;
} pins[GPIO_NUM_MAX] = {
	[4] = { PLAIN, true },
	[5] = { { PIN_FUNC_GPIO, LEDC, .oe_ctrl_by_periph = true } },
	[7] = { PLAIN, true },
	[9] = { { PIN_FUNC_GPIO, SIG_GPIO_OUT_IDX, .pu = true } },
	[14] = { PLAIN, true },
	[21] = { { 0, SIG_GPIO_OUT_IDX, .oe = true }, true },
};
static int64_t nowMicroseconds, periodMicroseconds;
static void (*periodic)(void *), (*once)(void *), (*onTick)(void), (*onShutdown)(void);
static int hint, resetReason;

static esp_err_t changed(struct Pin *pin)
{
	pin->falls += pin->io.oe && !pin->level;
	return ESP_OK;
}

esp_err_t gpio_set_direction(gpio_num_t pin, int mode)
{
	gpio_io_config_t *io = &pins[pin].io;

	io->oe = mode == GPIO_MODE_OUTPUT;
	io->oe_ctrl_by_periph = false;
	io->fun_sel = PIN_FUNC_GPIO;
	if (io->oe)
		io->sig_out = SIG_GPIO_OUT_IDX;
	return changed(&pins[pin]);
}

esp_err_t gpio_config(const gpio_config_t *config)
{
	gpio_num_t pin = (gpio_num_t)__builtin_ctzll(config->pin_bit_mask);

	pins[pin].io.pu = false;
	return gpio_set_direction(pin, config->mode);
}

esp_err_t gpio_get_io_config(gpio_num_t pin, gpio_io_config_t *io) { return *io = pins[pin].io, ESP_OK; }
esp_err_t gpio_set_pull_mode(gpio_num_t pin, int mode) { return pins[pin].io.pu = mode != GPIO_FLOATING, ESP_OK; }
esp_err_t gpio_set_level(gpio_num_t pin, uint32_t level) { return pins[pin].level = level, changed(&pins[pin]); }
void gpio_ll_set_level(void *registers, uint32_t pin, uint32_t level) { gpio_set_level(pin, level); }
/* A pin with another function of the IO MUX obeys only its peripheral. */
void gpio_ll_output_disable(void *registers, uint32_t pin) { pins[pin].io.oe &= pins[pin].io.fun_sel != PIN_FUNC_GPIO; }
void gpio_ll_set_output_enable_ctrl(void *registers, uint8_t pin, bool by, bool isInverted) { pins[pin].io.oe_ctrl_by_periph = by; }
void esp_reset_reason_set_hint(int reason) { hint = reason; }
void esp_restart(void) { onShutdown(), resetReason = hint; }
bool esp_gpio_is_reserved(uint64_t mask) { return mask & FLASH; }
esp_err_t esp_register_shutdown_handler(void (*handler)(void)) { return onShutdown = handler, ESP_OK; }
esp_err_t esp_register_freertos_tick_hook(void (*hook)(void)) { return onTick = hook, ESP_OK; }
void vPortEnterCritical(portMUX_TYPE *lock) { if ((*lock)++ != 0) abort(); }
void vPortExitCritical(portMUX_TYPE *lock) { if (--*lock != 0) abort(); }
int64_t esp_timer_get_time(void) { return nowMicroseconds; }

/* A timer is its callback. */
esp_err_t esp_timer_create(const esp_timer_create_args_t *arguments, esp_timer_handle_t *timer) { return *timer = (void *)arguments->callback, ESP_OK; }
esp_err_t esp_timer_start_once(esp_timer_handle_t timer, uint64_t delay) { return once = (void *)timer, ESP_OK; }
esp_err_t esp_timer_start_periodic(esp_timer_handle_t timer, uint64_t period) { return periodic = (void *)timer, periodMicroseconds = period, ESP_OK; }

uint32_t REG_READ(uint32_t address)
{
	uint32_t enabled = 0;

	for (unsigned pin = 0; pin < GPIO_NUM_MAX; pin++)
		enabled |= (uint32_t)(pins[pin].io.oe && pins[pin].io.fun_sel == PIN_FUNC_GPIO) << pin;
	return enabled;
}

void xs_model_stateOf(xsMachine *the)
{
	struct Pin *pin = &pins[xsmcToInteger(xsArg(0))];
	char *undriven = pin->io.pu ? "pulled up" : pin->level ? "high when enabled" : "released";

	xsmcSetString(xsResult, pin->io.oe_ctrl_by_periph ? "PWM" : !pin->io.oe ? undriven : pin->level ? "high" : "low");
}

void xs_model_wasLow(xsMachine *the) { xsmcSetBoolean(xsResult, pins[xsmcToInteger(xsArg(0))].falls > 0); }

void xs_model_hasTick(xsMachine *the) { xsmcSetBoolean(xsResult, onTick != NULL); }

/* The worst case of each build. In light sleep there is no tick, and while Wi-Fi computes no timer's task runs. */
void xs_model_runUntil(xsMachine *the)
{
	while (nowMicroseconds < 1000 * xsmcToNumber(xsArg(0))) {
		nowMicroseconds += 1000;
#if CONFIG_FREERTOS_USE_TICKLESS_IDLE
		if (periodic && nowMicroseconds % periodMicroseconds == 0)
			periodic(NULL);
#else
		if (onTick)
			onTick();
#endif
	}
}

void xs_model_jumpTo(xsMachine *the) { nowMicroseconds = 1000 * xsmcToNumber(xsArg(0)); }

void xs_model_shutDown(xsMachine *the) { onShutdown(); }

void xs_model_openLoads(xsMachine *the)
{
	pins[4] = (struct Pin){ PLAIN, true };
	pins[5] = (struct Pin){ { PIN_FUNC_GPIO, LEDC, .oe_ctrl_by_periph = true } };
}

void xs_model_runTask(xsMachine *the)
{
	if (once)
		once(NULL);
	xsmcSetInteger(xsResult, resetReason);
}

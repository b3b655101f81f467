/* The outputs of an ESP32: those of a job go off at their deadline. A restart releases all of them, and so does an overdue `onStop`. */
#include "xsmc.h"
#include "xsHost.h"
#include "mc.defines.h"
#include "mc.xs.h"

#include "driver/gpio.h"
#include "esp_attr.h"
#include "esp_freertos_hooks.h"
#include "esp_private/esp_gpio_reserve.h"
#include "esp_private/system_internal.h"
#include "esp_system.h"
#include "esp_timer.h"
#include "hal/gpio_ll.h"
#include "sdkconfig.h"
#include "soc/gpio_reg.h"
#include "soc/gpio_sig_map.h"
#include "soc/io_mux_reg.h"
#include "soc/uart_pins.h"

#include "../native/outputs.h"

#define BIT_OF(PIN) ((uint64_t)1 << (PIN))

/* The pins that can drive, without those of the flash, the PSRAM, a console on pins of the user's choice, and the manifest's. */
static uint64_t usable;
/* The pins that were driven until `disableAll`. */
static uint64_t disabled;
static esp_timer_handle_t restarter;
static portMUX_TYPE lock = portMUX_INITIALIZER_UNLOCKED;

static bool isUsable(unsigned pin)
{
	return pin < OUTPUT_PINS && (usable & BIT_OF(pin));
}

/* The usual consoles do not count: the UART has its pins through the IO MUX, and USB has pads of its own. */
static bool isDriven(gpio_num_t pin)
{
	gpio_io_config_t io;

	return ESP_OK == gpio_get_io_config(pin, &io) && io.fun_sel == PIN_FUNC_GPIO && (io.oe || io.sig_out != SIG_GPIO_OUT_IDX);
}

/* `gpio_reset_pin` would turn the pull-up on, which is enough for some relays. */
static void releaseAll(void)
{
	for (gpio_num_t pin = 0; pin < GPIO_NUM_MAX; pin++) {
		if (!isUsable(pin) || !(isDriven(pin) || (disabled & BIT_OF(pin))))
			continue;
		gpio_set_pull_mode(pin, GPIO_FLOATING);
		/* This also takes the pin from a peripheral such as the PWM. */
		gpio_set_direction(pin, GPIO_MODE_DISABLE);
		/* The SDK enables an output before it sets the level, so the old level would return for a moment. */
		gpio_set_level(pin, 0);
	}
}

/*
 * A restart resets the processor, but neither GPIO nor PWM, and after a panic no handler runs. So each boot releases the pins
 * too. A constructor runs when ESP-IDF has reserved the pins of flash and PSRAM, and before the SDK sets up any pin.
 */
__attribute__((constructor)) static void releaseAtBoot(void)
{
	for (unsigned pin = 0; pin < GPIO_NUM_MAX; pin++)
		if (!esp_gpio_is_reserved(BIT_OF(pin)))
			usable |= BIT_OF(pin) & SOC_GPIO_VALID_OUTPUT_GPIO_MASK;
#if defined(CONFIG_ESP_CONSOLE_UART_TX_GPIO) && CONFIG_ESP_CONSOLE_UART_TX_GPIO >= 0
	usable &= ~BIT_OF(CONFIG_ESP_CONSOLE_UART_TX_GPIO);
#elif defined(CONFIG_ESP_CONSOLE_UART_TX_GPIO)
	usable &= ~BIT_OF(U0TXD_GPIO_NUM);
#endif
#ifdef MODDEF_BALSA_KEEPPINS
	/* Such as the pin with which a board on a battery holds its own power. */
	static const unsigned char kept[] = MODDEF_BALSA_KEEPPINS;

	for (unsigned at = 0; at < sizeof(kept); at++)
		if (kept[at] < OUTPUT_PINS)
			usable &= ~BIT_OF(kept[at]);
#endif
	releaseAll();
	esp_register_shutdown_handler(releaseAll);
}

/* `gpio_set_level` is in the flash, which cannot be read during an erase. */
static void IRAM_ATTR setLevel(unsigned pin, bool level)
{
	gpio_ll_set_level(GPIO_LL_GET_HW(0), pin, level);
}

static uint64_t IRAM_ATTR uptimeMs(void)
{
	return (uint64_t)esp_timer_get_time() / 1000;
}

/*
 * The part of `releaseAll` that needs no flash. ESP-IDF 6.0 does not always inline `gpio_ll_set_output_enable_ctrl`, and a
 * shift of 64 bits by a variable may call a library.
 */
static void IRAM_ATTR __attribute__((flatten)) disableAll(void)
{
	disabled |= REG_READ(GPIO_ENABLE_REG);
#if SOC_GPIO_PIN_COUNT > 32
	disabled |= (uint64_t)REG_READ(GPIO_ENABLE1_REG) << 32;
#endif
	uint8_t pin = 0;
	for (uint64_t left = usable; left != 0; left >>= 1, pin++) {
		if (!(left & 1))
			continue;
		gpio_ll_output_disable(GPIO_LL_GET_HW(0), pin);
		gpio_ll_set_output_enable_ctrl(GPIO_LL_GET_HW(0), pin, false, false);
	}
}

/* `esp_restart` needs a task, which also waits for the end of an erase. The next boot reports a hang. */
static void restart(void *context)
{
	(void)context;
	esp_reset_reason_set_hint(ESP_RST_TASK_WDT);
	esp_restart();
}

static void IRAM_ATTR onTimer(void *context)
{
	(void)context;
	portENTER_CRITICAL_SAFE(&lock);
	bool isOverdue = outputsExpire(uptimeMs());
	portEXIT_CRITICAL_SAFE(&lock);
	if (!isOverdue)
		return;
	disableAll();
	esp_timer_start_once(restarter, 0);
}

#if CONFIG_ESP_TIMER_IN_IRAM && !CONFIG_FREERTOS_USE_TICKLESS_IDLE
#define IS_INTERRUPT true

/*
 * The interrupt of FreeRTOS's tick waits neither for a task nor for an erase, so all that it reaches must be in RAM or ROM.
 * ESP_TIMER_ISR is no alternative: in ESP-IDF 6.0 it can stop the other timers for good (espressif/esp-idf#18808).
 */
static void IRAM_ATTR onTick(void)
{
	static unsigned ticks;

	if (++ticks < pdMS_TO_TICKS(OUTPUT_PERIOD_MICROSECONDS / 1000))
		return;
	ticks = 0;
	onTimer(NULL);
}

static bool startTimer(void)
{
	static bool isStarted;

	return isStarted || (isStarted = ESP_OK == esp_register_freertos_tick_hook(onTick));
}
#else
#define IS_INTERRUPT false

/* In this build the clock is in the flash, or light sleep stops the tick. The task of esp_timer waits for that of Wi-Fi. */
static bool startTimer(void)
{
	static const esp_timer_create_args_t arguments = { .callback = onTimer };
	static esp_timer_handle_t timer;

	return timer ||
		(ESP_OK == esp_timer_create(&arguments, &timer) && ESP_OK == esp_timer_start_periodic(timer, OUTPUT_PERIOD_MICROSECONDS));
}
#endif

static void needTimer(xsMachine *the)
{
	if (!startTimer())
		xsUnknownError("no memory, or no free tick hook of FreeRTOS, for the timer of the outputs");
}

static unsigned pinOf(xsMachine *the)
{
	double pin = xsmcToNumber(xsArg(0));

	if (!(pin >= 0 && pin < OUTPUT_PINS && isUsable((unsigned)pin)))
		xsRangeError("this chip cannot drive that pin, needs it for its flash or console, or keeps it by keepPins; choose another");
	return (unsigned)pin;
}

void xs_balsa_outputOpen(xsMachine *the)
{
	unsigned pin = pinOf(the);
	bool offLevel = xsmcToBoolean(xsArg(1));
	const gpio_config_t config = { .pin_bit_mask = BIT_OF(pin), .mode = GPIO_MODE_OUTPUT };

	needTimer(the);
	/* The level comes before the direction, or a relay that is active low would click. */
	portENTER_CRITICAL(&lock);
	outputOpen(pin, offLevel);
	portEXIT_CRITICAL(&lock);
	gpio_config(&config);
	xsmcSetBoolean(xsResult, IS_INTERRUPT);
}

void xs_balsa_outputDrive(xsMachine *the)
{
	unsigned pin = pinOf(the);
	uint64_t untilMs = (uint64_t)xsmcToNumber(xsArg(1));

	portENTER_CRITICAL(&lock);
	bool isInTime = outputDrive(pin, untilMs, uptimeMs());
	portEXIT_CRITICAL(&lock);
	xsmcSetBoolean(xsResult, isInTime);
}

void xs_balsa_outputsRestartAt(xsMachine *the)
{
	static const esp_timer_create_args_t arguments = { .callback = restart };
	uint64_t restartMs = (uint64_t)xsmcToNumber(xsArg(0));

	if (!restarter && ESP_OK != esp_timer_create(&arguments, &restarter))
		xsUnknownError("no memory for the timer of onStop");
	needTimer(the);
	portENTER_CRITICAL(&lock);
	outputs.restartMs = restartMs;
	portEXIT_CRITICAL(&lock);
}

/* The two slots of an ESP32: ESP-IDF's updates over the air, and the rollback of its boot loader. */
#include "app_update/include/esp_ota_ops.h"
#include "esp_system.h"
#include "esp_timer.h"
#include "sdkconfig.h"

#include "../native/slots.h"

/* 0 while no image is under way. */
static esp_ota_handle_t gUpdate;

/* Returns NULL if the table has one application. Also without rollback: a bad image would then need a cable. */
static const esp_partition_t *otherSlot(void)
{
#if defined(CONFIG_BOOTLOADER_APP_ROLLBACK_ENABLE)
	return esp_ota_get_next_update_partition(NULL);
#else
	return NULL;
#endif
}

/* The first bytes of the hash of the ELF file, which ESP-IDF also prints at a boot. */
static uint32_t imageOf(const esp_app_desc_t *description)
{
	const uint8_t *hash = description->app_elf_sha256;

	return (uint32_t)hash[0] << 24 | (uint32_t)hash[1] << 16 | (uint32_t)hash[2] << 8 | hash[3];
}

uint32_t slotsBytes(void)
{
	const esp_partition_t *slot = otherSlot();

	return NULL == slot ? 0 : slot->size;
}

uint32_t slotsRunningImage(void)
{
	return imageOf(esp_app_get_description());
}

bool slotsIsOnTrial(void)
{
	esp_ota_img_states_t state;

	/* No image is under way during a trial. So the answer to a chunk need not read the flash. */
	return 0 == gUpdate && ESP_OK == esp_ota_get_state_partition(esp_ota_get_running_partition(), &state)
		&& ESP_OTA_IMG_PENDING_VERIFY == state;
}

/* With sequential writes, ESP-IDF erases each sector when it gets there. All at once would stop the node for seconds. */
bool slotsBegin(void)
{
	if (0 != gUpdate)
		(void)esp_ota_abort(gUpdate);
	gUpdate = 0;
	return ESP_OK == esp_ota_begin(otherSlot(), OTA_WITH_SEQUENTIAL_WRITES, &gUpdate);
}

bool slotsWrite(uint32_t offset, const uint8_t *source, uint32_t length)
{
	(void)offset;
	return ESP_OK == esp_ota_write(gUpdate, source, length);
}

/* esp_ota_end checks the image's chip and SHA-256, and with secure boot its signature. It always frees the handle. */
bool slotsInstall(uint32_t image)
{
	esp_app_desc_t description;
	esp_err_t error = esp_ota_end(gUpdate);

	gUpdate = 0;
	return ESP_OK == error && ESP_OK == esp_ota_get_partition_description(otherSlot(), &description)
		&& imageOf(&description) == image && ESP_OK == esp_ota_set_boot_partition(otherSlot());
}

bool slotsConfirm(void)
{
	return ESP_OK == esp_ota_mark_app_valid_cancel_rollback();
}

/* ESP-IDF refuses unless the other slot has a whole image that was confirmed. */
bool slotsRevert(void)
{
	return ESP_OK == esp_ota_mark_app_invalid_rollback();
}

static void restartNow(void *context)
{
	(void)context;
	esp_restart();
}

/* The timer has a task of its own, so it does not depend on the script. Without a timer, the board restarts at once. */
void slotsRestartIn(uint32_t milliseconds)
{
	static const esp_timer_create_args_t arguments = { .callback = restartNow };
	static esp_timer_handle_t timer;

	if (NULL != timer)
		(void)esp_timer_stop(timer);
	if (0 == milliseconds)
		return;
	if ((NULL == timer && ESP_OK != esp_timer_create(&arguments, &timer))
			|| ESP_OK != esp_timer_start_once(timer, (uint64_t)milliseconds * 1000))
		esp_restart();
}

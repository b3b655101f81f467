/* ESP-IDF's partitions over a NOR chip whose power can fail. Like a chip, it does not refuse to program used cells. */
#include "xsmc.h"

#include <assert.h>
#include <string.h>

#include "esp_partition.h"

#define BYTES (1U << 20)
#define SECTOR_BYTES 4096U
/* So many erases of 400 ms take the watchdog's 10 s. */
#define ERASES_UNFED_MAX 25
#define ESP_FAIL (-1)

static const esp_partition_t gPartition = { .size = BYTES, .erase_size = SECTOR_BYTES };
/* Zeros at first, as another firmware may leave them. */
static uint8_t gCells[BYTES];
static int gWritesLeft = -1, gIsOff, gErasesUnfed;

void xs_model_powerOn(xsMachine *the)
{
	gWritesLeft = xsmcToInteger(xsArg(0));
	gIsOff = 0;
}

/* An erase has no source. The write that is cut changes only some of its bits. */
static esp_err_t change(size_t offset, const uint8_t *source, size_t size)
{
	assert(offset + size <= BYTES);
	if (gIsOff)
		return ESP_FAIL;
	gIsOff = 0 == gWritesLeft--;
	for (size_t at = 0; at < size; at++) {
		uint8_t *cell = &gCells[offset + at];
		uint8_t changing = *cell ^ (NULL == source ? 0xff : *cell & source[at]);
		*cell ^= gIsOff ? changing & rand() : changing;
	}
	return gIsOff ? ESP_FAIL : ESP_OK;
}

const esp_partition_t *esp_partition_find_first(int type, int subtype, const char *label)
{
	return ESP_PARTITION_TYPE_DATA == type && 0 == strcmp(label, "balsa") ? &gPartition : NULL;
}

esp_err_t esp_partition_read(const esp_partition_t *partition, size_t offset, void *target, size_t size)
{
	assert(offset + size <= BYTES);
	if (gIsOff)
		return ESP_FAIL;
	memcpy(target, gCells + offset, size);
	return ESP_OK;
}

esp_err_t esp_partition_write(const esp_partition_t *partition, size_t offset, const void *source, size_t size)
{
	return change(offset, source, size);
}

esp_err_t esp_partition_erase_range(const esp_partition_t *partition, size_t offset, size_t size)
{
	gErasesUnfed++;
	assert(gErasesUnfed < ERASES_UNFED_MAX && "the watchdog would restart the chip");
	assert(0 == offset % SECTOR_BYTES && SECTOR_BYTES == size);
	return change(offset, NULL, size);
}

esp_err_t esp_task_wdt_reset(void)
{
	gErasesUnfed = 0;
	return ESP_OK;
}

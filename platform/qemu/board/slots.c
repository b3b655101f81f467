/*
 * Two slots for images, in the flash behind Balsa's partition. The first sector of a slot has its record, and the image
 * follows. An update writes only to the slot that does not run, and programs each word of its record once, in order. So
 * a power cut at any moment leaves the old image, or the new one after it was confirmed.
 */
#include "board.h"
#include "loader.h"

#include "../../native/crc32c.h"

/* The loader of an earlier release starts an update, so these must stay as they were released. */
enum { SLOTS_AT = 8 << 20, SLOT_BYTES = 2 << 20, IMAGE_BYTES_MAX = SLOT_BYTES - FLASH_SECTOR_BYTES };
/* As PRELOAD in link.ld. */
enum { PRELOAD_BYTES_MAX = 1 << 20 };

/* The words of a record. */
enum {
	CHECKSUM,
	/* One more than that of the image that received this one. */
	SEQUENCE,
	INSTALLED,
	/* The factory image that began the trial. Another one is like a new image by cable: it replaces all updates. */
	TRIED_BY,
	CONFIRMED,
};
#define BLANK UINT32_MAX
/* In INSTALLED and CONFIRMED. It is not 0, because a new flash file has zeros here. */
#define YES 0x21736579u

static uint32_t recordAt(uint32_t slot) { return SLOTS_AT + (slot - 1) * SLOT_BYTES; }
static const uint32_t* recordOf(uint32_t slot) { return chipAt(recordAt(slot)); }
static uint32_t sequenceOf(uint32_t slot) { return slot == FACTORY ? 0 : recordOf(slot)[SEQUENCE]; }
static uint32_t otherSlot(void) { return loaderRunningSlot() == 1 ? 2 : 1; }

static bool note(uint32_t slot, uint32_t word, uint32_t value)
{
	return chipProgram(recordAt(slot) + 4 * word, (const uint8_t*)&value, 4) == NULL;
}

const Image* slotsImage(uint32_t slot) { return chipAt(recordAt(slot) + FLASH_SECTOR_BYTES); }

uint32_t slotsChecksum(const uint8_t* code, uint32_t codeBytes, const uint8_t* preload, uint32_t preloadBytes)
{
	return ~crcUpdate(crcUpdate(UINT32_MAX, code, codeBytes), preload, preloadBytes);
}

static bool isWhole(uint32_t slot, uint32_t checksum)
{
	const Image* image = slotsImage(slot);
	uint32_t codeBytes = image->codeBytes, preloadBytes = image->preloadBytes;
	if (image->magic != IMAGE_MAGIC || preloadBytes > PRELOAD_BYTES_MAX) return false;
	if (codeBytes > IMAGE_BYTES_MAX - sizeof(Image) - preloadBytes) return false;
	return slotsChecksum(image->content, codeBytes, image->content + codeBytes, preloadBytes) == checksum;
}

/* Returns why an installed image must not boot, or NULL. */
static const char* objectionTo(uint32_t slot)
{
	const uint32_t* record = recordOf(slot);
	if (!isWhole(slot, record[CHECKSUM])) return "loader: drops a damaged image\n";
	if (record[TRIED_BY] == BLANK) return NULL;
	if (record[CONFIRMED] != YES) return "loader: drops an image that was not confirmed\n";
	return record[TRIED_BY] == slotsRunningImage() ? NULL : "loader: drops an update of another factory image\n";
}

uint32_t slotsChoose(void)
{
	uint32_t chosen = FACTORY;
	if (slotsBytes() == 0) return FACTORY;
	for (uint32_t slot = 1; slot <= 2; slot++) {
		if (recordOf(slot)[INSTALLED] != YES) continue;
		const char* objection = objectionTo(slot);
		if (objection) {
			boardPrint(objection);
			chipErase(recordAt(slot));
		}
		else if (sequenceOf(slot) > sequenceOf(chosen)) chosen = slot;
	}
	if (chosen != FACTORY && recordOf(chosen)[TRIED_BY] == BLANK) note(chosen, TRIED_BY, slotsRunningImage());
	return chosen;
}

uint32_t slotsBytes(void) { return flashBytes() > SLOTS_AT ? 0 : IMAGE_BYTES_MAX; }

bool slotsIsOnTrial(void) { return loaderRunningSlot() != FACTORY && recordOf(loaderRunningSlot())[CONFIRMED] != YES; }

bool slotsBegin(void)
{
	chipErase(recordAt(otherSlot()));
	return true;
}

bool slotsWrite(uint32_t offset, const uint8_t* source, uint32_t length)
{
	uint32_t at = recordAt(otherSlot()) + FLASH_SECTOR_BYTES + offset;
	uint32_t sector = (at + FLASH_SECTOR_BYTES - 1) / FLASH_SECTOR_BYTES * FLASH_SECTOR_BYTES;
	for (; sector < at + length; sector += FLASH_SECTOR_BYTES) chipErase(sector);
	return chipProgram(at, source, length) == NULL;
}

bool slotsInstall(uint32_t image)
{
	uint32_t slot = otherSlot();
	return isWhole(slot, image) && note(slot, CHECKSUM, image) &&
		note(slot, SEQUENCE, sequenceOf(loaderRunningSlot()) + 1) && note(slot, INSTALLED, YES);
}

bool slotsConfirm(void) { return note(loaderRunningSlot(), CONFIRMED, YES); }

/*
 * Two slots for images, in the flash behind Balsa's partition. The first sector of a slot has its record, and the image
 * follows. An update writes only to the slot that does not run, and programs each word of its record once, in order. So
 * a power cut at any moment leaves the old image, or the new one after it was confirmed.
 */
#include "board.h"
#include "loader.h"

#include "../../native/crc32c.h"

/* The loader of an earlier release starts an update, so these must stay as they were released. */
enum { SLOTS_AT = 8 << 20, SLOT_BYTES = 2 << 20, FIRST_BYTES = SLOT_BYTES - FLASH_SECTOR_BYTES };
/* A longer image goes on behind both slots. Such a loader cannot start it. */
enum { RESTS_AT = SLOTS_AT + 2 * SLOT_BYTES, REST_BYTES = 1 << 20, IMAGE_BYTES_MAX = FIRST_BYTES + REST_BYTES };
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

/* Returns where the flash has a byte of a slot's image. */
static uint32_t placeOf(uint32_t slot, uint32_t offset)
{
	if (offset < FIRST_BYTES) return recordAt(slot) + FLASH_SECTOR_BYTES + offset;
	return RESTS_AT + (slot - 1) * REST_BYTES + offset - FIRST_BYTES;
}

/* Returns how many bytes of a range of an image lie together in the flash. */
static uint32_t together(uint32_t offset, uint32_t length)
{
	return offset < FIRST_BYTES && length > FIRST_BYTES - offset ? FIRST_BYTES - offset : length;
}

Parts slotsImage(uint32_t slot)
{
	const uint8_t* first = chipAt(placeOf(slot, 0));
	return (Parts){ (const Image*)first, FIRST_BYTES - sizeof(Image), chipAt(placeOf(slot, FIRST_BYTES)) };
}

uint32_t slotsChecksum(const uint8_t* first, uint32_t firstBytes, const uint8_t* rest, uint32_t restBytes)
{
	return ~crcUpdate(crcUpdate(UINT32_MAX, first, firstBytes), rest, restBytes);
}

static bool isWhole(uint32_t slot, uint32_t checksum)
{
	const Parts parts = slotsImage(slot);
	const Image* image = parts.image;
	uint32_t codeBytes = image->codeBytes, preloadBytes = image->preloadBytes;
	if (image->magic != IMAGE_MAGIC || preloadBytes > PRELOAD_BYTES_MAX) return false;
	if (codeBytes > IMAGE_BYTES_MAX - sizeof(Image) - preloadBytes) return false;
	uint32_t bytes = codeBytes + preloadBytes, firstBytes = together(sizeof(Image), bytes);
	return slotsChecksum(image->content, firstBytes, parts.rest, bytes - firstBytes) == checksum;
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
	uint32_t at = placeOf(otherSlot(), offset), first = together(offset, length);
	if (first < length) return slotsWrite(offset, source, first) && slotsWrite(offset + first, source + first, length - first);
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

bool slotsRevert(void)
{
	const uint32_t slot = loaderRunningSlot(), other = otherSlot();
	if (slot == FACTORY) return false;
	/* The first update has come from the factory image, which is always there. */
	if (sequenceOf(slot) > 1 && !(recordOf(other)[CONFIRMED] == YES && isWhole(other, recordOf(other)[CHECKSUM]))) return false;
	chipErase(recordAt(slot));
	return true;
}

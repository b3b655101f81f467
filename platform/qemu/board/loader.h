/* What the boot loader (loader.c), the slots (slots.c) and the flash (flash.c) need of each other. */
#ifndef BALSA_LOADER_H
#define BALSA_LOADER_H

#include "../../native/slots.h"

/* The slots are 1 and 2. The factory image is the ELF file, which the emulator loads at each reset. */
enum { FACTORY = 0 };

/* An image as host/admin/update/image.ts makes it. The CRC-32C of its content names it. */
typedef struct {
	uint32_t magic, codeBytes, preloadBytes;
	/* The code, and then the read-only heap (link.ld). */
	uint8_t content[];
} Image;
#define IMAGE_MAGIC 0x61736c62u

/* An image in the flash. Behind `firstBytes` of its content, it goes on at `rest`. */
typedef struct {
	const Image* image;
	uint32_t firstBytes;
	const uint8_t* rest;
} Parts;

/* Starts the image of a slot, if one is due. Returns if the running image is the right one. */
void loaderBoot(void);
uint32_t loaderRunningSlot(void);
/* When the main loop restarts the board; 0 for never. */
extern uint64_t restartMicroseconds;

/* For the factory image: returns the slot to boot, or FACTORY. It notes in flash that a trial begins. */
uint32_t slotsChoose(void);
Parts slotsImage(uint32_t slot);
uint32_t slotsChecksum(const uint8_t* first, uint32_t firstBytes, const uint8_t* rest, uint32_t restBytes);

/* The whole flash chip, also outside Balsa's partition. A program returns NULL, or why it did nothing. */
const void* chipAt(uint32_t at);
const char* chipProgram(uint32_t at, const uint8_t* source, uint32_t length);
void chipErase(uint32_t at);

#endif

/* The board's slots over a flash that loses its power at any byte. slots.test.ts says what each line must be. */
#include <assert.h>
#include <setjmp.h>
#include <stdio.h>
#include <stdlib.h>

#include "../../../platform/qemu/board/slots.c"

enum { CODE_BYTES = 4200, IMAGE_BYTES = sizeof(Image) + CODE_BYTES, CHUNK_BYTES = 1053 };
enum { USED_BYTES = 3 * FLASH_SECTOR_BYTES };

static _Alignas(4) uint8_t chip[2][USED_BYTES];
/* For a long image, the whole flash. The cuts copy only the few sectors above. */
static uint8_t* wholeChip;
static uint32_t running, factoryImage = 7;
/* Bytes that change until the power fails; negative for never. */
static long bytesLeft = -1;
static jmp_buf powerCut;

void boardPrint(const char* text) { (void)text; }
uint32_t flashBytes(void) { return 1 << 20; }
uint32_t loaderRunningSlot(void) { return running; }
uint32_t slotsRunningImage(void) { return factoryImage; }
const void* chipAt(uint32_t at)
{
	if (wholeChip) return wholeChip + at;
	return at >= RESTS_AT ? NULL : &chip[(at - SLOTS_AT) / SLOT_BYTES][(at - SLOTS_AT) % SLOT_BYTES];
}

/* In the last byte before a cut, only some bits change. */
static void change(uint8_t* cell, uint8_t value)
{
	*cell ^= (*cell ^ value) & (bytesLeft == 0 ? rand() : 0xff);
	if (bytesLeft >= 0 && bytesLeft-- == 0) longjmp(powerCut, 1);
}

const char* chipProgram(uint32_t at, const uint8_t* source, uint32_t length)
{
	uint8_t* cells = (uint8_t*)chipAt(at);
	for (uint32_t i = 0; i < length; i++) {
		assert(cells[i] == 0xff);
		change(cells + i, source[i]);
	}
	return NULL;
}

void chipErase(uint32_t at)
{
	uint8_t* cells = (uint8_t*)chipAt(at);
	for (uint32_t i = 0; i < FLASH_SECTOR_BYTES; i++) change(cells + i, 0xff);
}

/* Returns the edition that runs, 0 for the factory's. All bytes of an edition's code are its number. */
static int boot(void)
{
	running = slotsChoose();
	if (running == FACTORY) return 0;
	const uint8_t* code = slotsImage(running).image->content;
	assert(memcmp(code, code + 1, CODE_BYTES - 1) == 0);
	return code[0];
}

static bool install(int edition, bool isDamaged)
{
	uint8_t bytes[IMAGE_BYTES];
	memset(bytes, edition, sizeof bytes);
	memcpy(bytes, &(Image){ IMAGE_MAGIC, CODE_BYTES, 0 }, sizeof(Image));
	uint32_t image = slotsChecksum(bytes + sizeof(Image), CODE_BYTES, NULL, 0);
	bytes[IMAGE_BYTES - 1] ^= isDamaged;
	slotsBegin();
	for (uint32_t at = 0; at < IMAGE_BYTES; at += CHUNK_BYTES) slotsWrite(at, bytes + at, CHUNK_BYTES);
	return slotsInstall(image);
}

/* Installs and boots the longest image. Returns true if its slot has every byte, and the other slot is still whole. */
static bool updateLongest(int edition)
{
	static uint8_t bytes[IMAGE_BYTES_MAX];
	const uint32_t old = running, contentBytes = sizeof bytes - sizeof(Image);
	if (!wholeChip) wholeChip = calloc(16, 1 << 20);
	for (size_t at = 0; at < sizeof bytes; at++) bytes[at] = (uint8_t)(at % 251 + (size_t)edition);
	memcpy(bytes, &(Image){ IMAGE_MAGIC, contentBytes, 0 }, sizeof(Image));
	slotsBegin();
	for (uint32_t at = 0; at < sizeof bytes; at += 1000)
		slotsWrite(at, bytes + at, sizeof bytes - at < 1000 ? sizeof bytes - at : 1000);
	assert(slotsInstall(slotsChecksum(bytes + sizeof(Image), contentBytes, NULL, 0)));
	running = slotsChoose();
	assert(running != old && slotsConfirm());
	const Parts parts = slotsImage(running);
	return !memcmp(parts.image, bytes, FIRST_BYTES) && !memcmp(parts.rest, bytes + FIRST_BYTES, REST_BYTES) &&
		(old == FACTORY || objectionTo(old) == NULL);
}

/* Cuts the update at each byte in turn, until it gets through. Returns the number of cuts. */
static long updateWithCuts(int edition)
{
	static uint8_t before[sizeof chip];
	static long cuts;
	static bool isConfirming;
	const uint32_t old = running;
	memcpy(before, chip, sizeof chip);
	cuts = 0;
	if (setjmp(powerCut)) {
		int first = boot();
		assert(first == edition - 1 || first == edition);
		assert(boot() == (isConfirming ? first : edition - 1) && !slotsIsOnTrial());
		cuts++;
	}
	memcpy(chip, before, sizeof chip);
	running = old;
	isConfirming = false;
	bytesLeft = cuts;
	assert(install(edition, false) && boot() == edition && slotsIsOnTrial());
	isConfirming = true;
	slotsConfirm();
	bytesLeft = -1;
	return cuts;
}

int main(void)
{
	char word[16];
	int number;
	while (scanf("%15s %d", word, &number) == 2) {
		if (!strcmp(word, "boot")) factoryImage = (uint32_t)number, printf("%d\n", boot());
		else if (!strcmp(word, "cuts")) printf("%ld\n", updateWithCuts(number));
		else if (!strcmp(word, "update")) assert(install(number, false) && boot() == number && slotsConfirm());
		else if (!strcmp(word, "revert")) puts(slotsRevert() ? "reverted" : "refused");
		else if (!strcmp(word, "longest")) puts(updateLongest(number) ? "whole" : "wrong");
		else if (!strcmp(word, "rot")) chip[running - 1][FLASH_SECTOR_BYTES + number] ^= 0x80;
		else puts(install(number, !strcmp(word, "damaged")) ? "installed" : "refused");
	}
}

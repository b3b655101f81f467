/*
 * What update.c needs of a board's two slots for images: platform/qemu/board/slots.c and platform/moddable/slots.c. A
 * function that changes the flash returns false if it fails.
 */
#ifndef BALSA_SLOTS_H
#define BALSA_SLOTS_H

#include <stdbool.h>
#include <stdint.h>

/* An image must be confirmed so soon after its boot. */
#define TRIAL_MILLISECONDS 60000u

/* Bytes of the longest image; 0 if there is no second slot. */
uint32_t slotsBytes(void);
/* The number that names the running image. host/admin/update/image.ts finds the same one in its file. */
uint32_t slotsRunningImage(void);
bool slotsIsOnTrial(void);
bool slotsBegin(void);
/* Offsets ascend from 0 without a gap. */
bool slotsWrite(uint32_t offset, const uint8_t *source, uint32_t length);
/* Checks that the other slot has this image, whole, and lets the next boot try it. */
bool slotsInstall(uint32_t image);
bool slotsConfirm(void);
/* Checks that the image which has installed the running one is still whole, and lets all later boots use it. */
bool slotsRevert(void);
/* Restarts the board after this time, in place of an earlier order; 0 for never. */
void slotsRestartIn(uint32_t milliseconds);

static inline void slotsLimitTrial(void)
{
	if (slotsIsOnTrial())
		slotsRestartIn(TRIAL_MILLISECONDS);
}

#endif

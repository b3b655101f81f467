/*
 * The boot loader. Each reset starts the factory image, which copies a slot's image over itself and starts that. An
 * ESP32 maps the slot to the address of its code instead; this processor cannot.
 */
#include "registers.h"

#include "board.h"
#include "loader.h"

/* The board's two lights show the slot that runs. A reset clears them, so they also tell an image that it was loaded. */
#define LIGHTS REGISTER(FPGAIO)

extern uint8_t codeStart[], codeEnd[], preloadStart[];
extern const uint32_t preloadBytes;

uint64_t restartMicroseconds;

/* Runs in RAM and calls nothing, because it overwrites the code. The first two words of code are stack and entry. */
static __attribute__((section(".ramcode"), long_call, noinline, noreturn)) void start(const Parts* parts)
{
	const Image* image = parts->image;
	const uint32_t *vectors = (const uint32_t*)image->content, *from = vectors;
	for (uint32_t at = 0; at < image->codeBytes + image->preloadBytes; at += 4) {
		if (at == parts->firstBytes) from = (const uint32_t*)parts->rest;
		REGISTER(at < image->codeBytes ? codeStart + at : preloadStart + (at - image->codeBytes)) = *from++;
	}
	__asm volatile("dsb; isb; msr msp, %0; bx %1" ::"r"(vectors[0]), "r"(vectors[1]) : "memory");
	__builtin_unreachable();
}

void loaderBoot(void)
{
	if (LIGHTS != FACTORY) return slotsLimitTrial();
	uint32_t slot = slotsChoose();
	if (slot == FACTORY) return;
	LIGHTS = slot;
	const Parts parts = slotsImage(slot);
	start(&parts);
}

uint32_t loaderRunningSlot(void) { return LIGHTS; }

uint32_t slotsRunningImage(void)
{
	static uint32_t image;
	if (image == 0) image = slotsChecksum(codeStart, (uint32_t)(codeEnd - codeStart), preloadStart, preloadBytes);
	return image;
}

void slotsRestartIn(uint32_t milliseconds)
{
	restartMicroseconds = milliseconds == 0 ? 0 : boardMicroseconds() + (uint64_t)milliseconds * 1000;
}

/* A translated function, and the description of its frame. host/build/translator/frame.ts draws the frame. */
#ifndef BALSA_SAFE_POINT_H
#define BALSA_SAFE_POINT_H

#include "xsAll.h"

typedef enum {
	/* The interpreter must go on with the function, from the machine's state. */
	TRANSLATED_EXITED,
	/* The result is in the slot of `this`. */
	TRANSLATED_RETURNED,
} TranslatedOutcome;

/* The frame has `this`, the function, and exactly one argument for each parameter. */
typedef TranslatedOutcome TranslatedFunction(txSlot* frame);

/* What a frame holds at an instruction where translated code exits or calls. */
typedef struct {
	/* A letter for each local and operand: MARKS in host/build/translator/frame.ts. */
	const char* layout;
	uint32_t offset;
	uint8_t parameters;
	/* Number of locals in scope, and of letters in the layout. */
	uint8_t scope, slots;
	/* Of a call. Its operands are not in the layout, because they belong to the callee's frame. */
	uint8_t argumentCount;
} SafePoint;

extern const SafePoint safePoints[];

#endif

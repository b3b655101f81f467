/* A range of bytes that belongs to the caller. */
#ifndef BALSA_RANGE_H
#define BALSA_RANGE_H

#include <stdint.h>

struct Bytes {
	uint8_t *data;
	uint32_t size;
};

#endif

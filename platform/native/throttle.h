/*
 * The native twin of platform/node/drivers/throttle.ts, which has the documentation: a token bucket for each source address.
 *
 * `throttleAdmits` runs in an interrupt or on the IP stack's thread, and writes only `passedMs`. All else runs on the
 * script's thread. Each word is read and written as a whole.
 * A reader that sees half of a change misjudges one datagram.
 */
#ifndef BALSA_THROTTLE_H
#define BALSA_THROTTLE_H

#include <stdint.h>

#define THROTTLE_ROWS 16u
#define THROTTLE_TOKEN_MS 20u
#define THROTTLE_PROOF_MS 2000u
#define THROTTLE_EMPTY_MS (128u * THROTTLE_TOKEN_MS)
#define THROTTLE_OVERDRAWN_MS (THROTTLE_EMPTY_MS + 10u * THROTTLE_TOKEN_MS)
#define THROTTLE_GOLDEN 0x9e3779b1u
#define THROTTLE_READ(word) __atomic_load_n(&(word), __ATOMIC_RELAXED)
#define THROTTLE_WRITE(word, value) __atomic_store_n(&(word), value, __ATOMIC_RELAXED)

struct Throttle {
	uint32_t addresses[THROTTLE_ROWS];
	uint32_t fullMs[THROTTLE_ROWS];
	uint32_t passedMs[THROTTLE_ROWS];
	uint32_t proven[2 * THROTTLE_ROWS];
	uint32_t provenMs[2 * THROTTLE_ROWS];
	uint32_t nextClient;
	struct {
		uint32_t isOpen, address, name, sender;
	} last;
};

static inline uint32_t throttleBucket(uint32_t address)
{
	return address * THROTTLE_GOLDEN >> 28;
}

static inline uint32_t throttleName(uint32_t address, uint16_t port)
{
	return address * THROTTLE_GOLDEN + port;
}

/* The clock may wrap. A time that has passed looks like one far ahead. */
static inline uint32_t throttleDebtMs(const struct Throttle *throttle, uint32_t address, uint32_t nowMs)
{
	uint32_t bucket = throttleBucket(address);
	uint32_t debtMs = THROTTLE_READ(throttle->fullMs[bucket]) - nowMs;

	return THROTTLE_READ(throttle->addresses[bucket]) == address && debtMs <= THROTTLE_OVERDRAWN_MS ? debtMs : 0;
}

static inline int throttleIsProven(const struct Throttle *throttle, uint32_t name, uint32_t nowMs)
{
	for (uint32_t row = 0; row < 2 * THROTTLE_ROWS; row++)
		if (THROTTLE_READ(throttle->proven[row]) == name && nowMs - THROTTLE_READ(throttle->provenMs[row]) < THROTTLE_PROOF_MS)
			return 1;
	return 0;
}

static inline int throttleAdmits(struct Throttle *throttle, uint32_t address, uint16_t port, uint32_t nowMs)
{
	uint32_t *passedMs = &throttle->passedMs[throttleBucket(address)];

	if (throttleDebtMs(throttle, address, nowMs) < THROTTLE_EMPTY_MS
			|| throttleIsProven(throttle, throttleName(address, port), nowMs))
		return 1;
	if (nowMs - *passedMs < THROTTLE_TOKEN_MS)
		return 0;
	*passedMs = nowMs;
	return 1;
}

static inline void throttleDeliver(struct Throttle *throttle, uint32_t address, uint16_t port, uint8_t sender)
{
	throttle->last.isOpen = 1;
	throttle->last.address = address;
	throttle->last.name = throttleName(address, port);
	throttle->last.sender = sender;
}

static inline void throttleCharge(struct Throttle *throttle, uint32_t nowMs)
{
	uint32_t address = throttle->last.address, bucket = throttleBucket(address);
	uint32_t debtMs = throttleDebtMs(throttle, address, nowMs) + THROTTLE_TOKEN_MS;

	if (throttle->last.isOpen && !throttleIsProven(throttle, throttle->last.name, nowMs)) {
		THROTTLE_WRITE(throttle->fullMs[bucket], nowMs + (debtMs < THROTTLE_EMPTY_MS ? debtMs : THROTTLE_OVERDRAWN_MS));
		THROTTLE_WRITE(throttle->addresses[bucket], address);
	}
	throttle->last.isOpen = 0;
}

static inline void throttleSettle(struct Throttle *throttle, uint32_t nowMs)
{
	uint32_t name = throttle->last.name, row = throttle->last.sender % THROTTLE_ROWS;

	if (!throttle->last.isOpen)
		return;
	throttle->last.isOpen = 0;
	if (throttle->last.sender == 0) {
		row = THROTTLE_ROWS;
		while (row < 2 * THROTTLE_ROWS && throttle->proven[row] != name)
			row++;
		if (row == 2 * THROTTLE_ROWS)
			row = THROTTLE_ROWS + throttle->nextClient++ % THROTTLE_ROWS;
	}
	THROTTLE_WRITE(throttle->proven[row], name);
	THROTTLE_WRITE(throttle->provenMs[row], nowMs);
}

#endif

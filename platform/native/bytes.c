/*
 * The native twin of core/bytes.ts, for every board: an interpreter needs some 500 instructions for each byte that it
 * touches. The same code compiles for QEMU and ESP32. The functions are documented in
 * core/bytes.ts, and the same tests run on both. Here are those for bytes of any kind, and cbor.c has the others.
 */
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include "arguments.h"
#include "crc32c.h"
#include "utf8.h"

/* Of core/entry.ts. */
#define ENTRY_HEADER_BYTES 8
#define ENTRY_COMMAND 1

static uint8_t byteAt(xsMachine *the, int place)
{
	uint32_t value = sizeAt(the, place);

	if (value > 255)
		xsRangeError("not a byte");
	return (uint8_t)value;
}

void xs_bytes_copy(xsMachine *the)
{
	struct Bytes target, source;

	takes(the, 5);
	target = partAt(the, 0, 4, 1, 0);
	source = partAt(the, 2, 4, 0, 0);
	memmove(target.data, source.data, source.size);
}

void xs_bytes_exchange(xsMachine *the)
{
	struct Bytes target, source;
	uint32_t kept, place;

	takes(the, 6);
	target = bytesAt(the, 0, 1);
	kept = sizeAt(the, 1);
	place = sizeAt(the, 2);
	source = partAt(the, 3, 5, 0, 0);
	checkRange(the, kept, source.size, target.size);
	checkRange(the, place, source.size, target.size);
	memmove(target.data + kept, target.data + place, source.size);
	memmove(target.data + place, source.data, source.size);
}

void xs_bytes_fill(xsMachine *the)
{
	struct Bytes target;

	takes(the, 4);
	target = partAt(the, 0, 2, 1, 0);
	memset(target.data, byteAt(the, 3), target.size);
}

void xs_bytes_compare(xsMachine *the)
{
	struct Bytes a, b;
	int order;

	takes(the, 6);
	a = partAt(the, 0, 2, 0, 0);
	b = partAt(the, 3, 5, 0, 0);
	order = memcmp(a.data, b.data, a.size < b.size ? a.size : b.size);
	if (order == 0)
		order = (a.size > b.size) - (a.size < b.size);
	xsmcSetInteger(xsResult, (order > 0) - (order < 0));
}

/* Reads (bytes, offset, length). One copy of this code saves flash. */
static __attribute__((noinline)) struct Bytes textBytes(xsMachine *the)
{
	takes(the, 3);
	return partAt(the, 0, 2, 0, 0);
}

void xs_bytes_textFrom(xsMachine *the)
{
	uint32_t room, length = textBytes(the).size;

	/* Most strings are as long as their UTF-8, and need no second pass. */
	do {
		struct Bytes part;

		room = length;
		xsmcSetStringBuffer(xsResult, NULL, (xsIntegerValue)room);
		/* The allocation may have run the garbage collector, which moves buffers. */
		part = textBytes(the);
		length = stringFromUtf8((uint8_t *)xsmcToString(xsResult), room, part.data, part.data + part.size);
	} while (length != room);
}

void xs_bytes_asciiOf(xsMachine *the)
{
	struct Bytes part = textBytes(the);
	uint32_t at;

	for (at = 0; at < part.size; at++)
		if (part.data[at] == 0 || part.data[at] > 0x7f)
			return;
	xs_bytes_textFrom(the);
}

void xs_bytes_utf8Of(xsMachine *the)
{
	int32_t length;
	uint8_t *target;

	takes(the, 2);
	length = utf8FromString(NULL, 0, (const uint8_t *)xsmcToString(xsArg(0)), xsmcToBoolean(xsArg(1)));
	if (length < 0)
		xsURIError("half of a surrogate pair");
	target = xsmcSetArrayBuffer(xsResult, NULL, length);
	utf8FromString(target, (uint32_t)length, (const uint8_t *)xsmcToString(xsArg(0)), 1);
}

#define PIECES_AT_ONCE 64

struct Piece {
	uint32_t start, place;
};

/* Finds the next pieces from `from` on, in the order of their starts. Returns how many there are in `next`. */
static uint32_t nextPieces(struct Bytes starts, struct Bytes lengths, uint32_t width, uint32_t from, struct Piece *next)
{
	uint32_t count = lengths.size / 2, found = 0, place, k;

	for (place = 0; place < count; place++) {
		uint32_t start = integerAt(starts.data + place * width, width);

		if (start < from || (found == PIECES_AT_ONCE && start > next[found - 1].start)
				|| integerAt(lengths.data + 2 * place, 2) == 0)
			continue;
		k = found < PIECES_AT_ONCE ? found++ : found - 1;
		for (; k > 0 && next[k - 1].start > start; k--)
			next[k] = next[k - 1];
		next[k].start = start;
		next[k].place = place;
	}
	return found;
}

/* To sort all pieces at once would need memory. So it takes some of them in each pass. */
void xs_bytes_gather(xsMachine *the)
{
	struct Piece next[PIECES_AT_ONCE];
	struct Bytes bytes, starts, lengths;
	uint32_t width, found, k, end = 0, from = 0;

	takes(the, 3);
	bytes = bytesAt(the, 0, 1);
	starts = bytesAt(the, 1, 1);
	lengths = bytesAt(the, 2, 0);
	width = starts.size > lengths.size ? 4 : 2;
	checkRange(the, 0, lengths.size / 2 * width, starts.size);
	while ((found = nextPieces(starts, lengths, width, from, next)) > 0)
		for (k = 0; k < found; k++) {
			uint32_t length = integerAt(lengths.data + 2 * next[k].place, 2);

			checkRange(the, next[k].start, length, bytes.size);
			memmove(bytes.data + end, bytes.data + next[k].start, length);
			memcpy(starts.data + next[k].place * width, &end, width);
			end += length;
			from = next[k].start + length;
		}
	answer(the, end);
}

void xs_bytes_findEntries(xsMachine *the)
{
	uint32_t at, limit, term, longest, to, most, shift, count;
	struct Bytes bytes, starts;

	takes(the, 9);
	at = sizeAt(the, 1);
	limit = sizeAt(the, 2);
	term = (uint32_t)safeIntegerAt(the, 3);
	longest = sizeAt(the, 4);
	to = sizeAt(the, 6);
	most = sizeAt(the, 7);
	shift = (uint32_t)(naturalAt(the, 8) >= 0 ? naturalAt(the, 8) : (int32_t)numberAt(the, 8));
	bytes = bytesAt(the, 0, 0);
	starts = bytesAt(the, 5, 1);
	checkRange(the, at, limit - at, bytes.size);
	if (limit > UINT16_MAX)
		xsRangeError("outside the starts");
	checkRange(the, to, most, starts.size / 2);
	for (count = 0; count < most && at + ENTRY_HEADER_BYTES <= limit; count++) {
		const uint8_t *entry = bytes.data + at;
		uint32_t length = integerAt(entry + 2, 2), end = at + ENTRY_HEADER_BYTES + length, start = at + shift;

		if (entry[0] > ENTRY_COMMAND || wordAt(entry + 4) != term || length > longest || end > limit)
			break;
		memcpy(starts.data + 2 * (to + count), &start, 2);
		at = end;
	}
	answer(the, count == 0 ? 0 : count << 16 | at);
}

void xs_bytes_isFilled(xsMachine *the)
{
	struct Bytes part;
	uint32_t value;

	takes(the, 4);
	part = partAt(the, 0, 2, 0, 0);
	value = byteAt(the, 3);
	xsmcSetFalse(xsResult);
	for (; part.size >= 4; part.size -= 4, part.data += 4)
		if (wordAt(part.data) != value * 0x01010101u)
			return;
	for (; part.size > 0; part.size--)
		if (*part.data++ != value)
			return;
	xsmcSetTrue(xsResult);
}

static inline uint32_t seedOf(xsMachine *the)
{
	uint64_t seed = safeIntegerAt(the, 0);

	if (seed > UINT32_MAX)
		xsRangeError("no CRC as seed");
	return (uint32_t)seed;
}

/* Returns the CRC of (seed, bytes, offset, length). `part` becomes these bytes, and `room` more must follow them. */
static inline uint32_t crcOf(xsMachine *the, uint32_t room, struct Bytes *part)
{
	uint32_t seed;

	takes(the, 4);
	seed = seedOf(the);
	*part = partAt(the, 1, 3, room > 0, room);
	return ~crcUpdate(~seed, part->data, part->size);
}

void xs_bytes_crc32c(xsMachine *the)
{
	struct Bytes part;

	answer(the, crcOf(the, 0, &part));
}

void xs_bytes_appendCrc32c(xsMachine *the)
{
	struct Bytes part;
	uint32_t crc = crcOf(the, 4, &part);

	putWord(part.data + part.size, crc);
}

/* Reads (seed, frame, length, heads, offset, headBytes), and returns the seed. `room` more bytes must follow the frame. */
static inline __attribute__((always_inline)) uint32_t frameOf(xsMachine *the, uint32_t room, struct Bytes *frame,
	struct Bytes *head)
{
	uint32_t seed, length;

	takes(the, 6);
	seed = seedOf(the);
	length = sizeAt(the, 2);
	*head = partAt(the, 3, 5, 0, 0);
	*frame = bytesAt(the, 1, room > 0);
	checkRange(the, 0, head->size, frame->size);
	checkRange(the, room, length, frame->size);
	frame->size = length;
	return seed;
}

void xs_bytes_wrapFrame(xsMachine *the)
{
	struct Bytes frame, head;
	uint32_t crc = frameOf(the, 4, &frame, &head);

	memmove(frame.data, head.data, head.size);
	putWord(frame.data + frame.size, ~crcUpdate(~crc, frame.data, frame.size));
}

void xs_bytes_isFrame(xsMachine *the)
{
	enum { CRC32C_RESIDUE = 0x48674bc7 };
	struct Bytes frame, head;
	uint32_t seed = frameOf(the, 0, &frame, &head);

	xsmcSetBoolean(xsResult,
		!memcmp(frame.data, head.data, head.size) && ~crcUpdate(~seed, frame.data, frame.size) == CRC32C_RESIDUE);
}

void xs_bytes_hash(xsMachine *the)
{
	const uint8_t *at, *end;
	struct Bytes part;
	uint64_t seed;
	uint32_t hash;

	takes(the, 4);
	seed = safeIntegerAt(the, 0);
	part = partAt(the, 1, 3, 0, 0);
	hash = (0x811c9dc5u ^ (uint32_t)seed) * 0x01000193u;
	hash = (hash ^ (uint32_t)(seed >> 32)) * 0x01000193u;
	for (at = part.data, end = at + part.size; at < end; at++)
		hash = (hash ^ *at) * 0x01000193u;
	hash = (hash ^ (hash >> 16)) * 0x85ebca6bu;
	hash = (hash ^ (hash >> 13)) * 0xc2b2ae35u;
	answer(the, hash ^ (hash >> 16));
}

void xs_bytes_probe(xsMachine *the)
{
	uint32_t offset, bits, mixed, left;
	struct Bytes bytes;
	int sets;

	takes(the, 6);
	offset = sizeAt(the, 1);
	bits = sizeAt(the, 2);
	mixed = sizeAt(the, 3);
	left = sizeAt(the, 4);
	sets = xsmcToBoolean(xsArg(5));
	bytes = bytesAt(the, 0, sets);
	if (bits < 1 || bits > 0x8000)
		xsRangeError("no such filter");
	checkRange(the, offset, (bits + 7) >> 3, bytes.size);
	for (; left > 0; left--) {
		uint32_t bit;

		mixed ^= mixed << 13;
		mixed ^= mixed >> 17;
		mixed ^= mixed << 5;
		bit = ((mixed & 0xffff) * bits) >> 16;
		if (sets)
			bytes.data[offset + (bit >> 3)] |= (uint8_t)(1u << (bit & 7));
		else if (!(bytes.data[offset + (bit >> 3)] >> (bit & 7) & 1))
			break;
	}
	xsmcSetBoolean(xsResult, left == 0);
}

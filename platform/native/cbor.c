/* The part of bytes.js that knows CBOR: it reads and writes integers, arrays and records, and searches pairs. */
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include "arguments.h"
#include "cbor.h"

#define NO_ROOM (-1)
#define UNKNOWN_KIND (-3)
#define SHAPE_BYTES 16

/* Reads element `index` of a row of little-endian integers of `size` bytes. */
static uint32_t elementAt(xsMachine *the, struct Bytes row, uint32_t index, uint32_t size)
{
	if (index >= row.size / size)
		xsRangeError("outside the bytes");
	return integerAt(row.data + index * size, size);
}

void xs_bytes_search(xsMachine *the)
{
	struct Bytes order, starts, pairs, key;
	uint32_t low = 0, high, width;

	takes(the, 7);
	order = bytesAt(the, 0, 0);
	high = sizeAt(the, 1);
	starts = bytesAt(the, 2, 0);
	pairs = bytesAt(the, 3, 0);
	key = partAt(the, 4, 6, 0, 0);
	checkRange(the, 0, 2 * high, order.size);
	width = starts.size > order.size ? 4 : 2;
	while (low < high) {
		uint32_t middle = (low + high) / 2;
		uint32_t at = elementAt(the, starts, elementAt(the, order, middle, 2), width);
		uint32_t length = elementAt(the, pairs, at++, 1) - MAJOR_BYTES;
		int found;

		if (length >= 24)
			length = elementAt(the, pairs, at++, 1);
		checkRange(the, at, length, pairs.size);
		found = memcmp(pairs.data + at, key.data, length < key.size ? length : key.size);
		if (found == 0 && length == key.size) {
			xsmcSetInteger(xsResult, (xsIntegerValue)middle);
			return;
		}
		if (found < 0 || (found == 0 && length < key.size))
			low = middle + 1;
		else
			high = middle;
	}
	xsmcSetInteger(xsResult, -1 - (xsIntegerValue)low);
}

/* The common arguments of the functions below, for runs of integers and for arrays. */
struct Run {
	struct Bytes bytes;
	uint32_t offset, limit;
	uint8_t *row; /* the first value */
	uint32_t count, strings;
};

/* Takes (bytes, offset, limit, values, first, count[, strings]) of a call with `arguments`. */
static struct Run runOf(xsMachine *the, int arguments, int writes)
{
	struct Bytes values;
	struct Run run;
	uint32_t first;

	takes(the, arguments);
	run.offset = sizeAt(the, 1);
	run.limit = sizeAt(the, 2);
	first = sizeAt(the, 4);
	run.count = sizeAt(the, 5);
	run.strings = arguments == 6 ? 0 : sizeAt(the, 6);
	run.bytes = bytesAt(the, 0, writes);
	values = bytesAt(the, 3, !writes);
	checkRange(the, run.offset, run.limit - run.offset, run.bytes.size);
	if (arguments > 6 && run.count + run.strings >= 24)
		xsRangeError("no array of this shape");
	/* When reading, offset and length of each string go behind the integers. */
	checkRange(the, first, run.count + (writes ? 0 : 2 * run.strings), values.size / 8);
	run.row = values.data + first * 8;
	return run;
}

/* Writes the run's integers at `at`. If `at` is NULL, it only checks them. */
static uint8_t *putIntegers(xsMachine *the, const struct Run *run, uint8_t *at)
{
	uint32_t k;

	for (k = 0; k < run->count; k++) {
		uint64_t integer = integerOf(the, wordAt(run->row + 8 * k), wordAt(run->row + 8 * k + 4));

		if (at != NULL)
			at = putHead(at, run->bytes.data + run->limit, 0, integer);
	}
	return at;
}

void xs_bytes_writeIntegers(xsMachine *the)
{
	struct Run run = runOf(the, 6, 1);
	const uint8_t *at = putIntegers(the, &run, run.bytes.data + run.offset);

	xsmcSetInteger(xsResult, at == NULL ? NO_ROOM : (xsIntegerValue)(at - run.bytes.data));
}

void xs_bytes_readIntegers(xsMachine *the)
{
	struct Run run = runOf(the, 6, 0);
	const uint8_t *at = run.bytes.data + run.offset;
	uint64_t value;

	for (; run.count > 0; run.count--) {
		at = getHead(at, run.bytes.data + run.limit, 0, &value);
		if (at == NULL || value >> 53) {
			xsmcSetInteger(xsResult, NOT_CANONICAL);
			return;
		}
		run.row = putValue(run.row, value);
	}
	answer(the, (uint32_t)(at - run.bytes.data));
}

void xs_bytes_writeArray(xsMachine *the)
{
	struct Run run = runOf(the, 8, 1);
	uint64_t length = safeIntegerAt(the, 7);
	const uint8_t *end = run.bytes.data + run.limit;
	uint8_t *at;

	if (length > UINT32_MAX)
		xsRangeError("no array of this shape");
	at = putHead(run.bytes.data + run.offset, end, MAJOR_ARRAY, run.count + run.strings);
	at = putIntegers(the, &run, at);
	if (at != NULL && run.strings > 0) {
		at = putHead(at, end, MAJOR_BYTES, length);
		if (at != NULL && (uint64_t)(end - at) < length)
			at = NULL;
	}
	xsmcSetInteger(xsResult, at == NULL ? NO_ROOM : (xsIntegerValue)(at - run.bytes.data));
}

/* Returns the widths in bits of `count` integers, from `first` of the table on, after checking that each is valid. */
static const uint8_t *widthsOf(xsMachine *the, struct Bytes table, uint32_t first, uint32_t count)
{
	uint32_t k;

	checkRange(the, first, count, table.size);
	for (k = 0; k < count; k++)
		if (table.data[first + k] < 1 || table.data[first + k] > 48)
			xsRangeError("no width of an integer");
	return table.data + first;
}

void xs_bytes_readArray(xsMachine *the)
{
	struct Run run = runOf(the, 9, 0);
	const uint8_t *widths = widthsOf(the, bytesAt(the, 7, 0), sizeAt(the, 8), run.count);
	struct Shape shape = { run.count, run.strings, widths };

	xsmcSetInteger(xsResult, getArray(run.bytes.data, run.offset, run.limit, &shape, run.row, run.row + 8 * run.count));
}

void xs_bytes_findArray(xsMachine *the)
{
	uint32_t offset, limit, column;
	const uint8_t *at, *after;
	struct Bytes source;
	uint64_t value;

	takes(the, 5);
	offset = sizeAt(the, 1);
	limit = sizeAt(the, 2);
	column = sizeAt(the, 3);
	value = safeIntegerAt(the, 4);
	source = bytesAt(the, 0, 0);
	if (offset > limit || limit > source.size)
		xsRangeError("outside the bytes");
	at = source.data + offset;
	while ((after = passArray(at, source.data + limit, column, value)) != NULL)
		at = after;
	xsmcSetInteger(xsResult, (xsIntegerValue)(at - source.data));
}

void xs_bytes_readRecord(xsMachine *the)
{
	uint32_t offset, limit, places;
	struct Bytes source, values, shapes;
	struct Shape shape;
	const uint8_t *at;
	uint32_t kind;
	int32_t end;

	takes(the, 6);
	offset = sizeAt(the, 1);
	limit = sizeAt(the, 2);
	places = sizeAt(the, 4);
	source = bytesAt(the, 0, 0);
	values = bytesAt(the, 3, 1);
	shapes = bytesAt(the, 5, 0);
	if (offset > limit || limit > source.size || places > values.size / 8)
		xsRangeError("outside the bytes");
	at = source.data + offset;
	xsmcSetInteger(xsResult, NOT_CANONICAL);
	if (limit - offset < 2 || at[0] >> 5 != MAJOR_ARRAY >> 5)
		return;
	kind = at[1];
	xsmcSetInteger(xsResult, UNKNOWN_KIND);
	if (kind >= 24 || (kind + 1) * SHAPE_BYTES > shapes.size || shapes.data[kind * SHAPE_BYTES] == 0)
		return;
	shape.count = shapes.data[kind * SHAPE_BYTES];
	shape.strings = shapes.data[kind * SHAPE_BYTES + 1];
	if (shape.count > SHAPE_BYTES - 2 || shape.count > places || shape.count + shape.strings > 23)
		xsRangeError("no array of this shape");
	checkRange(the, 8 * places, 16 * shape.strings, values.size);
	shape.widths = widthsOf(the, shapes, kind * SHAPE_BYTES + 2, shape.count);
	end = getArray(source.data, offset, limit, &shape, values.data, values.data + 8 * places);
	xsmcSetInteger(xsResult, end < 0 ? end : end == (int32_t)limit ? (int32_t)kind : NOT_CANONICAL);
}

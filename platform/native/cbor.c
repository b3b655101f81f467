/*
 * The part of bytes.js that knows CBOR: it reads and writes integers, arrays and records, and searches pairs.
 *
 * Doubles are read with memcpy, because they may not be aligned.
 */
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
	return wordAt(row.data + index * size, size);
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
	double offset, limit, first, count, strings;
	struct Bytes values;
	struct Run run;

	takes(the, arguments);
	offset = numberAt(the, 1);
	limit = numberAt(the, 2);
	first = numberAt(the, 4);
	count = numberAt(the, 5);
	strings = arguments == 6 ? 0 : numberAt(the, 6);
	run.bytes = bytesAt(the, 0, writes);
	values = bytesAt(the, 3, !writes);
	check(the, offset, limit - offset, run.bytes.size);
	if (!(strings >= 0 && (arguments == 6 || count + strings < 24)))
		xsRangeError("no array of this shape");
	check(the, 8 * count, 0, values.size);
	/* When reading, offset and length of each string go behind the integers. */
	check(the, 8 * first, 8 * count + (writes ? 0 : 16 * strings), values.size);
	run.offset = (uint32_t)offset;
	run.limit = (uint32_t)limit;
	run.row = values.data + (uint32_t)first * 8;
	run.count = (uint32_t)count;
	run.strings = (uint32_t)strings;
	return run;
}

/* Writes the run's integers at `at`. If `at` is NULL, it only checks them. */
static uint8_t *putIntegers(xsMachine *the, const struct Run *run, uint8_t *at)
{
	uint32_t k;

	for (k = 0; k < run->count; k++) {
		double value;
		uint64_t integer = 0;

		memcpy(&value, run->row + 8 * k, 8);
		/* The processor has an instruction that converts to 32 bits; 64 bits need a library call. */
		if (value >= 0 && value <= 4294967295.0 && (double)(uint32_t)value == value)
			integer = (uint32_t)value;
		else if (value >= 0 && value <= INTEGER_MAX && (double)(uint64_t)value == value)
			integer = (uint64_t)value;
		else
			xsRangeError("not an unsigned integer");
		if (at != NULL)
			at = putHead(at, run->bytes.data + run->limit, 0, integer);
	}
	return at;
}

void xs_bytes_writeIntegers(xsMachine *the)
{
	struct Run run = runOf(the, 6, 1);
	const uint8_t *at = putIntegers(the, &run, run.bytes.data + run.offset);

	answer(the, at == NULL ? NO_ROOM : (double)(at - run.bytes.data));
}

void xs_bytes_readIntegers(xsMachine *the)
{
	struct Run run = runOf(the, 6, 0);
	const uint8_t *at = run.bytes.data + run.offset;
	uint64_t value;

	for (; run.count > 0; run.count--) {
		at = getHead(at, run.bytes.data + run.limit, 0, &value);
		if (at == NULL || value > (uint64_t)INTEGER_MAX) {
			xsmcSetInteger(xsResult, NOT_CANONICAL);
			return;
		}
		run.row = putValue(run.row, value);
	}
	answer(the, (double)(at - run.bytes.data));
}

void xs_bytes_writeArray(xsMachine *the)
{
	struct Run run = runOf(the, 8, 1);
	double length = numberAt(the, 7);
	const uint8_t *end = run.bytes.data + run.limit;
	uint8_t *at;

	if (!(length >= 0 && length <= 4294967295.0))
		xsRangeError("no array of this shape");
	at = putHead(run.bytes.data + run.offset, end, MAJOR_ARRAY, run.count + run.strings);
	at = putIntegers(the, &run, at);
	if (at != NULL && run.strings > 0) {
		at = putHead(at, end, MAJOR_BYTES, (uint32_t)length);
		if (at != NULL && (double)(end - at) < length)
			at = NULL;
	}
	answer(the, at == NULL ? NO_ROOM : (double)(at - run.bytes.data));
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

	answer(the, getArray(run.bytes.data, run.offset, run.limit, &shape, run.row, run.row + 8 * run.count));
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

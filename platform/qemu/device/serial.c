/*
 * The serial line of a board: the second UART, which QEMU connects to a terminal. It has the buffers of
 * platform/moddable/console.c, and never waits for the terminal. Each whole line also goes to the log, on the first UART.
 */
#include "xsmc.h"

#include "../board/registers.h"

/* Both are powers of two, so the counters may wrap. */
enum { INPUT_BYTES = 1024, OUTPUT_BYTES = 2048 };
enum { SENDER_ON = 1, RECEIVER_ON = 2, RECEIVE_INTERRUPT_ON = 8, RECEIVE_INTERRUPT = 2 };

static uint8_t input[INPUT_BYTES], output[OUTPUT_BYTES];
static volatile uint32_t typed, handed;
static uint32_t written, sent;

/* While the buffer is full, the byte stays in the UART, and QEMU holds the rest back: its line has no baud rate. */
void serialInterrupt(void)
{
	REGISTER(UART1 + UART_INTERRUPTS) = RECEIVE_INTERRUPT;
	while (typed - handed < INPUT_BYTES && REGISTER(UART1 + UART_STATE) & UART_HAS_BYTE)
		input[typed++ % INPUT_BYTES] = (uint8_t)REGISTER(UART1 + UART_DATA);
}

/* The UART stays busy while a terminal is open and does not read. */
static void drain(void)
{
	while (sent != written && !(REGISTER(UART1 + UART_STATE) & UART_SENDS))
		REGISTER(UART1 + UART_DATA) = output[sent++ % OUTPUT_BYTES];
}

static int hasRoom(size_t bytes) { return bytes <= OUTPUT_BYTES - (written - sent); }

static void putOutput(unsigned byte) { output[written++ % OUTPUT_BYTES] = (uint8_t)byte; }

static void putLog(unsigned byte)
{
	if (byte != '\r') consolePut(byte);
}

void serial_open(xsMachine* the)
{
	REGISTER(UART1 + UART_DIVISOR) = 16; /* the smallest valid value */
	REGISTER(UART1 + UART_CONTROL) = SENDER_ON | RECEIVER_ON | RECEIVE_INTERRUPT_ON;
	REGISTER(NVIC_ENABLE) = 1u << UART1_RECEIVE_INTERRUPT;
	xsmcSetTrue(xsResult);
}

void serial_read(xsMachine* the)
{
	void* target;
	xsUnsignedValue size, count = 0;
	xsmcGetBufferWritable(xsArg(0), &target, &size);
	uint32_t mask = interruptsMask();
	int wasFull = typed - handed == INPUT_BYTES;
	while (count < size && handed != typed) ((uint8_t*)target)[count++] = input[handed++ % INPUT_BYTES];
	if (wasFull) serialInterrupt();
	interruptsRestore(mask);
	drain();
	xsmcSetInteger(xsResult, (xsIntegerValue)count);
}

void serial_write(xsMachine* the)
{
	const char* text = xsmcToString(xsArg(0));
	size_t bytes = strlen(text);
	/* The echo of what a person types comes in single characters, and its end of line alone. */
	if (bytes > 2 && text[bytes - 1] == '\n') consoleEncode(text, putLog);
	int fits = hasRoom(bytes);
	if (fits) consoleEncode(text, putOutput);
	drain();
	xsmcSetBoolean(xsResult, fits);
}

void serial_writeBytes(xsMachine* the)
{
	void* source;
	xsUnsignedValue size;
	xsmcGetBufferReadable(xsArg(0), &source, &size);
	if (!hasRoom(size)) return;
	for (xsUnsignedValue at = 0; at < size; at++) putOutput(((uint8_t*)source)[at]);
	drain();
}

/* A terminal that reads has all output at once, so to wait would not help. */
void serial_flush(xsMachine* the)
{
	(void)the;
	drain();
}

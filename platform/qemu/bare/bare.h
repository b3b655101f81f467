/*
 * A bare machine has only a processor, memory and a console: the host program, and the processors of ../riscv and ../xtensa.
 * It runs tests and benchmarks.
 */
#ifndef BALSA_BARE_H
#define BALSA_BARE_H

#include "../board/board.h"

/* A bare machine cannot restart, so a restart ends it with this code. */
enum { EXIT_RESTARTED = 70 };

/* drivers.c: makes this memory the flash. */
void flashUse(uint8_t* memory, uint32_t bytes);

/* main.c: a processor's start-up calls it with the stack at `stackTop`. */
__attribute__((noreturn)) void bareMain(void);

/* Each processor has these two, and boardPrint, boardExit and boardMicroseconds. */
/* Writes a file of the host, in the emulator's folder. Returns 0 if that fails. */
int bareWriteFile(const char* name, const void* bytes, uint32_t length);
/* Makes code, constants and the read-only heap read-only, if the processor can. */
void bareProtectCode(void);

#endif

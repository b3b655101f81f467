/* The Xtensa lx106 on QEMU's machine "sim". Unlike the other emulated processors, it traps on an unaligned access. */
#include "../bare/bare.h"

#include <stdio.h>
#include <string.h>

#define READ_SPECIAL(NAME) ({ unsigned value; __asm volatile("rsr." #NAME " %0" : "=r"(value)); value; })

__attribute__((used)) static void trap(void)
{
	char line[64];
	snprintf(line, sizeof line, "fault: cause %u pc %08x address %08x\n", READ_SPECIAL(exccause), READ_SPECIAL(epc1), READ_SPECIAL(excvaddr));
	boardPrint(line);
	boardRestart();
}

/*
 * The table of exception vectors begins at `_start`, and has the vector of kernel mode at the offset 0x30. The assembler
 * loads an address from a literal, which must stand before the instruction.
 */
__asm(".pushsection .start, \"ax\"\n.global _start\n"
	"_start: j 1f\n .balign 4\n .literal_position\n"
	".org 0x30\n call0 trap\n"
	"1: movi a0, _start\n wsr.vecbase a0\n movi a0, 0\n wsr.ps a0\n rsync\n movi sp, stackTop\n call0 bareMain\n"
	".popsection");

enum { EXIT = 1, WRITE = 4, OPEN = 5 };

/* A system call of the host, which the emulator makes for us. */
static int simcall(int operation, uintptr_t first, uintptr_t second, uintptr_t third)
{
	register int a2 __asm("a2") = operation;
	register uintptr_t a3 __asm("a3") = first, a4 __asm("a4") = second, a5 __asm("a5") = third;
	__asm volatile("simcall" : "+r"(a2), "+r"(a3) : "r"(a4), "r"(a5) : "memory");
	return a2;
}

void boardExit(int code)
{
	for (;;) simcall(EXIT, (uintptr_t)code, 0, 0);
}

void boardPrint(const char* text) { simcall(WRITE, 1, (uintptr_t)text, strlen(text)); }

int bareWriteFile(const char* name, const void* bytes, uint32_t length)
{
	/* QEMU passes the flags on, so they are those of Linux. */
	enum { WRITE_ONLY = 01, CREATE = 0100, TRUNCATE = 01000 };
	int file = simcall(OPEN, (uintptr_t)name, WRITE_ONLY | CREATE | TRUNCATE, 0644);
	return file >= 0 && simcall(WRITE, (uintptr_t)file, (uintptr_t)bytes, length) == (int)length;
}

/*
 * Under -icount, a thousand instructions take a microsecond, in which QEMU counts 40 cycles. The counter wraps after 107
 * seconds, so a program that measures time must ask more often.
 */
uint64_t boardMicroseconds(void)
{
	static uint64_t cycles;
	cycles += READ_SPECIAL(ccount) - (unsigned)cycles;
	return cycles / 40;
}

/* The lx106 protects memory only in regions of 512 MiB. */
void bareProtectCode(void) {}

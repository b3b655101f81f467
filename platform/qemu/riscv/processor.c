/* RV32IMC, the instruction set of the ESP32-C3 and C6, on QEMU's machine "virt". */
#include "../bare/bare.h"

#include <stdio.h>
#include <string.h>

#define FINISHER (*(volatile uint32_t*)0x100000)

/* Newer assemblers know the control registers only as an extension. */
#define WITH_CSR(TEXT) ".option push\n.option arch, +zicsr\n" TEXT "\n.option pop\n"
#define READ_CSR(NAME) ({ uint32_t value; __asm volatile(WITH_CSR("csrr %0, " #NAME) : "=r"(value)); value; })

extern char memoryStart[], preloadEnd[];

__attribute__((used, aligned(4))) static void trap(void)
{
	char line[64];
	snprintf(line, sizeof line, "fault: cause %lu pc %08lx address %08lx\n", READ_CSR(mcause), READ_CSR(mepc), READ_CSR(mtval));
	boardPrint(line);
	boardRestart();
}

__attribute__((naked, section(".start"))) void _start(void)
{
	__asm volatile("la sp, stackTop\n la tp, threadData\n la t0, trap\n" WITH_CSR("csrw mtvec, t0") "j bareMain");
}

void boardExit(int code)
{
	for (;;) FINISHER = code == 0 ? 0x5555 : (uint32_t)code << 16 | 0x3333;
}

/* Under -icount, a thousand instructions take a microsecond, as on the board. */
uint64_t boardMicroseconds(void)
{
	uint32_t high, low;
	do high = READ_CSR(minstreth), low = READ_CSR(minstret);
	while (high != READ_CSR(minstreth));
	return ((uint64_t)high << 32 | low) / 1000;
}

/* "RISC-V Semihosting", chapter 2: the three instructions must not be compressed, and must stand in one page. */
__attribute__((noinline)) static int semihost(int operation, const void* arguments)
{
	register int a0 __asm("a0") = operation;
	register const void* a1 __asm("a1") = arguments;
	__asm volatile(".balign 16\n.option push\n.option norvc\n slli x0, x0, 31\n ebreak\n srai x0, x0, 7\n.option pop"
		: "+r"(a0) : "r"(a1) : "memory");
	return a0;
}

/* The machine's serial port would drop bytes, unless the processor waited for it, and that would change its counts. */
void boardPrint(const char* text)
{
	enum { WRITE_STRING = 4 };
	semihost(WRITE_STRING, text);
}

int bareWriteFile(const char* name, const void* bytes, uint32_t length)
{
	enum { OPEN = 1, WRITE = 5, BINARY_WRITE = 5 };
	int file = semihost(OPEN, (uintptr_t[]) { (uintptr_t)name, BINARY_WRITE, strlen(name) });
	return file >= 0 && semihost(WRITE, (uintptr_t[]) { (uintptr_t)file, (uintptr_t)bytes, length }) == 0;
}

/* The privileged specification, "Physical Memory Protection": only a locked region binds machine mode. */
void bareProtectCode(void)
{
	enum { READ = 1, EXECUTE = 4, POWER_OF_TWO = 3 << 3, LOCKED = 1 << 7 };
	uintptr_t region = ((uintptr_t)memoryStart + (uintptr_t)(preloadEnd - memoryStart) / 2 - 1) >> 2;
	__asm volatile(WITH_CSR("csrw pmpaddr0, %0\n csrw pmpcfg0, %1") : : "r"(region), "r"(LOCKED | POWER_OF_TWO | EXECUTE | READ));
}

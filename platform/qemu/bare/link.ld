/*
 * The regions of ../board/link.ld, from the address `memoryStart` on, which the linker's command line defines. The emulator
 * loads each section to its address, so nothing is copied or cleared at the start.
 */
MEMORY
{
	FLASH (rx) : ORIGIN = memoryStart, LENGTH = 3M
	PRELOAD (r) : ORIGIN = memoryStart + 3M, LENGTH = 1M
	RAM (rw) : ORIGIN = memoryStart + 4M, LENGTH = 4M
	EXTERNAL (rw) : ORIGIN = memoryStart + 16M, LENGTH = 16M - 4K
}
ENTRY(_start)
SECTIONS
{
	/* An ESP32 has the compiler's library, with its arithmetic of doubles, in ROM. The model of the chips needs that range. */
	.text : { KEEP(*(.start)) *libgcc.a:*(.literal* .text*) . = ALIGN(32); romEnd = .; *(.literal* .text*) } > FLASH
	.rodata : { *(.rodata* .srodata*) . = ALIGN(8); } > FLASH
	/* Building the read-only heap needs a stack below it. */
	ASSERT(. < ORIGIN(PRELOAD) - 256K, "no room for the stack that builds the read-only heap")
	.preload : { KEEP(*(.preload)) } > PRELOAD
	.external (NOLOAD) : { *(.bss.external) } > EXTERNAL
	.data : { *(.data* .sdata*) . = ALIGN(8); } > RAM
	/* The C library keeps `errno` for each thread. */
	.tdata : { threadData = .; *(.tdata*) } > RAM
	.tbss : { *(.tbss*) } > RAM
	.bss (NOLOAD) : { . += SIZEOF(.tbss) + 8; *(.bss* .sbss*) *(COMMON) } > RAM
	.heap (NOLOAD) : ALIGN(16) { __heap_start = .; . += 64K; __heap_end = .; } > RAM
	.stack (NOLOAD) : ALIGN(16) { stackBottom = .; . += 16K; stackTop = .; } > RAM
	/DISCARD/ : { *(.eh_frame*) }
	preloadStart = ORIGIN(PRELOAD);
	preloadEnd = ORIGIN(PRELOAD) + LENGTH(PRELOAD);
	externalStart = ORIGIN(EXTERNAL);
	externalEnd = ORIGIN(EXTERNAL) + LENGTH(EXTERNAL);
}

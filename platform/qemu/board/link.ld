/*
 * Code, constants and the read-only heap are in the first 4 MiB, which stand for the flash of a chip. The rest is in RAM.
 * The external RAM, without its last 4 KiB (control.h), stands for the flash with data. A program that uses no flash may
 * have its pools there.
 */
MEMORY
{
	FLASH (rx) : ORIGIN = 0x00000000, LENGTH = 3M
	PRELOAD (r) : ORIGIN = 0x00300000, LENGTH = 1M
	RAM (rwx) : ORIGIN = 0x20000000, LENGTH = 4M
	EXTERNAL (rw) : ORIGIN = 0x60000000, LENGTH = 16M - 4K
}
ENTRY(resetHandler)
SECTIONS
{
	.text : { KEEP(*(.vectors)) *(.text*) . = ALIGN(4); } > FLASH
	.rodata : { *(.rodata*) . = ALIGN(8); } > FLASH
	/* The unwinder of libgcc needs the two symbols, and newer C libraries link it in. */
	.ARM.exidx : { __exidx_start = .; *(.ARM.exidx*) __exidx_end = .; } > FLASH
	/* Only picolibc has thread-local data. These two sections lay it out, and the one thread has its copy in .bss. */
	.tdata : ALIGN(8) { threadLoad = .; *(.tdata*) . = ALIGN(8); threadLoadEnd = .; } > FLASH
	.tbss : { *(.tbss*) } > FLASH
	.external (NOLOAD) : { *(.bss.external) } > EXTERNAL
	.bss (NOLOAD) : { bssStart = .; threadData = .; . += SIZEOF(.tdata) + SIZEOF(.tbss); *(.bss*) *(COMMON) . = ALIGN(8); bssEnd = .; } > RAM
	dataLoad = LOADADDR(.data);
	.data : { dataStart = .; *(.data*) *(.ramcode) . = ALIGN(8); dataEnd = .; } > RAM AT > FLASH
	/* A section of its own, because the code must stay the same when the read-only heap is linked in. */
	.sizes : { preloadBytes = .; LONG(SIZEOF(.preload)) } > FLASH
	.heap (NOLOAD) : { heapStart = .; . = . + 64K; heapEnd = .; } > RAM
	.stack (NOLOAD) : { . = ALIGN(8); stackBottom = .; . = . + 16K; stackTop = .; } > RAM
	.preload : { KEEP(*(.preload)) } > PRELOAD
	ASSERT(LOADADDR(.data) + SIZEOF(.data) < ORIGIN(PRELOAD) - 256K, "no room for the stack that builds the read-only heap")
	codeStart = ORIGIN(FLASH);
	codeEnd = ADDR(.sizes) + SIZEOF(.sizes);
	preloadStart = ORIGIN(PRELOAD);
	preloadEnd = ORIGIN(PRELOAD) + LENGTH(PRELOAD);
}

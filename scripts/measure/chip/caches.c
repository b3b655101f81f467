/*
 * A plugin of QEMU. It counts the processor's instructions, and sends each fetch and load from its flash through caches.
 * Its arguments are, in this order:
 *
 *   out=FILE  mark=ADDRESS  rom=START:END  code=SETS:WAYS  [data=SETS:WAYS]  code=…
 *
 * The flash begins with the ROM, which needs no cache. Each `code` begins a chip, and a `data` gives that chip a second
 * cache. Whenever the processor reaches the mark, the plugin writes a line with what it has counted since the mark before:
 * the instructions, and the misses of each chip.
 */
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* Of qemu-plugin.h, which Debian does not ship. */
int qemu_plugin_version = PLUGIN_VERSION;
void qemu_plugin_register_vcpu_tb_trans_cb(uint64_t id, void (*translated)(uint64_t, void *));
void qemu_plugin_register_vcpu_tb_exec_cb(void *block, void (*runs)(unsigned, void *), int flags, void *data);
void qemu_plugin_register_vcpu_mem_cb(void *instruction, void (*accesses)(unsigned, uint32_t, uint64_t, void *), int flags,
	int kinds, void *data);
size_t qemu_plugin_tb_n_insns(void *block);
uint64_t qemu_plugin_tb_vaddr(void *block);
void *qemu_plugin_tb_get_insn(void *block, size_t index);
size_t qemu_plugin_insn_size(void *instruction);

/* platform/qemu/bare/link.ld has the flash. */
enum { LINE_BYTES = 32, FLASH_BYTES = 4 << 20, CHIPS_MAX = 8, READS_AND_WRITES = 3 };

/* The program stops its watchdog with the first mark. */
enum { FIRST_COUNTED = 2 };

struct Cache {
	unsigned sets, ways;
	/* A set has its lines in the order of their last use. Each is its number and 1. */
	uint32_t *tags;
};

static struct Chip {
	struct Cache code, data;
	uint64_t misses;
} chips[CHIPS_MAX];

/* Its bounds are offsets in the flash. */
struct Block {
	uint32_t start, end, instructions, isMark;
};

static unsigned chipCount, marks;
static uint64_t instructions, mark, flash, romEnd;
static FILE *out;

static inline int misses(const struct Cache *cache, uint32_t line)
{
	uint32_t *set = cache->tags + (line & (cache->sets - 1)) * cache->ways, moved = line + 1;

	for (unsigned way = 0; way < cache->ways; way++) {
		uint32_t found = set[way];
		set[way] = moved;
		if (found == line + 1) return 0;
		moved = found;
	}
	return 1;
}

static inline void touch(uint32_t offset, int isData)
{
	for (struct Chip *chip = chips; chip < chips + chipCount; chip++)
		if (misses(isData ? &chip->data : &chip->code, offset / LINE_BYTES)) chip->misses++;
}

static void writeMark(void)
{
	marks++;
	fprintf(out, "%" PRIu64, instructions);
	instructions = 0;
	for (struct Chip *chip = chips; chip < chips + chipCount; chip->misses = 0, chip++) fprintf(out, " %" PRIu64, chip->misses);
	fputc('\n', out);
	fflush(out);
}

static void runs(unsigned processor, void *data)
{
	const struct Block *block = data;

	if (block->isMark) writeMark();
	if (marks < FIRST_COUNTED) return;
	instructions += block->instructions;
	if (flash + block->start < romEnd) return;
	for (uint32_t at = block->start & -LINE_BYTES; at < block->end; at += LINE_BYTES) touch(at, 0);
}

static void accesses(unsigned processor, uint32_t kind, uint64_t address, void *data)
{
	if (marks < FIRST_COUNTED || address - flash >= FLASH_BYTES) return;
	touch((uint32_t)(address - flash), 1);
}

static void translated(uint64_t id, void *code)
{
	uint64_t start = qemu_plugin_tb_vaddr(code);
	/* The emulator's own start-up lies outside. */
	if (start - flash >= FLASH_BYTES) return;
	struct Block *block = malloc(sizeof *block);
	uint32_t offset = (uint32_t)(start - flash);

	*block = (struct Block) { offset, offset, (uint32_t)qemu_plugin_tb_n_insns(code), start == mark };
	for (size_t i = 0; i < block->instructions; i++) {
		void *instruction = qemu_plugin_tb_get_insn(code, i);
		block->end += (uint32_t)qemu_plugin_insn_size(instruction);
		qemu_plugin_register_vcpu_mem_cb(instruction, accesses, 0, READS_AND_WRITES, NULL);
	}
	qemu_plugin_register_vcpu_tb_exec_cb(code, runs, 0, block);
}

int qemu_plugin_install(uint64_t id, void *information, int count, char **words)
{
	for (int i = 0; i < count; i++) {
		struct Cache cache;
		if (strncmp(words[i], "out=", 4) == 0) out = fopen(words[i] + 4, "w");
		else if (sscanf(words[i], "mark=%" SCNu64, &mark) == 1) continue;
		else if (sscanf(words[i], "rom=%" SCNu64 ":%" SCNu64, &flash, &romEnd) == 2) continue;
		else if (sscanf(words[i], "%*[a-z]=%u:%u", &cache.sets, &cache.ways) != 2 || chipCount == CHIPS_MAX) return 1;
		else {
			cache.tags = calloc(cache.sets * cache.ways, sizeof *cache.tags);
			if (words[i][0] == 'c') chips[chipCount++].code = cache;
			chips[chipCount - 1].data = cache;
		}
	}
	qemu_plugin_register_vcpu_tb_trans_cb(id, translated);
	return out == NULL;
}

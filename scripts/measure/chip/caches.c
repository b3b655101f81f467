/*
 * A plugin of QEMU. It counts the board's instructions, and sends each fetch and load from its flash through caches. Its
 * arguments are, in this order:
 *
 *   out=FILE  mark=ADDRESS  code=SETS:WAYS  [data=SETS:WAYS]  code=…
 *
 * Each `code` begins a chip, and a `data` gives that chip a second cache. Whenever the board reaches the address, the
 * plugin writes a line: instructions, those with doubles, and the misses of each chip. At the end it writes, for each
 * line of the flash, its address, its instructions and the first chip's misses between the last two marks.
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
void qemu_plugin_register_atexit_cb(uint64_t id, void (*ends)(uint64_t, void *), void *data);
size_t qemu_plugin_tb_n_insns(void *block);
uint64_t qemu_plugin_tb_vaddr(void *block);
void *qemu_plugin_tb_get_insn(void *block, size_t index);
size_t qemu_plugin_insn_size(void *instruction);
void *qemu_plugin_insn_haddr(void *instruction);

/* platform/qemu/board/link.ld has the flash. */
enum { LINE_BYTES = 32, FLASH_LINES = (4 << 20) / LINE_BYTES, CHIPS_MAX = 8, READS_AND_WRITES = 3 };

/* The board stops its watchdog with the first mark. */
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

struct Block {
	uint32_t first, last, instructions, doubles, isMark;
};

static struct Tally {
	uint32_t instructions, misses;
} running[FLASH_LINES], finished[FLASH_LINES];

static unsigned chipCount, marks;
static uint64_t instructions, doubles, mark;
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

static inline void touch(uint32_t line, int isData)
{
	for (struct Chip *chip = chips; chip < chips + chipCount; chip++)
		if (misses(isData ? &chip->data : &chip->code, line)) {
			chip->misses++;
			running[line].misses += chip == chips;
		}
}

static void writeMark(void)
{
	marks++;
	fprintf(out, "%" PRIu64 " %" PRIu64, instructions, doubles);
	for (unsigned i = 0; i < chipCount; i++) fprintf(out, " %" PRIu64, chips[i].misses);
	fputc('\n', out);
	memcpy(finished, running, sizeof running);
	memset(running, 0, sizeof running);
}

static void runs(unsigned processor, void *data)
{
	const struct Block *block = data;

	if (block->isMark) writeMark();
	if (marks < FIRST_COUNTED) return;
	instructions += block->instructions;
	doubles += block->doubles;
	if (block->last >= FLASH_LINES) return;
	running[block->first].instructions += block->instructions;
	for (uint32_t line = block->first; line <= block->last; line++) touch(line, 0);
}

static void accesses(unsigned processor, uint32_t kind, uint64_t address, void *data)
{
	if (marks >= FIRST_COUNTED && address / LINE_BYTES < FLASH_LINES) touch((uint32_t)(address / LINE_BYTES), 1);
}

/* Armv7-M, A6.4: data processing of the floating-point unit with double precision, except `vmov`. */
static int computesDouble(const uint16_t *halves)
{
	int isMove = (halves[0] & 0xbf) == 0xb0 && (halves[1] & 0xc0) == 0x40;
	return (halves[0] & 0xef00) == 0xee00 && (halves[1] & 0x0f10) == 0x0b00 && !isMove;
}

static void translated(uint64_t id, void *code)
{
	struct Block *block = calloc(1, sizeof *block);
	uint64_t start = qemu_plugin_tb_vaddr(code), end = start;

	block->instructions = (uint32_t)qemu_plugin_tb_n_insns(code);
	for (size_t i = 0; i < block->instructions; i++) {
		void *instruction = qemu_plugin_tb_get_insn(code, i);
		const uint16_t *halves = qemu_plugin_insn_haddr(instruction);
		size_t bytes = qemu_plugin_insn_size(instruction);
		end += bytes;
		block->doubles += bytes == 4 && halves && computesDouble(halves);
		qemu_plugin_register_vcpu_mem_cb(instruction, accesses, 0, READS_AND_WRITES, NULL);
	}
	block->first = (uint32_t)(start / LINE_BYTES);
	block->last = (uint32_t)((end - 1) / LINE_BYTES);
	block->isMark = start == mark;
	qemu_plugin_register_vcpu_tb_exec_cb(code, runs, 0, block);
}

static void ends(uint64_t id, void *data)
{
	for (unsigned line = 0; line < FLASH_LINES; line++)
		if (finished[line].instructions > 0 || finished[line].misses > 0)
			fprintf(out, "line %u %u %u\n", line * LINE_BYTES, finished[line].instructions, finished[line].misses);
	fclose(out);
}

int qemu_plugin_install(uint64_t id, void *information, int count, char **words)
{
	for (int i = 0; i < count; i++) {
		struct Cache cache;
		if (strncmp(words[i], "out=", 4) == 0) out = fopen(words[i] + 4, "w");
		else if (sscanf(words[i], "mark=%" SCNu64, &mark) == 1) continue;
		else if (sscanf(words[i], "%*[a-z]=%u:%u", &cache.sets, &cache.ways) != 2 || chipCount == CHIPS_MAX) return 1;
		else {
			cache.tags = calloc(cache.sets * cache.ways, sizeof *cache.tags);
			if (words[i][0] == 'c') chips[chipCount++].code = cache;
			chips[chipCount - 1].data = cache;
		}
	}
	qemu_plugin_register_vcpu_tb_trans_cb(id, translated);
	qemu_plugin_register_atexit_cb(id, ends, NULL);
	return out == NULL;
}

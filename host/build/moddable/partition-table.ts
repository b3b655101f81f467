/** Reads a partition table in the binary form of ESP-IDF (its manual, "Partition Tables"). */
const ROW = { bytes: 32, magic: 0x50aa, typeAt: 2, offsetAt: 4, sizeAt: 8, nameAt: 12, nameEnd: 28 };
const TYPE = { application: 0, data: 1 };
/** The most that a table has. */
export const TABLE_BYTES = 0xc00;

interface Partition {
	readonly name: string;
	readonly type: number;
	readonly offset: number;
	readonly size: number;
}

/** As for the boot loader, the table ends at the first row that is no partition. So a blank flash has none. */
function partitionsOf(table: Buffer): Partition[] {
	const partitions: Partition[] = [];
	for (let at = 0; at + ROW.bytes <= table.length && table.readUInt16LE(at) === ROW.magic; at += ROW.bytes)
		partitions.push({
			name: table.toString("latin1", at + ROW.nameAt, at + ROW.nameEnd).split("\0")[0],
			type: table[at + ROW.typeAt],
			offset: table.readUInt32LE(at + ROW.offsetAt),
			size: table.readUInt32LE(at + ROW.sizeAt),
		});
	return partitions;
}

/** @returns bytes of the smallest partition for an application; 0 if there is none */
export function slotBytes(table: Buffer): number {
	const sizes = partitionsOf(table).flatMap(({ size, type }) => (type === TYPE.application ? size : []));
	return sizes.length === 0 ? 0 : Math.min(...sizes);
}

/** @returns where the journal begins, such as "0x300000"; undefined if the table has none */
export function journalPlace(table: Buffer): string | undefined {
	const journal = partitionsOf(table).find(({ name, type }) => name === "balsa" && type === TYPE.data);
	return journal && `0x${journal.offset.toString(16)}`;
}

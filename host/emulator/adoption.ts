/** A local cluster whose boards begin blank. `balsa adopt` chooses its id and its key, so the launcher reads both from a flash. */
import { readSecrets } from "../../core/journal/secret.ts";
import { journalOwner } from "../../firmware/board/journal-owner.ts";
import type { ClusterId } from "../../platform/node/drivers/cluster-id.ts";
import { PARTITION_BYTES } from "../../platform/node/drivers/flash.ts";
import { bytesWriter, writeWhole } from "../../platform/node/files/durable-file.ts";
import { readLimited } from "../../platform/node/files/limited-file.ts";
import { secretText } from "../../platform/node/files/secret-file.ts";
import { ImageFlash } from "../../platform/node/member/image.ts";
import { FLASH_FILE_BYTES } from "./flash-file.ts";

/**
 * Copies the key of a board whose node runs, if that is in another cluster than the known one.
 * @param id of the board. The launcher takes that for its member's id, so it follows no other member
 * @returns the id of the board's cluster; undefined if the board has no key, or is another member
 */
export function followBoard(path: string, id: number, known: ClusterId, secretFile: string): ClusterId | undefined {
	const flash = new ImageFlash(readLimited(path, FLASH_FILE_BYTES, "a flash").subarray(0, PARTITION_BYTES));
	const [owner, [secret]] = [journalOwner(flash), readSecrets(flash)];
	if (owner?.id !== id || secret === undefined) return undefined;
	const { clusterHigh, clusterLow } = owner;
	if (clusterHigh !== known.clusterHigh || clusterLow !== known.clusterLow)
		writeWhole(secretFile, bytesWriter(secretText(secret)));
	return { clusterHigh, clusterLow };
}

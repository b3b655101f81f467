/** Boards with `fairShare` beside boards of release 0.4.0, which ask `share` for a part of the same fuse. */
import { Random } from "../../../sim/random";
import { Fuse } from "../../machines/fuse";
import { MixedBoards } from "../mixed-boards";
import { WITH_BACKOFF } from "./site";

const IDS = [1, 2, 3];

export async function tryMixedFuse(seed: number): Promise<{ amperes: number }> {
	const [fuse, random] = [new Fuse(seed, {}), new Random(~seed)];
	const boards: MixedBoards = await MixedBoards.start(
		WITH_BACKOFF,
		IDS.length,
		(kit, id) => (boards.isUpdated(id) ? fuse.charge(kit, boards.board(id)) : fuse.takeShare(kit, boards.board(id))),
		{ seed },
	);
	const all = () => IDS.map((id) => boards.board(id));
	boards.rule = () => fuse.check(all(), boards.nowMs);
	await boards.until(() => all().every(({ chip }) => chip.nvs.has("identity")));
	for (const id of random.shuffle([...IDS]).slice(random.between(1, 2))) boards.swap(id);
	for (let fault = 0; fault < 2; fault++) {
		await boards.advance(random.between(5000, 10_000));
		const [board, durationMs] = [all()[random.below(IDS.length)], random.below(14_000)];
		boards.lossPerMille = random.chance(500) ? random.below(300) : 0;
		random.shuffle([() => board.pause(durationMs), () => board.powerOn(), () => (boards.cutOff = board.id)])[0]();
		await boards.advance(durationMs);
		boards.cutOff = boards.lossPerMille = 0;
	}
	await boards.advance(5000);
	return { amperes: fuse.peak };
}

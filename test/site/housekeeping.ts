/** The program of the house, with `readings` and `settings`. */
import type { Cluster } from "../../application/cluster.ts";
import type * as Recipes from "../../application/recipes/all.ts";
import { ENTITIES, type House, KEYS, type Room } from "./house.ts";
import type { World } from "./world.ts";

type Kit = typeof Recipes & { readonly cluster: Cluster };

/** Stands for `balsa put`, which can store any text. */
function enterWish({ cluster }: Kit, world: World, house: House): void {
	const { wish } = house;
	if (wish.confirmedMs < Infinity || world.nowMs < house.retryMs) return;
	const { losses } = world;
	const texts = KEYS.map((key, at) => [key, wish.choices[at][0]] as const);
	const put = Object.fromEntries(texts.flatMap(([key, text]) => (text === undefined ? [] : [[key, text]])));
	// By then the last try has ended, and cannot overtake a later wish.
	house.retryMs = world.nowMs + 20_000;
	world.noteAttempt();
	cluster.transaction({ put, delete: KEYS.filter((key) => !(key in put)) }).then(
		() => {
			if (world.losses > losses || world.isOperated) return;
			wish.confirmedMs = world.nowMs;
			world.note("the house's settings are stored");
		},
		() => {},
	);
}

/** The feature of program.ts. The last release has neither recipe. */
export function housekeeping(kit: Kit, world: World, id: number): (() => void) | undefined {
	const { health, house } = world;
	house?.rooms.delete(id);
	if (!house || !kit.settings) return undefined;
	const set = kit.settings(kit.cluster, ENTITIES);
	const celsius = kit.readings(kit.cluster, "celsius", { maxAgeMs: house.plan.maxAgeMs });
	const room: Room = {
		sets: [{ atMs: world.nowMs, value: undefined }],
		ownId: id,
		tickMs: -Infinity,
		fresh: [],
		settings: [],
	};
	house.rooms.set(id, room);
	return () => {
		const { nowMs } = world;
		const defect = house.defects.get(id);
		if (world.isLively) house.quietMs = nowMs + 60_000;
		if (nowMs < house.quietMs && defect !== "silent") {
			const value = defect === "broken" ? undefined : nowMs;
			celsius.set(value);
			room.sets.push({ atMs: nowMs, value });
			world.noteWork();
		}
		room.ownId = kit.cluster.id;
		Object.assign(room, { tickMs: nowMs, fresh: celsius.fresh(), settings: KEYS.map((key) => set.get(key)) });
		if (health.working.find((board) => house.rooms.has(board.id))?.id === id) enterWish(kit, world, house);
	};
}

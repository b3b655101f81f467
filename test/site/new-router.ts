/** The owner replaces the router. That comes first in a run, so all later faults hit boards with two networks. */
import assert from "node:assert/strict";
import { DONE } from "../../core/reasons.ts";
import type { Stage } from "../../host/testing/faults/stage.ts";
import { areTogether, give, giveByCable, NEW, replaceRouter } from "../firmware/board/replacement.ts";
import { Dice } from "./dice.ts";
import type { Plan } from "./plan.ts";

const JOIN_MS = 120_000;

export async function newRouter(stage: Stage, { seed, spareChannel }: Plan): Promise<void> {
	const { boards } = stage;
	const dice = new Dice(seed, "the router's day");
	const ssid = dice.pick(NEW.ssid, NEW.ssid, boards.network.name);
	const byCable = spareChannel !== undefined && dice.chance(500);
	// A crash may have restarted a board just now, and the owner waits until it takes the order.
	await stage.pass(JOIN_MS, () => boards.all.every(({ member }) => member));
	if (!byCable) for (const board of boards.all) assert.equal(give(board, [ssid, NEW.password]), DONE);
	stage.record(`the router is replaced by "${ssid}", which the boards learn ${byCable ? "by one cable" : "before"}`);
	replaceRouter(boards, dice.between(1, 13), ssid);
	await stage.pass(dice.below(20_000));
	if (dice.chance(300)) dice.pick(...boards.all).powerOn();
	if (byCable) await giveByCable(stage, dice.pick(...boards.all), [ssid, NEW.password]);
	await stage.pass(JOIN_MS, () => areTogether(boards));
	assert.ok(areTogether(boards), "not all boards have joined the new router");
}

/** The story of a lock. It makes the calls of core/client/recipes/line.ts itself, because a world runs no promises. */
import type { Call } from "../../core/client/call.ts";
import { EXCLUDING, waiterKey } from "../../core/client/keys.ts";
import type { Verb } from "../../core/client/recipes/driver.ts";
import { bytesOf } from "../../core/client/recipes/names.ts";
import { grant, transact } from "../../core/client/store-calls.ts";
import { TransactionBuilder } from "../../core/client/transaction-builder.ts";
import { EQUAL, TARGET_CREATE_REVISION } from "../../core/program.ts";
import { DONE } from "../../core/reasons.ts";
import { ClientEnd } from "../world/client-end.ts";
import type { Stage } from "./stage.ts";

const PROGRAM_BYTES = 128;
type Answer = Pick<Call, "createRevision" | "holds" | "lease">;

/** A program that has taken its place in the line for the pump. */
class Contender {
	private readonly stage: Stage;
	private readonly end: ClientEnd;
	private readonly answers: Answer[] = [];
	private readonly key: Uint8Array;
	private readonly token: number;

	/** @param number its slot in the network @param seconds of its lease */
	constructor(stage: Stage, number: number, name: string, seconds: number) {
		this.stage = stage;
		this.end = new ClientEnd(stage.world, number, ({ createRevision, holds, lease, reason }) => {
			stage.expect(`the call of ${name} is done`, reason === DONE);
			this.answers.push({ createRevision, holds, lease });
		});
		const { lease } = this.ask((client, call) => grant(client, call, seconds));
		const [key, value] = [waiterKey("pump", EXCLUDING, lease), bytesOf(name)];
		this.key = key;
		this.token = this.ask((client, call) =>
			client.put(call, key, 0, key.length, value, 0, value.length, lease),
		).createRevision;
	}

	/** @returns false if the fencing token no longer holds, so that nothing was written */
	setSpeed(text: string): boolean {
		const [key, value] = [bytesOf("speed"), bytesOf(text)];
		const builder = new TransactionBuilder(PROGRAM_BYTES);
		builder.compare(TARGET_CREATE_REVISION, EQUAL, this.token, this.key, 0, this.key.length);
		builder.put(0, key, 0, key.length, value, 0, value.length);
		return this.ask((client, call) => transact(client, call, builder)).holds;
	}

	private ask(verb: Verb): Answer {
		const call = this.answers.length;
		this.end.begin(call, (client) => verb(client, call));
		this.stage.until("the call is answered", () => this.answers.length > call);
		return this.answers[call];
	}
}

export function lock(stage: Stage): void {
	stage.elect(1);
	stage.say(
		"Ada takes the lock of the pump: a key that lives as long as her lease. The key's revision is her fencing token.",
	);
	const ada = new Contender(stage, 1, "Ada", 6);
	stage.expect("Ada sets the speed", ada.setSpeed("slow"));
	stage.say("Ben wants the pump too. His key is younger, so he waits.");
	const ben = new Contender(stage, 2, "Ben", 20);
	stage.wait(600);
	stage.say(
		"Ada's program hangs, and does not renew its lease. The leader counts the lease down, and ends it by an entry in the log.",
	);
	stage.until("a lease ends", () => stage.world.leader()?.replica?.member?.store.leases.count === 1);
	stage.say("Ada's key is gone with her lease. Ben holds the lock with a higher token, and sets the speed.");
	stage.expect("Ben sets the speed", ben.setSpeed("fast"));
	stage.say(
		"Ada wakes, and believes that she still holds the lock. Her write names her old token, so it changes nothing.",
	);
	stage.expect("Ada is fenced off", !ada.setSpeed("stop"));
}

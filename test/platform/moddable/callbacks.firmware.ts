/** callbacks.c with each kind of object that the SDK keeps alive (drivers.test.ts). */
import { callbackCount } from "../../../platform/moddable/natives";
import { print } from "../../../platform/qemu/board";
import { equal } from "../../core/bytes-cases.ts";
import { forgetAll, remember, withHooks, withoutHooks } from "./model/holders";

function adds(count: number, what: string, root: object): void {
	const before = callbackCount();
	remember(root);
	equal(callbackCount() - before, count, what);
}

export default function main(): void {
	const callback = () => {};
	adds(1, "a timer", withHooks(callback));
	adds(0, "an output", withHooks());
	adds(1, "a socket", withoutHooks());
	adds(0, "an analog input", Object.setPrototypeOf(withoutHooks(), { resolution: 12 }));
	adds(1, "the callback of Net.resolve", callback);
	forgetAll();
	equal(callbackCount(), 0, "after all are closed");
	print("done");
}

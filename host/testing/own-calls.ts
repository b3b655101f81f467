/** The calls that a test makes through `Board.cluster`. They are not the program's, so they restart no board. */
import { troubleOf } from "../../application/runtime/errors.ts";
import type { Runtime } from "../../application/runtime/runtime.ts";
import { type Boot, on } from "./library.ts";

const errors = new WeakSet<object>();

/** Whether an outage or a full store has failed a call of the test. */
export function isOfTest(thrown: unknown): boolean {
	return errors.has(troubleOf(thrown) as object);
}

/** Whether a call's result acts on its board later, as a watch, a job, an output and the iterator of `list` do. */
function isHandle(result: unknown): result is object {
	return ["close", "next", "write"].some((method) => typeof Object(result)[method] === "function");
}

/** Hides a read without a copy of the store from the supervisor. */
function unsupervised<Result>(runtime: Runtime | null, call: () => Result): Result {
	if (runtime === null) return call();
	const { supervisor } = runtime;
	runtime.supervisor = undefined;
	try {
		return call();
	} finally {
		runtime.supervisor = supervisor;
	}
}

/** Wraps an object so that each use of it, and of a handle that it returns, runs on the given board. */
export function asTest<Target extends object>(target: Target, boot: Boot, runtime: Runtime | null): Target {
	const get = (_: Target, name: string | symbol) => {
		const member = on(boot, () => Reflect.get(target, name));
		if (typeof member !== "function") return member;
		return (...given: unknown[]) => {
			const result = on(boot, () => unsupervised(runtime, () => member.apply(target, given)));
			// This also handles the promise, which the test may await only after time has passed.
			if (result instanceof Promise) result.catch((error) => errors.add(Object(error)));
			return isHandle(result) ? asTest(result, boot, runtime) : result;
		};
	};
	return new Proxy(target, { get });
}

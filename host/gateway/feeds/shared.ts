/**
 * Lets concurrent callers share a read. Each caller gets the result of a read that began after its call, so a
 * linearizable read stays linearizable. One read is under way at a time, and all who call meanwhile share the next one.
 */
export function shared<Result>(read: () => Promise<Result>): () => Promise<Result> {
	let last: Promise<unknown> = Promise.resolve();
	let next: Promise<Result> | undefined;
	return () => {
		if (next === undefined) {
			next = last.then(() => {
				next = undefined;
				return read();
			});
			last = next.catch(() => undefined);
		}
		return next;
	};
}

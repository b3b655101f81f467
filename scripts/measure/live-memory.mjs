/**
 * For `node --expose-gc --import`: answers each message of the parent process with the memory that a collection leaves.
 * Without a collection, the figures would show how long V8 lets garbage wait.
 */
process.on("message", () => {
	// Buffers and native objects go only after their owners.
	for (let round = 0; round < 2; round++) globalThis.gc();
	const { external, heapUsed, rss } = process.memoryUsage();
	process.send({ liveBytes: heapUsed + external, residentBytes: rss });
});

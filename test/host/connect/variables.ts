/** Runs a task with some environment variables, and then restores them. */
export async function withVariables<Result>(
	variables: Readonly<Record<string, string>>,
	task: () => Promise<Result>,
): Promise<Result> {
	const before = { ...process.env };
	Object.assign(process.env, variables);
	try {
		return await task();
	} finally {
		for (const name of Object.keys(variables)) {
			if (before[name] === undefined) delete process.env[name];
			else process.env[name] = before[name];
		}
	}
}

/**
 * Notices writes that an output ignores, an output that the start of its job has left off, and a watchdog that the program
 * feeds only while its board holds the job.
 */
import type { Campaign } from "../../../application/job/campaign.ts";
import type { Output, OutputOptions, Outputs } from "../../../application/job/output.ts";
import type { Usage } from "./usage.ts";

/** Replaces a method of one object. Its prototype is frozen, as on a chip, so an assignment would throw. */
export function override<Target extends object, Name extends keyof Target>(
	target: Target,
	name: Name,
	value: Target[Name],
): void {
	Object.defineProperty(target, name, { value, writable: true, configurable: true });
}

/** @param handle what `lead`, `share` or `fairShare` has returned */
export function watchOutputs<Handle>(handle: Handle, name: string, usage: Usage): Handle {
	const job = handle as Campaign;
	const open = job.output.bind(job);
	const written = new Set<number>();

	function watchWrites(output: Output, verb: "follow" | "write", pin: number, { runtime }: Outputs): void {
		const real = output[verb];
		override(output, verb, (level: unknown, ...rest: unknown[]) => {
			written.add(pin);
			if (job.startedMs === 0) usage.fedOnStandby.add(name);
			// A restart or a failure closes all jobs without telling the program.
			if (level && job.isOver && runtime.closings === 0)
				usage.note(
					`pin ${pin} stays off, because its job ${name} is closed. To give a job up for a while, use setFault. After a new lead, open the output again`,
				);
			Reflect.apply(real, output, [level, ...rest]);
		});
	}

	function watchProblem(outputs: Outputs): void {
		const problem = outputs.problem.bind(outputs);
		override(outputs, "problem", (bytes) => {
			const finding = problem(bytes);
			if (finding) usage.warn(`the job ${name} has onStart, so ${finding.text}`);
			return finding;
		});
	}

	function watchStalls(outputs: Outputs): void {
		const mostUrgent = outputs.mostUrgent.bind(outputs);
		override(outputs, "mostUrgent", () => {
			const output = mostUrgent();
			const isExpired = output && outputs.runtime.nowMs >= output.fedUntilMs;
			if (isExpired && job.startedMs === 0 && !written.has(output.pin) && !usage.fedOnStandby.has(name))
				usage.warn(
					`the watchdog of pin ${output.pin} has expired on a standby, which now cannot take over the job ${name}. Use follow, or call write on every board, also while it does not hold the job`,
				);
			return output;
		});
	}

	override(job, "output", (pin: number, options?: OutputOptions) => {
		const output = open(pin, options);
		const outputs = job.outputs as Outputs;
		// A board of release 0.9.0 has neither `follow` nor `problem`.
		for (const verb of ["follow", "write"] as const)
			if (verb in output && !Object.hasOwn(output, verb)) watchWrites(output, verb, pin, outputs);
		if ("problem" in outputs && !Object.hasOwn(outputs, "problem")) watchProblem(outputs);
		if (options?.watchdogMs !== undefined && !Object.hasOwn(outputs, "mostUrgent")) watchStalls(outputs);
		return output;
	});
	return handle;
}

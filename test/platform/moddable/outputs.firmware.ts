/** job-outputs.c over model/gpio.c, on a chip that has restarted with a pump at pin 4 and a PWM at pin 5. Pin 7 holds its power. */
import { outputDrive, outputOpen, outputsRestartAt } from "../../../platform/moddable/natives";
import { print } from "../../../platform/qemu/board";
import { hasTick, jumpTo, openLoads, runTask, runUntil, shutDown, stateOf, wasLow } from "./model/gpio";

function expect(what: string, found: unknown, wanted: unknown): void {
	if (`${found}` !== `${wanted}`) print(`${what}: ${found}, and not ${wanted}`);
}

function opens(pin: number): boolean {
	try {
		outputOpen(pin, 0);
		return true;
	} catch {
		return false;
	}
}

export default function main(): void {
	const loads = () => [4, 5].map(stateOf);
	const drive = (untilMs: number) => [outputDrive(4, untilMs), outputDrive(5, untilMs), ...loads()];
	expect("the boot", loads(), "released,released");
	expect("pins of the flash, and of no chip", [4, 14, 22, 2 ** 32 + 4].map(opens), "true,false,false,false");
	expect("a pin that the manifest keeps", [stateOf(7), opens(7)], "high,false");
	expect("whether an interrupt keeps the deadline", outputOpen(5, 1), hasTick());
	expect("opening", [...loads(), wasLow(5)], "low,high,false");
	expect("the job", drive(3000), "true,true,high,low");
	drive(4001);
	runUntil(4000);
	expect("a renewal", loads(), "high,low");
	runUntil(4020);
	expect("a hang", loads(), "low,high");
	expect("a late renewal", drive(8000), "false,false,low,high");
	drive(0);
	expect("a late write", drive(4001), "true,true,low,high");
	drive(0);
	jumpTo(2 ** 32 - 1000);
	expect("the 50th day", drive(2 ** 32 + 3000), "true,true,high,low");
	jumpTo(2 ** 32 + 3000);
	expect("a late renewal before the timer", drive(2 ** 32 + 7000), "false,false,low,high");
	shutDown();
	expect("a restart", loads(), "released,released");
	openLoads();
	outputsRestartAt(2 ** 32 + 4000);
	outputsRestartAt(0);
	runUntil(2 ** 32 + 5000);
	outputsRestartAt(2 ** 32 + 6001);
	runUntil(2 ** 32 + 6000);
	expect("an onStop in time", [...loads(), runTask()], "high,PWM,0");
	runUntil(2 ** 32 + 6021);
	expect("an overdue onStop, before any task runs", loads(), "pulled up,released");
	expect("its restart", [runTask(), ...loads()], "6,released,released");
	expect("power, button, flash and console", [7, 9, 14, 21].map(stateOf), "high,pulled up,high,high");
	print("done");
}

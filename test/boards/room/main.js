// A job, the page and the alerts. At first no problem stands, then 5, and then 80.
import Cluster from "balsa";
import { sendAlerts } from "balsa/alerts";
import { servePage } from "balsa/page";
import { alarm } from "balsa/recipes";
import Timer from "timer";

const DONE = 0;
const ALARM = 1;
const TEXT = "too warm";

const nameOf = (at) => `bed ${at}`;
const counted = (text) => [text.length, ...new Uint8Array(ArrayBuffer.fromString(text))];

/** @returns the leader's answer if each of five boards has so many alarms (core/wire/problems.ts) */
function answerWith(alarms) {
	const report = [];
	for (let at = 0; at < alarms; at++) report.push(ALARM, ...counted(nameOf(at)), ...counted(TEXT));
	const part = new Uint8Array([0, 0, report.length >> 8, report.length].concat(report));
	const answer = new Uint8Array(5 * part.length);
	for (let at = 0; at < 5; at++) answer.set(part.fill(at + 1, 0, 1), at * part.length);
	return answer;
}

export default function main() {
	// The peaks depend on which timers coincide. Naming this option starts the program at once, as in the release.
	const cluster = new Cluster({ radio: undefined });
	sendAlerts(cluster);
	servePage(cluster, "pump", { "pump/mode": { type: "switch", on: "auto", off: "off" } });
	cluster.lead("pump", { allowManyHoldersAfterMs: 15_000 }).output(4, { restMs: 5000 }).write(1);

	// The emulated board is alone, so the reports of the others are made up.
	let answer = answerWith(0);
	const reporter = Cluster.runtimeOf(cluster, "main").activities.find((one) => one.problemReport);
	Timer.repeat(() => reporter.end(DONE, { answer, answerOffset: 0, answerLength: answer.length }), 1000);
	const raise = (alarms) => {
		answer = answerWith(alarms);
		for (let at = 0; at < alarms; at++) alarm(cluster, nameOf(at), TEXT);
	};
	Timer.set(() => raise(1), 32_000);
	Timer.set(() => raise(16), 47_000);
}

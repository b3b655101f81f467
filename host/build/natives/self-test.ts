/**
 * The test that compact code runs once at each boot, at the first call of a translated function (`enter` of run.c).
 *
 * The C reads private structures of XS, which an SDK can change without a sign. So the interpreter makes the objects,
 * translated code reads and writes them, and the interpreter checks what comes out. All of them are garbage afterwards.
 */

/** The function that returns true if the test passes. It has a `try`, so the interpreter runs it. */
export const SELF_TEST = "$selfTest";

/** A function in calls.c, which translated code calls as it calls Balsa's other natives. */
export const PROBE = "$probe";
export const PROBE_DECLARATION = `function ${PROBE}() @ "xs_compactProbe";`;

/** Joins the top level of each bundle. Its members have unusual names, because classes.ts guesses classes by names. */
export const SELF_TEST_CODE = `
class $Sample {
	sampleFirst = 3;
	sampleSecond = 0.25;
	get sampleSum() { return this.sampleFirst + this.sampleSecond; }
	sampleTimes(factor) { return this.sampleSum * factor; }
	sampleCopy(from, to) {
		for (let i = 0; i < from.length; i++) to[i] = from[i] + 1;
		return to.length;
	}
	sampleMix(factor, ask, missing) {
		this.sampleFirst = ask(factor, 2);
		return missing === undefined && this.sampleTimes(factor) + ${PROBE}(5, 7);
	}
	sampleFail(value) { throw value; }
}
function ${SELF_TEST}() {
	const sample = new $Sample();
	const copies = (from, to) => sample.sampleCopy(from, to) === 2 && to[0] === from[0] + 1 && to[1] === from[1] + 1;
	const view = (Type, last) => {
		const array = new Type(new ArrayBuffer(32), 8, 2);
		array[0] = 9;
		array[1] = last;
		return array;
	};
	const copiesViews = (Type, last) => copies(view(Type, last), view(Type, 0));
	let passes = false;
	try {
		passes =
			sample.sampleMix(6, (a, b) => a - b) === 25.5 + 257 && sample.sampleFirst === 4 &&
			copies([1, 0.5], [0, 0]) && copiesViews(Uint8Array, 200) && copiesViews(Uint16Array, 60000) &&
			copiesViews(Uint32Array, 4000000000) && copiesViews(Float64Array, -1.5);
		sample.sampleFail(sample);
	} catch (thrown) {
		return passes && thrown === sample;
	}
	return false;
}`;

/** What core/ uses and Espruino lacks. The build puts each in the place of its exported name, and changes no global. */

const freeze = <Value>(value: Value) => value;
const trunc = (value: number) => (value < 0 ? Math.ceil(value) : Math.floor(value));
const isInteger = (value: number) => value % 1 === 0;
const isSafeInteger = (value: number) => isInteger(value) && Math.abs(value) <= Number.MAX_SAFE_INTEGER;
const imul = (a: number, b: number) => ((a & 0xffff) * (b | 0) + (((a >>> 16) * (b & 0xffff)) << 16)) | 0;
const rangeError = Error;

export {
	freeze as "Object.freeze",
	imul as "Math.imul",
	isInteger as "Number.isInteger",
	isSafeInteger as "Number.isSafeInteger",
	rangeError as RangeError,
	trunc as "Math.trunc",
};

/** By program of this folder: the mistakes that can be planted in it. */
export const MISTAKES = {
	"cold-room": [
		"begins its nightly defrost without stopping the compressor",
		"asks for the job only on board 1, as it did during commissioning",
		"keeps the job when its thermometer is silent",
		"cools only while two boards publish a temperature",
	],
	"water-tower": [
		"needs a majority for a pump that must run",
		"takes the 0 V of a broken wire for an empty tank",
		"lets the standby pump only if the duty board has been silent for a minute",
		"trusts the key in which a dead board says that it is filling",
	],
	dosing: [
		"counts each edge of the water meter's reed contact",
		"notes a dose only after the pump has run",
		"drives the pump through a plain pin",
		"stays busy after a failed write",
	],
} as const;

/** The faults that a person can cause by hand: in a run of the simulator, or on emulated boards. */

export const PAUSE_MS = 3000;
export const LOSS_PERCENT = 30;

/** By name: the label and key of its button, and what it does to the chosen node or to the network. */
export const PALETTE = Object.freeze({
	kill: { label: "Kill", key: "k", text: "is killed" },
	restart: { label: "Restart", key: "r", text: "is restarted" },
	pause: { label: "Pause node", key: "p", text: `is paused for ${PAUSE_MS / 1000} s` },
	partition: { label: "Partition", key: "x", text: "is cut off from the other nodes" },
	"one-way": {
		label: "One-way cut",
		key: "o",
		text: "is cut off one way: it hears the others, and they do not hear it",
	},
	loss: { label: "Loss", key: "l", text: `All nodes lose ${LOSS_PERCENT} % of their datagrams` },
	skew: { label: "Clock skew", key: "c", text: "gets a wrong clock" },
	tear: { label: "Torn write", key: "t", text: "will lose its power in its next write to flash" },
	flip: { label: "Flip a bit", key: "f", text: "gets a flipped bit in its log on flash, and is restarted" },
	heal: { label: "Heal network", key: "h", text: "All nodes have a sound network again" },
});

export type PaletteFault = keyof typeof PALETTE;

export interface Strike {
	/** Since the start of the run. */
	readonly ms: number;
	readonly fault: PaletteFault;
	readonly node: number;
}

/** @returns the node that a fault strikes; 0 for a fault of the whole network, whichever node is chosen */
export function victimOf(fault: PaletteFault, chosen: number): number {
	return fault === "loss" || fault === "heal" ? 0 : chosen;
}

export function isPaletteFault(name: string): name is PaletteFault {
	return Object.keys(PALETTE).includes(name);
}

/** @returns for example "5000:kill:2" */
export function strikeText({ fault, ms, node }: Strike): string {
	return `${ms}:${fault}:${node}`;
}

/** @returns undefined unless `strikeText` could have made the text */
export function parseStrike(text: string): Strike | undefined {
	const [, ms, fault = "", node] = /^(\d{1,7}):([a-z-]+):([1-7])$/.exec(text) ?? [];
	return isPaletteFault(fault) ? { ms: Number(ms), fault, node: Number(node) } : undefined;
}

/** The pools of XS follow the profile, the chip and the imports. A project's `creation` can enlarge them. */
import { realpathSync } from "node:fs";
import { dirname, join } from "node:path";
import { isOfPlatform } from "../drivers.ts";
import { chipOf } from "../moddable/chips.ts";
import { creationIn, defaultCreation, isBalsas, type Profile } from "../moddable/manifest.ts";
import { targetIn } from "../project.ts";
import { type Creation, POOLS_BYTES_MAX, SLOT_BYTES } from "../toolchain/memory.ts";
import { checkChip, includes, type Needs, needsOf } from "./needs.ts";

/** The least for a member with the page or the alerts. */
const OF_EXTRAS = { heap: { initial: 5760 }, chunk: { initial: 88_064 } };

function larger(usual: Creation, { chunk, heap, nativeStack = 0, stack = 0 }: Partial<Creation>): Creation {
	return {
		chunk: { initial: Math.max(usual.chunk.initial, chunk?.initial ?? 0) },
		heap: { initial: Math.max(usual.heap.initial, heap?.initial ?? 0) },
		stack: Math.max(usual.stack, stack),
		...((usual.nativeStack || nativeStack) && { nativeStack: Math.max(usual.nativeStack ?? 0, nativeStack) }),
	};
}

function usualPools({ extras }: Needs, profile: Profile, chip?: string): Creation {
	const ofProfile = defaultCreation(profile, chip && `esp32/${chip}`);
	if (extras.length === 0) return ofProfile;
	// A C6 gives profile A the RAM that it can spare. TLS needs some of it back, and a site runs out of slots first.
	const hasTls = profile === "A" && extras.some(({ module }) => module === "balsa/alerts");
	return larger(hasTls ? { ...ofProfile, chunk: OF_EXTRAS.chunk } : ofProfile, OF_EXTRAS);
}

/** A manifest that includes its extras by itself also works with a plain mcconfig, and never gets less than there. */
function askedPools({ extras, parts, profile: own }: Needs, profile: Profile): Partial<Creation> {
	const isComplete = own === profile && extras.some(({ manifest }) => includes(parts, manifest));
	return creationIn(parts.filter(({ path }) => !isOfPlatform(path) && (isComplete || !isBalsas(realpathSync(path)))));
}

/** @param chip undefined if the project names none @throws Refusal SMALL_CHIP */
export function poolsOf(needs: Needs, profile: Profile, chip?: string): Creation {
	if (chip !== undefined) checkChip(needs, chip);
	const asked = askedPools(needs, profile);
	const pools = larger(usualPools(needs, profile, chip), asked);
	const bytes = pools.chunk.initial + SLOT_BYTES * pools.heap.initial;
	if (chip === undefined || chipOf(chip).hasMoreRam || bytes <= POOLS_BYTES_MAX) return pools;
	// The usual pools fill a small chip, so one of them can grow only if the other one shrinks.
	const { chunk = pools.chunk, heap = pools.heap } = asked;
	return { ...pools, chunk: { ...pools.chunk, ...chunk }, heap: { ...pools.heap, ...heap } };
}

/** As `poolsOf`, for a program with the manifest that lies beside it, if any. */
export function poolsBeside(mainFile: string, profile: Profile): Creation {
	const named = targetIn(dirname(mainFile));
	return poolsOf(needsOf(join(dirname(mainFile), "manifest.json"), named?.target, mainFile), profile, named?.chip);
}

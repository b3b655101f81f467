/** The module "balsa/recipes" (docs/recipes.md). A program takes memory for a recipe only when it uses that recipe. */

export type { Problem } from "../../core/wire/problems.ts";
export { keepEvents } from "../events/recorder.ts";
export type { OutputRecord } from "../job/output.ts";
export { alarm, faultContact, problems } from "../problems/recipes.ts";
export { outputRecord } from "../record/record.ts";
export type { LocalTime } from "../time/zone.ts";
export { ageOf } from "./age.ts";
export { onPress } from "./button.ts";
export type { Item, ItemChanges } from "./claim.ts";
export { delay } from "./delay.ts";
export { type FairShare, type FairShareOptions, fairShare } from "./fair/share.ts";
export { type LastKnown, type LastKnownOptions, lastKnown } from "./last-known.ts";
export { type PulseCounter, pulseCounter } from "./pulse-counter.ts";
export { Queue, type QueueOptions, type WorkOptions } from "./queue.ts";
export { type Reading, type Readings, readings } from "./readings.ts";
export { type Settings, settings } from "./settings/settings.ts";
export { type Share, type ShareOptions, share } from "./share.ts";
export { type TimeOfDay, type TimeOfDayOptions, timeOfDay } from "./time-of-day.ts";
export { add, update } from "./values.ts";

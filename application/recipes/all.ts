/** The module "balsa/recipes" (docs/recipes.md). A program takes memory for a recipe only when it uses that recipe. */

export type { Problem } from "../../core/wire/problems";
export { keepEvents } from "../events/recorder";
export type { OutputRecord } from "../job/output";
export { alarm, faultContact, problems } from "../problems/recipes";
export { outputRecord } from "../record/record";
export type { LocalTime } from "../time/zone";
export { ageOf } from "./age";
export { onPress } from "./button";
export type { Item, ItemChanges } from "./claim";
export { delay } from "./delay";
export { type FairShare, type FairShareOptions, fairShare } from "./fair/share";
export { type LastKnown, type LastKnownOptions, lastKnown } from "./last-known";
export { type PulseCounter, pulseCounter } from "./pulse-counter";
export { Queue, type QueueOptions, type WorkOptions } from "./queue";
export { type Share, type ShareOptions, share } from "./share";
export { type TimeOfDay, type TimeOfDayOptions, timeOfDay } from "./time-of-day";
export { add, update } from "./values";

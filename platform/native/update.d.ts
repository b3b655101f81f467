/** Natives of the port `Firmware` (core/ports.ts has the documentation). None of them allocates. */
import type { Firmware } from "../../core/ports.ts";

export const state: Firmware["state"];
export const begin: Firmware["begin"];
export const append: Firmware["append"];
export const install: Firmware["install"];
export const confirm: Firmware["confirm"];
export const revert: NonNullable<Firmware["revert"]>;
export const restart: Firmware["restart"];
/** Lets an image on trial restart in a minute. A program for an ESP32 calls it first; the emulated board does it by itself. */
export function limitTrial(): void;

/** The natives of platform/native/crypto.c, compiled as for an ESP32. */
import type { Cipher, CipherOutcome } from "../../../../core/ports.ts";

export function seal(...all: Parameters<Cipher["seal"]>): CipherOutcome;
export function open(...all: Parameters<Cipher["open"]>): boolean;
export function authenticate(...all: Parameters<Cipher["authenticate"]>): CipherOutcome;
export function derive(...all: Parameters<Cipher["derive"]>): CipherOutcome;

/* Natives of the port `Firmware`, documented in core/ports.ts. Types are in update.d.ts, the C functions in update.c. */
export function state(which) @ "xs_update_state";
export function begin(image, imageBytes) @ "xs_update_begin";
export function append(source, offset, length) @ "xs_update_append";
export function install() @ "xs_update_install";
export function confirm() @ "xs_update_confirm";
export function revert() @ "xs_update_revert";
export function restart() @ "xs_update_restart";
export function limitTrial() @ "xs_update_limitTrial";

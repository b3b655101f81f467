/** Only an image with manifest-page.json has this module. `Port` of application/page/server.ts documents the calls. */

/** Opens or closes TCP port 80, and frees all slots. @returns true if the port is open */
export function pageListen(isOn: boolean): boolean;
export function pageRead(slot: number, target: Uint8Array): number;
export function pageWrite(slot: number, text: string | null, offset: number): number;
export function pageEnd(slot: number): void;
export function pageFree(slot: number): void;

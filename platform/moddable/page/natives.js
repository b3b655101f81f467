export function pageListen(isOn) @ "xs_balsa_pageListen";
export function pageRead(slot, target) @ "xs_balsa_pageRead";
export function pageWrite(slot, text, offset) @ "xs_balsa_pageWrite";
export function pageEnd(slot) @ "xs_balsa_pageEnd";
export function pageFree(slot) @ "xs_balsa_pageFree";

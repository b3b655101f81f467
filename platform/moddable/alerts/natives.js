export function postBegin(url, body) @ "xs_balsa_postBegin";
export function postOutcome() @ "xs_balsa_postOutcome";

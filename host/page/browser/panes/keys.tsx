/** The keys as the last leader had them, with their leases and locks. */
import { Fragment } from "preact";
import { isSharing, spelledLease, WAITER_BYTES } from "../../../../core/client/keys.ts";
import type { KeyView } from "../../../../sim/stream/stream.ts";
import type { Props } from "../player.ts";
import { count, seconds, short } from "../words.ts";

/** @returns the name of the lock for which a key waits, and whether it shares that lock */
function waiterOf(key: string): { name?: string; shares?: boolean } {
	const bytes = new TextEncoder().encode(key);
	return spelledLease(bytes) === 0 ? {} : { name: key.slice(0, -WAITER_BYTES), shares: isSharing(bytes) };
}

/** @returns the keys in their order, but the places of each line in the order in which they wait */
function inLine(keys: readonly KeyView[]): KeyView[] {
	const nameOf = ({ key }: KeyView) => waiterOf(key).name ?? `${key} `;
	const firstOf = (each: KeyView) => keys.findIndex((other) => nameOf(other) === nameOf(each));
	return [...keys].sort((a, b) => firstOf(a) - firstOf(b) || a.createRevision - b.createRevision);
}

/** @returns the key; for a place in a line, its name and its rank, because the id of its lease means nothing to people */
function keyText({ createRevision, key }: KeyView, keys: readonly KeyView[]): string {
	const { name } = waiterOf(key);
	if (name === undefined) return key;
	const before = keys.filter((other) => waiterOf(other.key).name === name && other.createRevision < createRevision);
	return `${name}, place ${before.length + 1}`;
}

function leaseText({ createRevision, key, untilMs }: KeyView, keys: readonly KeyView[], ms: number): string {
	const lease = untilMs === null ? "has a lease" : `lease ends in ${seconds(Math.max(0, untilMs - ms), 1)}`;
	const { name, shares } = waiterOf(key);
	if (name === undefined) return lease;
	const waits = keys.some((other) => {
		const waiter = waiterOf(other.key);
		return waiter.name === name && other.createRevision < createRevision && !(shares && waiter.shares);
	});
	return waits ? `waits for the lock; ${lease}` : `holds the lock with fencing token ${createRevision}; ${lease}`;
}

export function Keys({ player: { ms, timeline } }: Props) {
	const { keys = [], note = "", revision = 0 } = timeline.at("keys", ms) ?? {};
	return (
		// biome-ignore lint/a11y/noNoninteractiveTabindex: the keyboard must be able to scroll it
		<div class="scrolls" tabIndex={0}>
			{keys.length > 0 && (
				<table>
					<thead>
						<tr>
							<th>Key</th>
							<th>Value</th>
							<th>Revision</th>
							<th>Version</th>
						</tr>
					</thead>
					<tbody>
						{inLine(keys).map((each, row) => (
							<Fragment key={row}>
								<tr>
									<td title={each.key}>{keyText(each, keys)}</td>
									<td title={each.value}>{each.value}</td>
									<td>{short(each.modRevision, 6)}</td>
									<td>{each.version}</td>
								</tr>
								{each.lease > 0 && (
									<tr>
										<td class="lease" colSpan={4}>
											{leaseText(each, keys, ms)}
										</td>
									</tr>
								)}
							</Fragment>
						))}
					</tbody>
				</table>
			)}
			<p class="hint">{note || `The store is ${keys.length === 0 ? "empty, " : ""}at revision ${count(revision)}.`}</p>
		</div>
	);
}

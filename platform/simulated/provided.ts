/** The modules that a program gets from its host, on every board that is not a chip. All others are bundled with it. */

interface Provisions {
	/** The default export of "balsa". */
	readonly Cluster: unknown;
	readonly ClusterError: unknown;
	readonly machine: object;
	readonly recipes: object;
	readonly sendAlerts: unknown;
	readonly servePage: unknown;
	readonly config?: unknown;
	readonly timers: unknown;
	readonly wiring: unknown;
}

/** @returns the namespaces by name. Only the files in modules/ can import "./wiring" */
export function provided(provisions: Provisions) {
	const { Cluster, ClusterError, config = {}, machine, recipes, sendAlerts, servePage, timers, wiring } = provisions;
	return {
		balsa: { default: Cluster, ClusterError },
		"balsa/alerts": { sendAlerts },
		"balsa/machine": machine as Record<string, unknown>,
		"balsa/page": { servePage },
		"balsa/recipes": recipes as Record<string, unknown>,
		"mc/config": { default: config },
		timer: { default: timers },
		"./wiring": { default: wiring },
	};
}

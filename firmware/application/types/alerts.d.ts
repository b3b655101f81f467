/** The types of the module "balsa/alerts" on a board, for the SDK's build and for tsconfig-application.json. */
import type { AlertOptions } from "../../../application/alerts/wording.ts";
import type { Cluster } from "../../../application/cluster.ts";

export type { AlertOptions };

/** Posts each problem of the site, its end, and a sign of life to the URLs of `balsa alerts`. Call it on every member. */
export function sendAlerts(cluster: Cluster, options?: AlertOptions): { close(): void };

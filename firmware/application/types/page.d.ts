/** The types of the module "balsa/page" on a board, for the SDK's build and for tsconfig-application.json. */
import type { Cluster } from "../../../application/cluster.ts";

/** Serves the owner's page at `NAME.local`, for the links of `balsa page`. Call it once, on every member. */
export function servePage(cluster: Cluster, name: string, entities: object): { close(): void };

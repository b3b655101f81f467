/**
 * Three members of a cluster and a client in one Node.js process. On three machines, each would run one member.
 * Prepare the members first, with one cluster id for all. They do without a key, because only this machine reaches them:
 *
 *   npx balsa format --id 1 --no-key --data data --cluster-id 8f0c9a3b5d17e642 --peers 1=127.0.0.1:7401,2=127.0.0.1:7402,3=127.0.0.1:7403
 */
import { connect } from "balsa/client";
import { BalsaMember } from "balsa/node";
import { add } from "balsa/recipes";

const peers = [7401, 7402, 7403].map((port, i) => ({ id: i + 1, address: "127.0.0.1", port }));
const members = await Promise.all(peers.map(({ id }) => BalsaMember.open({ id, peers, data: "data" })));
const cluster = await connect({ members: "1=127.0.0.1:7401", clusterId: "8f0c9a3b5d17e642" });

// `add` counts each boot once, even if several programs change the number at the same time.
console.log(`boot number ${await add(cluster, "boots")}`);
await cluster.close();
for (const member of members) member.close();

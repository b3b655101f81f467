/** A gateway in this process, in front of the boards of a test. */
import { Gateway } from "../../../host/gateway/gateway.ts";
import type { Boards } from "./boards.ts";

const ANY_PORT = "127.0.0.1:0";

export function openGateway({ cluster }: Boards): Promise<Gateway> {
	const locate = (id: number) => cluster.state().members.find((member) => member.id === id);
	return Gateway.open({ cluster: { ...cluster.state(), locate }, listen: ANY_PORT, listenMetrics: ANY_PORT });
}

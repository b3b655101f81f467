// A program that closes its Cluster. The board stays a member.
import Cluster from "balsa";

export default function main() {
	new Cluster().close();
}

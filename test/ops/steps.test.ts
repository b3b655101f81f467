/**
 * Types the steps of ops/README.md into a shell that has namespaces of its own for the network, mounts and processes.
 * So nothing leaves it, and nothing outlives it. engines.sh stands in for Compose, Kubernetes and systemd.
 */
import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { promisify } from "node:util";
import { parse, parseAllDocuments } from "yaml";
import { ROOT } from "../../host/paths.ts";
import { findProgram } from "../../scripts/harness/etcd-program.ts";

const LIMIT_MS = 400_000;
/** More than the leases of a board's profile. etcdctl leaves each of its leases to expire. */
const LOCKS = 20;

/** A container, or a machine with one service. */
interface Box {
	readonly name: string;
	readonly address: string;
	/** Assignments, as a shell reads them. */
	readonly variables?: readonly string[];
	/** The lines of a shell that run it. */
	readonly start: readonly string[];
	readonly ready?: string | undefined;
}

interface Container {
	readonly command?: string[];
	readonly args?: string[];
	readonly env?: { name: string; value?: string }[];
	readonly readinessProbe?: { exec?: { command: string[] } };
}

/** @returns a file of ops/, in which the paths of a container are relative to its folder */
function read(name: string): string {
	const text = readFileSync(join(ROOT, "ops", name), "utf8");
	return text.replace(/(?<=[\s":])(?=\/(data|keys|tmp|cluster\.key|var\/lib))/g, ".");
}

/** @returns the first block of commands under a heading of the README */
function steps(heading: string): string {
	return read("README.md").split(`# ${heading}\n`)[1].split("```")[1];
}

/** As the steps were before they chose a profile, and kept the id in a file. */
function earlier(commands: string): string {
	return commands
		.replaceAll(" --profile L --timeouts hosts", "")
		.replace(/^test -e ops\/\.env.*\n.*\n/m, "export BALSA_CLUSTER_ID=$(openssl rand -hex 8)\n");
}

const quoted = (words: readonly string[]) => words.map((word) => `'${word.replaceAll("'", "'\\''")}'`).join(" ");
const inBox = (name: string, words: readonly string[]) => `boxes/${name}/enter ${quoted(words)}`;

function composeBoxes(): Box[] {
	type Service = { command: string[]; environment?: object; networks: { members?: { ipv4_address: string } } };
	const services = Object.entries<Service>(parse(read("compose.yaml"), { merge: true }).services);
	return services.map(([name, { command, environment = {}, networks }]) => ({
		name,
		address: networks.members?.ipv4_address ?? "172.30.77.2",
		variables: Object.entries(environment).map(([key, value]) => `${key}="${value}"`),
		start: [inBox(name, ["balsa", ...command])],
	}));
}

/** A pod has the address of its service. */
function kubernetesBoxes(): Box[] {
	const manifests = parseAllDocuments(read("kubernetes.yaml")).map((document) => document.toJS());
	const ofKind = (wanted: string) => manifests.find(({ kind }) => kind === wanted);
	const pod = (kind: string, name: string, last: number): Box => {
		const { containers, initContainers = [], volumes } = ofKind(kind).spec.template.spec;
		const [{ env = [], readinessProbe }]: Container[] = containers;
		// The only variable without a value is the pod's namespace.
		const own = env.map(({ name: key, value = "default" }) => [key, value]);
		const variables = { ...ofKind("ConfigMap").data, ...Object.fromEntries(own), HOSTNAME: name };
		const line = ({ args = [], command = ["balsa"] }: Container) =>
			inBox(
				name,
				[...command, ...args].map((word) => word.replace(/\$\((\w+)\)/g, (all, key) => variables[key] ?? all)),
			);
		const secret = `secrets/${volumes[0].secret.secretName}`;
		return {
			name,
			address: `10.96.0.${last}`,
			variables: Object.entries(variables).map(([key, value]) => `${key}=${value}`),
			start: [
				`ln -s ../../${secret} boxes/${name}/keys`,
				`until test -e ${secret}; do sleep 1; done`,
				...[...initContainers, ...containers].map(line),
			],
			ready: readinessProbe?.exec && inBox(name, readinessProbe.exec.command),
		};
	};
	return [...[1, 2, 3].map((id) => pod("StatefulSet", `balsa-${id}`, 10 + id)), pod("Deployment", "balsa-gateway", 2)];
}

function systemdBoxes(): Box[] {
	const [, command] = /^ExecStart=(.*)/m.exec(read("balsa@.service")) ?? [];
	return ["1", "2", "3"].map((id) => ({
		name: id,
		address: `192.168.1.1${id}`,
		start: [`boxes/${id}/enter ${command.replaceAll("%i", id)}`],
	}));
}

/** @returns the variables with which a shell finds `balsa`, etcdctl, and the unpacked `ip` with its libraries */
function environmentIn(folder: string): NodeJS.ProcessEnv {
	const below = (name: string) => [name, `usr/${name}`].map((path) => join(ROOT, "build/iproute2", path));
	const libraries = below("lib")
		.filter((path) => existsSync(path))
		.flatMap((path) => readdirSync(path).map((name) => join(path, name)));
	const programs = [join(folder, "bin"), ...below("bin"), dirname(findProgram("etcdctl") ?? "")];
	return { PATH: [...programs, process.env["PATH"]].join(":"), LD_LIBRARY_PATH: libraries.join(":"), ETCDCTL_API: "3" };
}

describe("the steps of ops/README.md (needs root)", function () {
	this.timeout(2 * LIMIT_MS);
	let folder: string;
	beforeEach(() => {
		folder = mkdtempSync(join(tmpdir(), "balsa-ops-"));
	});
	afterEach(() => rmSync(folder, { recursive: true }));

	function script(path: string, ...lines: readonly string[]): void {
		mkdirSync(dirname(join(folder, path)), { recursive: true });
		writeFileSync(join(folder, path), ["#!/bin/sh -e", ...lines, ""].join("\n"), { mode: 0o755 });
	}

	/** Makes the cluster key, and types commands on the machine that hosts the boxes. @returns what they print */
	async function type(boxes: readonly Box[], ...commands: string[]): Promise<string> {
		script("bin/balsa", `exec ${quoted([process.execPath, join(ROOT, "host/cli/balsa.mjs")])} "$@"`);
		for (const { name, ready, start, variables = [] } of boxes) {
			for (const path of ["data", "tmp"]) mkdirSync(join(folder, "boxes", name, path), { recursive: true });
			script(
				`boxes/${name}/enter`,
				// As for Compose, a variable of the shell wins over the file.
				'test -n "$BALSA_CLUSTER_ID" || test ! -e ops/.env || . ops/.env',
				`cd boxes/${name}`,
				`exec ip netns exec ${name} env -u BALSA_CLUSTER_ID ${variables.join(" ")} "$@"`,
			);
			script(`boxes/${name}/start`, ...start);
			if (ready !== undefined) script(`boxes/${name}/ready`, ready);
		}
		const hosts = boxes.map(({ address, name }) => `${address} ${name} ${name}.default.svc\n`);
		writeFileSync(join(folder, "hosts"), `127.0.0.1 localhost\n${hosts.join("")}`);
		script(
			"steps",
			`. ${quoted([join(import.meta.dirname, "engines.sh")])}`,
			"trap 'test $? = 0 || tail boxes/*/log >&2' EXIT",
			"mkdir ops; mount -t tmpfs none /run; mount --bind hosts /etc/hosts",
			"ip link set lo up; ip link add name hub type bridge; ip link set hub up",
			`ip address add ${boxes[0].address.replace(/\d+$/, "1")}/24 dev hub`,
			...boxes.map(({ address, name }, at) => `plug ${name} ${address} to-${at}`),
			steps("Members on servers"),
			...commands,
		);
		const words = ["--net", "--mount", "--pid", "--mount-proc", "--fork", "--kill-child", "./steps"];
		const options = { cwd: folder, env: environmentIn(folder), timeout: LIMIT_MS, killSignal: "SIGKILL" as const };
		return (await promisify(execFile)("unshare", words, options)).stdout;
	}

	/** @returns the commands of a client that goes on at the address in the list of members, as Patroni does */
	function asClient(endpoint: string, locks: number): string {
		return `
			patiently etcdctl --endpoints ${endpoint} member list > members
			url=$(head -n 1 members | cut -d , -f 5 | tr -d " ")
			for lock in $(seq ${locks}); do etcdctl --endpoints $url --dial-timeout 30s lock backup --ttl 600 true; done
			echo "${locks} locks at $url"`;
	}

	for (const [cluster, adapt, locks] of [["a new", String, LOCKS] as const, ["an existing", earlier, 1] as const]) {
		it(`run ${cluster} cluster with the file for Compose`, async () => {
			// The engine forwards the published port.
			const forward = `const net = require("node:net");
				net.createServer((near) => {
					const far = net.connect(2379, "gateway");
					require("node:stream").pipeline(near, far, near, () => {});
				}).listen(2379, "127.0.0.1");`;
			const published = `${quoted([process.execPath, "-e", forward])} &`;
			const commands = [adapt(steps("With Compose")), published, asClient("127.0.0.1:2379", locks)];
			assert.match(await type(composeBoxes(), ...commands), RegExp(`^${locks} locks at http://127.0.0.1:2379$`, "m"));
			if (locks === LOCKS) assert.match(readFileSync(join(folder, "ops/.env"), "utf8"), /^BALSA_CLUSTER_ID=\w{16}\n$/);
		});

		it(`run ${cluster} cluster with the file for Kubernetes, whose probe tells which member is ready`, async () => {
			const cutOff = `
				ip link set to-2 down
				patiently boxes/balsa-1/ready
				boxes/balsa-3/ready || echo "member 3 is not ready"`;
			const commands = [adapt(steps("With Kubernetes")), asClient("balsa-gateway:2379", locks)];
			const out = await type(kubernetesBoxes(), ...commands, locks === LOCKS ? cutOff : "");
			assert.match(out, RegExp(`^${locks} locks at http://balsa-gateway.default.svc:2379$`, "m"));
			if (locks === LOCKS) assert.match(out, /^member 3 is not ready$/m);
		});
	}

	it("run a new cluster with the unit for systemd", async () => {
		const onEach = ["1", "2", "3"].map((id) =>
			steps("With systemd")
				.replace(/(--id |@)1/g, `$1${id}`)
				.replace("balsa format", `cp -r keys boxes/${id}; boxes/${id}/enter balsa format`),
		);
		const gateway =
			"balsa gateway --cluster 192.168.1.11:7000 --cluster-id 8f0c9a3b5d17e642 --secret-file keys/cluster.key &";
		const out = await type(systemdBoxes(), ...onEach, gateway, asClient("127.0.0.1:2379", LOCKS));
		assert.match(out, RegExp(`^${LOCKS} locks at`, "m"));
	});
});

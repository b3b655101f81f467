import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { join } from "node:path";
import { suiteFolder } from "../../folders.ts";
import { useQuickTime } from "../../quick-time.ts";
import { describeEtcdctl, etcdctl } from "./etcdctl.ts";
import { curl } from "./http.ts";
import { ServedCluster } from "./served-cluster.ts";

describeEtcdctl("etcdctl and curl over TLS", () => {
	useQuickTime();
	let served: ServedCluster;
	const folder = suiteFolder();
	const file = (name: string) => join(folder, name);

	/** Makes a key, and a certificate that `ca` has signed. Without `ca` it signs itself. */
	function certify(name: string, ca?: string): void {
		const by = ca === undefined ? [] : ["-CA", file(`${ca}.pem`), "-CAkey", file(`${ca}.key`)];
		const words = ["req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:prime256v1", "-nodes", ...by];
		const subject = ["-subj", `/CN=${name}`, "-addext", "subjectAltName=IP:127.0.0.1", "-days", "2"];
		execFileSync("openssl", [...words, ...subject, "-keyout", file(`${name}.key`), "-out", file(`${name}.pem`)], {
			stdio: "pipe",
		});
	}

	before(async () => {
		certify("authority");
		certify("stranger");
		for (const name of ["gateway", "client"]) certify(name, "authority");
		served = await ServedCluster.start();
	});
	after(() => served.stop());

	const ask = (port: number, ...words: string[]) => etcdctl(`https://127.0.0.1:${port}`, words);
	/** Without trust, etcdctl tries again until its time is over. */
	const BRIEFLY = ["--dial-timeout", "1s", "--command-timeout", "2s"];

	it("trusts the gateway's certificate", async () => {
		const tls = { certFile: file("gateway.pem"), keyFile: file("gateway.key") };
		const { port } = await served.open({ tls });
		assert.equal(await ask(port, "put", "a", "1", "--cacert", file("authority.pem")), "OK\n");
		assert.match(await ask(port, "put", "a", "2", "--cacert", file("stranger.pem"), ...BRIEFLY), /^Error: /);
	});

	it("needs a certificate of its own if the gateway says so", async () => {
		const tls = {
			certFile: file("gateway.pem"),
			keyFile: file("gateway.key"),
			trustedCaFile: file("authority.pem"),
		};
		const { port } = await served.open({ tls });
		const of = (name: string) => [
			"--cacert",
			file("authority.pem"),
			"--cert",
			file(`${name}.pem`),
			"--key",
			file(`${name}.key`),
		];
		assert.equal(await ask(port, "put", "a", "3", ...of("client")), "OK\n");
		assert.match(await ask(port, "put", "a", "4", ...of("stranger"), ...BRIEFLY), /^Error: /);
		assert.match(await ask(port, "put", "a", "5", "--cacert", file("authority.pem"), ...BRIEFLY), /^Error: /);
		assert.equal(await ask(port, "get", "a", "--print-value-only", ...of("client")), "3\n");
		for (const version of ["--http1.1", "--http2", "--no-alpn"]) {
			const get = [version, `https://127.0.0.1:${port}/v3/kv/range`, "-d", '{"key":"YQ=="}', "-w", "%{http_version}"];
			assert.match(await curl(...get, ...of("client")), RegExp(`"value":"Mw==".*}${version === "--http2" ? 2 : 1.1}$`));
			await assert.rejects(curl(...get, ...of("stranger")));
			await assert.rejects(curl(...get, "--cacert", file("authority.pem")));
		}
	});
});

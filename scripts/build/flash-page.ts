/** Builds the page that flashes an ESP32 (host/page/flasher). A browser opens it from a web server, or as a file. */
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { build } from "esbuild";
import { BUILD, ROOT } from "../../host/paths.ts";

const FOLDER = join(BUILD, "site", "flash");

function licenceOf(folder: string): string {
	const read = (file: string) => readFileSync(join(ROOT, folder, file), "utf8");
	const { license, name } = JSON.parse(read("package.json"));
	const files = readdirSync(join(ROOT, folder)).filter((file) => /^licen[cs]e/i.test(file));
	return [`${name} (${license})`, ...files.map(read)].join("\n\n");
}

/** @returns the path of its index.html */
export async function buildFlashPage(): Promise<string> {
	const { metafile } = await build({
		absWorkingDir: ROOT,
		entryPoints: ["host/page/flasher/index.html", "host/page/flasher/main.ts"],
		outdir: FOLDER,
		bundle: true,
		minify: true,
		metafile: true,
		target: "es2022",
		loader: { ".html": "copy" },
	});
	const packages = Object.keys(metafile.inputs).flatMap(
		(path) => path.match(/.*node_modules\/(?:@[^/]+\/)?[^/]+/) ?? [],
	);
	writeFileSync(join(FOLDER, "licences.txt"), [...new Set(packages)].map(licenceOf).join("\n\n"));
	return join(FOLDER, "index.html");
}

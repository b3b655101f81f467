/**
 * The options of esbuild with which Node.js runs our code fastest.
 * @type {import("esbuild").BuildOptions}
 */
export const FOR_NODE = {
	bundle: true,
	format: "esm",
	platform: "node",
	target: "node20",
	// Puts the values of constants in their places.
	minifySyntax: true,
	// A field that is first defined as undefined hides its type from V8.
	tsconfigRaw: { compilerOptions: { useDefineForClassFields: false } },
};

/**
 * To save flash in the plain image, manifest-library.json lets tsc compile the fields of the classes in `core/` and
 * `application/` to assignments. That changes their order, so it leaves out `core/raft`, whose speed depends on the order
 * most.
 * @param root the folder that has those two
 * @returns true if the manifest's rule applies to this source
 */
export function assignsFields(source: string, root: string): boolean {
	const isIn = (folder: string) => source.startsWith(`${root}/${folder}/`);
	return isIn("application") || (isIn("core") && !isIn("core/raft"));
}

/**
 * To save flash in the plain image, manifest-library.json lets tsc compile the fields of the core's classes to
 * assignments. That changes their order, so it leaves out `core/raft`, whose speed depends on the order most.
 * @param core the path of that folder
 * @returns true if the manifest's rule applies to this source
 */
export function assignsFields(source: string, core: string): boolean {
	return source.startsWith(`${core}/`) && !source.startsWith(`${core}/raft/`);
}

/** The modules that are public for Moddable. All others are internal, even if an example imports them. */

/** By module: its public exports, or none if all are public. */
export type Modules = { [module: string]: readonly string[] };

/** For a state machine of one's own: docs/state-machine.md. */
const FOR_STATE_MACHINES: Modules = {
	"core/bytes": ["crc32c"],
	"core/entry": ["ENTRY_COMMAND"],
	"core/reasons": [],
	"core/reply": [],
	"core/state-machine": [],
};

/** For Balsa in one's own application: examples/moddable/README.md. */
const FOR_APPLICATIONS: Modules = {
	"core/configuration": [],
	"core/limits": [],
	"core/ports": [],
	"core/raft/data/role": [],
	"core/replica/format": ["formatNode", "joiningConfiguration"],
	"core/replica/lsm/replica": ["LsmReplica"],
	"core/replica/replica": [],
	"platform/moddable/clock": [],
	"platform/moddable/entropy": [],
	"platform/moddable/flash": [],
	"platform/moddable/gauges": [],
	"platform/moddable/network": [],
	"platform/moddable/station": [],
	"platform/native/cipher": [],
	"platform/native/firmware": [],
	"platform/native/update": ["limitTrial"],
};

export function publicModules(): Modules {
	return { ...FOR_STATE_MACHINES, ...FOR_APPLICATIONS };
}

/** The flash and the settings of a chip after `balsa adopt`, in a cluster of one member. */
import { Configuration, ROLE_VOTER } from "../../../core/configuration.ts";
import { SECRET_BYTES } from "../../../core/journal/secret.ts";
import { MAY_READ, MAY_WRITE, SALT_BYTES } from "../../../core/replica/kv/users.ts";
import { keyOfUser } from "../../../core/secure/keys.ts";
import { CONTACTS, ENROLMENT, enrolmentText } from "../../../firmware/application/client/enrolment.ts";
import { DEFAULT_PORT, parseAddress, parseJoiner } from "../../../firmware/board/identity.ts";
import { NODE_CIPHER } from "../../../platform/node/drivers/cipher.ts";
import { formattedImage } from "../../../platform/node/member/image.ts";
import { profileNamed } from "../../../platform/node/member/profile.ts";
import type { Plan } from "../../../platform/qemu/chip/plan";
import { encode, keyOf } from "../../admin/user-records.ts";

const CLUSTER = "5d1c0a7be2f94c36";
const MEMBER = parseJoiner(CLUSTER, "1.1");
const ADDRESS = "192.168.100.101";
const SECRET = { id: 1, bytes: new Uint8Array(SECRET_BYTES).fill(0xab) };
const CLIENT = 101;

/** A member takes the memory for a full cluster and a full store at its start, so one with an empty store is enough. */
export function journalOf(profile: string, hasKey: boolean): Uint8Array {
	const { limits, partitionBytes } = profileNamed(profile);
	const members = new Configuration(limits.members);
	members.add(MEMBER.id, MEMBER.incarnation, ROLE_VOTER, parseAddress(ADDRESS), DEFAULT_PORT);
	return formattedImage(MEMBER, members, limits, partitionBytes, 0, hasKey ? [SECRET] : []);
}

export function adopted(isClient: boolean): Pick<Plan, "record" | "settings"> {
	const ssid = "barn";
	if (!isClient) return { settings: { ssid, mac: "000000000000", identity: `${CLUSTER}/1.1` } };
	const salt = Buffer.alloc(SALT_BYTES);
	const key = Buffer.from(keyOfUser(NODE_CIPHER, MEMBER, SECRET, CLIENT, salt)).toString("hex");
	const value = encode({ name: "client", prefix: Buffer.alloc(0), rights: MAY_READ | MAY_WRITE, salt });
	return {
		settings: {
			ssid,
			[ENROLMENT]: enrolmentText(CLUSTER, CLIENT, `${SECRET.id} ${key}`, ""),
			[CONTACTS]: `1=${ADDRESS}`,
		},
		record: { key: [...keyOf(CLIENT)], value: [...value] },
	};
}

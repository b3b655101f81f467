/** The first module of an emulated board of profile F without a program. */
import { bootMember } from "./emulated/boot.ts";
import chipMain from "./main-lsm.ts";

export default function main(): void {
	bootMember(chipMain);
}

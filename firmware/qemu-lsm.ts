/** The first module of an emulated board of profile F without a program. */
import { bootMember } from "./emulated/boot";
import chipMain from "./main-lsm";

export default function main(): void {
	bootMember(chipMain);
}

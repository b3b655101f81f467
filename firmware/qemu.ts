/** The first module of an emulated board of profile M without a program. */
import { bootMember } from "./emulated/boot";
import chipMain from "./main";

export default function main(): void {
	bootMember(chipMain);
}

/** The first module of an emulated board of profile M without a program. */
import { bootMember } from "./emulated/boot.ts";
import chipMain from "./main.ts";

export default function main(): void {
	bootMember(chipMain);
}

/**
 * An image on trial may have renamed a job, which would then run beside the old boards' job. So each job and each output
 * that it opens is held back until `balsa update` has seen it (member/job-report.ts), or the image is confirmed.
 */
import { FIRMWARE_PHASE, PHASE_ON_TRIAL } from "../../core/ports.ts";
import type { Host } from "../access/host.ts";

export function isOnTrial({ firmware }: Host): boolean {
	return firmware?.state(FIRMWARE_PHASE) === PHASE_ON_TRIAL;
}

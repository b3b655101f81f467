/** Only a program with manifest-alerts.json has this module, because ESP-IDF's client and its certificates take flash. */
import type { Poster } from "../../../application/alerts/post.ts";

export const postBegin: Poster["postBegin"];
export const postOutcome: Poster["postOutcome"];

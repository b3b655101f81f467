/** The releases, whose stored data every later version reads. */
export interface Release {
	readonly version: string;
	readonly commit: string;
	/** The highest that it speaks. */
	readonly level: number;
}

/** From the oldest on. */
export const RELEASES: readonly Release[] = [
	{ version: "0.1.0", commit: "2337fb36", level: 1 },
	{ version: "0.2.0", commit: "7e72d250", level: 3 },
	{ version: "0.3.0", commit: "94087368", level: 3 },
	{ version: "0.4.0", commit: "9ab0f7c5", level: 4 },
	{ version: "0.5.0", commit: "04afc065", level: 5 },
	{ version: "0.6.0", commit: "24c49dbc", level: 6 },
	{ version: "0.7.0", commit: "5561ee84", level: 7 },
	{ version: "0.8.0", commit: "52182f03", level: 8 },
	{ version: "0.9.0", commit: "9e72a74b", level: 9 },
];

export const LAST_RELEASE = RELEASES[RELEASES.length - 1];

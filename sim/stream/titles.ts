/** The stories by their names in links. They stand apart from their scripts, which need the whole simulator. */
export const TITLES = Object.freeze({
	pump: "The pump",
	election: "An election",
	"lost-append": "A lost append",
	partition: "A partition",
	"figure-7": "Figure 7",
	"figure-8": "Figure 8",
	"power-cut": "A power cut",
	rot: "A rotten entry",
	lock: "A lock",
	membership: "A new member",
	replacement: "A rolling replacement",
});

export type Story = keyof typeof TITLES;

export function isStory(name: string): name is Story {
	return Object.keys(TITLES).includes(name);
}

/** The flags of a watch and the kinds of its events. The store and the wire use the same numbers. */

/** Flag of a watch: events come with empty values. */
export const WITHOUT_VALUES = 1;
/** Flag of a watch: puts are left out. */
export const WITHOUT_PUTS = 2;
/** Flag of a watch: deletions are left out. */
export const WITHOUT_DELETIONS = 4;
/** Flag of a watch: each event includes the key's previous state. */
export const WITH_BEFORE = 8;

/** Kinds of events. */
export const EVENT_PUT = 1;
export const EVENT_DELETION = 2;
/** Added to an event's kind: the key's previous state follows. */
export const HAS_BEFORE = 4;
/**
 * Added to an event's kind: the key existed before, but its previous state would make the event too long for a page.
 */
export const LACKS_BEFORE = 8;

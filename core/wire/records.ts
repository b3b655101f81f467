/**
 * What a node records about itself (core/replica/recorder.ts), as it answers METRICS and RECORDS. Both answers are
 * sequences of unsigned CBOR integers. Times are microseconds, and moments count from the node's boot.
 */

// METRICS: the number of the status's columns, the status, and then a metric, a label and a value for each sample.
// Counters begin at 0 with each boot, and one that is still 0 may be missing.

/** Events by their number in core/events.ts. */
export const METRIC_EVENTS = 1;
/** How often the node saw a leader of a new term, and the last such term. */
export const METRIC_LEADER_CHANGES = 2;
export const METRIC_LEADER_TERM = 3;
/** Committed writes of clients by the first bucket of LATENCY_BUCKETS_MS that holds their latency; and its sum. */
export const METRIC_COMMITS = 4;
export const METRIC_COMMIT_TIME = 5;
/** Writes of clients that were not seen committed, and reads that consensus did not confirm, by their reason. */
export const METRIC_PROPOSALS_FAILED = 6;
export const METRIC_READS_FAILED = 7;
export const METRIC_PROPOSALS_PENDING = 8;
/** Duration of the last handshake, by the member's id. */
export const METRIC_ROUND_TRIP = 9;
/** Valid datagrams from clients, and datagrams to them. */
export const METRIC_REQUESTS = 10;
export const METRIC_RESPONSES = 11;
export const METRIC_COMPACT_REVISION = 12;
/** Watches that wait, and watches that asked for a revision that the history had forgotten. */
export const METRIC_WATCHES = 13;
export const METRIC_SLOW_WATCHES = 14;
/** Leases whose end this node has proposed as the leader. */
export const METRIC_LEASES_EXPIRED = 15;
/** Erases by REGION of core/journal/medium/medium.ts; and those of the most worn sector since the format. */
export const METRIC_ERASES = 16;
export const METRIC_ERASE_CYCLES = 17;
/** The longest turn that has written or applied something. */
export const METRIC_LONGEST_TURN = 18;
/** The last moment at which the node wrote a snapshot. */
export const METRIC_SNAPSHOT_MOMENT = 19;
/** As the gauges of core/ports.ts. */
export const METRIC_HEAP_FREE_MIN = 20;
export const METRIC_RESET_REASON = 21;
export const METRIC_COLLECTION_TIME = 22;
/** Only while the store has no room for a new key with the longest value: 1. */
export const METRIC_STORE_FULL = 23;
/** The fingerprint of the limits (core/limits.ts), by which a backup finds the profile. Release 0.1.0 sends none. */
export const METRIC_LIMITS = 24;
/** Only with the spare path: its meeting channel; and by the id of each other member, 1 if it answers there, else 0. */
export const METRIC_SPARE_CHANNEL = 25;
export const METRIC_SPARE_REACHES = 26;

/** Upper bounds. */
export const LATENCY_BUCKETS_MS: readonly number[] = Object.freeze([1, 2, 5, 10, 20, 50, 100, 500, Infinity]);

// RECORDS: the boot, the present moment, how many rows the ring has taken in this boot, and then up to PAGE_ROWS rows,
// the latest first. The request's limit is 256 times the ring, plus the number of latest rows to skip.

/** Rows: moment, event, and its three numbers (core/events.ts). A peer slot is replaced by the node's id, or by 0. */
export const RING_EVENTS = 0;
/** Rows: the moments at which entries were on flash and at which their turn began; first and last index; last term. */
export const RING_WRITES = 1;
/** Rows: the moments of a client's answer and of its request; index; modification revision or 0; `requestId`. */
export const RING_ANSWERS = 2;
export const RINGS = 3;
/** How many of the latest rows the ring of events keeps, and each of the others. */
export const EVENT_ROWS = 64;
export const WRITE_ROWS = 32;
export const ROW_COLUMNS = 5;
export const PAGE_ROWS = 16;

// RECORDS with the limit RECORD_PROGRAM: how the program beside the node has failed, the microseconds since then, and the
// code of each character of its error. The answer is empty if there is no program, or if it has not failed.

export const RECORD_PROGRAM = 0xffff;
export const ERROR_LENGTH_MAX = 200;

/** The boot before this one was the trial of another image. The error, if there is one, is that image's. */
export const PROGRAM_ROLLED_BACK = 1;
/** Only from 0.9.0: nobody has caught the error of a full store. */
export const PROGRAM_ERROR = 2;
/** The boot before this one ended with a crash. */
export const PROGRAM_CRASHED = 3;
/** The program has crashed, and its restart waits for the end of an outage or a full store. Or it has made no `Cluster`. */
export const PROGRAM_ENDED = 4;
export const PROGRAM_LEFT_OUT = 5;

/**
 * RECORDS with this limit: the jobs of the program beside the node (application/member/job-report.ts). The answer is
 * empty if there is no program. The question also releases the jobs that an image on trial holds back.
 */
export const RECORD_JOBS = 0xfffe;

/**
 * RECORDS with this limit, plus the number of rows to skip: the jobs with their pins and faults, and the board's own outputs.
 * The answer is empty if there is no program.
 */
export const RECORD_WORK = 0xfc00;

/**
 * RECORDS with this limit: the problems of the program beside the node, as the bytes of a report (problems.ts). The answer
 * is empty if there are none.
 */
export const RECORD_PROBLEMS = 0xfffd;

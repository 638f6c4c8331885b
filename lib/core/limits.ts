/**
 * Limits on the size of inputs. Each is far above real use and is checked before a simulation starts, so that
 * a typo gets an error instead of exhausting time or memory. `docs/reference/limits.md` shows these comments.
 */
import { DataError } from "./errors.ts";

export const LIMITS = {
  /** Bytes in a file that is read whole: a JSON object, tool output, or a round-trip or scaling table. */
  fileBytes: 64e6,
  /** Rows in a schedule, a price list, or a table setting, such as a trace of LLM requests. */
  tableRows: 2e6,
  /** Characters in the first line of such a table, unless it is JSON. */
  lineLength: 1e6,
  /** Arrivals in a replayed recording, which is copied to every worker thread. */
  arrivals: 5e6,
  /** Levels of nested JSON arrays and objects. */
  jsonDepth: 100,
  /** Nodes in any system. */
  nodes: 1e6,
  /** Nodes that each keep little state about their peers, as in Raft, a service graph, or a partitioned store. */
  fleetNodes: 1e5,
  /**
   * Nodes that each keep state about every peer, as in most consensus protocols. One number per pair takes
   * over 3 GB.
   */
  groupNodes: 20_000,
  /** Replication groups or partitions in one system. */
  groups: 1e5,
  /** Nodes times groups, partitions, or task slots. Every node has timers for every group. */
  nodesTimesGroups: 2e6,
  /** Peers that a node contacts in one round of gossip. */
  gossipFanOut: 1e5,
  /** Services in one chain of calls. */
  callDepth: 200,
  /** Calls that one request causes in a service graph, without retries. */
  callsPerRequest: 1e5,
  /** Tasks in all stages of one job. */
  tasksPerJob: 1e6,
  /** Operators and parentheses in one statement of a model that is given as text. */
  statementOperators: 1500,
  /** Statements in such a model. */
  statements: 1000,
  /** Points at which `sweepModel`, or the chart of a formula, evaluates a model. */
  modelPoints: 1e6,
  /** Values in one `linspace` or `logspace`. */
  gridValues: 1e7,
  /** Designs in one scenario. */
  designs: 2000,
  /** Sites among which `place` chooses. The search grows with the square of this number. */
  placeSites: 500,
  /**
   * Estimated events that periodic timers cause in one run. This is not checked if the length of the run is
   * unknown, as with closed-loop clients or a recovery condition.
   */
  timerEvents: 1e9,
  /**
   * Times that a recurring fault or a stall starts in one run, on all nodes together. A run counts as at least one
   * second long, also if its length is unknown.
   */
  faultStarts: 1e7,
};

/** The end of an error about a size that someone may really want. */
export const HOW_TO_LIFT = "; liftLimits() or PROTOLAB_LIMITS=off allows more";

const [QUOTE, BACKSLASH, COMMA, OPEN_LIST, OPEN_OBJECT, CLOSE_LIST, CLOSE_OBJECT] = [...'"\\,[{]}'].map(
  (sign) => sign.charCodeAt(0),
);

/**
 * Scans the JSON array or object at the start of a text without parsing it, and returns the largest
 * number of entries in it or in any array or object inside it.
 *
 * @param where the file or setting, for the error
 * @param maxEntries the scan stops once it has seen more entries
 * @throws DataError if the value is nested so deeply that a recursive walk could overflow the stack
 */
export function scanJson(
  where: string,
  pieces: Iterable<string>,
  maxEntries = Number.POSITIVE_INFINITY,
): number {
  let depth = 0;
  let most = 1;
  /** Entries so far in the open array or object at each depth. */
  const entries = [0];
  let inString = false;
  let i = 0;
  for (const text of pieces) {
    for (; i < text.length; i++) {
      const code = text.charCodeAt(i);
      if (inString) {
        if (code === BACKSLASH) i++;
        else if (code === QUOTE) inString = false;
      } else if (code === QUOTE) inString = true;
      else if (code === COMMA) {
        most = Math.max(most, ++entries[depth]);
        if (most > maxEntries) return most;
      } else if (code === CLOSE_LIST || code === CLOSE_OBJECT) {
        if (--depth <= 0) return most;
      } else if (code === OPEN_LIST || code === OPEN_OBJECT) {
        if (++depth > LIMITS.jsonDepth)
          throw new DataError(`${where}: JSON must be nested <= ${LIMITS.jsonDepth} levels deep, got more`);
        entries[depth] = 1;
      }
    }
    // An escape at the end of a piece skips the first character of the next one.
    i -= text.length;
  }
  return most;
}

/** Rejects a text that starts with JSON that is nested too deeply. Ignores any other text. */
export function rejectDeepJson(where: string, text: string): void {
  if (text.length > LIMITS.jsonDepth && /^\s*[[{]/.test(text)) scanJson(where, [text]);
}

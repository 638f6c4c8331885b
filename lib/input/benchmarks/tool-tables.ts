/**
 * Recognizes the per-request tables of known load generators, whose column names do not state their units.
 */

/** The table format of one tool. */
interface ToolTable {
  readonly tool: string;
  /** Columns that identify the tool. */
  readonly columns: readonly string[];
  /** The column of total response time, and its unit as units per second. */
  readonly latency: readonly [name: string, unit: number];
  /** The column that holds each request's send time. */
  readonly sent?: string;
}

const TABLES: readonly ToolTable[] = [
  { tool: "JMeter", columns: ["elapsed", "label", "Latency"], latency: ["elapsed", 1e3], sent: "timeStamp" },
  { tool: "hey", columns: ["response-time", "offset"], latency: ["response-time", 1], sent: "offset" },
  { tool: "ApacheBench", columns: ["ctime", "dtime", "ttime"], latency: ["ttime", 1e3], sent: "seconds" },
  { tool: "vegeta", columns: ["attack", "seq", "latency"], latency: ["latency", 1e9], sent: "timestamp" },
  { tool: "curl", columns: ["time_total"], latency: ["time_total", 1] },
];

/** Returns the known format that has these columns, or undefined. */
export const toolTable = (names: readonly string[]): ToolTable | undefined =>
  TABLES.find(({ columns }) => columns.every((name) => names.includes(name)));

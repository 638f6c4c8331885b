/**
 * Finds the failed requests that a benchmark reports. Errors usually return much sooner than real replies, so
 * a run with many of them looks faster than the system is.
 */
import { DataError } from "../../core/errors.ts";
import { choicesIn, WITH_ERRORS } from "../file-text.ts";
import { nameKey } from "../tables/named-table.ts";
import type { NumberTable } from "../tables/number-columns.ts";
import { goYcsbTotal } from "./go-ycsb.ts";
import { wrkRunOf } from "./wrk-run.ts";

/** The failures in a benchmark's output. */
export interface Failures {
  readonly failed: number;
  /** Number of all requests, or 0 if the output does not state it. */
  readonly total: number;
}

/** Adds up all numbers that a pattern captures. */
const sumOf = (text: string, pattern: RegExp): number =>
  [...text.matchAll(pattern)]
    .flatMap((match) => match.slice(1))
    .reduce((sum, part) => sum + Number(part ?? 0), 0);

/** Returns the lines below each heading, up to the next empty line. */
const sections = (text: string, heading: string): string =>
  text
    .split(heading)
    .slice(1)
    .map((rest) => rest.split(/\n\s*\n/)[0])
    .join("\n");

const fromRatio = (fraction: number, total: number): Failures => ({
  failed: Math.round(fraction * total),
  total,
});

const otherLengths = (text: string): number => sumOf(text, /, Length: (\d+)/g);

/** Whether ApacheBench's replies of another length had no body at all, as when the server closes the connection. */
function areEmpty(text: string): boolean {
  const length = sumOf(text, /Document Length:\s+(\d+)/g);
  const usual = sumOf(text, /Complete requests:\s+(\d+)/g) - otherLengths(text);
  return length > 0 && sumOf(text, /HTML transferred:\s+(\d+)/g) === usual * length;
}

/** Returns a note if ApacheBench lists replies that may be failures or just pages of another size. */
export const lengthNotes = (text: string): string[] =>
  otherLengths(text) === 0 || areEmpty(text)
    ? []
    : [
        `${otherLengths(text)} replies differ in length from the first, and count as successes; if the page has a fixed size, they failed`,
      ];

/** For each tool, a marker of its output and a function that counts its failures. */
const TOOLS: readonly (readonly [marker: RegExp, count: (text: string) => Failures])[] = [
  [
    /\d requests in /, // wrk and wrk2, whose timeouts are only slow replies
    (text) => {
      const errors = sumOf(text, /Socket errors: connect (\d+), read (\d+), write (\d+)/g);
      const lost = errors - (wrkRunOf(text)?.unopened ?? 0);
      const failed = sumOf(text, /Non-2xx or 3xx responses: (\d+)/g);
      return { failed: failed + lost, total: sumOf(text, /\b(\d+) requests in /g) + lost };
    },
  ],
  [
    /Complete requests:/, // ab, which counts a reply of another length as failed
    (text) => {
      const lost = sumOf(text, /Failed requests:\s+(\d+)/g) - otherLengths(text);
      const errors = sumOf(text, /Non-2xx responses:\s+(\d+)/g);
      const empty = areEmpty(text) ? otherLengths(text) : 0;
      // An error may itself have no body.
      return { failed: lost + Math.max(errors, empty), total: sumOf(text, /Complete requests:\s+(\d+)/g) };
    },
  ],
  [
    /(?:Status code|Error) distribution:/, // hey, oha, ghz, and etcd's benchmark
    (text) => {
      const codes = sections(text, "Status code distribution:");
      const replies = sumOf(codes, /\]\s+(\d+) responses/g);
      const good = sumOf(codes, /\[(?:[123]\d\d|OK)\]\s+(\d+) responses/g);
      // ghz lists its errors twice, and oha lists the requests that were in flight when the run ended.
      const errors = /\[[A-Z]/.test(codes)
        ? 0
        : sumOf(sections(text, "Error distribution:"), /\[(\d+)\](?!\s+aborted due to deadline)/g);
      const total = codes === "" ? sumOf(sections(text, "histogram:"), /\[(\d+)\]/g) : replies;
      return { failed: replies - good + errors, total: total + errors };
    },
  ],
  [
    /\b1xx - \d/, // bombardier
    (text) => ({
      failed: sumOf(text, /\b(?:[45]xx|others) - (\d+)/g),
      total: sumOf(text, /\b(?:\dxx|others) - (\d+)/g),
    }),
  ],
  [
    /Success\s+\[ratio\]/, // vegeta
    (text) =>
      fromRatio(
        1 - sumOf(text, /Success\s+\[ratio\]\s+([\d.]+)%/g) / 100,
        sumOf(text, /Requests\s+\[total.*?\]\s+(\d+)/g),
      ),
  ],
  [
    /http_req_failed\.*: /, // k6
    (text) =>
      fromRatio(
        Number(/http_req_failed\.*: +([\d.]+)%/.exec(text)?.[1] ?? 0) / 100,
        Number(/\bhttp_reqs\.*: +(\d+)/.exec(text)?.[1] ?? 0),
      ),
  ],
  [
    /number of failed transactions:/, // pgbench, which repeats the line for each script with a dash
    (text) => {
      const failed = sumOf(text, /^\s*number of failed transactions: (\d+)/gm);
      return { failed, total: failed + sumOf(text, /transactions actually processed: (\d+)/g) };
    },
  ],
  [
    /\], Return=/, // YCSB
    (text) => ({
      failed: sumOf(text, /\], Return=(?!OK|BATCHED_OK)\w+, (\d+)/g),
      total: sumOf(text, /\], Return=\w+, (\d+)/g),
    }),
  ],
  [
    /- Takes\(s\): /, // go-ycsb
    (text) => {
      const failed = goYcsbTotal(text, "Count", "failed");
      return { failed, total: failed + goYcsbTotal(text, "Count", "successful") };
    },
  ],
];

/** Returns the number at a path in JSON, or 0. A `*` adds up the fields whose names match `keys`. */
function numberAt(value: unknown, path: string, keys = /^/): number {
  const [key, ...rest] = path.split("/");
  if (value === null || typeof value !== "object") return 0;
  const fields = Object.entries(value).filter(([name]) => (key === "*" ? keys.test(name) : name === key));
  return fields.reduce(
    (sum, [, item]) => sum + (rest.length === 0 ? Number(item) || 0 : numberAt(item, rest.join("/"), keys)),
    0,
  );
}

/** Counts the failures in the JSON of oha, vegeta, k6, autocannon, bombardier, Gatling, or artillery. */
export function failuresInJson(value: unknown): Failures {
  const at = (path: string, keys?: RegExp): number => numberAt(value, path, keys);
  const errors = at("errorDistribution/*", /^(?!aborted due to deadline)/) + at("errors");
  const k6 = (metric: string, field: string): number =>
    at(`metrics/${metric}/${field}`) + at(`metrics/${metric}/values/${field}`);
  const bad = /^(?![123]\d\d$|OK$)/;
  const candidates: readonly (readonly [failed: number, total: number])[] = [
    [at("statusCodeDistribution/*", bad) + errors, at("statusCodeDistribution/*") + errors],
    [at("status_codes/*", bad), at("status_codes/*")],
    // For k6, a "pass" of `http_req_failed` is a failed request.
    [k6("http_req_failed", "passes"), k6("http_req_failed", "passes") + k6("http_req_failed", "fails")],
    [at("non2xx") + errors, at("non2xx") + at("2xx") + errors],
    [at("result/*", /^(?:req[45]xx|others)$/), at("result/*", /^(?:req\dxx|others)$/)],
    [at("numberOfRequests/ko"), at("numberOfRequests/total")],
    [at("stats/numberOfRequests/ko"), at("stats/numberOfRequests/total")],
    [at("aggregate/counters/*", /^(?:errors\.|http\.codes\.[45])/), at("aggregate/counters/http.requests")],
  ];
  const [failed, total] = candidates.reduce((best, one) => (one[1] > best[1] ? one : best));
  return { failed, total };
}

/** Counts the failures in the text output of one run. */
export const failuresInText = (text: string): Failures =>
  TOOLS.find(([marker]) => marker.test(text))?.[1](text) ?? { failed: 0, total: 0 };

/** For each name of a column with a request's outcome, the cells that mark a failure. */
const OUTCOMES: Readonly<Record<string, RegExp>> = {
  success: /^(?:false|0|no)$/i,
  ...Object.fromEntries(
    ["statuscode", "httpcode", "responsecode", "status", "code"].map((name) => [
      name,
      /^(?:000|[45]\d\d|err(?:or)?|fail(?:ed|ure)?|ko|timeout)$/i,
    ]),
  ),
};

/** Returns a test for the rows of failed requests, or undefined if the table does not record outcomes. */
export function failedRowTest({
  names,
}: Pick<NumberTable, "names">): ((cells: readonly string[]) => boolean) | undefined {
  const keys = names.map(nameKey);
  const name = Object.keys(OUTCOMES).find((key) => keys.includes(key));
  if (name === undefined) return undefined;
  const column = keys.indexOf(name);
  // vegeta writes the code 0 if there was no reply.
  const noReply = keys.includes("attack") ? "0" : undefined;
  return (cells) => OUTCOMES[name].test(cells[column] ?? "") || (cells[column] ?? "") === noReply;
}

/** If a larger fraction of requests failed, even the median describes errors. */
export const MOSTLY_FAILED = 0.5;

/** Writes failures as in `10 of 200 requests (5%)`. */
export function failuresText({ failed, total }: Failures): string {
  const all = Math.max(failed, total);
  return `${failed} of ${all} requests (${Number(((100 * failed) / all).toPrecision(3))}%)`;
}

/**
 * Returns a note about failed requests, if there are any.
 *
 * @param path the file with its selectors
 * @param tolerated the largest acceptable fraction of failed requests
 * @throws DataError if more failed
 */
export function failureNotes(path: string, { failed, total }: Failures, tolerated: number): string[] {
  if (!(failed > 0)) return [];
  const all = Math.max(failed, total);
  const counts = failuresText({ failed, total });
  const [file, choices] = choicesIn(path);
  if (failed <= tolerated * all || choices.includes(WITH_ERRORS))
    return [`${counts} failed, which may distort the results`];
  throw new DataError(
    `${file}: at most ${100 * tolerated}% of requests may fail, got ${counts}; repeat the benchmark, or add #${WITH_ERRORS} to the file name`,
  );
}

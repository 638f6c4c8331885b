/** Parses the output of `ping` from various operating systems and locales. */
import { isIP } from "node:net";
import { DataError, show } from "../../core/errors.ts";
import type { Format, Recorded } from "../latency/output.ts";

const MS = 1000;

/** The replies and statistics for one host. */
interface Host {
  readonly times: { readonly time: number; readonly under: boolean }[];
  /** Minimum, mean, maximum, and, if printed, standard deviation. */
  summary?: readonly number[];
  lost?: string;
  answered?: number;
}

const ADDRESS = /[\da-f.:]*[.:][\da-f.:]+/gi;

/** Returns the first IP address in a line, without any trailing colon or period. */
function addressIn(line: string): string | undefined {
  const found = (line.match(ADDRESS) ?? []).flatMap((text) => [text, text.replace(/[.:]+$/, "")]);
  return found.find((text) => isIP(text) !== 0);
}

/**
 * Parses a reply such as `icmp_seq=1 ttl=57 time=12.3 ms` or `Zeit<1ms TTL=57`. For IPv6, Windows prints only
 * `time=14ms`.
 */
function parseReply(line: string): Host["times"][number] | undefined {
  const reply = /(?:([=<])\s*|bytes, )(\d+(?:[.,]\d+)?)\s*ms\b(.*)$/i.exec(line);
  const known = /\bttl\b|seq\b|\bhlim\b|: \[\d+\], /i.test(line);
  if (reply === null || !(known || (addressIn(line) !== undefined && reply[3].trim() === "")))
    return undefined;
  const under = reply[1] === "<";
  return { time: Number(reply[2].replace(",", ".")) / MS / (under ? 2 : 1), under };
}

/** Matches a line of `fping -C` output: `192.0.2.10 : 10.1 9.98 - 10.3`. */
const IN_ONE_LINE = /^(\S+) +:((?: (?:\d+(?:\.\d+)?|-)){2,})\s*$/;

/** Parses ping output into one measurement per host. */
export const pings: Format = (path, text) => {
  const lines = text.split(/\r\n|\r|\n/);
  if (!/ttl|seq|hlim|min\/avg\/max|packet loss|% loss|\d ?ms\b/i.test(text) && !IN_ONE_LINE.test(lines[0]))
    return undefined;
  const hosts = new Map<string, Host>();
  const names = new Map<string, string>();
  let current = "";
  for (const line of lines) {
    const address = addressIn(line);
    const named = /([^\s()[\]]+) ?[([]([\da-f.:]+)(?:%\w+)?[)\]]/i.exec(line);
    if (named !== null && isIP(named[2]) !== 0 && !names.has(named[2])) names.set(named[2], named[1]);
    const title = /^\W*--- (\S+) .*---/.exec(line)?.[1] ?? address;
    if (title !== undefined) current = names.get(title) ?? title;
    const host: Host = hosts.get(current) ?? { times: [] };
    const reply = parseReply(line);
    const [, , listed = ""] = IN_ONE_LINE.exec(line) ?? [];
    for (const time of listed.match(/[\d.]+/g) ?? [])
      host.times.push({ time: Number(time) / MS, under: false });
    if (reply !== undefined) host.times.push(reply);
    else readStatistics(line, host);
    if (host.times.length > 0 || host.summary !== undefined || host.lost !== undefined)
      hosts.set(current, host);
  }
  const measured = [...hosts].filter(([, { times, summary }]) => times.length > 0 || summary !== undefined);
  const [silent] = hosts.keys();
  if (measured.length === 0 && silent)
    throw new DataError(`${path}: ping output must contain replies, got none from ${show(silent)}`);
  if (measured.length === 0) return undefined;
  return {
    tool: "ping",
    kind: "host",
    measurements: measured.map(([name, host]) => ({ name, read: () => recordedOf(host) })),
  };
};

/**
 * Parses summary lines such as `4 packets received, 0% packet loss`, `min/avg/max = 0.1/0.2/0.3 ms`, and
 * `Minimum = 1ms, Maximum = 3ms, Average = 2ms`.
 */
function readStatistics(line: string, host: Host): void {
  const lost = /([\d.,]+)\s*%\s*(?:packet loss|loss|Verlust|perte|perdidos|persi)/i.exec(line)?.[1];
  if (lost !== undefined) host.lost = lost.replace(",", ".");
  const counts =
    /(\d+) packets transmitted, (\d+)/.exec(line) ?? /= (\d+), [^=]*= (\d+), [^=]*= \d+/.exec(line);
  if (counts !== null) host.answered = Number(counts[2]);
  const unix = /min\/avg\/max(?:\/\w+)? = ([\d./]+) ms/.exec(line);
  const windows = /= (\d+) ?ms, [^=]*= (\d+) ?ms, [^=]*= (\d+) ?ms/.exec(line);
  if (unix !== null) host.summary = unix[1].split("/").map((time) => Number(time) / MS);
  else if (windows !== null) host.summary = [1, 3, 2].map((i) => Number(windows[i]) / MS);
}

function recordedOf({ times, summary, lost, answered }: Host): Recorded {
  const notes = lost === undefined || Number(lost) === 0 ? [] : [`${lost}% of the packets were lost`];
  if (times.length > 0) {
    const under = times.filter((reply) => reply.under).length;
    const half = under === 0 ? [] : [`${under} replies under 1 ms read as 0.5 ms`];
    return { values: times.map(({ time }) => time), notes: [...notes, ...half] };
  }
  const [least, mean, most, deviation] = summary ?? [];
  if (deviation !== undefined) {
    const fitNote =
      "only a summary is available, so a lognormal was fitted to its mean and standard deviation";
    return { summary: { quantiles: [], least, mean, most, deviation }, notes: [...notes, fitNote] };
  }
  // The summary has no standard deviation. Assume that the minimum and the maximum each occurred once, and
  // that all other replies took the same time. Choose that time to match the reported mean.
  const others = Math.max(1, (answered ?? 0) - 2);
  const middle = Math.min(most, Math.max(least, ((others + 2) * mean - least - most) / others));
  const fitNote = "only the minimum, mean, and maximum are known, so all other times are assumed equal";
  return answered === 1
    ? { values: [mean], notes }
    : { values: [least, middle, most], weights: [1, others, 1], notes: [...notes, fitNote] };
}

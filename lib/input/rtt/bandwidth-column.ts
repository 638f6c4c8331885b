/** Reads the bandwidths between sites from a column of a table of round trips. */
import { DataError, show } from "../../core/errors.ts";
import { wordsOf } from "../tables/column-names.ts";
import type { Cell, Numerals } from "../tables/numerals.ts";

/** Matches a unit such as `mbps`, `Gbit/s`, `MB/s`, `mbit_per_s`, or `Mbit`, as its prefix and its base. */
const UNIT =
  /(?<![a-z])([kmgt]i?)?(?:(bits?|bytes?|b)(?:ps|[/_ ](?:per[_ ])?s(?:ec(?:ond)?)?)|(bit))(?![a-z])/i;

/** Separates a unit from the word before it, as in `linkKbps`. */
const spaced = (text: string): string => text.replace(/([a-z]{2})([A-Z])/g, "$1 $2");

/** Returns the bit/s of the unit in a text, or undefined if it has none. */
function unitOf(text: string): number | undefined {
  const [found, prefix = "", base = ""] = UNIT.exec(spaced(text)) ?? [];
  if (found === undefined) return undefined;
  // In a name of capitals, such as `BANDWIDTH_MBPS`, the B does not stand for bytes.
  const isBytes = /^byte/i.test(base) || (base === "B" && found !== found.toUpperCase());
  const power = prefix === "" ? 0 : 1 + "kmgt".indexOf(prefix[0].toLowerCase());
  return (isBytes ? 8 : 1) * (prefix.length === 2 ? 1024 : 1000) ** power;
}

/** The words that name the capacity of a link. */
const CAPACITY =
  /^(?:bandwidths?|bw|capacity|cap|limit|speed|(?:up)?link|line|bottleneck|max(?:imum)?|avail(?:able)?|provisioned)$/;

/** The words that may stand beside them. Any other word could make the column a load, a price, or a spread. */
const QUALIFIERS = [
  "rate",
  "bitrate",
  "throughput",
  "in",
  "of",
  "per",
  "between",
  "inter",
  "cross",
  "total",
  "egress",
  "net",
  "network",
  "wan",
  "path",
  "pair",
  "port",
  "nic",
  "site",
  "sites",
  "region",
  "dc",
  "tcp",
  "udp",
  "avg",
  "average",
  "mean",
  "median",
  "p50",
  "nominal",
  "effective",
  "estimated",
  "measured",
  "iperf",
  "iperf3",
];

/** Whether a heading names a capacity, or is only a unit. */
function isCapacity(heading: string): boolean {
  const words = wordsOf(numberOf(spaced(heading)));
  if (words.length === 0) return unitOf(heading) !== undefined;
  const nouns = words.filter((word) => !QUALIFIERS.includes(word));
  return nouns.length > 0 && nouns.every((word) => CAPACITY.test(word));
}

/**
 * Returns the index of the only column of link capacities that states its unit, or -1.
 *
 * @param cells the first row below the header, whose cells may have the unit
 */
export function bandwidthColumn(names: readonly string[], cells: readonly string[]): number {
  const found = [...names.keys()].filter(
    (column) =>
      isCapacity(names[column]) && (unitOf(names[column]) ?? unitOf(cells[column] ?? "")) !== undefined,
  );
  return found.length === 1 ? found[0] : -1;
}

/** Returns a cell's text without its unit. */
export const numberOf = (text: string): string => text.replace(UNIT, "").trim();

/** Returns a cell's bandwidth in bit/s. */
export function bandwidthIn(path: string, { text, line, column }: Cell, numerals: Numerals): number {
  const number = numberOf(text);
  const own = unitOf(text);
  const value = (numerals.read(number) ?? 0) * (own ?? unitOf(column) ?? 0);
  if (value > 0) return value;
  throw new DataError(
    `${path}:${line}: column ${show(column)} must be a bandwidth > 0, or empty for no limit, got ${show(text)}`,
  );
}

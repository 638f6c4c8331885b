/** Reads redis.conf and sentinel.conf. */
import type { Product } from "../product.ts";
import {
  type ConfigFile,
  type Entry,
  linesOf,
  named,
  nativeValues,
  type Reader,
  type Section,
  type Value,
  valueFrom,
  wordsOf,
} from "./entries.ts";
import type { Includes } from "./includes.ts";

/** Servers and sentinels in a scenario that does not give their number. */
const USUAL_COUNT = 3;
const DEFAULT_PRIORITY = "100";

/** Parses a file. The name of a sentinel's directive is `sentinel` and its second word. */
function parse({ path: file, text }: ConfigFile, includes: Includes): Entry[] {
  return linesOf(text).flatMap((whole, i): Entry[] => {
    const [first, ...args] = wordsOf(whole);
    if (first === undefined) return [];
    const name = (/^sentinel$/i.test(first) ? `${first} ${args.shift()}` : first).toLowerCase();
    const entry = {
      file,
      line: i + 1,
      name,
      args,
      isNeutral: name.endsWith("-priority") && args[0] === DEFAULT_PRIORITY,
    };
    return name === "include"
      ? includes.follow(entry, args[0] ?? "", (one) => parse(one, includes))
      : [entry];
  });
}

/** Returns the numbers of servers and nodes, if the file lists them or needs more than the usual ones. */
function sizeValues(own: readonly Entry[], values: readonly Value[]): Value[] {
  const needs = (setting: string): Value | undefined =>
    values.filter((one) => one.setting === setting).at(-1);
  const quorum = needs("quorum");
  const minimum = needs("min-replicas-to-write");
  const replicas = named(own, "sentinel known-replica", "sentinel known-slave");
  const peers = named(own, "sentinel known-sentinel");
  const count = (known: readonly Entry[], least: number): number =>
    Math.max(known.length > 0 ? known.length + 1 : USUAL_COUNT, least || 0);
  const servers = count(replicas, Number(minimum?.value) + 1);
  const sentinels = count(peers, Number(quorum?.value));
  const from = [...replicas, ...peers];
  if (from.length === 0 && servers === USUAL_COUNT && sentinels === USUAL_COUNT) return [];
  if (from.length === 0) from.push(...(quorum?.from ?? []), ...(minimum?.from ?? []));
  return [
    { setting: "servers", value: String(servers), from },
    { setting: "nodes", value: String(servers + sentinels), from },
  ];
}

function primaryOf(
  name: string,
  entries: readonly Entry[],
  common: readonly Value[],
  product: Product,
): Section {
  const own = entries.filter((entry) => entry.name.startsWith("sentinel ") && entry.args[0] === name);
  const values = own.flatMap((entry) => {
    const key = entry.name.slice("sentinel ".length);
    if (key === "monitor") return [valueFrom(entry, "quorum", entry.args[3] ?? "")];
    if (key === "quorum" || Object.hasOwn(product.settings, key))
      return [valueFrom(entry, key, entry.args[1] ?? "")];
    return [];
  });
  return { name, values: [...values, ...sizeValues(own, [...common, ...values])], entries: own };
}

export const readRedis: Reader = (files, includes, product) => {
  const all = files.flatMap((file) => parse(file, includes));
  const values = nativeValues(product, all);
  const names = named(
    all,
    "sentinel monitor",
    "sentinel down-after-milliseconds",
    "sentinel failover-timeout",
  ).map(({ args }) => args[0]);
  const sections = [...new Set(names)].map((name) => primaryOf(name, all, values, product));
  const inSections = new Set(sections.flatMap(({ entries }) => entries));
  return {
    entries: all.filter((entry) => !inSections.has(entry)),
    values: sections.length > 0 ? values : [...values, ...sizeValues([], values)],
    alternatives: [{ kind: "primary", sections }],
  };
};

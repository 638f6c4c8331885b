/** Parses `--fault` arguments, such as `"crash node=leader at=1s lasts=500ms"`. */
import { toDistribution } from "../core/distributions.ts";
import { checkNames, DomainError, show, UsageError, unknownName } from "../core/errors.ts";
import type { FaultSpec } from "../core/spec/fault-types.ts";
import { fault, type NodesGiven } from "../core/spec/faults.ts";

type FaultOptions = Readonly<Record<string, string>>;

interface Kind {
  readonly options: readonly string[];
  readonly make: (words: FaultOptions) => FaultSpec;
}

export const TIMES = ["at", "lasts", "every", "until", "mttf", "mttr"] as const;

const BYZANTINE: Kind = {
  options: ["node", "role", "site", "bug"],
  make: (w) =>
    fault.byzantine({ ...times(w), ...targetNodes(w), ...(w.bug === undefined ? {} : { bug: w.bug }) }),
};

/** Fault kinds by their command-line names. The builders in `fault` validate the option values. */
export const KINDS: Readonly<Record<string, Kind>> = {
  crash: {
    options: ["node", "role", "site", "killed"],
    make: (w) =>
      fault.crash({ ...times(w), ...targetNodes(w), ...(w.killed === undefined ? {} : killed(w.killed)) }),
  },
  pause: { options: ["node", "role", "site"], make: (w) => fault.pause({ ...times(w), ...targetNodes(w) }) },
  "slow-node": {
    options: ["node", "role", "site", "factor"],
    make: (w) => fault.slowNode({ ...times(w), ...targetNodes(w), factor: number(w, "factor") }),
  },
  "slow-disk": {
    options: ["node", "role", "site", "factor"],
    make: (w) => fault.slowDisk({ ...times(w), ...targetNodes(w), factor: number(w, "factor") }),
  },
  "failing-disk": {
    options: ["node", "role", "site"],
    make: (w) => fault.failingDisk({ ...times(w), ...targetNodes(w) }),
  },
  clock: {
    options: ["node", "role", "site", "offset", "drift"],
    make: (w) =>
      fault.clock({
        ...times(w),
        ...targetNodes(w),
        ...(w.offset === undefined ? {} : { offset: w.offset as never }),
        ...(w.drift === undefined ? {} : { drift: number(w, "drift") }),
      }),
  },
  loss: {
    options: ["probability", "links"],
    make: (w) => fault.loss({ ...times(w), ...links(w), probability: number(w, "probability") }),
  },
  duplication: {
    options: ["probability", "links"],
    make: (w) => fault.duplication({ ...times(w), ...links(w), probability: number(w, "probability") }),
  },
  reordering: {
    options: ["probability", "extra", "links"],
    make: (w) =>
      fault.reordering({
        ...times(w),
        ...links(w),
        probability: number(w, "probability"),
        extra: text(w, "extra") as never,
      }),
  },
  delay: {
    options: ["extra", "links", "node", "role", "site"],
    make: (w) =>
      fault.delay({
        ...times(w),
        ...links(w),
        ...((w.node ?? w.role ?? w.site) === undefined ? {} : targetNodes(w)),
        extra: text(w, "extra") as never,
      }),
  },
  bandwidth: {
    options: ["node", "role", "site", "factor"],
    make: (w) => fault.bandwidth({ ...times(w), ...targetNodes(w), factor: number(w, "factor") }),
  },
  partition: {
    options: ["groups"],
    make: (w) =>
      fault.partition({
        ...times(w),
        groups: groups(text(w, "groups")),
      }),
  },
  cut: {
    options: ["links"],
    make: (w) => fault.cut({ ...times(w), links: links({ links: text(w, "links") }).links ?? [] }),
  },
  isolation: {
    options: ["node", "role", "site", "way"],
    make: (w) =>
      fault.isolation({
        ...times(w),
        ...targetNodes(w),
        ...(w.way === undefined ? {} : { way: w.way as "both" | "in" | "out" }),
      }),
  },
  byzantine: BYZANTINE,
  command: {
    options: ["node", "role", "site", "command", "argument"],
    make: (w) =>
      fault.command({
        ...times(w),
        ...targetNodes(w),
        command: text(w, "command"),
        ...(w.argument === undefined ? {} : { argument: number(w, "argument") }),
      }),
  },
};

/** Joins the words of a site's name, as in `site=zone b`, and removes any quotes around it. */
function withWholeSites(words: readonly string[]): string[] {
  const joined: string[] = [];
  for (const word of words)
    if (!word.includes("=") && joined.at(-1)?.startsWith("site=")) joined[joined.length - 1] += ` ${word}`;
    else joined.push(word);
  return joined.map((word) => word.replace(/^site=(["'])(.*)\1$/, "site=$2"));
}

/**
 * Parses faults, each written as a kind followed by `option=value` pairs.
 *
 * @throws UsageError for an unknown kind, or an option that is unknown, missing, repeated, or malformed
 * @throws DomainError for an invalid value
 */
export function readFaults(texts: readonly string[]): FaultSpec[] {
  return texts.map((line) => {
    // A time may have a space before its unit.
    const [name, ...parts] = line.trim().split(/(?<!\d)\s+|\s+(?!(?:[mnuµ]?s|min|h)(?:\s|$))/);
    const rest = withWholeSites(parts);
    const kind = Object.hasOwn(KINDS, name) ? KINDS[name] : undefined;
    if (kind === undefined) throw unknownName("--fault", "fault", name, Object.keys(KINDS));
    const words: Record<string, string> = {};
    for (const word of rest) {
      const at = word.indexOf("=");
      if (at <= 0) throw new UsageError(`--fault ${name}: options must be option=value, got ${show(word)}`);
      const option = word.slice(0, at);
      if (Object.hasOwn(words, option))
        throw new UsageError(`--fault ${name}: ${option} must be given once, got it twice`);
      words[option] = word.slice(at + 1);
    }
    checkNames(`--fault ${name}`, "option", Object.keys(words), [...kind.options, ...TIMES]);
    return kind.make(words);
  });
}

function times(words: FaultOptions): Record<string, never> {
  const given = TIMES.filter((name) => words[name] !== undefined);
  const read = (name: string): unknown =>
    name.startsWith("mtt") && words[name].includes("(")
      ? toDistribution(`--fault: ${name}`, words[name])
      : words[name];
  return Object.fromEntries(given.map((name) => [name, read(name) as never]));
}

function text(words: FaultOptions, option: string): string {
  const value = words[option];
  if (value === undefined) throw new UsageError(`--fault: ${option} is missing`);
  return value;
}

function number(words: FaultOptions, option: string): number {
  const value = text(words, option);
  if (value.trim() === "" || Number.isNaN(Number(value)))
    throw new DomainError(`--fault: ${option} must be a number, got ${show(value)}`);
  return Number(value);
}

function killed(word: string): { readonly killed: boolean } {
  if (word !== "true" && word !== "false")
    throw new DomainError(`--fault crash: killed must be true or false, got ${show(word)}`);
  return { killed: word === "true" };
}

/** Parses the nodes that a fault targets. With `role` or `site` but no `node`, it targets every match. */
function targetNodes(words: FaultOptions): { node: NodesGiven; role?: string; site?: string } {
  const { role, site } = words;
  const value = (role ?? site) === undefined ? text(words, "node") : (words.node ?? "each");
  const percent = /^(\d+(?:\.\d+)?)%$/.exec(value);
  const node = /^\d+$/.test(value)
    ? Number(value)
    : /^\d+(,\d+)+$/.test(value)
      ? value.split(",").map(Number)
      : percent === null
        ? (value as "leader")
        : { share: Number(percent[1]) / 100 };
  return { node, ...(role === undefined ? {} : { role }), ...(site === undefined ? {} : { site }) };
}

function groups(given: string): number[][] {
  const parts = given.split("|").map((group) => group.split(","));
  if (!parts.flat().every((name) => /^\d+$/.test(name)))
    throw new DomainError(
      `--fault: groups must be lists of nodes separated by |, such as 0,1|2,3, got ${show(given)}`,
    );
  return parts.map((group) => group.map(Number));
}

function links(words: FaultOptions): { links?: [number, number][] } {
  if (words.links === undefined) return {};
  return {
    links: words.links.split(",").map((link) => {
      const ends = /^(\d+)>(\d+)$/.exec(link);
      if (ends === null)
        throw new DomainError(`--fault: links must be FROM>TO pairs, such as 0>1,2>0, got ${show(link)}`);
      return [Number(ends[1]), Number(ends[2])];
    }),
  };
}

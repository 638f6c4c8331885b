/** Builders that validate their options and return a `FaultSpec`. */

import { type Distribution, type DistributionSpec, exponential, toDistribution } from "../distributions.ts";
import { checkNames, DomainError, show, UsageError } from "../errors.ts";
import { checkNumber } from "../settings/parameters.ts";
import { parseQuantity, type TimeInput } from "../units.ts";
import { builders } from "./builder-family.ts";
import type {
  BandwidthFault,
  ClockFault,
  CommandFault,
  CrashFault,
  CutFault,
  DelayFault,
  DuplicationFault,
  FailingDiskFault,
  FaultLinks,
  FaultTarget,
  FaultTimes,
  IsolationFault,
  LossFault,
  LyingFault,
  PartitionFault,
  PauseFault,
  ReorderingFault,
  SlowDiskFault,
  SlowNodeFault,
} from "./fault-types.ts";

type DurationInput = TimeInput | Distribution | DistributionSpec;

/**
 * Timing options for a fault: either a schedule (`at`, `lasts`, `every`) or random times (`mttf`, `mttr`).
 *
 * `mttf` and `mttr` are distributions. A plain duration is taken as the mean of an exponential distribution.
 * With either kind of timing, the fault ends for good at `until`.
 */
export interface TimesGiven {
  readonly at?: TimeInput;
  readonly lasts?: TimeInput;
  readonly every?: TimeInput;
  readonly until?: TimeInput;
  readonly mttf?: DurationInput;
  readonly mttr?: DurationInput;
}
/**
 * The nodes that a fault affects: a single target, a list such as `[3, 4]`, or a fraction such as `{ share:
 * 0.1 }`.
 */
export type NodesGiven = FaultTarget | readonly number[] | { readonly share: number };

interface OnNode extends TimesGiven {
  readonly node: NodesGiven;
  /** Restricts `node: "each"` to nodes with this protocol role, such as `server`. */
  readonly role?: string;
  /** Restricts `node: "each"` to nodes at this site, such as an availability zone. */
  readonly site?: string;
}
interface OnLinks extends TimesGiven {
  readonly links?: readonly (readonly [from: number, to: number])[];
}

const TIMES = ["at", "lasts", "every", "until", "mttf", "mttr"] as const;
const WHOLE_RUN = { at: 0 } as const;

function seconds(where: string, name: string, given: TimeInput, above?: number): number {
  const value = parseQuantity(`${where}: ${name}`, given, "time");
  const domain = above === undefined ? { min: 0 } : { above };
  return checkNumber(where, name, value, { dimension: "time", ...domain });
}

function durationDistribution(where: string, given: DurationInput): DistributionSpec {
  const isMean = typeof given === "number" || typeof given === "string";
  const spec = isMean
    ? exponential(seconds(where, "mean", given as TimeInput, 0)).spec
    : toDistribution(where, given).spec;
  if (toDistribution(where, spec).minimum < 0)
    throw new DomainError(`${where} must be >= 0 s, got ${show(given)}`);
  return spec;
}

function extraOf(where: string, given: DurationInput): DistributionSpec {
  const distribution = toDistribution(`${where}: extra`, given);
  if (distribution.minimum < 0)
    throw new DomainError(`${where}: extra must be >= 0 s, got ${distribution.describe()}`);
  return distribution.spec;
}

function timesOf(where: string, given: TimesGiven, defaults?: TimesGiven): FaultTimes {
  const stated = TIMES.some((name) => given[name] !== undefined) ? given : (defaults ?? given);
  const { at, lasts, every, until, mttf, mttr } = stated;
  const end = until === undefined ? null : seconds(where, "until", until, 0);
  if (mttf !== undefined || mttr !== undefined) {
    if (
      mttf === undefined ||
      mttr === undefined ||
      at !== undefined ||
      lasts !== undefined ||
      every !== undefined
    )
      throw new UsageError(
        `${where}: timing must use either at, lasts, and every, or both mttf and mttr, got ${timingOptionNames(stated)}`,
      );
    return {
      times: "random",
      mttf: durationDistribution(`${where}: mttf`, mttf),
      mttr: durationDistribution(`${where}: mttr`, mttr),
      until: end,
    };
  }
  if (at === undefined)
    throw new UsageError(`${where}: at (or mttf and mttr) must be given, got ${timingOptionNames(stated)}`);
  const period = every === undefined ? null : seconds(where, "every", every, 0);
  const begins = seconds(where, "at", at);
  if (end !== null && end <= begins)
    throw new DomainError(`${where}: until must be > at ${begins} s, got ${end} s`);
  // Commands and clock jumps can be instantaneous. Any other fault needs a positive duration to have an
  // effect.
  const isInstantaneous = where === "command" || where === "clock";
  const length = lasts === undefined ? null : seconds(where, "lasts", lasts, isInstantaneous ? undefined : 0);
  if (period !== null && length === null)
    throw new UsageError(`${where}: lasts must be given with every, got every ${period} s alone`);
  if (period !== null && length !== null && length >= period)
    throw new DomainError(`${where}: lasts must be < every ${period} s, got ${length} s`);
  return { times: "scheduled", at: begins, lasts: length, every: period, until: end };
}

const timingOptionNames = (given: TimesGiven): string =>
  TIMES.filter((name) => given[name] !== undefined).join(", ") || "nothing";

const SHARE = { dimension: "one", above: 0, max: 1, meaning: "fraction of the nodes" } as const;
const isNode = (one: unknown): one is number => Number.isInteger(one) && (one as number) >= 0;

/** Validates the `node` option and converts it to the target fields of a spec. */
function targetOf(where: string, node: NodesGiven): Pick<CrashFault, "node" | "nodes" | "share"> {
  if (node === "leader" || node === "random" || node === "each" || isNode(node)) return { node };
  if (Array.isArray(node) && node.length > 0 && node.every(isNode) && new Set(node).size === node.length)
    return { node: "each", nodes: node };
  if (node !== null && typeof node === "object" && "share" in node) {
    checkNames(where, "option of node", Object.keys(node), ["share"]);
    return { node: "random", share: checkNumber(where, "share", node.share, SHARE) };
  }
  throw new DomainError(
    `${where}: node must be a node number >= 0, a list of them, { share }, leader, random, or each, got ${show(node)}`,
  );
}

function checkOptionNames(where: string, given: object, names: readonly string[]): void {
  checkNames(where, "option", Object.getOwnPropertyNames(given), [...names, ...TIMES]);
}

const onNode = <F extends string>(
  fault: F,
  given: OnNode,
  more: readonly string[] = [],
  times?: TimesGiven,
) => {
  checkOptionNames(fault, given, ["node", "role", "site", ...more]);
  const { role, site } = given;
  const filters = { ...(role === undefined ? {} : { role }), ...(site === undefined ? {} : { site }) };
  const [filter] = Object.keys(filters);
  if (filter !== undefined && given.node !== "each")
    throw new UsageError(`${fault}: ${filter} requires node to be each, got ${show(given.node)}`);
  const target = { ...targetOf(fault, given.node), ...filters };
  return { fault, ...target, when: timesOf(fault, given, times) };
};

/** Rejects an empty or malformed list of links, and any link from a node to itself. */
function checkLinks(where: string, links: FaultLinks | undefined): void {
  const isList = Array.isArray(links) && links.length > 0 && links.every((link) => Array.isArray(link));
  if (links !== null && !isList)
    throw new DomainError(`${where}: links must be pairs of nodes such as [[0, 1]], got ${show(links)}`);
  const own = links?.find(([from, to]) => from === to);
  if (own !== undefined)
    throw new DomainError(`${where}: links must lead from one node to another, got ${own[0]}>${own[1]}`);
}

const onLinks = <F extends string>(fault: F, given: OnLinks, more: readonly string[]) => {
  checkOptionNames(fault, given, ["links", ...more]);
  const links: FaultLinks = given.links ?? null;
  checkLinks(fault, links);
  return { fault, links, when: timesOf(fault, given, WHOLE_RUN) };
};

const probabilityOf = (where: string, probability: number): number =>
  checkNumber(where, "probability", probability, { dimension: "one", min: 0, max: 1 });

const factorOf = (where: string, factor: number): number =>
  checkNumber(where, "factor", factor, { dimension: "one", above: 0 });

const byzantine = (given: OnNode & { readonly bug?: string }): LyingFault => ({
  ...onNode("lying", given, ["bug"]),
  ...(given.bug === undefined ? {} : { bug: given.bug }),
});

const members = {
  /**
   * Crashes a node, which restarts from its disk when the fault ends.
   *
   * With `killed`, only the process dies. The machine closes its connections and rejects new ones, so
   * protocols that monitor connections detect the crash immediately.
   *
   * @example fault.crash({ node: "leader", at: "5 s", lasts: "4 s" }).node; // => "leader"
   */
  crash: (given: OnNode & { readonly killed?: boolean }): CrashFault => {
    const { killed = false } = given;
    if (typeof killed !== "boolean")
      throw new DomainError(`crash: killed must be true or false, got ${show(killed)}`);
    return { ...onNode("crash", given, ["killed"]), ...(killed ? { killed } : {}) };
  },
  /** Pauses a node and later resumes it with its state intact, like a GC pause or a suspended VM. */
  pause: (given: OnNode): PauseFault => {
    const made = onNode("pause", given);
    if (made.when.times === "scheduled" && made.when.lasts === null)
      throw new UsageError("pause: lasts must be given (a pause that never ends is a crash), got at alone");
    return made;
  },
  /** Multiplies a node's CPU times by `factor`. */
  slowNode: (given: OnNode & { readonly factor: number }): SlowNodeFault => ({
    ...onNode("slow node", given, ["factor"]),
    factor: factorOf("slow node", given.factor),
  }),
  /** Multiplies a node's disk write times by `factor`. */
  slowDisk: (given: OnNode & { readonly factor: number }): SlowDiskFault => ({
    ...onNode("slow disk", given, ["factor"]),
    factor: factorOf("slow disk", given.factor),
  }),
  /** Makes a node's disk writes fail. The node stops at the first one, and restarts when the fault ends. */
  failingDisk: (given: OnNode): FailingDiskFault => onNode("failing disk", given),
  /**
   * Makes nodes Byzantine. With `bug`, they run that known bug. Otherwise, `context.isByzantine` is true in
   * their handlers.
   *
   * @example fault.byzantine({ node: [0, 1], at: 0 }).nodes; // => [0, 1]
   */
  byzantine,
  /** Shifts a node's wall clock by `offset`, and makes its clocks run fast by the fraction `drift`. */
  clock: (given: OnNode & { readonly offset?: TimeInput; readonly drift?: number }): ClockFault => ({
    ...onNode("clock", given, ["offset", "drift"]),
    offset: parseQuantity("clock: offset", given.offset ?? 0, "time"),
    drift: checkNumber("clock", "drift", given.drift ?? 0, { dimension: "one", above: -1 }),
  }),
  /**
   * Drops each message with the given `probability`, on the given `links` or on all links.
   *
   * @example fault.loss({ probability: 0.01 }).probability; // => 0.01
   */
  loss: (given: OnLinks & { readonly probability: number }): LossFault => ({
    ...onLinks("loss", given, ["probability"]),
    probability: probabilityOf("loss", given.probability),
  }),
  /** Delivers each message twice with the given `probability`. */
  duplication: (given: OnLinks & { readonly probability: number }): DuplicationFault => ({
    ...onLinks("duplication", given, ["probability"]),
    probability: probabilityOf("duplication", given.probability),
  }),
  /** Delays each message by `extra` with the given `probability`, so that later messages overtake it. */
  reordering: (
    given: OnLinks & { readonly probability: number; readonly extra: DurationInput },
  ): ReorderingFault => ({
    ...onLinks("reordering", given, ["probability", "extra"]),
    probability: probabilityOf("reordering", given.probability),
    extra: extraOf("reordering", given.extra),
  }),
  /**
   * Adds `extra` to the delay of every message, or only of those on `links` or sent by `node`.
   *
   * On ordered links, later messages wait for earlier ones.
   */
  delay: (given: OnLinks & Partial<OnNode> & { readonly extra: DurationInput }): DelayFault => {
    const { node, links } = given;
    if (node !== undefined && links !== undefined)
      throw new UsageError("delay: node and links must not be given together");
    const target =
      node === undefined
        ? onLinks("delay", given, ["extra"])
        : { ...onNode("delay", { ...given, node }, ["extra"], WHOLE_RUN), links: null };
    return { ...target, extra: extraOf("delay", given.extra) };
  },
  /** Multiplies a node's outgoing and incoming bandwidth by `factor`. */
  bandwidth: (given: OnNode & { readonly factor: number }): BandwidthFault => ({
    ...onNode("bandwidth", given, ["factor"], WHOLE_RUN),
    factor: factorOf("bandwidth", given.factor),
  }),
  /**
   * Partitions the network into `groups` that cannot reach each other. Unlisted nodes form one more group.
   *
   * @example fault.partition({ groups: [[0, 1], [2, 3, 4]], at: "20 s", lasts: "2 s" }).groups.length; // => 2
   */
  partition: (given: TimesGiven & { readonly groups: readonly (readonly number[])[] }): PartitionFault => {
    checkOptionNames("partition", given, ["groups"]);
    const { groups } = given;
    if (!Array.isArray(groups) || groups.length === 0 || !groups.every((group) => Array.isArray(group)))
      throw new DomainError(
        `partition: groups must be lists of nodes such as [[0, 1], [2]], got ${show(groups)}`,
      );
    return { fault: "partition", groups: given.groups, when: timesOf("partition", given) };
  },
  /** Drops all messages on the given directed `links`. */
  cut: (
    given: TimesGiven & { readonly links: readonly (readonly [from: number, to: number])[] },
  ): CutFault => {
    checkOptionNames("cut", given, ["links"]);
    checkLinks("cut", given.links);
    return { fault: "cut", links: given.links, when: timesOf("cut", given) };
  },
  /** Blocks a node's traffic. `way` is `in`, `out`, or `both` (the default). */
  isolation: (given: OnNode & { readonly way?: "both" | "in" | "out" }): IsolationFault => {
    const way = given.way ?? "both";
    if (way !== "both" && way !== "in" && way !== "out")
      throw new DomainError(`isolation: way must be both, in or out, got ${show(way)}`);
    return { ...onNode("isolation", given, ["way"]), way };
  },
  /** Sends a node the operator command `command`, with an optional `argument`. */
  command: (given: OnNode & { readonly command: string; readonly argument?: number }): CommandFault => ({
    ...onNode("command", { ...given, ...(given.lasts === undefined ? { lasts: 0 } : {}) }, [
      "command",
      "argument",
    ]),
    command: given.command,
    argument: given.argument ?? 0,
  }),
};
type Members = typeof members;

/** The builder functions in `fault`. */
export interface FaultBuilders extends Members {}

/**
 * Builders for faults to inject into a system, such as crashes, partitions, and message loss.
 *
 * Use them as in `raft({ network, faults: [fault.crash({ node: "leader", at: "1 s", lasts: "2 s" })] })`.
 * Loss, duplication, reordering, delay, and bandwidth faults last for the whole run if no timing is given.
 *
 * @throws DomainError if a value is out of range
 * @throws UsageError if an option is unknown or the timing options conflict
 * @example fault.crash({ node: "leader", at: "1 s", lasts: "2 s" }).when.times; // => "scheduled"
 */
export const fault: FaultBuilders = builders("fault", members);

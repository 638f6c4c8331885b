/** Warns if a default handicaps a contender of a comparison, or if the contenders give different guarantees. */

import { hasClients } from "../../core/spec/no-clients.ts";
import { originOf } from "../../core/spec/origin.ts";
import type { SystemSpec, WorkloadSpec } from "../../core/spec/system.ts";
import type { Warning } from "../../core/warning.ts";
import { warningOf } from "../../core/warning-codes.ts";
import { traitsOf } from "../../protocols/declarations.ts";
import { protocolNamed } from "../../protocols/index.ts";
import { type Answers, type AnyProtocol, replySemanticsOf } from "../../simulation/protocol.ts";
import type { RunResult } from "../../simulation/timed/run.ts";
import { protocolTitle } from "../metrics/protocol-title.ts";
import type { PointShape } from "../planning/points.ts";
import { wouldSpreadLoad } from "./entry-nodes.ts";
import { sweptSizeWarnings } from "./node-sweep.ts";
import { probe } from "./probe.ts";
import { unequalCosts } from "./unequal-costs.ts";

/** A named system at one point of a comparison. */
export interface Contender {
  readonly name: string;
  readonly system: SystemSpec;
  readonly workload: WorkloadSpec;
}

const nodesOf = ({ system }: Contender): number => system.network.placement.length;
const protocolOf = ({ system }: Contender): AnyProtocol => protocolNamed(system.protocol);
const listed = (texts: readonly string[]): string => new Intl.ListFormat("en-US").format(new Set(texts));
const namesOf = (some: readonly Contender[]): string => listed(some.map(({ name }) => name));

/** Gives contenders the names that a caption uses. */
const titled = (some: readonly Contender[]): Contender[] =>
  some.map((one) => ({ ...one, name: protocolTitle(one.name) }));

/** Defaults that put some protocols at a disadvantage. A testbed or any of the settings removes each one. */
const HANDICAPS: readonly (readonly [
  affects: (one: Contender, all: readonly Contender[]) => unknown,
  effect: (names: string) => string,
  settings: readonly string[],
])[] = [
  [
    // For the sizes of one system, `sweptSizeWarnings` decides whether this changes the trend.
    (one, all) => all.some(({ name }) => name !== one.name) && wouldSpreadLoad(one),
    (names) => `all clients use one node, so ${names} cannot spread the load`,
    ['clients="every node"'],
  ],
  [
    (one) => originOf(one.workload, "clients").isDefault && protocolOf(one).clientMessages,
    (names) => `clients run on a node, so the client handlers of ${names} save no trip`,
    ["clients"],
  ],
  [
    (one) =>
      originOf(one.workload, "keys").isDefault &&
      one.workload.reads < 1 &&
      traitsOf(one.system).hasKeyConflicts,
    (names) => `all requests use one key, so every write conflicts in ${names}`,
    ["keys", "conflictRate"],
  ],
  [
    (one) => originOf(one.workload, "keys").isDefault && (traitsOf(one.system).shards ?? 1) > 1,
    (names) => `all requests use one key, so they reach only one shard of ${names}`,
    ["keys"],
  ],
];

const ONE_COPY = "each value has only one copy, so waiting for replication costs nothing; set replicas=3";

const READS: Partial<Record<Answers, string>> = {
  register: "linearizable",
  sessions: "consistent within a session",
  eventual: "eventually consistent",
};

interface Guarantee {
  readonly name: string;
  /** Describes a contender's guarantee. Returns undefined if it is unknown or does not matter to the workload. */
  readonly of: (one: Contender) => string | undefined;
  readonly remedy: (contenders: readonly Contender[]) => string;
}

function diskUse(one: Contender): string | undefined {
  if (one.workload.reads === 1) return undefined;
  const writes = one.system.disk === null ? 0 : probe(one, { reads: 0 })?.diskWrites;
  return writes === undefined ? undefined : writes > 0 ? "writes cost an fsync" : "fsync has no effect";
}

/** Warns if a contender could use leases but replicates its reads, while another protocol reads from one node. */
function slowReads(contenders: readonly Contender[]): string[] {
  if (contenders.some(({ system }) => system.settings.reads === "lease")) return [];
  const slow = contenders.filter((one) => {
    const { reads } = protocolOf(one).parameters;
    const isDefault =
      reads?.kind === "choice" &&
      reads.choices.includes("lease") &&
      one.system.settings.reads === reads.default;
    return isDefault && one.workload.reads > 0;
  });
  // Forwarding a read takes at most two messages, and a quorum takes more.
  const isLocal = (run?: RunResult): boolean =>
    run !== undefined && run.messages.sent <= 2.2 * run.operations.issued;
  const local = contenders.filter(
    (one) =>
      slow.length > 0 &&
      slow.every(({ system }) => system.protocol !== one.system.protocol) &&
      !(Number(one.system.settings.batchMax) > 1) &&
      isLocal(probe(one, { reads: 1 })),
  );
  return local.length === 0
    ? []
    : [
        `reads wait for a quorum in ${namesOf(slow)}, but one node serves them in ${namesOf(local)}; set reads=lease in a design`,
      ];
}

const isByzantine = (one: Contender): boolean => protocolOf(one).maxByzantine !== undefined;

const GUARANTEES: readonly Guarantee[] = [
  {
    name: "tolerated faults",
    of: (one) =>
      traitsOf(one.system).copies === undefined
        ? undefined
        : isByzantine(one)
          ? "Byzantine nodes"
          : "crashes",
    remedy: () => "compare them at an equal number of faulty nodes",
  },
  {
    name: "copies of each value",
    of: (one) => traitsOf(one.system).copies?.toString(),
    remedy: () => "give each its own nodes or replicas in a design",
  },
  {
    name: "durability",
    of(one) {
      const { copies = 1, isAsynchronous } = traitsOf(one.system);
      if (copies === 1 || one.workload.reads === 1) return undefined;
      return `writes are acknowledged ${isAsynchronous ? "before" : "after"} replication`;
    },
    remedy: () => "give each its own acknowledgment settings in a design",
  },
  {
    name: "disk writes",
    of: diskUse,
    remedy: () => "set fsync=none, or make every system write to its disk",
  },
  {
    name: "client sites",
    of({ system, workload }) {
      const { sites } = system.network;
      const isEverywhere = sites.every((site) => workload.clients.some(({ at }) => at === site));
      return isEverywhere ? "clients at every site" : "clients at some nodes or sites";
    },
    remedy: () => "give each the same locations with clients",
  },
  {
    name: "workload",
    of: ({ workload }) =>
      workload.arrivals.process === "closed" ? "a fixed number of users" : "a request rate",
    remedy: (all) => {
      const single = all.find(({ system }) => traitsOf(system).logVariant)?.system;
      return single
        ? `${single.protocol} decides a single value, so use ${traitsOf(single).logVariant} for a log`
        : "set rate or users for all of them";
    },
  },
  {
    name: "read guarantees",
    of: (one) =>
      one.workload.reads > 0 ? READS[replySemanticsOf(protocolOf(one), one.system.settings)] : undefined,
    remedy: () => "give each its own read settings in a design",
  },
];

/** Describes how the contenders at one point differ in a guarantee. Returns nothing if they do not. */
function difference({ name, of, remedy }: Guarantee, contenders: readonly Contender[]): Warning[] {
  // Designs of one protocol differ only where the user made them differ.
  if (new Set(contenders.map(({ system }) => system.protocol)).size < 2) return [];
  const each = contenders.map(of);
  const values = [...new Set(each.flatMap((value) => value ?? []))];
  if (values.length < 2) return [];
  const statement = (named: readonly Contender[]): string => {
    const parts = values.map((value) => `${value} in ${namesOf(named.filter((_, i) => each[i] === value))}`);
    return `the systems differ in ${name} (${parts.join(", against ")})`;
  };
  const message = `${statement(contenders)}; ${remedy(contenders)}`;
  const finding = statement(titled(contenders));
  return [warningOf("unequal-guarantees", message, { finding })];
}

/**
 * Returns the warnings of a comparison between systems, or between sizes of one system. A difference in a
 * guarantee is described at the first point that has it.
 *
 * @param points the contenders at each point
 * @param allowsTestbed whether the advice may name a testbed
 * @param showsCapacity whether the result reports capacities
 */
export function fairnessWarnings(
  points: readonly (readonly Contender[])[],
  allowsTestbed = true,
  showsCapacity = false,
): Warning[] {
  const all = points.flat().filter(({ workload }) => hasClients(workload));
  const single = all.filter((one) => traitsOf(one.system).copies === 1);
  if (
    single.length === all.length &&
    new Set(single.map((one) => !traitsOf(one.system).isAsynchronous)).size > 1
  )
    return [warningOf("one-copy", ONE_COPY)];
  if (new Set(all.map((one) => `${one.name} ${nodesOf(one)}`)).size < 2) return [];
  const handicaps = HANDICAPS.flatMap(([affects, effect, settings]) => {
    // The testbed would replace a network of several sites.
    const remedy =
      allowsTestbed && all.every(({ system }) => system.network.sites.length === 1)
        ? `${["testbed=lan", ...settings.slice(0, -1)].join(", ")}, or ${settings.at(-1)}`
        : settings.join(" or ");
    const affected = all.filter((one) => affects(one, all));
    if (affected.length === 0) return [];
    const finding = effect(namesOf(titled(affected)));
    return warningOf("handicap", `by default, ${effect(namesOf(affected))}; set ${remedy}`, { finding });
  });
  const slow = points.flatMap(slowReads).slice(0, 1);
  const differences = GUARANTEES.flatMap((one) => points.flatMap((at) => difference(one, at)).slice(0, 1));
  let costs: string[] = [];
  for (const at of points) if (costs.length === 0) costs = unequalCosts(at, showsCapacity);
  const unequal = `the systems differ in ${costs.join(", and in ")}; this can change their ranking by throughput, so state one value for all`;
  return [
    ...handicaps,
    ...slow.map((message) => warningOf("slow-reads", message)),
    ...differences,
    ...(costs.length > 0 ? [warningOf("unequal-costs", unequal)] : []),
  ];
}

type Case = Omit<Contender, "name"> & { readonly point: PointShape; readonly protocol: string };

/** Number of evenly spaced points at which a sweep's contenders are checked. */
const CHECKED_POINTS = 5;

/** Returns the warnings of a sweep. Points compete if they differ only in the parameters that choose the system. */
export function sweepFairness(cases: readonly Case[], showsCapacity = false): Warning[] {
  if (cases.length < 2) return [];
  const isMixed = cases.some(({ protocol }) => protocol !== cases[0].protocol);
  const choosesProtocol = (name: string): boolean => {
    const chosen = new Map(cases.map(({ point, protocol }) => [point[name], protocol]));
    return cases.every(({ point, protocol }) => chosen.get(point[name]) === protocol);
  };
  const choices = Object.keys(cases[0].point).filter(
    (name) => name === "system" || (isMixed && choosesProtocol(name)),
  );
  const sample = <T>(all: readonly T[]): T[] =>
    Array.from(
      { length: CHECKED_POINTS },
      (_, i) => all[Math.round((i * (all.length - 1)) / (CHECKED_POINTS - 1))],
    );
  const groups = Map.groupBy(choices.length > 0 ? cases : new Set(sample(cases)), (one) =>
    JSON.stringify(Object.entries(one.point).filter(([name]) => !choices.includes(name))),
  );
  const contender = ({ point, protocol, system, workload }: Case): Contender => {
    const name = choices.map((key) => point[key]).find((value) => typeof value === "string");
    return { name: String(name ?? originOf(system, "settings").product?.name ?? protocol), system, workload };
  };
  const warnings = fairnessWarnings(
    [...new Set(sample([...groups.values()]))].map((group) => group.map(contender)),
    true,
    showsCapacity,
  );
  // Each contender is compared along each parameter, at the first values of the other parameters.
  const swept = Object.keys(cases[0].point).filter((name) => !choices.includes(name));
  const ofSizes = swept.flatMap((parameter) => {
    const sizes = cases
      .filter(({ point }) =>
        swept.every((name) => name === parameter || point[name] === cases[0].point[name]),
      )
      .map((one) => ({ ...contender(one), parameter, value: one.point[parameter] }));
    return [...new Set(sizes.map(({ name }) => name))].flatMap((name) =>
      sweptSizeWarnings(
        sizes.filter((one) => one.name === name),
        warnings.length > 0,
        choices.length === 0,
      ),
    );
  });
  return [...warnings, ...new Map(ofSizes.map((one) => [one.message, one])).values()];
}

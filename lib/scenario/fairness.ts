/** Warns if a default handicaps a contender of a comparison, or if the contenders give different guarantees. */
import { hasClients } from "../core/spec/no-clients.ts";
import type { Warning } from "../core/warning.ts";
import { type Answers, replySemanticsOf } from "../simulation/protocol.ts";
import type { Traits } from "../simulation/traits.ts";
import type { SimulateInput } from "./input.ts";

/** A named system at one point of a comparison. */
export interface Contender extends Pick<SimulateInput, "protocol" | "system" | "workload" | "used"> {
  readonly name: string;
}

const nodesOf = ({ system }: Contender): number => system.network.placement.length;
const traitsOf = (one: Contender): Traits => one.protocol.traits?.(one.system.settings, nodesOf(one)) ?? {};
const hasDefault = ({ used }: Contender, key: string, text: string): boolean =>
  used.some((one) => one.key === key && one.default && one.text === text);
const listed = (texts: readonly string[]): string => new Intl.ListFormat("en-US").format(new Set(texts));
const namesOf = (some: readonly Contender[]): string => listed(some.map(({ name }) => name));

const HANDICAPS: readonly (readonly [
  affects: (one: Contender) => unknown,
  message: (names: string) => string,
])[] = [
  [
    (one) => hasDefault(one, "clients", "leader") && nodesOf(one) > 1 && traitsOf(one).spreadsLoad,
    (names) =>
      `by default, all clients use one node, so ${names} cannot spread the load; set testbed=lan, or clients="every node"`,
  ],
  [
    (one) => hasDefault(one, "keys", "1") && one.workload.reads < 1 && traitsOf(one).hasKeyConflicts,
    (names) =>
      `by default, all requests use one key, so every write conflicts in ${names}; set testbed=lan, keys, or conflictRate`,
  ],
  [
    (one) => hasDefault(one, "keys", "1") && (traitsOf(one).shards ?? 1) > 1,
    (names) =>
      `by default, all requests use one key, so they reach only one shard of ${names}; set testbed=lan, or keys`,
  ],
];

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

const GUARANTEES: readonly Guarantee[] = [
  {
    name: "copies of each value",
    of: (one) => traitsOf(one).copies?.toString(),
    remedy: (all) =>
      all.some(({ protocol, used }) => protocol.masters && !used.some(({ key }) => key === "testbed"))
        ? "set a testbed, such as testbed=lan, so that nodes does not count masters"
        : "give each its own nodes or replicas in a design",
  },
  {
    name: "durability",
    of(one) {
      const { copies, isAsynchronous } = traitsOf(one);
      if (copies === undefined || copies === 1 || one.workload.reads === 1) return undefined;
      return `writes are acknowledged ${isAsynchronous ? "before" : "after"} replication`;
    },
    remedy: () => "give each its own acknowledgment settings in a design",
  },
  {
    name: "read guarantees",
    of: ({ protocol, system, workload }) =>
      workload.reads > 0 ? READS[replySemanticsOf(protocol, system.settings)] : undefined,
    remedy: () => "give each its own read settings in a design",
  },
];

/** Describes how the contenders at one point differ in a guarantee. Returns nothing if they do not. */
function difference({ name, of, remedy }: Guarantee, contenders: readonly Contender[]): string[] {
  const values = [...new Set(contenders.flatMap((one) => of(one) ?? []))];
  // Designs of one protocol differ only where the user made them differ.
  if (values.length < 2 || new Set(contenders.map(({ system }) => system.protocol)).size < 2) return [];
  const parts = values.map(
    (value) => `${value} in ${namesOf(contenders.filter((one) => of(one) === value))}`,
  );
  return [`the systems differ in ${name} (${parts.join(", against ")}); ${remedy(contenders)}`];
}

/**
 * Returns the warnings of a comparison between systems, or between sizes of one system. A difference in a
 * guarantee is described at the first point that has it.
 *
 * @param points the contenders at each point
 */
export function fairnessWarnings(points: readonly (readonly Contender[])[]): Warning[] {
  const all = points.flat().filter(({ workload }) => hasClients(workload));
  if (new Set(all.map((one) => `${one.name} ${nodesOf(one)}`)).size < 2) return [];
  const handicaps = HANDICAPS.flatMap(([affects, message]) =>
    all.some(affects) ? message(namesOf(all.filter(affects))) : [],
  );
  const differences = GUARANTEES.flatMap((one) => points.flatMap((at) => difference(one, at)).slice(0, 1));
  return [...handicaps, ...differences].map((message) => ({ kind: "assumption", message }));
}

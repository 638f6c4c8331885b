/** Finds the costs that only some contenders pay, and that decide which of them has the higher capacity. */
import { executionTime } from "../../core/spec/setting-values.ts";
import type { SystemSpec } from "../../core/spec/system.ts";
import { commitMessagesSetting } from "../../protocols/consensus/commit-messages.ts";
import { fallsBehind } from "../capacity/saturated-run.ts";
import { NOTABLE } from "../estimation/transport-trials.ts";
import { PROBE_USERS, type Probed, probe } from "./probe.ts";
import { HALF_BUSY } from "./resources.ts";

interface Cost {
  readonly name: string;
  /** Returns a number that grows with the cost, or undefined if the system has no such setting. */
  readonly level: (system: SystemSpec) => number | undefined;
  /** Returns a system with the cost of another one. */
  readonly copy: (system: SystemSpec, from: SystemSpec) => SystemSpec;
}

const ownSetting = (name: string, ascending: readonly unknown[]): Cost => ({
  name,
  level: ({ settings }) =>
    ascending.includes(settings[name]) ? ascending.indexOf(settings[name]) : undefined,
  copy: (system, from) => ({ ...system, settings: { ...system.settings, [name]: from.settings[name] } }),
});

/** Returns a system with a kind of commit message that every log has. Only Raft's can be acknowledged. */
const withCommonCommits = (system: SystemSpec): SystemSpec =>
  system.settings.commitMessages === "acknowledged"
    ? { ...system, settings: { ...system.settings, commitMessages: "separate" } }
    : system;

const COMMIT_MESSAGES = ownSetting("commitMessages", commitMessagesSetting.choices);

const COSTS: readonly Cost[] = [
  {
    name: COMMIT_MESSAGES.name,
    level: (system) => COMMIT_MESSAGES.level(withCommonCommits(system)),
    copy: (system, from) => COMMIT_MESSAGES.copy(system, withCommonCommits(from)),
  },
  ownSetting("syncCommit", [false, true]),
  {
    name: "cpuExecute",
    level: executionTime,
    copy: (system, { cpu: { execute } }) => ({
      ...system,
      cpu: { ...system.cpu, ...(execute && { execute }) },
    }),
  },
  {
    name: "groupCommit",
    level: ({ disk }) => (disk === null ? undefined : Number(disk.groupCommit === false)),
    copy: (system) => ({ ...system, disk: system.disk && { ...system.disk, groupCommit: false } }),
  },
];

/** Capacities within this factor count as a tie, because short runs cannot resolve less. */
const LEAD = 1.03;
const MAX_USERS = 64;
const OPERATIONS = 600;
/** A follower that falls behind stands out only if it is busy from the start of the measurement. */
const WARM_UP = 2 * MAX_USERS;

/**
 * Estimates a capacity by the utilization law, and the utilization under the system's own workload. Both are NaN if
 * a resource falls behind, because the law counts only the work that was done.
 */
function capacityOf(one: Probed): { readonly capacity: number; readonly utilization: number } {
  const { arrivals } = one.workload;
  const users = arrivals.process === "closed" ? arrivals.clients : 0;
  const probed = Math.min(users, MAX_USERS);
  const run = probe(
    one,
    arrivals.process === "closed" ? { arrivals: { ...arrivals, clients: probed } } : {},
    OPERATIONS,
    WARM_UP,
  );
  if (
    !run?.load ||
    run.load.resources.some((use) => fallsBehind(use, run, probed || PROBE_USERS, one.system))
  )
    return { capacity: Number.NaN, utilization: Number.NaN };
  const busiest = Number(run.load.resources.find(({ batches }) => !batches)?.utilization);
  const capacity = run.throughput / busiest;
  return {
    capacity,
    utilization: "rate" in arrivals ? arrivals.rate / capacity : (busiest * users) / probed,
  };
}

/** Returns a function that gives a system the highest level of a cost among the contenders. */
function equalizer(
  { level, copy }: Cost,
  systems: readonly SystemSpec[],
): (system: SystemSpec) => SystemSpec {
  const most = Math.max(...systems.map((system) => level(system) ?? 0));
  const from = systems.find((system) => level(system) === most) as SystemSpec;
  return (system) => ((level(system) ?? most) < most ? copy(system, from) : system);
}

/**
 * Describes each cost that changes the ranking of two capacities once all contenders pay it. Returns nothing if
 * there is none, or if the load is too light for capacities to matter.
 *
 * @param showsCapacity whether the result reports capacities, whatever the load
 */
export function unequalCosts(
  contenders: readonly (Probed & { readonly name: string })[],
  showsCapacity: boolean,
): string[] {
  const systems = contenders.map(({ system }) => system);
  const unequal = COSTS.filter(
    ({ level }) => new Set(systems.flatMap((system) => level(system) ?? [])).size > 1,
  );
  // Designs of one protocol differ only where the user made them differ.
  if (unequal.length === 0 || systems.every(({ protocol }) => protocol === systems[0].protocol)) return [];
  const stated = contenders.map(capacityOf);
  if (!showsCapacity && !stated.some(({ utilization }) => utilization >= HALF_BUSY)) return [];
  return unequal.flatMap((cost) => {
    const equal = systems.map(equalizer(cost, systems));
    const fair = contenders.map((one, i) =>
      equal[i] === one.system ? stated[i] : capacityOf({ ...one, system: equal[i] }),
    );
    const pairs = contenders.flatMap((one, i) =>
      contenders.flatMap((other, j) => {
        const [before, after] = [stated, fair].map((all) => all[i].capacity / all[j].capacity);
        const isDecided = before > (1 + NOTABLE) * after && before > 1 / LEAD && after < LEAD;
        return isDecided && systems[i].protocol !== systems[j].protocol
          ? `${one.name} against ${other.name}`
          : [];
      }),
    );
    return pairs.slice(0, 1).map((pair) => `${cost.name}, which favors ${pair}`);
  });
}

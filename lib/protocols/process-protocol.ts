/** Presents a simulation of processes as a protocol, so that engines, studies, and backends take it like any other. */
import { UsageError } from "../core/errors.ts";
import { SHARED_KEYS } from "../core/settings/shared-settings.ts";
import type { Counts, OwnMeasure } from "../simulation/custom-metrics.ts";
import type { WithProcesses } from "../simulation/processes/engine.ts";
import {
  type ProcessFacts,
  type ProcessModel,
  type QuantityInfo,
  type QuantityInfos,
  shownQuantities,
} from "../simulation/processes/model.ts";
import type { Envelope, World } from "../simulation/processes/world.ts";
import type { SystemProfile } from "../simulation/profile.ts";
import type { AnyProtocol, Operation } from "../simulation/protocol.ts";
import { completeProtocol, estimateBytes } from "./complete-protocol.ts";
import { processSettings, type SettingDefaults } from "./process-settings.ts";

/** The arguments of `simulation`, and the facts found about them. Workers rebuild the protocol from this. */
export interface ProcessDefinition extends ProcessFacts {
  readonly name: string;
  readonly settings: SettingDefaults;
  setup(sim: never): unknown;
}

/** The key under which a system's settings hold the seconds that a lone arrival takes. */
export const STAY_KEY = "lone arrival";

interface Node {
  readonly world: World;
  readonly id: number;
}

const TITLES: Readonly<Record<string, string>> = {
  rate: "rate of",
  waiting: "queue length of",
  utilization: "utilization of",
  wait: "wait for",
  rejected: "rejections by",
  level: "level of",
  max: "highest",
};
const MEANINGS: Readonly<Record<QuantityInfo["kind"], string>> = {
  sample: "recorded samples",
  count: "total in a run",
  rate: "count per second",
  ratio: "ratio over a run",
  level: "mean over time",
  peak: "maximum in a run",
  result: "one value per run",
};

/** Describes quantities as metrics. Only a day needs `of`, because a run reports their values. */
export function measuresOfQuantities(infos: QuantityInfos): Record<string, OwnMeasure> {
  const entries = Object.entries(infos).map(([name, { kind, dimension, isShare = false, part }]) => {
    const [stem, ...suffixes] = (part?.of ?? name).split(".");
    const words = stem.replace(/(?<=[a-z\d])[A-Z](?=[a-z])/g, (first) => ` ${first.toLowerCase()}`);
    const whole = suffixes.reduce((text, suffix) => `${TITLES[suffix]} ${text}`, words);
    const title = part === undefined ? whole : `${whole}, ${part.label} ${part.value}`;
    const of = Object.assign(
      ([totals]: readonly Counts[]) =>
        totals?.[`sum ${name}`] / (kind === "count" ? 1 : totals?.[`weight ${name}`]),
      { isShare },
    );
    return [
      name,
      {
        dimension,
        title,
        meaning: MEANINGS[kind],
        of,
        ...(kind === "count" && { addsUp: true }),
        isObserved: kind === "sample",
        isPerRun: kind === "result" && !isShare,
      },
    ];
  });
  return Object.fromEntries(entries);
}

/** Completes the profile of a simulation. */
function traitsOf(
  { quantities, hasArrivals }: ProcessFacts,
  parameters: object,
  declared: readonly string[],
): Omit<SystemProfile, keyof ProcessFacts | keyof ReturnType<typeof processSettings>> {
  const [first] = shownQuantities(quantities);
  return {
    main: hasArrivals && quantities[first]?.isAutomatic ? undefined : first,
    shadowable: SHARED_KEYS.filter((key) => key in parameters),
    decisive: [...Object.keys(parameters), ...declared],
    fixedDefaults: ["payload"],
    faultDefaults: hasArrivals ? { timeout: "10 s" } : {},
    hasUserHandlers: false,
    words: { random: "sim.random", time: "sim.now", state: "inside the simulation" },
  };
}

export function processProtocol({ name, settings, setup, ...facts }: ProcessDefinition): AnyProtocol {
  const { parameters, defaults, ...described } = processSettings(name, settings, facts);
  const deliver = ({ world, id }: Node, { arrives }: Envelope): void => world.handle(id, { fire: arrives });
  const definition = {
    name,
    parameters,
    defaults,
    title: name,
    answers: "none",
    commits: false,
    // A request that fails is lost, and is no answer like an abort.
    refuses: false,
    isUserDefined: true,
    assumes: "a crash ends the processes of its node",
    processes: { ...facts, ...described, setup } satisfies ProcessModel,
    profile: {
      ...facts,
      ...described,
      ...traitsOf(facts, parameters, described.declared),
    } satisfies SystemProfile,
    measures: measuresOfQuantities(facts.quantities),
    // Variables outside a node's processes survive its crash, and stand for its disk.
    durable: { empty: () => ({}), store() {} },
    boot({ world, self }: Partial<WithProcesses> & { readonly self: number }): Node {
      if (world === undefined)
        throw new UsageError(
          `${name} consists of processes, which only timed runs can execute; use simulate or sweep`,
        );
      world.restart(self);
      return { world, id: self };
    },
    request: ({ world, id }: Node, request: Operation) => world.arrive(id, request),
    messages: { message: deliver, call: deliver, reply: deliver, durable: deliver },
    bytes: ({ bytes, body }: Envelope) => bytes ?? estimateBytes({ body }),
    recordBytes: ({ bytes }: Envelope) => bytes,
    resources: ({ world, id }: Node, now: number) => (id === 0 ? world.queuesAt(now) : []),
    counts: ({ world, id }: Node, { now }: { readonly now: number } = world.scheduler) =>
      id === 0 ? world.quantities.counters(now) : {},
    stay: (values: Readonly<Record<string, number>>) => values[STAY_KEY] ?? 0,
  };
  return completeProtocol(definition);
}

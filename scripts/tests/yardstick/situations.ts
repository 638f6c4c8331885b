/** Crosses queues, loads, and the ways to write them, to situations whose answers are known. */
import type { RunOptions } from "protolab";
import { loadOf, PLAIN, type Queues } from "./queues.ts";
import type { Way } from "./ways.ts";

export interface Situation {
  readonly regime: string;
  readonly name: string;
  readonly way: Way;
  readonly queues: Queues;
  readonly faults?: readonly string[];
  readonly options?: Partial<RunOptions>;
  /** The requests in a run of a loop. */
  readonly requests?: number;
}

type More = Pick<Situation, "faults" | "options" | "requests">;
type Family = readonly [name: string, changes: Partial<Queues>, loads: number[], ways?: Way[], more?: More];

export const WAYS: Way[] = ["shipped", "handlers", "arrivals", "loop"];
const WITH_ARRIVALS = WAYS.slice(0, 3);
const OWN = WAYS.slice(1);
const ON_NODES = WAYS.slice(0, 2);
/** So many servers that nothing queues. A load of 0.001 is then 100 requests per second. */
const AMPLE = { slots: 1000 };
const paused = (timing: string): More => ({ faults: [`pause node=0 ${timing}`] });

const FAMILIES: Readonly<Record<string, readonly Family[]>> = {
  "constant load": [
    ["M/M/1", {}, [0.3, 0.6, 0.8, 0.9, 1.05, 1.5]],
    ["M/M/4", { slots: 4 }, [0.3, 0.8, 1.05]],
    ["M/D/1", { scv: 0 }, [0.6, 1.2]],
    ["3 in series", { stages: 3 }, [0.6, 1.05]],
    ["50 in parallel", { shards: 50 }, [0.3, 0.7, 1.2], WAYS, { requests: 20_000 }],
    ["one run", {}, [0.6, 1.05], ON_NODES, { options: { runs: 1 } }],
    ["short runs", {}, [0.5, 0.95, 1.05], WITH_ARRIVALS, { options: { runs: 5, operations: 2000 } }],
  ],
  "closed loops": [
    ["5 users", { people: 5 }, [0.3, 0.8, 1.5]],
    ["50 users", { people: 50 }, [0.3, 0.8, 1, 1.5]],
  ],
  "bounded queues": [
    ["5 places", { room: 5 }, [0.3, 0.8, 1, 1.5]],
    ["100 places", { room: 100 }, [0.6, 1.2, 1.5]],
  ],
  "rare paths": [
    ["20% visit", { visit: 0.2, front: 0.001 }, [0.3, 0.6, 1.05, 1.5]],
    ["3% visit", { visit: 0.03, front: 0.001 }, [0.3, 0.6, 1.05, 1.5], WAYS, { requests: 30_000 }],
    ["20% visit", { visit: 0.2, front: 0.001 }, [0.6, 1.5], ["background"]],
    [
      "5% take 30 s",
      { ...AMPLE, late: 0.05, lateBy: 30 },
      [0.0001, 0.003],
      ["arrivals", "loop", "background"],
    ],
  ],
  "heavy tails": [
    ["lognormal, SCV 4", { scv: 4 }, [0.3, 0.5, 1.2]],
    ["Pareto 4.5", { shape: 4.5 }, [0.3, 0.5, 0.7, 1.05]],
    ["Pareto 3.2", { shape: 3.2 }, [0.3, 0.5]],
    ["Pareto 2.2", { shape: 2.2 }, [0.5], WAYS, { options: { maxRuns: 40 } }],
  ],
  "slow events": [
    ["2 s of every minute", { ...AMPLE, up: 58, down: 2 }, [0.0001, 0.0003, 0.0015], OWN],
    ["2 s of every minute", { ...AMPLE, up: 58, down: 2 }, [0.0002], ["loop"], { requests: 6000 }],
    ["1 s of every 7 s", { ...AMPLE, up: 6, down: 1 }, [0.0001, 0.001], OWN],
    [
      "0.5 s at random",
      { ...AMPLE, up: 20, down: 0.5, random: 1 },
      [0.0002, 0.001, 0.004],
      OWN,
      { options: { maxRuns: 20 } },
    ],
    ["a harmless timer", { up: 45 }, [0.5, 1.2], OWN],
  ],
  faults: [
    [
      "2 s of every minute",
      { ...AMPLE, up: 58, down: 2 },
      [0.0001, 0.002],
      ON_NODES,
      paused("at=58s lasts=2s every=60s"),
    ],
    [
      "0.5 s at random",
      { ...AMPLE, up: 20, down: 0.5 },
      [0.0002, 0.002],
      ON_NODES,
      { ...paused("mttf=20s mttr=deterministic(value=0.5s)"), options: { maxRuns: 20 } },
    ],
    ["a tiny recurring pause", {}, [0.3, 0.6, 0.8, 1.05, 1.5], ON_NODES, paused("at=1s lasts=1us every=10s")],
    ["a tiny single pause", {}, [0.3, 0.6, 0.8, 1.05, 1.5], ON_NODES, paused("at=45s lasts=1us")],
    [
      "50 in parallel, and a tiny pause",
      { shards: 50 },
      [0.7, 1.2],
      ON_NODES,
      paused("at=0.1s lasts=1us every=0.2s"),
    ],
  ],
};

/** Sets the rate, or the think time with which users who never waited would offer the load. */
export function atLoad(changes: Partial<Queues>, load: number): Queues {
  const queues = { ...PLAIN, ...changes };
  return queues.people > 0
    ? { ...queues, thinking: (queues.people / load - 1) * queues.work }
    : { ...queues, arriving: Number((load / loadOf({ ...queues, arriving: 1 })).toPrecision(9)) };
}

export const SITUATIONS: readonly Situation[] = Object.entries(FAMILIES).flatMap(([regime, families]) =>
  families.flatMap(([name, changes, loads, ways = WAYS, more]) =>
    loads.flatMap((load) =>
      ways.map((way) => ({
        regime,
        name: `${name} at ${load}`,
        way,
        queues: atLoad(changes, load),
        ...more,
      })),
    ),
  ),
);

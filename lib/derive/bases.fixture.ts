/** Hand-made situations and bases, for testing each stage of the closed forms without probes. */

import { mapValues } from "../core/collections/records.ts";
import type { WorkloadSpec } from "../core/spec/system.ts";
import { termOf } from "./algebra/read-term.ts";
import type { System } from "./algebra/shorten.ts";
import { approximate, ONE, product, replaced, symbol, type Values, ZERO } from "./algebra/terms.ts";
import { LOCAL } from "./behaviors.fixture.ts";
import { kind, load, role, structureFor, subjectFor } from "./structures.fixture.ts";
import type { Basis } from "./terms/basis.ts";
import { countedOf } from "./terms/basis.ts";
import type { Batching } from "./terms/batching.ts";
import { IdleGaps } from "./terms/idle-gaps.ts";
import { countedSituation, type Situation, situationOf, withInputs } from "./terms/situation.ts";
import type { Structure } from "./terms/structure.ts";
import type { Subject } from "./trace/subject.ts";
import { type GeneralForms, withAllKinds } from "./waits/general-forms.ts";
import { withBatches } from "./waits/open-loop.ts";

/** Reads equations, in which `about(x)` stands for an approximate count. */
export const systemFor = (texts: Readonly<Record<string, string>>): System =>
  mapValues(texts, (text) =>
    replaced(termOf(text), (part) =>
      part.kind === "call" && part.name === "about" ? approximate(part.args[0]) : undefined,
    ),
  );

export const situationFor = (subject: Subject = subjectFor(), inputs: Values = {}): Situation =>
  withInputs(situationOf({ subject, point: subject.at }, false), inputs);

export const batchingFor = (changes: Partial<Batching> = {}): Batching => ({
  limit: undefined,
  timer: undefined,
  hasReads: false,
  ...changes,
});

/** The structure of `LOCAL`, a single queue with a service time of 30 µs. */
export function singleQueue(workload: Partial<WorkloadSpec> = {}): Structure {
  const work = { cpuSend: 1, cpuReceive: 1 };
  const write = kind(load(role("leader", { cpu: work })), work);
  return structureFor({ write }, subjectFor(LOCAL, workload));
}

/** Returns a basis at the structure's operating point, with no limit on the requests in flight. */
export function basisFor(
  structure: Structure,
  batching: Batching | null = null,
  situation = situationFor(structure.screened.subject),
): Basis {
  const { demands, idle, packets } = countedOf(structure, batching, [situation]);
  const { capacity, ...fixed } = demands.fixed;
  return {
    structure,
    batching,
    situations: [situation],
    demands: { ...demands, fixed },
    idle,
    capacity,
    utilization: product([symbol("rate"), demands.busiest]),
    slots: null,
    rounds: [],
    capacityRatio: 1,
    idleGaps: new IdleGaps(structure.screened, idle.system, false),
    isAtClient: false,
    packets,
  };
}

/** Returns the equations that `derive` has for a structure, with some of them stated by hand. */
export function formsFor(
  structure: Structure,
  texts: Readonly<Record<string, string>> = {},
  batching: Batching | null = null,
): GeneralForms {
  const { subject } = structure.screened;
  const { arrivals } = subject.workload;
  const basis = basisFor(
    structure,
    batching,
    countedSituation(subject, subject.at, "rate" in arrivals ? arrivals.rate : 0),
  );
  const known = withBatches(basis, batching ? { size: ONE, wait: ZERO } : undefined);
  const stated = systemFor({ wait: "writeLatency * utilization", ...texts });
  const system = {
    ...known,
    ...stated,
    commitLatency: stated["commitLatency"] ?? termOf("idleLatency + wait"),
  };
  return withAllKinds(basis, { system, symbols: {} });
}

/** Checks the named values, and ignores all others. */
export function nearValues(actual: Values, expected: Values, relative = 1e-9): void {
  for (const [name, value] of Object.entries(expected))
    if (!(Math.abs(actual[name] - value) <= relative * Math.abs(value)))
      throw new Error(`${name} is ${actual[name]}, expected ${value}`);
}

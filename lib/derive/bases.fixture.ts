/** Hand-made situations and bases, for testing each stage of the closed forms without probes. */
import { mapValues } from "../core/collections/records.ts";
import type { WorkloadSpec } from "../core/spec/system.ts";
import { termOf } from "./algebra/read-term.ts";
import type { System } from "./algebra/shorten.ts";
import { product, symbol, type Term } from "./algebra/terms.ts";
import { LOCAL } from "./behaviors.fixture.ts";
import { kind, load, role, structureFor, subjectFor } from "./structures.fixture.ts";
import type { Basis } from "./terms/basis.ts";
import type { Batching } from "./terms/batching.ts";
import { demandsOf } from "./terms/demands.ts";
import { idleOf } from "./terms/idle.ts";
import { IdleGaps } from "./terms/idle-gaps.ts";
import { type Situation, situationOf, withInputs } from "./terms/situation.ts";
import type { Structure } from "./terms/structure.ts";
import type { Values } from "./trace/inputs.ts";
import type { Subject } from "./trace/subject.ts";

export const systemFor = (texts: Readonly<Record<string, string>>): System => mapValues(texts, termOf);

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
export function basisFor(structure: Structure, batching: Batching | null = null): Basis {
  const situations = [situationFor(structure.screened.subject)];
  const counted = demandsOf(structure, batching, situations[0].inputs);
  const { capacity, ...fixed } = counted.fixed;
  const idle = idleOf(structure, batching, situations);
  return {
    structure,
    batching,
    situations,
    demands: { ...counted, fixed },
    idle,
    capacity,
    utilization: product([symbol("rate"), counted.busiest]),
    slots: null,
    rounds: [],
    capacityRatio: 1,
    idleGaps: new IdleGaps(structure.screened, idle.system, false),
    isAtClient: false,
    onWire: (term: Term): Term => term,
  };
}

/** Checks the named values, and ignores all others. */
export function nearValues(actual: Values, expected: Values, relative = 1e-9): void {
  for (const [name, value] of Object.entries(expected))
    if (!(Math.abs(actual[name] - value) <= relative * Math.abs(value)))
      throw new Error(`${name} is ${actual[name]}, expected ${value}`);
}

/** Derives closed forms for the points of a sweep, once for each group of points that share a structure. */
import { DomainError, isRejection, LimitError } from "../../../core/errors.ts";
import { isActive } from "../../../core/spec/features.ts";
import { breaksCapacity } from "../../../derive/causal/machines.ts";
import { coveredPoint, mostTelling, withFreeSize } from "../../../derive/closed/range.ts";
import { type Covered, LATENCIES, shortForms } from "../../../derive/closed/short-forms.ts";
import { screen } from "../../../derive/screening.ts";
import { structureOf } from "../../../derive/structure.ts";
import { type Subject, subjectOf } from "../../../derive/subject.ts";
import type { EquationModel } from "../../../formula/short-equations.ts";
import type { Case } from "../../../measure/comparison/bound-inputs.ts";
import { UTILIZATION } from "../../../measure/metrics/load-metrics.ts";
import { type WrittenForm, writtenForm } from "./written-form.ts";

/** The formulas of some points, or the reason why they have none. */
export interface Group extends Omit<WrittenForm, "model"> {
  readonly cases: readonly Case[];
  /** Returns the formulas as a model with a name. It is null if there are none. */
  readonly model: EquationModel | null;
}

/** Most derivations for one sweep. */
const MAX_GROUPS = 12;
/** Probes have their own seed, so that the formulas do not change with the sweep's. */
const SEED = 1;

const without = (cases: readonly Case[], reason: string): Group => ({
  ...{ cases, model: null, text: "", latex: "", symbols: [], metrics: [] },
  missing: [`No closed form: ${reason}.`],
});

/** Returns the subject of a point, or the reason why it cannot have closed forms. */
function subjectAt({ system, workload }: Case, pause: Subject["pause"]): Subject | string {
  try {
    const subject = subjectOf(system, workload, { seed: SEED, pause });
    if (!("rate" in workload.arrivals))
      return "the formulas need a request rate, so set rate or load instead of users";
    if (breaksCapacity(system))
      return "the formulas assume identical, healthy nodes whose cores share all work";
    return withFreeSize(subject);
  } catch (error) {
    if (error instanceof DomainError) return error.message;
    throw error;
  }
}

const hasOneDelay = ({ system, workload }: Case): boolean =>
  !isActive("unequal links", system, workload) && system.network.pairDelays === undefined;

export interface Request {
  /** The latencies to write formulas for. */
  readonly latencies: readonly string[];
  /** The IDs of the study's other models. */
  readonly taken: readonly string[];
  readonly pause: Subject["pause"];
}

/** Derives at one of the open points, and returns the group of those that the result covers. */
async function nextGroup(open: ReadonlyMap<Subject, Case>, { latencies, taken }: Request): Promise<Group> {
  const [first] = open.keys();
  const alike = [...open.keys()].filter(({ protocol }) => protocol === first.protocol);
  const chosen = mostTelling(alike);
  const caseOf = (subject: Subject): Case => open.get(subject) as Case;
  const hasLatency = hasOneDelay(caseOf(chosen));
  try {
    const structure = await structureOf(screen(chosen), false);
    const covered = alike.flatMap((subject): Covered[] => {
      const isAlike = hasOneDelay(caseOf(subject)) === hasLatency;
      const point =
        subject === chosen ? structure.screened.subject.at : isAlike && coveredPoint(structure, subject);
      return point ? [{ subject, point }] : [];
    });
    const forms = await shortForms(structure, covered, hasLatency);
    const cases = covered.map(({ subject }) => caseOf(subject));
    const known = latencies.filter((name) => name in forms.system);
    const wanted = [
      UTILIZATION,
      ...(forms.isCapacityConfirmed ? ["capacity"] : []),
      ...(known.length > 0 || !hasLatency ? known : LATENCIES.slice(0, 1)),
    ];
    const written = writtenForm(forms, cases, wanted, { name: "Derived formula", taken });
    const missing = [
      ...(hasLatency
        ? []
        : [
            "No short formula gives the latency, because the delays between nodes differ. The command derive gives one for any geography.",
          ]),
      ...(forms.isCapacityConfirmed
        ? []
        : ["No short formula gives the capacity, because the busiest resource does not set it."]),
    ];
    return { ...written, cases, missing: [...missing, ...written.missing] };
  } catch (error) {
    if (!(isRejection(error) || error instanceof LimitError)) throw error;
    return without(alike.map(caseOf), error.message);
  }
}

/** @throws DomainError, before any work, if no point can have closed forms */
export async function closedForms(cases: readonly Case[], request: Request): Promise<Group[]> {
  const [open, excluded] = [new Map<Subject, Case>(), new Map<string, Case[]>()];
  for (const one of cases) {
    const subject = subjectAt(one, request.pause);
    if (typeof subject === "string") excluded.set(subject, [...(excluded.get(subject) ?? []), one]);
    else open.set(subject, one);
  }
  if (open.size === 0)
    throw new DomainError(`study: no closed form can be derived: ${[...excluded.keys()][0]}`);
  const groups: Group[] = [];
  while (open.size > 0 && groups.length < MAX_GROUPS) {
    const taken = [...request.taken, ...groups.flatMap(({ model }) => model?.id ?? [])];
    const group = await nextGroup(open, { ...request, taken });
    const done = new Set(group.cases);
    for (const [subject, one] of open) if (done.has(one)) open.delete(subject);
    groups.push(group);
  }
  if (open.size > 0) excluded.set(`a sweep gets at most ${MAX_GROUPS} derivations`, [...open.values()]);
  const all = [...groups, ...[...excluded].map(([reason, own]) => without(own, reason))];
  const order = new Map(cases.map((one, i) => [one, i]));
  return all.sort((a, b) => Number(order.get(a.cases[0])) - Number(order.get(b.cases[0])));
}

/** Derives closed forms for the points of a sweep, once for each group of points that share a structure. */

import { DomainError, isRejection, LimitError } from "../../../core/errors.ts";
import { neededFor } from "../../../derive/algebra/shorten.ts";
import { isMarked } from "../../../derive/algebra/terms.ts";
import { breaksCapacity } from "../../../derive/causal/machines.ts";
import { batchingOf, forCounting } from "../../../derive/terms/batching.ts";
import {
  coveredPoint,
  describes,
  mostTelling,
  withFreeSize,
  withOneSharing,
} from "../../../derive/terms/range.ts";
import { type Covered, isClosed } from "../../../derive/terms/situation.ts";
import { structureOf } from "../../../derive/terms/structure.ts";
import type { Screened } from "../../../derive/trace/screening.ts";
import { type Point, type Subject, subjectOf } from "../../../derive/trace/subject.ts";
import type { ShortForms } from "../../../derive/waits/short-forms.ts";
import { LATENCIES, shortForms } from "../../../derive/waits/short-forms.ts";
import type { ItemList } from "../../../formula/item-list.ts";
import type { EquationModel } from "../../../formula/short-equations.ts";
import type { Case } from "../../../measure/comparison/bound-inputs.ts";
import { UTILIZATION } from "../../../measure/metrics/load-metrics.ts";
import { unsampledDemands, unsampledUse } from "../../../measure/planning/offered-load.ts";
import { ownProtocol } from "../../../protocols/registry.ts";
import { currentCode } from "../../../runs/code/protocol-code.ts";
import { reused } from "../../../runs/reuse.ts";
import { screenedOf } from "../screen-job.ts";
import { gapsOf } from "./gaps.ts";
import { itemsInSettings } from "./items-in-settings.ts";
import { tracerOf } from "./traced-check.ts";
import { nodeMetricsAmong, tailsAmong } from "./wanted.ts";
import { type Naming, type WrittenForm, writtenForm } from "./written-form.ts";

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

const TIMED = "Replies wait for rounds or timers, so the counts are fitted, and no steps are listed.";

const without = (cases: readonly Case[], reason: string): Group => ({
  cases,
  model: null,
  text: "",
  latex: "",
  symbols: [],
  metrics: [],
  missing: [`No closed form: ${reason}.`],
});

/** Returns the subject of a point, or the reason why it cannot have closed forms. */
function subjectAt({ system, workload }: Case, { pause, backend }: Request): Subject | string {
  try {
    const subject = subjectOf(system, workload, { seed: SEED, pause, backend });
    if (breaksCapacity(system))
      return "the formulas assume identical, healthy nodes whose cores share all work";
    return withFreeSize(subject);
  } catch (error) {
    if (error instanceof DomainError) return error.message;
    throw error;
  }
}

export interface Request extends Pick<Naming, "labelOf">, Pick<Subject, "pause" | "backend"> {
  /** The latencies to write formulas for. Without any, an open load gets no wait, which is much quicker. */
  readonly latencies: readonly string[];
  /** All metrics in question. The percentiles and the loads of roles and nodes among them get formulas too. */
  readonly measures?: readonly string[];
  /** The only points at which requests are traced. The others get the formulas that cover them, or none. */
  readonly traced?: ReadonlySet<Case>;
  /** Whether the formulas only show where to simulate. They then keep a capacity that probes did not reach. */
  readonly isGuide?: boolean;
  /** The IDs of the study's other models. */
  readonly taken: readonly string[];
}

const hasInexactCapacity = ({ system }: ShortForms): boolean =>
  Object.values(neededFor(system, ["capacity"])).some(isMarked);

/** Derives at one subject. Returns the equations, and the indexes of the subjects that they cover. */
async function formsAt(
  chosen: Subject,
  alike: readonly Subject[],
  { latencies, measures, traced }: Request,
  caseOf: (subject: Subject) => Case,
): Promise<{
  readonly forms: ShortForms;
  readonly covered: readonly number[];
  readonly items: ItemList | null;
}> {
  const screened = await screenedOf(chosen);
  const batching = batchingOf(screened);
  const pointsIn = (own: Screened): (Point | null)[] =>
    alike.map((one) => (one === chosen ? own.subject.at : coveredPoint(own, one, batching ?? {})));
  const isTraced = (i: number): boolean => traced?.has(caseOf(alike[i])) ?? true;
  const structure = await structureOf(forCounting(screened, batching), {
    settings: alike
      .filter((_, i) => isTraced(i))
      .map(({ at, system }) => ({ nodes: at.shape.nodes, settings: system.settings })),
    points: (own) => pointsIn(own).flatMap((point, i) => (point && isTraced(i) ? point : [])),
  });
  const candidates = pointsIn(structure.screened);
  const covering = async (needsLatency: boolean) => {
    const points = candidates.map((point, i) =>
      point && (alike[i] === chosen || describes(structure, point, needsLatency)) ? point : null,
    );
    const covered = points.flatMap((point, i): Covered[] => (point ? [{ subject: alike[i], point }] : []));
    const forms = await shortForms(
      structure,
      batching,
      covered,
      latencies,
      tailsAmong(measures),
      nodeMetricsAmong(measures),
    );
    return { points, covered, forms };
  };
  const needsLatency = latencies.length > 0 || isClosed({ subject: chosen, point: chosen.at });
  const first = await covering(needsLatency);
  // A limit on the requests in flight brings the latency's counts into the capacity.
  const isTooWide =
    !needsLatency &&
    hasInexactCapacity(first.forms) &&
    first.points.some((point) => point && !describes(structure, point));
  const { points, covered, forms } = isTooWide ? await covering(true) : first;
  const cases = covered.map((one) => caseOf(one.subject));
  const withReads = covered.find(({ point }) => point.reads > 0)?.point ?? structure.screened.subject.at;
  const listed = {
    ...structure,
    screened: { ...structure.screened, subject: { ...structure.screened.subject, at: withReads } },
  };
  return {
    forms,
    items: traced ? null : itemsInSettings(listed, forms, cases, latencies.includes("clientLatency")),
    covered: points.flatMap((point, i) => (point ? i : [])),
  };
}

/** Derives at one of the open points, and returns the group of those that the result covers. */
async function nextGroup(open: ReadonlyMap<Subject, Case>, request: Request): Promise<Group> {
  const { latencies, measures, traced, isGuide, taken, labelOf } = request;
  const tails = tailsAmong(measures);
  const caseOf = (subject: Subject): Case => open.get(subject) as Case;
  const seeds = [...open.keys()].filter((one) => traced?.has(caseOf(one)) ?? true);
  if (seeds.length === 0)
    return without([...open.values()], "the traced requests do not describe these points");
  const isAlike = ({ protocol }: Subject): boolean => protocol === seeds[0].protocol;
  const alike = [...open.keys()].filter(isAlike);
  const chosen = mostTelling(seeds.filter(isAlike));
  const ofNodes = nodeMetricsAmong(measures).map(({ name }) => name);
  try {
    const { protocol } = chosen.system;
    const inputs = alike.map(({ system, workload, given, sendsWhole }) => [
      system,
      workload,
      given,
      sendsWhole,
    ]);
    const code = ownProtocol(protocol) === undefined ? "" : currentCode(protocol);
    const { forms, covered, items } = await reused(
      [inputs, latencies, tails, ofNodes, alike.map((one) => seeds.includes(one))],
      code,
      () => formsAt(chosen, alike, request, caseOf),
    );
    const cases = covered.map((index) => caseOf(alike[index]));
    const known = latencies.filter((name) => name in forms.system);
    const hasCapacity = isGuide ? Number.isFinite(forms.capacityRatio) : forms.capacityRatio === 1;
    const wanted = [
      UTILIZATION,
      ...(hasCapacity ? ["capacity"] : []),
      ...(known.length > 0 ? known : LATENCIES.slice(0, Math.min(1, latencies.length))),
      ...tails.flatMap(({ name }) => (name in forms.system ? name : [])),
      ...("throughput" in forms.system ? ["throughput"] : []),
      ...ofNodes.filter((name) => name in forms.system),
    ];
    const written = writtenForm(forms, cases, wanted, { name: "Derived formula", taken, labelOf });
    const missing = [
      ...gapsOf(forms, written.metrics),
      ...written.missing,
      ...(forms.missing ?? []),
      ...(items || traced ? [] : [TIMED]),
    ];
    if (items && written.model) Object.assign(written.model, { traceAt: tracerOf(written.model, SEED) });
    return { ...written, cases, missing, ...(items && written.model && { items }) };
  } catch (error) {
    if (!(isRejection(error) || error instanceof LimitError)) throw error;
    return without(alike.map(caseOf), error.message);
  }
}

const busiestUnsampled: NonNullable<Subject["unsampledUse"]> = (system, workload, { throughput, load }) =>
  Math.max(
    0,
    ...unsampledDemands(system, workload).map((demand) => unsampledUse(demand, throughput, load) || 0),
  );

/** @throws DomainError, before any work, if no point can have closed forms */
export async function closedForms(cases: readonly Case[], request: Request): Promise<Group[]> {
  const stated = new Map<Subject, Case>();
  const excluded = new Map<string, Case[]>();
  for (const one of cases) {
    const subject = subjectAt(one, request);
    if (typeof subject === "string") excluded.set(subject, [...(excluded.get(subject) ?? []), one]);
    else stated.set({ ...subject, unsampledUse: busiestUnsampled }, one);
  }
  const derivable = [...stated.values()];
  const open = new Map(withOneSharing([...stated.keys()]).map((subject, i) => [subject, derivable[i]]));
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

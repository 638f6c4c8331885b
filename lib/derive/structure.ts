/** Collects the exact parts of a derivation: the idle latency and the load of each kind of request. */

import { FIXED_DELAY } from "./costs.ts";
import { type Form, isExact } from "./forms.ts";
import type { RoleNodes } from "./load.ts";
import { batches, byRoleAndReads, type Load, loadOf, RESOURCES } from "./load.ts";
import { clientPath, criticalPaths, slowPath } from "./paths.ts";
import { probe } from "./probe.ts";
import { ifAllowed, type Screened } from "./screening.ts";
import { type Shapes, shapesFor } from "./shapes.ts";
import type { Point } from "./subject.ts";
import { workloadAt } from "./subject.ts";
import { timedPath } from "./timed-path.ts";

/** The derivation of one kind of request. */
export interface RequestKind {
  /** The idle latency is the longest of these paths. The first is critical at the operating point. */
  readonly paths: readonly Form[];
  /** The time between the client and the cluster, or null if it was not derived. */
  readonly toClient: Form | null;
  /** The load of a request that is alone. Null if the protocol works in timed rounds. */
  readonly alone: Load | null;
  /** The load per request at saturation. It is lower than `alone` if the protocol batches. */
  readonly saturated: Load;
}

export interface Structure extends Shapes {
  /** Writes, or all requests if the workload has transactions or other calls. */
  readonly write: RequestKind;
  /** Null if the workload has no plain reads, or if the protocol does not serve them. */
  readonly read: RequestKind | null;
  /** The path of a write that conflicts with another, or null if conflicts cost no message delay. */
  readonly slow: Form | null;
}

/** Number of events to spend on finding the paths of one kind of request. */
const PATH_BUDGET = 2.5e6;

async function kindOf(shapes: Shapes, reads: number, grouping: RoleNodes | undefined): Promise<RequestKind> {
  const { screened, finder } = shapes;
  const isUnused = reads === 1 && screened.subject.at.reads === 0;
  const paths = await criticalPaths(shapes, reads, isUnused ? PATH_BUDGET / 6 : PATH_BUDGET);
  const toClient = isUnused ? null : await clientPath(shapes, reads);
  const alone = await loadOf(screened, finder, reads, false, grouping);
  const isBatched = !isUnused && !screened.hasRareWork && ifAllowed(() => batches(screened, reads)) === true;
  return {
    paths,
    toClient,
    alone,
    saturated: isBatched ? await loadOf(screened, finder, reads, true, grouping) : alone,
  };
}

/** Derives a protocol that is driven by timers. Its reads and writes share their rounds, so it has one kind. */
async function timedStructure(shapes: Shapes, hasClientPath: boolean): Promise<Structure> {
  const { screened, finder } = shapes;
  const { subject, typical } = screened;
  const { form, fixedDelay } = await timedPath(screened, finder, subject.at.reads);
  const saturated = await loadOf(screened, finder, subject.at.reads, true);
  const once = { parts: [{ factor: 1, term: "1" }], isExact: false };
  const paths = [fixedDelay > 0 ? { ...form, [FIXED_DELAY]: once } : form];
  const add = (point: Point): Point => ({ ...point, costs: { ...point.costs, [FIXED_DELAY]: fixedDelay } });
  return {
    ...shapes,
    screened: { ...screened, subject: { ...subject, at: add(subject.at) }, typical: add(typical) },
    write: {
      paths,
      toClient: hasClientPath ? await clientPath(shapes, subject.at.reads) : null,
      alone: null,
      saturated,
    },
    read: null,
    slow: null,
  };
}

export const isExactKind = ({ paths, saturated }: RequestKind): boolean =>
  isExact(paths[0]) && saturated.roles.every(({ busy }) => RESOURCES.every((name) => isExact(busy[name])));

/** Whether plain reads are a kind of request that the protocol serves. */
function servesReads({ subject, typical, latency }: Screened): boolean {
  if (subject.workload.semantics !== undefined) return false;
  const replies = ifAllowed(
    () => probe(subject, { ...typical, reads: 1 }, { gaps: [latency], latency }).latencies,
  );
  return replies?.every(Number.isFinite) ?? false;
}

/**
 * Derives the exact parts. Integer settings become variables if the result stays as exact as without them.
 *
 * @param sizes the cluster sizes of a sweep, whose formulas are for this workload alone, as its clients see it. Without
 *   them, the model is for any workload, and has reads and conflicts.
 */
export async function structureOf(given: Screened, sizes?: readonly number[]): Promise<Structure> {
  const isWhole = sizes === undefined;
  if (given.behavior === "timed") return timedStructure(shapesFor(given, [], sizes), !isWhole);
  const isPlain = given.subject.workload.semantics === undefined;
  const hasReads = (isWhole || given.subject.at.reads > 0) && servesReads(given);
  const derive = async (variables: readonly string[]) => {
    const shapes = shapesFor(given, variables, sizes);
    const isMixed = hasReads && given.subject.at.reads > 0;
    const grouping = isMixed ? byRoleAndReads(shapes.screened, shapes.finder.shapes) : undefined;
    return { shapes, grouping, write: await kindOf(shapes, isPlain ? 0 : given.subject.at.reads, grouping) };
  };
  let chosen = await derive(given.variables);
  if (given.variables.length > 0 && given.behavior === "same" && !isExactKind(chosen.write)) {
    const fixed = await derive([]);
    if (isExactKind(fixed.write)) chosen = fixed;
  }
  const { shapes, grouping, write } = chosen;
  const { subject } = shapes.screened;
  const hasRivals = isWhole || workloadAt(subject, subject.at).clients.length > 1;
  return {
    ...shapes,
    write,
    read: hasReads ? await kindOf(shapes, 1, grouping) : null,
    slow: hasRivals && isPlain ? await slowPath(shapes) : null,
  };
}

/** Derives only the load, which is much quicker than the paths. */
export async function loadStructureOf(given: Screened): Promise<Structure> {
  const shapes = shapesFor(given, []);
  const { screened, finder } = shapes;
  const isTimed = screened.behavior === "timed";
  const kindFor = async (reads: number): Promise<RequestKind> => {
    const alone = isTimed ? null : await loadOf(screened, finder, reads, false);
    const isBatched = !isTimed && !screened.hasRareWork && ifAllowed(() => batches(screened, reads)) === true;
    const saturated = alone === null || isBatched ? await loadOf(screened, finder, reads, true) : alone;
    return { paths: [], toClient: null, alone, saturated };
  };
  const { reads } = screened.subject.at;
  const isMixed = reads > 0 && !isTimed && servesReads(screened);
  return {
    ...shapes,
    write: await kindFor(isMixed ? 0 : reads),
    read: isMixed ? await kindFor(1) : null,
    slow: null,
  };
}

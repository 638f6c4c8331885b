/** Collects the exact parts of a derivation: the idle latency and the load of each kind of request. */

import { mapValues } from "../../core/collections/records.ts";
import { replyQuorumOf } from "../../simulation/protocol.ts";
import type { Shape } from "../algebra/named-counts.ts";
import { approximate, ONE, product, type Term } from "../algebra/terms.ts";
import { CountLaws } from "../laws/count-laws.ts";
import type { Form } from "../laws/forms.ts";
import type { Threshold } from "../laws/laws.ts";
import { type Shapes, type SweptSettings, shapesFor, type TimedShapes, timedShapes } from "../laws/shapes.ts";
import { FIXED_DELAY } from "../trace/costs.ts";
import { probe } from "../trace/probe.ts";
import type { Screened } from "../trace/screening.ts";
import { ifAllowed, type Point, workloadAt } from "../trace/subject.ts";
import { Traces } from "../trace/traces.ts";
import { fromItems } from "./batch-items.ts";
import { type EntryLoad, entryLoad } from "./entry-load.ts";
import { batches, byResource, type Load, type RoleNodes } from "./load.ts";
import { slowPath, timedClientPath } from "./measured-paths.ts";
import type { ItemPath } from "./path-items.ts";
import { anyCosts, criticalPaths, type PathGoal, sweptCosts } from "./paths.ts";
import { itemLoad, Parts, type RoleItems, resourceOf } from "./role-items.ts";
import { saturatedLoad } from "./saturated-load.ts";
import { settingRange } from "./setting-range.ts";
import { timedPath } from "./timed-path.ts";

/** The lists that the forms of one kind of request add up. */
export interface KindItems {
  /** One for each path. */
  readonly paths: readonly ItemPath[];
  readonly roles: readonly RoleItems[];
}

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
  /** Absent if the protocol works in timed rounds. */
  readonly items?: KindItems;
  /** Present for closed-loop users whose requests enter at every node. A few users load the nodes unevenly. */
  readonly byEntry?: EntryLoad | undefined;
}

export interface Structure extends TimedShapes {
  /** Writes, or all requests if the workload has transactions or other calls. */
  readonly write: RequestKind;
  /** Null if the workload has no plain reads, or if the protocol does not serve them. */
  readonly read: RequestKind | null;
  /** The path of a write that conflicts with another, or null if conflicts cost no message delay. */
  readonly slow: Form | null;
  /** The probed shapes that the forms do not describe, because they lack a step or a role. */
  readonly others?: readonly Shape[];
  /** The condition on the nodes and the settings under which the paths hold, if some values give a shorter path. */
  readonly range?: Threshold | null;
  /** Lists the nodes of each role of the load. Absent if the protocol works in timed rounds. */
  readonly parts?: RoleNodes;
}

/** A sweep, whose formulas are for its workload alone, as its clients see it. */
export interface Sweep {
  readonly settings: SweptSettings;
  /** Returns the points that a derivation with these inputs can cover. */
  points(screened: Screened): readonly Point[];
}

/** Number of events to spend on finding the paths of one kind of request. */
const PATH_BUDGET = 1e6;

/** What the kinds of requests of one derivation share. */
interface Deriving {
  readonly shapes: Shapes;
  readonly laws: CountLaws;
  readonly parts: Parts;
}

/** Gives each role the load that it has at saturation, where the role exists. */
export function inBatches({ shapes }: Deriving, alone: Load, roles: readonly RoleItems[], full: Load): Load {
  const { subject } = shapes.screened;
  const own = alone.roles.map((usual, i) => {
    const measured = full.roles.find(({ role }) => role === usual.role);
    if (measured === undefined) return usual;
    const { gate, items } = roles[i];
    const gated = (count: Term): Term => subject.counts.marked(product([gate, count]));
    const busy = byResource((name) => {
      const form = fromItems(
        shapes,
        measured.busy[name],
        items.filter((item) => resourceOf(subject, item) === name),
      );
      return gate.kind === "symbol" ? mapValues(form, gated) : form;
    });
    return { ...measured, busy };
  });
  return { ...full, roles: own };
}

/** @param mayBatch whether to look for a lower load at saturation */
async function loadsOf(deriving: Deriving, traces: Traces, mayBatch: boolean) {
  const { shapes, laws, parts } = deriving;
  const { screened } = shapes;
  const { load: alone, roles } = await itemLoad(shapes, traces, laws, parts);
  const isBatched =
    mayBatch && !screened.hasRareWork && ifAllowed(() => batches(screened, traces.reads)) === true;
  const full = isBatched ? await saturatedLoad(shapes, traces.reads, parts.nodesAt) : null;
  return { alone, saturated: full ? inBatches(deriving, alone, roles, full) : alone, roles };
}

/** Returns the time outside the commit. It is measured if clients wait for several replies, since a trace follows only one. */
async function clientPathOf(shapes: Shapes, reads: number, traced: Form): Promise<Form> {
  const { protocol, system } = shapes.screened.subject;
  return replyQuorumOf(protocol, system) > 1 ? timedClientPath(shapes, reads) : traced;
}

/** Returns one kind of request, and the shapes that it does not describe. It is null if replies wait for rounds. */
async function kindOf(
  deriving: Deriving,
  traces: Traces,
  goal: PathGoal,
  isUsed = true,
): Promise<{ readonly kind: RequestKind; readonly others: readonly Shape[] } | null> {
  const found = await criticalPaths(deriving.shapes, traces, deriving.laws, goal);
  if (found === null) return null;
  const { paths, others } = found;
  const { roles, ...loads } = await loadsOf(deriving, traces, isUsed);
  const { shapes, laws, parts } = deriving;
  const toClient = isUsed ? await clientPathOf(shapes, traces.reads, paths[0].toClient) : null;
  const hasUsers = isUsed && shapes.screened.subject.workload.arrivals.process === "closed";
  const byEntry = (hasUsers && entryLoad(shapes, traces, laws, parts)) || undefined;
  return {
    kind: { paths: paths.map(({ form }) => form), toClient, ...loads, items: { paths, roles }, byEntry },
    others,
  };
}

/** Derives a protocol that is driven by timers. Its reads and writes share their rounds, so it has one kind. */
async function timedStructure(given: Screened, sweep?: Sweep): Promise<Structure> {
  const shapes = timedShapes({ ...given, behavior: "timed" }, sweep?.settings);
  const { screened, finder } = shapes;
  const { subject, typical } = screened;
  const { form, fixedDelay } = await timedPath(screened, finder, subject.at.reads);
  const saturated = await saturatedLoad(shapes, subject.at.reads);
  const paths = [fixedDelay > 0 ? { ...form, [FIXED_DELAY]: approximate(ONE) } : form];
  const add = (point: Point): Point => ({ ...point, costs: { ...point.costs, [FIXED_DELAY]: fixedDelay } });
  const toClient = sweep ? await timedClientPath(shapes, subject.at.reads) : null;
  return {
    ...shapes,
    screened: { ...screened, subject: { ...subject, at: add(subject.at) }, typical: add(typical) },
    write: { paths, toClient, alone: null, saturated },
    read: null,
    slow: null,
  };
}

/** Whether plain reads are a kind of request that the protocol serves. */
export function servesReads({ subject, typical, latency }: Screened): boolean {
  if (subject.workload.semantics !== undefined) return false;
  const replies = ifAllowed(
    () => probe(subject, { ...typical, reads: 1 }, { gaps: [latency], latency }).latencies,
  );
  return replies?.every(Number.isFinite) ?? false;
}

function derivingOf(given: Screened, sweep?: Sweep): Deriving {
  const { workload, at } = given.subject;
  const shapes = shapesFor(given, workload.semantics === undefined ? 0 : at.reads, sweep?.settings);
  const parts = new Parts(shapes);
  return { shapes, laws: new CountLaws(shapes, parts.sizes), parts };
}

/** Lists the probed shapes that lack a step or a role which the forms always count. */
export function lackingShapes({ finder, swept }: Shapes, { paths, roles }: KindItems): Shape[] {
  const always = roles.filter(({ gate, items }) => gate.kind !== "symbol" && items.length > 0);
  return finder.shapes.filter(
    (shape) => !swept.includes(shape) && [paths[0], ...always].some(({ shapes }) => !shapes.includes(shape)),
  );
}

/** Derives the exact parts. Without a sweep, the model is for any workload, and has reads and conflicts. */
export async function structureOf(given: Screened, sweep?: Sweep): Promise<Structure> {
  if (given.behavior === "timed") return timedStructure(given, sweep);
  const deriving = derivingOf(given, sweep);
  const { shapes } = deriving;
  const { screened } = shapes;
  const { subject } = screened;
  const points = sweep?.points(screened);
  const goalWith = (budget: number): PathGoal =>
    points ? sweptCosts(shapes, points, budget) : anyCosts(shapes, budget);
  const write = await kindOf(deriving, shapes.traces, goalWith(PATH_BUDGET));
  if (write === null) return timedStructure(given, sweep);
  const usesReads = subject.at.reads > 0;
  const read =
    (usesReads || !sweep) && servesReads(given)
      ? await kindOf(
          deriving,
          new Traces(screened, 1, shapes.traces.roomy),
          goalWith(PATH_BUDGET / (usesReads ? 1 : 6)),
          usesReads,
        )
      : null;
  if (read === null && usesReads && servesReads(given)) return timedStructure(given, sweep);
  const hasRivals = !sweep || workloadAt(subject, subject.at).clients.length > 1;
  const ofReads = usesReads ? (read?.others ?? []) : [];
  const others = [...write.others, ...ofReads, ...lackingShapes(shapes, write.kind.items as KindItems)];
  return {
    ...shapes,
    range: sweep || others.length === 0 ? null : await settingRange(shapes, write.kind.paths),
    parts: deriving.parts.nodesAt,
    write: write.kind,
    read: read?.kind ?? null,
    slow: hasRivals && subject.workload.semantics === undefined ? await slowPath(shapes) : null,
    others,
  };
}

/** Derives only the load, which is much quicker than the paths. */
export async function loadStructureOf(given: Screened): Promise<Structure> {
  const { reads } = given.subject.at;
  if (given.behavior === "timed") {
    const shapes = timedShapes(given);
    const write = { paths: [], toClient: null, alone: null, saturated: await saturatedLoad(shapes, reads) };
    return { ...shapes, write, read: null, slow: null };
  }
  const deriving = derivingOf(given, { settings: [], points: () => [] });
  const { shapes } = deriving;
  const kindFor = async (traces: Traces): Promise<RequestKind> => {
    const { roles, ...loads } = await loadsOf(deriving, traces, true);
    return { paths: [], toClient: null, ...loads, items: { paths: [], roles } };
  };
  return {
    ...shapes,
    parts: deriving.parts.nodesAt,
    write: await kindFor(shapes.traces),
    read:
      reads > 0 && servesReads(given)
        ? await kindFor(new Traces(shapes.screened, 1, shapes.traces.roomy))
        : null,
    slow: null,
  };
}

/** Lists the steps of a request's critical path, with a law for every count, and adds them up. */

import { mean } from "simple-statistics";
import { mapValues } from "../../core/collections/records.ts";
import { sum } from "../../core/math/sum.ts";
import { negated, sumOfCounts } from "../algebra/count-sums.ts";
import type { Shape } from "../algebra/named-counts.ts";
import { number, product, type Term, textOf } from "../algebra/terms.ts";
import type { CountLaws } from "../laws/count-laws.ts";
import type { Form } from "../laws/forms.ts";
import type { Threshold } from "../laws/laws.ts";
import type { Shapes } from "../laws/shapes.ts";
import type { Atom } from "../trace/costs.ts";
import { type Hop, hopKey, stepsOf, type TracedStep } from "../trace/hops.ts";
import { type Activity, type Booked, byCodePoint } from "../trace/ledger.ts";
import { type Measured, meanOf } from "../trace/measured.ts";
import { Splitter } from "../trace/pieces.ts";
import { rolesAt } from "../trace/roles.ts";
import type { Point, Subject } from "../trace/subject.ts";
import { kindsOf, type Traces } from "../trace/traces.ts";
import { headStartOf, positionIn } from "./head-start.ts";
import {
  atomsIn,
  formFrom,
  type Item,
  itemsOf,
  scaledItems,
  secondsOf,
  type Tally,
  tallyOf,
} from "./items.ts";

export interface Step extends Hop {
  readonly items: readonly Item[];
}

/** Requests that enter at the same role and cause the same kinds of messages. */
export interface RequestClass {
  readonly entry: string;
  readonly kinds: readonly string[];
  readonly share: Term;
  readonly steps: readonly Step[];
}

export interface ItemPath {
  /** The first has the fewest steps. */
  readonly classes: readonly RequestClass[];
  /** The mean over all classes, from the request's arrival until its reply has left the CPU. */
  readonly form: Form;
  readonly toClient: Form;
  /** The probed shapes at which the path has these steps. */
  readonly shapes: readonly Shape[];
  /** The threshold that separates those shapes from the other probed ones. Null if there is no other, or no such term. */
  readonly condition: Threshold | null;
}

interface TalliedStep {
  readonly hop: Hop;
  /** The fraction of the class's requests that take the step. */
  readonly share: number;
  readonly tally: Tally;
  /** The position of the awaited copy on its link. */
  readonly position: Measured;
}

interface TalliedClass {
  readonly entry: string;
  readonly kinds: readonly string[];
  readonly share: Measured;
  readonly steps: ReadonlyMap<string, TalliedStep>;
}

type Classes = ReadonlyMap<string, TalliedClass>;

/** Tallies the steps of each class of requests. It is empty if no reply leads back to its request. */
function classesAt(traces: Traces, splitter: Splitter, point: Point): Classes {
  const { subject } = traces.screened;
  const booked = traces.at(point);
  splitter.learn(booked, point, (other) => traces.at(other));
  const roles = rolesAt(subject, point);
  const requests = booked.flatMap((one: Booked) => {
    const { steps, isWhole } = stepsOf(one, roles);
    const entry = steps.find(({ hop }) => !hop.isOfClient)?.hop.from ?? "";
    return isWhole ? { steps, entry, kinds: kindsOf(one) } : [];
  });
  const classes = Map.groupBy(requests, ({ entry, kinds }) => `${entry} ${[...kinds].sort(byCodePoint)}`);
  const entries = [...classes].map(([key, own]): [string, TalliedClass] => {
    const hops = new Map(own.flatMap(({ steps }) => steps.map(({ hop }) => [hopKey(hop), hop])));
    const byHop = own.map(({ steps }) => Map.groupBy(steps, ({ hop }) => hopKey(hop)));
    const steps = [...hops].map(([name, hop]) => {
      const found = byHop.map((all) => all.get(name) ?? []);
      const pieces = found.map((all) =>
        all.flatMap(({ uses }) => uses.flatMap((use) => splitter.piecesOf(use, point))),
      );
      const share = mean(found.map(({ length }) => Math.min(1, length)));
      const { from } = (found.find(({ length }) => length > 0) as TracedStep[])[0].hop;
      const position = meanOf(
        found.map((all) => sum(all.map(positionIn))),
        traces.varies,
      );
      return [
        name,
        { hop: { ...hop, from }, share, tally: tallyOf(pieces, traces.varies), position },
      ] as const;
    });
    const members = new Set(own);
    const share = meanOf(
      requests.map((one) => Number(members.has(one))),
      traces.varies,
    );
    return [key, { entry: own[0].entry, kinds: own[0].kinds, share, steps: new Map(steps) }];
  });
  return new Map(entries);
}

const mostCommon = (classes: Classes): [string, TalliedClass] | undefined =>
  [...classes].sort(([, a], [, b]) => b.share.value - a.share.value)[0];

/** Lists the steps that most requests of a class take. */
const usualSteps = ({ steps }: TalliedClass): string[] =>
  [...steps].flatMap(([key, { share }]) => (share >= 0.5 ? key : []));

const takesSameSteps = (a: TalliedClass, b: TalliedClass | undefined): boolean =>
  b !== undefined &&
  usualSteps(a).every((key) => b.steps.has(key)) &&
  usualSteps(b).every((key) => a.steps.has(key));

/** The costs that are not paid per message. They grow with the cluster, so that the same path stays critical. */
const PER_REQUEST = ["delay", "fsync"];

export function atShape(regime: Point, shape: Shape): Point {
  const factor = 2 ** Math.max(0, Math.ceil(Math.log2(shape.nodes / regime.shape.nodes)));
  const costs = mapValues(regime.costs, (value, name) =>
    PER_REQUEST.includes(name) ? factor * value : value,
  );
  return { ...regime, shape, costs };
}

/** Returns the mean over all classes: the first one's steps, plus each other's fraction times its extra steps. */
function meanForm(subject: Subject, classes: readonly RequestClass[], isOfClient: boolean): Form {
  const [first, ...others] = classes.map(({ steps }) =>
    atomsIn(
      subject,
      steps.flatMap((step) => (step.isOfClient === isOfClient ? step.items : [])),
    ),
  );
  const total = (atom: Atom): Term => {
    const base = first[atom] ?? number(0);
    const more = others.map((own, i) =>
      product([classes[i + 1].share, sumOfCounts([own[atom] ?? number(0), negated(base)])]),
    );
    return sumOfCounts([base, ...more]);
  };
  const order = subject.costs.map(({ name }) => name);
  const atoms = Object.keys(Object.assign({}, first, ...others)).sort(
    (a, b) => order.indexOf(a.split(":")[0]) - order.indexOf(b.split(":")[0]),
  );
  return formFrom(subject, Object.fromEntries(atoms.map((atom) => [atom, total(atom)])));
}

/** The state of the search for the laws of one path. */
interface Search {
  readonly shapes: Shapes;
  readonly laws: CountLaws;
  /** The classes at each shape whose path has the same steps. */
  readonly regular: ReadonlyMap<Shape, Classes>;
  readonly all: ReadonlyMap<Shape, Classes>;
  /** The user's costs for which the path is sought. */
  readonly point: Point;
}

/** The work that does not belong to a message. */
const MOVABLE: readonly Activity[] = ["compute", "execute", "work", "disk"];

/** Returns how often the usual request's path pays a cost. */
function timesPaid(classes: Classes | undefined, cost: string): number {
  const [, usual] = (classes && mostCommon(classes)) ?? [];
  const items = [...(usual?.steps.values() ?? [])].flatMap(({ tally }) => [...tally.values()]);
  return sum(items.flatMap((item) => (item.cost === cost ? item.count.value : [])));
}

/**
 * Makes a step's items count only where it exists, if a swept cluster is too small to have it. Work that such a
 * cluster does in another step, such as a disk write, always counts.
 */
function gated(
  { shapes, laws, regular, all }: Search,
  key: string,
  hop: Hop,
  items: readonly Item[],
): Item[] {
  const lacking = [...all].flatMap(([shape, classes]) =>
    regular.has(shape) || [...classes.values()].some(({ steps }) => steps.has(key)) ? [] : shape,
  );
  const swept = lacking.filter((shape) => shapes.swept.includes(shape));
  if (swept.length === 0) return [...items];
  const wish = {
    letter: "g",
    index: hop.kind,
    meaning: `1 if the cluster is large enough for ${hop.kind}, or else 0`,
  };
  const gate = laws.gate([...regular.keys()], lacking, wish);
  const [smallest] = [...regular.keys()].sort((a, b) => a.nodes - b.nodes);
  const isMoved = ({ activity, cost }: Item): boolean =>
    MOVABLE.includes(activity) &&
    swept.every(
      (shape) => Math.abs(timesPaid(all.get(shape), cost) - timesPaid(all.get(smallest), cost)) < 0.5,
    );
  return items.flatMap((item) => (isMoved(item) ? item : scaledItems([item], gate)));
}

function classOf(search: Search, key: string, seed: TalliedClass): RequestClass {
  const { shapes, laws, regular, point } = search;
  const { subject } = shapes.screened;
  const having = [...regular].flatMap(([shape, classes]) => {
    const own = classes.get(key);
    return own && takesSameSteps(seed, own) ? [[shape, own] as const] : [];
  });
  const wholes = new Map(
    having.map(([shape, { steps, share }]) => {
      const items = [...steps.values()].flatMap(({ tally }) => [...tally.values()]);
      return [shape, items.reduce((all, item) => all + secondsOf(subject, item, point), 0) / share.value];
    }),
  );
  const hops = new Map([seed, ...having.map(([, own]) => own)].flatMap(({ steps }) => [...steps]));
  const steps = [...hops].map(([name, { hop }]) => {
    const tallies = new Map(having.map(([shape, own]) => [shape, own.steps.get(name)?.tally ?? new Map()]));
    const wholeAt = (shape: Shape): number => Number(wholes.get(shape));
    const series = { tallies, wholeAt, point, where: "on the critical path" };
    const items = itemsOf(subject, laws, series);
    const positions = having.map(([shape, own]) => ({
      shape,
      value: 0,
      error: 0,
      ...own.steps.get(name)?.position,
    }));
    const isRepeated = items.some(({ activity, count }) => activity === "delay" && textOf(count) !== "1");
    const headStart = isRepeated ? [] : headStartOf(shapes, laws, series, { ...hop, items }, positions);
    return { ...hop, items: gated(search, name, hop, [...items, ...headStart]) };
  });
  return {
    entry: seed.entry,
    kinds: seed.kinds,
    share: number(1),
    steps: steps.filter(({ items }) => items.length > 0),
  };
}

function shareOf(
  { laws, regular }: Search,
  key: string,
  { entry, kinds }: TalliedClass,
  first: TalliedClass,
): Term {
  const samples = [...regular].map(([shape, classes]) => ({
    shape,
    value: 0,
    error: 0,
    ...classes.get(key)?.share,
  }));
  const [other = "other"] = kinds.filter((kind) => !first.kinds.includes(kind));
  const [index, which] = entry === first.entry ? [other, `cause ${other}`] : [entry, `enter at a ${entry}`];
  const wish = { letter: "f", index, meaning: `fraction of the requests that ${which}` };
  return laws.named(laws.find(samples, wish)?.term ?? laws.listed(samples, wish), wish);
}

/**
 * Returns the path that is critical at the tiny costs of `regime`, or null if replies wait for a round or a timer that
 * their requests did not start.
 *
 * @param point the user's costs for which the path is sought
 */
export async function itemPath(
  shapes: Shapes,
  traces: Traces,
  laws: CountLaws,
  regime: Point,
  point: Point,
): Promise<ItemPath | null> {
  const { subject } = shapes.screened;
  const splitter = new Splitter(subject, regime);
  const seed = classesAt(traces, splitter, regime);
  const [main, usual] = mostCommon(seed) ?? [];
  if (main === undefined || usual === undefined) return null;
  const all = new Map<Shape, Classes>();
  for (const shape of new Set([regime.shape, ...shapes.finder.shapes])) {
    all.set(shape, shape === regime.shape ? seed : classesAt(traces, splitter, atShape(regime, shape)));
    await subject.pause();
  }
  const regular = new Map([...all].filter(([, classes]) => takesSameSteps(usual, classes.get(main))));
  const search = { shapes, laws, regular, all, point };
  // A class may be absent from the smallest clusters, as when every node holds a replica.
  const largest = [...regular].reduce((a, b) => (b[0].nodes > a[0].nodes ? b : a))[1];
  const [[firstKey, first], ...rest] = [...new Map([...largest, ...seed])].sort(
    ([, a], [, b]) => usualSteps(a).length - usualSteps(b).length,
  );
  const others = rest
    .map(([key, own]) => ({ ...classOf(search, key, own), share: shareOf(search, key, own, first) }))
    .filter(({ share }) => textOf(share) !== "0");
  const share = sumOfCounts([number(1), ...others.map((one) => negated(one.share))]);
  const classes = [{ ...classOf(search, firstKey, first), share }, ...others];
  const irregular = [...all.keys()].filter((shape) => !regular.has(shape));
  return {
    classes,
    form: meanForm(subject, classes, false),
    toClient: meanForm(subject, classes, true),
    shapes: [...regular.keys()],
    condition: irregular.length === 0 ? null : laws.threshold([...regular.keys()], irregular),
  };
}

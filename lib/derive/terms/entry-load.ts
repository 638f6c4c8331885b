/** Splits the load of nodes that all take requests into that of a request's entry node and that of each other node. */

import { sum } from "../../core/math/sum.ts";
import { number, type Term, ZERO } from "../algebra/terms.ts";
import type { CountLaws } from "../laws/count-laws.ts";
import type { Shapes } from "../laws/shapes.ts";
import { type Booked, REQUEST } from "../trace/ledger.ts";
import { Splitter } from "../trace/pieces.ts";
import { turnsAt } from "../trace/subject.ts";
import { type Traces, turnsOf } from "../trace/traces.ts";
import { itemsOf, secondsOf, tallyOf } from "./items.ts";
import type { Load } from "./load.ts";
import { loadOfRole, type Parts } from "./role-items.ts";

export interface EntryLoad {
  /** The number of nodes at which requests enter. */
  readonly entries: Term;
  /** The work per request at the node where it enters, and at each of the others. Both have one role. */
  readonly own: Load;
  readonly others: Load;
}

const entryOf = ({ uses }: Booked): number | undefined =>
  uses.find(({ activity, kind }) => activity === "receive" && kind === REQUEST)?.node;

/** Returns null unless requests enter at every node of one role in turn. */
export function entryLoad(shapes: Shapes, traces: Traces, laws: CountLaws, parts: Parts): EntryLoad | null {
  const { subject, typical } = shapes.screened;
  const splitter = new Splitter(subject, traces.ofLoad(typical.shape).point);
  const traced = shapes.regular.flatMap((shape) => {
    const { point, booked } = traces.ofLoad(shape);
    const size = turnsAt(subject, point);
    const entries = new Set(booked.map(entryOf));
    const [role] =
      [...parts.nodesAt(point)].find(
        ([, nodes]) => nodes.length === size && nodes.every((node) => entries.has(node)),
      ) ?? [];
    if (role === undefined || size < 2) return [];
    splitter.learn(booked, point, (other) => traces.forLoad(other));
    const tallyAt = (isEntry: boolean) => {
      const piecesOf = (request: Booked) => {
        const entry = entryOf(request);
        return request.uses
          .filter(
            ({ node, activity }) => activity !== "delay" && entries.has(node) && (node === entry) === isEntry,
          )
          .flatMap((use) => splitter.piecesOf(use, point));
      };
      const samples = turnsOf(booked, size).map((turn) => turn.flatMap(piecesOf));
      return tallyOf(samples, traces.loadVaries, size * (isEntry ? 1 : size - 1));
    };
    return { shape, role, size, own: tallyAt(true), others: tallyAt(false) };
  });
  if (!shapes.swept.every((shape) => traced.some((one) => one.shape === shape))) return null;
  const [own, others] = (["own", "others"] as const).map((side) => {
    const tallies = new Map(traced.map((one) => [one.shape, one[side]]));
    return itemsOf(subject, laws, {
      tallies,
      wholeAt: (shape) =>
        sum([...(tallies.get(shape)?.values() ?? [])].map((item) => secondsOf(subject, item, typical))),
      point: typical,
      where: side === "own" ? "by the entry node" : "by each other node",
    });
  });
  const sizes = traced.map(({ shape, size }) => ({ shape, value: size, error: 0 }));
  const entries = laws.find(sizes, {
    letter: "k",
    index: "entries",
    meaning: "nodes at which requests enter",
  });
  if (entries === null) return null;
  const loadOf = (items: typeof own): Load => ({
    messages: ZERO,
    roles: [loadOfRole(subject, { role: traced[0].role, isUniform: true, items, gate: number(1) })],
  });
  return { entries: entries.term, own: loadOf(own), others: loadOf(others) };
}

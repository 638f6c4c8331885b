/**
 * Finds the heaviest duty of a role whose nodes take turns, such as relaying a write or coordinating it.
 *
 * A role's demand is a mean over its nodes. One request gives most of that work to a few of them, and other requests
 * queue behind those bursts. A duty is named by the kind of message with which a request first reaches the node.
 */
import { sum } from "../../core/math/sum.ts";
import { number, product } from "../algebra/terms.ts";
import type { Booked, Use } from "../trace/ledger.ts";
import { type Item, scaledItems } from "./items.ts";

export interface Duty {
  /** The kind of message that gives a node the duty. */
  readonly opener: string;
  /** The activities and kinds of message that occur mostly in this duty. */
  readonly work: ReadonlySet<string>;
}

const workKey = ({ activity, kind }: Pick<Use, "activity" | "kind">): string => `${activity} ${kind}`;

/** Lists the uses that each request causes at each of some nodes, by the kind of message that reached the node first. */
function visitsIn(booked: readonly Booked[], nodes: readonly number[]): Map<string, Use[][]> {
  const members = new Set(nodes);
  const visits = booked.flatMap(({ uses }) => {
    const own = uses.filter(
      ({ node, activity }) => members.has(node) && !["delay", "timer"].includes(activity),
    );
    return [...Map.groupBy(own, ({ node }) => node).values()];
  });
  return Map.groupBy(visits, (uses) => uses.find(({ activity }) => activity === "receive")?.kind ?? "");
}

/** Returns the duty that keeps one of these nodes busy for the longest time, or null if all have it in every request. */
export function heaviestDuty(booked: readonly Booked[], nodes: readonly number[]): Duty | null {
  const duties = [...visitsIn(booked, nodes)].map(([opener, visits]) => {
    const uses = visits.flat();
    const seconds = sum(uses.map((use) => use.seconds)) / visits.length;
    return { opener, times: visits.length, seconds, byWork: Map.groupBy(uses, workKey) };
  });
  const [heaviest, ...others] = duties.sort((a, b) => b.seconds - a.seconds);
  if (heaviest === undefined || heaviest.times === booked.length * nodes.length) return null;
  const work = [...heaviest.byWork].flatMap(([key, { length }]) =>
    length > sum(others.map(({ byWork }) => byWork.get(key)?.length ?? 0)) ? key : [],
  );
  return { opener: heaviest.opener, work: new Set(work) };
}

/**
 * Returns the work of a node that has a duty. It is empty unless an item counts how often the node gets the duty.
 *
 * @param items the mean work per request of the role's nodes
 */
export function itemsOfDuty(items: readonly Item[], { opener, work }: Duty): Item[] {
  const own = items.filter((item) => work.has(workKey(item)));
  const first = own.find(({ activity, kind }) => activity === "receive" && kind === opener);
  return first === undefined ? [] : scaledItems(own, product([number(1)], [first.count]));
}

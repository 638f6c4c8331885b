/** Hand-made items, for testing the stages that add them up or print them. */

import { mapValues } from "../../core/collections/records.ts";
import { termOf } from "../algebra/read-term.ts";
import { number, ONE, textOf, ZERO } from "../algebra/terms.ts";
import { CountFinder } from "../laws/fitted-counts.ts";
import type { Form } from "../laws/forms.ts";
import type { Shapes } from "../laws/shapes.ts";
import { FINDER } from "../structures.fixture.ts";
import type { Activity } from "../trace/ledger.ts";
import type { Label } from "../trace/pieces.ts";
import { keyOf } from "../trace/pieces.ts";
import type { Screened } from "../trace/screening.ts";
import { Traces } from "../trace/traces.ts";
import type { Item, Tallied, Tally } from "./items.ts";
import type { RoleItems } from "./role-items.ts";

const COSTS: Readonly<Record<string, string>> = {
  send: "cpuSend",
  reply: "cpuSend",
  receive: "cpuReceive",
  out: "bandwidth",
  in: "bandwidth",
  delay: "delay",
  disk: "fsync",
};

export const labelFor = (activity: Activity, message: string, cost = COSTS[activity]): Label => ({
  activity,
  kind: message,
  cost,
  hasPayload: cost === "bandwidth",
});

/** On a link, each use carries one payload and one header of 40 bytes. */
export function itemFor(
  activity: Activity,
  message: string,
  times: number | string = 1,
  changes: Partial<Item> = {},
): Item {
  const label = labelFor(activity, message, changes.cost);
  const [payloads, bytes] = label.hasPayload ? [ONE, number(40)] : [ZERO, ZERO];
  return { ...label, count: termOf(String(times)), payloads, bytes, ...changes };
}

export function talliedFor(activity: Activity, message: string, value: number): Tallied {
  const label = labelFor(activity, message);
  const hasPayload = Number(label.hasPayload);
  return { ...label, count: { value, error: 0 }, payloads: hasPayload, bytes: 40 * hasPayload };
}

export const tallyFor = (...all: Tallied[]): Tally => new Map(all.map((one) => [keyOf(one), one]));

export const roleItemsFor = (
  name: string,
  items: readonly Item[],
  changes: Partial<RoleItems> = {},
): RoleItems => ({
  role: name,
  isUniform: true,
  isSingle: name === "leader",
  items,
  gate: ONE,
  shapes: FINDER.shapes,
  busiest: new Map(),
  ...changes,
});

/** Returns the shapes of a derivation that traces only some cluster sizes. The first is the user's. */
export function shapesAt(given: Screened, sizes: readonly number[], swept = 1): Shapes {
  const shapes = sizes.map((nodes) => ({ nodes }));
  const subject = { ...given.subject, at: { ...given.subject.at, shape: shapes[0] } };
  const screened = { ...given, subject, typical: { ...given.typical, shape: shapes[0] } };
  let traces: Traces | undefined;
  return {
    screened,
    finder: new CountFinder(shapes, undefined, subject.counts),
    swept: shapes.slice(0, swept),
    regular: shapes,
    near: shapes,
    listed: shapes,
    beyond: [],
    sampled: shapes,
    unseen: [],
    get traces() {
      traces ??= new Traces(screened, 0);
      return traces;
    },
  };
}

/** Returns the text of each count of a form. */
export const textsOf = (counts: Form): Record<string, string> => mapValues(counts, textOf);

/** Writes traced requests as the steps of a description. Requests with the same steps share one copy of them. */

import type { EndpointInput, StepInput } from "../../core/services/description.ts";
import type { Facts } from "./facts.ts";
import { type Plan, shapeOf } from "./timeline.ts";

type Rows = readonly (readonly Plan[])[];

/** Converts microseconds to a list of milliseconds, with one entry if all are equal. */
function recorded(times: readonly number[]): { readonly ms: number[] } {
  const ms = times.map((time) => Math.round(time / 10) / 100);
  return { ms: ms.every((one) => one === ms[0]) ? [ms[0]] : ms };
}

const isZero = ({ ms }: { readonly ms: readonly number[] }): boolean => ms.length === 1 && ms[0] === 0;

/** Merges lists of steps that have the same shape. */
function merged(rows: Rows, service: string, facts: Facts): StepInput[] {
  const steps = rows[0].flatMap((first, at): StepInput[] => {
    const column = rows.map((row) => row[at]);
    const inner = (name: string): StepInput[] =>
      merged(
        column.map((step) => ("steps" in step ? step.steps : [])),
        name,
        facts,
      );
    if (first.kind === "hold") return [{ hold: first.to, steps: inner(service) }];
    if (first.kind === "background") return [{ background: inner(service) }];
    if (first.kind === "call") {
      const delay = recorded(column.map((step) => ("delay" in step ? step.delay : 0)));
      return [{ call: first.to, ...(isZero(delay) ? {} : { delay }), steps: inner(first.to) }];
    }
    if (first.kind === "parallel") {
      const lane = (i: number): Rows => column.map((step) => ("lanes" in step ? step.lanes[i] : []));
      return [{ parallel: first.lanes.map((_, i) => merged(lane(i), service, facts)) }];
    }
    const time = recorded(column.map((step) => ("duration" in step ? step.duration : 0)));
    if (first.kind === "wait") return isZero(time) ? [] : [{ wait: time }];
    // Even instant work has to wait for a busy event loop.
    return isZero(time) && facts.get(service)?.cores === undefined ? [] : [{ work: time }];
  });
  return steps.length > 0 ? steps : [{ wait: { ms: [0] } }];
}

/** Describes an endpoint of `service` by its traced requests. The most common shape comes first. */
export function endpointOf(requests: Rows, service: string, facts: Facts): EndpointInput {
  const groups = [...Map.groupBy(requests, shapeOf).values()].sort((a, b) => b.length - a.length);
  return { traces: groups.map((rows) => ({ requests: rows.length, steps: merged(rows, service, facts) })) };
}

/** Calls `found` for every call in a request's steps, and returns the deepest nesting of its steps. */
export function walkCalls(
  steps: readonly Plan[],
  service: string,
  found: (from: string, to: string) => void,
): number {
  return steps.reduce((deepest, step) => {
    if (step.kind === "call") found(service, step.to);
    const lists = step.kind === "parallel" ? step.lanes : "steps" in step ? [step.steps] : [];
    const runner = step.kind === "call" ? step.to : service;
    return lists.reduce((most, list) => Math.max(most, 1 + walkCalls(list, runner, found)), deepest);
  }, 0);
}

/** Formats a description as JSON, with a line for each field and for each group of traced requests. */
export function descriptionText(description: object): string {
  const format = (value: unknown, indent: string): string => {
    const isGroup = typeof value === "object" && value !== null && "requests" in value && "steps" in value;
    const isFlat = Array.isArray(value) && value.every((one) => typeof one !== "object");
    if (typeof value !== "object" || value === null || isGroup || isFlat) return JSON.stringify(value);
    const lines = Object.entries(value).map(
      ([key, one]) =>
        `${indent}  ${Array.isArray(value) ? "" : `${JSON.stringify(key)}: `}${format(one, `${indent}  `)}`,
    );
    const [open, close] = Array.isArray(value) ? "[]" : "{}";
    return `${open}\n${lines.join(",\n")}\n${indent}${close}`;
  };
  return `${format(description, "")}\n`;
}

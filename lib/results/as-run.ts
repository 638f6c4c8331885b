/** Lets the views of a result see its own columns, and of the user's protocols only its own, as they were when it ran. */

import { UsageError } from "../core/errors.ts";
import { computedMetrics } from "../measure/metrics/computed-metrics.ts";
import { withProtocols } from "../protocols/registry.ts";
import type { RunFacts } from "./result-data.ts";

type WithFacts = { readonly facts: Pick<RunFacts, "protocols" | "columns"> };

/** Calls a view of some results. If they define a protocol differently, the last one decides. */
export function asRun<View>(results: readonly WithFacts[], view: () => View): View {
  const protocols = results.flatMap(({ facts }) => facts.protocols ?? []);
  const all = results.flatMap(({ facts }) => Object.entries(facts.columns ?? {}));
  const columns = new Map(all);
  for (const [name, { dimension, unit, meaning }] of all) {
    const last = columns.get(name);
    if (last?.dimension !== dimension || last.unit !== unit)
      throw new UsageError(
        `the column ${name} must have one unit in all results, got ${meaning} and ${last?.meaning}`,
      );
  }
  if (results.length === 0) return view();
  const scoped = (): View => withProtocols(protocols, view);
  return protocols.length + columns.size === 0 ? scoped() : computedMetrics.during(columns, scoped);
}

/** Applies `asRun` to every method and getter of a class, so that a new view cannot forget it. */
export function viewsAsRun<Owner extends object>(
  prototype: Owner,
  resultsOf: (owner: Owner) => readonly WithFacts[],
): void {
  for (const [key, member] of Object.entries<PropertyDescriptor>(
    Object.getOwnPropertyDescriptors(prototype),
  )) {
    if (key === "constructor") continue;
    const kind = member.get === undefined ? "value" : "get";
    function view(this: Owner, ...given: unknown[]): unknown {
      return asRun(resultsOf(this), () => member[kind].apply(this, given));
    }
    Object.defineProperty(prototype, key, { [kind]: Object.defineProperty(view, "name", { value: key }) });
  }
}

/** Recognizes the delays that a network can sample without a distribution object: a constant plus exponential jitter. */
import { type Distribution, distributionFrom } from "../../../core/distributions.ts";
import { meanDelays } from "../../../core/spec/longest-rtt.ts";
import type { NetworkSpec } from "../../../core/spec/system.ts";

/** Returns the constant and the mean jitter of each link. Both are NaN unless all links have that form. */
export function simpleDelays(oneWay: NetworkSpec["oneWay"]): [Float64Array, Float64Array] {
  const constant = meanDelays(oneWay).slice();
  const jitter = new Float64Array(oneWay.length ** 2);
  let at = 0;
  for (const row of oneWay)
    for (const link of row) {
      if (link.distribution !== "deterministic") {
        const parts = constantAndJitter(distributionFrom(link));
        if (parts === null) return [constant.fill(Number.NaN), jitter.fill(Number.NaN)];
        [constant[at], jitter[at]] = parts;
      }
      at++;
    }
  return [constant, jitter];
}

/** Splits a delay into [constant, mean exponential jitter]. Returns null if it does not have that form. */
function constantAndJitter({ spec, mean }: Distribution): [number, number] | null {
  if (spec.distribution === "deterministic") return [mean, 0];
  if (spec.distribution === "exponential") return [0, mean];
  if (spec.distribution === "shifted" && spec.of.distribution === "exponential")
    return [spec.by, spec.of.mean];
  return null;
}

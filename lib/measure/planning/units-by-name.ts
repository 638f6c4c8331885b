/** Infers the dimension of a swept parameter from its name. */
import type { Dimension } from "../../core/units.ts";

const UNITS_BY_NAME: readonly (readonly [RegExp, Dimension])[] = [
  [/bandwidth|egress|ingress/i, "bandwidth"],
  [/rate|throughput/i, "rate"],
  [/payload|bytes|size/i, "size"],
  [/rtt|delay|latency|fsync|timeout|think|interval|seconds|time$/i, "time"],
];

export const unitByName = (parameter: string): Dimension =>
  UNITS_BY_NAME.find(([name]) => name.test(parameter))?.[1] ?? "one";

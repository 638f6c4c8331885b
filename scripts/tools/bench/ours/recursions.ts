/**
 * Times models that are computed by recursion, through the public API. Erlang B and C recurse over the number
 * of servers, and exact mean value analysis recurses over the number of customers.
 *
 * The benchmark's `variant` argument is `MODEL:POPULATION`, where the population is the number of servers or
 * customers. One operation is one recursion step. If the operation rate does not depend on the population,
 * the running time is linear. The reported mean is the fraction of results that are positive.
 */
import { closedMva } from "../../../../lib/models/queueing/closed-network.ts";
import { erlangB } from "../../../../lib/models/queueing/erlang-b.ts";
import { mmc } from "../../../../lib/models/queueing/mmc.ts";
import { childArguments, report } from "../child.ts";

const FORMULAS: Readonly<Record<string, (n: number) => number>> = {
  "erlang-b": (n) => erlangB({ arrivalRate: n, serviceTime: 1, servers: n }).blocking,
  "erlang-c": (n) => mmc({ arrivalRate: 0.999 * n, serviceTime: 1, servers: n }).waitingTime,
  mva: (n) => closedMva({ demands: [1e-3, 2e-3, 5e-4], thinkTime: 1, customers: n }).responseTime,
};

const DISTINCT_POPULATIONS = 10;

const { variant, operations } = childArguments();
const [name, words] = variant.split(":");
const population = Number(words);
const formula = FORMULAS[name];
const times = Math.max(1, Math.round(operations / population));
formula(population);
let finite = 0;
const begun = performance.now();
let steps = 0;
for (let i = 0; i < times; i++) {
  // Vary the population so that a cached result cannot be reused.
  const n = population + (i % DISTINCT_POPULATIONS);
  steps += n;
  if (formula(n) > 0) finite++;
}
const elapsed = (performance.now() - begun) / 1e3;
report("recursions", variant, steps, elapsed, finite / times);

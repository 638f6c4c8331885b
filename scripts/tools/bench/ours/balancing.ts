/**
 * Runs the W2-balancing workload on Protolab: a dispatcher and `size` servers at 80% load, with the power of
 * two choices and no network delay. Variants:
 *
 * - `study`: a full study, with audits and all statistics.
 * - `bare`: a single run, with audits but without recording a history.
 */
import { networks } from "../../../../lib/core/spec/networks.ts";
import { workload } from "../../../../lib/core/spec/workloads.ts";
import { balancer } from "../../../../lib/protocols/builders.ts";
import { protocolNamed } from "../../../../lib/protocols/index.ts";
import { simulateRun } from "../../../../lib/simulation/timed/run.ts";
import { childArguments, report } from "../child.ts";
import { latencyOf, runStudy } from "./run-study.ts";

const { variant, size, operations, seed } = childArguments();
const system = balancer({
  network: networks.lan({ nodes: size + 1, rtt: 0 }),
  serviceTime: 1,
  policy: "d-choices",
});
const load = workload.poisson(0.8 * size);

if (variant === "bare") {
  let sum = 0;
  const begun = performance.now();
  const run = simulateRun(protocolNamed("balancer"), system, load, {
    seed,
    operations,
    history: "off",
    completion: (time) => {
      sum += time;
    },
  });
  const elapsed = (performance.now() - begun) / 1e3;
  const { ok } = run.operations;
  report("balancing", "protolab, histories off", ok, elapsed, sum / ok);
} else {
  const { row, elapsed, measured } = await runStudy(system, load, operations, seed);
  report("balancing", "protolab", measured, elapsed, latencyOf(row));
}

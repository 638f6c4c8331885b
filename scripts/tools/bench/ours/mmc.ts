/**
 * Runs an M/M/c queue (workload W2) as a Protolab study, with audits and histories. `size` is the core count.
 */
import { exponential } from "../../../../lib/core/distributions.ts";
import { cpu } from "../../../../lib/core/spec/machines.ts";
import { networks } from "../../../../lib/core/spec/networks.ts";
import { workload } from "../../../../lib/core/spec/workloads.ts";
import { seconds } from "../../../../lib/core/units.ts";
import { protocolNamed } from "../../../../lib/protocols/index.ts";
import { buildSystem } from "../../../../lib/protocols/system.ts";
import { childArguments, report } from "../child.ts";
import { latencyOf, runStudy } from "./run-study.ts";

const { size, operations, seed } = childArguments();
const system = buildSystem(protocolNamed("station"), {
  network: networks.lan({ nodes: 1, rtt: 0 }),
  cpu: cpu({ receive: exponential(seconds(1)), cores: size }),
});
const { row, elapsed, measured } = await runStudy(system, workload.poisson(0.8 * size), operations, seed);
// Subtract the mean service time, which is 1, to get the waiting time.
report("mmc", "protolab", measured, elapsed, latencyOf(row) - 1);

/**
 * Runs Protolab's Multi-Paxos (workload W3). Variants:
 *
 * - `study`: a full study, with audits, histories, and all statistics.
 * - `bare`: the same without histories.
 */
import { exponential, shifted } from "../../../../lib/core/distributions.ts";
import { cpu } from "../../../../lib/core/spec/machines.ts";
import { networks } from "../../../../lib/core/spec/networks.ts";
import { workload } from "../../../../lib/core/spec/workloads.ts";
import { us } from "../../../../lib/core/units.ts";
import { protocolNamed } from "../../../../lib/protocols/index.ts";
import { buildSystem } from "../../../../lib/protocols/system.ts";
import { childArguments, report } from "../child.ts";
import { latencyOf, runStudy } from "./run-study.ts";

const { variant, size, operations, seed } = childArguments();
const protocol = protocolNamed("multi-paxos");
const system = buildSystem(protocol, {
  network: networks.lan({ nodes: size, oneWay: shifted(exponential(us(50)), us(250)), order: "datagram" }),
  cpu: cpu({ receive: us(10) }),
  // Match the baselines: reply as soon as a majority accepts, even out of order, and send no heartbeats.
  answerWhen: "chosen",
  heartbeatInterval: 1e6,
});
const load = workload.poisson(10_000);

const histories = variant !== "bare";
const { row, elapsed, measured } = await runStudy(system, load, operations, seed, histories);
report("multi-paxos", histories ? "protolab" : "protolab, histories off", measured, elapsed, latencyOf(row));

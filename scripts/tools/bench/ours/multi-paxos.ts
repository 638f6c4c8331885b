/**
 * Runs Protolab's Multi-Paxos (workload W3). Variants:
 *
 * - `study`: a full study, with audits, histories, and all statistics.
 * - `bare`: the same without histories.
 * - `datagrams` and `tcp`: `study` on its own links, and on those of a scenario. Their latencies differ, so they report
 *   the fraction of requests that succeeded.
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
const isTcp = variant === "tcp";
const links = isTcp
  ? ({ transport: "tcp", bandwidth: "1 Gbit/s" } as const)
  : ({ order: "datagram" } as const);
const system = buildSystem(protocol, {
  network: networks.lan({ nodes: size, oneWay: shifted(exponential(us(50)), us(250)), ...links }),
  cpu: cpu({ receive: us(10) }),
  // Match the baselines: reply as soon as a majority accepts, even out of order, and send no heartbeats.
  answerWhen: "chosen",
  heartbeatInterval: 1e6,
});
const load = workload.poisson(10_000, isTcp ? { payload: 1024, keys: 1e6 } : {});

const histories = variant !== "bare";
const { row, elapsed, measured } = await runStudy(system, load, operations, seed, histories);
const mean = isTcp || variant === "datagrams" ? measured / operations : latencyOf(row);
report("multi-paxos", histories ? "protolab" : "protolab, histories off", measured, elapsed, mean);

/**
 * The code that `checks.ts` times. It is a separate file so that it can be bundled into plain JavaScript, as
 * studies are. Variants:
 *
 * - `none`: the Multi-Paxos workload (W3) without claims, invariants, or a history.
 * - `claims`: with claims and invariants.
 * - `all`: also with the streaming linearizability monitor.
 * - `raft`: like `all`, but with Raft.
 * - `run`: W3 with 50% reads over 1,000 keys, keeping the history.
 * - `judged`: like `run`, but times only the linearizability check of that history.
 */
import { LinearizabilityMonitor } from "../../../../lib/checkers/linearizability/linearizability-monitor.ts";
import { linearizable } from "../../../../lib/checkers/linearizability/linearizable.ts";
import { exponential, shifted } from "../../../../lib/core/distributions.ts";
import { cpu } from "../../../../lib/core/spec/machines.ts";
import { networks } from "../../../../lib/core/spec/networks.ts";
import { workload } from "../../../../lib/core/spec/workloads.ts";
import { us } from "../../../../lib/core/units.ts";
import { protocolNamed } from "../../../../lib/protocols/index.ts";
import { buildSystem } from "../../../../lib/protocols/system.ts";
import { TimedEngine } from "../../../../lib/simulation/timed/engine.ts";
import type { HistoryRow } from "../../../../lib/simulation/timed/history.ts";
import { simulateRun } from "../../../../lib/simulation/timed/run.ts";
import type { ChildArguments } from "../child.ts";

const KEYS = 1000;

/** Returns the user CPU time of this process so far, in seconds. */
const cpuSeconds = (): number => process.cpuUsage().user / 1e6;

/**
 * Runs one variant of the benchmark. Returns the measured CPU seconds and the fraction of operations that
 * succeeded. The fraction is reported as 0 if the history is not linearizable.
 */
export function runChecks({ variant, size, operations, seed }: ChildArguments): {
  seconds: number;
  right: number;
} {
  const whole = protocolNamed(variant === "raft" ? "raft" : "multi-paxos");
  const protocol = variant === "none" ? { ...whole, always: {}, sometimes: {} } : whole;
  if (variant === "none") TimedEngine.prototype.claim = () => {};
  const own =
    variant === "raft" ? { electionTimeoutMin: 1e7, electionTimeoutMax: 2e7 } : { answerWhen: "chosen" };
  const system = buildSystem(protocol, {
    network: networks.lan({ nodes: size, oneWay: shifted(exponential(us(50)), us(250)), order: "datagram" }),
    cpu: cpu({ receive: us(10) }),
    heartbeatInterval: 1e6,
    ...own,
  });
  const mixed = variant === "run" || variant === "judged";
  const load = workload.poisson(10_000, mixed ? { reads: 0.5, keys: KEYS } : {});
  const monitor = variant === "all" || variant === "raft" ? new LinearizabilityMonitor() : null;
  let open: readonly HistoryRow[] = [];
  let begun = cpuSeconds();
  const run = simulateRun(protocol, system, load, {
    seed,
    operations,
    history: mixed ? "keep" : monitor === null ? "off" : "stream",
    ...(monitor === null ? {} : { sink: (chunk, openSince) => monitor.add(chunk, openSince) }),
    atEnd: (rows) => {
      open = rows;
    },
  });
  let linear = monitor === null || monitor.finish(open).verdict === "linearizable";
  if (variant === "judged") {
    begun = cpuSeconds();
    linear = linearizable(run.history).verdict === "linearizable";
  }
  const seconds = cpuSeconds() - begun;
  const { ok, failed, unknown } = run.operations;
  return { seconds, right: linear ? ok / (ok + failed + unknown) : 0 };
}

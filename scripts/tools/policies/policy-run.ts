/** One run of one policy in the grid, as executed by a worker thread. */
import { exponential } from "../../../lib/core/distributions.ts";
import { networks } from "../../../lib/core/spec/networks.ts";
import type { SystemSpec } from "../../../lib/core/spec/system.ts";
import { workload } from "../../../lib/core/spec/workloads.ts";
import { seconds } from "../../../lib/core/units.ts";
import type { BalancerSettings } from "../../../lib/protocols/balancing/balancer-settings.ts";
import { queueRun } from "../../../lib/protocols/balancing/queue-run.ts";
import { balancer } from "../../../lib/protocols/builders.ts";
import { protocolNamed } from "../../../lib/protocols/index.ts";
import { asCallWorker, type CallTask } from "../../../lib/runs/call-task.ts";
import type { Work } from "../../../lib/runs/task.ts";
import { simulateRun } from "../../../lib/simulation/timed/run.ts";

import type { PolicyCase } from "./cases.ts";
import { setupOf } from "./setups.ts";

export interface PolicyRun {
  readonly policy: PolicyCase["policy"];
  readonly servers: number;
  readonly rho: number;
  readonly warmUp: number;
  readonly operations: number;
  readonly seed: number;
  /** Whether to simulate every message, which is about ten times slower than simulating only the queues. */
  readonly messages: boolean;
}

/**
 * `time` is the mean response time in mean service times. `busy` is the measured utilization divided by its
 * expected value, for use as a control variate.
 */
export interface PolicyResult {
  readonly time: number;
  readonly busy: number;
}

/** Simulates one run. Arrivals and service times depend only on the seed, not on the policy. */
export function runPolicy(task: PolicyRun): PolicyResult {
  const { policy, servers, rho } = task;
  const { keys = 1, ...settings } = setupOf(policy, servers, rho);
  const system = balancer({
    network: networks.lan({ nodes: servers + 1, rtt: 0 }),
    serviceTime: 1,
    policy,
    ...settings,
  });
  return task.messages ? byMessages(task, system, keys) : byQueues(task, system, keys);
}

/** Wraps `runPolicy` so that a worker can execute it as one piece of a job. */
export const runPolicyPiece = asCallWorker(runPolicy);

/** The job definition that workers use to run the grid. */
export const policyRuns: Work<CallTask<PolicyRun>, PolicyResult> = {
  module: "scripts/tools/policies/policy-run",
  name: "runPolicyPiece",
  where: "policies",
  run: runPolicyPiece,
};

function byQueues(task: PolicyRun, system: SystemSpec, keys: number): PolicyResult {
  const { servers, rho, warmUp, operations, seed } = task;
  const { responseTime, utilisation } = queueRun({
    settings: system.settings as unknown as BalancerSettings,
    arrivalRate: servers * rho,
    service: exponential(seconds(1)),
    workers: 1,
    keys,
    warmUp,
    customers: operations,
    seed: 1,
    replication: seed,
  });
  return { time: responseTime, busy: utilisation / rho };
}

function byMessages(task: PolicyRun, system: SystemSpec, keys: number): PolicyResult {
  const { servers, rho, warmUp, operations, seed } = task;
  let sum = 0;
  let count = 0;
  const load = workload.poisson(servers * rho, keys > 1 ? { keys } : {});
  const run = simulateRun(protocolNamed("balancer"), system, load, {
    seed,
    warmUp,
    operations,
    history: "off",
    completion(time) {
      sum += time;
      count++;
    },
  });
  const busy = run.utilisation.cpu.reduce((total, share) => total + share, 0);
  return { time: sum / count, busy: busy / (servers * rho) };
}

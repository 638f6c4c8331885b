/** Finds out whether the node that receives a request also sends its reply. In a chain, for example, it does not. */
import { Memo } from "../../core/collections/memo.ts";
import { deterministic } from "../../core/distributions.ts";
import { DomainError, LimitError, orElse } from "../../core/errors.ts";
import { FREE_CPU } from "../../core/spec/machines.ts";
import { canonicalJson, type NodeId, type SystemSpec, type WorkloadSpec } from "../../core/spec/system.ts";
import { protocolNamed } from "../../protocols/index.ts";
import { simulateWith } from "../../simulation/timed/run.ts";

const REQUESTS = 8;
/** The only CPU cost of the probe, in seconds. */
const REPLY = 1e-6;
const MAX_EVENTS = 1e5;

const known = new Memo<{ readonly replies: boolean }>(64);

/** A few requests of one user decide. If they cannot run, the node counts as replying, as nearly all do. */
export function repliesItself(given: SystemSpec, load: WorkloadSpec, node: NodeId): boolean {
  if (load.roles !== undefined || given.network.placement.length === 1) return true;
  const { faults: _, machines: __, ...healthy } = given;
  const system = { ...healthy, cpu: { ...FREE_CPU, reply: deterministic(REPLY).spec } };
  const workload: WorkloadSpec = {
    ...load,
    arrivals: { process: "closed", clients: 1, think: deterministic(0).spec },
    clients: [{ at: `node ${node}`, share: 1 }],
  };
  const probed = (): boolean => {
    let busy: ArrayLike<number> = [];
    const { operations } = simulateWith(
      ({ cpuBusy }) => {
        busy = cpuBusy;
      },
      protocolNamed(system.protocol),
      system,
      workload,
      { seed: 1, operations: REQUESTS, history: "off", maxEvents: MAX_EVENTS },
    );
    return busy[node] > (operations.ok - 0.5) * REPLY;
  };
  return known.get(canonicalJson([system, workload]), () => ({
    replies: orElse([DomainError, LimitError], true, probed),
  })).replies;
}

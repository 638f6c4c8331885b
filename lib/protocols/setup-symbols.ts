/**
 * The quantities of a setup that no setting states, but that the settings determine. Derived formulas are written in them,
 * and a user's formula can read them.
 */
import { Memo } from "../core/collections/memo.ts";
import { deterministic } from "../core/distributions/deterministic.ts";
import { meanOf } from "../core/distributions.ts";
import { gather } from "../core/math/gathering.ts";
import { hasClients } from "../core/spec/no-clients.ts";
import type { SystemSpec, WorkloadSpec } from "../core/spec/system.ts";
import { canonicalJson } from "../core/spec/system.ts";
import type { Dimension } from "../core/units.ts";
import { simulateRun } from "../simulation/timed/run.ts";
import { headerBytesOf } from "./header-bytes.ts";
import { idleDelays, windowDelay } from "./idle-delays.ts";
import { idleLoads } from "./idle-loads.ts";
import { protocolNamed } from "./index.ts";

interface SetupSymbol {
  readonly dimension: Dimension;
  /** Returns undefined if the setup has no such quantity. */
  valueAt(system: SystemSpec, workload: WorkloadSpec): number | undefined;
}

function packetFactor(system: SystemSpec, workload: WorkloadSpec): number {
  const { framing } = system.network;
  if (framing === undefined) return 1;
  const bytes = meanOf(workload.payload) + headerBytesOf(system, workload);
  if (bytes === 0) return 1;
  return 1 + (Math.ceil(bytes / framing.payload) * framing.overhead) / bytes;
}

/** Requests in each of the runs that count the messages of batches. */
const REQUESTS = 2000;
const counted = new Memo<number>(256);

/** Whether all requests wait for their batch at the same node. */
function hasOneCollector({ protocol, settings, network }: SystemSpec): boolean {
  const { entry, traits } = protocolNamed(protocol);
  return entry === "leader" && (traits?.(settings, network.placement.length).shards ?? 1) === 1;
}

/** The batches of a single timer follow from the rate. All others show in the messages that they save. */
function meanBatch(system: SystemSpec, workload: WorkloadSpec): number | undefined {
  const { batchMax = 1, batchDelay = 0, reads = "log" } = system.settings;
  const { arrivals } = workload;
  if (batchMax === 1) return 1;
  const joining = reads === "log" ? 1 : 1 - workload.reads;
  if (arrivals.process === "poisson" && Number(batchDelay) > 0 && hasOneCollector(system))
    return gather(arrivals.rate * joining, Number(batchDelay), Number(batchMax)).batch;
  if (!hasClients(workload)) return undefined;
  const messagesWith = (limit: number, load: WorkloadSpec): number => {
    const { faults: _, ...healthy } = system;
    const { messages, operations } = simulateRun(
      protocolNamed(system.protocol),
      { ...healthy, settings: { ...system.settings, batchMax: limit } },
      load,
      { seed: 1, operations: REQUESTS, history: "off" },
    );
    return messages.sent / operations.ok;
  };
  const alone: WorkloadSpec = {
    ...workload,
    arrivals: { process: "closed", clients: 1, think: deterministic(0).spec },
  };
  return counted.get(canonicalJson([system, workload]), () => {
    // Both counts can only be too high: that of a lone client by heartbeats, and the other by an overload.
    const unbatched = Math.min(messagesWith(1, alone), messagesWith(1, workload));
    return Math.max(1, unbatched / messagesWith(Number(batchMax), workload) || 1);
  });
}

export const SETUP_SYMBOLS = {
  pathDelay: { dimension: "time", valueAt: (system, workload) => idleDelays(system, workload)?.path },
  clientDelay: { dimension: "time", valueAt: (system, workload) => idleDelays(system, workload)?.client },
  delaySpread: { dimension: "time", valueAt: (system, workload) => idleDelays(system, workload)?.spread },
  windowDelay: { dimension: "time", valueAt: windowDelay },
  idleCpu: { dimension: "one", valueAt: (system, workload) => idleLoads(system, workload)?.cpu },
  idleLink: { dimension: "one", valueAt: (system, workload) => idleLoads(system, workload)?.link },
  packetFactor: { dimension: "one", valueAt: packetFactor },
  meanBatch: { dimension: "one", valueAt: meanBatch },
} as const satisfies Readonly<Record<string, SetupSymbol>>;

export const isSetupSymbol = (name: string): name is keyof typeof SETUP_SYMBOLS =>
  Object.hasOwn(SETUP_SYMBOLS, name);

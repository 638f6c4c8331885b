/** Turns off the features that a model may omit, one at a time. */
import { deterministic, meanOf } from "../../core/distributions.ts";
import type { Feature } from "../../core/spec/features.ts";
import { originOf, withOrigin } from "../../core/spec/origin.ts";
import type { CpuSpec, NetworkSpec, SystemSpec, WorkloadSpec } from "../../core/spec/system.ts";
import { hasFlag } from "../../protocols/declarations.ts";
import { usualValue } from "../../protocols/idle-settings.ts";
import { protocolNamed } from "../../protocols/index.ts";

export interface Setup {
  readonly system: SystemSpec;
  readonly workload: WorkloadSpec;
}

/** What the runs of the original point measured, in SI units. */
export interface Measured {
  readonly throughput: number;
  readonly latency: number;
}

export interface Switch {
  /** The change, in the words of the settings if they can say it. A function describes the changed setup. */
  readonly change: string | ((changed: Setup) => string);
  apply(setup: Setup, measured: Measured): Setup;
}

/** The mean number of requests in the system at which they hardly ever meet. */
const IDLE = 0.02;
/** The fraction of the throughput that is light in any case. A lower rate would simulate little but timers. */
const LIGHTEST = 0.01;
/** The factor that makes a timer too slow to matter. */
const RARELY = 1000;
/** A bandwidth that costs no time. With none at all, a study would reject the payload for having no effect. */
const UNLIMITED = 1e18;
const ZERO = deterministic(0).spec;

type Patch<Spec> = { readonly [Key in keyof Spec]?: Spec[Key] | undefined };

/** Returns a copy of a spec with changed fields. A field that becomes undefined is removed. */
const patched = <Spec extends object>(spec: Spec, patch: Patch<Spec>): Spec =>
  Object.fromEntries(
    Object.entries({ ...spec, ...patch }).filter(([, value]) => value !== undefined),
  ) as Spec;

const ofSystem = (change: string, patch: (system: SystemSpec) => Patch<SystemSpec>): Switch => ({
  change,
  // A model reads some settings as the scenario stated them, so the changed network keeps those texts.
  apply: ({ system, workload }) => ({
    system: withOrigin(patched(system, patch(system)), "network", originOf(system, "network")),
    workload,
  }),
});
const ofNetwork = (change: string, patch: Patch<NetworkSpec>): Switch =>
  ofSystem(change, ({ network }) => ({ network: patched(network, patch) }));
const ofCpu = (change: string, patch: Patch<CpuSpec>): Switch =>
  ofSystem(change, ({ cpu }) => ({ cpu: patched(cpu, patch) }));
const ofSetting = (name: string, value: SystemSpec["settings"][string]): Switch =>
  ofSystem(`${name}=${value}`, ({ settings }) => ({ settings: { ...settings, [name]: value } }));
const ofWorkload = (
  change: Switch["change"],
  patch: (workload: WorkloadSpec, measured: Measured) => Patch<WorkloadSpec>,
): Switch => ({
  change,
  apply: ({ system, workload }, measured) => ({
    system,
    workload: patched(workload, patch(workload, measured)),
  }),
});

/** Whether a lighter load would hardly differ from a point's own. */
export const isIdle = ({ throughput, latency }: Measured): boolean => throughput * latency < 2 * IDLE;

const loadText = ({ workload: { arrivals } }: Setup): string =>
  "rate" in arrivals ? `rate=${Number(arrivals.rate.toPrecision(2))}/s` : "users=1";

const AT_LEADER = ofWorkload("clients=leader", () => ({ clients: [{ at: "leader", share: 1 }] }));
const EVEN_KEYS = ofWorkload("keys=1000000, popularity=uniform", () => ({
  popularity: undefined,
  keys: 1e6,
}));
const POISSON = ofWorkload("arrivals=poisson", ({ arrivals }, { throughput }) =>
  arrivals.process === "poisson" ? {} : { arrivals: { process: "poisson", rate: throughput } },
);
/** Whether a switch makes a closed loop open, so that the setup itself states the throughput. */
export const opensLoop = (one: Switch, { workload }: Setup): boolean =>
  one === POISSON && "clients" in workload.arrivals;

const NO_LIMIT = ofNetwork("bandwidth=none", { egress: UNLIMITED, ingress: UNLIMITED });
const DATAGRAMS = ofNetwork("order=datagram", { order: "datagram" });
const NO_BATCHES = ofSetting("batchMax", 1);
const EQUAL_SIZES = ofWorkload("payloads of equal size", ({ payload }) => ({
  payload: deterministic(meanOf(payload)).spec,
}));
const CONSTANT_DELAYS = ofSystem("jitter=0, constant rtt", ({ network }) => ({
  network: {
    ...network,
    oneWay: network.oneWay.map((row) => row.map((link) => deterministic(meanOf(link)).spec)),
  },
}));

const SWITCHES: Readonly<Partial<Record<Feature | "faults", Switch>>> = {
  queueing: ofWorkload(loadText, ({ arrivals }, { throughput, latency }) => ({
    arrivals:
      arrivals.process === "closed"
        ? { ...arrivals, clients: 1 }
        : { process: "poisson", rate: Math.max(LIGHTEST * throughput, Math.min(throughput, IDLE / latency)) },
  })),
  "client distance": AT_LEADER,
  forwarding: AT_LEADER,
  "concurrent proposers": AT_LEADER,
  "payload size": ofWorkload("payload=0", () => ({ payload: ZERO })),
  "payload spread": EQUAL_SIZES,
  "quantiles of mixed sizes": EQUAL_SIZES,
  reads: ofWorkload("readShare=0", () => ({ reads: 0 })),
  scans: EVEN_KEYS,
  "uneven keys": EVEN_KEYS,
  "interfering commands": EVEN_KEYS,
  "non-Poisson arrivals": POISSON,
  "requests timed by replies": POISSON,
  "users who share a batch": POISSON,
  "users in step at several disks": POISSON,
  "long chains of dependencies": EVEN_KEYS,
  "batches to several brokers in step": ofSetting("partitions", 1),
  "reads that bypass the log": ofSetting("reads", "log"),
  "changing load": POISSON,
  "overload in bursts": POISSON,
  "client timeout": ofWorkload("timeout=none", () => ({ timeout: null })),
  "egress bandwidth": NO_LIMIT,
  "ingress bandwidth": NO_LIMIT,
  "bandwidth between sites": ofNetwork("siteBandwidth=none", { siteLinks: undefined }),
  "delays by pair of nodes": ofNetwork("the mean delay on all links", { pairDelays: undefined }),
  framing: ofNetwork("no packet headers", { framing: undefined }),
  "shared links": ofNetwork("linkSharing=fifo", { linkSharing: "fifo" }),
  "TCP window": ofNetwork("tcpWindow=1GiB", { tcpWindow: 2 ** 30 }),
  "slow start": ofNetwork("tcpSlowStart=false", { tcpSlowStart: undefined }),
  "packet loss": ofNetwork("packetLoss=0", { packetLoss: undefined }),
  pacing: ofNetwork("pacing=none", { pacing: undefined }),
  jitter: CONSTANT_DELAYS,
  "jitter at a busy processor": CONSTANT_DELAYS,
  "slowly varying delays": ofNetwork("no jitterPeriod", { jitterPeriod: undefined }),
  "in-order links": DATAGRAMS,
  "bunched requests": DATAGRAMS,
  "overtaken appends": ofNetwork("order=stream", { order: "stream" }),
  cpu: ofCpu("cpuReceive=0, cpuSend=0", {
    receive: ZERO,
    send: ZERO,
    perByte: 0,
    request: undefined,
    reply: undefined,
  }),
  cores: ofCpu("cores=1", { cores: 1 }),
  "cost of requests": ofCpu("no cpuRequest or cpuReply", { request: undefined, reply: undefined }),
  "cost of execution": ofCpu("cpuExecute=0", { execute: undefined }),
  "variable execution times": ofSystem("constant cpuExecute", ({ cpu }) => ({
    cpu: patched(cpu, { execute: cpu.execute && deterministic(meanOf(cpu.execute)).spec }),
  })),
  "commands that wait for skipped slots": AT_LEADER,
  "serial execution": ofCpu("serialExecution=false", { serialExecution: undefined }),
  "blocking execution": ofCpu("blockingExecution=false", { blockingExecution: undefined }),
  "delay of requests": ofCpu("requestDelay=0", { requestDelay: undefined, readDelay: undefined }),
  "delay of messages": ofCpu("cpuDelay=0", { delay: undefined }),
  stalls: ofCpu("no stalls", { stalls: undefined }),
  "unequal machines": ofSystem("equal machines", () => ({ machines: undefined })),
  disk: ofSystem("fsync=none", () => ({ disk: null })),
  "disk bandwidth": ofSystem("diskBandwidth=none", ({ disk }) => ({
    disk: disk && { ...disk, bandwidth: null },
  })),
  "replies that wait for the local disk": ofSetting("durableReplies", false),
  "one fsync per record": ofSystem("groupCommit=true", ({ disk }) => ({
    disk: disk && { ...disk, groupCommit: true },
  })),
  headers: ofSetting("headerBytes", 0),
  batching: NO_BATCHES,
  "batches of a busy leader": NO_BATCHES,
  "batch delay": ofSetting("batchDelay", 0),
  "limited pipeline": ofSetting("pipeline", 0),
  "a short pipeline behind a disk": ofSetting("pipeline", 0),
  heartbeats: ofSystem(`heartbeatInterval and timeouts × ${RARELY}`, ({ protocol, settings }) => {
    const isTimer = (name: string): boolean =>
      name === "heartbeatInterval" || hasFlag(protocolNamed(protocol), name, "isTimeout");
    const slower = Object.entries(settings).map(([name, value]) => [
      name,
      isTimer(name) ? RARELY * Number(value) : value,
    ]);
    return { settings: Object.fromEntries(slower) };
  }),
  faults: ofSystem("no faults", () => ({ faults: undefined })),
};

/** Returns the switch of a feature, or the one that resets a protocol's setting. Undefined if there is none. */
export function switchOf(omission: string, system: SystemSpec, isSetting: boolean): Switch | undefined {
  // A lower rate can move a fault into the warm-up, and slower timers delay the recovery from it.
  if (system.faults?.length && (omission === "queueing" || omission === "heartbeats")) return undefined;
  if (!isSetting || omission === "faults") return SWITCHES[omission as Feature];
  const usual = usualValue(system, omission) as SystemSpec["settings"][string] | undefined;
  return usual === undefined || usual === system.settings[omission] ? undefined : ofSetting(omission, usual);
}

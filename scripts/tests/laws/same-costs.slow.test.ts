/**
 * Tests, for every protocol and product, that two descriptions of the same machines give the same run: a fault
 * and the setting that it imitates, each machine and all machines, and any order of settings.
 */
import assert from "node:assert/strict";
import { test } from "node:test";
import { sized } from "../../../lib/cases.fixture.ts";
import type { SystemSpec, WorkloadSpec } from "../../../lib/core/spec/system.ts";
import { productIndex } from "../../../lib/products/index.ts";
import { protocolIndex, protocolNamed } from "../../../lib/protocols/index.ts";
import { scenario } from "../../../lib/scenario/scenario.ts";
import { simulateRun } from "../../../lib/simulation/timed/run.ts";

type Settings = Readonly<Record<string, string | number>>;

interface Description {
  readonly settings: Settings;
  readonly faults?: readonly string[];
}

interface Law {
  /** Returns the two descriptions of a system with this many nodes. */
  readonly sides: (nodes: number) => readonly [Description, Description];
  /**
   * Returns the protocol's settings for the second side from those of the first. Laws about faults need this,
   * because default timeouts follow the machines but do not anticipate a fault.
   */
  readonly carry?: (system: SystemSpec) => SystemSpec["settings"];
  /** The systems for which the law does not hold, with the reason. */
  readonly except?: Readonly<Record<string, string>>;
}

interface Built {
  readonly system: SystemSpec;
  /** Null if the system has no clients. */
  readonly load: WorkloadSpec | null;
}

const SYSTEMS = [...protocolIndex.keys(), ...productIndex.keys()];

/** Settings that keep the runs short. */
const SMALL: Readonly<Record<string, Settings>> = {
  gossip: { nodes: 12 },
  "rumour-mongering": { nodes: 12 },
  "dynamo-store": { keys: 1000 },
};

const SIGNING = ["signTime", "verifyTime"];
/** The settings that give the time of a protocol's own work, which a slow node also multiplies. */
const OWN_WORK: Readonly<Record<string, readonly string[]>> = {
  hotstuff: SIGNING,
  pbft: SIGNING,
  tendermint: SIGNING,
  mysticeti: SIGNING,
  narwhal: [...SIGNING, "certificateTime"],
  balancer: ["serviceTime"],
  "sharded-store": ["serviceTime"],
  "llm-serving": [
    "stepBase",
    "stepRequest",
    "stepContext",
    "promptToken",
    "stepOverhead",
    "allReduceLatency",
  ],
};

const sameSettings: Law["carry"] = ({ settings }) => settings;
const doubledWork: Law["carry"] = ({ protocol, settings }) => ({
  ...settings,
  ...Object.fromEntries((OWN_WORK[protocol] ?? []).map((name) => [name, 2 * Number(settings[name])])),
});

const cpuTimes = (factor: number): Settings => ({
  cpuReceive: `${8 * factor} us`,
  cpuSend: `${6 * factor} us`,
  cpuRequest: `${12 * factor} us`,
  cpuReply: `${10 * factor} us`,
  cpuExecute: `${14 * factor} us`,
  cpuPerByte: `${2 * factor} ns/B`,
});
const diskTimes = (factor: number): Settings => ({
  fsync: `${factor} ms`,
  diskBandwidth: `${100 / factor} MB/s`,
});
const linkTimes = (factor: number): Settings => ({ bandwidth: `${400 / factor} Mbit/s` });

/** Equates a fault on every node with doubled times. Both sides have the fault, so that they use one engine. */
const faultEquals =
  (kind: string, factor: number, times: (factor: number) => Settings): Law["sides"] =>
  () => [
    { settings: times(1), faults: [`${kind} node=each factor=${factor} at=0s`] },
    { settings: times(2), faults: [`${kind} node=each factor=1 at=0s`] },
  ];

/** Returns an entry of `machine` for each node. */
function machinesOf(nodes: number, settings: Settings): string[] {
  const text = Object.entries(settings).map(([name, value]) => `${name}=${value}`);
  return Array.from({ length: nodes }, (_, node) => `node ${node}: ${text.join(", ")}`);
}

const eachEqualsAll =
  (settings: Settings): Law["sides"] =>
  (nodes) => [{ settings }, { settings: { machine: machinesOf(nodes, settings).join("; ") } }];

const LAWS: Readonly<Record<string, Law>> = {
  "slow-node on every node equals longer CPU times": {
    sides: faultEquals("slow-node", 2, cpuTimes),
    carry: doubledWork,
    except: {
      services: "the fault also slows the services' work, whose times are part of a graph, not settings",
      "job-scheduler": "the fault also slows the tasks, whose times are part of the job's description",
    },
  },
  "slow-disk on every node equals a slower disk": {
    sides: faultEquals("slow-disk", 2, diskTimes),
    carry: sameSettings,
  },
  "a bandwidth fault on every node equals a slower link": {
    sides: faultEquals("bandwidth", 0.5, linkTimes),
    carry: sameSettings,
  },
  "the CPU of each machine equals that of all machines": { sides: eachEqualsAll(cpuTimes(3)) },
  "the cores of each machine equal those of all machines": { sides: eachEqualsAll({ cores: 2 }) },
  "the disk of each machine equals that of all machines": { sides: eachEqualsAll(diskTimes(20)) },
  "single fsyncs on each machine equal those on all machines": {
    sides: eachEqualsAll({ ...diskTimes(0.2), groupCommit: "false" }),
  },
  "the link of each machine equals that of all machines": { sides: eachEqualsAll(linkTimes(2)) },
};

function build(name: string, { settings, faults }: Description): Built {
  const described = scenario(name, { ...SMALL[name], ...settings }, faults);
  const load = described.workload?.({}) ?? null;
  return { system: described.system({}), load: load?.clients.length === 0 ? null : load };
}

const nodesOf = (name: string): number => build(name, { settings: {} }).system.network.placement.length;

/** Runs a system briefly. Returns its latencies, its number of messages, and each resource's utilization. */
function observe({ system, load }: Built): Record<string, readonly number[]> {
  const length = load === null ? { maxSeconds: 20 } : { operations: sized(20, 60), warmUp: sized(2, 10) };
  const { history, messages, utilisation } = simulateRun(protocolNamed(system.protocol), system, load, {
    seed: 1,
    history: "keep",
    maxEvents: 1e6,
    ...length,
  });
  const latencies = history.flatMap((row) => (row.outcome === "ok" ? row.completed - row.invoked : []));
  assert.ok(latencies.length + messages.sent > 0, `${system.protocol} did nothing`);
  return { latencies, messages: [messages.sent], ...utilisation };
}

/** Relative differences up to this size come from rounding. */
const ROUNDING = 1e-6;

/** Describes the first difference between two runs, or returns null if there is none. */
function differenceOf(name: string, { sides, carry }: Law): string | null {
  const [first, second] = sides(nodesOf(name)).map((side) => build(name, side));
  const settings = carry?.(first.system) ?? second.system.settings;
  const one = observe(first);
  const other = observe({ ...second, system: { ...second.system, settings } });
  for (const [what, values] of Object.entries(one)) {
    if (values.length !== other[what].length) return `${values.length} and ${other[what].length} ${what}`;
    const at = values.findIndex((value, i) => !(Math.abs(value - other[what][i]) <= ROUNDING * value));
    if (at >= 0) return `${what}[${at}] is ${values[at]} and ${other[what][at]}`;
  }
  return null;
}

for (const [title, law] of Object.entries(LAWS))
  test(title, () => {
    const violations = SYSTEMS.flatMap((name) => {
      const difference = differenceOf(name, law);
      if (law.except?.[name] !== undefined) return difference === null ? `${name} needs no exception` : [];
      return difference === null ? [] : `${name}: ${difference}`;
    });
    assert.deepEqual(violations, []);
  });

test("a link between two lone nodes equals their own outgoing links", () => {
  const pair = { rtts: "4 ms", bandwidth: "none", payload: "20 kB", rate: "50/s" };
  for (const name of ["raft", "multi-paxos", "zab", "abd", "primary-backup"])
    for (const transport of ["ideal", "tcp"])
      for (const siteLinks of ["shared", "per-connection"]) {
        const sides = [
          { settings: { ...pair, transport, egress: "20 Mbit/s" } },
          { settings: { ...pair, transport, siteBandwidth: "20 Mbit/s", siteLinks } },
        ];
        const [one, other] = sides.map((side) => observe(build(name, side)).latencies);
        assert.equal(one.length, other.length);
        const isSame = one.every((latency, i) => Math.abs(latency - other[i]) <= 10 * ROUNDING * latency);
        assert.ok(isSame, `${name} with ${transport} and ${siteLinks}`);
      }
});

const reversed = (settings: Settings): Settings => Object.fromEntries(Object.entries(settings).reverse());

test("the order of settings never matters", () => {
  const shared = {
    rtt: "3 ms",
    jitter: 0.1,
    transport: "tcp",
    ...cpuTimes(1),
    ...diskTimes(1),
    ...linkTimes(1),
  };
  const own = { ...cpuTimes(2), ...diskTimes(2), ...linkTimes(2), cores: 2 };
  for (const name of SYSTEMS) {
    const nodes = Math.min(2, nodesOf(name));
    const forward = { ...shared, machine: machinesOf(nodes, own).join("; ") };
    const backward = reversed({ ...shared, machine: machinesOf(nodes, reversed(own)).reverse().join("; ") });
    const [one, other] = [forward, backward].map((settings) => observe(build(name, { settings })));
    assert.deepEqual(one, other, name);
  }
});

/** Hand-made subjects and structures, for testing each stage of a derivation without the earlier ones. */

import { mapValues } from "../core/collections/records.ts";
import type { SystemSpec, WorkloadSpec } from "../core/spec/system.ts";
import { sumOfCounts } from "./algebra/count-sums.ts";
import { termOf } from "./algebra/read-term.ts";
import { approximate, number, product, type Term, ZERO } from "./algebra/terms.ts";
import { CountFinder } from "./laws/fitted-counts.ts";
import type { Form } from "./laws/forms.ts";
import type { Load, Resource, RoleLoad } from "./terms/load.ts";
import type { RequestKind, Structure } from "./terms/structure.ts";
import { ring } from "./topologies.fixture.ts";
import type { Screened } from "./trace/screening.ts";
import { type Subject, subjectOf } from "./trace/subject.ts";

export const constant = (value: number) => ({ distribution: "deterministic", value }) as const;

/** Five nodes that are 1 ms apart. A byte takes 10 ns, sending takes 20 µs, and receiving takes 10 µs. */
export const MACHINES: Pick<SystemSpec, "network" | "cpu" | "disk"> = {
  network: {
    sites: ["lan"],
    placement: [0, 0, 0, 0, 0],
    oneWay: [[constant(1e-3)]],
    egress: 8e8,
    ingress: null,
    order: "stream",
  },
  cpu: { send: constant(20e-6), receive: constant(10e-6), perByte: 0, cores: 1 },
  disk: null,
};
export const RING = ring(MACHINES);
export const withCpu = (changes: Partial<SystemSpec["cpu"]>): SystemSpec => ({
  ...RING,
  cpu: { ...RING.cpu, ...changes },
});

export const WORKLOAD: WorkloadSpec = {
  arrivals: { process: "poisson", rate: 100 },
  payload: constant(1000),
  reads: 0,
  keys: 1,
  clients: [{ at: "leader", share: 1 }],
  timeout: null,
};
export const atRate = (rate: number) => ({ arrivals: { process: "poisson", rate } }) as const;
export const clientsAt = (...sites: (number | string)[]) => ({
  clients: sites.map((site) => ({
    at: typeof site === "number" ? `node ${site}` : site,
    share: 1 / sites.length,
  })),
});

export const subjectFor = (system = RING, workload: Partial<WorkloadSpec> = {}): Subject => ({
  ...subjectOf(system, { ...WORKLOAD, ...workload }, { seed: 1, pause: async () => {} }),
  header: 40,
});

export const screenedFor = (subject = subjectFor(), changes: Partial<Screened> = {}): Screened => ({
  subject,
  behavior: "same",
  typical: subject.at,
  latency: 0.005,
  spacing: 6,
  dependsOnKeys: false,
  hasRareWork: false,
  messages: 5,
  variables: [],
  ...changes,
});

export const finderFor = (...sizes: number[]): CountFinder =>
  new CountFinder(sizes.map((nodes) => ({ nodes })));
export const FINDER = finderFor(5, 3, 4, 6, 7, 9, 12);

/** An exact count, from the factor of each term. */
export const count = (factors: Readonly<Record<string, number>>): Term =>
  sumOfCounts(Object.entries(factors).map(([text, factor]) => product([number(factor), termOf(text)])));
export const roughly = (factor: number): Term => approximate(number(factor));

/** Each count is a constant, a term, or a whole count. */
export type Counts = Readonly<Record<string, number | string | Term>>;
export const form = (counts: Counts = {}): Form =>
  mapValues(counts, (one) =>
    typeof one === "object" ? one : count(typeof one === "number" ? { 1: one } : { [one]: 1 }),
  );

/** Messages that each carry a payload and a header. */
export const copies = (times: Counts[string]): Counts => ({
  "bandwidth:payload": times,
  "bandwidth:header": times,
});

export const role = (
  name: string,
  { cpu, worker, egress, ingress, disk }: Partial<Record<Resource, Counts>>,
  syncs = 0,
): RoleLoad => ({
  role: name,
  isUniform: true,
  busy: {
    cpu: form(cpu),
    worker: form(worker),
    egress: form(egress),
    ingress: form(ingress),
    disk: form(disk),
  },
  syncs: syncs === 0 ? ZERO : count({ 1: syncs }),
});

export const load = (...roles: RoleLoad[]): Load => ({ messages: count({ nodes: 1 }), roles });
export const kind = (saturated: Load, path: Counts = { delay: 2 }): RequestKind => ({
  paths: [form(path)],
  toClient: null,
  alone: saturated,
  saturated,
});

/** A write takes 2 ms, and keeps the leader's CPU busy for 100 µs and its link for 41.6 µs. */
export const LEADER = role("leader", {
  cpu: { cpuSend: "nodes - 1", cpuReceive: 2 },
  egress: copies("nodes - 1"),
});
export const WRITE = kind(load(LEADER));
/** A read takes 10 µs of CPU time. */
export const READ = kind(load(role("leader", { cpu: { cpuReceive: 1 } })), { cpuReceive: 1 });
/** In full batches, a write is as cheap as a read. */
export const BATCHED: RequestKind = { ...WRITE, saturated: READ.saturated };

export const structureFor = (changes: Partial<Structure> = {}, subject = subjectFor()): Structure => ({
  screened: screenedFor(subject),
  finder: FINDER,
  swept: FINDER.shapes.slice(0, 1),
  regular: FINDER.shapes,
  near: FINDER.shapes,
  listed: FINDER.shapes,
  beyond: [],
  sampled: FINDER.shapes,
  unseen: [],
  write: WRITE,
  read: null,
  slow: null,
  ...changes,
});

/** A quarter of the requests are reads. */
export const MIXED = structureFor({ read: READ }, subjectFor(RING, { reads: 0.25 }));

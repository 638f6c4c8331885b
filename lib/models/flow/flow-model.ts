/**
 * Builds an analytical model of load, queueing delay, and commit latency from a protocol's message flow.
 *
 * Latency is decomposed into wait + service + quorum round trip, as in Ailijiang, Charapko, and Demirbas,
 * "Dissecting the Performance of Strongly-Consistent Replication Protocols" (SIGMOD 2019), §3. Here the
 * decomposition is applied to every message at every node. To add a model, write its flow in a file like
 * `zab-commit-latency.ts`.
 */

import { checkKeys, checkNames, DomainError } from "../../core/errors.ts";
import { FEATURES, type Feature } from "../../core/spec/features.ts";
import type { SystemSpec, WorkloadSpec } from "../../core/spec/system.ts";
import { defineModel } from "../../formula/model.ts";
import type { InputValue, ModelFunction, ModelGiven, ModelInput } from "../../formula/model-types.ts";
import { clientQuantile } from "../consensus/client-quantile.ts";
import { COMMIT_FUNCTIONS } from "../consensus/commit-functions.ts";
import type { ModelDisk } from "../consensus/group-commit.ts";
import { ANY_QUANTILE, PROBABILITY } from "../queueing/queue-symbols.ts";
import { FLOW_FEATURES } from "../readers/coverage.ts";
import { checkBudget } from "../solver-budget.ts";
import { type ClientPlace, type Delays, FLOW_INPUTS } from "./flow-inputs.ts";
import { classesOf, type FlowLatency, flowLatency } from "./flow-latency.ts";
import { byteRate, type FlowCosts, type FlowLoad, flowLoad, type NodeLoad } from "./flow-load.ts";
import { checkFlow, type Flow, tracedMessages } from "./message-flow.ts";
import { savedBytes } from "./shared-packets.ts";

export const one = (tex: string, meaning: string) => ({ tex, dimension: "one", meaning }) as const;
export const span = (tex: string, meaning: string) => ({ tex, dimension: "time", meaning }) as const;

const OUTPUTS = {
  commitLatency: span(
    "T_c",
    "mean commit latency, from when a request reaches the node's NIC until the reply is sent",
  ),
  commitLatencyP50: span("T_{c,50}", "median commit latency"),
  commitLatencyP99: span("T_{c,99}", "99th percentile of the commit latency"),
  clientLatency: span("T", "mean latency seen by the client"),
  clientLatencyP50: span("T_{50}", "median client latency"),
  clientLatencyP99: span("T_{99}", "99th percentile of the client latency"),
  firstClientsLatency: span("T_{\\mathrm{first}}", "mean latency seen by the first group in `clients`"),
  cpuUtilisation: one("\\rho_c", "CPU utilization of the node that a study measures"),
  egressUtilisation: one("\\rho_x", "egress link utilization of the node that a study measures"),
  diskUtilisation: one("\\rho_d", "disk utilization of the node that a study measures"),
  busiestCpu: one("\\rho_c^+", "highest CPU utilization of any node"),
  busiestEgress: one("\\rho_x^+", "highest egress link utilization of any node"),
  busiestIngress: one("\\rho_y^+", "highest ingress link utilization of any node"),
  windowUtilization: one("\\rho_w", "utilization of the busiest TCP window"),
  clientPropagation: span("T_1", "mean round-trip time between client and node, including software delay"),
  propagation: span("T_2", "mean propagation delay of the messages on the critical path"),
  disk: span("T_3", "mean time in disk writes on the critical path"),
  diskWait: span("T_4", "mean time spent waiting for earlier disk writes"),
  waiting: span("T_5", "mean time spent queueing for CPUs and network links"),
  service: span("T_6", "mean service time on CPUs and network links"),
} as const;

/** Assumptions that all flow models share. */
const ASSUMES = [
  "no faults, steady state, Poisson arrivals",
  "each queueing delay is replaced by its mean, except at the outgoing links of voters",
  "messages from different nodes are independent, and records reach a disk one at a time",
  "on a multicore node, the CPU work that follows a completed disk write is spread evenly over the cores",
];
/** The features that a flow with `ignores` covers unless it lists them. Released models rely on this list. */
const PRESUMED: readonly Feature[] = [
  ...(["forwarding", "reads", "uneven keys", "interfering commands", "concurrent proposers"] as const),
  ...([
    "reads that bypass the log",
    "long chains of dependencies",
    "overtaken appends",
    "batching",
    "batches of a busy leader",
    "batch delay",
    "limited pipeline",
  ] as const),
];

type OwnInputs = Readonly<Record<string, ModelInput>>;

/** The protocol-specific part of a message-flow model, as passed to `defineFlowModel`. */
export interface FlowDefinition<Own extends OwnInputs> {
  readonly id: string;
  readonly title: string;
  readonly cites: readonly string[];
  readonly assumes: readonly string[];
  /** Features that the flows account for, such as "reads", besides the costs of messages and disk writes. */
  readonly covers?: readonly Feature[];
  /** Features that the model omits. Without `covers`, it is then taken to cover reads, batching, and conflicts. */
  readonly ignores?: readonly Feature[];
  /** The output that predicts each metric, if some outputs predict none. By default, all do. */
  readonly predicts?: Readonly<Record<string, string>>;
  /** Inputs that the model takes in addition to `FLOW_INPUTS`. */
  readonly own: Own;
  /** Returns the flows of an operation, at least one for each node that can receive requests. */
  flows(
    nodes: number,
    own: { readonly [K in keyof Own]: InputValue<Own[K]> },
    delays: Delays,
  ): readonly Flow[];
  readonly requires: readonly string[];
  /**
   * The node whose utilizations the model reports. Give either a node index or the name of an input in `own`
   * that holds the index.
   */
  readonly view: string;
  /**
   * The name of the simulated protocol that this model describes. `fromSystem` derives the model's inputs
   * from a system that runs this protocol. Omit both `reads` and `fromSystem` if the protocol has no
   * simulation.
   */
  readonly reads?: string | readonly string[];
  fromSystem?(system: SystemSpec, workload: WorkloadSpec): ModelGiven<typeof FLOW_INPUTS & Own>;
}

const FLOW_FIELDS = [
  "id",
  "title",
  "cites",
  "assumes",
  "covers",
  "predicts",
  "ignores",
  "own",
  "flows",
  "requires",
  "view",
  "reads",
  "fromSystem",
];

export const COSTS = [
  ["headerBytes", "size"],
  ["payload", "size"],
  ["payloadScv", "one"],
  ["replyPayload", "size"],
  ["valuesOnLink", "one"],
  ["writesOnLink", "one"],
  ["egressPerByte", "timePerByte"],
  ["ingressPerByte", "timePerByte"],
  ["cpuReceive", "time"],
  ["cpuReceiveScv", "one"],
  ["cpuSend", "time"],
  ["cpuSendScv", "one"],
  ["cpuPerByte", "timePerByte"],
  ["cores", "one"],
  ["requestMore", "time"],
  ["replyMore", "time"],
  ["splitBytes", "size"],
  ["tcpWindow", "size"],
  ["outsideWindow", "size"],
  ["packetBytes", "size"],
  ["packetHeader", "size"],
] as const;

const ofLoad = (tex: string, meaning: string, of: (node: NodeLoad) => number): ModelFunction => ({
  tex,
  arguments: ["load", "one"],
  result: "one",
  meaning: `${meaning} per second at a node`,
  compute: ({ nodes }: FlowLoad, node: number) => of(nodes[node]),
});
const most = (tex: string, meaning: string, of: (node: NodeLoad) => number): ModelFunction => ({
  tex,
  arguments: ["load"],
  result: "one",
  meaning: `highest ${meaning} per second at any node`,
  compute: ({ nodes }: FlowLoad) => Math.max(...nodes.map(of)),
});
const ofPath = (
  tex: string,
  meaning: string,
  key: Exclude<keyof FlowLatency, "law" | "clients">,
): ModelFunction => ({
  tex,
  arguments: ["path"],
  result: key === "diskBusy" ? "one" : "time",
  meaning,
  compute: (path: FlowLatency) => path[key],
});

export const FUNCTIONS = {
  size: {
    tex: "\\#",
    arguments: ["delays"],
    result: "one",
    meaning: "number of nodes",
    compute: (delays: Delays) => delays.length,
  },
  costsOf: {
    tex: "\\mathrm{Costs}",
    arguments: ["disk", ...COSTS.map(([, dimension]) => dimension)],
    result: "costs",
    meaning: "CPU, network, and disk cost of a message as a function of its size",
    compute: (disk: ModelDisk | null, ...values: readonly number[]): FlowCosts =>
      ({
        ...Object.fromEntries(COSTS.map(([name], i) => [name, values[i]])),
        diskPerByte: disk?.perByte ?? 0,
        durable: disk !== null,
      }) as unknown as FlowCosts,
  },
  sharingPackets: {
    tex: "\\mathrm{Packed}",
    arguments: ["delays", "flows", "places", "costs", "rate"],
    result: "costs",
    meaning: "costs without the packet headers that waiting messages save (shared-packets.ts)",
    compute: (
      delays: Delays,
      flows: readonly Flow[],
      places: readonly ClientPlace[],
      costs: FlowCosts,
      rate: number,
    ): FlowCosts =>
      costs.packetBytes
        ? {
            ...costs,
            savedBytes: savedBytes(flowLoad(delays.length, classesOf(flows, places, rate), costs), costs),
          }
        : costs,
  },
  loadOf: {
    tex: "\\mathrm{Load}",
    arguments: ["delays", "flows", "places", "costs", "rate"],
    result: "load",
    meaning: "load on each resource, from counting the flow's messages (flow-load.ts)",
    compute: (
      delays: Delays,
      flows: readonly Flow[],
      places: readonly ClientPlace[],
      costs: FlowCosts,
      rate: number,
    ) => flowLoad(delays.length, classesOf(flows, places, rate), costs),
  },
  pathOf: {
    tex: "\\mathrm{Path}",
    arguments: ["delays", "flows", "places", "disk", "choice", "costs", "rate", "one"],
    result: "path",
    meaning:
      "latency components, averaged over clients; queueing delays account for the correlated arrival times of one operation's CPU jobs (flow-waits.ts), and quorum delays come from order statistics (flow-path.ts)",
    compute: (
      delays: Delays,
      flows: readonly Flow[],
      places: readonly ClientPlace[],
      disk: ModelDisk | null,
      order: string,
      costs: FlowCosts,
      rate: number,
      view: number,
    ) => flowLatency(delays, flows, places, disk, order, rate, costs, view),
  },
  cpuTime: ofLoad("c", "CPU time", ({ cpu }) => cpu),
  egressTime: ofLoad("x", "egress link time", ({ egress }) => egress),
  mostCpu: most("c_{\\max}", "CPU time", ({ cpu }) => cpu),
  mostEgress: most("x_{\\max}", "egress link time", ({ egress }) => egress),
  mostIngress: most("y_{\\max}", "ingress link time", ({ ingress }) => ingress),
  mostInFlight: {
    tex: "b_{\\max}",
    arguments: ["load", "delays"],
    result: "size",
    meaning: "highest mean number of unacknowledged bytes on any connection",
    compute: (load: FlowLoad, delays: Delays) =>
      Math.max(
        ...delays.map((row, from) =>
          Math.max(...row.map((out, to) => byteRate(load, from, to) * (out.mean + delays[to][from].mean))),
        ),
      ),
  },
  mostDisk: {
    tex: "d_{\\max}",
    arguments: ["load", "disk"],
    result: "one",
    meaning:
      "highest fraction of time that any disk spends transferring bytes, plus its fsyncs if it has no group commit",
    compute: ({ nodes }: FlowLoad, disk: ModelDisk | null) =>
      Math.max(
        ...nodes.map(
          ({ records, recordBytes }) =>
            recordBytes * (disk?.perByte ?? 0) + (disk?.syncsEachRecord ? records * disk.fsync.mean : 0),
        ),
      ),
  },
  diskBusyOf: ofPath(
    "b_d",
    "fraction of time that the disk is writing on the node that a study measures",
    "diskBusy",
  ),
  lawOf: {
    tex: "\\mathcal{L}",
    arguments: ["path"],
    result: "law",
    meaning:
      "commit latency distribution, computed as a sum of independent delays and queueing waits; each wait is either 0 or gamma distributed",
    compute: (path: FlowLatency) => path.law,
  },
  quantile: COMMIT_FUNCTIONS.quantile,
  clientQuantile: {
    tex: "Q_\\mathcal{C}",
    arguments: ["path", "one"],
    result: "time",
    meaning: "quantile of the commit latency plus each client's mean round-trip time",
    compute: ({ clients }: FlowLatency, p: number) => clientQuantile(clients, p),
  },
  clientPropagationOf: ofPath("D_L", "mean round-trip time between client and node", "clientPropagation"),
  firstClientsOf: ofPath("T_f", "mean latency of the first group of clients", "firstClients"),
  replyEgressOf: ofPath("W_a", "time for the reply to leave the NIC", "replyEgress"),
  propagationOf: ofPath("D_Q", "propagation delay of the messages on the critical path", "propagation"),
  diskOf: ofPath("d", "time in disk writes", "disk"),
  diskWaitOf: ofPath("w_d", "time spent waiting for earlier disk writes", "diskWait"),
  waitingOf: ofPath("w", "time spent queueing for CPUs and network links", "waiting"),
  serviceOf: ofPath("t", "service time on CPUs and network links", "service"),
} as const satisfies Record<string, ModelFunction>;

export const argumentOf = (input: ModelInput): string =>
  "choices" in input ? "choice" : "type" in input ? input.type : String(input.dimension);

/** Intermediate values that all flow models share. */
const BETWEEN = {
  flow: {
    tex: "\\mathcal{F}",
    type: "flows",
    meaning: "message flow of an operation, for each node that receives requests",
  },
  costs: { tex: "\\mathcal{K}", type: "costs", meaning: "message costs" },
  load: { tex: "\\mathcal{W}", type: "load", meaning: "load on each resource" },
  path: {
    tex: "\\mathcal{P}",
    type: "path",
    meaning: "latency components along an operation's critical path",
  },
  law: { tex: "\\mathcal{L}", type: "law", meaning: "commit latency distribution" },
  diskBytes: one("\\rho_b", "utilization of the busiest disk, without the fsyncs that records share"),
} as const;

const LEVEL = { probability: PROBABILITY };
const STABLE = [
  "busiestCpu < 1",
  "busiestEgress < 1",
  "busiestIngress < 1",
  "diskBytes < 1",
  "windowUtilization < 1",
];
const QUANTILES = [
  "law = lawOf(path)",
  "commitLatencyP50 = quantile(law, 0.5)",
  "commitLatencyP99 = quantile(law, 0.99)",
  "clientLatencyP50 = clientQuantile(path, 0.5) + requestDelay",
  "clientLatencyP99 = clientQuantile(path, 0.99) + requestDelay",
];
const AT_LEVEL = [
  "commitLatencyQuantile = quantile(law, probability)",
  "clientLatencyQuantile = clientQuantile(path, probability) + requestDelay",
];
const CITES = ["Ailijiang, Charapko, Demirbas 2019, §3", "Bailey 1954 (bulk service: group commit)"];

function coveredBy({
  id,
  covers,
  ignores,
}: Pick<FlowDefinition<OwnInputs>, "id" | "covers" | "ignores">): Feature[] {
  checkNames(id, "feature", ignores ?? [], FEATURES);
  const own = covers ?? (ignores === undefined ? [] : PRESUMED);
  return [...FLOW_FEATURES, "one fsync per record" as const, ...own].filter(
    (feature) => !ignores?.includes(feature),
  );
}

/** Declares the function that builds and validates the flows, for the equations. */
function flowFunction<Own extends OwnInputs>({ id, own, flows }: FlowDefinition<Own>): ModelFunction {
  const names = Object.keys(own);
  return {
    tex: "\\mathrm{Flow}",
    arguments: ["delays", "places", ...names.map((name) => argumentOf(own[name]))],
    result: "flows",
    meaning: "messages that the protocol sends for one operation",
    compute: (
      delays: Delays,
      places: readonly ClientPlace[],
      ...values: readonly unknown[]
    ): readonly Flow[] => {
      const given = Object.fromEntries(names.map((name, i) => [name, values[i]]));
      const allFlows = flows(delays.length, given as Parameters<typeof flows>[1], delays);
      const used = allFlows.filter(
        ({ at, share }) => share !== 0 && places.some(({ replica }) => replica === at),
      );
      checkBudget(
        id,
        used.reduce((sum, flow) => sum + tracedMessages(flow), 0),
      );
      for (const flow of allFlows) checkFlow(id, delays.length, flow);
      const known = allFlows.map(({ at }) => at);
      for (const { replica } of places)
        if (!known.includes(replica))
          throw new DomainError(`${id}: clients must use node ${known.join(" or ")}, got ${replica}`);
      return allFlows;
    },
  };
}

/**
 * Defines a latency and utilization model from a protocol's message flow.
 *
 * @returns a model that takes the inputs in `FLOW_INPUTS` (delays in seconds, sizes in bytes) and in `own`
 * @throws DomainError when the model is evaluated, if a flow cannot complete or if clients send requests to a
 *   node that has no flow
 * @example
 * defineFlowModel({ id: "backup", title: "Primary and backup", cites: [], assumes: [], own: {}, requires: [], view: "0", flows: () => [{ at: 0, quorums: [], does: [{ send: OPERATION, to: 1, does: [{ persist: OPERATION }, { send: HEADER, to: 0, does: [{ answer: true }] }] }] }] })({ oneWay: [[0, "2 ms"], ["2 ms", 0]], clients: [{ replica: 0, share: 1, roundTrip: null }], arrivalRate: 1e-6, storage: { fsync: deterministic(0.001), bandwidth: null } }).commitLatency; // => 0.005
 */
export function defineFlowModel<const Own extends OwnInputs>(definition: FlowDefinition<Own>) {
  checkKeys(String(definition.id), "field", definition, FLOW_FIELDS);
  const { id, own, view, reads, fromSystem } = definition;
  const names = Object.keys(own);
  // A flow's own input of this name means something else, so that model has only the fixed percentiles.
  const hasLevel = !("probability" in own);
  const inputs = { ...FLOW_INPUTS, ...own, ...(hasLevel && LEVEL) } as typeof FLOW_INPUTS &
    typeof LEVEL &
    Own;
  return defineModel({
    id,
    title: definition.title,
    cites: [...definition.cites, ...CITES],
    assumes: [...definition.assumes, ...ASSUMES],
    covers: coveredBy(definition),
    ...(definition.predicts && { predicts: definition.predicts }),
    inputs,
    between: BETWEEN,
    outputs: { ...OUTPUTS, ...(hasLevel && ANY_QUANTILE) } as typeof OUTPUTS & typeof ANY_QUANTILE,
    functions: {
      ...FUNCTIONS,
      flowsOf: flowFunction(definition),
    },
    equations: [
      `flow = flowsOf(${["oneWay", "clients", ...names].join(", ")})`,
      `costs = sharingPackets(oneWay, flow, clients, costsOf(storage, ${COSTS.map(([name]) => name).join(", ")}), arrivalRate)`,
      "load = loadOf(oneWay, flow, clients, costs, arrivalRate)",
      `cpuUtilisation = cpuTime(load, ${view}) / cores`,
      `egressUtilisation = egressTime(load, ${view})`,
      "busiestCpu = mostCpu(load) / cores",
      "busiestEgress = mostEgress(load)",
      "busiestIngress = mostIngress(load)",
      "windowUtilization = tcpWindow > 0 ? mostInFlight(load, oneWay) / tcpWindow : 0",
      "diskBytes = mostDisk(load, storage)",
      `path = pathOf(oneWay, flow, clients, storage, order, costs, arrivalRate, ${view})`,
      "diskUtilisation = diskBusyOf(path)",
      "clientPropagation = clientPropagationOf(path) + requestDelay",
      "propagation = propagationOf(path)",
      "disk = diskOf(path)",
      "diskWait = diskWaitOf(path)",
      "waiting = waitingOf(path)",
      "service = serviceOf(path)",
      "commitLatency = propagation + disk + diskWait + waiting + service",
      ...QUANTILES,
      ...(hasLevel ? AT_LEVEL : []),
      "firstClientsLatency = firstClientsOf(path) + requestDelay",
      "clientLatency = commitLatency + clientPropagation + replyEgressOf(path)",
    ],
    requires: definition.requires,
    stable: STABLE,
    // A model that predicts only some metrics may leave out the busiest resource.
    ...(!definition.predicts && {
      loads: ["busiestCpu", "busiestEgress", "busiestIngress", "windowUtilization"],
    }),
    ...(reads === undefined ? {} : { reads: [reads].flat() }),
    ...(fromSystem === undefined ? {} : { fromSystem }),
  });
}

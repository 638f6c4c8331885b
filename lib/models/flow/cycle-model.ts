/**
 * Builds latency models of protocols that commit requests in batches or blocks. A longer cycle collects a larger
 * batch, which makes the cycle longer still, so these models solve for a fixed point instead of following a flow.
 */

import { defineModel } from "../../formula/model.ts";
import type { InputValue, ModelFunction, ModelInput, Quantity } from "../../formula/model-types.ts";
import type { ModelDisk } from "../consensus/group-commit.ts";
import { ANY_OPERATIONS, SEND_COSTS } from "../readers/coverage.ts";
import { type ClientPlace, type Delays, FLOW_INPUTS, overClients, remoteShareOf } from "./flow-inputs.ts";
import { type FlowCosts, linkShare } from "./flow-load.ts";
import { argumentOf, COSTS, type FlowDefinition, FUNCTIONS, one, span } from "./flow-model.ts";

/** The machines and their load. `rate` is in requests per second. */
export interface Cluster {
  readonly delays: Delays;
  readonly clients: readonly ClientPlace[];
  readonly disk: ModelDisk | null;
  readonly order: string;
  readonly costs: FlowCosts;
  readonly rate: number;
}

type Inputs = Readonly<Record<string, ModelInput>>;
export type ValuesOf<Own extends Inputs> = { readonly [K in keyof Own]: InputValue<Own[K]> };

interface CycleDefinition<Own extends Inputs, Term extends string>
  extends Pick<
    FlowDefinition<Own>,
    "id" | "title" | "cites" | "assumes" | "covers" | "ignores" | "own" | "requires"
  > {
  readonly reads: readonly string[];
  readonly loads?: readonly string[];
  readonly fromSystem: NonNullable<FlowDefinition<Own>["fromSystem"]>;
  /** The outputs that `solve` returns. */
  readonly terms: Readonly<Record<Term, Quantity>>;
  /** The commit latency, as an expression in the terms and inputs. */
  readonly latency: string;
  /** The term that clients wait in addition, after their node's reply has arrived. */
  readonly afterReply?: string;
  /** Returns the utilization of the bottleneck if all batches were full. */
  saturation(cluster: Cluster, own: ValuesOf<Own>): number;
  /** Solves a stable system. */
  solve(cluster: Cluster, own: ValuesOf<Own>): Record<Term, number>;
}

/** Returns one accessor function per term, such as `batchOf(cycle)`. */
const readersOf = (terms: Readonly<Record<string, Quantity>>): [string, ModelFunction][] =>
  Object.entries(terms).map(([name, { tex, dimension, meaning }]): [string, ModelFunction] => [
    `${name}Of`,
    {
      tex,
      arguments: ["cycle"],
      result: dimension,
      meaning,
      compute: (cycle: Record<string, number>) => cycle[name],
    },
  ]);

export function defineCycleModel<const Own extends Inputs, Term extends string>({
  own,
  terms,
  latency,
  afterReply,
  saturation,
  solve,
  ignores = [],
  ...about
}: CycleDefinition<Own, Term>) {
  const names = Object.keys(own);
  const given = ["oneWay", "clients", "storage", "order", "costs", "arrivalRate", ...names].join(", ");
  const ofCluster = (
    tex: string,
    result: string,
    meaning: string,
    of: (cluster: Cluster, own: ValuesOf<Own>) => unknown,
  ): ModelFunction => ({
    tex,
    result,
    meaning,
    arguments: ["delays", "places", "disk", "choice", "costs", "rate", ...Object.values(own).map(argumentOf)],
    compute: (
      delays: Delays,
      clients: readonly ClientPlace[],
      disk: ModelDisk | null,
      order: string,
      costs: FlowCosts,
      rate: number,
      ...values: readonly unknown[]
    ) =>
      of(
        { delays, clients, disk, order, costs, rate },
        Object.fromEntries(names.map((name, i) => [name, values[i]])) as ValuesOf<Own>,
      ),
  });
  const inputs: typeof FLOW_INPUTS & Own = { ...FLOW_INPUTS, ...own };
  return defineModel({
    ...about,
    assumes: [
      ...about.assumes,
      "no faults, steady state, Poisson arrivals",
      ...("cores" in own ? [] : ["one core per node"]),
    ],
    covers: [
      ...SEND_COSTS,
      ...ANY_OPERATIONS,
      ...(["delay of requests", "disk", "disk bandwidth"] as const),
      ...(about.covers ?? []),
    ].filter((feature) => !ignores.includes(feature)),
    inputs,
    between: BETWEEN,
    outputs: { ...OUTPUTS, ...terms },
    functions: {
      ...SHARED_FUNCTIONS,
      saturationOf: ofCluster("\\mathrm{Load}", "one", OUTPUTS.saturation.meaning, saturation),
      cycleOf: ofCluster("\\mathrm{Cycle}", "cycle", BETWEEN.cycle.meaning, solve),
      ...Object.fromEntries(readersOf(terms)),
    },
    equations: [
      `costs = costsOf(storage, ${COSTS.map(([name]) => name).join(", ")})`,
      `saturation = saturationOf(${given})`,
      `cycle = cycleOf(${given})`,
      ...Object.keys(terms).map((name) => `${name} = ${name}Of(cycle)`),
      `commitLatency = ${latency}`,
      `clientLatency = commitLatency${afterReply ? ` + ${afterReply}` : ""} + clientTrip(clients) + valueTime(clients, costs) + requestDelay`,
    ],
    requires: [...about.requires, "lastContact(clients) < size(oneWay)"],
    stable: ["saturation < 1"],
  });
}

const BETWEEN = {
  costs: { tex: "\\mathcal{K}", type: "costs", meaning: "message costs" },
  cycle: {
    tex: "\\mathcal{B}",
    type: "cycle",
    meaning: "steady state, in which batch size and cycle time are consistent",
  },
} as const;

const OUTPUTS = {
  commitLatency: span("T_c", "mean time from when a request reaches a node until the reply is sent"),
  clientLatency: span("T", "mean latency seen by the client"),
  saturation: one("\\rho", "utilization of the bottleneck if all batches were full"),
} as const;

const SHARED_FUNCTIONS: Readonly<Record<string, ModelFunction>> = {
  size: FUNCTIONS.size,
  costsOf: FUNCTIONS.costsOf,
  clientTrip: {
    tex: "D_L",
    arguments: ["places"],
    result: "time",
    meaning: "mean round-trip time between client and node",
    compute: (places: readonly ClientPlace[]) => overClients(places, ({ roundTrip }) => roundTrip ?? 0),
  },
  valueTime: {
    tex: "x_v",
    arguments: ["places", "costs"],
    result: "time",
    meaning: "mean transmission time of the values that clients read",
    compute: (places: readonly ClientPlace[], costs: FlowCosts) =>
      linkShare(costs, remoteShareOf(places)) * costs.replyPayload * costs.egressPerByte,
  },
  lastContact: {
    tex: "\\max",
    arguments: ["places"],
    result: "one",
    meaning: "highest index of a node that clients use",
    compute: (places: readonly ClientPlace[]) => Math.max(...places.map(({ replica }) => replica)),
  },
};

/** Returns the time x in seconds at which `next(x)` stops exceeding x, by bisection on a logarithmic scale. */
export function fixedPoint(next: (time: number) => number): number {
  let low = 1e-15;
  let high = 1e9;
  while (high > low * (1 + 1e-10)) {
    const middle = Math.sqrt(low * high);
    if (next(middle) > middle) low = middle;
    else high = middle;
  }
  return high;
}

/** Returns the mean wait in an M/D/1 queue. */
export const constantWait = (utilization: number, service: number): number =>
  (utilization * service) / (2 * (1 - utilization));

/** Returns the fraction of requests that a node receives from clients. */
export const shareAt = ({ clients }: Cluster, node: number): number =>
  overClients(clients, ({ replica }) => Number(replica === node));

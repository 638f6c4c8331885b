/** Derives short equations for the latency, the load, and the capacity at the points of a sweep. */

import { mapValues } from "../../core/collections/records.ts";
import type { Symbols } from "../../formula/field-symbols.ts";
import type { NamedCount, Shape } from "../algebra/named-counts.ts";
import { NEGLIGIBLE, pruned, type System, solved, type Target } from "../algebra/shorten.ts";
import { FACTORS, inputName, TAIL_WAITS } from "../algebra/symbols.ts";
import { namesIn, type Values } from "../algebra/terms.ts";
import { type Basis, basisOf } from "../terms/basis.ts";
import type { Batching } from "../terms/batching.ts";
import { type DelaySymbols, mayNeedDelays } from "../terms/idle.ts";
import { type Covered, isClosed, situationOf } from "../terms/situation.ts";
import type { Structure } from "../terms/structure.ts";
import { BANDWIDTHS } from "../trace/costs.ts";
import { symbolsFor } from "../trace/inputs.ts";
import { leftOutOf } from "../trace/subject.ts";
import { closedLoopOf } from "./closed-loop.ts";
import { loadOnlyOf, openLoopOf } from "./open-loop.ts";
import { type NodeMetric, roleLoadsOf } from "./role-loads.ts";
import { type Tail, type Tails, tailsOf } from "./tails.ts";

export interface ShortForms {
  /** The equations, in which sizes and bandwidths have the same unit. */
  readonly system: System;
  /** The named counts, whose equations come first. */
  readonly counts: readonly NamedCount[];
  readonly symbols: Symbols;
  /** The inputs at each covered point, with bandwidths in bit/s. */
  readonly inputs: readonly Values[];
  /** The inputs that take the place of the counted delays. */
  readonly delays?: DelaySymbols;
  readonly capacityRatio: Basis["capacityRatio"];
  /** The idle latency of probes over that of the equations, where they differ the most. */
  readonly idleRatio: number;
  /** The inputs of the equations before their negligible terms were dropped. */
  readonly considered: readonly string[];
  /** The parts of the setup that have no term. */
  readonly leftOut: readonly string[];
  /** For each percentile without a formula, the reason. */
  readonly refused: Tails["refused"];
  /** Sentences about the loads of roles and nodes that have no formula. */
  readonly missing?: readonly string[];
}

export const LATENCIES = ["commitLatency", "clientLatency"];
const RESULT_NAMES = ["utilization", "capacity", "throughput", ...LATENCIES];

/** Most points at which the effect of dropping a term is evaluated, besides the extremes of each input. */
const MAX_TARGETS = 100;
/** In larger clusters and with other values of a setting, the dropped terms may change a result by this fraction. */
const NEGLIGIBLE_BEYOND = 0.03;
/** The same for the latency of a single user. */
const NEGLIGIBLE_ALONE = 0.06;

/** Returns some evenly spaced items, and those with the lowest and the highest value of each input. */
export function spaced(all: readonly Values[]): Values[] {
  const stride = Math.ceil(all.length / MAX_TARGETS);
  const extremes = Object.keys(all[0]).flatMap((name) =>
    [1, -1].map((sign) => all.reduce((best, one) => (sign * one[name] > sign * best[name] ? one : best))),
  );
  return [...new Set([...all.filter((_, i) => i % stride === 0), ...extremes])];
}

/** Returns the results at some inputs. An overloaded point has no latency, so it counts at a lower rate. */
export function targetAt(
  system: System,
  results: readonly string[],
  inputs: Values,
  tolerance: number,
): Target {
  const load = inputs["rate"] / solved(system, inputs)["capacity"];
  const stable = load < 1 || !load ? inputs : { ...inputs, rate: inputs["rate"] / load / 2 };
  const values = solved(system, stable);
  return {
    inputs: stable,
    tolerance,
    results: Object.fromEntries(results.map((name) => [name, values[name]])),
  };
}

/** A role that is this many times as large leaves the work to the others. */
const VAST = 64;

/** Lists the sizes at which any role of a user's protocol may be the busiest: the traced ones, and the extremes. */
export function otherRoleSizes({ screened: { subject }, regular, swept: [own] }: Structure): Shape[] {
  const names = subject.protocol.isUserDefined ? subject.variables.map(inputName) : [];
  const spare = { ...own, nodes: VAST ** 2 * own.nodes };
  const extremes = names.flatMap((name) => [
    { ...own, [name]: 1 },
    { ...spare, [name]: VAST * own[name] },
  ]);
  const vast = { ...mapValues(own, (size) => VAST * size), nodes: spare.nodes };
  return names.length === 0 ? [] : [...regular, ...extremes, vast].map((shape) => subject.counts.at(shape));
}

/** @param latencies the latencies that are wanted, the main one first */
export async function shortForms(
  given: Structure,
  batching: Batching | null,
  covered: readonly Covered[],
  latencies: readonly string[],
  tails: readonly Tail[] = [],
  ofNodes: readonly NodeMetric[] = [],
): Promise<ShortForms> {
  // The equations have terms for reads only if their operating point has reads.
  const { subject: own, point: at } = covered.find(({ point }) => point.reads > 0) ?? covered[0];
  const subject = { ...given.screened.subject, at, workload: own.workload };
  const structure = { ...given, screened: { ...given.screened, subject } };
  const { counts, header, field } = subject;
  const needsDelays = covered.some(mayNeedDelays);
  const situations = covered.map((one) =>
    situationOf({ ...one, subject: { ...one.subject, counts, header, field } }, needsDelays),
  );
  const basis = await basisOf(structure, batching, situations, latencies);
  const complete = isClosed(covered[0]) ? closedLoopOf : latencies.length > 0 ? openLoopOf : loadOnlyOf;
  const means = await complete(basis);
  const ofTails = await tailsOf(basis, means.system, tails);
  const usual = { ...symbolsFor(subject), ...means.symbols, ...ofTails.symbols };
  const roles = roleLoadsOf(basis, means.system, usual, ofNodes);
  const whole = { ...means.system, ...ofTails.system, ...roles.system };
  const symbols = { ...usual, ...roles.symbols };
  const hasClientPath = structure.write.toClient !== null;
  const results = [...RESULT_NAMES, ...[...tails, ...ofNodes].map(({ name }) => name)].filter(
    (name) => name in whole && (hasClientPath || name !== "clientLatency"),
  );
  const largest = Math.max(...covered.map(({ point }) => point.shape.nodes));
  const shapes = given.beyond
    .filter((shape) => !given.others?.includes(shape))
    .map((shape) => counts.at(shape));
  const beyond = situations.flatMap(({ point, inputs }) =>
    (point.shape.nodes === largest ? shapes : []).map((shape) => {
      const before = solved(whole, inputs)["capacity"];
      const after = solved(whole, { ...inputs, ...shape })["capacity"];
      return { ...inputs, ...shape, rate: inputs["rate"] * (Math.min(1, after / before) || 1) };
    }),
  );
  // The lower bound on the users' latency must hold even if they saturate the system at every swept point.
  const alone = isClosed(covered[0]) ? spaced(situations.map(({ inputs }) => inputs)) : [];
  const loads = results.filter(
    (name) => ![...LATENCIES, "throughput", ...tails.map((one) => one.name)].includes(name),
  );
  const resized = otherRoleSizes(given).map((shape) =>
    targetAt(whole, loads, { ...situations[0].inputs, ...shape }, NEGLIGIBLE_BEYOND),
  );
  const targets = [
    ...alone.map((one) => targetAt(whole, ["aloneLatency"], { ...one, userCount: 1 }, NEGLIGIBLE_ALONE)),
    ...spaced(situations.map(({ inputs }) => inputs)).map((one) => targetAt(whole, results, one, NEGLIGIBLE)),
    ...(beyond.length === 0 ? [] : spaced(beyond)).map((one) =>
      targetAt(whole, results, one, NEGLIGIBLE_BEYOND),
    ),
    ...resized.filter((one) => Object.values(one.results).every(Number.isFinite)),
  ];
  // The size of a batch stays whole, so that the utilization reaches 1 only at the capacity. So do both bounds
  // on the users' latency, even if the sweep reaches only one.
  const kept = [
    "batchRequests",
    "slots",
    ...FACTORS,
    ...TAIL_WAITS,
    ...(isClosed(covered[0]) ? ["clientLatency", "throughput"] : []),
  ];
  const short = pruned(whole, results, targets, (name) => symbols[name].dimension === "one", kept);
  const inIdle = Object.values(basis.idle.system).flatMap(namesIn);
  return {
    system: { ...counts.equations, ...short },
    counts: [...counts.all.values()],
    symbols,
    inputs: situations.map(({ inputs }) =>
      mapValues(inputs, (value, name) => (BANDWIDTHS.includes(name) ? 8 * value : value)),
    ),
    delays: {
      ...(inIdle.includes("setupPath") && { path: "setupPath" }),
      ...(inIdle.includes("setupClient") && { client: "setupClient" }),
    },
    capacityRatio: basis.capacityRatio,
    idleRatio: basis.idleGaps.worstRatio(),
    missing: roles.missing,
    considered: [...new Set(Object.values(whole).flatMap(namesIn))].filter(
      (name) => name in situations[0].inputs,
    ),
    leftOut: [...new Set(covered.flatMap((one) => leftOutOf(one.subject)))],
    refused: ofTails.refused,
  };
}

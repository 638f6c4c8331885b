/** Completes the equations for closed-loop users: the two bounds of operational analysis, and the waits between them. */

import { average } from "../../core/math/sum.ts";
import { termOf } from "../algebra/read-term.ts";
import { type System, solved } from "../algebra/shorten.ts";
import { QUEUE_TITLES, WAITS } from "../algebra/symbols.ts";
import { call, number, product, substituted, sum, symbol, type Term, type Values } from "../algebra/terms.ts";
import type { Completed } from "../terms/basis.ts";
import { type Basis, weighted } from "../terms/basis.ts";
import { mostOf } from "../terms/batching.ts";
import { keepUpSizes } from "../terms/demands.ts";
import { nearby } from "../terms/real-probes.ts";
import { withInputs } from "../terms/situation.ts";
import { type CallOf, resultsOf } from "../trace/jobs.ts";
import { USERS_JOB } from "../trace/under-load.ts";
import { FACTOR_PRICE, PLAIN_ERROR } from "./choose-terms.ts";
import { withFewUsers } from "./few-users.ts";
import type { WaitTerm } from "./wait-terms.ts";
import { namedWaits } from "./wait-terms.ts";

const PROBES = 20;
/** The reductions of the relative error that justify the wait near the knee, and any other term. */
const PRICES = { knee: 0.006, term: 0.004, rarity: 0.002 };
/** The factors that a fit tries. */
const FACTORS = [
  0.1, 0.15, 0.2, 0.25, 0.3, 0.35, 0.4, 0.45, 0.5, 0.6, 0.7, 0.8, 0.9, 1.1, 1.2, 1.3, 1.5, 1.7, 2, 2.5, 3, 4,
  5, 6,
];

/** A wait that does not depend on the bottleneck, and the wait near the knee. A factor of 0 leaves one out. */
interface Variant {
  readonly wait: WaitTerm | null;
  readonly factor: number;
  readonly knee: number;
}

/** Lists the waits for other users that do not grow without bound. */
export function waitsOf({ structure, batching, demands }: Basis): WaitTerm[] {
  const others = "(userCount - 1) / userCount";
  const hasSyncs = structure.screened.subject.system.disk !== null && "fsync" in structure.write.paths[0];
  const meets = "min(1, (userCount - 1) * fsync / (thinkTime + idleLatency + clientTrip))";
  const ofSyncs = [
    ["fsync", `${meets} * fsync / 2`, "mean wait for the rest of another user's fsync"],
    ["fsync", `${others} * fsync / 2`, "wait for the rest of an fsync that another user has started"],
  ];
  const ofBatches = [
    ["round", `${others} * idleLatency`, "wait for a round that another user has started"],
    ...demands.batched.map((queue) => [
      "peers",
      `(userCount - 1) * ${queue}PerRequest / 2`,
      `wait while the ${QUEUE_TITLES[queue]} serves half of the other users of the batch`,
    ]),
  ];
  const rows = [
    ...(hasSyncs ? ofSyncs : []),
    ...(batching ? ofBatches : []),
    ["other", `${others} / capacity`, "wait at the bottleneck for one other user"],
    ["others", "(userCount - 1) / capacity", "wait at the bottleneck for the other users, who move in step"],
  ];
  return rows.map(([index, text, meaning]) => ({
    index,
    meaning,
    term: termOf(text),
    rarity: index.startsWith("other") ? 6 : 0,
  }));
}

/** Users who wait for the same timer stay together in one batch, as far as they fit. */
function batchesOf({ batching }: Basis): System {
  if (batching === null) return {};
  const { timer } = batching;
  if (timer === undefined) return { batchRequests: number(1), batchWait: number(0) };
  const most = mostOf(batching);
  return {
    batchRequests: termOf(most ? `min(${most}, userCount)` : "userCount"),
    batchWait: termOf(most ? `${timer} * min(1, ${most} - batchRequests)` : timer),
  };
}

export function systemOf(basis: Basis, { wait, factor, knee }: Variant): System {
  const { demands, idle, capacity, batching } = basis;
  const parts = weighted([
    [symbol(WAITS[0]), factor],
    [termOf("2 * (userCount - 1) / capacity ^ 2"), knee],
  ]);
  const [extra, spread] = parts.terms;
  const latency: System =
    knee === 0
      ? { clientLatency: termOf("max(aloneLatency, userCount / capacity - thinkTime)") }
      : {
          excess: termOf("userCount / capacity - thinkTime - aloneLatency"),
          kneeWait: product(
            [sum([symbol("excess"), call("sqrt", [sum([termOf("excess ^ 2"), spread])])])],
            [number(2)],
          ),
          clientLatency: termOf("aloneLatency + kneeWait"),
        };
  const atThroughput = (one: Term): Term => substituted(one, { rate: symbol("throughput") });
  const grows = batching !== null && batching.timer === undefined;
  const { batchRequests, ...fixedBatches } = batchesOf(basis);
  const ofIdle = grows
    ? Object.fromEntries(
        Object.entries(idle.system).map(([name, one]) => [
          name,
          substituted(one, { batchRequests: number(1) }),
        ]),
      )
    : idle.system;
  return {
    ...demands.fixed,
    ...(batching && !grows && { batchRequests }),
    ...fixedBatches,
    ...ofIdle,
    capacity,
    ...parts.factors,
    ...(wait && namedWaits([wait]).system),
    aloneLatency: sum([termOf("idleLatency + clientTrip"), extra]),
    ...latency,
    commitLatency: termOf("clientLatency - clientTrip"),
    throughput: termOf("userCount / (thinkTime + clientLatency)"),
    ...(grows && {
      batchRequests: call("max", [
        number(1),
        ...keepUpSizes(
          demands,
          "throughput",
          basis.situations.map(({ inputs }) => inputs),
        ),
      ]),
    }),
    ...demands.ofBatches,
    utilization: atThroughput(basis.utilization),
  };
}

export async function closedLoopOf(basis: Basis): Promise<Completed> {
  const { screened } = basis.structure;
  const { subject } = screened;
  const samples: { readonly inputs: Values; readonly gap: number; readonly latency: number }[] = [];
  const planned = nearby(subject, basis.situations, PROBES).flatMap(({ swept, near, factor }, run) => {
    const { arrivals } = swept.subject.workload;
    if (arrivals.process !== "closed") return [];
    const users = { ...arrivals, clients: Math.max(1, Math.round(factor * arrivals.clients)) };
    return { swept, near, users, run };
  });
  const calls = planned.map(({ near, users, run }): CallOf<typeof USERS_JOB> => [near.point, users, run]);
  for await (const [index, latency] of resultsOf(USERS_JOB, screened, calls)) {
    const { swept, near, users } = planned[index];
    if (latency !== null)
      samples.push({
        inputs: withInputs(near, { userCount: users.clients }).inputs,
        gap: basis.idleGaps.at(swept, near),
        latency,
      });
  }
  const errorOf = (variant: Variant): number => {
    const system = systemOf(basis, variant);
    const measured = { ...system, aloneLatency: sum([system["aloneLatency"], symbol("gap")]) };
    const squares = samples.map(
      ({ inputs, gap, latency }) =>
        (solved(measured, { ...inputs, gap })["clientLatency"] / latency - 1) ** 2,
    );
    return Math.sqrt(average(squares)) || 0;
  };
  const best = (factors: readonly number[]): Variant & { readonly error: number } => {
    const waits = [
      { wait: null, factor: 0 },
      ...waitsOf(basis).flatMap((wait) => factors.map((factor) => ({ wait, factor }))),
    ];
    const scored = waits.flatMap((variant) =>
      [0, ...factors].map((knee) => {
        const error = errorOf({ ...variant, knee });
        const fitted = [variant.factor, knee].filter((one) => one !== 0 && one !== 1).length;
        const price =
          (knee > 0 ? PRICES.knee : 0) +
          (variant.wait ? PRICES.term + PRICES.rarity * variant.wait.rarity : 0) +
          FACTOR_PRICE * fitted;
        return { ...variant, knee, error, score: error + price };
      }),
    );
    return scored.reduce((a, b) => (b.score < a.score ? b : a));
  };
  const plain = best([1]);
  const chosen = plain.error <= PLAIN_ERROR ? plain : best([1, ...FACTORS]);
  return {
    system: withFewUsers(basis, systemOf(basis, chosen)),
    symbols: namedWaits(chosen.wait ? [chosen.wait] : []).symbols,
  };
}

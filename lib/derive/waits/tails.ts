/** Writes a latency's percentiles as the idle steps plus the quantiles of some waits, where probes confirm that. */

import { mean } from "simple-statistics";
import { percent } from "../../core/words.ts";
import { type Symbols, sub, symbolsFrom } from "../../formula/field-symbols.ts";
import { type System, solved } from "../algebra/shorten.ts";
import { TAIL_WAITS, WAITS } from "../algebra/symbols.ts";
import { sum, symbol, type Values, valueAt } from "../algebra/terms.ts";
import { type Basis, type Completed, weighted } from "../terms/basis.ts";
import type { Situation } from "../terms/situation.ts";
import { type CallOf, resultsOf } from "../trace/jobs.ts";
import { type Quantiles, quantilesOf, TAIL_JOB } from "../trace/tail-probes.ts";
import { chooseTerms } from "./choose-terms.ts";
import { expectedNear, loadedNearby } from "./open-loop.ts";
import { tailTermsOf } from "./tail-terms.ts";

/** A percentile of a latency. */
export interface Tail {
  /** The name of the metric, such as `clientLatency.p99`. */
  readonly name: string;
  readonly isAtClient: boolean;
  readonly p: number;
}

export interface Tails extends Completed {
  /** For each percentile without a formula, the reason. */
  readonly refused: Readonly<Record<string, string>>;
}

const PROBES = 12;
/** The reductions of the relative error that justify a term, and each degree of its rarity. */
const PRICES = { term: 0.008, rarity: 0.003 };
/** Plain terms with this error need no fit. Percentiles of short runs are about this noisy. */
const PLAIN_ERROR = 0.05;
/** A formula holds if it is within this fraction of the probes at each swept point. */
const TAIL_TOLERANCE = 0.12;

interface Probe {
  readonly swept: Situation;
  readonly values: Values;
  /** The idle latency of probes, less that of the equations. */
  readonly idleGap: number;
  readonly quantiles: Quantiles;
}

/** Returns null unless every probe could run. */
async function probesOf(basis: Basis, system: System, highest: number): Promise<Probe[] | null> {
  const { screened } = basis.structure;
  const probes: Probe[] = [];
  const planned = loadedNearby(basis, system, PROBES);
  const calls = planned.map(
    ({ near }, run): CallOf<typeof TAIL_JOB> => [
      near.point,
      near.inputs["rate"],
      expectedNear(basis, system, near),
      run,
      highest,
    ],
  );
  for await (const [run, sample] of resultsOf(TAIL_JOB, screened, calls)) {
    if (sample === null) return null;
    const { swept, near } = planned[run];
    probes.push({
      swept,
      values: solved(system, near.inputs),
      idleGap: basis.idleGaps.at(swept, near),
      quantiles: quantilesOf(sample),
    });
  }
  return probes.length > 0 ? probes : null;
}

/** Returns the largest mean of the relative errors that belong to one swept point. */
export function worstError<Point>(errors: readonly (readonly [point: Point, error: number])[]): number {
  const groups = [...Map.groupBy(errors, ([point]) => point).values()];
  return Math.max(...groups.map((own) => Math.abs(mean(own.map(([, error]) => error)))));
}

/** Returns the equations of one percentile, or why it has none. */
function tailOf(
  basis: Basis,
  system: System,
  probes: readonly Probe[],
  tails: readonly Tail[],
  position: number,
): Completed | string {
  const { name, isAtClient, p } = tails[position];
  const idle = sum([symbol("idleLatency"), ...(isAtClient ? [symbol("clientTrip")] : [])]);
  const terms = tailTermsOf(basis, system, p).filter(({ term }) =>
    probes.every(({ values }) => valueAt(term, values) >= 0 && Number.isFinite(valueAt(term, values))),
  );
  const samples = probes.map(({ values, idleGap, quantiles }) => {
    const latency = quantiles(p, isAtClient);
    return { latency, wait: latency - valueAt(idle, values) - idleGap, weight: 1 };
  });
  const candidates = terms.map(({ index, term, rarity }) => ({
    wait: index,
    values: probes.map(({ values }) => valueAt(term, values)),
    price: PRICES.term + PRICES.rarity * rarity,
  }));
  const chosen = chooseTerms(candidates, samples, WAITS.length, PLAIN_ERROR).terms;
  const { factors, terms: parts } = weighted(
    chosen.map(({ index, factor }) => [terms[index].term, factor]),
    (position + 1) * WAITS.length,
  );
  const wait = TAIL_WAITS[position];
  const equations = { ...factors, [wait]: sum(parts), [name]: sum([idle, symbol(wait)]) };
  const error = worstError(
    probes.map(({ swept, values }, i) => [swept, samples[i].latency / solved(equations, values)[name] - 1]),
  );
  if (!(error <= TAIL_TOLERANCE))
    return `the idle steps plus the waits' quantiles are ${percent(Number(error.toPrecision(2)))} off in probes`;
  const label = name.slice(name.indexOf(".") + 1);
  const isSecond = tails.slice(0, position).some((other) => other.p === p);
  const index = label.replace(".", "") + (isSecond ? (isAtClient ? "client" : "commit") : "");
  const meaning = chosen.map(({ index: at }) => terms[at].meaning).join(", plus the ");
  const symbols: Symbols = symbolsFrom({
    [wait]: [...sub("W", index), "time", meaning],
    [name]: [name, "", "time", `${label} of the ${isAtClient ? "client's" : "commit"} latency`],
  });
  return { system: equations, symbols };
}

/** Names what rules out any formula of a percentile. */
function obstacleIn({ situations }: Basis): string | undefined {
  if (situations.some(({ subject }) => subject.workload.arrivals.process !== "poisson"))
    return "the waits' quantiles are known only for Poisson arrivals";
  return situations.some(({ subject }) => subject.system.faults?.length) ? "faults decide it" : undefined;
}

/** @param system the equations of the mean */
export async function tailsOf(basis: Basis, system: System, tails: readonly Tail[]): Promise<Tails> {
  const obstacle = obstacleIn(basis);
  const highest = Math.max(...tails.slice(0, TAIL_WAITS.length).map(({ p }) => p));
  const probes = tails.length === 0 || obstacle ? null : await probesOf(basis, system, highest);
  const all = { system: {}, symbols: {}, refused: {} as Record<string, string> };
  for (const [position, tail] of tails.entries()) {
    const found =
      position >= TAIL_WAITS.length
        ? `a sweep gets formulas for at most ${TAIL_WAITS.length} percentiles`
        : probes === null
          ? (obstacle ?? "the probes to confirm one would be too long, or have failed requests")
          : tailOf(basis, system, probes, tails, position);
    if (typeof found === "string") all.refused[tail.name] = found;
    else {
      Object.assign(all.system, found.system);
      Object.assign(all.symbols, found.symbols);
    }
  }
  return all;
}

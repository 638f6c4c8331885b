/** Hand-made sizing problems, trials, and findings, for testing decisions without simulating. */

import type { SystemSpec } from "../../core/spec/system.ts";
import { workload } from "../../core/spec/workloads.ts";
import type { CompareSpec } from "../../measure/comparison/comparison.ts";
import { interval, lan, PLAIN } from "../../measure/diagnosis/runs.fixture.ts";
import type { PointShape } from "../../measure/planning/points.ts";
import type { RunTrial, SizingProblem } from "./decide.ts";
import type { ScenarioRequirement, SearchFindings } from "./facts.ts";
import { type Requirement, readRequirements } from "./requirements.ts";
import { NO_FAILURE, type Scenario } from "./scenarios.ts";
import type { TargetVerdict } from "./target-verdict.ts";
import type { Trial } from "./trials.ts";

export const targets = (...texts: string[]): Requirement[] => readRequirements("test", texts, "raft");

export const MEAN = "clientLatency <= 1 s";
export const P90 = "clientLatency.p90 <= 1 s";

export function verdict(target: string, more: Partial<TargetVerdict> = {}): TargetVerdict {
  return { requirement: targets(target)[0], isMet: true, doubt: 0, estimate: interval(0.5), ...more };
}

export function crashOf(...down: number[]): Scenario {
  return { ...NO_FAILURE, asked: "a crash", text: `node ${down.join("+")} is down`, down };
}

/** Builds a passing trial. Its mean latency in milliseconds is the number of servers, which identifies it. */
export const trial = (servers: number | string, more: Partial<Trial> = {}): Trial => ({
  point: { servers },
  scenario: NO_FAILURE,
  isMet: true,
  doubt: 0,
  isWhole: true,
  judgements: [verdict(MEAN, { estimate: interval((Number(servers) || 1) / 1000) })],
  state: "steady",
  failure: null,
  bottleneck: null,
  warnings: [],
  lost: 0,
  added: [],
  operations: 0,
  monthlyCost: null,
  serversInUse: Number.NaN,
  ...more,
});

export const upTo = (length: number): PointShape[] => Array.from({ length }, (_, i) => ({ servers: i + 1 }));

/** Builds a source with one node per server. `changes` returns the other parts of a candidate's system. */
export const source = (
  changes: (servers: number, point: PointShape) => Partial<SystemSpec> = () => ({}),
  load = workload.poisson(100),
): SizingProblem["from"] => ({
  compared: [],
  unitOf: () => "one",
  systemAt: (point) => ({
    ...PLAIN,
    network: lan(Number(point.servers ?? 3)),
    ...changes(Number(point.servers), point),
  }),
  workloadAt: () => load,
});

/** Builds a search over 1 to 40 servers. */
export const problem = (more: Partial<SizingProblem> = {}): SizingProblem => ({
  from: source(),
  name: "servers",
  points: upTo(40),
  isOrdered: true,
  highest: false,
  requirements: targets(MEAN),
  failures: [],
  confidence: 0.95,
  ...more,
});

export type Rule = (servers: number, scenario: Scenario, point: PointShape) => boolean | Partial<Trial>;

/** Replaces the simulation by a rule, and appends each trial to `log`. */
export const byRule =
  (rule: Rule, log: Trial[] = []): RunTrial =>
  async (point, scenario) => {
    const outcome = rule(Number(point.servers), scenario, point);
    const made = trial(Number(point.servers), {
      point,
      scenario,
      ...(typeof outcome === "boolean" ? { isMet: outcome } : outcome),
    });
    log.push(made);
    return made;
  };

export const need = (chosen: Trial, index: number | null = 4, own = chosen): ScenarioRequirement => ({
  trial: chosen,
  index,
  own,
});

/** Builds the findings of a search over 1 to 9 servers, in which 5 pass and 4 do not. */
export const findings = (more: Partial<SearchFindings> = {}): SearchFindings => ({
  sought: { name: "servers", dimension: "one", highest: false },
  points: upTo(9),
  index: 4,
  needs: [need(trial(5))],
  misses: [trial(4, { isMet: false })],
  withMoreLoad: null,
  trials: [],
  formula: null,
  confidence: 0.95,
  protocol: "raft",
  targets: [MEAN],
  cost: null,
  billed: null,
  impossible: null,
  ...more,
});

interface ModelInputs {
  readonly servers: number;
  readonly rate: number;
  readonly probability?: number;
}

/** Builds a model whose outputs all have the same value. A value of null means that the system is unstable. */
export const model = (
  id: string,
  outputs: string[],
  value: (inputs: ModelInputs) => number | null = () => 0,
): CompareSpec => ({
  tolerance: 0,
  map: [],
  inputs: (point, _, { arrivals }) => ({ ...point, ...arrivals }),
  model: {
    id,
    title: id,
    outputs: Object.fromEntries(
      outputs.map((name) => [name, { dimension: "time", meaning: name, tex: name }]),
    ),
    evaluate(inputs: ModelInputs) {
      const result = value(inputs);
      if (result === null) return { stable: false, reason: "overloaded" };
      return { stable: true, outputs: Object.fromEntries(outputs.map((name) => [name, result])) };
    },
  },
});

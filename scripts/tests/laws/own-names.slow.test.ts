/**
 * The law "own names": a user's parameter, setting, quantity, metric, or column gives the same values under the name of
 * a built-in metric or of a formula's input as under a neutral name.
 */
import assert from "node:assert/strict";
import { test } from "node:test";
import {
  counted,
  defineProtocol,
  loadResult,
  network,
  raft,
  type StudyResult,
  scenario,
  simulation,
  study,
  workload,
} from "protolab";
import { sampled } from "../../../lib/cases.fixture.ts";
import { LOAD_METRICS } from "../../../lib/measure/metrics/load-metrics.ts";
import { GENERAL_NAMES } from "../../../lib/measure/metrics/metrics.ts";
import { redefining } from "../../../lib/protocols/registry.ts";
import { assertAlike, scratchFolder } from "./laws.fixture.ts";

const RUN = { seed: 1, workers: 1, progress: false, runs: 5, operations: 100, warmUp: 10 } as const;
// Seeds follow from a point's names, unless all points share them.
const SHARED = { ...RUN, commonRandomNumbers: true } as const;

/** The metrics that every release has reserved. Only a parameter or a setting may have such a name. */
const RESERVED = [...GENERAL_NAMES.filter((name) => name !== "commitLatency"), "capacity"];
const LOADS = Object.keys(LOAD_METRICS).filter((name) => !name.includes("."));
const OTHER_METRICS = ["monthlyCost", "fastPathShare", "leaderChanges"];
const INPUTS = ["payload", "bandwidth", "fsync"];
const FREE = [
  "utilization",
  ...LOADS.filter((name) => !/Rate|PerOperation|utilization/.test(name)),
  "dataRate",
];
const OTHERS = sampled([...LOADS.filter((name) => !FREE.includes(name)), ...OTHER_METRICS], 7);

type Result = StudyResult<Record<string, number>>;

const estimatesOf = (result: Result, metric: string): unknown =>
  result.records({ metrics: metric }).map(({ estimate, low, high, unit }) => [estimate, low, high, unit]);

/** Returns what each use gives for a name that holds an input. */
async function asInput(subject: ReturnType<typeof study>, name: string): Promise<unknown> {
  const swept = subject.sweep({ [name]: [0.2, 0.4] });
  const formula = `commitLatency = ${name} * 1 ms`;
  const result = (await swept.run(SHARED)) as Result;
  const predictionsOf = (one: Result): number[] => one.records().map(({ prediction }) => prediction);
  return {
    column: estimatesOf(result.withColumn(`idle = 1 - ${name}`), "idle"),
    before: predictionsOf((await swept.compareWith(formula).run(SHARED)) as Result),
    after: predictionsOf(result.compareWith(formula)),
    drawn: (result.plot({ x: name, y: "commitLatency" }).data as { y: unknown }[]).at(-1)?.y,
  };
}

/** Returns what each use gives for a name that holds a result. */
async function asOutput(result: Result, name: string, folder: string): Promise<unknown> {
  await result.export(folder, { formats: ["json"] });
  const unit = result.record({ rate: 50 }, name).unit;
  const judged = result.compareWith(`${name} = 3 ${unit === "1" ? "" : unit}`);
  return {
    listed: estimatesOf(result, name),
    loaded: estimatesOf(loadResult(folder) as Result, name),
    column: estimatesOf(result.withColumn(`twice = 2 * ${name}`), "twice"),
    errors: judged.records({ metrics: name }).map(({ error }) => error),
    drawn: (result.plot({ y: name, yUnit: unit, models: false }).data as { y: unknown }[]).at(-1)?.y,
    notes: result.table({ measures: [name], verbose: true }).notes.filter((note) => /busiest|lag/.test(note)),
  };
}

const RATES = { rate: [50, 100] };

/** Each role gives a name to something of the user's, and returns the values that depend on it. */
const ROLES: Readonly<Record<string, (name: string, folder: string) => Promise<unknown>>> = {
  parameter: (name) =>
    asInput(
      study({
        system: raft({ network: network.lan({ nodes: 3, rtt: "1 ms" }) }),
        workload: (point) => workload.poisson(1000 * Number(point[name])),
        units: { [name]: "one" },
      }),
      name,
    ),
  setting(name) {
    const desk = simulation("desk", { rate: "50/s", [name]: 0.3 }, (sim) =>
      sim.arrivals(function* () {
        yield* sim.sleep(Number(Reflect.get(sim.settings, name)) / 100);
      }),
    );
    return asInput(study(desk) as never, name);
  },
  async quantity(name, folder) {
    const desk = simulation("desk", { rate: "50/s" }, (sim) =>
      sim.arrivals(function* () {
        yield* sim.sleep("1 ms");
        sim.record(`${name} [B]`, 1 + sim.random.uniform());
      }),
    );
    const result = (await study(desk).sweep(RATES).run(SHARED)) as never as Result;
    const overTime = result.overTime(name, { interval: "1 s", until: "2 s" }).map(({ estimate }) => estimate);
    return [await asOutput(result, name, folder), estimatesOf(result, `${name}.p90`), overTime];
  },
  async metric(name, folder) {
    const counting = defineProtocol({
      name: "counting",
      parameters: {},
      measures: {
        [name]: { dimension: "one", title: "odd", meaning: "odd IDs", of: counted.part("odd", "all") },
      },
      counts: (node) => ({ ...node }),
      boot: () => ({ odd: 0, all: 0 }),
      request(node, operation, context) {
        node.all++;
        node.odd += Number(context.random.uniform() < 0.3);
        context.reply(operation, operation.id);
      },
      messages: {},
    });
    const result = await study(scenario(counting))
      .sweep(RATES)
      .run({ ...SHARED, measure: name });
    return asOutput(result as never, name, folder);
  },
  async column(name, folder) {
    const result = await study(scenario("raft")).sweep(RATES).run(SHARED);
    return asOutput(result.withColumn(`${name} = 2 * commitLatency`) as never, name, folder);
  },
};

const NAMES: Readonly<Record<string, readonly string[]>> = {
  parameter: [...FREE, ...OTHERS, ...sampled(RESERVED, 5), "leaderChanges"],
  setting: [...FREE, ...OTHERS, ...sampled(RESERVED, 5), "capacity"],
  quantity: [...FREE, ...OTHERS, ...sampled(INPUTS, 3)],
  metric: [...FREE, ...OTHERS, ...sampled(INPUTS, 3)],
  column: [...FREE, ...OTHERS.filter((name) => name !== "leaderChanges"), ...sampled(INPUTS, 3)],
};

for (const [role, valuesOf] of Object.entries(ROLES))
  test(`a user's ${role} keeps its values under the name of a built-in metric`, async (t) => {
    t.mock.method(console, "error", () => {});
    const under = (name: string): Promise<unknown> => redefining(() => valuesOf(name, scratchFolder(t)));
    const neutral = await under("mine");
    assert.doesNotMatch(JSON.stringify(neutral), /null/);
    for (const name of new Set(NAMES[role])) assertAlike(await under(name), neutral, `${role} ${name}`);
  });

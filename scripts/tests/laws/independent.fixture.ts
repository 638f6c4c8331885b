/**
 * The questions of the law "independent", and the unrelated calls between them, which reuse their names and values.
 *
 * The law has these exceptions. A copy of a record is sought among the recent results. A series keeps the color of its
 * first figure. The released conversion of a column made in code knows the metrics of every simulation, and warns. Outside
 * a study, a formula takes a name that is no shared setting from the simulation that fits it best.
 */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import {
  type Chart,
  dataTable,
  formula,
  loadResult,
  plot,
  readRows,
  type StudyResult,
  scenario,
  simulation,
  study,
} from "protolab";
import { type Choices, choices, linesIn } from "./laws.fixture.ts";

const RUN = { seed: 1, workers: 1, progress: false, runs: 5, operations: 40, warmUp: 5 } as const;

/** Awaited between the steps of a question. */
type Interruption = () => Promise<void>;
type Question = (
  read: (text: string) => ReturnType<typeof readRows>,
  between: Interruption,
  folder: string,
) => Promise<unknown>;

const drawn = (chart: Chart): unknown => [
  chart.layout.xaxis?.title,
  chart.layout.yaxis?.title,
  linesIn(chart),
];

const viewsOf = (result: StudyResult<never>): unknown => [
  String(result.table()),
  result.records(),
  result.rows.map(({ measures, predictions }) => [Object.keys(measures), predictions]),
  drawn(result.plot()),
];

const timed = (name: string) =>
  simulation(name, { window: "10 ms", rate: "200/s" }, (sim) => {
    sim.arrivals(function* () {
      const start = sim.now;
      sim.level("depth", 2);
      yield* sim.sleep(sim.random.uniform() * sim.settings.window);
      sim.record("lag", sim.now - start);
    });
  });

const WINDOWS = { window: [0.01, 0.02] };
const LAG = "half = window / 2; lag = half";

const QUESTIONS: Readonly<Record<string, Question>> = {
  async "rows made in code"(_, between) {
    await between();
    const rows = [3, 5].map((n, i) => ({ n, timeout: i + 1 }));
    return [drawn(plot(rows, { x: "n", y: "timeout", yUnit: "ms" })), dataTable(rows).columns];
  },
  async "copies of the rows of a file that is overwritten"(read, between) {
    const rows = ["850 us", "1 ms", "2 ms"].flatMap((cell, n) =>
      read(`system,timeout\nraft,${cell}`).map((row) => ({ ...row, n })),
    );
    await between();
    return [drawn(plot(rows, { x: "n", y: "timeout" })), String(dataTable(rows))];
  },
  async "copies of bare numbers under a label"(read, between) {
    const rows = read("n,rtt\n3,0.05\n5,0.07").map((row) => ({ ...row, system: "raft" }));
    await between();
    return drawn(plot(rows, { x: "n", y: "rtt", yLabel: "RTT (ms)" }));
  },
  async "equations about a simulation"(_, between) {
    const own = study(timed("equations")).sweep(WINDOWS);
    await between();
    const compared = own.compareWith(LAG);
    await between();
    const result = await compared.run(RUN);
    await between();
    return viewsOf(result.withColumn("twice = 2 * lag") as never);
  },
  async "a formula about a simulation"(_, between) {
    const own = timed("formula");
    await between();
    const model = formula("Half", LAG);
    const result = await study(own).compareWith(model).sweep(WINDOWS).run(RUN);
    return [model({ window: "4 ms" }).lag, viewsOf(result as never)];
  },
  async "a level of a simulation that a function builds"(_, between) {
    const own = scenario(timed("built"));
    await between();
    const built = study({ system: own.system, workload: own.workload, units: own.units } as never);
    const result = await built
      .compareWith("depth = 2")
      .sweep(WINDOWS)
      .run({ ...RUN, measure: "depth" });
    await between();
    return viewsOf(result as never);
  },
  async "a formula about a shipped system"(_, between) {
    await between();
    const raft = study(scenario("raft", { rate: 100, hardware: "ideal" })).sweep({ rtt: [0.001, 0.002] });
    const text = "half = rtt / 2; lag = half; commitLatency = 2 * lag";
    const result = await raft.compareWith(text).compareWith(formula("Named", text)).run(RUN);
    await between();
    return [viewsOf(result as never), drawn(result.plot({ y: "leaderChanges" }))];
  },
  async "a stored result"(_, between, folder) {
    const result = await study(timed("stored")).sweep(WINDOWS).compareWith(LAG).run(RUN);
    await result.export(join(folder, "stored"), { formats: ["json"], onFile() {} });
    await between();
    const loaded = loadResult(join(folder, "stored"));
    await between();
    return [viewsOf(loaded as never), drawn(loaded.plot({ y: "depth" }))];
  },
  async "a formula alone, over shared settings"(_, between) {
    await between();
    const model = formula("Alone", "lag = payload / bandwidth; total = lag + rtt");
    const settings = { payload: 1000, bandwidth: 8e6 };
    return [model({ ...settings, rtt: 0.001 }), model.plot({ ...settings, rtt: [0.001, 0.002] }).data];
  },
  async "where equations hold for a system that a function builds"(_, between) {
    const own = scenario(timed("searched"));
    await between();
    const built = study({ system: own.system, workload: own.workload, units: own.units } as never);
    const search = { model: LAG, measure: "lag", over: { window: [0.01, 0.02] }, grid: 2, operations: 100 };
    return String(await built.whereItHolds({ ...search, seed: 1, workers: 1, progress: false } as never));
  },
  async "other analyses"(_, between) {
    const own = study(timed("analyzed"));
    await between();
    const designs = { short: { window: 0.01 }, long: { window: 0.02 } };
    const options = { seed: 1, workers: 1, progress: false, operations: 100, measure: "lag", precision: 0.2 };
    return String(await own.difference(designs, options));
  },
};

/** Reads a file, and defines and studies a simulation, all with the questions' names in other meanings. */
async function unrelated(pick: Choices, read: Parameters<Question>[0]): Promise<void> {
  const unit = pick.of(["ms", "us", "kB"]);
  const files = [
    `n,timeout\n3,1 ${unit}\n5,2 ${unit}`,
    `system,timeout\nraft,1 ${unit}`,
    `n,rtt\n3,0.05 ${unit}\n5,0.07 ${unit}`,
  ];
  for (const text of pick.shuffled(files)) read(text);
  const names = pick.shuffled(["lag", "half", "depth", "twice", "leaderChanges"]).slice(pick.below(2));
  const units = names.map(() => pick.of([" [B]", " [s]", ""]));
  const isLevel = pick.below(3) === 0;
  const other = simulation(
    "other",
    { window: pick.of(["4 kB", 3]), ...pick.of([{}, { payload: 3, bandwidth: 10, rtt: 2 }]), rate: "100/s" },
    (sim) => {
      sim.arrivals(function* () {
        yield* sim.sleep(0.001);
        for (const [i, name] of names.entries()) sim[isLevel ? "level" : "record"](name + units[i], 800);
      });
    },
  );
  if (pick.below(2) === 0) (await study(other).run(RUN)).records();
}

/** Answers every question. With a seed, unrelated calls come between its steps. */
export async function answers(folder: string, seed?: number): Promise<Record<string, unknown>> {
  const read: Parameters<Question>[0] = (text) => {
    writeFileSync(join(folder, "table.csv"), text);
    return readRows(join(folder, "table.csv"));
  };
  const pick = choices(seed ?? 0);
  const between: Interruption = async () => (seed === undefined ? undefined : unrelated(pick, read));
  const found: Record<string, unknown> = {};
  for (const [name, question] of Object.entries(QUESTIONS))
    found[name] = await question(read, between, folder).catch((error) => ({ error: String(error) }));
  return found;
}

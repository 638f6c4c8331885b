/** The law "fixed": a view of a result is the same at once, after the script changes, and after saving and loading. */
import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import {
  type Chart,
  defineProtocol,
  loadResult,
  overlay,
  plot,
  StudyResult,
  scenario,
  simulation,
  study,
} from "protolab";
import { sized } from "../../../lib/cases.fixture.ts";
import { redefining } from "../../../lib/protocols/registry.ts";
import { choices, scratchFolder } from "./laws.fixture.ts";

type Result = ReturnType<typeof loadResult>;
type View = (result: Result, metric: string, folder: string) => unknown;

/** Leaves out the curves of models between the swept points, which need the user's functions. */
function drawn({ data, layout }: Chart): unknown {
  const simulated = data.filter((trace) => JSON.stringify(trace).includes("simulated")) as {
    x: unknown;
    y: unknown;
  }[];
  assert.ok(simulated.length > 0);
  return [simulated.map(({ x, y }) => [x, y]), layout.xaxis?.title, layout.yaxis?.title];
}
const FIRST = { rate: 20, step: 1 };
const limit = (metric: string): never => ({ along: "rate", measure: metric, mean: "1 s" }) as never;

/** The views that need neither code nor a simulation. */
const STANDALONE: Readonly<Record<string, View>> = {
  table: (result) => [String(result.table()), result.table().latex(), result.table().csv()],
  records: (result) => [result.records(), drawn(plot(result.records()))],
  record: (result) => String(result.record(FIRST)),
  at: (result) => result.at(FIRST).measures,
  score: (result) => [result.score().cells, result.score().summary],
  compareWith: (result, metric) => [
    result.compareWith(`${metric} = work + 1 ms * step`).score().cells,
    result.compareWith((p) => p.work, { name: "later" }).score().cells,
  ],
  withColumn: (result, metric) => result.withColumn(`ratio = ${metric} / work`).table().cells,
  withMeasurements: (result, metric) =>
    result.withMeasurements([{ ...FIRST, [metric]: 0.004 }], { label: "new" }).score().cells,
  plot: (result) => drawn(result.plot()),
  cdfPlot: (result) => [drawn(result.cdfPlot()), drawn(overlay({ result }).cdfPlot())],
  tailPlot: (result) => drawn(result.tailPlot()),
  scalingPlot: (result) => drawn(result.scalingPlot({ x: "step" })),
  overview: (result, y) => String(result.overview({ y, load: "throughput" })),
  loadPlot: (result, y) => drawn(result.loadPlot({ y, load: "throughput" })),
  latencyThroughputPlot: (result) => drawn(result.latencyThroughputPlot()),
  errorMap: (result) => result.errorMap({ x: "rate", y: "step" }).data,
  by: (result) => [result.by("even").table().cells, drawn(result.by("even").cdfPlot())],
  attribution: (result) => result.attribution(FIRST),
  capacity: (result, metric) => result.capacity(limit(metric)),
  async export(result, _, folder) {
    await result.export(folder, { formats: ["csv", "json"], onFile() {}, warn() {} });
    return ["rows.csv", "columns.json"].map((name) => readFileSync(join(folder, name), "utf8"));
  },
};
/** The other standalone views, which take no arguments. */
const PLAIN =
  "assumptions complete calibrations closedForms warnings mainMeasure warmUpRule lowest highest agrees differs largestError comparison comparisonPlot attributionTable attributionPlot toJSON";

/** The views that simulate again. */
const REPLAYED: Readonly<Record<string, View>> = {
  overTime: (result) => result.overTime(undefined, { where: FIRST, runs: 2 }),
  samples: (result) => result.samples(undefined, { where: FIRST }),
  events: (result) => result.events({ where: FIRST, limit: 50 }),
  point: (result) => result.point(FIRST).replay().trace,
  timelinePlot: (result) => result.timelinePlot({ at: FIRST }).data,
  breakdownPlot: (result) => result.breakdownPlot({ at: FIRST }).data,
  whyItDiffers: async (result) =>
    (
      await result
        .compareWith(`${result.mainMeasure.measure} = 1 s`, { name: "far" })
        .whyItDiffers({ model: "far", workers: 1, progress: false })
    ).rows,
  "point explain": (result) => String(result.point(FIRST).explain()),
  "records of runs": (result) => result.records({ where: FIRST, runs: true }),
  "plot over time": (result) => drawn(result.plot({ x: "time", at: FIRST, runs: 2 })),
  "cdfPlot of runs": (result) => drawn(result.cdfPlot({ at: FIRST, runs: 2 })),
};

const member =
  (name: string): View =>
  (result) => {
    const found = Reflect.get(result, name);
    return typeof found === "function" ? found.call(result) : found;
  };
const VIEWS = {
  ...STANDALONE,
  ...Object.fromEntries(PLAIN.split(" ").map((name) => [name, member(name)])),
  ...REPLAYED,
};

/** Returns each view as plain data, or its error. */
async function viewsOf(
  ...given: Parameters<View>
): Promise<Record<string, { value?: unknown; error?: string }>> {
  const all: Awaited<ReturnType<typeof viewsOf>> = {};
  for (const [name, view] of Object.entries(VIEWS))
    try {
      all[name] = { value: JSON.parse(JSON.stringify(await view(...given))) };
    } catch (error) {
      all[name] = { error: (error as Error).message };
    }
  return all;
}

/** A number that the user's code reads from outside itself. */
interface Variable {
  readonly read: () => number;
  readonly write: (value: number) => unknown;
}

const COPIED: readonly ((value: number) => Variable)[] = [
  (value) => {
    const config = { deep: [{ value }] };
    return {
      read: () => config.deep[0].value,
      write: (next) => Object.assign(config.deep[0], { value: next }),
    };
  },
  (value) => {
    const list = Float64Array.of(value);
    return { read: () => list[0], write: (next) => list.fill(next) };
  },
  (first) => {
    let value = first;
    return {
      read: () => value,
      write(next) {
        value = next;
      },
    };
  },
];

function uncopied(value: number): Variable {
  const config = new Proxy({ value }, {});
  return { read: () => config.value, write: (next) => Object.assign(config, { value: next }) };
}

const SYSTEMS = {
  commitLatency: (name: string, extra: Variable["read"]) =>
    defineProtocol({
      name,
      parameters: { work: { dimension: "time", meaning: "work", default: 0.001 } },
      latencyTitle: "time to reply",
      boot: () => ({}),
      messages: {},
      request(_node, operation, context) {
        context.compute(context.settings.work + 2 * extra() * context.random.uniform());
        context.reply(operation, operation.id);
      },
    }),
  wait: (name: string, extra: Variable["read"]) =>
    simulation(name, { rate: "20/s", work: "1 ms" }, (sim) => {
      sim.arrivals(function* () {
        const start = sim.now;
        yield* sim.sleep(sim.settings.work + 2 * extra() * sim.random.uniform());
        sim.record("wait", sim.now - start, { even: sim.random.integer(2) });
      });
    }),
};

test("the law covers every member of a result", () => {
  const members = Object.getOwnPropertyNames(StudyResult.prototype);
  assert.deepEqual(
    members.filter((name) => !(name in VIEWS)),
    [],
  );
});

const REFUSAL = /^[^\n]*(?:no longer repeats the runs|needs the code of)[^\n]*$/;
/** The views that have worked for some system, so that none passes only by always failing. */
const worked = new Set<string>();

// The two seeds of the small size differ in the metric, and in whether the code is copied.
for (const seed of sized([0, 3], [...Array(40).keys()])) {
  const metric = seed % 2 === 0 ? "commitLatency" : "wait";
  const isCopied = seed % 4 < 2;
  test(`the views of ${metric} stay fixed, with code that ${isCopied ? "is" : "cannot be"} copied, seed ${seed}`, async (t) => {
    t.mock.method(console, "error", () => {});
    const pick = choices(seed);
    const folder = scratchFolder(t);
    const name = `fixed${seed}`;
    const { read, write } = (isCopied ? pick.of(COPIED) : uncopied)(0.002);
    const isProtocol = metric === "commitLatency";
    const machines = isProtocol && { nodes: 1, hardware: "ideal" };
    const faults = isProtocol ? ["pause node=0 at=0.3s lasts=20ms"] : [];
    const options = {
      seed,
      runs: 5,
      operations: 40,
      warmUp: 0,
      workers: 1,
      progress: false,
      measure: metric,
    };
    const subject = study(
      scenario(SYSTEMS[metric](name, read), (p) => ({ ...machines, work: p.step * read() }), faults),
    )
      .sweep({ rate: [20, 40], step: [1, 2] })
      .compareWith((p) => p.work + read())
      .withMeasurements([1, 3].map((step) => ({ rate: 20, step, [metric]: 0.005 })));
    const chosen = {
      ...options,
      attribution: !isCopied,
      commonRandomNumbers: pick.of([true, false]),
    };
    // A second result shows that no view depends on having been called in time.
    const early = await subject.run(chosen);
    const late = await subject.run(chosen);
    const expected = await viewsOf(early, metric, folder);
    for (const [view, { error }] of Object.entries(expected)) if (error === undefined) worked.add(view);
    const check = async (stage: string, result: Result, mayRefuse: boolean): Promise<void> => {
      for (const [view, got] of Object.entries(await viewsOf(result, metric, folder)))
        if (!(mayRefuse && view in REPLAYED && REFUSAL.test(String(got.error))))
          assert.deepEqual({ stage, view, ...got }, { stage, view, ...expected[view] });
    };
    await check("loaded", loadResult(folder), false);
    write(pick.of([0.00201, 0.05]));
    await check("changed and loaded", loadResult(folder), true);
    if (pick.below(2) === 0 || isCopied)
      await redefining(async () => simulation(name, { work: 3 }, () => ({ wait: 7 })));
    await check("changed", late, !isCopied);
    const file = join(folder, "result.json");
    const renamed = <Value>(value: Value): Value =>
      JSON.parse(JSON.stringify(value).replaceAll(name, `other${seed}`));
    writeFileSync(file, renamed(readFileSync(file, "utf8")));
    Object.assign(expected, renamed(expected));
    await check("loaded without its code", loadResult(folder), true);
  });
}

test("every view has worked for some system", () => {
  assert.deepEqual(
    Object.keys(VIEWS).filter((view) => !worked.has(view)),
    [],
  );
});

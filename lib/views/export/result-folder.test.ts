/**
 * An export writes every file that it can, and keeps the previous complete result until the new one is
 * complete.
 */
import assert from "node:assert/strict";
import { existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import type { PointShape } from "../../measure/planning/points.ts";
import { slow } from "../../slow.fixture.ts";
import { mm1Study } from "../../study/study.fixture.ts";
import { StudyResult } from "../../study/study-result.ts";
import { defaultFigures } from "../plots/result-figure-set.ts";

process.env["PROTOLAB_BROWSER"] = "none";
const folder = mkdtempSync(join(tmpdir(), "protolab-folder-"));
after(() => rmSync(folder, { recursive: true }));

const small = {
  seed: 1,
  operations: 500,
  maxRuns: 5,
  workers: 1,
  progress: false,
  warmUp: { rule: "fixed", operations: 100 },
} as const;
const one = (await mm1Study([100]).run(small)) as unknown as StudyResult;

/** Returns a result that repeats one row at the given points. */
function at(points: readonly PointShape[], complete = true): StudyResult {
  const rows = points.map((point) => ({ ...one.rows[0], point, key: JSON.stringify(point) }));
  return new StudyResult(one.study, rows, { ...one.facts, complete, points: points.length });
}

const quiet = { warn: () => {}, onFile: () => {} };

slow("series are split over several charts if there are too few colors", () => {
  const nine = Array.from({ length: 9 }, (_, i) => i + 1);
  const figures = defaultFigures(at(nine.flatMap((rate) => nine.map((nodes) => ({ rate, nodes })))));
  assert.deepEqual(Object.keys(figures).slice(0, 3), ["clientLatency", "clientLatency-1", "clientLatency-2"]);
});

slow("a fine grid is downsampled, and the chart says so", () => {
  const points = Array.from({ length: 6000 }, (_, i) => ({ rate: 1 + (i >> 1), nodes: 1 + (i & 1) }));
  const { data, caption } = defaultFigures(at(points))["clientLatency"];
  const sizes = (data as { x: unknown[] }[]).map(({ x }) => x.length);
  assert.equal(Math.max(...sizes), 500, "a confidence band has two edges of 250 points each");
  assert.match(caption, /500 of 6000 points are shown/);
});

test("a sweep over strings gives bars, or dots on request, with confidence intervals", () => {
  const points = ["random", "round-robin", "join-shortest-queue"].map((policy) => ({ policy }));
  assert.ok(defaultFigures(at(points))["clientLatency"].data.some((trace) => "fill" in trace));
  const figure = at(points).plot({ bars: false });
  const { ticktext } = figure.layout.yaxis as { ticktext: string[] };
  assert.deepEqual(ticktext, ["random", "round robin", "join-shortest-queue"]);
  const { mean, low, high } = one.rows[0].measures.clientLatency as {
    mean: number;
    low: number;
    high: number;
  };
  const drawn = figure.data as { mode: string; x: (number | null)[]; y: (number | null)[] }[];
  const dots = drawn.find(({ mode, x }) => mode === "markers" && x.length === 3);
  assert.ok(dots?.x.every((x) => Math.abs((x as number) / (1000 * mean) - 1) < 1e-9));
  // The model's ticks come first, because they lie behind the dots.
  const bars = drawn.filter(({ mode, x }) => mode === "lines" && x.length === 9 && x[2] === null).at(-1);
  assert.deepEqual(
    bars?.x.slice(0, 2).map((x) => (x as number) / 1000),
    [low, high],
  );
  assert.throws(() => at(points).plot({ x: "policy", xScale: "log" }), {
    message: "study: plot: xScale needs a numeric x axis, got policy random",
  });
});

test("files that fail are listed in the error, and the others are still written", async () => {
  const into = join(folder, "blocked");
  mkdirSync(join(into, "rows.parquet", "x"), { recursive: true });
  const figures = { good: defaultFigures(at([{ rate: 1 }, { rate: 2 }]))["clientLatency"], bad: {} as never };
  const files: string[] = [];
  const told = { warn: () => {}, onFile: (path: string) => files.push(path) };
  await assert.rejects(
    at([{ rate: 1 }]).export(into, { ...told, figures, formats: ["csv", "parquet", "svg"] }),
    {
      name: "DataError",
      message: /^\S*bad: cannot be drawn \(.*\); \S*rows\.parquet: cannot be written \(E.*\)$/,
    },
  );
  assert.deepEqual(
    files.map((file) => file.slice(into.length + 1)),
    [
      "rows.csv",
      "columns.json",
      "provenance.json",
      join("figures", "good.caption.txt"),
      join("figures", "good.caption.tex"),
      join("figures", "good.method.txt"),
      join("figures", "good.svg"),
    ],
  );
  assert.ok(files.every((file) => existsSync(file)));
});

slow("a complete result is kept until a new one is complete", async () => {
  const into = join(folder, "kept");
  const formats = ["csv", "json", "svg"] as const;
  await at([{ rate: 1 }, { rate: 2 }, { rate: 3 }]).export(into, { ...quiet, formats });
  const contents = (): Record<string, string> =>
    Object.fromEntries(
      ["rows.csv", "result.json", "provenance.json"].map((name) => [
        name,
        readFileSync(join(into, name), "utf8"),
      ]),
    );
  const before = contents();
  const said: string[] = [];
  const stopped = await at([{ rate: 1 }], false).export(into, {
    ...quiet,
    formats,
    warn: (line) => said.push(line),
  });
  assert.deepEqual(contents(), before);
  const unfinished = join(into, "unfinished");
  assert.deepEqual(said, [
    `${into} keeps its previous complete result; the new, partial result is in ${unfinished}`,
  ]);
  assert.ok(
    stopped.files.length >= 4 &&
      stopped.files.every((file) => file.startsWith(unfinished) && existsSync(file)),
  );

  // If one write fails, no new file may be mixed in with the old ones.
  mkdirSync(join(into, "rows.parquet"));
  await assert.rejects(at([{ rate: 7 }]).export(into, quiet), { name: "DataError" });
  assert.deepEqual(contents(), before);
  assert.match(readFileSync(join(unfinished, "rows.csv"), "utf8"), /\r\n7,/);

  rmSync(join(into, "rows.parquet"), { recursive: true });
  await at([{ rate: 9 }]).export(into, quiet);
  assert.match(contents()["rows.csv"], /\r\n9,/);
  assert.ok(!existsSync(unfinished), "the partial result is removed");
  assert.deepEqual(
    readdirSync(into).filter((name) => name.startsWith(".")),
    [".protolab-files.json"],
  );
});

/** Replaces every warning and note by a meaningless one, and checks that each output selects the same ones. */

import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { DesignComparison } from "../analyses/difference/result.ts";
import { captionParts } from "../charts/caption.ts";
import type { Chart } from "../charts/chart.ts";
import type { Note, Warning } from "../core/warning.ts";
import { scenario } from "../scenario/scenario.ts";
import { simulateText } from "../scenario/simulation/report.ts";
import { simulateOnce } from "../scenario/simulation/simulate.ts";
import { readSystem } from "../scenario/systems.ts";
import { studySource } from "../views/plots/study-source.ts";
import { Overlay, overlay } from "./overlay.ts";
import { readStoredResult } from "./stored-result.ts";
import { study } from "./study.ts";
import { StudyResult } from "./study-result.ts";

const JOB = { seed: 1, workers: 1, progress: false } as const;
const SHORT = { ...JOB, operations: 1000, warmUp: { rule: "fixed", operations: 100 }, maxRuns: 5 } as const;
const folder = mkdtempSync(join(tmpdir(), "wording-"));
after(() => rmSync(folder, { recursive: true }));

const replacements = new Map<string, string>();
function meaningless(text: string): string {
  if (!replacements.has(text)) replacements.set(text, `blah${replacements.size}blah`);
  return replacements.get(text) as string;
}
const reworded = (warning: Warning): Warning => ({ ...warning, message: meaningless(warning.message) });

function rewordedResult({ study, rows, facts }: StudyResult): StudyResult {
  const notes = facts.notes?.map((note) => ({ ...note, text: meaningless(note.text) })) ?? [];
  return new StudyResult(
    study,
    rows.map((row) => ({ ...row, warnings: row.warnings.map(reworded) })),
    { ...facts, notes, modelNotes: facts.modelNotes?.map(meaningless) ?? [] },
  );
}

function storedCopy(result: StudyResult): StudyResult {
  writeFileSync(join(folder, "result.json"), JSON.stringify(result));
  return readStoredResult(join(folder, "result.json"));
}

/** Removes the line breaks, spaces, and capitals that charts change. */
const letters = (text: string): string => text.toLowerCase().replace(/<br>| 1(?=\/s)|[^a-z\d]/g, "");

/** The parts of an output in which a sentence may appear. */
function partsOf(output: Chart | string): Record<string, string> {
  if (typeof output !== "string")
    return {
      warning: captionParts(output).warnings.join(" "),
      caption: output.caption,
      method: output.method ?? "",
    };
  const lines = output.split("\n");
  const isNote = (line: string): boolean => line.startsWith("Note: ");
  return { text: lines.filter((line) => !isNote(line)).join(), note: lines.filter(isNote).join() };
}

/** Names the first part of an output that has a sentence. */
const placeOf = (sentence: string, output: Chart | string): string =>
  Object.entries(partsOf(output)).find(([, text]) => letters(text).includes(letters(sentence)))?.[0] ??
  "none";

type View = (result: StudyResult) => Chart | string;

const chartOf =
  (y: string): View =>
  (result) =>
    result.plot({ y });
const table: View = (result) => String(result.table({ verbose: true }));
const VIEWS: Readonly<Record<string, View>> = {
  table,
  print: (result) => result.table().markdown(),
  latency: chartOf("clientLatency"),
  median: chartOf("clientLatency.p50"),
  throughput: chartOf("throughput"),
  unequal: (result) => result.plot({ y: "clientLatency", unequal: true }),
  overlay: (result) => overlay({ only: result }, { name: "result" }).plot({ y: "throughput" }),
};

/**
 * Checks that all views place each sentence like its meaningless replacement, also after storing the result.
 *
 * @param expected for some views, the place of the first sentence that matches `about`
 */
function assertSameSelection(
  result: StudyResult,
  about: RegExp,
  expected: Readonly<Record<string, string>>,
  more: Readonly<Record<string, View>> = {},
): void {
  const messages = result.rows.flatMap(({ warnings }) => warnings.map(({ message }) => message));
  const sentences = [...new Set([...messages, ...(result.facts.modelNotes ?? [])])];
  const main = sentences.find((text) => about.test(text)) ?? assert.fail(`${about} in ${sentences}`);
  const copies = [rewordedResult(result), storedCopy(rewordedResult(result))];
  for (const [name, view] of Object.entries({ ...VIEWS, ...more })) {
    const original = view(result);
    if (name in expected) assert.equal(placeOf(main, original), expected[name], `${name}: ${main}`);
    for (const output of copies.map(view))
      for (const text of sentences)
        assert.equal(placeOf(meaningless(text), output), placeOf(text, original), `${name}: ${text}`);
  }
}

const sweep = (systems: string | string[], settings: object, rate: number[], faults: string[] = []) =>
  study(scenario(systems as string[], settings as never, faults))
    .sweep({ rate })
    .run(SHORT) as Promise<never>;

const IMPATIENT = { serviceTime: "exponential(mean=1 ms)", timeout: "8 ms" };
const LATENCY_ONLY = { table: "text", latency: "warning", median: "warning", throughput: "none" };

test("lost requests concern only latencies, and few of them go into the caption", async () => {
  const result: StudyResult = await sweep("station", IMPATIENT, [300, 600, 1200]);
  assertSameSelection(result, /^0\.\d+% of the requests/, { latency: "caption", throughput: "none" });
  const { table: _, ...ofCharts } = LATENCY_ONLY;
  assertSameSelection(result, /^[1-9]\.\d+% of the requests/, ofCharts);
  assert.match(
    String(result.table()),
    /at rate 1200\/s, 100% of the requests .*\(3 points have such a warning\)/,
  );
});

test("the other warnings about latencies stay out of a chart of throughput", async () => {
  const lossy = { packetLoss: 0.001, transport: "tcp" };
  for (const [settings, about] of [
    [lossy, /under packetLoss/],
    [{ stalls: "100 ms every 600 s" }, /a node stalls about every/],
  ] as const) {
    const result: StudyResult = await sweep("raft", settings, [100, 200]);
    // The caption has the finding, and the method has the full message.
    assertSameSelection(result, about, { ...LATENCY_ONLY, latency: "method", median: "method" });
    assert.deepEqual(
      ["clientLatency", "throughput"].map((y) => result.plot({ y }).caption.includes("Warning: ")),
      [true, false],
    );
  }
});

test("a product's permanent caveat is a note", async () => {
  const result = await sweep("etcd", { fsync: "1 ms" }, [100, 200]);
  const tail: View = (one) => String(one.table({ measures: ["clientLatency.p99"], verbose: true }));
  assertSameSelection(result, /no stalls/, { tail: "note", table: "none", latency: "none" }, { tail });
});

test("intended differences between systems go into the caption", async () => {
  const result = await sweep(
    ["raft", "epaxos", "quorum-store"],
    { readShare: 0.5, replicas: 1, read: 1, write: 1 },
    [100, 200],
  );
  // The caption has the finding, and the method has the full message.
  assertSameSelection(result, /systems differ/, { latency: "method", unequal: "method" });
  const finding =
    "the systems differ in copies of each value (3 in raft and epaxos, against 1 in quorum-store)";
  assert.deepEqual(
    ["latency", "unequal"].map((view) => placeOf(finding, VIEWS[view](result))),
    ["warning", "caption"],
  );
});

test("a chart of lost work does not also warn of it", async () => {
  const settings = { mode: "asynchronous", failoverTimeout: "0.5 s", timeout: "5 s", retry: "1 s" };
  const result = await sweep("primary-backup", settings, [100, 200], ["isolation node=0 at=2s lasts=3s"]);
  assertSameSelection(
    result,
    /work was lost/,
    { latency: "warning", lost: "none" },
    { lost: chartOf("lostWrites") },
  );
});

test("unfinished measurements concern only their own metric", async () => {
  const { study, rows, facts }: StudyResult = await sweep("log", { work: "2 ms" }, [100, 200, 800]);
  // Charts leave out the warnings of an overloaded point, so move them to a steady one.
  const warnings = rows[2].warnings.filter(({ kind }) => kind === "unfinished");
  const result = new StudyResult(study, [rows[0], { ...rows[1], warnings }], facts);
  const expected = { latency: "none", own: "warning", ownMedian: "warning" };
  const views = { own: chartOf("endToEndLatency"), ownMedian: chartOf("endToEndLatency.p50") };
  assertSameSelection(result, /end-to-end latency never finished/, expected, views);
});

test("a small sampling error of traces goes into the caption", async () => {
  const errorWith = (requests: number, rates: number[]): Promise<StudyResult> => {
    const traces = [{ requests, steps: [{ work: { ms: [5, 15] } }] }];
    return sweep("services", { services: { api: { workers: 1, endpoints: { get: { traces } } } } }, rates);
  };
  assertSameSelection(await errorWith(150, [10, 70]), /uncertain by ±\d%/, { latency: "caption" });
  assertSameSelection(await errorWith(30, [10, 70]), /uncertain by ±\d\d%/, { latency: "warning" });
});

test("a chart's method has the equations and fits of the models that are drawn", async () => {
  const result = (await study(scenario("raft"))
    .sweep({ rtt: [0.001, 0.002, 0.004] })
    .compareWith("clientLatency = rtt + overhead; overhead = ? us")
    .run(SHORT)) as never;
  assertSameSelection(result, /= rtt/, { table: "text", latency: "method", throughput: "none" });
  assertSameSelection(result, /fitted to/, { latency: "method" });
  assert.match(
    (result as StudyResult).plot({ y: "clientLatency" }).caption,
    /model is fitted to these points/,
  );
  assertSameSelection(result, /in LaTeX/, { table: "text", latency: "none" });
});

test("each kind of chart keeps, drops, or introduces a note by its code", async () => {
  const result: StudyResult = await sweep(
    "station",
    { serviceTime: "1 ms" },
    [300, 1200],
    ["pause node=0 at=0.5s lasts=10ms"],
  );
  const source = studySource(result);
  const textOf = (note: Note | string): string => (typeof note === "string" ? note : note.text);
  const notes: typeof source.notes = (...given) =>
    source
      .notes(...given)
      .map((note) =>
        typeof note === "string" ? meaningless(note) : { ...note, text: meaningless(note.text) },
      );
  const captions = (charts: Overlay): string[] =>
    [
      charts.plot(),
      charts.plot({ width: "column" }),
      charts.cdfPlot({ runs: 2 }),
      charts.timelinePlot({ runs: 2 }),
      charts.breakdownPlot({ runs: 2 }),
    ].map(({ caption, method }) => letters(caption + method));
  const after = captions(new Overlay({ ...source, notes }));
  const restore = (caption: string): string =>
    [...replacements].reduce((text, [real, other]) => text.replaceAll(other, letters(real)), caption);
  assert.deepEqual(after.map(restore), captions(new Overlay(source)));
  const [intervals, ...others] = source.notes(source.rows, []).map(textOf);
  const has = (text = ""): boolean[] => after.map((caption) => caption.includes(meaningless(text)));
  assert.deepEqual(has(intervals), [true, true, false, false, false]);
  assert.deepEqual(has(others.find((text) => text.startsWith("No simulated value"))), [
    true,
    true,
    true,
    false,
    true,
  ]);
});

test("a comparison of designs and a report do not repeat overloads and lost requests", async () => {
  const designs = { fast: { serviceTime: "exponential(mean=1 ms)" }, slow: { serviceTime: "3 ms" } };
  const compared = await study(scenario("station", { timeout: "8 ms", rate: 500 })).difference(designs, JOB);
  assert.deepEqual(new Set(compared.warnings.map(({ kind }) => kind)), new Set(["losses", "overload"]));
  const copy = new DesignComparison({
    ...compared,
    protocols: ["station"],
    designs: compared.designs.map((one) => ({ ...one, warnings: one.warnings.map(reworded) })),
  } as never);
  assert.equal(String(copy), String(compared));

  const settings = ["serviceTime=3ms", "timeout=8ms", "rate=500/s", "operations=1000", "seed=1"];
  const options = { signal: new AbortController().signal, progress: () => {}, workers: 1 };
  const { input, outcome } = await simulateOnce(readSystem("test", "station", settings), options);
  assert.ok(outcome !== null && outcome.warnings.length === 2);
  const warnings = outcome.warnings.map(reworded);
  assert.deepEqual(simulateText(input, { ...outcome, warnings }), simulateText(input, outcome));
});

test("a warning with only a kind and a message appears everywhere, whatever it says", async () => {
  const { study, rows, facts }: StudyResult = await sweep("station", { serviceTime: "1 ms" }, [100, 200]);
  const warnings = [{ kind: "assumption", message: "latencies under my load are guesses" }] as const;
  const result = new StudyResult(
    study,
    rows.map((row) => ({ ...row, warnings })),
    facts,
  );
  assertSameSelection(result, /guesses/, { table: "text", throughput: "warning" });
  assert.deepEqual(storedCopy(result).warnings, warnings);
});

/** An exported folder shows one result, under the names that earlier releases used. */
import assert from "node:assert/strict";
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { scenario } from "../../scenario/scenario.ts";
import { readStoredResult } from "../stored-result.ts";
import { study } from "../study.ts";
import { WRITTEN_FILES } from "./written-files.ts";

const root = mkdtempSync(join(tmpdir(), "protolab-replaced-"));
after(() => rmSync(root, { recursive: true }));

const RUN = { seed: 1, workers: 1, progress: false } as const;
const SHORT = { runs: 5, operations: 100, warmUp: 10 };
const QUIET = { formats: ["csv", "json", "tex", "svg"], warn: () => {}, onFile: () => {} } as const;

const sweep = (names: string | string[], settings = {}) =>
  study(scenario(names, { ...SHORT, ...settings }))
    .sweep({ rate: [100, 200] })
    .run(RUN);
const chartsIn = (folder: string): string[] =>
  readdirSync(join(folder, "figures")).filter((name) => name.endsWith(".svg"));
const [pair, raft] = [await sweep(["raft", "chain"]), await sweep("raft")];

for (const hasList of [true, false])
  test(`a new result removes the old one's charts, ${hasList ? "with" : "without"} a list of them`, async () => {
    const folder = join(root, `replaced-${hasList}`);
    await pair.export(folder, QUIET);
    if (!hasList) rmSync(join(folder, WRITTEN_FILES));
    for (const name of ["mine.svg", "clientLatency-final.svg"])
      writeFileSync(join(folder, "figures", name), "");
    await raft.export(folder, QUIET);
    assert.deepEqual(chartsIn(folder), [
      "clientLatency-final.svg",
      "commitLatency.svg",
      "comparison-leaderCommitLatency.svg",
      "mine.svg",
    ]);
    assert.ok(!existsSync(join(folder, "figures", "clientLatency.caption.tex")));
  });

test("an edited chart stays, and other formats stay only for the same result", async () => {
  const folder = join(root, "formats");
  await pair.export(folder, QUIET);
  await readStoredResult(join(folder, "result.json")).export(folder, { ...QUIET, formats: ["csv"] });
  assert.ok(existsSync(join(folder, "numbers.tex")) && chartsIn(folder).length === 4);
  writeFileSync(join(folder, "figures", "clientLatency.svg"), "<svg/>");
  await raft.export(folder, { ...QUIET, formats: ["csv"] });
  assert.deepEqual(chartsIn(folder), ["clientLatency.svg"]);
  assert.ok(!existsSync(join(folder, "numbers.tex")) && !existsSync(join(folder, "result.json")));
});

test("a sweep that leads with client latency also exports its commit latency", async () => {
  const folder = join(root, "both");
  await pair.export(join(root, "stored"), QUIET);
  await readStoredResult(join(root, "stored", "result.json")).export(folder, QUIET);
  assert.deepEqual(chartsIn(folder), chartsIn(join(root, "stored")));
  assert.match(readFileSync(join(folder, "figures", "commitLatency.svg"), "utf8"), /commit latency/i);
});

for (const [system, settings, model] of [
  ["raft", { arrivals: "closed:4" }, "rttPlusFsync"],
  ["quorum-store", {}, "consistencyPrice"],
] as const)
  test(`exports of ${system} keep the columns, keys, and chart of ${model}, also from a stored result`, async () => {
    const [folder, again] = [join(root, model), join(root, `${model}-again`)];
    const subject = study(scenario(system, { ...SHORT, ...settings })).sweep({ nodes: [3, 5] });
    await (await subject.run(RUN)).export(folder, QUIET);
    await readStoredResult(join(folder, "result.json")).export(again, QUIET);
    for (const one of [folder, again]) {
      const text = (name: string): string => readFileSync(join(one, name), "utf8");
      assert.ok(text("rows.csv").includes(`${model}_commitLatency_verdict`));
      assert.ok(text("numbers.tex").includes(`result:nodes=3:commitLatency.${model}\\endcsname`));
      assert.ok(chartsIn(one).includes(`comparison-${model}.svg`));
    }
  });

test("an export says why it omits a chart", async () => {
  const result = await study(
    scenario("raft", { ...SHORT, rate: 100, retry: "1 s" }, ["crash node=1 at=1h"]),
  ).run(RUN);
  const lines: string[] = [];
  await result.export(join(root, "omitted"), { ...QUIET, warn: (line) => lines.push(line) });
  assert.match(lines.join("\n"), /^export: no chart timeline: \w/);
});

import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { fitAmdahl } from "../models/queueing/amdahl-fit.ts";
import type { UslPoint } from "../models/queueing/usl-fit.ts";
import { fitFiles } from "./fit.ts";

const folder = mkdtempSync(join(tmpdir(), "protolab-fit-"));
after(() => rmSync(folder, { recursive: true }));

const pointsOf = (contention: number, coherency: number): UslPoint[] =>
  [2, 3, 4, 6, 8, 12, 16, 24].map((nodes) => ({
    nodes,
    throughput: (500 * nodes) / (1 + contention * (nodes - 1) + coherency * nodes * (nodes - 1)),
  }));

function fitted(contention: number, coherency: number): { atBound: unknown; text: string } {
  const path = join(folder, "scaling.csv");
  const rows = pointsOf(contention, coherency).map(({ nodes, throughput }) => `${nodes},${throughput}`);
  writeFileSync(path, ["nodes,throughput", ...rows].join("\n"));
  const [data, lines] = fitFiles("usl", [path]);
  return { atBound: Reflect.get(data, "atBound"), text: lines.join("\n") };
}

test("a fit says which constants it held at 0, and whether the data scale better than linearly", () => {
  const superlinear = fitted(-0.03, 0.003);
  assert.deepEqual(superlinear.atBound, ["contention"]);
  assert.match(superlinear.text, /held contention at 0.*better than linearly: .* up to 3.8%/s);
  const noPeak = fitted(0.1, -0.001);
  assert.match(noPeak.text, /held coherency at 0/);
  assert.doesNotMatch(noPeak.text, /better than linearly/);
  assert.doesNotMatch(fitted(0.03, 0.003).text, /held/);
  assert.deepEqual(
    [-0.01, 0.1].map((contention) => fitAmdahl(pointsOf(contention, 0)).atBound),
    [["contention"], []],
  );
});

test("a fit says which list of a JSON file it read", () => {
  const points = pointsOf(0.05, 0.001);
  const path = join(folder, "two.json");
  writeFileSync(path, JSON.stringify({ ours: { raft: points }, theirs: { paxos: points } }));
  const [, lines] = fitFiles("usl", [path]);
  assert.match(lines[1], /read the list "ours.raft", and left out "theirs"/);
});

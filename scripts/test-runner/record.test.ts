import assert from "node:assert/strict";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { importGraph } from "./import-graph.ts";
import { type CampaignPart, campaignParts, sourceHash } from "./parts.ts";
import { dueParts, readRecord, type TriedPart, updateRecord } from "./record.ts";

const folder = mkdtempSync(join(tmpdir(), "protolab-record-"));
after(() => rmSync(folder, { recursive: true }));

const part = (name: string, sources = "1"): CampaignPart => ({ name, file: `${name}.test.ts`, sources });
const tried = (name: string, minute: string, more: Partial<TriedPart> = {}): TriedPart => ({
  part: name,
  tried: minute,
  sources: "1",
  walks: "20+5",
  schedules: "2",
  outcome: "passed",
  ...more,
});

test("updating the record keeps earlier results and drops parts that no longer exist", async () => {
  const path = join(folder, "record.csv");
  const parts = ["a", "b", "c"].map((name) => part(name));
  const failed = tried("c", "2026-01-02T00:00Z", { outcome: 'failed: "x", y' });
  await updateRecord(parts, [failed, tried("gone", "2026-01-01T00:00Z")], path);
  await updateRecord(parts, [tried("a", "2026-01-03T00:00Z")], path);
  assert.deepEqual(readRecord(path), [tried("a", "2026-01-03T00:00Z"), failed]);
  assert.match(readFileSync(path, "utf8"), /^part,tried,sources,walks,schedules,outcome\na,/);
  assert.deepEqual(readRecord(join(folder, "none.csv")), []);
  writeFileSync(path, "part,outcome\n");
  assert.throws(() => readRecord(path), /record\.csv:1: columns must be part,tried/);
});

test("new, changed, and failed parts are due, least recently run first", () => {
  const parts = [part("passed"), part("changed", "2"), part("failed"), part("new")];
  const record = [
    tried("passed", "2026-01-01T00:00Z"),
    tried("changed", "2026-01-03T00:00Z"),
    tried("failed", "2026-01-02T00:00Z", { outcome: "failed: one" }),
  ];
  assert.deepEqual(
    dueParts(parts, record).map(({ name }) => name),
    ["new", "failed", "changed"],
  );
});

test("a protocol's campaign depends on its own sources and the simulator, but not on other protocols", () => {
  const graph = importGraph();
  const without = (file: string): Map<string, readonly string[]> =>
    new Map([...graph].filter(([name]) => name !== file));
  const zab = "lib/protocols/consensus/zab/zab.campaign.test.ts";
  const changes = (file: string, campaign = zab): boolean =>
    sourceHash(without(file), campaign) !== sourceHash(graph, campaign);
  for (const file of [
    "protocols/consensus/zab/zab",
    "protocols/consensus/zab/zab.mutants",
    "simulation/untimed/walk",
  ])
    assert.ok(changes(`lib/${file}.ts`), file);
  for (const file of [
    "protocols/consensus/raft/raft",
    "protocols/consensus/epaxos/epaxos.mutants",
    "models/index",
  ])
    assert.ok(!changes(`lib/${file}.ts`), file);
  // A test that covers every protocol depends on the whole index.
  const memory = "lib/protocols/memory.campaign.test.ts";
  assert.ok(changes("lib/protocols/consensus/zab/zab.ts", memory));
});

test("parts have unique names and include protocol campaigns and notebooks", () => {
  const names = campaignParts().map(({ name }) => name);
  assert.equal(new Set(names).size, names.length);
  assert.ok(names.includes("lib/protocols/consensus/raft/raft"));
  assert.ok(names.includes("notebooks/start-here.ipynb"));
});

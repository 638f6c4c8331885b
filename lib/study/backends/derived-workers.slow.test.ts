import assert from "node:assert/strict";
import { existsSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { defineProtocol, scenario, study } from "../../index.ts";
import { inThisThread } from "../../runs/executor.ts";
import { readJournal } from "../../runs/journal.ts";

const QUIET = { seed: 1, progress: false, warn() {} } as const;

/** Spends a time that its code fixes and one that is a setting, so that probes must scale only the first. */
const checker = defineProtocol({
  name: "checker",
  answers: "none",
  parameters: { checkTime: { dimension: "time", default: 1e-4, meaning: "time to check a request" } },
  boot: () => ({}),
  request(_node, operation, context) {
    context.compute(5e-5);
    context.compute(context.settings.checkTime);
    context.send(1, { kind: "ping", operation });
  },
  messages: {
    ping: (_node, message, from, context) => context.send(from, { ...message, kind: "pong" }),
    pong: (_node, { operation }, _from, context) => context.reply(operation, 0),
  },
});

for (const [name, described, measure] of [
  ["a protocol that batches", scenario("raft", { batchMax: 8, fsync: "0.2 ms" }), "commitLatency"],
  ["a user's protocol", scenario(checker, { clients: "node 0" }), "commitLatency.p90"],
] as const)
  test(`the formulas and rows of ${name} are the same on any number of workers, and without a head start`, async () => {
    const sweep = study(described)
      .sweep({ rate: [500, 3000] })
      .compareWith("derived");
    const options = { ...QUIET, measure };
    const results = [
      await sweep.runWith({ ...options, workers: 1 }, inThisThread, () => {}),
      await sweep.run({ ...options, workers: 3 }),
    ];
    const [alone, together] = results.map(({ closedForms, rows }) => [closedForms[0].text, rows]);
    assert.match(String(alone[0]), /commitLatency/);
    assert.ok(results[0].closedForms[0].items, "the steps are listed");
    assert.deepEqual(together, alone);
  });

test("a derived sweep is planned once, before its runs, and its duration includes them", async () => {
  const sweep = study(scenario("chain", { runs: 5, operations: 2000, warmUp: 100 }))
    .sweep({ rate: [1000, 5000] })
    .compareWith("derived");
  const planned: number[] = [];
  const before = Date.now();
  const { facts } = await sweep.runWith({ ...QUIET, workers: 2 }, null, () => planned.push(Date.now()));
  const middle = (before + Date.now()) / 2;
  assert.equal(planned.length, 1);
  assert.ok(facts.started.getTime() <= planned[0] && planned[0] < middle && middle < facts.ended.getTime());
});

test("a sweep that is stopped while it derives keeps its finished points", async (t) => {
  const folder = mkdtempSync(join(tmpdir(), "protolab-stopped-"));
  const journal = join(folder, "runs.journal");
  const stop = new AbortController();
  // The ten short runs end long before the derivation does. Their rows need a few more turns of the event loop.
  let turns = 0;
  const watch = setInterval(() => {
    if (existsSync(journal) && readJournal(journal, null).places.size === 10 && ++turns === 4) stop.abort();
  }, 50);
  t.after(() => {
    clearInterval(watch);
    rmSync(folder, { recursive: true });
  });
  const etcd = scenario("etcd", { testbed: "regions", runs: 5, operations: 20, warmUp: 2 });
  const { complete, rows, closedForms } = await study(etcd)
    .sweep({ nodes: [3, 5] })
    .compareWith("derived")
    .run({ ...QUIET, workers: 1, journal, signal: stop.signal });
  assert.deepEqual([complete, rows.length, closedForms.length], [false, 2, 0]);
});

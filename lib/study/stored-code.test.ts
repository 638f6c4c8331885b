/** Checks that a loaded result runs the code in its file only with permission. */
import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { defineSemantics, loadResult, network, raft, study, workload } from "protolab";
import { slow } from "../slow.fixture.ts";

const RUN = { seed: 1, runs: 5, operations: 20, warmUp: 0, workers: 1, progress: false } as const;

/** Systems whose code calls `console.info`. */
const WITH_CODE = {
  network() {
    const oneWay = (): number => console.info("mine") ?? 0.001;
    const system = raft({ network: network.fromFunction({ nodes: 3, oneWay }) });
    return { system, workload: workload.poisson(100) };
  },
  semantics() {
    const apply = (count: number): [number, number] => console.info("mine") ?? [count + 1, count];
    const semantics = defineSemantics({ name: "tickets", initial: 0, calls: { take: { apply } } });
    const system = raft({ network: network.lan({ nodes: 3, rtt: 0.001 }) });
    return { system, workload: workload.poisson(100, { semantics }) };
  },
};

for (const [name, define] of Object.entries(WITH_CODE))
  slow(`the code of a stored ${name} runs only if it is allowed or was defined here`, async (t) => {
    const { mock } = t.mock.method(console, "info", () => {});
    const folder = mkdtempSync(join(tmpdir(), "stored-code-"));
    t.after(() => rmSync(folder, { recursive: true }));
    const result = await study(define()).run(RUN);
    const expected = result.overTime();
    writeFileSync(join(folder, "result.json"), JSON.stringify(result));
    assert.deepEqual(loadResult(folder).overTime(), expected);
    writeFileSync(join(folder, "result.json"), JSON.stringify(result).replaceAll("mine", "theirs"));
    assert.deepEqual(loadResult(folder, { allowCode: true }).overTime(), expected);
    mock.resetCalls();
    const loaded = loadResult(folder);
    const refusal = /result\.json: this needs to run JavaScript.*allowCode: true/;
    assert.throws(() => loaded.overTime(), refusal);
    assert.throws(() => loaded.point({}).replay(), refusal);
    await assert.rejects(loaded.study.run({ ...RUN, workers: 2 }), refusal);
    assert.match(String(loaded.compareWith("commitLatency = 2 ms").table()), /formula: commitLatency = 2 ms/);
    assert.equal(mock.callCount(), 0);
  });

/** Checks that an import warns about what it cannot model, and stores the warnings in the description. */
import assert from "node:assert/strict";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { type DeploymentFacts, readFacts } from "../input/traces/facts.ts";
import { readTraces } from "../input/traces/read-traces.ts";
import { client, consumer, otlp, type Sketch, server } from "../input/traces/traces.fixture.ts";
import { importTraces } from "./import-traces.ts";
import { lastingWarnings, mismatchWarnings } from "./trace-warnings.ts";

const folder = mkdtempSync(join(tmpdir(), "protolab-trace-warnings-"));
after(() => rmSync(folder, { recursive: true }));
const path = join(folder, "t.json");

async function warningsOf(traces: Sketch[], facts: DeploymentFacts = {}): Promise<string> {
  writeFileSync(path, otlp(traces));
  const traced = await readTraces("facts", { paths: [path], skipped: [] }, readFacts("facts", facts));
  const resources = [{ resource: "worker pool of web", utilization: 0.8 }];
  return lastingWarnings(traced, { capacity: 1, bottleneck: null, latency: 1, resources }, false).join("\n");
}

test("a mismatch is stored in the description, and nested limits keep their capacity", async () => {
  writeFileSync(path, otlp([server("web", 0, 20, {}, client("web", 0, 20, {}, server("api", 0, 20)))]));
  const facts = { web: { sockets: { api: 1 } }, api: { workers: 1 } };
  const found = await importTraces(path, { facts, rate: "25/s", workers: 1 });
  for (const shown of [found.warnings, found.description.clients])
    assert.equal(
      JSON.stringify(shown).match(/does not reproduce the traced mean latency \(GET \+/g)?.length,
      1,
    );
  assert.match(String(found), /capacity 50\/s/);
  const saved = JSON.parse(readFileSync(await found.save(join(folder, "saved.json")), "utf8"));
  assert.deepEqual(saved, { format: 1, ...found.description });
  const simulatedMean = found.rows[0].simulatedMean;
  assert.deepEqual(
    mismatchWarnings([{ endpoint: "a", tracedMean: 1.05 * Number(simulatedMean?.mean), simulatedMean }]),
    [],
  );
});

test("errors, timeouts, and consumers without a producer are reported", async () => {
  const failed = { "http.status_code": "504" };
  const warnings = await warningsOf([
    server("web", 0, 10, failed, client("web", 0, 10, failed, server("api", 0, 50))),
    consumer("mail", 100, 5),
  ]);
  assert.match(warnings, /1 of 2 traced requests failed \(50%\)/);
  assert.match(warnings, /calls from web to api timed out.*such as web\.timeout\.api=10ms/);
  assert.match(warnings, /without a link to a traced producer start 1 of 2 traces/);
});

test("the utilization of replicas that spans do not tell apart is only an upper bound", async () => {
  const of = (replicas: number): Promise<string> =>
    warningsOf([server("web", 0, 10)], { web: { workers: 1, replicas } });
  assert.match(await of(3), /was at most 80% busy.*\n.*record service\.instance\.id/);
  assert.doesNotMatch(await of(1), /at most|instance/);
});

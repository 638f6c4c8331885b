/**
 * Tests elections, availability, and queues on worker threads: determinism, journals, cancellation, and
 * export.
 */

import assert from "node:assert/strict";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { availability, runAvailability } from "../../analyses/experiments/availability.ts";
import { type ElectionOptions, elections, runElections } from "../../analyses/experiments/elections.ts";
import { type QueueGroup, runQueues, simulateQueues } from "../../analyses/experiments/queues.ts";
import { lognormal, mixture } from "../../core/distributions.ts";
import { fault } from "../../core/spec/faults.ts";
import { networks } from "../../core/spec/networks.ts";
import { workload } from "../../core/spec/workloads.ts";
import { codePath } from "../../files/package-paths.ts";
import { readDataFile } from "../../input/data-file.ts";
import type { JobProgress } from "../../measure/planning/job-options.ts";
import { raft } from "../../protocols/builders.ts";
import type { OwnSystemBuilder } from "../../protocols/define-protocol.ts";
import { protocolNamed } from "../../protocols/index.ts";
import { loadUserModule } from "../../runs/code/user-module.ts";
import { closeWorkers } from "../../runs/threads.ts";

const folder = mkdtempSync(join(tmpdir(), "protolab-jobs-"));
after(() => rmSync(folder, { recursive: true, force: true }));
after(closeWorkers);

const network = networks.lan({ nodes: 3, rtt: 0.001 });
const group: ElectionOptions = {
  system: raft({ network }),
  workload: workload.poisson(100, { clients: "LAN", retry: 0.05 }),
  elections: 30,
  seed: 4,
};
const quiet = { progress: false } as const;

test("elections give the same rows with zero, one, or two worker threads", async () => {
  const here = elections(group);
  assert.equal(here.rows.length, 30);
  for (const workers of [1, 2]) {
    const { rows, unavailability, firstAnswer } = await runElections({ ...group, workers, ...quiet });
    assert.deepEqual(rows, here.rows);
    assert.deepEqual([unavailability.sorted, firstAnswer], [here.unavailability.sorted, here.firstAnswer]);
  }
});

test("availability and queues give the same results with and without worker threads", async () => {
  const faults = [fault.crash({ node: "each", mttf: 20, mttr: 3 })];
  const asked = { system: raft({ network, faults }), span: 200, replications: 4, seed: 2 };
  assert.deepEqual(
    (await runAvailability({ ...asked, workers: 2, ...quiet })).rows,
    availability(asked).rows,
  );
  const serviceTime = mixture([
    { weight: 0.9, of: 0.1 },
    { weight: 0.1, of: lognormal({ mean: 1, scv: 4 }) },
  ]);
  const queues: QueueGroup = { arrivalRate: 8, serviceTime, servers: 3, workers: 2, policy: "d-choices" };
  const options = { seed: 3, customers: 2000, replications: 6 };
  const found = await runQueues(queues, { ...options, workers: 2, ...quiet });
  assert.deepEqual(found, simulateQueues(queues, options));
  assert.equal(new Set(found.replications.map(({ responseTime }) => responseTime)).size, 6);
});

test("a canceled job rejects, and resuming from its journal gives the same rows", async () => {
  const journal = join(folder, "elections.journal");
  const kept = (): number => readFileSync(journal, "utf8").split("\n").length - 2;
  const stop = new AbortController();
  const reports: JobProgress[] = [];
  const onProgress = (report: JobProgress): void => {
    reports.push(report);
    if (report.done >= 5) stop.abort(new Error("enough"));
  };
  const asked = { ...group, workers: 1, journal } as const;
  await assert.rejects(runElections({ ...asked, signal: stop.signal, onProgress }), { message: "enough" });
  const before = kept();
  assert.ok(before >= 5 && before < 30, `${before} kept`);
  assert.equal(reports[0].total, 30);
  assert.deepEqual((await runElections({ ...asked, ...quiet })).rows, elections(group).rows);
  assert.equal(kept(), 30);
  await runElections({ ...asked, ...quiet });
  assert.equal(kept(), 30, "nothing is simulated again");
});

test("a user-defined protocol runs elections on threads, and its errors include the source location", async () => {
  const text = readFileSync(codePath("lib/study/backends/watchdog.fixture.ts"), "utf8");
  const far = text.replace(/"\.\.\/[^"]+"/g, '"protolab"');
  const slips = far
    .replace('"watchdog"', '"slips"')
    .replace("node.leads = false;\n      c", "node.x.y = 1;\n      c");
  const load = async (name: string, source: string): Promise<OwnSystemBuilder> => {
    writeFileSync(join(folder, name), source);
    const { watchdog } = await loadUserModule(join(folder, name));
    return watchdog as OwnSystemBuilder;
  };
  const build = await load("watchdog.ts", far);
  const asked = { system: build({ network }), elections: 20, seed: 1 };
  const found = await runElections({ ...asked, workers: 2, ...quiet, warn: assert.fail });
  assert.deepEqual(found.rows, elections(asked).rows);
  // The timeout is two to three heartbeat intervals, and the crash occurs up to one interval after the last
  // heartbeat.
  assert.ok(found.electionTime.sorted[0] > 0.1 && found.electionTime.max < 0.31, `${found.electionTime.max}`);
  const broken = await load("slips.ts", slips);
  await assert.rejects(runElections({ ...asked, system: broken({ network }), workers: 2, ...quiet }), {
    name: "DomainError",
    message: /^slips\.ts:\d+: messages\.beat must not throw, got TypeError: .* \(run 0, seed \d+\)$/,
  });
});

test("a protocol passed as an object runs on the calling thread with a warning, and cannot use a journal", async () => {
  const protocol = { ...protocolNamed("raft"), name: "raft, changed" };
  const lines: string[] = [];
  const asked = { ...group, protocol, workers: 2, ...quiet, warn: (line: string) => lines.push(line) };
  assert.deepEqual((await runElections(asked)).rows, elections(group).rows);
  assert.deepEqual(lines, [
    "elections: raft, changed runs on a single thread because it was passed as an object, not by name",
  ]);
  await assert.rejects(runElections({ ...asked, journal: join(folder, "variant.journal") }), {
    message:
      "elections: the journal option needs a protocol that is given by name, got a variant of raft, changed",
  });
});

test("rows are exported with their column descriptions, inputs, and provenance", async () => {
  const found = await runElections({ ...group, workers: 1, ...quiet });
  const to = join(folder, "exported");
  const { files } = await found.export(to, { onFile: () => {} });
  assert.deepEqual(
    files.map((file) => file.slice(to.length + 1)),
    ["rows.csv", "rows.parquet", "columns.json", "rows.json", "table.tex", "chart.svg", "provenance.json"],
  );
  const table = readDataFile(join(to, "rows.csv"));
  assert.deepEqual(table.columns, ["electionTime", "recovery", "unavailability", "firstAnswer", "terms"]);
  const json = (name: string) => JSON.parse(readFileSync(join(to, name), "utf8"));
  assert.deepEqual(
    table.rows.map(({ cells }) => cells.map(Number)),
    found.rows.map((row) => Object.values(row)),
  );
  const { rows, ...head } = json("rows.json");
  const { system, workload: load } = group;
  const { warnings, assumptions } = found;
  assert.deepEqual(head, { measured: "elections", seed: 4, system, workload: load, warnings, assumptions });
  assert.deepEqual(rows, found.rows);
  assert.deepEqual([json("provenance.json").seed, json("provenance.json").workers], [4, 1]);
  const quick = simulateQueues({ arrivalRate: 1, serviceTime: 0.5 }, { seed: 1, customers: 100 });
  await quick.export(join(folder, "queues"), { formats: ["csv"], onFile: () => {} });
  assert.equal(readDataFile(join(folder, "queues", "rows.csv")).rows.length, 10);
  await assert.rejects(found.export(to, { formats: ["xml" as "csv"] }), /unknown format "xml"/);
});

test("invalid options are rejected up front, and run errors are the same as without threads", async () => {
  const refused = (more: object, message: RegExp) =>
    assert.rejects(runElections({ ...group, ...more }), { message });
  await refused({ worker: 2 }, /^elections: unknown option "worker"/);
  await refused({ workers: 0 }, /^elections: workers must be an integer >= 1/);
  await refused({ journal: "" }, /^elections: journal must be a file path/);
  await refused({ signal: 3 }, /^elections: signal must be an AbortSignal/);
  const cut = fault.partition({ groups: [[0], [1], [2]], at: 0.5 });
  const nobody = {
    system: raft({ network, checkQuorum: true, faults: [cut] }),
    elections: 9,
    seed: 1,
    after: 5,
  };
  let told: unknown;
  assert.throws(
    () => elections(nobody),
    (error) => {
      told = error;
      return /there is no leader to crash/.test(String(error));
    },
  );
  await assert.rejects(runElections({ ...nobody, workers: 2, ...quiet }), told as Error);
});

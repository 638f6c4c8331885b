/** The same seed gives byte-identical data files, regardless of the process and the number of workers. */
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { codePath } from "../../files/package-paths.ts";
import { loadStudyFile } from "./study-file.ts";

const folder = mkdtempSync(join(tmpdir(), "protolab-same-"));
after(() => rmSync(folder, { recursive: true, force: true }));

const STUDY = `import { cpu, disk, network, raft, study, workload } from "protolab";

const system = ({ nodes }: { nodes: number }) =>
  raft({
    network: network.lan({ nodes, rtt: "1 ms", bandwidth: "10 Mbit/s", jitter: 0.1 }),
    cpu: cpu({ receive: "10 us", send: "5 us" }),
    disk: disk.fsync("1 ms"),
  });
export const same = study({ system, workload: (p) => workload.poisson(p.rate, { payload: 1000 }) })
  .sweep({ nodes: [3, 5], rate: [20, 100, 2000] });
export const run = {
  seed: 2026, precision: 0.01, operations: 200, quantiles: [0.5, 0.9], maxRuns: 8,
  warmUp: { rule: "fixed", operations: 100 }, attribution: true,
};
`;

test("files are byte-identical with one worker, and with 4 in a fresh process", async () => {
  const file = join(folder, "same.ts");
  writeFileSync(file, STUDY);
  const [one, four] = ["one", "four"].map((name) => join(folder, name));
  const { study, run } = await loadStudyFile(file);
  const result = await study.run({ seed: 1, ...run, workers: 1, progress: false });
  await result.export(one, { formats: ["csv", "parquet", "json"] });
  const rows = readFileSync(join(one, "rows.csv"), "utf8").trim().split("\r\n");
  // The comparison is meaningful only if the rows vary in state and in number of runs.
  const cells = rows.slice(1).map((row) => row.split(","));
  const [state, replications] = ["state", "replications"].map((name) => rows[0].split(",").indexOf(name));
  assert.ok(new Set(cells.map((row) => row[state])).size > 1);
  assert.ok(new Set(cells.map((row) => row[replications])).size > 1);
  const command = codePath("scripts/protolab.mjs");
  // The process must exit on its own, so idle worker threads must not keep it alive.
  execFileSync(process.execPath, [command, "sweep", file, "--workers", "4", "--out", four, "--quiet"], {
    env: { ...process.env, PROTOLAB_BROWSER: "none" },
    timeout: 600_000,
  });
  for (const name of ["rows.csv", "rows.parquet", "columns.json", "result.json"])
    assert.ok(readFileSync(join(four, name)).equals(readFileSync(join(one, name))), name);
});

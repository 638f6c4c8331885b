/** Measurements reach a sweep from a flag or from the study file. */
import assert from "node:assert/strict";
import { existsSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { thorough } from "../../../lib/cases.fixture.ts";
import { neededBy } from "../../../lib/notebook/archive-files.ts";
import { slow } from "../../../lib/slow.fixture.ts";
import { runCli } from "../cli.ts";
import { recordingTerminal } from "./recording-terminal.ts";

const start = process.cwd();
const folder = mkdtempSync(join(tmpdir(), "protolab-measured-"));
process.chdir(folder);
after(() => {
  process.chdir(start);
  rmSync(folder, { recursive: true });
});
for (const name of ["real.csv", "cloud.csv"]) writeFileSync(name, "rate,latency (ms)\n100,4\n100,5\n100,6\n");
writeFileSync("bare.csv", "rate,latency\n100,4\n");

async function sweep(...words: string[]): Promise<{ code: number; out: string; err: string }> {
  const terminal = recordingTerminal();
  const code = await runCli(["sweep", ...words, "--seed", "1", "--workers", "1", "--quiet"], terminal);
  return { code, ...terminal.written };
}

const RAFT = ["raft", "operations=300", "warmUp=50", "runs=5", "--over", "rate=100/s,200/s"];

slow("--measurements adds a file, and labels several files with their names", async () => {
  assert.match(
    (await sweep(...RAFT, "--measurements", "real.csv")).out,
    /measured \[us\].*\n.*\n.* 5000 ± 2485 /,
  );
  const { out } = await sweep(...RAFT, "--measurements", "real.csv", "--measurements", "cloud.csv", "--json");
  const { measurements } = JSON.parse(out) as { measurements: { label: string; mean: number }[] };
  assert.deepEqual(
    measurements.map(({ label, mean }) => [label, mean]),
    [
      ["real", 0.005],
      ["cloud", 0.005],
    ],
  );
});

slow("flags choose rows and columns, and the result lists what was left out", async () => {
  writeFileSync(
    "wide.csv",
    "db,host,qps in,t,p99,tput\netcd,a,100,4,9,99\netcd,b,100,6,9,99\nzk,a,100,50,90,99\n",
  );
  const flags = ["--where", "db=etcd", "--skip", "host", "--select", "tput", "--unit", "ms"];
  const names = ["--rename", "qps in=rate", "--rename", "t=latency"];
  const { out } = await sweep(...RAFT, "--measurements", "wide.csv", ...flags, ...names, "--json");
  const { measurements, measurementNotes } = JSON.parse(out);
  assert.deepEqual(
    measurements.map(({ mean }: { mean: number }) => mean),
    [0.005, 99],
  );
  assert.deepEqual(measurementNotes, [
    'wide.csv: columns left out: "host", "p99"',
    "wide.csv: 1 of 3 rows left out by db=etcd",
    'wide.csv: averaged rows that differ in "host"',
  ]);
  assert.match((await sweep(...RAFT, "--where", "db=etcd")).err, /--where needs --measurements/);
  assert.match((await sweep("raft", "--over", "clients=1,2")).err, /use arrivals=closed:1/);
});

test("a mistake in the file stops the sweep before its first run", async () => {
  const { code, out, err } = await sweep(...RAFT, "--measurements", "bare.csv", "--journal", "runs.journal");
  assert.notEqual(code, 0);
  assert.match(err, /^[^\n]*bare\.csv:2: column "latency" needs a unit[^\n]*\n$/);
  assert.deepEqual([out, existsSync("runs.journal")], ["", false]);
  assert.match(
    (await sweep(...RAFT, "--measurements", "real.csv", "--part", "1/2")).err,
    /add \.withMeasurements\("real\.csv"\)/,
  );
});

slow("--calibrate and fit --to fit a cost", async () => {
  const fit = "fsync to commitLatency=3 ms at rate=100/s rtt=1 ms";
  const { calibrations } = JSON.parse((await sweep(...RAFT, "--calibrate", fit, "--json")).out);
  assert.ok(Math.abs(calibrations[0].settings.fsync - 0.0018) < 2e-4, JSON.stringify(calibrations));
  assert.match((await sweep(...RAFT, "--calibrate", "fsync")).err, /--calibrate must be like/);
  const terminal = recordingTerminal();
  await runCli(["fit", "raft", "rtt", "--to", "commitLatency=3ms", ...RAFT.slice(1, 4)], terminal);
  assert.match(terminal.written.out, / fitted .*Fitted to a commit latency of 3 ms: rtt = 2\.9\d* ms/s);
});

thorough("a study file names its measurements, so an archive includes them", async () => {
  writeFileSync(
    "mine.ts",
    `import { scenario, study } from "protolab";
export default study(scenario("raft", { operations: 300, warmUp: 50, runs: 5 })).sweep({ rate: [100, 200] }).withMeasurements("real.csv");`,
  );
  assert.match((await sweep("mine.ts")).out, / 5000 ± 2485 /);
  assert.ok((await neededBy("mine.ts")).files.some((path) => path.endsWith("real.csv")));
});

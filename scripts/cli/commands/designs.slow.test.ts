import assert from "node:assert/strict";
import { test } from "node:test";
import { costly } from "../../../lib/slow.fixture.ts";
import { runCli } from "../cli.ts";
import { recordingTerminal } from "./recording-terminal.ts";

const LEASES = "Leases: raft reads=lease";
const SHORT = ["operations=60", "seed=1", "rate=20/s", "--workers", "1", "--quiet"];

async function run(...words: string[]): Promise<string> {
  const terminal = recordingTerminal();
  await runCli([...words, ...SHORT], terminal);
  return terminal.written.out + terminal.written.err;
}

test("sweep takes designs with or without a system before them", async () => {
  const shared = ["readShare=1", "runs=5", "warmUp=5", "--over", "rtt=10ms,20ms"];
  const whole = await run("sweep", "--design", "Log: raft", "--design", LEASES, ...shared);
  assert.match(whole, /^Log +20 +20\.0.*\nLeases +10 +0\.0/m);
  assert.equal(
    await run("sweep", "raft", "--design", "Log: raft", "--design", "Leases: reads=lease", ...shared),
    whole,
  );
  assert.match(
    await run("sweep", "zab", "--design", LEASES),
    /every system as a design, such as --design zab/,
  );
  assert.match(await run("sweep", "--design", "nodes=5"), /must name its system/);
  assert.match(await run("sweep", "--design", LEASES, "--design", "Leases: zab"), /got "Leases" twice/);
});

costly("difference names its designs, and applies a shared setting to the systems that have it", async () => {
  const text = await run(
    "difference",
    "raft",
    "reads=lease",
    "readShare=1",
    "--design",
    "Leases: raft",
    "--design",
    "Other: epaxos",
  );
  assert.match(text, /^Other is .* slower than Leases/);
  assert.match(text, /reads applies only to raft/);
});

test("crossover compares designs, and searches the simulation if one has no model", async () => {
  // A write takes one round trip, and in the second design also 10 ms. The first design's takes two round trips.
  const text = await run(
    "crossover",
    "ABD: abd",
    "Slow: zab batchMax=2 requestDelay=10ms",
    "--over",
    "rtt=2ms:40ms",
    "clients=near leader",
    "warmUp=5",
    "--json",
  );
  const { crossings, sides } = JSON.parse(text);
  assert.equal(sides[1].model, "none");
  assert.deepEqual(
    crossings.map(({ above }: { above: string }) => above),
    ["Slow"],
  );
  const { low, high } = crossings[0].simulated;
  assert.ok(low > 0.009 && high < 0.011, `${low} to ${high}`);
});

test("the sentence that names a winner says why the comparison may be unfair", async () => {
  const caveat =
    /^.*\. However, the systems differ in copies of each value \(3 in raft, against 1 in two-phase-commit\)/;
  assert.match(
    await run("crossover", "raft", "two-phase-commit", "--over", "payload=1kB,9kB", "warmUp=5"),
    caveat,
  );
  assert.match(await run("difference", "raft", "--design", "raft", "--design", "two-phase-commit"), caveat);
});

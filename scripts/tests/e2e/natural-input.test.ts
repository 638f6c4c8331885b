/** Tests that the command lines that a newcomer tries work, or name the fix. */
import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { slow } from "../../../lib/slow.fixture.ts";
import { runCli } from "../../cli/cli.ts";
import { recordingTerminal } from "../../cli/commands/recording-terminal.ts";

const SHORT = "operations=500 warmUp=20 runs=5 --seed 1 --workers 1 --quiet";

async function check(line: string, code: number, expected: RegExp, ...more: string[]): Promise<void> {
  const terminal = recordingTerminal();
  assert.equal(await runCli([...line.split(" "), ...more], terminal), code, terminal.written.err);
  assert.match(code === 0 ? terminal.written.out : terminal.written.err, expected);
}

for (const [line, code, expected] of [
  [
    "help",
    0,
    /^Examples:\n {2}npx protolab lab\n.*\n\nUsage: protolab.*\nStart here:\n {2}lab .*\n {2}sweep .*\n {2}new .*\nTest a formula:/s,
  ],
  [
    "sweep --help",
    0,
    /^Examples:\n.*testbed=.*load=.*measure=capacity\n\nUsage:(?!.*halfWidth).*commands\.md#sweep/s,
  ],
  ["help raft", 0, /electionTimeout/],
  ["raft --help", 0, /electionTimeout/],
  ["help etcd", 0, /heartbeat-interval/],
  ["help mm1", 0, /arrivalRate/],
  ["help swep", 2, /did you mean sweep/],
  ["help testbed", 2, /use simulate --help/],
  ["notebook", 2, /use lab, or kernel install/],
  ["capacity raft", 2, /measure=capacity/],
  ["sweep raft --over nodes=3,5 measure=maxThroughput", 2, /did you mean capacity.*measure=capacity/],
  ["simulate raft measure=max_throughput", 2, /measure=capacity/],
  [`sweep raft --over nodes=3 measure=throughput ${SHORT}`, 0, /offered rate here; measure=capacity/],
  [`simulate raft measure=throughput ${SHORT}`, 0, /offered rate here; measure=capacity/],
  [
    `simulate station serviceTime=1ms rate=1050/s measure=throughput ${SHORT}`,
    0,
    /^(?!.*offered rate here)/s,
  ],
  [`sweep raft --over nodes=3 ${SHORT}`, 0, /^(?!.*offered rate)/s],
  ["sweep raft --over nodes=3,5 --output x.csv", 2, /use --out/],
  ["simulate raft --out x.csv", 2, /sweep with --out/],
  ["export folder --output-dir x", 2, /use --out/],
  ["lab --story dead-leeder --no-open", 2, /did you mean dead-leader/],
  ["help sweep", 0, /--over/],
  ["sweep raft --over nodes=3-5 --print-script", 0, /\[3, 4, 5\]/],
  ["sweep raft --over nodes=[3,5] --print-script", 0, /\[3, 5\]/],
  ["sweep raft --vary nodes=3,5", 2, /use --over/],
  ["simulate raft --crash leader", 2, /use --fault/],
  ["simulate raft writes=50%", 2, /did you mean readShare/],
  ["raft", 2, /use simulate SYSTEM/],
  ["sweep raft --nodes 3,5", 2, /use --over nodes=3,5/],
  ["list", 2, /use protocols/],
  ["sweep raft zab", 2, /sweep raft,zab --over/],
  ["simulate raft --csv out.csv", 2, /sweep with --out/],
  ["params start-here", 2, /use notebook NAME -p/],
  ["run raft", 2, /use simulate/],
  ["jupyter", 2, /use kernel install/],
  ["sweep raft --over nodes=3..5 --print-script", 0, /\[3, 4, 5\]/],
  ["sweep raft --over rate=1k,5k/s --print-script", 0, /1000.*5000/],
  ["sweep raft --over nodes=3,5 --model derivd", 2, /did you mean derived\?/],
  ["sweep raft --over nodes=3,5 rate=100,1000", 2, /its own --over/],
  ["sweep raft --over nodes=3,5 --plot fig.pdf", 2, /use --out/],
  [`sweep raft --over nodes=3,5 --metric p99 ${SHORT}`, 0, /^nodes +commit latency p99/m],
] as const)
  slow(`protolab ${line}`, () => check(line, code, expected));

slow("an output folder that is named like a CSV file says where the CSV is", async (t) => {
  const folder = mkdtempSync(join(tmpdir(), "protolab-csv-"));
  t.after(() => rmSync(folder, { recursive: true }));
  await check(
    `sweep raft --over nodes=3 ${SHORT} --out`,
    0,
    /The CSV file is .*rows\.csv/,
    join(folder, "r.csv"),
  );
});

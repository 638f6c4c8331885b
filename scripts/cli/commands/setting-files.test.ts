/** Tests the `simulate` settings that refer to files. */
import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { distributionFrom } from "../../../lib/core/distributions.ts";
import { protocolNamed } from "../../../lib/protocols/index.ts";
import { readSimulateInput, type SimulateInput } from "../../../lib/scenario/input.ts";

const folder = mkdtempSync(join(tmpdir(), "protolab-settings-"));
after(() => rmSync(folder, { recursive: true, force: true }));

function fileOf(name: string, content: string): string {
  writeFileSync(join(folder, name), content);
  return join(folder, name);
}

const read = (...texts: readonly string[]): SimulateInput => readSimulateInput(protocolNamed("raft"), texts);

test("a duration may be a file of latencies, with a column or unit suffix", () => {
  const table = fileOf("latency.csv", "op,connect,total\nget,1.5,9\nput,2.5,9\n");
  const plain = fileOf("latency.txt", "1500\n2500\n");
  for (const text of [`${table}#connect`, `${plain}#us`]) {
    const { system, notes } = read(`rtt=${text}`);
    assert.equal(distributionFrom(system.network.oneWay[0][0]).mean, 0.001, text);
    assert.equal(notes.at(-1), "rtt: empirical(2 values, mean 2 ms, p99 2.5 ms)");
  }
  assert.equal(distributionFrom(read(`cpuReceive=${plain}#us`).system.cpu.receive).mean, 0.002);
  assert.throws(() => read(`rtt=${table}`), {
    message: `${table}:1: one column must be chosen for the latency (FILE#COLUMN), got "op", "connect", "total"`,
  });
  const missing = join(folder, "nowhere.txt");
  assert.throws(() => read(`rtt=${missing}`), { message: /nowhere\.txt: cannot be read \(ENOENT/ });
});

test("a site name may contain a comma", () => {
  const matrix = fileOf("rtt.csv", 'from;to;rtt_ms\n"Washington, D.C.";Bergen;90\n');
  const places = [
    "place=Washington, D.C.=1,Bergen=1",
    "clients=Washington, D.C.,Bergen",
    "leaderIn=Washington, D.C.",
  ];
  const { system, workload, notes } = read(`rttMatrix=${matrix}`, ...places);
  assert.deepEqual(system.network.sites, ["Washington, D.C.", "Bergen"]);
  assert.deepEqual(
    workload.clients.map(({ at }) => at),
    ["Washington, D.C.", "Bergen"],
  );
  assert.deepEqual(notes, ["rttMatrix: columns separated by semicolons"]);
});

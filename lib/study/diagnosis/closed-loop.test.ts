import assert from "node:assert/strict";
import { test } from "node:test";
import { networks } from "../../core/spec/networks.ts";
import { workload } from "../../core/spec/workloads.ts";
import { raft } from "../../protocols/builders.ts";
import type { StudyRow } from "../results/row.ts";
import { study } from "../study.ts";

async function rowOf(operations: number): Promise<StudyRow> {
  const system = raft({ network: networks.lan({ nodes: 3, rtt: "10 ms" }) });
  const run = {
    seed: 1,
    workers: 1,
    progress: false,
    maxReplications: 5,
    histories: false,
    operations,
  } as const;
  return (await study({ system, workload: workload.closed(100) }).run(run)).rows[0];
}

test("a closed-loop throughput above clients / latency gets a warning", async () => {
  // 100 clients with a latency of 10 ms cannot exceed 10,000 requests per second.
  const short = await rowOf(500);
  assert.ok((short.measures.throughput?.mean ?? 0) > 11_000);
  assert.match(
    JSON.stringify(short.warnings),
    /throughput is about \d+(\.\d)?% too high.*measure 20000 operations/,
  );
  const long = await rowOf(20_000);
  assert.ok(Math.abs((long.measures.throughput?.mean ?? 0) / 10_000 - 1) < 0.01);
  assert.doesNotMatch(JSON.stringify(long.warnings), /throughput/);
});

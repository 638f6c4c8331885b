import assert from "node:assert/strict";
import { test } from "node:test";
import { networks } from "../core/spec/networks.ts";
import { workload } from "../core/spec/workloads.ts";
import { simulateRun } from "../simulation/timed/run.ts";
import { slow } from "../slow.fixture.ts";
import { batchServer } from "./batch-server.fixture.ts";

const network = networks.lan({ nodes: 1, rtt: 0 });

test("n users get n/(W + H·n) tokens per second", () => {
  const base = 0.008;
  const each = 0.0003;
  const system = batchServer({ network, base, each, answer: 200 });
  for (const n of [1, 8, 32]) {
    const run = simulateRun(batchServer.protocol, system, workload.closed(n), {
      seed: 1,
      warmUp: 2 * n,
      operations: 10 * n,
    });
    const got = run.own["tokenRate"];
    const expected = n / (base + each * n);
    // Between two responses of 200 tokens, a user misses at most one step, or 0.5%.
    assert.ok(Math.abs(got / expected - 1) < 0.01, `${n} users: ${got} tokens/s, expected ${expected}`);
  }
});

slow("time to first token is the rest of the current step plus a full step, so p99 is 1.99 steps", () => {
  // With H = 0, all steps are equally long. With 20 requests in progress on average, the server is never
  // idle.
  const system = batchServer({ network, base: "10 ms", each: 0, answer: 100 });
  const times: number[] = [];
  simulateRun(batchServer.protocol, system, workload.poisson(20), {
    seed: 1,
    warmUp: 100,
    operations: 4000,
    observation: (name, value) => name === "firstToken" && times.push(value),
  });
  times.sort((a, b) => a - b);
  const p99 = times[Math.floor(0.99 * times.length)];
  assert.ok(Math.abs(p99 / 0.0199 - 1) < 0.01, `p99 ${p99} s, expected 0.0199 s`);
});

import assert from "node:assert/strict";
import { test } from "node:test";
import { hasClients } from "../../core/spec/no-clients.ts";
import { faultFreeLines } from "../../scenario/check/replay.ts";
import { readSystem } from "../../scenario/systems.ts";
import { type RunResult, simulateRun } from "../../simulation/timed/run.ts";
import { defineProtocol } from "../define-protocol.ts";
import { protocolIndex } from "../index.ts";
import { extendProtocol } from "./extend-protocol.ts";

function runOf(name: string): RunResult {
  const { protocol, system, workload } = readSystem("test", name, []);
  const options = { seed: 1, operations: 40, history: "keep", guard: "sample" } as const;
  return hasClients(workload)
    ? simulateRun(protocol, system, workload, options)
    : simulateRun(protocol, system, null, { ...options, maxSeconds: 5 });
}

for (const [name, base] of protocolIndex)
  test(`an empty extension and a copy of ${name} give the same run`, () => {
    const copies = [
      extendProtocol(name, { name: `variant-of-${name}` }),
      defineProtocol({ ...base, name: `copy-of-${name}` }),
    ];
    const expected = runOf(name);
    for (const { protocol } of copies) {
      // Only a user's protocol has its random draws counted.
      const { draws: _, ...run } = runOf(protocol.name);
      assert.deepEqual(run, expected);
    }
  });

test("the fault-free run of check waits for slow protocols", () => {
  for (const protocol of ["proof-of-work", "proof-of-stake"])
    assert.deepEqual(
      faultFreeLines({ protocol, mutant: null, nodes: 3, settings: {}, walks: 0, schedules: 0 }, []),
      [],
    );
});

import assert from "node:assert/strict";
import { test } from "node:test";
import { disk, fault, network, study, workload } from "../index.ts";
import { raft } from "../protocols/builders.ts";

/** Asserts that a call, which only untyped code could make, throws a matching `UsageError`. */
const guess = (run: () => unknown, message: RegExp): void =>
  assert.throws(run, { name: "UsageError", message });
const lan = network.lan({ nodes: 3, rtt: "1 ms" });

test("the error for a misplaced option names the call that takes it", () => {
  const cases: readonly (readonly [() => unknown, string])[] = [
    [
      () => raft({ nodes: 5 } as never),
      'raft: unknown parameter "nodes" (.*; nodes belongs to network.lan({ nodes, rtt }))',
    ],
    [() => raft({ replicas: 5 } as never), ".*; nodes belongs to network.lan({ nodes, rtt }))"],
    [
      () => raft({ network: lan, rate: 5 } as never),
      ".*; rate belongs to workload.poisson(rate, { payload }))",
    ],
    [
      () => network.lan({ nodes: 3, rtt: 0, quorum: 2 } as never),
      ".*; quorum belongs to the system: raft({ network, quorum }))",
    ],
    [() => workload.poisson(5, { rtt: 1 } as never), ".*; rtt belongs to network.lan({ nodes, rtt }))"],
    [
      () => study({ system: raft({ network: lan }), workload: workload.poisson(1), seed: 7 } as never),
      ".*; seed belongs to the run: study(…).run({ seed, precision }))",
    ],
  ];
  for (const [run, words] of cases) guess(run, new RegExp(`^${words.replace(/[()[\]{}]/g, "\\$&")}$`));
});

test("errors suggest Protolab's name for a common synonym", () => {
  guess(() => network.lan({ nodes: 3, latency: "1 ms" } as never), /did you mean rtt\?\)$/);
  guess(
    () => (network as never as Record<string, () => void>)["uniform"](),
    /^network: unknown builder "uniform" \(known: lan, .*; did you mean lan\?\)$/,
  );
  guess(
    () => (workload as never as Record<string, () => void>)["constant"](),
    /did you mean deterministic\?\)$/,
  );
  guess(() => (fault as never as Record<string, () => void>)["kill"](), /did you mean crash\?\)$/);
  guess(
    () => (disk as never as Record<string, () => void>)["ssd"](),
    /^disk: unknown builder "ssd" \(known: fsync\)$/,
  );
});

test("builder namespaces behave like plain objects when awaited, spread, or serialized", async () => {
  assert.equal((await network).lan, network.lan);
  assert.deepEqual(Object.keys({ ...disk }), ["fsync"]);
  assert.equal("uniform" in network, false);
  assert.equal(JSON.stringify(disk), "{}");
  assert.equal(String(network), "[object Object]");
});

import assert from "node:assert/strict";
import { test } from "node:test";
import { slow } from "../slow.fixture.ts";
import { study } from "../study/study.ts";
import { joinDesign, splitDesign } from "./designs.ts";
import { scenario } from "./scenario.ts";
import { commandOf } from "./source.ts";

const SHORT = { runs: 5, operations: 20, warmUp: 5 };
const RUN = { seed: 1, workers: 1 };

test("a design has an optional label, an optional system, and settings whose values may have spaces", () => {
  for (const [text, label, system, ...settings] of [
    ["Leases: raft reads=lease", "Leases", "raft", "reads=lease"],
    ["Raft (n=5): nodes=5 rtt=10 ms", "Raft (n=5)", undefined, "nodes=5", "rtt=10 ms"],
    ["C:\\mine.ts", undefined, "C:\\mine.ts"],
    ["zab fsync=lognormal(p50=1 ms, p99=6 ms)", undefined, "zab", "fsync=lognormal(p50=1 ms, p99=6 ms)"],
    [
      "machine=node 1: fsync=1ms, cpuSend=1us keys=2",
      undefined,
      undefined,
      "machine=node 1: fsync=1ms, cpuSend=1us",
      "keys=2",
    ],
  ] as const) {
    assert.deepEqual(splitDesign(text), { label, system, settings });
    assert.equal(joinDesign(splitDesign(text)), text);
  }
});

slow("each design runs with its own settings, which override the shared ones", async () => {
  const designs = { Log: "raft", Leases: "raft reads=lease", Far: { system: "raft", rtt: 0.03 } };
  const result = await study(scenario(designs, { rtt: "10 ms", readShare: 1, rate: 5, ...SHORT })).run(RUN);
  assert.deepEqual(
    result.rows.map(({ point, measures }) => [
      point.system,
      Math.round(1000 * Number(measures.clientLatency?.mean)),
    ]),
    [
      ["Log", 10],
      ["Leases", 0],
      ["Far", 30],
    ],
  );
  assert.match(
    result.toCommand(),
    /sweep --design "Log: raft" --design "Leases: raft reads=lease" --design "Far: raft rtt=30ms" /,
  );
  assert.match(
    result.toScript(),
    /"Log": \{ system: "raft" \}, "Leases": \{ system: "raft", reads: "lease" \}/,
  );
});

slow("a shared setting applies to the systems that have it, and the result says which", async () => {
  const settings = { reads: "lease", readShare: 0.5, rtts: "10ms,20ms", leaderIn: "site 1", ...SHORT };
  const result = await study(scenario(["epaxos", "raft"], settings))
    .sweep({ pipeline: [2] })
    .run(RUN);
  const { reads, initialLeader, pipeline } = result.at({ system: "raft" }).system.settings;
  assert.deepEqual([reads, initialLeader, pipeline], ["lease", 1, 2]);
  assert.deepEqual(
    result.assumptions.slice(1),
    ["reads", "leaderIn", "pipeline"].map((key) => `${key} applies only to raft`),
  );
  assert.match(String(result.table()), /reads applies only to raft/);
});

test("a setting that cannot apply is rejected", () => {
  assert.throws(() => scenario(["raft", "epaxos"], { raeds: "lease" }), /did you mean "?reads/);
  assert.throws(() => scenario({ A: "raft", B: "epaxos reads=lease" }), /epaxos: unknown setting "reads"/);
  assert.throws(() => scenario({ A: "nodes=5" }), /the design "A" must name its system/);
  assert.throws(() => scenario({ A: "raft runs=7" }), /runs applies to the whole run/);
  assert.throws(
    () => study(scenario({ A: "raft nodes=5" })).systemAt({ system: "A", nodes: 3 }),
    /nodes must be either swept or set by the design "A"/,
  );
  assert.throws(
    () => study(scenario("raft")).systemAt({ system: "epaxos", reads: "lease" }),
    /unknown setting "reads"/,
  );
  assert.throws(() => study(scenario("epaxos", { leaderIn: "LAN" })).systemAt({}), /leaderIn has no effect/);
});

test("a command states each design under its own name, or is refused", () => {
  const command = (label: string, own: object = {}, method = "run"): string =>
    commandOf(
      { systems: ["station"], designs: { [label]: { system: "station", ...own } }, settings: {}, faults: [] },
      { method, options: method === "run" ? {} : { over: "rate" } } as never,
    );
  const refusal = /^UsageError: result: the design ".*" has no command-line equivalent; use toScript$/;
  for (const label of ["c=1", "v2: slow", "a:b", " padded", "open (", "", "station servers=2"])
    assert.throws(() => command(label), refusal, label);
  assert.throws(() => command("Odd", { discipline: "fifo servers=2" }), refusal);
  assert.throws(() => command("-O2", {}, "crossover"), refusal);
  for (const [label, own, word] of [
    ["station", {}, "station"],
    ["station servers=2", { servers: 2 }, '"station servers=2"'],
    ["Pool (c=2)", { servers: 2 }, '"Pool (c=2): station servers=2"'],
    ["-O2", {}, '"-O2: station"'],
  ] as const)
    assert.equal(command(label, own), `npx protolab simulate --design ${word}`);
});

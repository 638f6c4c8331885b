import assert from "node:assert/strict";
import { test } from "node:test";
import { thorough } from "../../cases.fixture.ts";
import { chain, network, workload } from "../../index.ts";
import { type ScenarioSettings, scenario } from "../../scenario/scenario.ts";
import { costly } from "../../slow.fixture.ts";
import { study } from "../../study/study.ts";
import { closes, type GapResult, type GapRow } from "./gap-result.ts";

const QUIET = { workers: 1, progress: false } as const;
const IDEAL = { hardware: "ideal", transport: "ideal", rtt: "2 ms", payload: 0, rate: 20, operations: 300 };

async function gapOf(model: string, settings: ScenarioSettings, faults: string[] = []): Promise<GapResult> {
  const result = await study(scenario("raft", settings, faults))
    .compareWith(model)
    .run({ seed: 1, ...QUIET });
  return result.whyItDiffers(QUIET);
}

costly("N13: in-order links explain the miss of the textbook quorum formula", async () => {
  const result = await study(
    scenario("raft", {
      nodes: 5,
      rtt: "exponential(mean=10ms)",
      jitterMode: "independent",
      rate: 10,
      operations: 2000,
    }),
  )
    .compareWith("quorumLatencyExponential")
    .run({ seed: 1, ...QUIET });
  assert.match(String(result.table()), /differs.*in-order links \(order=datagram/s);
  const gap = await result.whyItDiffers(QUIET);
  assert.deepEqual(gap.causes, ["in-order links"]);
  assert.match(gap.headline, /^Turning off in-order links \(order=datagram\) closes the gap/);
  assert.deepEqual(
    gap.rows.filter(({ reason }) => reason !== null),
    [],
  );
});

test("a planted cost is found, and its removal gives the value by hand", async () => {
  const { causes, rows } = await gapOf("commitLatency = rtt", { ...IDEAL, fsync: "1 ms" });
  assert.deepEqual(causes, ["disk"]);
  assert.ok(Math.abs(Number(rows[1].simulated?.mean) - 0.002) < 1e-9);
});

test("two costs are found together, without an innocent third", async () => {
  const gap = await gapOf("commitLatency = rtt", {
    ...IDEAL,
    fsync: "1 ms",
    cpuDelay: "0.4 ms",
    cpuSend: "1 us",
  });
  assert.deepEqual(gap.causes, ["disk", "delay of messages"]);
  assert.match(gap.headline, /^No single omission/);
  assert.match(JSON.stringify(gap.plot()), /without disk/);
});

thorough("a changed setting and a fault are suspects too", async () => {
  const slow = "slow-node node=0 factor=100 at=0s";
  assert.ok(
    (
      await gapOf("commitLatency = rtt + 3 * cpuSend", { ...IDEAL, cpuSend: "10 us" }, [slow])
    ).causes.includes("faults"),
  );
  const links = { ...IDEAL, nodes: 5, bandwidth: "100 Mbit/s", payload: 12_500, rate: 1, quorum: 5 };
  assert.deepEqual((await gapOf("commitLatency = rtt + 2 * payload / bandwidth", links)).causes, ["quorum"]);
});

test("a wrong term is not blamed on an omission, and a right formula has no gap", async () => {
  const wrong = await gapOf("commitLatency = rtt / 2", { ...IDEAL, fsync: "1 ms" });
  assert.deepEqual(wrong.causes, []);
  assert.match(wrong.headline, /^The omissions do not explain the gap.*\+100%/);
  const right = await gapOf("commitLatency = rtt", IDEAL);
  assert.deepEqual([right.rows.length, right.causes], [1, []]);
});

test("the gap of a capacity is explained by the resource that the formula omits", async () => {
  const settings = { payload: "10 kB", transport: "ideal", measure: "capacity" };
  const { causes } = await gapOf("capacity = 1 / (nodes * (cpuSend + cpuReceive))", settings);
  assert.match(causes.join(), /payload size|bandwidth/);
});

test("an overloaded point is explained, and its light load is not too light to simulate", async () => {
  const links = {
    ...IDEAL,
    clients: "leader",
    nodes: 9,
    bandwidth: "100 Mbit/s",
    payload: 12_500,
    rate: 150,
  };
  const { rows } = await gapOf("commitLatency = rtt", links);
  // Four copies of 1 ms each, and the round trip.
  assert.ok(
    Math.abs(Number(rows.find(({ features }) => features[0] === "queueing")?.simulated?.mean) - 0.006) < 2e-4,
  );
});

test("a warning that may explain the gap is kept, and the unchanged row is the study's own", async () => {
  // A typed builder counts the master among the nodes.
  const system = ({ nodes }: { readonly nodes: number }) =>
    chain({ network: network.lan({ nodes, rtt: "2 ms" }) });
  const built = study({ system, workload: workload.poisson(20) }).sweep({ nodes: [3, 5] });
  const result = await built
    .compareWith("commitLatency = (nodes - 1) * 1 ms")
    .run({ seed: 1, operations: 300, ...QUIET });
  const gap = await result.whyItDiffers(QUIET);
  assert.match(gap.headline, /Check the warning below/);
  assert.match(String(gap.table()), /1 master without data/);
  assert.equal(gap.rows[0].simulated?.mean, result.record({ nodes: 3 }).estimate);
});

test("a gap that no omission explains lists the latency's components, and blames none of them", async () => {
  const result = await study(scenario("station", { rate: 700, operations: 2000 }))
    .compareWith("S = cpuReceive; rho = rate * S; commitLatency = S + rho * S / (2 * (1 - rho))")
    .run({ seed: 1, ...QUIET });
  assert.match(
    String(await result.whyItDiffers(QUIET)),
    /consists of CPU queueing \(2\.\d+ ms\), CPU time \((?:1|99)/,
  );
  assert.match(
    String(await gapOf("commitLatency = 1000 * rtt", IDEAL)),
    /about 1000 times too high.* in s\./,
  );
});

test("a change that only crosses the tolerance does not close the gap", () => {
  const row = (error: number, verdict: GapRow["verdict"]): GapRow => ({
    features: [],
    change: "",
    predicted: 1,
    simulated: null,
    error,
    verdict,
    reason: null,
  });
  assert.deepEqual(
    [0.098, -0.06, 0.05].map((error) => closes(row(error, "agrees"), row(0.103, "differs"))),
    [false, false, true],
  );
  assert.equal(closes(row(0.2, "differs"), row(2, "differs")), false);
});

test("an open loop cannot explain a gap in throughput just by offering that throughput", async () => {
  const settings = { users: 1, stalls: "20 ms every 50 ms", measure: "throughput", operations: 500 };
  const result = await study(scenario("etcd", settings)).run({ seed: 1, ...QUIET });
  const { rows } = await result.whyItDiffers(QUIET);
  assert.ok(rows.some(({ change }) => change.startsWith("arrivals=poisson")));
  assert.deepEqual(
    rows.filter((row) => closes(row, rows[0])).map(({ features }) => features),
    [["stalls"]],
  );
});

import assert from "node:assert/strict";
import { test } from "node:test";
import { models } from "../../models/index.ts";
import type { StudyRow } from "../../results/row.ts";
import { defaultModels } from "../../scenario/default-models.ts";
import { scenario } from "../../scenario/scenario.ts";
import { slow } from "../../slow.fixture.ts";
import { study } from "../../study/study.ts";
import { predict } from "./comparison.ts";
import { closedLoopOf, FIRST_CLIENTS, type OpenModel, stabilityLimit } from "./operational-laws.ts";
import { someOutputs } from "./some-outputs.ts";

const RUN = { seed: 1, workers: 1, progress: false, operations: 500, maxRuns: 5 } as const;

const near = (value: unknown, expected: number, tolerance = 0.002): void =>
  assert.ok(Math.abs(Number(value) / expected - 1) <= tolerance, `${value} for ${expected}`);
const users = (clients: number) =>
  ({ process: "closed", clients, think: { distribution: "deterministic", value: 0 } }) as const;
const of = ({ comparisons }: StudyRow, metric: string) =>
  comparisons.find(({ measure, verdict }) => measure === metric && verdict !== null);

test("a queue without think time has the exact closed-loop latency and capacity", () => {
  const queue: OpenModel = (rate) => (rate < 250 ? { commitLatency: 1 / (250 - rate) } : null);
  near(stabilityLimit(queue), 250);
  for (const count of [1, 7, 100])
    near(closedLoopOf(queue, users(count), [{ at: "leader", share: 1 }]).commitLatency, count / 250);
});

test("P7: a closed loop weights sites by their requests", () => {
  const clients = ["61", "80", "120", "160", "220"].map((at) => ({ at, share: 0.2 }));
  const delays: OpenModel = (_, mix = []) => ({
    clientLatency: mix.reduce((sum, { at, share }) => sum + (share * Number(at)) / 1000, 0),
  });
  near(closedLoopOf(delays, users(10), clients).clientLatency, 0.1041);
});

test("users at a slow server do not hold up those at a fast one", () => {
  const capacities: Readonly<Record<string, number>> = { slow: 100, fast: 300 };
  const servers: OpenModel = (rate, mix = []) => {
    const latencies = mix.map(({ at, share }) => 0.1 + 1 / (capacities[at] - rate * share));
    if (mix.some(({ at, share }) => rate * share >= capacities[at])) return null;
    const clientLatency = mix.reduce((sum, { share }, i) => sum + share * latencies[i], 0);
    return { clientLatency, [FIRST_CLIENTS]: latencies[0] };
  };
  const sites = Object.keys(capacities).map((at) => ({ at, share: 0.5 }));
  for (const count of [20, 40]) {
    // Each half of the users is a closed loop of its own.
    const apart = sites.map(
      ({ at }) => closedLoopOf(servers, users(count / 2), [{ at, share: 1 }]).throughput,
    );
    near(closedLoopOf(servers, users(count), sites).throughput, apart[0] + apart[1], 0.05);
  }
});

slow("A20: a system without clients shows the model of its main metric, by default or by name", async () => {
  const gossip = study(scenario("gossip", { nodes: 32 }));
  for (const subject of [gossip, gossip.compareWith("rumourSpread")]) {
    const { rows } = await subject.run({ seed: 1, workers: 1, progress: false });
    assert.ok(Math.abs(Number(of(rows[0], "untilAllKnow")?.error)) < 0.1);
  }
});

slow("A22: a closed loop has a model of its throughput", async () => {
  const { rows } = await study(scenario("raft", { rtt: "5 ms", measure: "throughput" }))
    .sweep({ arrivals: ["closed:1", "closed:100", "closed:250"] })
    .run(RUN);
  for (const [i, rate] of [198.3, 19830, 33333].entries())
    near(of(rows[i], "throughput")?.prediction, rate, 0.01);
});

slow("A23: a large point takes the model only from its own row, and says so", async () => {
  const result = await study(scenario("raft", { rate: 100 }))
    .sweep({ nodes: [3, 51] })
    .run({ ...RUN, operations: 100 });
  assert.deepEqual(
    result.rows.map((row) => of(row, "commitLatency")?.verdict),
    ["agrees", undefined],
  );
  assert.match(
    String(result.table({ verbose: true })),
    /No model of commitLatency for raft at 1 of 2 points: .* above 50 nodes/,
  );
});

slow("N7: utilizations, percentiles, and the capacity are predicted", async () => {
  const { rows } = await study(
    scenario("raft", { rate: 1000, measure: "cpuUtilisation,commitLatency.p99,capacity" }),
  ).run(RUN);
  near(of(rows[0], "cpuUtilisation")?.prediction, 0.03);
  near(of(rows[0], "capacity")?.prediction, 1 / 30e-6);
  assert.equal(of(rows[0], "commitLatency.p99")?.verdict, "agrees");
});

slow("a chart draws only the default model that each point is judged by", async () => {
  const result = await study(scenario("raft", { users: 200, measure: "throughput" }))
    .sweep({ batchMax: [1, 8] })
    .run(RUN);
  assert.ok(result.study.compared.length > 1);
  const atEight = result.plot().data.flatMap((trace) => {
    const { x = [], y = [] } = trace as { x?: number[]; y?: number[] };
    return y.filter((_, i) => x[i] === 8);
  });
  assert.ok(atEight.length > 1 && atEight.every((rate) => rate > 40_000), String(atEight));
});

slow("a balancer with many users has a model, whose servers are saturated", () => {
  const described = scenario("balancer", { users: 64 });
  const one = { point: {}, system: described.system(), workload: described.workload() };
  const [spec] = defaultModels([one]);
  const { outputs } = predict(spec, one);
  near(outputs?.impliedThroughput, 2000, 0.01);
  near(outputs?.clientLatency, 64 / 2000, 0.01);
});

test("a model can be asked for its stability alone", () => {
  const at = (arrivalRate: number) => someOutputs(models.mm1, { arrivalRate, serviceTime: 0.001 }, []);
  assert.deepEqual([at(900), at(1100)], [{}, null]);
});

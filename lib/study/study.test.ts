import assert from "node:assert/strict";
import { test } from "node:test";
import { inspect } from "node:util";
import { few } from "../cases.fixture.ts";
import { workload } from "../core/spec/workloads.ts";
import { ms } from "../core/units.ts";
import { claim } from "../notebook/claim.ts";
import { slow } from "../slow.fixture.ts";
import { mm1Study, raftSystem, server } from "./study.fixture.ts";
import { study } from "./study.ts";

const QUIET = { progress: false, workers: 1 } as const;

slow("simulated M/M/1 agrees with its closed form at 50% utilization and above", async () => {
  const result = await mm1Study(few([500, 800, 900], 2)).run({
    ...QUIET,
    seed: 7,
    precision: 0.02,
    operations: 20_000,
    warmUp: { rule: "fixed", operations: 2000 },
    measure: "clientLatency",
    maxRuns: 400,
  });
  for (const row of result.rows) {
    const [mean] = row.comparisons;
    const rho = Number(row.point["rate"]) / 1000;
    // 1/(mu - lambda) (Kleinrock 1975), computed independently of the model's code.
    assert.ok(Math.abs((mean.prediction ?? 0) - 0.001 / (1 - rho)) < 1e-12);
    assert.equal(mean.measure, "clientLatency");
    assert.equal(mean.verdict, "agrees", `${row.key}: error ${mean.error}`);
    assert.equal(row.state, "steady");
    assert.equal(row.precisionReached, true);
    const estimate = row.measures.clientLatency;
    assert.ok(estimate !== null && estimate.halfWidth / estimate.mean <= 0.02);
    assert.equal(estimate.n, row.replications);
    assert.equal(row.ended.ok, row.replications * 20_000);
    const busy = row.measures.cpuUtilisation;
    assert.ok(busy !== null && Math.abs(busy.mean - rho) < 0.01, `${busy?.mean}`);
  }
});

slow("a wrong model gets the verdict differs, and a short run gets undecided", async () => {
  const options = { ...QUIET, seed: 7, operations: 5000, measure: "clientLatency", precision: 0.1 } as const;
  const result = await mm1Study([800], 0.001).run(options);
  assert.equal(result.rows[0].comparisons[0].verdict, "undecided");
  const wrong = study({ system: server(), workload: workload.poisson(800) }).compareWith(
    {
      id: "wrong",
      title: "half the truth",
      outputs: { latency: { tex: "T", dimension: "time", meaning: "latency" } },
      evaluate: () => ({ stable: true, outputs: { latency: 0.0025 } }),
    },
    { tolerance: 0.05, map: { clientLatency: "latency" }, inputs: () => ({}) },
  );
  const [row] = (await wrong.run(options)).rows;
  assert.equal(row.comparisons[0].verdict, "differs");
  assert.ok((row.comparisons[0].error ?? 0) > 0.8);
});

slow(
  "an overloaded point terminates as unstable, reports no mean latency, and agrees with an unstable model",
  async () => {
    const result = await mm1Study([900, 1200, 100_000]).run({ ...QUIET, seed: 3, measure: "clientLatency" });
    assert.deepEqual(
      result.rows.map((row) => row.state),
      ["steady", "unstable", "unstable"],
    );
    const [, over, far] = result.rows;
    for (const row of [over, far]) {
      assert.equal(row.measures.clientLatency, null);
      assert.equal(row.precisionReached, false);
      assert.equal(row.comparisons[0].verdict, "agrees");
      assert.match(row.comparisons[0].unstable ?? "", /^unstable: utilisation/);
      // A saturated server completes one operation per millisecond.
      const served = row.measures.throughput;
      assert.ok(
        served !== null && Math.abs(served.mean - 1000) < 3 * served.halfWidth + 1,
        `${served?.mean}`,
      );
    }
    assert.equal(
      over.reason,
      "demand on the CPU of node 0 is at least 120% of its capacity, so the backlog grows without bound",
    );
    assert.ok((over.transient?.clientLatency.mean ?? 0) > 0.1);
  },
);

slow("runs are lengthened near saturation, and no biased mean is reported", async () => {
  const result = await mm1Study([700, 990]).run({
    ...QUIET,
    seed: 5,
    measure: "clientLatency",
    maxRuns: 40,
  });
  const [settled, edge] = result.rows;
  assert.ok(settled.state === "steady" && settled.operations <= 20_000, `${settled.operations}`);
  assert.equal(edge.operations, 80_000);
  assert.equal(edge.warmUp, 16_000);
  if (edge.state !== "steady") {
    assert.equal(edge.state, "unsettled");
    assert.equal(edge.measures.clientLatency, null);
    assert.equal(edge.comparisons[0].verdict, "undecided");
  }
});

slow("a row is unsettled if the requested run length is too short to reach a steady state", async () => {
  const result = await mm1Study([980]).run({
    ...QUIET,
    seed: 5,
    measure: "clientLatency",
    operations: 2000,
    warmUp: { rule: "fixed", operations: 0 },
    maxRuns: 30,
  });
  const [row] = result.rows;
  assert.equal(row.state, "unsettled");
  assert.equal(row.operations, 2000);
  assert.match(row.reason ?? "", /measure more operations/);
});

slow("MSER-5 chooses a point's warm-up from pilot runs", async () => {
  const result = await mm1Study([800]).run({
    ...QUIET,
    seed: 5,
    measure: "clientLatency",
    precision: 0.1,
    warmUp: { rule: "mser-5" },
  });
  const [row] = result.rows;
  assert.ok(row.warmUp > 0 && row.warmUp <= row.operations, `${row.warmUp}`);
  assert.equal(row.warmUp % 5, 0);
  assert.match(result.table({ verbose: true }).toString(), /after a warm-up of \d+ \(MSER-5\)/);
});

test("exceeding maxEvents gives the state limit", async () => {
  const result = await mm1Study([500]).run({ ...QUIET, seed: 5, maxEvents: 3000 });
  assert.equal(result.rows[0].state, "limit");
  assert.match(result.rows[0].reason ?? "", /^station: run must end within 3000 events/);
  assert.equal(result.rows[0].measures.throughput, null);
});

slow("a point's results do not depend on the other points", async () => {
  const options = { ...QUIET, seed: 11, operations: 1000, precision: 0.2 } as const;
  const alone = await mm1Study([500]).run(options);
  const among = await mm1Study([700, 500, 300]).run(options);
  assert.deepEqual(among.at({ rate: 500 }), alone.rows[0]);
  const other = await mm1Study([500]).run({ ...options, seed: 12 });
  assert.notDeepEqual(other.rows[0].measures, alone.rows[0].measures);
});

slow("common random numbers reduce the noise in the difference between two designs", async () => {
  const designs = (commonRandomNumbers: boolean) =>
    study({ system: (p) => raftSystem(p.nodes), workload: workload.poisson(100, { payload: 1000 }) })
      .sweep({ nodes: [3, 5] })
      .run({ ...QUIET, seed: 2, operations: 500, commonRandomNumbers });
  const paired = await designs(true);
  const apart = await designs(false);
  const gap = (result: Awaited<ReturnType<typeof designs>>): number => {
    const [a, b] = result.rows.map((row) => row.measures.throughput?.mean ?? 0);
    return Math.abs(a - b) / a;
  };
  // Both points get the same arrivals, so throughput differs only through the timing of the last replies.
  assert.ok(gap(paired) < 1e-3, `${gap(paired)}`);
  assert.ok(gap(apart) > gap(paired));
});

slow("the latency components sum to the latency for every operation", async () => {
  const result = await study({
    system: raftSystem(),
    workload: (p) => workload.poisson(p.rate, { payload: p.payload, clients: "LAN" }),
  })
    .sweep({ rate: [20], payload: [100, 10_000] })
    .run({ ...QUIET, seed: 4, operations: 1000, attribution: true });
  for (const row of result.rows) {
    const { parts, sumError, untraced } = result.attribution(row.point);
    assert.ok(sumError < 1e-9, `${sumError}`);
    assert.equal(untraced, 0);
    const sum = Object.values(parts).reduce((total, part) => total + part.mean, 0);
    const latency = row.measures.clientLatency?.mean ?? 0;
    assert.ok(Math.abs(sum / latency - 1) < 1e-9, `${sum} ${latency}`);
    // The client is one jittered LAN round trip away, and a disk write takes 1 ms.
    assert.ok(Math.abs(parts.clientPropagation.mean - 0.001) < 1e-5);
    assert.ok(parts.disk.mean <= 0.001 + 1e-12);
  }
  // The critical path has one append, one ack, and one reply: the payload plus three 64-byte headers at 10
  // Mbit/s.
  const transmission = result.rows.map((row) => row.attribution?.parts.egressTransmission.mean ?? 0);
  assert.ok(Math.abs(transmission[0] - ((100 + 3 * 64) * 8) / 1e7) < 1e-12, `${transmission[0]}`);
  assert.ok(Math.abs(transmission[1] - ((10_000 + 3 * 64) * 8) / 1e7) < 1e-12, `${transmission[1]}`);
});

test("closed-loop throughput equals clients divided by think time plus response time", async () => {
  const result = await study({
    system: server(),
    workload: (p) => workload.closed(p.users, { think: ms(3) }),
  })
    .sweep({ users: [1, 8] })
    .run({ ...QUIET, seed: 6, precision: 0.02, measure: "throughput" });
  // One client achieves 1/(3 ms + 1 ms). Eight clients are limited to one reply per millisecond.
  const [one, eight] = result.rows.map((row) => row.measures.throughput);
  assert.ok(one !== null && Math.abs(one.mean - 250) < 3 * one.halfWidth, `${one?.mean}`);
  assert.ok(eight !== null && eight.mean > 900 && eight.mean < 1000 + eight.halfWidth, `${eight?.mean}`);
  assert.deepEqual(
    result.rows.map((row) => row.state),
    ["steady", "steady"],
  );
});

slow(
  "the capacity lies between the last point that meets the target and the first that misses it",
  async () => {
    const result = await mm1Study([500, 700, 900, 1200]).run({
      ...QUIET,
      seed: 7,
      precision: 0.05,
      operations: 10_000,
      measure: "clientLatency",
    });
    // Mean 1/(mu - lambda) = 5 ms at 800/s.
    const [mean] = result.capacity({ mean: ms(5) });
    assert.equal(mean.target, "mean of clientLatency <= 5 ms");
    assert.equal(mean.simulated.meets, 700);
    assert.equal(mean.simulated.misses, 900);
    const value = mean.simulated.value ?? 0;
    assert.ok(value > 700 && value < 900, `${value}`);
    assert.ok(Math.abs((mean.modelled[0].value ?? 0) - 800) < 1e-6);
    // p99 = -ln(0.01)/(mu - lambda) = 20 ms at 769.74/s.
    const [p99] = result.capacity({ p99: "20 ms" });
    assert.ok(Math.abs((p99.modelled[0].value ?? 0) - (1000 + Math.log(0.01) / 0.02)) < 1e-6);
    const [all] = result.capacity({ mean: 10 });
    assert.deepEqual(
      [all.simulated.meets, all.simulated.misses, all.simulated.note],
      [900, 1200, "the first point that misses the target is unstable"],
    );
    const [none] = result.capacity({ mean: "1 us" });
    assert.deepEqual([none.simulated.meets, none.simulated.misses], [null, 500]);
    assert.equal(none.simulated.note, "the lowest value of rate does not meet the target");
    assert.equal(none.modelled[0].note, "the lowest value of rate does not meet the target");
    const table = result.capacity({ mean: ms(5) }).toString();
    assert.match(table, /700 1\/s .* 900 1\/s +800 1\/s/);
    assert.equal(
      inspect(result.capacity({ mean: ms(5) })),
      table,
      "consoles and notebooks display the table",
    );
  },
);

test("a false claim throws", () => {
  claim("one is one", 1 > 0);
  assert.throws(() => claim("one is two", 1 > 2), {
    name: "DomainError",
    message: 'claim: "one is two" must hold, got false',
  });
  assert.throws(() => claim("maybe", undefined as unknown as boolean), {
    message: 'claim: "maybe" must be true or false, got undefined',
  });
});

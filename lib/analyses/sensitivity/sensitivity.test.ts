import assert from "node:assert/strict";
import { test } from "node:test";
import { networks } from "../../core/spec/networks.ts";
import type { SystemSpec } from "../../core/spec/system.ts";
import { workload } from "../../core/spec/workloads.ts";
import { mm1 } from "../../models/queueing/mm1.ts";
import { station } from "../../protocols/builders.ts";
import { slow } from "../../slow.fixture.ts";
import { study } from "../../study/study.ts";

const QUIET = { seed: 1, workers: 1, progress: false, operations: 2000 } as const;
const AT = { rate: 50, serviceTime: 0.01 };

const queueOf = (serviceTime: number): SystemSpec =>
  station({ network: networks.lan({ nodes: 1, rtt: 0 }), serviceTime });

const queue = study({
  system: ({ serviceTime }) => queueOf(serviceTime),
  workload: ({ rate }) => workload.poisson(rate),
}).compareWith(mm1, {
  tolerance: 0.05,
  map: { clientLatency: "responseTime" },
  inputs: ({ rate, serviceTime }) => ({ arrivalRate: rate, serviceTime }),
});

/** Returns the mean response time of an M/M/1 queue. */
const time = (rate: number, serviceTime: number): number => 1 / (1 / serviceTime - rate);

slow("simulated and modeled swings match the M/M/1 formula", async () => {
  const truth = {
    serviceTime: time(50, 0.011) - time(50, 0.009),
    rate: time(55, 0.01) - time(45, 0.01),
  };
  const ranges = { rate: "±10%", serviceTime: ["9 ms", "11 ms"] } as const;
  for (const simulate of [true, false]) {
    const found = await queue.sensitivity(ranges, { ...QUIET, at: AT, simulate });
    assert.deepEqual(
      found.effects.map(({ parameter }) => parameter),
      ["serviceTime", "rate"],
    );
    for (const { parameter, swing } of found.effects) {
      const exact = truth[parameter as keyof typeof truth];
      const slack = simulate ? 0 : 1e-12;
      assert.ok(swing !== null && swing.low - slack <= exact && exact <= swing.high + slack);
      assert.ok(swing.halfWidth < 0.1 * truth.serviceTime);
    }
    assert.match(found.headline, /^The service time matters most: /);
    assert.deepEqual(found.models, simulate ? [] : ["mm1"]);
  }
});

slow("the swing is positive even if the metric falls as the parameter grows", async () => {
  // With one client and no think time, throughput falls from 1/(9 ms) to 1/(11 ms).
  const truth = 1 / 0.009 - 1 / 0.011;
  const busy = study({ system: ({ serviceTime }) => queueOf(serviceTime), workload: workload.closed(1) });
  const found = await busy.sensitivity(
    { serviceTime: "±10%" },
    { ...QUIET, at: { serviceTime: 0.01 }, measure: "throughput" },
  );
  const { swing } = found.effects[0];
  assert.ok(swing !== null && swing.low <= truth && truth <= swing.high, `${swing?.mean}`);
  assert.ok(swing.low > 0.8 * truth);
});

test("for small ranges the swing is the derivative times the range", async () => {
  const found = await queue.sensitivity({ rate: "±0.1%" }, { ...QUIET, at: AT, simulate: false });
  const derivative = time(50, 0.01) ** 2; // Derivative of 1/(µ − λ) with respect to λ.
  const swing = found.effects[0].swing?.mean ?? 0;
  assert.ok(Math.abs(swing / (derivative * 0.1) - 1) < 1e-5, `${swing}`);
});

/**
 * The Ishigami function with a = 7 and b = 0.1, wrapped as a model (T. Ishigami and T. Homma, ISUMA 1990).
 */
const ishigami = {
  id: "ishigami",
  title: "Ishigami's function",
  outputs: { clientLatency: { dimension: "time", meaning: "value" } },
  evaluate: ({ x, y, z }: Readonly<Record<string, number>>) => ({
    stable: true,
    outputs: { clientLatency: Math.sin(x) + 7 * Math.sin(y) ** 2 + 0.1 * z ** 4 * Math.sin(x) },
  }),
} as const;

slow("Sobol' indices match the known values of the Ishigami function", async () => {
  const { PI } = Math;
  const found = await study({ system: queue.systemAt(AT), workload: queue.workloadAt(AT) })
    .compareWith(ishigami as never, { tolerance: 0.1, inputs: (point) => point })
    .sensitivity(
      { x: [-PI, PI], y: [-PI, PI], z: [-PI, PI] },
      { ...QUIET, simulate: false, interactions: true },
    );
  const truth = { x: [0.3139, 0.5576], y: [0.4424, 0.4424], z: [0, 0.2437] };
  for (const { parameter, firstOrder, total } of found.shares ?? []) {
    const [alone, together] = truth[parameter as keyof typeof truth];
    assert.ok(Math.abs(firstOrder.mean - alone) < 0.02, `${parameter}: ${firstOrder.mean}, not ${alone}`);
    assert.ok(Math.abs(total.mean - together) < 0.02, `${parameter}: ${total.mean}, not ${together}`);
  }
  assert.match(found.headline, /The y matters most: it alone explains 44( to 45)?% of the variance/);
});

slow("a parameter with no steady state at one end of its range ranks first", async () => {
  const found = await queue.sensitivity({ serviceTime: "±10%", rate: [20, 110] }, { ...QUIET, at: AT });
  assert.match(found.headline, /^Measure the rate first, because at 110 1\/s there is no steady state: /);
  assert.equal(found.effects[0].swing, null);
  assert.ok((found.effects[1].swing?.low ?? 0) > 0);
});

slow("ranges are rounded to integers where required, and invalid ranges are rejected", async () => {
  const pool = study({
    system: ({ servers }) =>
      station({ network: networks.lan({ nodes: 1, rtt: 0 }), servers, serviceTime: 0.01 }),
    workload: ({ rate }) => workload.poisson(rate),
  });
  const options = { ...QUIET, at: { rate: 200, servers: 4 }, measure: "cpuUtilisation" };
  const { effects } = await pool.sensitivity({ servers: "±20%" }, options);
  assert.deepEqual([effects[0].from.at, effects[0].to.at], [3, 5]);
  const refused = (ranges: object, message: RegExp, more: object = {}): Promise<void> =>
    assert.rejects(() => queue.sensitivity(ranges as never, { ...QUIET, ...more }), { message });
  await refused({}, /needs a range for each uncertain parameter, such as \{ rate: \[800, 1200\] \}/);
  await refused({ rate: "20%" }, /rate must be a range such as \[800, 1200\] or "±20%", got "20%"/, {
    at: AT,
  });
  await refused(
    { rate: "±20%" },
    /rate has the range "±20%" but no base value\. Set one with \{ at: \{ rate: … \} \}/,
  );
  await refused({ rate: [60, 40] }, /rate must go from low to high, got 60 to 40/);
  await refused(
    { rate: [60, 70] },
    /rate must have its base value \(set with the "at" option\) between 60 and 70, got 50/,
    {
      at: AT,
    },
  );
  await refused({ rte: [1, 2] }, /rte must have an effect/, { at: AT });
  await refused({ serviceTime: ["9", "11"] }, /serviceTime needs a unit/, { at: AT });
});

/**
 * Compares stations with queueing models: processor sharing, preemptive and non-preemptive priorities,
 * bounded queues, and loss systems. This also tests the estimation of protocol-specific metrics.
 */
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { exponential } from "../../../../lib/core/distributions.ts";
import type { WorkloadSpec } from "../../../../lib/core/spec/system.ts";
import { workload } from "../../../../lib/core/spec/workloads.ts";
import { ms } from "../../../../lib/core/units.ts";
import { network } from "../../../../lib/input/rtt/matrix.ts";
import type { ComparableModel, CompareOptions } from "../../../../lib/measure/comparison/comparison.ts";
import { models } from "../../../../lib/models/index.ts";
import { station } from "../../../../lib/protocols/builders.ts";
import { closeWorkers } from "../../../../lib/runs/threads.ts";
import { study } from "../../../../lib/study/study.ts";

after(closeWorkers);

const SERVICE = ms(1);
const served = (settings: object) =>
  station({ network: network.lan({ nodes: 1, rtt: 0 }), serviceTime: SERVICE, ...settings });
const run = {
  seed: 11,
  precision: 0.02,
  operations: 20_000,
  warmUp: { rule: "fixed", operations: 2000 } as const,
};

type Point = { readonly load: number; readonly scv: number };
type Compared = readonly [model: ComparableModel, options: Pick<CompareOptions<Point>, "map" | "inputs">];

/** Asserts that every comparison at every point agrees within 5%, a tolerance fixed in advance. */
async function agrees(
  title: string,
  settings: object,
  arrivals: (load: number) => WorkloadSpec,
  grid: { readonly load: readonly number[]; readonly scv: readonly number[] },
  ...compared: readonly Compared[]
): Promise<void> {
  const measure = compared.flatMap(([, { map }]) => Object.keys(map ?? {}));
  const plain = study({
    title,
    system: (p: Point) => served({ ...settings, serviceScv: p.scv }),
    workload: (p: Point) => arrivals(p.load),
    units: { load: "one", scv: "one" },
  }).sweep(grid);
  const result = await compared
    .reduce((all, [model, options]) => all.compareWith(model, { tolerance: 0.05, ...options }), plain)
    .run({ ...run, measure });
  const comparisons = result.rows.flatMap((row) => row.comparisons.map((c) => ({ ...c, point: row.point })));
  assert.equal(comparisons.length, result.rows.length * measure.length);
  for (const { point, model, measure, verdict, error } of comparisons)
    assert.equal(verdict, "agrees", `${title} ${JSON.stringify(point)} ${model} ${measure}: error ${error}`);
}

const poisson = (load: number): WorkloadSpec => workload.poisson(load / SERVICE);

test("processor sharing matches M/G/1-PS, whose mean response time is insensitive to the service distribution", async () => {
  const inputs = (p: Point) => ({ arrivalRate: p.load / SERVICE, serviceTime: SERVICE });
  const map = { commitLatency: "responseTime", busyServers: "utilisation" };
  await agrees("sharing", { discipline: "sharing" }, poisson, { load: [0.8], scv: [0, 4] }, [
    models.mg1Ps,
    { map, inputs },
  ]);
});

for (const [discipline, model] of [
  ["priority", models.mg1Priority],
  ["preemptive", models.mg1Preemptive],
] as const) {
  test(`${discipline}: response times of high-priority reads and low-priority writes match Cobham's formulas`, async () => {
    const inputs = (rank: number) => (p: Point) => ({
      arrivalRates: [p.load / ms(1.5), p.load / ms(1.5)],
      serviceTimes: [ms(0.5), SERVICE],
      serviceScvs: [p.scv, p.scv],
      rank,
    });
    const half = (load: number): WorkloadSpec => workload.poisson(load / ms(0.75), { reads: 0.5 });
    const ranks = ["readResponseTime", "writeResponseTime"].map(
      (measure, i): Compared => [
        { ...model, id: `${model.id} ${i + 1}` },
        { map: { [measure]: "responseTime" }, inputs: inputs(i + 1) },
      ],
    );
    const settings = { discipline, readTime: ms(0.5) };
    await agrees(discipline, settings, half, { load: [0.8], scv: [2] }, ...ranks);
  });
}

test("a station with no waiting room matches Erlang B for any service distribution", async () => {
  const inputs = (p: Point) => ({ arrivalRate: p.load / SERVICE, serviceTime: SERVICE, servers: 4 });
  const map = { refusedShare: "blocking", busyServers: "inSystem" };
  await agrees("loss", { servers: 4, places: 4 }, poisson, { load: [3], scv: [0, 4] }, [
    models.erlangB,
    { map, inputs },
  ]);
});

test("a bounded queue matches M/M/c/K in blocking probability and latency, at and beyond saturation", async () => {
  const inputs = (p: Point) => ({
    arrivalRate: p.load / SERVICE,
    serviceTime: SERVICE,
    servers: 2,
    capacity: 6,
  });
  const map = { refusedShare: "blocking", commitLatency: "responseTime" };
  await agrees("bounded", { servers: 2, places: 6 }, poisson, { load: [2, 3], scv: [1] }, [
    models.mmck,
    { map, inputs },
  ]);
});

test("1000 servers match M/G/∞, and four servers match M/M/c", async () => {
  const at = (p: Point) => ({ arrivalRate: p.load / SERVICE, serviceTime: SERVICE });
  await agrees("many", { servers: 1000 }, poisson, { load: [3], scv: [1, 4] }, [
    models.mmInf,
    { map: { commitLatency: "responseTime", busyServers: "inSystem" }, inputs: at },
  ]);
  await agrees("several", { servers: 4 }, poisson, { load: [2, 3.2], scv: [1] }, [
    models.mmc,
    { map: { commitLatency: "responseTime" }, inputs: (p: Point) => ({ ...at(p), servers: 4 }) },
  ]);
});

test("a closed loop with think time matches mean value analysis at low, medium, and saturating load", async () => {
  const think = ms(10); // Without queueing, 11 clients would saturate the station.
  const inputs = (p: Point) => ({ demands: [SERVICE], thinkTime: think, customers: p.load });
  const map = { commitLatency: "responseTime", throughput: "throughput", busyServers: "utilisation" };
  const clients = (load: number): WorkloadSpec => workload.closed(load, { think: exponential(think) });
  await agrees("closed", {}, clients, { load: [1, 5, 20], scv: [1] }, [models.closedMva, { map, inputs }]);
});

test("a ring of three stations that forward half of their requests matches a Jackson network", async () => {
  const result = await study({
    title: "network",
    system: station({
      network: network.lan({ nodes: 3, rtt: 0 }),
      serviceTime: SERVICE,
      servers: 2,
      onward: 0.5,
    }),
    workload: (p: { readonly load: number }) =>
      workload.poisson(p.load / SERVICE, {
        clients: [
          { at: "node 0", share: 0.75 },
          { at: "node 1", share: 0.25 },
        ],
      }),
    units: { load: "one" },
  })
    .sweep({ load: [1, 1.8] })
    .compareWith(models.jackson, {
      tolerance: 0.05,
      map: { clientLatency: "responseTime" },
      inputs: ({ load }) => ({
        externalRates: [0.75, 0.25, 0].map((share) => (share * load) / SERVICE),
        serviceTimes: [SERVICE, SERVICE, SERVICE],
        servers: [2, 2, 2],
        routing: [
          [0, 0.5, 0],
          [0, 0, 0.5],
          [0.5, 0, 0],
        ],
      }),
    })
    .run({ ...run, measure: "clientLatency" });
  for (const row of result.rows)
    assert.equal(row.comparisons[0].verdict, "agrees", JSON.stringify([row.point, row.comparisons[0]]));
});

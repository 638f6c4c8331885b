/** The law "every number", for uses: each metric that has a record works in each use, or has no meaning there. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { scenario, simulation, study } from "protolab";
import { sampled } from "../../../lib/cases.fixture.ts";
import { messageOf } from "../../../lib/core/errors.ts";
import { LOAD_METRICS } from "../../../lib/measure/metrics/load-metrics.ts";
import type { Metric } from "../../../lib/measure/metrics/metric.ts";
import {
  COSTS,
  GENERAL_NAMES,
  metricIn,
  metricInfo,
  ownMetricsOf,
} from "../../../lib/measure/metrics/metrics.ts";
import { asRun } from "../../../lib/results/as-run.ts";
import { type Measured, RUN, USES } from "./metric-uses.fixture.ts";

type Subject = Pick<Measured, "subject" | "parameter" | "values" | "sides"> & {
  readonly metrics: readonly string[];
};

const LOAD = { rate: 200, operations: 300, warmUp: 50, cpuSend: 2e-4 };
const RAFT = { ...LOAD, rtts: "2ms,4ms", fsync: "1 ms", price: 0.1 };
const ON_RAFT = { parameter: "cpuReceive", values: [1e-4, 2e-4], sides: ["cpuSend", 2e-4, 3e-4] } as const;
const raft = study(scenario("raft", RAFT));

const shop = simulation("shop", { service: "4 ms", pack: "1 ms", rate: "100/s", duration: "5 s" }, (sim) => {
  const { service, pack } = sim.settings;
  const counter = sim.resource("counter", 1);
  sim.arrivals(function* () {
    const start = sim.now;
    sim.level("inside", counter.busy + counter.waiting);
    yield* counter.use(service + pack);
    sim.record("stay [s]", sim.now - start);
    sim.count("served");
  });
  sim.result("planned [s]", service + pack);
});

const isOfBytes = (name: string): boolean => ["size", "bandwidth"].includes(metricInfo(name, []).dimension);
const isLag = (name: string): boolean => metricInfo(name, []).watches === "lag";
const LOADS = [
  ...Object.keys(LOAD_METRICS),
  "replicationDelay(node=2)",
  "replicaLag(node=2)",
  "sentDataRate(node=1)",
  "utilization(node=1)",
  "utilization(role=follower)",
  "sentBytesPerOperation(role=leader)",
  "receivedMessageRate(role=follower)",
];

const SUBJECTS: Readonly<Record<string, Subject>> = {
  raft: {
    ...ON_RAFT,
    subject: raft as never,
    metrics: [
      ...GENERAL_NAMES,
      ...Object.keys(COSTS),
      ...LOADS.filter((name) => !isOfBytes(name) && !isLag(name)),
      ...ownMetricsOf("raft"),
      "capacity",
      "clientLatency.p90",
    ],
  },
  "raft's payloads": {
    ...ON_RAFT,
    subject: raft as never,
    parameter: "payload",
    values: [1000, 2000],
    metrics: LOADS.filter(isOfBytes),
  },
  "a backup": {
    ...ON_RAFT,
    subject: study(scenario("primary-backup", { ...LOAD, mode: "asynchronous" })) as never,
    parameter: "rtt",
    values: [0.01, 0.02],
    metrics: [...LOADS.filter(isLag), "replicationDelay.p90"],
  },
  "a column": {
    ...ON_RAFT,
    subject: raft.withColumn("perLoad = commitLatency / utilization") as never,
    metrics: ["perLoad"],
  },
  "a crash": {
    ...ON_RAFT,
    subject: study(
      scenario("raft", { ...RAFT, timeout: "2 s", retry: "0.2 s", operations: 600 }, [
        "crash node=leader at=0.5s",
      ]),
    ) as never,
    metrics: ["leaderElectedAfterCrash"],
  },
  "a simulation": {
    subject: study(shop) as never,
    parameter: "service",
    values: [0.003, 0.004],
    sides: ["pack", 0.001, 0.002],
    metrics: ["stay", "stay.p90", "inside", "served", "planned", "counter.utilization", "counter.wait"],
  },
};

async function measure({ metrics: _, ...on }: Subject, name: string): Promise<Measured> {
  const result = await on.subject
    .sweep({ [on.parameter]: [...on.values] })
    .run({ ...RUN, runs: 5, measure: name });
  const { protocol } = result.rows[0].system;
  const record: Metric = asRun([result], () => metricInfo(metricIn(name), [protocol]));
  return { ...on, name, record, result, rows: result.records({ metrics: name }) };
}

const PAIRS = Object.entries(SUBJECTS).flatMap(([title, subject]) =>
  subject.metrics.map((name) => ({ title, subject, name })),
);

for (const [i, { title, subject, name }] of PAIRS.entries())
  test(`${name} of ${title} means the same in every use`, async (t) => {
    const measured = await measure(subject, name);
    for (const [label, use] of sampled(Object.entries(USES), 10, i))
      await t.test(`${name}: ${label}`, async (pair) => {
        const refusal = use.refusal?.(measured);
        try {
          await use.check(measured);
        } catch (error) {
          if (!(refusal ?? use.excuse?.(measured))?.test(messageOf(error))) throw error;
          pair.diagnostic(`refused: ${messageOf(error)}`);
          return;
        }
        assert.equal(refusal, undefined, "it has no meaning here, but gave a value");
      });
  });

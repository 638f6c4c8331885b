/** The law "every number": a metric is the same as a result lists it, as a figure draws it, and as a formula is judged against it. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { protocolNamed, type scenario, study } from "protolab";
import { hasClients } from "../../../lib/core/spec/no-clients.ts";
import { hasMeans } from "../../../lib/measure/diagnosis/state.ts";
import { LOAD_METRICS } from "../../../lib/measure/metrics/load-metrics.ts";
import { hasOneLog } from "../../../lib/simulation/timed/replicas/replica-lag.ts";
import { assertAlike } from "./laws.fixture.ts";
import { lawSystems } from "./systems.fixture.ts";

const RUN = { seed: 1, workers: 1, progress: false, runs: 5 } as const;

async function check(definition: ReturnType<typeof scenario>): Promise<void> {
  const subject = study(definition).sweep({ rtt: [0.001, 0.002] });
  const hasRequests = hasClients(subject.workloadAt({ rtt: 0.001 }));
  const { protocol, settings } = subject.systemAt({ rtt: 0.001 });
  const measure = Object.keys(LOAD_METRICS).filter((name) =>
    LOAD_METRICS[name].watches === "lag"
      ? hasOneLog(protocolNamed(protocol), settings)
      : hasRequests || !name.endsWith("PerOperation"),
  );
  const simulated = await subject.run({
    ...RUN,
    measure: [...measure, "utilization(role=*)", "utilization(node=0)", "sentMessageRate(role=*)"],
    ...("rate" in subject.workloadAt({ rtt: 0.001 }).arrivals &&
      hasRequests && { operations: 100, warmUp: 20 }),
  });
  const result = simulated.withColumn("twice = 2 * dataRate");
  const listed = Object.keys(result.rows[0].measures).filter(
    (name) =>
      /^\w+(\.max|\((role|node)=.+\))?$/.test(name) &&
      result.rows.every(({ measures }) => measures[name]?.mean),
  );
  assert.ok(listed.includes("totalMessageRate") || result.rows[0].measures.totalMessageRate?.mean === 0);
  const { measures } = result.rows[0];
  const ofRoles = listed
    .filter((name) => name.startsWith("utilization(role="))
    .map((name) => Number(measures[name]?.mean));
  // A link between sites, or a lock, belongs to no role.
  assert.ok(Math.max(0, ...ofRoles) <= 1.25 * Number(measures.utilization?.high) + 1e-9, `roles: ${ofRoles}`);
  for (const metric of listed) {
    const records = result.records({ metrics: metric });
    const [{ unit, estimate }] = records;
    const chart = result.plot({ y: metric, yUnit: unit, models: false, transient: true });
    const drawn = (chart.data as { name?: string; y: unknown[] }[])
      .filter(({ name }) => name?.endsWith("simulated"))
      .at(-1);
    assertAlike(
      drawn?.y,
      records.map((record) => record.estimate),
      `${metric} as drawn`,
    );
    // Without a steady state, a figure draws a value only on request, and no model is judged.
    if (!hasMeans(result.rows[0].state)) continue;
    const judged = result.compareWith(
      `${metric} = ${2 * estimate} ${unit === "1" ? "" : unit.replace("1/s", "Hz")}`,
      {
        name: "Law",
      },
    );
    const { error } = judged.rows[0].comparisons.find(({ model }) => model === "law") ?? {};
    assert.ok(Math.abs(Number(error) + 0.5) < 1e-6, `${metric} as judged: ${error}`);
  }
}

for (const [name, make] of lawSystems(13))
  test(`every number of ${name} is listed, drawn, and judged alike`, () => check(make()));

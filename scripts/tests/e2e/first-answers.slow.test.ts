/** Plain first commands, with answers that follow from their setups by hand. */
import assert from "node:assert/strict";
import { scenario, study } from "../../../lib/index.ts";
import { slow } from "../../../lib/slow.fixture.ts";

type Settings = Parameters<typeof scenario>[1];
type Options = Parameters<ReturnType<typeof study>["run"]>[0];

const QUIET = { seed: 1, workers: 1, progress: false, runs: 5 } as const;

async function measured(
  metric: string,
  system: string,
  settings: Settings,
  options: Options,
  faults: string[] = [],
): Promise<number> {
  const result = await study(scenario(system, settings, faults)).run({
    ...QUIET,
    ...options,
    measure: metric,
  });
  return Number(result.records({ metrics: [metric] })[0].estimate);
}

const assertWithin = (value: number, low: number, high: number, what = ""): void =>
  assert.ok(value >= low && value <= high, `${what} ${value} must be from ${low} to ${high}`);

slow("a read moves as many bytes for a key that the run has not written as for one that it has", async () => {
  const load = { payload: "20 kB", readShare: 0.9, rate: 100, clients: "every node" };
  const systems: [string, Settings][] = [
    ["abd", {}],
    ["quorum-store", {}],
    ["dynamo-store", { conflicts: "last writer wins" }],
  ];
  for (const [system, own] of systems) {
    const bytesWith = (keys: number): Promise<number> =>
      measured("bytesPerOperation", system, { ...load, ...own, keys }, { operations: 200, warmUp: 100 });
    assertWithin((await bytesWith(1e6)) / (await bytesWith(1)), 0.97, 1.03, system);
  }
});

slow("a crashed asynchronous primary loses the writes that wait for its link", async () => {
  // By 10 s, the link has carried 59 of 100 writes to each replica. A run acknowledges about 292.
  const load = {
    payload: "100 kB",
    bandwidth: "10 Mbit/s",
    rate: 10,
    arrivals: "deterministic",
    timeout: "1 s",
  };
  for (const transport of ["tcp", "ideal"]) {
    const settings = { ...load, transport };
    const lost = await measured("lostWrites", "redis-sentinel", settings, { operations: 600, warmUp: 0 }, [
      "crash node=0 at=10s",
    ]);
    assertWithin(lost, 0.11, 0.17, transport);
  }
});

slow("the default warm-up swallows no crash, in an open or a closed loop", async () => {
  for (const load of [{ rate: 100 }, { users: 1, think: "10 ms" }])
    for (const options of [{}, { operations: 1000 }]) {
      const changes = await measured("leaderChanges", "raft", { ...load, timeout: "1 s" }, options, [
        "crash node=leader at=5s",
      ]);
      assertWithin(changes, 1, 1.7, JSON.stringify([load, options]));
    }
});

slow("the first election is no change of leader", async () => {
  const idle = { clients: "none" };
  assert.equal(await measured("leaderChanges", "etcd", idle, { horizon: 10 }), 0);
  assertWithin(
    await measured("leaderChanges", "etcd", idle, { horizon: 10 }, ["crash node=leader at=4s"]),
    1,
    1.7,
  );
});

slow("a table leads with the clients' latency if software delays their requests", async () => {
  const leadOf = async (system: string): Promise<string> => {
    const { mainMeasure } = await study(scenario(system, { rate: 30 })).run({
      ...QUIET,
      operations: 100,
      warmUp: 20,
    });
    return mainMeasure.measure;
  };
  assert.deepEqual([await leadOf("postgres"), await leadOf("raft")], ["clientLatency", "commitLatency"]);
});

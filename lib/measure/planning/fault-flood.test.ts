import assert from "node:assert/strict";
import { test } from "node:test";
import { scenario, study } from "../../index.ts";
import { rejectFaultFlood } from "./fault-flood.ts";

const check = (fault: string, seconds: number): void =>
  rejectFaultFlood(study(scenario("raft", { timeout: "1 s" }, [fault])).systemAt({}), seconds);

test("a recurring fault may start ten million times in a run", () => {
  const pause = "pause node=1 lasts=1ns every=1ms";
  check(`${pause} at=0s`, 9_999);
  assert.throws(() => check(`${pause} at=0s`, 10_001), /pause: must start <= 1e\+7 times in a run/);
  check(`${pause} at=2s`, 10_001);
  check(`${pause} at=0s until=9999s`, 1e6);
  assert.throws(() => check(`${pause} at=0s until=10001s`, 1e6), /must start <=/);
  check("pause node=1 at=0s lasts=1ns", 1e9);
});

test("a random fault counts once for each node", () => {
  check("crash node=1 mttf=1ms mttr=1ms", 10_000);
  assert.throws(() => check("crash node=each mttf=1ms mttr=1ms", 10_000), /got about 1\.5e\+7 in /);
});

test("floods, cores, and runs are rejected before a study starts, also if its length is unknown", async () => {
  const run = async (settings: object, faults: string[] = [], options = {}) =>
    study(scenario("raft", { timeout: "1 s", ...settings }, faults)).run({ seed: 1, workers: 1, ...options });
  for (const load of [{ rate: 100, operations: 20, warmUp: 0 }, { users: 2 }])
    await assert.rejects(run(load, ["pause node=1 at=0s lasts=1ns every=2ns"]), {
      message:
        /pause: must start <= 1e\+7 times in a run, got about 5\.0e\+8 in 1 s; increase its period of 2 ns,/,
    });
  await assert.rejects(
    run({ rate: 10, operations: 900, warmUp: 100 }, ["pause node=1 at=0s lasts=1ns every=5us"]),
    /got about 2\.0e\+7 in 100 s;/,
  );
  await assert.rejects(run({ cores: 1e9 }), /cores must be an integer >= 1 and <= 1000000, got 1000000000$/);
  await assert.rejects(run({ runs: 1e9 }), /runs must be an integer >= 1 and <= 1000000, got 1000000000$/);
  await assert.rejects(run({}, [], { minRuns: 1e9 }), /minRuns must be an integer >= 5 and <= 1000000,/);
});

test("stalls count like a fault of every node", () => {
  const system = study(scenario("raft", { stalls: "1 ms every 1 s" })).systemAt({});
  rejectFaultFlood(system, 3e6);
  assert.throws(() => rejectFaultFlood(system, 4e6), /stalls: must start <= 1e\+7 times/);
});

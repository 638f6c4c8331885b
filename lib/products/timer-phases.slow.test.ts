/** Tests that a fault at a set time falls anywhere between two heartbeats or health checks. */
import assert from "node:assert/strict";
import { test } from "node:test";
import type { ScheduledTimes } from "../core/spec/fault-types.ts";
import type { SystemSpec } from "../core/spec/system.ts";
import { protocolNamed } from "../protocols/index.ts";
import { readSystem } from "../scenario/systems.ts";
import { simulateRun } from "../simulation/timed/run.ts";
import { Moments } from "../statistics/moments.ts";

const SEEDS = Array.from({ length: 24 }, (_, i) => i + 1);
const AT = 12;

const inWorstPhase = (system: SystemSpec): SystemSpec => ({
  ...system,
  faults: (system.faults ?? []).map((one) => ({
    ...one,
    when: { ...(one.when as ScheduledTimes), phase: "worst" },
  })),
});

/** Each system, with its settings, the node that beats, the kind of its message, and its period. */
const BEATS = [
  ["haproxy", [], 0, "check", 2],
  ["etcd", [], 0, "append", 0.1],
  ["nats", [], 0, "append", 1],
  ["rabbitmq", ["heartbeatInterval=0.5s"], 0, "append", 0.5],
  ["zookeeper", [], 0, "ping", 1],
  ["postgres", ["failoverTimeout=5s", "heartbeatInterval=1s"], 0, "beat", 1],
  ["kafka", ["heartbeatInterval=2s"], 1, "alive", 2],
  ["multi-paxos", ["heartbeatInterval=0.5s"], 0, "heartbeat", 0.5],
  ["fast-paxos", ["heartbeatInterval=0.5s"], 0, "any", 0.5],
  ["chain", ["heartbeatInterval=0.5s"], 1, "renew", 0.5],
] as const;

for (const [name, texts, node, kind, period] of BEATS)
  test(`${name}: each run draws the phase of its heartbeats, and the worst one comes just before the crash`, () => {
    const { system } = readSystem("test", name, [...texts, "clients=none"], [`crash node=2 at=${AT}s`]);
    /** Returns the fraction of the period that has passed at the time of the crash. */
    const ageOf = (one: SystemSpec, seed: number): number => {
      const record = { from: AT - 2 * period, to: AT };
      const { trace } = simulateRun(protocolNamed(one.protocol), one, null, {
        seed,
        maxSeconds: AT,
        record,
      });
      const beats = (trace?.messages ?? []).filter((sent) => sent.from === node && sent.kind === kind);
      assert.ok(beats.length > 0, [...new Set(trace?.messages.map((sent) => sent.kind))].join());
      return (AT - Math.max(...beats.map(({ sent }) => sent))) / period;
    };
    const ages = SEEDS.map((seed) => ageOf(system, seed));
    assert.ok(Math.min(...ages) < 0.25 && Math.max(...ages) > 0.75 && Math.max(...ages) < 1.01, `${ages}`);
    assert.ok(ageOf(inWorstPhase(system), 1) < 0.03);
  });

/** Returns HAProxy's recovery time in each run. */
function recoveries(
  at: number,
  texts: string[] = [],
  change = (system: SystemSpec): SystemSpec => system,
): number[] {
  const settings = ["timeout=1s", "rate=100/s", ...texts];
  const { system, workload } = readSystem("test", "haproxy", settings, [`crash node=1 at=${at}s`]);
  const options = { warmUp: 0, operations: 2600, moments: ["everyoneServedAfterCrash"] };
  return SEEDS.map(
    (seed) =>
      simulateRun(protocolNamed(system.protocol), change(system), workload, { ...options, seed }).own[
        "everyoneServedAfterCrash"
      ],
  );
}

test("HAProxy recovers in 10 to 12 s at any time of the crash, and in 12 s in the worst phase", () => {
  for (const at of [10.1, 11.9]) {
    const times = recoveries(at);
    assert.ok(Math.min(...times) > 9.8 && Math.max(...times) < 12.1, `${times}`);
    assert.ok(Math.abs(Moments.of(times).mean - 11) < 0.4, `${times}`);
  }
  assert.ok(recoveries(11.9, [], inWorstPhase).every((time) => time > 11.8));
});

test("the worst phase holds although sending the checks delays the next ones", () => {
  const texts = ["clients=none", "servers=20", "inter=100ms"];
  const { system } = readSystem("test", "haproxy", texts, [`crash node=2 at=${AT}s`]);
  const options = { seed: 1, maxSeconds: AT, record: { from: AT - 0.005, to: AT } };
  const { trace } = simulateRun(protocolNamed(system.protocol), inWorstPhase(system), null, options);
  assert.equal(trace?.messages.filter(({ kind }) => kind === "check").length, 20);
});

test("two designs get the same phases", () => {
  const [few, many] = ["servers=3", "servers=5"].map((servers) => recoveries(10, [servers]));
  assert.ok(
    few.every((time, run) => Math.abs(time - many[run]) < 0.3),
    `${few} and ${many}`,
  );
});

test("a short first period fails no health check that is still on its way", () => {
  const settings = ["timeout=10s", "rate=10/s", "rtt=1.9s", "servers=3"];
  const { system, workload } = readSystem("test", "haproxy", settings, ["crash node=1 at=100s"]);
  for (const seed of SEEDS) {
    const options = { seed, warmUp: 0, operations: 100, record: { from: 0, to: 10 } };
    const { trace } = simulateRun(protocolNamed(system.protocol), system, workload, options);
    const jobs = (trace?.messages ?? []).filter(
      ({ from, kind, sent }) => from === 0 && kind !== "check" && sent < 6,
    );
    const counts = [1, 2, 3].map((server) => jobs.filter(({ to }) => to === server).length);
    assert.ok(Math.max(...counts) - Math.min(...counts) <= 1, `${counts}`);
  }
});

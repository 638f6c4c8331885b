/** Tests TCP with heartbeats, under overload and loss, and with messages that exceed the window. */
import assert from "node:assert/strict";
import { test } from "node:test";
import type { StudyRow } from "../results/row.ts";
import { slow } from "../slow.fixture.ts";
import { study } from "../study/study.ts";
import { type ScenarioSettings, scenario } from "./scenario.ts";

async function rowOf(settings: ScenarioSettings, system = "raft"): Promise<StudyRow> {
  const all = { rtt: 0.1, payload: 1e6, runs: 5, operations: 20, warmUp: 2, ...settings };
  return (await study(scenario(system, all)).run({ seed: 1, workers: 1 })).rows[0];
}

const warned = ({ warnings }: StudyRow): string => warnings.map(({ message }) => message).join("\n");

slow("heartbeats do not prevent slow start", async () => {
  const { measures } = await rowOf({ transport: "tcp", tcpSlowStart: true, users: 1, think: 5 });
  // 691 packets need seven rounds, which begin with 10 and double.
  const seconds = Number(measures.commitLatency?.mean);
  assert.ok(seconds > 0.65 && seconds < 0.85, `${seconds}`);
});

slow("an overloaded point names the TCP window that limits it", async () => {
  const overload = { rate: 1000, operations: 400, warmUp: 100 };
  assert.match(warned(await rowOf({ ...overload, bandwidth: 1e10 })), /TCP window of node 0 is saturated/);
  assert.doesNotMatch(warned(await rowOf({ ...overload, rtt: 0.001, payload: 1e5 })), /TCP window/);
});

test("small messages under packet loss warn of the missing timeouts", async () => {
  assert.match(
    warned(await rowOf({ transport: "tcp", packetLoss: 0.01, payload: 100, rate: 2 })),
    /lower bounds/,
  );
});

slow("after its last wait for the window, a model sends only the rest of a message", async () => {
  for (const system of ["raft", "epaxos"]) {
    const { predictions } = await rowOf(
      { transport: "tcp", clients: "leader", payload: 1e7, rate: 0.01, operations: 10 },
      system,
    );
    // Three full windows, then 563 kB and their headers at 1 Gbit/s, and the round trip.
    const seconds = Number(predictions[0].outputs?.commitLatency);
    assert.ok(Math.abs(seconds / 0.4048 - 1) < 0.01, `${system}: ${seconds}`);
  }
});

slow("heartbeats on an incoming link do not delay a large message", async () => {
  const settings = { transport: "tcp", nodes: 3, bandwidth: 1e8, rtt: 0.01, users: 1, lease: 100 };
  const { measures } = await rowOf({ ...settings, clients: "leader", heartbeatInterval: 0.01 }, "chain");
  // Two hops of 85 ms and 5 ms each.
  assert.ok(
    Math.abs(Number(measures.commitLatency?.mean) / 0.18 - 1) < 0.01,
    `${measures.commitLatency?.mean}`,
  );
});

slow("rare losses limit even a short run", async () => {
  const lossy = { transport: "tcp", packetLoss: 1e-5, rtt: 0.05, payload: 1e5, users: 20, nodes: 2 };
  const { measures } = await rowOf({ ...lossy, operations: 300, warmUp: 50 });
  // A window of √(3/2p) = 387 packets carries 112 writes per second.
  assert.ok(Math.abs(Number(measures.throughput?.mean) / 112 - 1) < 0.25, `${measures.throughput?.mean}`);
});

slow("values above the window warn if their clients are distant", async () => {
  const large = { testbed: "regions", payload: 1e7, rate: 0.1, operations: 10 };
  assert.match(warned(await rowOf({ ...large, clients: "Tokyo" })), /clients have no window/);
  assert.doesNotMatch(warned(await rowOf({ ...large, clients: "Washington DC" })), /no window/);
});

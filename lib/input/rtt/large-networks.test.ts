/** Tests networks that come from coordinates, a graph, or a function. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { longestRtt } from "../../core/spec/longest-rtt.ts";
import { pairDelayOf } from "../../core/spec/pair-delays.ts";
import { canonicalJson, type NetworkSpec } from "../../core/spec/system.ts";
import { workload } from "../../core/spec/workloads.ts";
import { ms } from "../../core/units.ts";
import { protocolNamed } from "../../protocols/index.ts";
import { buildSystem } from "../../protocols/system.ts";
import { simulateRun } from "../../simulation/timed/run.ts";
import { slow } from "../../slow.fixture.ts";
import { network } from "./matrix.ts";

/** Three nodes on a line, at 0, 3, and 10 ms. */
const AT = [0, 3, 10];
const LINES: Readonly<Record<string, (options?: object) => NetworkSpec>> = {
  coordinates: (options) =>
    network.fromCoordinates({ points: AT.map((x) => [0.6 * x, 0.8 * x]), perUnit: "1 ms", ...options }),
  graph: (options) =>
    network.fromGraph({
      edges: [
        [0, 1, "3 ms"],
        [2, 1, 0.007],
      ],
      ...options,
    }),
  function: (options) =>
    network.fromFunction({ nodes: 3, oneWay: (a, b) => ms(Math.abs(AT[a] - AT[b])), ...options }),
};

/** Returns the latencies of lone writes to Raft in milliseconds, after the network has passed through JSON. */
function latenciesOn(links: NetworkSpec, clients: string, operations = 2): number[] {
  const raft = protocolNamed("raft");
  const system = buildSystem(raft, { network: JSON.parse(JSON.stringify(links)) });
  const latencies: number[] = [];
  const completion = (_: number, client: number): number => latencies.push(Number((1e3 * client).toFixed(6)));
  simulateRun(raft, system, workload.deterministic(7, { clients }), { seed: 1, operations, completion });
  return latencies;
}

const delayIn = ({ pairDelays }: NetworkSpec) =>
  pairDelayOf((pairDelays as NonNullable<typeof pairDelays>).source);

for (const [name, build] of Object.entries(LINES)) {
  slow(`messages and clients have the delays of the ${name}`, () => {
    assert.deepEqual(latenciesOn(build(), "leader"), [6, 6]);
    assert.deepEqual(latenciesOn(build(), "node 2"), [26, 26]);
    // Clients without a node have the mean delay, which is 20/3 ms.
    assert.deepEqual(latenciesOn(build(), "WAN"), [19.333333, 19.333333]);
    assert.ok(Math.abs(longestRtt(build(), "nodes") - 0.02) < 1e-12);
  });

  test(`jitter varies the delays of the ${name} around each pair's mean`, () => {
    const latencies = latenciesOn(build({ jitter: 0.1 }), "leader", 400);
    const mean = latencies.reduce((sum, one) => sum + one) / 400;
    const deviation = Math.sqrt(latencies.reduce((sum, one) => sum + (one - mean) ** 2, 0) / 400);
    assert.ok(
      Math.abs(mean - 6) < 0.1 && Math.abs(deviation - 0.3 * Math.SQRT2) < 0.06,
      `${mean} ± ${deviation}`,
    );
  });
}

test("neighbors use their edge, and other nodes the shortest path, which may pass routers", () => {
  const edges = [
    [0, 1, 9],
    [0, 3, 1],
    [3, 1, 2],
    [1, 2, 4],
    [3, 4, 8],
    [4, 2, 1],
  ];
  const links = network.fromGraph({ edges, nodes: 3 });
  const delay = delayIn(links);
  assert.deepEqual(
    [links.placement.length, delay(0, 1), delay(1, 0), delay(0, 2), delay(2, 0)],
    [3, 9, 9, 7, 7],
  );
});

test("the values that a function uses are part of the network's identity", () => {
  const scaled = (unit: number): string =>
    canonicalJson(network.fromFunction({ nodes: 2, oneWay: (from) => unit * from }).pairDelays?.source);
  assert.equal(scaled(1), scaled(1));
  assert.notEqual(scaled(1), scaled(2));
});

test("bad networks are rejected with their cause", () => {
  let calls = 0;
  const bad: readonly (readonly [() => unknown, RegExp])[] = [
    [() => network.fromCoordinates({ points: [[0, 0], [1]], perUnit: 1 }), /points\[1\] must be 2 numbers/],
    [() => network.fromCoordinates({ points: [[0], [1]] } as never), /perUnit must be/],
    [
      () =>
        network.fromGraph({
          edges: [
            [0, 1, 1],
            [2, 3, 1],
            [2, 3, 1],
          ],
        }),
      /no path from 0 to 2/,
    ],
    [() => network.fromGraph({ edges: [[0, 1]] }), /edges\[0\] must be two vertices/],
    [() => network.fromGraph({ edges: [[0, 1, -1]] }), /edges\[0\]\[2\] must be >= 0/],
    [
      () => network.fromFunction({ nodes: 2, oneWay: (a, b) => a - b }),
      /oneWay\(0, 1\) must be seconds >= 0, got -1/,
    ],
    [() => network.fromFunction({ nodes: 2, oneWay: () => Math.random() }), /uses Math.random/],
    [() => network.fromFunction({ nodes: 2, oneWay: () => calls++ }), /must always return the same delay/],
  ];
  for (const [build, message] of bad) assert.throws(build, message);
});

test("a matrix without place has one node at each site", () => {
  assert.deepEqual(
    network.fromMatrix({
      sites: ["a", "b"],
      rtt: [
        [0, 0.01],
        [0.01, 0],
      ],
    }).placement,
    [0, 1],
  );
});

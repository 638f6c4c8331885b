import assert from "node:assert/strict";
import { test } from "node:test";
import { empirical, exponential, lognormal, mixture, uniform } from "../../core/distributions.ts";
import { canonicalJson } from "../../core/spec/system.ts";
import { slow } from "../../slow.fixture.ts";
import { scenario } from "../scenario.ts";

const built = (...given: Parameters<typeof scenario>): string => {
  const { system, workload } = scenario(...given);
  return canonicalJson([system(), workload()]);
};
const regions = { rttMatrix: "ibm-cloud-regions-2026", within: "1 ms" };
const twoSpeeds = mixture([
  { weight: 0.5, of: 0.001 },
  { weight: 0.5, of: exponential(0.002) },
]);

const CASES: readonly (readonly [system: string, structured: object, texts: object])[] = [
  ["raft", { testbed: "regions", sites: ["Tokyo", "London"] }, { sites: "Tokyo,London" }],
  ["raft", { clients: ["node 0", "node 2"] }, { clients: "node 0,node 2" }],
  ["raft", { rtts: [0.01, "20 ms"] }, { rtts: "10 ms,20 ms" }],
  [
    "raft",
    { ...regions, place: { "Sao Paulo": 2, Tokyo: 1 }, clients: { Tokyo: 3, "Sao Paulo": 1 } },
    { place: "Sao Paulo=2,Tokyo=1", clients: "Tokyo=3,Sao Paulo=1" },
  ],
  ["raft", { oneWay: uniform(0.01, 0.02) }, { oneWay: "uniform(min=10 ms, max=20 ms)" }],
  ["raft", { fsync: { p50: 0.001, p99: "4 ms" } }, { fsync: "p50 1 ms, p99 4 ms" }],
  ["raft", { payload: lognormal({ p50: 1024, p99: 4096 }) }, { payload: "lognormal(p50=1 KiB, p99=4 KiB)" }],
  ["raft", { rtt: twoSpeeds }, { rtt: "mixture(50% 1 ms, 50% exponential(mean=2 ms))" }],
  ["balancer", { serviceTime: exponential(0.0005) }, { serviceTime: "exponential(mean=500 us)" }],
  ["proof-of-work", { nodes: 3, miners: [1, 2, 3] }, { miners: "[1,2,3]" }],
  [
    "services",
    { services: { web: { steps: [{ work: exponential(0.001) }] } } },
    { services: '{"web":{"steps":[{"work":{"distribution":"exponential","mean":0.001}}]}}' },
  ],
];

slow("a list, an object, or a distribution builds the same system as its text", () => {
  for (const [system, structured, texts] of CASES) {
    const expected = built(system, { ...structured, ...texts });
    assert.equal(built(system, { ...structured }), expected);
    assert.equal(
      built(system, () => ({ ...structured })),
      expected,
    );
    assert.equal(built({ design: { system, ...structured } }), expected);
  }
});

test("a distribution without a text form keeps all its values", () => {
  assert.match(built("raft", { fsync: empirical([0.001, 0.007]) }), /"values":\[0.001,0.007\]/);
});

test("a list for a single value points to sweep, and other objects are rejected", () => {
  assert.throws(() => scenario("raft", { nodes: [3, 5] }), /use study\(…\)\.sweep\(\{ nodes:/);
  assert.throws(() => scenario("raft", { nodes: { count: 3 } }), /nodes must be a number, a string/);
  assert.throws(() => scenario("raft", { fsync: { p50: 2, p99: 1 } }), /scenario: fsync: .*p99/);
  // @ts-expect-error
  assert.throws(() => scenario("raft", { site: ["Tokyo"] }), /unknown setting "site".*sites/);
});

import assert from "node:assert/strict";
import { test } from "node:test";
import { exponential } from "../../core/distributions.ts";
import { fault } from "../../core/spec/faults.ts";
import { disk } from "../../core/spec/machines.ts";
import { networks } from "../../core/spec/networks.ts";
import type { SystemSpec, WorkloadSpec } from "../../core/spec/system.ts";
import { protocolNamed } from "../../protocols/index.ts";
import { buildSystem } from "../../protocols/system.ts";
import { simulateRun } from "../../simulation/timed/run.ts";
import { slow } from "../../slow.fixture.ts";
import { shapesFor } from "../laws/shapes.ts";
import { geographyFormula, isUneven } from "../print/geography.ts";
import { screenedFor, WORKLOAD } from "../structures.fixture.ts";
import { askingNearest } from "../topologies.fixture.ts";
import { subjectOf } from "../trace/subject.ts";
import { graphsOf } from "./graph.ts";
import { quickStream } from "./replay.ts";
import { predict } from "./sampling.ts";
import { Scorer } from "./scoring.ts";
import { PlacementSearch } from "./search.ts";
import { isMet, learnTrigger, type Trigger } from "./triggers.ts";

const SITES = [..."abcdef"];
const pause = async (): Promise<void> => {};
const load = (rate: number, at = ["leader"]): WorkloadSpec => ({
  ...WORKLOAD,
  reads: 0,
  keys: 1e6,
  arrivals: { process: "poisson", rate },
  clients: at.map((site) => ({ at: site, share: 1 / at.length })),
});
const near = (actual: number, expected: number, tolerance: number): void =>
  assert.ok(Math.abs(actual / expected - 1) < tolerance, `${actual} is not ${expected}`);
const rtt = SITES.map((_, i) =>
  SITES.map((_, j) => (i === j ? 0.001 : 0.01 + 0.1 * quickStream(i + j, i * j).uniform())),
);

function placed(name: string, sites: Iterable<string>, settings: object = {}, jitter = 0): SystemSpec {
  const network = networks.fromMatrix({
    sites: SITES,
    rtt,
    jitter,
    place: Object.fromEntries([...sites].map((site) => [site, 1])),
  });
  return buildSystem(protocolNamed(name), { network, disk: disk.fsync(0.002), ...settings });
}

function simulatedMean(system: SystemSpec, workload: WorkloadSpec, operations = 2): number {
  let sum = 0;
  const completion = (_commit: number, client: number): void => {
    sum += client;
  };
  simulateRun(protocolNamed(system.protocol), system, workload, {
    seed: 1,
    warmUp: 6,
    operations,
    history: "off",
    completion,
  });
  return sum / operations;
}
const spaced = (site: string): WorkloadSpec => ({
  ...load(1, [site]),
  arrivals: { process: "deterministic", rate: 1.03 },
});

test("nested, overlapping, and weighted quorums are learned exactly", () => {
  const inputs = [0, 1, 2, 3, 4, 5, 6, 7, 8];
  const rows = [0, 3, 6].map((first) => inputs.slice(first, first + 3));
  const columns = [0, 1, 2].map((first) => [first, first + 3, first + 6]);
  const count = (groups: number[][], least: number, set: readonly Trigger[]): number =>
    groups.filter((group) => group.filter((x) => set.includes(x)).length >= least).length;
  const conditions: ((set: readonly Trigger[]) => boolean)[] = [
    (set) => count(rows, 2, set) >= 2,
    (set) => count(rows, 3, set) > 0 && count(columns, 3, set) > 0,
    (set) => count(rows, 3, set) > 0 && count(rows, 1, set) === 3,
    (set) => count([inputs.slice(0, 5), inputs.slice(2)], 3, set) === 2,
    (set) => (set as number[]).reduce((sum, x) => sum + 1 + (x % 4), 0) > 10,
    (set) => set.length >= 5 && count(rows, 1, set) === 3,
  ];
  for (const fires of conditions) {
    const trigger = learnTrigger(inputs, fires);
    for (let bits = 0; bits < 512; bits++) {
      const set = inputs.filter((x) => (bits >> x) & 1);
      assert.equal(isMet(trigger, set), fires(set), `${fires} on ${set}`);
    }
  }
});

slow("Raft's formula is in terms of n", () => {
  const system = placed("raft", "abcde");
  const { text, latex } = geographyFormula(
    subjectOf(system, load(1), { seed: 1, pause }),
    graphsOf(system, load(1)),
    "write",
  );
  assert.equal(text, "R(c, L) + the (⌊n/2⌋ + 1)-th smallest of {R(L, j) + t_fsync for j ≠ L; t_fsync}");
  assert.match(latex, /smallest\}_\{\\lfloor n\/2 \\rfloor\+1\}/);
});

slow("a rank that does not name its setting says for which value it holds", () => {
  const { network } = placed("raft", "abcde");
  const formulaFor = (system: SystemSpec) =>
    geographyFormula(subjectOf(system, load(1), { seed: 1, pause }), graphsOf(system, load(1)), "write");
  const { text, onlyFor } = formulaFor(askingNearest("peers")({ network, peers: 2 }));
  assert.deepEqual([/the 2nd smallest/.test(text), onlyFor], [true, ["peers = 2"]]);
  assert.deepEqual(formulaFor(placed("flexible-paxos", "abcde", { quorum: 2 })).onlyFor, ["quorum = 2"]);
  assert.deepEqual(formulaFor(placed("raft", "abcde")).onlyFor, ["the default quorum"]);
});

slow("a quorum of the nearest nodes is the k-th smallest round trip, for the requests of every site", () => {
  const workload = load(1, [..."abcde"]);
  const formulaFor = (system: SystemSpec, variables: string[]) => {
    const { screened, near: shapes } = shapesFor(
      screenedFor(subjectOf(system, workload, { seed: 1, pause }), { variables }),
      0,
    );
    const { text, share, nodes } = geographyFormula(
      screened.subject,
      graphsOf(system, workload),
      "write",
      shapes,
    );
    assert.deepEqual([share, nodes], [1, [5, 6, 7, 8, 9]]);
    return text;
  };
  const own = askingNearest("f")({ network: placed("raft", "abcde").network, disk: disk.fsync(0.002) });
  assert.equal(formulaFor(own, ["f"]), "R(c, L) + the f-th smallest of {R(L, j) for j ≠ L} + t_fsync");
  assert.match(
    formulaFor(placed("epaxos", "abcde", { thrifty: true }), []),
    /^R\(c, L\) .*the \(q_fast − 1\)-th smallest of \{R\(L, j\) for j ≠ L\} \+ t_fsync$/,
  );
});

slow("the idle latency agrees with the simulation, also if the protocol measures its peers", () => {
  for (const system of [
    placed("abd", "abcde"),
    placed("chain", "abcd"),
    placed("epaxos", "abcde", { fastVotes: "named" }),
  ])
    near(
      predict(system, load(0.001, ["f"]), undefined, 10).client.mean,
      simulatedMean(system, spaced("f")),
      0.001,
    );
});

slow("in-order links and group commit add to the latency under load", () => {
  const system = placed("raft", "abc", { disk: disk.fsync(0.01) }, 0.2);
  near(predict(system, load(500), undefined, 4000).client.mean, simulatedMean(system, load(500), 4000), 0.02);
});

slow("the slowest of five exponential disks has the mean and the p99 of their maximum", () => {
  const system = buildSystem(protocolNamed("quorum-store"), {
    network: networks.lan({ nodes: 5, rtt: 0 }),
    disk: disk.fsync(exponential(0.005)),
    write: 5,
  });
  const { mean, p99 } = predict(system, load(0.01), undefined, 15_000).commit;
  near(mean, (0.005 * 137) / 60, 0.015);
  near(p99, -0.005 * Math.log(1 - 0.99 ** 0.2), 0.04);
  assert.deepEqual([isUneven(system), isUneven({ ...system, disk: null })], [true, false]);
});

slow("a quorum skips a crashed or slow follower, but a chain needs a timeout", () => {
  const node = rtt[0][1] < rtt[0][2] ? 1 : 2;
  const mean = (name: string, sites: string, one: object): number =>
    predict(placed(name, sites, { faults: [one] }), load(0.001), undefined, 10).commit.mean;
  for (const one of [fault.crash({ node, at: 1 }), fault.slowDisk({ node, at: 1, factor: 100 })])
    near(mean("raft", "abc", one), rtt[0][3 - node] + 0.002, 1e-6);
  assert.equal(mean("chain", "abcd", fault.crash({ node, at: 1 })), Infinity);
  assert.throws(() => predict(placed("calvin", "abc"), load(1)), /wait for a timer/);
});

slow("the search finds the same optimum as simulating every placement", async () => {
  const sites = [..."abcd"];
  const clients = [..."aef"];
  const all = sites
    .flatMap((a) => sites.flatMap((b) => sites.map((c) => [a, b, c])))
    .filter((one) => new Set(one).size === 3);
  const goal = {
    servers: 3,
    masters: 0,
    allowed: [0, 1, 2, 3],
    required: [],
    minRegions: 3,
    statistic: "mean",
    survives: false,
  } as const;
  for (const [name, distinct] of [
    ["raft", 12],
    ["abd", 4],
  ] as const) {
    const seen = (at: readonly string[]): number =>
      clients.reduce((sum, site) => sum + simulatedMean(placed(name, at), spaced(site)), 0);
    const system = placed(name, "abc");
    const workload = load(1, clients);
    const scorer = new Scorer(system, workload, graphsOf(system, workload));
    const { best, exhaustive, evaluated } = await new PlacementSearch(scorer, goal).run(pause);
    assert.deepEqual([exhaustive, evaluated], [true, distinct]);
    near(seen(best[0].sites.map((site) => SITES[site])), Math.min(...all.map(seen)), 1e-6);
    const local = await new PlacementSearch(scorer, { ...goal, required: [3] }).run(pause, 1);
    assert.ok(!local.exhaustive && local.best.length > 0 && local.best.every((one) => one.sites.includes(3)));
  }
});

/** Checks quorum-system load, latency, and availability against hand calculations and known results. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { randomStreams } from "../../core/random/random.ts";
import { slow } from "../../slow.fixture.ts";
import { models } from "../index.ts";
import { minimise } from "./linear-program.ts";
import { quorums, readQuorums } from "./quorum-sets.ts";
import { leastLatency, leastLoad, loadOf } from "./quorum-strategy.ts";

const near = (ours: number, wanted: number, message = ""): void =>
  assert.ok(Math.abs(ours - wanted) <= 1e-9 * Math.max(1, Math.abs(wanted)), `${message} ${ours}, ${wanted}`);

test("minimise solves the dual of a textbook problem and rejects an infeasible one", () => {
  // Chvátal, Linear Programming (1983), p. 13: the maximum of 5x + 4y + 3z is 13. The dual attains it at (1,
  // 0, 1).
  const columns = [
    [2, 3, 1],
    [4, 1, 2],
    [3, 4, 2],
  ];
  const { value, amounts } = minimise([5, 11, 8], columns, [5, 4, 3]);
  near(value, 13);
  assert.deepEqual(
    [...amounts].map((amount) => Number(amount.toFixed(9))),
    [1, 0, 1],
  );
  assert.throws(() => minimise([1], [[-1]], [1]), /must have an optimal solution, got status "infeasible"/);
});

slow("for random systems, the strategy achieves the reported load and respects the lower bound", () => {
  const stream = randomStreams(3).stream("systems");
  for (let run = 0; run < 150; run++) {
    const nodes = 3 + stream.integer(5);
    const reads = Array.from({ length: 1 + stream.integer(5) }, () =>
      Array.from({ length: 1 + stream.integer(3) }, () => stream.integer(nodes)),
    );
    const system = readQuorums("test", { reads });
    const time = (): number[] => Array.from({ length: system.nodes }, () => 0.1 + stream.uniform());
    const share = stream.uniform();
    const problem = { system, mix: [[share, 1]] as const, readTimes: time(), writeTimes: time() };
    const { load, shares } = leastLoad(problem);
    for (const part of [shares.reads, shares.writes])
      near(
        part.reduce((a, b) => a + b, 0),
        1,
        "shares",
      );
    near(loadOf(problem, shares, share), load, `run ${run}`);
    // No other strategy has a lower load. Check the uniform one.
    const even = (length: number): Float64Array => new Float64Array(length).fill(1 / length);
    const plain = { reads: even(system.reads.length), writes: even(system.writes.length) };
    assert.ok(loadOf(problem, plain, share) >= load - 1e-10);
    // With no load limit, the strategy picks the fastest quorums.
    const delays = time();
    const fastest = (masks: readonly number[]): number =>
      Math.min(...masks.map((mask) => Math.max(...delays.map((d, i) => ((mask >> i) & 1) * d))));
    const wanted = share * fastest(system.reads) + (1 - share) * fastest(system.writes);
    near(leastLatency(problem, delays, 1e6), wanted, "latency");
    const rates = (times: readonly number[]): number[] => times.map((one) => 1 / one);
    const model = models.quorumLoad({
      quorums: { reads },
      readShare: share,
      readCapacity: rates(problem.readTimes),
      writeCapacity: rates(problem.writeTimes),
    });
    near(model.capacity, 1 / load);
    const highest = Math.max(...rates(problem.readTimes), ...rates(problem.writeTimes));
    near(model.load, load * highest);
    assert.ok(model.loadBound <= model.load * (1 + 1e-9), `bound ${model.loadBound} of ${model.load}`);
  }
});

test("grid loads match a hand calculation, and one strategy serves all read/write mixes", () => {
  // Three rows of two nodes. Reads load a node with probability 1/3 and writes with 1/2, at half of the
  // operations each.
  near(models.quorumLoad({ quorums: quorums.grid(3, 2) }).load, 1 / 6 + 1 / 4);
  const rowa = quorums.readOneWriteAll(4);
  const mix = models.quorumLoad({
    quorums: rowa,
    readShare: [
      [1, 0.5],
      [0, 0.5],
    ],
  });
  near(mix.load, (1 / 4 + 1) / 2);
  near(mix.capacity, (4 + 1) / 2);
  // Reads use node 0 with probability x, and otherwise node 1. The mean load, (max(x, 1 − x) + 1)/2, may
  // exceed 3/4 by 10%.
  const lopsided = { quorums: { reads: [[0], [1]] }, latencies: [1, 3], slack: 0.1 };
  const halves: readonly (readonly [number, number])[] = [
    [1, 0.5],
    [0, 0.5],
  ];
  near(models.quorumLoad({ ...lopsided, readShare: halves }).load, 0.75);
  near(models.quorumLoad({ ...lopsided, readShare: halves }).latency, (0.65 * 1 + 0.35 * 3 + 3) / 2);
  // With 50% slack in the load, the slow node 2 is never used.
  const slow = { quorums: quorums.majority(3), latencies: [1, 1, 7] };
  near(models.quorumLoad(slow).latency, 5);
  near(models.quorumLoad({ ...slow, slack: 0.5 }).latency, 1);
});

test("derived, weighted, tree, and plane quorums are correct, and invalid systems are rejected", () => {
  const { writes } = readQuorums("q", {
    reads: [
      [0, 1],
      [2, 3],
    ],
  });
  assert.deepEqual(
    [...writes].sort((a, b) => a - b),
    [0b0101, 0b0110, 0b1001, 0b1010],
  );
  assert.deepEqual(quorums.weighted([2, 1, 1], 3, 2).reads, [
    [0, 1],
    [0, 2],
  ]);
  assert.deepEqual(quorums.weighted([2, 1, 1], 3, 2).writes, [[0], [1, 2]]);
  assert.deepEqual(quorums.tree(2).reads, [
    [0, 1],
    [0, 2],
    [1, 2],
  ]);
  for (const order of [2, 3]) {
    const { reads } = quorums.projectivePlane(order);
    assert.ok(
      reads.every((line, i) =>
        reads.every((other, j) => i === j || line.filter((p) => other.includes(p)).length === 1),
      ),
    );
  }
  const refused = (given: Parameters<typeof readQuorums>[1], message: string): void =>
    assert.throws(() => models.quorumLoad({ quorums: given }), { message });
  refused(
    [[0, 1], [2]],
    "quorumLoad: quorums: every read quorum must intersect every write quorum, got [0,1] and [2]",
  );
  refused(
    { reads: [[0], [-1]] },
    "quorumLoad: quorums.reads[1] must be a list of nodes, integers from 0 to 29, got [-1]",
  );
  assert.throws(() => quorums.weighted([1, 1, 1], 1, 2), /read must be an integer from 2 to 3, got 1/);
});

test("availability and resilience match closed forms for majorities and grids", () => {
  for (const nodeAvailability of [0, 0.9, 0.999, 1]) {
    const { readUnavailability } = models.quorumSystemAvailability({
      quorums: quorums.majority(5),
      nodeAvailability,
    });
    const { availability } = models.quorumAvailability({ nodes: 5, quorum: 3, nodeAvailability });
    near(1 - readUnavailability, availability);
  }
  const grid = models.quorumSystemAvailability({ quorums: quorums.grid(2, 3), nodeAvailability: 0.9 });
  near(grid.readAvailability, 1 - (1 - 0.9 ** 3) ** 2);
  near(grid.writeAvailability, 1 - (1 - 0.9 ** 2) ** 3);
  assert.deepEqual([grid.readResilience, grid.writeResilience], [1, 2]);
});

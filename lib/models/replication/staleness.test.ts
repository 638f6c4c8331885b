import assert from "node:assert/strict";
import { test } from "node:test";
import { few } from "../../cases.fixture.ts";
import { type Distribution, exponential, mixture, pareto, uniform } from "../../core/distributions.ts";
import { RandomStream } from "../../core/random/random.ts";
import { slow } from "../../slow.fixture.ts";
import { kStaleness } from "./k-staleness.ts";
import { quorumStaleness } from "./quorum-staleness.ts";

interface Drawn {
  readonly stale: number;
  readonly read: number;
  readonly write: number;
}

/**
 * Estimates staleness and latency by Monte Carlo, as the PBS paper does. Each write is followed by one read.
 */
function drawn(n: number, r: number, w: number, ways: readonly Distribution[], after: number): Drawn {
  const random = new RandomStream(1, 2, 3, 4);
  const [send, acknowledge, ask, answer] = ways;
  const draws = 60_000;
  let stale = 0;
  let read = 0;
  let write = 0;
  for (let i = 0; i < draws; i++) {
    const replicas = Array.from({ length: n }, () => {
      const reached = send.sample(random);
      const asked = ask.sample(random);
      return {
        reached,
        acknowledged: reached + acknowledge.sample(random),
        asked,
        answered: asked + answer.sample(random),
      };
    });
    const ended = replicas.map(({ acknowledged }) => acknowledged).sort((a, b) => a - b)[w - 1];
    const first = replicas.sort((a, b) => a.answered - b.answered).slice(0, r);
    if (first.every(({ reached, asked }) => reached > ended + after + asked)) stale++;
    read += first[r - 1].answered;
    write += ended;
  }
  return { stale: stale / draws, read: read / draws, write: write / draws };
}

slow("staleness and latency match Monte Carlo for a range of distributions", () => {
  const heavy = mixture([
    { weight: 0.6, of: exponential(0.005) },
    { weight: 0.4, of: pareto({ minimum: 0.001, shape: 2.5 }) },
  ]);
  const quick = exponential(0.001);
  for (const [n, r, w, ways, after] of few([
    [3, 1, 1, [heavy, quick, quick, quick], 0],
    [3, 1, 2, [heavy, quick, quick, quick], 0.004],
    [3, 2, 1, [heavy, heavy, quick, quick], 0],
    [5, 2, 2, [heavy, quick, heavy, uniform(0, 0.01)], 0.001],
  ] as const)) {
    const [send, acknowledge, ask, answer] = ways;
    const given = { replicas: n, read: r, write: w, send, acknowledge, ask, answer, after };
    const { staleRead, readLatency, writeLatency } = quorumStaleness(given);
    const lots = drawn(n, r, w, ways, after);
    const error = Math.sqrt((lots.stale * (1 - lots.stale)) / 60_000);
    assert.ok(Math.abs(staleRead - lots.stale) < 4 * error + 0.01 * lots.stale, `${staleRead} ${lots.stale}`);
    assert.ok(Math.abs(readLatency / lots.read - 1) < 0.01, `${readLatency} ${lots.read}`);
    assert.ok(Math.abs(writeLatency / lots.write - 1) < 0.01, `${writeLatency} ${lots.write}`);
  }
});

slow(
  "intersecting quorums are never stale, and reads after visibleAfter are fresh with the given probability",
  () => {
    const base = { replicas: 3, send: exponential(0.005), probability: 0.99 } as const;
    assert.equal(quorumStaleness({ ...base, read: 2, write: 2 }).staleRead, 0);
    assert.equal(quorumStaleness({ ...base, read: 3, write: 1, writeRate: "100/s" }).staleShare, 0);
    const { visibleAfter } = quorumStaleness(base);
    const { staleRead } = quorumStaleness({ ...base, after: visibleAfter });
    assert.ok(Math.abs(staleRead - 0.01) < 1e-6, `${staleRead}`);
    // For rare writes, the stale fraction is proportional to the write rate.
    const [rare, more] = ["0.1/s", "1/s"].map(
      (writeRate) => quorumStaleness({ ...base, writeRate }).staleShare,
    );
    assert.ok(Math.abs(more / rare / 10 - 1) < 0.02, `${rare} ${more}`);
  },
);

test("kStaleness matches the paper and is zero for intersecting quorums", () => {
  const fresh = (read: number, write: number, versions: number): string =>
    kStaleness({ replicas: 3, read, write, versions }).freshRead.toFixed(4);
  // Bailis et al. 2012, §3.1.
  assert.deepEqual(
    [fresh(1, 1, 2), fresh(1, 1, 3), fresh(1, 2, 1), fresh(2, 1, 1)],
    ["0.5556", "0.7037", "0.6667", "0.6667"],
  );
  assert.equal(kStaleness({ replicas: 3, read: 2, write: 2 }).staleRead, 0);
});

/** Measures the cost and the reliability of the searches against real grids and closed forms. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { scenario, study } from "../../index.ts";
import type { PointShape } from "../../measure/planning/points.ts";
import { queue } from "../../scenario/queue.fixture.ts";
import type { Study } from "../../study/study.ts";
import type { ValidityResult } from "./holds-result.ts";
import { MM1, RUN } from "./validity.fixture.ts";

const compared = queue().compareWith(MM1, { tolerance: 0.05 });
const spaced = (from: number, to: number, count: number): number[] =>
  Array.from({ length: count }, (_, i) => from + ((to - from) * i) / (count - 1));

/** Returns the operations of an ordinary sweep, at the precision that the manual advises for verdicts. */
async function sweepCost(swept: Study<PointShape>, run: object): Promise<number> {
  const { rows } = await swept.run({
    ...RUN,
    ...run,
    precision: 0.025,
    maxRuns: 100,
    controlVariate: true,
    histories: false,
  });
  return rows.reduce((sum, row) => sum + row.replications * (row.operations + row.warmUp), 0);
}

/** Asserts that every boundary of the M/M/1 model brackets the closed form |ρ(C² − 1)/2| = 5%. */
function assertExact({ boundaries }: ValidityResult): void {
  const error = ({ rate, serviceScv = 0 }: PointShape): number =>
    Math.abs((Number(rate) * (Number(serviceScv) - 1)) / 2000);
  for (const { inside, outside } of boundaries)
    assert.ok(
      error(inside) <= 0.05 && (outside === null || error(outside) >= 0.05),
      JSON.stringify([inside, outside]),
    );
}

test("one parameter takes at most a fifth of the operations of an equally fine grid", async (t) => {
  const run = { ...RUN, operations: 2000 };
  const search = { ...run, over: { rate: [20, 800] } } as const;
  const found = await compared.whereItHolds(search);
  const exhaustive = await compared.whereItHolds({ ...search, grid: 129, refine: 1 });
  const sweep = await sweepCost(compared.sweep({ rate: spaced(20, 800, 129) }), run);
  t.diagnostic(`search ${found.operations}, same rule on the grid ${exhaustive.operations}, sweep ${sweep}`);
  assert.equal(found.boundaries.length, 1);
  assertExact(found);
  assert.ok(found.operations <= Math.min(exhaustive.operations, sweep) / 5);
});

test("two parameters take at most a fifth of the operations of an equally fine grid", async (t) => {
  const search = { ...RUN, over: { rate: [20, 260], serviceScv: [0, 0.4] }, grid: 4 } as const;
  const found = await compared.whereItHolds(search);
  const axes = { rate: spaced(20, 260, 25), serviceScv: spaced(0, 0.4, 25) };
  const sweep = await sweepCost(compared.sweep(axes), {});
  t.diagnostic(`search ${found.operations}, sweep ${sweep}`);
  assert.ok(found.boundaries.length >= 4);
  assertExact(found);
  assert.ok(found.operations <= sweep / 5);
});

test("the bracket contains the exact boundary for at least 19 of 20 seeds", async (t) => {
  let hits = 0;
  for (let seed = 1; seed <= 20; seed++) {
    const { boundaries } = await compared.whereItHolds({ ...RUN, seed, over: { rate: [25, 400] }, grid: 3 });
    const [{ inside, outside }] = boundaries;
    if (boundaries.length === 1 && Number(inside.rate) <= 100 && Number(outside?.rate) >= 100) hits++;
  }
  t.diagnostic(`${hits} of 20`);
  assert.ok(hits >= 19);
});

test("both searches give the same bytes on any number of workers", async () => {
  const run = { ...RUN, grid: 3, refine: 4, operations: 200 };
  const settings = { nodes: 5, rate: "100/s" };
  const both = async (workers: number): Promise<string> =>
    JSON.stringify([
      await compared.whereItHolds({
        ...run,
        workers,
        over: { rate: "auto", serviceScv: [0, 0.5] },
        maxRuns: 10,
      }),
      await study(scenario(["raft", "chain"], settings)).crossover({
        ...run,
        workers,
        over: { payload: "1KiB:256KiB" },
      }),
    ]);
  assert.equal(await both(2), await both(1));
});

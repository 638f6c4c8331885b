import assert from "node:assert/strict";
import { test } from "node:test";
import { runOnce, simulation } from "../../index.ts";
import { slow } from "../../slow.fixture.ts";
import { addHold, type Holds } from "./holds.ts";

test("a run keeps the 50 longest holds, in descending order", () => {
  const holds: Holds = { peers: 1, slots: 1, count: 0, held: 0, waited: 0, longest: [] };
  for (let i = 0; i < 101; i++) addHold(holds, (37 * i) % 101, 2);
  const longest = Array.from({ length: 50 }, (_, i) => 100 - i);
  assert.deepEqual(holds, { peers: 1, slots: 1, count: 101, held: 5050, waited: 202, longest });
});

slow("holds count after the warm-up, by the kind of their resource, unless its queue has a limit", () => {
  const shop = simulation("shop", { warmUp: "10 s" }, (sim) => {
    const [first, second, lock] = ["desk1", "desk2", "lock"].map((name) => sim.resource(name));
    const pair = sim.resource("pair", 2);
    const small = sim.resource("small", 1, { limit: 1 });
    sim.spawn(function* () {
      yield* first.use(11);
      yield* sim.all([first.use(1), first.use(1), second.use(3), small.use(4), pair.use(5)]);
      for (const one of [lock, pair]) {
        yield* one.acquire();
        yield* sim.sleep(7);
        one.release();
      }
    });
  });
  assert.deepEqual(runOnce(shop, { seed: 1 }).holds, {
    deskN: { peers: 2, slots: 1, count: 3, held: 5, waited: 1, longest: [3, 1, 1] },
    lock: { peers: 1, slots: 1, count: 1, held: 7, waited: 0, longest: [7] },
    pair: { peers: 1, slots: 2, count: 1, held: 5, waited: 0, longest: [5] },
  });
});

slow("eight resources whose names differ only in a number are sampled as one kind", () => {
  const kindsOf = (count: number): string[] => {
    const farm = simulation("farm", { rate: "100/s" }, (sim) => {
      const all = Array.from({ length: count }, (_, i) => sim.resource(`server${i}`));
      sim.arrivals(() => sim.random.pick(all).use(0.01));
    });
    return runOnce(farm, { seed: 1, operations: 500 }).load?.resources.map(({ name }) => name) ?? [];
  };
  assert.equal(kindsOf(7).length, 7);
  assert.deepEqual(kindsOf(8), ['queue "serverN"']);
});

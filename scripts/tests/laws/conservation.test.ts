/** The law "conservation": slots, items, and requests are neither lost nor made, whatever ends a wait or a process. */
import assert from "node:assert/strict";
import { test } from "node:test";
import {
  type Channel,
  type Operation,
  type Process,
  type Resource,
  runOnce,
  type Sim,
  type Stock,
  simulation,
} from "protolab";
import { cases } from "../../../lib/cases.fixture.ts";

type Work = Parameters<Sim["spawn"]>[0];

/** Random processes that each return what they take. The run's seed chooses them. */
class Crowd {
  readonly sim: Sim<object>;
  readonly pools: readonly Resource[];
  readonly inbox: Channel<number>;
  readonly tokens: Stock;
  /** The processes that believe they hold a slot, by pool. */
  readonly inside = [0, 0];
  readonly taken: number[] = [];
  made = 0;
  overbooked = 0;

  constructor(sim: Sim<object>) {
    this.sim = sim;
    this.pools = [sim.resource("lock"), sim.resource("pool", 2)];
    this.tokens = sim.stock("tokens", 2, { limit: 2, refill: 1 });
    this.inbox = sim.channel("inbox");
  }

  /** Whole seconds make many ties. */
  time(): number {
    return this.sim.random.integer(3);
  }

  /** Nests a plain wait in a way that keeps it plain. */
  nested(wait: Work): Work {
    const { sim } = this;
    const forms = [
      () => sim.all([wait]),
      () => sim.first([wait]),
      () => sim.all([wait, sim.sleep(this.time())]),
    ];
    if (sim.random.bernoulli(0.5)) return this.nested(sim.random.pick(forms)());
    return sim.random.pick([wait, () => wait as never]);
  }

  *inSlots(...pools: number[]): Process {
    for (const at of pools) this.overbooked += Number(++this.inside[at] > this.pools[at].slots);
    try {
      yield* this.sim.sleep(this.time());
    } finally {
      for (const at of pools) this.inside[at]--;
    }
  }

  *failing(at: number): Process {
    yield* this.inSlots(at);
    throw new RangeError("planned");
  }

  *returning(at: number): Process {
    yield* this.sim.sleep(this.time());
    this.pools[at].release();
  }

  *withBoth(): Process {
    const { sim, pools } = this;
    if (!(yield* sim.within(this.time(), this.nested(sim.all(pools.map((pool) => pool.acquire())))))) return;
    yield* this.inSlots(0, 1);
    for (const pool of pools) pool.release();
  }

  *handingOver(at: number): Process {
    yield* this.pools[at].acquire();
    this.sim.spawn(this.returning(at));
    yield* this.sim.sleep(this.time());
  }

  *consuming(): Process {
    const got = yield* this.sim.within(this.time(), this.nested(this.inbox.take()));
    for (const [item] of JSON.stringify(got).matchAll(/(?<!"index":\d*)\d+/g)) this.taken.push(Number(item));
  }

  *anything(): Process {
    const { sim } = this;
    for (let left = 3; left > 0; left--) {
      const at = sim.random.integer(2);
      const pool = this.pools[at];
      const steps = [
        () => pool.use(this.inSlots(at)),
        () => pool.use(this.failing(at)),
        () => sim.within(this.time(), this.nested(pool.use(sim.sleep(1e6)))),
        () => this.withBoth(),
        () => this.handingOver(at),
        () => this.consuming(),
        () => sim.within(this.time(), this.nested(this.tokens.take(2))),
        () => sim.sleep(Number(this.inbox.offer(this.made++)) * this.time()),
      ];
      this.overbooked += Number(this.tokens.level > 2);
      try {
        yield* sim.random.pick(steps)() as Process;
      } catch (error) {
        if (!(error instanceof RangeError)) throw error;
      }
    }
  }

  *sometimesCanceled(): Process {
    const { sim } = this;
    const task = sim.spawn(this.anything());
    yield* sim.sleep(this.time() + this.time());
    this.inbox.offer(this.made++);
    if (sim.random.bernoulli(0.5)) task.cancel();
  }
}

test("slots and items are conserved under timeouts, exceptions, cancellations, and handovers", () => {
  const crowded = simulation("crowded", {}, function* (sim) {
    const crowd = new Crowd(sim);
    for (let i = 0; i < 8; i++) sim.spawn(crowd.sometimesCanceled());
    yield* sim.sleep(1000);
    const { pools, inbox, taken, made, overbooked } = crowd;
    const items = [...taken, ...inbox.drain()];
    const held = pools.reduce((sum, { busy, waiting }) => sum + busy + waiting, 0);
    return {
      held,
      overbooked,
      lost: made - new Set(items).size,
      doubled: items.length - new Set(items).size,
    };
  });
  for (let seed = 0; seed < cases(3000); seed++) {
    const { held, overbooked, lost, doubled } = runOnce(crowded, { seed }).own;
    assert.deepEqual(
      { seed, held, overbooked, lost, doubled },
      { seed, held: 0, overbooked: 0, lost: 0, doubled: 0 },
    );
  }
});

test("each measured request gives one outcome and one sample, however long it takes", () => {
  const flaky = simulation("flaky", { rate: "20/s" }, (sim) => {
    sim.arrivals(function* () {
      const start = sim.now;
      const fails = sim.random.bernoulli(0.3);
      yield* sim.sleep(sim.random.pick([0.01, 3]));
      sim.record("failed", fails);
      if (fails) sim.fail();
      else sim.record("reply", sim.now - start);
    });
  });
  for (let seed = 0; seed < cases(100); seed++) {
    const { own, history, operations } = runOnce(flaky, {
      seed,
      warmUp: 30,
      ...(seed % 2 ? { duration: 4 } : { operations: 80 }),
    });
    const measured = history.filter((one) => one.measured);
    const times = measured.flatMap(({ outcome, invoked, completed }) =>
      outcome === "ok" ? completed - invoked : [],
    );
    assert.equal(operations.issued, operations.ok + operations.failed + operations.inProgress);
    assert.equal(own.failed, (measured.length - times.length) / measured.length);
    assert.ok(Math.abs(own.reply - times.reduce((a, b) => a + b) / times.length) < 1e-9);
  }
});

test("what one request reports for others is neither lost nor ignored in silence", () => {
  const batching = simulation("batching", { rate: "100/s" }, (sim) => {
    const waiting: Operation[] = [];
    sim.arrivals(function* (request) {
      if (waiting.push(request) > 1) return;
      for (;;) {
        yield* sim.sleep(0.2);
        for (const other of waiting.splice(1)) sim.fail(other);
        sim.record("flushed", 7);
      }
    });
  });
  const { own, findings } = runOnce(batching, { seed: 1, warmUp: 50, operations: 100 });
  assert.deepEqual([own.flushed, Object.keys(findings ?? {})], [7, ["late-failure"]]);
});

/** Logical clocks against what caused what in random executions, by search; and the bounds of the hybrid one's paper. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { fault } from "../../core/faults.ts";
import { networks } from "../../core/networks.ts";
import { RandomStream } from "../../core/random.ts";
import { ms } from "../../core/units.ts";
import { type RunResult, simulateRun } from "../../simulation/timed/run.ts";
import { causalMessages } from "../builders.ts";
import { protocolNamed } from "../index.ts";
import {
  type HybridTime,
  happenedBefore,
  isBeforeHybrid,
  nextHybrid,
  nextLamport,
  nextVector,
  type VectorTime,
} from "./logical-clocks.ts";

interface Event {
  readonly node: number;
  readonly shown: number;
  readonly lamport: number;
  readonly vector: VectorTime;
  readonly hybrid: HybridTime;
  /** By index: every event that it may have been caused by. */
  readonly past: ReadonlySet<number>;
}

/** A random execution of a few nodes, whose physical clocks are up to `skew` ticks apart. */
function execution(random: RandomStream, nodes: number, length: number, skew: number): Event[] {
  const events: Event[] = [];
  const last = new Array<number>(nodes).fill(-1);
  const ahead = Array.from({ length: nodes }, () => random.integer(skew + 1));
  let time = 100;
  for (let i = 0; i < length; i++) {
    time += random.integer(2);
    const node = random.integer(nodes);
    // A receipt of any earlier event's message, or an event of its own.
    const from = random.integer(2) === 0 || i === 0 ? -1 : random.integer(i);
    const heard = from >= 0 && events[from].node !== node ? events[from] : undefined;
    const before = events[last[node]];
    const shown = time + ahead[node];
    const past = new Set([...(before?.past ?? []), ...(heard?.past ?? [])]);
    if (before !== undefined) past.add(last[node]);
    if (heard !== undefined) past.add(from);
    events.push({
      node,
      shown,
      past,
      lamport: nextLamport(before?.lamport ?? 0, heard?.lamport),
      vector: nextVector(before?.vector ?? new Array<number>(nodes).fill(0), node, heard?.vector),
      hybrid: nextHybrid(before?.hybrid ?? { physical: -1, counter: 0 }, shown, heard?.hybrid),
    });
    last[node] = i;
  }
  return events;
}

test("who may have caused an event has the lesser time; by vector clocks nobody else has", () => {
  const random = new RandomStream(1, 2, 3, 4);
  for (let run = 0; run < 60; run++) {
    const events = execution(random, 2 + random.integer(4), 50, 5);
    for (const [i, a] of events.entries())
      for (const [j, b] of events.entries()) {
        const isCause = b.past.has(i);
        assert.equal(happenedBefore(a.vector, b.vector), isCause, `${i} and ${j}`);
        if (isCause) assert.ok(a.lamport < b.lamport && isBeforeHybrid(a.hybrid, b.hybrid));
      }
  }
});

test("a hybrid time is the greatest physical one that its event knows of, ahead by the skew at most; its counter counts events of that time (Kulkarni et al. 2014, Theorems 2 to 4)", () => {
  const random = new RandomStream(1, 2, 3, 4);
  for (let run = 0; run < 100; run++) {
    const skew = random.integer(8);
    const events = execution(random, 2 + random.integer(4), 60, skew);
    for (const { hybrid, shown, past } of events) {
      const known = [...past].map((i) => events[i]);
      assert.equal(hybrid.physical, Math.max(shown, ...known.map((event) => event.shown)));
      assert.ok(hybrid.physical - shown >= 0 && hybrid.physical - shown <= skew);
      const sharing = known.filter((event) => event.hybrid.physical === hybrid.physical).length;
      assert.ok(hybrid.counter <= sharing);
    }
  }
});

/** Four nodes that send a thousand messages each, a hundred a second. */
const run = (given: Omit<Parameters<typeof causalMessages>[0], "network">): RunResult =>
  simulateRun(
    protocolNamed("causal-messages"),
    causalMessages({ network: networks.lan({ nodes: 4, oneWay: ms(1) }), ...given }),
    null,
    { seed: 1 },
  );

test("a message costs 8 bytes by Lamport's clock or a hybrid one, and 8 a node by a vector clock", () => {
  const { bytes } = protocolNamed("causal-messages");
  const message = { kind: "message", times: { vector: [0, 0, 0, 0] } };
  const of = (clock: string): number => bytes(message, { clock, headerBytes: 64 }) - 64;
  assert.deepEqual([of("lamport"), of("hybrid"), of("vector")], [8, 8, 32]);
});

test("hybrid times stay within the skew, and their counters rise with the rate and the skew", () => {
  const [together, apart, often] = [{}, { skew: ms(5) }, { skew: ms(5), messageRate: 1000 }].map(
    (given) => run(given).own,
  );
  for (const { hybridWithinSkew } of [together, apart, often]) assert.equal(hybridWithinSkew, 1);
  assert.ok(together.hybridCounter < 0.001 && apart.hybridCounter > 0.1);
  assert.ok(often.hybridCounter > 2 * apart.hybridCounter);
  const shares = Array.from({ length: 9 }, (_, counter) => apart[`counter${counter}Share`]);
  assert.ok(Math.abs(shares.reduce((sum, share) => sum + share, 0) - 1) < 1e-12);
});

test("all wall clocks are set back by a second: hybrid ones stand still for it, and go on in order", () => {
  const { own, seconds } = run({ faults: [fault.clock({ node: "each", at: 5, offset: -1 })] });
  // Ahead by half a second on average, for one second.
  assert.ok(Math.abs(own.hybridAhead * seconds - 0.5) < 0.1, `${own.hybridAhead * seconds}`);
  assert.ok(Math.abs((1 - own.hybridWithinSkew) * seconds - 1) < 0.2);
});

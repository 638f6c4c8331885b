/**
 * Checks logical clocks against the true happened-before relation of random executions, and the hybrid
 * clock's published bounds.
 */
import assert from "node:assert/strict";
import { test } from "node:test";
import { RandomStream } from "../../core/random/random.ts";
import { fault } from "../../core/spec/faults.ts";
import { networks } from "../../core/spec/networks.ts";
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
  /** Indices of all events that happened before this one. */
  readonly past: ReadonlySet<number>;
}

/** Generates a random execution on nodes whose physical clocks differ by up to `skew` ticks. */
function execution(random: RandomStream, nodes: number, length: number, skew: number): Event[] {
  const events: Event[] = [];
  const last = new Array<number>(nodes).fill(-1);
  const ahead = Array.from({ length: nodes }, () => random.integer(skew + 1));
  let time = 100;
  for (let i = 0; i < length; i++) {
    time += random.integer(2);
    const node = random.integer(nodes);
    // Either a local event, or the receipt of a message sent by any earlier event.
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

test("all clocks satisfy the clock condition, and vector clocks also satisfy its converse", () => {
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

test("a hybrid timestamp is the highest physical time in the causal past, within the skew, and has a bounded counter (Kulkarni et al. 2014, Theorems 2 to 4)", () => {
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

/** Runs four nodes that each send 1000 messages at 100/s. */
const run = (given: Omit<Parameters<typeof causalMessages>[0], "network">): RunResult =>
  simulateRun(
    protocolNamed("causal-messages"),
    causalMessages({ network: networks.lan({ nodes: 4, oneWay: ms(1) }), ...given }),
    null,
    { seed: 1 },
  );

test("a timestamp takes 8 bytes with a Lamport or hybrid clock, and 8 per node with a vector clock", () => {
  const { bytes } = protocolNamed("causal-messages");
  const message = { kind: "message", times: { vector: [0, 0, 0, 0] } };
  const of = (clock: string): number => bytes(message, { clock, headerBytes: 64 }) - 64;
  assert.deepEqual([of("lamport"), of("hybrid"), of("vector")], [8, 8, 32]);
});

test("hybrid timestamps stay within the skew, and their counters grow with the message rate and the skew", () => {
  const [together, apart, often] = [{}, { skew: ms(5) }, { skew: ms(5), messageRate: 1000 }].map(
    (given) => run(given).own,
  );
  for (const { hybridWithinSkew } of [together, apart, often]) assert.equal(hybridWithinSkew, 1);
  assert.ok(together.hybridCounter < 0.001 && apart.hybridCounter > 0.1);
  assert.ok(often.hybridCounter > 2 * apart.hybridCounter);
  const shares = Array.from({ length: 9 }, (_, counter) => apart[`counter${counter}Share`]);
  assert.ok(Math.abs(shares.reduce((sum, share) => sum + share, 0) - 1) < 1e-12);
});

test("if all wall clocks jump back by a second, hybrid clocks pause for that second and stay in order", () => {
  const { own, seconds } = run({ faults: [fault.clock({ node: "each", at: 5, offset: -1 })] });
  // They lead by 0.5 s on average, for one second.
  assert.ok(Math.abs(own.hybridAhead * seconds - 0.5) < 0.1, `${own.hybridAhead * seconds}`);
  assert.ok(Math.abs((1 - own.hybridWithinSkew) * seconds - 1) < 0.2);
});

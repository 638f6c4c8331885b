import assert from "node:assert/strict";
import { test } from "node:test";
import { randomStreams } from "../core/random/random.ts";
import type { FaultSpec } from "../core/spec/fault-types.ts";
import { fault } from "../core/spec/faults.ts";
import { networks } from "../core/spec/networks.ts";
import { gossip } from "../protocols/builders.ts";
import { protocolNamed } from "../protocols/index.ts";
import type { AnyProtocol } from "./protocol.ts";
import { LinkSet, reachOf } from "./timed/faults/link-faults.ts";
import { type RunResult, simulateRun } from "./timed/run.ts";

const MANY = 20_000;
const half = Array.from({ length: MANY / 2 }, (_, node) => node);

function spread(faults: readonly FaultSpec[], protocol = protocolNamed("gossip")): RunResult {
  const system = gossip({ network: networks.lan({ nodes: MANY, rtt: 0.01 }), mode: "push-pull", faults });
  return simulateRun(protocol, system, null, { seed: 1, maxSeconds: 20 });
}

test("gossip among 20,000 nodes completes only after a partition heals, and drops the expected messages", () => {
  const { own, messages } = spread([
    fault.partition({ groups: [half], at: 0, lasts: 12 }),
    fault.loss({ probability: 0.01 }),
  ]);
  assert.ok(own.untilAllKnow > 12 && own.untilAllKnow < 19, `${own.untilAllKnow} s`);
  // For 12 s, half of all messages cross the partition. Of the rest, 1% are lost.
  const cut = 0.5 * 12 * MANY;
  assert.ok(Math.abs(messages.dropped - cut) < 0.05 * cut, `${messages.dropped} lost, ${cut} expected`);
});

test("hundreds of crashed nodes learn the rumor after they restart", () => {
  const crashes = half.slice(1, 301).map((node) => fault.crash({ node, at: 1, lasts: 14 }));
  const { own, faults } = spread(crashes);
  assert.ok(own.untilAllKnow > 15 && own.untilAllKnow < 19, `${own.untilAllKnow} s`);
  assert.equal(faults.marks.length, 600);
});

test("in a large cluster, an invariant is checked on each node as it changes", () => {
  const protocol = protocolNamed("gossip");
  const wrong = MANY - 7;
  let asked = 0;
  const watched: AnyProtocol = {
    ...protocol,
    boot: (context, durable) => Object.assign(protocol.boot(context, durable), { id: context.self }),
    always: {
      neverThere: (nodes, changed) => {
        asked++;
        assert.ok(changed !== undefined, "a full check ran instead of an incremental one");
        const { id, knows } = changed as { id?: number; knows: number };
        return nodes.length > MANY || id !== wrong || knows === 0;
      },
    },
  };
  assert.throws(() => spread([], watched), /invariant neverThere must hold, got a violation at \d/);
  assert.ok(asked > MANY);
});

test("reachOf agrees with a brute-force check of every pair", () => {
  const random = randomStreams(7).stream("test");
  for (let round = 0; round < 200; round++) {
    const nodes = 2 + random.integer(8);
    const node = (): number => random.integer(nodes);
    const groups = [[node()], [node(), node()].filter((one) => one > 3)];
    const cuts = [
      new LinkSet(fault.partition({ groups, at: 0 }), nodes),
      new LinkSet(fault.cut({ links: [[0, 1]], at: 0 }), nodes),
    ].slice(random.integer(3));
    const alone = random.uniform() < 0.5 ? [node()] : [];
    const isUp = Array.from({ length: nodes }, () => random.uniform() < 0.8);
    const isCut = (from: number, to: number): boolean =>
      from !== to && (alone.includes(from) || cuts.some((links) => links.has(from, to)));
    const expected = isUp.map((up, one) =>
      up ? isUp.filter((other, to) => other && !isCut(one, to) && !isCut(to, one)).length : 0,
    );
    assert.deepEqual(reachOf(isUp, cuts, alone, isCut), expected);
  }
});

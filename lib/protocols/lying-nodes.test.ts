/**
 * Tests Byzantine nodes and nodes that run a known bug, using a small protocol based on quorum certificates.
 */
import assert from "node:assert/strict";
import { test } from "node:test";
import { cases } from "../cases.fixture.ts";
import { fault } from "../core/spec/faults.ts";
import { networks } from "../core/spec/networks.ts";
import { workload } from "../core/spec/workloads.ts";
import { campaign } from "../fuzzing/campaign.ts";
import type { Operation } from "../simulation/protocol.ts";
import { simulateRun } from "../simulation/timed/run.ts";
import { slow } from "../slow.fixture.ts";
import { defineProtocol } from "./define-protocol.ts";
import { Certificates, type Vote } from "./parts/certificates.ts";

interface Block {
  readonly write: Operation;
  readonly variant: number;
}
type Message = { kind: "propose"; block: Block } | { kind: "vote"; vote: Vote<Block> };

const faultsBorne = (nodes: number): number => Math.floor((nodes - 1) / 3);

/**
 * Node 0 proposes, and a block commits with n − f votes. A Byzantine leader proposes two blocks, and a
 * Byzantine voter votes for both.
 */
const certified = defineProtocol({
  name: "certified",
  entry: "leader",
  answers: "none",
  maxByzantine: faultsBorne,
  rules: { mayVote: (voted: ReadonlySet<number>, id: number): boolean => !voted.has(id) },
  boot: ({ nodes }) => ({
    certificates: new Certificates<Block>(nodes - faultsBorne(nodes)),
    voted: new Set<number>(),
  }),
  bytes: (_message: Message) => 64,
  request(_node, write, context) {
    if (context.self !== 0) return context.refuse(write, 0);
    const blocks = [0, context.isByzantine ? 1 : 0].map((variant) => ({ write, variant }));
    for (let to = 0; to < context.nodes; to++)
      context.send(to, { kind: "propose", block: blocks[context.isByzantine ? to % 2 : 0] });
    if (!context.isByzantine) return;
    for (const block of blocks)
      for (let to = 0; to < context.nodes; to++) context.send(to, { kind: "propose", block });
  },
  messages: {
    propose(node, { block }, _from, context) {
      if (!context.isByzantine && !context.rules.mayVote(node.voted, block.write.id)) return;
      node.voted.add(block.write.id);
      const vote = node.certificates.sign(block, context);
      context.broadcast({ kind: "vote", vote });
      context.send(context.self, { kind: "vote", vote });
    },
    vote(node, { vote }, _from, context) {
      const certificate = node.certificates.add(vote);
      if (certificate === null) return;
      const { write, variant } = certificate.of;
      context.claim("block", write.id, variant);
      if (context.self === 0) context.reply(write, write.id);
    },
  },
  mutants: { "votes-twice": { rules: { mayVote: () => true } } },
});

const network = networks.lan({ nodes: 4, rtt: 0.001 });
const run = (...faults: Parameters<typeof fault.byzantine>[0][]) => {
  const system = certified({ network, faults: faults.map(fault.byzantine) });
  const load = workload.poisson(100, { timeout: 1 });
  return simulateRun(certified.protocol, system, load, { seed: 1, operations: 50 });
};

test("one Byzantine node of four is tolerated, but two make nodes commit different blocks", () => {
  assert.equal(run().operations.ok, 50);
  run({ node: 0, at: 0 });
  assert.throws(() => run({ node: [0, 1], at: 0 }), {
    message: /^certified: claim block for slot \d+ must stay/,
  });
  assert.throws(() => run({ node: { share: 1 }, at: 0, bug: "votes-thrice" }), {
    message: /unknown bug "votes-thrice" \(known: votes-twice/,
  });
});

test("a node that runs a known bug counts as Byzantine: harmless alone, but unsafe with a Byzantine leader", () => {
  // With an equivocating leader, one more node that votes twice is enough for two certificates.
  assert.throws(() => run({ node: 0, at: 0 }, { node: 1, at: 0, bug: "votes-twice" }), {
    message: /claim block/,
  });
  assert.equal(run({ node: 1, at: 0, bug: "votes-twice" }).operations.ok, 50);
});

slow(
  "walks and fault schedules make as many nodes Byzantine as the protocol declares that it tolerates",
  () => {
    const runs = { walks: cases(3000), schedules: 2, nodes: 4 };
    assert.equal(campaign(certified.protocol, runs).walks.violations, 0);
    const tooMany = { ...certified.protocol, maxByzantine: () => 2 };
    assert.ok(campaign(tooMany, { ...runs, schedules: 0 }).walks.violations > 0);
  },
);

test("a fault can crash a fraction of the nodes, each once", () => {
  const watch = defineProtocol({
    name: "crashing",
    durable: { empty: () => ({}), store: () => {} },
    boot: () => ({}),
    request: () => {},
    messages: {},
  });
  const many = networks.lan({ nodes: 40, rtt: 0.001 });
  const faults = [
    fault.crash({ node: { share: 0.25 }, at: 1 }),
    fault.crash({ node: [0, 1], at: 2, lasts: 1 }),
  ];
  const { faults: log } = simulateRun(watch.protocol, watch({ network: many, faults }), null, {
    seed: 1,
    maxSeconds: 5,
  });
  const struck = log.spans.filter(({ from }) => from === 1).map(({ node }) => node);
  assert.deepEqual([struck.length, new Set(struck).size], [10, 10]);
  assert.deepEqual(
    log.spans.filter(({ from }) => from === 2).map(({ node }) => node),
    [0, 1],
  );
});

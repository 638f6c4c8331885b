import assert from "node:assert/strict";
import { test } from "node:test";
import { few, thorough } from "../../cases.fixture.ts";
import { fault } from "../../core/spec/faults.ts";
import { cpu } from "../../core/spec/machines.ts";
import { networks } from "../../core/spec/networks.ts";
import type { RunResult } from "../../simulation/timed/run.ts";
import { simulateRun } from "../../simulation/timed/run.ts";
import { Moments } from "../../statistics/moments.ts";
import { gossip } from "../builders.ts";
import { protocolNamed } from "../index.ts";

type Given = Omit<Parameters<typeof gossip>[0], "network">;

const RTT = 0.002;

function spread(nodes: number, seed: number, given: Given = {}): RunResult {
  const system = gossip({ network: networks.lan({ nodes, rtt: RTT }), ...given });
  return simulateRun(protocolNamed("gossip"), system, null, { seed });
}

/** Returns the distribution of the number of nodes that learn the rumor in one round. */
type Round = (nodes: number, informed: number) => number[];

/** Push: each informed node contacts one peer, as in throwing balls into bins. */
const pushRound: Round = (nodes, informed) => {
  let chances = [1];
  for (let caller = 0; caller < informed; caller++) {
    const next = new Array<number>(chances.length + 1).fill(0);
    chances.forEach((chance, learned) => {
      const hits = Math.max(0, nodes - informed - learned) / (nodes - 1);
      next[learned] += chance * (1 - hits);
      next[learned + 1] += chance * hits;
    });
    chances = next;
  }
  return chances;
};

/** Pull: each uninformed node contacts one peer, and learns the rumor if that peer is informed. */
const pullRound: Round = (nodes, informed) => {
  let chances = [1];
  for (let caller = informed; caller < nodes; caller++) {
    const hits = informed / (nodes - 1);
    const next = new Array<number>(chances.length + 1).fill(0);
    chances.forEach((chance, learned) => {
      next[learned] += chance * (1 - hits);
      next[learned + 1] += chance * hits;
    });
    chances = next;
  }
  return chances;
};

/** Returns the expected total reward until all nodes are informed, from the Markov chain on their number. */
function expected(nodes: number, round: Round, reward: (informed: number) => number): number {
  const from = new Array<number>(nodes + 1).fill(0);
  for (let informed = nodes - 1; informed >= 1; informed--) {
    const chances = round(nodes, informed);
    const rest = chances.reduce((sum, chance, learned) => {
      return learned === 0 || chance === 0 ? sum : sum + chance * from[informed + learned];
    }, 0);
    from[informed] = (reward(informed) + rest) / (1 - chances[0]);
  }
  return from[1];
}

const RUNS = 2000;

for (const [mode, round, sent, delays] of few([
  ["push", pushRound, (informed: number) => informed, 1],
  // Pull requests only. The replies are added below, exactly one for each node except the first.
  ["pull", pullRound, (informed: number, nodes: number) => nodes - informed, 2],
] as const))
  test(`${mode} in aligned rounds matches its Markov chain in rounds and messages`, () => {
    for (const nodes of [2, 3, 8, 20]) {
      const rounds = new Moments();
      const messages = new Moments();
      for (let seed = 0; seed < RUNS; seed++) {
        const { own, messages: all } = spread(nodes, seed, { mode, aligned: true });
        const count = own.untilAllKnow - (delays * RTT) / 2;
        assert.ok(Math.abs(count - Math.round(count)) < 1e-9, `${count} is not a whole number of rounds`);
        rounds.add(count);
        messages.add(all.sent);
        assert.equal(own.messagesPerNode, all.sent / nodes);
      }
      const answers = mode === "pull" ? nodes - 1 : 0;
      const laws = [
        [rounds, expected(nodes, round, () => 1)],
        [messages, answers + expected(nodes, round, (informed) => sent(informed, nodes))],
      ] as const;
      for (const [{ mean, standardDeviation }, law] of laws)
        assert.ok(
          Math.abs(mean - law) <= (4 * standardDeviation) / Math.sqrt(RUNS) + 1e-9,
          `${nodes} nodes: ${mean}, Markov chain ${law}`,
        );
    }
  });

/**
 * Push-pull, by enumerating all peer choices. A node learns the rumor if it contacts, or is contacted by, a
 * node that was informed at the start of the round.
 */
const pushPullRound: Round = (nodes, informed) => {
  const chances = new Array<number>(nodes - informed + 1).fill(0);
  const ways = (nodes - 1) ** nodes;
  for (let way = 0; way < ways; way++) {
    const learned = new Set<number>();
    for (let caller = 0, rest = way; caller < nodes; caller++, rest = Math.floor(rest / (nodes - 1))) {
      const drawn = rest % (nodes - 1);
      const other = drawn < caller ? drawn : drawn + 1;
      if (caller < informed !== other < informed) learned.add(Math.max(caller, other));
    }
    chances[learned.size] += 1 / ways;
  }
  return chances;
};

thorough("push-pull in aligned rounds matches its Markov chain, regardless of message cost", () => {
  for (const nodes of [3, 5]) {
    const law = expected(nodes, pushPullRound, () => 1);
    for (const [rtt, time] of [
      [0, 0],
      [RTT, 0],
      [RTT, 2e-5],
    ]) {
      const rounds = new Moments();
      const costs = time === 0 ? {} : { cpu: cpu({ receive: time, send: time }) };
      const system = gossip({
        network: networks.lan({ nodes, rtt }),
        mode: "push-pull",
        aligned: true,
        ...costs,
      });
      for (let seed = 0; seed < RUNS; seed++)
        rounds.add(Math.round(simulateRun(protocolNamed("gossip"), system, null, { seed }).own.untilAllKnow));
      const { mean, standardDeviation } = rounds;
      assert.ok(
        Math.abs(mean - law) <= (4 * standardDeviation) / Math.sqrt(RUNS),
        `${nodes} nodes, round trip ${rtt} s, ${time} s per message: ${mean}, Markov chain ${law}`,
      );
    }
  }
});

test("a higher fanout, push-pull, or shorter rounds spread the rumor faster", () => {
  const mean = (given: Given): number => {
    let sum = 0;
    for (let seed = 0; seed < 50; seed++) sum += spread(200, seed, given).own.untilAllKnow;
    return sum / 50;
  };
  const push = mean({});
  assert.ok(mean({ fanout: 3 }) < push / 2);
  assert.ok(mean({ mode: "push-pull" }) < 0.8 * push);
  assert.ok(Math.abs(mean({ round: "100 ms" }) / push - 0.1) < 0.002);
});

test("runs are deterministic, and a single node knows the rumor immediately", () => {
  for (const mode of ["push", "pull", "push-pull"] as const) {
    assert.deepEqual(spread(300, 7, { mode }), spread(300, 7, { mode }));
    assert.notDeepEqual(spread(300, 7, { mode }).own, spread(300, 8, { mode }).own);
    assert.deepEqual(spread(1, 1, { mode }).own, { untilAllKnow: 0, untilHalfKnow: 0, messagesPerNode: 0 });
  }
});

test("a crashed node learns the rumor after it recovers", () => {
  const faults = [fault.crash({ node: 1, at: 1.5, lasts: 8.5 })];
  const times = Array.from({ length: 100 }, (_, seed) => spread(3, seed, { faults }).own.untilAllKnow);
  const early = times.filter((time) => time < 1.5).length;
  assert.ok(early > 10 && early < 90, `${early} before the crash`);
  assert.equal(times.filter((time) => time > 10 && time < 20).length, 100 - early);
});

test("invalid settings are rejected", () => {
  const network = networks.lan({ nodes: 3, rtt: RTT });
  assert.throws(() => gossip({ network, fanout: 0 }), {
    message: "gossip: fanout must be an integer >= 1 and <= 100000, got 0",
  });
  assert.throws(() => gossip({ network, round: 0 }), { message: "gossip: round must be > 0 s, got 0" });
  assert.throws(() => gossip({ network, mode: "shout" as "push" }), /gossip: unknown mode "shout"/);
});

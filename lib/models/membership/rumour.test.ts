/** Checks the gossip models against their Markov chains, simulation, and published bounds. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { randomStreams } from "../../core/random/random.ts";
import { slow } from "../../slow.fixture.ts";
import { rumourRounds } from "./rumour-rounds.ts";
import { harmonic, rumourSpread } from "./rumour-spread.ts";

test("rumourSpread matches a term-by-term sum over its Markov chain", () => {
  for (const nodes of [2, 3, 10, 999, 1500]) {
    const fanout = 3;
    const round = 0.2;
    const law = rumourSpread({ nodes, fanout, round });
    let time = 0;
    let half = 0;
    let messages = 0;
    for (let informed = 1; informed < nodes; informed++) {
      // Mean number of calls until one reaches an uninformed node. Each round has informed · fanout calls.
      const calls = (nodes - 1) / (nodes - informed);
      time += (calls * round) / (informed * fanout);
      messages += calls;
      if (informed < nodes / 2) half = time;
    }
    assert.ok(Math.abs(law.untilAllKnow / time - 1) < 1e-9);
    assert.ok(Math.abs(law.untilHalfKnow - half) < 1e-9 * time);
    assert.ok(Math.abs(law.messagesPerNode / (messages / nodes) - 1) < 1e-9);
  }
  assert.ok(Math.abs(harmonic(1001) - harmonic(1000) - 1 / 1001) < 1e-12);
});

slow("the mean informed fraction matches a closed form for two nodes and simulation for more", () => {
  // With two nodes, the second is informed at rate 1.
  for (const after of [0, 0.5, 3])
    assert.ok(Math.abs(rumourSpread({ nodes: 2, after }).shareThatKnows - (1 - Math.exp(-after) / 2)) < 1e-6);
  const stream = randomStreams(8).stream("calls");
  for (const nodes of [30, 1000]) {
    const after = Math.log(nodes);
    const runs = 3000;
    let sum = 0;
    for (let run = 0; run < runs; run++) {
      let time = 0;
      let know = 1;
      while (know < nodes) {
        time += ((nodes - 1) / (know * (nodes - know))) * stream.exponential();
        if (time > after) break;
        know++;
      }
      sum += know / nodes / runs;
    }
    // The tolerance is three standard errors (standard deviation 0.25 per run), plus 1% for the large-n
    // limit.
    const { shareThatKnows } = rumourSpread({ nodes, after });
    assert.ok(Math.abs(shareThatKnows - sum) < 0.018, `${nodes}: ${shareThatKnows}, ${sum}`);
  }
  assert.equal(rumourSpread({ nodes: 1e12, after: 1e6 }).shareThatKnows, 1);
});

/** Returns the distribution of the informed set, as a bitmask, after one round. Enumerates all calls. */
function afterRound(know: number, nodes: number, calls: (knows: boolean) => boolean): Map<number, number> {
  let next = new Map([[know, 1]]);
  for (let node = 0; node < nodes; node++) {
    const knows = ((know >> node) & 1) === 1;
    if (!calls(knows)) continue;
    const after = new Map<number, number>();
    for (const [set, chance] of next)
      for (let other = 0; other < nodes; other++) {
        if (other === node) continue;
        // Both nodes end up informed if either was informed at the start of the round.
        const learned = knows || ((know >> other) & 1) === 1 ? set | (1 << node) | (1 << other) : set;
        after.set(learned, (after.get(learned) ?? 0) + chance / (nodes - 1));
      }
    next = after;
  }
  return next;
}

test("rumourRounds matches an enumeration of all calls for a few nodes", () => {
  const callers = { pushRounds: (knows: boolean) => knows, pullRounds: (knows: boolean) => !knows };
  const all = { ...callers, pushPullRounds: () => true };
  for (const nodes of [2, 3, 5, 6]) {
    const rounds = rumourRounds({ nodes });
    for (const [name, calls] of Object.entries(all)) {
      const known = new Map<number, number>([[2 ** nodes - 1, 0]]);
      const from = (know: number): number => {
        const found = known.get(know);
        if (found !== undefined) return found;
        let sum = 1;
        let stays = 0;
        for (const [set, chance] of afterRound(know, nodes, calls))
          if (set === know) stays = chance;
          else sum += chance * from(set);
        known.set(know, sum / (1 - stays));
        return sum / (1 - stays);
      };
      const mean = from(1);
      assert.ok(Math.abs(rounds[name as keyof typeof rounds] / mean - 1) < 1e-9, `${name} of ${nodes}`);
    }
  }
});

slow("rumourRounds matches simulation, and is within the published bounds for very large clusters", () => {
  const stream = randomStreams(5).stream("calls");
  const nodes = 300;
  const runs = 400;
  let sum = 0;
  for (let run = 0; run < runs; run++) {
    let know = new Set([0]);
    while (know.size < nodes) {
      const next = new Set(know);
      for (let node = 0; node < nodes; node++) {
        const other = (node + 1 + stream.integer(nodes - 1)) % nodes;
        if (know.has(node) || know.has(other)) next.add(node).add(other);
      }
      know = next;
      sum++;
    }
  }
  // The tolerance is three standard errors (standard deviation 0.6 per run).
  assert.ok(Math.abs(rumourRounds({ nodes }).pushPullRounds - sum / runs) < 0.09, `${sum / runs}`);
  // Doerr and Künnemann, "Tight Analysis of Randomized Rumor Spreading in Complete Graphs", ANALCO 2014, Theorem 1.
  for (const power of [10, 20, 39]) {
    const beyond = rumourRounds({ nodes: 2 ** power }).pushRounds - power * (1 + Math.LN2);
    assert.ok(beyond > -1.116 && beyond < 2.765, `${beyond}`);
  }
});

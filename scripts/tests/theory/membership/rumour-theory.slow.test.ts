/**
 * Compares simulated rumor spreading with its models at several cluster sizes. Tolerances were fixed in
 * advance.
 */
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { thorough } from "../../../../lib/cases.fixture.ts";
import { networks } from "../../../../lib/core/spec/networks.ts";
import { rumourRounds } from "../../../../lib/models/membership/rumour-rounds.ts";
import { rumourSpread } from "../../../../lib/models/membership/rumour-spread.ts";
import { gossip as gossipOn } from "../../../../lib/protocols/builders.ts";
import { gossip } from "../../../../lib/protocols/membership/gossip.ts";
import { closeWorkers } from "../../../../lib/runs/threads.ts";
import { erased } from "../../../../lib/simulation/protocol.ts";
import { simulateRun } from "../../../../lib/simulation/timed/run.ts";
import { replicationInterval } from "../../../../lib/statistics/interval.ts";
import { study } from "../../../../lib/study/study.ts";

after(closeWorkers);

const lan = (nodes: number) => networks.lan({ nodes, rtt: 1e-4 });

thorough(
  "periodic rounds beat the model by about half a round, which is within 5% for 1000 nodes but not for 100",
  async () => {
    const result = await study({ system: (p) => gossipOn({ network: lan(p.nodes) }) })
      .sweep({ nodes: [100, 1000] })
      .compareWith(rumourSpread, { tolerance: 0.05, map: { untilAllKnow: "untilAllKnow" } })
      .run({ seed: 1, precision: 0.015, workers: 1, progress: false });
    for (const { measures, comparisons, point } of result.rows) {
      const { low = 0, high = 0 } = measures.untilAllKnow ?? {};
      const law = comparisons[0].prediction ?? 0;
      assert.equal(comparisons[0].verdict === "agrees", point.nodes === 1000, `${point.nodes} nodes`);
      assert.ok(high < law + 0.1 && low > law - 1, `${point.nodes} nodes: ${low} to ${high}, model ${law}`);
    }
  },
);

type Ctx = Parameters<typeof gossip.boot>[0];

/** Wraps a context so that round lengths are exponentially distributed. */
const atRandom = (ctx: Ctx): Ctx =>
  ({
    self: ctx.self,
    nodes: ctx.nodes,
    settings: ctx.settings,
    random: ctx.random,
    send: (to, message) => ctx.send(to, message),
    setTimer: (name) => ctx.setTimer(name, -Math.log(1 - ctx.random.uniform()) * ctx.settings.round),
  }) satisfies Partial<Ctx> as unknown as Ctx;

thorough(
  "with exponential round lengths, the simulation matches the model, so periodic rounds explain the gap",
  () => {
    const random = erased({
      ...gossip,
      boot: (ctx, disk) => gossip.boot(atRandom(ctx), disk),
      timers: { round: (node, ctx) => gossip.timers.round(node, atRandom(ctx)) },
      messages: {
        ...gossip.messages,
        rumour: (node, message, from, ctx) => gossip.messages.rumour(node, message, from, atRandom(ctx)),
      },
    });
    const nodes = 50;
    const system = gossipOn({ network: lan(nodes) });
    const runs = Array.from({ length: 500 }, (_, seed) => simulateRun(random, system, null, { seed }).own);
    const law = rumourSpread({ nodes });
    for (const name of ["untilAllKnow", "untilHalfKnow", "messagesPerNode"] as const) {
      const { low, high } = replicationInterval(
        runs.map((own) => own[name]),
        0.9999,
      );
      assert.ok(low <= law[name] && law[name] <= high, `${name}: ${low} to ${high}, model ${law[name]}`);
    }
  },
);

test("with synchronized rounds, push and pull take as many rounds as the model predicts", () => {
  for (const [nodes, runs] of [
    [100, 60],
    [4000, 12],
  ]) {
    const rounds = rumourRounds({ nodes });
    for (const mode of ["push", "pull"] as const) {
      const system = gossipOn({ network: lan(nodes), mode, aligned: true });
      const times = Array.from({ length: runs }, (_, seed) =>
        Math.round(simulateRun(erased(gossip), system, null, { seed }).own.untilAllKnow),
      );
      const { low, high } = replicationInterval(times, 0.9999);
      const expected = rounds[`${mode}Rounds`];
      assert.ok(low <= expected && expected <= high, `${mode}: ${low} to ${high}, formula ${expected}`);
    }
  }
});

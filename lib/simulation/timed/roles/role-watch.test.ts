import { test } from "node:test";
import { fault } from "../../../core/spec/faults.ts";
import { networks } from "../../../core/spec/networks.ts";
import { near } from "../../../models/queueing/checks.fixture.ts";
import { defineProtocol } from "../../../protocols/define-protocol.ts";
import { erased } from "../../protocol.ts";
import { simulateRun } from "../run.ts";

/** Node i uses (i + 1)% of its CPU, in ticks of 1 ms. */
const WORK = 1e-5;

/**
 * Runs three nodes for a second, and returns the utilization of the leader in percent.
 *
 * @param leads returns whether a node believes that it leads at a time
 */
function leaderLoad(
  leads: (node: number, time: number) => boolean,
  faults: ReturnType<typeof fault.crash>[] = [],
): number {
  const scripted = defineProtocol({
    name: "scripted-leaders",
    boot(context) {
      context.setTimer("tick", 0.001);
      return { leads: leads(context.self, context.localTime()) };
    },
    request() {},
    messages: {},
    timers: {
      tick(node, context) {
        const now = context.localTime();
        const wasLeading = node.leads;
        node.leads = leads(context.self, now);
        if (node.leads && !wasLeading) context.claim("leader", Math.round(1000 * now), context.self);
        context.setTimer("tick", 0.001);
        context.compute(WORK * (context.self + 1));
      },
    },
    leads: (node) => node.leads,
    durable: { empty: () => ({}), store() {} },
  });
  const system = scripted({ network: networks.lan({ nodes: 3, rtt: 0.001 }), faults });
  const run = simulateRun(erased(scripted.protocol), system, null, { seed: 1, maxSeconds: 1 });
  return 100 * (run.byRole?.ofLeader ?? run.utilisation).cpu[0];
}

test("a new leader takes the role at once, even from one that still believes that it leads", () => {
  near(
    leaderLoad((node, time) => node === 0 || (node === 2 && time > 0.5)),
    0.5 * 1 + 0.5 * 3,
    0.01,
  );
});

test("the role stays with a crashed leader until it has a successor, and does not return at its restart", () => {
  const faults = [fault.crash({ node: 0, at: 0.25, lasts: 0.5 })];
  near(
    leaderLoad((node, time) => node === 0 || (node === 1 && time > 0.5), faults),
    0.25 * 1 + 0.5 * 2,
    0.02,
  );
});

test("among the leaders of several shards, the role moves only once its holder no longer leads", () => {
  near(
    leaderLoad((node, time) => node < 2 || time > 0.5),
    1,
    0.01,
  );
  const faults = [fault.crash({ node: 0, at: 0.5 })];
  near(
    leaderLoad((node) => node !== 1, faults),
    0.5 * 1 + 0.5 * 3,
    0.02,
  );
});

test("a first node that never leads, such as a router, keeps its place", () => {
  near(
    leaderLoad((node, time) => node === (time > 0.5 ? 2 : 1)),
    1,
    0.01,
  );
});

import assert from "node:assert/strict";
import { test } from "node:test";
import { cases } from "../../../cases.fixture.ts";
import { fault } from "../../../core/spec/faults.ts";
import { cpu, disk } from "../../../core/spec/machines.ts";
import { networks } from "../../../core/spec/networks.ts";
import { workload } from "../../../core/spec/workloads.ts";
import { ms, us } from "../../../core/units.ts";
import { campaign } from "../../../fuzzing/campaign.ts";
import { erased } from "../../../simulation/protocol.ts";
import { type SimulateOptions, simulateRun } from "../../../simulation/timed/run.ts";
import { costly, slow } from "../../../slow.fixture.ts";
import { pbft as build } from "../../builders.ts";
import { pbft } from "./pbft.ts";
import type { Ctx } from "./state.ts";

const run = (system: ReturnType<typeof build>, rate: number, options: SimulateOptions) =>
  simulateRun(erased(pbft), system, workload.poisson(rate, { clients: ["node 0"], timeout: 60 }), options);

test("a batch costs 2n² − 2n messages among n nodes, and three delays", () => {
  for (const nodes of [4, 7]) {
    const system = build({ network: networks.lan({ nodes, rtt: ms(1) }), signTime: 0, verifyTime: 0 });
    const { messages, own } = run(system, 10, { seed: 1, warmUp: 0, operations: 100 });
    const { prePrepare, prepare, commit } = messages.sentByKind;
    // Adding the request and n replies gives the paper's 2n² − n + 1.
    assert.equal(prePrepare + prepare + commit, 100 * (2 * nodes ** 2 - 2 * nodes));
    assert.ok(Math.abs(own["batchTime"] / ms(1.5) - 1) < 1e-9, `${own["batchTime"]} s`);
  }
});

test("signing time adds to the commit latency", () => {
  const system = build({ network: networks.lan({ nodes: 4, rtt: ms(1) }), signTime: ms(10), verifyTime: 0 });
  // Three signatures are on the critical path: the pre-prepare, the prepare, and the commit.
  const { own } = run(system, 1, { seed: 1, warmUp: 0, operations: 50 });
  assert.ok(Math.abs(own["batchTime"] / ms(31.5) - 1) < 1e-6, `${own["batchTime"]} s`);
});

slow("a lagging backup does not fall further behind while the CPUs are full", () => {
  const system = build({
    network: networks.lan({ nodes: 4, rtt: ms(0.2) }),
    cpu: cpu({ receive: us(5), send: us(5) }),
    disk: disk.fsync(ms(0.5)),
    // Only clients that rely on the backup's own reply see its lag.
    forwarding: true,
    replies: "contact",
    faults: [fault.pause({ node: 3, at: 0.1, lasts: ms(50) })],
  });
  const load = workload.poisson(5000, { clients: ["node 0", "node 1", "node 2", "node 3"], timeout: 60 });
  const options = { seed: 1, warmUp: 0, operations: 10_000, history: "keep" } as const;
  const { history } = simulateRun(erased(pbft), system, load, options);
  const longestAfter = (time: number): number =>
    Math.max(
      ...history
        .filter(({ invoked }) => invoked >= time && invoked < time + 0.1)
        .map(({ invoked, completed }) => completed - invoked),
    );
  const early = longestAfter(0.5);
  const late = longestAfter(1.5);
  // One more signature per batch would add about 100 ms of backlog per second.
  assert.ok(late < early + ms(10), `${early} s, then ${late} s`);
});

test("a replica claims a batch only once its own vote is durable", () => {
  const claimedAt = new Map<number, number>();
  const watched = (context: Ctx): Ctx =>
    new Proxy(context, {
      get(_, name: keyof Ctx) {
        if (name === "claim" && !claimedAt.has(context.self))
          claimedAt.set(context.self, context.localTime());
        const member = context[name];
        return typeof member === "function" ? member.bind(context) : member;
      },
    });
  const { commit, saved } = pbft.messages;
  const messages: typeof pbft.messages = {
    ...pbft.messages,
    commit: (node, message, from, context) => commit(node, message, from, watched(context)),
    saved: (node, message, from, context) => saved(node, message, from, watched(context)),
  };
  const system = build({
    network: networks.lan({ nodes: 4, rtt: ms(1) }),
    machines: { "node 3": { disk: disk.fsync(ms(50)) } },
  });
  const load = workload.poisson(1, { clients: ["node 0"], timeout: 60 });
  simulateRun(erased({ ...pbft, messages }), system, load, { seed: 1, warmUp: 0, operations: 3 });
  const later = Number(claimedAt.get(3)) - Number(claimedAt.get(0));
  // The slow disk writes the pre-prepare, and then the prepared certificate.
  assert.ok(later > ms(95) && later < ms(100), `${later} s`);
});

test("a crashed primary causes one outage of three timeouts", () => {
  const network = networks.lan({ nodes: 4, rtt: ms(1) });
  const faults = [fault.crash({ node: "leader", at: 1 })];
  const system = build({ network, forwarding: true, viewTimeout: 0.2, faults });
  const load = workload.poisson(100, { clients: ["node 1"], timeout: 60 });
  const { operations, history } = simulateRun(erased(pbft), system, load, {
    seed: 1,
    warmUp: 0,
    operations: 300,
    history: "keep",
  });
  assert.equal(operations.ok, 300);
  const longest = Math.max(...history.map(({ invoked, completed }) => completed - invoked));
  // The client's node times out and sends a catch-up request, then its peers do the same, and then they start
  // a view change.
  assert.ok(longest > 0.59 && longest < 0.62, `${longest} s`);
});

costly("f Byzantine nodes out of 3f + 1 cannot cause conflicting batches, but f + 1 can", () => {
  const runs = { walks: cases(500), schedules: cases(20), nodes: 4 };
  const { walks, schedules } = campaign(erased(pbft), runs);
  assert.equal(walks.violations + schedules.violations + schedules.stuck, 0);
  const found = campaign(erased({ ...pbft, maxByzantine: () => 2 }), { walks: 0, schedules: 100, nodes: 4 });
  assert.equal(found.schedules.violation?.name, "batch");
});

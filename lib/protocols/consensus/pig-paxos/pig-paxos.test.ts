/** Tests PigPaxos against hand-computed message counts and latencies, and checks relay timeouts. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { quantile } from "simple-statistics";
import { fault } from "../../../core/spec/faults.ts";
import { cpu } from "../../../core/spec/machines.ts";
import { networks } from "../../../core/spec/networks.ts";
import { workload } from "../../../core/spec/workloads.ts";
import { ms, us } from "../../../core/units.ts";
import { type SimulateOptions, simulateRun } from "../../../simulation/timed/run.ts";
import { slow } from "../../../slow.fixture.ts";
import { protocolNamed } from "../../index.ts";
import { buildSystem } from "../../system.ts";
import { includes, memberAt, union } from "../vote-sets.ts";
import { relayGroups } from "./relay.ts";

const protocol = protocolNamed("pig-paxos");

function run(
  given: Record<string, unknown>,
  more: Partial<SimulateOptions> = {},
  load = workload.deterministic(100),
) {
  const system = buildSystem(protocol, { network: networks.lan({ nodes: 7, rtt: ms(10) }), ...given });
  return simulateRun(protocol, system, load, { seed: 1, operations: 300, history: "keep", ...more });
}

slow("an operation costs the leader 2r + 2 messages, and each follower one accept and one vote", () => {
  for (const groups of [1, 2, 3, 6]) {
    const from = 1; // At one operation per 10 ms, a 1 s window holds 100 of them.
    const { trace } = run({ groups }, { record: { from, to: from + 1 } });
    const within = (trace?.messages ?? []).filter((m) => m.from !== m.to);
    const perOperation = (keep: (m: { from: number; to: number; kind: string }) => boolean): number =>
      within.filter(keep).length / 100;
    const near = (got: number, expected: number, what: string): void =>
      assert.ok(
        Math.abs(got - expected) <= 0.05 * expected,
        `${what} with ${groups} groups: ${got}, not ${expected}`,
      );
    // The count includes the client's request and reply.
    near(
      perOperation((m) => m.from === 0 || m.to === 0),
      2 * groups + 2,
      "at the leader",
    );
    // Every follower receives one accept and sends one vote or aggregate.
    near(
      perOperation((m) => m.kind === "relay" || m.kind === "forward"),
      6,
      "accepts",
    );
    near(
      perOperation((m) => m.kind === "vote" || m.kind === "votes"),
      6,
      "answers",
    );
    const relays = new Set(within.filter((m) => m.kind === "relay").map((m) => m.to));
    assert.equal(relays.size, 6, "every follower serves as a relay at some point");
  }
});

test("a commit takes two round trips through relays, or one if every group is a single node", () => {
  for (const [groups, expected] of [
    [1, 0.02],
    [2, 0.02],
    [3, 0.02],
    [6, 0.01],
  ]) {
    const { history } = run({ groups }, { warmUp: 20 });
    for (const { invoked, completed } of history.filter((row) => row.id >= 20 && row.outcome === "ok"))
      assert.ok(Math.abs(completed - invoked - expected) < 1e-9, `${groups} groups: ${completed - invoked}`);
  }
});

slow("the leader's CPU load is 2r + 2 messages per operation, regardless of cluster size", () => {
  for (const [groups, nodes] of [
    [2, 7],
    [2, 13],
    [3, 25],
  ]) {
    const network = networks.lan({ nodes, rtt: ms(1) });
    const machine = { network, groups, cpu: cpu({ receive: us(50), send: us(50) }) };
    const load = workload.poisson(1000);
    const { utilisation } = run(machine, { operations: 5000, warmUp: 200 }, load);
    const counted = 1000 * us(50) * (2 * groups + 2);
    assert.ok(Math.abs(utilisation.cpu[0] / counted - 1) < 0.05, `${utilisation.cpu[0]} of ${counted}`);
  }
});

test("with one group per region, a commit takes only one local round trip more than in Multi-Paxos", () => {
  const rtt = [
    [1, 80, 140],
    [80, 1, 90],
    [140, 90, 1],
  ].map((row) => row.map(ms));
  // Assign regions round-robin, so that consecutive node IDs are far apart.
  const network = networks.fromMatrix({
    sites: ["a", "b", "c"],
    rtt,
    place: { a: 5, b: 5, c: 5 },
  });
  const turned = { ...network, placement: network.placement.map((_, node) => node % 3) };
  const latency = (given: object): number => {
    const { history } = run(
      { network: turned, ...given },
      { warmUp: 5, operations: 40 },
      workload.deterministic(2),
    );
    return quantile(
      history.slice(5).map((row) => row.completed - row.invoked),
      0.5,
    );
  };
  // 80 ms to the second region's relay, plus 1 ms within that region. Multi-Paxos takes 80 ms.
  assert.ok(Math.abs(latency({}) - ms(81)) < 1e-9, `${latency({})}`);
  assert.ok(latency({ groups: 3 }) > ms(150), `${latency({ groups: 3 })} s with groups formed by node ID`);
});

test("with relaySlack, a relay replies without its slowest member and sends that vote later", () => {
  // One group of four, in which node 4 is 40 ms away one way. The other votes are enough for a majority.
  const rtts = [1, 1, 1, 1, 79].map(ms);
  const latency = (relaySlack: number) => {
    const { history, messages } = run(
      { network: networks.star({ rtts: rtts.slice(1) }), groups: 1, relaySlack },
      { warmUp: 20, operations: 300 },
      workload.deterministic(5),
    );
    const taken = history.slice(20).map((row) => row.completed - row.invoked);
    return { median: quantile(taken, 0.5), votes: messages.byKind.votes / history.length };
  };
  const all = latency(0);
  const some = latency(1);
  assert.ok(some.median < ms(5) && all.median > ms(30), `${some.median} s, ${all.median} s`);
  assert.ok(Math.abs(all.votes - 1) < 0.1 && Math.abs(some.votes - 2) < 0.1, `${some.votes}, ${all.votes}`);
});

test("a relay with an unresponsive member times out and reports the votes that it has", () => {
  // Node 3 is down, so it is never picked as a relay. A commit takes 5 ms to the relay, the 50 ms timeout,
  // and 5 ms back.
  const { history, seen } = run(
    { groups: 1, relayTimeout: 0.05, faults: [fault.crash({ node: 3, at: 0.5, lasts: 100 })] },
    { warmUp: 100, operations: 300 },
    workload.deterministic(5, { timeout: 60 }),
  );
  const taken = history.filter((row) => row.invoked > 2).map((row) => row.completed - row.invoked);
  assert.ok(taken.length > 200);
  for (const time of taken) assert.ok(Math.abs(time - 0.06) < 1e-9, `${time}`);
  assert.ok(seen.includes("relayGaveUp"));
});

slow(
  "with aggressive client retries, median latency stays below 100 ms despite a crash or 5% message loss",
  () => {
    const network = networks.lan({ nodes: 3, rtt: ms(1) });
    const load = workload.poisson(200, { timeout: 60, retry: 0.02 });
    for (const wrong of [
      fault.crash({ node: 2, at: 0.5, lasts: 100 }),
      fault.loss({ probability: 0.05, at: 0.5, lasts: 100 }),
    ]) {
      const { history } = run({ network, faults: [wrong] }, { warmUp: 0, operations: 1200 }, load);
      const late = history
        .filter((row) => row.invoked > 2)
        .map((row) => row.completed - row.invoked)
        .sort((a, b) => a - b);
      assert.ok(late.length > 500 && late[late.length >> 1] < 0.1, `${late[late.length >> 1]}`);
    }
  },
);

test("relay groups partition the followers as evenly as possible", () => {
  for (let nodes = 2; nodes <= 12; nodes++)
    for (let groups = 1; groups < nodes; groups++)
      for (let leader = 0; leader < nodes; leader++) {
        const masks = relayGroups(leader, nodes, groups);
        const sizes = masks.map((mask) => mask.toString(2).replaceAll("0", "").length);
        assert.equal(masks.length, groups);
        assert.equal(masks.reduce(union), 2 ** nodes - 1 - 2 ** leader);
        assert.ok(Math.max(...sizes) - Math.min(...sizes) <= 1, String(sizes));
        for (const [i, mask] of masks.entries())
          for (let k = 0; k < sizes[i]; k++) assert.ok(includes(mask, memberAt(mask, k)));
      }
});

test("more groups than followers are rejected", () => {
  assert.throws(() => run({ groups: 7 }), { message: "pig-paxos: groups must be <= followers 6, got 7" });
});

/** PigPaxos by hand: messages at the leader and its followers, two hops instead of one, patience of relays. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { quantile } from "simple-statistics";
import { fault } from "../../../core/faults.ts";
import { cpu } from "../../../core/machines.ts";
import { networks } from "../../../core/networks.ts";
import { ms, us } from "../../../core/units.ts";
import { workload } from "../../../core/workloads.ts";
import { type SimulateOptions, simulateRun } from "../../../simulation/timed/run.ts";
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

test("an operation costs the leader 2r + 2 messages, and all followers 2 each besides", () => {
  for (const groups of [1, 2, 3, 6]) {
    const from = 1; // an operation every 10 ms: this window holds the whole of a hundred of them
    const { trace } = run({ groups }, { record: { from, to: from + 1 } });
    const within = (trace?.messages ?? []).filter((m) => m.from !== m.to);
    const perOperation = (keep: (m: { from: number; to: number; kind: string }) => boolean): number =>
      within.filter(keep).length / 100;
    const near = (got: number, expected: number, what: string): void =>
      assert.ok(
        Math.abs(got - expected) <= 0.05 * expected,
        `${what} with ${groups} groups: ${got}, not ${expected}`,
      );
    // The client's request and its answer are two of them.
    near(
      perOperation((m) => m.from === 0 || m.to === 0),
      2 * groups + 2,
      "at the leader",
    );
    // Every follower takes in one accept and sends one answer; relays send and take in those of their group besides.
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
    assert.equal(relays.size, 6, "every follower is a relay now and then");
  }
});

test("a commit takes two round trips by relays, one where every group is a single node", () => {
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

test("the leader's processor is busy for its 2r + 2 messages, whatever the size of the group", () => {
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

test("one group a region: a relay stands beside those it gathers, and a commit takes what Multi-Paxos takes and a bit", () => {
  const rtt = [
    [1, 80, 140],
    [80, 1, 90],
    [140, 90, 1],
  ].map((row) => row.map(ms));
  // The regions of nodes in turn, so that neighbours by number are far apart.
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
  // To the relay of the second region 80 ms, and 1 ms to the others there; Multi-Paxos takes 80.
  assert.ok(Math.abs(latency({}) - ms(81)) < 1e-9, `${latency({})}`);
  assert.ok(latency({ groups: 3 }) > ms(150), `${latency({ groups: 3 })} s by number, as before`);
});

test("a relay that need not wait for the slowest answers without it, and the rest follows", () => {
  // One group of four, node 4 being 40 ms from all: with the others' votes a majority is complete.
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
  const [all, some] = [latency(0), latency(1)];
  assert.ok(some.median < ms(5) && all.median > ms(30), `${some.median} s, ${all.median} s`);
  assert.ok(Math.abs(all.votes - 1) < 0.1 && Math.abs(some.votes - 2) < 0.1, `${some.votes}, ${all.votes}`);
});

test("a relay whose group does not answer waits out its patience and answers for those who have", () => {
  // One group of six, node 3 down: 5 ms to the relay, 50 ms of patience, 5 ms back. It votes for nothing, so it is no relay.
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

test("one of three down, one message in twenty lost, clients that ask again and again: served in tens of milliseconds", () => {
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
});

test("groups are a partition of the followers, as equal as can be", () => {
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

test("more groups than followers are refused", () => {
  assert.throws(() => run({ groups: 7 }), { message: "pig-paxos: groups must be <= followers 6, got 7" });
});

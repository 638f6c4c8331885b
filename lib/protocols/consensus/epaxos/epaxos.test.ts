/** EPaxos by hand: message counts, latencies on constant links, and what interference costs. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { quantile } from "simple-statistics";
import { few, thorough } from "../../../cases.fixture.ts";
import { deterministic } from "../../../core/distributions.ts";
import { fault } from "../../../core/faults.ts";
import { disk } from "../../../core/machines.ts";
import { networks } from "../../../core/networks.ts";
import { randomStreams } from "../../../core/random.ts";
import { ms } from "../../../core/units.ts";
import { workload } from "../../../core/workloads.ts";
import { simulateRun } from "../../../simulation/timed/run.ts";
import { protocolNamed } from "../../index.ts";
import { buildSystem } from "../../system.ts";
import { recordExecutedAt } from "./memory.ts";
import { type KeyState, markRecentlyWritten, newNode, sameValues } from "./state.ts";
import { minFastQuorum } from "./trial.ts";

const epaxos = protocolNamed("epaxos");

function run(
  nodes: number,
  rate: number,
  options: {
    keys?: number;
    clients?: string[];
    operations?: number;
    reads?: number;
    fastVotes?: "first" | "named";
  } = {},
) {
  const { keys = 1, clients = ["node 0"], operations = 200, reads = 0, fastVotes = "first" } = options;
  // Jitter 0: every round trip takes 10 ms. The timer must not stir: patience is far above it.
  const network = networks.lan({ nodes, rtt: ms(10) });
  const system = buildSystem(epaxos, { network, patience: 10, fastVotes });
  const commits: number[] = [];
  const result = simulateRun(epaxos, system, workload.deterministic(rate, { keys, clients, reads }), {
    seed: 1,
    operations,
    history: "keep",
    completion: (commit) => commits.push(commit),
  });
  return { result, commits, nodes };
}

test("without interference a command takes one round trip and 3(n − 1) messages", () => {
  for (const nodes of [3, 5, 7]) {
    const { result, commits } = run(nodes, 10);
    for (const commit of commits) assert.ok(Math.abs(commit - 0.01) < 1e-12, `${commit}`);
    assert.equal(result.messages.sent, 3 * (nodes - 1) * result.operations.issued);
  }
});

test("two that interfere at the same time cost one of them a second round trip; not where one named replica decides", () => {
  // 400 writes a second to one key, at nodes 0 and 1 by chance: each meets another in flight within 5 ms.
  const options = { clients: ["node 0", "node 1"], operations: 2000 };
  const five = run(5, 400, options);
  const slow = five.commits.filter((commit) => commit > 0.015).length / five.commits.length;
  assert.ok(slow > 0.2, `${slow} of the commands were slow`);
  assert.ok(Number(five.result.outcome.slowCommits) > 0);
  for (const commit of five.commits) assert.ok(commit >= 0.01 - 1e-12);
  // With three one other decides (SOSP 2013, §4.3.1): all commit in one round, and wait for what they come after at most.
  const three = run(3, 400, { ...options, fastVotes: "named" });
  assert.equal(three.result.outcome.slowCommits, 0);
  assert.ok(Number(three.result.outcome.fastCommits) >= 2000);
  // Where either may, its answer must be what the leader gave: else a recovery could not tell whose answer it went by.
  assert.ok(Number(run(3, 400, options).result.outcome.slowCommits) > 0);
});

test("two forced writes lie on the way, the leader's and that of those who answer first; a third where they are named", () => {
  const latency = (fastVotes: string): number[] => {
    const commits: number[] = [];
    const network = networks.lan({ nodes: 5, rtt: ms(1) });
    const system = buildSystem(epaxos, { network, disk: disk.fsync(deterministic(ms(5))), fastVotes });
    simulateRun(epaxos, system, workload.deterministic(10, { clients: "node 1" }), {
      seed: 1,
      operations: 20,
      completion: (commit) => commits.push(Math.round(commit * 1e6) / 1e3),
    });
    return [...new Set(commits)];
  };
  assert.deepEqual(latency("first"), [11]);
  assert.deepEqual(latency("named"), [16]);
});

test("a lost answer is not waited for, nor a slow one: others are as good", () => {
  const high = (given: Parameters<typeof buildSystem>[1]): number => {
    const commits: number[] = [];
    const load = workload.poisson(100, { keys: 1e6, clients: "node 0", timeout: 10 });
    const system = buildSystem(epaxos, given);
    simulateRun(epaxos, system, load, { seed: 1, operations: 4000, completion: (at) => commits.push(at) });
    return quantile(commits, 0.99);
  };
  const faults = [fault.loss({ probability: 0.01, at: 0, lasts: 1e5 })];
  for (const nodes of [3, 5]) {
    const took = high({ network: networks.lan({ nodes, rtt: ms(1) }), faults });
    assert.ok(took < ms(2), `${took} s with one message in a hundred lost`);
  }
  const jitter = networks.lan({ nodes: 5, rtt: ms(10), jitter: 1 });
  const [first, named] = ["first", "named"].map((fastVotes) => high({ network: jitter, fastVotes }));
  assert.ok(first < named / 2, `${first} s, ${named} s by named replicas`);
});

test("a command is committed after its rounds, and answered once what it comes after is executed", () => {
  // EPaxos Revisited (NSDI 2021) tells the two apart; where nothing interferes they are one.
  const load = (keys: number) => workload.poisson(300, { keys, clients: ["node 0", "node 1", "node 2"] });
  const study = (keys: number) => {
    const network = networks.lan({ nodes: 5, rtt: ms(10) });
    const commits: number[] = [];
    const { own } = simulateRun(epaxos, buildSystem(epaxos, { network }), load(keys), {
      seed: 1,
      operations: 3000,
      completion: (commit) => commits.push(commit),
    });
    return {
      committed: own.timeToCommit,
      answered: commits.reduce((sum, at) => sum + at, 0) / commits.length,
    };
  };
  const alone = study(1e6);
  assert.ok(Math.abs(alone.committed - ms(10)) < 1e-9 && Math.abs(alone.answered - ms(10)) < 1e-9);
  const hot = study(1);
  assert.ok(hot.committed > ms(10) && hot.committed <= ms(20) + 1e-9, `${hot.committed}`);
  assert.ok(hot.answered > 1.2 * hot.committed, `${hot.answered} s, committed after ${hot.committed}`);
});

test("a fast quorum that is named is of the nearest; one that goes silent is replaced after one wait", () => {
  // Node 0 tries both, and then commits with node 1, 10 ms away; when that stops, with node 2, 40 ms away.
  const network = networks.fromMatrix({
    sites: ["a", "b", "c"],
    rtt: [
      [0, 0.01, 0.04],
      [0.01, 0, 0.04],
      [0.04, 0.04, 0],
    ],
    place: { a: 1, b: 1, c: 1 },
  });
  const commits: number[] = [];
  simulateRun(
    epaxos,
    buildSystem(epaxos, {
      network,
      fastVotes: "named",
      patience: 0.3,
      faults: [fault.crash({ node: 1, at: 1, lasts: 100 })],
    }),
    workload.deterministic(10, { keys: 1000, clients: "a", timeout: 5 }),
    { seed: 1, operations: 40, completion: (commit) => commits.push(Math.round(commit * 1e3)) },
  );
  assert.deepEqual(commits.slice(0, 2), [10, 40]);
  assert.deepEqual([...new Set(commits.slice(2, 9))], [10]);
  assert.deepEqual([...new Set(commits.slice(-20))], [40]);
});

test("reads of one key do not interfere: none is slow, and none is numbered after another", () => {
  const clients = ["node 0", "node 1", "node 2"];
  const { result, commits } = run(5, 600, { clients, reads: 1, operations: 1000 });
  for (const commit of commits) assert.ok(Math.abs(commit - 0.01) < 1e-12, `${commit}`);
  assert.equal(result.outcome.slowCommits, 0);
  // Where a tenth writes, a read meets few of them: most take one round trip, though nearly all meet a read.
  const mixed = run(5, 600, { clients, reads: 0.9, operations: 2000, fastVotes: "named" });
  const slow = mixed.commits.filter((commit) => commit > 0.015).length / mixed.commits.length;
  assert.ok(slow > 0.05 && slow < 0.5, `${slow} of the commands were slow`);
});

test("commands on different keys do not slow each other down", () => {
  const { result } = run(5, 400, { keys: 100_000, clients: ["node 0", "node 1"], operations: 2000 });
  assert.ok(Number(result.outcome.slowCommits) < 10);
});

test("a replica that is cut off asks ever less often", () => {
  // Asked again after 1, 2, 4, 8 and 8 patiences of 100 ms, each up to one nudge later (50 to 150 ms): four or five times
  // in three seconds. At equal pauses it would be twelve times at least.
  const { messages } = simulateRun(
    epaxos,
    buildSystem(epaxos, {
      network: networks.lan({ nodes: 3, rtt: ms(10) }),
      patience: 0.1,
      faults: [fault.isolation({ node: 0, at: 0, lasts: 100 })],
    }),
    workload.deterministic(0.1, { clients: ["node 0"], timeout: 3 }),
    { seed: 1, operations: 1, maxSeconds: 19 },
  );
  assert.ok(messages.sent === 2 * 5 || messages.sent === 2 * 6, `${messages.sent} messages`);
});

test("a replica that was down serves its own clients again, whatever the others have dropped meanwhile", () => {
  for (const nodes of [3, 5])
    for (const down of [0, nodes - 1]) {
      const system = buildSystem(epaxos, {
        network: networks.lan({ nodes, rtt: ms(1), jitter: 0.1 }),
        disk: disk.fsync({ p50: ms(1), p99: ms(3) }),
        faults: [fault.crash({ node: down, at: 2, lasts: 0.5 })],
      });
      // At all nodes: whoever is not served by its own replica is seen.
      const clients = Array.from({ length: nodes }, (_, node) => `node ${node}`);
      const { history } = simulateRun(
        epaxos,
        system,
        workload.poisson(200, { keys: 5, clients, timeout: 2 }),
        { seed: 1, operations: 1600, history: "keep" },
      );
      // Eight seconds of load: whoever asked a second before the end has had its answer, if it is to have one.
      const later = history.filter(({ invoked }) => invoked > 5 && invoked < 7);
      assert.ok(later.length > 300);
      assert.deepEqual([...new Set(later.map(({ outcome }) => outcome))], ["ok"]);
    }
});

test("a value goes to each disk once: with the vote, or with a commit that came without one", () => {
  const operation = { id: 0, kind: "write", key: 0, bytes: 1e6, client: 0, handle: 0 };
  const instance = { replica: 0, index: 0, operation, seq: 1, deps: [-1, -1, -1], ballot: 0, quorum: 0 };
  const bytes = (status: string, voted: number): number =>
    epaxos.recordBytes?.({ ...instance, status, voted }, { headerBytes: 100 }) ?? Number.NaN;
  assert.equal(bytes("preaccepted", 0), 1e6 + 100 + 12);
  assert.equal(bytes("committed", 0), 100 + 12);
  assert.equal(bytes("committed", -1), 1e6 + 100 + 12);
  const commits = [
    { ...instance, status: "executed", voted: 0 },
    { ...instance, status: "committed", voted: -1 },
  ];
  assert.equal(epaxos.recordBytes?.({ commits }, { headerBytes: 100 }), 1e6 + 2 * 112);
});

test("the fewest that may commit in one round meet every majority, and are the paper's up to seven", () => {
  assert.deepEqual([3, 5, 7, 9].map(minFastQuorum), [2, 3, 5, 8]);
  for (let n = 1; n <= 30; n++) {
    const fast = minFastQuorum(n);
    const majority = (n >> 1) + 1;
    // What is committed is known to a majority, so it meets every other; and somebody of it is left when a majority is.
    assert.ok(fast >= majority && fast <= n, `${fast} of ${n}`);
    assert.ok(n < 3 || fast - 1 + majority > n - 1, `${fast} of ${n}`);
  }
});

test("fast quorums too small for the recovery are refused", () => {
  assert.throws(
    () => buildSystem(epaxos, { network: networks.lan({ nodes: 5, rtt: ms(1) }), fastQuorum: 2 }),
    { message: "epaxos: fastQuorum must be >= 3 (or recovery could not decide) and <= nodes 5, got 2" },
  );
});

thorough("behind a hot key every command takes some patiences, whatever the load", () => {
  // On one key at all replicas, 20 ms apart; without holding back none of them was executed from 2000 a second on.
  const network = networks.lan({ nodes: 3, rtt: ms(20) });
  const clients = ["node 0", "node 1", "node 2"];
  for (const patience of few([0.03, 0.06, 0.12]))
    for (const rate of [2000, 20_000]) {
      const longest = { latency: 0, held: 0 };
      const result = simulateRun(
        epaxos,
        buildSystem(epaxos, { network, patience }),
        workload.poisson(rate, { keys: 1, clients }),
        {
          seed: 1,
          operations: rate,
          maxEvents: 100 * rate, // or it would go on for ever where nothing is let go
          history: "keep",
          completion: (commit) => {
            longest.latency = Math.max(longest.latency, commit);
          },
        },
      );
      // Held until the oldest is executed: it is a patience old, and all it waits for has been proposed by now: it, and
      // then the new one, take two round trips and the wait for others that were proposed meanwhile.
      assert.ok(longest.latency < patience + 0.15, `${rate}/s, ${patience} s: ${longest.latency} s`);
      assert.ok(Number(result.outcome.heldBack) > rate / 20);
    }
});

test("with a patience longer than the run no more than some thousands wait for one another", () => {
  const commits: number[] = [];
  simulateRun(
    epaxos,
    buildSystem(epaxos, { network: networks.lan({ nodes: 3, rtt: ms(20) }), patience: 100 }),
    workload.poisson(5000, { keys: 1, clients: ["node 0", "node 1", "node 2"] }),
    { seed: 1, operations: 8000, maxEvents: 4e5, completion: (commit) => commits.push(commit) },
  );
  // A thousand come in 0.2 s.
  assert.ok(Math.max(...commits) < 0.5, `${Math.max(...commits)}`);
});

test("replicas compare the keys written lately, however many there are", () => {
  const state = (key: number, place: number) => ({ key, place, value: key, version: 1 });
  const replica = (id: number) => {
    const node = newNode(id, 3);
    for (let key = 0; key < 100; key++) {
      node.stored.push(state(key, key));
      node.store.set(key, node.stored[key]);
    }
    return node;
  };
  const [a, b] = [replica(0), replica(1)];
  assert.ok(sameValues(a, b) && sameValues(b, a));
  for (const key of [3, 50, 99, 3]) {
    const written = a.store.get(key) as KeyState;
    written.value = -5; // not what the other has
    a.writes++;
    markRecentlyWritten(a, written);
    assert.ok(!sameValues(a, b) && !sameValues(b, a), `key ${key}`);
    written.value = key;
  }
  assert.deepEqual(
    a.stored.map(({ place }) => place),
    [...a.stored.keys()],
  );
  assert.equal(new Set(a.stored.map(({ key }) => key)).size, 100);
});

test("where messages overtake one another nobody takes over from a leader that lives", () => {
  // A later command is often heard of first, and the place before it is empty when a replica looks.
  const { messages, seen } = simulateRun(
    epaxos,
    buildSystem(epaxos, {
      network: networks.lan({ nodes: 5, rtt: ms(100), jitter: 0.3, order: "datagram" }),
    }),
    workload.poisson(200, { keys: 1_000_000, clients: ["node 0", "node 3"] }),
    { seed: 1, operations: 2000 },
  );
  assert.equal(messages.byKind.prepare, 0);
  assert.ok(seen.includes("fastCommit"));
});

test("what every replica has executed is the least that any has told, whoever tells when", () => {
  const random = randomStreams(1).stream("told");
  const group = 7;
  const node = newNode(3, group);
  const told = node.executedAt.map((executed) => [...executed]);
  let moves = 0;
  for (let step = 0; step < 3000; step++) {
    const by = random.integer(group);
    told[by] = told[by].map((executed) => executed + random.integer(3));
    recordExecutedAt(node, by, told[by]);
    const least = node.executed.map((_, replica) => Math.min(...told.map((one) => one[replica])));
    assert.deepEqual(node.executedEverywhere, least);
    if (least[0] > moves) moves = least[0];
  }
  assert.ok(moves > 300, `only ${moves} of the first replica's`);
});

/** Tests EPaxos against hand-computed message counts and latencies, with and without interference. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { quantile } from "simple-statistics";
import { few, thorough } from "../../../cases.fixture.ts";
import { deterministic } from "../../../core/distributions.ts";
import { randomStreams } from "../../../core/random/random.ts";
import { fault } from "../../../core/spec/faults.ts";
import { disk } from "../../../core/spec/machines.ts";
import { networks } from "../../../core/spec/networks.ts";
import { workload } from "../../../core/spec/workloads.ts";
import { ms } from "../../../core/units.ts";
import { simulateRun } from "../../../simulation/timed/run.ts";
import { protocolNamed } from "../../index.ts";
import { buildSystem } from "../../system.ts";
import { recordExecutedAt } from "./checkpoints.ts";
import { type KeyState, markRecentlyWritten, newNode, sameValues } from "./state.ts";
import { minFastQuorum } from "./try-pre-accept.ts";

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
  // Without jitter, every round trip takes 10 ms. The long `rpcTimeout` keeps timeouts from firing.
  const network = networks.lan({ nodes, rtt: ms(10) });
  const system = buildSystem(epaxos, { network, rpcTimeout: 10, fastVotes });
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

test("concurrent interfering commands take the slow path, except with three replicas and a named fast quorum", () => {
  // 400 writes per second to one key, at node 0 or 1 at random, so each is within 5 ms of another.
  const options = { clients: ["node 0", "node 1"], operations: 2000 };
  const five = run(5, 400, options);
  const slow = five.commits.filter((commit) => commit > 0.015).length / five.commits.length;
  assert.ok(slow > 0.2, `${slow} of the commands were slow`);
  assert.ok(Number(five.result.outcome.slowCommits) > 0);
  for (const commit of five.commits) assert.ok(commit >= 0.01 - 1e-12);
  // With three replicas, a single peer decides (SOSP 2013, §4.3.1), so every command commits on the fast
  // path.
  const three = run(3, 400, { ...options, fastVotes: "named" });
  assert.equal(three.result.outcome.slowCommits, 0);
  assert.ok(Number(three.result.outcome.fastCommits) >= 2000);
  // If either peer may form the quorum, its reply must match the leader's attributes, or recovery would be
  // ambiguous.
  assert.ok(Number(run(3, 400, options).result.outcome.slowCommits) > 0);
});

test("the critical path has two fsyncs, or three with a named fast quorum", () => {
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

test("using the first replies hides lost and slow ones", () => {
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
    assert.ok(took < ms(2), `${took} s with 1% message loss`);
  }
  const jitter = networks.lan({ nodes: 5, rtt: ms(10), jitter: 1 });
  const [first, named] = ["first", "named"].map((fastVotes) => high({ network: jitter, fastVotes }));
  assert.ok(first < named / 2, `${first} s, and ${named} s with a named fast quorum`);
});

test("a command commits after its rounds, but the reply waits for its dependencies to execute", () => {
  // EPaxos Revisited (NSDI 2021) distinguishes commit from execution latency. Without interference, they are
  // equal.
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

test("a named fast quorum uses the nearest peers, and replaces an unresponsive one after one timeout", () => {
  // Node 0 probes both peers and then commits with node 1, 10 ms away. After that crashes, it uses node 2, 40
  // ms away.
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
      rpcTimeout: 0.3,
      faults: [fault.crash({ node: 1, at: 1, lasts: 100 })],
    }),
    workload.deterministic(10, { keys: 1000, clients: "a", timeout: 5 }),
    { seed: 1, operations: 40, completion: (commit) => commits.push(Math.round(commit * 1e3)) },
  );
  assert.deepEqual(commits.slice(0, 2), [10, 40]);
  assert.deepEqual([...new Set(commits.slice(2, 9))], [10]);
  assert.deepEqual([...new Set(commits.slice(-20))], [40]);
});

test("reads of the same key do not interfere with each other", () => {
  const clients = ["node 0", "node 1", "node 2"];
  const { result, commits } = run(5, 600, { clients, reads: 1, operations: 1000 });
  for (const commit of commits) assert.ok(Math.abs(commit - 0.01) < 1e-12, `${commit}`);
  assert.equal(result.outcome.slowCommits, 0);
  // With 10% writes, most commands take one round trip, although nearly all overlap with a read.
  const mixed = run(5, 600, { clients, reads: 0.9, operations: 2000, fastVotes: "named" });
  const slow = mixed.commits.filter((commit) => commit > 0.015).length / mixed.commits.length;
  assert.ok(slow > 0.05 && slow < 0.5, `${slow} of the commands were slow`);
});

test("commands on different keys do not slow each other down", () => {
  const { result } = run(5, 400, { keys: 100_000, clients: ["node 0", "node 1"], operations: 2000 });
  assert.ok(Number(result.outcome.slowCommits) < 10);
});

test("a partitioned replica retransmits with exponential backoff", () => {
  // Retries come after 1, 2, 4, 8, and 8 timeouts of 100 ms, each delayed by up to one check (50 to 150 ms).
  // That makes four or five in three seconds, compared with at least twelve without backoff.
  const { messages } = simulateRun(
    epaxos,
    buildSystem(epaxos, {
      network: networks.lan({ nodes: 3, rtt: ms(10) }),
      rpcTimeout: 0.1,
      faults: [fault.isolation({ node: 0, at: 0, lasts: 100 })],
    }),
    workload.deterministic(0.1, { clients: ["node 0"], timeout: 3 }),
    { seed: 1, operations: 1, maxSeconds: 19 },
  );
  assert.ok(messages.sent === 2 * 5 || messages.sent === 2 * 6, `${messages.sent} messages`);
});

test("a restarted replica serves its clients again, even if its peers have dropped instances in the meantime", () => {
  for (const nodes of [3, 5])
    for (const down of [0, nodes - 1]) {
      const system = buildSystem(epaxos, {
        network: networks.lan({ nodes, rtt: ms(1), jitter: 0.1 }),
        disk: disk.fsync({ p50: ms(1), p99: ms(3) }),
        faults: [fault.crash({ node: down, at: 2, lasts: 0.5 })],
      });
      // Put clients at every node, so that any stuck replica shows up.
      const clients = Array.from({ length: nodes }, (_, node) => `node ${node}`);
      const { history } = simulateRun(
        epaxos,
        system,
        workload.poisson(200, { keys: 5, clients, timeout: 2 }),
        { seed: 1, operations: 1600, history: "keep" },
      );
      // The load lasts 8 s, so requests sent before 7 s have had time to complete.
      const later = history.filter(({ invoked }) => invoked > 5 && invoked < 7);
      assert.ok(later.length > 300);
      assert.deepEqual([...new Set(later.map(({ outcome }) => outcome))], ["ok"]);
    }
});

test("a value is written to each disk once, with the vote or, if there was none, with the commit", () => {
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

test("the minimum fast quorum intersects every majority, and matches the paper up to seven replicas", () => {
  assert.deepEqual([3, 5, 7, 9].map(minFastQuorum), [2, 3, 5, 8]);
  for (let n = 1; n <= 30; n++) {
    const fast = minFastQuorum(n);
    const majority = (n >> 1) + 1;
    // A fast quorum is at least a majority, and every majority contains a member of it other than the leader.
    assert.ok(fast >= majority && fast <= n, `${fast} of ${n}`);
    assert.ok(n < 3 || fast - 1 + majority > n - 1, `${fast} of ${n}`);
  }
});

test("a fast quorum that is too small for recovery is rejected", () => {
  assert.throws(
    () => buildSystem(epaxos, { network: networks.lan({ nodes: 5, rtt: ms(1) }), fastQuorum: 2 }),
    { message: "epaxos: fastQuorum must be >= 3 (recovery is unsafe with fewer) and <= nodes 5, got 2" },
  );
});

thorough("on a hot key, latency is bounded by rpcTimeout plus a few round trips, at any load", () => {
  // All replicas write one key, 20 ms apart. Without holding requests back, nothing executes at 2000/s or
  // more.
  const network = networks.lan({ nodes: 3, rtt: ms(20) });
  const clients = ["node 0", "node 1", "node 2"];
  for (const rpcTimeout of few([0.03, 0.06, 0.12]))
    for (const rate of [2000, 20_000]) {
      const longest = { latency: 0, held: 0 };
      const result = simulateRun(
        epaxos,
        buildSystem(epaxos, { network, rpcTimeout }),
        workload.poisson(rate, { keys: 1, clients }),
        {
          seed: 1,
          operations: rate,
          maxEvents: 100 * rate, // Ends the run if held requests are never released.
          history: "keep",
          completion: (commit) => {
            longest.latency = Math.max(longest.latency, commit);
          },
        },
      );
      // A request is held once the oldest command has waited for `rpcTimeout`. That command and then the new
      // one each need two round trips, plus the wait for commands proposed in the meantime.
      assert.ok(longest.latency < rpcTimeout + 0.15, `${rate}/s, ${rpcTimeout} s: ${longest.latency} s`);
      assert.ok(Number(result.outcome.heldBack) > rate / 20);
    }
});

test("if rpcTimeout is longer than the run, the limit on pending commands still bounds latency", () => {
  const commits: number[] = [];
  simulateRun(
    epaxos,
    buildSystem(epaxos, { network: networks.lan({ nodes: 3, rtt: ms(20) }), rpcTimeout: 100 }),
    workload.poisson(5000, { keys: 1, clients: ["node 0", "node 1", "node 2"] }),
    { seed: 1, operations: 8000, maxEvents: 4e5, completion: (commit) => commits.push(commit) },
  );
  // It takes 0.2 s for 1000 commands to arrive.
  assert.ok(Math.max(...commits) < 0.5, `${Math.max(...commits)}`);
});

test("the invariant compares recently written keys, regardless of the total number of keys", () => {
  const state = (key: number, place: number) => ({ key, place, value: key, version: 1 });
  const replica = (id: number) => {
    const node = newNode(id, 3);
    for (let key = 0; key < 100; key++) {
      node.stored.push(state(key, key));
      node.store.set(key, node.stored[key]);
    }
    return node;
  };
  const a = replica(0);
  const b = replica(1);
  assert.ok(sameValues(a, b) && sameValues(b, a));
  for (const key of [3, 50, 99, 3]) {
    const written = a.store.get(key) as KeyState;
    written.value = -5; // Differs from the other replica.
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

test("reordered messages do not trigger recovery of a live leader's instances", () => {
  // A later instance often arrives first, so the periodic check sees a gap in the log.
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

test("executedEverywhere is the minimum of all replicas' reports, in any order", () => {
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
  assert.ok(moves > 300, `only ${moves} of the first replica's instances were executed everywhere`);
});

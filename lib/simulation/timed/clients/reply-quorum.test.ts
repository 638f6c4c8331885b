import assert from "node:assert/strict";
import { test } from "node:test";
import { mean } from "simple-statistics";
import { fault } from "../../../core/spec/faults.ts";
import { cpu } from "../../../core/spec/machines.ts";
import { networks } from "../../../core/spec/networks.ts";
import type { SystemSpec, WorkloadSpec } from "../../../core/spec/system.ts";
import { workload } from "../../../core/spec/workloads.ts";
import { ms, us } from "../../../core/units.ts";
import { near } from "../../../models/queueing/checks.fixture.ts";
import { hotstuff, mysticeti, narwhal, pbft, tendermint } from "../../../protocols/builders.ts";
import { protocolNamed } from "../../../protocols/index.ts";
import { slow } from "../../../slow.fixture.ts";
import { type SimulateOptions, simulateRun } from "../run.ts";

const FREE = { signTime: 0, verifyTime: 0 };
const TO_LAST = [0, 1, 2].map((node) => [node, 3] as const);
const lan = (nodes: number) => networks.lan({ nodes, rtt: ms(10) });
const from = (...clients: string[]): WorkloadSpec => workload.deterministic(5, { clients, timeout: 60 });

/** Returns a run with the latencies of its requests. */
function measure(system: SystemSpec, load: WorkloadSpec, options: Partial<SimulateOptions> = {}) {
  const commits: number[] = [];
  const clients: number[] = [];
  const run = simulateRun(protocolNamed(system.protocol), system, load, {
    seed: 1,
    operations: 40,
    completion(commit, client) {
      commits.push(commit);
      clients.push(client);
    },
    ...options,
  });
  assert.equal(run.operations.unknown, 0);
  return { run, commits, clients, commit: mean(commits), client: mean(clients) };
}

test("a client at a node waits one delay for a second reply, which the commit latency leaves out", () => {
  const { commit, client } = measure(pbft({ network: lan(4), ...FREE }), from("leader"));
  near(commit, ms(15), 1e-9);
  near(client, ms(20), 1e-9);
  const trusting = pbft({ network: lan(4), ...FREE, replies: "contact" });
  near(measure(trusting, from("leader")).client, ms(15), 1e-9);
});

test("a client needs exactly f + 1 replies, which are 3 of 7", () => {
  const delayed = (slowNodes: number[]): number => {
    const faults = slowNodes.map((node) => fault.delay({ node, extra: ms(4), at: 0 }));
    const { commit, client } = measure(pbft({ network: lan(7), ...FREE, faults }), from("node 0"));
    return client - commit;
  };
  near(delayed([3, 4, 5, 6]), ms(5), 1e-6);
  near(delayed([2, 3, 4, 5, 6]), ms(9), 1e-6);
});

test("a slow replica does not delay the clients beside it", () => {
  const faults = [fault.delay({ node: 3, extra: ms(200), at: 0 })];
  const { commit, client } = measure(pbft({ network: lan(4), ...FREE, faults }), from("node 3"));
  near(commit, ms(15), 1e-9);
  near(client, ms(25), 1e-9);
});

test("both latencies end with the other replicas' replies if the contacted one lags", () => {
  const faults = [fault.delay({ links: TO_LAST, extra: ms(50), at: 0 })];
  const system = pbft({ network: lan(4), ...FREE, forwarding: true, faults });
  const { commit, client } = measure(system, from("node 3"));
  near(client, ms(25), 1e-9);
  near(commit, ms(25), 1e-9);
});

test("the replies of one replica count once, however often the client retries", () => {
  const faults = [1, 2, 3].map((node) => fault.delay({ node, extra: ms(100), at: 0 }));
  const system = pbft({ network: lan(4), ...FREE, viewTimeout: 10, faults });
  const load = workload.deterministic(1, { clients: ["node 0"], retry: ms(20), timeout: 60 });
  // Replica 0 commits after 215 ms. The others do so at the same time, and their replies take 105 ms.
  near(measure(system, load, { operations: 1 }).client, ms(320), 1e-9);
});

test("every replica pays for its reply, even if the client no longer needs it", () => {
  const faults = [fault.delay({ links: TO_LAST, extra: ms(50), at: 0 })];
  const system = pbft({ network: lan(4), ...FREE, cpu: cpu({ reply: us(100) }), faults });
  const { run } = measure(system, from("node 0"), { operations: 100 });
  for (const busy of run.utilisation.cpu) near(busy, 5 * us(100), 0.02);
});

test("clients learn a new primary from the replies, and take their replies where they then are", () => {
  const rtt = [
    [ms(2), ms(100)],
    [ms(100), ms(2)],
  ];
  const network = networks.fromMatrix({ sites: ["a", "b"], rtt, place: { a: 1, b: 3 } });
  const system = pbft({ network, ...FREE, viewTimeout: 0.3, faults: [fault.crash({ node: 0, at: 1 })] });
  const load = workload.deterministic(5, { clients: ["leader"], retry: ms(400), timeout: 60 });
  const { commits, clients } = measure(system, load);
  near(Number(commits.at(-1)), ms(3), 1e-6);
  near(Number(clients.at(-1)), ms(4), 1e-6);
});

test("the parts of the latency add up to the client's", () => {
  const sums: number[] = [];
  const completion: SimulateOptions["completion"] = (_commit, _client, _isRead, _outcome, parts) =>
    sums.push(Object.values(parts ?? {}).reduce((all, part) => all + part, 0));
  const options = { seed: 1, operations: 10, attribution: true, completion };
  simulateRun(protocolNamed("pbft"), pbft({ network: lan(4), ...FREE }), from("node 0", "node 2"), options);
  assert.deepEqual(new Set(sums.map((sum) => sum.toFixed(6))), new Set(["0.020000", "0.025000"]));
});

slow(
  "all BFT protocols make their clients wait, for reads and writes, and commit as early as without the wait",
  () => {
    const load = workload.poisson(20, { clients: ["node 1"], reads: 0.5, timeout: 60 });
    for (const build of [hotstuff, tendermint, narwhal, mysticeti]) {
      const waiting = measure(build({ network: lan(7) }), load, { operations: 100 });
      const trusting = measure(build({ network: lan(7), replies: "contact" }), load, { operations: 100 });
      near(waiting.commit, trusting.commit, 0.001);
      near(trusting.client, trusting.commit, 1e-9);
      // HotStuff's leader commits a delay early, so its own clients wait twice as long.
      near(waiting.client - waiting.commit, build === hotstuff ? ms(5) * (8 / 7) : ms(5), 0.1);
    }
  },
);

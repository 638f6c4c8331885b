/**
 * Checks simulated elections against hand calculations, and against the models for one system. The
 * `elections-theory` tests cover many more systems.
 */
import assert from "node:assert/strict";
import { test } from "node:test";
import { thorough } from "../../cases.fixture.ts";
import { uniform } from "../../core/distributions.ts";
import { DomainError, UsageError } from "../../core/errors.ts";
import { fault } from "../../core/spec/faults.ts";
import { networks } from "../../core/spec/networks.ts";
import { workload } from "../../core/spec/workloads.ts";
import { epaxos, raft, zab } from "../../protocols/builders.ts";
import { compareElections, electionInputs } from "./election-models.ts";
import { elections } from "./elections.ts";

test("election time and unavailability match the models in a three-node LAN", () => {
  const system = raft({
    network: networks.lan({ nodes: 3, oneWay: uniform(1e-4, 3e-4) }),
    electionTimeoutMin: 0.15,
    electionTimeoutMax: 0.3,
    heartbeatInterval: 0.075,
  });
  const compared = compareElections(elections({ system, elections: 1000, seed: 9 }), { level: 0.999 });
  for (const { measure, simulated, predicted, inside } of compared) {
    if (measure !== "electionTime" && measure !== "unavailability") continue;
    const { mean, low, high } = simulated;
    assert.ok(inside && high - low < 0.2 * mean, `${measure}: ${predicted}, simulated ${low} … ${high}`);
  }
  assert.ok(compared.length >= 2);
});

thorough(
  "with zero latency, election time is distributed as the earliest of four timeouts minus the heartbeat phase",
  () => {
    const network = networks.lan({ nodes: 5, oneWay: 0 });
    const system = raft({ network, electionTimeoutMin: 1, electionTimeoutMax: 2, heartbeatInterval: 0.5 });
    const { electionTime, recovery, terms, unavailability } = {
      ...elections({ system, elections: 3000, seed: 4 }),
      terms: 0,
    };
    assert.equal(recovery.max, 0);
    assert.equal(unavailability.max, electionTime.max);
    assert.equal(terms, 0);
    const mean = electionTime.mean(0.999);
    assert.ok(mean.low < 1.2 - 0.25 && 1.2 - 0.25 < mean.high, `${mean.mean}`);
    // Computes P(M − U ≤ x) by the midpoint rule, where M is the minimum of four uniforms on [1, 2], and U is
    // uniform on [0, 1/2].
    const steps = 2000;
    const cdf = (x: number): number => {
      let sum = 0;
      for (let i = 0; i < steps; i++) {
        const m = Math.min(1, Math.max(0, x + ((i + 0.5) / steps) * 0.5 - 1));
        sum += 1 - (1 - m) ** 4;
      }
      return sum / steps;
    };
    for (const p of [0.1, 0.5, 0.9]) {
      const { low, high } = electionTime.quantile(p, 0.999);
      assert.ok(cdf(low) < p && p < cdf(high), `${p}: ${low} … ${high}`);
      assert.ok(Math.abs(electionTime.cdf(low) - cdf(low)) < 0.04);
    }
  },
);

thorough(
  "a client that retries on the next node reaches the new leader half a retry interval after it starts serving",
  () => {
    const retry = 0.02;
    const system = raft({
      network: networks.lan({ nodes: 5, oneWay: 1e-4 }),
      electionTimeoutMin: 0.15,
      electionTimeoutMax: 0.4,
      heartbeatInterval: 0.05,
    });
    const load = workload.closed(1, { clients: "LAN", think: 0.001, retry });
    const result = elections({ system, elections: 300, seed: 3, workload: load });
    const answered = result.firstAnswer?.mean(0.999);
    const serves = result.unavailability.mean(0.999);
    assert.ok(answered !== undefined);
    // At a random instant, half of the client's retry interval remains on average. The next node that it
    // tries is up and knows the new leader. Before the election, nodes that have not detected the crash
    // redirect the client to the old leader, and the first one that has detected it holds the request.
    const search = answered.mean - serves.mean - retry / 2;
    assert.ok(
      search > -0.1 * retry && search < 0.1 * retry + 0.001,
      `${search} s longer than half a retry interval`,
    );
    assert.equal(elections({ system, elections: 5, seed: 3 }).firstAnswer, null);
  },
);

test("Zab elections can be measured, and the results depend only on the seed", () => {
  const system = zab({ network: networks.lan({ nodes: 3, rtt: 0.001 }) });
  const load = workload.poisson(300, { clients: ["node 0", "node 1", "node 2"], retry: 0.1 });
  const run = (seed: number) =>
    elections({ system, elections: 10, seed, workload: load }).unavailability.sorted;
  assert.deepEqual(run(1), run(1));
  assert.notDeepEqual(run(1), run(2));
  // Zab's new leader writes no entry of its own, so without clients there is no commit to observe.
  // The longest attempt lasts 1.1 × 0.3 s × 2^11.
  assert.throws(
    () => elections({ system, elections: 2, seed: 1 }),
    (error) =>
      error instanceof DomainError &&
      /committed nothing under a new leader within 675\.84 s/.test(error.message),
  );
});

thorough(
  "Zab recovers as quickly in large clusters as in small ones, because weaker candidates defer to stronger ones",
  () => {
    for (const nodes of [9, 31]) {
      const network = networks.lan({ nodes, rtt: 0.001 });
      const min = 0.15;
      const max = 0.3;
      const system = zab({
        network,
        electionTimeoutMin: min,
        electionTimeoutMax: max,
        heartbeatInterval: 0.03,
      });
      const load = workload.poisson(300, { clients: "LAN", retry: 0.05 });
      const { unavailability } = elections({ system, elections: 20, seed: 1, workload: load });
      // The upper bound is the maximum election timeout, plus a client retry, plus the round trips of three
      // phases.
      const median = unavailability.sorted[10];
      assert.ok(median > min - 0.03 && median < max + 0.05 + 0.01, `${nodes} nodes: ${median} s`);
    }
  },
);

test("systems that cannot be measured or modeled are rejected with the reason", () => {
  const network = networks.lan({ nodes: 3, rtt: 0.001 });
  assert.throws(
    () => elections({ system: epaxos({ network }), elections: 10, seed: 1 }),
    (error) => error instanceof UsageError && /must have a leader to crash, got epaxos/.test(error.message),
  );
  assert.throws(
    () => elections({ system: raft({ network }), elections: 1, seed: 1 }),
    (error) =>
      error instanceof DomainError &&
      /elections must be an integer >= 2 and <= 1000000, got 1/.test(error.message),
  );
  const cut = fault.partition({ groups: [[0], [1], [2]], at: 0.5 });
  assert.throws(
    () =>
      elections({
        system: raft({ network, checkQuorum: true, faults: [cut] }),
        elections: 2,
        seed: 1,
        after: 5,
      }),
    (error) => error instanceof DomainError && /there is no leader to crash/.test(error.message),
  );
  const two = networks.star({ rtts: [0.01, 0.02] });
  assert.throws(
    () => electionInputs(raft({ network: two })),
    (error) => error instanceof UsageError && /all nodes must be in one site/.test(error.message),
  );
});

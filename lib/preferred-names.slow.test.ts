import assert from "node:assert/strict";
import { test } from "node:test";
import { preferredName } from "./core/settings/preferred-names.ts";
import {
  abd,
  defineProtocol,
  fault,
  type Holder,
  inGroups,
  network,
  type PartReply,
  partIn,
  protocolIndex,
  scenario,
  simulateRun,
  study,
  withParts,
  workload,
} from "./index.ts";
import { readFaults } from "./scenario/fault-text.ts";
import { readSystem } from "./scenario/systems.ts";

const lan = network.lan({ nodes: 3, rtt: "1 ms" });
const QUICK = { seed: 1, progress: false, workers: 1 } as const;

test("a renamed setting builds the same system under both names", () => {
  let renamed = 0;
  for (const { name, parameters } of protocolIndex.values())
    for (const [key, { default: usual, ...parameter }] of Object.entries(parameters)) {
      const preferred = preferredName(parameters, key);
      if (preferred === key) continue;
      const isTime = "dimension" in parameter && parameter.dimension === "time";
      const [text, value] = isTime ? ["7 s", 7] : usual === true ? ["false", false] : ["4096", 4096];
      const { system } = readSystem("test", name, [`${preferred}=${text}`]);
      assert.equal(system.settings[key], value, `${name} ${preferred}`);
      assert.deepEqual(system, readSystem("test", name, [`${key}=${text}`]).system);
      renamed++;
    }
  assert.ok(renamed >= 19);
});

test("builders accept either name, reject both at once, and report the documented one", () => {
  assert.deepEqual(abd({ network: lan, rpcTimeout: "2 s" }), abd({ network: lan, patience: 2 }));
  assert.throws(() => abd({ network: lan, rpcTimeout: 1, patience: 2 }), {
    message: "abd: rpcTimeout must be given once, got it also as patience",
  });
  assert.throws(() => abd({ network: lan, rpcTimeout: -1 }), { message: /^abd: rpcTimeout must be >= 0/ });
  // @ts-expect-error
  assert.throws(() => scenario("abd", { rpcTimeot: 1 }), { message: /did you mean rpcTimeout\?/ });
});

test("a renamed setting can be swept as a number in SI units", async () => {
  const { rows } = await study(scenario("abd", { operations: 100, runs: 5 }))
    .sweep({ rpcTimeout: [0.5, 2] })
    .run(QUICK);
  assert.deepEqual(
    rows.map(({ system }) => system.settings.patience),
    [0.5, 2],
  );
});

test("leaderElected and leaderStands time the same event", async () => {
  const measure = ["leaderElectedAfterCrash", "leaderStandsAfterCrash"];
  const crash = scenario("raft", { clients: "none", runs: 5 }, ["crash node=leader at=1s"]);
  const [{ measures }] = (await study(crash).run({ ...QUICK, measure })).rows;
  assert.ok((measures.leaderElectedAfterCrash?.mean ?? 0) > 0.1);
  assert.equal(measures.leaderElectedAfterCrash?.mean, measures.leaderStandsAfterCrash?.mean);
});

test("endToEndLatency selects the metric that results store as untilConsumed", async () => {
  const log = study(scenario("log", { operations: 500, runs: 5, measure: "endToEndLatency.p99" }));
  const result = await log.run(QUICK);
  assert.deepEqual(result.mainMeasure, { measure: "untilConsumed", statistic: "p99" });
  assert.match(String(result.table()), /end-to-end latency/);
});

test("a Byzantine fault has two names, and sets both flags of the context", () => {
  const faults = [fault.byzantine({ node: 0, at: 0 })];
  assert.deepEqual(faults, [fault.lying({ node: 0, at: 0 })]);
  assert.deepEqual(readFaults(["byzantine node=0 at=0s"]), faults);
  const seen = new Set<string>();
  const probe = defineProtocol({
    name: "probe",
    answers: "none",
    boot: () => ({}),
    request(_node, operation, context) {
      seen.add(`${context.isByzantine} ${context.lies}`);
      context.reply(operation, 0);
    },
    messages: {},
  });
  for (const system of [probe({ network: lan }), probe({ network: lan, faults })])
    simulateRun(probe.protocol, system, workload.poisson(100, { timeout: 1 }), { seed: 1, operations: 10 });
  assert.deepEqual([...seen], ["false false", "true true"]);
});

test("a definition's renamed fields fill the protocol's original ones", () => {
  const maxByzantine = () => 1;
  const recoveryConditions = { done: () => () => true };
  const { protocol } = defineProtocol({
    name: "renamed",
    boot: () => ({}),
    request() {},
    messages: {},
    noWriteRetry: true,
    maxByzantine,
    recoveryConditions,
  });
  assert.deepEqual(
    [protocol.asksOnce, protocol.liars, protocol.moments],
    [true, maxByzantine, recoveryConditions],
  );
});

test("a part's rejection reaches a handler named rejected, which redirects the client", () => {
  const kinds = new Set<string>();
  const onRaft = defineProtocol(
    withParts(
      {
        name: "on-raft",
        boot: (_context, _disk, parts): Holder => ({ parts }),
        bytes: (_message: PartReply) => 64,
        request: (node, operation, context) => partIn(node, 0)?.request(operation, context),
        messages: {
          replied: (_node, { operation, value }, _from, context) => context.reply(operation, value),
          rejected(_node, { kind, operation, leader }, _from, context) {
            kinds.add(kind);
            context.refuse(operation, leader);
          },
        },
      },
      inGroups("raft", { members: [[0, 1, 2]], settings: { initialLeader: 1 } }),
    ),
  );
  simulateRun(onRaft.protocol, onRaft({ network: lan }), workload.poisson(100), { seed: 1, operations: 10 });
  assert.deepEqual([...kinds], ["rejected"]);
});

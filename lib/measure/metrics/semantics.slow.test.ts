import assert from "node:assert/strict";
import { test } from "node:test";
import { cases, few, thorough } from "../../cases.fixture.ts";
import { networks } from "../../core/spec/networks.ts";
import { workload } from "../../core/spec/workloads.ts";
import { campaign } from "../../fuzzing/campaign.ts";
import { defineProtocol } from "../../protocols/define-protocol.ts";
import { protocolIndex, protocolNamed } from "../../protocols/index.ts";
import { mutantNamed } from "../../protocols/mutants.ts";
import { buildSystem } from "../../protocols/system.ts";
import { defineSemantics, semanticsIndex } from "../../semantics/index.ts";
import { StateMachine } from "../../semantics/state-machine.ts";
import type { Operation } from "../../simulation/protocol.ts";
import { formatAction, parseAction } from "../../simulation/untimed/walk-action.ts";
import { costly } from "../../slow.fixture.ts";
import { study } from "../../study/study.ts";

const lan = networks.lan({ nodes: 3, rtt: 0.001 });

const seats = defineSemantics({
  name: "seats",
  initial: { free: 50 },
  calls: {
    book: {
      draw: (random) => [1 + random.integer(4)],
      apply({ free }, wanted: number) {
        return wanted <= free ? [{ free: free - wanted }, true] : [{ free }, false];
      },
    },
    left: { reads: true, apply: ({ free }) => [{ free }, free] },
  },
});

const single = defineProtocol({
  name: "single-server",
  calls: true,
  boot: () => ({ machine: new StateMachine() }),
  messages: {},
  request({ machine }, operation: Operation, context) {
    if (operation.kind === "write") machine.writeOnce(operation);
    machine.answer(operation, context);
  },
});

/** Clients use two nodes that do not coordinate, so seats get sold twice. */
const apart = workload.poisson(500, { semantics: seats, reads: 0.3, clients: ["node 0", "node 1"] });
const RUN = {
  seed: 3,
  operations: 300,
  minRuns: 5,
  maxRuns: 5,
  progress: false,
  warmUp: { rule: "fixed", operations: 100 },
} as const;

test("user-defined semantics pass on Raft with two threads, and expose a non-linearizable protocol", async () => {
  const load = workload.poisson(500, { semantics: seats, reads: 0.3 });
  assert.deepEqual(JSON.parse(JSON.stringify(load)), load);
  const system = buildSystem(protocolNamed("raft"), { network: lan });
  const { rows } = await study({ system, workload: load }).run({ ...RUN, workers: 2 });
  assert.equal(rows.length, 1);
  await assert.rejects(
    study({ system: single({ network: lan }), workload: apart }).run({ ...RUN, workers: 1 }),
    /single-server: history must be linearizable, got key 0: wrong answer: .*\n {2}client \d: (book|left)\(/,
  );
});

costly(
  "every log supports all semantics under random walks and faults, and a counter detects a retry that is applied twice",
  () => {
    const logs = [...protocolIndex.values()].filter(({ calls }) => calls === true);
    const kinds = [...semanticsIndex.keys()];
    assert.ok(logs.length >= 7);
    for (const [i, protocol] of logs.entries()) {
      const settings = protocol.name === "zab" ? { reads: "sync" } : {};
      for (const semantics of few([kinds[i % kinds.length], kinds[(i + 3) % kinds.length]])) {
        const { walks, schedules } = campaign(protocol, {
          walks: cases(100),
          schedules: cases(2),
          semantics,
          settings,
        });
        assert.deepEqual(
          [walks.violation, schedules.violation],
          [null, null],
          `${protocol.name} ${semantics}`,
        );
      }
    }
    const { protocol, settings = {} } = mutantNamed("raft", "R26");
    const { schedules } = campaign(protocol, {
      walks: 0,
      schedules: 10,
      settings,
      semantics: "counter",
      stopAtFirst: true,
    });
    assert.match(schedules.violation?.detail ?? "", /wrong answer.*\n.*add\(1\) → \d+/);
  },
);

thorough("undecided histories are counted, but not as violations", () => {
  // Payments never get a reply, so any subset may have been applied. Two dozen of them have millions of
  // possible sums.
  const { spec: semantics } = defineSemantics({
    name: "purse",
    initial: 0,
    calls: {
      pay: { draw: (random) => [1 + random.integer(1e9)], apply: (sum, paid: number) => [sum + paid, null] },
      paid: { reads: true, apply: (sum) => [sum, sum] },
    },
  });
  const forgetful = defineProtocol({
    name: "forgetful",
    calls: true,
    boot: () => ({}),
    messages: {},
    request(_node, operation: Operation, context) {
      if (operation.kind === "read") context.reply(operation, 0, 0, operation.id < 80 ? 0 : -1);
    },
  });
  // Walk 4 has too few operations to be undecided.
  const { walks, schedules } = campaign(forgetful.protocol, { from: 3, walks: 2, schedules: 1, semantics });
  assert.deepEqual([walks.undecided, walks.violations], [1, 0]);
  assert.deepEqual([schedules.undecided, schedules.violations], [1, 0]);
});

test("a protocol that lacks support for a semantics rejects it and lists protocols that have it", async () => {
  const run = (name: string, semantics: string, reads = 0) =>
    study({
      system: buildSystem(protocolNamed(name), { network: lan }),
      workload: workload.poisson(10, { semantics, reads }),
    }).run(RUN);
  await assert.rejects(run("abd", "lock"), {
    message:
      /^study: semantics must be reads and writes on abd, got lock; protocols that support other semantics: raft, multi-paxos, .*$/,
  });
  await assert.rejects(run("zab", "lock"), /needs linearizable reads, got reads=local on zab$/);
  await assert.rejects(
    run("raft", "queue", 0.5),
    /reads must be 0 with queue, which has no read-only calls, got 0.5/,
  );
  await assert.rejects(run("raft", "contre"), /unknown semantics "contre" .*did you mean counter\?/);
  const limit = 4;
  const initial = 0;
  assert.throws(
    () => defineSemantics({ name: "limited", initial, calls: { take: { apply: (n) => [n + limit, n] } } }),
    { message: "limited: take must use only its arguments, not outside variables, but limit is not defined" },
  );
});

test("a call in a script round-trips through parsing and formatting", () => {
  const line = "write 2 key 0 client 1 cas-register cas(1, 3)";
  assert.equal(formatAction(parseAction(line, "here")), line);
  assert.throws(
    () => parseAction("write 2 counter add(x)", "here"),
    /arguments of counter add must be JSON, got "x"/,
  );
});

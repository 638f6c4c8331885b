import assert from "node:assert/strict";
import { test } from "node:test";
import { fault } from "../../../core/spec/faults.ts";
import { disk } from "../../../core/spec/machines.ts";
import { networks } from "../../../core/spec/networks.ts";
import { workload } from "../../../core/spec/workloads.ts";
import { ms } from "../../../core/units.ts";
import type { AnyProtocol } from "../../../simulation/protocol.ts";
import { simulateRun } from "../../../simulation/timed/run.ts";
import { primaryBackup } from "../../builders.ts";
import { protocolNamed } from "../../index.ts";
import type { PrimaryBackupNode } from "./state.ts";

type Given = Omit<Parameters<typeof primaryBackup>[0], "network">;
const QUIET = { heartbeatInterval: 100, failoverTimeout: 1000 };
const OPERATIONS = 20;

const run = (given: Given, at = "node 0", load = {}, nodes = 5) =>
  simulateRun(
    protocolNamed("primary-backup"),
    primaryBackup({ network: networks.lan({ nodes, oneWay: ms(1) }), ...given }),
    workload.deterministic(10, { clients: at, ...load }),
    { seed: 1, operations: OPERATIONS, history: "keep" },
  );
const longest = (...given: Parameters<typeof run>): number =>
  Math.max(...run(...given).history.map(({ invoked, completed }) => completed - invoked));
const near = (actual: number, expected: number): void =>
  assert.ok(Math.abs(actual - expected) < 1e-9, `got ${actual}, expected ${expected}`);

const MODES = ["asynchronous", "semi-synchronous", "synchronous"] as const;

test("write latency is one disk write, plus a round trip and a second one if backups are awaited, plus forwarding", () => {
  const stored = { ...QUIET, disk: disk.fsync(ms(3)) };
  for (const [mode, expected] of [
    ["asynchronous", 0.003],
    ["semi-synchronous", 0.003 + 0.002 + 0.003],
    ["synchronous", 0.003 + 0.002 + 0.003],
  ] as const) {
    near(longest({ ...stored, mode }), expected);
    near(longest({ ...stored, mode }, "node 3"), expected + 0.002);
  }
  // A read is free at the primary, and at any node if stale reads are allowed.
  near(longest(stored, "node 0", { reads: 1 }), 0);
  near(longest(stored, "node 3", { reads: 1 }), 0.002);
  near(longest({ ...stored, reads: "nearest" }, "node 3", { reads: 1 }), 0);
});

test("a write costs one message per backup, plus one acknowledgment each unless the mode is asynchronous", () => {
  for (const mode of MODES) {
    const { byKind } = run({ ...QUIET, mode }, "node 0", {}, 5).messages;
    assert.ok(
      byKind.copy >= 4 * (OPERATIONS - 1) && byKind.copy <= 4 * OPERATIONS,
      `${mode}: ${byKind.copy}`,
    );
  }
  const sent = MODES.map((mode) => run({ ...QUIET, mode }).messages.sent - 4 /* the first heartbeat */);
  const [asynchronous, , synchronous] = sent;
  assert.equal(asynchronous, 4 * OPERATIONS + 4);
  assert.equal(synchronous, 8 * OPERATIONS + 4);
});

test("a partitioned asynchronous primary acknowledges writes until its lease expires, and loses them", () => {
  const cutOff = (mode: (typeof MODES)[number]) => {
    const rate = 200;
    const faults = [fault.isolation({ node: 0, at: 1, lasts: 2 })];
    const network = networks.lan({ nodes: 3, oneWay: ms(1) });
    const system = primaryBackup({ network, faults, mode, reads: "nearest", failoverTimeout: 0.5 });
    const load = workload.deterministic(rate, { clients: "node 0", timeout: 0.3 });
    const done = simulateRun(protocolNamed("primary-backup"), system, load, {
      seed: 1,
      operations: 5 * rate,
      history: "keep",
    });
    const acknowledged = done.history.filter(({ outcome }) => outcome === "ok");
    const inTheDark = acknowledged.filter(({ invoked }) => invoked > 1 && invoked < 3);
    return { lost: done.own.lostWrites * acknowledged.length, inTheDark, outcome: done.outcome };
  };
  const { lost, inTheDark, outcome } = cutOff("asynchronous");
  // The lease lasts 0.5 s · 0.9 / 1.1 from a heartbeat up to 50 ms old, leaving 0.36 s to 0.41 s at 200
  // writes per second.
  assert.ok(inTheDark.length >= 71 && inTheDark.length <= 83, `${inTheDark.length} acknowledged`);
  assert.ok(Math.abs(lost - inTheDark.length) <= 1, `${lost} lost`);
  assert.notEqual(outcome.leader, 0);
  const safe = cutOff("semi-synchronous");
  assert.equal(safe.lost, 0);
  assert.equal(safe.inTheDark.length, 0);
});

test("lostWrites counts exactly the acknowledged writes that the new primary lacks, even after a crash", () => {
  // The primary is partitioned and then crashes, so it recovers with both acknowledged and unacknowledged
  // writes.
  const faults = [
    fault.isolation({ node: 0, at: 1, lasts: 1.5 }),
    fault.crash({ node: 0, at: 2, lasts: 0.8 }),
  ];
  for (const mode of ["asynchronous", "semi-synchronous"] as const) {
    let leader: PrimaryBackupNode | undefined;
    const protocol = protocolNamed("primary-backup");
    const outcome: typeof protocol.outcome = (nodes, end) => {
      leader = (nodes as PrimaryBackupNode[]).find(({ lead }) => lead !== null);
      return protocol.outcome?.(nodes, end) ?? {};
    };
    const network = networks.lan({ nodes: 3, oneWay: ms(1) });
    const system = primaryBackup({ network, faults, mode, disk: disk.fsync(ms(1)), failoverTimeout: 0.5 });
    const load = workload.deterministic(200, { clients: "node 0", timeout: 0.3 });
    const { history, own } = simulateRun({ ...protocol, outcome }, system, load, {
      seed: 1,
      operations: 1000,
      history: "keep",
    });
    const answered = history.filter((row) => row.outcome === "ok");
    const gone = answered.filter(({ id }) => !leader?.machine.applied.has(id)).length;
    assert.ok(mode === "asynchronous" ? gone > 50 : gone === 0, `${mode}: ${gone} gone`);
    near(own.lostWrites * answered.length, gone);
  }
});

test("invalid settings are rejected", () => {
  const refused = (given: Given, message: string): void =>
    assert.throws(() => run(given, "node 0", {}, 3), { name: "DomainError", message });
  refused(
    { mode: "semi-synchronous", acks: 3 },
    "primary-backup: acks must be >= 1 and < nodes 3 in semi-synchronous mode, got 3",
  );
  refused(
    { heartbeatInterval: 1, failoverTimeout: 1 },
    "primary-backup: failoverTimeout must be > heartbeatInterval 1 s, got 1 s",
  );
  refused({ initialLeader: 3 }, "primary-backup: initialLeader must be < nodes 3, got 3");
});

const WITHOUT_FAILOVER = { network: networks.lan({ nodes: 3, oneWay: ms(1) }), failover: false };

test("a backup that missed the last write is repaired as fast with an idleInterval as without", () => {
  const writes = workload.replay([0, 2, 8], { clients: "node 0", timeout: 1 });
  const missed = [
    fault.isolation({ node: 2, at: 1, lasts: 2 }),
    fault.crash({ node: 2, at: 1, lasts: 2 }),
    // The backup has reported the write, which its disk does not yet hold.
    fault.crash({ node: 2, at: 2.7, lasts: 0.3 }),
  ];
  for (const one of missed) {
    const repairTime = (idleInterval: number): number => {
      const given = { mode: "asynchronous", disk: disk.fsync(0.5), faults: [one], idleInterval } as const;
      const system = primaryBackup({ ...WITHOUT_FAILOVER, ...given });
      let repairedAt = Number.NaN;
      const base = protocolNamed("primary-backup");
      const watched: AnyProtocol = {
        ...base,
        messages: {
          ...base.messages,
          copy(node, message, from, ctx) {
            if (ctx.self === 2) repairedAt = ctx.localTime();
            base.messages["copy"](node, message, from, ctx);
          },
          state(node, message, from, ctx) {
            repairedAt = ctx.localTime();
            base.messages["state"](node, message, from, ctx);
          },
        },
      };
      simulateRun(watched, system, writes, { seed: 1, operations: 3, maxSeconds: 6 });
      return repairedAt;
    };
    const usual = repairTime(0);
    const idle = repairTime(10);
    assert.ok(usual >= 3 && usual < 3.1, `${one.fault}: ${usual}`);
    assert.ok(Math.abs(idle - usual) <= 0.051, `${one.fault}: ${idle}, not ${usual}`);
  }
});

test("an idle backup stays connected if backupTimeout is shorter than idleInterval", () => {
  const given = { mode: "semi-synchronous", ackFrom: "first", backupTimeout: 1, idleInterval: 10 } as const;
  const { history } = simulateRun(
    protocolNamed("primary-backup"),
    primaryBackup({ ...WITHOUT_FAILOVER, ...given }),
    workload.replay([0, 5.01], { clients: "node 0" }),
    { seed: 1, operations: 2, history: "keep" },
  );
  near(history[1].completed - history[1].invoked, 0.002);
});

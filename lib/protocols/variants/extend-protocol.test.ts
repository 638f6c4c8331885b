import assert from "node:assert/strict";
import { test } from "node:test";
import { campaign } from "../../fuzzing/campaign.ts";
import { assertTakes, FIVE_SITES, runOwn } from "../../scenario/own-run.fixture.ts";
import { extendProtocol, type MessageOf } from "./extend-protocol.ts";

const weight = (nodes: readonly number[]): number =>
  nodes.reduce((sum, node) => sum + ([3, 2][node] ?? 1), 0);

for (const base of ["raft", "multi-paxos"] as const) {
  test(`${base} commits with the quorum of a variant, and its invariants accept that`, () => {
    const variant = extendProtocol(base, {
      name: "weighted",
      rules: { isQuorum: (voters, members) => 2 * weight(voters) > weight(members) },
    });
    assertTakes(runOwn(variant, [FIVE_SITES]), 20);
    if (base === "raft") assertTakes(runOwn(variant, [FIVE_SITES, "reads=readIndex", "readShare=1"]), 20);
    assert.throws(() => runOwn(variant, ["thrifty=true"]), /thrifty must be off/);
  });

  test(`the checks of ${base} catch quorums that do not intersect`, () => {
    const { protocol } = extendProtocol(base, {
      name: "split",
      rules: { isQuorum: (voters) => voters.length > 0 },
    });
    assert.equal(campaign(protocol, { walks: 200, schedules: 0, stopAtFirst: true }).walks.violations, 1);
  });
}

test("EPaxos without its fast path takes two round trips", () => {
  const slow = extendProtocol("epaxos", { name: "slow", rules: { mayCommitFast: () => false } });
  for (const nodes of [3, 5]) assertTakes(runOwn(slow, [`nodes=${nodes}`, "rtt=10ms"]), 20);
});

test("a variant adds state and messages, and calls the base handler", () => {
  let most = 0;
  const variant = extendProtocol("raft", {
    name: "hinting",
    state: () => ({ hints: 0 }),
    bytes: (_message: MessageOf<"raft"> | { kind: "hint" }, _settings, base) => base(),
    request(_node, operation, context, base) {
      context.send(1, { kind: "hint" });
      base({ ...operation, bytes: 125_000 });
    },
    messages: {
      hint(node) {
        most = ++node.hints;
      },
    },
  });
  assertTakes(runOwn(variant, ["rtt=10ms"]), 11);
  assert.equal(most, 20);
  assert.equal(variant.protocol.demands, undefined);
});

test("a variant's second connection lets the base's messages overtake a copy", () => {
  const latency = (secondConnection: string[]): ReturnType<typeof runOwn> =>
    runOwn(
      extendProtocol("raft", {
        name: "copying",
        secondConnection,
        bytes: (message: MessageOf<"raft"> | { kind: "copy" }, _settings, base) =>
          message.kind === "copy" ? 1e6 : base(),
        request(_node, _operation, context, base) {
          context.send(1, { kind: "copy" });
          base();
        },
        messages: { copy() {} },
      }),
      ["nodes=2", "rtt=10ms", "linkSharing=fair"],
    );
  assertTakes(latency([]), 10 + 8);
  assertTakes(latency(["copy"]), 10);
});

test("mistakes in an extension are named", () => {
  const rejects = (base: string, fields: object, error: RegExp): void =>
    assert.throws(() => runOwn(extendProtocol(base, { name: "bad", ...fields })), error);
  rejects("rafts", {}, /unknown protocol "rafts"/);
  rejects("raft", { rule: {} }, /"rule"/);
  rejects("raft", { rules: { isQuorom: () => true } }, /isQuorum/);
  rejects(
    "raft",
    { messages: { apend: (_n: 0, _m: 0, _f: 0, _c: 0, base: () => void) => base() } },
    /"apend"/,
  );
  rejects("raft", { state: () => ({ term: 1 }) }, /state.term must be renamed/);
  rejects("zab", { rules: {} }, /no rules to replace/);
});

test("a variant pays for a payload that it adds to a message of its base", () => {
  const echo = extendProtocol("raft", {
    name: "echo",
    messages: {
      append(_node, { entries }, from, context, base) {
        context.send(from, { kind: "appended", term: -1, entries } as never);
        base();
      },
    },
  });
  assertTakes(runOwn(echo, ["nodes=2", "rtt=10ms", "payload=1MB", "clients=leader"]), 10 + 8 + 8);
});

test("a variant pays for its own records, which leave the base's disk intact", () => {
  const logging = extendProtocol("raft", {
    name: "logging",
    request(_node, operation, context, base) {
      context.persist({ operation });
      base();
    },
  });
  assertTakes(
    runOwn(logging, ["rtt=10ms", "payload=10kB", "bandwidth=none", "fsync=1ms", "diskBandwidth=10MB/s"]),
    14,
  );
  assert.equal(campaign(logging.protocol, { walks: 20, schedules: 0 }).walks.violations, 0);
});

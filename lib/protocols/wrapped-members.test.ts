import assert from "node:assert/strict";
import { test } from "node:test";
import { deterministic } from "../core/distributions.ts";
import { disk } from "../core/spec/machines.ts";
import { networks } from "../core/spec/networks.ts";
import { NO_CLIENTS } from "../core/spec/no-clients.ts";
import type { AnyProtocol } from "../simulation/protocol.ts";
import { factsAmong } from "../simulation/timed/layout-facts.ts";
import { simulateRun } from "../simulation/timed/run.ts";
import { protocolIndex, protocolNamed } from "./index.ts";
import { inGroups, withParts } from "./parts/own-parts.ts";
import type { Holder, Parts } from "./parts/with-parts.ts";
import { buildSystem } from "./system.ts";
import { variantOf } from "./variants/extend-protocol.ts";
import { treated } from "./wrapped-members.ts";

const groups = inGroups("raft", { members: [[0, 1, 2]] });

function holderOf(members: object, parts: Parts<object> = groups): AnyProtocol {
  const definition = {
    name: "holder",
    boot: (_context: unknown, _disk: unknown, held: Holder["parts"]): Holder => ({ parts: held }),
    request(): void {},
    messages: {},
    ...members,
  };
  return withParts(definition, parts) as unknown as AnyProtocol;
}

test("a protocol with parts keeps its own sets of timers, and executes if a part does", () => {
  assert.equal(holderOf({ timerSets: () => 4 }).timerSets?.({}), 4);
  assert.equal(holderOf({}).timerSets?.({}), 1);
  assert.equal(holderOf({ executes: false }).executes, true);
});

test("a protocol whose clients run handlers cannot be a part", () => {
  const protocols = [{ ...protocolNamed("raft"), clientMessages: ["reply"] }];
  assert.throws(() => holderOf({}, { ...groups, protocols }), /holder: raft cannot be a part/);
});

test("a variant keeps each forwarded member of every base, and no prediction once it behaves differently", () => {
  const predictions = ["demands", "outage", "callsPerRequest", "nodeClass"] as const;
  for (const [name, base] of protocolIndex) {
    const renamed = variantOf(name, { name: "renamed" }) as unknown as AnyProtocol;
    const changed = variantOf(name, { name: "changed", request() {} }) as unknown as AnyProtocol;
    for (const member of treated("variant", "forwarded").filter((one) => base[one] !== undefined))
      assert.equal(changed[member], base[member], `${name}.${member}`);
    for (const member of predictions)
      assert.deepEqual([renamed[member], changed[member]], [base[member], undefined], `${name}.${member}`);
  }
});

test("a group gets the timeouts that it would have alone on its members' links", () => {
  const near = deterministic(0.0005).spec;
  const far = deterministic(0.2).spec;
  const network = {
    ...networks.lan({ nodes: 4, rtt: 0.001 }),
    sites: ["near", "far"],
    placement: [0, 0, 0, 1],
    oneWay: [
      [near, far],
      [far, near],
    ],
  };
  const booted = new Map<number, unknown>();
  const boot = (_context: unknown, _disk: unknown, parts: Holder["parts"]): Holder => {
    for (const { group, settings } of parts) booted.set(group, settings["electionTimeoutMin"]);
    return { parts };
  };
  const protocol = holderOf(
    { boot },
    inGroups("raft", {
      members: [
        [0, 1, 2],
        [1, 2, 3],
      ],
    }),
  );
  simulateRun(protocol, buildSystem(protocol, { network }), NO_CLIENTS, { seed: 1, duration: 1 });
  const alone = (rtt: number): unknown =>
    buildSystem(protocolNamed("raft"), { network: networks.lan({ nodes: 3, rtt }) }).settings[
      "electionTimeoutMin"
    ];
  assert.deepEqual([booted.get(0), booted.get(1)], [alone(0.001), alone(0.4)]);
  assert.notEqual(alone(0.001), alone(0.4));
});

test("groups reject unknown settings and nested parts", () => {
  assert.throws(
    () => inGroups("raft", { members: [[0]], settings: { heartbeatIntervall: 1 } }),
    /inGroups: unknown setting of raft "heartbeatIntervall"/,
  );
  assert.throws(
    () => holderOf({ messages: { replied() {} } }, inGroups("multi-raft", { members: [[0, 1, 2]] })),
    /holder: multi-raft cannot be a part, because it has parts of its own/,
  );
});

test("a group's facts have only its own members' disks", () => {
  const network = networks.lan({ nodes: 4, rtt: 0.001 });
  const layout = { network, disk: disk.fsync(0.001), machines: [{ nodes: [3], disk: disk.fsync(0.5) }] };
  assert.deepEqual(
    [
      [0, 1],
      [3, 0],
    ].map((members) => factsAmong(layout, members).write),
    [0.001, 0.5],
  );
});

test("a protocol with groups takes their limits on retries and on Byzantine nodes, unless it states its own", () => {
  const registers = inGroups("abd", { members: [[0, 1, 2]] });
  const noWriteRetry = ({ noWriteRetry: once }: AnyProtocol): unknown =>
    typeof once === "function" ? once({}) : once;
  assert.deepEqual(
    [holderOf({}, registers), holderOf({ noWriteRetry: false }, registers), holderOf({})].map(noWriteRetry),
    [true, false, undefined],
  );
  const ledgers = inGroups("pbft", {
    members: [
      [0, 1, 2, 3, 4, 5, 6],
      [3, 4, 5, 6],
    ],
  });
  assert.deepEqual([holderOf({}, ledgers).maxByzantine?.(7, {}), holderOf({}).maxByzantine], [1, undefined]);
});

test("a group's settings are checked against its own network", () => {
  const protocol = holderOf({}, inGroups("raft", { members: [[0, 1, 2]], settings: { tick: "500 ms" } }));
  const runAt = (rtt: number): unknown =>
    simulateRun(protocol, buildSystem(protocol, { network: networks.lan({ nodes: 3, rtt }) }), NO_CLIENTS, {
      seed: 1,
      duration: 1,
    });
  assert.doesNotThrow(() => runAt(0.4));
  assert.throws(() => runAt(0.001), /tick must be <= electionTimeoutMin/);
});

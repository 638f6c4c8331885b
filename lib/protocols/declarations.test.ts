import assert from "node:assert/strict";
import { test } from "node:test";
import { readParameters } from "../core/settings/parameters.ts";
import { SETTING_FLAGS } from "../core/settings/setting-flags.ts";
import { networks } from "../core/spec/networks.ts";
import { workload } from "../core/spec/workloads.ts";
import type { AnyProtocol } from "../simulation/protocol.ts";
import { factsOf } from "../simulation/timed/layout-facts.ts";
import { PROTOCOL_FEATURES } from "../simulation/traits.ts";
import { hasFlag, traitsOf, unrepresented } from "./declarations.ts";
import { defineProtocol } from "./define-protocol.ts";
import { protocolIndex, protocolNamed } from "./index.ts";
import { buildSystem } from "./system.ts";

const HANDLERS = { boot: () => ({}), request: () => {}, messages: {} };
const network = networks.lan({ nodes: 3, rtt: 0.001, jitter: 0.1, order: "datagram" });
const count = (meaning: string) => ({ dimension: "one", default: 2, meaning }) as const;

const flagsOf = (protocol: AnyProtocol, key: string): string[] =>
  SETTING_FLAGS.filter((flag) => hasFlag(protocol, key, flag));

test("a built-in setting has only the flags that it declares", () => {
  assert.deepEqual(flagsOf(protocolNamed("raft"), "members"), ["zeroIsAutomatic", "countsNodes"]);
  assert.deepEqual(flagsOf(protocolNamed("epaxos"), "rpcTimeout"), ["zeroIsAutomatic", "isTimeout"]);
  assert.deepEqual(flagsOf(protocolNamed("log"), "acks"), []);
  assert.deepEqual(flagsOf(protocolNamed("raft"), "servers"), []);
});

test("the flags of a user's setting follow from its name and help text, unless it states them", () => {
  const { protocol } = defineProtocol({
    name: "flagged",
    ...HANDLERS,
    parameters: {
      replicas: count("copies; 0 means all nodes"),
      readTimeout: count("rounds; 0 means none"),
      witnesses: { ...count("voters"), countsNodes: true },
      groups: { ...count("0 means no tenant is isolated"), countsNodes: false, zeroIsAutomatic: false },
    },
  });
  assert.deepEqual(
    Object.keys(protocol.parameters).map((key) => flagsOf(protocol, key)),
    [["zeroIsAutomatic", "countsNodes"], ["isTimeout"], ["countsNodes"], []],
  );
});

test("quorums overlap if reads and writes together exceed the replicas, also in a user's store", () => {
  const parameters = { read: count("read"), write: count("write"), replicas: count("replicas") };
  const own = defineProtocol({ name: "own-quorums", ...HANDLERS, parameters }).protocol;
  for (const protocol of [protocolNamed("quorum-store"), protocolNamed("dynamo-store"), own]) {
    const overlap = (read: number): boolean | undefined =>
      traitsOf(buildSystem(protocol, { network, replicas: 3, write: 2, read })).quorumsOverlap;
    assert.deepEqual([overlap(1), overlap(2)], [false, true], protocol.name);
  }
});

test("a stored system has the features that its protocol is prone to", () => {
  const stored = JSON.parse(JSON.stringify(buildSystem(protocolNamed("raft"), { network })));
  const load = workload.poisson(1000, { clients: { "node 0": 0.5, "node 1": 0.5 } });
  const found = [...protocolIndex.keys(), "not-loaded"].flatMap((protocol) =>
    unrepresented({ id: "all", ignores: PROTOCOL_FEATURES }, { ...stored, protocol }, load).map(
      (feature) => `${protocol}: ${feature}`,
    ),
  );
  assert.deepEqual(found, [
    "raft: overtaken appends",
    "fast-paxos: concurrent proposers",
    "epaxos: interfering commands",
    "zab: overtaken appends",
    "mencius: concurrent proposers",
  ]);
});

test("a user's protocol may have a million nodes, unless it declares a lower limit", () => {
  const large = { network: networks.lan({ nodes: 20_001, rtt: 0.001 }) };
  assert.equal(defineProtocol({ name: "open", ...HANDLERS })(large).protocol, "open");
  assert.throws(() => defineProtocol({ name: "mesh", ...HANDLERS, nodeLimit: "groupNodes" })(large), {
    message: /^mesh: nodes must be <= 20000, got 20001; liftLimits/,
  });
  assert.throws(() => defineProtocol({ name: "mesh", ...HANDLERS, nodeLimit: 5 as never }), /nodeLimit/);
});

test("every default of 0 that a protocol replaces is flagged as automatic", () => {
  const replaced = [...protocolIndex.values()].flatMap((protocol) => {
    const given = readParameters(protocol.name, protocol.parameters, {});
    const derived =
      protocol.derive?.(given, factsOf({ network: networks.lan({ nodes: 7, rtt: 0.001 }), disk: null })) ??
      given;
    return Object.keys(given).flatMap((key) =>
      given[key] === 0 && derived[key] !== 0 ? { protocol, key } : [],
    );
  });
  assert.ok(replaced.length > 100);
  const unflagged = replaced.filter(({ protocol, key }) => !hasFlag(protocol, key, "zeroIsAutomatic"));
  assert.deepEqual(
    unflagged.map(({ protocol, key }) => `${protocol.name} ${key}`),
    [],
  );
});

test("a user's protocol may name its roles, and the receivers of its own messages", () => {
  const definition = { ...HANDLERS, name: "named-roles", messages: { relay(): void {} } };
  const roleNames = { leader: "primary", "to relay": "relay" };
  assert.deepEqual(defineProtocol({ ...definition, roleNames }).protocol.roleNames, roleNames);
  assert.throws(
    () => defineProtocol({ ...definition, roleNames: { "to rely": "relay" } }),
    /roleNames: unknown message "rely"/,
  );
  assert.throws(
    () => defineProtocol({ ...definition, roleNames: { leader: "" } }),
    /must map roles to names/,
  );
});

test("a built-in protocol names only the receivers of messages that it handles", () => {
  for (const [name, { roleNames = {}, messages }] of protocolIndex) {
    const receivers = [...Object.keys(messages), "request"].map((kind) => `to ${kind}`);
    const unknown = Object.keys(roleNames).filter((key) => key.startsWith("to ") && !receivers.includes(key));
    assert.deepEqual(unknown, [], name);
  }
});

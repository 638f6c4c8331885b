import assert from "node:assert/strict";
import { test } from "node:test";
import type { SystemSpec } from "../../core/spec/system.ts";
import { clientsAt, constant, MACHINES, subjectFor } from "../structures.fixture.ts";
import type { Booked, Use } from "./ledger.ts";
import { probe } from "./probe.ts";
import { type Program, programmed } from "./programs.fixture.ts";

/** Returns the second of two requests. */
function traced(
  program: Program,
  machines: Partial<SystemSpec> = {},
  { from = "leader", longestTimer = 0.1 } = {},
): Booked {
  const subject = subjectFor(programmed(program, machines), clientsAt(from));
  return probe(subject, subject.at, { gaps: [1, 1], readAt: [2.9], latency: 1, book: { longestTimer } })
    .booked[1];
}

const micros = (seconds: number): number => Number((1e6 * seconds).toFixed(3));
const lineOf = ({ activity, kind, node, peer, seconds }: Use): string =>
  `${activity} ${kind} ${node}${peer < 0 ? "" : `/${peer}`}: ${micros(seconds)}`;
/** Lists a use and its causes, with their nodes, peers, and microseconds. */
const causesOf = (use: Use | null): string[] => (use?.cause ? [...causesOf(use.cause), lineOf(use)] : []);

const replying: NonNullable<Program["timers"]>[string] = ({ waiting }, context) => {
  for (const operation of waiting.splice(0)) context.reply(operation, operation.id);
};

test("each use of a round trip is booked with its node, peer, duration, and cause", () => {
  const { reply, uses, start } = traced({}, { network: { ...MACHINES.network, ingress: 8e7 } });
  const hop = (kind: string, from: number, to: number) => [
    `send ${kind} ${from}: 20`,
    `out ${kind} ${from}/${to}: 0.4`,
    `delay ${kind} ${from}/${to}: 1000`,
    `in ${kind} ${to}/${from}: 4`,
    `receive ${kind} ${to}/${from}: 10`,
  ];
  const expected = [
    "receive request 0/5: 10",
    ...hop("ping", 0, 1),
    ...hop("pong", 1, 0),
    "reply reply 0: 20",
  ];
  assert.deepEqual([causesOf(reply), uses.map(lineOf)], [expected, expected]);
  assert.deepEqual(
    [start.node, start.end, uses.slice(1, 6).map(({ bytes }) => bytes)],
    [5, 2, [40, 40, 40, 40, 40]],
  );
  assert.deepEqual(
    uses.slice(0, 4).map(({ ready, end }) => `${micros(ready - 2)} to ${micros(end - 2)}`),
    ["0 to 10", "10 to 30", "30 to 30.4", "30.4 to 1030.4"],
  );
});

test("a remote client's request and reply cross the network", () => {
  const lines = causesOf(
    traced(
      { request: (_node, operation, context) => context.reply(operation, 0) },
      { network: { ...MACHINES.network, egress: null } },
      { from: "lan" },
    ).reply,
  );
  assert.deepEqual(lines, [
    "delay request 5/0: 1000",
    "receive request 0/5: 10",
    "reply reply 0: 20",
    "delay reply 0/5: 1000",
  ]);
});

test("computing and each executed command are booked apart, and time of no length is not booked", () => {
  const request: Program["request"] = (_node, operation, context) => {
    context.compute(0);
    context.compute(7e-6);
    context.execute(2);
    context.reply(operation, operation.id);
  };
  const { reply } = traced({ request }, { cpu: { ...MACHINES.cpu, execute: constant(2e-6) } });
  assert.deepEqual(causesOf(reply).slice(1), [
    "compute request 0: 7",
    "execute  0: 2",
    "execute  0: 2",
    "reply reply 0: 20",
  ]);
});

test("a disk write is booked with its bytes, and causes what waited for it", () => {
  const request: Program["request"] = (_node, operation, context) => {
    context.persist(operation);
    context.reply(operation, operation.id);
  };
  const { reply, uses } = traced(
    { request, recordBytes: () => 500 },
    { disk: { fsync: constant(2e-3), bandwidth: 8e6 } },
  );
  assert.deepEqual(causesOf(reply).slice(1), [
    "disk request 0: 2500",
    "receive request 0: 0",
    "reply reply 0: 20",
  ]);
  assert.equal(uses[1].bytes, 500);
});

test("a timer belongs to the request that set it, unless it is longer than the limit", () => {
  const after = (delay: number) => {
    const request: Program["request"] = (node, operation, context) => {
      node.waiting.push(operation);
      context.setTimer("flush", delay);
    };
    return traced({ request, timers: { flush: replying } })
      .uses.slice(1)
      .map(lineOf);
  };
  assert.deepEqual(
    [after(0.1), after(0.11)],
    [["timer flush 0: 100000", "receive flush 0: 0", "reply reply 0: 20"], []],
  );
});

test("work beside the CPU is booked once, and causes its handler", () => {
  const request: Program["request"] = (node, operation, context) => {
    node.waiting.push(operation);
    context.work("done", 3e-3, operation);
  };
  const { reply, uses } = traced({ request, timers: { done: replying } });
  const expected = ["receive request 0/5: 10", "work done 0: 3000", "receive done 0: 0", "reply reply 0: 20"];
  assert.deepEqual([causesOf(reply), uses.map(lineOf)], [expected, expected]);
});

test("work that several workers serve is divided among them", () => {
  const request: Program["request"] = (_node, operation, context) => {
    context.served(operation, 12e-6, 4);
    context.reply(operation, operation.id);
  };
  assert.equal(lineOf(traced({ request }).uses[1]), "work  0: 3");
});

test("of several replies, all are booked, and the contacted node's ends the path", () => {
  const program: Program = {
    replyQuorum: () => 2,
    request(_node, operation, context) {
      context.send(1, { kind: "pong", operation });
      context.reply(operation, operation.id);
    },
  };
  const { reply, uses } = traced(program, {}, { from: "lan" });
  const flights = uses.filter(({ activity, kind }) => activity === "delay" && kind === "reply");
  assert.deepEqual(
    [flights.map(lineOf), reply === flights[0]],
    [["delay reply 0/5: 1000", "delay reply 1/5: 1000"], true],
  );
});

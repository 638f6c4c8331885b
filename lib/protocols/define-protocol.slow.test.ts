import assert from "node:assert/strict";
import { test } from "node:test";
import { myStore } from "../../scripts/cli/new-project/my-store.ts";
import { networks } from "../core/spec/networks.ts";
import { workload } from "../core/spec/workloads.ts";
import { campaign } from "../fuzzing/campaign.ts";
import { counted } from "../simulation/custom-metrics.ts";
import { simulateRun } from "../simulation/timed/run.ts";
import { study } from "../study/study.ts";
import { defineProtocol } from "./define-protocol.ts";
import { protocolIndex, protocolNamed } from "./index.ts";
import { mutantNamed } from "./mutants.ts";

const network = networks.lan({ nodes: 3, rtt: 0.001 });
const silent = { boot: () => ({}), request: () => {}, messages: {} };
/** An untyped `defineProtocol`, as plain JavaScript would call it. */
const define = defineProtocol as (definition: unknown) => unknown;

test("a user-defined protocol runs in a study and acknowledges a write after one round trip", async () => {
  const system = myStore({ network });
  assert.equal(system.protocol, "my-store");
  assert.deepEqual(system.settings, { copies: 2 });
  const load = { system, workload: workload.poisson(100) };
  const { rows } = await study(load).run({ seed: 1, operations: 200, progress: false });
  const mean = rows[0].measures.commitLatency?.mean ?? Number.NaN;
  assert.ok(Math.abs(mean - 0.001) < 1e-9, `${mean} s`);
});

test("random walks catch a definition's mutant and find no violation in the protocol itself", () => {
  const { protocol, mutants } = defineProtocol({
    name: "one-holder",
    entry: "leader",
    boot: () => ({ values: new Map<number, number>() }),
    request(node, operation, context) {
      const { id, key, kind } = operation;
      if (context.self !== 0) context.refuse(operation, 0);
      else {
        if (kind === "write") node.values.set(key, id);
        context.reply(operation, node.values.get(key) ?? -1);
      }
    },
    messages: {},
    mutants: { forgetful: { request: (_, operation, context) => context.reply(operation, operation.id) } },
  });
  const runs = { walks: 2000, schedules: 0 };
  assert.equal(campaign(protocol, runs).walks.violations, 0);
  assert.equal(campaign(myStore.protocol, { walks: 2000, schedules: 20 }).walks.violations, 0);
  assert.equal(mutants[0], mutantNamed("one-holder", "forgetful"));
  assert.ok(campaign(mutants[0].protocol, runs).walks.violations > 200);
  assert.throws(() => mutantNamed("one-holder", "forgetting"), {
    message: 'one-holder: unknown mutant "forgetting" (known: forgetful)',
  });
});

test("a second protocol of one name gets a number, and leaves the built-in index unchanged", () => {
  const before = [...protocolIndex.keys()];
  defineProtocol({ ...silent, name: "twice", title: "first" });
  defineProtocol({ ...silent, name: "twice", title: "second" });
  assert.deepEqual([protocolNamed("twice").title, protocolNamed("twice-2").title], ["first", "second"]);
  assert.deepEqual([...protocolIndex.keys()], before);
  assert.throws(() => protocolNamed("twise"), { message: /known: twice, .*; did you mean twice\?\)$/ });
});

test("an invalid definition is rejected with a one-line message", () => {
  const refused: readonly (readonly [unknown, string])[] = [
    [undefined, "defineProtocol: definition must be { name, boot, request, messages }, got undefined"],
    [
      { ...silent, name: "my store" },
      'defineProtocol: name must consist of letters, digits, and dashes, such as "my-store", got "my store"',
    ],
    [
      { ...silent, name: "raft" },
      `defineProtocol: name must differ from every built-in protocol's, got "raft"`,
    ],
    [{ name: "x", boot: () => ({}), messages: {} }, "x: request must be a function, got undefined"],
    [
      { ...silent, name: "x", messages: undefined },
      "x: messages must be an object that maps names to functions, got undefined",
    ],
    [{ ...silent, name: "x", messages: { put: 1 } }, "x: messages.put must be a function, got 1"],
    [{ ...silent, name: "x", timers: { retry: null } }, "x: timers.retry must be a function, got null"],
  ];
  const unknown: readonly (readonly [object, RegExp])[] = [
    [
      { parameters: { copies: 2 } },
      /^x: parameters\.copies must be a setting declaration such as { dimension: .*, got 2$/,
    ],
    [
      { parameters: { wait: { dimension: "seconds", meaning: "" } } },
      /^x: unknown dimension of parameters\.wait "seconds" \(known: .*time/,
    ],
    [{ entry: "client" }, /^x: unknown entry "client" \(known: leader, any\)$/],
    [{ answers: "registers" }, /^x: unknown answers "registers" \(.*did you mean register\?\)$/],
  ];
  for (const [more, message] of unknown)
    assert.throws(() => define({ ...silent, name: "x", ...more }), { message });
  for (const [definition, message] of refused) assert.throws(() => define(definition), { message });
  assert.throws(() => define({ ...silent, name: "x", mesages: {} }), {
    message: /^x: unknown field "mesages" \(known: messages, .*; did you mean messages\?\)$/,
  });
  assert.throws(() => define({ ...silent, name: "x", mutants: { lazy: { requests() {} } } }), {
    message: /^x: mutant lazy: unknown handler "requests" \(.*did you mean request\?\)$/,
  });
});

test("custom metrics are estimated, tabulated, and plotted like built-in ones", async () => {
  const cache = defineProtocol({
    name: "cache",
    boot: () => ({ hits: 0, asked: 0 }),
    request(node, operation, context) {
      node.asked++;
      if (operation.id % 4 !== 0) node.hits++;
      context.reply(operation, operation.id);
    },
    messages: {},
    counts: ({ hits, asked }) => ({ hits, asked }),
    measures: {
      hitShare: {
        dimension: "one",
        title: "hits",
        meaning: "hit rate",
        of: counted.per("hits", "asked"),
      },
    },
  });
  const system = cache({ network });
  const load = study({ system, workload: (p) => workload.poisson(p.rate) }).sweep({ rate: [10, 20] });
  const result = await load.run({ seed: 1, operations: 400, measure: "hitShare", progress: false });
  assert.equal(result.rows[0].measures["hitShare"]?.mean, 0.75);
  assert.match(String(result.table()), /hits/);
  assert.match(JSON.stringify(result.plot({ x: "rate", y: "hitShare" })), /"hits/);
});

test("a message without a handler is reported with the closest known kind", () => {
  const builder = defineProtocol({
    name: "slip",
    boot: () => ({}),
    request: (_, operation, context) => context.broadcast({ kind: "stoer", operation } as never),
    messages: { store() {} },
  });
  const run = (): unknown =>
    simulateRun(builder.protocol, builder({ network }), workload.poisson(100), { seed: 1, operations: 10 });
  assert.throws(run, { message: 'slip: unknown message "stoer" (known: store; did you mean store?)' });
});

test("a message's default size is a header plus the writes that it carries", () => {
  const { protocol } = defineProtocol({ ...silent, name: "sizes" });
  const write = { id: 1, kind: "write", key: 0, bytes: 1000, client: 0, handle: 0 };
  const size = (body: object): number => protocol.bytes({ kind: "store", ...body }, {});
  assert.equal(size({ write }), 1064);
  assert.equal(size({ writes: [write, write], term: 3 }), 2064);
  assert.equal(size({ read: { ...write, kind: "read" }, none: null }), 64);
});

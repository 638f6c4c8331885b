/** Tests how commands take turns with messages, against times by hand. Each command takes 1 ms. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { fault } from "../../core/spec/faults.ts";
import { type CpuOptions, cpu, disk } from "../../core/spec/machines.ts";
import { networks } from "../../core/spec/networks.ts";
import { workload } from "../../core/spec/workloads.ts";
import { makeProtocol } from "../../protocols/define-protocol.ts";
import { protocolNamed } from "../../protocols/index.ts";
import { buildSystem } from "../../protocols/system.ts";
import type { Context, Operation } from "../protocol.ts";
import { OK } from "./history.ts";
import { simulateRun } from "./run.ts";

type Note = { readonly kind: "note" | "result"; readonly text: string };
type Step = (context: Context<object, Note>, operation: Operation) => void;

interface Script {
  /** What node 0 does for its requests, which arrive 0.5 ms apart. */
  readonly steps: readonly Step[];
  readonly cpu?: CpuOptions;
  readonly system?: Readonly<Record<string, unknown>>;
  readonly sentAfterExecution?: readonly string[];
}

/** Returns the notes and replies in order, with their milliseconds since the first request. Links are instant. */
function play({ steps, cpu: options, system, sentAfterExecution }: Script): string[] {
  const seen: string[] = [];
  let start = 0;
  let requests = 0;
  const ms = (seconds: number): number => Math.round(seconds * 1e5) / 100;
  const receive = (_node: object, { text }: Note, from: number, context: Context<object, Note>): void => {
    if (from === context.self) context.send(1, { kind: "note", text });
    else seen.push(`${text} ${ms(context.localTime() - start)}`);
  };
  const { protocol } = makeProtocol({
    name: "scripted",
    answers: "none",
    executes: true,
    ...(sentAfterExecution && { sentAfterExecution }),
    boot: () => ({}),
    request(_node: object, operation: Operation, context: Context<object, Note>) {
      if (requests === 0) start = context.localTime();
      steps[requests++]?.(context, operation);
    },
    durable: { empty: () => ({}), store: () => {} },
    recordBytes: () => 0,
    messages: { note: receive, result: receive },
  } as never);
  const network = networks.lan({ nodes: 3, rtt: 0 });
  simulateRun(
    protocol,
    buildSystem(protocol, { network, cpu: cpu({ execute: 0.001, ...options }), ...system }),
    workload.deterministic(2000, { clients: "node 0", timeout: 0.1 }),
    {
      seed: 1,
      warmUp: 0,
      operations: steps.length,
      completion: (_commit, latency, _isRead, outcome) => {
        if (outcome === OK) seen.push(`reply after ${ms(latency)}`);
      },
    },
  );
  return seen;
}

const note =
  (text: string, to = 1, kind: Note["kind"] = "note"): Step =>
  (context) =>
    context.send(to, { kind, text });
const execute =
  (commands: number): Step =>
  (context) =>
    context.execute(commands);
const reply: Step = (context, operation) => context.reply(operation, operation.id);
const persist: Step = (context) => context.persist({});
const all =
  (...steps: readonly Step[]): Step =>
  (context, operation) => {
    for (const step of steps) step(context, operation);
  };

/** The two ways in which the engine runs a single core. A late fault makes it use the event queue. */
const ENGINES = { plain: {}, queued: { faults: [fault.crash({ node: 2, at: 10 })] } };

for (const [name, system] of Object.entries(ENGINES)) {
  test(`${name}: a message waits only for the running command, unless execution blocks`, () => {
    const steps = [all(execute(10), reply), all(note("ping"), reply)];
    assert.deepEqual(
      new Set(play({ steps, system })),
      new Set(["ping 1", "reply after 0.5", "reply after 10"]),
    );
    assert.ok(play({ steps, system, cpu: { blockingExecution: true } }).includes("reply after 9.5"));
  });

  test(`${name}: commands keep their order, and each reply waits for its own`, () => {
    const steps = [all(execute(3), reply), all(execute(1), reply)];
    assert.deepEqual(play({ steps, system }), ["reply after 3", "reply after 3.5"]);
  });

  test(`${name}: a reply from a later handler waits for its command`, () => {
    const received: Operation[] = [];
    const steps: Step[] = [
      all(execute(5), (_, operation) => received.push(operation)),
      (context) => reply(context, received[0]),
    ];
    assert.deepEqual(play({ steps, system }), ["reply after 5"]);
  });

  test(`${name}: a message that waits for a command holds up its own link only`, () => {
    const steps = [all(note("before"), execute(5), note("after")), all(note("later"), note("other", 2))];
    assert.deepEqual(play({ steps, system }), ["before 0", "other 1", "after 5", "later 5"]);
    assert.deepEqual(play({ steps: [all(execute(5), note("relayed", 0))], system }), ["relayed 5"]);
  });

  test(`${name}: output waits for both the disk and the commands, and writes keep their order`, () => {
    const slow = { ...system, disk: disk.fsync(0.002) };
    const times = (...steps: Step[]): string[] => play({ steps, system: slow });
    assert.deepEqual(times(all(persist, execute(5), note("a"), note("b", 0))), ["a 5", "b 5"]);
    assert.deepEqual(times(all(persist, execute(1), reply)), ["reply after 2"]);
    assert.deepEqual(times(all(execute(5), persist, note("a")), all(persist, note("b", 2))), ["a 7", "b 7"]);
  });

  test(`${name}: with sentAfterExecution, only those messages wait`, () => {
    const steps = [all(execute(5), note("result", 1, "result"), note("vote"))];
    assert.deepEqual(play({ steps, system, sentAfterExecution: ["result"] }), ["vote 0", "result 5"]);
  });
}

test("cores execute the commands of different handlers at once, unless execution is serial", () => {
  const steps = [all(execute(3), note("a")), all(execute(1), note("b", 2)), all(execute(4), note("c"))];
  assert.deepEqual(play({ steps, cpu: { cores: 4 } }), ["a 3", "b 3", "c 5"]);
  assert.deepEqual(play({ steps, cpu: { cores: 2, serialExecution: true } }), ["a 3", "b 4", "c 8"]);
});

test("a crash drops pending commands and their output, and a pause delays them", () => {
  const steps = [all(execute(1), note("a"), execute(9), note("lost"), reply)];
  const late = [...steps, ...new Array<Step>(9).fill(all()), all(execute(1), note("b"))];
  const faults = [fault.crash({ node: 0, at: 0.003, lasts: 0.0002 })];
  assert.deepEqual(play({ steps: late, system: { faults } }), ["a 1", "b 6.5"]);
  const paused = play({ steps, system: { faults: [fault.pause({ node: 0, at: 0.003, lasts: 0.02 })] } });
  assert.deepEqual(paused, ["a 1", "reply after 30"]);
});

test("the latency breakdown counts execution as CPU time", () => {
  const raft = protocolNamed("raft");
  const network = networks.lan({ nodes: 3, rtt: 0.0005 });
  const system = buildSystem(raft, { network, cpu: cpu({ execute: 0.001 }) });
  const parts: number[][] = [];
  simulateRun(raft, system, workload.poisson(700), {
    seed: 1,
    warmUp: 100,
    operations: 500,
    attribution: true,
    completion: (_commit, _latency, _isRead, _outcome, of) =>
      void parts.push([of?.cpu ?? 0, (of?.disk ?? 1) + (of?.diskWait ?? 1)]),
  });
  for (const [onCpu, onDisk] of parts) assert.ok(onCpu > 0.000999 && onDisk === 0, `${onCpu}, ${onDisk}`);
});

test("sentAfterExecution must name known messages", () => {
  assert.throws(() => play({ steps: [], sentAfterExecution: ["reslt"] }), /sentAfterExecution.*reslt/);
});

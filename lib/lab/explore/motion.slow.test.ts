/** Tests the runs behind the message animation, with crashes and cut links. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { Pace } from "../pages/motion/pace.ts";
import { Scene } from "../pages/motion/scene.ts";
import { messagesAt } from "./message-diagram.ts";
import { motion as recorded } from "./motion.ts";
import { linkOf, toggleFault } from "./motion-faults.ts";
import { factsOf } from "./node-snapshots.ts";
import { timeLine } from "./single-run.ts";
import { readState } from "./table.ts";

const motion = (...given: Parameters<typeof recorded>) => recorded(...given).trace;

test("with a crash, the animation plays the timeline's run and shows each node's state and timers", () => {
  const state = readState("system=raft&place=europe&nodes=3&crash=3s");
  const { trace, nodes, faults } = recorded(state, null);
  assert.deepEqual(faults, [{ what: 0, at: 3, until: 5 }]);
  const elected = trace.spans.find(({ kind, from }) => kind === "leads" && from > 3);
  const { successor } = timeLine(state, 800);
  assert.ok(elected !== undefined && successor !== null);
  // The new leader commits its first entry one round trip after it is elected.
  assert.ok(elected.from < 3 + successor && 3 + successor < elected.from + 0.05);
  const at = (node: number, time: number) => nodes[node].filter((one) => one.time <= time).at(-1);
  assert.equal(at(0, 2.99)?.facts[0], "leader of term 1");
  assert.match(
    at(1, 2.99)?.facts.join("|") ?? "",
    /^follower of term 1\|log \(\d+ dropped\)( 1){8}\|committed \d+/,
  );
  assert.match(at(elected.process, elected.from)?.facts[0] ?? "", /^leader of term [2-9]/);
  const timer = trace.marks.find(
    ({ kind, time, label }) => kind === "timer" && time > 3 && label === "election",
  );
  assert.ok(timer !== undefined);
  const shown = at(timer.process, timer.time - 1e-6)?.timers.find(({ name }) => name === "election");
  assert.ok(Math.abs((shown?.to ?? 0) - timer.time) < 1e-4, "the bar ends when the timer fires");
});

test("a long log is cut to its last entries", () => {
  assert.deepEqual(factsOf("leader, log (5 dropped) 1 1 1 1 1 1 1 2 2 3"), [
    "leader",
    "log (7 dropped) 1 1 1 1 1 2 2 3",
  ]);
  const seen = new Map<number, string>();
  factsOf("log 1 1 2", seen);
  assert.deepEqual(
    factsOf("log (3 dropped)", seen),
    ["log (0 dropped) 1 1 2"],
    "compacted entries stay visible",
  );
  assert.deepEqual(factsOf("log empty"), ["log empty"]);
});

test("a crash does not affect earlier events, and another node becomes leader after it", () => {
  const state = readState("system=raft&nodes=5&place=europe");
  const at = 0.2;
  const whole = motion(state, []);
  const broken = motion(state, [{ what: 0, at, until: null }]);
  const before = (trace: typeof whole): unknown[] =>
    trace.messages.filter(({ handled }) => handled !== null && handled < at);
  assert.ok(before(whole).length > 50);
  assert.deepEqual(before(broken), before(whole));
  assert.ok(!broken.messages.some(({ from, sent }) => from === 0 && sent > at));
  const next = broken.spans.find(({ kind, from }) => kind === "leads" && from > at);
  assert.ok(next !== undefined && next.process !== 0);
});

test("a cut link drops all messages until a second click restores it", () => {
  const at = 0.2;
  const until = 0.3;
  const cut = toggleFault([], linkOf(2, 0), at);
  assert.deepEqual(cut, [{ what: [0, 2], at, until: null }]);
  assert.deepEqual(
    toggleFault(cut, linkOf(0, 2), at),
    [],
    "a second click at the same instant undoes the first",
  );
  const mended = toggleFault(cut, linkOf(0, 2), until);
  const { messages, cuts } = motion(readState("system=raft&nodes=5&place=europe"), mended);
  const between = messages.filter(({ from, to }) => from + to === 2 && from !== to);
  const lost = between.filter(({ sent }) => sent > at && sent < until - 0.01);
  assert.ok(lost.length > 1 && lost.every(({ handled, fate }) => handled === null && fate === "cut"));
  assert.ok(between.some(({ sent, handled }) => sent > until && handled !== null));
  assert.deepEqual(
    cuts.map(({ from, to }) => [from, to]),
    [[at, until]],
  );
  assert.deepEqual(toggleFault(mended, 1, 0.25), [
    { what: [0, 2], at, until },
    { what: 1, at: 0.25, until: null },
  ]);
});

test("animations work for different systems, and last longer with long round trips", () => {
  for (const id of ["balancer", "epaxos", "chain", "pbft", "swim"]) {
    const { messages, to } = motion(readState(`system=${id}`), []);
    assert.ok(messages.length > 50 && messages.length < 20_000 && to >= 1, `${id}: ${messages.length}`);
  }
  assert.ok(motion(readState("system=raft&place=world"), []).to > 3);
});

test("a click before a scheduled crash moves that crash forward, and keeps its restart", () => {
  assert.deepEqual(toggleFault([{ what: 0, at: 3, until: 5 }], 0, 2), [{ what: 0, at: 2, until: 5 }]);
});

for (const id of ["raft", "kafka&num.partitions=1", "zookeeper", "nats", "redis-sentinel"])
  test(`${id}: after its leader fails, the animation reaches a new one within half a minute, and ends with it`, () => {
    const run = recorded(readState(`system=${id}`), [{ what: 0, at: 0.1, until: null }]);
    const scene = new Scene(run);
    const pace = new Pace(scene, run);
    const statesAt = (time: number): string[] => run.trace.processes.map((_, i) => scene.stateAt(i, time));
    const [first, ...others] = statesAt(run.trace.to);
    assert.deepEqual([first, others.filter((state) => state === "leads").length], ["down", 1]);
    let seconds = 0;
    for (let time = 0.1; !statesAt(time).includes("leads"); time = pace.advance(time, 0.02, 1))
      seconds += 0.02;
    assert.ok(seconds > 0.5 && seconds < 30, `${seconds} s`);
    assert.ok(Number(run.served.at(-1)) > run.trace.to - 0.5);
  });

test("a run says so if its settings do not survive the fault", () => {
  const crash = [{ what: 0, at: 0.1, until: null }];
  assert.equal(
    recorded(readState("system=kafka&num.partitions=1&default.replication.factor=1"), crash).failsFor,
    96,
  );
  assert.equal(recorded(readState("system=raft"), crash).failsFor, undefined);
});

test("the diagram of a low rate has the messages of a request", () => {
  const svg = messagesAt(readState("system=raft&bandwidth=100Mbit/s"), 3, 800);
  assert.match(svg, /append/i);
});

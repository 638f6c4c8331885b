/** Checks that each story loads, that its numbers match the models, and that its experiment works. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { sized } from "../../cases.fixture.ts";
import { fault } from "../../core/spec/faults.ts";
import { protocolNamed } from "../../protocols/index.ts";
import { simulateRun } from "../../simulation/timed/run.ts";
import { Scene } from "../pages/motion/scene.ts";
import { storyPicture } from "../site/story-cards.ts";
import { crashCode } from "./explored-notebook.ts";
import { measuredRoundTrips } from "./measured-regions.ts";
import { motion } from "./motion.ts";
import { toggleFault } from "./motion-faults.ts";
import { crashPlan, timeLine } from "./single-run.ts";
import { findSmallestSize } from "./sizing.ts";
import { STORIES, type Story } from "./stories.ts";
import { storm } from "./storm.ts";
import { Explored, sketchOf } from "./study.ts";
import { crashedNodes, type ExploreState, readState, stateText, variantsOf } from "./table.ts";

const explored = (state: string): Explored => new Explored(readState(state));
const latency = (of: Explored, load: number): number => of.predict(load * of.limit()).latency ?? Number.NaN;

/** Returns the state of a story, with some slider values overridden. */
function stateOf(id: string, moved: Readonly<Record<string, string>> = {}): ExploreState {
  const found = STORIES.find((one) => one.id === id);
  assert.ok(found !== undefined, id);
  return readState(
    new URLSearchParams({ ...Object.fromEntries(new URLSearchParams(found.state)), ...moved }).toString(),
  );
}

const story = (...given: Parameters<typeof stateOf>): Explored => new Explored(stateOf(...given));

const near = (actual: number, said: number, within: number): void =>
  assert.ok(Math.abs(actual / said - 1) <= within, `${actual}, ${said}`);

test("every story has a valid state and a curve that can be sketched", () => {
  assert.equal(new Set(STORIES.map(({ id }) => id)).size, STORIES.length);
  for (const { id, state } of STORIES) {
    assert.equal(stateText(readState(stateText(readState(state)))), stateText(readState(state)), id);
    const { points } = sketchOf(explored(state));
    assert.ok(points.length > 5 && points.every((one) => one.latency === null || one.latency > 0), id);
  }
});

test("the numbers in the stories match the models", () => {
  const queue = story("load");
  for (const [load, said] of [
    [0.5, 0.02],
    [0.8, 0.05],
    [0.9, 0.1],
  ])
    near(latency(queue, load), said, 1e-6);
  const service = 0.01;
  const [random, shorter, least] = ["random", "d-choices", "least-connections"].map(
    (policy) => latency(story("two-choices", { policy }), 0.9) - service,
  );
  assert.ok(shorter < random / 4, `${shorter} of ${random}`);
  assert.ok(least < shorter && shorter - least < (random - shorter) / 5);
  near(latency(story("tail"), 0.9) / latency(story("tail", { serviceScv: "0" }), 0.9), 10, 0.1);
  near(story("more-nodes", { nodes: "3" }).limit() / story("more-nodes").limit(), 4, 0.02);
  near(story("full-port").limit(), 290, 0.02);
  const [slow, fast] = ["10ms", "0.1ms"].map((fsync) => story("slow-disk", { fsync }));
  near(slow.limit(), fast.limit(), 0.01);
  assert.ok(latency(slow, 0.5) > 10 * latency(fast, 0.5));
  const leader = story("chain", { system: "raft" });
  assert.ok(
    story("chain").limit() > 3.5 * leader.limit() && latency(story("chain"), 0.1) > 2 * latency(leader, 0.1),
  );
  assert.ok(1.2 * latency(story("no-leader"), 0.1) < latency(story("no-leader", { system: "raft" }), 0.1));
  assert.ok(latency(story("distance", { place: "europe" }), 0.1) < latency(story("distance"), 0.1) / 4);
});

test("a story's picture shows its subject, with one line for each alternative that it compares", () => {
  const picture = (id: string): string => storyPicture(STORIES.find((one) => one.id === id) as Story);
  for (const policy of ["Random", "Power of two choices", "Least connections"])
    assert.ok(picture("two-choices").includes(policy), policy);
  assert.match(picture("regions"), /crash: 8 s/);
  assert.match(picture("machines"), /target: 60 ms/);
  assert.match(picture("retries"), /pause starts/);
});

test("no request fails when a server or the leader dies, but some are slow", () => {
  const [server, leader] = ["dead-server", "dead-leader"].map((id) => timeLine(stateOf(id), 800));
  for (const { operations } of [server, leader]) assert.equal(operations.timedOut + operations.rejected, 0);
  assert.ok(server.worst !== null && server.worst > 1 && server.worst < 2.5, `${server.worst} s`);
  assert.ok(leader.successor !== null && leader.worst !== null && leader.worst > 0.8 * leader.successor);
});

test("the clients stay in the dead leader's region, so writes take longer under the new leader", () => {
  const state = stateOf("dead-leader");
  const { run, at, system, load, operations } = crashPlan(state);
  const faults = [fault.crash({ node: 0, at, lasts: run.lasts })];
  const options = { seed: state.seed, operations, history: "keep" } as const;
  const { history } = simulateRun(protocolNamed(system.protocol), { ...system, faults }, load, options);
  const between = (from: number, to: number): number[] =>
    history.filter(({ invoked }) => invoked > from && invoked < to).map((one) => one.completed - one.invoked);
  const before = Math.max(...between(1, at - 0.1));
  const after = Math.min(...between(at + 1, run.seconds - 1));
  assert.ok(after > 1.25 * before, `${before} s, then ${after} s`);
  assert.ok(
    Math.max(...between(at + 1, run.seconds - 1)) < Number(run.retry),
    "no client leaves the new leader",
  );
  const { processes, spans } = motion(state, null).trace;
  const leaders = spans.filter(({ kind }) => kind === "leads").map(({ process }) => processes[process]);
  assert.deepEqual(leaders, ["node 0 (Frankfurt)", "node 1 (London)"]);
  assert.equal(processes.at(-1), "clients (Frankfurt)");
  assert.match(crashCode(state, run), /clients: \[\{ at: "Frankfurt", share: 1 \}\]/);
});

test("with two retries, the backlog drains", () => {
  const { threshold, stop, recovered } = storm(stateOf("retries"), 800);
  assert.deepEqual([threshold, stop], [1 / 3, 0.5]);
  assert.ok(recovered < 10);
});

test("three of five regions elect a leader and wait for Tokyo", () => {
  const two = timeLine(stateOf("regions"), 800);
  assert.ok(two.successor !== null && two.worst !== null && two.worst < two.run.lasts, `${two.worst} s`);
  // Madrid, Washington DC, and Tokyo remain, so any leader needs both other nodes.
  const { sites, rtt } = measuredRoundTrips();
  const left = ["Madrid", "Washington DC", "Tokyo"].map((site) => sites.indexOf(site));
  const best = Math.min(...left.map((leader) => Math.max(...left.map((other) => rtt[leader][other]))));
  assert.deepEqual(
    [best, latency(story("regions"), 0.1)].map((time) => time.toFixed(2)),
    ["0.14", "0.03"],
  );
});

/** Returns the lines of a story's chart, after some sliders have moved. */
const linesOf = (...given: Parameters<typeof stateOf>): Explored[] =>
  variantsOf(stateOf(...given)).map(({ state }) => new Explored(state));

/** For each story, a function that does its experiment and checks what the text promises. */
const EXPERIMENTS: Readonly<Record<string, () => void | Promise<void>>> = {
  load() {
    const four = story("load", { servers: "4" });
    near(four.limit(), 4 * story("load").limit(), 1e-6);
    near(latency(four, 0.8), 0.017, 0.03);
  },
  async machines() {
    const sizes: number[] = [];
    // The story's own target takes 40 s to search.
    const target = sized("mean,30ms,150/s", "p99,60ms,900/s");
    for (const need of [target, `${target},1`]) {
      const { answer } = await findSmallestSize(stateOf("machines", { need }), new AbortController().signal);
      sizes.push(Number(answer?.["servers"]));
    }
    assert.ok(sizes[0] > sized(1, 9) && sizes[1] === sizes[0] + 1, `${sizes}`);
  },
  tail() {
    assert.ok(latency(story("tail", { policy: "least-connections" }), 0.5) < latency(story("tail"), 0.5));
  },
  "two-choices"() {
    const [few, many] = ["10", "32"].map((servers) =>
      linesOf("two-choices", { servers }).map((one) => latency(one, 0.9)),
    );
    near(many[1], few[1], 1e-6);
    assert.ok(many[2] < few[2]);
  },
  "dead-server"() {
    const [one, two] = ["1", "2"].map((down) => {
      const state = stateOf("dead-server", { down });
      const { run, at, system, load, operations } = crashPlan(state);
      const faults = crashedNodes(state).map((node) => fault.crash({ node, at, lasts: run.lasts }));
      const options = { seed: state.seed, operations, history: "keep" } as const;
      const { history } = simulateRun(protocolNamed(system.protocol), { ...system, faults }, load, options);
      const during = history.filter(
        ({ invoked }) => invoked > at + run.lasts / 2 && invoked < at + run.lasts,
      );
      const times = during.map(({ invoked, completed }) => completed - invoked).sort((a, b) => a - b);
      return { rate: run.rate, median: times[times.length >> 1] };
    });
    assert.equal(two.rate * 0.01, 2, "two servers are fully loaded");
    assert.ok(two.median > 2 * one.median, `${one.median} s, ${two.median} s`);
  },
  retries() {
    const [three, limited] = ["none", "0.1"].map((budget) =>
      storm(stateOf("retries", { retries: "3", budget }), 800),
    );
    assert.deepEqual([three.threshold, limited.threshold], [1 / 4, 1 / 1.1]);
    assert.equal(three.recovered, Number.POSITIVE_INFINITY);
    assert.ok(
      limited.stop < limited.recovered && limited.recovered < storm(stateOf("retries"), 800).recovered,
    );
  },
  "dead-leader"() {
    const state = stateOf("dead-leader");
    const { trace, faults } = motion(state, null);
    const elected = trace.spans.find(({ kind, from }) => kind === "leads" && from > 3) ?? assert.fail();
    const click = elected.from + 0.1;
    const run = motion(state, toggleFault(faults, elected.process, click));
    const scene = new Scene(run);
    const statesAt = (time: number): string[] =>
      [0, 1, 2].map((node) => scene.stateAt(node, time)).sort((a, b) => (a < b ? -1 : 1));
    for (const time of [click, 4.5, 4.99])
      assert.deepEqual(statesAt(time), ["", "down", "down"], `${time} s`);
    assert.equal(scene.stateAt(0, 5.01), "");
    assert.deepEqual(statesAt(run.trace.to), ["", "down", "leads"]);
  },
  distance() {
    near(latency(story("distance", { fsync: "0.1ms" }), 0.1), latency(story("distance"), 0.1), 0.05);
  },
  regions() {
    const three = timeLine(stateOf("regions", { down: "3" }), 800);
    assert.ok(three.successor !== null && three.successor > three.run.lasts, `${three.successor} s`);
  },
  "more-nodes"() {
    near(story("more-nodes", { nodes: "15" }).limit() / story("more-nodes").limit(), 8 / 14, 0.02);
  },
  "full-port"() {
    near(story("full-port", { bandwidth: "10Gbit/s" }).limit() / story("full-port").limit(), 10, 0.02);
  },
  "slow-disk"() {
    const lines = linesOf("slow-disk", { payload: "2kB" });
    assert.equal(lines.length, 3);
    for (const line of lines) near(line.limit() / story("slow-disk").limit(), 0.5, 0.1);
  },
  chain() {
    const [five, three] = ["5", "3"].map((nodes) => {
      const [chain, raft] = linesOf("chain", { nodes });
      return [latency(chain, 0.1) / latency(raft, 0.1), chain.limit() / raft.limit()];
    });
    for (const i of [0, 1]) assert.ok(three[i] > 1 && three[i] < five[i], `${three} and ${five}`);
  },
  "no-leader"() {
    for (const line of linesOf("no-leader", { place: "lan" })) assert.ok(latency(line, 0.1) < 0.003);
  },
};

for (const { id } of STORIES)
  test(`${id}: the experiment does what the story promises`, () => EXPERIMENTS[id]());

/** Checks that each story loads and that its numbers match the models. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { storyPicture } from "../site/story-cards.ts";
import { measuredRoundTrips } from "./measured-regions.ts";
import { timeLine } from "./single-run.ts";
import { STORIES, type Story } from "./stories.ts";
import { storm } from "./storm.ts";
import { Explored, sketchOf } from "./study.ts";
import { type ExploreState, readState, stateText } from "./table.ts";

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

test("every story has a valid state and a curve that can be sketched", () => {
  assert.equal(new Set(STORIES.map(({ id }) => id)).size, STORIES.length);
  for (const { id, state } of STORIES) {
    assert.equal(stateText(readState(stateText(readState(state)))), stateText(readState(state)), id);
    const { points } = sketchOf(explored(state));
    assert.ok(points.length > 5 && points.every((one) => one.latency === null || one.latency > 0), id);
  }
});

test("the numbers in the stories match the models", () => {
  const near = (actual: number, said: number, within: number): void =>
    assert.ok(Math.abs(actual / said - 1) <= within, `${actual}, ${said}`);
  const queue = story("load");
  for (const [load, said] of [
    [0.5, 0.02],
    [0.8, 0.05],
    [0.9, 0.1],
  ])
    near(latency(queue, load), said, 1e-6);
  near(story("load", { servers: "4" }).limit(), 4 * queue.limit(), 1e-6);
  near(latency(story("load", { servers: "4" }), 0.8), 0.017, 0.03);
  const service = 0.01;
  const [random, shorter, least] = ["random", "d-choices", "least-connections"].map(
    (policy) => latency(story("two-choices", { policy }), 0.9) - service,
  );
  assert.ok(shorter < random / 4, `${shorter} of ${random}`);
  assert.ok(least < shorter && shorter - least < (random - shorter) / 5);
  const [many, few] = ["32", "10"].map((servers) =>
    story("two-choices", { servers, policy: "least-connections" }),
  );
  assert.ok(latency(many, 0.9) < latency(few, 0.9));
  near(latency(story("two-choices", { servers: "32", policy: "random" }), 0.9), random + service, 1e-6);
  assert.ok(latency(story("tail", { policy: "least-connections" }), 0.5) < latency(story("tail"), 0.5));
  near(latency(story("tail"), 0.9) / latency(story("tail", { serviceScv: "0" }), 0.9), 10, 0.1);
  near(story("more-nodes", { nodes: "3" }).limit() / story("more-nodes").limit(), 4, 0.02);
  near(story("full-port", { bandwidth: "10Gbit/s" }).limit(), 2900, 0.02);
  near(story("full-port").limit(), 290, 0.02);
  const [slow, fast] = ["10ms", "0.1ms"].map((fsync) => story("slow-disk", { fsync }));
  near(slow.limit(), fast.limit(), 0.01);
  assert.ok(latency(slow, 0.5) > 10 * latency(fast, 0.5));
  const leader = story("chain", { system: "raft" });
  assert.ok(
    story("chain").limit() > 3.5 * leader.limit() && latency(story("chain"), 0.1) > 2 * latency(leader, 0.1),
  );
  near(story("slow-disk", { payload: "2kB" }).limit() / slow.limit(), 0.5, 0.1);
  near(latency(story("distance", { fsync: "0.1ms" }), 0.1), latency(story("distance"), 0.1), 0.05);
  assert.ok(1.2 * latency(story("no-leader"), 0.1) < latency(story("no-leader", { system: "raft" }), 0.1));
  assert.ok(latency(story("no-leader", { place: "lan" }), 0.1) < 0.003);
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

test("one retry too many keeps the service down, and a retry budget lets it recover", () => {
  const [two, three, limited] = [{}, { retries: "3" }, { retries: "3", budget: "0.1" }].map((moved) =>
    storm(stateOf("retries", moved), 800),
  );
  assert.deepEqual([two.threshold, three.threshold, limited.threshold], [1 / 3, 1 / 4, 1 / 1.1]);
  assert.equal(two.stop, 0.5);
  assert.notEqual(two.svg, three.svg, "the chart reflects the number of retries");
  assert.ok(two.stop < limited.recovered && limited.recovered < two.recovered && two.recovered < 10);
  assert.equal(three.recovered, Number.POSITIVE_INFINITY);
});

test("three of five regions elect a leader and wait for Tokyo, but two of five must wait for a recovery", () => {
  const [two, three] = ["2", "3"].map((down) => timeLine(stateOf("regions", { down }), 800));
  assert.ok(two.successor !== null && two.worst !== null && two.worst < two.run.lasts, `${two.worst} s`);
  assert.ok(three.successor !== null && three.successor > three.run.lasts, `${three.successor} s`);
  // Madrid, Washington DC, and Tokyo remain, so any leader needs both other nodes.
  const { sites, rtt } = measuredRoundTrips();
  const left = ["Madrid", "Washington DC", "Tokyo"].map((site) => sites.indexOf(site));
  const best = Math.min(...left.map((leader) => Math.max(...left.map((other) => rtt[leader][other]))));
  assert.deepEqual(
    [best, latency(story("regions"), 0.1)].map((time) => time.toFixed(2)),
    ["0.14", "0.03"],
  );
});

import assert from "node:assert/strict";
import { test } from "node:test";
import { deployment, lan, PLAIN, stub } from "../../measure/diagnosis/runs.fixture.ts";
import { isZoneFailure, readFailures } from "./scenarios.ts";

const role = (node: number): string => ["clients", "web", "web", "db"][node];
const shop = stub(
  { role, nodeClass: role },
  { network: { ...lan(4), sites: ["Oslo", "Rome"], placement: [0, 0, 1, 1] } },
);
const scenariosOf = (given: string | string[], system = shop) =>
  readFailures(given, system).flatMap((failure) => failure(system));
const downIn = (given: string | string[], system = shop) =>
  scenariosOf(given, system)
    .map(({ down }) => down.join("+"))
    .join(" ");

test("a failure names a role, a node, or a site, and spares the clients", () => {
  const expected = {
    "1 db": "3",
    "2 Webs": "1+2",
    "1 node": "1 2 3",
    "node 3": "3",
    Oslo: "1",
    "zone Rome": "2+3",
    "1 region": "1 2+3",
    "2 zones": "1+2+3",
  };
  for (const [text, down] of Object.entries(expected)) assert.deepEqual(downIn(text), down, text);
  assert.deepEqual(
    scenariosOf(["Oslo", "node 3"]).map(({ text }) => text),
    ["Oslo is down", "node 3 is down"],
  );
  assert.deepEqual(readFailures("node 3", shop)[0](PLAIN)[0].down, []);
});

test("order and repetition do not matter", () => {
  assert.deepEqual(downIn(["node 2", " node 1", "node 3", "node 2 "]), "1 2 3");
});

test("a failure may have a recovery deadline", () => {
  const asked = "2 webs within 500 ms";
  assert.deepEqual(scenariosOf(asked), [
    { asked, text: "2 webs are down, starting 500 ms after the crash", down: [1, 2], within: 0.5, load: 1 },
  ]);
  assert.deepEqual(
    scenariosOf(["1 db", "1 db within 0 s"]).map(({ within }) => within),
    [null, 0],
  );
});

test("impossible failures are rejected, and zones are suggested only if there are several", () => {
  assert.throws(() => downIn("node 4"), /from 0 to 3/);
  assert.throws(() => downIn("0 nodes"), /at least 1/);
  assert.throws(() => downIn("1 db within -1 s"), />= 0/);
  assert.throws(() => downIn(["1 db", 1] as string[]), /list of strings/);
  assert.throws(() => downIn("1 cache"), /1 zone, Oslo, Rome/);
  assert.throws(() => downIn("1 cache", PLAIN), /1 node, node 0/);
});

test("one zone's loss is skipped if an earlier zone has as many replicas of every service", () => {
  const zones = [null, "a", "b", "c", "c", "d", "d", "e"];
  const zoned = stub(
    {
      role: (node) => (node === 4 || node === 7 ? "db" : "web"),
      deployment: deployment({ zones: () => zones }),
    },
    { network: lan(8) },
  );
  assert.deepEqual(downIn("1 zone", zoned), "1 3+4 5+6");
  assert.deepEqual(scenariosOf("2 zones", zoned).length, 10);
  assert.deepEqual([downIn("zone b", zoned), downIn("9 nodes", zoned)], ["2", "1+2+3+4+5+6+7"]);
  assert.throws(() => downIn("1 cache", zoned), /1 zone, a, b/);
});

test("zones in different sites are all tried", () => {
  const network = { ...lan(2), sites: ["a", "b"], placement: [0, 1] };
  assert.deepEqual(
    downIn("1 zone", stub({ deployment: deployment({ zones: () => network.sites }) }, { network })),
    "0 1",
  );
});

test("only a number of zones is a zone failure", () => {
  assert.deepEqual(["1 zone", "2 Regions within 1 s", "zone a", "1 server"].map(isZoneFailure), [
    true,
    true,
    false,
    false,
  ]);
});

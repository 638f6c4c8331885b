/** Tests the derived loads of roles and nodes against counts on paper. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { relayTree } from "../derive/protocols.fixture.ts";
import { scenario, study } from "../index.ts";
import { near } from "../models/queueing/checks.fixture.ts";

const RUN = { seed: 1, workers: 1, progress: false, runs: 5, operations: 300, warmUp: 50 } as const;
const SMALL = { payload: "100 B", rate: 500, relays: 2 } as const;
/** The bytes on the wire of a message with a value, and of a vote. */
const COPY = 100 + 64 + 90;
const VOTE = 64 + 90;

test("the loads and the lists count the headers of each small message's own packet", async () => {
  const expected = {
    "receivedBytesPerOperation(role=leaf)": COPY,
    "utilization(role=leaf)": (500 * COPY) / 2.5e6,
    "utilization(role=relay)": (500 * (2 * COPY + VOTE)) / 2.5e6,
  };
  const result = await study(scenario(relayTree, { ...SMALL, nodes: 7, bandwidth: "20 Mbit/s" }))
    .compareWith("derived")
    .run({ ...RUN, measure: Object.keys(expected) });
  for (const [metric, value] of Object.entries(expected))
    near(
      Number(result.rows[0].comparisons.find(({ measure }) => measure === metric)?.prediction),
      value,
      1e-6,
    );
  const text = result.closedForms.toString({ verbose: true });
  assert.match(text, /leaf → relay: vote: +rtt \/ 2 \+ \(h \+ h_packet\) \/ bandwidth/);
  assert.match(
    text,
    /its incoming link: +\(\(payload \+ h\) \* packetFactor \+ k_forward \* \(h \+ h_packet\)\) \/ bandwidth$/m,
  );
  assert.doesNotMatch(text, / - h\b/);
  assert.match(text, /its incoming link: +\(payload \+ h\) \* packetFactor \/ bandwidth$/m);
  assert.match(text, /headers of one packet: +h_packet = 90 B/);
});

test("a node with a smaller group does not get the formula of the busiest relay", async () => {
  const result = await study(scenario(relayTree, { ...SMALL, relays: 3 }))
    .sweep({ nodes: [8, 11] })
    .compareWith("derived")
    .run({ ...RUN, measure: ["utilization(node=1)", "utilization(node=3)"] });
  const [{ metrics, missing }] = result.closedForms;
  assert.deepEqual(
    metrics.filter((name) => name.includes("node=")),
    ["utilization(node=1)"],
  );
  assert.deepEqual(missing, [
    "No short formula gives utilization(node=3), because other nodes of its role do more work, and only the busiest is counted.",
  ]);
  const ignored = result.rows.flatMap(({ predictions }) => predictions.flatMap((one) => one.notRepresented));
  assert.deepEqual(ignored, [], "a negligible term is not an ignored feature");
});

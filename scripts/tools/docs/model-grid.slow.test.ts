import assert from "node:assert/strict";
import { test } from "node:test";
import { sized } from "../../../lib/cases.fixture.ts";
import type { WorkloadSpec } from "../../../lib/core/spec/system.ts";
import { productIndex } from "../../../lib/products/index.ts";
import { protocolIndex } from "../../../lib/protocols/index.ts";
import { type Cells, readCells } from "./cells.ts";
import { GRID_FILE, gridPoints, predictionAt } from "./model-grid.ts";

const recorded = readCells(GRID_FILE);

/** The grid has the clients of 0.7.0, whose writes crossed no link. */
const asRecorded = ({ writesCrossLink: _, ...load }: WorkloadSpec): WorkloadSpec => load;
/** The systems whose defaults or models have changed in another way since then. */
const STALE = [
  ...["hotstuff", "mysticeti", "narwhal", "pbft", "tendermint"],
  ...["chain", "kafka", "lock-service", "paxos", "redlock"],
];

test("the recorded grid has every point of every system on the default machines", () => {
  const points = recorded.map(({ system, testbed, size, bandwidth, load, cpuExecute }) => ({
    system,
    testbed,
    size,
    bandwidth,
    load,
    cpuExecute,
  }));
  const isDefault = ({ testbed }: Cells): boolean => testbed === "none";
  assert.deepEqual(points.filter(isDefault), gridPoints().filter(isDefault));
  assert.deepEqual(
    new Set(points.map(({ system }) => system)),
    new Set([...protocolIndex.keys(), ...productIndex.keys()]),
  );
});

test("the default models still give the recorded predictions", () => {
  // Either stride meets every size, bandwidth, and load.
  for (const cells of recorded.filter(({ system }, i) => i % sized(19, 5) === 0 && !STALE.includes(system)))
    assert.deepEqual({ ...cells, ...predictionAt(cells, asRecorded) }, cells);
});

test("with a cost of execution, every log is within 10% of its model at 70% load", () => {
  const points = recorded.filter(({ cpuExecute }) => cpuExecute !== "");
  assert.equal(points.length, gridPoints().filter(({ cpuExecute }) => cpuExecute !== "").length);
  for (const cells of points) {
    const error = Number(cells.simulated) / Number(predictionAt(cells, asRecorded).predicted) - 1;
    assert.ok(Math.abs(error) <= 0.1, `${Object.values(cells)}: ${error}`);
  }
});

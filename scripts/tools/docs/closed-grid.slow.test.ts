import assert from "node:assert/strict";
import { test } from "node:test";
import { readCells } from "./cells.ts";
import { CLOSED_FILE, closedGrid, judged } from "./closed-grid.ts";

const recorded = readCells(CLOSED_FILE).filter(({ testbed }) => testbed === "none");

// One has a leader, and the other spreads its clients and keys. The grid has the clients of 0.7.0, whose writes crossed no link.
for (const [name, clients] of Object.entries({ raft: "leader", "quorum-store": "every node" }))
  test(`the recorded grid still has the formulas and the simulated latency of ${name}`, async () => {
    const axes = closedGrid().get(name) ?? {};
    const fresh = await judged(name, "none", axes, { runs: 3, operations: 400, warmUp: 100 }, { clients });
    assert.equal(fresh.length, 16);
    for (const cells of fresh) {
      const { point, metric } = cells;
      const old = recorded.find((one) => one.system === name && one.point === point && one.metric === metric);
      // Short runs give only the latency at the lower rate precisely enough.
      const isPrecise = metric !== "utilization" && point.endsWith(`rate=${axes["rate"][0]}`);
      for (const column of ["default", "derived", ...(isPrecise ? ["simulated"] : [])])
        assert.ok(
          cells[column] === old?.[column] ||
            Math.abs(Number(cells[column]) / Number(old?.[column]) - 1) < 0.03,
          `${name}, ${point}: ${column} ${metric} is ${cells[column]}, and was ${old?.[column]}; run write-closed-grid.ts`,
        );
    }
  });

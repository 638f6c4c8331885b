/** Tests the products' costs against the measurements. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { networks, type PortOptions } from "../core/spec/networks.ts";
import { workload } from "../core/spec/workloads.ts";
import { publishedTable } from "../input/published-table.ts";
import { protocolNamed } from "../protocols/index.ts";
import { simulateRun } from "../simulation/timed/run.ts";
import { LOG_MEASUREMENTS } from "./costs.ts";
import { products } from "./system.ts";

const { rows } = publishedTable("replicated_writes_measured");
const lan = (ports: PortOptions = {}) => networks.lan({ nodes: 3, rtt: 0.01011, ...ports });

test("every measurement behind the costs is a row of the published table", () => {
  for (const [product, measured] of Object.entries(LOG_MEASUREMENTS))
    for (const [kind, { bytes, p50, p99, fsync }] of Object.entries(measured)) {
      const row = rows.find((one) => one["product"] === product && one["p50_ms"] === p50);
      assert.deepEqual(
        [row?.["at"], row?.["size_B"], row?.["p99_ms"], row?.["fsync_ms"]],
        [kind === "follower" ? "follower" : "leader", bytes, p99, fsync],
      );
    }
});

test("NATS's medians from 10 kB are within 10% of the measurements", () => {
  const large = rows.filter((row) => row["product"] === "nats" && Number(row["size_B"]) >= 10_000);
  assert.equal(large.length, 4);
  for (const { at, size_B: bytes, egress_mbit_s: megabits, p50_ms: measured } of large) {
    const system = products.nats({ network: lan(megabits === 0 ? {} : { egress: 1e6 * Number(megabits) }) });
    const load = workload.closed(1, {
      clients: at === "leader" ? "node 0" : "node 1",
      payload: Number(bytes),
    });
    const { history } = simulateRun(protocolNamed("raft"), system, load, {
      seed: 1,
      operations: 41,
      history: "keep",
    });
    const median = history
      .map(({ invoked, completed }) => 1000 * (completed - invoked))
      .sort((a, b) => a - b)[20];
    assert.ok(Math.abs(median / Number(measured) - 1) < 0.1, `${bytes} B: ${median}, ${measured}`);
  }
});

test("a network's own connection settings and the user's stalls override a product's", () => {
  assert.equal(products.nats({ network: lan({ pacing: "none" }) }).network.pacing, "none");
  assert.equal(products.nats({ network: lan(), linkSharing: "fifo" }).network.linkSharing, "fifo");
  assert.equal(
    products.nats({ network: lan(), stalls: { lasts: "5 ms", every: "2 s" } }).cpu.stalls?.every,
    2,
  );
});

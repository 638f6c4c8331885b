/** Checks that node memory depends on the work in flight and not on the length of the run. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { IdSet } from "../core/collections/id-set.ts";
import { fault } from "../core/spec/faults.ts";
import { disk } from "../core/spec/machines.ts";
import { networks } from "../core/spec/networks.ts";
import { workload } from "../core/spec/workloads.ts";
import { ms, parseQuantity } from "../core/units.ts";
import type { AnyProtocol } from "../simulation/protocol.ts";
import { sharedSettingsOf } from "../simulation/shared-settings.ts";
import { simulateRun } from "../simulation/timed/run.ts";
import { protocolIndex } from "./index.ts";
import { buildSystem } from "./system.ts";

/**
 * Counts the fields and collection elements reachable from `roots`, without traversing the objects in `but`.
 *
 * Two kinds of object count as a single entry:
 * - An `IdSet`, which is bounded (see `id-set.test.ts`) but takes a million operations to fill, so it would
 *   look like a leak.
 * - An operation, because the number of waiting operations fluctuates and their fields would amplify that.
 */
function held(roots: readonly unknown[], but: ReadonlySet<object>): number {
  const seen = new Set<object>(but);
  const open: unknown[] = [...roots];
  let entries = 0;
  while (open.length > 0) {
    const next = open.pop();
    entries++;
    if (typeof next !== "object" || next === null || seen.has(next)) continue;
    seen.add(next);
    if (next instanceof IdSet || "handle" in next) continue;
    if (next instanceof Map) for (const pair of next) open.push(...pair);
    else if (next instanceof Set || Array.isArray(next)) for (const value of next) open.push(value);
    else if (ArrayBuffer.isView(next)) entries += next.byteLength / 8;
    else for (const value of Object.values(next)) open.push(value);
  }
  return entries;
}

/**
 * Returns the protocol's default request rate. Batch jobs and LLM requests arrive far less often than log
 * writes.
 */
const usualRate = (protocol: AnyProtocol): number =>
  parseQuantity("rate", sharedSettingsOf(protocol).rate ?? "1000 1/s", "rate");

/**
 * Settings that make requests finish quickly. With Bitcoin's, every payment would be in flight for an hour.
 */
const SOON: Readonly<Record<string, object>> = {
  "proof-of-work": { interval: 0.2, confirmations: 1 },
  "proof-of-stake": { slotTime: 0.2, slotsPerEpoch: 2 },
};

/** Returns the number of entries that the nodes hold after `operations` operations. */
function heldAfter(protocol: AnyProtocol, operations: number, clients: string[], crashed: boolean): number {
  const nodes: unknown[] = [];
  // A part keeps a reference to its context, which leads to the engine and is not node state.
  const contexts = new Set<object>();
  const boot: AnyProtocol["boot"] = (ctx, durable) => {
    contexts.add(ctx);
    nodes[ctx.self] = protocol.boot(ctx, durable);
    return nodes[ctx.self] as ReturnType<AnyProtocol["boot"]>;
  };
  const watched: AnyProtocol = { ...protocol, boot };
  const system = buildSystem(watched, {
    network: networks.lan({ nodes: 3, rtt: ms(1), jitter: 0.1 }),
    disk: disk.fsync(ms(0.5)),
    faults: crashed ? [fault.crash({ node: 2, at: 1, lasts: 1 })] : [],
    ...SOON[protocol.name],
  });
  const load = workload.poisson(usualRate(protocol), { keys: 7, reads: 0.5, clients, timeout: 1 });
  simulateRun(watched, system, load, { seed: 1, operations, history: "off" });
  return held(nodes, contexts);
}

/**
 * The allowed growth in entries per operation. It absorbs noise from work in flight, while a real leak adds
 * at least 1.
 */
const GROWTH = 0.05;
const SITUATIONS = [
  { clients: ["node 0"], crashed: false },
  { clients: ["node 0", "node 1", "node 2"], crashed: true },
];
/** The block store grows by design, because every write adds a block. */
const KEEPS_WRITES = "block-store";
/** Only open-loop protocols are checked. A closed loop of sequential jobs has no queue that could leak. */
const protocols = [...protocolIndex.values()].filter(
  (protocol) => sharedSettingsOf(protocol).arrivals !== "closed" && protocol.name !== KEEPS_WRITES,
);
for (const protocol of protocols)
  for (const { clients, crashed } of protocol.durable === undefined ? SITUATIONS.slice(0, 1) : SITUATIONS)
    test(`${protocol.name}: clients at ${clients.join(", ")}${crashed ? ", after a crash" : ""}`, () => {
      // The two runs end 40 s apart, so tasks with a period of 2 or 5 s are in the same phase in both.
      const first = usualRate(protocol) < 1000 ? 1000 : 12_000;
      const last = usualRate(protocol) < 1000 ? 4000 : 52_000;
      const heldAt = (operations: number): number => heldAfter(protocol, operations, clients, crashed);
      const short = heldAt(first);
      let long = heldAt(last);
      // Memory may be temporarily high before a checkpoint or block, so try a few other run lengths.
      for (const later of [1.04, 1.083, 1.15, 1.23, 1.4])
        if ((long - short) / (last - first) >= GROWTH)
          long = Math.min(long, heldAt(Math.round(later * last)));
      const growth = (long - short) / (last - first);
      assert.ok(growth < GROWTH, `grew by ${growth} entries per operation, to ${long} in total`);
    });

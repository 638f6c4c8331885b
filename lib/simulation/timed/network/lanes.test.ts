/** Compares a second connection with hand calculations. Node 0 sends a batch, and then a vote, 100 ms away. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { fault } from "../../../core/spec/faults.ts";
import { cpu } from "../../../core/spec/machines.ts";
import { networks } from "../../../core/spec/networks.ts";
import type { NetworkSpec } from "../../../core/spec/system.ts";
import { makeProtocol } from "../../../protocols/define-protocol.ts";
import { onlyPart } from "../../../protocols/parts/only-part.fixture.ts";
import type { Holder } from "../../../protocols/parts/with-parts.ts";
import { buildSystem, type Machines } from "../../../protocols/system.ts";
import type { AnyProtocol } from "../../protocol.ts";
import { simulateRun } from "../run.ts";

type Arrivals = Record<string, number>;
type Definition = Parameters<typeof makeProtocol>[0];

const BATCH = 1e6;
const FAR = networks.lan({ nodes: 2, rtt: 0.2 });

function protocolWith(fields: object): AnyProtocol {
  const note: AnyProtocol["messages"][string] = (node, { kind }, _from, context) => {
    (node as Arrivals)[kind] = Math.round(1000 * context.localTime());
  };
  const handlers: Partial<AnyProtocol> = {
    boot(context) {
      if (context.self === 0) context.setTimer("batch", 0);
      if (context.self === 0) context.setTimer("vote", 0.01);
      return {};
    },
    request: () => {},
    timers: {
      batch: (_, context) => context.send(1, { kind: "batch" }),
      vote: (_, context) => context.send(1, { kind: "vote" }),
    },
    messages: { batch: note, vote: note },
    bytes: ({ kind }) => (kind === "batch" ? BATCH : 10),
    outcome: (nodes) => ({ ...(nodes[1] as Arrivals) }),
  };
  return makeProtocol({ name: "sender", ...handlers, ...fields } as Definition).protocol;
}

/** Returns the arrival times of the batch and the vote in ms, on one connection and then on two. */
function arrivals(network: Partial<NetworkSpec>, more: Partial<Machines> = {}, fields = {}): number[][] {
  return [[], ["batch"]].map((secondConnection) => {
    const protocol = protocolWith({ secondConnection, ...fields });
    const system = buildSystem(protocol, { network: { ...FAR, ...network }, ...more });
    const { batch, vote } = simulateRun(protocol, system, null, { seed: 1, maxSeconds: 9 }).outcome;
    return [Number(batch), Number(vote)];
  });
}

/** The times if the batch is held up for one second. */
const HELD = [
  [1100, 1100],
  [1100, 110],
];

test("a vote does not wait for the window of the batches' connection, also in a run with faults", () => {
  // The last of six flights leaves after five round trips.
  const tcp = { transport: "tcp", tcpWindow: BATCH / 5.5 } as const;
  assert.deepEqual(arrivals(tcp), HELD);
  assert.deepEqual(arrivals(tcp, { faults: [fault.duplication({ probability: 1e-12 })] }), HELD);
});

test("the connections share a fair link, but queue together on a FIFO link", () => {
  assert.deepEqual(arrivals({ egress: 8 * BATCH, linkSharing: "fair" }), HELD);
  assert.deepEqual(arrivals({ egress: 8 * BATCH, linkSharing: "fifo" }), [HELD[0], HELD[0]]);
});

test("the connections share a link between sites, or each has its own", () => {
  const [[delay]] = FAR.oneWay;
  const bandwidth = [
    [null, 8 * BATCH],
    [8 * BATCH, null],
  ];
  const sites = { sites: ["a", "b"], placement: [0, 1], oneWay: Array(2).fill([delay, delay]) };
  assert.deepEqual(
    arrivals({ ...sites, linkSharing: "fair", siteLinks: { bandwidth, sharing: "shared" } }),
    HELD,
  );
  assert.deepEqual(arrivals({ ...sites, siteLinks: { bandwidth, sharing: "per-connection" } }), HELD);
});

test("each connection keeps its own order", () => {
  const faults = [fault.delay({ extra: 1, at: 0, lasts: 0.005 })];
  assert.deepEqual(arrivals({}, { faults }), HELD);
});

test("each connection has its own Nagle buffer", () => {
  assert.deepEqual(arrivals({}, {}, { nagle: () => ["batch", "vote"] }), [
    [100, 300],
    [100, 110],
  ]);
});

test("another core handles a vote while the batch is still being received", () => {
  // The batch takes 500 ms of CPU time at each end.
  assert.deepEqual(arrivals({}, { cpu: cpu({ perByte: 0.5 / BATCH, cores: 2 }) }), HELD);
});

test("an embedded protocol keeps its second connection and its Nagle buffers", () => {
  const cases = [
    [{}, { transport: "tcp", tcpWindow: BATCH / 5.5 }, { batch: 1100, vote: 110 }],
    [{ secondConnection: [], nagle: () => ["batch", "vote"] }, {}, { batch: 100, vote: 300 }],
  ] as const;
  for (const [fields, network, expected] of cases)
    for (const groups of [0, 1]) {
      const protocol: AnyProtocol = {
        ...onlyPart(protocolWith({ secondConnection: ["batch"], ...fields }), 2, groups),
        outcome: (nodes) => ({ ...((nodes[1] as Holder).parts[0].state as Arrivals) }),
      };
      const system = buildSystem(protocol, { network: { ...FAR, ...network } });
      assert.deepEqual(simulateRun(protocol, system, null, { seed: 1, maxSeconds: 9 }).outcome, expected);
    }
});

test("secondConnection must list known messages", () => {
  assert.throws(() => protocolWith({ secondConnection: ["bach"] }), /secondConnection.*bach.*batch/);
  assert.throws(() => protocolWith({ secondConnection: "batch" }), /secondConnection must be a list/);
});

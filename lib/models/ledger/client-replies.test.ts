import assert from "node:assert/strict";
import { test } from "node:test";
import { networks } from "../../core/spec/networks.ts";
import { workload } from "../../core/spec/workloads.ts";
import { ms } from "../../core/units.ts";
import { hotstuff, mysticeti, narwhal, pbft, tendermint } from "../../protocols/builders.ts";
import { near } from "../queueing/checks.fixture.ts";
import { hotstuffLatency, tendermintLatency } from "./block-latency.ts";
import { mysticetiLatency, narwhalLatency } from "./dag-latency.ts";
import { pbftCommitLatency } from "./pbft-commit-latency.ts";

const FREE = { signTime: 0, verifyTime: 0 };
const MODELS = [
  [pbft, pbftCommitLatency],
  [hotstuff, hotstuffLatency],
  [tendermint, tendermintLatency],
  [narwhal, narwhalLatency],
  [mysticeti, mysticetiLatency],
] as const;

/** Returns each model's time outside the commit, in ms. */
function waits(given: Parameters<typeof pbft>[0], client: string): number[] {
  const load = workload.poisson(1, { clients: [client] });
  return MODELS.map(([build, model]) => {
    const { clientLatency, commitLatency } = model(model.fromSystem?.(build(given as never), load) as never);
    return Number((1000 * (clientLatency - commitLatency)).toFixed(6));
  });
}

test("a client at a node waits one delay for the other replies, unless it trusts that node", () => {
  const network = networks.lan({ nodes: 4, rtt: ms(10) });
  // HotStuff's leader commits a delay early. That saves its peers' clients the wait, and doubles that of its own.
  assert.deepEqual(waits({ network, ...FREE }, "node 0"), [5, 2.5, 5, 5, 5]);
  assert.deepEqual(waits({ network, ...FREE, replies: "contact" }, "node 0"), [0, 0, 0, 0, 0]);
});

test("a remote client gets equal replicas' replies together", () => {
  const network = networks.lan({ nodes: 4, rtt: ms(10) });
  assert.deepEqual(waits({ network, ...FREE }, "LAN"), [10, 11.25, 10, 10, 10]);
});

test("PBFT's client sends to the primary, and has its own node's reply at once", () => {
  const system = pbft({ network: networks.lan({ nodes: 4, rtt: ms(10) }), ...FREE });
  const load = workload.poisson(1, { clients: ["node 2"] });
  const given = pbftCommitLatency.fromSystem?.(system, load);
  assert.deepEqual(given?.clients, [
    { replica: 0, share: 1, roundTrip: ms(10), replyDelays: [ms(5), ms(5), 0, ms(5)] },
  ]);
  const { commitLatency, clientLatency, clientLatencyP99, firstClientsLatency } = pbftCommitLatency(
    given as never,
  );
  near(commitLatency, ms(15), 1e-9);
  for (const latency of [clientLatency, clientLatencyP99, firstClientsLatency]) near(latency, ms(25), 1e-9);
});

test("every node spends CPU time on every reply", () => {
  const given = {
    oneWay: Array(4).fill(Array(4).fill(ms(1))),
    clients: [0, 1, 2, 3].map((replica) => ({ replica, share: 0.25, roundTrip: null })),
    arrivalRate: 100,
    replyMore: ms(1),
  };
  for (const model of [hotstuffLatency, tendermintLatency, narwhalLatency, mysticetiLatency]) {
    // A view of HotStuff waits for the replies of its leader, and then for those of a voter.
    const turns = model === hotstuffLatency ? 2 : 1;
    near(model(given).saturation, turns * 0.1, 0.001);
    near(model({ ...given, replies: "contact" }).saturation, turns * 0.025, 0.001);
  }
  near(pbftCommitLatency(given).cpuUtilisation, 0.1, 1e-9);
  near(pbftCommitLatency({ ...given, replies: "contact" }).cpuUtilisation, 0.025, 1e-9);
});

test("a reply to a client at another node uses the link, without a signed header", () => {
  const given = {
    oneWay: Array(4).fill(Array(4).fill(ms(1))),
    clients: [{ replica: 0, share: 1, roundTrip: null }],
    arrivalRate: 100,
    headerBytes: 190,
    egressPerByte: 1e-6,
  };
  // A backup sends three prepares, three commits, and a reply of 90 bytes.
  near(pbftCommitLatency(given).busiestEgress, 100e-6 * (6 * 190 + 90), 1e-9);
  const everywhere = [0, 1, 2, 3].map((replica) => ({ replica, share: 0.25, roundTrip: null }));
  // A node of Tendermint broadcasts a quarter of the requests, and replies to the others over its link.
  near(tendermintLatency({ ...given, clients: everywhere }).saturation, 100e-6 * 0.75 * (190 + 90), 1e-9);
});

test("a reply waits for half of its block's other replies, of which a trusted node sends only its own", () => {
  const given = {
    oneWay: Array(4).fill(Array(4).fill(0)),
    clients: [0, 1, 2, 3].map((replica) => ({ replica, share: 0.25, roundTrip: null })),
    arrivalRate: 800,
    roundDelay: ms(50),
    replyMore: ms(0.1),
  };
  near(mysticetiLatency(given).delivery, (1 + 40 / 2) * ms(0.1), 1e-9);
  near(mysticetiLatency({ ...given, replies: "contact" }).delivery, (1 + 10 / 2) * ms(0.1), 1e-9);
});

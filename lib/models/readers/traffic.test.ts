import assert from "node:assert/strict";
import { test } from "node:test";
import { type Cluster, Traffic } from "./traffic.ts";

const ROW = [0, 1, 2].map(() => ({ mean: 0 }));
/** Three nodes whose links take 1 s for a value, and nothing else takes time. */
const CLUSTER = {
  oneWay: [ROW, ROW, ROW],
  clients: [],
  payload: 1,
  headerBytes: 0,
  egressPerByte: 1,
  ingressPerByte: 1,
  cpuReceive: 0,
  cpuSend: 0,
  cpuPerByte: 0,
  cores: 1,
  fsync: 0,
} as unknown as Cluster;

function settled(rate: number, record: (traffic: Traffic) => unknown): Traffic {
  const traffic = new Traffic(CLUSTER);
  record(traffic);
  traffic.settle(rate);
  return traffic;
}

const near = (actual: number, expected: number): void =>
  assert.ok(Math.abs(actual - expected) < 1e-9, `${actual} against ${expected}`);

test("a message waits at the receiver's link only for other senders", () => {
  // An M/D/1 queue that is half busy has a wait of half a service time.
  const alone = settled(0.5, (traffic) => traffic.send(0, 1, 1, 1));
  near(alone.send(0, 1, 0), 0.5);
  near(alone.send(2, 1, 0), 0.5);
  const shared = settled(0.25, (traffic) => traffic.send(0, 1, 1, 1) + traffic.send(2, 1, 1, 1));
  near(shared.send(0, 1, 0), 1 / 6 + 0.5 / 2);
});

test("a request that returns to a link waits for the work that has arrived since", () => {
  const traffic = settled(0.5, (one) => one.send(0, 1, 1, 1));
  const waitAfter = (gap: number): number => 0.5 - traffic.avoided(0, 1, gap);
  near(waitAfter(0), 0);
  near(waitAfter(1e-5), 0.5e-5);
  near(waitAfter(100), 0.5);
  near(traffic.avoided(1, 0, 0), 0);
  near(traffic.avoided(1, 2, 0), 0.5);
});

test("the copies of a log entry leave in one burst", () => {
  const traffic = settled(0.25, (one) => one.replicate([0, 1, 2], 1, 1));
  near(traffic.send(0, 1, 0), 1);
});

test("the values that a transaction has read cross its node's link, with the headers of their packets", () => {
  const replying = (own: Partial<Cluster>, roundTrip: number | null, isOnLink: boolean): number[] => {
    const clients = [{ replica: 1, share: 1, roundTrip }];
    const traffic = new Traffic({ ...CLUSTER, packetBytes: 0, packetHeader: 0, clients, ...own });
    const time = traffic.returnValues(2, 0.5, isOnLink);
    const busy = traffic.messageTime;
    traffic.settle(0.5);
    return [time, busy, traffic.send(1, 0, 0)];
  };
  // A reply has 0, 1, 1, or 2 values. Their second moment is 1.5, so the wait is 0.5 × 1.5 / (2 × 0.5).
  for (const found of [replying({}, null, true), replying({}, 0.1, false)])
    for (const [i, wanted] of [1, 1, 0.75].entries()) near(found[i], wanted);
  assert.deepEqual(replying({}, null, false), [0, 0, 0]);
  // Three quarters of the replies have a header of their own. One quarter has a second value, which fills half a packet.
  near(
    replying({ headerBytes: 1, packetBytes: 4, packetHeader: 0.5 }, null, true)[1],
    1 + 0.75 + 0.25 * 0.25,
  );
});

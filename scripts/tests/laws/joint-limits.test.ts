/** Tests transfers with several limits against times that are calculated by hand. Every node has 100 Mbit/s. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { transfer } from "./transfers.fixture.ts";

type Settings = Parameters<typeof transfer>[1];

/** A bandwidth of this many bits per second carries one unit in a second. */
const UNIT = 1e6 / 8;
/** Seconds that propagation and a window's first burst may add or save. */
const TOLERANCE = 0.03;
const SITES = { rttMatrix: "ibm-cloud-regions-2026", within: "1 ms", nodes: 5 };
/** Limits each connection to 50 Mbit/s. */
const WINDOW = { nodes: 5, transport: "tcp", framing: "none", rtt: "20 ms", tcpWindow: "125 kB" };

/** Asserts the arrival times of transfers, each given as `[from, to, start, megabits]`. */
function assertArrivals(
  list: number[][],
  settings: Settings,
  expected: number[],
  faults: string[] = [],
): void {
  const inBytes = list.map(([from, to, start, size]) => [from, to, start, size * UNIT]);
  const { arrivals } = transfer(inBytes, settings, faults, 1);
  assert.ok(
    arrivals.every((time, i) => Math.abs(time - expected[i]) < TOLERANCE),
    `${arrivals}, expected ${expected}`,
  );
}

const FOUR_COPIES = [
  [0, 1, 0, 200],
  [0, 2, 0, 200],
  [0, 3, 0, 200],
  [0, 4, 0, 400],
];

test("a connection does not catch up faster than its window or its link between sites", () => {
  const far = { ...SITES, place: "London=4,Frankfurt=1", siteBandwidth: "50 Mbit/s" };
  // Four copies get 25 Mbit/s each for 8 s. The rest of the last one gets 50 Mbit/s.
  assertArrivals(FOUR_COPIES, { ...far, linkSharing: "fair" }, [8, 8, 8, 12]);
  assertArrivals(FOUR_COPIES, WINDOW, [8, 8, 8, 12]);
  assertArrivals(FOUR_COPIES, far, [2, 4, 6, 14]);
  // Two windows fill a FIFO link.
  assertArrivals(FOUR_COPIES, { ...WINDOW, linkSharing: "fifo" }, [4, 4, 8, 12]);
});

test("a connection that another limit holds back leaves the rest of its link to the others", () => {
  const sites = { ...SITES, place: "London=3,Frankfurt=2", linkSharing: "fair" };
  const nearAndFar = [
    [0, 1, 0, 160],
    [0, 3, 0, 100],
  ];
  assertArrivals(nearAndFar, { ...sites, siteBandwidth: "20 Mbit/s" }, [2, 5]);
  const twoSenders = [
    [0, 3, 0, 50],
    [1, 4, 0, 100],
  ];
  const slowNode = { ...sites, siteBandwidth: "60 Mbit/s", machine: "node 0: bandwidth=10 Mbit/s" };
  assertArrivals(twoSenders, slowNode, [5, 2]);
});

test("messages that were on a link keep their bytes when a second limit first applies", () => {
  const list = [
    [0, 1, 0, 200],
    [0, 1, 0, 80],
    [0, 4, 1, 100],
  ];
  const sites = { ...SITES, place: "London=4,Frankfurt=1", siteBandwidth: "20 Mbit/s" };
  assertArrivals(list, { ...sites, linkSharing: "fair" }, [2.25, 3.25, 6]);
  assertArrivals(list, sites, [2, 2.8, 7.8]);
});

test("two slow senders fit on a link between sites, whether a setting or a fault slows them", () => {
  const list = [
    [0, 3, 0, 40],
    [1, 4, 0, 40],
  ];
  const sites = { ...SITES, place: "London=3,Frankfurt=2", siteBandwidth: "20 Mbit/s" };
  const faults = [0, 1].map((node) => `bandwidth node=${node} factor=0.1 at=0s`);
  assertArrivals(list, { ...sites, bandwidth: "10 Mbit/s" }, [4, 4]);
  assertArrivals(list, sites, [4, 4], faults);
});

test("a link cannot make up for the rounds of slow start", () => {
  // Seven rounds of 100 ms carry 127 initial windows, or 14.7 Mbit. The seventh takes 74 ms on the link.
  const settings = { transport: "tcp", framing: "none", rtt: "100 ms", tcpSlowStart: true };
  assertArrivals([[0, 1, 0, 114.7]], settings, [0.7 + 1 + 0.05]);
});

test("a faster link makes a window bind that did not before", () => {
  const settings = { ...WINDOW, tcpWindow: "500 kB" };
  const faults = [0, 1].map((node) => `bandwidth node=${node} factor=4 at=0s`);
  assertArrivals([[0, 1, 0, 400]], settings, [2], faults);
});

test("slow transfers that fit on an incoming link do not delay each other there", () => {
  const list = [
    [0, 4, 0, 200],
    [1, 4, 3.1, 50],
  ];
  assertArrivals(list, { ...WINDOW, tcpWindow: "100 kB" }, [5, 4.35]);
  assertArrivals(list, { nodes: 5, egress: "50 Mbit/s" }, [4, 4.1]);
  const together = [0, 1].map((from) => [from, 4, 0, 100]);
  const sites = { ...SITES, place: "London=4,Frankfurt=1", siteBandwidth: "100 Mbit/s", linkSharing: "fair" };
  assertArrivals(together, sites, [2, 2]);
});

test("a receiver's link does not make up for the time in which a fault slowed the sender", () => {
  // 20 Mbit pass in the first 2 s, and the other 80 Mbit need 1.6 s at the receiver's 50 Mbit/s.
  const sites = { ...SITES, place: "London=1,Frankfurt=4", siteBandwidth: "60 Mbit/s" };
  const paths = ["fifo", "fair"].flatMap((linkSharing) => [{ linkSharing }, { linkSharing, ...sites }]);
  for (const path of paths)
    for (const lasts of [2, 4]) {
      const settings = { ...path, machine: "node 1: ingress=50Mbit/s" };
      const fault = `bandwidth node=0 factor=0.1 at=0s lasts=${lasts}s`;
      assertArrivals([[0, 1, 0, 100]], settings, [lasts + (100 - 10 * lasts) / 50], [fault]);
    }
});

test("over TCP, small messages cross a link between sites in one piece, and a large one waits for them", () => {
  const path = { ...SITES, place: "London=3,Frankfurt=2", transport: "tcp", framing: "none" };
  const settings = { ...path, siteBandwidth: "0.04 Mbit/s" };
  // Each small message takes 1 s. Sharing would end both after 2 s.
  const small = [
    [0, 3, 0, 0.04],
    [1, 4, 0.01, 0.04],
  ];
  assertArrivals(small, settings, [1, 2]);
  assertArrivals([...small, [2, 3, 0.5, 0.2]], settings, [1, 2, 7]);
});

/** Tests the bandwidth between sites against values calculated by hand. */
import assert from "node:assert/strict";
import { mkdtempSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { network } from "../input/rtt/matrix.ts";
import { defineProtocol } from "../protocols/define-protocol.ts";
import { protocolNamed } from "../protocols/index.ts";
import { SiteLink } from "../simulation/timed/network/site-links.ts";
import { simulateRun } from "../simulation/timed/run.ts";
import { slow } from "../slow.fixture.ts";
import { study } from "../study/study.ts";
import { scenario } from "./scenario.ts";
import { specsOf } from "./specs.fixture.ts";

type Settings = Readonly<Record<string, string | number>>;

const folder = mkdtempSync(join(tmpdir(), "site-links-"));
let files = 0;
function table(text: string): string {
  const path = join(folder, `${files++}.csv`);
  writeFileSync(path, text);
  return path;
}

/** A value of 100 kB takes 80 ms on each link, and 10 ms to propagate. */
const SITES = {
  rttMatrix: table("from,to,rtt_ms,bandwidth_mbps\nA,B,20,10\nA,C,20,10\nB,C,20,10\n"),
  place: "A=1,B=1,C=1",
  within: "1ms",
  payload: "100kB",
};
/** Over TCP, the value takes 70 packets with 90 B of overhead each. */
const TRANSMISSION = { ideal: 80, tcp: 85.04 };
/** Milliseconds that headers and acknowledgments may add to each hop. */
const HEADERS = 0.3;

/** Returns the latency of the last of a few lone writes, in milliseconds. */
function latencyOf(name: string, settings: Settings): number {
  const idle = { hardware: "ideal", arrivals: "deterministic", rate: 0.7 };
  let latency = 0;
  const completion = (_: number, client: number): void => {
    latency = 1e3 * client;
  };
  const specs = specsOf(name, { ...SITES, ...idle, ...settings });
  simulateRun(protocolNamed(name), ...specs, { seed: 1, operations: 3, completion });
  return latency;
}

function assertTakes(name: string, settings: Settings, least: number, hops = 1): void {
  const latency = latencyOf(name, settings);
  assert.ok(latency > least - 1e-6 && latency < least + hops * HEADERS, `${latency} ms, expected ${least}`);
}

defineProtocol({
  name: "copy-to-all",
  bytes: ({ kind }: { kind: "copy" | "stored" }) => (kind === "copy" ? 100_000 : 0),
  boot: () => ({ missing: 0, operation: null as never }),
  request(node, operation, context) {
    Object.assign(node, { operation, missing: context.nodes - 1 });
    context.broadcast({ kind: "copy" });
  },
  messages: {
    copy: (_node, _message, from, context) => context.send(from, { kind: "stored" }),
    stored(node, _message, _from, context) {
      if (--node.missing === 0) context.reply(node.operation, 0);
    },
  },
});

for (const [transport, once] of Object.entries(TRANSMISSION)) {
  test(`Raft waits for one copy on a slow link with transport=${transport}`, () => {
    assertTakes("raft", { transport }, once + 20);
    assertTakes("raft", { transport, siteBandwidth: "20Mbit/s" }, once / 2 + 20);
    assertTakes("raft", { transport, siteBandwidth: "none" }, 20);
  });

  test(`the slower of the node's and the site's link decides with transport=${transport}`, () => {
    const pair = { transport, place: "A=1,B=1", clients: "leader" };
    assertTakes("raft", { ...pair, bandwidth: "20Mbit/s" }, once + 20);
    assertTakes("raft", { ...pair, bandwidth: "5Mbit/s" }, 2 * once + 20, 2);
  });

  test(`two followers at one site share its link, unless each connection has one, with transport=${transport}`, () => {
    const settings = { transport, place: "A=1,B=2" };
    // Interleaved copies both arrive late. Whole messages give the quorum its copy first.
    assertTakes("raft", settings, (transport === "tcp" ? 2 : 1) * once + 20, 2);
    assertTakes("raft", { ...settings, siteLinks: "per-connection" }, once + 20);
    assertTakes("copy-to-all", settings, 2 * once + 20);
    assertTakes("copy-to-all", { ...settings, siteLinks: "per-connection" }, once + 20);
  });

  test(`a client's request crosses the link too, with transport=${transport}`, () => {
    assertTakes("raft", { transport, place: "A=1,B=0", clients: "B", ingress: "100Mbit/s" }, once + 20);
  });

  test(`a chain pays for the link at each hop with transport=${transport}`, () => {
    const settings = { transport, place: "A=1,B=1,C=2" };
    const free = latencyOf("chain", { ...settings, siteBandwidth: "none" });
    assertTakes("chain", settings, free + 2 * once, 4);
  });
}

test("the servers of a testbed's site share its link", () => {
  const { rttMatrix, payload } = SITES;
  const specs = specsOf("raft", { testbed: "regions", rttMatrix, payload, sites: "A,B", nodes: 4, rate: 1 });
  assert.deepEqual(specs[0].network.siteLinks?.origins, [0, 1, 0, 1]);
});

slow("a busy link keeps each connection in order and never exceeds its bandwidth", () => {
  const seen = { last: new Map<string, number>(), times: [] as number[] };
  defineProtocol({
    name: "numbered-stream",
    entry: "any",
    bytes: ({ number }: { kind: "data"; number: number }) => (number % 3 === 0 ? 50_000 : 100),
    boot: () => ({ sent: 0 }),
    request(node, operation, context) {
      for (const to of [2, 3, 3]) context.send(to, { kind: "data", number: node.sent++ });
      context.reply(operation, 0);
    },
    messages: {
      data(_node, { number }, from, context) {
        assert.ok(number > (seen.last.get(`${from} ${context.self}`) ?? -1));
        seen.last.set(`${from} ${context.self}`, number);
        if (number % 3 === 0) seen.times.push(context.localTime());
      },
    },
  });
  const busy = {
    place: "A=2,B=2",
    clients: "node 0,node 1",
    rate: 30,
    jitter: 0.01,
    cpuSend: "exponential(mean=5 ms)",
  };
  for (const transport of ["ideal", "tcp"])
    for (const cores of [1, 3]) {
      Object.assign(seen, { last: new Map(), times: [] });
      const specs = specsOf("numbered-stream", { ...SITES, ...busy, transport, cores });
      simulateRun(protocolNamed("numbered-stream"), ...specs, { seed: 1, operations: 500 });
      const utilization = (seen.times.length * 0.04) / Math.max(...seen.times);
      assert.ok(seen.last.size === 4 && utilization > 0.85 && utilization < 1, `${utilization}`);
    }
});

test("a message uses the idle time before and between earlier bookings", () => {
  const link = new SiteLink("", 1);
  const bookings = [
    [4, 1],
    [7, 1],
    [1, 1],
    [3, 2],
    [0, 0],
    [5, 0],
    [0, 5],
  ];
  assert.deepEqual(
    bookings.map(([start, seconds]) => link.book(start, seconds)),
    [5, 8, 2, 6, 0, 6, 10],
  );
  link.book(12, 1);
  assert.deepEqual([link.bookedAfter(9), link.bookedAfter(11), link.bookedAfter(14)], [2, 1, 0]);
});

test("a column of bandwidths is read in its unit, and every other column is named", () => {
  const read = (header: string, ...rows: string[]) =>
    network.fromRttMatrix(table([`from,to,rtt_ms,${header}`, ...rows].join("\n")), { place: { A: 1, B: 1 } });
  const units = {
    bandwidth_mbps: 2e6,
    "Max throughput (MB/s)": 16e6,
    "MB/s": 16e6,
    "Link capacity [Gbit/s]": 2e9,
    rate_limit_kbps: 2e3,
    BW_GBPS: 2e9,
    linkKbps: 2e3,
    mbit_per_s: 2e6,
  };
  for (const [name, bits] of Object.entries(units))
    assert.deepEqual(
      read(name, "A,B,20,2").siteLinks?.bandwidth,
      [
        [null, bits],
        [bits, null],
      ],
      name,
    );
  assert.deepEqual(read("bandwidth", "A,B,20,2 Gbit/s", "B,A,20,").siteLinks?.bandwidth, [
    [null, 2e9],
    [null, null],
  ]);
  assert.deepEqual(read("bandwidth,loss", "A,B,20,2,0").notes, ['columns not read: "bandwidth", "loss"']);
  for (const name of [
    "rx_kbps",
    "offered_mbps",
    "probe_rate_kbps",
    "usd_per_gbit",
    "throughput_mbps",
    "bandwidth_cost_per_gbit",
    "max_rx_mbps",
  ])
    for (const cell of ["64", "0", "64 kbit/s"]) {
      const { siteLinks, notes } = read(name, `A,B,20,${cell}`);
      assert.deepEqual([siteLinks, notes], [undefined, [`columns not read: "${name}"`]]);
    }
  assert.equal(read("rx_kbps,bw_mbps", "A,B,20,64,2").siteLinks?.bandwidth[0][1], 2e6);
  assert.throws(() => read("mbps", "A,B,20,0"), /csv:2: column "mbps" must be a bandwidth > 0/);
});

test("the settings of links between sites are rejected if they have no effect", () => {
  assert.throws(
    () => specsOf("raft", { siteBandwidth: "1Mbit/s" }),
    /siteBandwidth has no effect with only one site/,
  );
  assert.throws(
    () => specsOf("raft", { rtts: "1ms,2ms", siteLinks: "shared" }),
    /siteLinks has no effect without/,
  );
});

slow("a study draws no model that ignores a slow link, and names the link as the bottleneck", async () => {
  const result = await study(scenario("raft", { ...SITES, place: "A=1,B=2", transport: "tcp" }))
    .sweep({ rate: [1, 9] })
    .run({ seed: 1, runs: 5, operations: 200, warmUp: { rule: "fixed", operations: 20 }, workers: 1 });
  assert.equal(result.rows[0].state, "steady");
  assert.doesNotMatch(String(result.table()), /agrees|differs/);
  assert.match(JSON.stringify(result.rows[1].warnings), /link from A to B/);
});

slow("a model of small values names the link as an omission", async () => {
  const settings = { ...SITES, payload: "100B", rate: 5, runs: 2, operations: 100, warmUp: 10 };
  const result = await study(scenario("raft", settings)).run({ seed: 1, workers: 1 });
  assert.ok(result.rows[0].comparisons[0].notRepresented.includes("bandwidth between sites"));
});

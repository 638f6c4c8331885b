/** The law "traffic", under faults: a link never carries more bytes than the integral of its bandwidth. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { scenario, simulation, study } from "protolab";
import { cases } from "../../../lib/cases.fixture.ts";
import { sum } from "../../../lib/core/math/sum.ts";
import { slow } from "../../../lib/slow.fixture.ts";
import { choices } from "./laws.fixture.ts";
import { SPEED, transfer } from "./transfers.fixture.ts";

const QUIET = { seed: 1, runs: 5, workers: 1, progress: false } as const;

/** Returns the seconds that a link would normally need for the bytes that it can carry until a time. */
const carriedBy = (time: number, spans: ReturnType<typeof transfer>["spans"], factor: number): number =>
  spans.reduce(
    (sum, { from, to }) => sum + (factor - 1) * Math.max(0, Math.min(time, to ?? time) - from),
    time,
  );

slow("the bytes that have crossed a link are at most its integral, and a backlog uses all of it", () => {
  for (let seed = 0; seed < cases(600); seed++) {
    const pick = choices(seed);
    const isOutgoing = pick.of([true, false]);
    const factor = pick.of([0.1, 0.5, 3]);
    const when = pick.of(["at=1s", "at=0.5s lasts=2s", "at=1s lasts=1s every=2s", "mttf=1s mttr=1s"]);
    const linkSharing = pick.of(["fifo", "fair"]);
    const list = Array.from({ length: 1 + pick.below(6) }, (_, i) => [
      ...(isOutgoing ? [0, 1 + pick.below(2)] : [1 + pick.below(2), 0]),
      i === 0 ? 0 : pick.of([0, 0.3, 1.5]),
      i === 0 ? 100e6 : pick.of([1e5, 5e6, 40e6]),
    ]);
    const fault = `bandwidth node=0 factor=${factor} ${when}`;
    const { ends, spans } = transfer(list, { linkSharing }, [fault], seed);
    const integral = (time: number): number => SPEED * carriedBy(time, spans, factor);
    const text = `${fault}, ${linkSharing}: ${JSON.stringify(list)}`;
    let carried = 0;
    for (const [time, bytes] of ends) {
      carried += bytes;
      assert.ok(carried <= integral(time) * (1 + 1e-9), `${carried} B at ${time} s under ${text}`);
    }
    // Above a factor of 1, the other nodes' links are the slower ones.
    if (isOutgoing && factor < 1) assert.ok(carried > 0.99 * integral(ends[ends.length - 1][0]), text);
  }
});

test("an incoming link carries no byte before it arrives, and none later than its backlog requires", () => {
  for (let seed = 0; seed < cases(600); seed++) {
    const pick = choices(seed);
    const ingress = SPEED * pick.of([0.5, 2, 10]);
    const factor = pick.of([0.02, 0.15, 0.5, 3]);
    const when = pick.of(["at=4s", "at=0.5s lasts=2s", "at=1s lasts=1s every=2s", "mttf=1s mttr=1s"]);
    const linkSharing = pick.of(["fifo", "fair"]);
    const bytes = pick.of([5e6, 20e6, 60e6]);
    const isTogether = pick.of([true, false]);
    // Each sender has one message, so its bytes arrive at a known rate.
    const list = Array.from({ length: 1 + pick.below(3) }, (_, i) =>
      isTogether ? [i + 1, 0, 0, bytes] : [i + 1, 0, pick.of([0, 0.3, 3.5]), pick.of([1e5, 20e6, 40e6])],
    );
    const fault = `bandwidth node=0 factor=${factor} ${when}`;
    const { ends, spans } = transfer(list, { linkSharing }, [fault], seed, ingress);
    const [end] = ends[ends.length - 1];
    const dueAfter = (time: number): number =>
      sum(list.map(([, , start, size]) => Math.min(size, Math.max(0, size - SPEED * (time - start)))));
    const switches = [0, ...spans.flatMap(({ from, to }) => [from, to ?? end])].filter(dueAfter);
    const spare = (until: number): number[] =>
      switches.map(
        (time) =>
          ingress * (carriedBy(until, spans, factor) - carriedBy(time, spans, factor)) - dueAfter(time),
      );
    const text = `${end} s under ${fault}, ${linkSharing}, ${ingress} B/s: ${JSON.stringify(list)}`;
    assert.ok(Math.min(...spare(end)) > -1, `too early: ${text}`);
    const early = 0.99 * end - 0.01;
    if (isTogether) assert.ok(dueAfter(early) > 0 || Math.min(...spare(early)) < 0, `too late: ${text}`);
  }
});

/** Limits that let each connection send 2.5 MB/s, and the bytes by which it can be ahead of that rate. */
const LIMITS: readonly [Record<string, string>, number][] = [
  [{ transport: "tcp", rtt: "100 ms", tcpWindow: "250 kB" }, 250e3],
  [
    {
      rttMatrix: "ibm-cloud-regions-2026",
      place: "London=1,Frankfurt=1,Dallas=1,Madrid=1",
      siteBandwidth: "20 Mbit/s",
    },
    0,
  ],
];

slow("an outgoing link carries no byte before a window or a link between sites releases it", () => {
  for (let seed = 0; seed < cases(300); seed++) {
    const pick = choices(seed);
    const [limit, ahead] = pick.of(LIMITS);
    const factor = pick.of([0.01, 0.1, 0.3, 3]);
    const when = pick.of(["at=4s", "at=0s lasts=3s", "at=3s lasts=4s", "at=1s lasts=1s every=2s"]);
    const settings = { ...limit, linkSharing: pick.of(["fifo", "fair"]) };
    const peers = 1 + pick.below(2);
    const count = pick.of([1, 7, 200]);
    const rate = 2.5e6;
    const bytes = 20e6;
    const list = Array.from({ length: peers * count }, (_, i) => [0, 1 + (i % peers), 0, bytes / count]);
    const fault = `bandwidth node=0 factor=${factor} ${when}`;
    const { ends, spans } = transfer(list, settings, [fault], seed);
    const [end] = ends[ends.length - 1];
    // A TCP packet takes 1,538 B on the link for 1,448 B of data.
    const goodput = limit["transport"] === "tcp" ? (SPEED * 1448) / 1538 : SPEED;
    // At each time, the bytes move at the speed of the link or of the other limits, whichever is lower.
    const carried = (time: number): number =>
      peers * rate * carriedBy(time, spans, Math.min(1, (factor * goodput) / (peers * rate)));
    const text = `${end} s for ${peers} × ${count} messages under ${fault}, ${JSON.stringify(settings)}`;
    const slack = peers * (2 + spans.length) * ahead;
    for (const { from } of spans.filter(({ from }) => from < bytes / rate)) {
      const capacity = SPEED * (carriedBy(end, spans, factor) - carriedBy(from, spans, factor));
      assert.ok(capacity + 1 > peers * (bytes - rate * from - ahead), `too early for the link: ${text}`);
    }
    assert.ok(carried(end) + slack > 0.99 * peers * bytes, `too early: ${text}`);
    // On a FIFO link, the second connection starts after the first one's message.
    const stagger = settings.linkSharing === "fifo" ? ((peers - 1) * bytes) / count / SPEED : 0;
    assert.ok(carried(0.95 * end - 0.2) < peers * (bytes + rate * stagger), `too late: ${text}`);
  }
});

slow("a copy that is slowed to the speed of its link keeps that link busy", () => {
  for (const [limit] of LIMITS)
    for (const linkSharing of ["fifo", "fair"])
      for (const [peers, count] of [
        [1, 1],
        [2, 1],
        [2, 50],
      ]) {
        const list = Array.from({ length: peers * count }, (_, i) => [0, 1 + (i % peers), 0, 20e6 / count]);
        const settings = { ...limit, linkSharing, duration: "60 s" };
        const { busy } = transfer(list, settings, ["bandwidth node=0 factor=0.01 at=4s"], 1);
        // In the first 4 s, each connection needs a fifth of the link.
        const expected = (56 + (4 * peers) / 5) / 60;
        assert.ok(
          Math.abs(busy - expected) < 0.01,
          `${busy}, ${peers} × ${count}, ${JSON.stringify(settings)}`,
        );
      }
});

test("a small message passes a copy that waits for its window and for a slowed link", () => {
  const list = [
    [0, 1, 0, 20e6],
    [0, 2, 10, 100],
  ];
  const [small, large] = transfer(list, LIMITS[0][0], ["bandwidth node=0 factor=0.01 at=4s"], 1).ends;
  assert.ok(small[0] < 10.1 && large[0] > 80, String([small, large]));
});

test("a fault on a random node slows the bytes that another limit holds back, or reports the time that it spares them", () => {
  const list = [0, 1, 2, 3].map((from) => [from, (from + 1) % 4, 0, 20e6]);
  for (const [limit] of LIMITS)
    for (const linkSharing of ["fifo", "fair"]) {
      const under = (factor: number): ReturnType<typeof transfer> =>
        transfer(
          list,
          { ...limit, linkSharing },
          [`bandwidth node=random factor=${factor} at=4s`],
          1,
          1000 * SPEED,
        );
      const { spared, ends } = under(0.01);
      // The last 10 MB need 80 s instead of 4 s.
      assert.ok(Math.abs(ends[3][0] + spared - 84) < 5, `${ends[3][0]} + ${spared}`);
      assert.equal(spared === 0, linkSharing === "fair");
      assert.equal(under(0.5).spared, 0);
    }
});

test("slowing the link of a paused receiver does not speed up a copy", () => {
  const list = Array.from({ length: 20 }, () => [0, 1, 0, 5e6]);
  const end = (...faults: string[]): number =>
    transfer(list, {}, ["pause node=1 at=2s lasts=28s", ...faults], 1).ends[19][0];
  assert.ok(end("bandwidth node=1 factor=0.1 at=12s lasts=5s") > end() - 1e-6);
});

test("a copy of 100 MB at 100 Mbit/s is slowed from the time at which the receiver drops to 10 Mbit/s", () => {
  for (const [at, expected] of [
    [4, 44],
    [0.5, 75.5],
  ]) {
    const faults = [`bandwidth node=1 factor=0.01 at=${at}s`];
    const [[end]] = transfer([[0, 1, 0, 100e6]], { linkSharing: "fifo" }, faults, 1, 10 * SPEED).ends;
    assert.ok(Math.abs(end - expected) < 0.01, String(end));
  }
});

const copy = simulation(
  "copy",
  { transport: "ideal", nodes: 2, bandwidth: "100 Mbit/s", duration: "200 s" },
  (sim) => {
    sim.onNode(0, function* () {
      yield* sim.call(1, sim.sleep(0), { bytes: 100e6 });
      sim.result("done", sim.now);
    });
  },
);

slow(
  "a copy of 100 MB takes 1 + 7 × 10 s if its link drops to a tenth after 1 s, or else a warning says why not",
  async () => {
    const under = (node: string) =>
      study(scenario(copy, {}, [`bandwidth node=${node} factor=0.1 at=1s`])).run({ ...QUIET, runs: 20 });
    const named = await under("0");
    const chosen = await under("random");
    assert.ok(Math.abs(named.record().estimate - 71) < 0.01, String(named.record()));
    assert.deepEqual(
      [named, chosen].map(({ warnings }) => warnings.map(({ code }) => code)),
      [[], ["spared-backlog"]],
    );
  },
);

for (const node of ["0", "leader"])
  slow(`a link of node=${node} that has a tenth of its speed half of the time sustains 55%`, async () => {
    const links = { nodes: 3, payload: "100 kB", bandwidth: "100 Mbit/s", transport: "ideal" };
    const at = (rate: number) =>
      study(
        scenario("raft", { ...links, rate }, [`bandwidth node=${node} factor=0.1 at=1s lasts=1s every=2s`]),
      );
    const { estimate, verdict } = (
      await at(10).run({ ...QUIET, operations: 500, measure: "capacity" })
    ).record({}, "capacity");
    assert.ok(Math.abs(estimate / (0.55 * 62.5) - 1) < 0.05, String(estimate));
    assert.ok(!["agrees", "differs"].includes(String(verdict)), String(verdict));
    assert.equal((await at(50).run({ ...QUIET, operations: 1000 })).rows[0].state, "unstable");
  });

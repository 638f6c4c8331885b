import assert from "node:assert/strict";
import { test } from "node:test";
import { thorough } from "../../cases.fixture.ts";
import { mixture } from "../../core/distributions.ts";
import { cpu } from "../../core/spec/machines.ts";
import { networks } from "../../core/spec/networks.ts";
import type { SystemSpec } from "../../core/spec/system.ts";
import { workload } from "../../core/spec/workloads.ts";
import { mmc } from "../../models/queueing/mmc.ts";
import { raft, station } from "../../protocols/builders.ts";
import { simulation } from "../../scenario/define-simulation.ts";
import { study } from "../../study/study.ts";
import type { SizingAnswer } from "./result.ts";
import type { SizingOptions } from "./smallest.ts";

const SERVICE = 0.01;

const queue = (servers: number): SystemSpec =>
  station({ network: networks.lan({ nodes: 1, rtt: 0 }), servers, serviceTime: SERVICE });

const sized = (
  rate: number,
  meet: SizingOptions["meet"],
  more: Partial<SizingOptions> = {},
): Promise<SizingAnswer> =>
  study({ system: ({ servers }) => queue(servers), workload: () => workload.poisson(rate) }).size(
    { servers: [1, 60] },
    { meet, seed: 7, progress: false, ...more },
  );

/** Returns the exact number of servers needed, according to Erlang C. */
function fewestServers(
  rate: number,
  isMet: (answer: { responseTime: number; p99: number }) => boolean,
): number {
  for (let servers = Math.floor(rate * SERVICE) + 1; ; servers++) {
    const { responseTime, responseTimeQuantile } = mmc({ arrivalRate: rate, serviceTime: SERVICE, servers });
    if (isMet({ responseTime, p99: responseTimeQuantile })) return servers;
  }
}

test("the number of servers matches Erlang C for both mean and percentile targets", async () => {
  const p99 = await sized(250, "responseTime.p99 <= 56 ms");
  assert.deepEqual(p99.answer, { servers: fewestServers(250, (t) => t.p99 <= 0.056) });
  const mean = await sized(450, { clientLatency: 0.013 });
  assert.deepEqual(mean.answer, { servers: fewestServers(450, (t) => t.responseTime <= 0.013) });
  assert.equal(mean.confidence, 0.95);
  assert.match(
    String(mean),
    /^\d servers\. \d are not enough \(mean [\d.]+ to [\d.]+ ms\)\..* With 10% more load, you need \d\.$/,
  );
});

test("the same seed gives the same result with any number of workers", async () => {
  const [one, two] = await Promise.all(
    [1, 2].map((workers) => sized(90, "clientLatency <= 13 ms", { workers })),
  );
  assert.deepEqual(one.tried, two.tried);
});

test("handles an infeasible target, a range that is too small, and a target that the smallest size meets", async () => {
  const never = await sized(200, "clientLatency.p99 <= 10 ms");
  assert.equal(never.answer, null);
  assert.match(never.headline, /^No: 37% of requests take longer than 10 ms even with no queueing/);
  assert.deepEqual(never.tried, [], "infeasibility is detected without simulating");
  const tooMany = await sized(20_000, "clientLatency <= 11 ms");
  assert.match(tooMany.headline, /^No: even 60 servers do not meet clientLatency <= 11 ms\.$/);
  assert.deepEqual((await sized(10, "clientLatency.p99 <= 1 s")).answer, { servers: 1 });
});

thorough(
  "accounts for rare stalls: on one core, a 5 s stall every 20,000 requests makes one request in six late",
  async () => {
    const receive = mixture([
      { weight: 19_999, of: "1 ms" },
      { weight: 1, of: "5 s" },
    ]);
    const network = networks.lan({ nodes: 1, rtt: 0 });
    const stalling = study({
      system: ({ cores }) => station({ network, cpu: cpu({ receive, cores }) }),
      workload: () => workload.poisson(500),
    });
    const options = { meet: "clientLatency.p99 <= 20 ms", seed: 2, progress: false };
    // With two cores, overlapping stalls and their backlog still make 1.2% of requests late (from an M/G/2
    // recursion over 2·10⁸ requests).
    assert.deepEqual((await stalling.size({ cores: [1, 4] }, options)).answer, { cores: 3 });
  },
);

thorough("an overloaded candidate fails even a very loose target", async () => {
  // The leader handles about ten messages of 0.1 ms per write, so one core sustains about 1,000 writes per
  // second.
  const overloaded = study({
    system: ({ cores }) =>
      raft({
        network: networks.lan({ nodes: 3, rtt: 0.001 }),
        cpu: cpu({ receive: 1e-4, send: 1e-4, cores }),
      }),
    workload: workload.poisson(2500),
  });
  const { answer } = await overloaded.size(
    { cores: [1, 8] },
    { meet: { clientLatency: 1000 }, seed: 7, progress: false },
  );
  assert.ok(Number(answer?.cores) > 1, `${answer?.cores}`);
});

thorough("sizes a Raft cluster to survive node failures", async () => {
  const group = study({
    system: ({ nodes }) => raft({ network: networks.lan({ nodes, rtt: "10 ms" }) }),
    workload: () => workload.poisson(100),
  });
  const options = { meet: "clientLatency <= 12 ms", seed: 1, progress: false };
  const sizes = { nodes: { values: [1, 3, 5, 7] } };
  assert.deepEqual((await group.size(sizes, options)).answer, { nodes: 1 });
  assert.deepEqual((await group.size(sizes, { ...options, survive: "1 node" })).answer, { nodes: 3 });
  const two = await group.size(sizes, { ...options, survive: "2 nodes" });
  assert.deepEqual(two.answer, { nodes: 5 });
  assert.match(String(two), /but 3 are not enough while the initial leader and 1 follower are down/);
});

test("a target on another system's metric is rejected with this system's metrics", async () => {
  await assert.rejects(sized(100, "rejectedShare <= 0.1"), /unknown metric "rejectedShare".*refusedShare/);
});

test("invalid options are rejected before anything is simulated", async () => {
  const refused = (meet: SizingOptions["meet"], message: RegExp, more = {}): Promise<void> =>
    assert.rejects(() => sized(100, meet, more), { message });
  await refused("latency", /meet must be a target such as "clientLatency\.p99 <= 100 ms", got "latency"/);
  await refused("clientLatency <= 100", /clientLatency needs a unit/);
  await refused({ clientLatncy: 0.1 }, /did you mean clientLatency/);
  await refused("clientLatency <= 1 s", /unknown machine "1 serer"/, { survive: "1 serer" });
  await refused("clientLatency <= 1 s", /unknown option "servive"/, { servive: "1 server" });
  await assert.rejects(
    () =>
      study({ system: queue(3), workload: workload.poisson(100) }).size(
        { servers: [1, 9] },
        { meet: "clientLatency <= 1 s", seed: 1 },
      ),
    /servers has no effect, because 1 and 9 give the same system and workload/,
  );
});

test("noise in an almost empty queue does not end a search", async () => {
  const pool = simulation("pool", { rate: "300/s", servers: 4 }, (sim) => {
    const servers = sim.resource("servers", sim.settings.servers);
    sim.arrivals(function* () {
      const start = sim.now;
      yield* servers.use("exponential(mean=10 ms)");
      sim.record("response", sim.now - start);
    });
  });
  const options = {
    meet: { response: "15 ms" },
    runs: 5,
    operations: 500,
    seed: 1,
    workers: 1,
    progress: false,
  };
  const { answer, confidence } = await study(pool).size({ servers: [1, 8] }, options);
  // Erlang's formula gives 15.1 ms for 4 servers.
  assert.ok(answer?.servers === 5 || (answer?.servers === 4 && confidence < 0.95), JSON.stringify(answer));
});

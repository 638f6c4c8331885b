/** Tests `size` on problems whose solutions follow from queueing theory or from counting replicas. */

import assert from "node:assert/strict";
import { test } from "node:test";
import type { SizingAnswer } from "../../../lib/analyses/sizing/result.ts";
import { thorough } from "../../../lib/cases.fixture.ts";
import { costly } from "../../../lib/slow.fixture.ts";
import { runCli } from "../cli.ts";
import { recordingTerminal } from "./recording-terminal.ts";

type Printed = Pick<SizingAnswer, "answer" | "scenarios" | "warnings" | "tried" | "reasons"> & {
  readonly text: string;
};

/** Runs `size`. Arguments are separated by " | ". */
async function size(line: string): Promise<Printed> {
  const terminal = recordingTerminal();
  const words = line
    .split(" | ")
    .flatMap((part) => (part.startsWith("--") ? part.split(/ (.*)/s, 2) : [part]));
  await runCli(["size", ...words, "seed=1", "--workers", "1", "--quiet", "--json"], terminal);
  assert.equal(terminal.written.err, "");
  return JSON.parse(terminal.written.out) as Printed;
}

const said = ({ text, reasons }: Printed): string => [text, ...reasons].join(" ");
const needs = ({ scenarios }: Printed): unknown[] =>
  scenarios.map((one) => [one.scenario, one.crashed, one.needs]);

/** Each server is an M/M/1 queue that serves 100 requests per second. */
const MM1 = "balancer | policy=random | serviceTime=10ms";
const REGIONS = "rttMatrix=ibm-cloud-regions-2026 | within=0.5ms";

thorough("surviving a zone failure uses the worst zone, regardless of the order listed", async () => {
  for (const place of ["Frankfurt=3,London=1,Madrid=1", "London=1,Madrid=1,Frankfurt=3"]) {
    const { answer } = await size(
      `quorum-store | ${REGIONS} | place=${place} | replicas=5 | read=1 | retry=100ms | timeout=2s | rate=20/s | ` +
        "--find write=2,4 | --highest | --meet clientLatency.p99 <= 1 s | --survive 1 zone",
    );
    assert.deepEqual(answer, { write: 2 }, "two replicas remain without Frankfurt");
  }
});

costly("the result survives every listed failure, and reports the size that each one needs", async () => {
  // 1/(100 - 150/n) s <= 25 ms needs n = 3 live servers.
  const question = `${MM1} | rate=150/s | --find servers=1:40 | --meet clientLatency <= 25 ms`;
  const found = await size(`${question} | --survive 3 servers | --survive 1 server`);
  assert.deepEqual(found.answer, { servers: 6 });
  assert.deepEqual(needs(found), [
    ["nothing is down", [], 3],
    ["1 server is down", [1], 4],
    ["3 servers are down", [1, 2, 3], 6],
  ]);
  assert.match(found.scenarios[1].added.join("; "), /^health checks every \d+ ms; a client timeout of 1 s$/);
});

thorough("the result does not depend on the order of the failures", async () => {
  const question = `${MM1} | rate=500/s | --find servers=1:40 | --meet clientLatency <= 25 ms`;
  const found = await size(`${question} | --survive 3 servers | --survive 1 server`);
  assert.deepEqual(found.answer, { servers: 12 });
  assert.deepEqual(await size(`${question} | --survive 1 server | --survive 3 servers`), found);
  const { answer } = await size(
    `${MM1} | ${REGIONS} | place=Frankfurt=1,London=6,Madrid=2 | --find rate=50/s:450/s:100/s | --highest | ` +
      "--meet clientLatency <= 60 ms | --survive London | --survive Madrid",
  );
  assert.deepEqual(answer, { rate: 50 }, "two servers remain without London");
});

thorough(
  "surviving one server tests the worst case: the fastest, the only database, or an active one",
  async () => {
    const fast = await size(
      "balancer | policy=least-connections | fastServers=1 | fastSpeed=8 | rate=800/s | serviceTime=10ms | " +
        "--find servers=2:40 | --meet clientLatency <= 25 ms | --survive 1 server",
    );
    assert.deepEqual([fast.answer, needs(fast)[1]], [{ servers: 10 }, ["1 fast server is down", [1], 10]]);
    const graph = {
      web: {
        servers: 2,
        workers: 50,
        steps: [{ call: "db" }, { call: "log", optional: true, timeout: "5 ms" }],
      },
      db: { workers: 8, steps: [{ work: "1 ms" }] },
      log: { servers: 2, workers: 8, steps: [{ work: "1 ms" }] },
    };
    const database = await size(
      `services | services=${JSON.stringify(graph)} | --find rate=100/s:200/s:100/s | --highest | ` +
        "--meet clientLatency.p99 <= 50 ms | --survive 1 node",
    );
    assert.equal(database.answer, null);
    assert.deepEqual(needs(database).slice(2), [
      ["1 db server is down", [3], null],
      ["1 log server is down", [4], 200],
    ]);
    const scaled = await size(
      "balancer | autoscaler=kubernetes | scaleFrom=2 | scaleDelay=3min | policy=least-connections | serviceTime=100ms | " +
        "rate=12/s | --find servers=3:4 | --meet clientLatency.p99 <= 2 s | --survive 1 server within 10 s",
    );
    assert.equal(scaled.answer, null);
  },
);

thorough("clients of a replicated store fail over when their own node crashes", async () => {
  const found = await size(
    "quorum-store | nodes=3 | replicas=3 | read=1 | --find write=1:3 | --highest | --meet clientLatency.p99 <= 50 ms | --survive 1 node",
  );
  assert.deepEqual(found.answer, { write: 2 });
  assert.ok(found.scenarios[1].added.includes("clients moved from node 0 to node 1"));
});

test("a percentile target tolerates timeouts beyond that percentile", async () => {
  // P(T > t) = exp(-(100 - 150/n) t): with n = 3, 8.2% take over 50 ms, and 5% time out.
  const found = await size(
    `${MM1} | rate=150/s | timeout=60ms | --find servers=1:40 | --meet clientLatency.p90 <= 50 ms`,
  );
  assert.deepEqual(found.answer, { servers: 3 });
  assert.match(said(found), /Measured: p90 [\d.]+ to [\d.]+ ms, [45][\d.]*% of the requests lost\./);
});

thorough("a target on lost requests permits losses up to that target", async () => {
  const timeouts = `${MM1} | rate=500/s | timeout=60ms | --find servers=1:40`;
  assert.deepEqual((await size(`${timeouts} | --meet clientLatency.p90 <= 50 ms`)).answer, { servers: 10 });
  assert.deepEqual((await size(`${timeouts} | --meet unansweredShare <= 10%`)).answer, { servers: 9 });
  // M/M/1/5 rejects 27.1% with 8 servers and 21.3% with 9.
  const bounded = `${MM1} | queueLimit=5 | rate=1000/s | --find servers=1:40`;
  assert.deepEqual((await size(`${bounded} | --meet refusedShare <= 25%`)).answer, { servers: 9 });
  const both = await size(`${bounded} | --meet refusedShare <= 25% | --meet clientLatency.p99 <= 1 s`);
  assert.deepEqual(both.answer, { servers: 9 });
});

thorough("a mean latency target cannot be met by dropping requests", async () => {
  // M/M/1/5 rejects 0.62% with 5 servers and 0.27% with 6.
  const found = await size(
    `${MM1} | queueLimit=5 | rate=200/s | --find servers=1:40 | --meet clientLatency <= 1 s`,
  );
  assert.deepEqual(found.answer, { servers: 6 });
  assert.match(
    said(found),
    /5 are not enough \([\d.% to]+ of the requests lost, against a default limit of 0\.5%\)/,
  );
});

thorough(
  "an added timeout does not cut off long responses, and a price names the simulated GPU",
  async () => {
    const found = await size(
      "llm-serving | --find servers=3:6 | rate=10/s | --meet firstToken.p99 <= 1 s | --survive 1 server | " +
        "price=aws/p5.48xlarge@us-east-1",
    );
    assert.deepEqual(found.answer, { servers: 3 });
    assert.match(said(found), /Warning: each server is simulated as one RTX PRO 6000/);
  },
);

thorough("retries can beat slow service times", async () => {
  const { answer } = await size(
    "balancer | workers=20 | serviceTime=lognormal(p50=5 ms, p99=200 ms) | tryTimeout=30ms | retries=3 | rate=100/s | " +
      "--find servers=2:10 | --meet clientLatency.p99 <= 100 ms",
  );
  assert.deepEqual(answer, { servers: 2 });
});

test("a saturated balancer is identified without simulating", async () => {
  const found = await size(
    "balancer | rate=60000/s | serviceTime=10ms | workers=8 | --find servers=150:151 | --meet clientLatency.p99 <= 100 ms",
  );
  assert.equal(found.answer, null);
  assert.match(said(found), /demand on the CPU of node 0 \(dispatcher\) is at least 120% of its capacity/);
  assert.deepEqual(new Set(found.tried.map(({ operations }) => operations)), new Set([0]));
});

test("100% utilization is not accepted, however loose the target", async () => {
  const { answer } = await size(
    'services | services={"web":{"workers":100,"steps":[{"work":"100 ms"}]}} | --find rate=950/s:1200/s:50/s | ' +
      "--highest | --meet clientLatency.p99 <= 2 s",
  );
  assert.deepEqual(answer, { rate: 950 });
});

thorough("many requests in flight are not an overload", async () => {
  const { answer } = await size(
    'services | services={"api":{"workers":2000,"steps":[{"work":"1 s"}]}} | --find rate=1800/s:1900/s:100/s | ' +
      "--highest | --meet clientLatency.p99 <= 10 s",
  );
  assert.deepEqual(answer, { rate: 1900 });
});

thorough("a size that overloads a consumer is rejected", async () => {
  const found = await size(
    "log | --find consumers=1:6 | --meet endToEndLatency.p99 <= 2 s | partitions=12 | keys=10000 | nodes=9 | work=0.4ms | rate=3000/s",
  );
  assert.deepEqual(found.answer, { consumers: 2 });
  assert.match(said(found), /demand on the busiest consumer is at least 120% of its capacity/);
});

thorough("the reported confidence interval is the one that rejected the candidate", async () => {
  const found = await size(
    "balancer | policy=random | rate=700/s | serviceTime=100ms | --find servers=1:2000 | --meet clientLatency <= 340 ms",
  );
  assert.deepEqual(found.answer, { servers: 100 });
  // M/M/1 and a round trip: 0.1/(1 - 70/99) s + 0.52 ms.
  const { low, high } =
    found.tried.find(({ point }) => point.servers === 99)?.measured.clientLatency ?? assert.fail();
  assert.ok(low > 0.34 && Math.abs((low + high) / 2 - 0.3419) < 5e-4, `${low} to ${high}`);
});

thorough("a recovery deadline depends on elapsed time, not on the number of requests", async () => {
  // Health checks every 2 s remove a crashed server within 12 s. Until then, it drops 5% of the requests.
  for (const rate of ["20/s", "200/s"]) {
    const question = `${MM1} | rate=${rate} | --find servers=19:20 | --meet clientLatency.p99 <= 100 ms`;
    assert.equal((await size(`${question} | --survive 1 server within 5 s`)).answer, null, rate);
    assert.deepEqual(
      (await size(`${question} | --survive 1 server within 13 s`)).answer,
      { servers: 19 },
      rate,
    );
  }
});

thorough("an added retry does not turn a failover into a retry storm", async () => {
  // A majority needs 5 nodes. The leader's link is then 4 × 0.8 ms × 220/s = 70% busy.
  const { answer, scenarios } = await size(
    "raft | payload=100kB | rate=220/s | --find nodes=4:5 | --meet clientLatency <= 20 ms | --survive 2 nodes",
  );
  assert.deepEqual(answer, { nodes: 5 });
  assert.deepEqual(scenarios[1].added, ["client retries after 1 s", "a client timeout of 2 s"]);
});

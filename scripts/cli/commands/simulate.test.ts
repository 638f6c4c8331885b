/** Tests how `simulate` reports precision, rare events, and control variates, and the size of `explain`'s output. */
import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { thorough } from "../../../lib/cases.fixture.ts";
import { closeWorkers } from "../../../lib/runs/threads.ts";
import { slow } from "../../../lib/slow.fixture.ts";
import { runCli } from "../cli.ts";
import { recordingTerminal } from "./recording-terminal.ts";

after(closeWorkers);

async function simulated(...settings: readonly string[]): Promise<{ text: string; reached: unknown }> {
  const said = recordingTerminal();
  const argv = ["simulate", "station", "serviceTime=1 s", "seed=1", "--quiet", ...settings];
  assert.equal(await runCli(argv, said), 0, said.written.err);
  const data = recordingTerminal();
  await runCli([...argv, "--json"], data);
  return { text: said.written.out, reached: JSON.parse(data.written.out).precisionReached };
}

slow("a missed precision target is reported in text and JSON, and a met one only in JSON", async () => {
  // The run limit of 200 is reached first.
  const missed = await simulated("rate=0.5 1/s", "precision=0.001", "operations=400", "warmUp=100");
  assert.match(
    missed.text,
    /^precision not reached: the mean [a-z ]+ may be off by [1-9](\.\d)?%, and the target is 0\.1%; increase operations$/m,
  );
  assert.equal(missed.reached, false);
  const reached = await simulated("rate=0.1 1/s", "precision=0.1", "operations=400");
  assert.doesNotMatch(reached.text, /precision not reached/);
  assert.equal(reached.reached, true);
  // With a fixed number of runs, there is no precision target.
  const stated = await simulated("rate=0.5 1/s", "runs=5", "operations=100");
  assert.doesNotMatch(stated.text, /precision not reached/);
  assert.equal(stated.reached, null);
});

slow("runs fixes the number of runs", async () => {
  const simulated = async (...words: readonly string[]): Promise<Record<string, unknown>> => {
    const data = recordingTerminal();
    await runCli(["simulate", "raft", ...words, "operations=100", "seed=1", "--json", "--quiet"], data);
    return data.written.err === "" ? JSON.parse(data.written.out) : { error: data.written.err };
  };
  const { settings, ...usual } = await simulated("runs=6");
  assert.equal(usual.replications, 6);
  assert.deepEqual((settings as Record<string, unknown>).runs, { text: "6", default: false });
});

slow(
  "an upper bound is printed when no stale reads, reordered commits, or anomalies are observed",
  async () => {
    const shown = async (...words: readonly string[]): Promise<string> => {
      const said = recordingTerminal();
      const load = ["rate=100 1/s", "runs=5", "operations=300", "seed=1", "--quiet", "--verbose"];
      assert.equal(await runCli(["simulate", ...words, ...load], said), 0, said.written.err);
      return said.written.out;
    };
    assert.match(await shown("commit-wait"), /^out-of-order commits +none seen; at most 0\.\d+% +5$/m);
    const store = await shown("quorum-store", "readShare=0.5");
    assert.match(store, /^stale reads +none seen; at most 0\.\d+% +5$/m);
    assert.doesNotMatch(store, /disk utili[sz]ation/, "there is no disk");
    // This relies on the protocol's default workload. With a single key on the clients' node, no messages would
    // be sent.
    assert.match(
      await shown("transaction-store"),
      /^transactions with an anomaly +none seen; at most 0\.\d+% +5$/m,
    );
  },
);

slow(
  "--control-variate needs few runs for a loaded queue, shows the unadjusted mean, and is rejected for paxos",
  async () => {
    const loaded = [
      "serviceTime=1 s",
      "rate=0.9 1/s",
      "seed=2",
      "precision=0.02",
      "operations=5000",
      "--quiet",
    ];
    const said = recordingTerminal();
    assert.equal(
      await runCli(["simulate", "station", ...loaded, "--control-variate"], said),
      0,
      said.written.err,
    );
    assert.match(
      said.written.out,
      /^means are adjusted with control variates; unadjusted: response time \[s\] \d+\.\d+ ± \d\.\d+, client latency/m,
    );
    const data = recordingTerminal();
    await runCli(["simulate", "station", ...loaded, "--control-variate", "--json"], data);
    const { measures, unadjusted, replications } = JSON.parse(data.written.out);
    assert.ok(
      replications < 30 && measures.clientLatency.low < 10 && 10 < measures.clientLatency.high,
      said.written.out,
    );
    assert.ok(unadjusted.clientLatency.halfWidth > 5 * measures.clientLatency.halfWidth);
    const refused = recordingTerminal();
    assert.equal(await runCli(["simulate", "paxos", "--control-variate"], refused), 2);
    assert.match(
      refused.written.err,
      /--control-variate has no effect for a protocol that decides only once/,
    );
    assert.equal(await runCli(["simulate", "paxos", "measure=dataRate"], refused), 2);
    assert.match(refused.written.err, /measure works only in a sweep/);
  },
);

thorough(
  "a very low request rate reduces the number of requests, and an extreme one is rejected",
  async () => {
    const simulate = async (rate: string): Promise<{ code: number; err: string; out: string }> => {
      const terminal = recordingTerminal();
      const code = await runCli(
        ["simulate", "raft", `rate=${rate}`, "heartbeatInterval=10 s", "seed=1"],
        terminal,
      );
      return { code, ...terminal.written };
    };
    const few = await simulate("0.0001 1/s");
    assert.equal(few.code, 0, few.err);
    assert.match(
      few.err,
      /^operations=\d+ \(chosen\): the nodes handle \d+ background messages and timers per request$/m,
    );
    const none = await simulate("1e-6 1/s");
    assert.equal(none.code, 2);
    assert.match(none.err, /rate must be >= 0\.0\d+ 1\/s, got 0\.000001 1\/s: the nodes handle/);
  },
);

slow("the JSON states what was assumed about an input file", async (t) => {
  const folder = mkdtempSync(join(tmpdir(), "protolab-simulate-"));
  t.after(() => rmSync(folder, { recursive: true }));
  const file = join(folder, "ping.csv");
  writeFileSync(file, "rtt_ms\n1.1\n0.9\ntimeout\n1.4\n1.0\n3.2\n");
  const terminal = recordingTerminal();
  await runCli(
    ["simulate", "raft", `rtt=${file}`, "runs=5", "operations=100", "warmUp=10", "seed=1", "--json"],
    terminal,
  );
  assert.ok(
    JSON.parse(terminal.written.out).assumptions.includes(`${file}: 1 row without a number left out`),
  );
});

slow("a bandwidth that limits only the messages of the warm-up has an effect", async () => {
  const said = recordingTerminal();
  const settings = ["bandwidth=1Mbit/s", "runs=5", "operations=100", "warmUp=20", "seed=1"];
  assert.equal(await runCli(["simulate", "clock-sync", ...settings, "--quiet"], said), 0, said.written.err);
});

test("the busiest resource says why a disk that is mostly syncing does not count", async () => {
  const said = recordingTerminal();
  const settings = ["fsync=10ms", "arrivals=closed:1", "runs=5", "operations=50", "warmUp=5", "seed=1"];
  await runCli(["simulate", "raft", ...settings], said);
  assert.match(said.written.out, /^busiest resource: CPU .* \(fsyncs do not count, /m);
});

async function printed(line: string, ...faults: readonly string[]): Promise<string> {
  const said = recordingTerminal();
  const words = [...line.split(" "), ...faults.flatMap((fault) => ["--fault", fault])];
  assert.equal(
    await runCli(["simulate", ...words, "seed=1", "--quiet", "--workers", "1"], said),
    0,
    said.written.err,
  );
  return said.written.out;
}

slow("the answer comes first and fits a screen, and a permanent caveat is a note", async () => {
  const line = "kafka replication.factor=3 price=0.1 rate=500/s operations=500 runs=5";
  const text = await printed(line);
  assert.match(text, /^kafka: .*\n\nmetric .*\nproduce latency/);
  assert.ok(text.trimEnd().split("\n").length <= 25, text);
  assert.match(text, /^Note: kafka: treat the p99.*\nSetup: replication.factor=3, /m);
  assert.doesNotMatch(text, /Warning|epoch/);
  assert.match(await printed(`${line} --verbose`), /^ {2}linger .*^epoch/ms);
});

slow("a failure detector with a crash reports its detection time", async () => {
  const text = await printed(
    "failure-detector nodes=2 heartbeatInterval=1s detectionTimeout=3s",
    "crash node=1 at=10s",
  );
  // The last heartbeat is half an interval old on average.
  const seconds = Number(
    /^metric.*\ntime from crash until failure detected \[s\] +([\d.]+)/m.exec(text)?.[1],
  );
  assert.ok(Math.abs(seconds - 2.5) < 0.15, text);
});

slow("a run in which nothing happens says what to add", async () => {
  assert.match(await printed("monitoring nodes=3 runs=5"), /no run measured the time to alert; .*add nodes/);
  assert.match(
    await printed("block-store nodes=6 runs=5 horizon=1min crashAt=none"),
    /re-replication time; inject a fault/,
  );
});

slow("explain abridges a store with many keys in each step", async () => {
  const said = recordingTerminal();
  const words = "explain raft keys=100000 operations=300 warmUp=100 runs=5 seed=1 --workers 1 --quiet";
  assert.equal(await runCli(words.split(" "), said), 0, said.written.err);
  assert.match(said.written.out, /values \(\d+ more\)/);
  assert.ok(said.written.out.split("\n").every((line) => line.length < 1000));
});

/** Derives shipped protocols, and compares their formulas with published counts and with the hand-written models. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { predict } from "../../measure/comparison/comparison.ts";
import { defaultModels } from "../../scenario/default-models.ts";
import { type ScenarioSettings, scenario } from "../../scenario/scenario.ts";
import { study } from "../../study/study.ts";
import type { Derivation } from "./derivation.ts";

/** The published counts and the hand-written models assume one entry node and ideal links. */
const TEXTBOOK = { clients: "leader", keys: 1, transport: "ideal" };

const derive = (name: string, settings: ScenarioSettings = {}): Promise<Derivation> =>
  study(scenario(name, { ...TEXTBOOK, ...settings })).derive({ seed: 2, progress: false });

/** Returns the derived idle latency relative to the hand-written model's, or null if that does not apply. */
function againstHandWritten({ protocol, model }: Derivation, settings: ScenarioSettings): number | null {
  const other = study(scenario(protocol, { ...TEXTBOOK, ...settings, rate: "1/s" }));
  const system = other.systemAt({});
  const workload = other.workloadAt({});
  const [spec] = defaultModels([{ point: {}, system, workload }]);
  const written = spec && predict(spec, { point: {}, system, workload }).outputs?.["commitLatency"];
  return written === undefined
    ? null
    : model(model.fromSystem?.(system, workload) ?? {})["commitLatency"] / written;
}

const POINTS: readonly ScenarioSettings[] = [
  { nodes: 5 },
  { nodes: 9, rtt: "4 ms", fsync: "1 ms" },
  { nodes: 7, payload: "16 KiB" },
  { nodes: 15, cpuSend: "20 us" },
];

const WITH_MODELS = [
  "raft",
  "multi-paxos",
  "flexible-paxos",
  "fast-paxos",
  "zab",
  "mencius",
  "epaxos",
  "pig-paxos",
  "chain",
  "craq",
  "primary-backup",
  "abd",
  "two-phase-commit",
  "atomic-commit",
];

for (const name of WITH_MODELS)
  test(`${name}: the derived formulas hold, and the idle latency is within 3% of the hand-written model's`, async (t) => {
    const started = process.cpuUsage();
    const derived = await derive(name);
    t.diagnostic(
      `${name}, ${(process.cpuUsage(started).user / 1e6).toFixed(1)} s: ${derived.validation.text}`,
    );
    assert.ok(derived.validation.capacity.fits, derived.validation.text);
    assert.ok(Math.abs(derived.at.error ?? 1) <= 0.05, String(derived));
    assert.ok(derived.validation.fits, derived.validation.text);
    // The hand-written model of two-phase commit states that it ignores CPU time and bandwidth.
    const free = name === "two-phase-commit" ? { cpuSend: 0, cpuReceive: 0, bandwidth: "none" } : {};
    const ratios = POINTS.map((settings) => againstHandWritten(derived, { ...settings, ...free })).filter(
      (ratio) => ratio !== null,
    );
    assert.ok(ratios.length > 0 && ratios.every((ratio) => Math.abs(ratio - 1) <= 0.03), `ratios: ${ratios}`);
  });

test("a stated quorum becomes a symbol", async () => {
  const { latency } = await derive("flexible-paxos", { nodes: 7, quorum: 3 });
  assert.match(latency.write.critical.text, /\(q − 1\)/);
});

test("PBFT sends n − 1 pre-prepares, (n − 1)² prepares, and n(n − 1) commits", async () => {
  // The counts are those in data/published/bft_costs.csv. They sum to 2n(n − 1).
  const { load, latency } = await derive("pbft");
  assert.equal(load.write.messages.text, "2n·(n − 1)");
  assert.equal(latency.write.messageDelays.text, "3");
});

test("the commit protocols send the published numbers of messages", async () => {
  // Gray and Lamport, "Consensus on Transaction Commit," TODS 2006, as in data/published/commit_costs.csv, with
  // colocated acceptors and F = 1. The paper omits the n − 1 final acknowledgments, which only presumed commit saves.
  const paxos = { toleratedFaults: 1, colocated: true, nodes: 5 };
  const published: [ScenarioSettings, string][] = [
    [{ variant: "presumed-commit" }, "3(n − 1)"],
    [{ variant: "two-phase" }, "4(n − 1)"],
    [{ variant: "paxos", ...paxos }, "4n − 3"],
    [{ variant: "faster-paxos", ...paxos }, "5(n − 1)"],
  ];
  for (const [settings, messages] of published)
    assert.equal((await derive("atomic-commit", settings)).load.write.messages.text, messages);
});

test("a chain's busiest server sends one copy, also if the chain has no middle server", async () => {
  const long = await derive("chain", { nodes: 5 });
  const short = await derive("chain", { nodes: 2 });
  assert.equal(long.load.write.busiestBytes.text, "s + 2h");
  assert.equal(long.capacity.text, "min(1/(2(t_send + t_recv)), b/(s + 2h))");
  assert.equal(long.load.fromNodes, 4);
  assert.match(short.load.write.busiestBytes.text, /^max\(s \+ h, /);
});

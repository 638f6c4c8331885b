/** Checks the manual's table of per-operation costs: messages, fsyncs, and fsyncs on the critical path. */
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { evaluate } from "mathjs";
import { deterministic } from "../../core/distributions.ts";
import { disk } from "../../core/spec/machines.ts";
import { networks } from "../../core/spec/networks.ts";
import { workload } from "../../core/spec/workloads.ts";
import { ms } from "../../core/units.ts";
import { packagePath } from "../../files/package-paths.ts";
import type { AnyProtocol } from "../../simulation/protocol.ts";
import { simulateRun } from "../../simulation/timed/run.ts";
import { protocolNamed } from "../index.ts";
import { buildSystem } from "../system.ts";

const manual = readFileSync(packagePath("docs/systems/consensus.md"), "utf8");
const rows = manual
  .slice(manual.indexOf("## What a write costs"), manual.indexOf("## Batching"))
  .split("\n")
  .filter((line) => line.startsWith("| `"))
  .map((line) => line.split("|").map((cell) => cell.trim()));

/** Timeouts so long that only operations cause messages and disk writes. */
const QUIET = {
  heartbeatInterval: 1000,
  electionTimeoutMin: 10_000,
  electionTimeoutMax: 20_000,
  skipDelay: 1000,
  suspectAfter: 10_000,
  rpcTimeout: 1000,
};
const ROUND = ms(100);
const WRITE = ms(1);

/**
 * Runs `operations` operations, and returns the message count, the disk write count, and the last latency.
 */
function countOf(name: string, nodes: number, at: string, operations: number) {
  const base = protocolNamed(name);
  let writes = 0;
  const protocol: AnyProtocol = {
    ...base,
    recordBytes(record, settings) {
      writes++;
      return base.recordBytes?.(record, settings) ?? 0;
    },
  };
  const known = Object.entries(QUIET).filter(([setting]) => Object.hasOwn(base.parameters, setting));
  const system = buildSystem(protocol, {
    network: networks.lan({ nodes, rtt: ROUND }),
    disk: disk.fsync(deterministic(WRITE)),
    ...Object.fromEntries(known),
  });
  const latencies: number[] = [];
  const load = workload.deterministic(1, { clients: at, keys: 1e6 });
  const { messages } = simulateRun(protocol, system, load, {
    seed: 1,
    operations,
    completion: (latency) => latencies.push(latency),
  });
  return { messages: messages.sent, writes, latency: latencies[latencies.length - 1] };
}

test("the manual lists the costs of at least ten protocols, and the simulation matches them", () => {
  assert.ok(rows.length >= 10);
  for (const [, protocol, atLeader, elsewhere, written, inRow] of rows) {
    const name = protocol.replaceAll("`", "");
    for (const nodes of [3, 5])
      for (const [at, cell] of [
        ["node 0", atLeader],
        ["node 1", elsewhere],
      ]) {
        if (cell === "") continue;
        const saidOf = (formula: string): number => evaluate(formula.replaceAll("−", "-"), { n: nodes });
        // Paxos decides only once. For the others, subtracting two runs cancels the startup cost.
        const once = name === "paxos";
        const more = countOf(name, nodes, at, once ? 1 : 12);
        const less = once ? { messages: 0, writes: 0 } : countOf(name, nodes, at, 7);
        const operations = once ? 1 : 5;
        const where = `${name}, ${nodes} nodes, clients at ${at}`;
        assert.equal((more.messages - less.messages) / operations, saidOf(cell), `messages of ${where}`);
        assert.equal((more.writes - less.writes) / operations, saidOf(written), `writes of ${where}`);
        const waited = Math.round((more.latency % (ROUND / 2)) / WRITE);
        assert.equal(waited, saidOf(inRow), `sequential writes of ${where}`);
      }
  }
});

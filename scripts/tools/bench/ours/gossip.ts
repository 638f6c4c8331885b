/**
 * Measures how the cost of a message grows with cluster size, by spreading a rumor to `size` nodes with
 * push-pull gossip.
 *
 * `operations` is the number of runs, and the variant is ignored. The rate is in messages per CPU second. The
 * mean is the number of rounds until every node has the rumor. The engine name includes the peak memory
 * growth per node.
 */
import { networks } from "../../../../lib/core/spec/networks.ts";
import { gossip } from "../../../../lib/protocols/builders.ts";
import { protocolNamed } from "../../../../lib/protocols/index.ts";
import { simulateRun } from "../../../../lib/simulation/timed/run.ts";
import { childArguments, report } from "../child.ts";

const { size, operations, seed } = childArguments();
const before = process.memoryUsage().rss;
const system = gossip({ network: networks.lan({ nodes: size, rtt: 0.01 }), mode: "push-pull" });
let messages = 0;
let rounds = 0;
let seconds = 0;
let peakMemory = 0;
for (let run = 0; run < operations; run++) {
  const begun = process.cpuUsage().user;
  const { messages: sent, own } = simulateRun(protocolNamed("gossip"), system, null, { seed: seed + run });
  seconds += (process.cpuUsage().user - begun) / 1e6;
  messages += sent.sent;
  rounds += own.untilAllKnow;
  peakMemory = Math.max(peakMemory, process.memoryUsage().rss);
}
report(
  "gossip",
  `protolab, ${((peakMemory - before) / size).toFixed(0)} bytes per node`,
  messages,
  seconds,
  rounds / operations,
);

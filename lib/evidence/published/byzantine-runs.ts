/**
 * The setup shared by published BFT benchmarks: AWS machines in several regions, each with a colocated
 * client. These benchmarks time a transaction at one validator, so their systems set `replies: "contact"`.
 *
 * One operation represents a burst of transactions. Links have an assumed jitter of 5%, without which the
 * nodes would run in lockstep.
 */
import type { NetworkSpec } from "../../core/spec/system.ts";
import { network } from "../../input/rtt/matrix.ts";
import type { RunResult } from "../../simulation/timed/run.ts";

export const FIVE_REGIONS = ["us-east-1", "eu-north-1", "ap-southeast-2", "us-west-1", "ap-northeast-1"];
/** Transaction size, in bytes. */
export const TRANSACTION = 512;
/** Milliseconds per second. */
export const MS = 1000;

/** Returns a network with nodes spread evenly over the regions. `interleave` assigns node IDs round-robin. */
export function inRegions(
  regions: readonly string[],
  nodes: number,
  { interleave = true, gigabits = 10 } = {},
): NetworkSpec {
  const counts = regions
    .slice(0, nodes)
    .map((region, i) => [region, Math.ceil((nodes - i) / regions.length)]);
  return network.fromRttMatrix("data/published/wan_rtt_aws14.csv", {
    place: Object.fromEntries(counts),
    interleave,
    jitter: 0.05,
    bandwidth: `${gigabits} Gbit/s`,
  });
}

/** Returns one client location for each node from `first` on. */
export const atEachNode = (nodes: number, first = 0): string[] =>
  Array.from({ length: nodes - first }, (_, i) => `node ${first + i}`);

/** Returns the latency of each successful request, in seconds. */
export const latenciesOf = ({ history }: RunResult): number[] =>
  history.filter(({ outcome }) => outcome === "ok").map(({ invoked, completed }) => completed - invoked);

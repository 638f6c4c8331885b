/**
 * The set-up that the published runs of Byzantine consensus share: machines of AWS in several regions, each with its client.
 *
 * An operation stands for a burst of transactions. Links vary by 5 % of their delay, which is assumed: without that, nodes run in step.
 */
import type { NetworkSpec } from "../../core/system.ts";
import { network } from "../../input/rtt-matrix.ts";
import type { RunResult } from "../../simulation/timed/run.ts";

export const FIVE_REGIONS = ["us-east-1", "eu-north-1", "ap-southeast-2", "us-west-1", "ap-northeast-1"];
/** Bytes. */
export const TRANSACTION = 512;
/** Milliseconds in a second. */
export const MS = 1000;

/** Nodes spread evenly over regions; `interleave` numbers them across the regions in turn. */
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

/** A client at each node from `first` on. */
export const atEachNode = (nodes: number, first = 0): string[] =>
  Array.from({ length: nodes - first }, (_, i) => `node ${first + i}`);

/** Seconds from each answered request to its answer. */
export const latenciesOf = ({ history }: RunResult): number[] =>
  history.filter(({ outcome }) => outcome === "ok").map(({ invoked, completed }) => completed - invoked);

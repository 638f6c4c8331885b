/** Compares simulated data loss with the exact Markov chain, for several redundancy schemes. */
import { models } from "../../models/index.ts";
import { verdict } from "../../statistics/verdict.ts";
import { simulateStorage } from "./storage.ts";

/**
 * The whole confidence interval of the loss rate must be within 5% of the exact rate. Fixed before the first
 * run.
 */
const TOLERANCE = 0.05;

/**
 * Each case lists the fragments, the fragments needed, and the concurrent rebuilds. With three replicas and a
 * limit of one, the last survivor rebuilds one fragment at a time, which matches a chain with one repair
 * crew.
 */
export const LOSS_GRID = [
  [2, 1, 0],
  [3, 1, 0],
  [3, 1, 1],
  [4, 2, 0],
] as const;

/**
 * Simulates disjoint groups with an MTTF of 1, and returns the actual verdict, the expected one, and a
 * message.
 */
export function lossCase(
  [fragments, needed, repairs]: (typeof LOSS_GRID)[number],
  mttr: number,
): [said: string, wanted: string, message: string] {
  const groups = 20;
  const chain = models.timeToDataLoss({ fragments, needed, mttf: 1, mttr, repairs, groups });
  const { lossRate } = simulateStorage(
    {
      nodes: groups * fragments,
      objects: groups,
      fragments,
      needed,
      placement: "copysets",
      lifetime: 1,
      rebuildTime: mttr,
      rebuildsPerNode: repairs,
      time: 400 * chain.mttdlOfAll,
    },
    { seed: 4, replications: 25 },
  );
  const said = verdict(lossRate, 1 / chain.mttdlOfAll, { relative: TOLERANCE });
  const ratio = (rate: number): string => (rate * chain.mttdlOfAll).toFixed(3);
  const name = `${fragments} fragments, ${needed} needed, ${repairs} repairs, MTTR ${mttr}`;
  return [said, "agrees", `${name}: ${ratio(lossRate.low)} to ${ratio(lossRate.high)} of the chain's rate`];
}

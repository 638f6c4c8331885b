/** Simulated storage beside the exact chain, over a grid of groups. */
import { models } from "../../models/index.ts";
import { verdict } from "../../statistics/verdict.ts";
import { simulateStorage } from "./storage.ts";

/** Stated before the first run: the whole interval of the loss rate within 5 % of the chain's. */
const TOLERANCE = 0.05;

/** Fragments, fragments needed, rebuilds at a time; one survivor of three has one line of rebuilds, as the chain has one crew. */
export const LOSS_GRID = [
  [2, 1, 0],
  [3, 1, 0],
  [3, 1, 1],
  [4, 2, 0],
] as const;

/** The verdict on disjoint groups at a life of 1 and a mean rebuild, what it should be, and the numbers. */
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

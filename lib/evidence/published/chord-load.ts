/** Keys per node in a Chord ring without virtual nodes: the maximum and the 99th percentile. */
import { models } from "../../models/index.ts";
import { placements } from "../../protocols/sharding/placements.ts";
import { replicationInterval } from "../../statistics/interval.ts";
import { sampleQuantile } from "../../statistics/quantiles.ts";
import { Cases, type Reproduction, yieldOrAbort } from "./case.ts";

const REPLICATIONS = 200;
const SINGLE_RUN_NOTE =
  "the paper's maximum comes from a single run, whereas ours is the mean maximum over many runs";

export const chordLoad: Reproduction = {
  table: "chord_load",
  tried:
    "the number of keys per node is computed with the model, and also measured on 200 simulated rings of 10,000 nodes with 500,000 keys",
  async run({ seed, effort, signal, progress }) {
    const cases = new Cases(this.table);
    const largest = cases.tolerance("max 8.1..11.3");
    const percentile = cases.tolerance("p99 2%");
    for (const row of cases.table.rows) {
      const nodes = Number(row.nodes);
      const keys = Number(row.keys);
      const points = Number(row.virtual_nodes);
      const name = `${nodes} nodes, ${keys} keys`;
      const model = models.keyShares({ nodes, points, keysPerNode: keys / nodes });
      const max = Number(row.max_over_mean);
      const p99 = Number(row.p99_over_mean);
      cases.formula(
        name,
        "fullest node over mean, formula",
        max,
        model.maxOverMean,
        largest,
        SINGLE_RUN_NOTE,
      );
      cases.formula(name, "99th percentile over mean, formula", p99, model.quantileOverMean, percentile);
      const maxima: number[] = [];
      const percentiles: number[] = [];
      for (let r = 0; r < REPLICATIONS * effort; r++) {
        const loads = ringLoads(nodes, keys, points, (seed * 1009 + r) >>> 0);
        maxima.push((loads[nodes - 1] * nodes) / keys);
        percentiles.push((sampleQuantile(loads, 0.99) * nodes) / keys);
        await yieldOrAbort(signal);
        progress((r + 1) / (REPLICATIONS * effort));
      }
      cases.simulated(
        name,
        "fullest node over mean, rings",
        max,
        replicationInterval(maxima),
        largest,
        SINGLE_RUN_NOTE,
      );
      cases.simulated(
        name,
        "99th percentile over mean, rings",
        p99,
        replicationInterval(percentiles),
        percentile,
      );
    }
    return cases.list;
  },
};

/** Returns the number of keys on each node, in ascending order. */
export function ringLoads(nodes: number, keys: number, points: number, seed: number): Float64Array {
  const ring = placements.ring({ nodes: Array.from({ length: nodes }, (_, node) => node), points, seed });
  const loads = new Float64Array(nodes);
  for (let key = 0; key < keys; key++) loads[ring.owner(key)]++;
  return loads.sort((a, b) => a - b);
}

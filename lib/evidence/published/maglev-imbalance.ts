/** Lookup table entries per backend for Maglev, compared with ring hashing and rendezvous hashing. */
import { models } from "../../models/index.ts";
import { placements } from "../../protocols/sharding/placements.ts";
import { replicationInterval } from "../../statistics/interval.ts";
import { Cases, type Reproduction, yieldOrAbort } from "./case.ts";

/**
 * Returns the number of lookup tables to sample. Small tables need more samples because they vary more, and
 * large tables are slow to build with rendezvous hashing.
 */
const tablesFor = (method: string, size: number): number =>
  method === "karger" ? 100 : size < 100_000 ? 40 : 8;
const TWO_32 = 2 ** 32;
const RING_NOTE =
  "the paper reports a single run and does not say how table slots are mapped to the ring; Protolab puts slot i of M at position i/M. The data file gives a 5% to 95% range for repeated single runs, and the published value lies outside that range too";
const SINGLE_RUN_NOTE =
  "the paper reports a single run, whereas Protolab's value is the mean of many runs; the tolerance is half of the 5% to 95% range that the data file gives for single runs";

type Owner = (slot: number) => number;

/** Returns the overprovisioning factor: the maximum entries per backend divided by the mean, minus 1. */
export function overprovision(size: number, backends: number, owner: Owner): number {
  const entries = new Int32Array(backends);
  for (let slot = 0; slot < size; slot++) entries[owner(slot)]++;
  let most = 0;
  for (const count of entries) most = Math.max(most, count);
  return (most * backends) / size - 1;
}

function tableOf(method: string, size: number, nodes: readonly number[], views: number, seed: number): Owner {
  if (method === "karger") {
    const ring = placements.ring({ nodes, points: views, seed });
    return (slot) => ring.holderAt(ring.pointAt(Math.floor((slot * TWO_32) / size)));
  }
  const rendezvous = placements.rendezvous({ nodes, seed });
  return (slot) => rendezvous.owner(slot);
}

export const maglevImbalance: Reproduction = {
  table: "maglev_imbalance",
  tried:
    "all 6 rows are checked by building lookup tables; the rows for rendezvous hashing are also compared with the balls-into-bins model",
  async run({ seed, effort, signal, progress }) {
    const cases = new Cases(this.table);
    for (const [i, row] of cases.table.rows.entries()) {
      const method = String(row.method);
      const size = Number(row.table_size);
      const backends = Number(row.backends);
      const nodes = Array.from({ length: backends }, (_, node) => node);
      const name = `${method}, ${size} entries`;
      if (method === "maglev") {
        const [, fewest, most] = /(\d+)\.\.(\d+)/.exec(String(row.overprovision_published)) ?? [];
        const entries = placements
          .maglev({ nodes, size, seed })
          .shares()
          .map((share) => Math.round(share * size));
        cases.formula(name, "fewest entries of a node, table", Number(fewest), Math.min(...entries), {
          absolute: 0,
        });
        cases.formula(name, "most entries of a node, table", Number(most), Math.max(...entries), {
          absolute: 0,
        });
        continue;
      }
      const published = Number(row.overprovision_published);
      const tolerance = { absolute: (Number(row.recomputed_p95) - Number(row.recomputed_p5)) / 2 };
      const tables = tablesFor(method, size) * effort;
      const drawn: number[] = [];
      for (let r = 0; r < tables; r++) {
        drawn.push(
          overprovision(
            size,
            backends,
            tableOf(method, size, nodes, Number(row.views), (seed * 1009 + r) >>> 0),
          ),
        );
        await yieldOrAbort(signal);
        progress((i + (r + 1) / tables) / cases.table.rows.length);
      }
      const note = method === "karger" && size === 65537 ? RING_NOTE : SINGLE_RUN_NOTE;
      const measure = "excess entries of the fullest node";
      cases.simulated(name, `${measure}, tables`, published, replicationInterval(drawn), tolerance, note);
      if (method === "rendezvous") {
        const { maxOverMean } = models.ballsInBins({ balls: size, bins: backends });
        cases.formula(name, `${measure}, formula`, published, maxOverMean - 1, tolerance, note);
      }
    }
    return cases.list;
  },
};

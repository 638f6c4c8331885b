/** Load and capacity of Naor and Wool's quorum systems, computed by linear programming. */
import { models } from "../../models/index.ts";
import { type QuorumSystem, quorums } from "../../models/replication/quorum-sets.ts";
import { Cases, type Reproduction } from "./case.ts";

/** Builds each quorum system in the table from its number of nodes. */
const SYSTEMS: Readonly<Record<string, (nodes: number) => QuorumSystem>> = {
  singleton: quorums.majority,
  "ROWA write": quorums.readOneWriteAll,
  majority: quorums.majority,
  "grid row+column": (nodes) => quorums.rowAndColumn(Math.sqrt(nodes), Math.sqrt(nodes)),
  "finite projective plane order 2": () => quorums.projectivePlane(2),
  "finite projective plane order 3": () => quorums.projectivePlane(3),
};

/**
 * Parses an integer, fraction, or decimal. `half` is the rounding error of the printed number. Numbers with
 * fewer than three decimals are treated as exact, so their `half` is 0.
 */
function printed(cell: string | number): { readonly value: number; readonly half: number } {
  const [above, below = "1"] = String(cell).split("/");
  const digits = /\.(\d+)/.exec(above)?.[1].length ?? 0;
  return { value: Number(above) / Number(below), half: digits < 3 ? 0 : 10 ** -digits / 2 };
}

export const quorumLoadNaorWool: Reproduction = {
  table: "quorum_load_naor_wool",
  tried: "the load and capacity of all nine quorum systems are computed by linear programming",
  async run() {
    const cases = new Cases(this.table);
    const { absolute } = cases.tolerance("exact (LP)") as { readonly absolute: number };
    for (const row of cases.table.rows) {
      const system = SYSTEMS[String(row.system)](Number(row.n));
      const { load, capacity } = models.quorumLoad({ quorums: system, readShare: 0 });
      const name = `${row.system}, n ${row.n}`;
      for (const [measure, cell, ours] of [
        ["load of the busiest node, formula", row.load, load],
        ["capacity, formula", row.capacity, capacity],
      ] as const) {
        const { value, half } = printed(cell);
        cases.formula(name, measure, value, ours, { absolute: Math.max(absolute, half) });
      }
    }
    return cases.list;
  },
};

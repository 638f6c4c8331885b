/**
 * Load and capacity of read-write quorum systems on heterogeneous nodes (Whittaker et al.), by linear
 * programming.
 */
import { models } from "../../models/index.ts";
import { type QuorumMasks, readQuorums } from "../../models/replication/quorum-sets.ts";
import { asPrinted, Cases, type Reproduction } from "./case.ts";

/** Parses an expression such as `ab+cde` into lists of node indexes. */
const setsOf = (text: string): number[][] =>
  text.split("+").map((set) => [...set].map((node) => node.charCodeAt(0) - "a".charCodeAt(0)));

/** Parses a workload mix such as `0.9*0.8+0.1*0.2`, where each term is a weight times a read fraction. */
const mixOf = (text: string): (readonly [share: number, weight: number])[] =>
  text.split("+").map((part) => {
    const [weight, share] = part.includes("*") ? part.split("*").map(Number) : [1, Number(part)];
    return [share, weight];
  });

/** Returns the minimal sets that still contain a quorum after any one of their nodes fails. */
function resilient(masks: readonly number[], nodes: number): number[][] {
  const holds = (set: number): boolean => masks.some((quorum) => (quorum & set) === quorum);
  const list = (set: number): number[] =>
    Array.from({ length: nodes }, (_, node) => node).filter((node) => (set >> node) & 1);
  const survives = (set: number): boolean => set > 0 && list(set).every((node) => holds(set & ~(1 << node)));
  return Array.from({ length: 1 << nodes }, (_, set) => set)
    .filter((set) => survives(set) && list(set).every((node) => !survives(set & ~(1 << node))))
    .map(list);
}

const resilientOf = ({ reads, writes, nodes }: QuorumMasks) => ({
  reads: resilient(reads, nodes),
  writes: resilient(writes, nodes),
});

export const readWriteQuorums: Reproduction = {
  table: "read_write_quorums",
  tried: "the load and capacity of all twelve example quorum systems are computed by linear programming",
  async run() {
    const cases = new Cases(this.table);
    const exact = cases.tolerance("exact");
    for (const row of cases.table.rows) {
      const given = { reads: setsOf(String(row.reads)) };
      const masks = readQuorums("read_write_quorums", given);
      const fastest = Number(row.fastest_node);
      const isEven = fastest === 1;
      const writeCapacity = Array.from({ length: masks.nodes }, (_, node) =>
        isEven || node % 2 === 0 ? fastest : fastest / 2,
      );
      const times = row.reads_faster === "yes" ? 10 : 1;
      const { load } = models.quorumLoad({
        quorums: row.resilient === "yes" ? resilientOf(masks) : given,
        readShare: mixOf(String(row.read_share)),
        readCapacity: writeCapacity.map((rate) => times * rate),
        writeCapacity,
      });
      const isLoad = row.quantity === "load";
      // The paper normalizes load to the fastest node and truncates capacities to integers.
      const ours = isLoad ? asPrinted(load, 3) : Math.floor((times * fastest) / load + 1e-6);
      const also = row.resilient === "yes" ? ", 1-resilient" : "";
      cases.formula(
        `reads ${row.reads}, share of reads ${row.read_share}${also}`,
        isLoad ? "load of the busiest node, formula" : "capacity, formula [1/s]",
        Number(row.value),
        ours,
        exact,
      );
    }
    return cases.list;
  },
};

/**
 * The fraction of keys that move when a cluster is resized from n to n' nodes.
 *
 * Ring, rendezvous, and jump hashing all move the minimum, |n' − n|/max(n, n'). Modulo hashing keeps a key in
 * place only if its hash has the same remainder for both sizes. That holds for min(n, n') of every lcm(n, n')
 * hash values, or 1/(n + 1) of the keys when one node is added.
 *
 * Source: Karger et al., STOC 1997, §4 (ring); Thaler and Ravishankar 1998 (rendezvous); Lamping and Veach
 * 2014, §2 (jump).
 */
import { defineModel } from "../../formula/model.ts";

function leastCommonMultiple(a: number, b: number): number {
  let x = a;
  let y = b;
  while (y > 0) [x, y] = [y, x % y];
  return (a / x) * b;
}

/**
 * Computes the fraction of keys that move when a cluster is resized, under consistent hashing and under
 * modulo hashing.
 *
 * @example
 * models.keysMoved({ nodesBefore: 4, nodesAfter: 5 }).consistentShare; // => 0.2
 * models.keysMoved({ nodesBefore: 4, nodesAfter: 5 }).moduloShare; // => 0.8
 */
export const keysMoved = defineModel({
  id: "keysMoved",
  title: "Keys moved when nodes are added or removed",
  cites: ["Karger et al. 1997, §4", "Lamping, Veach 2014, §2"],
  assumes: ["hashes are uniform, all nodes have equal weight, and there are many keys"],
  inputs: {
    nodesBefore: {
      tex: "n",
      dimension: "one",
      integer: true,
      min: 1,
      max: 1e7,
      meaning: "number of nodes before the change",
    },
    nodesAfter: {
      tex: "n'",
      dimension: "one",
      integer: true,
      min: 1,
      max: 1e7,
      meaning: "number of nodes after the change",
    },
  },
  outputs: {
    consistentShare: {
      tex: "f",
      dimension: "one",
      meaning:
        "mean fraction of keys moved by ring, rendezvous, or jump hashing; no scheme can keep the load balanced by moving fewer keys",
    },
    moduloShare: { tex: "f_{\\bmod}", dimension: "one", meaning: "fraction of keys moved by modulo hashing" },
  },
  functions: {
    lcm: {
      tex: "\\mathrm{lcm}",
      arguments: ["one", "one"],
      result: "one",
      meaning: "least common multiple",
      compute: leastCommonMultiple,
    },
  },
  equations: [
    "consistentShare = abs(nodesAfter - nodesBefore) / max(nodesBefore, nodesAfter)",
    "moduloShare = 1 - min(nodesBefore, nodesAfter) / lcm(nodesBefore, nodesAfter)",
  ],
});

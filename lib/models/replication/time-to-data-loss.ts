/**
 * Exact mean time to data loss (MTTDL) for replication and erasure coding, alongside the textbook
 * approximation.
 *
 * The Markov chain is from Trivedi 2002, §8.5. The approximation is from Patterson, Gibson, and Katz, "A case
 * for redundant arrays of inexpensive disks" (SIGMOD 1988), §7, generalized from one tolerated failure to any
 * number.
 */
import { defineModel, type ModelFunction } from "../../formula/model.ts";
import { type LossChain, lossChain, lossWithin, meanTimeToLoss, productTimeToLoss } from "./loss-chain.ts";

const ofChain = (tex: string, meaning: string, compute: (chain: LossChain) => number) =>
  ({ tex, arguments: ["chain"], result: "time", meaning, compute }) satisfies ModelFunction;

/**
 * Predicts the MTTDL and the probability of data loss within a given time, for n replicas or a k-of-n erasure
 * code.
 *
 * @example
 * models.timeToDataLoss({ fragments: 2, mttf: "1000 h", mttr: "1 h" }).mttdl / 3600; // => 501500
 */
export const timeToDataLoss = defineModel({
  id: "timeToDataLoss",
  title: "Time to data loss of copies and erasure codes",
  cites: ["Trivedi 2002, §8.5", "Patterson, Gibson, Katz 1988, §7"],
  assumes: [
    "copies fail independently, at exponential times: power cuts and bad batches of disks are not in it",
    "a repair takes an exponential time from the failure on, and begins at once",
    "groups share no node; where they do, losses come together and the first comes later",
  ],
  inputs: {
    fragments: {
      tex: "n",
      dimension: "one",
      integer: true,
      min: 1,
      max: 100,
      meaning: "copies of an object, or fragments of its code",
    },
    needed: {
      tex: "k",
      dimension: "one",
      integer: true,
      min: 1,
      default: 1,
      meaning: "fragments that must be left; 1 for copies",
    },
    mttf: { tex: "\\mathit{MTTF}", dimension: "time", above: 0, meaning: "mean time to the loss of a copy" },
    mttr: { tex: "\\mathit{MTTR}", dimension: "time", above: 0, meaning: "mean time to rebuild it" },
    repairs: {
      tex: "c",
      dimension: "one",
      integer: true,
      min: 0,
      default: 0,
      meaning: "rebuilds of a group at a time; 0 is no limit",
    },
    groups: {
      tex: "G",
      dimension: "one",
      min: 1,
      default: 1,
      meaning: "such groups of nodes, independent of each other",
    },
    time: {
      tex: "t",
      dimension: "time",
      min: 0,
      default: 365.25 * 86_400,
      meaning: "time within which a loss is asked for; a year",
    },
  },
  between: {
    chain: { tex: "Q", type: "chain", meaning: "rates between the numbers of missing copies" },
    groupLoss: { tex: "p_1", dimension: "one", meaning: "chance that one group is lost within the time" },
  },
  outputs: {
    mttdl: { tex: "\\mathit{MTTDL}", dimension: "time", meaning: "mean time until a group is lost, exactly" },
    mttdlProduct: {
      tex: "\\widetilde{\\mathit{MTTDL}}",
      dimension: "time",
      meaning: "the same by the textbook's product, for MTTR far below MTTF",
    },
    productError: { tex: "\\epsilon", dimension: "one", meaning: "relative error of the product" },
    mttdlOfAll: {
      tex: "\\mathit{MTTDL}/G",
      dimension: "time",
      meaning: "mean time between losses among all groups",
    },
    lossProbability: { tex: "p", dimension: "one", meaning: "chance that any group is lost within the time" },
  },
  functions: {
    ratesOf: {
      tex: "Q",
      arguments: ["one", "one", "time", "time", "one"],
      result: "chain",
      meaning: "with i missing, n − i may fail and min(i, c) are rebuilt",
      compute: lossChain,
    },
    passage: ofChain("\\mathrm{E}[T]", "mean first passage to the loss, exact", meanTimeToLoss),
    product: ofChain("\\Pi", "repair rates over failure rates, multiplied", productTimeToLoss),
    within: {
      tex: "\\mathrm{P}(T \\le t)",
      arguments: ["chain", "time"],
      result: "one",
      meaning: "chance of the passage within a time, by uniformisation; relative error below 1e-11",
      compute: lossWithin,
    },
  },
  equations: [
    "chain = ratesOf(fragments, needed, mttf, mttr, repairs)",
    "mttdl = passage(chain)",
    "mttdlProduct = product(chain)",
    "productError = mttdlProduct / mttdl - 1",
    "mttdlOfAll = mttdl / groups",
    "groupLoss = within(chain, time)",
    "lossProbability = -expm1(groups * log1p(-groupLoss))",
  ],
  requires: ["needed <= fragments"],
});

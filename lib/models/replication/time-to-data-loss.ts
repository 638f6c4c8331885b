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
  title: "Time to data loss for replication and erasure coding",
  cites: ["Trivedi 2002, §8.5", "Patterson, Gibson, Katz 1988, §7"],
  assumes: [
    "copies fail independently with exponential lifetimes; correlated failures such as power outages and bad disk batches are ignored",
    "a repair starts immediately after the failure and takes an exponentially distributed time",
    "replica groups share no nodes; in a system where groups do share nodes, losses cluster together and the first loss comes later than predicted",
  ],
  inputs: {
    fragments: {
      tex: "n",
      dimension: "one",
      integer: true,
      min: 1,
      max: 100,
      meaning: "number of replicas or erasure-coded fragments of an object",
    },
    needed: {
      tex: "k",
      dimension: "one",
      integer: true,
      min: 1,
      default: 1,
      meaning: "number of fragments needed to recover the data; 1 for replication",
    },
    mttf: { tex: "\\mathit{MTTF}", dimension: "time", above: 0, meaning: "mean time to failure of one copy" },
    mttr: { tex: "\\mathit{MTTR}", dimension: "time", above: 0, meaning: "mean time to rebuild one copy" },
    repairs: {
      tex: "c",
      dimension: "one",
      integer: true,
      min: 0,
      default: 0,
      meaning: "maximum number of concurrent rebuilds per group; 0 means unlimited",
    },
    groups: {
      tex: "G",
      dimension: "one",
      min: 1,
      default: 1,
      meaning: "number of independent replica groups",
    },
    time: {
      tex: "t",
      dimension: "time",
      min: 0,
      default: 365.25 * 86_400,
      meaning: "time horizon for the loss probability; defaults to one year",
    },
  },
  between: {
    chain: {
      tex: "Q",
      type: "chain",
      meaning: "transition rates of the Markov chain over the number of missing copies",
    },
    groupLoss: {
      tex: "p_1",
      dimension: "one",
      meaning: "probability that one group loses data within the time horizon",
    },
  },
  outputs: {
    mttdl: {
      tex: "\\mathit{MTTDL}",
      dimension: "time",
      meaning: "exact mean time to data loss of one group",
    },
    mttdlProduct: {
      tex: "\\widetilde{\\mathit{MTTDL}}",
      dimension: "time",
      meaning: "textbook approximation of the MTTDL, valid when MTTR is much smaller than MTTF",
    },
    productError: {
      tex: "\\epsilon",
      dimension: "one",
      meaning: "relative error of the textbook approximation",
    },
    mttdlOfAll: {
      tex: "\\mathit{MTTDL}/G",
      dimension: "time",
      meaning: "mean time between losses across all groups",
    },
    lossProbability: {
      tex: "p",
      dimension: "one",
      meaning: "probability that any group loses data within the time horizon",
    },
  },
  functions: {
    ratesOf: {
      tex: "Q",
      arguments: ["one", "one", "time", "time", "one"],
      result: "chain",
      meaning:
        "transition rates of the Markov chain: when i of the n copies are missing, n − i copies can fail and min(i, c) copies are being rebuilt",
      compute: lossChain,
    },
    passage: ofChain("\\mathrm{E}[T]", "exact mean first-passage time to data loss", meanTimeToLoss),
    product: ofChain(
      "\\Pi",
      "product of the repair rates divided by the product of the failure rates",
      productTimeToLoss,
    ),
    within: {
      tex: "\\mathrm{P}(T \\le t)",
      arguments: ["chain", "time"],
      result: "one",
      meaning:
        "probability of data loss within a given time, computed by uniformization of the Markov chain with a relative error below 1e-11",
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

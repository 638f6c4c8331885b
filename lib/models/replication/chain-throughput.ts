/** Maximum throughput of a replication chain. The limit is set by the chain's busiest server. */
import { DomainError, show } from "../../core/errors.ts";
import { defineModel } from "../../formula/model.ts";

const work = (tex: string, meaning: string) =>
  ({ tex, dimension: "time", min: 0, default: 0, meaning }) as const;

/**
 * Predicts the maximum throughput of one chain in chain replication or CRAQ. The head computes each update
 * and the other servers apply it. Queries go to the tail or, in CRAQ, to all servers.
 *
 * @example
 * models.chainThroughput({ replicas: 3, reads: 0.5, queryTime: ms(5), updateTime: ms(50), applyTime: ms(20) }).throughput; // => 40
 */
export const chainThroughput = defineModel({
  id: "chainThroughput",
  title: "Throughput of a chain",
  cites: ["van Renesse, Schneider 2004, §5.1", "Terrace, Freedman 2009, §2.3"],
  assumes: [
    "there are enough clients to keep the busiest server saturated",
    "no query is for an object with an uncommitted update, and queries are spread evenly over the servers that serve them",
  ],
  covers: ["reads", "client distance", "non-Poisson arrivals", "requests timed by replies"],
  inputs: {
    replicas: {
      tex: "t",
      dimension: "one",
      integer: true,
      min: 1,
      meaning: "number of servers in the chain",
    },
    answering: {
      tex: "a",
      dimension: "one",
      integer: true,
      min: 1,
      default: 1,
      meaning: "number of servers that serve queries: 1 if only the tail does, or the chain length for CRAQ",
    },
    reads: {
      tex: "\\rho",
      dimension: "one",
      min: 0,
      max: 1,
      default: 0,
      meaning: "fraction of operations that are queries",
    },
    queryTime: work("s_q", "service time of a query"),
    updateTime: work("s_u", "service time of an update at the head"),
    applyTime: work("s_a", "service time of an update at each other server"),
  },
  between: {
    queryWork: {
      tex: "w_q",
      dimension: "time",
      meaning: "mean time spent on queries per operation, at each server that serves queries",
    },
    headWork: { tex: "w_h", dimension: "time", meaning: "mean service time per operation at the head" },
    tailWork: { tex: "w_t", dimension: "time", meaning: "mean service time per operation at the tail" },
    busiestWork: {
      tex: "w",
      dimension: "time",
      meaning: "mean service time per operation at the busiest server",
    },
  },
  outputs: {
    throughput: { tex: "X", dimension: "rate", meaning: "maximum operations per second" },
  },
  equations: [
    "queryWork = reads * queryTime / answering",
    "headWork = (1 - reads) * updateTime + (answering == replicas ? queryWork : 0 * queryWork)",
    "tailWork = (replicas > 1 ? (1 - reads) * applyTime : 0 * applyTime) + queryWork",
    "busiestWork = max(headWork, tailWork)",
    "throughput = 1 / busiestWork",
  ],
  requires: ["answering <= replicas", "busiestWork > 0"],
  reads: ["chain", "craq"],
  fromSystem({ protocol, settings }, { reads }) {
    if (protocol !== "chain" && protocol !== "craq")
      throw new DomainError(`chainThroughput: protocol must be chain or craq, got ${show(protocol)}`);
    const { replicas, chains, queryTime, updateTime, applyTime } = settings as Readonly<
      Record<string, number>
    >;
    if (chains !== 1) throw new DomainError(`chainThroughput: chains must be 1, got ${chains}`);
    const answering = protocol === "craq" ? replicas : 1;
    return { replicas, answering, reads, queryTime, updateTime, applyTime };
  },
});

/**
 * Multiclass closed queueing networks. Each class has its own service demands, population, and think time.
 * The solvers are in `mva.ts`.
 *
 * Source: Reiser and Lavenberg (JACM 27(2), 1980); Schweitzer (1979); Bard (1979); Lazowska et al. (1984),
 * §7.4.
 */
import { DomainError } from "../../core/errors.ts";
import { defineModel } from "../../formula/model.ts";
import { CLOSED_ASSUMES, CLOSED_OUTPUTS, SOLUTION, SOLUTION_ACCESSORS, totalOf } from "./closed-symbols.ts";
import { approximateMva, exactMvaClasses, MAX_STEPS } from "./mva.ts";
import { listInput, matrixInput, type Numbers, sameLength } from "./queue-symbols.ts";

/**
 * Checks that the lists have equal lengths, that every class has some demand, and that class k exists and has
 * customers.
 */
function checkClasses(demands: readonly Numbers[], thinks: Numbers, customers: Numbers, k: number): void {
  sameLength("closedClasses", { demands, thinkTimes: thinks });
  sameLength("closedClasses", { demands, customers });
  if (k > demands.length)
    throw new DomainError(
      `closedClasses: rank must be at most the number of classes, ${demands.length}, got ${k}`,
    );
  for (const [i, row] of demands.entries())
    if (!(totalOf(row) > 0)) throw new DomainError(`closedClasses: demands[${i}] must not all be 0`);
  if (customers[k - 1] === 0) throw new DomainError(`closedClasses: customers[${k - 1}] must be > 0, got 0`);
}

/**
 * Solves a multiclass closed network by exact mean value analysis, or by the Bard–Schweitzer approximation
 * for large populations.
 *
 * @example
 * models.closedClasses({ demands: [[1, 3], [2, 4]], thinkTimes: [0, 0], customers: [1, 1] }).throughput; // => 3 / 19
 */
export const closedClasses = defineModel({
  id: "closedClasses",
  title: "Multiclass closed network (mean value analysis)",
  cites: ["Reiser and Lavenberg 1980", "Schweitzer 1979", "Bard 1979", "Lazowska et al. 1984, §7.4"],
  assumes: CLOSED_ASSUMES,
  inputs: {
    demands: matrixInput("matrix", "D", "s", {
      dimension: "time",
      min: 0,
      meaning: "mean service demand per cycle, with one row per class and one column per station",
    }),
    thinkTimes: listInput("times", "Z", "s", {
      dimension: "time",
      min: 0,
      meaning: "mean think time of each class",
    }),
    customers: listInput("counts", "N", "1", {
      dimension: "one",
      integer: true,
      min: 0,
      max: MAX_STEPS,
      meaning: "number of customers in each class",
    }),
    rank: {
      tex: "k",
      dimension: "one",
      integer: true,
      min: 1,
      max: 10_000,
      default: 1,
      meaning: "customer class whose results are reported, numbered from 1",
    },
    method: {
      kind: "choice",
      choices: ["exact", "approximate"],
      default: "exact",
      meaning:
        "solver to use; the exact solver's running time grows with the product of the numbers of customers in all classes, while the approximate solver's running time does not depend on those numbers",
    },
  },
  between: { solution: SOLUTION },
  outputs: CLOSED_OUTPUTS,
  functions: {
    ...SOLUTION_ACCESSORS,
    solve: {
      tex: "\\mathrm{MVA}",
      arguments: ["matrix", "times", "counts", "one", "choice"],
      result: "network",
      meaning:
        "solution of the queueing network, computed by exact mean value analysis or by the Bard–Schweitzer fixed-point iteration",
      compute: (
        demands: readonly Numbers[],
        thinks: Numbers,
        customers: Numbers,
        k: number,
        method: string,
      ) => {
        checkClasses(demands, thinks, customers, k);
        return (method === "exact" ? exactMvaClasses : approximateMva)(demands, thinks, customers);
      },
    },
    countOf: {
      tex: "N",
      arguments: ["counts", "one"],
      result: "one",
      meaning: "number of customers in a class",
      compute: (customers: Numbers, k: number) => customers[k - 1],
    },
    thinkOf: {
      tex: "Z",
      arguments: ["times", "one"],
      result: "time",
      meaning: "think time of a class",
      compute: (thinks: Numbers, k: number) => thinks[k - 1],
    },
  },
  equations: [
    "solution = solve(demands, thinkTimes, customers, rank, method)",
    "throughput = rateOf(solution, rank)",
    "responseTime = countOf(customers, rank) / throughput - thinkOf(thinkTimes, rank)",
    "longestQueue = fullest(solution)",
  ],
});

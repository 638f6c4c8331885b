/** The tail of the binomial distribution, as a function that equations can call. */
import { incompleteBeta } from "../core/math/special.ts";
import type { ModelFunction } from "../formula/model-types.ts";

export const BINOMIAL_TAIL: ModelFunction = {
  tex: "P_{\\mathrm{Bin}}",
  arguments: ["one", "one", "one"],
  result: "one",
  meaning: "probability of at least k successes in n trials",
  compute: (n: number, k: number, p: number) => (k <= 0 ? 1 : k > n ? 0 : incompleteBeta(k, n - k + 1, p)),
};

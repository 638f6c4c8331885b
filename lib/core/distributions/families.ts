/** Lists the families of distributions. */

import { deterministicFamily } from "./deterministic.ts";
import { empiricalFamily } from "./empirical.ts";
import { erlangFamily } from "./erlang.ts";
import { exponentialFamily } from "./exponential.ts";
import type { Family } from "./family.ts";
import { hyperexponentialFamily } from "./hyperexponential.ts";
import { lognormalFamily } from "./lognormal.ts";
import { mixtureFamily } from "./mixture.ts";
import { normalTruncatedFamily } from "./normal-truncated.ts";
import { paretoFamily } from "./pareto.ts";
import { scaledFamily } from "./scaled.ts";
import { shiftedFamily } from "./shifted.ts";
import { uniformFamily } from "./uniform.ts";
import { weibullFamily } from "./weibull.ts";

export const FAMILIES: readonly Family[] = [
  deterministicFamily,
  uniformFamily,
  exponentialFamily,
  erlangFamily,
  hyperexponentialFamily,
  normalTruncatedFamily,
  lognormalFamily,
  paretoFamily,
  weibullFamily,
  mixtureFamily,
  empiricalFamily,
  shiftedFamily,
  scaledFamily,
];

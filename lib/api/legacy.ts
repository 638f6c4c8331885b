/**
 * Public API: internal helpers and older aliases that a release exported. They keep working. The manual omits
 * every deprecated name.
 */

export {
  /** @deprecated Internal to Protolab. */
  RICH_DISPLAY,
} from "../charts/display-symbols.ts";
export {
  /** @deprecated Internal to Protolab. */
  findBrowser,
  /** @deprecated Internal to Protolab. */
  NO_BROWSER_HINT,
} from "../charts/export/browser.ts";
export {
  /** @deprecated Internal to Protolab. */
  EventQueue,
} from "../core/collections/event-queue.ts";
export {
  /** @deprecated Internal to Protolab. */
  SlidingLog,
} from "../core/collections/sliding-log.ts";
export {
  /** @deprecated Internal to Protolab. */
  DISTRIBUTIONS,
  /** @deprecated Internal to Protolab. */
  distributionFrom,
  /** @deprecated Internal to Protolab. */
  hyperexponentialFrom,
} from "../core/distributions.ts";
export {
  /** @deprecated Internal to Protolab. */
  checkKeys as refuseMisplaced,
  /** @deprecated Internal to Protolab. */
  checkNames as refuseUnknown,
  /** @deprecated Internal to Protolab. */
  checkNestedKeys as refuseStray,
  /** @deprecated Internal to Protolab. */
  nearest,
  /** @deprecated Internal to Protolab. */
  show,
  /** @deprecated Internal to Protolab. */
  unknownName,
} from "../core/errors.ts";
export {
  /** @deprecated Internal to Protolab. */
  NO_VALUE,
} from "../core/history-types.ts";
export {
  /** @deprecated Internal to Protolab. */
  erf,
  /** @deprecated Internal to Protolab. */
  erfc,
  /** @deprecated Internal to Protolab. */
  incompleteBeta,
  /** @deprecated Internal to Protolab. */
  incompleteGammaP,
  /** @deprecated Internal to Protolab. */
  incompleteGammaQ,
  /** @deprecated Internal to Protolab. */
  logGamma,
  /** @deprecated Internal to Protolab. */
  millsRatio,
} from "../core/math/special.ts";
export {
  /** @deprecated Internal to Protolab. */
  AliasTable,
} from "../core/random/alias-table.ts";
export {
  /** @deprecated Internal to Protolab. */
  checkedPopularity,
  /** @deprecated Internal to Protolab. */
  keysOf,
} from "../core/random/key-popularity.ts";
export {
  /** @deprecated Internal to Protolab. */
  checkNumber,
  /** @deprecated Internal to Protolab. */
  domainText,
  /** @deprecated Internal to Protolab. */
  readParameter,
  /** @deprecated Internal to Protolab. */
  readParameters,
  /** @deprecated Internal to Protolab. */
  valuesText,
} from "../core/settings/parameters.ts";
export {
  /** @deprecated Internal to Protolab. */
  changes,
  /** @deprecated Internal to Protolab. */
  FEATURES,
} from "../core/spec/features.ts";
export {
  /** @deprecated Internal to Protolab. */
  FREE_CPU,
} from "../core/spec/machines.ts";
export {
  /** @deprecated Internal to Protolab. */
  canonicalJson,
} from "../core/spec/system.ts";
export {
  /** @deprecated Internal to Protolab. */
  halfOf,
  /** @deprecated Use `kB`. */
  KB,
  /** @deprecated Internal to Protolab. */
  SI_UNIT,
} from "../core/units.ts";
export {
  /** @deprecated Internal to Protolab. */
  campaignSystem,
} from "../fuzzing/campaign.ts";
export {
  /** @deprecated Internal to Protolab. */
  quantileLabel,
} from "../measure/metrics/metrics.ts";
export {
  /** @deprecated Internal to Protolab. */
  useProgressLines,
} from "../measure/progress/progress-line.ts";
export {
  /** @deprecated Internal to Protolab. */
  progressDisplay,
} from "../notebook/display.ts";
export {
  /** @deprecated Internal to Protolab. */
  kernelSpec,
} from "../notebook/kernel/spec.ts";
export {
  /** @deprecated Internal to Protolab. */
  isPlotlyFigure,
} from "../notebook/mime.ts";
export {
  /** @deprecated Internal to Protolab. */
  unrepresented,
} from "../protocols/declarations.ts";
export {
  /** @deprecated Use the builder of the protocol, such as `raft`. */
  buildSystem,
  /** @deprecated Use `defineProtocol`. */
  systemBuilder,
} from "../protocols/system.ts";
export {
  /** @deprecated Internal to Protolab. */
  faultText,
} from "../results/fault-text.ts";
export {
  /** @deprecated Internal to Protolab. */
  erased,
} from "../simulation/protocol.ts";
export {
  /** @deprecated Internal to Protolab. */
  formatAction,
  /** @deprecated Internal to Protolab. */
  parseAction,
} from "../simulation/untimed/walk-action.ts";
export {
  /** @deprecated Internal to Protolab. */
  CompensatedSum,
  /** @deprecated Internal to Protolab. */
  compensatedSum,
} from "../statistics/moments.ts";
export {
  /** @deprecated Internal to Protolab. */
  precisionPlan,
} from "../statistics/sequential.ts";
export {
  /** @deprecated Internal to Protolab. */
  applyWarmUp,
  /** @deprecated Internal to Protolab. */
  fixedWarmUp,
  /** @deprecated Internal to Protolab. */
  readWarmUpRule,
} from "../statistics/warm-up.ts";

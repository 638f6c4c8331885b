/** Decides how the reference presents the public names. Every name stays exported, whether or not it is listed. */

const words = (text: string): string[] => text.trim().split(/\s+/);

/** The names that most programs need, by task. */
export const CORE: Readonly<Record<string, readonly string[]>> = {
  "Run a study": words("scenario study models claim"),
  "Build a system by hand": words(
    "raft balancer services products network cpu disk workload fault popularity",
  ),
  "Write quantities": words("ms us seconds perSecond KiB Gbps logspace exponential lognormal"),
  "Define your own": words("defineProtocol defineModel counted observed"),
  "Draw your own chart": words("seriesFigure cdfFigure spaceTime"),
};

/** The sections for all other names. Each lists the folders of `lib/` whose names it covers. */
export const AUDIENCES: Readonly<Record<string, readonly string[]>> = {
  "Protocols, and parts for writing one": ["protocols", "products", "semantics", "simulation"],
  "Special studies and their results": ["scenario", "study", "runs"],
  "Machines, workloads, distributions, and files": ["core", "files", "input"],
  "Analytical models, and parts for writing one": ["models", "formula", "derive"],
  "Charts and notebooks": ["charts", "notebook"],
  "Checking correctness": ["checkers", "fuzzing"],
  "Statistics and evidence": ["statistics", "evidence"],
};

/** Names omitted from the reference: internal helpers, and older aliases of listed names. */
export const UNLISTED: readonly string[] = words(`
  AliasTable CompensatedSum DISTRIBUTIONS EventQueue FEATURES FREE_CPU KB NO_BROWSER_HINT NO_VALUE RICH_DISPLAY SI_UNIT
  SlidingLog applyWarmUp buildSystem campaignSystem canonicalJson changes checkNumber checkedPopularity compensatedSum
  distributionFrom domainText erased erf erfc faultText findBrowser fixedWarmUp formatAction halfOf
  hyperexponentialFrom incompleteBeta incompleteGammaP incompleteGammaQ isPlotlyFigure kernelSpec keysOf
  logGamma millsRatio nearest parseAction precisionPlan progressDisplay quantileLabel readParameter
  readParameters readWarmUpRule refuseMisplaced refuseStray refuseUnknown show systemBuilder unknownName
  unrepresented useProgressLines valuesText
`);

/** Implements `Study.place`: searches placements with causal graphs, and simulates the best few. */

import { siteLatencies, siteRuns } from "../analyses/derive/sites.ts";
import { PlacementResult, type PlacementRow } from "../analyses/place/placement.ts";
import { deterministic, meanOf } from "../core/distributions.ts";
import { checkNames, DomainError, show, UsageError } from "../core/errors.ts";
import { namesIn } from "../core/settings/names-in.ts";
import { checkNumber } from "../core/settings/parameters.ts";
import { fault } from "../core/spec/faults.ts";
import type { SystemSpec } from "../core/spec/system.ts";
import type { Warning } from "../core/warning.ts";
import { type Graphs, graphsOf } from "../derive/causal/graph.ts";
import { kindsOf } from "../derive/causal/machines.ts";
import { NoStructure } from "../derive/causal/replay.ts";
import { hasRandomDelays, predict, STATISTICS, type Statistic } from "../derive/causal/sampling.ts";
import { type Layout, Scorer } from "../derive/causal/scoring.ts";
import { type Candidate, compareScores, type Goal, PlacementSearch } from "../derive/causal/search.ts";
import { type Subject, subjectOf } from "../derive/trace/subject.ts";
import { fairnessWarnings } from "../measure/diagnosis/fairness.ts";
import { runCounter } from "../measure/progress/progress.ts";
import { givenOf, withGiven } from "../protocols/given-settings.ts";
import { protocolNamed } from "../protocols/index.ts";
import { factsSince, withResultOrigin } from "../results/origin.ts";
import { yieldToEventLoop } from "../runs/yielding.ts";
import { placeOf } from "../simulation/timed/clients/clients.ts";
import { factsOf } from "../simulation/timed/layout-facts.ts";
import { checkedSeed, type DeriveOptions, simulated } from "./derive-study.ts";
import type { Unplaced } from "./presets.ts";

/** Options of `Study.place`. */
export interface PlaceOptions extends Omit<DeriveOptions, "at"> {
  /** The statistic of the latency over all clients: `mean` (the default), `p50`, or `p99`. */
  readonly minimize?: Statistic;
  /** With `"1 region"`, minimizes the latency after the worst failure of one region. */
  readonly survive?: string;
  /** Sites that must have a node. */
  readonly require?: string | readonly string[];
  /** Sites that must not have a node. */
  readonly exclude?: string | readonly string[];
  /** The fewest sites to use. By default, nodes share a site only if there are more nodes than sites. */
  readonly minRegions?: number;
  /** Number of placements to simulate per system, up to 16. Defaults to 3. */
  readonly top?: number;
}

type Contender = Unplaced & { readonly name: string };

const OPTIONS = ["minimize", "survive", "require", "exclude", "minRegions", "top"];
/** Time of a regional failure, in seconds. Every node takes part in the start of the cluster. */
const FAILURE_TIME = 3;
const RUNS = 5;
/** Number of requests that are sampled to rank a candidate under random delays. */
const RANKING_SAMPLES = 4000;

const checkCount = (name: string, value: number, max: number): number =>
  checkNumber("place", name, value, { dimension: "one", integer: true, min: 1, max });

function goalOf(
  { system, workload, sites: offered, omitted = [], canShare = true }: Contender,
  options: PlaceOptions,
): Goal {
  const { sites, placement, oneWay } = system.network;
  const { minimize: statistic = "mean", survive } = options;
  checkNames("place", "statistic", [statistic], STATISTICS);
  if (survive !== undefined && !/^1 (region|site|zone)$/.test(survive))
    throw new UsageError(`place: survive must be "1 region", got ${show(survive)}`);
  if (sites.length < 2) throw new UsageError("place: the network must have several sites, got 1");
  if (system.network.siteLinks !== undefined)
    throw new UsageError("place: the search ignores the bandwidth between sites; set siteBandwidth=none");
  if (system.faults !== undefined)
    throw new UsageError('place: faults are not supported; use survive "1 region"');
  if (!("rate" in workload.arrivals && workload.arrivals.rate > 0))
    throw new UsageError("place: the clients must have a request rate");
  checkNames(
    "place",
    "client site",
    workload.clients.map(({ at }) => at),
    sites,
  );
  const known = [...sites, ...omitted];
  const [required, excluded] = [options.require, options.exclude].map((given = []) => {
    const names = [given].flat().flatMap((text) => namesIn(String(text), known));
    checkNames("place", "site", names, known);
    return [...new Set(names)].map((name) => known.indexOf(name));
  });
  const allowed = [...sites.keys()].filter(
    (site) => !excluded.includes(site) && (offered ?? sites).includes(sites[site]),
  );
  const { masters = 0 } = protocolNamed(system.protocol);
  const servers = placement.length - masters;
  const barred = required.find((site) => !allowed.includes(site));
  if (barred !== undefined) throw new UsageError(`place: ${known[barred]} is both required and excluded`);
  if (allowed.length === 0) throw new UsageError("place: every site is excluded");
  if (required.length > servers)
    throw new UsageError(`place: ${servers} nodes cannot cover ${required.length} required sites`);
  const most = Math.min(servers, allowed.length);
  const minRegions = checkCount("minRegions", options.minRegions ?? most, most);
  if (minRegions < servers && !canShare)
    throw new UsageError(
      "place: a testbed gives each node its own site; to share sites, set rttMatrix and within instead",
    );
  for (const from of allowed)
    for (const to of [...allowed, ...workload.clients.map(({ at }) => sites.indexOf(at))]) {
      if (meanOf(oneWay[from][to]) > 0) continue;
      if (from !== to)
        throw new DomainError(
          `place: the round trip between ${sites[from]} and ${sites[to]} is missing; exclude one of them`,
        );
      if (minRegions < servers)
        throw new UsageError('place: nodes may share a site, so within must be set, as in within="1 ms"');
    }
  return { servers, masters, allowed, required, minRegions, statistic, survives: survive !== undefined };
}

/** Builds the system with a layout. Defaults that follow the network, such as timeouts, are derived again. */
function systemWith({ system, protocol, given }: Subject, { sites, failed }: Layout): SystemSpec {
  const network = { ...system.network, placement: sites };
  const settings = {
    ...(protocol.derive?.(given as never, factsOf({ ...system, network })) ?? system.settings),
  };
  const placed = withGiven({ ...system, settings, network }, givenOf(system) ?? { settings: given });
  if (failed < 0) return placed;
  // The failed nodes move to a site that is nearest to nobody, as if clients had already failed over.
  const far = deterministic(
    1.01 * Math.max(...network.oneWay.flatMap((row) => sites.map((site) => meanOf(row[site])))),
  ).spec;
  return {
    ...placed,
    network: {
      ...network,
      sites: [...network.sites, `${network.sites[failed]} (failed)`],
      placement: sites.map((site) => (site === failed ? network.sites.length : site)),
      oneWay: [...network.oneWay, network.sites.map(() => far)].map((row) => [...row, far]),
    },
    faults: sites.flatMap((site, node) => (site === failed ? fault.crash({ node, at: FAILURE_TIME }) : [])),
  };
}

const layoutsOf = ({ sites, worst }: Candidate): Layout[] => [
  { sites, failed: -1 },
  ...(worst ? [worst] : []),
];

/** Searches with mean delays, and ranks the best candidates again if that is not accurate. */
async function search(subject: Subject, goal: Goal) {
  const { system, workload, protocol, pause } = subject;
  const graphs = graphsOf(system, workload);
  const { best, evaluated, exhaustive } = await new PlacementSearch(
    new Scorer(system, workload, graphs),
    goal,
  ).run(pause);
  const { target } = placeOf(system, "leader", protocol.entry);
  const signature = (of: Graphs): string =>
    String(kindsOf(workload).map(([kind]) => of(target, kind)[0].signature));
  // A protocol that chooses peers by distance has different graphs in different placements.
  const isFixed = [best[0].sites, [...best[0].sites].reverse()].every(
    (sites) =>
      signature(graphsOf(systemWith(subject, { sites, failed: -1 }), workload)) === signature(graphs),
  );
  const shared = isFixed ? graphs : undefined;
  const ranked: Candidate[] = [];
  for (const candidate of isFixed && !hasRandomDelays(system) ? [] : best) {
    const times = layoutsOf(candidate).map(
      (layout) =>
        predict(systemWith(subject, layout), workload, shared, RANKING_SAMPLES).client[goal.statistic],
    );
    ranked.push({ ...candidate, score: [candidate.score[0], Math.max(...times), times[0]] });
    await pause();
  }
  ranked.sort((a, b) => compareScores(a.score, b.score));
  return {
    best: ranked.length > 0 ? ranked : best,
    graphs: shared,
    evaluated,
    exhaustive: exhaustive && isFixed,
  };
}

/** Simulates a candidate, both healthy and after its worst failure. */
async function confirm(
  subject: Subject,
  candidate: Candidate,
  graphs: Graphs | undefined,
  options: PlaceOptions,
) {
  const { workload, seed, protocol } = subject;
  const names = subject.system.network.sites;
  const runs = [];
  for (const layout of layoutsOf(candidate)) {
    const system = systemWith(subject, layout);
    const { row, warnings } = await simulated(system, workload, seed, options, null, {
      ...siteRuns(system, workload),
      minRuns: RUNS,
      maxRuns: RUNS,
    });
    runs.push({
      system,
      warnings,
      sites: siteLatencies(system, workload, predict(system, workload, graphs), row),
    });
  }
  const [{ system, sites }] = runs;
  const hasLeader = protocol.entry === "leader" || "initialLeader" in system.settings;
  const seen = runs.map((run) => run.sites[0][options.minimize ?? "mean"].simulated);
  const [low, high] = (["low", "high"] as const).map((end) =>
    Math.max(...seen.map((one) => one?.[end] ?? Infinity)),
  );
  const row = {
    placement: candidate.sites
      .slice(0, candidate.sites.length - (protocol.masters ?? 0))
      .map((site) => names[site]),
    leader: hasLeader ? names[placeOf(system, "leader", protocol.entry).site] : null,
    sites,
    failure: candidate.worst && { region: names[candidate.worst.failed], sites: runs[1].sites },
    critical: candidate.critical.map((site) => names[site]),
  };
  return { row, system, low, high, warnings: runs.flatMap((run) => run.warnings) };
}

const assumptionsOf = (goals: readonly Goal[], cases: readonly Contender[]): string[] => [
  "Of placements with the same latency, only the most compact is listed. A node that no request waits for may move.",
  ...(goals[0].survives
    ? [
        "After a failure, all clients keep sending, and any election picks the worst possible leader. The failover itself is not timed.",
      ]
    : []),
  ...cases.flatMap(({ name }, i) =>
    goals[i].masters > 0 ? `The master of ${name} is at its first site.` : [],
  ),
];

/** Describes the constraints and the weights of the clients, without which "best" has no meaning. */
function conditionsOf({ workload: { clients } }: Contender, options: PlaceOptions): string[] {
  const isWeighted = clients.some(({ share }) => share !== clients[0].share);
  const weights = isWeighted ? clients.map(({ at, share }) => `${at} ${Math.round(100 * share)}%`) : [];
  const all = {
    Clients: weights,
    Required: options.require,
    Excluded: options.exclude,
    "Fewest regions": options.minRegions,
  };
  return Object.entries(all).flatMap(([name, value = []]) => {
    const text = [value].flat().join(", ");
    return text ? `${name}: ${text}.` : [];
  });
}

/** The simulation overrules the formula's order only if confidence intervals are apart by this factor. */
const CLEAR_LEAD = 1.005;

/**
 * Finds the best placement of each contender.
 *
 * @throws UsageError for impossible constraints; DomainError if a protocol has no formula across sites
 */
export async function findPlacements(
  contenders: readonly Contender[],
  options: PlaceOptions,
): Promise<PlacementResult> {
  const started = new Date();
  const seed = checkedSeed(options, "place", OPTIONS);
  const top = checkCount("top", options.top ?? 3, 16);
  const goals = contenders.map((one) => goalOf(one, options));
  if (new Set(contenders.map(({ workload }) => String(workload.clients.map(({ at }) => at)))).size > 1)
    throw new UsageError("place: all systems must have the same client sites");
  const pause = async (): Promise<void> => {
    await yieldToEventLoop();
    options.signal?.throwIfAborted();
  };
  const searches = [];
  for (const [i, { name, system, workload }] of contenders.entries()) {
    const subject = subjectOf(system, workload, { seed, pause });
    const found = await search(subject, goals[i]).catch((error: unknown) => {
      if (!(error instanceof NoStructure)) throw error;
      throw new DomainError(
        `place: ${name} has no formula across sites, because ${error.message}; sweep the setting place instead`,
      );
    });
    searches.push({ name, subject, ...found });
  }
  const rows: PlacementRow[] = [];
  const warnings: Warning[] = [];
  const cases: Contender[] = [];
  const counter = runCounter(
    "place",
    searches.reduce((sum, { best }) => sum + Math.min(top, best.length), 0),
    options,
  );
  try {
    for (const { name, subject, best, graphs, ...facts } of searches) {
      const ranked: Awaited<ReturnType<typeof confirm>>[] = [];
      for (const candidate of best.slice(0, top)) {
        const one = await confirm(subject, candidate, graphs, options);
        const beaten = ranked.findIndex(
          ({ low, row }) => CLEAR_LEAD * one.high < low && one.row.critical.length <= row.critical.length,
        );
        ranked.splice(beaten < 0 ? ranked.length : beaten, 0, one);
        counter.finished(rows.length + ranked.length);
      }
      rows.push(...ranked.map(({ row }, i) => ({ system: name, rank: i + 1, ...row, ...facts })));
      const distinct = new Map(ranked[0].warnings.map((one) => [one.message, one]));
      warnings.push(...[...distinct].map(([message, one]) => ({ ...one, message: `${name}: ${message}` })));
      cases.push({ name, system: ranked[0].system, workload: subject.workload });
    }
  } finally {
    counter.end();
  }
  const result = new PlacementResult(
    rows,
    goals[0].statistic,
    // A testbed would replace the regions, so it is no remedy here.
    [...warnings, ...fairnessWarnings([[...contenders]], false)],
    seed,
    conditionsOf(contenders[0], options),
  );
  return withResultOrigin(result, {
    name: "placement",
    facts: factsSince(started, { seed, workers: options.workers ?? 1 }),
    cases,
    added: assumptionsOf(goals, cases),
  });
}

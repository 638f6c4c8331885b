/** Warns of settings and faults that did not take effect in the runs as specified. */

import { sharedRow } from "../../core/settings/shared-settings.ts";
import { longestRtt } from "../../core/spec/longest-rtt.ts";
import { hasClients } from "../../core/spec/no-clients.ts";
import { hasJitter } from "../../core/spec/one-way-delay.ts";
import { originOf } from "../../core/spec/origin.ts";
import type { SystemSpec, WorkloadSpec } from "../../core/spec/system.ts";
import { formatQuantity } from "../../core/units.ts";
import type { Warning } from "../../core/warning.ts";
import { listed, percent } from "../../core/words.ts";
import { productWarnings } from "../../products/origin.ts";
import { traitsOf } from "../../protocols/declarations.ts";
import { idleSettings } from "../../protocols/idle-settings.ts";
import { findProtocol, protocolNamed } from "../../protocols/index.ts";
import { unseededWarnings } from "../../runs/code/protocol-code.ts";
import { profileOf } from "../../simulation/profile.ts";
import { replySemanticsOf } from "../../simulation/protocol.ts";
import { metricTitle } from "../metrics/metrics.ts";
import { variationBetweenRuns } from "./batches.ts";
import { unrepresentedCycles } from "./cycles.ts";
import { demandsOf } from "./demand.ts";
import { hiddenContention } from "./entry-nodes.ts";
import { freePayloads } from "./free-payloads.ts";
import { earlyFaults, lateFaults, startOf } from "./lasting-faults.ts";
import { processWarnings } from "./processes.ts";
import { isSaturated, measuredResources } from "./resources.ts";
import type { Runs } from "./state.ts";

export function setupWarnings(runs: Runs): Warning[] {
  return [
    ...settingWarnings(
      runs.system,
      runs.workload,
      maySaturate(runs),
      runs.measures.map(({ measure }) => measure),
    ),
    ...unseededWarnings(runs.system.protocol),
    ...restartedVariables(runs),
    ...unitlessNumbers(runs),
    ...changedMessages(runs),
    ...freePayloads(runs),
    ...missedFaults(runs),
    ...earlyFaults(runs),
    ...lateFaults(runs),
    ...unrepresentedCycles(runs),
    ...extendedTimeouts(runs),
    ...inflatedDelays(runs),
    ...lockstep(runs),
    ...hiddenContention(runs),
    ...hiddenStaleness(runs),
    ...stragglers(runs),
    ...unevenUsers(runs),
    ...(runs.summaries[0]?.quantities ? processWarnings(runs) : missingEvents(runs)),
    ...variationBetweenRuns(runs),
  ];
}

/**
 * Warns of user settings that have no effect, or whose effect is canceled by a default. Also warns if the
 * question depends on a part of a product that is not simulated.
 * @param maySaturate false if runs have shown that no resource is saturated. Some warnings need that
 *   evidence.
 * @param metrics the names of the requested metrics
 */
export function settingWarnings(
  system: SystemSpec,
  workload: WorkloadSpec,
  maySaturate = true,
  metrics: readonly string[] = [],
): Warning[] {
  const idle = idleSettings(system, workload, maySaturate).filter(({ isFromFile }) => !isFromFile);
  const messages = [...new Set(idle.map(({ message }) => message))];
  return [
    ...productWarnings(system, workload, metrics),
    ...messages.map((message): Warning => ({ kind: "no-effect", code: "idle-setting", message })),
  ];
}

/**
 * Returns false if the runs show that no resource is saturated. The mean utilizations can show this only if
 * the load is constant and every run measured the utilizations.
 */
function maySaturate(runs: Runs): boolean {
  const { summaries, workload } = runs;
  const isConstant = ["poisson", "deterministic", "closed"].includes(workload.arrivals.process);
  if (!isConstant || summaries.length < 2 || summaries.some(({ load }) => !load)) return true;
  return measuredResources(runs).some(isSaturated);
}

/** Warns of a scheduled fault that begins after every run has ended. */
function missedFaults({ system: { faults = [] }, summaries }: Runs): Warning[] {
  if (summaries.length === 0 || summaries.some(({ load }) => !load)) return [];
  const end = Math.max(...summaries.map(({ seconds = Number.POSITIVE_INFINITY }) => seconds));
  const late = faults.find((fault) => startOf(fault) > end);
  if (late === undefined) return [];
  const [at, last] = [startOf(late), end].map((time) => formatQuantity(time, "time", 3));
  const message = `the ${late.fault} fault at ${at} has no effect, because the runs end after ${last}; set a longer duration`;
  return [{ kind: "no-effect", code: "missed-fault", message }];
}

/**
 * Warns if an adaptive timeout was extended during a slow transfer. A fixed timeout of the configured length
 * would have expired.
 */
function extendedTimeouts({ summaries }: Runs): Warning[] {
  if (!summaries.some(({ postponedTimeouts = 0 }) => postponedTimeouts > 0)) return [];
  const message =
    "timeouts were extended while messages queued at links or disks; real software with fixed timeouts may time out here";
  return [{ kind: "assumption", code: "extended-timeouts", message }];
}

function unitlessNumbers({ system }: Runs): Warning[] {
  return Object.entries(originOf(system, "network").unitless ?? {}).map(([key, value]) => {
    const [unit, usual] = sharedRow(key)?.dimension === "time" ? ["s", "ms"] : ["bit/s", "Mbit/s"];
    const message = `${key}: ${value} means ${value} ${unit}, because plain numbers are in SI units; write "${value} ${usual}", or "${value} ${unit}" to confirm it`;
    return { kind: "assumption", code: "unitless", message };
  });
}

function changedMessages({ summaries }: Runs): Warning[] {
  const message = summaries.find(({ changedMessage }) => changedMessage)?.changedMessage;
  return message === undefined ? [] : [{ kind: "assumption", code: "changed-message", message }];
}

function restartedVariables({ summaries: [first], system }: Runs): Warning[] {
  if (first?.restarted === undefined) return [];
  const finding = `every run starts from the same ${listed(first.restarted)}, so the runs may not be independent, and the confidence intervals too narrow`;
  const { random, state: place } = profileOf(findProtocol(system.protocol)).words;
  return [
    {
      kind: "assumption",
      code: "restarted-state",
      finding,
      message: `${finding}; draw from ${random}, and keep other state ${place}`,
    },
  ];
}

/** Fraction by which in-order delivery must lengthen the delays to cause a warning. */
const NOTABLE_ORDER_DELAY = 0.1;

/** Warns if random delays on in-order links make the round trips much longer than stated. */
function inflatedDelays({ system, summaries }: Runs): Warning[] {
  const added = summaries.reduce((sum, { orderDelay = 0 }) => sum + orderDelay, 0) / summaries.length;
  // Faults that delay or reorder messages hold up later ones too, as the user intends.
  if (!(added > NOTABLE_ORDER_DELAY) || !hasJitter(system) || (system.faults ?? []).length > 0) return [];
  const remedy =
    system.network.jitterPeriod === undefined ? "set jitterPeriod, such as 1 s," : "increase jitterPeriod";
  const message = `round trips take ${percent(added)} longer than stated, because messages on an in-order link wait for slower ones; ${remedy} for delays that vary slowly`;
  return [{ kind: "assumption", code: "inflated-delays", fraction: added, message }];
}

/**
 * Warns if closed-loop users that share batches or fsyncs never drift apart. All runs are then identical. At
 * saturation, the busiest resource decides the result, whatever the users' timing.
 */
function lockstep(runs: Runs): Warning[] {
  const { system, workload, summaries } = runs;
  const { arrivals } = workload;
  if (
    arrivals.process !== "closed" ||
    arrivals.clients < 2 ||
    arrivals.think.distribution !== "deterministic"
  )
    return [];
  const sharesWork = Number(system.settings.batchMax) > 1 || summaries.some(({ used }) => used.disk);
  const means = new Set(
    summaries.map(({ latencies }) => latencies.clientLatency.moments.mean.toPrecision(9)),
  );
  if (!sharesWork || means.size > 1 || maySaturate(runs)) return [];
  const message =
    'the users move in lockstep, so the same requests share every batch or fsync; set a testbed, or think="exponential(mean=20 us)"';
  return [{ kind: "assumption", code: "lockstep", message }];
}

/** Says what to change if the main metric has no value, because its event never occurs in a run without clients. */
function missingEvents({ system, workload, measures: [main], summaries }: Runs): Warning[] {
  if (hasClients(workload) || main === undefined || summaries.length === 0) return [];
  if (!summaries.every(({ own }) => Number.isNaN(own[main.measure]))) return [];
  const roles = new Set(
    system.network.placement.flatMap(
      (_, node) => protocolNamed(system.protocol).role?.(node, system.settings) ?? [],
    ),
  );
  const remedies = [
    ...(system.faults?.length ? [] : ['inject a fault (such as --fault "crash node=1 at=10s")']),
    "raise horizon",
    ...(roles.size > 1 ? [`add nodes if a role is missing (present: ${[...roles].join(", ")})`] : []),
  ];
  const advice = new Intl.ListFormat("en-US", { type: "disjunction" }).format(remedies);
  const finding = `no run measured the ${metricTitle(main.measure, [system.protocol])}`;
  return [{ kind: "unfinished", code: "missing-event", message: `${finding}; ${advice}`, finding }];
}

/** Warns if a few users cannot be divided evenly among distant sites, so that their placement decides the mean. */
function unevenUsers({ system: { network }, workload: { arrivals, clients, roles } }: Runs): Warning[] {
  if (
    arrivals.process !== "closed" ||
    roles !== undefined ||
    !clients.every(({ at }) => network.sites.includes(at))
  )
    return [];
  const isUneven = clients.some(({ share }) => {
    const due = share * arrivals.clients;
    return due < 3 && Math.abs(due - Math.round(due)) > 1e-6;
  });
  if (!isUneven || longestRtt(network, "sites") < 1e-3) return [];
  const message = `the users cannot be divided evenly among the ${clients.length} client sites, which shifts the mean; use a multiple of ${clients.length}, or split it with by=site`;
  return [{ kind: "assumption", code: "uneven-users", message }];
}

/** Warns if a store that permits stale reads shows none, while every message takes equally long. */
function hiddenStaleness({ system, workload, measures, summaries }: Runs): Warning[] {
  const { network, settings, faults = [] } = system;
  const isMeasured = measures.some(({ measure }) => measure === "staleShare") && workload.reads > 0;
  if (!isMeasured || faults.length > 0 || network.sites.length > 1 || hasJitter(system)) return [];
  const { quorumsOverlap } = traitsOf(system);
  if (quorumsOverlap || replySemanticsOf(protocolNamed(system.protocol), settings) === "register") return [];
  if (summaries.length === 0 || summaries.some(({ own }) => own.staleShare > 0)) return [];
  const message =
    "equal, constant delays can hide stale reads; give the one-way delay a distribution, or set testbed=regions";
  return [{ kind: "assumption", code: "hidden-staleness", metrics: ["staleShare"], message }];
}

/** Warns of a replica with a different machine in a saturated closed loop. Only the busiest node's backlog is sampled. */
function stragglers(runs: Runs): Warning[] {
  const { system, workload } = runs;
  const node = system.machines
    ?.flatMap(({ nodes }) => nodes)
    .find((one) => one !== system.settings.initialLeader);
  if (node === undefined || workload.arrivals.process !== "closed") return [];
  const { copies = 1 } = traitsOf(system);
  const message = `if node ${node} is slower and the others do not wait for it, it falls behind, so this throughput may not be sustainable`;
  return copies > 1 && maySaturate(runs) ? [{ kind: "assumption", code: "straggler", message }] : [];
}

/** Names the default of one key, for an overloaded system whose requests conflict or queue by key. */
export function singleKey({ system, workload }: Runs): Warning[] {
  if (!hasClients(workload) || workload.keys > 1 || !originOf(workload, "keys").isDefault) return [];
  const { hasKeyConflicts, keepsConflicts, shards = 1 } = traitsOf(system);
  const hasConflicts = (hasKeyConflicts || keepsConflicts) && workload.reads < 1;
  if (!hasConflicts && shards === 1 && !demandsOf(system, workload).some(({ scope }) => scope === "key"))
    return [];
  const finding = "all requests use one key";
  const message = `by default, ${finding}, which may cause the overload; set keys, such as keys=10000`;
  return [{ kind: "assumption", code: "single-key", message, finding }];
}

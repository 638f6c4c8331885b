/** Warns of settings and faults that did not take effect in the runs as specified. */

import { average } from "../../core/math/sum.ts";
import { sharedRow } from "../../core/settings/shared-settings.ts";
import { longestRtt } from "../../core/spec/longest-rtt.ts";
import { hasJitter, holdsBack } from "../../core/spec/one-way-delay.ts";
import { originOf } from "../../core/spec/origin.ts";
import type { SystemSpec, WorkloadSpec } from "../../core/spec/system.ts";
import type { Warning } from "../../core/warning.ts";
import { warningOf } from "../../core/warning-codes.ts";
import { listed, percent } from "../../core/words.ts";
import { productWarnings } from "../../products/origin.ts";
import { traitsOf } from "../../protocols/declarations.ts";
import { idleSettings } from "../../protocols/idle-settings.ts";
import { findProtocol, protocolNamed } from "../../protocols/index.ts";
import { profileOf } from "../../simulation/profile.ts";
import { replySemanticsOf } from "../../simulation/protocol.ts";
import { LINK_RESOURCES } from "../../simulation/timed/load-watch.ts";
import { NOTABLE } from "../estimation/transport-trials.ts";
import { metricInfo, metricTitle } from "../metrics/metrics.ts";
import { ROUNDING } from "./demand.ts";
import type { Evidence } from "./evidence.ts";
import { NOTABLE_DISTANCE } from "./node-sweep.ts";
import { ANY, CLIENTS, STREAMS } from "./regime.ts";
import { mayLimit } from "./resources.ts";
import { advising, type Rule } from "./rule.ts";
import { hasMeans, NEGLIGIBLE } from "./state.ts";

/**
 * Warns of user settings that have no effect, or whose effect is canceled by a default. Also warns if the
 * question depends on a part of a product that is not simulated.
 * @param maySaturate false if runs have shown that no resource is saturated. Some warnings need that
 *   evidence.
 * @param metrics the names of the requested metrics
 * @param hasBusyLink whether runs have shown that a busy link is the bottleneck
 */
export function settingWarnings(
  system: SystemSpec,
  workload: WorkloadSpec,
  maySaturate = true,
  metrics: readonly string[] = [],
  hasBusyLink = false,
): Warning[] {
  const idle = idleSettings(system, workload, maySaturate).filter(({ isFromFile }) => !isFromFile);
  const messages = [...new Set(idle.map(({ message }) => message))];
  const traffic = metrics.filter((name) => metricInfo(name, [system.protocol])?.watches === "traffic");
  // The bytes of small messages affect other metrics only through a busy link.
  const scoped = (one: Warning): Warning =>
    one.code === "small-messages" && !hasBusyLink ? { ...one, metrics: traffic } : one;
  return [
    ...productWarnings(system, workload, metrics, traffic.length > 0, hasBusyLink).map(scoped),
    ...messages.map((message): Warning => warningOf("idle-setting", message)),
  ];
}

/** Mean utilizations rule out a saturated resource only under an even load, and if every run measured them. */
export const maySaturate = ({ regime, summaries, workload, isFull }: Evidence): boolean =>
  isFull ||
  regime === "aborted" ||
  !["poisson", "deterministic", "closed"].includes(workload.arrivals.process) ||
  summaries.some(({ load }) => !load);

/** Whether the resource that limits a point is a link, and is busy enough to do so. */
export const hasBusyLink = ({ cause }: Pick<Evidence, "cause">): boolean =>
  cause !== undefined && LINK_RESOURCES.includes(cause.name) && mayLimit(cause);

const warning = (code: Rule["code"], regimes: Rule["regimes"], check: Rule["check"]): Rule => ({
  code,
  regimes,
  effect: "warn",
  check,
});

export const extendedTimeouts = warning(
  "extended-timeouts",
  ANY,
  ({ summaries }) =>
    summaries.some(({ postponedTimeouts }) => postponedTimeouts) &&
    "timeouts were extended while messages queued at links or disks; real software with fixed timeouts may time out here, as with extendTimeouts=false",
);

/** A few requests are no rate. A client whose bytes also leave its node can just fill the link, hence the margin. */
export const bypassedLinks = warning("bypassed-link", STREAMS, ({ summaries }, state) => {
  const toCapacity = average(
    summaries.map(({ own, scalars }) => Number(own?.["capacity"]) / scalars.throughput),
  );
  const isScaled = Number.isFinite(toCapacity) && toCapacity > 1;
  const load = average(summaries.map(({ bypassedLoad = 0 }) => bypassedLoad)) * (isScaled ? toCapacity : 1);
  const finding = `clients at a node bypass its link, and would need ${percent(load)} of its bandwidth${isScaled ? " at the capacity" : ""}`;
  const advice = "put them on other machines, with testbed=lan";
  return hasMeans(state) && load > 1 + NOTABLE && advising(finding, advice, { fraction: load });
});

/** Without clients, a single transfer may be the result, however long the run is. */
export const sparedBacklog = warning(
  "spared-backlog",
  ANY,
  ({ summaries, wholes = summaries, regime, precision }) => {
    const share = CLIENTS.includes(regime) ? NEGLIGIBLE * precision : 0;
    return (
      wholes.some(({ sparedSeconds = 0, seconds }) => sparedSeconds > share * seconds) &&
      advising(
        "messages that were queued before a bandwidth fault chose its node kept their speed, so they arrived too early",
        "give the fault a node's number, such as node=0",
      )
    );
  },
);

export const unitlessNumbers = warning("unitless", ANY, ({ system }) =>
  Object.entries({ ...originOf(system, "network").unitless }).map(([key, value]) => {
    const [unit, usual] = sharedRow(key)?.dimension === "time" ? ["s", "ms"] : ["bit/s", "Mbit/s"];
    return `${key}: ${value} means ${value} ${unit}, because plain numbers are in SI units; write "${value} ${usual}", or "${value} ${unit}" to confirm it`;
  }),
);

export const changedMessages = warning("changed-message", ANY, ({ summaries }) =>
  summaries.map(({ changedMessage }) => changedMessage).find(Boolean),
);

export const restartedVariables = warning("restarted-state", ANY, ({ summaries: [first], system }) => {
  if (first?.restarted === undefined) return null;
  const finding = `every run starts from the same ${listed(first.restarted)}, so the runs may not be independent, and the confidence intervals too narrow`;
  const { random, state } = profileOf(findProtocol(system.protocol)).words;
  return advising(finding, `draw from ${random}, and keep other state ${state}`);
});

export const inflatedDelays = warning("inflated-delays", ANY, ({ system, summaries }) => {
  const fraction = average(summaries.map(({ orderDelay }) => orderDelay));
  // Faults that delay or reorder messages hold up later ones too, as the user intends.
  if (!(fraction > NOTABLE) || !holdsBack(system) || system.faults?.length) return null;
  const remedy =
    system.network.jitterPeriod === undefined ? "set jitterMode to continuous" : "increase jitterPeriod";
  const message = `round trips take ${percent(fraction)} longer than stated, because messages on an in-order link wait for slower ones; ${remedy}`;
  return { fraction, message };
});

/** The event behind a protocol's main metric never occurs. */
export const missingEvents = warning(
  "missing-event",
  ["ending"],
  ({ system, measures: [main], summaries }) => {
    if (!summaries.every(({ own, quantities }) => !quantities && Number.isNaN(own[main?.measure])))
      return null;
    const { role } = protocolNamed(system.protocol);
    const roles = new Set(
      system.network.placement.map((_, node) => role?.(node, system.settings)).filter(Boolean),
    );
    const remedies = [
      ...(system.faults?.length ? [] : ['inject a fault (such as --fault "crash node=1 at=10s")']),
      "raise horizon",
      ...(roles.size > 1 ? [`add nodes if a role is missing (present: ${[...roles].join(", ")})`] : []),
    ];
    const advice = new Intl.ListFormat("en-US", { type: "disjunction" }).format(remedies);
    return advising(`no run measured the ${metricTitle(main.measure, [system.protocol])}`, advice);
  },
);

/** The placement of a few users at distant sites decides the mean. */
export const unevenUsers = warning(
  "uneven-users",
  CLIENTS,
  ({ system: { network }, workload: { clients, roles }, users }) => {
    const isUneven = clients
      .map(({ share }) => share * users)
      .some((due) => due < 3 && Math.abs(due - Math.round(due)) > ROUNDING);
    const areAtSites = roles === undefined && clients.every(({ at }) => network.sites.includes(at));
    const message = `the users cannot be divided evenly among the ${clients.length} client sites, which shifts the mean; use a multiple of ${clients.length}, or split it with by=site`;
    return isUneven && areAtSites && longestRtt(network, "sites") >= NOTABLE_DISTANCE && message;
  },
);

/** From this number of equally popular keys, a short run may never read one right after its write. */
const MANY_KEYS = 10_000;

/** A store that permits stale reads shows none, while its keys are many or every message takes equally long. */
export const hiddenStaleness = warning(
  "hidden-staleness",
  CLIENTS,
  ({ system, workload, measures, summaries }) => {
    const { network, settings, faults = [] } = system;
    const isMeasured = measures.some(({ measure }) => measure === "staleShare");
    const hasManyKeys = workload.keys >= MANY_KEYS && workload.popularity === undefined;
    const hasEqualDelays = faults.length === 0 && network.sites.length === 1 && !hasJitter(system);
    // One simulation shows its stale reads unasked.
    const isShown = summaries.some(({ own }) => "staleShare" in own) && originOf(workload, "keys").isUsual;
    if (workload.reads === 0 || !(isMeasured ? hasManyKeys || hasEqualDelays : hasManyKeys && isShown))
      return null;
    const isFresh =
      traitsOf(system).quorumsOverlap ||
      replySemanticsOf(protocolNamed(system.protocol), settings) === "register";
    const message = hasManyKeys
      ? `among ${workload.keys} keys, a read hardly ever follows a recent write; set keys=1, or a popularity`
      : "equal, constant delays can hide stale reads; give the one-way delay a distribution, or set testbed=regions";
    return (
      !isFresh && !summaries.some(({ own }) => own.staleShare > 0) && { metrics: ["staleShare"], message }
    );
  },
);

/** Only the busiest node's backlog is sampled, so a replica with another machine may fall behind unseen. */
export const stragglers = warning("straggler", CLIENTS, (e) => {
  const { system, isOpen } = e;
  const node = system.machines
    ?.flatMap(({ nodes }) => nodes)
    .find((one) => one !== system.settings.initialLeader);
  const message = `if node ${node} is slower and the others do not wait for it, it falls behind, so this throughput may not be sustainable`;
  return node !== undefined && !isOpen && Number(traitsOf(system).copies) > 1 && maySaturate(e) && message;
});

/** The requests of an overloaded system conflict or queue by key. */
export const singleKey = warning(
  "single-key",
  [...CLIENTS, "aborted"],
  ({ system, workload, demands }, state) => {
    const isDefault = workload.keys === 1 && originOf(workload, "keys").isDefault;
    if (!["limit", "unstable"].includes(state) || !isDefault) return null;
    const { hasKeyConflicts, keepsConflicts, shards = 1 } = traitsOf(system);
    const hasConflicts = (hasKeyConflicts || keepsConflicts) && workload.reads < 1;
    const finding = "all requests use one key";
    const message = `by default, ${finding}, which may cause the overload; set keys, such as keys=10000`;
    return (
      (hasConflicts || shards > 1 || demands.some(({ scope }) => scope === "key")) && { message, finding }
    );
  },
);

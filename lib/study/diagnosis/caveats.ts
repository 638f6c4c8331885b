/** Classifies warnings by their codes, for the tables, charts, and reports that treat some of them differently. */
import type { Warning } from "../../core/warning.ts";
import type { LoadState } from "./state.ts";

/** The fields of the warning that gives the reason for each state without a mean. */
export const STATE_WARNINGS: Readonly<Partial<Record<LoadState, Omit<Warning, "message">>>> = {
  unstable: { kind: "overload", code: "unstable" },
  unsettled: { kind: "short-run", code: "unsettled" },
  limit: { kind: "unfinished", code: "limit" },
  "no answers": { kind: "losses", code: "no-answers" },
};

/** Why a point in each of those states has no mean, as captions and printed tables say it. */
export const STATE_CAUSES: Readonly<Partial<Record<LoadState, string>>> = {
  unstable: "the backlog grows without bound",
  unsettled: "the runs were too short to reach a steady state",
  limit: "a run reached the limit on events",
  "no answers": "too few requests succeeded",
};

export const isRequestLoss = ({ code }: Warning): boolean => code === "lost-requests";

/** Whether a warning only repeats a point's state or its number of lost requests. */
export const repeatsOutcome = (warning: Warning): boolean =>
  isRequestLoss(warning) || Object.values(STATE_WARNINGS).some(({ code }) => code === warning.code);

/** Whether a warning is the one that every product gets unless the user describes its stalls. */
export const isAboutStalls = ({ code }: Warning): boolean => code === "no-stalls";

/** Whether a warning is a permanent property of a product's costs, and not a problem of one result. */
export const isCaveat = (warning: Warning): boolean => isAboutStalls(warning) || warning.code === "paced";

/** The findings of the warnings whose messages also advise on settings, which a paper's reader cannot change. */
const FINDINGS: Readonly<Record<string, string>> = {
  "ideal-transport": "the network is idealized, and the values would differ by more than 10% over TCP",
  "packet-loss": "latencies are lower bounds, because retransmission timeouts are not simulated",
  "free-payloads": "latencies are lower bounds, because payloads travel for free",
  "free-conflicts": "requests hardly compete, because all clients use one node",
  "hidden-staleness": "equal, constant delays can hide stale reads",
  "one-copy": "each value has only one copy, so waiting for replication costs nothing",
  "slow-reads": "reads wait for a quorum in some of the systems, but one node serves them in others",
  lockstep: "the users move in lockstep, so the same requests share every batch or fsync",
  "unused-nodes": "the added nodes get no requests",
  "counted-masters": "the number of nodes includes a master without data",
  "unequal-costs":
    "the systems differ in their costs per commit, which can change their ranking by throughput",
  "uneven-users": "the users are divided unevenly among the client sites, which shifts the mean",
  "short-warm-up": "the warm-up is too short, so the values may not be those of the steady state",
  "too-short": "the runs are short, so the values may not be those of the steady state",
  "correlated-batches": "the run is short, so the confidence intervals may be too narrow",
  "few-runs": "the confidence intervals omit differences between runs, so they may be too narrow",
  "inexact-load": "the loads are fractions of an inexact capacity",
  "free-bytes": "latencies are lower bounds, because the CPU time per byte is not simulated",
  "instant-disk": "write latencies are lower bounds, because disk writes take no time",
  "early-fault": "a fault ends during the warm-up, so the values show only its aftermath",
  "recurring-fault": "the runs misrepresent a recurring fault, so the values do not hold in the long run",
  "unseen-stalls": "the runs see too few stalls, so the values do not hold in the long run",
  "partial-cycle": "the runs do not cover whole cycles, so the values do not hold in the long run",
  "missed-fault": "the runs end before a fault begins",
  "late-fault": "a fault begins too late to show whether the system sustains its load afterward",
  unitless: "a setting without a unit was read in SI units",
  "extended-timeouts": "timeouts were extended while messages queued",
  paced: "large messages are paced as by TCP's BBR",
};

/** Shorter findings, for a caption that has many. */
const TERSE_FINDINGS: Readonly<Record<string, string>> = {
  "ideal-transport": "TCP would change values by over 10%",
  "few-busy-periods": "short runs may understate latencies",
  "too-short": "short runs may miss the steady state",
  "short-warm-up": "the warm-up is too short",
  "correlated-batches": "intervals may be too narrow",
  "few-runs": "intervals may be too narrow",
  "packet-loss": "latencies omit retransmission timeouts",
  "free-payloads": "latencies omit sending the payloads",
  "free-bytes": "latencies omit CPU time per byte",
  "instant-disk": "latencies omit disk writes",
  "one-copy": "values are not replicated",
  "slow-reads": "only some systems read from a quorum",
  "unequal-costs": "the systems differ in costs per commit",
  "uneven-users": "users are uneven across sites",
  lockstep: "users move in lockstep",
};

/** Returns a warning without a label in its fewest words. */
export const tersely = (warning: Warning): Warning => ({
  ...warning,
  message: TERSE_FINDINGS[warning.code ?? ""] ?? warning.message,
});

/** The findings that state a fraction, or the range of several. */
const SPANS: Readonly<Record<string, (span: string) => string>> = {
  "inflated-delays": (span) =>
    `round trips take ${span} longer than stated, because links keep messages in order`,
  "near-saturation": (span) => `the bottleneck is ${span} busy, so the latency is sensitive to the inputs`,
};

/** The codes whose warnings may each state another fact. */
const SEPARATE = [
  "idle-setting",
  "product-setting",
  "config-file",
  "unsafe",
  "unequal-guarantees",
  "handicap",
  "lost-work",
  "growing-metric",
  "unfinished-measurements",
];

/** Returns one clause for the warnings of one code, or undefined if each needs its own. */
export function clauseOf(warnings: readonly Warning[]): string | undefined {
  const [{ code = "", kind, message }] = warnings;
  const fractions = warnings.flatMap(({ fraction }) => fraction ?? []);
  const ends = [...fractions].sort((a, b) => a - b).filter((_, i) => i === 0 || i === fractions.length - 1);
  const span = (): string =>
    [...new Set(ends.map((end) => `${Number((100 * end).toPrecision(end > 0.99 ? 3 : 2))}%`))].join(" to ");
  if (fractions.length > 0 && code in SPANS) return SPANS[code](span());
  if (warnings.every((one) => one.message === message) || kind === "unfair" || SEPARATE.includes(code))
    return undefined;
  return fractions.length > 0 && isRequestLoss(warnings[0])
    ? `${span()} of the requests were rejected or got no reply, and latencies leave them out`
    : `for example, ${message}`;
}

/** Returns a warning as a caption states it, without advice if its cause has such a form. */
export function briefly(warning: Warning): Warning {
  const [finding, { message }] = [warning.finding ?? FINDINGS[warning.code ?? ""], warning.at ?? warning];
  return finding === undefined ? warning : { ...warning, message: warning.message.replace(message, finding) };
}

/**
 * Whether a warning is only a caveat in a caption: a setting is idle, under 1% of requests were lost, or an error rounds
 * to under 10%.
 */
export const isMinor = ({ code, fraction = 1 }: Warning): boolean =>
  code === "idle-setting" ||
  (code === "lost-requests" && fraction < 0.01) ||
  (code === "few-traces" && fraction < 0.095);

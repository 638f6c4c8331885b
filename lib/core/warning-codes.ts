/** Declares every code of a warning. Tables, captions, verdicts, and the manual read these rows. */
import type { Warning, WarningKind } from "./warning.ts";

/** The groups of metrics that a warning or a note can concern, as the manual describes them. */
export const SCOPES = {
  tail: "quantiles of durations",
  mean: "mean durations",
  time: "durations",
  recovery: "recovery times",
  throughput: "throughput",
  rates: "utilizations and costs",
  traffic: "bytes and messages",
  closed: "the throughput and utilizations of a closed loop",
  outcomes: "response times and failures",
  capacity: "capacity",
  load: "all but the capacity",
};
export type Scope = keyof typeof SCOPES;

export interface Code {
  /** Defaults to the `metrics` of each warning, or else to all metrics. */
  readonly scope?: readonly Scope[];
  /** The verdicts that it withdraws: `all`, any that `differs`, or those whose runs are `lower` than the model. */
  readonly doubts?: "all" | "differs" | "lower";
  /** Whether a caption states the code's text in place of the message, which advises on settings. */
  readonly caption?: true;
  /** A shorter text, for a caption that has many. */
  readonly terse?: string;
  /** States the `fraction` of one warning, or the range of several. */
  readonly span?: (range: string) => string;
  /** Whether each warning may state another fact, so that none stands for the others. */
  readonly separate?: true;
  /** The `fraction` below which a caption omits the word "Warning". */
  readonly minorBelow?: number;
  /** Whether it is a permanent property of a product, which prints as a note. */
  readonly isCaveat?: true;
  /** Whether the result is right for its settings, and only other settings are advised. It prints as a note, and circles no point. */
  readonly isAdvice?: true;
}

type Rows = Readonly<Record<string, string | readonly [text: string, more: Code]>>;

const caption = true;
const separate = true;
const LOAD = { scope: ["load"] } as const;
const DELAY = { scope: ["time", "closed"] } as const;
const SPEED = { scope: ["time", "throughput", "rates", "capacity"], caption } as const;
const NARROW = { ...LOAD, caption, terse: "intervals may be too narrow" } as const;

const BY_KIND = {
  overload: {
    unstable: "the backlog grows without bound",
    backlog: ["a queue grows, although no client waits for it", LOAD],
    "growing-metric": ["a metric grows under faults or a changing load", { ...LOAD, separate }],
    "growing-quantity": ["a lag or a simulation's quantity has no steady mean", { doubts: "lower" }],
    "overloaded-period": "the load exceeds the capacity for a part of the day",
    "above-capacity": "the rate exceeds the derived capacity",
  },
  losses: {
    "no-answers": "too few requests succeeded",
    "lost-requests": ["over 0.1% of the requests were rejected or got no reply", { minorBelow: 0.01 }],
    "lost-in-day": "requests were lost during the day",
    "lost-work": ["work was lost although clients saw it succeed", { separate }],
    starved: ["some clients were no longer served", LOAD],
  },
  unfinished: {
    limit: "a run reached the limit on events",
    "lower-bound": [
      "some writes never reached a running replica, so their delay is too low",
      { doubts: "all" },
    ],
    "unfinished-measurements": ["some durations outlasted the run, so the mean omits them", { separate }],
    "unknown-time": [
      "a time stays level under overload, but may omit the jobs that still wait",
      { separate },
    ],
    "unfinished-requests": "requests were in flight at the end of the day",
    "stuck-process": "a process waits forever, or for most of the run",
    "missing-event": "the event that a metric needs did not occur",
  },
  "short-run": {
    unsettled: "the runs were too short to reach a steady state",
    "too-short": [
      "the runs are short, so the values may not be those of the steady state",
      { ...LOAD, caption, terse: "short runs may miss the steady state" },
    ],
    "short-warm-up": [
      "the warm-up is too short, so the values may not be those of the steady state",
      { ...LOAD, caption, terse: "the warm-up is too short" },
    ],
    drift: "a simulation without arrivals has not left its initial state",
    "slow-wait": ["the runs do not represent a long sleep or timer of your code", { doubts: "all" }],
    "few-busy-periods": [
      "the runs may miss long busy periods or rare slow requests",
      { scope: ["time"], doubts: "lower", terse: "short runs may understate latencies" },
    ],
    "correlated-batches": ["the run is short, so the confidence intervals may be too narrow", NARROW],
    "identical-runs": ["random runs gave the same value, so they may all lack a rare event", { separate }],
    "early-fault": [
      "a fault ends during the warm-up, so the values show only its aftermath",
      { ...LOAD, caption },
    ],
    "late-fault": [
      "a fault begins too late to show whether the system sustains its load afterward",
      { ...LOAD, caption },
    ],
    "recurring-fault": [
      "the runs misrepresent a recurring fault, so the values do not hold in the long run",
      { caption },
    ],
    "unseen-stalls": ["the runs see too few stalls, so the values do not hold in the long run", { caption }],
    "partial-cycle": [
      "the runs do not cover whole cycles, so the values do not hold in the long run",
      { caption },
    ],
    "cut-short": "the simulation of a day reached a limit",
    stopped: "the study was stopped before all points had finished",
    "undecided-points": "a search left some verdicts undecided",
    "no-samples": "no write was replicated, so it has no delay",
    "no-outage": "no run had an outage",
    "no-data-loss": "no run lost data",
  },
  "no-effect": {
    "idle-setting": ["a setting that you changed has no effect", { separate, minorBelow: Infinity }],
    "missed-fault": ["the runs end before a fault begins", { caption }],
  },
  assumption: {
    "few-runs": ["the confidence intervals omit differences between runs, so they may be too narrow", NARROW],
    "more-runs": ["the point got five runs, because its disks keep their phases", LOAD],
    "rough-result": "the budget of events ended the point before it was precise",
    "unreached-capacity": [
      "open arrivals do not confirm the capacity",
      { scope: ["capacity"], doubts: "all", caption },
    ],
    "inexact-load": ["the loads are fractions of an inexact capacity", { ...LOAD, caption }],
    "near-saturation": [
      "a deployment's bottleneck is over 90% busy",
      {
        scope: ["time"],
        span: (range) => `the bottleneck is ${range} busy, so the latency is sensitive to the inputs`,
      },
    ],
    "single-key": "all requests use one key, which may cause an overload",
    straggler: ["a slower replica may fall behind a closed loop", { scope: ["throughput"] }],
    "uneven-users": [
      "the users are divided unevenly among the client sites, which shifts the mean",
      { ...DELAY, caption, terse: "users are uneven across sites" },
    ],
    "free-conflicts": ["requests hardly compete, because all clients use one node", { caption }],
    "hidden-staleness": ["many keys, or equal and constant delays, can hide stale reads", { caption }],
    "bypassed-link": [
      "clients at a node bypass a link that they would fill",
      { caption, span: (range) => `clients at a node bypass a link, of which they would need ${range}` },
    ],
    "spared-backlog": [
      "messages that were queued before a bandwidth fault kept their speed",
      { ...LOAD, caption },
    ],
    "extended-timeouts": ["timeouts were extended while messages queued", { caption }],
    unitless: ["a setting without a unit was read in SI units", { caption }],
    "scaled-parameter": "a swept parameter is shown in another unit than the study uses",
    unsafe: ["a setting breaks a guarantee of the protocol", { separate }],
    "ideal-transport": [
      "the network is idealized, and the values would differ by more than 10% over TCP",
      { caption, terse: "TCP would change values by over 10%", isAdvice: true },
    ],
    "packet-loss": [
      "latencies are lower bounds, because retransmission timeouts are not simulated",
      { ...DELAY, caption, terse: "latencies omit retransmission timeouts" },
    ],
    "client-window": "values exceed the TCP window, which the connections of clients lack",
    "inflated-delays": [
      "links that keep messages in order lengthen random delays",
      {
        ...DELAY,
        span: (range) => `round trips take ${range} longer than stated, because links keep messages in order`,
      },
    ],
    "free-payloads": [
      "latencies are lower bounds, because payloads travel for free",
      { ...SPEED, terse: "latencies omit sending the payloads" },
    ],
    unseeded: "your code uses a clock or random numbers outside the seed",
    "restarted-state": ["every run starts from the same outer variables", { doubts: "all" }],
    "changed-message": "your protocol changed a message after sending it",
    "counted-rejections": [
      "rejections and timeouts count as served",
      { scope: ["outcomes", "throughput", "recovery"] },
    ],
    "counted-at-capacity": ["the capacity includes rejections and timeouts", { scope: ["capacity"] }],
    "late-failure": "a request had ended before it was marked as failed",
    "restarted-sleep": "a sleep that lost a race was used again",
    "restarted-wait": "a combined wait that lost a race was used again",
    "ignored-job": "a resource ignores a field of its jobs",
    "leaked-slot": "a process ended without releasing a slot",
    "kept-level": "a level keeps its value while its node is down",
    "no-stalls": ["a product's tail is a lower bound without stalls", { scope: ["tail"], isCaveat: true }],
    paced: ["large messages are paced as by TCP's BBR", { ...SPEED, isCaveat: true }],
    "free-bytes": [
      "latencies are lower bounds, because the CPU time per byte is not simulated",
      { ...SPEED, terse: "latencies omit CPU time per byte" },
    ],
    "instant-disk": [
      "write latencies are lower bounds, because disk writes take no time",
      { scope: ["time", "rates", "closed", "capacity"], caption, terse: "latencies omit disk writes" },
    ],
    "small-messages": [
      "the traffic of small values or of an idle product is approximate",
      { caption, isCaveat: true },
    ],
    "not-simulated": "the answer depends on a part of a product that is left out",
    "product-setting": ["a product's setting is only approximated", { separate }],
    "config-file": ["a part of a config file was not applied as written", { separate }],
    "priced-hardware": "the priced machine differs from the one that was timed",
    "trace-import": "a part of a deployment could not be read from its traces",
    "few-traces": ["few traces leave the bottleneck's work uncertain", { minorBelow: 0.095 }],
    "guessed-input": "an input of a deployment was estimated",
    "unknown-round-trip": "a service's work may include a round trip",
    "unlimited-service": "a service has no known limit",
    "worker-deadlock": "a service's workers may all wait for that service",
    "contradicted-input": "a model's input contradicts the simulated point",
    "unequal-latencies": "a crossover compares different kinds of latency",
    "hidden-points": "a figure shows only some of the points",
    "placement-caveat": "the search for a placement has a limit",
    "formula-caveat": "a derived formula has a limit",
    "formula-differs": "a derived formula misses the simulation at your settings",
    "unconfirmed-latency": "too few unseen points confirm a derived latency",
    "unconfirmed-capacity": "the simulation does not confirm a derived capacity",
    "unknown-capacity": "no capacity could be derived",
    "ignored-features": "a derived formula ignores some settings",
    "ignored-window": "a derived formula ignores the TCP window or packet loss",
    "closed-loop": "a derived formula needs a rate",
    "high-utilization": "the utilization is above the range that was validated",
  },
  unfair: {
    handicap: "a default puts a contender at a disadvantage",
    "unequal-guarantees": "the contenders give different guarantees",
    "one-copy": [
      "each value has only one copy, so waiting for replication costs nothing",
      { caption, terse: "values are not replicated" },
    ],
    "slow-reads": [
      "reads wait for a quorum in some of the systems, but one node serves them in others",
      { ...SPEED, terse: "only some systems read from a quorum" },
    ],
    "unequal-costs": [
      "the systems differ in their costs per commit, which can change their ranking by throughput",
      { ...SPEED, terse: "the systems differ in costs per commit" },
    ],
    "unused-nodes": ["the added nodes get no requests", { caption }],
    "moved-clients": "the added nodes bring distant clients",
    "counted-masters": ["the number of nodes includes a master without data", { caption }],
  },
} as const satisfies Record<WarningKind, Rows>;

const DEFAULTS: Partial<Record<WarningKind, Code>> = {
  "short-run": { doubts: "differs" },
  unfair: { separate },
};

export type WarningCode = { [Kind in WarningKind]: keyof (typeof BY_KIND)[Kind] }[WarningKind];
type Declared = Code & { readonly kind: WarningKind; readonly text: string };

export const CODES = Object.fromEntries(
  Object.entries<Rows>(BY_KIND).flatMap(([kind, rows]) =>
    Object.entries(rows).map(([code, row]) => {
      const [text, more] = [row].flat();
      return [code, { kind, text, ...DEFAULTS[kind as WarningKind], ...(more as Code) }];
    }),
  ),
) as Readonly<Record<WarningCode, Declared>>;

/** Returns what is declared about a warning. One from a stored result or a user's program may have only a kind. */
export const declared = ({ kind, code }: Warning): Partial<Declared> => ({
  ...DEFAULTS[kind],
  ...CODES[code as WarningCode],
});

export type WarningDetails = Pick<Warning, "finding" | "metrics" | "fraction">;

export const warningOf = (code: WarningCode, message: string, details?: WarningDetails): Warning => ({
  kind: CODES[code].kind,
  code,
  message,
  ...details,
});

/** Builders of `WorkloadSpec`. */

import { type Distribution, type DistributionSpec, toDistribution } from "../distributions.ts";
import { checkKeys, checkNestedKeys, DomainError, show } from "../errors.ts";
import { LIMITS } from "../limits.ts";
import { checkedPopularity, keysOf, type PopularitySpec } from "../random/key-popularity.ts";
import { checkNumber } from "../settings/parameters.ts";
import { parseQuantity, type RateInput, type SizeInput, type TimeInput } from "../units.ts";
import { builders } from "./builder-family.ts";
import { withAttachedNotes } from "./file-notes.ts";
import { roleLoad } from "./load-roles.ts";
import { LoadSchedule } from "./load-schedule.ts";
import { originOf, withOrigin } from "./origin.ts";
import type {
  ArrivalSpec,
  ClientSpec,
  ReplaySpec,
  ScheduleSpec,
  SemanticsSpec,
  WorkloadSpec,
} from "./system.ts";
import { canonicalJson } from "./system.ts";

const TRANSACTION = "transaction";

/** Options that every workload builder accepts, in addition to its arrival process. */
export interface WorkloadOptions {
  /** Value size, as a number of bytes, a string with a unit, or a distribution. Defaults to 0 B. */
  readonly payload?: SizeInput | Distribution | DistributionSpec;
  /** Fraction of operations that are reads. Defaults to 0. */
  readonly reads?: number;
  /**
   * Number of keys. Defaults to the key count of `popularity` if that option is given, and to 1 otherwise.
   */
  readonly keys?: number;
  /** Key access distribution, from a `popularity` builder. Defaults to uniform. */
  readonly popularity?: PopularitySpec;
  /**
   * Client location, or several locations with their fractions of the load, such as
   * `{ oslo: 0.8, lima: 0.2 }`. Defaults to `leader`.
   */
  readonly clients?: string | readonly (string | ClientSpec)[] | Readonly<Record<string, number>>;
  /** Client timeout, after which the outcome is unknown. No timeout by default. */
  readonly timeout?: TimeInput;
  /**
   * Time without a reply after which a client resends the operation to the next node. No retries by default.
   */
  readonly retry?: TimeInput;
  /**
   * Operation semantics to use instead of reads and writes, such as `"counter"`, `"lock"`, or the result of
   * `defineSemantics`. `reads` is then the fraction of calls that are read-only.
   */
  readonly semantics?: string | { readonly spec: SemanticsSpec };
  /**
   * Makes each operation an atomic transaction on this many keys, using the `"transaction"` semantics.
   * `reads` is then the fraction of a transaction's keys that are only read. The other keys are both read and
   * written.
   */
  readonly transactionSize?: number;
}

const KEYS = [
  ...(["payload", "reads", "keys", "popularity", "clients", "timeout", "retry"] as const),
  ...(["semantics", "transactionSize"] as const),
] as const;

function listOfClients(given: WorkloadOptions["clients"] = "leader"): readonly (string | ClientSpec)[] {
  if (typeof given === "string") return [given];
  if (Array.isArray(given)) return given;
  if (given === null || typeof given !== "object")
    throw new DomainError(
      `workload: clients must be a location, a list of them, or fractions by location, got ${show(given)}`,
    );
  return Object.entries(given).map(([at, share]) => ({ at, share }));
}

function clientLocations(given: WorkloadOptions["clients"]): ClientSpec[] {
  const list = listOfClients(given);
  if (list.length === 0) throw new DomainError("workload: clients must name at least 1 location, got []");
  const places = list.map((place, i) => {
    if (typeof place === "string") return { at: place, share: 1 / list.length };
    checkNestedKeys("workload", `clients[${i}]`, place, ["at", "share"]);
    return place;
  });
  let sum = 0;
  for (const { at, share } of places) {
    checkNumber("workload", `share of ${at}`, share, { dimension: "one", above: 0, max: 1 });
    sum += share;
  }
  if (Math.abs(sum - 1) > 1e-9)
    throw new DomainError(`workload: shares of the clients must add up to 1, got ${sum}`);
  return places;
}

function payloadOf(given: WorkloadOptions["payload"]): DistributionSpec {
  const size = typeof given === "string" ? parseQuantity("workload: payload", given, "size") : (given ?? 0);
  if (typeof size === "number") checkNumber("workload", "payload", size, { dimension: "size", min: 0 });
  const drawn = toDistribution("workload: payload", size, "size");
  if (drawn.minimum < 0)
    throw new DomainError(`workload: payload must be >= 0 B, got ${drawn.describe("size")}`);
  return drawn.spec;
}

function retryOf(given: TimeInput): number {
  const retry = parseQuantity("workload: retry", given, "time");
  return checkNumber("workload", "retry", retry, { dimension: "time", above: 0 });
}

/** Validates the key count and the access distribution. A uniform distribution is omitted from the spec. */
function keysAndPopularity(options: WorkloadOptions): Pick<WorkloadSpec, "keys" | "popularity"> {
  const popularity = options.popularity === undefined ? null : checkedPopularity(options.popularity);
  if (popularity?.kind === "scan" && !((options.reads ?? 0) > 0))
    throw new DomainError("workload: reads must be > 0 if popularity is a scan, got 0");
  const keys = checkNumber(
    "workload",
    "keys",
    options.keys ?? (popularity === null ? 1 : keysOf(popularity)),
    { dimension: "one", integer: true, min: 1, max: 1e6 },
  );
  if (popularity !== null && keysOf(popularity) !== keys)
    throw new DomainError(
      `workload: keys must match the popularity's key count of ${keysOf(popularity)}, got ${keys}`,
    );
  return popularity === null || popularity.kind === "uniform" ? { keys } : { keys, popularity };
}

function buildWorkload(arrivals: ArrivalSpec, options: WorkloadOptions): WorkloadSpec {
  checkKeys("workload", "option", options, KEYS);
  const timeout =
    options.timeout === undefined ? null : parseQuantity("workload: timeout", options.timeout, "time");
  if (timeout !== null) checkNumber("workload", "timeout", timeout, { dimension: "time", above: 0 });
  const spec = {
    arrivals,
    payload: payloadOf(options.payload),
    reads: checkNumber("workload", "reads", options.reads ?? 0, { dimension: "one", min: 0, max: 1 }),
    ...keysAndPopularity(options),
    clients: clientLocations(options.clients),
    timeout,
    ...(options.retry === undefined ? {} : { retry: retryOf(options.retry) }),
    ...(options.semantics === undefined ? {} : { semantics: semanticsSpec(options.semantics) }),
    ...transactions(options),
  };
  if (spec.semantics === TRANSACTION && spec.popularity?.kind === "latest")
    throw new DomainError("workload: transactions insert no keys, so their popularity cannot be latest");
  const { clients, keys = options.popularity } = options;
  return withUnstated(withAttachedNotes<WorkloadSpec>(spec), {
    clients: clients === undefined,
    keys: keys === undefined,
  });
}

/** Records whether the clients and the keys are defaults, so that a comparison can warn of them. */
export const withUnstated = (
  spec: WorkloadSpec,
  { clients, keys }: Readonly<Record<"clients" | "keys", boolean>>,
): WorkloadSpec =>
  withOrigin(withOrigin(spec, "clients", { isDefault: clients }), "keys", { isDefault: keys });

/** Returns a field in which two workloads differ. Each system's default place for its clients is no difference. */
export function differingField(a: WorkloadSpec, b: WorkloadSpec): keyof WorkloadSpec | undefined {
  const areUsual = [a, b].every((one) => originOf(one, "clients").isUsual);
  const ignored = [
    "origin",
    ...(areUsual ? ["clients", "readsCrossLink", "writesCrossLink", "failsOver"] : []),
  ];
  return (Object.keys({ ...a, ...b }) as (keyof WorkloadSpec)[]).find(
    (key) => !ignored.includes(key) && canonicalJson(a[key] ?? null) !== canonicalJson(b[key] ?? null),
  );
}

/**
 * Maximum number of keys per transaction. There is a limit because a transaction takes a separate step for
 * each key.
 */
const MAX_TRANSACTION_SIZE = 1000;

function transactions({ transactionSize, semantics, keys, popularity }: WorkloadOptions) {
  if (transactionSize === undefined) return {};
  if (semantics !== undefined && semantics !== TRANSACTION)
    throw new DomainError(
      `workload: transactionSize needs the semantics ${TRANSACTION}, got ${show(semantics)}`,
    );
  const keyCount = keys ?? (popularity === undefined ? 1 : keysOf(popularity));
  checkNumber("workload", "transactionSize", transactionSize, {
    dimension: "one",
    integer: true,
    min: 1,
    max: Math.min(keyCount, MAX_TRANSACTION_SIZE),
  });
  return { semantics: TRANSACTION, transactionSize };
}

/**
 * Converts the `semantics` option to a spec, checking only its type. The name of the semantics is validated
 * later, when it is looked up.
 */
function semanticsSpec(given: NonNullable<WorkloadOptions["semantics"]>): SemanticsSpec {
  const spec: unknown = typeof given === "string" ? given : given?.spec;
  if (typeof spec === "string" || (spec !== null && typeof spec === "object")) return spec as SemanticsSpec;
  throw new DomainError(
    `workload: semantics must be a name such as "counter" or the result of defineSemantics, got ${show(given)}`,
  );
}

function rateOf(given: RateInput): number {
  const rate = parseQuantity("workload: rate", given, "rate");
  return checkNumber("workload", "rate", rate, { dimension: "rate", above: 0 });
}

function scheduleOf(
  given: readonly { readonly at: TimeInput; readonly rate: RateInput }[],
  every: TimeInput | undefined,
  mean: RateInput | undefined,
): ScheduleSpec {
  const where = "workload.schedule";
  for (const [i, point] of given.entries()) checkNestedKeys(where, `points[${i}]`, point, ["at", "rate"]);
  const times = given.map(({ at }) => parseQuantity(`${where}: at`, at, "time"));
  const points = given.map(({ rate }, i) => {
    const time = times[i];
    const before = times[i - 1];
    // A time may appear twice, which makes a step.
    const mayRepeat = i > 1 && before > times[i - 2];
    const least = i === 0 ? { min: 0, max: 0 } : mayRepeat ? { min: before } : { above: before };
    checkNumber(where, `at of point ${i}`, time, { dimension: "time", ...least });
    const value = parseQuantity(`${where}: rate`, rate, "rate");
    return [time, checkNumber(where, "rate", value, { dimension: "rate", min: 0 })] as const;
  });
  if (points.length < 2)
    throw new DomainError(
      `${where}: points must have at least 2 entries, got ${points.length} (for a constant rate, use workload.poisson)`,
    );
  const [end, last] = points[points.length - 1];
  const cycle =
    every === undefined
      ? null
      : checkNumber(where, "every", parseQuantity(`${where}: every`, every, "time"), {
          dimension: "time",
          min: end,
        });
  if (cycle === null && last === 0)
    throw new DomainError(
      `${where}: the last rate must be > 0 unless every is set, got 0: no more requests would arrive`,
    );
  const { whole } = new LoadSchedule({ points, every: cycle });
  if (!(whole > 0)) throw new DomainError(`${where}: at least one rate must be > 0, got ${show(points)}`);
  const rate = whole / (cycle ?? end);
  if (mean === undefined) return { process: "schedule", rate, points, every: cycle };
  const wanted = rateOf(mean);
  const scaled = points.map(([at, one]) => [at, (one * wanted) / rate] as const);
  return { process: "schedule", rate: wanted, points: scaled, every: cycle };
}

function replayOf(given: readonly TimeInput[], speed: number): ReplaySpec {
  const where = "workload.replay";
  checkNumber(where, "speed", speed, { dimension: "one", above: 0 });
  if (given.length < 2 || given.length > LIMITS.arrivals)
    throw new DomainError(
      `${where}: instants must have 2 to ${LIMITS.arrivals} entries, got ${given.length}`,
    );
  // Skip `parseQuantity` for plain numbers, because there may be millions of them.
  const secondsAt = (i: number): number => {
    const time = given[i];
    return typeof time === "number" && Number.isFinite(time)
      ? time
      : parseQuantity(`${where}: instants[${i}]`, time, "time");
  };
  const instants: number[] = [];
  let first = 0;
  let before = Number.NEGATIVE_INFINITY;
  for (let i = 0; i < given.length; i++) {
    const time = secondsAt(i);
    if (time < before)
      throw new DomainError(
        `${where}: instants must be in ascending order, got ${time} s after ${before} s at index ${i}`,
      );
    if (i === 0) first = time;
    instants.push((time - first) / speed);
    before = time;
  }
  const length = instants[instants.length - 1];
  // If all arrivals are simultaneous, the rate is undefined. Treat them as one batch per second.
  return {
    process: "replay",
    rate: length === 0 ? instants.length : (instants.length - 1) / length,
    instants,
  };
}

const members = {
  /**
   * Builds an open-loop workload with Poisson arrivals.
   *
   * @example
   * workload.poisson(1000, { payload: KiB(1) }).arrivals; // => { process: "poisson", rate: 1000 }
   * workload.poisson(1000, { popularity: popularity.zipf(500) }).keys; // => 500
   */
  poisson: (rate: RateInput, options: WorkloadOptions = {}): WorkloadSpec =>
    buildWorkload({ process: "poisson", rate: rateOf(rate) }, options),

  /** Builds an open-loop workload with evenly spaced arrivals. */
  deterministic: (rate: RateInput, options: WorkloadOptions = {}): WorkloadSpec =>
    buildWorkload({ process: "deterministic", rate: rateOf(rate) }, options),

  /**
   * Builds a bursty workload with exponential on and off periods.
   *
   * `rate` is the long-run mean, so the rate during a burst is higher.
   */
  onOff: (
    rate: RateInput,
    burst: { readonly on: TimeInput; readonly off: TimeInput },
    options: WorkloadOptions = {},
  ): WorkloadSpec => {
    checkNestedKeys("workload.onOff", "burst", burst, ["on", "off"]);
    const period = (name: "on" | "off"): number => {
      const mean = parseQuantity(`workload: ${name}`, burst[name], "time");
      return checkNumber("workload", name, mean, { dimension: "time", above: 0 });
    };
    return buildWorkload(
      { process: "on-off", rate: rateOf(rate), onMean: period("on"), offMean: period("off") },
      options,
    );
  },

  /**
   * Builds a workload of Poisson arrivals whose rate varies over time, for example over a day.
   *
   * The rate is interpolated linearly between points, and two points with the same time make a step. With
   * `every`, the schedule repeats with that period. Otherwise, the last rate continues. With `rate`, all rates are scaled to have that mean.
   *
   * @example
   * workload.schedule([{ at: 0, rate: 100 }, { at: "12 h", rate: 500 }], { every: "24 h" }).arrivals.process; // => "schedule"
   */
  schedule: (
    points: readonly { readonly at: TimeInput; readonly rate: RateInput }[],
    options: WorkloadOptions & { readonly every?: TimeInput; readonly rate?: RateInput } = {},
  ): WorkloadSpec => {
    const { every, rate, ...rest } = options;
    return buildWorkload(scheduleOf(points, every, rate), rest);
  },

  /**
   * Builds a workload that replays recorded arrival times.
   *
   * The recording repeats if the run needs more operations than it contains. A `speed` of 2 replays it twice
   * as fast.
   *
   * @param instants arrival times in ascending order. Only their differences matter.
   * @example
   * workload.replay([10, 10.5, 12]).arrivals; // => { process: "replay", rate: 1, instants: [0, 0.5, 2] }
   */
  replay: (
    instants: readonly TimeInput[],
    options: WorkloadOptions & { readonly speed?: number } = {},
  ): WorkloadSpec => {
    const { speed = 1, ...rest } = options;
    return buildWorkload(replayOf(instants, speed), rest);
  },

  /**
   * Builds a closed-loop workload in which each client thinks, sends one request, and waits for the reply.
   */
  closed: (
    clients: number,
    options: WorkloadOptions & { readonly think?: TimeInput | Distribution | DistributionSpec } = {},
  ): WorkloadSpec => {
    const { think, ...rest } = options;
    const drawn = toDistribution("workload: think", think ?? 0);
    if (drawn.minimum < 0) throw new DomainError(`workload: think must be >= 0 s, got ${drawn.describe()}`);
    checkNumber("workload", "clients", clients, { dimension: "one", integer: true, min: 1, max: 1e6 });
    return buildWorkload({ process: "closed", clients, think: drawn.spec }, rest);
  },

  /**
   * Builds a workload with several client roles, each with its own workload.
   *
   * Handlers can read the role from `operation.role`. Each role has its own latency metric, such as
   * `latencyOfProducers` for `producers`.
   *
   * @example
   * workload.roles({ writers: workload.poisson(10), readers: workload.poisson(30, { reads: 1 }) }).reads; // => 0.75
   */
  roles: (roles: Readonly<Record<string, WorkloadSpec>>): WorkloadSpec => roleLoad(roles),
};
type Members = typeof members;

/** The builder functions in `workload`. */
export interface WorkloadBuilders extends Members {}

/** Builders of workloads. All except `closed` are open-loop: arrival times do not depend on responses. */
export const workload: WorkloadBuilders = builders("workload", members);

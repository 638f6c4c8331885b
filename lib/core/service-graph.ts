/**
 * Services that call services, as data: what each request does at a service, step by step.
 *
 * The simulation and the formulas read the same description. The first service is the one that clients ask.
 */
import {
  type DistributionInput,
  type DistributionSpec,
  exponential,
  toDistribution,
} from "./distributions.ts";
import { DomainError, refuseStray, show, UsageError, unknownName } from "./errors.ts";
import { type NumberParameter, readNumber } from "./numbers.ts";
import type { TimeInput } from "./units.ts";

/** A call of another service. */
export interface CallInput {
  /** Name of the service. */
  readonly call: string;
  /** Time after which an attempt fails, including its wait for a pooled connection; default: never. */
  readonly timeout?: TimeInput;
  /** Further attempts after the first one; default 0. */
  readonly retries?: number;
  /** Longest pause before the first retry, doubled before each further one, drawn evenly from 0; default: no pause. */
  readonly backoff?: TimeInput;
  /** Retries allowed per call on average; default: no limit. */
  readonly budget?: number;
  /** Connections of each server to the service: more calls wait for one; default: no limit. */
  readonly pool?: number;
  /** Failed attempts in a row after which calls fail at once, and for how long; then one call tries again. */
  readonly breaker?: { readonly after: number; readonly for: TimeInput };
  /** Whether the call inherits its request's deadline and passes it on, so that the service drops expired requests. */
  readonly deadline?: boolean;
  /** Whether the request continues without an answer if the call fails. */
  readonly optional?: boolean;
  /** Whether each key has one server of the service, as in a sharded store; default: the servers take turns. */
  readonly byKey?: boolean;
  /** Time without an answer after which another server is asked, too; the first answer counts. Default: never. */
  readonly hedge?: TimeInput;
  /** Whether the call of a store reads; default: as the client's request does. */
  readonly reads?: boolean;
}

/** One step of a request. */
export type StepInput =
  /** Work of a worker: its mean (exponential), or its distribution. */
  | { readonly work: DistributionInput }
  | CallInput
  /** Calls side by side: the next step begins when all have ended. */
  | { readonly calls: readonly CallInput[] }
  /** Leaves a message for a service, which works on it when it has time; the request goes on at once. */
  | { readonly queue: string }
  /** Answers from the memory of this server if the key is there; the steps after it fill it. */
  | { readonly cache: { readonly entries: number; readonly expires?: TimeInput } };

export interface ServiceInput {
  readonly steps: readonly StepInput[];
  /** Servers of the service; default 1. */
  readonly servers?: number;
  /** Requests that a server works on at a time; default 1. */
  readonly workers?: number;
  /** Requests that wait at a server before more are refused; default: no limit. */
  readonly queue?: number;
  /** Requests that have waited longer are refused; default: none. */
  readonly shed?: TimeInput;
  /** Whether a worker serves others while its request waits for an answer; default false: it stays taken, as a thread does. */
  readonly async?: boolean;
  /** Place of its servers, with a table of round trips between places. */
  readonly at?: string;
}

/** A shipped protocol that keeps data, such as `raft` or `primary-backup`, as a service that others call. */
export interface StoreInput {
  readonly store: string;
  /** Nodes of the store; default 3. */
  readonly servers?: number;
  /** Settings of the protocol. */
  readonly settings?: Readonly<Record<string, unknown>>;
  readonly at?: string;
}

/** Services by name; clients ask the first one. */
export type ServicesInput = Readonly<Record<string, ServiceInput | StoreInput>>;

/** A call, complete: 0 and Infinity for what is not limited. */
export interface ServiceCall {
  /** Number of the call in the description, and of the service. */
  readonly id: number;
  readonly to: number;
  readonly timeout: number;
  readonly retries: number;
  readonly backoff: number;
  readonly budget: number;
  readonly pool: number;
  readonly breakAfter: number;
  readonly breakFor: number;
  readonly deadline: boolean;
  readonly optional: boolean;
  readonly byKey: boolean;
  readonly hedge: number;
  /** Null: as the client's request does. */
  readonly reads: boolean | null;
}

export type ServiceStep =
  | { readonly kind: "work"; readonly work: DistributionSpec; readonly mean: number }
  | { readonly kind: "calls"; readonly calls: readonly ServiceCall[] }
  | { readonly kind: "queue"; readonly calls: readonly ServiceCall[] }
  | { readonly kind: "cache"; readonly entries: number; readonly expires: number };

export interface Service {
  readonly name: string;
  readonly servers: number;
  readonly workers: number;
  readonly queue: number;
  readonly shed: number;
  readonly async: boolean;
  readonly at: string | null;
  /** What a store runs; null for workers that go through steps. */
  readonly store: { readonly protocol: string; readonly settings: Readonly<Record<string, unknown>> } | null;
  readonly steps: readonly ServiceStep[];
}

const CALL = [
  "call",
  "timeout",
  "retries",
  "backoff",
  "budget",
  "pool",
  "breaker",
  "deadline",
  "optional",
  "byKey",
  "hedge",
  "reads",
];
const SERVICE = ["steps", "servers", "workers", "queue", "shed", "async", "at"];
const STORE = ["store", "servers", "settings", "at"];
const STEPS = ["work", "call", "calls", "cache", "queue"];

const count = (min: number): NumberParameter => ({
  dimension: "one",
  integer: true,
  min,
  max: 1e6,
  meaning: "count",
});
const TIME: NumberParameter = { dimension: "time", min: 0, meaning: "time" };
const POSITIVE: NumberParameter = { dimension: "time", above: 0, meaning: "time" };
const SHARE: NumberParameter = { dimension: "one", min: 0, meaning: "share" };

/** Reads one service after another, with the place of every mistake. */
class Reader {
  private calls = 0;
  private readonly where: string;
  private readonly names: readonly string[];

  constructor(where: string, names: readonly string[]) {
    this.where = where;
    this.names = names;
  }

  service(name: string, given: ServiceInput | StoreInput): Service {
    if (given !== null && typeof given === "object" && "store" in given) return this.store(name, given);
    refuseStray(this.where, name, given, SERVICE);
    const { steps, servers, workers, queue, shed, async = false } = given;
    if (!Array.isArray(steps) || steps.length === 0)
      throw new DomainError(
        `${this.where}: ${name}.steps must be a list such as [{ work: "1 ms" }], got ${show(steps)}`,
      );
    return {
      name,
      servers: this.number(`${name}.servers`, servers, count(1), 1),
      workers: this.number(`${name}.workers`, workers, count(1), 1),
      queue: this.number(`${name}.queue`, queue, count(0), Number.POSITIVE_INFINITY),
      shed: this.number(`${name}.shed`, shed, TIME, Number.POSITIVE_INFINITY),
      async: this.flag(`${name}.async`, async),
      at: this.place(name, given.at),
      store: null,
      steps: steps.map((step: StepInput, i) => this.step(`${name}.steps[${i}]`, step)),
    };
  }

  private store(name: string, given: StoreInput): Service {
    refuseStray(this.where, name, given, STORE);
    const { store: protocol, settings = {} } = given;
    const limit = Number.POSITIVE_INFINITY;
    return {
      name,
      servers: this.number(`${name}.servers`, given.servers, count(1), 3),
      workers: limit,
      queue: limit,
      shed: limit,
      async: true,
      steps: [],
      at: this.place(name, given.at),
      store: { protocol: String(protocol), settings },
    };
  }

  private place(name: string, at: unknown): string | null {
    if (at === undefined) return null;
    if (typeof at === "string") return at;
    throw new DomainError(`${this.where}: ${name}.at must be the name of a place, got ${show(at)}`);
  }

  private step(place: string, step: StepInput): ServiceStep {
    const kind = STEPS.find((one) => step !== null && typeof step === "object" && one in step);
    if (kind === undefined)
      throw new DomainError(
        `${this.where}: ${place} must have one of ${STEPS.join(", ")}, got ${show(step)}`,
      );
    if ("call" in step) return { kind: "calls", calls: [this.call(place, step)] };
    refuseStray(this.where, place, step, [kind]);
    if ("queue" in step) return { kind: "queue", calls: [this.call(place, { call: step.queue })] };
    if ("calls" in step) {
      if (!Array.isArray(step.calls) || step.calls.length === 0)
        throw new DomainError(
          `${this.where}: ${place}.calls must be a list of calls, got ${show(step.calls)}`,
        );
      return { kind: "calls", calls: step.calls.map((call, i) => this.call(`${place}.calls[${i}]`, call)) };
    }
    if ("cache" in step) {
      refuseStray(this.where, `${place}.cache`, step.cache, ["entries", "expires"]);
      const { entries, expires } = step.cache;
      return {
        kind: "cache",
        entries: this.number(`${place}.cache.entries`, entries, { ...count(1), max: 1e7 }),
        expires: this.number(`${place}.cache.expires`, expires, TIME, Number.POSITIVE_INFINITY),
      };
    }
    const law = toDistribution(`${this.where}: ${place}.work`, step.work);
    if (!(law.mean > 0)) throw new DomainError(`${this.where}: ${place}.work must be > 0 s, got ${law.mean}`);
    const isMean = typeof step.work === "number" || law.spec.distribution === "deterministic";
    const isStated =
      typeof step.work === "object" || (typeof step.work === "string" && step.work.includes("("));
    return {
      kind: "work",
      work: isMean && !isStated ? exponential(law.mean).spec : law.spec,
      mean: law.mean,
    };
  }

  private call(place: string, given: CallInput): ServiceCall {
    refuseStray(this.where, place, given, CALL);
    const to = this.names.indexOf(given.call);
    if (to < 0) throw unknownName(this.where, `service of ${place}`, String(given.call), this.names);
    const { breaker, retries, timeout } = given;
    if (breaker !== undefined) refuseStray(this.where, `${place}.breaker`, breaker, ["after", "for"]);
    const limit = Number.POSITIVE_INFINITY;
    return {
      id: this.calls++,
      to,
      timeout: this.number(`${place}.timeout`, timeout, POSITIVE, limit),
      retries: this.number(`${place}.retries`, retries, count(0), 0),
      backoff: this.number(`${place}.backoff`, given.backoff, TIME, 0),
      budget: this.number(`${place}.budget`, given.budget, SHARE, limit),
      pool: this.number(`${place}.pool`, given.pool, count(1), limit),
      breakAfter: this.number(`${place}.breaker.after`, breaker?.after, count(1), limit),
      breakFor: breaker === undefined ? 0 : this.number(`${place}.breaker.for`, breaker.for, TIME),
      deadline: this.flag(`${place}.deadline`, given.deadline ?? false),
      optional: this.flag(`${place}.optional`, given.optional ?? false),
      byKey: this.flag(`${place}.byKey`, given.byKey ?? false),
      hedge: this.number(`${place}.hedge`, given.hedge, POSITIVE, limit),
      reads: given.reads === undefined ? null : this.flag(`${place}.reads`, given.reads),
    };
  }

  private number(place: string, given: unknown, p: NumberParameter, otherwise?: number): number {
    if (given === undefined && otherwise !== undefined) return otherwise;
    return readNumber(this.where, place, given, p);
  }

  private flag(place: string, given: unknown): boolean {
    if (typeof given === "boolean") return given;
    throw new DomainError(`${this.where}: ${place} must be true or false, got ${show(given)}`);
  }
}

/** Calls of other services, those included whose answers nobody waits for. */
export const callsOf = ({ steps }: Service): readonly ServiceCall[] =>
  steps.flatMap((step) => (step.kind === "calls" || step.kind === "queue" ? step.calls : []));

/**
 * Reads and checks a description: an object, or its JSON.
 *
 * @throws UsageError for unknown names, services without callers and calls in a circle; DomainError for wrong values
 */
export function readServices(where: string, given: ServicesInput | string): readonly Service[] {
  const input = typeof given === "string" ? fromJson(where, given) : given;
  if (input === null || typeof input !== "object" || Array.isArray(input) || Object.keys(input).length === 0)
    throw new DomainError(`${where}: services must be { NAME: { steps: [...] } }, got ${show(input)}`);
  const names = Object.keys(input);
  const reader = new Reader(where, names);
  const services = names.map((name) => reader.service(name, input[name]));
  const called = new Set<number>();
  const visit = (at: number, path: readonly number[]): void => {
    if (path.includes(at))
      throw new UsageError(
        `${where}: services must not call each other in a circle, got ${[...path, at].map((i) => names[i]).join(" → ")}`,
      );
    if (called.has(at)) return;
    for (const { to } of callsOf(services[at])) visit(to, [...path, at]);
    called.add(at);
  };
  visit(0, []);
  const idle = names.find((_, i) => !called.has(i));
  if (idle !== undefined)
    throw new UsageError(
      `${where}: ${idle} must be called by a service that ${names[0]} reaches, got no call`,
    );
  return services;
}

function fromJson(where: string, text: string): ServicesInput {
  try {
    return JSON.parse(text);
  } catch (error) {
    throw new DomainError(`${where}: services must be JSON, got ${(error as Error).message}`);
  }
}

/** First node of each service; node 0 is the clients' side. */
export function firstNodes(services: readonly Service[]): readonly number[] {
  let next = 1;
  return services.map(({ servers }) => {
    next += servers;
    return next - servers;
  });
}

/** Nodes of a description: one at which clients ask, and every server. */
export const nodesOf = (services: readonly Service[]): number =>
  services.reduce((sum, { servers }) => sum + servers, 1);

/** Parses and validates the steps and calls of a deployment's description. */

import { isFields } from "../collections/records.ts";
import { exponential, toDistribution } from "../distributions.ts";
import { checkNestedKeys, DomainError, show } from "../errors.ts";
import type { CallInput, DurationInput, EndpointInput, StepFields, StepInput } from "./description.ts";
import { count, type FieldReader, POSITIVE_TIME, SHARE, TIME, UNLIMITED } from "./fields.ts";
import type { Duration, ServiceCall, ServiceStep, Steps } from "./graph.ts";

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
  "endpoint",
  "steps",
  "delay",
];
const KINDS = [
  ...(["work", "call", "calls", "cache", "queue", "wait", "parallel", "oneOf", "repeat", "hold"] as const),
  "background",
] as const;
const BODIES: Readonly<Record<string, readonly string[]>> = { repeat: ["steps", "fanOut"], hold: ["steps"] };
const STEP_LIST = 'a list such as [{ work: "1 ms" }]';
const MAX_ROUNDS = 10_000;

/** The service that runs a step, and the targets to which it holds a connection at that point. */
export interface Scope {
  readonly service: number;
  readonly held: readonly number[];
}

/** A call whose `steps` are filled in once all services have been read. */
export interface OpenCall {
  readonly call: Omit<ServiceCall, "steps"> & { steps: Steps };
  readonly path: string;
  readonly endpoint: string | undefined;
}

export class StepReader {
  /** The steps and calls of each service. They include the steps that callers state for it. */
  readonly allSteps: readonly Map<string, ServiceStep>[];
  readonly calls: readonly ServiceCall[][];
  readonly open: OpenCall[] = [];
  isTraced = false;
  private nextId = 0;
  private readonly fields: FieldReader;
  private readonly slowdowns: readonly number[];
  private readonly timeouts: readonly ReadonlyMap<number, number>[];

  /** @param timeouts each service's default timeouts by target */
  constructor(
    fields: FieldReader,
    slowdowns: readonly number[],
    timeouts: readonly ReadonlyMap<number, number>[],
  ) {
    this.timeouts = timeouts;
    this.fields = fields;
    this.slowdowns = slowdowns;
    this.allSteps = slowdowns.map(() => new Map());
    this.calls = slowdowns.map(() => []);
  }

  steps(path: string, given: readonly StepInput[] | undefined, scope: Scope, mayBeEmpty = false): Steps {
    if (mayBeEmpty && Array.isArray(given) && given.length === 0) return [];
    return this.fields.list(path, given, STEP_LIST).map((input, i) => {
      const step = this.step(`${path}[${i}]`, input as StepFields, scope);
      this.allSteps[scope.service].set(`${path}[${i}]`, step);
      return step;
    });
  }

  endpoint(path: string, given: EndpointInput, scope: Scope): Steps {
    checkNestedKeys(this.fields.where, path, given, given?.traces === undefined ? ["steps"] : ["traces"]);
    if (given.traces === undefined) return this.steps(`${path}.steps`, given.steps, scope);
    this.isTraced = true;
    return [this.branches(`${path}.traces`, given.traces, "requests", scope)];
  }

  /** Reads a call. The clients' calls have no scope, and negative IDs. */
  call(path: string, given: CallInput, scope: Scope | null, id = this.nextId++): ServiceCall {
    const { fields } = this;
    checkNestedKeys(fields.where, path, given, CALL);
    const to = fields.service(path, given.call);
    const { breaker, endpoint, steps } = given;
    if (breaker !== undefined) checkNestedKeys(fields.where, `${path}.breaker`, breaker, ["after", "for"]);
    const timeout = scope === null ? undefined : this.timeouts[scope.service].get(to);
    const call: OpenCall["call"] = {
      id,
      to,
      steps: [],
      delay: given.delay === undefined ? null : this.duration(`${path}.delay`, given.delay, 1),
      isHeld: scope?.held.includes(to) ?? false,
      timeout: fields.number(`${path}.timeout`, given.timeout, POSITIVE_TIME, timeout ?? UNLIMITED),
      retries: fields.number(`${path}.retries`, given.retries, count(0), 0),
      backoff: fields.number(`${path}.backoff`, given.backoff, TIME, 0),
      budget: fields.number(`${path}.budget`, given.budget, SHARE, UNLIMITED),
      pool: fields.number(`${path}.pool`, given.pool, count(1), UNLIMITED),
      breakAfter: fields.number(`${path}.breaker.after`, breaker?.after, count(1), UNLIMITED),
      breakFor: breaker === undefined ? 0 : fields.number(`${path}.breaker.for`, breaker.for, TIME),
      deadline: fields.flag(`${path}.deadline`, given.deadline),
      optional: fields.flag(`${path}.optional`, given.optional),
      byKey: fields.flag(`${path}.byKey`, given.byKey),
      hedge: fields.number(`${path}.hedge`, given.hedge, POSITIVE_TIME, UNLIMITED),
      reads: given.reads === undefined ? null : fields.flag(`${path}.reads`, given.reads),
    };
    if (scope !== null) this.calls[scope.service].push(call);
    if (steps === undefined) this.open.push({ call, path, endpoint });
    else if (endpoint !== undefined) throw fields.invalid(`${path}.endpoint`, "omitted with steps", endpoint);
    else call.steps = this.steps(`${path}.steps`, steps, { service: to, held: [] });
    return call;
  }

  private step(path: string, step: StepFields, scope: Scope): ServiceStep {
    const { fields } = this;
    const kind = KINDS.find((one) => isFields(step) && one in step);
    if (kind === undefined)
      throw new DomainError(
        `${fields.where}: ${path} must have one of ${KINDS.join(", ")}, got ${show(step)}`,
      );
    if (kind === "call") return { kind: "calls", calls: [this.call(path, step, scope)] };
    checkNestedKeys(fields.where, path, step, [kind, ...(BODIES[kind] ?? [])]);
    const at = `${path}.${kind}`;
    switch (kind) {
      case "work":
        return { kind, time: this.duration(at, step.work, this.slowdowns[scope.service]) };
      case "wait":
        return { kind, time: this.duration(at, step.wait, 1) };
      case "queue":
        return { kind, calls: [this.call(path, { call: step.queue }, scope)] };
      case "calls": {
        const calls = fields.list(at, step.calls, "a list of calls");
        return { kind, calls: calls.map((call, i) => this.call(`${at}[${i}]`, call, scope)) };
      }
      case "cache":
        checkNestedKeys(fields.where, at, step.cache, ["entries", "expires"]);
        return {
          kind,
          entries: fields.number(`${at}.entries`, step.cache.entries, count(1, 1e7)),
          expires: fields.number(`${at}.expires`, step.cache.expires, TIME, UNLIMITED),
        };
      case "oneOf":
        return this.branches(at, step.oneOf, "weight", scope);
      case "parallel": {
        const lanes = fields.list(at, step.parallel, "a list of lists of steps");
        const read = lanes.map((lane, i) => this.steps(`${at}[${i}]`, lane, scope));
        return { kind, blocks: read.map((steps) => ({ steps, times: 1 })) };
      }
      case "background":
        return {
          kind,
          blocks: [{ steps: this.steps(at, step.background, { ...scope, held: [] }), times: 1 }],
        };
      case "hold":
        return this.hold(path, step, scope);
      case "repeat":
        return this.repeat(path, step, scope);
    }
  }

  private hold(path: string, step: StepFields, { service, held }: Scope): ServiceStep {
    const to = this.fields.service(`${path}.hold`, step.hold);
    // Requests that each hold one connection and wait for a second can deadlock the pool.
    if (held.includes(to))
      throw this.fields.invalid(`${path}.hold`, "a target that is not held yet", step.hold);
    const steps = this.steps(`${path}.steps`, step.steps, { service, held: [...held, to] });
    return { kind: "hold", to, blocks: [{ steps, times: 1 }] };
  }

  private repeat(path: string, step: StepFields, scope: Scope): ServiceStep {
    const { fields } = this;
    const counts = fields
      .list(`${path}.repeat`, [step.repeat].flat(), "a number or a list of numbers")
      .map((one) => fields.number(`${path}.repeat`, one, count(0, MAX_ROUNDS)));
    const times = counts.reduce((sum, one) => sum + one, 0) / counts.length;
    const blocks = [{ steps: this.steps(`${path}.steps`, step.steps, scope), times }];
    return { kind: "repeat", blocks, counts, fanOut: fields.flag(`${path}.fanOut`, step.fanOut) };
  }

  private branches<Weight extends "weight" | "requests">(
    path: string,
    given: readonly (Readonly<Record<Weight, number>> & { readonly steps: readonly StepInput[] })[],
    weight: Weight,
    scope: Scope,
  ): ServiceStep {
    const { fields } = this;
    const weights = fields.list(path, given, `a list of { ${weight}, steps }`).map((branch, i) => {
      checkNestedKeys(fields.where, `${path}[${i}]`, branch, [weight, "steps"]);
      return fields.number(`${path}[${i}].${weight}`, branch[weight], SHARE);
    });
    const total = weights.reduce((sum, one) => sum + one, 0);
    if (total === 0) throw fields.invalid(`the total ${weight} of ${path}`, "> 0", 0);
    const blocks = given.map(({ steps }, i) => ({
      steps: this.steps(`${path}[${i}].steps`, steps, scope, true),
      times: weights[i] / total,
    }));
    return { kind: "oneOf", blocks, replays: weight === "requests" ? total : 0 };
  }

  private duration(path: string, given: DurationInput, factor: number): Duration {
    const { where } = this.fields;
    if (isFields(given) && "ms" in given) return this.recorded(path, given as { ms: number[] }, factor);
    const stated = toDistribution(`${where}: ${path}`, given as Exclude<DurationInput, { ms: unknown }>);
    if (!(stated.mean > 0)) throw new DomainError(`${where}: ${path} must be > 0 s, got ${stated.mean}`);
    const isStated = typeof given === "object" || (typeof given === "string" && given.includes("("));
    const { spec, mean, variance } =
      stated.spec.distribution === "deterministic" && !isStated ? exponential(stated.mean) : stated;
    return {
      distribution: factor === 1 ? spec : { distribution: "scaled", of: spec, factor },
      recorded: [],
      mean: factor * mean,
      variance: factor ** 2 * variance,
    };
  }

  private recorded(path: string, given: { readonly ms: readonly number[] }, factor: number): Duration {
    checkNestedKeys(this.fields.where, path, given, ["ms"]);
    const recorded = this.fields.list(`${path}.ms`, given.ms, "a list of milliseconds").map((ms, i) => {
      if (Number.isFinite(ms) && ms >= 0) return (factor * ms) / 1000;
      throw this.fields.invalid(`${path}.ms[${i}]`, "a number >= 0", ms);
    });
    const mean = recorded.reduce((sum, one) => sum + one, 0) / recorded.length;
    const variance = recorded.reduce((sum, one) => sum + (one - mean) ** 2, 0) / recorded.length;
    return { distribution: null, recorded, mean, variance };
  }
}

/** The grid of balancing policies by names: what a notebook and the command ask for. */
import { refuseMisplaced, show, UsageError, unknownName } from "../../core/errors.ts";
import { checkNumber } from "../../core/parameters.ts";
import { processors } from "../../runs/builtin.ts";
import { LOADS, POLICIES, SIZES } from "./cases.ts";
import { type Grid, runGrid } from "./run-grid.ts";

/** Which part of the grid, and how it is run. */
export interface PolicyGridOptions {
  /** Policies by name; default: all. */
  readonly policies?: readonly string[];
  /** Numbers of servers, of 2, 10 and 100; default: all. */
  readonly servers?: readonly number[];
  /** Utilisations, of 0.5, 0.7, 0.9 and 0.95; default: all. */
  readonly loads?: readonly number[];
  /** Times as many operations as usual; default 1. */
  readonly effort?: number;
  /** Message by message on the engine, instead of queues alone; default false. */
  readonly messages?: boolean;
  /** Threads; default: all cores. */
  readonly workers?: number;
  /** Where they run: `threads`, the default, or the workers of a Redis, as in `study.run`. */
  readonly on?: string | undefined;
  /** Stops the grid: points that are finished are judged all the same. */
  readonly signal?: AbortSignal;
  readonly progress?: (fraction: number, text: string) => void;
}

const KEYS = ["policies", "servers", "loads", "effort", "messages", "workers", "on", "signal", "progress"];

/**
 * Compares balancing policies with their theory, and with each other where one is said to wait less.
 *
 * One dispatcher, equal exponential servers, Poisson arrivals, a network that takes no time; times are in services.
 *
 * @throws UsageError for policies, sizes and loads that are not in the grid
 * @example (await policyGrid({ policies: ["random"], servers: [2], loads: [0.5], effort: 0.2 })).rows[0].theory.time; // => 2
 */
export function policyGrid(options: PolicyGridOptions = {}): Promise<Grid> {
  refuseMisplaced("policies", "option", options, KEYS);
  const { policies = [], effort = 1, messages = false, workers = processors(), on, progress } = options;
  const known = POLICIES.map(({ policy }) => policy as string);
  for (const name of policies)
    if (!known.includes(name)) throw unknownName("policies", "policy", name, known);
  const loads = listed(
    "loads",
    options.loads,
    LOADS.map(({ rho }) => rho),
  );
  const rule = { dimension: "one", above: 0, max: 1000, meaning: "factor" } as const;
  return runGrid({
    policies: policies.length === 0 ? POLICIES : POLICIES.filter(({ policy }) => policies.includes(policy)),
    sizes: listed("servers", options.servers, SIZES),
    loads: LOADS.filter(({ rho }) => loads.includes(rho)),
    effort: checkNumber("policies", "effort", effort, rule),
    messages,
    workers,
    on,
    signal: options.signal ?? new AbortController().signal,
    ...(progress === undefined ? {} : { progress }),
  });
}

function listed(
  name: string,
  given: readonly number[] | undefined,
  known: readonly number[],
): readonly number[] {
  for (const value of given ?? [])
    if (!known.includes(value))
      throw new UsageError(`policies: ${name} must be of ${known.join(", ")}, got ${show(value)}`);
  return given ?? known;
}

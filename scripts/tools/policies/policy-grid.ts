/** The public entry point of the load balancing policy grid, used by notebooks and the command line. */
import { checkKeys, show, UsageError, unknownName } from "../../../lib/core/errors.ts";
import { checkNumber } from "../../../lib/core/settings/parameters.ts";
import { processors } from "../../../lib/runs/builtin.ts";
import { LOADS, POLICIES, SIZES } from "./cases.ts";
import { type Grid, runGrid } from "./run-grid.ts";

/** Options for `policyGrid`: which part of the grid to run, and how. */
export interface PolicyGridOptions {
  /** Names of the policies to run. Defaults to all. */
  readonly policies?: readonly string[];
  /** Server counts, chosen from 2, 10, and 100. Defaults to all. */
  readonly servers?: readonly number[];
  /** Utilizations, chosen from 0.5, 0.7, 0.9, and 0.95. Defaults to all. */
  readonly loads?: readonly number[];
  /** Multiplier for the number of operations. Defaults to 1. */
  readonly effort?: number;
  /** Whether to simulate every message instead of only the queues. Defaults to false. */
  readonly messages?: boolean;
  /** Number of worker threads. Defaults to the number of cores. */
  readonly workers?: number;
  /** The backend, as in `study.run`: `threads` (the default) or Redis workers. */
  readonly on?: string | undefined;
  /** Aborts the run. Points that have already finished are still evaluated. */
  readonly signal?: AbortSignal;
  readonly progress?: (fraction: number, text: string) => void;
}

const KEYS = ["policies", "servers", "loads", "effort", "messages", "workers", "on", "signal", "progress"];

/**
 * Simulates load balancing policies and compares their latency with theory and with each other.
 *
 * The setup is one dispatcher, identical exponential servers, Poisson arrivals, and no network delay. Times
 * are in mean service times.
 *
 * @throws UsageError for a policy, server count, or utilization that is not in the grid
 */
export function policyGrid(options: PolicyGridOptions = {}): Promise<Grid> {
  checkKeys("policies", "option", options, KEYS);
  const { policies = [], effort = 1, messages = false, workers = processors(), on, progress } = options;
  const known = POLICIES.map(({ policy }) => policy as string);
  for (const name of policies)
    if (!known.includes(name)) throw unknownName("policies", "policy", name, known);
  const loads = listed(
    "loads",
    options.loads,
    LOADS.map(({ rho }) => rho),
  );
  const rule = { dimension: "one", above: 0, max: 1000 } as const;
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
      throw new UsageError(`policies: ${name} must be chosen from ${known.join(", ")}, got ${show(value)}`);
  return given ?? known;
}

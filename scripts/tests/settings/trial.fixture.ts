/** Runs a small seeded simulation from command-line settings, and reduces it to a fingerprint of its numbers. */
import { createHash } from "node:crypto";
import { DomainError, LimitError, UsageError } from "../../../lib/core/errors.ts";
import { hasClients } from "../../../lib/core/spec/no-clients.ts";
import { type IdleSetting, idleSettings } from "../../../lib/protocols/idle-settings.ts";
import type { SimulateInput } from "../../../lib/scenario/input.ts";
import { readSystem } from "../../../lib/scenario/systems.ts";
import { type RunResult, simulateRun } from "../../../lib/simulation/timed/run.ts";

export interface Scenario {
  /** Name of a protocol or product. */
  readonly name: string;
  readonly set: Readonly<Record<string, string>>;
  readonly faults: readonly string[];
  /** Simulated duration of a run without clients. A run with clients may last three times as long. */
  readonly seconds: number;
}

export interface Trial {
  /** Hash of the run's results, or "violation" if an invariant was violated. */
  readonly fingerprint: string;
  readonly idle: readonly IdleSetting[];
}

const OPERATIONS = 80;
const MOST_EVENTS = 3e5;

export const withSettings = (scenario: Scenario, set: Scenario["set"]): Scenario => ({
  ...scenario,
  set: { ...scenario.set, ...set },
});

/** Formats a scenario as `protolab simulate` arguments, for failure messages. */
export const commandOf = ({ name, set, faults }: Scenario): string =>
  [
    name,
    ...Object.entries(set).map(([key, text]) => `'${key}=${text}'`),
    ...faults.map((f) => `--fault '${f}'`),
  ].join(" ");

/** Parses a scenario's settings and faults. Returns null if they are rejected. */
export function inputOf({ name, set, faults }: Scenario): SimulateInput | null {
  try {
    const texts = Object.entries(set).map(([key, text]) => `${key}=${text}`);
    return readSystem("simulate", name, texts, faults);
  } catch (error) {
    if (error instanceof DomainError || error instanceof UsageError) return null;
    throw error;
  }
}

const trials = new Map<string, Trial | null>();

/**
 * Runs a scenario, with caching. Returns null if the settings are rejected or the run exceeds the event
 * limit.
 */
export function trialOf(scenario: Scenario): Trial | null {
  const key = JSON.stringify(scenario);
  if (!trials.has(key)) trials.set(key, simulate(scenario));
  return trials.get(key) ?? null;
}

function simulate(scenario: Scenario): Trial | null {
  const input = inputOf(scenario);
  if (input === null) return null;
  const { protocol, system, workload, decidesOnce } = input;
  const isLoaded = hasClients(workload);
  try {
    const run = simulateRun(protocol, system, isLoaded ? workload : null, {
      seed: 1,
      operations: decidesOnce ? 8 : OPERATIONS,
      history: "keep",
      maxSeconds: (isLoaded ? 3 : 1) * scenario.seconds,
      maxEvents: MOST_EVENTS,
    });
    const maySaturate = run.load?.resources.some(({ utilization }) => utilization > 0.9) ?? true;
    return { fingerprint: fingerprintOf(run), idle: idleSettings(system, workload, maySaturate) };
  } catch (error) {
    if (error instanceof LimitError || error instanceof UsageError) return null;
    if (!(error instanceof DomainError)) throw error;
    return /invariant/.test(error.message)
      ? { fingerprint: "violation", idle: idleSettings(system, workload) }
      : null;
  }
}

/**
 * Hashes a run's results, rounded to 9 significant digits because summation order can change the last ones.
 */
function fingerprintOf(run: RunResult): string {
  const { history, messages, utilisation, own, diskWrites, operations, throughput } = run;
  const requests = history.map(({ invoked, completed, outcome, value }) => [
    invoked,
    completed,
    outcome,
    value,
  ]);
  const numbers = [requests, messages.sentByKind, utilisation, own, diskWrites, operations, throughput];
  const text = JSON.stringify(numbers, (_, value) =>
    typeof value === "number" ? value.toPrecision(9) : value,
  );
  return createHash("sha256").update(text).digest("hex");
}

/** Runs a simulation briefly, to observe what it does. */
import { Memo } from "../../core/collections/memo.ts";
import { DomainError, isRejection, LimitError } from "../../core/errors.ts";
import type { Settings } from "../../core/settings/setting-texts.ts";
import { silently } from "../../core/silently.ts";
import { hasClients } from "../../core/spec/no-clients.ts";
import { type OwnProtocol, ownProtocol } from "../../protocols/registry.ts";
import { locatedMessage } from "../../runs/code/own-error.ts";
import { probedProtocol } from "../../runs/code/protocol-code.ts";
import type { WithProcesses } from "../../simulation/processes/engine.ts";
import { TimeEvidence } from "../../simulation/processes/time-evidence.ts";
import { simulateWith } from "../../simulation/timed/run.ts";
import { readSimulateInput } from "../input.ts";

export interface Trial extends Partial<Pick<WithProcesses, "world" | "window">> {
  /** The mistake in the settings or in the run, if there was one. */
  readonly error?: unknown;
  /** Whether the run changed variables outside the simulation's function. */
  readonly changesVariables?: boolean;
}

interface TrialOptions {
  readonly settings?: Settings;
  readonly isDistorted?: boolean;
  /** Whether a tenth of the usual length is enough. */
  readonly isBrief?: boolean;
}

/** Numbers of requests and of events after which a trial ends. */
const OPERATIONS = 2000;
const EVENTS = 2e5;

export function runTrial(
  own: OwnProtocol,
  { settings = {}, isDistorted = false, isBrief }: TrialOptions = {},
): Trial {
  const { protocol } = own;
  const part = isBrief ? 0.1 : 1;
  let found: Trial = {};
  try {
    const { system, workload, duration } = readSimulateInput(protocol, settings, [], "simulation");
    const [load, length] = hasClients(workload)
      ? [workload, { operations: part * OPERATIONS }]
      : [null, duration && { maxSeconds: duration }];
    const options = { seed: 1, history: "off", maxEvents: part * EVENTS, ...length } as const;
    const copy = probedProtocol(system);
    const watch = (engine: object): void => {
      const { world, window } = engine as WithProcesses;
      world.evidence = new TimeEvidence(world.scheduler, isDistorted);
      found = { world, window };
    };
    try {
      silently(() => simulateWith(watch, copy, system, load, options));
    } finally {
      // A copy is rebuilt once a run has modified it.
      found = { ...found, changesVariables: probedProtocol(system) !== copy };
    }
    return found;
  } catch (error) {
    if (error instanceof LimitError && found.world) return found;
    return { ...found, error: isRejection(error) ? error : new DomainError(locatedMessage(own, error)) };
  }
}

const counts = new WeakMap<object, Memo<number>>();

/** Whether a simulation's own setting takes only whole numbers: it rejects a fraction, or rounds it. */
export function isCountSetting(name: string, key: string): boolean {
  const own = ownProtocol(name);
  const parameter = own?.protocol.processes && own.protocol.parameters[key];
  if (
    !own ||
    !parameter ||
    Reflect.get(parameter, "dimension") !== "one" ||
    !Number.isInteger(parameter.default)
  )
    return false;
  const courseAt = (more: number): string | null => {
    const { world, error } = runTrial(own, {
      settings: { [key]: String(Number(parameter.default) + more) },
      isBrief: true,
    });
    return error || !world
      ? null
      : JSON.stringify([world.scheduler.now, ...world.quantities.totals(world.scheduler.now, true)]);
  };
  const known = counts.get(own.protocol) ?? new Memo<number>(1000);
  counts.set(own.protocol, known);
  const isCount = (): boolean => {
    const first = courseAt(0.1);
    return (
      first === courseAt(0.4) &&
      [1, 0].some((whole) => ![first, null].includes(courseAt(whole)) && (first !== null || whole === 1))
    );
  };
  return known.get(key, () => Number(isCount())) === 1;
}

/** `simulation`, which defines a system as processes. */

import type { Distribution } from "../core/distributions.ts";
import { DomainError, isRejection, LimitError, show, UsageError } from "../core/errors.ts";
import { silently } from "../core/silently.ts";
import { hasClients } from "../core/spec/no-clients.ts";
import { builderOf, checkName, makeProtocol, type OwnSystemBuilder } from "../protocols/define-protocol.ts";
import { callerLocation } from "../protocols/defined-at.ts";
import { filesOfCode, thrownByHandler } from "../protocols/handler-error.ts";
import { protocolIndex } from "../protocols/index.ts";
import type { ProcessDefinition } from "../protocols/process-protocol.ts";
import type { SettingDefaults } from "../protocols/process-settings.ts";
import { freeName, type OwnProtocol, registerProtocol } from "../protocols/registry.ts";
import type { SharedSettings } from "../protocols/settings/names.ts";
import { currentCode, probedProtocol } from "../runs/code/protocol-code.ts";
import type { WithProcesses } from "../simulation/processes/engine.ts";
import { ProcessMistake, type QuantityInfos } from "../simulation/processes/model.ts";
import type { Sim } from "../simulation/processes/sim.ts";
import { simulateWith } from "../simulation/timed/run.ts";
import type { ScenarioDefinition } from "../study/scenario-study.ts";
import { readSimulateInput } from "./input.ts";
import { factsInSource } from "./process-source.ts";
import { scenario } from "./scenario.ts";

type Digit = 0 | 1 | 2 | 3 | 4 | 5 | 6 | 7 | 8 | 9;

/** The type of a setting in `sim.settings`, given that of its default. */
type ValueFor<Default> = Default extends
  | number
  | `${"" | "-"}${Digit}${string}`
  | ((settings: never) => unknown)
  ? number
  : Default extends `${string}(${string})` | Distribution
    ? Distribution
    : Default extends readonly string[]
      ? Default[number]
      : Default extends readonly number[]
        ? readonly number[]
        : Default extends boolean
          ? boolean
          : string extends Default
            ? // biome-ignore lint/suspicious/noExplicitAny: a text in a variable may be a quantity, a distribution, or a word
              any
            : string;

/** The `sim.settings` of a simulation with these defaults. */
export type SimSettings<Defaults> = { readonly [Key in keyof Defaults]: ValueFor<Defaults[Key]> };

/** A simulation. Pass it to `study` or `runOnce`, or to `scenario` for other settings or faults. */
export type Simulation<Defaults = unknown> = OwnSystemBuilder &
  ScenarioDefinition<
    Omit<SharedSettings, keyof Defaults> & { readonly [Key in keyof Defaults]?: number | string | boolean }
  >;

/** Facts under which every valid setting is accepted. */
const NOTHING_KNOWN = { hasNodes: true, hasArrivals: true, hasRounds: false, quantities: {} };
/** Number of events after which the trial run ends. */
const PROBE_EVENTS = 2e5;

/** Runs the simulation briefly at its defaults. That finds its mistakes early, and its quantities with their units. */
function probe({ protocol, place }: OwnProtocol): QuantityInfos {
  const { system, workload, duration } = readSimulateInput(protocol, {}, [], "simulation");
  const [load, length] = hasClients(workload)
    ? [workload, { operations: 2000 }]
    : [null, duration && { maxSeconds: duration }];
  const options = { seed: 1, history: "off", maxEvents: PROBE_EVENTS, ...length } as const;
  const [code, engines] = [currentCode(protocol.name), [] as WithProcesses[]];
  const copy = probedProtocol(system);
  try {
    silently(() =>
      simulateWith((engine) => engines.push(engine as WithProcesses), copy, system, load, options),
    );
  } catch (error) {
    if (isRejection(error)) throw error;
    const files = code === undefined ? [place?.file ?? "?"] : filesOfCode(code);
    if (!(error instanceof LimitError)) throw new DomainError(thrownByHandler(protocol, error, files));
  }
  // A copy is rebuilt once a run has modified it.
  if (probedProtocol(system) !== copy)
    console.error(
      `${protocol.name} changes variables outside its function. Each run of a study has its own copy of them, so your script will not see the changes; report values with sim.record or sim.count`,
    );
  const [{ world, window }] = engines;
  world.checkUnits();
  const { quantities } = world.quantities.between(new Map(), new Map(), 1, window.showsRates);
  return Object.fromEntries(Object.entries(quantities).filter(([, { part }]) => part === undefined));
}

/**
 * Defines a system as processes: generator functions that wait with `yield*`. Study it like any other system.
 *
 * @param settings the default of each setting, which also gives its type and unit. `rate`, `duration`, `nodes`, and the
 *   other shared settings keep their usual meanings where they apply.
 * @param setup creates the resources and starts the processes of one run. It may itself be a generator function, and may
 *   return the run's results, such as `{ rounds: 12 }`. A short trial run calls it right away.
 * @throws DomainError for an invalid default, or a mistake that the trial finds
 * @example
 * runOnce(simulation("nap", { time: "2 s" }, function* (sim) { yield* sim.sleep(sim.settings.time); }), { seed: 1 }).seconds; // => 2
 */
export function simulation<const Defaults extends SettingDefaults>(
  name: string,
  settings: Defaults,
  setup: (sim: Sim<SimSettings<Defaults>>) => unknown,
): Simulation<Defaults> {
  if (typeof setup !== "function" || typeof settings !== "object" || settings === null)
    throw new UsageError(
      `simulation needs a name, settings, and a function, as in simulation("pool", { servers: 4 }, (sim) => { … }), got ${show(setup)}`,
    );
  // Many natural names, such as "cache" and "gossip", belong to built-in systems.
  const wanted = protocolIndex.has(name) ? `my-${name}` : name;
  checkName("simulation", wanted);
  const place = callerLocation();
  const base = { name: freeName(wanted, place), settings, setup };
  const define = (facts: Omit<ProcessDefinition, keyof typeof base>): OwnProtocol => {
    const own = makeProtocol({ ...base, ...facts }, place);
    registerProtocol(own);
    return own;
  };
  try {
    // Registering the code makes it available together with the functions that it uses.
    define(NOTHING_KNOWN);
    const facts = factsInSource(base.name, String(setup), currentCode(base.name) ?? String(setup));
    const builder = builderOf(define({ ...facts, quantities: probe(define({ ...facts, isProbe: true })) }));
    return Object.defineProperties(builder, Object.getOwnPropertyDescriptors(scenario(builder))) as never;
  } catch (error) {
    throw error instanceof ProcessMistake ? new DomainError(`${base.name}: ${error.message}`) : error;
  }
}

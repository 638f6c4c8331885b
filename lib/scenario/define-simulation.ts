/** `simulation`, which defines a system as processes. */

import { withUnitTexts } from "../core/cell-units.ts";
import type { Distribution } from "../core/distributions.ts";
import { DomainError, show, UsageError } from "../core/errors.ts";
import { checkName, makeProtocol, type OwnSystemBuilder } from "../protocols/define-protocol.ts";
import { callerLocation } from "../protocols/defined-at.ts";
import { protocolIndex } from "../protocols/index.ts";
import type { ProcessDefinition } from "../protocols/process-protocol.ts";
import type { SettingDefaults } from "../protocols/process-settings.ts";
import { freeName, type OwnProtocol, registerProtocol } from "../protocols/registry.ts";
import type { SharedSettings } from "../protocols/settings/names.ts";
import { VALUES } from "../runs/code/load-protocol.ts";
import { currentCode } from "../runs/code/protocol-code.ts";
import { ProcessMistake } from "../simulation/processes/model.ts";
import type { Sim } from "../simulation/processes/sim.ts";
import type { ScenarioDefinition } from "../study/scenario-study.ts";
import { buildSimulation } from "./processes/builder.ts";
import { FactFinder } from "./processes/facts.ts";
import { SourceHints } from "./processes/source.ts";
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

/**
 * Defines a system as processes: generator functions that wait with `yield*`. Study it like any other system.
 *
 * @param settings the default of each setting, which also gives its type and unit. `rate`, `duration`, `nodes`, and the
 *   other shared settings keep their usual meanings where they apply.
 * @param setup creates the resources and starts the processes of one run. It may itself be a generator function, and may
 *   return the run's results, such as `{ rounds: 12 }`. Short trial runs call it right away.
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
  const base = { name: freeName(wanted, place), settings: withUnitTexts(settings), setup };
  const define = (facts: Omit<ProcessDefinition, keyof typeof base>): OwnProtocol => {
    const own = makeProtocol({ ...base, ...facts }, place);
    registerProtocol(own);
    return own;
  };
  try {
    // Registering the code makes it available together with the functions that it uses.
    define(NOTHING_KNOWN);
    const hints = new SourceHints(currentCode(base.name)?.split(VALUES)[0] ?? String(setup));
    hints.rejectBareCalls(base.name);
    const own = define(new FactFinder(hints, define).find());
    const builder = Object.assign(
      (given: never) => buildSimulation(own.protocol, given),
      own,
    ) as never as OwnSystemBuilder;
    return Object.defineProperties(builder, Object.getOwnPropertyDescriptors(scenario(builder))) as never;
  } catch (error) {
    throw error instanceof ProcessMistake ? new DomainError(`${base.name}: ${error.message}`) : error;
  }
}

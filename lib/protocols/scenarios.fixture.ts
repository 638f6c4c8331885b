/** Runs scenario files, resolving the protocols, mutants, and settings that they name. */
import { DataError, messageOf } from "../core/errors.ts";
import { networks } from "../core/spec/networks.ts";
import type { AnyProtocol } from "../simulation/protocol.ts";
import {
  parseScript,
  runScript,
  type Script,
  type ScriptResult,
} from "../simulation/untimed/script.fixture.ts";
import type { HistoryJudge } from "../simulation/untimed/walk.ts";
import { protocolNamed } from "./index.ts";
import { mutantNamed } from "./mutants.ts";
import { buildSystem } from "./system.ts";

type Settings = ReturnType<typeof buildSystem>["settings"];

/**
 * Parses and runs a scenario. If the scenario names a mutant, the mutant's settings apply unless the scenario
 * overrides them.
 *
 * @throws DataError with the file and line if the text cannot be parsed
 * @throws UsageError if a name is unknown
 */
export function runScenario(
  text: string,
  file: string,
  judgeOf: (protocol: AnyProtocol, settings: Settings) => HistoryJudge | null,
): { readonly script: Script; readonly result: ScriptResult } {
  const script = parseScript(text, file);
  const protocol = protocolNamed(script.protocol);
  const mutant = script.mutant === null ? null : mutantNamed(script.protocol, script.mutant);
  const network = networks.lan({ nodes: script.nodes, rtt: 0.01 });
  const given = { ...mutant?.settings, ...script.settings };
  let settings: Settings;
  try {
    settings = buildSystem(protocol, { network, ...given }, true).settings;
  } catch (error) {
    throw new DataError(`${file}: ${messageOf(error)}`);
  }
  const judge = judgeOf(protocol, settings);
  const system = { protocol, mutant: mutant?.protocol ?? null, settings, judge };
  return { script, result: runScript(script, system) };
}

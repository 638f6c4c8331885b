/** `protolab sensitivity NAME --vary rate="±20 %"`: which parameter matters most. */

import { refuseUnknown, show, UsageError } from "../../lib/core/errors.ts";
import { readSettings } from "../../lib/core/setting-texts.ts";
import { SI_UNIT } from "../../lib/core/units.ts";
import type { SimulateInput } from "../../lib/scenario/input.ts";
import { readWorkers } from "../../lib/scenario/simulation/report.ts";
import { protocolOf, settingNames } from "../../lib/scenario/systems.ts";
import type { PointShape } from "../../lib/study/points.ts";
import { dimensionOf, type UncertainRange } from "../../lib/study/sensitivity/ranges.ts";
import { study } from "../../lib/study/study.ts";
import { checkOutputFile } from "./output-place.ts";
import { progressOf } from "./progress.ts";
import { protocolArgument } from "./protocol-argument.ts";
import type { RunFlags } from "./shared-options.ts";
import type { Terminal } from "./terminal.ts";
import { readVaried, replaced, runOf } from "./varied-input.ts";

export interface SensitivityFlags extends RunFlags {
  readonly set: readonly string[];
  readonly vary: readonly string[];
  readonly fault?: readonly string[];
  /** false with `--no-simulate`. */
  readonly simulate: boolean;
  readonly interactions?: true;
  readonly out?: string;
}

const WHERE = "sensitivity";

/** Varies each parameter over its range and prints which one matters most. */
export async function sensitivity(
  terminal: Terminal,
  name: string,
  flags: SensitivityFlags,
): Promise<number> {
  const system = await protocolArgument(name);
  const protocol = protocolOf(system);
  const ranges = readVary(flags.vary);
  const names = Object.keys(ranges);
  refuseUnknown(`${WHERE} ${system}`, "setting", names, settingNames(system));
  checkOutputFile(flags.out);
  const base = readVaried(WHERE, system, flags.set, flags.fault);
  const progress = progressOf(terminal, flags.quiet ?? false);
  if (base.seedChosen) progress.note(`seed ${base.seed} (chosen)`);
  for (const note of base.notes) progress.note(note);
  const usual = new Map(base.used.map(({ key, text }) => [key, text]));
  const unitOf = (parameter: string): string => {
    const texts = [usual.get(parameter), ranges[parameter]].flat();
    const dimension = texts.flatMap((text) => dimensionOf(text) ?? [])[0];
    return dimension === undefined ? "" : ` ${SI_UNIT[dimension]}`;
  };
  const inputs = new Map<string, SimulateInput>();
  const inputAt = (point: PointShape): SimulateInput => {
    const texts = names.map((key) => `${key}=${String(point[key])}${unitOf(key)}`);
    const id = texts.join();
    const known = inputs.get(id) ?? readVaried(WHERE, system, replaced(flags.set, texts), flags.fault);
    inputs.set(id, known);
    return known;
  };
  const workers = readWorkers(WHERE, flags.workers);
  // A range in place of a value needs no other; where one is stated, the others are varied there.
  const at = names.flatMap((key) => {
    const text = usual.get(key);
    const isStated = base.used.some((used) => used.key === key && !used.default);
    return text !== undefined && (isStated || typeof ranges[key] === "string") ? [[key, text] as const] : [];
  });
  const answer = await study<PointShape>({
    name: protocol.name,
    system: (point) => inputAt(point).system,
    workload: (point) => inputAt(point).workload,
  }).sensitivity(ranges, {
    at: Object.fromEntries(at),
    simulate: flags.simulate,
    ...(flags.interactions ? { interactions: true } : {}),
    ...runOf(base),
    signal: terminal.signal,
    onProgress: ({ done, total }) =>
      progress.update(done / Math.max(1, total), `${protocol.name}: replication ${done} of about ${total}`),
    ...(workers === undefined ? {} : { workers }),
  });
  progress.end();
  const file = flags.out === undefined ? undefined : await answer.plot().save(flags.out);
  if (flags.json) terminal.out(`${JSON.stringify(answer, null, 2)}\n`);
  else
    terminal.out(
      `${[answer.headline, "", answer.table(), ...(file === undefined ? [] : ["", file])].join("\n")}\n`,
    );
  return 0;
}

/** `rate="±20 %"`, `rate="800 1/s:1200 1/s"`. */
function readVary(vary: readonly string[]): Record<string, UncertainRange> {
  if (vary.length === 0)
    throw new UsageError(`${WHERE}: --vary is missing: an uncertain setting, such as rate="±20 %"`);
  return Object.fromEntries(
    Object.entries(readSettings(WHERE, "--vary", vary)).map(([name, text]) => {
      const ends = text.split(":").map((end) => end.trim());
      if (ends.length > 2)
        throw new UsageError(`${WHERE}: --vary ${name} must be FROM:TO or "±20 %", got ${show(text)}`);
      return [name, ends.length === 2 ? (ends as [string, string]) : text];
    }),
  );
}

/** `size`, `sensitivity`, `difference`, and `day`: each turns its flags into one call of a method of `Study`. */

import { dayJson, dayLines } from "../../../lib/analyses/day/report.ts";
import { show, UsageError } from "../../../lib/core/errors.ts";
import { readSettings } from "../../../lib/core/settings/setting-texts.ts";
import { parseQuantity } from "../../../lib/core/units.ts";
import type { JobOptions } from "../../../lib/measure/planning/job-options.ts";
import type { PointShape } from "../../../lib/measure/planning/points.ts";
import { readDesigns } from "../../../lib/scenario/designs.ts";
import { scenario } from "../../../lib/scenario/scenario.ts";
import { chooseSeed } from "../../../lib/scenario/settings/run-settings.ts";
import { type Described, scriptOf } from "../../../lib/scenario/source.ts";
import { protocolOf } from "../../../lib/scenario/systems.ts";
import type { StudyQuestion } from "../../../lib/study/presets.ts";
import { type Study, study } from "../../../lib/study/study.ts";
import { checkOutputFile } from "./output-paths.ts";
import { progressOf } from "./progress.ts";
import { protocolArgument } from "./protocol-argument.ts";
import { defined, readOn, readWorkers } from "./run-flags.ts";
import type { ScenarioFlags } from "./shared-options.ts";
import { killable, print, type Terminal } from "./terminal.ts";

type StudyMethod = StudyQuestion["method"];
type Texts<Name extends string> = Readonly<Partial<Record<Name, string>>>;

/**
 * Calls a `Study` method and shows its progress. With `--print-script`, prints the equivalent program and
 * returns null.
 */
export async function runMethod<Method extends Exclude<StudyMethod, "run">>(
  terminal: Terminal,
  contenders: string | Pick<Described, "systems" | "designs">,
  flags: ScenarioFlags,
  { method, subject, options, factors = [] }: StudyQuestion & { readonly method: Method },
): Promise<Awaited<ReturnType<Study<PointShape>[Method]>> | null> {
  const settings = readSettings(method, "--set", flags.set);
  const named = typeof contenders === "string" ? { systems: [contenders] } : contenders;
  const described: Described = { ...named, settings, faults: flags.fault };
  const name = described.systems.join();
  const target = factors.reduce(
    (all, { names: [key], values: [values] }) => all.sweep({ [key]: values }),
    study(scenario(described.designs ?? described.systems, settings, flags.fault)) as Study<PointShape>,
  );
  // A derivation has a default seed, so that its fitted factors do not change from call to call.
  const derives = method === "derive" || method === "perRequest";
  const seed = Object.hasOwn(settings, "seed") || derives || method === "place" ? undefined : chooseSeed();
  const question = { method, factors, ...(subject && { subject }), options: defined({ ...options, seed }) };
  if (flags.printScript) {
    terminal.out(
      scriptOf(described, {
        ...question,
        options: { ...question.options, seed: seed ?? Number(settings["seed"] ?? 1) },
      }),
    );
    return null;
  }
  const progress = progressOf(terminal, flags.quiet ?? false);
  // Print the chosen seed only after the first run, so that invalid input produces nothing but its error
  // message.
  let notes = seed === undefined ? [] : [`seed ${seed} (chosen)`];
  const noteSeed = (): void => {
    for (const note of notes) progress.note(note);
    notes = [];
  };
  const job: JobOptions = {
    ...defined({
      workers: readWorkers(method, flags.workers),
      on: readOn(method, flags.on),
      journal: flags.journal,
    }),
    signal: terminal.signal,
    warn: progress.note,
    // The sizing search does not know in advance how many candidates it will simulate.
    onProgress({ done, total, notice }) {
      noteSeed();
      if (notice !== undefined) progress.note(notice);
      else if (method === "size" || method === "place")
        progress.update(0, `${name}: ${done} candidates simulated`);
      else if (derives) progress.update(done / total, `${name}: deriving and validating`);
      else progress.update(done / Math.max(1, total), `${name}: run ${done} of about ${total}`);
    },
  };
  const given = [...(subject === undefined ? [] : [subject]), { ...question.options, ...job }];
  try {
    const result = await Reflect.apply(target[method], target, given);
    noteSeed();
    return result;
  } finally {
    progress.end();
  }
}

export const numberOf = (where: string, text: string | undefined): number | undefined =>
  text === undefined ? undefined : parseQuantity(where, text, "one");

function required(where: string, flag: string, texts: readonly string[], example: string): readonly string[] {
  if (texts.length === 0) throw new UsageError(`${where}: ${flag} is missing: ${example}`);
  return texts;
}

export interface SizeFlags extends ScenarioFlags, Texts<"during" | "confidence" | "effort"> {
  readonly find: readonly string[];
  readonly meet: readonly string[];
  readonly survive: readonly string[];
  readonly highest?: boolean;
}

/** Runs `protolab size`. Returns exit code 1 if no candidate meets the targets. */
export async function size(terminal: Terminal, given: string, flags: SizeFlags): Promise<number> {
  const name = await killable(terminal, () => protocolArgument(given));
  const { survive, during, highest } = flags;
  const meet = required("size", "--meet", flags.meet, 'the target, such as "clientLatency.p99 <= 100 ms"');
  const find = required("size", "--find", flags.find, "the setting to search, such as servers=1:200");
  const confidence = numberOf("size: --confidence", flags.confidence);
  const effort = numberOf("size: --effort", flags.effort);
  const subject = readSettings("size", "--find", find);
  const twice = Object.keys(readSettings("size", "--set", flags.set)).find((key) =>
    Object.hasOwn(subject, key),
  );
  if (twice !== undefined) throw new UsageError(`size: ${twice} must be set once, got it twice`);
  const options = {
    meet,
    survive: survive.length > 0 ? survive : undefined,
    during,
    highest,
    confidence,
    effort,
  };
  const result = await runMethod(terminal, name, flags, { method: "size", subject, options });
  if (result === null) return 0;
  const table =
    result.scenarios.length > 1
      ? ["", String(result.table())]
      : result.assumptions.map((line) => `  ${line}`);
  print(terminal, flags, result, () => [
    result.headline,
    ...result.reasons.map((reason) => `  ${reason}`),
    ...table,
  ]);
  return result.answer === null ? 1 : 0;
}

export interface SensitivityFlags extends ScenarioFlags, Texts<"out"> {
  readonly vary: readonly string[];
  /** False with `--no-simulate`. */
  readonly simulate: boolean;
  readonly interactions?: true;
}

export async function sensitivity(
  terminal: Terminal,
  given: string,
  flags: SensitivityFlags,
): Promise<number> {
  const name = await killable(terminal, () => protocolArgument(given));
  const vary = required("sensitivity", "--vary", flags.vary, 'an uncertain setting, such as rate="±20%"');
  const ranges = Object.entries(readSettings("sensitivity", "--vary", vary)).map(([key, text]) => {
    const ends = text.split(":").map((end) => end.trim());
    if (ends.length > 2)
      throw new UsageError(`sensitivity: --vary ${key} must be FROM:TO or "±20%", got ${show(text)}`);
    return [key, ends.length === 2 ? ends : text];
  });
  checkOutputFile(flags.out);
  const options = { simulate: flags.simulate && undefined, interactions: flags.interactions };
  const result = await runMethod(terminal, name, flags, {
    method: "sensitivity",
    subject: Object.fromEntries(ranges),
    options,
  });
  if (result === null) return 0;
  const file = flags.out === undefined ? [] : ["", await result.plot().save(flags.out)];
  return print(terminal, flags, result, () => [result.headline, "", String(result.table()), ...file]);
}

export interface DifferenceFlags extends ScenarioFlags {
  readonly design: readonly string[];
}

export async function difference(terminal: Terminal, given: string, flags: DifferenceFlags): Promise<number> {
  if (flags.design.length < 2)
    throw new UsageError(
      `difference: needs at least two designs, such as --design raft --design zab, or --design policy=random --design policy=d-choices, got ${flags.design.length}`,
    );
  const name = await killable(terminal, () => protocolArgument(given));
  const subject = await readDesigns("difference", flags.design, protocolArgument);
  const result = await runMethod(terminal, name, flags, { method: "difference", subject, options: {} });
  return result === null
    ? 0
    : print(terminal, flags, result, () => [...result.sentences(), "", String(result.table())]);
}

export interface DayFlags
  extends ScenarioFlags,
    Texts<"requests" | "within" | "piece" | "before" | "effort"> {
  readonly survive: readonly string[];
}

export async function day(terminal: Terminal, given: string, flags: DayFlags): Promise<number> {
  const name = await killable(terminal, () => protocolArgument(given));
  const { within, piece, before, survive } = flags;
  const requests = numberOf("day: --requests", flags.requests);
  const effort = numberOf("day: --effort", flags.effort);
  const options = {
    requests,
    effort,
    within,
    piece,
    before,
    survive: survive.length > 0 ? survive : undefined,
  };
  const result = await runMethod(terminal, name, flags, { method: "day", options });
  if (result === null) return 0;
  return print(terminal, flags, dayJson(protocolOf(name).name, result), () => dayLines(name, result));
}

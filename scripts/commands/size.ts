/** `protolab size NAME --find servers=1:200 --meet "clientLatency.p99 <= 100 ms"`: how many are needed. */

import { show, UsageError } from "../../lib/core/errors.ts";
import { namesIn } from "../../lib/core/names-in.ts";
import { readSettings } from "../../lib/core/setting-texts.ts";
import { type Dimension, parseQuantity, SI_UNIT } from "../../lib/core/units.ts";
import type { SimulateInput } from "../../lib/scenario/input.ts";
import { readWorkers } from "../../lib/scenario/simulation/report.ts";
import { protocolOf, readSystem } from "../../lib/scenario/systems.ts";
import type { PointShape, PointValue } from "../../lib/study/points.ts";
import type { SizingAnswer } from "../../lib/study/sizing/answer.ts";
import type { Range } from "../../lib/study/sizing/candidates.ts";
import type { SizingOptions } from "../../lib/study/sizing/smallest.ts";
import { study } from "../../lib/study/study.ts";
import { progressOf } from "./progress.ts";
import { protocolArgument } from "./protocol-argument.ts";
import type { RunFlags } from "./shared-options.ts";
import type { Terminal } from "./terminal.ts";

export interface SizeFlags extends RunFlags {
  readonly set: readonly string[];
  readonly find: readonly string[];
  readonly meet: readonly string[];
  readonly survive: readonly string[];
  readonly during?: string;
  readonly highest?: boolean;
  readonly machine?: string;
  readonly fault?: readonly string[];
  readonly confidence?: string;
  readonly effort?: string;
}

const WHERE = "size";

/** What a search varies: its name, its values, and how one is written as a setting. */
interface Sought {
  readonly name: string;
  readonly range: Range;
  readonly dimension: Dimension;
  readonly textOf: (value: PointValue) => string;
}

/** Searches and prints the answer with its reasons. */
export async function size(terminal: Terminal, given: string, flags: SizeFlags): Promise<number> {
  const name = await protocolArgument(given);
  const protocol = protocolOf(name);
  if (flags.meet.length === 0)
    throw new UsageError(`${WHERE}: --meet is missing: the target, such as "clientLatency.p99 <= 100 ms"`);
  const sought = readSought(flags.find);
  const inputAt = inputsOf(name, flags, sought);
  const first = inputAt(Object.fromEntries(sought.map(({ name: key, range }) => [key, lastOf(range)])));
  const progress = progressOf(terminal, flags.quiet ?? false);
  if (first.seedChosen) progress.note(`seed ${first.seed} (chosen)`);
  for (const note of first.notes) progress.note(note);
  const candidates = study<PointShape>({
    name: protocol.name,
    system: (point) => inputAt(point).system,
    workload: (point) => inputAt(point).workload,
    units: Object.fromEntries(sought.map(({ name: key, dimension }) => [key, dimension])),
  });
  const ranges = Object.fromEntries(sought.map(({ name: key, range }) => [key, range]));
  const answer = await candidates[sought.length === 1 ? "smallest" : "cheapest"](ranges, {
    meet: flags.meet,
    survive: flags.survive,
    seed: first.seed,
    signal: terminal.signal,
    onProgress: ({ done }) => progress.update(0, `${protocol.name}: ${done} candidates simulated`),
    ...optional(flags),
  });
  progress.end();
  if (flags.json) terminal.out(`${JSON.stringify(jsonOf(answer, first.seed), null, 2)}\n`);
  else {
    const table = answer.scenarios.length > 1 ? `\n${answer.table()}\n` : "";
    terminal.out(`${answer.headline}\n${answer.reasons.map((reason) => `  ${reason}\n`).join("")}${table}`);
  }
  return answer.answer === null ? 1 : 0;
}

/** Options that are passed on only where they are given. */
function optional({ workers, confidence, effort, during, highest }: SizeFlags): Partial<SizingOptions> {
  const number = (option: string, text: string): number => parseQuantity(`${WHERE}: ${option}`, text, "one");
  const threads = readWorkers(WHERE, workers);
  return {
    ...(threads === undefined ? {} : { workers: threads }),
    ...(confidence === undefined ? {} : { confidence: number("--confidence", confidence) }),
    ...(effort === undefined ? {} : { effort: number("--effort", effort) }),
    ...(highest === undefined ? {} : { highest }),
    ...(during === undefined ? {} : { during: during as "peak" }),
  };
}

/** The system and load of each candidate, read once. */
function inputsOf(
  system: string,
  { set, fault, machine }: SizeFlags,
  sought: readonly Sought[],
): (point: PointShape) => SimulateInput {
  const inputs = new Map<string, SimulateInput>();
  const price = machine === undefined ? [] : [`price=${machine}`];
  return (point) => {
    const candidate = sought.map(({ name, textOf }) => `${name}=${textOf(point[name])}`);
    const key = candidate.join(" ");
    const known = inputs.get(key) ?? readSystem(WHERE, system, [...set, ...price, ...candidate], fault);
    inputs.set(key, known);
    return known;
  };
}

function jsonOf(answer: SizingAnswer, seed: number): object {
  const { headline, reasons, scenarios, warnings, tried, formula, confidence } = answer;
  return {
    answer: answer.answer,
    confidence,
    cost: answer.cost,
    formula,
    text: headline,
    reasons,
    scenarios,
    warnings,
    tried,
    seed,
  };
}

/** `servers=1:200`, `servers=2:64:2`, `timeout="10 ms:1 s"`, `leaderIn=Frankfurt,Tokyo`. */
function readSought(find: readonly string[]): Sought[] {
  if (find.length === 0)
    throw new UsageError(`${WHERE}: --find is missing: what to look for, such as servers=1:200`);
  return Object.entries(readSettings(WHERE, "--find", find)).map(readRange);
}

function readRange([name, text]: readonly [string, string]): Sought {
  const example = "--find servers=1:200";
  const ends = text.split(":").map((part) => part.trim());
  const dimension = ends.length < 2 ? undefined : dimensionOf(ends[0]);
  if (dimension === undefined) {
    const values = namesIn(text, []);
    if (values.length < 2)
      throw new UsageError(
        `${WHERE}: --find must give a range or a list, such as ${example}, got ${show(text)}`,
      );
    const numbers = values.map(Number);
    const areNumbers = numbers.every(Number.isFinite);
    return { name, range: { values: areNumbers ? numbers : values }, dimension: "one", textOf: String };
  }
  const [from, to, step] = ends.map((end) => parseQuantity(`${WHERE}: --find ${name}`, end, dimension));
  if (ends.length > 3 || (step !== undefined && !(step > 0)))
    throw new UsageError(`${WHERE}: --find must be FROM:TO or FROM:TO:STEP, got ${show(text)}`);
  const unit = dimension === "one" ? "" : ` ${SI_UNIT[dimension]}`;
  const range: Range =
    step === undefined
      ? [from, to]
      : {
          values: Array.from(
            { length: Math.floor((to - from) / step + 1e-9) + 1 },
            (_, i) => from + i * step,
          ),
        };
  return { name, range, dimension, textOf: (value) => `${String(value)}${unit}` };
}

/** What a quantity's unit says it is; undefined where the text is no quantity. */
function dimensionOf(text: string): Dimension | undefined {
  return (Object.keys(SI_UNIT) as Dimension[]).reverse().find((dimension) => {
    try {
      parseQuantity("", text, dimension);
      return true;
    } catch {
      return false;
    }
  });
}

/** Any value will do to see whether the settings hold. */
function lastOf(range: Range): PointValue {
  const list = Array.isArray(range) ? range : (range as { readonly values: readonly PointValue[] }).values;
  return list[list.length - 1] as PointValue;
}

/**
 * Generates the shell command and the TypeScript program that are equivalent to a study call on a scenario.
 */

import type { CrossoverOptions } from "../analyses/crossover/crossover.ts";
import { readRequirements, type Targets } from "../analyses/sizing/requirements.ts";
import type { ValidityOptions } from "../analyses/where-it-holds/holds.ts";
import { show, UsageError } from "../core/errors.ts";
import { RUN_SETTINGS } from "../core/settings/shared-settings.ts";
import { quoted } from "../core/shell-word.ts";
import { type Dimension, formatQuantity, parseQuantity, SI_UNIT } from "../core/units.ts";
import { referenceText } from "../measure/metrics/metrics.ts";
import { JOB_KEYS } from "../measure/planning/job-options.ts";
import { type RunOptions, readWarmUp, type WarmUp } from "../measure/planning/options.ts";
import type { PointShape, PointValue } from "../measure/planning/points.ts";
import { ownProtocol } from "../protocols/registry.ts";
import type { StudyQuestion } from "../study/presets.ts";
import { type Designs, joinDesign, splitDesign } from "./designs.ts";
import { fileExists, fileText } from "./files.ts";
import { dimensionsOf, protocolOf, SYSTEM } from "./systems.ts";

/** The arguments of `scenario`. */
export interface Described {
  readonly systems: readonly string[];
  /** The name and own settings of each system, in the same order. Absent if the systems have neither. */
  readonly designs?: Designs;
  readonly settings: PointShape;
  readonly faults: readonly string[];
  /** Returns the faults and any further settings at a point. Present only if one of them is a function. */
  computed?(point: PointShape): {
    readonly settings?: Partial<PointShape>;
    readonly faults: readonly string[];
  };
}

/** The file that defines one of the user's protocols, and the name of its export. */
export interface ProtocolFile {
  readonly file: string;
  readonly name: string;
}

/** Protocol files given on the command line, by protocol name. */
export const protocolFiles = new Map<string, ProtocolFile>();

/** Returns the command-line argument for a protocol, such as `raft` or `./my-store.ts`. */
export const argumentOf = (protocol: string): string => protocolFiles.get(protocol)?.file ?? protocol;

/**
 * Returns the file that exports a user's protocol, or undefined for a built-in system.
 *
 * @throws UsageError unless the protocol is the only one that its file exports
 */
function fileOf(system: string): ProtocolFile | undefined {
  const own = ownProtocol(system);
  if (own === undefined || protocolFiles.has(system)) return protocolFiles.get(system);
  const file = own.place?.file ?? "";
  const exports = file !== "" && fileExists(file) ? [...fileText(file).matchAll(EXPORTED)] : [];
  if (exports.length === 1) return { file, name: exports[0][1] ?? "default" };
  throw new UsageError(
    `result: to appear in a command or script, ${system} must be the only protocol that its file exports`,
  );
}

const EXPORTED = /^export (?:default|const (\w+) =) defineProtocol\b/gm;

type Entries = readonly (readonly [name: string, value: unknown])[];

/** Returns the options that were set, except those that cannot affect results, such as `workers`. */
const explicitOptions = ({ options }: StudyQuestion): Entries =>
  Object.entries(options ?? {}).filter(
    ([name, value]) => value !== undefined && !(JOB_KEYS as string[]).includes(name),
  );

function rejectUnprintable({ unprintable }: StudyQuestion): void {
  if (unprintable !== undefined)
    throw new UsageError(`result: a study with ${unprintable} cannot be printed as a command or script`);
}

/** Writes a value as a TypeScript literal. */
export function literal(value: unknown): string {
  if (typeof value === "function")
    throw new UsageError("result: an option that is a function cannot be printed");
  if (Array.isArray(value)) return `[${value.map(literal).join(", ")}]`;
  if (typeof value !== "object" || value === null) return JSON.stringify(value);
  const fields = Object.entries(value).map(
    ([key, one]) => `${/^[a-z_]\w*$/i.test(key) ? key : literal(key)}: ${literal(one)}`,
  );
  return fields.length === 0 ? "{}" : `{ ${fields.join(", ")} }`;
}

/**
 * Generates the source code that imports and defines the scenario, and the expression that creates its study.
 *
 * @param pathOf maps a protocol's file path to its import path
 */
export function studyCode(
  { systems, designs, settings, faults }: Described,
  { factors = [] }: Pick<StudyQuestion, "factors">,
  pathOf = (file: string): string => (/^[./]/.test(file) ? file : `./${file}`),
): readonly [lines: string, study: string] {
  const imports: string[] = [];
  const names = systems.map((system) => {
    const own = fileOf(system);
    if (own === undefined) return literal(system);
    imports.push(`import { ${own.name} as own${imports.length + 1} } from ${literal(pathOf(own.file))};\n`);
    return `own${imports.length}`;
  });
  const named = Object.entries(designs ?? {}).map(([label, { [SYSTEM]: _, ...own }], i) => {
    const others = Object.keys(own).length === 0 ? " }" : `,${literal(own).slice(1)}`;
    return `${literal(label)}: { ${SYSTEM}: ${names[i]}${others}`;
  });
  const parts = [
    named.length > 0 ? `{ ${named.join(", ")} }` : names.length > 1 ? `[${names.join(", ")}]` : names[0],
    literal(settings),
    ...(faults.length > 0 ? [literal(faults)] : []),
  ];
  const calls = factors
    .filter(({ names: [name] }) => name !== SYSTEM || (systems.length === 1 && designs === undefined))
    .map(
      ({ names: keys, values }) =>
        `.${keys.length > 1 ? "zip" : "sweep"}(${literal(Object.fromEntries(keys.map((key, i) => [key, values[i]])))})`,
    );
  return [
    `import { scenario, study } from "protolab";\n${imports.join("")}\nconst described = scenario(${parts.join(", ")});\n`,
    `study(described)${calls.join("")}`,
  ];
}

export function scriptOf(described: Described, question: StudyQuestion): string {
  rejectUnprintable(question);
  const { method, subject } = question;
  const isDay = method === "day";
  const [lines, study] = studyCode(
    isDay ? { ...described, settings: { ...described.settings, ...(subject as PointShape) } } : described,
    question,
  );
  const given = [
    ...(subject === undefined || isDay ? [] : [subject]),
    Object.fromEntries(explicitOptions(question)),
  ];
  return `${lines}const result = await ${study}.${method}(${given.map(literal).join(", ")});\nconsole.log(result);\n`;
}

/** Formats a value so that parsing it yields exactly the same number. */
function valueText(value: unknown, dimension: Dimension = "one"): string {
  if (typeof value !== "number" || dimension === "one") return String(value);
  const short = formatQuantity(value, dimension);
  const text = parseQuantity("", short, dimension) === value ? short : `${value} ${SI_UNIT[dimension]}`;
  return text.replace(" 1/s", "/s").replace(" ", "");
}

const listText = (texts: readonly string[]): string =>
  texts.join(texts.some((text) => text.includes(",")) ? ";" : ",");

/** Options that the commands accept as flags with a value. */
const FLAGS = [
  "meet",
  "survive",
  "during",
  "confidence",
  "effort",
  "requests",
  "within",
  "piece",
  "before",
  "grid",
  "better",
  "model",
  "tolerance",
  "minimize",
  "require",
  "exclude",
  "minRegions",
  "top",
];
const SWITCHES: Readonly<Record<string, readonly [when: boolean, flag: string]>> = {
  highest: [true, "--highest"],
  interactions: [true, "--interactions"],
  controlVariate: [true, "--control-variate"],
  simulate: [false, "--no-simulate"],
};
const TIMES = ["within", "piece", "before", "horizon", "duration"];

const warmUpText = (warmUp: WarmUp): number | string =>
  warmUp.rule === "fixed" ? warmUp.operations : warmUp.rule;

/** Converts performance targets from their object form to the text that the `--meet` flag accepts. */
function targetTexts(targets: Targets, protocol: string): Targets {
  if (typeof targets === "string" || Array.isArray(targets)) return targets;
  return readRequirements("size", targets, protocol).map(
    ({ reference, isUpper, limit, dimension }) =>
      `${referenceText(reference)} ${isUpper ? "<=" : ">="} ${valueText(limit, dimension)}`,
  );
}

/** Splits the options of a study call into settings and flags. */
function optionWords(
  question: StudyQuestion,
  protocol: string,
): readonly [settings: Record<string, unknown>, flags: string[]] {
  const settings: Record<string, unknown> = {};
  const flags: string[] = [];
  const run = question.options as Partial<RunOptions>;
  const { minRuns: least, maxRuns: most } = run;
  for (const [name, given] of explicitOptions(question)) {
    const value = name === "meet" ? targetTexts(given as Targets, protocol) : given;
    const texts = [value].flat().map((one) => valueText(one, TIMES.includes(name) ? "time" : "one"));
    const isPlain = [value].flat().every((one) => typeof one !== "object" && typeof one !== "function");
    if (Object.hasOwn(SWITCHES, name))
      flags.push(...(value === SWITCHES[name][0] ? [SWITCHES[name][1]] : []));
    else if (FLAGS.includes(name) && isPlain)
      flags.push(...texts.flatMap((text) => [`--${name.replace(/[A-Z]/, "-$&").toLowerCase()}`, text]));
    else if (name === "warmUp") settings[name] = warmUpText(readWarmUp("result", run.warmUp ?? 0));
    else if (name in RUN_SETTINGS || (name === "price" && isPlain)) settings[name] = texts.join();
    else if (name === "at") Object.assign(settings, value);
    else if (/^m(?:in|ax)R/.test(name) && least === most) settings["runs"] = least;
    else
      throw new UsageError(
        `result: the option ${name}: ${literal(value)} has no command-line equivalent; use toScript`,
      );
  }
  return [settings, flags];
}

const unwritableDesign = (label: string): UsageError =>
  new UsageError(`result: the design ${show(label)} has no command-line equivalent; use toScript`);

/**
 * Writes each design as the text that commands accept.
 *
 * @throws UsageError if a command would read another design from it. A design's name is part of its seed.
 */
function designTexts(designs: Designs, fallback = ""): string[] {
  return Object.entries(designs).map(([label, { [SYSTEM]: name, ...own }]) => {
    const units = dimensionsOf([String(name ?? fallback)]);
    const settings = Object.entries(own).map(([key, value]) => `${key}=${valueText(value, units[key])}`);
    const stated = name?.toString() ?? (settings.length === 0 ? fallback : undefined);
    const system = stated && (fileOf(stated)?.file ?? stated);
    const text = joinDesign({ label, system, settings });
    const read = splitDesign(text);
    if (
      (read.label ?? text) === label &&
      read.system === system &&
      literal(read.settings) === literal(settings)
    )
      return text;
    throw unwritableDesign(label);
  });
}

const designFlags = (designs: Designs, fallback?: string): string[] =>
  designTexts(designs, fallback).flatMap((text) => ["--design", text]);

/** Writes a call of `whereItHolds` or `crossover` as a command. */
function searchCommand({ systems, designs, settings, faults }: Described, question: StudyQuestion): string {
  const { over, model, models = {}, tolerance, between: _, ...others } = question.options as SearchCall;
  const units = dimensionsOf(systems);
  const swept = (question.factors ?? []).find(({ names }) => names[0] !== SYSTEM);
  if (swept !== undefined)
    throw new UsageError(`result: a sweep of ${swept.names[0]} has no command-line equivalent; use toScript`);
  if ([model, tolerance, ...Object.values(models)].some((one) => typeof one === "object"))
    throw new UsageError("result: only a model's name and a relative tolerance can appear in a command");
  // These commands take designs as arguments, and would read this one as an option.
  const dashed = Object.keys(designs ?? {}).find((label) => label.startsWith("-"));
  if (dashed !== undefined) throw unwritableDesign(dashed);
  const ranges = Object.entries(typeof over === "string" ? { [over]: "auto" } : over);
  const rangeText = ([key, range]: (typeof ranges)[number]): string => {
    if (typeof range === "string") return range === "auto" ? key : `${key}=${range}`;
    const values: readonly unknown[] = Array.isArray(range) ? range : (range as { values: number[] }).values;
    const texts = values.map((value) => valueText(value, units[key]));
    return `${key}=${texts.join(values === range && texts.length === 2 ? ":" : ",")}`;
  };
  const isCapacity = others.measure === "capacity";
  const options = { ...others, ...(isCapacity && { measure: undefined }) };
  const [stated, flags] = optionWords({ ...question, options }, protocolOf(systems[0]).name);
  const words = [
    question.method === "crossover" ? "crossover" : "holds",
    ...(designs === undefined
      ? systems.map((system) => fileOf(system)?.file ?? system)
      : designTexts(designs)),
    ...ranges.flatMap((range) => ["--over", rangeText(range)]),
    ...Object.entries({ ...settings, ...stated })
      .filter(([key]) => !ranges.some(([name]) => name === key))
      .map(([key, value]) => `${key}=${valueText(value, units[key])}`),
    ...faults.flatMap((fault) => ["--fault", fault]),
    ...(model === undefined ? [] : ["--model", String(model)]),
    ...Object.entries(models).flatMap(([system, name]) => ["--model", `${system}=${name}`]),
    ...(tolerance === undefined ? [] : ["--tolerance", String(tolerance)]),
    ...(isCapacity ? ["--capacity"] : []),
    ...flags,
  ];
  return `npx protolab ${words.map(quoted).join(" ")}`;
}

type SearchCall = ValidityOptions & CrossoverOptions;

export function commandOf(described: Described, question: StudyQuestion): string {
  rejectUnprintable(question);
  if (question.method === "perRequest")
    return `${commandOf(described, { ...question, method: "derive" })} --per-request`;
  if (question.method === "whereItHolds" || question.method === "crossover")
    return searchCommand(described, question);
  const { method, subject = {}, factors = [] } = question;
  const { systems, designs, faults } = described;
  if (designs !== undefined && method !== "run")
    throw new UsageError(
      `result: ${method} on a scenario's designs has no command-line equivalent; use toScript`,
    );
  if (method === "place" && factors.some(({ names }) => names[0] !== SYSTEM))
    throw new UsageError("result: place on a sweep has no command-line equivalent; use toScript");
  const units = dimensionsOf(systems);
  const nameOf = (system: string): string => fileOf(system)?.file ?? system;
  const pairs = (values: object): string[] =>
    Object.entries(values).map(([key, value]) => `${key}=${valueText(value, units[key])}`);
  const texts = (key: string, values: readonly unknown[]): string[] =>
    values.map((value) => valueText(value, units[key]));
  const rangeText = (key: string, range: unknown): string => {
    if (typeof range === "string") return range;
    const values = texts(key, Array.isArray(range) ? range : (range as { values: PointValue[] }).values);
    const isPair =
      Array.isArray(range) && range.length === 2 && (method !== "size" || typeof range[0] === "number");
    return values.join(isPair ? ":" : ",");
  };
  if (factors.some(({ names }) => names.length > 1))
    throw new UsageError("result: zip has no command-line equivalent; use toScript");
  const [options, flags] = optionWords(question, protocolOf(systems[0]).name);
  const finds = method === "size" || method === "best";
  const over = factors.filter(
    ({ names: [name] }) => name !== SYSTEM || (systems.length === 1 && designs === undefined),
  );
  const subjectArguments =
    method === "difference"
      ? designFlags(subject as Designs, systems[0])
      : Object.entries(method === "day" ? {} : subject).flatMap(([key, value]) => [
          finds ? "--find" : "--vary",
          `${key}=${rangeText(key, value)}`,
        ]);
  const settings: Record<string, unknown> = {
    ...described.settings,
    ...(method === "day" ? subject : {}),
    ...options,
  };
  for (const key of [...(finds ? Object.keys(subject) : []), ...over.map(({ names }) => names[0])])
    delete settings[key];
  const words = [
    method !== "run" ? method : factors.length === 0 ? "simulate" : "sweep",
    ...(designs === undefined ? [systems.map(nameOf).join()] : designFlags(designs)),
    ...over.flatMap(({ names: [key], values: [values] }) => [
      "--over",
      `${key}=${listText(texts(key, values))}`,
    ]),
    ...subjectArguments,
    ...pairs(settings),
    ...faults.flatMap((fault) => ["--fault", fault]),
    ...flags,
  ];
  return `npx protolab ${words.map(quoted).join(" ")}`;
}

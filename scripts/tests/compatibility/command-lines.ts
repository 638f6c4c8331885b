/**
 * Lists the CLI features that scripts may rely on: commands, arguments, options, defaults, settings, exit
 * codes, and JSON output fields.
 *
 * Each line has the form `name` or `name: properties`.
 */
import type { Command } from "commander";
import { readShape, type Shape } from "../../../lib/core/json-shape.ts";
import type { Parameter } from "../../../lib/core/settings/parameters.ts";
import { SHARED_KEYS, SHARED_SETTINGS } from "../../../lib/core/settings/shared-settings.ts";
import { modelIndex } from "../../../lib/models/index.ts";
import { protocolIndex, protocolNamed } from "../../../lib/protocols/index.ts";
import { KINDS, TIMES } from "../../../lib/scenario/fault-text.ts";
import { sharedSettingsOf } from "../../../lib/simulation/shared-settings.ts";
import { buildProgram, runCli } from "../../cli/cli.ts";
import { JSON_SHAPES } from "../../cli/commands/json-shapes.ts";
import { recordingTerminal } from "../../cli/commands/recording-terminal.ts";

const withDefault = (value: unknown): string =>
  value === undefined || (Array.isArray(value) && value.length === 0) ? "" : `, default ${String(value)}`;

function commandLines(command: Command, above = ""): string[] {
  const name = `${above}${command.name()}`;
  const parameters = command.registeredArguments.map(
    (one, i) =>
      `${name} argument ${i + 1}: ${one.required ? "required" : "optional"}, ${one.variadic ? "any number" : "one"}`,
  );
  const options = command.options.flatMap((option) => {
    const takes = option.isBoolean() ? "alone" : option.required ? "with a value" : "with or without a value";
    const says = takes + withDefault(option.defaultValue);
    return [option.short, option.long].flatMap((word) =>
      word === undefined ? [] : [`${name} ${word}: ${says}`],
    );
  });
  return [
    name,
    ...parameters,
    ...options,
    ...command.commands.flatMap((one) => commandLines(one, `${name} `)),
  ];
}

/**
 * Returns a line for each field of a JSON shape, giving its path, whether it is always present, and its kind.
 */
function fieldLines(shape: Shape, path: string): string[] {
  if (shape === "leaf" || shape === "any") return [];
  if (!(shape instanceof Map)) return fieldLines((shape as readonly [Shape])[0], `${path}[]`);
  return [...shape].flatMap(([field, inner]) => {
    const name = field.replace(/\?$/, "");
    const kind =
      typeof inner === "string"
        ? { leaf: "value", any: "description" }[inner]
        : inner instanceof Map
          ? "fields"
          : "list";
    return [
      `${path}.${name}: ${field === name ? "always" : "sometimes"}, ${kind}`,
      ...fieldLines(inner, `${path}.${name}`),
    ];
  });
}

function jsonLines(): string[] {
  return Object.entries(JSON_SHAPES).flatMap(([command, shapes]) =>
    shapes.flatMap(([when, shape]) => {
      const path = ["json", command, when].filter((word) => word !== "").join(" ");
      return /^[{[]/.test(shape) ? fieldLines(readShape(shape), `${path} `) : [path];
    }),
  );
}

const settingText = ({ kind = "number", default: fallback }: Parameter): string =>
  `${fallback === undefined ? "required" : "optional"}, ${kind}${withDefault(fallback)}`;

function settingLines(): string[] {
  const shared = SHARED_KEYS.map(
    (key) => `setting ${key}: optional${withDefault(SHARED_SETTINGS[key].default)}`,
  );
  const own = [...protocolIndex.values()].flatMap(({ name, parameters, measures = {} }) => [
    `protocol ${name}`,
    ...Object.entries(parameters).flatMap(([key, one]) => [
      `protocol ${name} setting ${key}: ${settingText(one)}`,
      ...("preferredName" in one
        ? [`protocol ${name} setting ${one.preferredName}: ${settingText(one)}`]
        : []),
      ...(one.kind === "choice" ? one.choices : []).map(
        (choice) => `protocol ${name} setting ${key} ${choice}`,
      ),
    ]),
    ...Object.entries(sharedSettingsOf(protocolNamed(name))).map(
      ([key, usual]) => `protocol ${name} setting ${key}: optional${withDefault(usual)}`,
    ),
    ...Object.keys(measures).map((key) => `protocol ${name} measure ${key}`),
  ]);
  const models = [...modelIndex.values()].flatMap((model) => [
    `model ${model.id}`,
    ...model.symbols().flatMap(({ name, role, unit, default: fallback }) => {
      if (role === "between") return [];
      const needed = role === "output" ? "" : fallback === undefined ? "required, " : "optional, ";
      return [`model ${model.id} ${role} ${name}: ${needed}unit ${unit}${withDefault(fallback)}`];
    }),
  ]);
  return [...shared, ...own, ...models];
}

/** Returns a line for each fault kind and option that `--fault` accepts. */
const faultLines = (): string[] =>
  Object.entries(KINDS).flatMap(([kind, { options }]) =>
    ["", ...options, ...TIMES].map((option) => `fault ${kind} ${option}`.trimEnd()),
  );

/** Returns a line for each exit code that `--help` lists. */
async function exitLines(): Promise<string[]> {
  const terminal = recordingTerminal();
  await runCli(["--help"], terminal);
  const [, list = ""] = /Exit codes: ([\s\S]*?)\.\n/.exec(terminal.written.out) ?? [];
  return (list.match(/\b\d+(?= )/g) ?? []).map((code) => `exit code ${code}`);
}

/** Returns all lines, sorted and without duplicates. */
export async function commandRecord(): Promise<string[]> {
  const program = buildProgram(recordingTerminal(), () => {});
  const lines = [
    ...commandLines(program),
    ...jsonLines(),
    ...settingLines(),
    ...faultLines(),
    ...(await exitLines()),
  ];
  return [...new Set(lines)].sort((a, b) => (a < b ? -1 : 1));
}

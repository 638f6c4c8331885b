/** Implements `protolab protocols [NAME]`, which lists the protocols with their settings and metrics. */

import { type Parameter, type ParameterTable, valuesText } from "../core/settings/parameters.ts";
import { quoted } from "../core/shell-word.ts";
import { columns, paragraph } from "../core/terminal-text.ts";
import { SI_UNIT } from "../core/units.ts";
import { modelIndex } from "../models/index.ts";
import { conditionsOf } from "../protocols/conditions/index.ts";
import { protocolIndex, protocolNamed } from "../protocols/index.ts";
import { argumentOf } from "../scenario/source.ts";
import { settingText } from "../scenario/value-text.ts";
import type { AnyProtocol } from "../simulation/protocol.ts";
import { recoveryConditionsOf } from "../simulation/recovery-metric-names.ts";
import type { Listing } from "./listing.ts";

/**
 * Returns the protocol catalog.
 * @param load loads a protocol from a file and returns its name
 */
export const protocolListing = (load: (name: string) => Promise<string>): Listing<AnyProtocol> => ({
  command: "protocols",
  all: protocolIndex,
  other: async (given) => protocolNamed(await load(given)),
  line: ({ name: id, title, source }) => [id, title, source],
  about: ({ promises, measures = {}, parameters }) => [
    promises,
    ...Object.values(measures).map(({ meaning }) => meaning),
    ...Object.entries(parameters).flatMap(([name, { meaning }]) => [name, meaning]),
  ],
  answers: (question) => question.protocols,
  json: protocolJson,
  text: protocolText,
});

/** Returns the IDs of the models that can derive their inputs from a system running this protocol. */
const modelsOf = ({ name }: AnyProtocol): string[] =>
  [...modelIndex.values()].filter(({ reads }) => reads?.includes(name)).map(({ id }) => id);

function protocolJson(protocol: AnyProtocol): object {
  const { name, title, source, promises, assumes, leavesOut, entry } = protocol;
  return {
    name,
    title,
    source,
    promises,
    assumes,
    leavesOut,
    entry,
    parameters: Object.entries(protocol.parameters).map(([key, p]) => parameterJson(key, p)),
    models: modelsOf(protocol),
    messages: Object.keys(protocol.messages),
    always: Object.keys(protocol.always),
    sometimes: Object.keys(protocol.sometimes),
    moments: recoveryConditionsOf(protocol),
    measures: Object.entries(protocol.measures ?? {}).map(([key, { dimension, title: shown, meaning }]) => ({
      name: key,
      unit: SI_UNIT[dimension],
      title: shown,
      meaning,
    })),
  };
}

/** Describes one parameter as JSON, with stable field names. The default is in SI units. */
export function parameterJson(name: string, p: Parameter): object {
  return {
    name,
    kind: p.kind ?? "number",
    unit: unitOf(p),
    default: p.default ?? null,
    domain: ruleOf(p),
    meaning: p.meaning,
    source: p.source ?? null,
  };
}

function unitOf(p: Parameter): string | null {
  return "dimension" in p ? SI_UNIT[p.dimension] : null;
}

function ruleOf(p: Parameter): string {
  return p.kind === "choice" ? `one of ${valuesText(p)}` : valuesText(p);
}

function protocolText(protocol: AnyProtocol, width: number): string[] {
  const facts: readonly (readonly [string, string])[] = [
    ["source", protocol.source],
    ["promises", protocol.promises],
    ["assumes", protocol.assumes],
    ["leaves out", protocol.leavesOut],
    [
      "clients use",
      protocol.entry === "leader" || "forwarding" in protocol.parameters ? "the leader" : "the nearest node",
    ],
    ["messages", Object.keys(protocol.messages).join(", ")],
    ["always", Object.keys(protocol.always).join(", ") || "nothing to check"],
    ["after a fault", `measures the time until ${recoveryConditionsOf(protocol).join(", ")}`],
    ["models", modelsOf(protocol).join(", ") || "none"],
  ];
  return [
    `${protocol.name}: ${protocol.title}`,
    ...facts.flatMap(([label, text]) => paragraph(`  ${label}`, text, 16, width)),
    "",
    "  settings",
    ...parameterLines(protocol.parameters, width, (name) => conditionText(protocol, name)),
    ...measureLines(protocol, width),
    "",
    `  Run npx protolab simulate ${quoted(argumentOf(protocol.name))} --help for the machine and workload settings.`,
  ];
}

/**
 * Formats the protocol's own metrics, which it reports in addition to latency, throughput, and utilization.
 */
function measureLines({ measures = {} }: AnyProtocol, width: number): string[] {
  const lines = Object.entries(measures).flatMap(([name, { meaning }]) => [
    `    ${name}`,
    ...paragraph("", meaning, 8, width),
  ]);
  return lines.length === 0 ? [] : ["", "  protocol metrics", ...lines];
}

/** Returns a note that says when a setting takes effect ("no effect unless ..."), or "" if it always does. */
function conditionText(protocol: AnyProtocol, name: string): string {
  const needs = (conditionsOf(protocol)[name] ?? []).flatMap((one) => ("unless" in one ? [one.unless] : []));
  return needs.length === 0 ? "" : `no effect unless ${needs.join(", and ")}`;
}

/** Formats each parameter's name, default, allowed values, description, source, and optional note. */
export function parameterLines(
  table: ParameterTable,
  width: number,
  noteOf: (name: string) => string = () => "",
): string[] {
  const rows = Object.entries(table).map(([name, p]) => {
    const fallback = p.default === undefined ? "required" : settingText(p.default, p);
    return [`    ${name}`, fallback, ruleOf(p)];
  });
  const heads = columns(rows);
  return Object.entries(table).flatMap(([name, p], i) => {
    const source = p.source === undefined ? "" : ` (${p.source})`;
    const texts = [`${p.meaning}${source}`, noteOf(name)].filter((text) => text !== "");
    return [heads[i], ...texts.flatMap((text) => paragraph("", text, 8, width))];
  });
}

/** Generates the protocol reference in `docs/reference/protocols.md`. */

import { type Parameter, valuesText } from "../../../lib/core/settings/parameters.ts";
import {
  domainOf,
  LOAD_SETTINGS,
  MACHINE_SETTINGS,
  RUN_SETTINGS,
  SHARED_SETTINGS,
  type SharedKey,
} from "../../../lib/core/settings/shared-settings.ts";
import { modelIndex } from "../../../lib/models/index.ts";
import { protocolIndex } from "../../../lib/protocols/index.ts";
import { settingText } from "../../../lib/scenario/value-text.ts";
import type { AnyProtocol } from "../../../lib/simulation/protocol.ts";
import { code, plain, table } from "./markdown.ts";
import { StatedOnce } from "./stated-once.ts";

/** Generates a summary table with one row per protocol, linked to its section. */
export function protocolList(): string {
  const rows = [...protocolIndex.values()].map(({ name, title, source }) => [
    `[${code(name)}](#${name})`,
    plain(title),
    plain(source),
  ]);
  return table(["protocol", "description", "source"], rows);
}

/** Generates a section for each protocol, with its guarantees, settings, and metrics. */
export function protocolSettings(): string {
  const once = new StatedOnce();
  return [...protocolIndex.values()].map((protocol) => section(protocol, once)).join("\n\n");
}

/** Tabulates the settings that `simulate` accepts for every protocol. */
export function simulateSettings(): string {
  const part = (title: string, settings: object): string => {
    const rows = (Object.keys(settings) as SharedKey[]).map((key) => {
      const { default: fallback = "", meaning, dimension, choices = [] } = SHARED_SETTINGS[key];
      return [
        code(key),
        code(fallback),
        dimension ? valuesText(domainOf(key)) : choices.join(", "),
        plain(meaning),
      ];
    });
    return `${title}\n\n${table(["setting", "default", "values", "meaning"], rows)}`;
  };
  return [
    part("### Machine settings", MACHINE_SETTINGS),
    part("### Load settings", LOAD_SETTINGS),
    part("### Run settings", RUN_SETTINGS),
  ].join("\n\n");
}

function section(protocol: AnyProtocol, once: StatedOnce): string {
  const { name, title, promises, assumes, leavesOut, entry, parameters, measures = {} } = protocol;
  const link = `[${name}](#${name})`;
  const operatorCommands = Object.keys(protocol.commands ?? {});
  const applicableModels = [...modelIndex.values()]
    .filter(({ reads }) => reads?.includes(name))
    .map(({ id }) => id);
  const settings = Object.entries(parameters).map(([key, parameter]) => [
    code(key),
    code(defaultOf(parameter)),
    plain(valuesText(parameter)),
    plain(parameter.meaning + (parameter.source === undefined ? "" : ` (${parameter.source})`)),
  ]);
  const own = Object.entries(measures).map(([key, { meaning }]) => [code(key), plain(meaning)]);
  return [
    `### ${name}`,
    `${plain(title)}.`,
    [
      `- Guarantees: ${plain(promises)}.`,
      `- Assumes: ${plain(assumes)}.`,
      `- Leaves out: ${plain(leavesOut)}.`,
      `- Clients send requests to ${entry === "leader" ? "the leader" : "the nearest node"}.`,
      ...(operatorCommands.length === 0
        ? []
        : [`- Operator commands (\`fault.command\`): ${operatorCommands.map(code).join(", ")}.`]),
      `- Analytical models that apply: ${applicableModels.map(code).join(", ") || "none"}.`,
    ].join("\n"),
    ...once.blocks(link, "Settings", ["setting", "default", "values", "meaning"], settings),
    ...once.blocks(link, "Metrics", ["protocol-specific metric", "meaning"], own),
  ].join("\n\n");
}

function defaultOf(parameter: Parameter): string {
  if (parameter.default === undefined) return "required";
  return settingText(parameter.default, parameter);
}

/**
 * Generates the protocol builders and their settings types from each protocol's parameter table, so that
 * editors can show help. Every setting gets a docstring, and each builder's docstring lists its settings as
 * `name: unit = default`.
 */

import { readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { type Parameter, valuesText } from "../../lib/core/parameters.ts";
import { preferredName } from "../../lib/core/preferred-names.ts";
import { SI_UNIT } from "../../lib/core/units.ts";
import { protocolIndex } from "../../lib/protocols/index.ts";
import { settingText } from "../../lib/scenario/value-text.ts";
import type { AnyProtocol } from "../../lib/simulation/protocol.ts";

const INDEX = "lib/protocols/index.ts";
const BUILDERS = "lib/protocols/builders.ts";
const SETTINGS = "lib/protocols/settings.ts";
/** Returns a protocol's topic, which is the name of its folder. */
const topicOf = ({ path }: Listed): string => path.split("/")[1];

/** The formatter's line width. Generated code must already be formatted. */
const WIDTH = 110;
const byText = (a: string, b: string): number => (a < b ? -1 : 1);

const MACHINES = [
  "- `network`: `network.lan({ nodes, rtt })`, or measured round trips by `network.fromRttMatrix`",
  "- `cpu = none`, `disk = none`, `faults = none`: by `cpu`, `disk.fsync` and `fault`",
  "- `leaderIn = the first node`: place of the first leader",
];

/** A protocol listed in `lib/protocols/index.ts`. */
interface Listed {
  /** The protocol's exported name, such as `quorumStore`. */
  readonly name: string;
  readonly path: string;
  /** Name of the builder's settings type. */
  readonly type: string;
  readonly protocol: AnyProtocol;
}

const sourceOf = (path: string): string =>
  readFileSync(fileURLToPath(new URL(`../../${path}`, import.meta.url)), "utf8");

/** Returns the protocols in index order. */
function listed(): Listed[] {
  const text = sourceOf(INDEX);
  const protocols = [...protocolIndex.values()];
  return [...text.matchAll(/^ {2}erased\((\w+)\)/gm)].map(([, name], i) => {
    const path = new RegExp(`import \\{ ${name} \\} from "(\\./[^"]+)"`).exec(text)?.[1];
    if (path === undefined) throw new Error(`docs: ${INDEX} does not import ${name}`);
    const type = `${name[0].toUpperCase()}${name.slice(1)}Settings`;
    return { name, path, type, protocol: protocols[i] };
  });
}

/** Returns the contents of the generated library files, keyed by path from the project root. */
export function madeSources(): Readonly<Record<string, string>> {
  const all = listed();
  const importLines = (lines: readonly (readonly [path: string, line: string])[]): string[] =>
    [...lines].sort(([a], [b]) => byText(a, b)).map(([, line]) => line);
  const types = all.map(({ type }) => `  ${type},\n`).sort(byText);
  const builders = [
    "/**\n * Builders of systems, one per protocol: `raft({ network, disk, quorum: 3 })`. Made from the index, and not in git.\n */",
    ...importLines([
      ["../core/system.ts", 'import type { SystemSpec } from "../core/system.ts";'],
      ...all.map(
        ({ name, path }) => [path, `import { ${name} as ${name}Protocol } from "${path}";`] as const,
      ),
      ["./settings.ts", `import type {\n${types.join("")}} from "./settings.ts";`],
      ["./system.ts", 'import { systemBuilder } from "./system.ts";'],
    ]),
  ];
  const whole = (head: readonly string[], parts: readonly string[]): string =>
    `${[head.join("\n"), ...parts].join("\n\n")}\n`;
  return {
    [BUILDERS]: whole(builders, all.map(builderText)),
    ...settingsFiles(all, whole),
  };
}

/** Generates one file of settings types per topic, and one file that re-exports them all. */
function settingsFiles(
  all: readonly Listed[],
  whole: (head: readonly string[], parts: readonly string[]) => string,
): Record<string, string> {
  const topics = [...new Set(all.map(topicOf))].sort(byText);
  const said =
    "Settings of every protocol's builder, as an editor shows them. Made from the protocols' tables, and not in git.";
  const files = topics.map((topic) => {
    const own = all.filter((one) => topicOf(one) === topic);
    const imports = [
      ["./system.ts", 'import type { Machines } from "../system.ts";'],
      ...own.map(({ name, path }) => [path, `import type { ${name} } from ".${path}";`]),
    ].sort(([a], [b]) => byText(a, b));
    const head = [
      `/** ${said} */`,
      'import type { GivenFor } from "../../core/parameters.ts";',
      ...imports.map(([, line]) => line),
    ];
    const parts = own.map(({ type, name, protocol }) => settingsType(type, name, protocol));
    return [`lib/protocols/settings/${topic}.ts`, whole(head, parts)] as const;
  });
  const doors = topics.map((topic) => `export type * from "./settings/${topic}.ts";`);
  return { [SETTINGS]: `/** ${said} */\n${doors.join("\n")}\n`, ...Object.fromEntries(files) };
}

/** Generates a builder. Its docstring is the protocol's docstring, followed by one line per setting. */
function builderText({ name, path, type, protocol }: Listed): string {
  const lines = ["@remarks Settings, as `name: unit = default`:", ...MACHINES, ...settingLines(protocol)];
  const typed = `export const ${name}: (given: ${type}) => SystemSpec =`;
  // The annotation lets bundlers drop the builders that a page does not call.
  const made = `/* @__PURE__ */ systemBuilder(${name}Protocol);`;
  const code = `${typed} ${made}`.length > WIDTH ? `${typed}\n  ${made}` : `${typed} ${made}`;
  const comment = commentOf(name, path) ?? [
    `${protocol.title}.`,
    `@example ${name}({ network: network.lan({ nodes: 3, rtt: ms(1) }) }).protocol; // => "${protocol.name}"`,
  ];
  return `/**\n${[...comment, ...lines].map((line) => ` * ${line}\n`).join("")} */\n${code}`;
}

/** Returns the lines of the multiline docstring on a protocol's export, or null if it has none. */
function commentOf(name: string, path: string): string[] | null {
  const text = sourceOf(`lib/protocols/${path.slice(2)}`);
  const found = new RegExp(`/\\*\\*\\n((?: \\*[^\\n]*\\n)+) \\*/\\nexport const ${name}\\b`).exec(text);
  return found === null ? null : [...found[1].matchAll(/^ \* ?(.*)$/gm)].map(([, line]) => line);
}

function settingsType(type: string, builder: string, { parameters }: AnyProtocol): string {
  const own = type.replace(/Settings$/, "");
  const fields = Object.entries(parameters).flatMap(([key, parameter]) => {
    const name = preferredName(parameters, key);
    const field = (typed: string): string => `  readonly ${typed}?: ${own}["${key}"];`;
    const original = name === key ? [] : [`  /** @deprecated Use \`${name}\`. */`, field(key)];
    return [`  /** ${sentence(parameter)} */`, field(name), ...original];
  });
  return [
    `type ${own} = Required<GivenFor<typeof ${builder}.parameters>>;\n`,
    `/** What \`${builder}\` takes. */`,
    `export interface ${type} extends Machines {`,
    ...fields,
    "}",
  ].join("\n");
}

const settingLines = ({ parameters }: AnyProtocol): string[] =>
  Object.entries(parameters).map(
    ([name, p]) => `- \`${preferredName(parameters, name)}: ${unitOf(p)} = ${defaultOf(p)}\`${unset(p)}`,
  );

/**
 * Extracts the meaning of a default of 0 from a setting's description, such as ` (a majority)`. Returns "" if
 * there is none.
 */
function unset(p: Parameter): string {
  const said = p.default === 0 ? /(?:^|[;,:] )0 (?:is )?([^;,]+)/.exec(p.meaning)?.[1] : undefined;
  return said === undefined ? "" : ` (${said})`;
}

/** Generates a setting's docstring from its description, default, and allowed values. */
function sentence(p: Parameter): string {
  const meaning = `${p.meaning[0].toUpperCase()}${p.meaning.slice(1)}`.replaceAll("*/", "* /");
  const many = p.kind === "choice" && typeOf(p) === "string" ? `, one of ${p.choices.join(", ")}` : "";
  const domain = p.kind === "boolean" || p.kind === "choice" ? many : `, ${valuesText(p)}`;
  return `${meaning}. Default ${defaultOf(p)}${domain}.`.replace("..", ".");
}

function typeOf(p: Parameter): string {
  if (p.kind === "boolean") return "boolean";
  if (p.kind !== "choice") return "number | string";
  // A long list is one that grows: its names are checked when the program runs.
  return p.choices.length > 6 ? "string" : p.choices.map((choice) => JSON.stringify(choice)).join(" | ");
}

function unitOf(p: Parameter): string {
  if (!("dimension" in p)) return typeOf(p);
  return p.dimension === "one" ? "number" : SI_UNIT[p.dimension];
}

function defaultOf(p: Parameter): string {
  if (p.default === undefined) return "required";
  if (p.kind === "boolean" || p.kind === "choice") return JSON.stringify(p.default);
  return settingText(p.default, p);
}

/** Reads vLLM's YAML configuration, Helm values, or a `vllm serve` command in a script or a container manifest. */
import type { Product } from "../product.ts";
import {
  type ConfigFile,
  type Entry,
  linesOf,
  named,
  nativeValues,
  type Reader,
  type Scope,
  type Section,
  syntaxError,
  valueFrom,
} from "./entries.ts";
import { shellEntries, yamlEntries } from "./formats.ts";
import type { Includes } from "./includes.ts";

const SHORT_NAMES: Readonly<Record<string, string>> = {
  tp: "tensor-parallel-size",
  dp: "data-parallel-size",
  pp: "pipeline-parallel-size",
  q: "quantization",
  "replica-count": "replicas",
  "model-url": "model",
};

/** Values at which a setting that is not simulated agrees with the simulation, so that it needs no warning. */
const AS_SIMULATED: Readonly<Record<string, string>> = {
  "pipeline-parallel-size": "1",
  "enable-chunked-prefill": "true",
  "scheduling-policy": "fcfs",
  dtype: "auto",
  "kv-cache-dtype": "auto",
};

/** Matches the start of a server's command, and captures the model if it follows. */
const COMMAND = /\bvllm["',\s]+serve\b(?:["',\s]+([\w$/.][^\s"',\]]*))?|\bvllm\.entrypoints\./;
const FLAG = /(?:^|[\s"'[])(?:--[a-z]|-[tdp]p\b)/;

/** Whether a YAML value is null, which leaves the default in place. */
const isEmpty = (args: readonly string[]): boolean => /^(null|~)$/.test(args[0] ?? "");

const uncommented = (line: string): string => line.replace(/(^|\s)#.*/, "");

/** Gives an argument its long name with dashes. A switch gets the value `true` or `false`. */
function normalized(entry: Entry): Entry {
  const given = entry.name
    .replace(/^--|\..*/g, "")
    .replace(/_|(?<=[a-z])(?=[A-Z])/g, "-")
    .toLowerCase();
  const long = Object.hasOwn(SHORT_NAMES, given) ? SHORT_NAMES[given] : given;
  const [, no, toggle] = /^(no-)?(en(?:able|force)-.*)$/.exec(long) ?? [];
  const name = toggle ?? long;
  let { args } = entry;
  // On a command line, the word after a switch may be the model.
  if (toggle !== undefined && (entry.name.startsWith("--") || no !== undefined))
    args = [String(/^false$/i.test(args[0] ?? "") === (no !== undefined))];
  const neutral = Object.hasOwn(AS_SIMULATED, name) && {
    isNeutral: AS_SIMULATED[name] === args[0]?.toLowerCase(),
  };
  return { ...entry, args, name, ...neutral };
}

function yamlArguments(file: ConfigFile, product: Product): Entry[] {
  const entries = yamlEntries(file).map(normalized);
  const nested = (all: readonly Entry[]): Entry[] =>
    all.flatMap(({ children = [] }) => [...children, ...nested(children)]);
  const [misplaced] = nativeValues(product, nested(entries).map(normalized));
  if (misplaced !== undefined && nativeValues(product, entries).length === 0)
    throw syntaxError(
      misplaced.from[0],
      `${misplaced.setting} must be at the top level, as vllm serve reads it`,
    );
  return entries.filter(({ args }) => !isEmpty(args));
}

/** Returns the arguments of one command. As in vLLM, they take precedence over the file of `--config`. */
function commandScope(flags: readonly Entry[], includes: Includes, product: Product): Scope {
  const own = flags.map(normalized);
  const included = named(own, "config").flatMap((entry) =>
    includes.follow(entry, entry.args[0] ?? "", (file) => yamlArguments(file, product)),
  );
  return scopeOf([...included, ...own.filter(({ name }) => name !== "config")], product);
}

const scopeOf = (entries: readonly Entry[], product: Product): Scope => ({
  entries,
  values: nativeValues(product, entries),
});

/**
 * Finds `replicas` in the YAML document around a line. Outside a Kubernetes resource, the count may belong to
 * another service, so it is only reported.
 */
function replicasAround(
  file: string,
  lines: readonly string[],
  line: number,
): Required<Pick<Scope, "values" | "gaps">> {
  const breaks = lines.flatMap((text, i) => (text.startsWith("---") ? [i] : []));
  const start = breaks.filter((i) => i < line).at(-1) ?? 0;
  const document = lines.slice(
    start,
    breaks.find((i) => i >= line),
  );
  const entries = document.flatMap((text, i): Entry[] => {
    const value = /^\s*"?replica(?:s|Count)"?:\s*["']?(\S.*?)["',\s]*$/.exec(text)?.[1];
    return value === undefined ? [] : [{ file, line: start + i + 1, name: "replicas", args: [value] }];
  });
  const isResource = document.some((text) => /^\s*"?kind"?:|^replicaCount:/.test(text));
  if (isResource && entries.length === 1 && entries[0].args[0] !== "0")
    return { values: [valueFrom(entries[0])], gaps: [] };
  const reason = "the number of vLLM pods is unclear, so set replicas yourself";
  return { values: [], gaps: entries.map((entry) => ({ entry, reason })) };
}

/** Returns one section for each model in the Helm values of vLLM's production stack. */
function helmServers(file: ConfigFile, includes: Includes, product: Product): Section[] {
  const modelsIn = (entries: readonly Entry[]): readonly Entry[] =>
    entries.flatMap(({ name, children = [] }) => (name === "modelSpec" ? children : modelsIn(children)));
  return modelsIn(yamlEntries(file)).map(({ line, children = [] }) => {
    const own = children.flatMap((entry) => (entry.name === "vllmConfig" ? (entry.children ?? []) : [entry]));
    const flags = named(own, "extraArgs").flatMap(({ line, args }) =>
      shellEntries({ path: file.path, text: args.join(" ") }).map((flag) => ({ ...flag, line })),
    );
    const stated = own.filter(({ name, args }) => name !== "extraArgs" && !isEmpty(args));
    const name = named(children, "name")[0]?.args[0] ?? `line-${line}`;
    return { name, ...commandScope([...stated, ...flags], includes, product) };
  });
}

/** Returns one section for each server that a file starts, named after its model. */
function serversIn(file: ConfigFile, includes: Includes, product: Product): Section[] {
  const lines = linesOf(file.text).map(uncommented);
  const models = lines.some((text) => /\bmodelSpec"?:/.test(text))
    ? helmServers(file, includes, product)
    : [];
  if (models.length > 0) return models;
  const starts = lines.flatMap((text, i) => {
    const match = COMMAND.exec(text);
    return match === null ? [] : [{ line: i + 1, model: match[1] as string | undefined }];
  });
  if (starts.length === 0 && !lines.some((text) => FLAG.test(text)))
    return [{ name: file.path, ...scopeOf(yamlArguments(file, product), product) }];
  const flags = shellEntries(file).filter(({ name }) => name.startsWith("--"));
  const commands = starts.length > 0 ? starts : [{ line: 1, model: undefined }];
  return commands.map(({ line, model }, i) => {
    const from = i === 0 ? 0 : line;
    const to = commands[i + 1]?.line ?? Number.POSITIVE_INFINITY;
    const own = flags.filter((flag) => flag.line >= from && flag.line < to);
    if (model !== undefined) own.unshift({ file: file.path, line, name: "--model", args: [model] });
    const isUnique = commands.filter((other) => other.model === model).length === 1;
    const { entries, values } = commandScope(own, includes, product);
    const pods = replicasAround(file.path, lines, starts.length > 0 ? line : (own[0]?.line ?? line));
    const name = (isUnique && model) || `line-${line}`;
    return { name, entries, values: [...values, ...pods.values], gaps: pods.gaps };
  });
}

export const readVllm: Reader = (files, includes, product) => {
  const byFile = files.map((file) => serversIn(file, includes, product));
  const single = byFile.filter((servers) => servers.length === 1).flat();
  return {
    entries: single.flatMap(({ entries }) => entries),
    values: single.flatMap(({ values }) => values),
    gaps: single.flatMap(({ gaps = [] }) => gaps),
    alternatives: byFile
      .filter((servers) => servers.length > 1)
      .map((sections) => ({ kind: "server", sections })),
  };
};

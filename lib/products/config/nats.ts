/** Reads a NATS server's configuration, or a stream's configuration in JSON, which has the same syntax. */
import {
  type ConfigFile,
  type Entry,
  leavesOf,
  linesOf,
  named,
  nativeValues,
  nodeCount,
  type Reader,
  syntaxError,
} from "./entries.ts";
import type { Includes } from "./includes.ts";

const SPACE = /(?:[\s,;]|#.*|\/\/.*)*/y;
const KEY = /"[^"\n]*"|'[^'\n]*'|[^\s:={}[\]]+/y;
const SEPARATOR = /\s*[:=]?\s*/y;
/** Matches a quoted string, a block string in parentheses, or a bare value. */
const SCALAR = /"(?:\\[\s\S]|[^"\\])*"|'[^']*'|\([\s\S]*?\n\)|(?:\$\{\w+\}|[^\s,;}\]])+/y;
const MAX_DEPTH = 100;

const unquote = (text: string): string => text.replace(/^(["'])([\s\S]*)\1$/, "$2");

function parse(
  { path: file, text: raw }: ConfigFile,
  includes: Includes,
  variables: Map<string, readonly string[]>,
): Entry[] {
  const text = linesOf(raw).join("\n");
  let at = 0;
  let line = 1;
  const take = (pattern: RegExp): string => {
    pattern.lastIndex = at;
    const token = pattern.exec(text)?.[0] ?? "";
    at += token.length;
    line += token.split("\n").length - 1;
    return token;
  };
  const entryOf = (name: string, depth: number): Entry => {
    const place = { file, line, name };
    const opening = take(/[{[]?/y);
    if (opening !== "") return { ...place, args: [], children: list(opening === "{" ? "}" : "]", depth + 1) };
    const value = take(SCALAR);
    if (value === "") throw syntaxError(place, "a value is missing");
    const args = (value.startsWith("$") ? variables.get(value.slice(1)) : undefined) ?? [unquote(value)];
    variables.set(name, args);
    return { ...place, args };
  };
  const list = (closing: string, depth: number): Entry[] => {
    if (depth > MAX_DEPTH)
      throw syntaxError({ file, line }, `blocks must be nested at most ${MAX_DEPTH} deep`);
    const entries: Entry[] = [];
    for (take(SPACE); (text[at] ?? "") !== closing; take(SPACE)) {
      if (at === text.length)
        throw syntaxError({ file, line }, `unexpected end of file, expected "${closing}"`);
      const key = closing === "]" || text[at] === "{" ? "" : unquote(take(KEY));
      if (key !== "") take(SEPARATOR);
      const entry = entryOf(key || "-", depth);
      if (key === "" && closing !== "]") entries.push(...(entry.children ?? []));
      else if (!/^include$/i.test(key))
        entries.push({ ...entry, name: entry.name.toLowerCase(), isNeutral: entry.args[0] === "old" });
      else
        entries.push(
          ...includes.follow(entry, entry.args[0] ?? "", (one) => parse(one, includes, variables)),
        );
    }
    at++;
    return entries;
  };
  return list("", 0);
}

export const readNats: Reader = (files, includes, product) => {
  const tree = files.flatMap((file) => parse(file, includes, new Map()));
  const inside = (name: string): readonly Entry[] => named(tree, name).at(-1)?.children ?? [];
  // `nats stream info --json` nests a stream's configuration under "config".
  const stream = [...tree, ...inside("config")];
  const replicas = named(stream, "num_replicas").slice(-1);
  return {
    entries: leavesOf(tree).filter(({ name }) => name !== "-"),
    values: [
      ...nativeValues(product, [
        ...named(inside("jetstream"), "sync_interval", "sync"),
        ...named(stream, "storage", "max_msg_size"),
        ...named(tree, "max_payload", "max_connections"),
      ]),
      ...nodeCount(Number(replicas[0]?.args[0]) || 0, replicas),
    ],
    notes:
      replicas.length > 0 ? [] : ["the number of replicas is a setting of each stream, so set nodes to it"],
  };
};

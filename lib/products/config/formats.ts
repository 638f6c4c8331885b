/** Parsers for the standard formats: YAML (which includes JSON), Java properties, and shell settings. */
import { isAlias, isMap, isScalar, isSeq, LineCounter, type Node, parseAllDocuments } from "yaml";
import { type ConfigFile, type Entry, linesOf, syntaxError, wordsOf } from "./entries.ts";

/** Maximum number of YAML nodes. Aliases can make a small file expand exponentially. */
const MAX_NODES = 500_000;
const MAX_DEPTH = 100;
const INTERPRETER = /(?:^|[/=])(?:(?:ba|da|a|z)?sh|python[\d.]*)$/;

/**
 * Parses YAML. A list of scalars becomes the arguments of its key, and any other list item becomes a child
 * named `-`. Scalars keep their spelling.
 */
export function yamlEntries({ path: file, text }: ConfigFile): Entry[] {
  const lineCounter = new LineCounter();
  let count = 0;
  return parseAllDocuments(text, {
    lineCounter,
    schema: "failsafe",
    uniqueKeys: false,
    prettyErrors: false,
  }).flatMap((document) => {
    const place = (offset = 0) => ({ file, line: lineCounter.linePos(offset).line });
    const [error] = document.errors;
    if (error !== undefined)
      throw syntaxError(place(error.pos[0]), `file must be valid YAML (${error.message})`);
    const entryOf = (name: string, key: unknown, given: unknown, depth: number): Entry => {
      const at = { name, ...place((key as Node | null)?.range?.[0]) };
      if (++count > MAX_NODES || depth > MAX_DEPTH)
        throw syntaxError(at, "YAML is too large or too deeply nested");
      const node = isAlias(given) ? given.resolve(document) : given;
      if (isSeq(node)) {
        const items = node.items.map((item) => entryOf("-", item, item, depth + 1));
        const isFlat = items.every(({ children }) => children === undefined);
        return isFlat
          ? { ...at, args: items.flatMap(({ args }) => args) }
          : { ...at, args: [], children: items };
      }
      if (!isMap(node)) return { ...at, args: isScalar(node) && node.value ? [String(node.value)] : [] };
      const all = node.items.map((pair) => entryOf(String(pair.key), pair.key, pair.value, depth + 1));
      const merged = all
        .filter((one) => one.name === "<<")
        .flatMap(({ children = [] }) =>
          children.flatMap((one) => (one.name === "-" ? (one.children ?? []) : [one])),
        )
        .filter((one) => !all.some((own) => own.name === one.name));
      return { ...at, args: [], children: [...merged, ...all.filter((one) => one.name !== "<<")] };
    };
    const root = entryOf("", document.contents, document.contents, 0);
    if (root.args.length > 0)
      throw syntaxError(root, "file must be a YAML mapping, with lines such as name: value");
    return root.children ?? [];
  });
}

/** Parses a Java properties file, such as zoo.cfg. */
export function propertyEntries({ path: file, text }: ConfigFile): Entry[] {
  const lines = linesOf(text);
  const entries: Entry[] = [];
  for (let i = 0; i < lines.length; i++) {
    const line = i + 1;
    let whole = lines[i].trimStart();
    if (whole === "" || /^[#!]/.test(whole)) continue;
    while (/(?:^|[^\\])(?:\\\\)*\\$/.test(whole)) whole = whole.slice(0, -1) + (lines[++i] ?? "").trimStart();
    const [, name = "", value = ""] = /^((?:\\.|[^\s:=\\])*)\s*[:=]?(.*)$/.exec(whole) ?? [];
    const plain = (part: string): string => part.replace(/\\(.)/g, "$1").trim();
    entries.push({ file, line, name: plain(name), args: [plain(value)] });
  }
  return entries;
}

/**
 * Finds the environment variables that start with a prefix, and removes it. A value may contain spaces if
 * the variable has a line to itself.
 */
export function variableEntries(file: ConfigFile, prefix: RegExp): Entry[] {
  const lines = linesOf(file.text);
  return shellEntries(file)
    .filter(({ name, args }) => prefix.test(name) && args.join("") !== "")
    .map((entry) => {
      const whole = /^[\s-]*[A-Z\d_]+[=:]\s*([^"'#\\\s][^"'#\\]*)$/.exec(lines[entry.line - 1])?.[1].trim();
      const isAlone = whole !== undefined && !/\s[A-Z\d_]+=/.test(whole);
      return { ...entry, name: entry.name.replace(prefix, ""), args: isAlone ? [whole] : entry.args };
    });
}

/**
 * Finds the flags and environment variables in an environment file, a shell script, a systemd unit, or a
 * container manifest. A flag's name keeps its leading `--`, and a flag without a value has no arguments.
 */
export function shellEntries({ path: file, text }: ConfigFile): Entry[] {
  const split = (word: string): string[] => {
    // A variable such as DAEMON_ARGS or Environment may hold further settings.
    const inner = /^\w+=(--.*|[A-Z_]+=.*)$/.exec(word)?.[1] ?? (/^[^=]*\s--\w/.test(word) ? word : undefined);
    return inner === undefined
      ? [word]
      : wordsOf(inner).flatMap((one) => (one === word ? [one] : split(one)));
  };
  const words = linesOf(text).flatMap((whole, i) =>
    (/^\s*;/.test(whole)
      ? []
      : wordsOf(
          whole
            .replace(/\\\s*$/, "")
            .replace(/["'],\s*(?=["']|$)|^\s*-\s|\[(?=["'])|(?<=["'])\]/g, (part) =>
              /^["']/.test(part) ? `${part[0]} ` : " ",
            ),
        )
    )
      .flatMap(split)
      .map((word) => ({ word, line: i + 1 })),
  );
  return words.flatMap(({ word, line }, i): Entry[] => {
    const [, name, separator, value] = /^(--?[a-z][\w.-]*|[A-Z][A-Z\d_]+)(=|:$|$)(.*)$/.exec(word) ?? [];
    if (name === undefined) return [];
    // The options in `sh -c` and `python -m` belong to the interpreter.
    if (/^-[a-z]+$/.test(word) && INTERPRETER.test(words[i - 1]?.word ?? "")) return [];
    const next = words[i + 1]?.word ?? "-";
    const at = { file, line, name: name.replace(/^--?/, "--") };
    if (separator === "=") return [{ ...at, args: [value] }];
    if (name.startsWith("-")) return [{ ...at, args: next.startsWith("-") ? [] : [next] }];
    // Container manifests write `NAME: value`, or `name: NAME` followed by `value: value`.
    if (separator === ":") return [{ ...at, args: words[i + 1]?.line === line ? [next] : [] }];
    return next === "value:" ? [{ ...at, args: [words[i + 2]?.word ?? ""] }] : [];
  });
}

/** Reads nginx.conf: its upstream blocks, and the proxy settings of the locations that use them. */
import {
  type ConfigFile,
  type Entry,
  type Gap,
  leavesOf,
  linesOf,
  named,
  type Reader,
  type Section,
  syntaxError,
  type Value,
  valueFrom,
} from "./entries.ts";
import type { Includes } from "./includes.ts";
import { optionOf, type Server, serverValues, sharedOptions } from "./servers.ts";

/** Matches space, a comment, a template expression, a quoted string, punctuation, or a word. */
const TOKEN =
  /\s+|#.*|"(?:\\[\s\S]|[^"\\])*"|'(?:\\[\s\S]|[^'\\])*'|[;{}]|(?:\$\{\w*\}?|\\[\s\S]|[^\s;{\\])+|\\/y;
/** Matches the parts of Lua code: comments and strings, which may contain braces, and any other character. */
const LUA = /(?:--)?\[(=*)\[[\s\S]*?\]\1\]|--.*|"(?:\\[\s\S]|[^"\\\n])*"|'(?:\\[\s\S]|[^'\\\n])*'|[\s\S]/y;
/** Stock includes, which never contain a simulated setting. */
const STOCK =
  /(?:mime\.types|_params|fastcgi(?:-php)?\.conf|modules(?:-enabled)?\/\*\.conf|options-ssl-nginx\.conf)$/;
const PASS = /^(proxy|fastcgi|uwsgi|scgi|grpc|memcached)_pass$/;
const METHODS = ["least_conn", "least_time", "random", "ip_hash", "hash"];
const PROXY_SETTINGS = ["next_upstream", "next_upstream_tries", "connect_timeout", "read_timeout"];
/** Blocks that hold data instead of directives. */
const TABLES = ["map", "geo", "types", "split_clients", "charset_map"];
const MAX_DEPTH = 100;

/** Parses a file into a tree of directives, with its includes in place. */
function parse({ path: file, text: raw }: ConfigFile, includes: Includes, base: string): Entry[] {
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
  const skipLua = (): Entry[] => {
    for (let depth = 1; depth > 0 && at < text.length;) {
      const token = take(LUA);
      depth += token === "{" ? 1 : token === "}" ? -1 : 0;
    }
    return [];
  };
  const block = (depth: number): Entry[] => {
    if (depth > MAX_DEPTH)
      throw syntaxError({ file, line }, `blocks must be nested at most ${MAX_DEPTH} deep`);
    const entries: Entry[] = [];
    let words = [] as string[];
    let start = line;
    for (let token = take(TOKEN); token !== ""; token = take(TOKEN)) {
      if (/^[\s#]/.test(token)) continue;
      if (!/^[;{}]$/.test(token)) {
        if (words.push(token.replace(/^(["'])([\s\S]*)\1$/, "$2")) === 1) start = line;
        continue;
      }
      if (token === "}" && depth > 0 && words.length === 0) return entries;
      if (token === "}" || words.length === 0) throw syntaxError({ file, line }, `unexpected "${token}"`);
      const entry = { file, line: start, name: words[0], args: words.slice(1) };
      words = [];
      if (token === "{") {
        const children = entry.name.endsWith("_lua_block") ? skipLua() : block(depth + 1);
        entries.push(TABLES.includes(entry.name) ? entry : { ...entry, children });
      } else if (entry.name !== "include") entries.push(entry);
      else {
        const [pattern = ""] = entry.args;
        const read = (included: ConfigFile): Entry[] => parse(included, includes, base);
        for (const one of includes.follow(entry, pattern, read, { base, optional: STOCK.test(pattern) }))
          entries.push(one);
      }
    }
    if (depth > 0 || words.length > 0)
      throw syntaxError({ file, line }, `unexpected end of file, expected "${words.length > 0 ? ";" : "}"}"`);
    return entries;
  };
  return block(0);
}

/** A directive such as `proxy_pass`, with the directives that apply to it. Inner ones come last. */
interface Use {
  readonly target: string;
  readonly entry: Entry;
  readonly context: readonly Entry[];
}

function usesIn(entries: readonly Entry[], outer: readonly Entry[]): Use[] {
  const context = [...outer, ...entries.filter(({ children }) => children === undefined)];
  return entries.flatMap((entry) => {
    if (entry.children !== undefined) return usesIn(entry.children, context);
    const target = (entry.args[0] ?? "").replace(/^\w+:\/\//, "").replace(/(?<=.)(?<!unix:.*)[/$].*/, "");
    return PASS.test(entry.name) ? [{ target, entry, context }] : [];
  });
}

/** Returns the proxy settings of a use. FastCGI and the other modules have the same ones under their own names. */
function proxyValues({ entry, context }: Pick<Use, "context"> & { readonly entry?: Entry }): Value[] {
  const module = entry?.name.replace(/_pass$/, "") ?? "proxy";
  return PROXY_SETTINGS.flatMap((name) =>
    named(context, `${module}_${name}`, ...(name === "read_timeout" ? [`${module}_timeout`] : []))
      .slice(-1)
      // The stream module writes `proxy_next_upstream on`, and `proxy_timeout` for the read timeout.
      .map((one) => valueFrom(one, `proxy_${name}`, one.args.join(" ").replace(/^on$/, "error timeout"))),
  );
}

const bodyLimit = (context: readonly Entry[]): Value[] =>
  named(context, "client_max_body_size")
    .slice(-1)
    .map((entry) => valueFrom(entry));

function serverOf(entry: Entry): Server {
  const options = entry.args
    .slice(1)
    .map((word) => ({ ...entry, name: word.split("=")[0], args: word.split("=").slice(1) }));
  return { entry, options, isBackup: optionOf({ options }, "backup") !== undefined };
}

function sectionOf(
  name: string,
  own: readonly Entry[],
  listed: readonly Server[],
  uses: readonly Use[],
  outer: readonly Entry[],
): Section {
  const servers = listed.filter((server) => optionOf(server, "down") === undefined);
  const down = listed.flatMap(({ entry, options }) => named(options, "down").flatMap((one) => [entry, one]));
  const shared = sharedOptions(servers, { max_fails: "1", fail_timeout: "10s" });
  const proxy = proxyValues(uses[0] ?? { context: outer });
  const textOf = (values: readonly Value[]): string =>
    values.map(({ setting, value }) => setting + value).join();
  const gaps: Gap[] = uses
    .filter((use) => textOf(proxyValues(use)) !== textOf(proxy))
    .map(({ entry }) => ({
      entry,
      reason: `the locations that use ${name} differ in their timeouts or retries, so the first one is simulated`,
    }));
  const methods = named(own, ...METHODS).map((entry) =>
    valueFrom(
      entry,
      "upstream",
      [entry.name, ...entry.args.slice(0, entry.name === "hash" ? 0 : 2)].join(" "),
    ),
  );
  return {
    name,
    values: [
      ...methods,
      ...serverValues(servers, down),
      ...shared.values,
      ...proxy,
      ...bodyLimit(uses[0]?.context ?? outer),
    ],
    gaps: [...shared.gaps, ...gaps],
    entries: [...own, ...listed.flatMap(({ options }) => options), ...(uses[0]?.context ?? [])],
  };
}

function upstreamsIn(entries: readonly Entry[], uses: readonly Use[]): Section[] {
  return entries.flatMap(({ name, args: [id = name], children }) => {
    if (children === undefined) return [];
    if (name !== "upstream") return upstreamsIn(children, uses);
    const users = uses.filter(({ target }) => target.toLowerCase() === id.toLowerCase());
    return [sectionOf(id, children, named(children, "server").map(serverOf), users, entries)];
  });
}

export const readNginx: Reader = (files, includes) => {
  const tree = files.flatMap((file) => parse(file, includes, file.path));
  const uses = usesIn(tree, []);
  const upstreams = upstreamsIn(tree, uses);
  // Without an upstream block, each address that requests are passed to is a group of one server.
  const sections =
    upstreams.length > 0
      ? upstreams
      : [...new Set(uses.map(({ target }) => target))].map((name) => {
          const users = uses.filter(({ target }) => target === name);
          return sectionOf(name, [], [{ entry: users[0].entry, options: [], isBackup: false }], users, []);
        });
  const inSections = new Set(sections.flatMap(({ entries }) => entries));
  const entries = leavesOf(tree)
    .filter((entry) => !inSections.has(entry))
    .map((entry) => ({ ...entry, isNeutral: true }));
  if (sections.length > 0) return { values: [], entries, alternatives: [{ kind: "upstream", sections }] };
  const context = [...tree, ...named(tree, "http").flatMap(({ children = [] }) => children)];
  return {
    values: [...proxyValues({ context }), ...bodyLimit(context)],
    entries: leavesOf(tree),
    notes: ["no upstream is listed, so the default number of servers applies"],
  };
};

/** Names endpoints. If spans have no route, the parts of their paths that identify something become `:id`. */

const ID = ":id";
/** Most distinct words at one position of a path that still count as fixed names. */
const MAX_NAMES = 12;
/** The same limit for the first position, which usually lists the resources of an API. */
const MAX_RESOURCES = 50;
const API_PREFIX = /^\/(?:api|v\d+)?$/i;
/** Matches before each slash, and before a colon or space that follows a word. */
const PART = /(?=\/)|(?<=[^/\s:])(?=:| [^/])/;
/** Longest part of a span's name that is examined. */
const MAX_NAME = 2000;

/** Matches the first keyword of a query, if the words that follow it confirm that it is one. */
const QUERY = new RegExp(
  [
    /select(?=\s*[*\d@]|\s.*\bfrom\b)/,
    /(?:insert|upsert|replace|merge)(?=\s+(?:\w+\s+){0,2}into\b)/,
    /update(?=\s.*\bset\b)/,
    /delete(?=\s+(?:\S+\s+)?from\b)/,
    /with(?=\s.*\bas\s*\()/,
    /(?:create|alter|drop|truncate)(?=\s+(?:\w+\s+){0,2}(?:table|index|view|user|role|database|schema)\s)/,
  ]
    .map(({ source }) => `\\b${source}`)
    .join("|"),
  "is",
);
/** Matches a command of SQL, Cypher, or Redis at the start of a name, unless a path follows. */
const COMMAND =
  /^(?:SELECT|INSERT|UPDATE|CALL|EXEC(?:UTE)?|GRANT|COPY|SHOW|EXPLAIN|MATCH|MERGE|CREATE|AUTH|DEL|EVAL\w*|[HM]?[GS]ET\w*|[LR]PUSH|[SZX]ADD)(?=\s+[^/\s])/;

const isId = (word: string): boolean =>
  /^\d+$|[@%='"]|^[0-9a-f]{16,}$|\d.*\d.*\d/i.test(word) || (word.length >= 20 && /\d/.test(word));

/** Removes the scheme, host, query, and fragment from a URL. */
export const pathOf = (url: string): string =>
  url.replace(/^[a-z][\w+.-]*:\/\/[^/?#]*|[?#;].*$/gis, "") || "/";

export const firstWord = (name: string): string => /^[\w.-]*/.exec(name)?.[0] ?? "";

/** Cuts a span's name after the first keyword of a query, and before any literal or list of arguments. */
export function withoutQuery(name: string): string {
  const text = name.slice(0, MAX_NAME).replace(/^(?:\s|\/\*\s.*?\*\/|--.*?\n)*/s, "");
  if (/^(?:\w+ )*\/\S*$/.test(text)) return text;
  const keyword = COMMAND.exec(text) ?? QUERY.exec(text);
  const start = keyword === null ? text : text.slice(0, keyword.index + keyword[0].length);
  return start.replace(/(?:['"`{(;\n]|\/\*|(?<=.)\[|\S*\s*=).*/s, "").trim();
}

/** Replaces the words that look like identifiers, in a path or a span's name. */
export const withoutIds = (text: string): string =>
  text.replace(/[^/\s]+/g, (word) => (isId(word) ? ID : word));

/**
 * Maps each name to its route. A position of a path is a parameter if it takes many values, or if its values
 * hardly repeat, as user names and slugs do. Words after a colon or a space count as positions too.
 *
 * @param counts the number of requests for each name, such as `GET /users/alice`
 */
export function inferRoutes(counts: ReadonlyMap<string, number>): Map<string, string> {
  const paths = [...counts].map(([name, count]) => ({ name, count, parts: name.split(PART) }));
  for (let at = 1; paths.some(({ parts }) => parts.length > at); at++) {
    const groups = new Map<string, typeof paths>();
    for (const path of paths.filter(({ parts }) => parts.length > at)) {
      const prefix = path.parts.slice(0, at).join("") + path.parts[at][0];
      if (!groups.has(prefix)) groups.set(prefix, []);
      groups.get(prefix)?.push(path);
    }
    for (const group of groups.values()) {
      const words = new Set(group.map(({ parts }) => parts[at])).size;
      const requests = group.reduce((sum, { count }) => sum + count, 0);
      const isFirst = group[0].parts.slice(1, at).every((part) => API_PREFIX.test(part));
      const [separator] = group[0].parts[at];
      const isPath = separator === "/";
      const isRare = words > 2 && requests < 2 * words && !(isPath && isFirst);
      if (isRare || words > (isPath && !isFirst ? MAX_NAMES : MAX_RESOURCES))
        for (const { parts } of group) parts[at] = separator === ":" ? ID : separator + ID;
    }
  }
  return new Map(paths.map(({ name, parts }) => [name, parts.join("")]));
}

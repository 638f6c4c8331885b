/** Reads postgresql.conf (PostgreSQL 15 manual, 20.1). */
import { statedNumber } from "../../protocols/replication/primary-backup/backup-names.ts";
import { standbyList } from "../postgres.ts";
import {
  type ConfigFile,
  type Entry,
  linesOf,
  nativeValues,
  nodeCount,
  type Reader,
  syntaxError,
  type Value,
} from "./entries.ts";
import type { Includes } from "./includes.ts";

const SETTING = /^\s*([\w.$\u0080-\uffff]+)\s*=?\s*(?:'((?:''|\\.|[^'\\])*)'|([^\s'#]+))\s*(?:#.*)?$/;
/** Nodes in a scenario that does not give their number. */
const USUAL_NODES = 3;

function parse({ path: file, text }: ConfigFile, includes: Includes): Entry[] {
  return linesOf(text).flatMap((whole, i): Entry[] => {
    if (/^\s*(?:#|$)/.test(whole)) return [];
    const [, name, quoted, bare] = SETTING.exec(whole) ?? [];
    if (name === undefined)
      throw syntaxError(
        { file, line: i + 1 },
        "line must look like name = value, with quotes around a value that has spaces",
      );
    const value = bare ?? quoted.replace(/'(')|\\(.)/g, "$1$2");
    const entry = { file, line: i + 1, name: name.toLowerCase(), args: [value] };
    if (!/^include(?:_dir|_if_exists)?$/.test(entry.name)) return [entry];
    const pattern = entry.name === "include_dir" ? `${value}/*.conf` : value;
    return includes.follow(entry, pattern, (one) => parse(one, includes), {
      optional: entry.name === "include_if_exists",
    });
  });
}

/** Returns enough nodes for every named standby, if the usual number is too small. */
function nodesFor({ value, from }: Value): Value[] {
  try {
    const { count, names } = standbyList(value);
    const nodes = 1 + Math.max(count, names.length, ...names.map(statedNumber));
    return nodes > USUAL_NODES ? nodeCount(nodes, from) : [];
  } catch {
    // The value is checked later, when its line can be named.
    return [];
  }
}

export const readPostgres: Reader = (files, includes, product) => {
  const given = files.flatMap((file) => parse(file, includes));
  // PostgreSQL reads the settings of ALTER SYSTEM last.
  const isAltered = files.some(({ path }) => path.endsWith("postgresql.auto.conf"));
  const start = { file: files[0].path, line: 0, name: "include", args: [] };
  const altered =
    isAltered || !files[0].path.endsWith("postgresql.conf")
      ? []
      : includes.follow(start, "postgresql.auto.conf", (one) => parse(one, includes), { optional: true });
  const entries = [...given, ...altered].map((entry) =>
    entry.name === "fsync" ? { ...entry, name: "pg_fsync" } : entry,
  );
  const values = nativeValues(product, entries);
  const standbys = values.filter(({ setting }) => setting === "synchronous_standby_names").slice(-1);
  return { entries, values: [...values, ...standbys.flatMap(nodesFor)] };
};

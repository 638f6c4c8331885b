/** Generates the tables of data types and input limits in `docs/reference`. */
import { LIMITS } from "../../../lib/core/limits.ts";
import { semanticsIndex } from "../../../lib/semantics/index.ts";
import { commentsOf } from "./library.ts";
import { code, plain, table } from "./markdown.ts";

/** Tabulates the calls of each built-in data type. */
export function dataTypes(): string {
  const rows = [...semanticsIndex].flatMap(([name, { calls }]) =>
    Object.entries(calls).map(([call, { meaning = "" }]) => [code(name), code(call), plain(meaning)]),
  );
  return table(["`semantics`", "call", "effect"], rows);
}

/** Tabulates the limits on the size of inputs. */
export function limitTable(): string {
  const comments = commentsOf("lib/core/limits.ts", "LIMITS");
  const rows = Object.entries(LIMITS).map(([name, limit]) => [
    plain(comments.get(name)!),
    limit.toLocaleString("en-US"),
  ]);
  return table(["input", ">limit"], rows);
}

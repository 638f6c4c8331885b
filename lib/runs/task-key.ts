/** Computes a stable key for a task, which is the same on every machine. */

import { createHash } from "node:crypto";
import { isOrigin } from "../core/spec/origin.ts";
import { SOURCE_MAP } from "../protocols/handler-error.ts";
import type { Task } from "./task.ts";

/** Encodes NaN and the infinities as strings, because JSON would turn them all into null. */
function encode(this: object, key: string, value: unknown): unknown {
  if (isOrigin(this, key)) return undefined;
  // Moving a protocol's file or editing its comments changes only its source map.
  if (key === "code" && typeof value === "string") return value.replace(SOURCE_MAP, "");
  return typeof value === "number" && !Number.isFinite(value) ? String(value) : value;
}

const hashOf = (text: string): string => createHash("sha256").update(text).digest("base64url");

export const keyOfValue = (value: object): string => hashOf(JSON.stringify(value, encode));

/** Describes a task and its seeds, ignoring the index of its first run and its address for progress. A browser can call it. */
export const textOfTask = (task: Task): string =>
  JSON.stringify({ ...task, first: 0, pulses: undefined }, encode);

export const keyOf = (task: Task): string => hashOf(textOfTask(task));

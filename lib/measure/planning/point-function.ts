/**
 * Calls the user's per-point functions (`system`, `workload`, and filters), and adds the point to any error.
 */
import { DomainError, show, USER_ERRORS } from "../../core/errors.ts";
import { checkLoadKeys, checkSystemKeys } from "../../core/spec/spec-fields.ts";
import { canonicalJson, type SystemSpec, type WorkloadSpec } from "../../core/spec/system.ts";
import type { PointShape } from "./points.ts";

/** Returns an error suffix such as ` (point {"nodes":3})`, or an empty string if no parameter is swept. */
export function pointText(point: PointShape): string {
  return Object.keys(point).length === 0 ? "" : ` (point ${canonicalJson(point)})`;
}

/**
 * Wraps an error that a user's function threw, and adds the point to its message. Protolab's own errors keep
 * their class. Any other error becomes a DomainError.
 */
export function errorAtPoint(what: string, point: PointShape, error: unknown): Error {
  const Kind = USER_ERRORS.find((kind) => error instanceof kind);
  if (Kind !== undefined) return new Kind(`${(error as Error).message}${pointText(point)}`, { cause: error });
  const { name, message } = error instanceof Error ? error : { name: "Error", message: show(error) };
  const description = name === "Error" ? message : `${name}: ${message}`;
  return new DomainError(`study: ${what} must return a value, but threw ${description}${pointText(point)}`, {
    cause: error,
  });
}

/** Calls a user's function for a point. `what` names the function in errors, such as `system`. */
export function callAtPoint<Given>(what: string, point: PointShape, call: () => Given): Given {
  try {
    return call();
  } catch (error) {
    throw errorAtPoint(what, point, error);
  }
}

/**
 * Validates that a value is a system or workload. Catches mistakes such as returning undefined, a promise, or
 * only a network.
 */
export function requireSpec<Spec extends object>(
  what: "system" | "workload",
  given: Spec,
  point: PointShape,
): Spec {
  const [key, example] =
    what === "system" ? ["protocol", "raft({ network })"] : ["arrivals", "workload.poisson(100)"];
  if (given !== null && typeof given === "object" && key in given) {
    if (what === "system") checkSystemKeys("study", given as unknown as SystemSpec);
    else checkLoadKeys("study", given as unknown as WorkloadSpec);
    return given;
  }
  const got = typeof (given as { then?: unknown } | null)?.then === "function" ? "a promise" : show(given);
  const hint = given === undefined ? "; does the function return it?" : "";
  throw new DomainError(
    `study: ${what} must be a value such as ${example}, got ${got}${hint}${pointText(point)}`,
  );
}

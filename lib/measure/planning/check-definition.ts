/** Validates the argument of `study`. */
import { checkKeys, DomainError, show, UsageError } from "../../core/errors.ts";

const KEYS = ["system", "workload", "name", "title", "units", "presets"];

/** @throws UsageError for a missing or unknown field; DomainError for an invalid name */
export function checkDefinition(definition: {
  readonly system: unknown;
  readonly workload?: unknown;
  readonly name?: string;
}): void {
  // A simulation is a system builder that is also its own scenario.
  if (typeof definition === "function" && "presets" in definition) return;
  if (definition === null || typeof definition !== "object")
    throw new UsageError(
      `study: definition must be a scenario, such as scenario("raft"), or { system, workload }, got ${show(definition)}`,
    );
  checkKeys("study", "field", definition, KEYS);
  for (const part of ["system", "workload"] as const) {
    const given: unknown = definition[part];
    if (part === "workload" && given === undefined) continue;
    if (given === null || (typeof given !== "object" && typeof given !== "function"))
      throw new UsageError(`study: ${part} must be given, got ${show(given)}`);
  }
  const { name } = definition;
  if (name !== undefined && !/^[A-Za-z0-9][\w. -]*$/.test(name))
    throw new DomainError(
      `study: name must contain only letters, digits, spaces, dots, and dashes, got ${show(name)}`,
    );
}

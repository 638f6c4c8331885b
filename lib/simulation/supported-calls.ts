/** Checks, before a run starts, that a protocol supports a workload's calls. */
import { UsageError } from "../core/errors.ts";
import type { ParameterTable, ValuesOf } from "../core/settings/parameters.ts";
import type { SemanticsSpec } from "../core/spec/system.ts";
import { semanticsOf } from "../semantics/index.ts";
import { type AnyProtocol, replySemanticsOf } from "./protocol.ts";

/** The kind of calls that clients make, and the fraction that are read-only. */
export interface CallMix {
  readonly semantics?: SemanticsSpec | undefined;
  readonly reads?: number;
}

/**
 * Checks that a protocol can serve a workload's calls.
 *
 * @param others names of protocols that do support calls, to suggest in the error
 * @throws UsageError if the protocol does not support the semantics, if its reads are not linearizable, or if
 *   the workload has reads but the semantics has no read-only call
 */
export function checkCalls(
  where: string,
  protocol: AnyProtocol,
  settings: ValuesOf<ParameterTable>,
  { semantics, reads = 0 }: CallMix,
  others: readonly string[] = [],
): void {
  if (semantics === undefined) return;
  const { name, canRead } = semanticsOf(semantics);
  const { calls = false } = protocol;
  const served: readonly string[] = typeof calls === "boolean" ? [] : calls;
  if (calls !== true && !served.includes(name)) {
    const instead =
      others.length === 0 ? "" : `; protocols that support other semantics: ${others.join(", ")}`;
    throw new UsageError(
      `${where}: semantics must be ${["reads and writes", ...served].join(", ")} on ${protocol.name}, got ${name}${instead}`,
    );
  }
  if (calls === true && replySemanticsOf(protocol, settings) !== "register")
    throw new UsageError(
      `${where}: semantics ${name} needs linearizable reads, got reads=${settings.reads} on ${protocol.name}`,
    );
  if (reads > 0 && !canRead)
    throw new UsageError(
      `${where}: reads must be 0 with ${name}, which has no read-only calls, got ${reads}`,
    );
}

/** Rejects a workload that a protocol cannot serve, or whose clients could wait forever. */
import { UsageError } from "../../core/errors.ts";
import type { FaultSpec } from "../../core/spec/fault-types.ts";
import type { SystemSpec, WorkloadSpec } from "../../core/spec/system.ts";
import { type AnyProtocol, forbidsWriteRetry } from "../protocol.ts";
import { checkCalls } from "../supported-calls.ts";

/** Rejects a workload, or any of its roles, that the protocol does not support. */
export function checkLoad(
  where: string,
  protocol: AnyProtocol,
  system: SystemSpec,
  workload: WorkloadSpec,
): void {
  for (const { load } of workload.roles ?? []) checkLoad(where, protocol, system, load);
  if (workload.popularity?.kind === "scan" && protocol.scans !== true)
    throw new UsageError(
      `${where}: the popularity setting must not specify a scan, because the protocol reads only one key at a time`,
    );
  if (forbidsWriteRetry(protocol, system.settings) && workload.retry !== undefined && workload.reads < 1)
    throw new UsageError(
      `${where}: workload must not set retry if it has writes, because this protocol could apply a retried write twice`,
    );
  checkCalls(where, protocol, system.settings, workload);
}

/** Faults that can lose a request or its reply. */
const LOSSY_FAULTS: readonly string[] = [
  "crash",
  "failing disk",
  "partition",
  "cut",
  "isolation",
  "loss",
  "lying",
];

/** Returns the first fault that can lose a request or its reply. */
export const lossyFault = ({ faults }: SystemSpec): FaultSpec | undefined =>
  faults?.find((spec) => LOSSY_FAULTS.includes(spec.fault));

/** Requires a timeout or retries if requests can be lost. Otherwise, a client could wait forever. */
export function requireTimeout(where: string, system: SystemSpec, workload: WorkloadSpec | null): void {
  if (workload === null || workload.timeout !== null || workload.retry !== undefined) return;
  const fault = lossyFault(system);
  if (fault !== undefined)
    throw new UsageError(
      `${where}: workload must have a timeout or retry, because a ${fault.fault} fault can lose requests`,
    );
}

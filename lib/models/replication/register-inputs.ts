/** Reads the flow-model inputs of systems in which reads and writes follow different flows. */
import type { SystemSpec, WorkloadSpec } from "../../core/spec/system.ts";
import { readFlowInputs } from "../flow/flow-inputs.ts";

/**
 * Like `readFlowInputs`, but the payload is the size of a whole value rather than the mean over reads and
 * writes.
 *
 * @throws DomainError if the system does not run `protocol`
 */
export function readRegisterInputs(
  where: string,
  protocol: string,
  system: SystemSpec,
  workload: WorkloadSpec,
): ReturnType<typeof readFlowInputs> {
  const { replyPayload } = readFlowInputs(where, protocol, "any", system, workload);
  return { ...readFlowInputs(where, protocol, "any", system, { ...workload, reads: 0 }), replyPayload };
}

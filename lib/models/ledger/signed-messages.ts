/** The message sizes and signature costs that the latency models of BFT protocols share. */
import type { SystemSpec, WorkloadSpec } from "../../core/spec/system.ts";
import { readFlowInputs, timeInput } from "../flow/flow-inputs.ts";

export const SIGNED_BYTES = 100;
export const DIGEST_BYTES = 32;

export const SIGNATURES = {
  signTime: timeInput("t_s", "CPU time to sign a message"),
  verifyTime: timeInput("t_v", "CPU time to verify one signature"),
} as const;
export type Signatures = Readonly<Record<keyof typeof SIGNATURES, number>>;

/** Like `readFlowInputs`. Every message has a signed header, and every request carries a digest and its value. */
export function readSignedInputs(
  where: string,
  protocol: string,
  system: SystemSpec,
  workload: WorkloadSpec,
): ReturnType<typeof readFlowInputs> & Signatures {
  const read = readFlowInputs(where, protocol, "any", system, { ...workload, reads: 0 });
  return {
    ...read,
    headerBytes: read.headerBytes + SIGNED_BYTES,
    payload: read.payload + DIGEST_BYTES,
    signTime: Number(system.settings.signTime),
    verifyTime: Number(system.settings.verifyTime),
  };
}

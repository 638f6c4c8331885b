/** The message sizes and signature costs that the latency models of BFT protocols share. */
import type { SystemSpec, WorkloadSpec } from "../../core/spec/system.ts";
import { delayBetween } from "../consensus/commit-inputs.ts";
import { leaderOf, readFlowInputs, timeInput } from "../flow/flow-inputs.ts";
import type { Replies } from "./client-replies.ts";

export const SIGNED_BYTES = 100;
export const DIGEST_BYTES = 32;

export const SIGNATURES = {
  signTime: timeInput("t_s", "CPU time to sign a message"),
  verifyTime: timeInput("t_v", "CPU time to verify one signature"),
} as const;
export type Signatures = Readonly<Record<keyof typeof SIGNATURES, number>>;

/** Returns the mean delay from each node to the clients at a location. */
function delaysTo(system: SystemSpec, at: string): number[] {
  const { sites, placement } = system.network;
  const host = at === "leader" ? leaderOf(system) : Number(/^node (\d+)$/.exec(at)?.[1] ?? -1);
  const site = placement[host] ?? sites.indexOf(at);
  return placement.map((from, node) => (node === host ? 0 : delayBetween(system, from, site).mean));
}

/** Like `readFlowInputs`. Every message has a signed header, and every request carries a digest and its value. */
export function readSignedInputs(
  where: string,
  protocol: string,
  system: SystemSpec,
  workload: WorkloadSpec,
): ReturnType<typeof readFlowInputs> & Signatures & Replies {
  const entry = system.settings.forwarding === false ? leaderOf(system) : "any";
  const read = readFlowInputs(where, protocol, entry, system, { ...workload, reads: 0 });
  return {
    ...read,
    clients: read.clients.map((place, i) => ({
      ...place,
      replyDelays: delaysTo(system, workload.clients[i].at),
    })),
    replies: system.settings.replies === "quorum" ? "quorum" : "contact",
    headerBytes: read.headerBytes + SIGNED_BYTES,
    payload: read.payload + DIGEST_BYTES,
    signTime: Number(system.settings.signTime),
    verifyTime: Number(system.settings.verifyTime),
  };
}

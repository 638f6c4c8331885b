/** Condenses a run into a few characters, which show whether a replay has repeated it. Results store them. */
import { sum } from "../../core/math/sum.ts";
import type { AnyProtocol } from "../../simulation/protocol.ts";
import type { RunResult } from "../../simulation/timed/run.ts";
import type { Recorder } from "./recorder.ts";

export const DIGEST_LENGTH = 5;

/** Hashes a run's numbers in single precision. It omits the metrics of built-in protocols, which a release may add to. */
export function runDigest({ isUserDefined }: AnyProtocol, run: RunResult, recorder: Recorder): string {
  const { cpu, egress, disk } = run.utilisation;
  const numbers = [
    run.seconds,
    run.messages.sent,
    sum(cpu),
    sum(egress),
    sum(disk),
    ...recorder.counts,
    ...recorder.means,
    ...(isUserDefined ? Object.values(run.own) : []),
  ];
  let hash = 0x811c9dc5;
  // NaN has many bit patterns, and 0 has two.
  for (const byte of new Uint8Array(Float32Array.from(numbers, (value) => value || 0).buffer))
    hash = Math.imul(hash ^ byte, 0x01000193);
  return (hash >>> 0).toString(36).padStart(DIGEST_LENGTH, "0").slice(-DIGEST_LENGTH);
}

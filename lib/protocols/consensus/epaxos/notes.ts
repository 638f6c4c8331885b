/** The choices of this implementation that can decide how EPaxos ranks in a comparison. */
import type { Traits } from "../../../simulation/traits.ts";

export function notesOn(fastVotes: string, nodes: number): NonNullable<Traits["notes"]> {
  if (fastVotes === "named")
    return { withDisk: "waits for three fsyncs in sequence, one more than its authors' code" };
  const withDisk = "waits for two fsyncs in sequence, like its authors' code";
  const withConflicts =
    "takes the slow path even with three replicas; preset=paper selects the paper's variant, which does not";
  return nodes === 3 ? { withDisk, withConflicts } : { withDisk };
}

/** Generates the README's headline figures from the committed measurements. */
import { accuracyHeadline } from "./accuracy.ts";
import { ratioOf } from "./speed.ts";

/** Generates one bullet on accuracy and one on speed, each linking to the details. */
export function headlines(): string {
  return [
    `- [Accuracy](docs/accuracy.md): ${accuracyHeadline()}`,
    `- [Speed](docs/speed.md): Simulating five-node Multi-Paxos with checks enabled runs at ${ratioOf("W3", "protolab")} times the speed ` +
      `of a bare C++ event loop (\`std::priority_queue\`) that processes the same events. Two threads are ${ratioOf("workers", "two threads")} times as fast as one.`,
  ].join("\n");
}

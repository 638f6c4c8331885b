/** The figures in the README, from the committed measurements. */
import { accuracyHeadline } from "./accuracy.ts";
import { ratioOf } from "./speed.ts";

/** Accuracy and speed in a line each, with a link to all of it. */
export function headlines(): string {
  return [
    `- [Accuracy](docs/accuracy.md): ${accuracyHeadline()}`,
    `- [Speed](docs/speed.md): Multi-Paxos on five nodes, checked while it runs, runs at ${ratioOf("W3", "protolab")} times the speed ` +
      `of a bare event queue in C++ (\`std::priority_queue\`) with the same events; two threads are ${ratioOf("workers", "two threads")} times as fast as one.`,
  ].join("\n");
}

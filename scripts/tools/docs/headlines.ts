/** Generates the README's headline figures from the committed measurements. */
import { medianError } from "./accuracy.ts";
import { ratioOf } from "./speed.ts";

/** Generates one bullet on accuracy and one on speed, each linking to the details. */
export function headlines(): string {
  return [
    `- [Accuracy](docs/accuracy.md): ${medianError()} [Calibrate](docs/guides/your-own-data.md#calibrate-costs) before you predict a maximum throughput or size a GPU fleet.`,
    `- [Speed](docs/speed.md): A simulation of five-node Multi-Paxos, with checks on, runs at ${ratioOf("W3", "protolab")} times the speed of a bare C++ event loop.`,
  ].join("\n");
}

/** Generates the README's headline figures from the committed measurements. */
import { accuracyFigures, percent, rankings } from "./accuracy.ts";
import { ratioOf } from "./speed.ts";

/** Generates one bullet on accuracy and one on speed, each linking to the details. */
export function headlines(): string {
  const { agree, counted, constant, tolerance, blind, excluded, error, constantError, ranked } =
    accuracyFigures();
  const { poor, others, own } = rankings();
  return [
    `- [Accuracy](docs/accuracy.md): We compared simulations with ${counted} published measurements of real systems. The median error is ${percent(error)}.`,
    `  - **Where they have been reliable:** For most systems, they say which of two configurations is faster. They are right in ${others} from papers, and in ${own} that we measured ourselves.`,
    `  - **Where they have not:** For HotStuff and Narwhal, they are right in only ${poor}, against 50% for a coin. They also miss throughput at CPU saturation, and vLLM on GPUs that they were not calibrated for.`,
    `  - We made that split in hindsight. Over all papers, ${percent(ranked)} of the pairs are ranked correctly.`,
    `  - ${agree} of the ${counted} agree within their tolerances, whose median is ${tolerance}. Only ${blind} of those were blind tests, and we excluded another ${excluded} rows after seeing their results. Guessing each experiment's median agrees with ${constant}, and has a median error of ${percent(constantError)}.`,
    "  - For large messages, the default simulated network is often faster than real TCP. Set [`transport=tcp`](docs/guides/networks.md#tcp), or use a [testbed](docs/guides/fair-comparisons.md).",
    `- [Speed](docs/speed.md): A simulation of five-node Multi-Paxos, with checks on, runs at ${ratioOf("W3", "protolab")} times the speed of a bare C++ event loop.`,
  ].join("\n");
}

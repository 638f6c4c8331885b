/** Generates the README's headline figures from the committed measurements. */
import { accuracyFigures, percent } from "./accuracy.ts";
import { ratioOf } from "./speed.ts";

/** Generates one bullet on accuracy and one on speed, each linking to the details. */
export function headlines(): string {
  const { agree, counted, constant, tolerance, blind, excluded, error, constantError, ranked } =
    accuracyFigures();
  return [
    `- [Accuracy](docs/accuracy.md): We compared simulations with ${counted} published measurements of real systems. The median error is ${percent(error)}.`,
    `  - ${agree} of the ${counted} agree within their tolerances, whose median is ${tolerance}. Only ${blind} of those were blind tests, with the model, data, and tolerance fixed in advance.`,
    `  - We excluded another ${excluded} rows of the published tables after seeing their results.`,
    `  - A trivial baseline, which always guesses the median of an experiment's measurements, has a median error of ${percent(constantError)} and agrees with ${constant}. It cannot tell which of two configurations performs better. Simulations get that right for ${percent(ranked)} of the pairs, and a coin flip for 50%.`,
    "  - Simulations are least accurate for throughput at CPU saturation, for HotStuff, and for vLLM on GPUs that they were not calibrated for.",
    "  - For large messages, the default simulated network is often faster than real TCP. Set [`transport=tcp`](docs/guides/networks.md#tcp), or use a [testbed](docs/guides/fair-comparisons.md).",
    `- [Speed](docs/speed.md): A simulation of five-node Multi-Paxos, with checks on, runs at ${ratioOf("W3", "protolab")} times the speed of a bare C++ event loop.`,
  ].join("\n");
}

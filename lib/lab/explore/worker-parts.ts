/** Connects the parts of Explore's worker that are loaded on demand to its core. */
import { protocolIndex } from "../../protocols/index.ts";
import { registerProtocol } from "../../protocols/registry.ts";
import type { AnyProtocol } from "../../simulation/protocol.ts";
import type { Answer, Question } from "../messages.ts";

/** Handles the requests that the core does not. `tools.ts` replaces the handler when it loads. */
export const tools = {
  async handle({ ask }: Question, _reply: (answer: Answer) => void): Promise<void> {
    throw new Error(`explore: this worker was started without the tools for ${ask}`);
  },
};

/** Adds a shipped protocol. A browser's index of protocols starts empty. */
export function addProtocol(protocol: AnyProtocol): void {
  (protocolIndex as Map<string, AnyProtocol>).set(protocol.name, protocol);
  // The table of metrics was built from the empty index, but it also consults the registry.
  registerProtocol({ protocol, mutants: [], place: undefined });
}

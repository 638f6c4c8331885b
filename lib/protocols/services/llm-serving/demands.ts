/** A lower bound on the demand for the GPUs that serve a language model. */
import { meanOf } from "../../../core/distributions.ts";
import type { Demand, OfferedLoad } from "../../../simulation/capacity.ts";
import type { LlmSettings } from "./llm-serving.ts";

/** Requests are practically never truncated if their mean length is at most this fraction of the KV cache. */
const FITS = 0.1;

/**
 * Counts the GPU time that no batching can save: reading the prompt, and each token's share of a full step. It ignores
 * the cost of the KV cache, and of prompts that may be cached.
 */
export function gpuDemand(settings: LlmSettings, { rate }: OfferedLoad): Demand[] {
  const { requests, servers, memory, questions, mostRunning, stepBase, stepRequest, promptToken } = settings;
  const tokens = (part: "prompt" | "answer"): number =>
    requests.length === 0
      ? meanOf(settings[part])
      : requests.reduce((sum, row) => sum + row[part], 0) / requests.length;
  const [prompt, answer] = [tokens("prompt"), tokens("answer")];
  if (settings.prefixTokens + prompt + answer > FITS * memory) return [];
  const reading = questions > 0 ? 0 : Math.max(0, prompt - 1) * promptToken;
  const seconds = reading + answer * (stepRequest + stepBase / mostRunning);
  return [{ resource: "GPU pool", utilization: (rate * seconds) / servers }];
}

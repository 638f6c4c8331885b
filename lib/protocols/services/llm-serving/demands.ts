/** A lower bound on GPU utilization for LLM serving. */
import { meanOf } from "../../../core/distributions.ts";
import type { Demand, OfferedLoad } from "../../../simulation/capacity.ts";
import type { LlmSettings } from "./llm-serving.ts";
import { stepCosts } from "./step-costs.ts";

/**
 * Requests that outgrow the KV cache are truncated. That effect is negligible if the mean request length is
 * at most this fraction of the KV cache's capacity.
 */
const MAX_LENGTH_FRACTION = 0.1;

/**
 * Returns a lower bound on GPU utilization that holds even with perfect batching. The bound counts the
 * prefill time and the decode time. Each output token is charged the time to decode a full batch, divided by
 * the batch size. The bound leaves out the cost of reading the KV cache, and the prefill of prompts that may
 * be cached.
 */
export function gpuDemand(settings: LlmSettings, { rate }: OfferedLoad): Demand[] {
  const { requests, servers, kvCacheTokens, questions, maxBatchSize, prefixCaching } = settings;
  const { base, request, promptToken } = stepCosts(settings);
  const tokens = (part: "prompt" | "answer"): number =>
    requests.length === 0
      ? meanOf(settings[part])
      : requests.reduce((sum, row) => sum + row[part], 0) / requests.length;
  const prompt = tokens("prompt");
  const answer = tokens("answer");
  if (settings.prefixTokens + prompt + answer > MAX_LENGTH_FRACTION * kvCacheTokens) return [];
  const prefill = questions > 0 && prefixCaching ? 0 : Math.max(0, prompt - 1) * promptToken;
  const seconds = prefill + answer * (request + base / maxBatchSize);
  return [{ resource: "GPU pool", utilization: (rate * seconds) / servers }];
}

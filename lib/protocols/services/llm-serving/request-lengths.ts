/** The lengths of LLM requests: their columns in traces, and whether they fit into the KV cache. */
import { distributionFrom, meanOf } from "../../../core/distributions.ts";
import { DomainError } from "../../../core/errors.ts";
import type { LlmSettings } from "./llm-serving.ts";

/** Column names in the traces of Azure, BurstGPT, Mooncake, Vidur, and vLLM, and in API usage logs. */
export const TRACE_COLUMNS: Readonly<Record<"prompt" | "answer", readonly string[]>> = {
  prompt: [
    "input_tokens",
    "input_length",
    "input_len",
    "input_lens",
    "input",
    "isl",
    "num_input_tokens",
    "prompt_tokens",
    "prompt_length",
    "prompt_len",
    "num_prompt_tokens",
    "context_tokens",
    "request_tokens",
    "prefill_tokens",
    "num_prefill_tokens",
  ],
  answer: [
    "output_tokens",
    "output_length",
    "output_len",
    "output_lens",
    "output",
    "osl",
    "num_output_tokens",
    "answer_tokens",
    "completion_tokens",
    "completion_length",
    "response_length",
    "generated_tokens",
    "response_tokens",
    "decode_tokens",
    "num_decode_tokens",
  ],
};

const sharedTokens = ({ prefixes, prefixTokens }: LlmSettings): number => (prefixes > 0 ? prefixTokens : 0);

/** Rejects a traced request, or a mean length, that exceeds the KV cache of a server. */
export function rejectOversizedRequests(settings: LlmSettings): void {
  const { requests, kvCacheTokens } = settings;
  const isTraced = requests.length > 0;
  const all = isTraced ? requests : [{ prompt: meanOf(settings.prompt), answer: meanOf(settings.answer) }];
  const lengths = all.map(({ prompt, answer }) => sharedTokens(settings) + prompt + answer);
  const longest = lengths.reduce((most, length) => Math.max(most, length));
  if (longest <= kvCacheTokens) return;
  const what = isTraced ? `requests[${lengths.indexOf(longest)}]` : "the mean request";
  throw new DomainError(
    `llm-serving: kvCacheTokens must be >= ${Math.ceil(longest)} to hold the prompt and answer of ${what}, got ${kvCacheTokens}`,
  );
}

/** Number of prompt lengths over which the truncated fraction is averaged. */
const STEPS = 1000;

/** Returns the fraction of randomly drawn requests that exceed the KV cache and are therefore truncated. */
export function truncatedFraction(settings: LlmSettings): number {
  if (settings.requests.length > 0) return 0;
  const prompt = distributionFrom(settings.prompt);
  const answer = distributionFrom(settings.answer);
  const free = settings.kvCacheTokens - sharedTokens(settings);
  if (prompt.quantile(1 - 0.1 / STEPS) + answer.quantile(1 - 0.1 / STEPS) <= free) return 0;
  let sum = 0;
  for (let i = 0; i < STEPS; i++) sum += 1 - answer.cdf(free - prompt.quantile((i + 0.5) / STEPS));
  return sum / STEPS;
}

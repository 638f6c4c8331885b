/** Preset for vLLM, using the names of the arguments of `vllm serve`. */
import { DomainError } from "../core/errors.ts";
import type { Product, ProductSetting } from "./product.ts";

const ARGUMENTS = "vLLM, vllm/engine/arg_utils.py";
const CACHE = "vLLM, vllm/config/cache.py";
const LARGE_GPU = `${ARGUMENTS}, for GPUs with at least 70 GiB, except the A100`;

const MULTIPLIERS: Readonly<Record<string, number>> = { k: 1e3, K: 2 ** 10, m: 1e6, M: 2 ** 20 };

/** Expands vLLM's short numbers: `8k` is 8,000, and `8K` is 8,192. */
const expanded = (value: string): string =>
  value.replace(/^(\d+(?:\.\d+)?)([kKmM])$/, (_, number: string, suffix: string) =>
    String(Math.round(Number(number) * MULTIPLIERS[suffix])),
  );

function count(name: string, value: string): number {
  if (!/^[1-9]\d*$/.test(value)) throw new DomainError(`vllm: ${name} must be an integer >= 1, got ${value}`);
  return Number(value);
}

/** Also accepts each name with underscores, as vLLM does. */
const withUnderscores = (settings: Readonly<Record<string, ProductSetting>>): Product["settings"] =>
  Object.fromEntries(
    Object.entries(settings).map(([name, setting]) => [
      name,
      {
        ...setting,
        aliases: [...(name.includes("-") ? [name.replaceAll("-", "_")] : []), ...(setting.aliases ?? [])],
      },
    ]),
  );

const settings = withUnderscores({
  "max-num-seqs": {
    meaning: "maximum number of requests in a batch; vLLM uses 256 on smaller GPUs",
    default: "1024",
    source: LARGE_GPU,
    as: "maxBatchSize",
  },
  "max-num-batched-tokens": {
    meaning: "maximum number of tokens per step; vLLM uses 2,048 on smaller GPUs",
    default: "8192",
    source: LARGE_GPU,
    normalize: expanded,
    as: "stepTokens",
  },
  "tensor-parallel-size": {
    meaning: "number of GPUs that each server splits the model across",
    default: "1",
    source: ARGUMENTS,
    aliases: ["tp"],
    as: "gpus",
  },
  "data-parallel-size": {
    meaning: "number of replicas of the model, each of which is a server",
    source: ARGUMENTS,
    aliases: ["dp"],
    as: (value) => ({ servers: String(count("data-parallel-size", value)) }),
  },
  replicas: {
    meaning: "number of pods, each of which has data-parallel-size servers",
    source: "Kubernetes, DeploymentSpec",
    as: (value, setting) => ({
      servers: String(
        count("replicas", value) * count("data-parallel-size", setting("data-parallel-size") || "1"),
      ),
    }),
  },
  "enable-prefix-caching": {
    meaning: "whether shared prefixes are kept in the KV cache",
    default: "true",
    source: CACHE,
    normalize: (value) =>
      ({ yes: "true", on: "true", no: "false", off: "false" })[value] ?? value.toLowerCase(),
    as: { true: { prefixCaching: "true" }, false: { prefixCaching: "false" } },
  },
  "num-gpu-blocks-override": {
    meaning: "capacity of the KV cache, in blocks",
    source: CACHE,
    as: (value, setting) => ({
      kvCacheTokens: String(
        count("num-gpu-blocks-override", value) * count("block-size", setting("block-size")),
      ),
    }),
  },
  "block-size": {
    meaning: "tokens per block of the KV cache",
    default: "16",
    source: CACHE,
    needs: "num-gpu-blocks-override is set",
    as(value) {
      count("block-size", value);
      return {};
    },
  },
});

/** The `vllm bench serve` runs from which `fit vllm` can tell all step times apart. */
export const VLLM_BENCHMARKS = [
  [128, 1, 20],
  [4096, 1, 20],
  [128, 32, 320],
  [4096, 32, 160],
].map(
  ([prompt, clients, requests], seed) =>
    `vllm bench serve --model MODEL --dataset-name random --ignore-eos --seed ${seed} --random-input-len ${prompt} --random-output-len 256 --max-concurrency ${clients} --num-prompts ${requests}`,
);

export const vllm: Product = {
  name: "vllm",
  title: "vLLM, an LLM inference server",
  version: "0.19",
  protocol: "llm-serving",
  settings,
  simulated: [
    "continuous batching, chunked prefill, prefix caching, and preemption when the KV cache is full",
    "tensor parallelism, with two all-reduces per layer and step",
    "a router in front of several servers",
  ],
  notSimulated: [
    {
      what: "the bytes of an answer",
      effect: "the simulated traffic is far too low, because a real server streams an event for each token",
      when: ({ countsTraffic }) => countsTraffic,
    },
    {
      what: "the model, its precision, and its kernels",
      effect: "only the step times describe them, so unless you ran fit vllm, results are for Llama-3.1-8B",
      settings: ["model", "quantization", "dtype", "enforce-eager", "enable-lora", "cpu-offload-gb"],
    },
    {
      what: "the calculation of the KV cache's size",
      effect: 'set kvCacheTokens to the "GPU KV cache size" in the log of vLLM',
      settings: ["gpu-memory-utilization", "kv-cache-dtype", "kv-cache-memory-bytes"],
    },
    {
      what: "the limit on a request's length",
      effect: "longer requests are served instead of rejected",
      settings: ["max-model-len"],
    },
    {
      what: "pipeline and expert parallelism",
      effect: "their GPUs are missing, unless the step times come from fit vllm on such a server",
      settings: ["pipeline-parallel-size", "enable-expert-parallel"],
    },
    {
      what: "speculative decoding and disaggregated prefill",
      effect: "each step gives a request one token, on the server that read its prompt",
      settings: ["speculative-config", "speculative-model", "kv-transfer-config"],
    },
    {
      what: "other scheduling policies",
      effect: "requests start in the order of arrival, and long prompts are always chunked",
      settings: ["scheduling-policy", "enable-chunked-prefill", "long-prefill-token-threshold"],
    },
  ],
  costs: {},
  costsSource: `the step times are those of Llama-3.1-8B on one RTX PRO 6000. For your model and GPUs, save the output of these commands on an idle server, and give the files to npx protolab fit vllm: ${VLLM_BENCHMARKS.join("; ")}`,
  measured:
    "not compared with independent measurements: the default step times were adjusted to the run that they are compared with (npx protolab reproduce llm_vllm_requests)",
};

/**
 * LLM inference serving: a router in front of GPU servers that use continuous batching.
 *
 * Source: Yu et al., OSDI 2022 (Orca); Kwon et al., SOSP 2023 (vLLM).
 *
 * Promises: Every request gets exactly one reply. A server never exceeds its KV cache capacity.
 *
 * Assumes: The time of a step (one forward pass) is a constant plus linear terms for the batch size, the
 * tokens in the KV cache, and the prompt tokens being prefilled.
 *
 * Leaves out: KV cache paging (memory is counted in tokens), speculative decoding, pipeline and expert
 * parallelism, and disaggregated prefill and decode.
 *
 * Node 0 is the router, and the rest are servers. Each operation is one request, which completes with its
 * last output token.
 */

import { distributionFrom, exponential } from "../../../core/distributions.ts";
import { DomainError } from "../../../core/errors.ts";
import { drawFrom } from "../../../core/settings/data-settings.ts";
import type { ValuesOf } from "../../../core/settings/parameters.ts";
import { countOf, observed, partOf, perOther } from "../../../simulation/custom-metrics.ts";
import type { Context, Operation, Protocol } from "../../../simulation/protocol.ts";
import { headerBytesSetting } from "../../consensus/settings.ts";
import {
  countSetting,
  nodeCountSetting,
  type SettingWithDefault,
  timeSetting,
} from "../../setting-shapes.ts";
import { gpuDemand } from "./demands.ts";
import type { SharedPart } from "./kv-cache.ts";
import { rejectOversizedRequests, TRACE_COLUMNS } from "./request-lengths.ts";
import { type LlmRequest, LlmServer } from "./server.ts";
import { stepCosts } from "./step-costs.ts";

const FIT = "fitted to measured steps of Llama-3.1-8B on an RTX PRO 6000, vLLM 0.19";
const NCCL =
  "measured with NCCL between two RTX PRO 6000 on PCIe 5 (casys-kaist/LLMServingSim@1b2cc02, hardware.yaml)";
const SMALL_GPU = "default of `vllm serve` on smaller GPUs, vllm/engine/arg_utils.py";

/** Defines a step time setting whose default was fitted to measurements. */
const stepTimeSetting = (meaning: string, fallback: number): SettingWithDefault =>
  timeSetting(meaning, fallback, FIT);

const parameters = {
  servers: nodeCountSetting("number of GPU servers; 0 means all nodes except the router", "automatic"),
  routing: {
    kind: "choice",
    choices: ["round-robin", "random", "least-requests", "least-tokens", "prefix"],
    default: "least-requests",
    meaning:
      "routing policy: round robin, random, fewest outstanding requests, fewest outstanding tokens, or prefix-aware; prefix-aware routing prefers a server that has the prefix cached, unless that server is much busier than the least busy server",
  },
  prompt: {
    ...({ kind: "distribution", dimension: "one" } as const),
    default: exponential(850),
    meaning: "prompt (input) length in tokens, excluding any shared prefix",
  },
  answer: {
    ...({ kind: "distribution", dimension: "one" } as const),
    default: exponential(200),
    meaning: "output length in tokens",
  },
  requests: {
    kind: "table",
    fields: {
      prompt: countSetting("prompt length in tokens", 1, 1),
      answer: countSetting("output length in tokens", 1, 1),
    },
    columns: TRACE_COLUMNS,
    default: [],
    meaning:
      "trace of request lengths, which is replayed in a loop; if given, the trace replaces the distributions in the `prompt` and `answer` settings",
  },
  prefixes: countSetting(
    "number of distinct shared prefixes, such as system prompts, for prefix caching; 0 means no sharing",
    0,
  ),
  prefixTokens: countSetting("length of each shared prefix in tokens", 0),
  questions: countSetting(
    "number of distinct questions that can follow each prefix, so that whole prompts repeat; 0 makes every question unique",
    0,
  ),
  prefixCaching: {
    kind: "boolean",
    default: true,
    meaning:
      "whether servers keep shared prefixes, and the tokens of preempted requests, in the KV cache and skip their prefill",
  },
  maxBatchSize: {
    ...countSetting(
      "maximum batch size: number of requests that a server runs at once (max_num_seqs); vLLM uses 1,024 on GPUs with at least 70 GiB, except the A100",
      256,
      1,
    ),
    source: SMALL_GPU,
  },
  stepTokens: {
    ...countSetting(
      "maximum number of tokens processed per step (max_num_batched_tokens); vLLM uses 8,192 on GPUs with at least 70 GiB, except the A100",
      2048,
      1,
    ),
    source: SMALL_GPU,
  },
  kvCacheTokens: {
    ...countSetting("KV cache capacity of a server, in tokens", 400_000, 1),
    max: 1e9,
  },
  stepBase: stepTimeSetting("fixed time of each step (one forward pass over the batch)", 0.0132),
  stepRequest: stepTimeSetting("additional step time per request in the batch", 20.4e-6),
  stepContext: stepTimeSetting("additional step time per context token in the KV cache", 87.8e-9),
  promptToken: stepTimeSetting("prefill time per prompt token", 40.5e-6),
  gpus: {
    ...countSetting(
      "number of GPUs that each server splits the model across (tensor parallelism); the step times are those of one GPU, and kvCacheTokens remains the total of a server",
      1,
      1,
    ),
    max: 1024,
  },
  stepOverhead: timeSetting(
    "part of stepBase that the CPU takes, which more GPUs do not shorten",
    0.002,
    "assumed: the gap between one run's steps and its kernel times, which a larger stepContext explains equally well",
  ),
  layers: countSetting("number of the model's layers (num_hidden_layers); each needs two all-reduces", 32, 1),
  hiddenSize: countSetting("number of 16-bit values per token in an all-reduce (hidden_size)", 4096, 1),
  allReduceLatency: timeSetting("time of a small all-reduce between a server's GPUs", 12.7e-6, NCCL),
  allReduceBandwidth: {
    dimension: "bandwidth",
    above: 0,
    default: 8 * 36.5e9,
    meaning:
      "bus bandwidth of a large all-reduce (busbw in nccl-tests); NVLink is much faster than the default",
    source: NCCL,
  },
  headerBytes: headerBytesSetting,
} as const;

const STEP_TIMES = ["stepBase", "stepRequest", "stepContext", "promptToken"] as const;

export type LlmSettings = ValuesOf<typeof parameters>;
export type LlmMessage =
  | { readonly kind: "ask"; readonly request: LlmRequest }
  | { readonly kind: "done"; readonly asked: Operation; readonly tokens: number };
export type LlmContext = Context<LlmSettings, LlmMessage>;

/** Router state. `requests` and `tokens` count the outstanding work at each server. */
interface Router {
  readonly role: "router";
  readonly requests: number[];
  readonly tokens: number[];
  next: number;
  received: number;
  /** Token count of each repeated question, so that a question has the same length every time it is sent. */
  readonly lengths: Map<number, number>;
  /** The servers that each prefix has been routed to. */
  readonly prefixServers: Map<number, readonly number[]>;
}

interface RoutedRequest {
  /** The shared prefix's ID, or −1 if there is none. */
  readonly prefix: number;
  readonly request: LlmRequest;
}

/**
 * Load imbalance that prefix-aware routing tolerates, in outstanding requests. A request normally goes to a
 * server that has its prefix cached. If all such servers exceed the least busy server's load by more than
 * this amount, the request goes to the least busy server instead.
 */
const MAX_IMBALANCE = 8;

function sampleRequest(router: Router, asked: Operation, context: LlmContext): RoutedRequest {
  const { settings, random } = context;
  const { requests, kvCacheTokens } = settings;
  const row = requests.length === 0 ? undefined : requests[router.received % requests.length];
  const tokens = (law: LlmSettings["prompt"]): number => Math.max(1, Math.round(drawFrom(law, random)));
  const [prompt, answer] =
    row === undefined ? [tokens(settings.prompt), tokens(settings.answer)] : [row.prompt, row.answer];
  const prefix = settings.prefixes === 0 ? -1 : random.integer(settings.prefixes);
  const parts = prefix < 0 ? [] : sharedParts(router, prefix, prompt, context);
  const shared = parts.reduce((sum, part) => sum + part.tokens, 0);
  // Truncate a random request that exceeds the KV cache, as a model does at its maximum context length.
  const whole = Math.min(parts.length > 1 ? shared + 1 : prompt + shared, kvCacheTokens - 1);
  const length = Math.min(answer, kvCacheTokens - whole);
  const progress = { read: 0, answered: 0, now: 0, first: 0, wasEvicted: false };
  const cached = settings.prefixCaching ? { parts, shared } : { parts: [], shared: 0 };
  return { prefix, request: { asked, prompt: whole, answer: length, ...cached, ...progress } };
}

/**
 * Returns a prompt's cacheable parts: the prefix and, if questions repeat, the question. The last prompt
 * token is always recomputed.
 */
function sharedParts(
  { lengths }: Router,
  prefix: number,
  prompt: number,
  { settings, random }: LlmContext,
): SharedPart[] {
  const { prefixes, questions, kvCacheTokens } = settings;
  const begin = { id: prefix, tokens: Math.min(settings.prefixTokens, kvCacheTokens - 2) };
  if (questions === 0) return [begin];
  const id = prefixes + prefix * questions + random.integer(questions);
  const tokens = lengths.get(id) ?? Math.min(prompt - 1, kvCacheTokens - 2 - begin.tokens);
  lengths.set(id, tokens);
  return [begin, { id, tokens }];
}

const indexOfMin = (values: readonly number[]): number => values.indexOf(Math.min(...values));

function serverFor(router: Router, prefix: number, { settings, random }: LlmContext): number {
  const { requests, tokens } = router;
  if (settings.routing === "round-robin") return router.next++ % requests.length;
  if (settings.routing === "random") return random.integer(requests.length);
  if (settings.routing === "least-tokens") return indexOfMin(tokens);
  const idlest = indexOfMin(requests);
  if (settings.routing === "least-requests" || prefix < 0) return idlest;
  const homes = router.prefixServers.get(prefix) ?? [];
  const home = homes.reduce((best, one) => (requests[one] < requests[best] ? one : best), homes[0] ?? idlest);
  if (homes.length > 0 && requests[home] - requests[idlest] <= MAX_IMBALANCE) return home;
  router.prefixServers.set(prefix, [...homes, idlest]);
  return idlest;
}

/**
 * LLM inference serving in the style of vLLM, with continuous batching, a KV cache, prefix caching, and a
 * router in front of the GPU servers. Runs measure time to first token (TTFT), time between tokens, and token
 * throughput.
 *
 * @example llmServing({ network: network.lan({ nodes: 3, rtt: 0 }) }).settings.stepTokens; // => 2048
 */
export const llmServing: Protocol<typeof parameters, Router | LlmServer, LlmMessage> = {
  name: "llm-serving",
  title: "LLM inference serving",
  source: "Yu et al., OSDI 2022; Kwon et al., SOSP 2023",
  promises: "every request gets exactly one reply; a server never exceeds its KV cache capacity",
  assumes: "step time is a constant plus a cost per request and per token",
  leavesOut:
    "KV cache paging, speculative decoding, pipeline and expert parallelism, disaggregated prefill and decode",
  latencyTitle: "time to last token",
  // Estimate how long a slow request stays in the system. Assume an output six times the mean length, and
  // steps that take twice the minimum time.
  stay: (settings) => 12 * distributionFrom(settings.answer).mean * stepCosts(settings).base,
  demands: gpuDemand,
  hardware: (settings) =>
    STEP_TIMES.some((name) => settings[name] === parameters[name].default)
      ? `${settings.gpus === 1 ? "one" : settings.gpus} RTX PRO 6000 running Llama-3.1-8B`
      : null,
  callsPerRequest: () => 1,
  resources: (node) =>
    node.role === "server" ? [{ name: "GPU", waiting: node.waiting.length, batches: true }] : [],
  nodeClass: (node) => (node === 0 ? "router" : "server"),
  cacheExpiries: ({ prefixes, prefixCaching }) =>
    prefixes > 0 && prefixCaching ? [Number.POSITIVE_INFINITY] : [],
  cachedEntries: (node) => (node.role === "server" ? node.cache.sharedParts : 0),
  parameters,
  nodeLimit: "fleetNodes",
  defaults: { nodes: 2, rate: "5 1/s", keys: 1, bandwidth: "none" },
  entry: "any",
  answers: "none",
  commits: false,
  derive: (given, { nodes }) => ({ ...given, servers: given.servers || nodes - 1 }),
  check(settings, nodes) {
    const { servers } = settings;
    rejectOversizedRequests(settings);
    if (servers < 1 || nodes !== servers + 1)
      throw new DomainError(
        `llm-serving: nodes must be ${Math.max(1, servers) + 1} (a router and ${Math.max(1, servers)} server${servers > 1 ? "s" : ""}), got ${nodes}`,
      );
  },
  boot: ({ self, nodes }) =>
    self > 0
      ? new LlmServer()
      : {
          role: "router",
          next: 0,
          received: 0,
          lengths: new Map(),
          prefixServers: new Map(),
          requests: new Array<number>(nodes - 1).fill(0),
          tokens: new Array<number>(nodes - 1).fill(0),
        },
  ready: () => true,
  request(node, asked, context) {
    if (node.role !== "router") {
      context.refuse(asked, 0);
      return;
    }
    const { prefix, request } = sampleRequest(node, asked, context);
    node.received++;
    const server = serverFor(node, prefix, context);
    node.requests[server]++;
    node.tokens[server] += request.prompt + request.answer;
    context.began("firstToken", asked.id);
    context.send(server + 1, { kind: "ask", request });
  },
  timers: { step: (node, context) => node.role === "server" && node.end(context) },
  messages: {
    ask: (node, { request }, _from, context) => node.role === "server" && node.take({ ...request }, context),
    done(node, { asked, tokens }, from, context) {
      if (node.role !== "router") return;
      node.requests[from - 1]--;
      node.tokens[from - 1] -= tokens;
      context.reply(asked, asked.id);
    },
  },
  bytes: (message, { headerBytes }) =>
    headerBytes + (message.kind === "ask" ? 4 * message.request.prompt : 0),
  role: (node) => (node === 0 ? "router" : "server"),
  always: {},
  sometimes: {
    someRunTogether: (nodes) => nodes.some((node) => node.role === "server" && node.running.length > 1),
  },
  describe: (node) =>
    node.role === "router"
      ? `${node.requests.reduce((a, b) => a + b, 0)} requests outstanding`
      : `${node.running.length} running, ${node.waiting.length} waiting, ${node.used} tokens in the KV cache`,
  counts: (node) => (node.role === "server" ? node.counts : {}),
  measures: {
    firstToken: observed({
      title: "time to first token",
      better: "lower",
      meaning: "TTFT: time from a request until its first output token",
    }),
    betweenTokens: observed({
      title: "time between tokens",
      better: "lower",
      meaning: "time per output token (TPOT): mean time between consecutive tokens of one response",
    }),
    tokenRate: {
      dimension: "rate",
      title: "tokens per second",
      better: "higher",
      meaning: "output tokens per second across all servers",
      of: (nodes, seconds) => countOf(nodes, "tokens") / seconds,
    },
    running: {
      dimension: "one",
      title: "requests per step",
      meaning: "mean batch size: number of requests in a step",
      of: perOther("inSteps", "steps"),
    },
    busyShare: {
      dimension: "one",
      title: "GPU utilization",
      inPercent: true,
      better: "lower",
      meaning: "fraction of time that a server's GPU is running a step, averaged over the servers",
      of: (nodes, seconds) => countOf(nodes, "busy") / (nodes.length - 1) / seconds,
    },
    evictions: {
      dimension: "one",
      title: "preemptions per request",
      better: "lower",
      meaning: "mean number of times that a request was preempted because the KV cache was full",
      of: perOther("evicted", "prompts"),
    },
    prefixHits: {
      dimension: "one",
      title: "prefix cache hit rate",
      better: "higher",
      meaning: "fraction of prompts whose prefix was at least partly in the server's KV cache",
      of: partOf("hits", "prompts"),
    },
  },
};

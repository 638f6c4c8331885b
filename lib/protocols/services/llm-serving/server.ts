/**
 * An LLM server with continuous batching and chunked prefill. Requests join and leave the batch between
 * steps.
 *
 * It follows vLLM's scheduler. If a running request's next chunk does not fit in the KV cache, the newest
 * running requests are preempted, possibly including that request. A waiting request is admitted only if its
 * whole prompt fits (`scheduler_reserve_full_isl`), and never in a step that preempted a request.
 *
 * With prefix caching, a preempted request keeps its first tokens until they are overwritten (see `KvCache`).
 *
 * Source: Yu et al., OSDI 2022 (Orca), §4; Kwon et al., SOSP 2023 (vLLM), §4.5; vLLM,
 * v1/core/sched/scheduler.py and v1/core/kv_cache_manager.py.
 */
import type { Operation } from "../../../simulation/protocol.ts";
import { KvCache, type SharedPart, Span } from "./kv-cache.ts";
import type { LlmContext, LlmSettings } from "./llm-serving.ts";
import { stepCosts } from "./step-costs.ts";

/** A request and its progress at a server. */
export interface LlmRequest {
  readonly asked: Operation;
  readonly prompt: number;
  readonly answer: number;
  /** The shared parts at the start of the prompt, and their total length in tokens. */
  readonly parts: readonly SharedPart[];
  readonly shared: number;
  /**
   * Number of the request's tokens in the KV cache. The `answered` field counts the output tokens generated
   * so far.
   */
  read: number;
  answered: number;
  /** Number of the request's tokens that are scheduled in the current step. */
  now: number;
  /** The time at which the request's first output token was generated. */
  first: number;
  /** True if the request was preempted. */
  wasEvicted?: boolean;
  /** The unshared tokens that the request freed when it was preempted. Absent without prefix caching. */
  freed?: Span;
}

/** The part of a node's context that a server uses. */
export type ServerContext = Pick<
  LlmContext,
  "settings" | "localTime" | "send" | "work" | "ended" | "observed"
>;

/** Returns the number of tokens that must be in the KV cache before a request can generate its next token. */
const lengthOf = ({ prompt, answered }: LlmRequest): number => prompt + answered;

/**
 * Returns the KV cache space that a request needs for its next `tokens` tokens. Space for the request's
 * shared prefix is already reserved.
 */
const growthOf = ({ read, shared }: LlmRequest, tokens: number): number =>
  Math.max(0, read + tokens - Math.max(read, shared));

export class LlmServer {
  readonly role = "server";
  readonly waiting: LlmRequest[] = [];
  running: LlmRequest[] = [];
  /**
   * Total context length of the running requests. A shared prefix counts once for each request that uses it.
   */
  used = 0;
  readonly cache = new KvCache();
  private isBusy = false;
  readonly counts = { steps: 0, inSteps: 0, tokens: 0, evicted: 0, prompts: 0, hits: 0, busy: 0 };

  take(request: LlmRequest, context: ServerContext): void {
    this.waiting.push(request);
    if (!this.isBusy) this.begin(context);
  }

  /** Finishes a step. Each scheduled request whose prefill is complete generates one token. */
  end(context: ServerContext): void {
    this.isBusy = false;
    const now = context.localTime();
    let hasEnded = false;
    for (const request of this.running) {
      if (request.now === 0) continue;
      request.read += request.now;
      request.now = 0;
      if (request.read < lengthOf(request)) continue;
      this.counts.tokens++;
      if (request.answered++ === 0) {
        context.ended("firstToken", request.asked.id);
        request.first = now;
      }
      if (request.answered < request.answer) continue;
      this.finish(request, now, context);
      hasEnded = true;
    }
    if (hasEnded) this.running = this.running.filter(({ answered, answer }) => answered < answer);
    this.begin(context);
  }

  private finish(request: LlmRequest, now: number, context: ServerContext): void {
    if (request.answer > 1) context.observed("betweenTokens", (now - request.first) / (request.answer - 1));
    this.leave(request, "none");
    context.send(0, { kind: "done", asked: request.asked, tokens: request.prompt + request.answer });
  }

  /**
   * Schedules the next step, up to the limit on tokens per step. Running requests go first, and then waiting
   * ones.
   */
  private begin(context: ServerContext): void {
    const { settings } = context;
    let budget = settings.stepTokens;
    let prompts = 0;
    const chunkOf = (request: LlmRequest): number => Math.min(lengthOf(request) - request.read, budget);
    const give = (request: LlmRequest): void => {
      request.now = chunkOf(request);
      budget -= request.now;
      this.used += request.now;
      this.cache.grow(growthOf(request, request.now), settings.kvCacheTokens);
      if (request.read < request.shared) this.cache.reached(request.parts, request.read + request.now);
      if (lengthOf(request) - request.read > 1) prompts += request.now;
    };
    const { evicted } = this.counts;
    for (let i = 0; i < this.running.length && budget > 0; i++) {
      const request = this.running[i];
      const needed = growthOf(request, chunkOf(request));
      while (i < this.running.length && this.cache.held + needed > settings.kvCacheTokens)
        this.evictNewest(settings);
      if (i < this.running.length) give(request);
    }
    if (this.counts.evicted === evicted) while (budget > 0 && this.canAdmit(settings)) give(this.admit());
    if (this.running.length === 0) return;
    this.isBusy = true;
    const { length } = this.running;
    const costs = stepCosts(settings);
    const seconds =
      costs.base + costs.request * length + costs.context * this.used + costs.promptToken * prompts;
    Object.assign(this.counts, {
      steps: this.counts.steps + 1,
      inSteps: this.counts.inSteps + length,
      busy: this.counts.busy + seconds,
    });
    context.work("step", seconds, this);
  }

  private canAdmit({ maxBatchSize, kvCacheTokens }: LlmSettings): boolean {
    if (this.waiting.length === 0 || this.running.length >= maxBatchSize) return false;
    const [next] = this.waiting;
    return this.cache.held + this.cache.needed(next.parts) + growthOf(next, lengthOf(next)) <= kvCacheTokens;
  }

  /** Moves the first waiting request into the batch, skipping its tokens that are still cached. */
  private admit(): LlmRequest {
    const next = this.waiting.shift() as LlmRequest;
    next.read = this.cache.found(next.parts);
    this.cache.use(next.parts);
    // A cached token is found only through all the tokens before it.
    if (next.freed !== undefined && next.read === next.shared) next.read += this.cache.resume(next.freed);
    this.used += next.read;
    this.running.push(next);
    if (!next.wasEvicted) {
      this.counts.prompts++;
      if (next.read > 0) this.counts.hits++;
    }
    return next;
  }

  /** Preempts the newest running request. It frees its KV cache and goes to the front of the queue. */
  private evictNewest({ prefixCaching }: LlmSettings): void {
    const last = this.running.pop() as LlmRequest;
    const freed = this.leave(last, "preempted");
    if (prefixCaching) last.freed = freed;
    Object.assign(last, { read: 0, wasEvicted: true });
    this.waiting.unshift(last);
    this.counts.evicted++;
  }

  /** Frees a request's KV cache space, and returns its own tokens there. */
  private leave({ read, parts, shared }: LlmRequest, key: Span["key"]): Span {
    const own = new Span(key, Math.max(0, read - shared));
    this.used -= read;
    this.cache.release(parts, own);
    return own;
  }
}

/**
 * Replays a serving benchmark against one server. Unlike a study, a benchmark starts with an idle server and
 * ends when a fixed number of requests have drained, and both phases affect the means that it reports.
 */
import { randomStreams } from "../../../core/random/random.ts";
import type { Operation } from "../../../simulation/protocol.ts";
import type { LlmSettings } from "./llm-serving.ts";
import { LlmServer, type ServerContext } from "./server.ts";

export interface BenchmarkLoad {
  readonly requests: number;
  /** Tokens per prompt and per answer. */
  readonly prompt: number;
  readonly answer: number;
  /** Limit on the outstanding requests, or null for none. */
  readonly clients: number | null;
  /** Rate of Poisson arrivals, or null to send all requests at once. */
  readonly rate: number | null;
}

/** Mean TTFT, mean time per output token, and total time, in seconds. */
export interface BenchmarkTimes {
  readonly firstToken: number;
  readonly betweenTokens: number;
  readonly duration: number;
}

/** Returns the arrival times. Like vLLM's benchmark, scales them so that the mean rate is exact. */
function arrivalsOf({ requests, rate }: BenchmarkLoad): number[] {
  if (rate === null) return new Array<number>(requests).fill(0);
  const random = randomStreams(1).stream("arrivals");
  let sum = 0;
  const times = Array.from({ length: requests }, () => {
    sum -= Math.log(1 - random.uniform());
    return sum;
  });
  return times.map((time) => (time / sum) * (requests / rate));
}

/** @param delay seconds from sending a request until the scheduler has it */
export function replayBenchmark(settings: LlmSettings, load: BenchmarkLoad, delay: number): BenchmarkTimes {
  const { requests } = load;
  const prompt = Math.max(1, Math.round(load.prompt));
  const answer = Math.round(load.answer);
  const arrivals = arrivalsOf(load);
  /** The times at which a client became free, in order. */
  const free = new Array<number>(Math.min(load.clients ?? requests, requests)).fill(0);
  const sent: number[] = [];
  let now = 0;
  let stepEnd = Number.POSITIVE_INFINITY;
  let firstTokens = 0;
  let betweenTokens = 0;
  const server = new LlmServer();
  const context: ServerContext = {
    settings,
    localTime: () => now,
    send: () => void free.push(now),
    work(_timer, seconds) {
      stepEnd = now + seconds;
    },
    ended(_name, id) {
      firstTokens += now - sent[id];
    },
    observed(_name, seconds) {
      betweenTokens += seconds;
    },
  };
  for (;;) {
    const id = sent.length;
    const next =
      id < requests && id < free.length ? Math.max(arrivals[id], free[id]) : Number.POSITIVE_INFINITY;
    if (Math.min(next, stepEnd) === Number.POSITIVE_INFINITY) break;
    now = Math.min(next + delay, stepEnd);
    if (now < stepEnd) {
      sent.push(next);
      const progress = { read: 0, answered: 0, now: 0, first: 0 };
      server.take({ asked: { id } as Operation, prompt, answer, parts: [], shared: 0, ...progress }, context);
    } else {
      stepEnd = Number.POSITIVE_INFINITY;
      server.end(context);
    }
  }
  return { firstToken: firstTokens / requests, betweenTokens: betweenTokens / requests, duration: now };
}

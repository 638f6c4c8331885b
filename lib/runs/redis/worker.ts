/** The worker side of `redis.ts`: takes jobs from a Redis queue and runs them on this machine's threads. */
import { randomUUID } from "node:crypto";
import { setTimeout as wait } from "node:timers/promises";
import type { Job, Worker } from "bullmq";
import type { Redis } from "ioredis";
import type { Task } from "../task.ts";
import { closeWorkers, codeOf, onThreads } from "../threads.ts";
import { connectRedis, redisPackages, shownUrl } from "./client.ts";
import { checkRedis, isRefusal, refusalText } from "./errors.ts";
import {
  announce,
  deregister,
  HEARTBEAT,
  type JobData,
  PREFIX,
  type Presence,
  packed,
  RESULT_TTL,
  resultKey,
  unpacked,
} from "./keys.ts";

/**
 * Milliseconds after which an unresponsive worker's job is reassigned. Jobs run on other threads, so this
 * thread is free to renew the lock in time.
 */
const LOCK_DURATION_MS = 10_000;
/** Number of times that a job can lose its worker before it fails. */
const MAX_STALLS = 3;

/** Timeout for a graceful shutdown, in milliseconds. */
const SHUTDOWN_TIMEOUT_MS = 5000;

const WHERE = "worker";

/** Options for `serveRedis`. */
export interface ServeOptions {
  /** Number of jobs to run in parallel. */
  readonly threads: number;
  /** The modules whose functions this worker runs (see `Work.module`). */
  readonly modules: readonly string[];
  /** Stops the worker and returns its unfinished jobs to the queue. */
  readonly signal: AbortSignal;
  /** Receives status lines: when the worker is ready, loses its connection, or gets an error from Redis. */
  readonly say?: (line: string) => void;
  /** Called after each job with the number of jobs completed so far. */
  readonly finished?: (jobs: number) => void;
}

/**
 * Processes jobs from Redis until the signal aborts.
 *
 * @param url the server's URL, in the format that `onRedis` accepts
 * @throws DataError if the server is unreachable or rejects a required command, or if packages are missing
 */
export async function serveRedis(
  url: string,
  { threads, modules, signal, say = () => {}, finished = () => {} }: ServeOptions,
): Promise<void> {
  const packages = redisPackages(WHERE);
  const codes = modules.map((module) => ({ module, code: codeOf({ module, where: WHERE }) }));
  const { client, end } = await connectRedis(WHERE, url, packages);
  const at = shownUrl(url);
  try {
    for (const line of await checkRedis(packages, client, WHERE, at)) say(line);
  } catch (error) {
    end();
    throw error;
  }
  const { Worker, WaitingError } = packages.bullmq;
  const executor = onThreads(threads);
  const presence = { jobs: threads + 1, codes: codes.map(({ code }) => code) };
  const registration = new Registration(client, at, presence, say);
  let jobs = 0;
  const processorFor = (module: string, code: string) => async (job: Job<JobData>, token?: string) => {
    const key = resultKey(code, job.id as string);
    if ((await client.exists(key)) === 1) return;
    const { name } = job.data;
    const task = unpacked<Task>(Buffer.from(job.data.task, "base64"));
    const work = { module, name, where: WHERE, run: () => [] };
    try {
      const outcomes = packed(await executor.run(work, task, signal));
      await registration.untilAccepted(() => client.set(key, outcomes, "EX", RESULT_TTL), signal);
    } catch (error) {
      if (!signal.aborted) throw error;
      await job.moveToWait(token);
      throw new WaitingError();
    }
    finished(++jobs);
  };
  const lock = {
    lockDuration: LOCK_DURATION_MS,
    stalledInterval: LOCK_DURATION_MS / 2,
    maxStalledCount: MAX_STALLS,
  };
  // Prefetch one extra job, so that no thread idles during a round trip to Redis.
  const options = {
    connection: client,
    prefix: PREFIX,
    concurrency: threads + 1,
    skipVersionCheck: true,
    ...lock,
  };
  const workers: Worker[] = codes.map(
    ({ module, code }) => new Worker<JobData>(code, processorFor(module, code), options),
  );
  await registration.begin(workers);
  say(`accepting jobs from ${at} (threads: ${threads}); press Ctrl-C to stop`);
  if (!signal.aborted)
    await new Promise<void>((stop) => signal.addEventListener("abort", () => stop(), { once: true }));
  const shutDown = async (): Promise<void> => {
    await registration.end();
    await Promise.all(workers.map((worker) => worker.close()));
  };
  // If the connection is down, stop waiting. The locks expire, and other workers take over the jobs.
  await Promise.race([shutDown().catch(() => {}), wait(SHUTDOWN_TIMEOUT_MS, undefined, { ref: false })]);
  end();
  await closeWorkers();
}

/**
 * Renews this process's registration every few seconds. Also pauses the BullMQ workers while Redis rejects
 * commands, because the workers would otherwise retry thousands of times per second.
 */
class Registration {
  private readonly id = randomUUID();
  private readonly client: Redis;
  private readonly at: string;
  private readonly presence: Presence;
  private readonly say: (line: string) => void;
  private workers: readonly Worker[] = [];
  private timer: NodeJS.Timeout | undefined;
  private isBroken = false;
  private isPaused = false;
  /** The last error reported, to avoid repeating it. */
  private reported = "";

  constructor(client: Redis, at: string, presence: Presence, say: (line: string) => void) {
    this.client = client;
    this.at = at;
    this.presence = presence;
    this.say = say;
  }

  async begin(workers: readonly Worker[]): Promise<void> {
    this.workers = workers;
    for (const worker of workers) worker.on("error", (error) => this.failed(error));
    await this.announce();
    this.timer = setInterval(() => void this.announce(), HEARTBEAT);
    this.client.on("close", () => {
      if (!this.isBroken && !this.isPaused) this.say("connection lost; retrying");
      this.isBroken = true;
    });
    this.client.on("ready", () => {
      this.isBroken = false;
      if (!this.isPaused) this.say("reconnected");
      void this.announce();
    });
  }

  async end(): Promise<void> {
    clearInterval(this.timer);
    this.client.removeAllListeners("close");
    await deregister(this.client, this.id);
  }

  /** Retries a write until Redis accepts it, because a result can represent hours of work. */
  async untilAccepted(write: () => Promise<unknown>, signal: AbortSignal): Promise<void> {
    for (;;) {
      try {
        await write();
        this.reported = "";
        return;
      } catch (error) {
        if (!isRefusal(error)) throw error;
        this.failed(error);
        await wait(HEARTBEAT, undefined, { signal });
      }
    }
  }

  private async announce(): Promise<void> {
    try {
      await announce(this.client, this.id, this.presence);
    } catch (error) {
      this.failed(error);
      return;
    }
    if (!this.isPaused) return;
    this.isPaused = false;
    for (const worker of this.workers) void worker.resume();
  }

  /**
   * Reports an error reply and pauses the workers. Connection failures are handled and reported elsewhere.
   */
  private failed(error: unknown): void {
    if (!isRefusal(error)) return;
    const line = `${this.at} rejected a command: ${refusalText(error)}; retrying every ${HEARTBEAT / 1000} s`;
    if (line !== this.reported) this.say(line);
    this.reported = line;
    if (this.isPaused) return;
    this.isPaused = true;
    for (const worker of this.workers) void worker.pause(true);
  }
}

/**
 * The Redis backend: submits tasks to a queue that `protolab worker` processes consume, on any number of
 * machines.
 *
 * BullMQ delivers each job to one worker and reassigns it if that worker dies. Each code version has its own
 * queue, so other versions never see its jobs. A job's ID is the hash of its task, and its result is cached
 * under that ID. Later studies can therefore reuse results, and polling recovers from missed events.
 */
import type { Queue, QueueEvents } from "bullmq";
import type { Redis } from "ioredis";
import { type Executor, WorkerError } from "../executor.ts";
import type { Outcomes, Work } from "../task.ts";
import { keyOf } from "../task-key.ts";
import { codeOf } from "../threads.ts";
import { type Connection, connectRedis, type RedisPackages, redisPackages, shownUrl } from "./client.ts";
import { checkRedis, isRefusal, refusalText } from "./errors.ts";
import {
  type JobData,
  liveWorkers,
  PREFIX,
  type Presence,
  packed,
  resultKey,
  tryWriting,
  unpacked,
} from "./keys.ts";

/** Milliseconds between polls for live workers and for results whose event was missed. */
const POLL_INTERVAL_MS = 2000;
/** Number of consecutive polls that find no worker before a warning is printed. */
const POLLS_BEFORE_WARNING = 4;
/** Maximum length of a queue's event stream. Polling picks up any results whose events were trimmed. */
const MAX_EVENTS = 1000;
/** Milliseconds for which a study keeps retrying while Redis is unreachable or rejects commands. */
const GIVE_UP_AFTER_MS = 60_000;

/** An executor that holds connections, which `close` releases. */
export interface RemoteExecutor extends Executor {
  close(): Promise<void>;
}

/** A caller that is waiting for a job's result. */
interface Waiter {
  readonly resolve: (result: Buffer) => void;
  readonly reject: (error: unknown) => void;
}

/** A submitted job and the callers waiting for it. */
interface PendingJob {
  readonly data: JobData;
  readonly waiting: Set<Waiter>;
}

/**
 * Connects to Redis and returns an executor for the given work.
 *
 * @param url `redis://:PASSWORD@HOST:PORT/DATABASE`, or `rediss://…` for TLS
 * @param warn receives one-line warnings, such as that no worker is running or the connection was lost
 * @throws DataError if the server is unreachable or rejects a required command, or if packages are missing
 */
export async function onRedis(
  url: string,
  work: Pick<Work<never, unknown>, "module" | "where">,
  warn: (line: string) => void = (line) => console.error(line),
  patience = GIVE_UP_AFTER_MS,
): Promise<RemoteExecutor> {
  const { where } = work;
  const packages = redisPackages(where);
  const code = codeOf(work);
  const connection = await connectRedis(where, url, packages);
  const at = shownUrl(url);
  try {
    for (const line of await checkRedis(packages, connection.client, where, at)) warn(`${where}: ${line}`);
    const place = new RedisExecutor(connection, packages, code, { where, at, warn, patience });
    await place.open();
    return place;
  } catch (error) {
    connection.end();
    throw error;
  }
}

/** Settings for reporting errors and for giving up. */
interface Reporting {
  readonly where: string;
  /** The server's address. */
  readonly at: string;
  readonly warn: (line: string) => void;
  readonly patience: number;
}

class RedisExecutor implements RemoteExecutor {
  /**
   * Number of jobs that the live workers accept at once. The value is at least 1, so that a job gets queued
   * even while no worker is connected.
   */
  workers = 1;
  private readonly pending = new Map<string, PendingJob>();
  private readonly warned = new Set<string>();
  private readonly removals: Promise<unknown>[] = [];
  /** Polls left before warning that there is no worker. This gives a disconnected worker time to return. */
  private pollsLeft = 1;
  private lost: WorkerError | undefined;
  private patience: NodeJS.Timeout | undefined;
  private isRefused = false;
  private timer: NodeJS.Timeout | undefined;
  private queue!: Queue<JobData>;
  private events!: QueueEvents;
  private readonly client: Redis;
  private readonly connection: Connection;
  private readonly packages: RedisPackages;
  private readonly code: string;
  private readonly reporting: Reporting;

  constructor(connection: Connection, packages: RedisPackages, code: string, reporting: Reporting) {
    this.client = connection.client;
    this.connection = connection;
    this.packages = packages;
    this.code = code;
    this.reporting = reporting;
  }

  async open(): Promise<void> {
    const { client, code } = this;
    const { Queue, QueueEvents } = this.packages.bullmq;
    const [seconds, micros] = await client.time();
    const options = { connection: client, prefix: PREFIX, skipVersionCheck: true };
    this.queue = new Queue(code, { ...options, streams: { events: { maxLen: MAX_EVENTS } } });
    // Subscribe from the server's current time, so that no event is missed before the first read.
    const lastEventId = `${Number(seconds) * 1000 + Math.floor(Number(micros) / 1000)}-0`;
    this.events = new QueueEvents(code, { ...options, lastEventId });
    this.queue.on("error", () => {});
    this.events.on("error", () => {});
    this.events.on("completed", ({ jobId }) => void this.pollResults([jobId]));
    this.events.on("failed", ({ jobId, failedReason }) =>
      this.settle(jobId, ({ reject }) => reject(new Error(failedReason))),
    );
    client.on("close", () => this.onDisconnect());
    client.on("ready", () => this.onReconnect());
    await this.pollWorkers();
    this.timer = setInterval(
      () => void this.pollWorkers().then(() => this.pollResults([...this.pending.keys()])),
      POLL_INTERVAL_MS,
    );
  }

  async run<Given extends Parameters<typeof keyOf>[0], Value>(
    { name }: Work<Given, Value>,
    task: Given,
    signal?: AbortSignal,
  ): Promise<Outcomes<Value>> {
    signal?.throwIfAborted();
    if (this.lost !== undefined) throw this.lost;
    const id = keyOf(task);
    const job = this.pending.get(id) ?? {
      data: { name, task: packed(task).toString("base64") },
      waiting: new Set(),
    };
    this.pending.set(id, job);
    let leave = (): void => {};
    try {
      const result = await new Promise<Buffer>((resolve, reject) => {
        const one = { resolve, reject };
        job.waiting.add(one);
        leave = () => this.cancel(id, one, signal?.reason);
        signal?.addEventListener("abort", leave, { once: true });
        void this.pollResults([id]);
      });
      return unpacked(result);
    } finally {
      signal?.removeEventListener("abort", leave);
    }
  }

  /**
   * Resolves the jobs that have a result in Redis. Enqueues any job that has no result and is not in the
   * queue.
   */
  private async pollResults(ids: readonly string[]): Promise<void> {
    const open = ids.filter((id) => this.pending.has(id));
    if (open.length === 0) return;
    try {
      const results = await this.client.mgetBuffer(open.map((id) => resultKey(this.code, id)));
      await Promise.all(
        open.map(async (id, i) => {
          const result = results[i];
          if (result !== null) this.settle(id, ({ resolve }) => resolve(result));
          else if ((await this.client.exists(this.queue.toKey(id))) === 0) await this.enqueue(id);
        }),
      );
    } catch (error) {
      // Ignore connection failures. Polling resumes after the client reconnects.
      if (isRefusal(error)) this.refused(error);
    }
  }

  private async enqueue(id: string): Promise<void> {
    const job = this.pending.get(id);
    if (job === undefined) return;
    await this.queue.add("run", job.data, { jobId: id, removeOnComplete: true, removeOnFail: true });
  }

  private settle(id: string, how: (waiting: Waiter) => void): void {
    const job = this.pending.get(id);
    this.pending.delete(id);
    for (const one of job?.waiting ?? []) how(one);
  }

  /** Cancels one caller's wait. Dequeues the job unless it is running or another caller is waiting for it. */
  private cancel(id: string, one: Waiter, reason: unknown): void {
    const job = this.pending.get(id);
    one.reject(reason);
    if (job?.waiting.delete(one) !== true || job.waiting.size > 0) return;
    this.pending.delete(id);
    this.removals.push(this.queue.remove(id).catch(() => {}));
  }

  /** Counts the live workers and warns if none can run this code version. */
  private async pollWorkers(): Promise<void> {
    let all: readonly Presence[];
    try {
      // Test writes first. If Redis rejects them, workers cannot register and would appear to be missing.
      await tryWriting(this.client);
      all = await liveWorkers(this.client);
    } catch (error) {
      if (isRefusal(error)) this.refused(error);
      return;
    }
    this.accepted();
    const ours = all.filter(({ codes }) => codes.includes(this.code));
    this.workers = Math.max(
      1,
      ours.reduce((sum, { jobs }) => sum + jobs, 0),
    );
    if (ours.length > 0) this.pollsLeft = POLLS_BEFORE_WARNING;
    else this.pollsLeft--;
    if (this.pollsLeft > 0) return;
    const { at } = this.reporting;
    if (all.length === 0)
      this.warnOnce(
        `no workers are connected to ${at}; to start one, run this in a project that has Protolab installed: npx protolab worker --redis ${at}`,
      );
    else
      this.warnOnce(
        `all workers at ${at} run a different version of Protolab; waiting for one with this version`,
      );
  }

  /** Prints a warning, unless the same one has already been printed. */
  private warnOnce(line: string): void {
    if (this.warned.has(line)) return;
    this.warned.add(line);
    this.reporting.warn(`${this.reporting.where}: ${line}`);
  }

  private onDisconnect(): void {
    const { at } = this.reporting;
    this.giveUpLater(`connection to ${at} lost`, `${at} did not respond`);
  }

  private refused(error: Error): void {
    const line = `${this.reporting.at} rejected a command: ${refusalText(error)}`;
    this.isRefused = true;
    this.giveUpLater(line, line);
  }

  /** Warns of a problem and starts a timer that fails the study unless the problem clears first. */
  private giveUpLater(line: string, reason: string): void {
    if (this.patience !== undefined) return;
    const { where, patience } = this.reporting;
    this.warned.clear();
    this.warnOnce(`${line}; retrying for ${patience / 1000} s`);
    this.patience = setTimeout(() => {
      this.lost = new WorkerError(`${where}: ${reason}; gave up after ${patience / 1000} s`);
      for (const id of [...this.pending.keys()]) this.settle(id, ({ reject }) => reject(this.lost));
      this.connection.end();
    }, patience);
  }

  /** Handles a reconnect. If Redis was rejecting commands, only a successful write counts as recovery. */
  private onReconnect(): void {
    if (this.isRefused) void this.pollWorkers();
    else this.recovered("reconnected");
  }

  private accepted(): void {
    if (!this.isRefused) return;
    this.isRefused = false;
    this.recovered(`${this.reporting.at} is accepting jobs again`);
  }

  private recovered(line: string): void {
    clearTimeout(this.patience);
    this.patience = undefined;
    this.warnOnce(line);
    void this.pollResults([...this.pending.keys()]);
  }

  async close(): Promise<void> {
    clearInterval(this.timer);
    clearTimeout(this.patience);
    this.client.removeAllListeners("close");
    if (this.client.status === "ready") await Promise.all(this.removals);
    const closed = Promise.allSettled([this.events.close(), this.queue.close()]);
    // On a broken connection, the close calls never settle.
    if (this.client.status === "ready") await closed;
    this.connection.end();
  }
}

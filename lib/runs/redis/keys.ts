/**
 * The data that Protolab keeps in Redis: a queue per code version, cached results, and worker registrations.
 */
import { deserialize, serialize } from "node:v8";
import type { Redis } from "ioredis";

/** Prefix of every key. */
export const PREFIX = "protolab";
/** TTL of a result, in seconds. It is long enough to resume a study the next morning. */
export const RESULT_TTL = 86_400;
/** TTL of a worker's registration, in seconds. */
const WORKER_TTL = 15;
/** Milliseconds between renewals of a worker's registration. */
export const HEARTBEAT = 5000;

const WORKERS = `${PREFIX}:workers`;
const workerKey = (id: string): string => `${PREFIX}:worker:${id}`;
export const resultKey = (code: string, job: string): string => `${PREFIX}:result:${code}:${job}`;

/** Serializes plain data. JSON would lose NaN, -0, and Infinity. */
export const packed = (value: unknown): Buffer => serialize(value);
export const unpacked = <Value>(bytes: Buffer): Value => deserialize(bytes) as Value;

/**
 * The payload of a job. Each queue belongs to one worker module, and `name` is the exported function of that
 * module to call.
 */
export interface JobData {
  readonly name: string;
  /** The serialized task, in base64. */
  readonly task: string;
}

/** A worker process's registration. */
export interface Presence {
  /** The code versions that the worker can run. */
  readonly codes: readonly string[];
  /** Number of jobs that the worker accepts at once. */
  readonly jobs: number;
}

/** Registers a worker, or renews its registration. */
export async function announce(client: Redis, id: string, presence: Presence): Promise<void> {
  await client.set(workerKey(id), JSON.stringify(presence), "EX", WORKER_TTL);
  await client.sadd(WORKERS, id);
}

/** Removes a worker's registration. */
export async function deregister(client: Redis, id: string): Promise<void> {
  await client.del(workerKey(id));
  await client.srem(WORKERS, id);
}

/** Writes a small key to test whether Redis accepts writes. */
export async function tryWriting(client: Redis): Promise<void> {
  await client.set(`${PREFIX}:written`, "", "EX", WORKER_TTL);
}

/** Returns the live workers and removes the IDs of expired ones. */
export async function liveWorkers(client: Redis): Promise<Presence[]> {
  const ids = await client.smembers(WORKERS);
  if (ids.length === 0) return [];
  const texts = await client.mget(ids.map(workerKey));
  const gone = ids.filter((_, i) => texts[i] === null);
  if (gone.length > 0) await client.srem(WORKERS, gone);
  return texts.flatMap((text) => (text === null ? [] : [JSON.parse(text) as Presence]));
}

/** Connects to Redis. The optional packages `bullmq` and `ioredis` are loaded on first use. */
import { createRequire } from "node:module";
import { join } from "node:path";
import type { Redis } from "ioredis";
import { DataError } from "../../core/errors.ts";

/** Timeout for establishing a connection, in milliseconds. */
const CONNECT_TIMEOUT_MS = 10_000;
/** Milliseconds between attempts to reconnect. */
const RECONNECT_DELAY_MS = 500;

/** BullMQ, which implements the queue, and the Redis client that it uses. */
export interface RedisPackages {
  readonly bullmq: typeof import("bullmq");
  readonly ioredis: typeof import("ioredis");
}

/**
 * Loads both packages, resolving them from Protolab's location or else from the working directory.
 *
 * @throws DataError, with the install command, if either is missing
 */
export function redisPackages(where: string): RedisPackages {
  for (const from of [import.meta.url, join(process.cwd(), "package.json")]) {
    const require = createRequire(from);
    try {
      return { bullmq: require("bullmq"), ioredis: require("ioredis") };
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== "MODULE_NOT_FOUND") throw error;
    }
  }
  throw new DataError(`${where}: the Redis backend needs two more packages: npm install bullmq ioredis`);
}

/** Returns a server's URL without the username and password, for display. */
export function shownUrl(url: string): string {
  const shown = new URL(url);
  shown.username = "";
  shown.password = "";
  return shown.href;
}

/** A Redis connection, together with the duplicates that BullMQ makes for blocking commands. */
export interface Connection {
  readonly client: Redis;
  /**
   * Closes all of the connections, including those that are still reconnecting. A reconnecting connection
   * would otherwise keep the process alive.
   */
  end(): void;
}

/**
 * Connects to Redis. If the connection drops later, the client emits `close`, retries indefinitely, and emits
 * `ready` on success.
 *
 * @throws DataError if the server is unreachable or rejects the password
 */
export async function connectRedis(
  where: string,
  url: string,
  { ioredis }: RedisPackages,
): Promise<Connection> {
  let wasConnected = false;
  const client = new ioredis.Redis(url, {
    lazyConnect: true,
    connectTimeout: CONNECT_TIMEOUT_MS,
    maxRetriesPerRequest: null,
    retryStrategy: () => (wasConnected ? RECONNECT_DELAY_MS : null),
    // Disable the ioredis ready check, because it runs INFO and prints a warning if the user lacks permission
    // for that command. Instead, `checkRedis` waits until the server has loaded its data.
    enableReadyCheck: false,
    // After a failover, this connection may be stuck on the old primary, so reconnect to the address.
    reconnectOnError: ({ message }) => wasConnected && message.startsWith("READONLY"),
  });
  let reason: Error | undefined;
  client.on("error", (error: Error) => {
    reason ??= error;
  });
  try {
    await client.connect();
    // ioredis only emits an error for a nonexistent database, and would then continue with database 0.
    if (/DB index/.test(reason?.message ?? "")) throw reason;
  } catch (error) {
    client.disconnect();
    throw new DataError(`${where}: ${shownUrl(url)} ${describeFailure(reason ?? (error as Error))}`);
  }
  wasConnected = true;
  const clients = [client];
  const duplicate = client.duplicate.bind(client);
  client.duplicate = (options) => {
    const copy = duplicate(options);
    clients.push(copy);
    return copy;
  };
  const end = (): void => {
    wasConnected = false;
    for (const one of clients) one.disconnect();
  };
  return { client, end };
}

/** Describes why a connection attempt failed. */
function describeFailure(error: Error): string {
  const { message } = error;
  if (/WRONGPASS|NOAUTH|invalid password|without any password/i.test(message))
    return `requires a valid password (redis://:PASSWORD@HOST:PORT), got ${message.split(" ")[0]}`;
  const { code } = error as NodeJS.ErrnoException;
  return `must be a reachable Redis server, got ${code ?? message}`;
}

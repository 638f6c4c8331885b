/**
 * Handles error replies from Redis, such as out of memory, read-only replica, or missing permissions. The
 * connection is healthy, but the command keeps failing until an administrator fixes the server. Each error is
 * therefore reported verbatim, with a suggested fix.
 */
import { randomUUID } from "node:crypto";
import { setTimeout as wait } from "node:timers/promises";
import type { Redis } from "ioredis";
import { DataError } from "../../core/errors.ts";
import type { RedisPackages } from "./client.ts";
import { PREFIX } from "./keys.ts";

/** Suggested fixes, by Redis error pattern. */
const FIXES: readonly (readonly [RegExp, string])[] = [
  [/^OOM/, "free memory on the server, or raise maxmemory"],
  [/^READONLY/, "this server is a replica, so use the address of the primary"],
  [/^(MOVED|ASK|CROSSSLOT|CLUSTERDOWN)/, "Redis Cluster is not supported, so use a standalone server"],
  [/^MISCONF/, "free disk space on the server, or disable snapshots: CONFIG SET save ''"],
  [/^(NOREPLICAS|MASTERDOWN)/, "restart the server's replicas or its primary"],
  [/unknown command/i, "use Redis 6.2 or newer, with no commands disabled"],
];

/** Returns whether an error is a reply from Redis, as opposed to a connection failure. */
export const isRefusal = (error: unknown): error is Error =>
  error instanceof Error && error.name === "ReplyError";

/** Suggests the ACL command that grants a missing permission. Returns undefined for other errors. */
function permissionFix(message: string, user: string): string | undefined {
  if (!message.startsWith("NOPERM")) return undefined;
  const command = /run the '([^']+)' command/.exec(message)?.[1];
  const right = command === undefined ? `~${PREFIX}:*` : `+${command}`;
  return `grant ${command === undefined ? "access to the keys" : "the permission"}: ACL SETUSER ${user} ${right}`;
}

/**
 * Formats a Redis error without its Lua script details, and appends a suggested fix.
 *
 * @param user the Redis username of this connection
 */
export function refusalText({ message }: Error, user = "default"): string {
  const words = message
    .split("\n")[0]
    .replace(/,? *(script: |on @?user_script|Error running script).*$/, "")
    .replace(/[.\s]+$/, "");
  const help = permissionFix(message, user) ?? FIXES.find(([pattern]) => pattern.test(message))?.[1];
  return help === undefined ? words : `${words}; ${help}`;
}

/** Timeout for the startup check, in milliseconds. A server that just started must load its data first. */
const CHECK_TIMEOUT_MS = 60_000;

/** Waits until the server has loaded its data, and returns its INFO output. */
async function waitUntilLoaded(client: Redis): Promise<string> {
  for (;;) {
    const info = await client.info();
    if (!/^loading:1/m.test(info)) return info;
    await wait(200);
  }
}

/**
 * Checks that Redis supports the operations that studies and workers need. It writes and reads a key,
 * enqueues a job, and removes both.
 *
 * @param at the server's address, for error messages
 * @returns warnings about the server's configuration
 * @throws DataError if Redis rejects a command or stops responding
 */
export async function checkRedis(
  packages: RedisPackages,
  client: Redis,
  where: string,
  at: string,
): Promise<string[]> {
  const over = new AbortController();
  const late = wait(CHECK_TIMEOUT_MS, undefined, { signal: over.signal }).then(() => {
    throw new DataError(`${where}: ${at} did not respond for ${CHECK_TIMEOUT_MS / 1000} s`);
  });
  try {
    return await Promise.race([tryRedis(packages, client, where, at), late]);
  } finally {
    late.catch(() => {});
    over.abort();
  }
}

async function tryRedis(
  { bullmq }: RedisPackages,
  client: Redis,
  where: string,
  at: string,
): Promise<string[]> {
  const name = `trial-${randomUUID()}`;
  let queue: InstanceType<typeof bullmq.Queue> | undefined;
  try {
    const info = await waitUntilLoaded(client);
    const key = `${PREFIX}:${name}`;
    await client.set(key, "", "EX", 1);
    await client.mget(key);
    queue = new bullmq.Queue(name, { connection: client, prefix: PREFIX, skipVersionCheck: true });
    queue.on("error", () => {});
    await queue.add("trial", {});
    await queue.obliterate({ force: true });
    const policy = /^maxmemory_policy:(\S+)/m.exec(info)?.[1] ?? "noeviction";
    return policy === "noeviction"
      ? []
      : [
          `${at} evicts keys when its memory is full, which can lose jobs; to prevent this: CONFIG SET maxmemory-policy noeviction`,
        ];
  } catch (error) {
    if (isRefusal(error))
      throw new DataError(
        `${where}: ${at} rejected a command: ${refusalText(error, client.options.username ?? undefined)}`,
      );
    throw error;
  } finally {
    // Clean up with DEL, which still works when Redis is too full to run scripts.
    await client.del(`${PREFIX}:${name}`, `${PREFIX}:${name}:meta`).catch(() => {});
    await queue?.close().catch(() => {});
  }
}

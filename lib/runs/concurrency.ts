/** Runs asynchronous jobs in order with limited concurrency. */

/** Milliseconds between polls of the concurrency limit, which changes as remote workers join and leave. */
const POLL_INTERVAL_MS = 1000;

/**
 * Starts jobs in order, keeping up to `limit` of them running.
 *
 * @param limit the concurrency limit. A function is polled repeatedly.
 * @param next starts the next job, or returns undefined if there are no more
 * @throws the first error, once all running jobs have ended. No job starts after an error.
 */
export async function runConcurrently(
  limit: number | (() => number),
  next: () => Promise<unknown> | undefined,
): Promise<void> {
  const errors: unknown[] = [];
  const width = typeof limit === "number" ? () => limit : limit;
  let running = 0;
  let hasMore = true;
  await new Promise<void>((end) => {
    const fill = (): void => {
      while (hasMore && errors.length === 0 && running < width()) {
        const one = next();
        hasMore = one !== undefined;
        if (one === undefined) break;
        running++;
        one
          .catch((error: unknown) => errors.push(error))
          .then(() => {
            running--;
            fill();
          });
      }
      if (running > 0) return;
      clearInterval(timer);
      end();
    };
    const timer = typeof limit === "number" ? undefined : setInterval(fill, POLL_INTERVAL_MS);
    fill();
  });
  if (errors.length > 0) throw errors[0];
}

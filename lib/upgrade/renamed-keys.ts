/** The keys under which files of version 0.6.0 and before stored some settings and metrics. */

/** Returns the present name of each former key of a shipped protocol's settings. */
function renamedIn(protocol: string): Readonly<Record<string, string>> {
  if (protocol === "llm-serving") return { mostRunning: "maxBatchSize", memory: "kvCacheTokens" };
  if (protocol === "job-scheduler")
    return { secondAttempts: "speculation", lookEvery: "speculationInterval" };
  return WITH_RPC_TIMEOUT.includes(protocol) ? { patience: "rpcTimeout" } : {};
}

const WITH_RPC_TIMEOUT = (
  "epaxos block-store multi-raft dynamo-store abd two-phase-commit atomic-commit transaction-store percolator calvin " +
  "spanner saga mutex lock-service redlock"
).split(" ");

/** Returns the present name of a stored setting. */
export const presentSetting = (protocol: string, key: string): string =>
  Object.entries(renamedIn(protocol)).find(([former]) => former === key)?.[1] ?? key;

/** Returns the key under which a setting was stored. */
export const formerSetting = (protocol: string, name: string): string =>
  Object.entries(renamedIn(protocol)).find(([, present]) => present === name)?.[0] ?? name;

/** Returns the present name of a stored metric of some protocols. It may have a statistic, as in `untilConsumed.p99`. */
export function presentMetric(protocols: readonly string[], key: string): string {
  const name = key.replace(/^leaderStands(?=(?:Never)?After[A-Z][\w.]*$)/, "leaderElected");
  return protocols.includes("log")
    ? name.replace(/^untilConsumed(?=(?:\.[\w.]+)?$)/, "endToEndLatency")
    : name;
}

/** Returns an object with other keys, in the same order. */
export const withKeys = <Value>(
  record: Readonly<Record<string, Value>>,
  rename: (key: string) => string,
): Record<string, Value> =>
  Object.fromEntries(Object.entries(record).map(([key, value]) => [rename(key), value]));

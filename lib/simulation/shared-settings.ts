/**
 * The machine, workload, and run settings that `protolab simulate` accepts for every protocol.
 *
 * Each protocol can declare its own defaults for them, written as on the command line. For example, a
 * replicated log is measured under load, while gossip runs on 1000 nodes without clients.
 */

/**
 * Shared settings that are newer than users' protocols may be. If a protocol has its own setting with one of
 * these names, the name refers to that setting.
 */
export const SHADOWABLE_SETTINGS = [
  "testbed",
  "sites",
  "oneWay",
  "hardware",
  "jitterPeriod",
  "transport",
  "tcpWindow",
  "tcpSlowStart",
  "packetLoss",
  "users",
  "load",
  "conflictRate",
  "zipfExponent",
  "ycsb",
  "scanLength",
  "by",
] as const;

/** Names of the shared settings. `npx protolab simulate NAME --help` describes them. */
export const SHARED_SETTINGS = [
  ...(["nodes", "rtt", "rtts", "rttMatrix", "place", "within", "leaderIn", "window", "jitter"] as const),
  ...(["order", "bandwidth", "egress", "ingress", "framing", "cpuReceive", "cpuSend", "cpuPerByte"] as const),
  ...(["cpuRequest", "cpuReply", "cpuDelay", "requestDelay", "cores", "machine", "fsync"] as const),
  ...(["linkSharing", "pacing", "readDelay", "loopback", "stalls"] as const),
  ...SHADOWABLE_SETTINGS,
  ...(["diskBandwidth", "price", "traffic"] as const),
  ...(["arrivals", "rate", "on", "off", "replay", "speed", "schedule", "every", "think", "payload"] as const),
  ...(["semantics", "transactionSize", "readShare", "keys", "popularity", "clients", "timeout"] as const),
  ...([
    "retry",
    "seed",
    "precision",
    "measure",
    "horizon",
    "runs",
    "replications",
    "operations",
    "warmUp",
  ] as const),
] as const;

export type SharedSetting = (typeof SHARED_SETTINGS)[number];

/** A protocol's defaults for the shared settings, such as `{ nodes: 1000, clients: "none" }`. */
export type UsualSettings = Readonly<Partial<Record<SharedSetting, string | number>>>;

/** Resolves a protocol's defaults for the shared settings, given its own settings. */
export const sharedSettingsOf = (
  { defaults = {} }: { readonly defaults?: UsualSettings | ((given: RawSettings) => UsualSettings) },
  given: RawSettings = {},
): UsualSettings => (typeof defaults === "function" ? defaults(given) : defaults);

/** The protocol settings that the user specified, not yet parsed. */
type RawSettings = Readonly<Record<string, unknown>>;

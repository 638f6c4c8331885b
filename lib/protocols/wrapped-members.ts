/** States what `withParts` and `extendProtocol` do with each member of a protocol. A new member must be listed to compile. */
import type { AnyProtocol } from "../simulation/protocol.ts";

interface Treatment {
  /**
   * - `forwarded`: the enclosing protocol's member. That of a part describes a whole system, and is not used.
   * - `combined`: built from the members of the enclosing protocol and of its parts.
   * - `refused`: a protocol with this member cannot be a part.
   */
  readonly parts: "forwarded" | "combined" | "refused";
  /**
   * An extension that names a `forwarded`, `combined`, or `dropped` member is refused.
   *
   * - `forwarded`: the base protocol's member.
   * - `replaced`: the extension's member, if it has one.
   * - `added`: a table with the entries of both.
   * - `overridden`: the extension's functions, which may call those of the base.
   * - `combined`: the base's member, adapted to the extension's state, rules, or records.
   * - `dropped`: predicts the base's behavior, or skips checks on the strength of it. It goes if the behavior changes.
   */
  readonly variant: "forwarded" | "replaced" | "added" | "overridden" | "combined" | "dropped";
}

const MEMBERS = {
  name: { parts: "forwarded", variant: "replaced" },
  title: { parts: "forwarded", variant: "replaced" },
  source: { parts: "forwarded", variant: "replaced" },
  promises: { parts: "forwarded", variant: "replaced" },
  assumes: { parts: "forwarded", variant: "replaced" },
  leavesOut: { parts: "forwarded", variant: "replaced" },
  parameters: { parts: "forwarded", variant: "added" },
  entry: { parts: "forwarded", variant: "forwarded" },
  boot: { parts: "combined", variant: "combined" },
  ready: { parts: "combined", variant: "forwarded" },
  request: { parts: "forwarded", variant: "overridden" },
  messages: { parts: "combined", variant: "overridden" },
  timers: { parts: "combined", variant: "overridden" },
  bytes: { parts: "combined", variant: "overridden" },
  always: { parts: "combined", variant: "added" },
  sometimes: { parts: "forwarded", variant: "added" },
  defaults: { parts: "forwarded", variant: "forwarded" },
  derive: { parts: "forwarded", variant: "forwarded" },
  check: { parts: "forwarded", variant: "combined" },
  conditions: { parts: "forwarded", variant: "forwarded" },
  nodeLimit: { parts: "forwarded", variant: "forwarded" },
  traits: { parts: "forwarded", variant: "forwarded" },
  role: { parts: "forwarded", variant: "forwarded" },
  leads: { parts: "forwarded", variant: "forwarded" },
  rotatesLeader: { parts: "forwarded", variant: "forwarded" },
  masters: { parts: "forwarded", variant: "forwarded" },
  isBilled: { parts: "forwarded", variant: "forwarded" },
  arrange: { parts: "forwarded", variant: "forwarded" },
  answers: { parts: "forwarded", variant: "replaced" },
  isolation: { parts: "forwarded", variant: "forwarded" },
  calls: { parts: "forwarded", variant: "forwarded" },
  scans: { parts: "forwarded", variant: "forwarded" },
  repliesWithRange: { parts: "forwarded", variant: "forwarded" },
  replyQuorum: { parts: "forwarded", variant: "forwarded" },
  noWriteRetry: { parts: "combined", variant: "forwarded" },
  refuses: { parts: "forwarded", variant: "forwarded" },
  readsPayload: { parts: "combined", variant: "forwarded" },
  executes: { parts: "combined", variant: "forwarded" },
  sentAfterExecution: { parts: "forwarded", variant: "forwarded" },
  timerSets: { parts: "combined", variant: "forwarded" },
  commands: { parts: "forwarded", variant: "overridden" },
  closed: { parts: "forwarded", variant: "forwarded" },
  nagle: { parts: "combined", variant: "forwarded" },
  secondConnection: { parts: "combined", variant: "replaced" },
  durable: { parts: "combined", variant: "combined" },
  recordBytes: { parts: "combined", variant: "overridden" },
  driftBound: { parts: "combined", variant: "forwarded" },
  maxByzantine: { parts: "combined", variant: "forwarded" },
  rules: { parts: "forwarded", variant: "overridden" },
  revision: { parts: "combined", variant: "dropped" },
  walkLength: { parts: "forwarded", variant: "forwarded" },
  measures: { parts: "forwarded", variant: "added" },
  counts: { parts: "forwarded", variant: "forwarded" },
  countOn: { parts: "forwarded", variant: "forwarded" },
  finalCounts: { parts: "forwarded", variant: "forwarded" },
  recoveryConditions: { parts: "forwarded", variant: "forwarded" },
  replicatedLog: { parts: "forwarded", variant: "forwarded" },
  tags: { parts: "forwarded", variant: "replaced" },
  clocks: { parts: "forwarded", variant: "forwarded" },
  describe: { parts: "combined", variant: "forwarded" },
  outcome: { parts: "forwarded", variant: "forwarded" },
  commits: { parts: "forwarded", variant: "forwarded" },
  latencyTitle: { parts: "forwarded", variant: "forwarded" },
  firstNodeTitle: { parts: "forwarded", variant: "forwarded" },
  roleNames: { parts: "forwarded", variant: "forwarded" },
  demands: { parts: "forwarded", variant: "dropped" },
  outage: { parts: "forwarded", variant: "dropped" },
  callsPerRequest: { parts: "forwarded", variant: "dropped" },
  beatsServiceTime: { parts: "forwarded", variant: "dropped" },
  hardware: { parts: "forwarded", variant: "forwarded" },
  brings: { parts: "forwarded", variant: "dropped" },
  leastUtilisation: { parts: "forwarded", variant: "dropped" },
  isSerial: { parts: "forwarded", variant: "dropped" },
  deployment: { parts: "forwarded", variant: "forwarded" },
  resources: { parts: "forwarded", variant: "forwarded" },
  cacheExpiries: { parts: "forwarded", variant: "forwarded" },
  cachedEntries: { parts: "forwarded", variant: "forwarded" },
  nodeClass: { parts: "forwarded", variant: "dropped" },
  stay: { parts: "combined", variant: "forwarded" },
  cycle: { parts: "forwarded", variant: "forwarded" },
  startsInCycle: { parts: "forwarded", variant: "forwarded" },
  fills: { parts: "forwarded", variant: "forwarded" },
  failoverTime: { parts: "forwarded", variant: "forwarded" },
  noticesCrash: { parts: "forwarded", variant: "forwarded" },
  adapts: { parts: "forwarded", variant: "forwarded" },
  bugs: { parts: "forwarded", variant: "dropped" },
  clientMessages: { parts: "refused", variant: "forwarded" },
  observedByParts: { parts: "combined", variant: "forwarded" },
  isUserDefined: { parts: "forwarded", variant: "forwarded" },
  processes: { parts: "refused", variant: "forwarded" },
  profile: { parts: "forwarded", variant: "forwarded" },
} as const satisfies Record<keyof AnyProtocol, Treatment>;

type Members = typeof MEMBERS;

/** The members that a wrapper treats in one way. */
export type Treated<Wrapper extends keyof Treatment, Way extends Treatment[Wrapper]> = {
  [Name in keyof Members]: Members[Name][Wrapper] extends Way ? Name : never;
}[keyof Members];

/** Lists the members that a wrapper treats in one way. */
export function treated<Wrapper extends keyof Treatment, Way extends Treatment[Wrapper]>(
  wrapper: Wrapper,
  way: Way,
): Treated<Wrapper, Way>[] {
  const names = Object.keys(MEMBERS) as (keyof Members)[];
  return names.filter((name) => MEMBERS[name][wrapper] === way) as Treated<Wrapper, Way>[];
}

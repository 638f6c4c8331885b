/**
 * Raft's invariants (`always`) and the conditions that tests must reach (`sometimes`).
 *
 * The invariants cover only the nodes that are up. Two properties must also hold across crashes, so handlers
 * assert them with `context.claim`: one leader per term, and one committed entry per index.
 *
 * If `changed` is given, it is the only node that has changed since the invariants last held, and checks that
 * do not involve it may be skipped.
 */
import { everyPair } from "../pairs.ts";
import { countVotes, except, singleton } from "../vote-sets.ts";
import {
  DEPOSED,
  INSTALLED,
  LEADERSHIP_TRANSFERRED,
  LEASE_READ,
  lastIndex,
  PRE_VOTE_LOST,
  type RaftNode,
  READ_INDEX_READ,
  REPEATED,
  STEPPED_DOWN,
  TRUNCATED,
  termAt,
  VOTE_SPLIT,
} from "./state.ts";

/** Number of entries at the end of a log that the checks examine. */
const TAIL_LENGTH = 4;

/** Election Safety (§5.2): two nodes never lead the same term. */
const notLeadersOfSameTerm = (a: RaftNode, b: RaftNode): boolean =>
  a.lead === null || b.lead === null || a.term !== b.term;

/**
 * Log Matching (§5.3): if two logs have an entry with the same index and term, they are identical through
 * that index. Only the last few indices that both logs retain are compared.
 */
function logsMatch(a: RaftNode, b: RaftNode): boolean {
  const end = a.log.end < b.log.end ? a.log.end : b.log.end;
  let first = a.log.first > b.log.first ? a.log.first : b.log.first;
  if (end - TAIL_LENGTH > first) first = end - TAIL_LENGTH;
  let same = false;
  for (let index = end - 1; index >= first; index--) {
    const x = a.log.get(index);
    const y = b.log.get(index);
    if (x === y) {
      same = true;
    } else if (x === undefined || y === undefined || x.term !== y.term) {
      if (same) return false;
    } else {
      if (x.operation?.id !== y.operation?.id || x.config !== y.config) return false;
      same = true;
    }
  }
  return true;
}

/** Number of uncommitted entries from which a check remembers its result. */
const LONG_BACKLOG = 64;

/**
 * For each log with a long backlog, the range whose terms were in order at the last check. An overloaded
 * leader's backlog keeps growing, so scanning all of it at every check would take quadratic time.
 */
const inOrder = new WeakMap<object, Readonly<Record<"from" | "last" | "rewrites", number>>>();

/**
 * Checks that terms never decrease along the log or exceed the node's current term, and that the commit index
 * is within the log.
 */
function isLogWellFormed(node: RaftNode): boolean {
  const { log } = node;
  const last = log.end - 1;
  if (node.commit > last) return false;
  const from = Math.max(log.first, Math.min(node.commit, last - TAIL_LENGTH));
  if (last - from < LONG_BACKLOG) return termsAreInOrder(node, from);
  const known = inOrder.get(log);
  const isKnown = known !== undefined && known.rewrites === log.rewrites && known.from <= from;
  if (!termsAreInOrder(node, isKnown ? Math.max(from, known.last) : from)) return false;
  inOrder.set(log, { from, last, rewrites: log.rewrites });
  return true;
}

function termsAreInOrder(node: RaftNode, from: number): boolean {
  let term = node.term;
  for (let index = node.log.end - 1; index >= from; index--) {
    const own = termAt(node, index);
    if (own > term) return false;
    term = own;
  }
  return true;
}

/** Returns the leader of the highest term that any of `nodes` has seen, or null if there is none. */
function newestLeader(nodes: readonly RaftNode[]): RaftNode | null {
  let newest = 0;
  let leader: RaftNode | null = null;
  for (let i = 0; i < nodes.length; i++) {
    const node = nodes[i];
    if (node.term > newest) {
      newest = node.term;
      leader = null;
    }
    if (node.lead !== null && node.term === newest) leader = node;
  }
  return leader;
}

/**
 * Leader Completeness (§5.4): the leader of the highest term has every entry that any node has committed.
 *
 * Until the first membership change, this also checks that a quorum has stored the leader's committed
 * entries. Nodes that are down are assumed to have them.
 */
function newestLeaderIsComplete(nodes: readonly RaftNode[]): boolean {
  const leader = newestLeader(nodes);
  if (leader === null) return true;
  const last = lastIndex(leader);
  const { commit: leaderCommit, config } = leader;
  const term = termAt(leader, leaderCommit);
  let holders = config.voters;
  for (let i = 0; i < nodes.length; i++) {
    const node = nodes[i];
    const { commit } = node;
    if (commit > last) return false;
    const known = commit >= node.log.first && commit >= leader.log.first;
    if (known && termAt(leader, commit) !== termAt(node, commit)) return false;
    const isKept = leaderCommit >= node.log.first && leaderCommit >= leader.log.first;
    if (isKept && termAt(node, leaderCommit) !== term) holders = except(holders, singleton(node.id));
  }
  return (
    leader.configIndex > 0 || (leader.ownQuorum?.(config, holders) ?? countVotes(holders) >= config.quorum)
  );
}

type Invariant = (nodes: readonly RaftNode[], changed?: RaftNode) => boolean;

export const always: Readonly<Record<string, Invariant>> = {
  electionSafety: (nodes, changed) =>
    (changed !== undefined && changed.lead === null) || everyPair(nodes, changed, notLeadersOfSameTerm),
  logMatching: (nodes, changed) => everyPair(nodes, changed, logsMatch),
  logTermsMonotonic: (nodes, changed) =>
    changed === undefined ? nodes.every(isLogWellFormed) : isLogWellFormed(changed),
  leaderCompleteness: newestLeaderIsComplete,
};

/**
 * Returns a number that changes whenever the node changes in a way that could violate an invariant in
 * `always`. The number depends on the log (and thus the configuration), the commit index, whether the node
 * leads, and a leader's term.
 *
 * A non-leader's term is omitted, because raising that term cannot violate an invariant. The raised term is
 * still at least as high as every term in the log. Its only effect is that an older leader may become exempt
 * from the Leader Completeness check.
 */
export const revision = ({ term, commit, log, lead }: RaftNode): number => {
  const entries = (commit * 1024 + log.end) * 1024 + log.rewrites;
  return lead === null ? 2 * entries : 2 * (term * 1024 ** 3 + entries) + 1;
};

const happened = (event: number) => (nodes: readonly RaftNode[]) => {
  for (let i = 0; i < nodes.length; i++) if ((nodes[i].happened & event) !== 0) return true;
  return false;
};

export const sometimes: Readonly<Record<string, (nodes: readonly RaftNode[]) => boolean>> = {
  someoneLeads: (nodes) => nodes.some((node) => node.lead !== null),
  somethingCommitted: (nodes) => nodes.some((node) => node.commit > 1),
  leaderChanged: (nodes) => nodes.some((node) => node.lead !== null && node.term > 1 && node.commit > 1),
  logTruncated: happened(TRUNCATED),
  voteSplit: happened(VOTE_SPLIT),
  staleLeaderDeposed: happened(DEPOSED),
  operationRepeated: happened(REPEATED),
  groupChanged: (nodes) => nodes.some((node) => node.configIndex > 0 && node.configIndex <= node.commit),
  leadershipHandedOver: happened(LEADERSHIP_TRANSFERRED),
  snapshotInstalled: happened(INSTALLED),
  readConfirmed: happened(READ_INDEX_READ),
  leaseReadServed: happened(LEASE_READ),
  leaderLostQuorum: happened(STEPPED_DOWN),
  preVoteLost: happened(PRE_VOTE_LOST),
};

/**
 * Conditions that mark recovery from a fault. A simulation can measure how long each one takes to become
 * true.
 */
export const recoveryConditions = {
  /**
   * Every node that is up has reached the highest commit index that any node had at the time of the fault.
   */
  replicasAgree(atFault: readonly RaftNode[]) {
    const committed = Math.max(...atFault.map(({ commit }) => commit));
    return (nodes: readonly RaftNode[]) => nodes.every(({ commit }) => commit >= committed);
  },
} as const;

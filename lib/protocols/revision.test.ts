import assert from "node:assert/strict";
import { cases, thorough } from "../cases.fixture.ts";
import type { SlidingLog } from "../core/collections/sliding-log.ts";
import { networks } from "../core/spec/networks.ts";
import type { AnyProtocol } from "../simulation/protocol.ts";
import { Walker } from "../simulation/untimed/walk.ts";
import type { Violation } from "../simulation/untimed/walk-world.ts";
import { slow } from "../slow.fixture.ts";
import type { EPaxosNode } from "./consensus/epaxos/state.ts";
import type { Entry, RaftNode } from "./consensus/raft/state.ts";
import type { Txn, ZabNode } from "./consensus/zab/state.ts";
import { protocolIndex } from "./index.ts";
import type { StakeNode } from "./ledger/proof-of-stake/node.ts";
import type { ChainNode } from "./ledger/proof-of-work/node.ts";
import type { LockNode } from "./locks/lock-service/state.ts";
import type { MutexNode } from "./locks/mutex/state.ts";
import { mutantIndex } from "./mutants.ts";
import type { Holder } from "./parts/with-parts.ts";
import type { ServiceNode } from "./services/service-node.ts";
import { buildSystem } from "./system.ts";

/**
 * Extra settings that exercise more code: leaders that step down without a new term, and embedded Raft
 * groups.
 */
const MORE: Readonly<Record<string, Readonly<Record<string, boolean | string>>>> = {
  raft: { checkQuorum: true },
  "commit-wait": { log: "raft" },
};

interface Subject {
  readonly name: string;
  readonly label: string;
  readonly protocol: AnyProtocol;
  readonly walker: (protocol: AnyProtocol) => Walker;
}

/** Every protocol that defines `revision`, and each of its mutants. */
const subjects: readonly Subject[] = [...protocolIndex.values()].flatMap((right) =>
  right.revision === undefined
    ? []
    : [null, ...(mutantIndex.get(right.name) ?? [])].map((mutant): Subject => {
        const protocol = mutant?.protocol ?? right;
        const nodes = mutant?.nodes ?? 3;
        const network = networks.lan({ nodes, rtt: 1e-3 });
        const { settings } = buildSystem(protocol, { network, ...MORE[right.name], ...mutant?.settings });
        const walker = (of: AnyProtocol): Walker => new Walker(of, { nodes, settings });
        return { name: right.name, label: `${right.name} ${mutant?.id ?? "itself"}`, protocol, walker };
      }),
);

/** Walks per subject. The subjects share a fixed budget, however many there are. */
const WALKS = Math.ceil(cases(10_000) / subjects.length);

/** Describes which invariant a walk violated, and at which step. */
const told = ({ world }: Walker, violation: Violation | null): string =>
  violation === null ? "holds" : `${violation.name} after ${world.step}`;

thorough("skipping invariants by revision does not change where any mutant's walks fail", () => {
  assert.ok(subjects.length > 60, `${subjects.length} subjects`);
  let broken = 0;
  for (const { label, protocol, walker } of subjects) {
    const { revision: _, ...asked } = protocol;
    const some = walker(protocol);
    const every = walker(asked);
    for (let seed = 0; seed < WALKS; seed++) {
      const expected = told(every, every.run(seed));
      if (expected !== "holds") broken++;
      assert.equal(told(some, some.run(seed)), expected, `${label}, seed ${seed}`);
    }
  }
  assert.ok(broken > cases(200), `${broken} broken walks`);
});

/** The state that a node's invariants read, as text, with log entries keyed by index. */
interface Read {
  readonly state: string;
  readonly log: ReadonlyMap<number, string>;
}

const logOf = <T>(log: SlidingLog<T>, text: (entry: T) => string): ReadonlyMap<number, string> => {
  const entries = new Map<number, string>();
  for (let index = log.first; index < log.end; index++) entries.set(index, text(log.get(index) as T));
  return entries;
};

/** Returns the state that the invariants of a node's embedded Raft groups read. */
function ofParts(node: object): Read {
  const parts = (node as Holder).parts
    .filter(({ protocol }) => protocol.name === "raft")
    .map(({ group, state }) => ({ group, ...READ.raft(state) }));
  const entries = parts.flatMap(({ group, log }) =>
    [...log].map(([index, text]) => [1024 * group + index, text] as const),
  );
  return { state: parts.map(({ state }) => state).join("; "), log: new Map(entries) };
}

/** Serializes the named fields of a node, with maps and sets as arrays. */
const fields =
  (...names: readonly string[]) =>
  (node: object): Read => {
    const read = names.map((name) => (node as Readonly<Record<string, unknown>>)[name]);
    const plain = (_: string, part: unknown): unknown =>
      part instanceof Map || part instanceof Set ? [...part] : part;
    return { state: JSON.stringify(read, plain), log: new Map() };
  };

const READ: Readonly<Record<string, (node: object) => Read>> = {
  crdt: fields("states"),
  "causal-messages": fields("times", "causes", "events"),
  mutex: (node) => ({ state: `${(node as MutexNode).phase === "inside"}`, log: new Map() }),
  "proof-of-work": (node) => {
    const { tree, leastBlocks } = node as ChainNode;
    return { state: `${tree.best.id} ${[...tree.known].map(({ id }) => id)} ${leastBlocks}`, log: new Map() };
  },
  "proof-of-stake": (node) => {
    const { justified, final } = node as StakeNode;
    const text = [justified, final].map(({ epoch, block }) => `${epoch} ${block.id}`).join();
    return { state: text, log: new Map() };
  },
  "lock-service": (node) => {
    const { state, log } = ofParts(node);
    return { state: `${state} ${(node as LockNode).isViolated}`, log };
  },
  services(node) {
    const { busyWorkers: taken, queue } = node as ServiceNode;
    return { state: `${taken} ${queue.length}`, log: new Map() };
  },
  "two-phase-commit": ofParts,
  "multi-raft": ofParts,
  "commit-wait": ofParts,
  spanner: ofParts,
  raft(node) {
    const { term, commit, lead, log } = node as RaftNode;
    const text = (entry: Entry): string => `${entry.term} ${entry.operation?.id} ${entry.config?.voters}`;
    // The invariants do not depend on a follower's term.
    const leads = lead === null ? "follows" : `leads in ${term}`;
    return { state: `${leads} ${commit} ${log.end}`, log: logOf(log, text) };
  },
  zab(node) {
    const { promised, delivered, role, log } = node as ZabNode;
    const leads = role === "synchronising" || role === "broadcasting";
    const text = (txn: Txn): string => `${txn.epoch} ${txn.operation.id}`;
    return { state: `${promised} ${delivered} ${leads} ${log.end}`, log: logOf(log, text) };
  },
  epaxos(node) {
    const { stored } = node as EPaxosNode;
    return {
      state: stored.map(({ key, value, version }) => `${key} ${value} ${version}`).join(),
      log: new Map(),
    };
  },
};

const differ = (a: Read, b: Read): boolean =>
  a.state !== b.state || [...a.log].some(([index, text]) => b.log.has(index) && b.log.get(index) !== text);

slow("the revision changes whenever any state that the invariants read changes", () => {
  for (const { name, protocol, walker } of subjects) {
    const { revision } = protocol;
    const read = READ[name];
    assert.ok(
      revision !== undefined && read !== undefined,
      `READ must list the state that the invariants of ${name} read`,
    );
    const known = new WeakMap<object, { read: Read; revision: number }>();
    let changes = 0;
    const watch = (nodes: readonly object[]): boolean =>
      nodes.every((node) => {
        const before = known.get(node);
        const now = { read: read(node), revision: revision(node) };
        known.set(node, now);
        if (before === undefined || !differ(before.read, now.read)) return true;
        changes++;
        return now.revision !== before.revision;
      });
    const { revision: _, ...bare } = protocol;
    const watched = walker({ ...bare, always: { watch } });
    for (let seed = 0; seed < 10; seed++) {
      const violation = watched.run(seed);
      assert.notEqual(violation?.name, "watch", `${name}, seed ${seed}, step ${watched.world.step}`);
    }
    assert.ok(changes > 0, name);
  }
});

/**
 * Extracts the dependencies between transactions, and detects the anomalies that need no cycle search.
 *
 * Source: A. Adya, "Weak consistency: a generalized theory and optimistic implementations for distributed
 * transactions", PhD thesis, MIT 1999, ch. 3, which defines write, read, and anti-dependencies. Only the
 * final versions of committed transactions create dependencies.
 *
 * Each access adds at most three edges, so the graph is linear in the size of the history. Transitive edges
 * are omitted: a reader gets an edge only to the first transaction that overwrote the version it read.
 */
import { type Access, type CheckedTransaction, NO_VALUE } from "../../core/history-types.ts";
import type { IsolationAnomaly } from "./anomalies.ts";
import { type IsolationRules, KIND } from "./rules.ts";
import { type KeyState, NO_TRANSACTION, Versions } from "./versions.ts";

/** A dependency edge, with the key and version involved. Transactions are indexed in order of completion. */
export interface Link {
  readonly kind: number;
  readonly from: number;
  readonly to: number;
  readonly key?: number;
  readonly value?: number;
}

/** An anomaly that is detected without a cycle search. */
export interface DirectAnomaly {
  readonly anomaly: IsolationAnomaly;
  /** Index of the transaction to which the anomaly is attributed. */
  readonly by: number;
  readonly links: readonly Link[];
}

/**
 * Returns, for each transaction, whether it counts as committed. A transaction with an unknown outcome counts
 * as committed if a committed transaction read or overwrote one of its writes.
 */
function committedFlags(
  transactions: readonly CheckedTransaction[],
  versions: Versions,
  rules: IsolationRules,
): readonly boolean[] {
  const counts = transactions.map(({ outcome }) => rules.counts(outcome, false));
  const open = counts.flatMap((does, at) => (does ? [at] : []));
  for (let at = open.pop(); at !== undefined; at = open.pop()) {
    for (const { kind, key, value, replaced } of transactions[at].accesses) {
      const observed = kind === "read" ? value : replaced;
      const version =
        observed === undefined ? undefined : versions.keyOf(key, NO_TRANSACTION).versions.get(observed);
      const writer = version === undefined ? NO_TRANSACTION : versions.writer[version];
      if (writer === NO_TRANSACTION || counts[writer] || !rules.counts(transactions[writer].outcome, true))
        continue;
      counts[writer] = true;
      open.push(writer);
    }
  }
  return counts;
}

/** The dependency edges of a history, stored in parallel arrays. */
export class Dependencies {
  /** Sorted by completion time. */
  readonly transactions: readonly CheckedTransaction[];
  readonly counts: readonly boolean[];
  readonly versions: Versions;
  readonly faults: DirectAnomaly[] = [];
  readonly kind: number[] = [];
  readonly from: number[] = [];
  readonly to: number[] = [];
  readonly version: number[] = [];
  private readonly rules: IsolationRules;
  /** Parallel arrays of reads: the reading transaction and the version that it read. */
  private readonly reader: number[] = [];
  private readonly seen: number[] = [];
  /**
   * Three arrays, indexed by version: the first transaction that overwrote the version, the last one that
   * did, and the last one that named the version in a write's `replaced` field.
   */
  private readonly first: Int32Array;
  private readonly last: Int32Array;
  private readonly reported: Int32Array;

  /** @throws DomainError if a value is written to the same key twice */
  constructor(where: string, history: readonly CheckedTransaction[], rules: IsolationRules) {
    this.rules = rules;
    this.transactions = [...history].sort(
      (a, b) => a.completed - b.completed || a.invoked - b.invoked || a.id - b.id,
    );
    this.versions = new Versions(where, this.transactions);
    this.counts = committedFlags(this.transactions, this.versions, rules);
    const versions = this.versions.value.length;
    this.first = new Int32Array(versions).fill(NO_TRANSACTION);
    this.last = new Int32Array(versions).fill(NO_TRANSACTION);
    this.reported = new Int32Array(versions).fill(NO_TRANSACTION);
    for (let by = 0; by < this.transactions.length; by++) {
      if (!this.counts[by]) continue;
      for (const access of this.transactions[by].accesses) {
        const at = this.versions.keyOf(access.key, by);
        if (access.kind === "read") this.read(by, at, access.value);
        else this.write(by, at, access);
      }
    }
    this.addAntiDependencies();
  }

  private link(kind: number, from: number, to: number, version: number): void {
    if (from === to || from === NO_TRANSACTION) return;
    this.kind.push(kind);
    this.from.push(from);
    this.to.push(to);
    this.version.push(version);
  }

  private fault(
    anomaly: IsolationAnomaly,
    kind: number,
    from: number,
    to: number,
    at: KeyState,
    value: number,
  ) {
    this.faults.push({ anomaly, by: to, links: [{ kind, from, to, key: at.key, value }] });
  }

  private read(by: number, at: KeyState, value: number): void {
    const { writer, isLast } = this.versions;
    const version = at.versions.get(value);
    const from = version === undefined ? NO_TRANSACTION : writer[version];
    if (at.wrote >= 0 || (from === by && version !== undefined)) {
      if (version !== at.wrote) this.fault("internal inconsistency", KIND.read, from, by, at, value);
    } else if (version === undefined) {
      this.fault("garbage read", KIND.read, NO_TRANSACTION, by, at, value);
    } else if (from !== NO_TRANSACTION && !this.counts[from]) {
      this.fault("aborted read", KIND.read, from, by, at, value);
    } else if (!this.rules.mayBeRead(isLast[version])) {
      this.fault("intermediate read", KIND.read, from, by, at, value);
    } else if (version !== at.read) {
      this.link(KIND.read, from, by, version);
      this.reader.push(by);
      this.seen.push(version);
      // The transaction read two versions, so it precedes the writer of the newer one (an anti-dependency).
      if (at.read >= 0 && from !== NO_TRANSACTION) this.link(KIND.anti, by, from, at.read);
      else if (at.read >= 0) this.link(KIND.anti, by, writer[at.read], version);
      at.read = version;
    }
  }

  private write(by: number, at: KeyState, access: Access): void {
    const { value, writer } = this.versions;
    const replaced = this.rules.replaced(access, at.wrote >= 0 || at.read < 0 ? undefined : value[at.read]);
    at.wrote = at.versions.get(access.value) as number;
    if (replaced === undefined) {
      // A blind write is a write to a key that the transaction has not read. All that is known about its
      // position is that it follows the key's initial value.
      const initial = at.versions.get(NO_VALUE) as number;
      if (this.first[initial] === NO_TRANSACTION) this.first[initial] = by;
      return;
    }
    const version = at.versions.get(replaced);
    if (version === undefined) {
      this.fault("garbage read", KIND.write, NO_TRANSACTION, by, at, replaced);
      return;
    }
    const from = writer[version];
    if (from !== NO_TRANSACTION && !this.counts[from]) {
      this.fault("dirty update", KIND.write, from, by, at, replaced);
      return;
    }
    const isReported = access.replaced !== undefined;
    if (from !== by && !this.versions.isLast[version]) {
      // The transaction that wrote the overwritten version later wrote the key again, so the two transactions
      // overwrote each other.
      const links = [{ kind: KIND.write, from, to: by, key: at.key, value: replaced }];
      this.faults.push({
        anomaly: "dirty write",
        by,
        links: [...links, { ...links[0], from: by, to: from }],
      });
      return;
    }
    if (isReported) this.link(KIND.write, from, by, version);
    if (at.read >= 0 && at.read !== version && from !== NO_TRANSACTION && from !== by) {
      const missed = { kind: KIND.anti, from: by, to: from, key: at.key, value: value[at.read] };
      const links = [missed, { kind: KIND.write, from, to: by, key: at.key, value: replaced }];
      this.faults.push({ anomaly: "lost update", by, links });
    }
    this.replace(by, at, version, isReported);
  }

  /**
   * Records that transaction `by` overwrote a version. If another transaction overwrote the same version, one
   * of the two transactions must have overwritten the other's write.
   */
  private replace(by: number, at: KeyState, version: number, isReported: boolean): void {
    const { first, last, reported } = this;
    if (last[version] === NO_TRANSACTION) first[version] = by;
    else this.link(KIND.overwrite, last[version], by, version);
    last[version] = by;
    if (!isReported) return;
    const other = reported[version];
    reported[version] = by;
    if (other === NO_TRANSACTION || other === by) return;
    const link = { kind: KIND.write, from: this.versions.writer[version], key: at.key };
    const value = this.versions.value[version];
    const links = [other, by].map((to) => ({ ...link, to, value }));
    this.faults.push({ anomaly: "forked versions", by, links });
  }

  /**
   * For each version, adds an edge from every transaction that read the version to the first transaction that
   * overwrote the version.
   */
  private addAntiDependencies(): void {
    for (let i = 0; i < this.reader.length; i++) {
      const next = this.first[this.seen[i]];
      if (next !== NO_TRANSACTION) this.link(KIND.anti, this.reader[i], next, this.seen[i]);
    }
  }
}

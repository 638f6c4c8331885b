/**
 * Checks invariants after each action of a walk, skipping the check if no relevant state has changed.
 *
 * Most messages change no log, term, or commit index. Checking after each one would take a third of the time
 * of a Raft walk.
 */
import type { NodeId } from "../../core/spec/system.ts";
import type { AnyProtocol } from "../protocol.ts";

type Condition = (nodes: readonly object[], changed?: object) => boolean;

export class WalkInvariants {
  private readonly names: readonly string[];
  private readonly conditions: readonly Condition[];
  private readonly revision: (node: object) => number;
  /**
   * The one node that has changed since the last check. Null if none has, and undefined if several may have.
   */
  private changed: object | null | undefined = undefined;
  private node: NodeId = 0;
  /**
   * Each node's revision number (see `Protocol.revision`) at the time when the invariants last held, or NaN
   * if unknown.
   */
  private readonly revisions: Float64Array;

  constructor(protocol: AnyProtocol, nodes: number) {
    this.names = Object.keys(protocol.always);
    this.conditions = Object.values(protocol.always);
    this.revision = protocol.revision ?? (() => Number.NaN);
    this.revisions = new Float64Array(nodes);
  }

  /** Forces a full check next time. */
  clear(): void {
    this.changed = undefined;
  }

  /** Invalidates a node's revision when it crashes or boots. */
  replace(node: NodeId): void {
    this.revisions[node] = Number.NaN;
  }

  /** Records that a node may have changed. */
  touch(node: NodeId, state: object): void {
    this.changed = this.changed === null || this.changed === state ? state : undefined;
    this.node = node;
  }

  /** Returns the name of the first invariant that the live nodes violate, or null if all hold. */
  broken(up: readonly object[]): string | null {
    const { conditions, changed } = this;
    if (changed === null) return null; // No node changed, as after a lost message.
    this.changed = null;
    if (changed === undefined) {
      this.revisions.fill(Number.NaN);
    } else {
      const revision = this.revision(changed);
      if (revision === this.revisions[this.node]) return null;
      this.revisions[this.node] = revision;
    }
    for (let i = 0; i < conditions.length; i++) {
      const holds = conditions[i];
      if (!holds(up, changed)) return this.names[i];
    }
    return null;
  }
}

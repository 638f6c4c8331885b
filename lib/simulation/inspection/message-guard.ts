/**
 * Detects messages that change after they are sent. Drivers pass messages by reference, so such a change reaches
 * other nodes without using the network.
 */

import { profileOf } from "../profile.ts";
import type { AnyProtocol, MessageShape } from "../protocol.ts";

/** Name under which `check` reports a changed message. */
export const MESSAGES_UNCHANGED = "messagesUnchanged";

/** The contents of one object within a message, at the time of sending. */
interface Snapshot {
  readonly object: object;
  readonly parent: Snapshot | null;
  /** Position of the object among its parent's contents. */
  readonly position: number;
  readonly contents: readonly unknown[];
}

const isCollection = (object: object): object is Iterable<unknown> => Symbol.iterator in object;

/** Lists the values that an object refers to directly. */
export function contentsOf(object: object): unknown[] {
  if (object instanceof Map) return [...object.keys(), ...object.values()];
  return object instanceof Set ? [...object] : Object.values(object);
}

/** Names a value by its path from the message, such as `.entries[2].term`. */
function pathOf({ object, parent, position }: Snapshot, index: number): string {
  const path = parent === null ? "" : pathOf(parent, position);
  if (Array.isArray(object)) return `${path}[${index}]`;
  return isCollection(object) ? path : `${path}.${Object.keys(object)[index] ?? "(deleted)"}`;
}

export class MessageGuard {
  private readonly snapshots = new Map<object, Snapshot>();
  /** By message kind: the number sent, and the number at which the next sample is due. Null to watch all. */
  private readonly samples: Map<string, { sent: number; due: number }> | null;

  /** @param watched `sample` watches the first messages of each kind, and then ever fewer of them */
  constructor(watched: "all" | "sample") {
    this.samples = watched === "all" ? null : new Map();
  }

  sent(message: MessageShape): void {
    const { samples } = this;
    if (samples !== null) {
      const count = samples.get(message.kind);
      if (count === undefined) samples.set(message.kind, { sent: 0, due: 1 });
      else if (++count.sent < count.due) return;
      else count.due += 1 + (count.due >> 1);
    }
    this.watch(message);
  }

  private watch(message: object): void {
    const found: Snapshot[] = [];
    const add = (object: unknown, parent: Snapshot | null, position: number): void => {
      if (typeof object !== "object" || object === null || this.snapshots.has(object)) return;
      const snapshot = { object, parent, position, contents: contentsOf(object) };
      this.snapshots.set(object, snapshot);
      found.push(snapshot);
    };
    add(message, null, 0);
    for (const one of found) for (let i = 0; i < one.contents.length; i++) add(one.contents[i], one, i);
  }

  /** Describes the first watched message that has changed. Returns null if none has. */
  change(): string | null {
    for (const snapshot of this.snapshots.values()) {
      const before = snapshot.contents;
      const now = contentsOf(snapshot.object);
      let i = 0;
      while (i < before.length && Object.is(before[i], now[i])) i++;
      if (i === before.length && i === now.length) continue;
      let root = snapshot;
      while (root.parent !== null) root = root.parent;
      const { kind } = root.object as MessageShape;
      return `field ${pathOf(snapshot, i).slice(1)} of message ${kind} changed after it was sent, so nodes share memory; copy it before changing it`;
    }
    return null;
  }
}

/** Returns a guard for a run of a user's protocol. Built-in protocols get none. */
export const guardFor = (protocol: AnyProtocol, watched?: "all" | "sample"): MessageGuard | null =>
  profileOf(protocol).hasUserHandlers && watched !== undefined ? new MessageGuard(watched) : null;

/**
 * Tracks the highest version that each client session has seen. The client sends it with its next request,
 * and a replica that has not caught up to that version delays the request.
 *
 * Source: Hunt, Konar, Junqueira & Reed, "ZooKeeper", USENIX ATC 2010, §4.4. There, replies carry a zxid, and
 * a server checks the last zxid of a client that connects. Here, each protocol defines its own versions.
 */
import type { Operation } from "../../protocol.ts";

/** The session versions of one run. Protocols that reply without versions pay almost nothing. */
export class SessionVersions {
  /** By operation handle: the highest version in any reply sent for the operation. */
  private readonly sent: number[] = [];
  /** By client: the highest version in any reply that it has received. */
  private readonly received: number[] = [];
  private used = false;

  /** Records that a server replied to an operation at the given version. */
  answer({ handle }: Operation, mark: number): void {
    this.used = true;
    // If an operation gets two replies, either may arrive first. Keeping the higher version is safe in both
    // cases.
    if (!(this.sent[handle] >= mark)) this.sent[handle] = mark;
  }

  /** Advances the client's version when it receives a reply. */
  take({ handle, client }: Operation): void {
    if (this.used === false) return;
    const mark = this.sent[handle] ?? 0;
    if (!(this.received[client] >= mark)) this.received[client] = mark;
  }

  /** Returns the version of an operation's reply, or 0 if it has none. */
  of({ handle }: Operation): number {
    return this.used === true ? (this.sent[handle] ?? 0) : 0;
  }

  /**
   * Starts an operation. Returns the highest version that the client has seen, or -1 if no reply in this run
   * has carried a version.
   */
  issue(handle: number, client: number): number {
    if (this.used === false) return -1;
    this.sent[handle] = 0;
    return this.received[client] ?? 0;
  }

  clear(): void {
    this.used = false;
    this.sent.length = 0;
    this.received.length = 0;
  }
}
